// The Redis-compatible server: its sessions and what they share.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bruit/agent/server/channels.h"
#include "bruit/agent/server/command_counts.h"
#include "bruit/agent/server/config.h"
#include "bruit/agent/server/input_budget.h"
#include "bruit/agent/server/keys/keyspace_events.h"
#include "bruit/agent/server/listener.h"
#include "bruit/agent/server/order/first_sync_gate.h"
#include "bruit/agent/server/order/request_order.h"
#include "bruit/agent/server/publishes.h"
#include "bruit/agent/server/streams/streams.h"
#include "bruit/agent/server/subscribers/places.h"
#include "bruit/agent/server/turns.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

struct ClientCounters {
  std::chrono::system_clock::time_point started = std::chrono::system_clock::now();  // at zero
  std::size_t connected = 0;
  std::uint64_t clients_accepted = 0;
  std::uint64_t clients_refused = 0;
  std::uint64_t clients_dropped = 0;
  std::uint64_t wrong_passwords = 0;
  std::uint64_t reader_gaps = 0;
  // These two are zero except in the result of Server::measure_clients().
  std::size_t lagging_subscribers = 0;
  TurnClock::duration subscriber_lag{};  // the longest Session::measure_lag()
};

// All calls are made on the thread of `context`. The Mesh may be destroyed first if the context has
// stopped: only close_sessions() may follow.
class Server {
 public:
  Server(asio::io_context& context, mesh::Mesh& mesh, const Config& config);

  // A client may give any of them. Clients that have authenticated stay connected.
  void set_passwords(const std::vector<std::string>& passwords);
  bool has_password() const { return !password_digests_.empty(); }
  // The time that this takes does not depend on the content of the passwords.
  bool is_password(std::string_view text) const;

  // Clients of the Unix socket need no password, since file permissions admit them.
  void accept(Socket socket, bool is_tcp);
  void forget(Session& session);
  std::vector<std::shared_ptr<Session>> sessions() const;

  // Notes that the counted bytes of `changed` are no longer `before`. Closes the other connections
  // with the most unread output until their total is within its limit.
  void limit_unread_output(const Session& changed, std::size_t before);

  // Writes the replies that can be written without waiting, and closes every connection.
  void close_sessions();

  asio::io_context& context() { return context_; }
  // False from close_sessions() on.
  bool has_mesh() const { return has_mesh_; }
  bool is_durable() const { return !config_.mesh.data_dir.empty(); }
  bool has_restart_window() const { return config_.mesh.restart_window > mesh::Duration::zero(); }
  // Whether the window also covers XREAD from "$".
  bool has_window_for_streams() const {
    return config_.mesh.restart_window_scope == mesh::WindowScope::all_readers;
  }
  const Config& config() const { return config_; }
  mesh::Mesh& mesh() { return mesh_; }
  Channels& channels() { return channels_; }
  Places& places() { return places_; }
  Streams& streams() { return streams_; }
  KeyspaceEvents& keyspace_events() { return keyspace_events_; }
  InputBudget& input_budget() { return input_budget_; }
  Publishes& publishes() { return publishes_; }
  FirstSyncGate& first_sync() { return first_sync_; }
  RequestOrder& request_order() { return request_order_; }
  Turns& turns() { return turns_; }
  ClientCounters& counters() { return counters_; }
  // The counters with the present lag. It takes a system call for each active subscriber.
  ClientCounters measure_clients();
  CommandCounts& command_counts() { return command_counts_; }

 private:
  void schedule_stall_check();

  asio::io_context& context_;
  mesh::Mesh& mesh_;
  bool has_mesh_ = true;
  const Config& config_;
  std::vector<std::string> password_digests_;
  ClientCounters counters_;
  CommandCounts command_counts_;
  std::unordered_map<const Session*, std::shared_ptr<Session>> sessions_;
  std::size_t unread_bytes_ = 0;  // The sum of Session::counted_bytes().
  InputBudget input_budget_;
  Channels channels_;
  Places places_{*this};
  KeyspaceEvents keyspace_events_;
  Streams streams_;
  Publishes publishes_;
  Turns turns_;
  FirstSyncGate first_sync_{*this};
  RequestOrder request_order_;
  asio::steady_timer stall_timer_;
  bool is_stall_check_scheduled_ = false;
  mesh::Subscription arrivals_;
};

}  // namespace bruit::agent
