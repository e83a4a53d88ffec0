// lower_bound: a number of messages that no protocol can stay below and have every value everywhere
// in time.
//
// One message goes to one node and takes the latency L. n nodes publish lambda values a second
// between them, and each must be everywhere within D.
//
//   D < L         impossible.
//   L <= D < 2L   nothing can be passed on, so each value goes from its origin to each other node
//                 straight. A node may wait D - L for more values of its own, then n / lambda for
//                 the next one: n (n - 1) / (D - L + n / lambda) messages a second. This is exact
//                 for values that come at random.
//   2L <= D       Take a value and all that come within tau after it, from k nodes in all. They
//                 must be everywhere within tau + D, by messages that leave within tau + D - L.
//                 Before any node can know all of them, the k - 1 others have each sent something.
//                 After that, each of the n - 1 that do not has yet to receive something:
//                 n + k - 2 messages. The next value after these comes 1 / lambda later, on
//                 average. So there are at least (n + E[k] - 2) / (1 / lambda + tau + D - L)
//                 messages a second, whatever tau is; the bound takes the best one. (If every node
//                 had news at any time, it would be (2n - 2) / (D - L).)
//
// The last two are averages over values that come at random, as those of clients do.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/core/time.h"

namespace bruit::workbench {

struct BroadcastLoad {
  std::uint32_t nodes = 1;
  double operations_per_second = 1;  // above 0; half of them are broadcasts, half are reads
  core::Duration latency{};
  friend bool operator==(const BroadcastLoad&, const BroadcastLoad&) = default;
};

// Messages between nodes for each operation. Nothing if no protocol is in time.
// `within` is above 0.
std::optional<double> lower_bound(const BroadcastLoad& load, core::Duration within);

}  // namespace bruit::workbench
