// What the caller of the network does to single segments, and its own client.
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <set>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/network/network.h"

namespace bruit::sandbox {
namespace {

// A receiver that waits for data runs between two parts.
constexpr Nanos gap_between_parts = std::chrono::microseconds(100);

}  // namespace

void Network::follow_plan(Socket& sender, Segment segment) {
  std::deque<Segment>& outbox = sender.connection.outbox;
  const WirePacket packet = packet_of(sender, segment);
  const bool is_planned =
      packet.kind == WirePacket::Kind::data || packet.kind == WirePacket::Kind::close ||
      (packet.kind == WirePacket::Kind::reset && sender.state == Socket::State::open);
  // After detach(), the client gets nothing from this server, whose data only causes a reset.
  const bool is_detached = packet.is_from_server && sender.connection.peer == 0;
  if (is_detached && packet.kind != WirePacket::Kind::data) return;
  if (!options_.on_send || !is_planned || is_detached || packet.from == packet.to) {
    return outbox.push_back(std::move(segment));
  }
  Socket* const peer = find(sender.connection.peer);
  const Nanos heard = std::max(sender.connection.last_heard,
                               peer != nullptr ? peer->connection.last_heard : Nanos());
  const SendPlan plan = options_.on_send(packet, now_ - heard);
  if (plan.is_refused) {
    report(sender, segment, /*is_lost=*/true);
    return refuse(sender);
  }
  if (plan.is_swallowed) {
    sender.connection.unacknowledged -= segment.bytes.size();
    return report(sender, segment, /*is_lost=*/true);
  }
  if (plan.silences) sender.connection.is_silenced = true;
  if (plan.silences && peer != nullptr) peer->connection.is_silenced = true;
  segment.due = plan.is_held ? never : segment.due + plan.delay;
  if (plan.cuts.empty() || plan.is_held || (!outbox.empty() && outbox.back().due == never)) {
    return outbox.push_back(std::move(segment));
  }
  const std::string bytes = std::exchange(segment.bytes, {});
  for (std::size_t part = 0, begin = 0; part <= plan.cuts.size(); ++part) {
    const std::size_t end = part < plan.cuts.size() ? plan.cuts[part] : bytes.size();
    BRUIT_CHECK(begin < end && end <= bytes.size());
    if (!outbox.empty()) segment.due = std::max(segment.due, outbox.back().due + gap_between_parts);
    outbox.push_back(segment);
    outbox.back().bytes = bytes.substr(begin, end - begin);
    outbox.back().offset += std::exchange(begin, end);
  }
}

void Network::release() {
  for (auto& [id, socket] : sockets_) {
    for (Segment& segment : socket.connection.outbox) {
      if (segment.due != never) continue;
      segment.due = journey(socket.host, *route(socket.host, socket.remote), 0).arrives;
      set_timer(socket);
    }
  }
}

std::uint64_t Network::open_client(std::uint32_t host, SocketAddress server) {
  Socket& socket = create(host, Protocol::tcp);
  socket.is_own_client = true;
  if (connect(socket, server) == 0) return socket.id;
  erase(socket);
  return 0;
}

void Network::send_segments(Socket& socket, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += segment_size_max) {
    send(socket, WirePacket::Kind::data, std::string(bytes.substr(at, segment_size_max)));
  }
}

void Network::write_client(std::uint64_t connection, std::string_view bytes) {
  Socket* const socket = find(connection);
  if (socket == nullptr || socket->state != Socket::State::open || socket->is_closed) return;
  send_segments(*socket, bytes);
}

// A FIN that was held follows the new bytes.
void Network::answer(std::uint64_t connection, std::string_view bytes, bool closes) {
  const Socket* const client = find(connection);
  Socket* const server = client == nullptr ? nullptr : find(client->connection.peer);
  if (server == nullptr || server->state != Socket::State::open) return;
  Connection& end = server->connection;
  const auto held = std::ranges::find(end.outbox, never, &Segment::due);
  for (auto segment = held; segment != end.outbox.end(); ++segment) {
    end.unacknowledged -= segment->bytes.size();
    if (segment->kind == WirePacket::Kind::data) continue;
    end.has_sent_fin = false;
    closes = true;
  }
  end.outbox.erase(held, end.outbox.end());
  if (end.has_sent_fin) return;
  send_segments(*server, bytes);
  if (closes) send(*server, WirePacket::Kind::close);
}

// Besides the server's end, a socket of refuse() may be sending a reset to the client.
void Network::detach(std::uint64_t connection) {
  Socket* const client = find(connection);
  if (client == nullptr || client->state == Socket::State::broken) return;
  for (auto next = sockets_.begin(); next != sockets_.end();) {
    Socket& server = (next++)->second;
    if (server.connection.peer != connection) continue;
    if (server.is_closed) {
      erase(server);
      continue;
    }
    server.connection.peer = 0;
    server.connection.outbox.clear();
    server.connection.has_received_fin = true;
    set_timer(server);
    server.room_in_window() == 0 ? fail(server, ECONNRESET) : flush(server);
  }
  Socket& stand_in = accept(*client);
  stand_in.is_own_client = true;
  if (client->state == Socket::State::connecting) return send(stand_in, WirePacket::Kind::accept);
  Connection& end = client->connection;
  end.peer = stand_in.id;
  end.retry.reset();
  std::size_t arrived = end.unacknowledged;
  for (const Segment& segment : end.outbox) arrived -= segment.bytes.size();
  update_window(stand_in, arrived);
  set_timer(*client);
}

void Network::adopt(std::uint64_t connection) {
  const Socket* const client = find(connection);
  Socket* const server = client == nullptr ? nullptr : find(client->connection.peer);
  if (server == nullptr) return;
  Socket& stand_in = create(client->host, Protocol::tcp);
  stand_in.state = Socket::State::open;
  stand_in.is_own_client = true;
  stand_in.local = client->local;
  stand_in.remote = client->remote;
  stand_in.connection.peer = server->id;
  stand_in.connection.unacknowledged = client->connection.unacknowledged;
  server->connection.peer = stand_in.id;
}

std::vector<std::size_t> Network::listening_ports() const {
  std::set<std::pair<std::uint32_t, std::uint16_t>> ports;
  std::vector<std::size_t> counts(hosts_.size());
  for (const auto& [id, socket] : sockets_) {
    const bool listens = socket.state == Socket::State::listening && !socket.is_closed;
    if (listens && ports.emplace(socket.host, socket.local.port).second) ++counts[socket.host];
  }
  return counts;
}

void Network::close_client(std::uint64_t connection) {
  Socket* const socket = find(connection);
  if (socket == nullptr || std::exchange(socket->is_closed, true)) return;
  unbind(*socket);
  socket->state == Socket::State::open ? close_connection(*socket, /*has_unread=*/false)
                                       : erase(*socket);
}

}  // namespace bruit::sandbox
