#include <fmt/format.h>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench {

std::vector<std::string> scenario_headers() {
  std::vector<std::string> headers;
  for (int version = 1; version <= scenario_version; ++version) {
    headers.push_back(fmt::format("scenario {}", version));
  }
  return headers;
}

std::string to_text(const Scenario& scenario, std::span<const std::string> names) {
  std::string text = scenario_headers().back() + '\n';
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
