// BulkGate: at most one bulk reply per peer is in flight. It implements R9 of replica.h.
//
// No timeout can tell a slow reply from a lost one. On a link that keeps the order, the arrival of
// a later reply can: the bulk reply has then arrived too, or never will.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "bruit/core/anti_entropy/exchange.h"
#include "bruit/core/mix.h"
#include "bruit/core/ranking.h"
#include "bruit/core/timing.h"

namespace bruit::core::anti_entropy {

class BulkGate {
 public:
  // Serials start at a random number, so that an echo from before a restart opens nothing.
  explicit BulkGate(std::uint64_t random) : serial_(top_bits(random, first_serial_bits)) {}

  // Whether the reply to this request may carry entries.
  bool admits(NodeId peer, const Exchange& request) {
    const auto bulk = in_flight_.find(peer);
    if (bulk == in_flight_.end()) return true;
    if (request.serial_echo < bulk->second || request.serial_echo > serial_) return false;
    in_flight_.erase(bulk);
    return true;
  }

  // Returns the serial of a reply with this much payload, or zero if it needs none.
  std::uint64_t number_reply(NodeId peer, std::size_t bytes) {
    if (bytes > timing::bulk_bytes) in_flight_[peer] = serial_ + 1;
    return in_flight_.contains(peer) ? ++serial_ : 0;
  }

  void on_reply(NodeId peer, const Exchange& reply) {
    if (reply.serial != 0) received_[peer] = reply.serial;
  }
  std::uint64_t echo_for(NodeId peer) const {
    const auto latest = received_.find(peer);
    return latest != received_.end() ? latest->second : 0;
  }

  void forget_all_but(const Ranking& members) {
    const auto is_gone = [&](const auto& peer) { return !members.contains(peer.first); };
    std::erase_if(in_flight_, is_gone);
    std::erase_if(received_, is_gone);
  }

 private:
  static constexpr int first_serial_bits = 24;  // few, because messages carry the serials

  std::uint64_t serial_;                       // the latest that was given out
  std::map<NodeId, std::uint64_t> in_flight_;  // the serial of the bulk reply to each peer
  std::map<NodeId, std::uint64_t> received_;   // the latest serial from each peer
};

}  // namespace bruit::core::anti_entropy
