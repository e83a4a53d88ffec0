// Table: rows in the order of their names, with the digests of ranges of hashes and the deadlines.
//
// It is a hash table whose buckets are the leading bits of the hash, so that a lookup takes
// constant time and a scan needs no state. A bucket is sorted, which keeps colliding keys cheap to
// find.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "bruit/core/keys/row.h"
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
  struct Slot {
    std::uint64_t hash;
    RowRef row;
  };

  // `row` is not a delete, and the table does not hold it yet.
  void insert(RowRef row);
  // The table holds `row`.
  void erase(const Row& row);

  // Includes rows whose deadline has passed. The span lasts until the table changes.
  std::span<const Slot> rows_of(const Name& name) const;
  // M2: the row that a read returns, or null.
  const Row* find(const Name& name, Time now) const;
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
  // The row with the earliest deadline, or null if none expires.
  const Row* next_to_expire() const {
    return deadlines_.empty() ? nullptr : deadlines_.begin()->second;
  }

  std::size_t rows() const { return rows_; }
  std::size_t keys(std::uint32_t space) const { return keys_[space]; }
  // The sum over the largest row of each key. Hosts that wrote the same keys before they met would
  // otherwise fill the limit with rows that no client can see.
  std::size_t bytes() const { return bytes_; }
  // What these rows of one key add to bytes().
  static std::size_t bytes_of(std::span<const Slot> rows);
  void check_invariants() const;

 private:
  struct Bucket {
    std::vector<Slot> slots;   // ordered by name
    std::uint64_t digest = 0;  // the sum of their tags
  };

  void split_buckets();

  unsigned bits_ = 0;
  std::vector<Bucket> buckets_ = std::vector<Bucket>(1);            // 2^bits_ of them
  std::map<std::pair<Time, std::uint64_t>, const Row*> deadlines_;  // by deadline and serial
  std::array<std::size_t, spaces> keys_{};                          // the names that have a row
  std::size_t rows_ = 0, bytes_ = 0;
  std::uint64_t digest_ = 0;
};

}  // namespace bruit::core::keys
