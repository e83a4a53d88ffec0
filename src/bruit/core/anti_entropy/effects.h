// Effects: what calls of the kernel have caused. The caller carries it out and clears it.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "bruit/core/anti_entropy/exchange.h"

namespace bruit::core::anti_entropy {

struct Item {
  enum class Source : std::uint8_t { client, peer, journal };
  Entry entry;
  Time born;  // when it was published, on this node's clock
  Source source;
  OriginLink link{};  // only in the first entry of an origin
};

struct Effects {
  std::vector<Item> accepted;
  std::vector<Gap> gaps;           // their positions count in `accepted`
  std::vector<Duration> gap_ages;  // by index; see Outbox::gap_ages
  std::vector<Value> dropped;
  std::vector<std::pair<NodeId, Exchange>> sends;
  bool checkpoint_due = false;
};

}  // namespace bruit::core::anti_entropy
