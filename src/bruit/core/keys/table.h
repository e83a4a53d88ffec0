// Table: rows in the order of their names, with the digests of ranges of hashes and their lives.
//
// It is a hash table whose buckets are the leading bits of the hash, so that a lookup takes
// constant time and a scan needs no state. A bucket is sorted, which keeps colliding keys cheap to
// find.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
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

  // `wall` is the wall clock at `now`.
  explicit Table(Time now = {}, Duration wall = {}) : lives_(now, wall) {}

  // `row` is not a delete, and the table does not hold it yet. These two return whether the key has
  // a value that shows, before or afterwards.
  bool insert(RowRef row);
  // The table holds `row`.
  bool erase(const Row& row);
  // See Lives.
  void advance(Time now, const Lives::OnChange& on_change);
  bool set_wall(Duration wall, Time now, const Lives::OnChange& on_change);

  // Includes touches and hidden values. The span lasts until the table changes.
  KeyRows rows_of(const Name& name) const;
  // The row with this id, or null.
  const RowRef* held(const Name& name, const WriteId& id) const;
  // M2: the row that a read returns, or null.
  const Row* find(const Name& name, Time now) const { return lives_.shown(rows_of(name), now); }
  // Calls visit(slot) for the rows from this hash on, ascending, until it returns false.
  template <typename Visit>
  void for_each_from(std::uint64_t hash, Visit&& visit) const {
    for (std::size_t i = range_of(hash, bits_); i < buckets_.size(); ++i) {
      const std::vector<Slot>& slots = buckets_[i].slots;
      for (auto at = std::ranges::lower_bound(slots, hash, {}, &Slot::hash); at != slots.end();
           ++at) {
        if (!visit(*at)) return;
      }
    }
  }
  // Calls visit(slots) with all rows of each hash in the span, ascending, until it returns false.
  template <typename Visit>
  void for_each_hash(Span span, Visit&& visit) const {
    for (std::size_t i = range_of(span.first, bits_); i <= range_of(span.last, bits_); ++i) {
      const std::vector<Slot>& slots = buckets_[i].slots;
      auto at = std::ranges::lower_bound(slots, span.first, {}, &Slot::hash);
      for (auto end = at; at != slots.end() && at->hash <= span.last; at = end) {
        while (end != slots.end() && end->hash == at->hash) ++end;
        if (!visit(std::span<const Slot>(at, end))) return;
      }
    }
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

  void split_buckets();
  Lives::FindRows row_finder() const {
    return [this](const Row& row) { return rows_of(row.name()); };
  }

  unsigned bits_ = 0;
  std::vector<Bucket> buckets_ = std::vector<Bucket>(1);  // 2^bits_ of them
  Lives lives_;
  std::size_t rows_ = 0, touches_ = 0;
  std::uint64_t digest_ = 0;
};

}  // namespace bruit::core::keys
