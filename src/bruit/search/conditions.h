// The conditions under which a test of a hunt fails, and whether Maelstrom and the challenges have
// them. A failure that needs a duplicated message is not a reason to fail a challenge.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

struct HuntCondition {
  enum class Scope : std::uint8_t {
    challenge,  // a challenge with this workload has it
    maelstrom,  // Maelstrom can produce it, but no challenge with this workload has it
    bruit,      // Maelstrom cannot produce it
  };
  std::string what;  // "a duplicated message"
  Scope scope = Scope::challenge;
  friend bool operator==(const HuntCondition&, const HuntCondition&) = default;
};

// Returns what `test` has beyond one node with the fewest clients on an instant, reliable network.
// Each kind of condition is listed once.
std::vector<HuntCondition> conditions_of(const HuntCase& test);

// Returns the names of the challenges that use `workload`, in order.
std::vector<std::string> challenges_of(Workload workload);

}  // namespace bruit::workbench
