// TCP. A segment passes if its link works in both directions, so acknowledgements are not modelled.
// A lost segment is retransmitted with a doubling delay, and later segments wait behind it.
// Connection::retry covers the cases in which a segment has passed and is still unacknowledged.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cerrno>
#include <chrono>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/network/network.h"

namespace bruit::sandbox {
namespace {

using PacketKind = WirePacket::Kind;

// Linux's defaults (tcp(7)).
constexpr Nanos first_retransmission = std::chrono::milliseconds(200);
constexpr Nanos first_connect_retry = std::chrono::seconds(1);
constexpr Nanos retransmission_max = std::chrono::seconds(120);
constexpr Nanos data_timeout = std::chrono::seconds(924);
constexpr int data_retries = 15;                           // tcp_retries2
constexpr std::size_t initial_receive_buffer = 128 << 10;  // tcp_rmem
constexpr std::size_t backlog_max = 4096;

Nanos user_timeout(const Socket& socket) {
  const std::chrono::milliseconds chosen(socket.option<unsigned>(IPPROTO_TCP, TCP_USER_TIMEOUT));
  return chosen.count() > 0 ? Nanos(chosen) : never;
}

Nanos give_up_time(const Socket& socket) {
  const Nanos chosen = user_timeout(socket);
  if (socket.state != Socket::State::connecting) return chosen == never ? data_timeout : chosen;
  Nanos total{};
  Nanos delay = first_connect_retry;
  for (int left = socket.option(IPPROTO_TCP, TCP_SYNCNT, connect_retries); left >= 0; --left) {
    total += std::exchange(delay, std::min(2 * delay, retransmission_max));
  }
  return std::min(total, chosen);
}

// A peer that answers the probes may keep its window closed forever, unless the program has set a
// timeout.
Nanos retry_deadline(const Socket& socket) {
  const Nanos limit =
      socket.state == Socket::State::connecting ? give_up_time(socket) : user_timeout(socket);
  return limit == never ? never : socket.connection.retry->since + limit;
}

// On an open connection, a segment in the outbox does the work of a probe.
Nanos next_retry(const Socket& socket) {
  const Connection& connection = socket.connection;
  const bool waits = socket.state == Socket::State::connecting ||
                     (socket.state == Socket::State::open && connection.outbox.empty());
  if (!waits || !connection.retry) return never;
  return std::min(connection.retry->due, retry_deadline(socket));
}

Nanos next_keepalive(const Socket& socket) {
  const Connection& connection = socket.connection;
  const bool is_idle = socket.state == Socket::State::open && connection.outbox.empty() &&
                       !connection.retry && !connection.is_finished();
  if (!is_idle || socket.option<int>(SOL_SOCKET, SO_KEEPALIVE) == 0) return never;
  const std::chrono::seconds idle(socket.option(IPPROTO_TCP, TCP_KEEPIDLE, keepalive_idle_seconds));
  const std::chrono::seconds interval(
      socket.option(IPPROTO_TCP, TCP_KEEPINTVL, keepalive_interval_seconds));
  return connection.last_heard + idle + connection.lost_probes * interval;
}

// Whether a segment that no program can receive causes a reset. A peer that has closed its socket
// still acknowledges a FIN, whereas one that has forgotten the connection does not.
bool is_refused(PacketKind kind, const Socket& sender, const Socket* peer) {
  if (kind != PacketKind::close) return kind != PacketKind::reset;
  const bool is_forgotten = peer == nullptr || peer->state == Socket::State::broken;
  return is_forgotten && !sender.is_closed && !sender.connection.has_received_fin;
}

}  // namespace

int Network::listen(Socket& socket, std::size_t backlog) {
  if (socket.state == Socket::State::fresh) {
    if (socket.local.port == 0 ? bind(socket, socket.local) != 0 : is_taken(socket, socket.local)) {
      return -EADDRINUSE;
    }
    socket.state = Socket::State::listening;
    if (!is_loopback(socket.local)) hosts_[socket.host].closing_ports.erase(socket.local.port);
  }
  socket.backlog = std::min(backlog, backlog_max);
  return socket.state == Socket::State::listening ? 0 : -EINVAL;
}

void Network::send(Socket& socket, PacketKind kind, std::string bytes) {
  Connection& connection = socket.connection;
  const auto [leaves, due] = journey(socket.host, *route(socket.host, socket.remote), bytes.size());
  connection.unacknowledged += bytes.size();
  connection.has_sent_fin = connection.has_sent_fin || kind == PacketKind::close;
  const std::uint64_t offset =
      std::exchange(connection.sent_bytes, connection.sent_bytes + bytes.size());
  follow_plan(socket, {kind, std::move(bytes), due, leaves, now_, offset, ++sent_segments_});
  if (kind == PacketKind::connect) await_acknowledgement(socket, first_connect_retry);
  set_timer(socket);
}

void Network::set_timer(Socket& socket) {
  Connection& connection = socket.connection;
  timers_.erase({connection.timer, socket.id});
  connection.timer =
      std::min(next_retry(socket),
               connection.outbox.empty() ? next_keepalive(socket) : connection.outbox.front().due);
  if (connection.timer != never) timers_.emplace(connection.timer, socket.id);
}

void Network::discard_sent_bytes(std::uint32_t host) {
  const auto is_data = [](const Segment& segment) { return segment.kind == PacketKind::data; };
  for (auto next = sockets_.begin(); next != sockets_.end();) {
    Socket& socket = (next++)->second;
    auto& outbox = socket.connection.outbox;
    if (socket.host != host || std::ranges::none_of(outbox, is_data)) continue;
    report(socket, *std::ranges::find_if(outbox, is_data), true);
    std::erase_if(outbox, is_data);
    if (outbox.empty() && socket.is_closed) {
      erase(socket);
    } else {
      set_timer(socket);
    }
  }
}

void Network::on_timer(Socket& socket) {
  pump(socket);
  if (socket.connection.outbox.empty() && socket.is_closed) return erase(socket);
  if (next_retry(socket) <= now_) retry(socket);
  if (next_keepalive(socket) <= now_) keep_alive(socket);
  set_timer(socket);
}

Passage Network::round_trip(const Socket& sender) const {
  if (sender.connection.is_silenced) return Passage::lost;
  const std::uint32_t host = *route(sender.host, sender.remote);
  const Passage there = passage(sender.host, host);
  if (there == Passage::lost || there == Passage::stalled) return there;
  return passage(host, sender.host) == Passage::lost ? Passage::lost : Passage::delivered;
}

void Network::pump(Socket& sender) {
  Connection& connection = sender.connection;
  while (!connection.outbox.empty() && connection.outbox.front().due <= now_) {
    const Passage fate = round_trip(sender);
    if (fate == Passage::lost) return retransmit(sender);
    if (fate == Passage::stalled) return stall(sender);
    connection.backoff = connection.stuck_for = {};
    connection.last_heard = now_;
    connection.lost_probes = 0;
    Segment segment = std::move(connection.outbox.front());
    connection.outbox.pop_front();
    arrive(sender, std::move(segment));
  }
}

void Network::retransmit(Socket& sender) {
  Connection& connection = sender.connection;
  Segment& segment = connection.outbox.front();
  BRUIT_CHECK(segment.due <= now_);
  report(sender, segment, true);
  // retry() repeats a request to connect, and whatever has caused a refusal.
  if (sender.state != Socket::State::open) return connection.outbox.pop_front();
  const Nanos left = give_up_time(sender) - connection.stuck_for;
  if (left <= Nanos::zero()) return fail(sender, ETIMEDOUT);
  const Nanos first =
      segment.kind == PacketKind::accept ? first_connect_retry : first_retransmission;
  connection.backoff = std::clamp(2 * connection.backoff, first, retransmission_max);
  connection.stuck_for += connection.backoff;
  const Nanos due = now_ + std::min(connection.backoff, left);
  segment.sent += due - std::exchange(segment.due, due);
}

void Network::stall(Socket& sender) {
  Connection& connection = sender.connection;
  if (connection.stuck_for >= give_up_time(sender)) return fail(sender, ETIMEDOUT);
  connection.stuck_for += stall_retry_interval;
  connection.outbox.front().due = now_ + stall_retry_interval;
}

void Network::await_acknowledgement(Socket& socket, Nanos first_delay) {
  if (socket.connection.retry) return;
  socket.connection.retry = {.since = now_, .delay = first_delay, .due = now_ + first_delay};
  set_timer(socket);
}

void Network::retry(Socket& socket) {
  Connection& connection = socket.connection;
  if (now_ >= retry_deadline(socket) || connection.lost_probes >= data_retries) {
    return fail(socket, ETIMEDOUT);
  }
  connection.retry->delay = std::min(2 * connection.retry->delay, retransmission_max);
  connection.retry->due = now_ + connection.retry->delay;
  if (socket.state == Socket::State::open) return probe(socket);
  if (connection.outbox.empty()) send(socket, PacketKind::connect);
}

// TCP_USER_TIMEOUT takes the place of the number of probes.
void Network::keep_alive(Socket& socket) {
  const Connection& connection = socket.connection;
  const Nanos limit = user_timeout(socket);
  const bool has_expired =
      limit == never
          ? connection.lost_probes >= socket.option(IPPROTO_TCP, TCP_KEEPCNT, keepalive_probes)
          : connection.lost_probes > 0 && now_ - connection.last_heard >= limit;
  has_expired ? fail(socket, ETIMEDOUT) : probe(socket);
}

void Network::probe(Socket& socket) {
  Connection& connection = socket.connection;
  if (round_trip(socket) != Passage::delivered) {
    ++connection.lost_probes;
    return;
  }
  connection.last_heard = now_;
  connection.lost_probes = 0;
  if (receiver_of(socket) == nullptr) refuse(socket);
}

WirePacket Network::packet_of(const Socket& sender, const Segment& segment) const {
  const SocketId client = sender.connection.client;
  return {.kind = segment.kind,
          .from = sender.host,
          .to = *route(sender.host, sender.remote),
          .source = sender.local,
          .destination = sender.remote,
          .bytes = segment.bytes,
          .sent = segment.sent,
          .connection = client != 0 ? client : sender.id,
          .is_from_server = client != 0,
          .offset = segment.offset,
          .order = segment.order};
}

void Network::report(const Socket& sender, const Segment& segment, bool is_lost) const {
  WirePacket packet = packet_of(sender, segment);
  packet.is_lost = is_lost;
  options_.on_packet(packet);
}

Socket* Network::receiver_of(const Socket& sender) {
  Socket* const peer = find(sender.connection.peer);
  const bool is_gone = peer == nullptr || peer->is_closed || peer->state == Socket::State::broken;
  return is_gone ? nullptr : peer;
}

void Network::arrive(Socket& sender, Segment segment) {
  report(sender, segment, false);
  if (segment.kind == PacketKind::connect) return arrive_connect(sender);
  Socket* const receiver = receiver_of(sender);
  if (receiver == nullptr) {
    if (is_refused(segment.kind, sender, find(sender.connection.peer))) refuse(sender);
    return;
  }
  Connection& connection = receiver->connection;
  connection.last_heard = now_;
  connection.lost_probes = 0;
  if (segment.kind == PacketKind::reset) {
    if (receiver->state == Socket::State::connecting) {
      return fail(*receiver, is_vacated(receiver->remote) ? EHOSTUNREACH : ECONNREFUSED);
    }
    return fail(*receiver, connection.has_received_fin ? EPIPE : ECONNRESET);
  }
  if (segment.kind == PacketKind::accept) {
    receiver->state = Socket::State::open;
    connection.peer = sender.id;
    connection.retry.reset();
    connection.outbox.clear();  // It may have a repetition of the request.
    connection.stuck_for = {};
    receiver->far.unplug();
    set_timer(*receiver);
    return touch(*receiver);
  }
  if (segment.kind == PacketKind::data && receiver->is_read_shut && connection.has_sent_fin) {
    refuse(sender);
    return fail(*receiver, ECONNRESET);
  }
  BRUIT_CHECK(segment.bytes.empty() || !connection.has_received_fin);
  connection.inbox += segment.bytes;
  connection.has_received_fin = segment.kind == PacketKind::close;
  flush(*receiver);
}

void Network::arrive_connect(Socket& sender) {
  const std::uint32_t host = *route(sender.host, sender.remote);
  // A repeated request opens no second connection, but a reply that was lost is sent again at once.
  if (Socket* const answer = find(sender.connection.answer);
      answer != nullptr && !answer->connection.outbox.empty()) {
    if (answer->connection.backoff == Nanos::zero()) return;
    Nanos& due = answer->connection.outbox.front().due;
    due = std::min(due, journey(host, sender.host, 0).arrives);
    return set_timer(*answer);
  }
  if (sender.remote == name_server_address) {
    Socket& server = accept(sender);
    server.is_name_server = true;
    return send(server, PacketKind::accept);
  }
  std::vector<Socket*> listeners = bound_at(host, Protocol::tcp, sender.remote);
  std::erase_if(listeners,
                [](const Socket* each) { return each->state != Socket::State::listening; });
  if (listeners.empty()) {
    const bool closes = sender.host != host && !is_vacated(sender.remote) &&
                        hosts_[host].closing_ports.contains(sender.remote.port);
    if (!closes) return refuse(sender);
    Socket& proxy = accept(sender);
    proxy.is_closed = true;
    send(proxy, PacketKind::accept);
    return send(proxy, PacketKind::close);
  }
  Socket& listener = *listeners.front();
  if (listener.unaccepted.size() > listener.backlog || !listener.far.signal()) return;
  Socket& accepted = accept(sender);
  accepted.is_ipv6 = listener.is_ipv6;
  accepted.options = listener.options;
  listener.unaccepted.push_back(accepted.id);
  send(accepted, PacketKind::accept);
  touch(listener);
}

// Creates the server's end of the connection that `sender` requests.
Socket& Network::accept(Socket& sender) {
  Socket& accepted = create(*route(sender.host, sender.remote), Protocol::tcp);
  sender.connection.answer = accepted.id;
  accepted.state = Socket::State::open;
  accepted.local = sender.remote;
  accepted.remote = sender.local;
  accepted.connection.peer = accepted.connection.client = sender.id;
  accepted.connection.is_reported = true;
  return accepted;
}

// The reset comes from a socket that exists only to send it. It does not overtake what the closed
// peer has in flight, or a client would miss the reply of a server that ignores the request's end.
void Network::refuse(Socket& sender) {
  Socket& kernel = create(*route(sender.host, sender.remote), Protocol::tcp, sender.remote.is_ipv6);
  kernel.is_closed = true;
  kernel.local = sender.remote;
  kernel.remote = sender.local;
  kernel.connection.peer = sender.id;
  kernel.connection.client = sender.connection.client != 0 ? 0 : sender.id;
  send(kernel, PacketKind::reset);
  if (const Socket* const peer = find(sender.connection.peer);
      peer != nullptr && peer->connection.backoff == Nanos::zero()) {
    Nanos& due = kernel.connection.outbox.front().due;
    for (const Segment& earlier : peer->connection.outbox) {
      if (earlier.due != never) due = std::max(due, earlier.due);
    }
    set_timer(kernel);
  }
  sender.connection.answer = kernel.id;
  await_acknowledgement(sender, first_retransmission);
}

// The receiver's buffer has taken so many bytes from its inbox. Linux would keep the rest at the
// sender, which probes the closed window. A socket that awaits accept() has no buffer here, so its
// inbox stands for one.
void Network::update_window(const Socket& receiver, std::size_t taken) {
  Socket* const sender = find(receiver.connection.peer);
  if (sender == nullptr) return;
  Connection& connection = sender->connection;
  const bool was_full = sender->room_in_window() == 0;
  BRUIT_CHECK(taken <= connection.unacknowledged);  // Otherwise the window would close forever.
  connection.unacknowledged -= taken;
  if (was_full && sender->room_in_window() > 0) {
    sender->far.unplug();
    touch(*sender);
  }
  if (taken > 0 && std::exchange(connection.retry, std::nullopt)) set_timer(*sender);
  if (receiver.connection.inbox.size() > (receiver.far.is_open() ? 0 : initial_receive_buffer)) {
    await_acknowledgement(*sender, first_retransmission);
  }
}

// Moves received bytes into the kernel's buffer, which opens the sender's window.
void Network::flush(Socket& socket) {
  if (socket.is_name_server) return serve_names(socket);
  if (socket.is_own_client) {
    return update_window(socket, std::exchange(socket.connection.inbox, {}).size());
  }
  if (!socket.far.is_open()) return update_window(socket, 0);
  Connection& connection = socket.connection;
  const std::size_t moved = connection.inbox.empty() ? 0 : socket.far.write(connection.inbox);
  connection.inbox.erase(0, moved);
  if (moved > 0) touch(socket);
  update_window(socket, moved);
  if (!connection.inbox.empty()) {
    backed_up_.insert(socket.id);
    return;
  }
  backed_up_.erase(socket.id);
  if (!connection.has_received_fin) return;
  socket.far.end_input();
  note_unusual(socket);
  touch(socket);
}

void Network::close_connection(Socket& socket, bool has_unread) {
  const auto lingering = socket.option<linger>(SOL_SOCKET, SO_LINGER);
  const bool aborts = lingering.l_onoff != 0 && lingering.l_linger == 0;
  const bool resets = aborts || has_unread || !socket.connection.inbox.empty();
  if (resets && !socket.connection.is_finished()) {
    send(socket, PacketKind::reset);
  } else if (!socket.connection.has_sent_fin) {
    send(socket, PacketKind::close);
  } else if (socket.connection.outbox.empty()) {
    erase(socket);
  }
}

void Network::reset_unaccepted(Socket& listener) {
  for (const SocketId id : std::exchange(listener.unaccepted, {})) {
    Socket& socket = sockets_.at(id);
    socket.is_closed = true;
    send(socket, PacketKind::reset);
  }
}

}  // namespace bruit::sandbox
