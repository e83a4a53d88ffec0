#include "bruit/workbench/nodes/segments/request_relay.h"

#include <algorithm>
#include <chrono>
#include <ranges>

#include "bruit/workbench/nodes/segments/label_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// The resends cover the 10 s that the check waits before its second attempt. A pool that reconnects
// in the background, or a service that restarts, so gets the same time.
constexpr Duration resend_gap = std::chrono::seconds(1);
constexpr unsigned first_reply_status = 200;

}  // namespace

bool RequestRelay::is_unusual(const WholeRequest& request, unsigned status) const {
  if (!usual_ || (status != 0 && status < first_server_error)) return false;
  return !usual_->contains({shape_of_message(request.label), status});
}

void RequestRelay::take_request(Client& client, const sandbox::WirePacket& packet) {
  using Route = Client::Route;
  client.has_closed = packet.kind != sandbox::WirePacket::Kind::data;
  client.reader.add(packet.bytes);
  if (client.request && !packet.bytes.empty() && client.route == Route::watched) {
    client.route = Route::direct;  // The client pipelines its requests.
  }
  if (client.request) return;
  std::optional<HttpMessage> message = client.reader.next();
  if (!message || message->bytes.empty()) return;
  client.request = {label_of_http_request(message->method, message->target), packet.destination,
                    std::move(message->bytes), message->method == "HEAD", message->keeps_alive};
  if (client.route != Route::relayed || !client.has_had_reply) return;
  client.attempts = 0;
  client.due = Time(packet.sent);
}

// A proxy without a backend closes a new connection before its request has been sent. The close of
// a connection that has had its replies is no error.
void RequestRelay::take_reply(Client& client, const sandbox::WirePacket& packet,
                              sandbox::SendPlan& plan) {
  const bool is_end = packet.kind != sandbox::WirePacket::Kind::data;
  const unsigned status = status_at_start_of(packet.bytes);
  if (!is_end && status != 0 && status < first_reply_status) return;
  const bool is_unused = !client.has_had_reply && !client.has_closed;
  const bool has_failed = client.request
                              ? (is_end || status != 0) && is_unusual(*client.request, status)
                              : is_end && usual_ && is_unused;
  if (has_failed) {
    plan.is_held = true;
    client.route = Client::Route::failed;
    return;
  }
  if (client.request && status >= first_server_error) {
    errors_.emplace(shape_of_message(client.request->label), status);
  }
  if (!client.request && !client.has_had_reply) client.route = Client::Route::direct;
  client.request.reset();
  client.has_had_reply = true;
}

void RequestRelay::on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan) {
  using Route = Client::Route;
  if (own_connections_.contains(packet.connection)) return;
  Client& client = clients_[packet.connection];
  if (client.route != Route::direct && !packet.is_from_server) take_request(client, packet);
  if (client.route == Route::watched && packet.is_from_server) take_reply(client, packet, plan);
}

void RequestRelay::on_arrival(const sandbox::WirePacket& packet, Time now) {
  if (!own_connections_.contains(packet.connection)) return;
  for (Client& client : std::views::values(clients_)) {
    if (client.attempt) client.attempt->on_arrival(packet, now);
  }
}

bool RequestRelay::relay(std::uint64_t connection, Client& client, sandbox::Segments& network,
                         Time now) {
  if (!client.request) {
    if (now < client.due && !client.has_closed) return true;
    network.answer(connection, {}, /*closes=*/true);
    return false;
  }
  if (!client.attempt) {
    if (now < client.due) return true;
    client.attempt.emplace(*client.request);
    client.due = now + race_length_max;
  }
  client.attempt->advance(network, now);
  const LoadRequest& record = client.attempt->record();
  own_connections_.insert(record.connection);
  if (!record.ended && now < client.due) return true;
  client.attempt->close(network);
  if (record.ended && is_unusual(*client.request, record.status) &&
      client.attempts++ < resends_max) {
    client.attempt.reset();
    client.due = now + resend_gap;
    return true;
  }
  const KeptReply& reply = client.attempt->reply();
  const bool closes = reply.closes || !record.ended || client.has_closed;
  network.answer(connection, reply.bytes, closes);
  client.request.reset();
  client.attempt.reset();
  client.has_had_reply = true;
  client.due = Time::max();
  return !closes;
}

Time RequestRelay::act(sandbox::Segments& network, Time now) {
  using Route = Client::Route;
  Time due = Time::max();
  if (!usual_) return due;
  for (auto& [connection, client] : clients_) {
    if (client.route == Route::failed) {
      network.detach(connection);
      client.route = Route::relayed;
      client.attempts = 1;
      client.due = now + resend_gap;
    }
    if (client.route != Route::relayed) continue;
    if (relay(connection, client, network, now)) {
      due = std::min(due, client.due);
    } else {
      client = {.route = Route::direct};
    }
  }
  return due;
}

bool RequestRelay::holds_client() const {
  return usual_ && std::ranges::any_of(std::views::values(clients_), [](const Client& client) {
           return client.route == Client::Route::relayed && client.request;
         });
}

}  // namespace bruit::workbench
