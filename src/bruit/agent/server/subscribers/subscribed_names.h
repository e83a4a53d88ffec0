// The channels and patterns of some subscriptions of one client.
#pragma once

#include <cstddef>

#include "bruit/agent/server/topic_map.h"

namespace bruit::agent {

struct SubscribedNames {
  TopicSet topics;
  TopicSet patterns;
  TopicSet shards;  // Sharded channels.

  std::size_t size() const { return topics.size() + patterns.size() + shards.size(); }
  bool empty() const { return size() == 0; }
};

}  // namespace bruit::agent
