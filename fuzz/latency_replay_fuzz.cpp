// Any bytes as a file of --latency-replay. See README.md.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>

#include "bruit/workbench/network/latency_replay.h"
#include "fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace bruit::workbench;
  try {
    const LatencyReplay replay =
        parse_latency_replay({reinterpret_cast<const char*>(data), size}, numbered_nodes(2));
    for (const int seconds : {0, 1, 1000}) {
      const Duration delay = replay.delay(0, 1, std::chrono::seconds(seconds));
      require(delay >= Duration::zero() && delay <= longest_latency);
    }
  } catch (const std::invalid_argument& error) {
    require(*error.what() != '\0');
  }
  return 0;
}
