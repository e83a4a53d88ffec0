// RequestRelay: hides an outage or a passing error of a server from the HTTP/1 clients of a step.
//
// A request first takes its own way. If the server resets or closes the connection instead of
// replying, or replies with an unusual status from 500 up, the relay detaches the client's
// connection. It then sends that request again, and each later one of the connection, on
// connections of its own. The client gets the last reply as it arrives, so a stream works too.
//
// For an outage, the relay also keeps one reply from its client, and detaches all idle connections
// beforehand. It cannot detach one that has another protocol, or a reply that has not ended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/own_request.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

class RequestRelay {
 public:
  using Servers = std::map<std::uint64_t, std::uint32_t>;  // hosts, by connection

  enum class Errors : std::uint8_t {
    of_check,  // It resends a request ten times, and gives up on a reply after `race_length_max`.
    of_outage  // It resends a request for a minute, and a client's clock stops for a slow reply.
  };

  // No label has one of the secrets.
  explicit RequestRelay(Secrets secrets) : secrets_(std::move(secrets)) {}

  // Until this call, the relay changes nothing, and only collects errors().
  // The first reply to each request with a number in `doubled` counts as an error, whatever it is.
  void hide(Errors errors, ServerErrors usual, std::set<std::size_t> doubled = {});

  // For each segment of a connection that the host of the steps has opened, as it is sent. Returns
  // whether the step neither has sent it nor will get it.
  bool on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  // Call this after the network has advanced. Returns when to call it again at the latest.
  core::Time act(sandbox::Segments& network, core::Time now);

  // Keeps the reply to the request that has just been sent on the connection, if it can.
  void keep_reply(std::uint64_t connection);
  bool has_whole_reply() const { return kept_ && kept_->is_whole; }
  // Detaches the connection of that reply, and the idle ones.
  void detach_clients(sandbox::Segments& network);
  void pass_on_reply(sandbox::Segments& network);

  // Whether a client waits for the relay. That time must not make it time out.
  bool holds_client(core::Time now) const;
  bool has_open_request() const;
  // The open connections that are not detached.
  Servers attached() const;
  // The hosts to which a connection has gone that the relay could not follow.
  const std::set<std::uint32_t>& unfollowed_hosts() const { return unfollowed_hosts_; }
  // The label of the first writing request that was resent after it had arrived, or empty.
  const std::string& resent_write() const { return resent_write_; }
  // The numbers of all such requests. Requests count from 1.
  const std::set<std::size_t>& resent_writes() const { return resent_writes_; }
  // Those that have reached the clients on their own connections.
  const ServerErrors& errors() const { return errors_; }

 private:
  struct Client {
    // It is `direct` permanently once the relay cannot tell which request a reply belongs to.
    enum class Route : std::uint8_t { watched, direct, failed, relayed };

    Route route = Route::watched;
    std::uint32_t host = 0;  // of its server
    sandbox::SocketAddress server{};
    HttpReader requests{HttpReader::Direction::requests};
    HttpReader replies{HttpReader::Direction::replies};  // while it is watched
    std::optional<WholeRequest> request{};               // whose reply has not ended
    core::Time asked{};                                  // when `request` was complete
    std::size_t number = 0;                              // of `request`
    bool is_answered = false;                            // The client has a part of that reply.
    bool has_had_reply = false;
    bool has_closed = false;
    // The rest concerns a relayed connection.
    std::optional<OwnRequest> attempt{};
    int attempts = 0;                    // of `request` that have failed
    bool has_arrived = false;            // One of those has reached the server.
    bool has_continued = false;          // The request that it is sending has got "100 Continue".
    core::Time due = core::Time::max();  // of the next attempt, or else of the end

    bool waits() const { return route != Route::direct && request && !is_answered; }
  };
  struct Kept {
    std::uint64_t connection = 0;
    KeptReply reply{};
    bool is_whole = false;
  };

  void take_request(Client& client, core::Time now);
  void on_client_segment(Client& client, const sandbox::WirePacket& packet);
  void on_server_segment(Client& client, const sandbox::WirePacket& packet);
  void keep(Client& client, const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  void give_up(Client& client);
  bool counts_as_error(const Client& client, unsigned status);
  bool may_resend(const Client& client, core::Time now) const;
  // These return whether the connection goes on.
  static bool await_request(std::uint64_t connection, Client& client, sandbox::Segments& network,
                            core::Time now);
  bool relay(std::uint64_t connection, Client& client, sandbox::Segments& network, core::Time now);
  bool pass_on(std::uint64_t connection, Client& client, sandbox::Segments& network,
               core::Time now);

  Secrets secrets_;
  std::optional<Errors> hidden_;
  ServerErrors usual_;
  ServerErrors errors_;
  std::map<std::uint64_t, Client> clients_;  // None is in one of the next two sets.
  std::set<std::uint64_t> own_connections_;
  std::set<std::uint64_t> ended_connections_;
  std::optional<Kept> kept_;
  std::set<std::uint32_t> unfollowed_hosts_;
  std::string resent_write_;
  std::set<std::size_t> resent_writes_;
  std::set<std::size_t> doubled_;  // that have had no reply yet
  std::size_t request_count_ = 0;
};

}  // namespace bruit::workbench
