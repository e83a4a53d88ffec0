#include "bruit/core/keys/table.h"

#include <utility>

#include "bruit/core/check.h"

namespace bruit::core::keys {
namespace {

// On average. Fewer make a lookup faster, and need more memory for each row.
constexpr std::size_t bucket_rows_max = 16;

constexpr std::size_t cache_line_bytes = 64;

void prefetch_slots(std::span<const Slot> slots) {
  const std::size_t size = std::min(slots.size(), 2 * bucket_rows_max);
  for (std::size_t i = 0; i < size; i += cache_line_bytes / sizeof(Slot)) {
    __builtin_prefetch(&slots[i]);
  }
}

// The comparison of the hashes comes first, because it does not touch the row.
std::strong_ordering compare(const Slot& slot, const Name& name) {
  if (slot.hash != name.hash) return slot.hash <=> name.hash;
  if (slot.row->space() != name.space) return slot.row->space() <=> name.space;
  return slot.row->key() <=> name.key;
}

template <typename Slots>
auto slots_of(Slots& slots, const Name& name) {
  prefetch_slots(slots);
  auto first = std::ranges::lower_bound(slots, name.hash, {}, &Slot::hash);
  if (first == slots.end()) return std::ranges::subrange(first, first);
  const std::strong_ordering order = compare(*first, name);
  if (std::is_gt(order)) return std::ranges::subrange(first, first);
  if (std::is_lt(order)) {
    // Another key has the same hash.
    first = std::partition_point(first, slots.end(),
                                 [&](const Slot& slot) { return std::is_lt(compare(slot, name)); });
  }
  const auto is_above = [&](const Slot& slot) { return std::is_gt(compare(slot, name)); };
  return std::ranges::subrange(
      first, std::find_if(first + (std::is_eq(order) ? 1 : 0), slots.end(), is_above));
}

}  // namespace

bool Table::insert(PackedRef row) {
  BRUIT_CHECK(!row->is_delete());
  if (!halves_.empty() || rows_ >= buckets_.size() * bucket_rows_max) split_next_bucket();
  const Name name = row->name();
  Bucket& bucket = bucket_of(name.hash);
  // Doubling would leave a third of the slots unused.
  if (const std::size_t size = bucket.slots.size(); size == bucket.slots.capacity()) {
    bucket.slots.reserve(size + std::max<std::size_t>(size / 8, 4));
  }
  const auto siblings = slots_of(bucket.slots, name);
  for (const Slot& sibling : siblings) BRUIT_CHECK(sibling.row->id != row->id);
  const bool has_shown = lives_.leave(siblings);
  ++rows_;
  if (row->is_touch()) ++touches_;
  const std::uint64_t tag = row->tag(name.hash);
  digest_ += tag;
  bucket.digest += tag;
  const std::ptrdiff_t count = std::ssize(siblings);
  const auto last = bucket.slots.insert(siblings.end(), {name.hash, std::move(row)});
  return lives_.enter({last - count, last + 1}) || has_shown;
}

bool Table::erase(const PackedRow& row) {
  const Name name = row.name();
  Bucket& bucket = bucket_of(name.hash);
  const auto siblings = slots_of(bucket.slots, name);
  const auto slot =
      std::ranges::find_if(siblings, [&](const Slot& sibling) { return &*sibling.row == &row; });
  BRUIT_CHECK(slot != siblings.end());
  const bool has_shown = lives_.leave(siblings);
  --rows_;
  if (row.is_touch()) --touches_;
  const std::uint64_t tag = row.tag(name.hash);
  digest_ -= tag;
  bucket.digest -= tag;
  const auto first = static_cast<std::size_t>(siblings.begin() - bucket.slots.begin());
  const std::size_t count = siblings.size();
  bucket.slots.erase(slot);  // it may destroy `row`
  return lives_.enter(KeyRows(bucket.slots).subspan(first, count - 1)) || has_shown;
}

std::optional<bool> Table::exchange(const WriteId& id, PackedRef& row) {
  const Name name = row->name();
  Bucket& bucket = bucket_of(name.hash);
  const auto slots = slots_of(bucket.slots, name);
  if (slots.size() != 1 || slots[0].row->id != id || slots[0].row->is_touch()) return std::nullopt;
  const bool has_shown = lives_.leave(slots);
  const std::uint64_t difference = row->tag(name.hash) - slots[0].row->tag(name.hash);
  digest_ += difference;
  bucket.digest += difference;
  std::swap(slots[0].row, row);
  return lives_.enter(slots) || has_shown;
}

void Table::advance(Time now, const Lives::OnChange& on_change) {
  lives_.advance(now, row_finder(), on_change);
}

bool Table::set_wall(Duration wall, Time now, const Lives::OnChange& on_change) {
  return lives_.set_wall(wall, now, row_finder(), on_change);
}

void Table::prefetch_rows(const Bucket& bucket, Span span) {
  auto slot = std::ranges::lower_bound(bucket.slots, span.first, {}, &Slot::hash);
  for (std::size_t i = 0; i < 2 * bucket_rows_max && slot != bucket.slots.end(); ++i, ++slot) {
    if (slot->hash <= span.last) __builtin_prefetch(&*slot->row);
  }
}

void Table::split_next_bucket() {
  halves_.reserve(2 * buckets_.size());
  Bucket whole = std::exchange(buckets_[halves_.size() / 2], {});
  const auto middle = std::ranges::lower_bound(
      whole.slots, first_hash_of(halves_.size() + 1, bits_ + 1), {}, &Slot::hash);
  Bucket lower{{std::move_iterator(whole.slots.begin()), std::move_iterator(middle)}};
  for (const Slot& slot : lower.slots) lower.digest += slot.row->tag(slot.hash);
  const std::uint64_t upper_digest = whole.digest - lower.digest;
  halves_.push_back(std::move(lower));
  halves_.push_back(
      {{std::move_iterator(middle), std::move_iterator(whole.slots.end())}, upper_digest});
  if (halves_.size() < 2 * buckets_.size()) return;
  buckets_ = std::exchange(halves_, {});
  ++bits_;
}

KeyRows Table::rows_of(const Name& name) const {
  const auto found = slots_of(bucket_of(name.hash).slots, name);
  return {found.begin(), found.end()};
}

void Table::prefetch(std::span<const std::uint64_t> hashes) const {
  for (const std::uint64_t hash : hashes) __builtin_prefetch(&bucket_of(hash));
  for (const std::uint64_t hash : hashes) prefetch_slots(bucket_of(hash).slots);
  for (const std::uint64_t hash : hashes) {
    const std::vector<Slot>& slots = bucket_of(hash).slots;
    const auto slot = std::ranges::lower_bound(slots, hash, {}, &Slot::hash);
    if (slot == slots.end() || slot->hash != hash) continue;
    __builtin_prefetch(&*slot->row);
    __builtin_prefetch(reinterpret_cast<const char*>(&*slot->row) + cache_line_bytes);
  }
}

const PackedRef* Table::held(const Name& name, const WriteId& id) const {
  const KeyRows rows = rows_of(name);
  const auto found = std::ranges::find(rows, id, [](const Slot& slot) { return slot.row->id; });
  return found != rows.end() ? &found->row : nullptr;
}

std::uint64_t Table::digest_of(Span span) const {
  std::uint64_t digest = 0;
  for_each_bucket(span, [&](const Bucket& bucket, Span hashes) {
    if (span.contains(hashes.first) && span.contains(hashes.last)) {
      digest += bucket.digest;
      return true;
    }
    for (const Slot& slot : bucket.slots) {
      if (span.contains(slot.hash)) digest += slot.row->tag(slot.hash);
    }
    return true;
  });
  return digest;
}

void Table::check_invariants() const {
  Lives lives = lives_.emptied();
  std::size_t rows = 0, touches = 0;
  for_each_bucket({}, [&](const Bucket& bucket, Span hashes) {
    std::uint64_t digest = 0;
    const PackedRow* previous = nullptr;
    for (const Slot& slot : bucket.slots) {
      const PackedRow& row = *slot.row;
      BRUIT_CHECK(slot.hash == row.hash() && hashes.contains(slot.hash) && !row.is_delete());
      BRUIT_CHECK(previous == nullptr || previous->name() <= row.name());
      if (previous == nullptr || previous->name() != row.name()) lives.enter(rows_of(row.name()));
      if (row.is_touch()) ++touches;
      digest += row.tag();
      ++rows;
      previous = &row;
    }
    BRUIT_CHECK(digest == bucket.digest);
    return true;
  });
  BRUIT_CHECK(digest_of({}) == digest_ && rows == rows_ && touches == touches_ && lives == lives_);
}

}  // namespace bruit::core::keys
