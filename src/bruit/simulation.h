// Everything that tests of nodes need: a scripted cluster, and whole runs.
// docs/workbench/cpp/testing-nodes.md is the guide.
#pragma once

#include "bruit/simulation/cluster.h"     // IWYU pragma: export
#include "bruit/simulation/simulation.h"  // IWYU pragma: export
