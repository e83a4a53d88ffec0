// The rules that a test with servers adds to Maelstrom's. Its checkers ignore failed operations,
// which would hide a server that has lost its data or that never recovers.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/check/validity.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/runs/virtual_time_report.h"

namespace bruit::workbench {

struct ServerVerdict {
  Validity validity = Validity::valid;
  // Why it is not valid, or else a note on servers that did not answer. It may be empty.
  std::string reason{};
};

// Finds nothing in a test without servers, or in one that ended early.
ServerVerdict judge_servers(const Engine& engine, std::span<const Finding> findings,
                            const std::optional<VirtualTimeReport>& report);

}  // namespace bruit::workbench
