// broadcast-3a: the protocol `rounds` for challenge 3a, a single node.
//
// This file only selects the latency budget. The protocol's source is in
// src/bruit/core/strategies/rounds/, starting with rounds.h, and docs/broadcast/rounds.md explains
// it. For the classic solution with a tree, retries and batches, read ../classic_broadcast.cpp.
#include "bruit/node/program/node_main.h"

int main(int argc, char** argv) {
  return bruit::cli::node_main(argc, argv, "broadcast-3a",
                               "a node for challenge 3a, single-node broadcast", {});
}
