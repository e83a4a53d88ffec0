// Linked with a copy of one file of the fast path in which one rule is broken. Values may be late,
// but the kernel must still deliver them. Exits with status 1 if it does not.
#include <cstdlib>
#include <iostream>

#include "core/rounds/properties.h"

int main() {
  using namespace bruit::core::test_cluster;
  constexpr std::uint64_t seeds = 20;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    for (const std::string& wrong :
         {check_connected_graph(seed, bruit::core::make_strategy), check_retention(seed)}) {
      if (wrong.empty()) continue;
      std::cout << "seed " << seed << ": " << wrong << "\n";
      return EXIT_FAILURE;
    }
  }
  std::cout << "nothing was lost in " << seeds << " seeds\n";
  return EXIT_SUCCESS;
}
