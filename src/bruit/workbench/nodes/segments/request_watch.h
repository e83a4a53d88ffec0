// RequestWatch: finds the HTTP/1 requests that their clients abandon before any reply, and carries
// out the two controls that tell whether such a request hangs (runs/request_controls.h).
//
// A request counts as answered once its reply has begun. So no stream and no upgrade is abandoned.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

class RequestWatch {
 public:
  void set_control(RequestControl control) { control_ = std::move(control); }

  // For each segment of a connection that the host of the steps has opened, as it is sent.
  void on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  // Follows on_send() if that segment has completed the request.
  void on_request(const LoadRequest& request, const sandbox::WirePacket& packet);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  void on_crash(std::uint32_t host, core::Time now);
  // Call this after the network has advanced.
  void act(sandbox::Segments& network);

  const AbandonedRequests& record() const { return record_; }

 private:
  struct OpenRequest {
    AbandonedRequest request;
    std::uint64_t order = 0;  // of its last segment
    bool has_arrived = false;
    bool is_kept = false;  // Its client has gone, and the server does not know that.
  };

  void end(std::uint64_t connection, core::Time now);
  void abandon(OpenRequest& open, const sandbox::WirePacket& packet, sandbox::SendPlan& plan);

  RequestControl control_;
  std::map<std::uint64_t, OpenRequest> open_;  // by connection
  std::uint64_t isolated_ = 0;                 // a key of `open_`, or 0
  bool must_adopt_ = false;
  bool must_release_ = false;
  AbandonedRequests record_;
};

}  // namespace bruit::workbench
