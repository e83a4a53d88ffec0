#include "bruit/core/keys/table.h"

#include <iterator>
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
  bytes_ += row->bytes() - std::min(row->bytes(), bytes_of(siblings));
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
  const std::size_t others =
      std::max(bytes_of({siblings.begin(), slot}), bytes_of({std::next(slot), siblings.end()}));
  bytes_ -= row.bytes() - std::min(row.bytes(), others);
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

std::uint64_t Table::digest_of(Span span) const {
  std::uint64_t digest = 0;
  for (std::size_t i = range_of(span.first, bits_); i <= range_of(span.last, bits_); ++i) {
    const Span hashes = hashes_of(i, bits_);
    if (span.contains(hashes.first) && span.contains(hashes.last)) {
      digest += buckets_[i].digest;
      continue;
    }
    for (const Slot& slot : buckets_[i].slots) {
      if (span.contains(slot.hash)) digest += slot.row->tag;
    }
  }
  return digest;
}

std::size_t Table::bytes_of(std::span<const Slot> rows) {
  std::size_t largest = 0;
  for (const Slot& slot : rows) largest = std::max(largest, slot.row->bytes());
  return largest;
}

void Table::check_invariants() const {
  std::array<std::size_t, spaces> keys{};
  std::size_t rows = 0, bytes = 0, expiring = 0;
  for (std::size_t i = 0; i < buckets_.size(); ++i) {
    std::uint64_t digest = 0;
    const Row* previous = nullptr;
    for (const Slot& slot : buckets_[i].slots) {
      const Row& row = *slot.row;
      BRUIT_CHECK(slot.hash == row.hash && range_of(row.hash, bits_) == i && !row.is_delete());
      BRUIT_CHECK(previous == nullptr || previous->name() <= row.name());
      if (previous == nullptr || previous->name() != row.name()) {
        ++keys[row.space];
        bytes += bytes_of(rows_of(row.name()));
      }
      expiring += deadlines_.count({row.deadline, row.serial});
      BRUIT_CHECK(row.expires() == deadlines_.contains({row.deadline, row.serial}));
      digest += row.tag;
      ++rows;
      previous = &row;
    }
    BRUIT_CHECK(digest == buckets_[i].digest);
  }
  BRUIT_CHECK(digest_of({}) == digest_ && expiring == deadlines_.size());
  BRUIT_CHECK(keys == keys_ && rows == rows_ && bytes == bytes_);
}

}  // namespace bruit::core::keys
