// How long the nodes of a simulation need, by what their strategy was told. Maelstrom reads for the
// last time ten seconds after the last fault; a value that may take a minute is not lost by then.
#pragma once

#include "bruit/simulator/simulation.h"

namespace bruit::workbench {

// The longest that a value is on its way to the last node while all is well.
Duration longest_way(const SimulationOptions& options);

// What nodes need from the last fault to the last reads, whatever the test gives them.
Duration recovery_needed(const SimulationOptions& options);

// options.test, with a longer recovery if it has the usual one (quiet_period) and needs more. Who
// chose another has a reason.
TestOptions with_recovery(const SimulationOptions& options);
// options.expectations, with a longer time until silence in the same way, and with the idle rate of
// the strategy unless one is set.
Expectations with_silence(const SimulationOptions& options);
// with_silence(), and what follows from the strategy: its retention, and for `rounds` whether the
// capacity is ample. With a capacity, it therefore takes as long as a simulation.
Expectations expectations_of(const SimulationOptions& options);

// How long the sweep of `rounds` may take to bring every value to every node once all faults are
// over. Zero for other strategies.
Duration sweep_bound(const SimulationOptions& options);
// Makes the final reads wait for values that are still missing, by up to sweep_bound(). In an open
// cluster they also wait for the rosters, in which a crashed member stays for `remove_after`. Call
// it only for hosts that report deliveries. `invariants` and `host` outlive the run.
void wait_for_sweep(const SimulationOptions& options, const Invariants& invariants,
                    const SimulatedHost& host, Engine& engine);

}  // namespace bruit::workbench
