#include "bruit/workbench/nodes/segments/request_relay.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "bruit/workbench/nodes/segments/label_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// The resends cover the 10 s that the check waits before its second attempt. A pool that reconnects
// in the background, or a service that restarts, so gets the same time.
constexpr Duration resend_gap = std::chrono::seconds(1);
constexpr int check_resends_max = 10;
// After an outage, the gaps grow up to the first of these.
constexpr Duration resend_gap_max = std::chrono::seconds(5);
constexpr Duration outage_resend_time = std::chrono::minutes(1);
// The clock runs during a quick request, or a client that polls would never come to its deadline.
constexpr Duration quick_reply_time = std::chrono::milliseconds(100);

}  // namespace

void RequestRelay::hide(Errors errors, ServerErrors usual, std::set<std::size_t> doubled) {
  doubled_ = std::move(doubled);
  hidden_ = errors;
  usual_ = std::move(usual);
}

bool RequestRelay::counts_as_error(const Client& client, unsigned status) {
  if (doubled_.erase(client.number) > 0) return true;
  if (!hidden_ || (status != 0 && status < first_server_error)) return false;
  return !usual_.contains({shape_of_message(client.request.value().label), status});
}

bool RequestRelay::may_resend(const Client& client, Time now) const {
  return hidden_ == Errors::of_check ? client.attempts < check_resends_max
                                     : now < client.asked + outage_resend_time;
}

void RequestRelay::give_up(Client& client) {
  client.route = Client::Route::direct;
  unfollowed_hosts_.insert(client.host);
}

void RequestRelay::take_request(Client& client, Time now) {
  std::optional<HttpMessage> message = client.requests.next();
  if (!message) return;
  client.request = {label_of_http_request(
                        message->method, secrets_.blank(message->target).value_or(message->target)),
                    client.server,
                    std::move(message->bytes),
                    message->method == "HEAD",
                    message->keeps_alive,
                    !is_writing_method(message->method)};
  client.asked = now;
  client.number = ++request_count_;
  client.has_continued = false;
  if (client.route != Client::Route::relayed || !client.has_had_reply) return;
  client.attempts = 0;
  client.has_arrived = false;
  client.due = now;
}

void RequestRelay::on_client_segment(Client& client, const sandbox::WirePacket& packet) {
  client.has_closed = packet.kind != sandbox::WirePacket::Kind::data;
  if (client.route == Client::Route::direct || client.has_closed) return;
  const bool is_pipelined = client.request.has_value();
  client.server = packet.destination;
  client.requests.add(packet.bytes);
  if (!is_pipelined) take_request(client, Time(packet.sent));
  const bool is_too_large = client.request && client.request->bytes.empty();
  if (client.route == Client::Route::watched && (is_pipelined || is_too_large)) give_up(client);
}

// A proxy without a backend closes a new connection before its request has been sent. The close of
// a connection that has had its replies is no error.
void RequestRelay::on_server_segment(Client& client, const sandbox::WirePacket& packet) {
  constexpr unsigned switching_protocols = 101;
  const bool is_end = packet.kind != sandbox::WirePacket::Kind::data;
  if (!client.is_answered) {
    if (!is_end && is_interim_reply(packet.bytes)) return;
    const unsigned status = status_at_start_of(without_continue(packet.bytes));
    const bool is_unused = !client.has_had_reply && !client.has_closed;
    if (client.request ? (is_end || status != 0) && counts_as_error(client, status)
                       : is_end && hidden_ && is_unused) {
      client.route = Client::Route::failed;
      return;
    }
    if (is_end) return;
    if (!client.request || status == switching_protocols) return give_up(client);
    if (status >= first_server_error)
      errors_.emplace(shape_of_message(client.request->label), status);
    client.is_answered = client.has_had_reply = true;
  }
  client.replies.add(packet.bytes);
  if (!client.replies.next(client.request.value().is_head)) return;
  client.request.reset();
  client.is_answered = false;
}

