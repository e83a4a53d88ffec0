// Verdict: what is said of a run in the end, and why. Made once, when the run is checked, and kept
// in its results as :verdict; whoever tells people of a run takes the words from there.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/warnings/outages.h"
#include "bruit/workbench/check/validity.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/history/edn.h"

namespace bruit::workbench {

struct Verdict {
  Validity validity = Validity::unknown;
  // Why it is not valid: each checker's finding, a sentence a line. Empty if it is.
  std::vector<std::string> reasons{};
  // Limits of a challenge that were not kept. They make no test invalid, but a challenge failed.
  std::vector<std::string> missed{};
  // What nodes did, a line for each kind: breaches of conduct.h, and remarks.
  std::vector<std::string> warnings{};
  std::vector<std::string> notes{};

  // "INVALID, 2 warnings", "valid", "valid, but not within the limits".
  std::string line() const;
  // All the others, a line each: reasons and limits indented, "warning: ...", "note: ...".
  std::string details() const;
};

// What there is to judge.
struct Evidence {
  const TestOptions& options;
  const History& history;
  const CheckerResults& checked;
  const std::optional<EarlyEnd>& early_end;
  std::span<const Finding> findings;
  std::span<const std::string> violations;  // of invariants
  Outages outages{};
};

Verdict make_verdict(Validity validity, const Evidence& evidence);

// {:line "INVALID, 2 warnings" :why [..] :missed [..] :warnings [..] :notes [..]}; results may add
// :died, the lost values that died with the only node that had them.
Edn to_edn(const Verdict& verdict);
// The verdict in a run's results; nothing if they have none, as those of Maelstrom.
std::optional<Verdict> stored_verdict(const Edn& results);

}  // namespace bruit::workbench
