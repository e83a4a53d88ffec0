#include "bruit/workbench/nodes/segments/refusals.h"

#include <string>
#include <string_view>
#include <utility>

#include "bruit/workbench/nodes/segments/packet_labels.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

// The two forms find different bugs. An application refuses with JSON, which a client that ignores
// the status takes for a result. A proxy refuses without JSON, which fails a client that parses the
// body first.
std::string http_refusal(std::string_view request, bool is_of_proxy) {
  const std::string start = "HTTP/1.1 503 Service Unavailable\r\n";
  const std::string end = "Connection: close\r\n\r\n";
  if (is_of_proxy) return start + "Content-Length: 0\r\n" + end;
  std::string fields = start + "Content-Type: application/json\r\nContent-Length: 31\r\n" + end;
  if (request.starts_with("HEAD ")) return fields;  // RFC 9110, 9.3.2
  return fields + R"({"error":"service unavailable"})";
}

}  // namespace

void Refusals::set(const RefuseRequests& fault) {
  fault.is_on ? void(refusing_hosts_.insert(fault.node)) : void(refusing_hosts_.erase(fault.node));
}

bool Refusals::take_http_request(const sandbox::WirePacket& packet) {
  if (packet.is_from_server || !begins_http_request(packet.bytes)) return false;
  KeptReply reply{http_refusal(packet.bytes, refusing_hosts_.contains(packet.to)), /*closes=*/true};
  http_requests_
      .try_emplace(packet.connection, packet.connection, std::move(reply), /*is_refusal=*/true)
      .first->second.takes(packet);
  unanswered_.insert(packet.connection);
  ++effects_.lost;
  return true;
}

bool Refusals::take_segment_of_client(const sandbox::WirePacket& packet) {
  if (const auto request = http_requests_.find(packet.connection);
      request != http_requests_.end()) {
    return request->second.takes(packet);
  }
  if (packet.from == step_host) return false;
  if (follows_databases_ && packet.offset == 0) {
    const WireProtocol protocol = protocol_of(packet.bytes, /*is_from_server=*/false);
    if (protocol == WireProtocol::redis) databases_[packet.connection] = make_redis_refusal();
    if (protocol == WireProtocol::postgresql)
      databases_[packet.connection] = make_postgresql_refusal();
  }
  const bool is_refusing =
      refusing_hosts_.contains(packet.to) && !refusing_hosts_.contains(packet.from);
  const auto database = databases_.find(packet.connection);
  if (database == databases_.end()) return is_refusing && take_http_request(packet);
  if (!database->second->takes(packet.bytes, is_refusing)) return false;
  ++effects_.lost;
  return true;
}

// A client that has closed only its own side still waits for its reply.
bool Refusals::takes(const sandbox::WirePacket& packet) {
  if (packet.kind != sandbox::WirePacket::Kind::data) {
    if (!packet.is_from_server && !unanswered_.contains(packet.connection)) {
      http_requests_.erase(packet.connection);
      databases_.erase(packet.connection);
    }
    return false;
  }
  if (packet.is_from_server) {
    const auto database = databases_.find(packet.connection);
    if (database != databases_.end() && !is_acting_) database->second->on_reply(packet.bytes);
    return false;
  }
  const bool is_taken = take_segment_of_client(packet);
  if (is_taken) unanswered_.insert(packet.connection);
  return is_taken;
}

void Refusals::act(sandbox::Segments& network) {
  is_acting_ = true;
  for (const std::uint64_t connection : std::exchange(unanswered_, {})) {
    if (const auto request = http_requests_.find(connection); request != http_requests_.end()) {
      request->second.act(network);
    } else {
      network.answer(connection, databases_.at(connection)->take_answer(), /*closes=*/false);
    }
  }
  is_acting_ = false;
}

}  // namespace bruit::workbench
