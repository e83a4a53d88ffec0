#include "bruit/workbench/trace/violation.h"

#include <array>

namespace bruit::workbench {
namespace {

constexpr std::array<std::string_view, invariant_count> invariant_names = {
    "validity", "no loss", "no duplication", "monotonic reads", "convergence", "component progress",
    "budget",   "silence", "bounds",         "order",           "gaps",        "membership",
    "drain"};

constexpr std::array<std::string_view, invariant_count> violation_names = {
    "unexpected value",        "lost value",          "duplicate value",
    "non-monotonic read",      "convergence failure", "stalled component",
    "latency budget exceeded", "not quiescent",       "limit exceeded",
    "out-of-order delivery",   "unjustified gap",     "membership failure",
    "lasting congestion"};
static_assert(!violation_names.back().empty(), "every invariant needs a name for its violation");

}  // namespace

std::string_view to_string(Invariant invariant) {
  return invariant_names[static_cast<std::size_t>(invariant)];
}

std::string_view violation_name(Invariant invariant) {
  return violation_names[static_cast<std::size_t>(invariant)];
}

std::string_view violation_name(std::string_view invariant) {
  for (std::size_t i = 0; i < invariant_count; ++i) {
    if (invariant_names[i] == invariant) return violation_names[i];
  }
  return invariant;
}

std::string describe(const Violation& violation) {
  return std::string(violation_name(violation.invariant)) + ": " + violation.what;
}

}  // namespace bruit::workbench
