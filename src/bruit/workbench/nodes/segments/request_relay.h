// RequestRelay: hides a passing error of a server from the HTTP/1 client of a step.
//
// A request first takes its own way. If the server resets or closes the connection instead of
// replying, or replies with an unusual status from 500 up, the relay detaches the client's
// connection. It then sends that request again, and each later one of the connection, on
// connections of its own. The client gets the last reply.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/own_request.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

class RequestRelay {
 public:
  static constexpr int resends_max = 10;

  // Without `usual`, the relay changes nothing, and only collects errors().
  explicit RequestRelay(std::optional<ServerErrors> usual) : usual_(std::move(usual)) {}

  // For each segment of a connection that the host of the steps has opened, as it is sent.
  void on_send(const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);
  // Call this after the network has advanced. Returns when to call it again at the latest.
  core::Time act(sandbox::Segments& network, core::Time now);

  // Whether a client waits for the relay. That time must not make it time out.
  bool holds_client() const;
  // Those that have reached the clients on their own connections.
  const ServerErrors& errors() const { return errors_; }

 private:
  struct Client {
    // It is `direct` permanently once the relay cannot tell which request a reply belongs to.
    enum class Route : std::uint8_t { watched, direct, failed, relayed };

    Route route = Route::watched;
    HttpReader reader{HttpReader::Direction::requests};
    std::optional<WholeRequest> request{};  // whose reply has not begun
    bool has_had_reply = false;
    bool has_closed = false;
    // The rest concerns a relayed connection.
    std::optional<OwnRequest> attempt{};
    int attempts = 0;                    // of `request`
    core::Time due = core::Time::max();  // of the next attempt, or else of the connection's end
  };

  static void take_request(Client& client, const sandbox::WirePacket& packet);
  void take_reply(Client& client, const sandbox::WirePacket& packet, sandbox::SendPlan& plan);
  bool is_unusual(const WholeRequest& request, unsigned status) const;
  // Returns whether the connection goes on.
  bool relay(std::uint64_t connection, Client& client, sandbox::Segments& network, core::Time now);

  std::optional<ServerErrors> usual_;
  ServerErrors errors_;
  std::map<std::uint64_t, Client> clients_;
  std::set<std::uint64_t> own_connections_;
};

}  // namespace bruit::workbench
