// Table: rows in the order of their names, with the digests of ranges of hashes and their lives.
//
// It is a hash table whose buckets are the leading bits of the hash, so that a lookup takes
// constant time and a scan needs no state. A bucket is sorted, which keeps colliding keys cheap to
// find. A binary tree over the buckets tells which spaces they have, so that a scan of one space
// takes no time for the others.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "bruit/core/keys/lives.h"
#include "bruit/core/keys/steps.h"

namespace bruit::core::keys {

// Of 2^bits equal ranges of hashes: the range of a hash, and the first hash of a range.
inline std::uint64_t range_of(std::uint64_t hash, unsigned bits) {
  return bits == 0 ? 0 : hash >> (64 - bits);
}
inline std::uint64_t first_hash_of(std::uint64_t range, unsigned bits) {
  return bits == 0 ? 0 : range << (64 - bits);
}
inline Span hashes_of(std::uint64_t range, unsigned bits) {
  const std::uint64_t first = first_hash_of(range, bits);
  return {first, first | hash_max >> bits};
}

class Table {
 public:
  using Slot = keys::Slot;
  // So many lookups can wait for the memory together.
  static constexpr std::size_t prefetch_size = 16;

  // `wall` is the wall clock at `now`.
  explicit Table(Time now = {}, Duration wall = {}) : lives_(now, wall) {}

  // `row` is not a delete, and the table does not hold it yet. These two return whether the key has
  // a value that shows, before or afterwards.
  bool insert(const PackedRef& row) { return insert(row, row->hash()); }
  // The table holds `row`.
  bool erase(const PackedRow& row) { return erase(row, row.hash()); }
  // The same, for a caller that has the row's hash at hand.
  bool insert(PackedRef row, std::uint64_t hash);
  bool erase(const PackedRow& row, std::uint64_t hash);
  // If the value `id` is the only row of its key, this swaps it with `row`, and returns what
  // insert() would. Otherwise it changes nothing.
  std::optional<bool> exchange(const WriteId& id, PackedRef& row, std::uint64_t hash);
  // See Lives.
  void advance(Time now, const Lives::OnChange& on_change);
  bool set_wall(Duration wall, Time now, const Lives::OnChange& on_change);

  // Includes touches and hidden values. The span lasts until the table changes.
  KeyRows rows_of(const Name& name) const;
  // Starts to load the rows of these hashes. Lookups would wait for the memory one after the other.
  void prefetch(std::span<const std::uint64_t> hashes) const;
  // Does so for the next items, at every prefetch_size-th index of a loop.
  template <typename Items, typename HashOf>
  void prefetch(const Items& items, std::size_t index, HashOf hash_of) const {
    if (index % prefetch_size != 0) return;
    std::array<std::uint64_t, prefetch_size> hashes{};
    const std::size_t size = std::min(hashes.size(), items.size() - index);
    for (std::size_t i = 0; i < size; ++i) hashes[i] = hash_of(items[index + i]);
    prefetch(std::span(hashes).first(size));
  }
  // The row with this id, or null.
  const PackedRef* held(const Name& name, const WriteId& id) const;
  // M2: the row that a read returns, or null.
  const PackedRow* find(const Name& name, Time now) const {
    return lives_.shown(rows_of(name), now);
  }
  // Calls visit(slot) for the rows from this hash on, ascending, until it returns false.
  template <typename Visit>
  void for_each_from(std::uint64_t hash, Visit&& visit) const {
    for_each_hash({hash, hash_max},
                  [&](KeyRows slots) { return std::ranges::all_of(slots, visit); });
  }
  // Calls visit(slots) with all rows of each hash in the span, ascending, until it returns false.
  template <typename Visit>
  void for_each_hash(Span span, Visit&& visit) const {
    for_each_bucket(span, [&](Place place) {
      std::span<const Slot> slots = slots_within(place, span);
      prefetch_rows(slots);
      while (!slots.empty()) {
        if (!visit(take_hash(slots))) return false;
      }
      return true;
    });
  }
  // Calls visit(rows) for each key of the space from this hash on, ascending, until it returns
  // false. It takes logarithmic time for each key.
  using VisitKey = std::function<bool(KeyRows)>;
  void for_each_key(std::uint32_t space, std::uint64_t hash, const VisitKey& visit) const {
    visit_keys({}, space, hash, visit);
  }

