// broadcast-3e: the node for challenge 3e, 25 nodes, still fewer messages, latency below 2 s.
#include "bruit/cli/node_main.h"

int main(int argc, char** argv) {
  return bruit::cli::node_main(argc, argv, "broadcast-3e",
                               "a node for challenge 3e, efficient broadcast, part II",
                               bruit::cli::defaults_of_3e());
}
