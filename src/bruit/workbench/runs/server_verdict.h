// Whether the servers of a test answered. Maelstrom's checkers accept a history in which every
// final read has failed, which would hide a server that has lost all its data.
#pragma once

#include <optional>
#include <string>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/runs/virtual_time_report.h"

namespace bruit::workbench {

struct ServerVerdict {
  bool is_inconclusive = false;
  // Names the nodes without a successful operation or final read, and quotes the log of one of
  // their servers. Empty if there is none.
  std::string reason{};
};

// Finds nothing in a test without servers, or in one that ended early.
ServerVerdict judge_servers(const Engine& engine, const std::optional<VirtualTimeReport>& report);

}  // namespace bruit::workbench