  // The sum of the tags, of all rows and of those in a span.
  std::uint64_t digest() const { return digest_; }
  std::uint64_t digest_of(Span span) const;

  const Lives& lives() const { return lives_; }
  std::size_t rows() const { return rows_; }
  bool has_touches() const { return touches_ > 0; }
  std::size_t keys(std::uint32_t space) const { return lives_.keys(space); }
  std::size_t bytes() const { return lives_.bytes(); }
  void check_invariants() const;

 private:
  struct Bucket {
    std::vector<Slot> slots;   // ordered by name
    std::uint64_t digest = 0;  // the sum of their tags
  };

  // One of 2^bits ranges of hashes. It is a bucket, or a node of the tree above them.
  struct Place {
    std::uint64_t range = 0;
    unsigned bits = 0;

    Span hashes() const { return hashes_of(range, bits); }
    Place half(unsigned which) const { return {2 * range + which, bits + 1}; }
    std::size_t node() const {
      return static_cast<std::size_t>((std::uint64_t{1} << bits) + range);
    }
  };
  using SpaceSet = std::uint16_t;  // bit n stands for space n

  bool is_bucket(Place place) const {
    return place.bits > bits_ || (place.bits == bits_ && 2 * place.range >= halves_.size());
  }
  Place place_of(std::uint64_t hash) const {
    const Place whole{range_of(hash, bits_), bits_};
    return is_bucket(whole) ? whole : Place{range_of(hash, bits_ + 1), bits_ + 1};
  }
  const Bucket& bucket_at(Place place) const {
    return (place.bits == bits_ ? buckets_ : halves_)[static_cast<std::size_t>(place.range)];
  }
  Bucket& bucket_at(Place place) {
    return const_cast<Bucket&>(std::as_const(*this).bucket_at(place));
  }
  // Calls visit(place) for the buckets that overlap the span, until it returns false.
  template <typename Visit>
  void for_each_bucket(Span span, Visit&& visit) const {
    for (std::uint64_t hash = span.first;;) {
      const Place place = place_of(hash);
      if (!visit(place) || place.hashes().last >= span.last) return;
      hash = place.hashes().last + 1;
    }
  }
  std::span<const Slot> slots_within(Place place, Span span) const;
  // Removes the slots with the first hash from `slots`, and returns them.
  static std::span<const Slot> take_hash(std::span<const Slot>& slots);
  static void prefetch_rows(std::span<const Slot> slots);
  bool visit_keys(Place place, std::uint32_t space, std::uint64_t hash,
                  const VisitKey& visit) const;
  static SpaceSet spaces_of(const Bucket& bucket);
  void update_spaces(Place place);
  void split_next_bucket();
  Lives::FindRows row_finder() const {
    return [this](const PackedRow& row) { return rows_of(row.name()); };
  }

  unsigned bits_ = 0;
  std::vector<Bucket> buckets_ = std::vector<Bucket>(1);  // 2^bits_ of them
  // While the table doubles, each insert splits one bucket, so that none takes long. These halves
  // replace the first buckets.
  std::vector<Bucket> halves_;
  // By Place::node(), down to the buckets: exactly the spaces that have a row in that range.
  std::vector<SpaceSet> spaces_ = std::vector<SpaceSet>(2);
  Lives lives_;
  std::size_t rows_ = 0, touches_ = 0;
  std::uint64_t digest_ = 0;
};

}  // namespace bruit::core::keys
