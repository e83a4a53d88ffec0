#include "bruit/workbench/nodes/applications/server_errors.h"

#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

void ServerErrors::on_packet(const sandbox::WirePacket& packet) {
  using Kind = sandbox::WirePacket::Kind;
  if (packet.is_lost) return;
  if (packet.kind == Kind::connect && packet.from == step_host) {
    connections_.emplace(packet.connection, State::connecting);
  }
  const auto connection = connections_.find(packet.connection);
  if (connection == connections_.end()) return;
  State& state = connection->second;
  if (packet.kind == Kind::close && !packet.is_from_server) {
    state = State::idle;  // The client has said goodbye, or still reads the reply.
  } else if (packet.kind == Kind::close || packet.kind == Kind::reset) {
    // A server that has replied and ignores the rest of the request resets the connection too.
    has_any_ = has_any_ || (packet.is_from_server && state == State::awaits_reply);
    connections_.erase(connection);
  } else if (packet.is_from_server) {
    has_any_ = has_any_ || packet.bytes.starts_with("HTTP/1.1 5") ||
               packet.bytes.starts_with("HTTP/1.0 5");
    // The request may arrive before the handshake has ended for its sender.
    if (packet.kind == Kind::data || state == State::connecting) state = State::idle;
  } else if (packet.kind == Kind::data) {
    state = State::awaits_reply;
  }
}

}  // namespace bruit::workbench
