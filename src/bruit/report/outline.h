// Outline: a long run without its messages, for people.
//
//          0 ms  n1 leads until 6120 ms: it keeps sending append_entries
//       4000 ms  cut n1 <-> n0,n2
//       4210 ms  n0: write [0 1] -> ok at 4211 ms
#pragma once

#include <cstddef>
#include <string>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// The faults, the operations and the leaders: the `lines_max` events that lead up to the failure,
// and what the verdict names, which is marked with ">>". Up to `lines_max` / 6 messages that
// arrived late, out of order or twice are added at their arrival, and a last line counts the
// others.
//
// No message is interpreted. The heartbeat is the type that is most often sent to several nodes at
// once. If the nodes take turns at sending it, a node leads while it does so with no pause of
// `time_scale`.
std::string outline_of(const RunRecord& record, Duration time_scale, std::size_t lines_max);

}  // namespace bruit::workbench::report
