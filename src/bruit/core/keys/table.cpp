#include "bruit/core/keys/table.h"

#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/prefetch.h"

namespace bruit::core::keys {
namespace {

// On average. Fewer make a lookup faster, and need more memory for each row.
constexpr std::size_t bucket_rows_max = 16;

constexpr std::size_t cache_line_bytes = 64;

void prefetch_slots(std::span<const Slot> slots) {
  if (slots.empty()) return;
  // These four cover a bucket of the usual size, and need no branch that depends on that size.
  for (std::size_t third = 0; third < 3; ++third) prefetch_line(&slots[third * slots.size() / 3]);
  prefetch_line(&slots.back());
}

// A mark has the space in its lowest bits. Above them is the row's *rank*: the bits of its hash
// that follow those of its bucket. So the ranks of a bucket ascend, and few of them are equal.
constexpr unsigned mark_space_bits = 4, rank_bits = 12;
static_assert(spaces == 1 << mark_space_bits && sizeof(Slot) == sizeof(void*) + 2);

unsigned rank_of(std::uint64_t hash, unsigned bucket_bits) {
  return static_cast<unsigned>(range_of(hash << bucket_bits, rank_bits));
}
std::uint16_t mark_of(std::uint64_t hash, std::uint32_t space, unsigned bucket_bits) {
  return static_cast<std::uint16_t>(rank_of(hash, bucket_bits) << mark_space_bits | space);
}
unsigned rank_in(const Slot& slot) { return unsigned{slot.mark} >> mark_space_bits; }
std::uint32_t space_in(const Slot& slot) { return slot.mark % spaces; }

bool has_space(std::span<const Slot> slots, std::uint32_t space) {
  return std::ranges::any_of(slots, [space](const Slot& slot) { return space_in(slot) == space; });
}

// The index of the first slot whose rank is not lower. Ranks are spread evenly, so in a bucket of
// the usual size it is a step or two from its estimate.
std::size_t index_of_rank(std::span<const Slot> slots, unsigned rank) {
  const auto is_lower = [rank](const Slot& slot) { return rank_in(slot) < rank; };
  if (slots.size() > 2 * bucket_rows_max) {
    return static_cast<std::size_t>(std::ranges::partition_point(slots, is_lower) - slots.begin());
  }
  std::size_t index = rank * slots.size() >> rank_bits;
  while (index < slots.size() && is_lower(slots[index])) ++index;
  while (index > 0 && !is_lower(slots[index - 1])) --index;
  return index;
}

// Where the rows of a key are in its bucket, or where they belong.
struct Siblings {
  std::size_t first, count;
  KeyRows in(std::span<const Slot> slots) const { return slots.subspan(first, count); }
};

Siblings siblings_of(std::span<const Slot> slots, unsigned bucket_bits, const Name& name) {
  const unsigned rank = rank_of(name.hash, bucket_bits);
  const std::uint16_t mark = mark_of(name.hash, name.space, bucket_bits);
  const auto has_name = [&](std::size_t at) {
    return at < slots.size() && slots[at].mark == mark && slots[at].row->key() == name.key;
  };
  std::size_t first = index_of_rank(slots, rank);
  if (first == slots.size() || rank_in(slots[first]) != rank) return {first, 0};
  if (!has_name(first)) {
    // Another key has the same rank.
    const auto is_below = [&](const Slot& slot) {
      return rank_in(slot) <= rank && slot.row->name() < name;
    };
    const auto rest = slots.subspan(first);
    first += static_cast<std::size_t>(std::ranges::partition_point(rest, is_below) - rest.begin());
    if (!has_name(first)) return {first, 0};
  }
  std::size_t end = first + 1;
  while (has_name(end)) ++end;
  return {first, end - first};
}

}  // namespace

bool Table::insert(PackedRef row, std::uint64_t hash) {
  BRUIT_CHECK(!row->is_delete());
  if (!halves_.empty() || rows_ >= buckets_.size() * bucket_rows_max) split_next_bucket();
  const Name name = row->name(hash);
  const Place place = place_of(name.hash);
  Bucket& bucket = bucket_at(place);
  // Doubling would leave a third of the slots unused.
  if (const std::size_t size = bucket.slots.size(); size == bucket.slots.capacity()) {
    bucket.slots.reserve(size + std::max<std::size_t>(size / 8, 4));
  }
  Siblings siblings = siblings_of(bucket.slots, place.bits, name);
  for (const Slot& each : siblings.in(bucket.slots)) BRUIT_CHECK(each.row->id() != row->id());
  const bool has_shown = lives_.leave(siblings.in(bucket.slots));
  ++rows_;
  if (row->is_touch()) ++touches_;
  const std::uint64_t tag = row->tag(name.hash);
  digest_ += tag;
  bucket.digest += tag;
  const bool is_new_space = !has_space(bucket.slots, name.space);
  const auto index = static_cast<std::ptrdiff_t>(siblings.first + siblings.count++);
  bucket.slots.insert(bucket.slots.begin() + index,
                      {mark_of(name.hash, name.space, place.bits), std::move(row)});
  if (is_new_space) update_spaces(place);
  return lives_.enter(siblings.in(bucket.slots)) || has_shown;
}

bool Table::erase(const PackedRow& row, std::uint64_t hash) {
  const Name name = row.name(hash);
  const Place place = place_of(name.hash);
  Bucket& bucket = bucket_at(place);
  Siblings siblings = siblings_of(bucket.slots, place.bits, name);
  const KeyRows rows = siblings.in(bucket.slots);
  const auto slot = std::ranges::find(rows, &row, [](const Slot& each) { return &*each.row; });
  BRUIT_CHECK(slot != rows.end());
  const bool has_shown = lives_.leave(rows);
  --rows_;
  if (row.is_touch()) --touches_;
  const std::uint64_t tag = row.tag(name.hash);
  digest_ -= tag;
  bucket.digest -= tag;
  // It may destroy `row`.
  bucket.slots.erase(bucket.slots.begin() + (&*slot - bucket.slots.data()));
  --siblings.count;
  if (!has_space(bucket.slots, name.space)) update_spaces(place);
  return lives_.enter(siblings.in(bucket.slots)) || has_shown;
}

std::optional<bool> Table::exchange(const WriteId& id, PackedRef& row, std::uint64_t hash) {
  const Name name = row->name(hash);
  const Place place = place_of(name.hash);
  Bucket& bucket = bucket_at(place);
  const Siblings siblings = siblings_of(bucket.slots, place.bits, name);
  if (siblings.count != 1) return std::nullopt;
  PackedRef& held = bucket.slots[siblings.first].row;
  if (held->id() != id || held->is_touch()) return std::nullopt;
  const bool has_shown = lives_.leave(siblings.in(bucket.slots));
  const std::uint64_t difference = row->tag(name.hash) - held->tag(name.hash);
  digest_ += difference;
  bucket.digest += difference;
  std::swap(held, row);
  return lives_.enter(siblings.in(bucket.slots)) || has_shown;
}

void Table::advance(Time now, const Lives::OnChange& on_change) {
  lives_.advance(now, row_finder(), on_change);
}

bool Table::set_wall(Duration wall, Time now, const Lives::OnChange& on_change) {
  return lives_.set_wall(wall, now, row_finder(), on_change);
}

// --- Spaces ---

Table::SpaceSet Table::spaces_of(const Bucket& bucket) {
  unsigned found = 0;
  for (const Slot& slot : bucket.slots) found |= 1U << space_in(slot);
  return static_cast<SpaceSet>(found);
}

void Table::update_spaces(Place place) {
  SpaceSet found = spaces_of(bucket_at(place));
  for (std::size_t node = place.node(); node > 0 && spaces_[node] != found; node /= 2) {
    spaces_[node] = found;
    found |= spaces_[node ^ 1];
  }
}

bool Table::visit_keys(Place place, std::uint32_t space, std::uint64_t hash,
                       const VisitKey& visit) const {
  if ((spaces_[place.node()] >> space & 1) == 0 || place.hashes().last < hash) return true;
  if (!is_bucket(place)) {
    return visit_keys(place.half(0), space, hash, visit) &&
           visit_keys(place.half(1), space, hash, visit);
  }
  const std::span<const Slot> slots = slots_within(place, {hash, hash_max});
  for (const Slot& slot : slots.first(std::min(slots.size(), 2 * bucket_rows_max))) {
    if (space_in(slot) == space) prefetch_line(&*slot.row);
  }
  for (auto first = slots.begin(), end = first; first != slots.end(); first = end) {
    ++end;
    if (space_in(*first) != space) continue;
    while (end != slots.end() && end->mark == first->mark && end->row->key() == first->row->key()) {
      ++end;
    }
    if (!visit({first, end})) return false;
  }
  return true;
}

// --- Buckets ---

std::span<const Slot> Table::slots_within(Place place, Span span) const {
  std::span<const Slot> slots = bucket_at(place).slots;
  const auto count_below = [&](std::uint64_t hash) {
    const unsigned rank = rank_of(hash, place.bits);
    const auto is_below = [&](const Slot& slot) {
      return rank_in(slot) != rank ? rank_in(slot) < rank : slot.row->hash() < hash;
    };
    return static_cast<std::size_t>(std::ranges::partition_point(slots, is_below) - slots.begin());
  };
  if (span.last < place.hashes().last) slots = slots.first(count_below(span.last + 1));
  if (span.first > place.hashes().first) slots = slots.subspan(count_below(span.first));
  return slots;
}

std::span<const Slot> Table::take_hash(std::span<const Slot>& slots) {
  std::size_t count = 1;
  while (count < slots.size() && rank_in(slots[count]) == rank_in(slots[0]) &&
         slots[count].row->hash() == slots[0].row->hash()) {
    ++count;
  }
  return std::exchange(slots, slots.subspan(count)).first(count);
}

void Table::prefetch_rows(std::span<const Slot> slots) {
  for (const Slot& slot : slots.first(std::min(slots.size(), 2 * bucket_rows_max))) {
    prefetch_line(&*slot.row);
  }
}

void Table::split_next_bucket() {
  halves_.reserve(2 * buckets_.size());
  spaces_.resize(4 * buckets_.size());
  const Place place{halves_.size() / 2, bits_};
  Bucket whole = std::exchange(bucket_at(place), {});
  prefetch_rows(whole.slots);
  const auto middle = whole.slots.begin() +
                      static_cast<std::ptrdiff_t>(index_of_rank(whole.slots, 1 << (rank_bits - 1)));
  std::uint64_t lower_digest = 0;
  for (auto slot = whole.slots.begin(); slot != whole.slots.end(); ++slot) {
    const std::uint64_t hash = slot->row->hash();
    slot->mark = mark_of(hash, space_in(*slot), bits_ + 1);
    if (slot < middle) lower_digest += slot->row->tag(hash);
  }
  const auto add_half = [&](unsigned which, auto first, auto end, std::uint64_t digest) {
    halves_.push_back({{std::move_iterator(first), std::move_iterator(end)}, digest});
    spaces_[place.half(which).node()] = spaces_of(halves_.back());
  };
  add_half(0, whole.slots.begin(), middle, lower_digest);
  add_half(1, middle, whole.slots.end(), whole.digest - lower_digest);
  if (halves_.size() < 2 * buckets_.size()) return;
  buckets_ = std::exchange(halves_, {});
  ++bits_;
}

KeyRows Table::rows_of(const Name& name) const {
  const Place place = place_of(name.hash);
  const std::vector<Slot>& slots = bucket_at(place).slots;
  return siblings_of(slots, place.bits, name).in(slots);
}

void Table::prefetch(std::span<const std::uint64_t> hashes) const {
  for (const std::uint64_t hash : hashes) prefetch_line(&bucket_at(place_of(hash)));
  for (const std::uint64_t hash : hashes) prefetch_slots(bucket_at(place_of(hash)).slots);
  for (const std::uint64_t hash : hashes) {
    const Place place = place_of(hash);
    const std::vector<Slot>& slots = bucket_at(place).slots;
    const unsigned rank = rank_of(hash, place.bits);
    const std::size_t index = index_of_rank(slots, rank);
    if (index == slots.size() || rank_in(slots[index]) != rank) continue;
    const char* const row = reinterpret_cast<const char*>(&*slots[index].row);
    prefetch_line(row);
    prefetch_line(row + cache_line_bytes - 1);
  }
}

const PackedRef* Table::held(const Name& name, const WriteId& id) const {
  const KeyRows rows = rows_of(name);
  const auto found = std::ranges::find(rows, id, [](const Slot& slot) { return slot.row->id(); });
  return found != rows.end() ? &found->row : nullptr;
}

std::uint64_t Table::digest_of(Span span) const {
  std::uint64_t digest = 0;
  for_each_bucket(span, [&](Place place) {
    if (span.contains(place.hashes().first) && span.contains(place.hashes().last)) {
      digest += bucket_at(place).digest;
      return true;
    }
    for (const Slot& slot : slots_within(place, span)) digest += slot.row->tag();
    return true;
  });
  return digest;
}

void Table::check_invariants() const {
  Lives lives = lives_.emptied();
  std::size_t rows = 0, touches = 0;
  std::vector<SpaceSet> found(spaces_.size());
  for_each_bucket({}, [&](Place place) {
    const Bucket& bucket = bucket_at(place);
    std::uint64_t digest = 0;
    const PackedRow* previous = nullptr;
    for (const Slot& slot : bucket.slots) {
      const PackedRow& row = *slot.row;
      const Name name = row.name();
      BRUIT_CHECK(slot.mark == mark_of(name.hash, name.space, place.bits));
      BRUIT_CHECK(place.hashes().contains(name.hash) && !row.is_delete());
      BRUIT_CHECK(previous == nullptr || previous->name() <= name);
      if (previous == nullptr || previous->name() != name) lives.enter(rows_of(name));
      if (row.is_touch()) ++touches;
      digest += row.tag(name.hash);
      ++rows;
      previous = &row;
    }
    BRUIT_CHECK(digest == bucket.digest);
    const SpaceSet own = spaces_of(bucket);
    for (std::size_t node = place.node(); node > 0; node /= 2) found[node] |= own;
    return true;
  });
  BRUIT_CHECK(digest_of({}) == digest_ && rows == rows_ && touches == touches_ && lives == lives_);
  BRUIT_CHECK(found == spaces_);
}

}  // namespace bruit::core::keys
