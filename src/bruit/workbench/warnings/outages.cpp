#include "bruit/workbench/warnings/outages.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <variant>

#include "bruit/checkers/history/client_error.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

// Guess: until a process that was started again has answered `init`, and hears its clients.
constexpr Duration restart_timeout = std::chrono::seconds(1);
// Guess: until a node whose disk is well again has tried to write once more.
constexpr Duration next_write = std::chrono::seconds(1);
// Guess: until nodes that reach each other again have agreed on who leads.
constexpr Duration reunion = std::chrono::seconds(5);

Outage outage_of(std::uint32_t node, const FaultStretch& fault, Time begun, Duration aftermath) {
  return {.node = node,
          .killed = std::holds_alternative<Kill>(fault.fault),
          .from = fault.from - begun,
          .to = fault.to ? *fault.to - begun + aftermath : Duration::max()};
}

}  // namespace

Outages outages_of(const FaultStretches& faults, Time begun) {
  Outages outages;
  for (const FaultStretch& fault : faults.so_far()) {
    if (const auto* kill = std::get_if<Kill>(&fault.fault)) {
      outages.of_nodes.push_back(outage_of(kill->node, fault, begun, restart_timeout));
    } else if (const auto* pause = std::get_if<Pause>(&fault.fault)) {
      outages.of_nodes.push_back(outage_of(pause->node, fault, begun, Duration::zero()));
    } else if (const auto* suspend = std::get_if<Suspend>(&fault.fault)) {
      outages.of_nodes.push_back(outage_of(suspend->node, fault, begun, Duration::zero()));
    } else if (const auto* leave = std::get_if<Leave>(&fault.fault)) {
      outages.of_nodes.push_back(outage_of(leave->node, fault, begun, Duration::zero()));
      outages.of_disks.push_back(outages.of_nodes.back());  // it refuses values before it stops
    } else if (const auto* disk = std::get_if<SetDisk>(&fault.fault)) {
      outages.of_disks.push_back(outage_of(disk->node, fault, begun, next_write));
    } else if (const auto* wipe = std::get_if<WipeDisk>(&fault.fault)) {
      outages.of_disks.push_back(outage_of(wipe->node, fault, begun, next_write));
    }
  }
  return outages;
}

bool were_apart(const FaultStretches& faults, Time begun, Time ended) {
  const auto& stretches = faults.so_far();
  return std::any_of(stretches.begin(), stretches.end(), [&](const FaultStretch& stretch) {
    return is_one_of<StartPartition, CutLinks, StallLinks, Kill, Pause, Suspend, SetDisk>(
               stretch.fault) &&
           stretch.from <= ended && (!stretch.to || begun <= *stretch.to + reunion);
  });
}

bool explain_failures(const Outages& outages, std::string_view f, const History& history,
                      const Cluster& cluster) {
  bool any = false;
  std::vector<Duration> asked_at(cluster.concurrency);  // by worker
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    Duration& begun = asked_at[cluster.worker_of(op.process)];
    if (op.type == OpType::invoke) {
      begun = op.time;
      continue;
    }
    if (op.f != f) continue;
    any = true;
    const std::uint32_t node = cluster.node_of(op.process);
    const auto is_in = [&](const std::vector<Outage>& list) {
      return std::any_of(list.begin(), list.end(), [&](const Outage& outage) {
        return outage.overlaps(node, begun, op.time);
      });
    };
    const bool was_down = is_timeout(op.error) && is_in(outages.of_nodes);
    if (!was_down && (f == "read" || !is_in(outages.of_disks))) return false;
  }
  return any;
}

}  // namespace bruit::workbench
