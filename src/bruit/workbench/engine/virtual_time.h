// Virtual time: jumps from event to event, so a test of half a minute takes milliseconds. Real time
// is runs/real_time.h.
#pragma once

#include <functional>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/nodes/simulated_host.h"

namespace bruit::workbench {

// Runs the engine to its end with the nodes of `host`, which was made for it and is new.
// Deterministic: a function of the engine's options and what the nodes do. `watch`, if there is
// one, is called every some hundred microseconds of real time and may end the engine early.
void run_virtual(Engine& engine, SimulatedHost& host, const std::function<void()>& watch = {});

}  // namespace bruit::workbench
