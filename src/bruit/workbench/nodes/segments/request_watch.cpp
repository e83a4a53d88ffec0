#include "bruit/workbench/nodes/segments/request_watch.h"

#include <vector>

#include "bruit/workbench/nodes/segments/http_reader.h"
#include "bruit/workbench/nodes/segments/load_requests.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {

void RequestWatch::on_request(const LoadRequest& request, const sandbox::WirePacket& packet) {
  open_[packet.connection] = {{.label = request.label,
                               .connection = packet.connection,
                               .server = packet.to,
                               .sent = Time(packet.sent),
                               .only_reads = request.only_reads},
                              packet.order};
  if (isolated_ == 0 && control_.isolated_shape &&
      control_.isolated_shape == shape_of_message(request.label)) {
    isolated_ = packet.connection;
  }
}

void RequestWatch::end(std::uint64_t connection, Time now) {
  const auto open = open_.extract(connection);
  if (open && open.mapped().is_kept) record_.kept_until = now;
  if (connection != isolated_) return;
  isolated_ = 0;
  must_release_ = true;
}

// A client that closes its side right behind its request still waits for the reply.
void RequestWatch::abandon(OpenRequest& open, const sandbox::WirePacket& packet,
                           sandbox::SendPlan& plan) {
  if (open.has_arrived && !open.is_kept && record_.all.size() < LoadRequests::requests_max) {
    open.request.abandoned = Time(packet.sent);
    record_.all.push_back(open.request);
  }
  if (packet.connection == control_.kept_connection) {
    plan.is_swallowed = true;
    must_adopt_ = must_adopt_ || !std::exchange(open.is_kept, true);
  } else if (open.has_arrived) {
    end(packet.connection, Time(packet.sent));
  }
}

void RequestWatch::on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  const bool is_data = packet.kind == sandbox::WirePacket::Kind::data;
  if (isolated_ != 0 && packet.connection != isolated_ && is_data && !packet.is_from_server) {
    plan.is_held = true;
  }
  const auto open = open_.find(packet.connection);
  if (open == open_.end()) return;
  if (!packet.is_from_server) {
    if (!is_data) abandon(open->second, packet, plan);
  } else if (!is_data || !is_interim_reply(packet.bytes)) {
    end(packet.connection, Time(packet.sent));
  }
}

// The reset for a connection that its host has forgotten never passes on_send().
void RequestWatch::on_arrival(const sandbox::WirePacket& packet, Time now) {
  const auto open = open_.find(packet.connection);
  if (open == open_.end() || packet.is_lost) return;
  if (packet.order == open->second.order) open->second.has_arrived = true;
  if (packet.is_from_server && packet.kind == sandbox::WirePacket::Kind::reset) {
    end(packet.connection, now);
  }
}

void RequestWatch::on_crash(std::uint32_t host, Time now) {
  std::vector<std::uint64_t> connections;
  for (const auto& [connection, open] : open_) {
    if (open.request.server == host) connections.push_back(connection);
  }
  for (const std::uint64_t connection : connections) end(connection, now);
}

void RequestWatch::act(sandbox::Segments& network) {
  if (std::exchange(must_adopt_, false)) network.adopt(control_.kept_connection);
  if (std::exchange(must_release_, false)) network.release();
}

}  // namespace bruit::workbench
