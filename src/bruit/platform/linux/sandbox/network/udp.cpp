// UDP. A datagram can be lost, duplicated or overtaken.
#include <algorithm>
#include <cerrno>

#include "bruit/platform/linux/sandbox/network/network.h"

namespace bruit::platform::sandbox {

int Network::send_datagram(Socket& socket, SocketAddress to, std::string bytes) {
  WirePacket packet{.kind = WirePacket::Kind::datagram, .from = socket.host, .destination = to};
  if (const int error = prepare_route(socket, packet.source, packet.destination)) return error;
  packet.to = *route(socket.host, packet.destination.ip);
  const auto [leaves, due] = journey(packet.from, packet.to, bytes.size());
  flights_.emplace(due, Flight{packet, std::move(bytes), leaves});
  return 0;
}

void Network::enqueue(Socket& socket, Datagram datagram) {
  if (!socket.far.signal()) return;
  socket.datagrams.push_back(std::move(datagram));
  touch(socket);
}

void Network::arrive(Flight flight) {
  WirePacket packet = flight.packet;
  const Passage fate = passage(packet.from, packet.to);
  if (fate == Passage::stalled) {
    flights_.emplace(now_ + stall_retry_interval, std::move(flight));
    return;
  }
  packet.bytes = flight.bytes;
  packet.is_lost = fate == Passage::lost;
  for (int copies = fate == Passage::duplicated ? 2 : 1; copies > 0; --copies) {
    options_.on_packet(packet);
    if (!packet.is_lost) deliver(flight);
  }
}

// A connected socket receives only from its peer, and only such a socket learns of a refusal.
void Network::deliver(const Flight& flight) {
  const WirePacket& packet = flight.packet;
  const bool is_refusal = packet.kind == WirePacket::Kind::refusal;
  for (Socket* const socket : bound_at(packet.to, Protocol::udp, packet.destination)) {
    if (socket->state == Socket::State::open ? socket->remote != packet.source : is_refusal)
      continue;
    if (is_refusal) socket->error = ECONNREFUSED;
    return enqueue(*socket, {packet.source, flight.bytes, is_refusal});
  }
  if (is_refusal) return;
  const WirePacket refusal{.kind = WirePacket::Kind::refusal,
                           .from = packet.to,
                           .to = packet.from,
                           .source = packet.destination,
                           .destination = packet.source};
  const auto [leaves, due] = journey(refusal.from, refusal.to, 0);
  flights_.emplace(due, Flight{refusal, {}, leaves});
}

}  // namespace bruit::platform::sandbox
