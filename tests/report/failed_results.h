// The results of a failed run, for tests of what shows them.
#pragma once

#include <utility>

#include "bruit/workbench/record/verdict.h"

namespace bruit::workbench::report {

inline Edn results_with_violation(Verdict::Finding finding) {
  finding.severity = Severity::violation;
  return Edn::map({{"valid?", false}, {"verdict", to_edn(Verdict{{std::move(finding)}})}});
}

}  // namespace bruit::workbench::report