// Held segments fill the server's window, so the rest of a long reply is swallowed instead.
void RequestRelay::keep(Client& client, const sandbox::WirePacket& packet,
                        sandbox::SendPlan& plan) {
  constexpr std::size_t held_bytes_max = 256 << 10;
  auto& [connection, reply, is_whole] = kept_.value();
  const bool is_end = packet.kind != sandbox::WirePacket::Kind::data;
  reply.bytes += packet.bytes;
  (reply.bytes.size() > held_bytes_max ? plan.is_swallowed : plan.is_held) = true;
  reply.closes = reply.closes || is_end;
  if (is_whole) return;
  client.replies.add(packet.bytes);
  const WholeRequest& request = client.request.value();
  const std::optional<HttpMessage> message = client.replies.next(request.is_head);
  is_whole = message || is_end || reply.bytes.size() > raced_bytes_max;
  if (is_whole) reply.closes = !message || !message->keeps_alive || !request.keeps_alive;
}

bool RequestRelay::on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  using Route = Client::Route;
  if (own_connections_.contains(packet.connection)) return true;
  if (ended_connections_.contains(packet.connection)) return false;
  Client& client = clients_[packet.connection];
  client.host = packet.is_from_server ? packet.from : packet.to;
  const bool is_kept = kept_ && kept_->connection == packet.connection;
  if (!packet.is_from_server) {
    on_client_segment(client, packet);
  } else if (is_kept) {
    keep(client, packet, plan);
    return true;
  } else if (client.route == Route::watched) {
    on_server_segment(client, packet);
  }
  if (packet.is_from_server && client.route == Route::failed) return plan.is_held = true;
  // A client that has closed only its own side still waits for its reply.
  const bool is_over = packet.is_from_server ? packet.kind != sandbox::WirePacket::Kind::data
                                             : client.has_closed && !client.waits();
  if (is_over && !is_kept && (client.route == Route::watched || client.route == Route::direct)) {
    ended_connections_.insert(packet.connection);
    clients_.erase(packet.connection);
  }
  return false;
}

// A browser opens connections before it has a request for them.
void RequestRelay::on_arrival(const sandbox::WirePacket& packet, Time now) {
  if (own_connections_.contains(packet.connection)) {
    for (Client& client : std::views::values(clients_)) {
      if (client.attempt) client.attempt->on_arrival(packet, now);
    }
  } else if (packet.kind == sandbox::WirePacket::Kind::accept && packet.to == step_host &&
             packet.from != step_host && !ended_connections_.contains(packet.connection)) {
    clients_[packet.connection].host = packet.from;
  }
}

void RequestRelay::keep_reply(std::uint64_t connection) {
  const auto client = clients_.find(connection);
  if (client != clients_.end() && client->second.waits()) kept_ = {.connection = connection};
}

void RequestRelay::detach_clients(sandbox::Segments& network) {
  for (auto& [connection, client] : clients_) {
    const bool is_idle =
        client.route == Client::Route::watched && !client.request && client.requests.is_idle();
    if (!is_idle && (!kept_ || kept_->connection != connection)) continue;
    network.detach(connection);
    client.route = Client::Route::relayed;
    client.request.reset();
    client.has_had_reply = true;
  }
}

void RequestRelay::pass_on_reply(sandbox::Segments& network) {
  const std::optional<Kept> kept = std::exchange(kept_, std::nullopt);
  if (!kept) return;
  network.answer(kept->connection, without_continue(kept->reply.bytes), kept->reply.closes);
  if (!kept->reply.closes) return;
  ended_connections_.insert(kept->connection);
  clients_.erase(kept->connection);
}

bool RequestRelay::await_request(std::uint64_t connection, Client& client,
                                 sandbox::Segments& network, Time now) {
  const HttpMessage* const begun = client.requests.unfinished();
  if (begun != nullptr && begun->expects_continue && !std::exchange(client.has_continued, true)) {
    network.answer(connection, continue_reply, /*closes=*/false);
  }
  if (now < client.due && !client.has_closed) return true;
  network.answer(connection, {}, /*closes=*/true);
  return false;
}

