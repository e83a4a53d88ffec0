#include "bruit/simulation/fault_options.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "bruit/simulation/require.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::simulation {
namespace {

using workbench::FaultKind;

// A new kind needs no field, because FaultOptions::more selects it by its name.
constexpr auto fault_fields = std::to_array<std::pair<FaultKind, bool FaultOptions::*>>({
    {FaultKind::one_way, &FaultOptions::one_way},
    {FaultKind::reorder, &FaultOptions::reorder},
    {FaultKind::latency_jump, &FaultOptions::latency_jump},
    {FaultKind::pause, &FaultOptions::pause},
    {FaultKind::kill, &FaultOptions::kill},
    {FaultKind::drift, &FaultOptions::drift},
    {FaultKind::disk, &FaultOptions::disk},
    {FaultKind::jitter, &FaultOptions::jitter},
    {FaultKind::slow_host, &FaultOptions::slow_host},
    {FaultKind::start_noise, &FaultOptions::start_noise},
    {FaultKind::churn, &FaultOptions::churn},
    {FaultKind::slow_link, &FaultOptions::slow_link},
    {FaultKind::clock_step, &FaultOptions::clock_step},
    {FaultKind::suspend, &FaultOptions::suspend},
    {FaultKind::restore, &FaultOptions::restore},
    {FaultKind::clone, &FaultOptions::clone},
    {FaultKind::revert, &FaultOptions::revert},
    {FaultKind::clock_offset, &FaultOptions::clock_offset},
});

bool is_selected_by_name(const workbench::FaultRow& row) {
  const auto is_own = [&row](const auto& field) { return field.first == row.kind; };
  return !row.random.help.empty() && !row.random.is_of_jepsen() &&
         std::holds_alternative<std::monostate>(row.random.usual) &&
         std::ranges::none_of(fault_fields, is_own);
}

}  // namespace

workbench::FaultOptions random_faults_of(const Simulation& simulation) {
  const FaultOptions& given = simulation.faults;
  workbench::FaultOptions faults{.interval = simulation.fault_interval};
  for (const auto& [kind, field] : fault_fields) {
    if (given.*field) select_fault(kind, faults);
  }
  select_fault(FaultKind::loss, faults, given.loss);
  select_fault(FaultKind::duplicate, faults, given.duplication);
  select_fault(FaultKind::stall, faults, given.stall);
  select_fault(FaultKind::stall_node, faults, given.stall_node);
  for (const std::string& name : given.more) {
    const std::optional<FaultKind> kind = workbench::find_fault_kind(name);
    require(kind && row_of(*kind).name == name && is_selected_by_name(row_of(*kind)),
            "FaultOptions::more: \"" + name + "\" is not a valid fault");
    select_fault(kind.value(), faults);
  }
  if (simulation.partitions) select_nemesis(FaultKind::partition, faults);
  if (simulation.kills) select_nemesis(FaultKind::kill, faults);
  if (simulation.pauses) select_nemesis(FaultKind::pause, faults);
  return faults;
}

}  // namespace bruit::simulation
