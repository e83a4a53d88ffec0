// LatencyReplay: message delays that were recorded in a real run, looked up by send time.
//
//     sent_ms,from,to,delay_ms
//     0.09,n1,n0,101.54
//
// The columns may come in any order, other columns are ignored, and `from` and `to` are optional.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

struct LatencyReplay {
  struct Sample {
    Duration sent{};  // since the load began
    Duration delay{};
  };
  using Samples = std::vector<Sample>;  // ordered by send time; never empty

  Samples all;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Samples> by_link;
  Duration longest{};

  // Returns the delay of the message that was sent on this link closest to `sent`. A link without
  // a recorded message takes the closest one of any link.
  Duration delay(std::uint32_t from, std::uint32_t to, Duration sent) const;
};

// Parses a CSV file. Rows that name a node outside `nodes` belong to no link. Throws
// std::invalid_argument, which names the line.
LatencyReplay parse_latency_replay(std::string_view bytes, std::span<const std::string> nodes);

}  // namespace bruit::workbench