// A client that has closed a reused connection has gone, and has not merely closed its own side.
bool RequestRelay::pass_on(std::uint64_t connection, Client& client, sandbox::Segments& network,
                           Time now) {
  OwnRequest& attempt = client.attempt.value();
  const bool has_ended = attempt.record().ended.has_value();
  const bool is_over =
      has_ended || now >= client.due || (client.has_closed && client.has_had_reply);
  const bool closes = is_over && (!has_ended || attempt.reply().closes || client.has_closed);
  if (is_over) attempt.close(network);
  client.is_answered = true;
  if (const std::string bytes = attempt.take_reply(); !bytes.empty() || closes) {
    network.answer(connection, bytes, closes);
  }
  if (!is_over) return true;
  client.request.reset();
  client.attempt.reset();
  client.is_answered = false;
  client.has_had_reply = true;
  client.due = Time::max();
  take_request(client, now);
  return !closes;
}

bool RequestRelay::relay(std::uint64_t connection, Client& client, sandbox::Segments& network,
                         Time now) {
  if (!client.request) return await_request(connection, client, network, now);
  if (!client.attempt) {
    if (now < client.due) return true;
    if (client.has_arrived && !client.request->only_reads) {
      if (resent_writes_.empty()) resent_write_ = client.request->label;
      resent_writes_.insert(client.number);
    }
    client.attempt.emplace(*client.request);
    client.due = hidden_ == Errors::of_check ? now + race_length_max : Time::max();
  }
  client.attempt->advance(network, now);
  const LoadRequest& record = client.attempt->record();
  own_connections_.insert(record.connection);
  if (client.is_answered) return pass_on(connection, client, network, now);
  const unsigned status = client.attempt->status();
  const bool has_result = record.ended || status != 0;
  if (!has_result && now < client.due) return true;
  if (!has_result || !counts_as_error(client, status) || !may_resend(client, now)) {
    return pass_on(connection, client, network, now);
  }
  client.has_arrived = client.has_arrived || record.order != 0;
  client.attempt->close(network);
  client.attempt.reset();
  ++client.attempts;
  client.due =
      now + (hidden_ == Errors::of_check ? resend_gap
                                         : std::min(client.attempts * resend_gap, resend_gap_max));
  return true;
}

Time RequestRelay::act(sandbox::Segments& network, Time now) {
  using Route = Client::Route;
  Time due = Time::max();
  for (auto next = clients_.begin(); hidden_ && next != clients_.end();) {
    const std::uint64_t connection = next->first;
    Client& client = (next++)->second;
    if (client.route == Route::failed) {
      network.detach(connection);
      client.route = Route::relayed;
      client.attempts = 1;
      client.has_arrived = client.request.has_value();
      client.due = now + resend_gap;
    }
    const bool is_kept = kept_ && kept_->connection == connection;
    if (client.route == Route::relayed && !is_kept && !relay(connection, client, network, now)) {
      ended_connections_.insert(connection);
      clients_.erase(connection);
      continue;
    }
    if (!is_kept) due = std::min(due, client.due);
    if (hidden_ == Errors::of_outage && client.waits() && now < client.asked + quick_reply_time) {
      due = std::min(due, client.asked + quick_reply_time);
    }
  }
  return due;
}

bool RequestRelay::holds_client(Time now) const {
  return hidden_ && std::ranges::any_of(std::views::values(clients_), [&](const Client& client) {
           return client.waits() &&
                  (hidden_ == Errors::of_check ? client.route == Client::Route::relayed
                                               : now >= client.asked + quick_reply_time);
         });
}

bool RequestRelay::has_open_request() const {
  return std::ranges::any_of(std::views::values(clients_), &Client::waits);
}

RequestRelay::Servers RequestRelay::attached() const {
  Servers servers;
  for (const auto& [connection, client] : clients_) {
    if (client.route != Client::Route::relayed) servers.emplace(connection, client.host);
  }
  return servers;
}

}  // namespace bruit::workbench
