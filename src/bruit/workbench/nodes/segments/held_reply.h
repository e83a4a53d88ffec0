// HeldReply: keeps the reply to one request of the load on its way, until Segments::release().
#pragma once

#include <cstddef>
#include <optional>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/load_requests.h"

namespace bruit::workbench {

class HeldReply {
 public:
  // The request is the one at `index`. `requests` outlives the object.
  HeldReply(const LoadRequests& requests, std::size_t index) : requests_(requests), index_(index) {}

  const LoadRequest& request() const { return requests_.requests()[index_]; }

  // For each segment that is sent, and for each packet that has arrived.
  void on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
    constexpr std::size_t held_bytes_max = 256 << 10;  // A quarter of TCP's window.
    if (!packet.is_from_server || packet.connection != request().connection) return;
    plan.is_held = true;
    held_bytes_ += packet.bytes.size();
    if (held_bytes_ >= held_bytes_max && !cut_short_) cut_short_ = packet.sent;
  }
  void on_arrival(const sandbox::WirePacket& packet, core::Time now) {
    if (packet.kind == sandbox::WirePacket::Kind::reset && !packet.is_lost && !cut_short_ &&
        packet.connection == request().connection) {
      cut_short_ = now.time_since_epoch();
    }
  }

  // When the reply has ended, or could not go on.
  std::optional<core::Duration> end() const {
    return request().ended ? request().ended : cut_short_;
  }

 private:
  const LoadRequests& requests_;
  std::size_t index_;
  std::size_t held_bytes_ = 0;
  // When the connection was reset, or so much of the reply was held that the rest waits.
  std::optional<core::Duration> cut_short_;
};

}  // namespace bruit::workbench
