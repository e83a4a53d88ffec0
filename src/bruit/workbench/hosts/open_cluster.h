// OpenCluster: the driver of roster::Node (core/roster/node.h) for the nodes of an InProcessHost.
//
// A simulated node is a machine, on which one member after another runs. A member keeps its id and
// its roster across a restart only if it has a journal. A member's id is the node's position with
// the number of members that the node has had, so the first ones rank in the order of the nodes.
//
// The seeds of a node are the names of the first node and of its predecessor. A name resolves to
// the node's current address. A dial succeeds at once if a member runs there, and the network
// decides about the messages that follow. A message is sent only over a connection or to the
// receiver's current address, and is lost if either end has another member when it arrives.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/core/roster/node.h"
#include "bruit/workbench/basics/node_statistics.h"
#include "bruit/workbench/hosts/node_clock.h"

namespace bruit::workbench {

class OpenCluster {
 public:
  OpenCluster(std::uint32_t node_count, Duration remove_after);

  // Returns the strategy of the member that starts on `node`. The caller keeps it until stop().
  std::unique_ptr<core::Strategy> start(std::uint32_t node, const core::StrategyOptions& strategy,
                                        Time now, Time shown);
  void stop(std::uint32_t node) { machines_[node].running = nullptr; }
  // The next start on `node` is that of a new member.
  void forget_identity(std::uint32_t node) { machines_[node].has_identity = false; }
  // Changes the node's address and breaks its connections. Its member notices in drive().
  void move(std::uint32_t node);
  void leave(std::uint32_t node, Time shown, core::Outbox& outbox);
  void remove(std::uint32_t node, std::uint32_t removed, Time shown, core::Outbox& outbox);

  // Carries out the member's dials, and removes the messages that have no route. The others go to
  // the node `to.index`. It follows every call of the strategy.
  void drive(std::uint32_t node, Time shown, core::Outbox& outbox);
  // Returns the member that sent a message, or nothing if the message is lost.
  std::optional<core::NodeId> accept(std::uint32_t node, std::uint32_t source, Time sent_at);
  // Returns a value once, when the member has left: whether it knew a member that stays.
  std::optional<bool> take_departure(std::uint32_t node);
  // Whether the member has handed its log over, and no longer maintains it.
  bool has_handed_over(std::uint32_t node) const { return machines_[node].has_heir.has_value(); }

  bool has_unstored_roster(std::uint32_t node) const;
  void store_roster(std::uint32_t node, Time now, Time shown);

  // The rosters of the running members.
  std::vector<RosterView> rosters() const;

 private:
  struct Machine {
    core::roster::Node* running = nullptr;
    core::NodeId member{};
    bool has_identity = false;
    Time member_since = Time::min();
    std::uint32_t moves = 0;
    std::string address{};
    std::uint32_t epoch = 0;                               // rises when its connections break
    std::map<std::uint32_t, std::uint32_t> connections{};  // the peer's epoch, by node
    std::optional<bool> has_heir{};                        // set once it is marked as left
    bool has_departed = false;
    std::vector<core::roster::Record> stored{};
    Time stored_at{};
    std::uint64_t stored_revision = 0;
  };

  void disconnect(std::uint32_t node);
  void dial(std::uint32_t node, const std::string& address, Time shown, core::Outbox& outbox);
  bool has_route(std::uint32_t node, core::NodeId to) const;

  Duration remove_after_;
  std::vector<Machine> machines_;
  std::map<std::string, std::uint32_t> nodes_;  // by name and by current address
};

}  // namespace bruit::workbench
