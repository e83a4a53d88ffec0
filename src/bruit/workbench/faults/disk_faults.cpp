#include "bruit/workbench/faults/disk_faults.h"

#include <set>
#include <variant>

namespace bruit::workbench {
namespace {

std::uint64_t draw_tear(Random& random) {
  constexpr std::uint64_t seeds = 1'000'000;  // short enough to be typed again
  return random.below(seeds);
}

// Few changes lie between two syncs, and most bugs show if all of them are lost.
std::uint32_t draw_undo(Random& random) {
  constexpr std::uint64_t count_max = 3;
  if (random.chance(0.5)) return PowerLoss::all;
  return static_cast<std::uint32_t>(1 + random.below(count_max));
}

}  // namespace

bool is_of_disk_kind(const Fault& fault, FaultKind kind) {
  if (const auto* const kill = std::get_if<Kill>(&fault)) {
    return (kind == FaultKind::torn_write && kill->loss.tear) ||
           (kind == FaultKind::lost_name && kill->loss.undo > 0);
  }
  const auto* const disk = std::get_if<SetDisk>(&fault);
  return disk != nullptr && ((kind == FaultKind::disk_full && disk->state.full) ||
                             (kind == FaultKind::disk_error && disk->state.failing) ||
                             (kind == FaultKind::disk_slow && disk->state.slower_by > Duration()));
}

bool has_disk_kind(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [](const TimedFault& timed) {
    return std::ranges::any_of(disk_kinds,
                               [&](FaultKind kind) { return is_of_disk_kind(timed.fault, kind); });
  });
}

Kill draw_power_cut(FaultKind kind, std::uint32_t node, Random& random) {
  Kill cut{.node = node, .cuts_power = true};
  if (kind == FaultKind::torn_write) cut.loss.tear = draw_tear(random);
  if (kind == FaultKind::lost_name) cut.loss.undo = draw_undo(random);
  return cut;
}

void combine_power_losses(Scenario& scenario, Random& random) {
  for (TimedFault& timed : scenario.faults) {
    auto* const kill = std::get_if<Kill>(&timed.fault);
    if (kill == nullptr || kill->loss.is_plain() || random.chance(0.5)) continue;
    if (!kill->loss.tear) kill->loss.tear = draw_tear(random);
    if (kill->loss.undo == 0) kill->loss.undo = draw_undo(random);
  }
}

void replace_kills_beside_disk_errors(Scenario& scenario) {
  const auto is_error = [](const TimedFault& timed) {
    return is_of_disk_kind(timed.fault, FaultKind::disk_error);
  };
  if (std::ranges::none_of(scenario.faults, is_error)) return;
  for (TimedFault& timed : scenario.faults) {
    if (auto* const kill = std::get_if<Kill>(&timed.fault)) {
      kill->cuts_power = true;
      kill->is_stop = false;
    }
  }
}

// A node that restarts on a broken disk may meet an error again, so only a later power cut counts.
bool are_disk_errors_cleared(const Scenario& scenario) {
  std::set<std::uint32_t> broken;
  std::set<std::uint32_t> uncleared;
  for (const auto& [at, fault] : scenario.faults) {
    if (const auto* const disk = std::get_if<SetDisk>(&fault)) {
      broken.erase(disk->node);
      if (!disk->state.full && !disk->state.failing) continue;
      broken.insert(disk->node);
      uncleared.insert(disk->node);
    } else if (is_power_cut(fault) && !broken.contains(std::get<Kill>(fault).node)) {
      uncleared.erase(std::get<Kill>(fault).node);
    }
  }
  return uncleared.empty();
}

}  // namespace bruit::workbench
