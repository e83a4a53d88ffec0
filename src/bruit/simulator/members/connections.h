// Connections: the addresses of simulated machines, and the connections between their processes.
//
// A machine is reached under its name and under its current address. A process knows for each
// member id the process from which it last heard that id. All connections of a process break at
// once, which ends its session: the packets that were sent to it before are lost.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/member.h"

namespace bruit::workbench {

class Connections {
 public:
  // It stands for the addresses of all machines on which a process runs.
  static constexpr std::string_view shared_name = "members";

  explicit Connections(std::uint32_t node_count);

  // Returns the name of the machine, which is also its first address.
  static std::string host_name(std::uint32_t node);
  const std::string& address_of(std::uint32_t node) const { return machines_[node].address; }
  // Gives the machine a new address. The caller ends its session.
  void move(std::uint32_t node);

  // Ends the session of the node, and begins one for the member `id`, from this packet on.
  void open(std::uint32_t node, core::NodeId id, std::uint64_t next_packet);
  void close(std::uint32_t node);
  // Forgets the connections that the node's former process had.
  void reset(std::uint32_t node);

  // Returns the node that accepts connections at `address`.
  std::optional<std::uint32_t> listener(std::string_view address) const;
  // Returns the node with which `node` has a connection for the member `id`.
  std::optional<std::uint32_t> route(std::uint32_t node, core::NodeId id);
  // `node` now reaches the member that runs on `peer` there.
  void connect(std::uint32_t node, std::uint32_t peer);
  // Returns the member that sent the packet, or nothing if the packet is lost.
  std::optional<core::NodeId> accept(std::uint32_t node, std::uint32_t source,
                                     std::uint64_t packet);

  // Notes that messages to the member may have been lost. A broken connection implies that.
  void note_trouble(std::uint32_t node, core::NodeId id) { machines_[node].troubled.insert(id); }
  // Returns whether that was noted, and forgets it.
  bool take_trouble(std::uint32_t node, core::NodeId id) {
    return machines_[node].troubled.erase(id) > 0;
  }

 private:
  struct Session {
    std::uint64_t first_packet;
    core::NodeId id;
  };
  struct Route {
    std::uint32_t node;
    std::size_t sessions;  // that the node had begun when the connection was made
  };
  struct Machine {
    std::string address{};
    std::uint32_t moves = 0;
    bool is_open = false;
    std::vector<Session> sessions{};
    std::map<core::NodeId, Route> routes{};
    std::set<core::NodeId> troubled{};
  };

  std::vector<Machine> machines_;
  std::map<std::string, std::uint32_t, std::less<>> nodes_;  // by name and by current address
};

}  // namespace bruit::workbench
