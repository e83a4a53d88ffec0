// RequestBurst: one request of the load, the original, and many copies that bruit sends itself.
//
// The load gets its reply only when all have ended. A server may shed some of these requests, or
// accept only the first. The load must not take that for the fate of its write, so it gets the
// reply to a successful copy if the original has failed.
#pragma once

#include <cstddef>
#include <vector>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/held_reply.h"
#include "bruit/workbench/nodes/segments/own_request.h"

namespace bruit::workbench {

class RequestBurst {
 public:
  // The original is the open request at `index`. `requests` outlives the object.
  RequestBurst(const StrikeSegment& strike, const LoadRequests& requests, std::size_t index,
               core::Time now);

  // Whether the segment that has begun the burst waits for a release.
  bool holds_struck_segment() const { return holds_original_; }
  // The copy that has the connection of the packet, or null.
  const OwnRequest* copy_of(const sandbox::WirePacket& packet) const;
  // Whether the load has got its reply.
  bool is_over() const { return is_over_; }

  // These three are as in RequestRace.
  void on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  core::Time act(sandbox::Segments& network, core::Time now);

  SegmentObservations::Burst record() const;

 private:
  core::Time send_in_turn(sandbox::Segments& network, core::Time now);
  void send_together(sandbox::Segments& network, core::Time now);
  void finish(sandbox::Segments& network);

  HeldReply reply_;  // to the original
  std::vector<OwnRequest> copies_;
  core::Time limit_;
  bool is_in_turn_;
  bool holds_original_;
  bool is_over_ = false;
};

}  // namespace bruit::workbench
