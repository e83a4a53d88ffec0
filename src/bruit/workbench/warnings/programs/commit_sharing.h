// CommitSharing: whether the nodes of a log share their committed offsets. Maelstrom's clients
// discard the offsets that a node lists, so only the messages show it.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "bruit/workbench/trace/event_log.h"
#include "bruit/workbench/warnings/conduct.h"

namespace bruit::workbench {

class CommitSharing final : public EventLog {
 public:
  explicit CommitSharing(std::uint32_t node_count) : nodes_(node_count) {}

  void on_sent(const Packet& packet) override;
  void on_lost(const Packet& /*packet*/, Time /*now*/) override { has_loss_ = true; }

  // Adds Conduct::commits_not_shared for each node that never listed another node's commit,
  // although clients repeatedly asked for such keys before any message was lost.
  void add_to(Findings& findings) const;

 private:
  using Offsets = std::map<std::string, std::int64_t, std::less<>>;  // by key
  struct Node {
    Offsets own;  // the highest that its own clients have asked to commit
    bool has_listed_foreign = false;
    std::uint64_t missed = 0;
    std::string example;
  };

  void on_request(const Packet& packet, const boost::json::object& body);
  void on_listed(Node& node, const Offsets& expected, const Offsets& listed) const;

  std::vector<Node> nodes_;
  Offsets acknowledged_;  // the highest on any node
  // By client: the offsets of its open commit, or those that its open query should return.
  std::map<std::uint32_t, Offsets> open_;
  bool has_loss_ = false;
};

}  // namespace bruit::workbench
