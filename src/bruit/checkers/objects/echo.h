// echo: did every request come back as it was sent?
// Source: Maelstrom 0.2.4, workload/echo.clj.
#pragma once

#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

// Maelstrom counts a request without a successful reply as a wrong echo.
enum class MissingEchoes : bool { are_errors, are_ignored };

// As in the original, an operation that failed or whose outcome is unknown is an error as well: its
// completion has no :echo.
struct EchoError {
  Edn sent;
  Edn received;  // the value of the completion; nil if there is none
};

struct EchoResult {
  std::vector<EchoError> errors;  // in the order of the completions, those without one last

  Validity validity() const { return errors.empty() ? Validity::valid : Validity::invalid; }
};

// Looks at the operations :echo only.
EchoResult check_echo(const History& history, MissingEchoes missing = MissingEchoes::are_errors);

// {:valid? .. :errors (["Expected a message with :echo" "Please echo 3" "But received" {..}])}
Edn to_edn(const EchoResult& result);

}  // namespace bruit::workbench
