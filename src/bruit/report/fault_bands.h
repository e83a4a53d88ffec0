// Fault bands: from the lines of a record ("kill n2", later "restart n2") to stretches of time in
// which something was broken, which a chart can shade.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/report/run_record.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench::report {

struct FaultBand {
  Duration from{};
  std::optional<Duration> to;  // nothing: until the end of the run
  std::string kind;            // "partition", "cut", "kill", "loss", ...
  std::string text;            // "partition majority n0,n1 drop n2,...", "kill n2"
  FaultGroup group = FaultGroup::network;
};

// Those of the record, in the order of their beginnings: when a fault is over stands in
// faults/fault_stretches.h. A latency is none if it is that of the run's options. Knows what
// Maelstrom's nemesis calls start-partition and stop-partition as well, and the usual names of
// Jepsen's. Faults that it does not know last until the end.
std::vector<FaultBand> fault_bands(const RunRecord& record);

// For each line of RunRecord::faults its fault, or nothing if a schedule cannot have that line.
// Nodes are positions in RunRecord::nodes. The services of a link follow all of those, in the order
// of ServiceName.
std::vector<std::optional<Fault>> faults_of_nodes(const RunRecord& record);

// The line `sync` of a schedule only prepares the disks, and does not count.
std::optional<Duration> time_of_first_fault(const RunRecord& record);

// The latency of the run's options. If the record lacks it, its mean is Duration::min(), which no
// fault can set.
LatencyModel usual_latency(const RunRecord& record);

}  // namespace bruit::workbench::report
