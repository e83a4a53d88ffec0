// Partitions that cut at least one link, for the challenges.
//
// Among two or three nodes, some of Maelstrom's shapes cut nothing: a third of three nodes is
// empty, for example. A node could then pass a test of partitions without having met one.
#pragma once

#include "bruit/basics/random.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// If `partition` cuts no link, makes it isolate one node instead, and returns true. A single node
// has no link, so its partition stays as it is.
bool make_partition_cut(StartPartition& partition, Random& random);

// The same for each partition that the seed of `test` generates. If any changes, `test` gets the
// result as its scenario.
void make_partitions_cut(TestOptions& test);

}  // namespace bruit::workbench
