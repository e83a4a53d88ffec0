// Validity: the verdict of a checker, and how verdicts add up.
// Source: Jepsen 0.3.7, jepsen/checker.clj, merge-valid.
#pragma once

#include <cstdint>

#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

// In the order of weight: the heaviest verdict of several is the verdict of all.
enum class Validity : std::uint8_t {
  valid,
  unknown,  // the run was too short or too broken to tell
  invalid,
};

constexpr Validity merge(Validity a, Validity b) { return a < b ? b : a; }

constexpr Validity valid_if(bool holds) { return holds ? Validity::valid : Validity::invalid; }

// true, :unknown, false.
inline Edn to_edn(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return true;
    case Validity::unknown:
      return Edn::keyword("unknown");
    case Validity::invalid:
      return false;
  }
  return Edn();
}

// The verdict of a map by its :valid? (true, :unknown or false). Throws std::invalid_argument if it
// has none.
Validity validity_of(const Edn& results);

}  // namespace bruit::workbench
