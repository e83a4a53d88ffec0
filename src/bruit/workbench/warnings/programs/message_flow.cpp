#include "bruit/workbench/warnings/programs/message_flow.h"

#include <algorithm>

namespace bruit::workbench {
namespace {

bool connects_servers(const Packet& packet) {
  return packet.between_servers() && packet.source != packet.destination;
}

}  // namespace

MessageFlow::MessageFlow(std::uint32_t node_count)
    : node_count_(node_count),
      first_received_(node_count + service_count, Time::max()),
      last_sent_to_(node_count + service_count, Time::min()) {}

std::uint32_t MessageFlow::number_of(Endpoint server) const {
  return server.is_service() ? node_count_ + server.index() : server.index();
}

void MessageFlow::on_sent(const Packet& packet) {
  if (!connects_servers(packet)) return;
  last_sent_to_[number_of(packet.destination)] = packet.sent_at;
  if (packet.source.is_node() && packet.destination.is_node()) has_peer_messages_ = true;
}

void MessageFlow::on_received(const Packet& packet, Time now) {
  if (!connects_servers(packet)) return;
  const std::uint32_t to = number_of(packet.destination);
  first_received_[to] = std::min(first_received_[to], now);
  if (deliveries_.size() < deliveries_max) {
    deliveries_.push_back({packet.sent_at, now, number_of(packet.source), to});
  } else {
    dropped_from_ = std::min(dropped_from_, now);
  }
}

void MessageFlow::on_lost(const Packet& packet, Time now) {
  if (connects_servers(packet)) last_loss_ = now;
}

bool MessageFlow::has_chain(std::uint32_t from, Duration since, std::uint32_t to,
                            Duration until) const {
  std::vector<Time> informed_at(first_received_.size(), Time::max());
  informed_at[from] = zero_ + since;
  auto next = std::ranges::partition_point(
      deliveries_, [&](const auto& each) { return each.received < zero_ + since; });
  for (; next != deliveries_.end() && next->received <= zero_ + until; ++next) {
    if (next->sent < informed_at[next->from]) continue;
    if (next->to == to) return true;
    informed_at[next->to] = std::min(informed_at[next->to], next->received);
  }
  return false;
}

}  // namespace bruit::workbench
