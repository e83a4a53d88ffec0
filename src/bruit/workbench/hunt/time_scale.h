// TimeScale: how long a cluster takes to become ready, measured by probes that read no message.
//
// A probe asks for a change at growing intervals, until one succeeds. The first probe begins with
// the nodes. The others each isolate one node of a running cluster, and ask the remaining nodes.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "bruit/workbench/hunt/draw_case.h"

namespace bruit::workbench {

// Runs the tests, and returns for each when its first operation succeeded.
using RunProbes = std::function<std::vector<std::optional<Duration>>(std::span<const HuntCase>)>;

// Returns nothing if no operation succeeds within half a minute without faults.
std::optional<TimeScale> measure_time_scale(const HuntPlan& plan, const RunProbes& run);

}  // namespace bruit::workbench
