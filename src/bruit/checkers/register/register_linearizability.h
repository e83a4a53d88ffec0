// Linearizability of one register with read, write and compare-and-swap: is there an order of the
// operations, each at some moment between its invocation and its completion, in which every one
// finds what it found?
//
// Algorithm: the search of Wing and Gong ("Testing and verifying concurrent objects", 1993), with
// the improvements of Lowe ("Testing for linearizability", 2017): configurations are remembered, so
// none is explored twice, and operations are linearized just in time: the history is walked once,
// and only when an operation completes are others put before it, as few as it takes. A
// configuration is the register's value and which of the open operations have been linearized.
// Further savings, each of which keeps the answer:
//  * an open read that finds the present value is linearized at once: it changes nothing;
//  * a write that nobody saw has no place of its own: it counts as overwritten by any write that
//    was linearized while it was open ("hidden");
//  * operations whose outcome is unknown stay open for ever, so a configuration that has used some
//    of them is worth less than one that has used a part of those; of equal ones the earliest comes
//    first;
//  * a configuration that is worth less than another is dropped.
//
// What remains can still be exponential in the swaps that are open at one moment, and in the
// operations with unknown outcome. If the search gets expensive, a depth-first search is tried
// (register_depth_first.h). If that gives up too, a relaxed search lets each operation with an
// unknown outcome take effect any number of times. It need not remember which of them it has used,
// and a history that it rejects is not linearizable. The verdict is "unknown" only if none of the
// three decides.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "bruit/checkers/validity.h"

namespace bruit::workbench {

struct RegisterOperation {
  enum class Kind : std::uint8_t { read, write, cas };
  static constexpr std::size_t never = SIZE_MAX;

  Kind kind{};
  std::uint32_t expected = 0;  // what a read returned, what a cas compares with
  std::uint32_t written = 0;   // what a write or a cas sets
  // Positions in the history, all different. An operation that may or may not have happened
  // completes `never`. Those that certainly did not happen, and reads without a result, are left
  // out.
  std::size_t invoked = 0;
  std::size_t completed = never;
};

struct LinearizabilityLimits {
  // Configurations at one moment, each some 200 bytes.
  std::size_t configurations = 500'000;
  // Comparisons of configurations in all: some seconds.
  std::uint64_t comparisons = 1'000'000'000;
  // Steps of the depth-first search: about a second and 200 MB at most.
  std::uint64_t depth_first_work = 50'000'000;
  // Operations open at one moment. Fixed by the size of a configuration.
  static constexpr std::size_t open_operations = 256;
};

// A way in which everything before the failure can have happened.
struct LinearizedPrefix {
  std::uint32_t value = 0;        // of the register at its end
  std::vector<std::size_t> last;  // the last few operations, in their order
  std::vector<std::size_t> open;  // not yet linearized
};

// Why a history is not linearizable. Operations are positions in what was checked.
struct Counterexample {
  static constexpr std::size_t prefixes_max = 10;
  static constexpr std::size_t last_max = 6;

  // All operations that completed before this one can be linearized, this one cannot. If only the
  // relaxed search stayed within its limits, an earlier operation may fit no order either.
  std::size_t operation = 0;
  // Every value that the register can have had while it was open, ascending: had it been a read of
  // one of these, it would fit. A value that the searches cannot rule out within their limits is
  // included.
  std::vector<std::uint32_t> possible;
  std::vector<LinearizedPrefix> prefixes;
  // Only with a model: a few orders of the earlier operations, which end in different states.
  std::vector<std::vector<std::size_t>> orders{};
};

struct LinearizabilityResult {
  Validity validity = Validity::valid;
  // Most configurations kept at one moment.
  std::size_t configurations_most = 0;
  std::optional<Counterexample> counterexample;  // if invalid
  // If unknown: which limit was hit, at this operation's completion.
  enum class Limit : std::uint8_t { none, configurations, comparisons, open_operations, steps };
  Limit limit = Limit::none;
  std::size_t limit_at = 0;
  bool is_depth_first = false;  // the depth-first search gave the verdict
};

// The register holds 0 at first. Cost: linear in the operations times the configurations,
// of which a typical test has a handful at a time.
LinearizabilityResult check_register(std::span<const RegisterOperation> operations,
                                     const LinearizabilityLimits& limits = {});

// The history as it was at the position `end`: what was open then has an unknown outcome.
std::vector<RegisterOperation> history_until(std::span<const RegisterOperation> operations,
                                             std::size_t end);
// The history as it was when the operation `number` completed, with a read of `value` in its place.
// The order of the operations is kept, but not their positions.
std::vector<RegisterOperation> history_with_read(std::span<const RegisterOperation> operations,
                                                 std::size_t number, std::uint32_t value);

// A linearization: positions in `operations`, in an order that respects real time and in which each
// operation finds what it expects. It has every operation that completes, and those others that it
// needs. Nothing if there is none, or if both searches reach their limits.
std::optional<std::vector<std::size_t>> find_linearization(
    std::span<const RegisterOperation> operations, const LinearizabilityLimits& limits = {});

}  // namespace bruit::workbench
