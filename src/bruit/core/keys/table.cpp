#include "bruit/core/keys/table.h"

#include <tuple>

#include "bruit/core/check.h"

namespace bruit::core::keys {
namespace {

// On average. Fewer make a lookup faster, and need more memory for each row.
constexpr std::size_t bucket_rows_max = 16;

// The comparison of the hashes comes first, because it does not touch the row.
std::strong_ordering compare(const Table::Slot& slot, const Name& name) {
  return slot.hash != name.hash ? slot.hash <=> name.hash : slot.row->name() <=> name;
}

template <typename Slots>
auto slots_of(Slots& slots, const Name& name) {
  const auto first = std::ranges::partition_point(
      slots, [&](const Table::Slot& slot) { return std::is_lt(compare(slot, name)); });
  return std::ranges::subrange(first, std::find_if(first, slots.end(), [&](const auto& slot) {
                                 return std::is_gt(compare(slot, name));
                               }));
}

}  // namespace

void Table::insert(RowRef row) {
  BRUIT_CHECK(!row->is_delete());
  if (rows_ >= buckets_.size() * bucket_rows_max) split_buckets();
  Bucket& bucket = buckets_[range_of(row->hash, bits_)];
  const auto siblings = slots_of(bucket.slots, row->name());
  for (const Slot& sibling : siblings) BRUIT_CHECK(sibling.row->id != row->id);
  if (siblings.empty()) ++keys_[row->space];
  if (row->expires()) deadlines_.emplace(std::pair(row->deadline, row->serial), &*row);
  ++rows_;
  bytes_ += row->bytes();
  digest_ += row->tag;
  bucket.digest += row->tag;
  const std::uint64_t hash = row->hash;
  bucket.slots.insert(siblings.end(), {hash, std::move(row)});
}

void Table::erase(const Row& row) {
  Bucket& bucket = buckets_[range_of(row.hash, bits_)];
  const auto siblings = slots_of(bucket.slots, row.name());
  const auto slot =
      std::ranges::find_if(siblings, [&](const Slot& sibling) { return &*sibling.row == &row; });
  BRUIT_CHECK(slot != siblings.end());
  if (siblings.size() == 1) --keys_[row.space];
  if (row.expires()) deadlines_.erase({row.deadline, row.serial});
  --rows_;
  bytes_ -= row.bytes();
  digest_ -= row.tag;
  bucket.digest -= row.tag;
  bucket.slots.erase(slot);  // it may destroy `row`
}

void Table::split_buckets() {
  std::vector<Bucket> halves(2 * buckets_.size());
  ++bits_;
  for (Bucket& bucket : buckets_) {
    for (Slot& slot : std::exchange(bucket.slots, {})) {
      Bucket& half = halves[range_of(slot.hash, bits_)];
      half.digest += slot.row->tag;
      half.slots.push_back(std::move(slot));
    }
  }
  buckets_ = std::move(halves);
}

std::span<const Table::Slot> Table::rows_of(const Name& name) const {
  const auto found = slots_of(buckets_[range_of(name.hash, bits_)].slots, name);
  return {found.begin(), found.end()};
}

const Row* Table::find(const Name& name, Time now) const {
  const Row* best = nullptr;
  for (const Slot& slot : rows_of(name)) {
    const Row& row = *slot.row;
    if (row.deadline <= now) continue;
    if (best == nullptr || std::tie(row.stamp, row.id) > std::tie(best->stamp, best->id)) {
      best = &row;
    }
  }
  return best;
}

std::vector<std::uint64_t> Table::digests(unsigned bits) const {
  std::vector<std::uint64_t> digests(std::size_t{1} << bits);
  for (std::size_t i = 0; i < buckets_.size(); ++i) {
    if (bits <= bits_) {
      digests[i >> (bits_ - bits)] += buckets_[i].digest;
      continue;
    }
    for (const Slot& slot : buckets_[i].slots) digests[range_of(slot.hash, bits)] += slot.row->tag;
  }
  return digests;
}

}  // namespace bruit::core::keys
