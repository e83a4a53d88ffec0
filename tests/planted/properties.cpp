// Linked with a copy of one file of the kernel in which one rule is broken. Exits with status 0 if
// one of the property checks notices.
#include "core/rounds/properties.h"

#include <cstdlib>
#include <iostream>

int main() {
  using namespace bruit::core::test_cluster;
  constexpr std::uint64_t seeds = 100;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    for (const std::string& wrong :
         {check_connected_graph(seed, KernelOnly::make), check_retention(seed),
          check_own_entries_are_kept(seed), check_horizon(seed)}) {
      if (wrong.empty()) continue;
      std::cout << "seed " << seed << ": " << wrong << "\n";
      return EXIT_SUCCESS;
    }
  }
  std::cout << "no check noticed the fault in " << seeds << " seeds\n";
  return EXIT_FAILURE;
}
