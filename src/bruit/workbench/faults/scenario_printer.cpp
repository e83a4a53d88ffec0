#include <fmt/format.h>

#include <algorithm>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench {
namespace {

// These forms are newer than their kinds.
bool is_of_version_9(const Fault& fault) {
  const auto* const strike = std::get_if<StrikeSegment>(&fault);
  const auto* const repeat = std::get_if<RepeatLoad>(&fault);
  return (strike != nullptr && strike->replica) || (repeat != nullptr && repeat->drops) ||
         std::holds_alternative<OverlapRequests>(fault);
}

// The oldest version of the format that can express the scenario.
int version_of(const Scenario& scenario) {
  constexpr int with_operations_for_nodes = 4;
  constexpr int with_setup_and_calls = 7;
  const bool has_operations_for_nodes =
      scenario.operations &&
      std::ranges::any_of(*scenario.operations, &TimedOperation::is_for_node);
  int version = has_operations_for_nodes ? with_operations_for_nodes : 1;
  const bool is_for_programs = needs_sandbox(scenario);
  for (const TimedFault& timed : scenario.faults) {
    version = std::max(version, row_of(timed.fault).schedule_version);
    if (timed.precedes_load() || counts_calls(timed.fault))
      version = std::max(version, with_setup_and_calls);
    if (is_of_version_9(timed.fault)) version = std::max(version, 9);
    // Older versions have no `keep`, and have `disk` only for strategies.
    const auto* const kill = std::get_if<Kill>(&timed.fault);
    if ((kill != nullptr && !kill->loss.is_plain()) ||
        (is_for_programs && std::holds_alternative<SetDisk>(timed.fault))) {
      version = std::max(version, row_of(FaultKind::disk_full).schedule_version);
    }
  }
  return version;
}

}  // namespace

std::string scenario_header_of(int version) { return fmt::format("scenario {}", version); }

std::vector<std::string> scenario_headers() {
  const FaultRow& latest = *std::ranges::max_element(fault_rows(), {}, &FaultRow::schedule_version);
  std::vector<std::string> headers;
  for (int version = 1; version <= latest.schedule_version; ++version) {
    headers.push_back(scenario_header_of(version));
  }
  return headers;
}

std::string to_text(const Scenario& scenario, std::span<const std::string> names) {
  std::string text = scenario_header_of(version_of(scenario));
  text += '\n';
  for (const TimedFault& timed : scenario.faults) {
    const std::string time = timed.precedes_load()
                                 ? "setup " + core::format_duration(timed.at - setup_origin)
                                 : core::format_duration(timed.at);
    text += fmt::format("{:<15} {}\n", time, to_text(timed.fault, names));
  }
  if (scenario.operations) {
    // Without a line there would be the random load.
    if (scenario.operations->empty()) text += fmt::format("{:<15} client none\n", "0s");
    for (const auto& [at, client, what, is_for_node] : *scenario.operations) {
      text += fmt::format("{:<15} client {} {}\n", core::format_duration(at),
                          is_for_node ? names[client] : std::to_string(client), to_text(what));
    }
  }
  return text;
}

}  // namespace bruit::workbench
