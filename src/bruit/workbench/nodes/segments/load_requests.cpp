#include "bruit/workbench/nodes/segments/load_requests.h"

#include <algorithm>
#include <array>
#include <utility>

#include "bruit/workbench/nodes/segments/label_text.h"

namespace bruit::workbench {

void end_request(LoadRequest& request, const std::optional<HttpMessage>& reply,
                 core::Duration now) {
  request.ended = now;
  request.status = reply ? reply->status : 0;
  request.has_retry_after = reply && reply->has_retry_after;
}

void LoadRequests::take_requests(Connection& connection, const sandbox::WirePacket& packet) {
  constexpr std::array writing_methods{"POST", "PUT", "PATCH", "DELETE"};
  connection.requests.add(packet.bytes);
  while (std::optional<HttpMessage> request = connection.requests.next()) {
    Awaited& awaited = connection.awaited.emplace_back(Awaited{request->method == "HEAD"});
    if (std::ranges::count(writing_methods, request->method) == 0 || request->bytes.empty() ||
        requests_.size() == requests_max) {
      continue;
    }
    awaited.index = requests_.size();
    open_[requests_.size()] = {requests_.size(), packet.destination, std::move(request->bytes)};
    requests_.push_back({.label = label_of_http_request(request->method, request->target),
                         .connection = packet.connection,
                         .order = packet.order,
                         .sent = packet.sent});
  }
}

// A server may refuse a request before it has all of it, so a reply can precede its request here.
void LoadRequests::take_replies(Connection& connection, const sandbox::WirePacket& packet) {
  const bool is_last = packet.is_from_server && packet.kind == sandbox::WirePacket::Kind::close;
  if (packet.is_from_server) connection.replies.add(packet.bytes);
  if (is_last) connection.replies.end();
  for (; !connection.awaited.empty(); connection.awaited.pop_front()) {
    const auto [is_head, index] = connection.awaited.front();
    const std::optional<HttpMessage> reply = connection.replies.next(is_head);
    if (!reply && !is_last) return;
    if (!index) continue;
    end_request(requests_[*index], reply, packet.sent);
    open_.erase(*index);
  }
}

void LoadRequests::on_send(const sandbox::WirePacket& packet) {
  const bool is_first = !packet.is_from_server && packet.offset == 0;
  if (is_first) connections_.try_emplace(packet.connection);
  const auto found = connections_.find(packet.connection);
  if (found == connections_.end()) return;
  if (!packet.is_from_server) take_requests(found->second, packet);
  take_replies(found->second, packet);
  if (packet.kind == sandbox::WirePacket::Kind::close && found->second.awaited.empty()) {
    connections_.erase(found);
  }
}

}  // namespace bruit::workbench
