// RequestRace: one request of the load, the original, and another that bruit sends itself. That is
// a copy of the original, or the request that the load would send next.
//
// The load gets its reply only when both have ended. Its next request could otherwise meet the
// other one. If it then sends the request that bruit has sent for it, it gets the kept reply.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/held_reply.h"
#include "bruit/workbench/nodes/segments/interception.h"
#include "bruit/workbench/nodes/segments/own_request.h"

namespace bruit::workbench {

class RequestRace {
 public:
  struct Plan {
    // When the later of the two requests is sent.
    enum class Timing : std::uint8_t { together, at_hold, apart };

    Timing timing = Timing::together;
    bool is_reversed = false;  // The other request is the earlier one.
    bool is_with_next = false;
    std::optional<OverlapRequests::Hold> hold{};  // whose segment is still to come
  };

  // The original is the open request at `index`. `requests` outlives the object.
  RequestRace(const Plan& plan, const LoadRequests& requests, std::size_t index, WholeRequest other,
              core::Time now);

  // Whether the segment that has begun the race waits for a release.
  bool holds_struck_segment() const { return holds_original_; }
  // This segment is delayed, so the later request is due.
  void on_hold(const sandbox::WirePacket& packet) { record_.held = packet.order; }
  // Whether bruit has opened the connection of the packet.
  bool owns(const sandbox::WirePacket& packet) const;
  // The copy, or the load's next request.
  const OwnRequest& other() const { return other_; }
  // Whether the load has got its reply.
  bool is_over() const { return is_over_; }

  // For each later segment that is sent, and for each packet that has arrived.
  void on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  // Call this after the network has advanced. Returns when to call it again at the latest.
  core::Time act(sandbox::Segments& network, core::Time now);

  SegmentObservations::Race record() const;

 private:
  using Flaw = SegmentObservations::Race::Flaw;

  const LoadRequest& original() const { return reply_.request(); }
  core::Time start_of_later() const;
  void follow_load(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  core::Time send_both(sandbox::Segments& network, core::Time now);
  void choose_repeats();
  core::Time send_repeats(sandbox::Segments& network, core::Time now);
  void finish(sandbox::Segments& network);

  Plan plan_;
  HeldReply reply_;  // to the original
  WholeRequest original_;
  OwnRequest other_;
  core::Time began_;
  bool holds_original_;
  std::optional<core::Time> both_ended_;
  // The original and the other request, if the overlap has made their server refuse them.
  std::array<std::optional<OwnRequest>, 2> repeats_;
  bool is_over_ = false;
  std::optional<Interception> claim_;  // of the load's next request
  SegmentObservations::Race record_;   // without its requests
};

}  // namespace bruit::workbench
