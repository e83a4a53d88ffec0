#include "bruit/workbench/faults/cutting_partitions.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/partition.h"

namespace bruit::workbench {

bool make_partition_cut(StartPartition& partition, Random& random) {
  const auto nodes = static_cast<std::uint32_t>(partition.grudge.size());
  const auto drops_nothing = [](const auto& peers) { return peers.empty(); };
  if (nodes < 2 || !std::ranges::all_of(partition.grudge, drops_nothing)) return false;
  partition = {PartitionShape::one, draw_grudge(PartitionShape::one, nodes, random)};
  return true;
}

void make_partitions_cut(TestOptions& test) {
  if (test.faults.scenario != nullptr) return;
  Scenario scenario = generate_faults(test);
  Random random(test.seed, 0);
  bool has_changed = false;
  for (TimedFault& timed : scenario.faults) {
    auto* const partition = std::get_if<StartPartition>(&timed.fault);
    if (partition != nullptr && make_partition_cut(*partition, random)) has_changed = true;
  }
  if (has_changed) test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
}

}  // namespace bruit::workbench
