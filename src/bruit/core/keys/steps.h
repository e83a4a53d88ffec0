// Steps: the count of one origin, as a step function of a key's hash.
//
// It is normally a single number. A page of a sync raises it in one span only, so it has steps
// until later pages and updates have raised the rest.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

namespace bruit::core::keys {

inline constexpr std::uint64_t hash_max = std::numeric_limits<std::uint64_t>::max();

// The hashes from `first` to `last`, both included.
struct Span {
  std::uint64_t first = 0;
  std::uint64_t last = hash_max;

  bool contains(std::uint64_t hash) const { return first <= hash && hash <= last; }
};

class Steps {
 public:
  Steps() = default;
  explicit Steps(std::uint64_t count) : first_(count) {}

  // Sets the count from this hash on, which is above that of every earlier call.
  void append(std::uint64_t from, std::uint64_t count);
  // Raises the count to that of `other` within the span, and returns whether it has changed.
  bool raise(const Steps& other, Span span = {});
  // Adds one wherever the count is exactly `number`, and returns whether it was anywhere.
  bool advance(std::uint64_t number);

  std::uint64_t at(std::uint64_t hash) const;
  std::uint64_t min() const;
  std::uint64_t max() const;
  // The lowest of its counts that is at least `count`.
  std::optional<std::uint64_t> lowest_from(std::uint64_t count) const;
  // The same counts within the span, and no step outside it.
  Steps within(Span span) const;
  bool covers(const Steps& other) const { return !Steps(*this).raise(other); }
  bool is_level() const { return later_.empty(); }

  // Calls visit(from, count) for each step, ascending. The first is from zero.
  template <typename Visit>
  void for_each(Visit&& visit) const {
    visit(std::uint64_t{0}, first_);
    for (const Edge& edge : later_) visit(edge.from, edge.count);
  }

  friend bool operator==(const Steps&, const Steps&) = default;

 private:
  struct Edge {
    std::uint64_t from, count;
    friend bool operator==(const Edge&, const Edge&) = default;
  };

  // Adjacent steps differ. Otherwise members with equal counts could have different digests, and
  // would sync forever.
  std::uint64_t first_ = 0;
  std::vector<Edge> later_;  // by ascending hash, above zero
};

}  // namespace bruit::core::keys
