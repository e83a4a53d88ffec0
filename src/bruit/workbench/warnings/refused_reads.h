// Refused reads: a node that answers every read with an error shows nothing that could be wrong.
#pragma once

#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/history.h"
#include "bruit/workbench/warnings/conduct.h"

namespace bruit::workbench {

// Adds each node that answered none of its reads, the last one of the test included, with anything
// but an error. Whatever the network did, it was over then.
void find_refused_reads(const History& history, const Cluster& cluster, Findings& findings);

}  // namespace bruit::workbench
