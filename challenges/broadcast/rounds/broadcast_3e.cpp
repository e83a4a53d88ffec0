// broadcast-3e: the protocol `rounds` for challenge 3e, 25 nodes within 2 s.
//
// This file only selects the latency budget. The protocol's source is in
// src/bruit/core/strategies/rounds/, starting with rounds.h, and docs/broadcast/rounds.md explains
// it. For the classic solution with a tree, retries and batches, read ../classic_broadcast.cpp.
#include "bruit/node/program/node_main.h"

int main(int argc, char** argv) {
  return bruit::cli::node_main(argc, argv, "broadcast-3e",
                               "a node for challenge 3e, efficient broadcast, part II",
                               bruit::cli::defaults_of_3e());
}
