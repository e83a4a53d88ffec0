#include "bruit/serve/own_faults.h"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "bruit/basics/sort_by.h"
#include "bruit/core/duration.h"
#include "bruit/serve/live_request.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::serve {
namespace {

// The playground cannot catch an exception, so it cannot ask the parser whether a line fits.
bool names_any(std::string_view line, std::span<const std::string> names) {
  while (!line.empty()) {
    const std::string_view word = line.substr(0, line.find_first_of(" ,;"));
    if (std::ranges::contains(names, word)) return true;
    line.remove_prefix(std::min(word.size() + 1, line.size()));
  }
  return false;
}

workbench::Scenario parse_in_largest_scene(const std::string& text,
                                           std::span<const std::string> nodes) {
  const workbench::ScenarioBounds bounds{
      .nodes = nodes, .clients = live_nodes_max, .time_limit = std::chrono::hours(24)};
  const bool has_header = !text.empty() && (text.front() < '0' || text.front() > '9');
  return has_header ? workbench::parse_scenario(text, bounds)
                    : workbench::parse_scenario_body(text, bounds);
}

std::string line_of_operation(const workbench::TimedOperation& operation,
                              std::span<const std::string> nodes) {
  const std::string client =
      operation.is_for_node ? nodes[operation.client] : std::to_string(operation.client);
  return core::format_duration(operation.at) + " client " + client + ' ' + to_text(operation.what);
}

}  // namespace

std::vector<std::string> add_own_faults(std::span<const std::string> schedules,
                                        const workbench::LoadOptions& load,
                                        workbench::Scenario& scenario) {
  const std::vector<std::string> nodes = workbench::numbered_nodes(live_nodes_max);
  const auto absent = std::span(nodes).subspan(load.nodes.size());
  const workbench::ScenarioBounds bounds{
      .nodes = load.nodes, .clients = load.concurrency, .time_limit = load.time_limit};
  std::vector<std::string> omitted;
  for (const std::string& text : schedules) {
    const workbench::Scenario own = parse_in_largest_scene(text, nodes);
    std::string fitting;
    for (const auto& [at, fault] : own.faults) {
      const std::string line = core::format_duration(at) + ' ' + to_text(fault, nodes);
      if (at < load.time_limit && !names_any(line, absent)) {
        fitting += line + '\n';
      } else {
        omitted.push_back(line);
      }
    }
    // A partition lists every node of its cluster, so the lines are read again for this one.
    for (auto& timed : workbench::parse_scenario_body(fitting, bounds).faults) {
      scenario.faults.push_back(std::move(timed));
    }
    if (!own.operations) continue;
    if (!scenario.operations) scenario.operations.emplace();
    for (const workbench::TimedOperation& operation : *own.operations) {
      if (operation.at < load.time_limit && operation.client < load.concurrency) {
        scenario.operations->push_back(operation);
      } else {
        omitted.push_back(line_of_operation(operation, nodes));
      }
    }
  }
  workbench::sort_by(scenario.faults, &workbench::TimedFault::at);
  if (scenario.operations) workbench::sort_by(*scenario.operations, &workbench::TimedOperation::at);
  return omitted;
}

}  // namespace bruit::serve
