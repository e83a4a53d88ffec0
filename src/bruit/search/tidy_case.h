// Changes that make a test easier to read, and mostly leave what happens in it as it is.
//
// The test's operations are listed. None of the changes undoes another, so tidying comes to an end.
#pragma once

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

// Faults strike the first messages of their links: after something else has gone, what was the
// fifth may be the first.
void strike_first_messages(HuntCase& test);
// Clients that ask nothing go, as far as each node keeps as many as the others.
void drop_idle_clients(HuntCase& test);
// Each node has as few clients as the workload allows; they take over what the others asked.
void keep_fewest_clients(HuntCase& test);
// The first operation is at 0, and so is every fault that was before it.
void begin_at_once(HuntCase& test);
// The load ends with the second in which the last thing happens.
void end_early(HuntCase& test);
// Every time is rounded down.
void round_to_milliseconds(HuntCase& test);
// The load ends so much earlier, at a whole second, but not before the last thing has happened.
void shorten(HuntCase& test, Duration by);
// Everything after the longest interval without an event comes earlier by half of it, if that is at
// least a tenth of a second.
void halve_longest_gap(HuntCase& test);
// A short test with a short latency takes ten times as long for everything. A race that hangs on a
// millisecond would not show on a slower machine.
void slow_down(HuntCase& test);

}  // namespace bruit::workbench
