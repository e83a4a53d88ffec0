// The options of the keys. Members may differ in all of them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "bruit/core/time.h"

namespace bruit::core::keys {

struct Options {
  // A client's write is refused if it makes the rows larger than this. Rows of peers always enter.
  std::size_t bytes_max = std::size_t{256} << 20;
  // An incomplete member answers reads all the same, and tells no peer that it is complete.
  bool accepts_incomplete = false;
  // The size at which a message is full.
  std::size_t message_bytes = std::size_t{256} << 10;
  // Updates that wait for earlier ones. Beyond this size a sync fetches them.
  std::size_t held_bytes_max = std::size_t{16} << 20;
  // A sync compares ranges of up to this many rows. Fewer make its request larger, and its reply
  // smaller.
  std::size_t range_rows = 256;
  // A probe lists up to this many counts. Beyond that it compares digests.
  std::size_t probed_counts_max = 128;
};

}  // namespace bruit::core::keys
