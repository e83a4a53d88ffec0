// Directed links, told in as few lines of a schedule as is simple: "n0 <-> n1,n2".
#pragma once

#include <vector>

#include "bruit/simulator/cut_shapes.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// Every way once. Both ways of a link are one line where that is possible.
std::vector<Links> link_lines(std::vector<Way> ways);

}  // namespace bruit::workbench
