// Violation: a rule that a run broke, as its trace and its results tell it. invariants/invariants.h
// says what the rules are and finds what breaks them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "bruit/core/time.h"

namespace bruit::workbench {

enum class Invariant : std::uint8_t {
  validity,
  no_loss,
  no_duplication,
  monotonic_reads,
  convergence,
  component_progress,
  budget,
  silence,
  bounds,
  order,
  gaps,
  membership,
  drain,
};
inline constexpr std::size_t invariant_count = 13;

// "validity", "no loss", ...
std::string_view to_string(Invariant invariant);

// What a violation of the invariant is called in messages: "unexpected value", "lost value", ...
std::string_view violation_name(Invariant invariant);
// The same, given the invariant's name in a trace. An unknown name is returned unchanged.
std::string_view violation_name(std::string_view invariant);

struct Violation {
  Invariant invariant{};
  core::Duration at{};  // since the load began
  std::string what;
};

// "lost value: value 0 was acknowledged at 1s but is missing on n0"
std::string describe(const Violation& violation);

}  // namespace bruit::workbench
