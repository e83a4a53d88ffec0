// StartUp: the first words with a node, `init` and then the topology, where the workload has one.
// With all nodes before the load, and with one after each restart of it.
//
// An answer that cannot be right ends the test (HostContext::fail), with what was expected.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "bruit/basics/event_queue.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/workbench/engine/clients.h"
#include "bruit/workbench/network/network.h"
#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/trace/event_log.h"
#include "bruit/workbench/workloads/workload_rules.h"

namespace bruit::workbench {

class StartUp {
 public:
  using Stage = Cluster::StartUp::Request;

  // How long nodes have for an answer, as with Maelstrom: the topology is a request like any other.
  Duration timeout(Stage stage) const;

  // All of them outlive it; `log` may be null.
  StartUp(const TestOptions& options, const WorkloadRules& rules, EventQueue& queue,
          Network& network, Clients& clients, HostContext& context, EventLog* log);

  void begin(Host& host) { host_ = &host; }

  // Before the load: asks every node.
  void ask_every_node(Stage stage, Time now);
  bool everybody_answered() const { return unanswered_ == 0; }
  // The answer came to the client that had asked so.
  void on_reply(const Packet& packet, const Cluster::StartUp& asked, Time now);
  // The time is over, and somebody has not answered: ends the test.
  void on_timeout();

  // After a restart: the node counts as dead until it has answered `init`.
  void ask_again(std::uint32_t node, Time now);
  // Whether the node was asked again and has not answered yet.
  bool awaits(std::uint32_t node) const;
  // It was killed before it answered.
  void forget(std::uint32_t node);
  // While it is frozen it cannot answer: it has all its time when it thaws.
  void on_pause(std::uint32_t node);
  void on_resume(std::uint32_t node, Time now);
  // A server may need its peers to become ready, so it gets all its time again after any fault.
  void excuse_servers(Time now);
  // The same for one node, which may be unable to start until its disk is usual.
  void excuse(std::uint32_t node, Time now);
  // Whether `client` is one of those that talk to nodes which restart. Then this was for it.
  bool takes(const Packet& packet, Time now);
  void on_restart_timeout(std::uint32_t node, std::uint32_t client, Time now);

 private:
  struct Restarting {
    std::uint32_t node = 0;  // whose init_ok is awaited
    Time until{};
  };

  void await_restart(std::uint32_t client, std::uint32_t node, Time now);
  void report_stray(const Packet& packet, std::string_view awaited, Time now);
  bool is_init_ok(const JsonBody& body, std::uint32_t node, Time now);
  void on_restart_reply(std::uint32_t node, const JsonBody& body, std::uint32_t client, Time now);

  const TestOptions& options_;
  const WorkloadRules& rules_;
  EventQueue& queue_;
  Network& network_;
  Clients& clients_;
  HostContext& context_;
  EventLog* log_;
  Host* host_ = nullptr;
  Stage stage_ = Stage::init;
  std::vector<bool> answered_;  // by node
  std::uint32_t unanswered_ = 0;
  std::map<std::uint32_t, Restarting> restarting_;  // by client
  std::set<std::uint32_t> topology_again_;          // clients that sent the topology again
};

}  // namespace bruit::workbench
