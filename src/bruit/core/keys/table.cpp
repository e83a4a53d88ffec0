#include "bruit/core/keys/table.h"

#include <utility>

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

bool Table::insert(RowRef row) {
  BRUIT_CHECK(!row->is_delete());
  if (rows_ >= buckets_.size() * bucket_rows_max) split_buckets();
  Bucket& bucket = buckets_[range_of(row->hash, bits_)];
  const auto siblings = slots_of(bucket.slots, row->name());
  for (const Slot& sibling : siblings) BRUIT_CHECK(sibling.row->id != row->id);
  const bool has_shown = lives_.leave(siblings);
  ++rows_;
  if (row->is_touch()) ++touches_;
  digest_ += row->tag;
  bucket.digest += row->tag;
  const std::uint64_t hash = row->hash;
  const std::ptrdiff_t count = std::ssize(siblings);
  const auto last = bucket.slots.insert(siblings.end(), {hash, std::move(row)});
  return lives_.enter({last - count, last + 1}) || has_shown;
}

bool Table::erase(const Row& row) {
  Bucket& bucket = buckets_[range_of(row.hash, bits_)];
  const auto siblings = slots_of(bucket.slots, row.name());
  const auto slot =
      std::ranges::find_if(siblings, [&](const Slot& sibling) { return &*sibling.row == &row; });
  BRUIT_CHECK(slot != siblings.end());
  const bool has_shown = lives_.leave(siblings);
  --rows_;
  if (row.is_touch()) --touches_;
  digest_ -= row.tag;
  bucket.digest -= row.tag;
  const auto first = static_cast<std::size_t>(siblings.begin() - bucket.slots.begin());
  const std::size_t count = siblings.size();
  bucket.slots.erase(slot);  // it may destroy `row`
  return lives_.enter(KeyRows(bucket.slots).subspan(first, count - 1)) || has_shown;
}

void Table::advance(Time now, const Lives::OnChange& on_change) {
  lives_.advance(now, row_finder(), on_change);
}

bool Table::set_wall(Duration wall, Time now, const Lives::OnChange& on_change) {
  return lives_.set_wall(wall, now, row_finder(), on_change);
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

KeyRows Table::rows_of(const Name& name) const {
  const auto found = slots_of(buckets_[range_of(name.hash, bits_)].slots, name);
  return {found.begin(), found.end()};
}

const RowRef* Table::held(const Name& name, const WriteId& id) const {
  const KeyRows rows = rows_of(name);
  const auto found = std::ranges::find(rows, id, [](const Slot& slot) { return slot.row->id; });
  return found != rows.end() ? &found->row : nullptr;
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

void Table::check_invariants() const {
  Lives lives = lives_.emptied();
  std::size_t rows = 0, touches = 0;
  for (std::size_t i = 0; i < buckets_.size(); ++i) {
    std::uint64_t digest = 0;
    const Row* previous = nullptr;
    for (const Slot& slot : buckets_[i].slots) {
      const Row& row = *slot.row;
      BRUIT_CHECK(slot.hash == row.hash && range_of(row.hash, bits_) == i && !row.is_delete());
      BRUIT_CHECK(previous == nullptr || previous->name() <= row.name());
      if (previous == nullptr || previous->name() != row.name()) lives.enter(rows_of(row.name()));
      if (row.is_touch()) ++touches;
      digest += row.tag;
      ++rows;
      previous = &row;
    }
    BRUIT_CHECK(digest == buckets_[i].digest);
  }
  BRUIT_CHECK(digest_of({}) == digest_ && rows == rows_ && touches == touches_ && lives == lives_);
}

}  // namespace bruit::core::keys
