// Cluster: nodes of yours in one process and in virtual time, which a test drives by hand.
//
//     Cluster cluster(application<Counter>(), {.nodes = 3, .seed = seed,
//                                              .link = {.latency = 100ms, .loss = 0.1}});
//     Client client = cluster.client();
//     client.call("n0", {{"type", "add"}, {"delta", 5}});  // runs until the answer is there
//     cluster.partition({{"n0"}, {"n1", "n2"}});
//     cluster.run_for(30s);  // milliseconds of real time
//     cluster.heal();
//
// The nodes are the programs that run() starts, unchanged: they are fed lines and time, and their
// lines are delivered. Messages between nodes, and between nodes and services, take the link's
// latency and may be lost, doubled or overtake each other; clients are next to every node, as in
// Maelstrom. The services lin-kv, seq-kv, lww-kv and lin-tso are there. The same options and calls
// give the same run, to the bit, on every machine (see fingerprint()).
//
// What would silence a node in Maelstrom, such as a message to somebody who does not exist, throws
// std::logic_error here, from whatever call lets time pass. The cluster is of no use after that.
//
// Load, checkers and faults for whole runs are in simulation.h.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/maelstrom/call.h"
#include "bruit/maelstrom/fields.h"
#include "bruit/maelstrom/message.h"
#include "bruit/maelstrom/node_process.h"

namespace bruit::simulation {

using core::Duration;

// All links between nodes, and between nodes and services.
struct Link {
  Duration latency{};      // one way, up to an hour
  Duration jitter{};       // a random part of it is added; above zero, messages overtake each other
  double loss = 0;         // probability that a message is lost
  double duplication = 0;  // probability that one between nodes arrives twice
};

struct ClusterOptions {
  std::uint32_t nodes = 1;  // n0, n1, ...
  std::uint64_t seed = 1;
  Link link{};
  maelstrom::NodeOptions node{};  // seed and log are set here
  maelstrom::LogLevel log_level = maelstrom::LogLevel::info;
};

// Messages between nodes, and between nodes and services, since the start.
struct Traffic {
  std::uint64_t sent = 0;
  std::uint64_t delivered = 0;  // a message that arrives twice counts twice
  std::uint64_t lost = 0;       // by chance, a cut, or a dead receiver
};

class Client;

class Cluster {
 public:
  // Starts the nodes and sends each `init`. Throws std::runtime_error if one does not answer
  // init_ok, and std::invalid_argument if the options make no sense.
  explicit Cluster(maelstrom::Application application, const ClusterOptions& options = {});
  Cluster(Cluster&&) noexcept;
  Cluster& operator=(Cluster&&) noexcept;
  ~Cluster();

  const std::vector<std::string>& node_ids() const;
  // Since the start.
  Duration now() const;

  // --- Letting time pass ---

  void run_for(Duration duration);
  // Until `condition` holds, which is tested whenever something has happened; false if it does not
  // within `limit`. Duration::max() is for ever (99 years), here and in every timeout.
  bool run_until(const std::function<bool()>& condition, Duration limit);

  // A new client.
  Client client();

  // --- Faults ---
  // A name that does not exist throws std::invalid_argument, and so does a link that cannot be. An
  // observer may strike them, and so may a node: then they follow what else happens at this moment.

  // Nodes and services in different groups do not reach each other from now on, messages on their
  // way included. Who is in no group reaches everybody.
  void partition(const std::vector<std::vector<std::string>>& groups);
  // No message from `from` reaches `to` from now on.
  void cut(const std::string& from, const std::string& to);
  // Ends every partition and cut.
  void heal();
  // Of messages that are sent from now on. Ends what set_latency() said.
  void set_link(const Link& link);
  // The same for one direction between two nodes.
  void set_latency(const std::string& from, const std::string& to, Duration latency);
  // The process is gone at once, with all it knew.
  void kill(const std::string& node);
  // A new process of the same name, initialised anew.
  void restart(const std::string& node);
  // Any other, as a line of a schedule without its time (docs/workbench/faults.md): "pause n1",
  // "clock n2 -200ppm", "stall n0 <-> n1 300ms". Not one of a single message.
  void fault(std::string_view line);

  // --- Watching ---

  const Traffic& traffic() const;
  // Called with every message when it is sent, those of clients included. It may replace itself,
  // start requests and strike faults, but not let time pass (std::logic_error).
  void observe(std::function<void(const maelstrom::Message&)> observer);
  // Everything that a node has logged, a line each: "12.345 s warning: ...".
  const std::string& log(const std::string& node) const;
  // The node itself; null while it is dead.
  const maelstrom::Node* node(const std::string& id);
  // A hash over all that happened so far. Equal runs have equal fingerprints.
  std::uint64_t fingerprint() const;

 private:
  friend class Client;
  class State;

  std::unique_ptr<State> state_;
};

// A request under way.
class Request {
 public:
  bool done() const { return state_->result.has_value(); }
  // Only if done().
  const maelstrom::CallResult& result() const { return *state_->result; }
  // When it was sent, and answered or given up (only if done()).
  Duration started() const { return state_->started; }
  Duration ended() const { return state_->ended; }

 private:
  friend class Client;
  struct State {
    Duration started{};
    Duration ended{};
    std::optional<maelstrom::CallResult> result;
  };
  std::shared_ptr<State> state_ = std::make_shared<State>();
};

// A client of a cluster, which it must not outlive.
class Client {
 public:
  const std::string& id() const { return id_; }

  // Sends a request and lets time pass until it is answered. Throws the error in the reply, and
  // RpcError(timeout) after `timeout`.
  maelstrom::Message call(std::string_view node, const maelstrom::json::object& body,
                          Duration timeout = std::chrono::seconds(5));
  // The same with typed messages. Throws std::logic_error if the reply is no Reply.
  template <maelstrom::TypedMessage Reply, maelstrom::TypedMessage Asked>
  Reply ask(std::string_view node, const Asked& request,
            Duration timeout = std::chrono::seconds(5)) {
    const maelstrom::Message reply = call(node, maelstrom::to_body(request), timeout);
    if (reply.type() != Reply::type) {
      unexpected(reply, "expected a reply of type " + std::string(Reply::type));
    }
    try {
      return maelstrom::from_body<Reply>(reply.body);
    } catch (const maelstrom::RpcError& error) {
      unexpected(reply, error.what());  // no error that the node has answered
    }
  }
  // Sends a request and returns at once; it goes on while time passes.
  Request start(std::string_view node, const maelstrom::json::object& body,
                Duration timeout = std::chrono::seconds(5));
  template <maelstrom::TypedMessage Asked>
  Request start(std::string_view node, const Asked& request,
                Duration timeout = std::chrono::seconds(5)) {
    return start(node, maelstrom::to_body(request), timeout);
  }

 private:
  friend class Cluster;
  Client(Cluster::State& cluster, std::uint32_t number);
  [[noreturn]] static void unexpected(const maelstrom::Message& reply, const std::string& what);

  Cluster::State* cluster_;
  std::uint32_t number_;
  std::string id_;
};

}  // namespace bruit::simulation
