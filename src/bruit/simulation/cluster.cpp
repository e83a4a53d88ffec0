#include "bruit/simulation/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "bruit/maelstrom/codec.h"
#include "bruit/simulation/require.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/nodes/library_host.h"
#include "bruit/workbench/network/client_codec.h"
#include "bruit/workbench/trace/trace_hash.h"

namespace bruit::simulation {
namespace {

using core::Time;
using maelstrom::Message;

// The engine's load lasts this long, and there is none: time belongs to the test.
constexpr Duration a_year = std::chrono::hours(24 * 365);
constexpr Duration without_end = 100 * a_year;

void check(const Link& link) {
  require_latency(link.latency);
  require_latency(link.jitter);
  require_probability(link.loss, "loss");
  require_probability(link.duplication, "duplication");
}

workbench::TestOptions test_options(const ClusterOptions& options) {
  require(options.nodes > 0, "the cluster has 0 nodes; expected at least 1");
  check(options.link);
  workbench::TestOptions test;
  test.load.workload = workbench::Workload::echo;  // nodes are sent nothing but `init`
  test.load.nodes = workbench::numbered_nodes(options.nodes);
  test.load.rate = 0;
  test.load.time_limit = without_end;
  test.load.concurrency = 1;
  test.environment.latency = options.link.latency;
  test.environment.network = workbench::NetworkModel::ideal;
  test.seed = options.seed;
  test.faults.are_in_history = false;
  return test;
}

std::string in_seconds(Duration duration) {
  const auto milliseconds = duration / std::chrono::milliseconds(1);
  return fmt::format("{}.{:03} s", milliseconds / 1000, milliseconds % 1000);
}

}  // namespace

// The engine of every simulation, moved on as far as the test says and no further.
class Cluster::State final : public workbench::EventLog {
 public:
  using Observer = std::function<void(const Message&)>;

  State(maelstrom::Application application, const ClusterOptions& options)
      : node_logs_(options.nodes),
        engine_(test_options(options), &logs_),
        host_(
            engine_.options(), engine_.host_context(),
            std::make_unique<workbench::OneProgram>(std::move(application)),
            with_log_level(options),
            [this](std::uint32_t node, Time now, maelstrom::LogLevel level, std::string_view text) {
              node_logs_[node] += fmt::format("{} {}: {}\n", in_seconds(now.time_since_epoch()),
                                              to_string(level), text);
            }) {
    logs_.add(this);
    logs_.add(&hash_);
    engine_.start(host_, now_);
    engine_.run_due(now_);
    if (const auto& end = engine_.early_end()) throw std::runtime_error(end->reason);
    set_link(options.link);
  }

  const std::vector<std::string>& node_ids() const { return engine_.options().load.nodes; }
  Time now() const { return now_; }
  Time in(Duration duration) const {
    constexpr Time last(without_end - a_year);
    return duration < last - now_ ? now_ + std::max(duration, Duration::zero()) : last;
  }
  const Traffic& traffic() const { return traffic_; }
  std::uint64_t fingerprint() const { return hash_.value(); }
  const std::string& log(const std::string& node) const { return node_logs_[number_of(node)]; }
  const maelstrom::Node* node(const std::string& node) { return host_.node(number_of(node)); }
  void observe(Observer observer) {
    observer_ = std::make_shared<const Observer>(std::move(observer));
  }

  // --- Time ---

  // All that happens at the next instant at which anything does; false if that is after `limit`.
  bool step(Time limit) {
    if (is_running_) throw std::logic_error("time cannot pass while a node or an observer runs");
    auto next = engine_.next_due();
    if (!timers_.empty() && (!next || timers_.begin()->first < *next)) {
      next = timers_.begin()->first;
    }
    if (!next || *next > limit) return false;
    now_ = std::max(now_, *next);
    run([this] { engine_.run_due(now_); });
    while (!timers_.empty() && timers_.begin()->first <= now_) {
      timers_.extract(timers_.begin()).mapped()();
    }
    return true;
  }

  bool run_until(const std::function<bool()>& condition, Duration limit) {
    const Time end = in(limit);
    while (!condition()) {
      if (step(end)) continue;
      now_ = end;
      return false;
    }
    return true;
  }

  // --- Clients ---

  using OnReply = std::function<void(const Message&)>;

  std::uint32_t open_client() {
    return engine_.open_guest([this](const workbench::Packet& packet, Time) {
      const Message reply = message_of(packet);
      const auto waiting = waiting_.find(reply.in_reply_to().value_or(0));
      if (waiting == waiting_.end() || waiting->second.client != packet.destination.index()) return;
      const OnReply on_reply = std::move(waiting->second.on_reply);
      waiting_.erase(waiting);
      on_reply(reply);
    });
  }

  // Either `on_reply` or, after `timeout`, `on_timeout` is called.
  void ask(std::uint32_t client, std::string_view node, maelstrom::json::object body,
           Duration timeout, OnReply on_reply, std::function<void()> on_timeout) {
    const std::int64_t msg_id = next_msg_id_++;
    const std::uint32_t number = number_of(node);
    body["msg_id"] = msg_id;
    waiting_.emplace(msg_id, Waiting{client, std::move(on_reply)});
    timers_.emplace(in(timeout), [this, msg_id, on_timeout = std::move(on_timeout)] {
      if (waiting_.erase(msg_id) > 0) on_timeout();
    });
    run([&] {
      engine_.send_as_guest(client, number, workbench::json_body(std::move(body)), now_);
    });
  }

  // --- Faults ---

  void strike(const workbench::Fault& fault) {
    struck_.push_back(fault);
    run([] {});
  }

  void strike(std::string_view line) {
    try {
      const auto scenario = workbench::parse_scenario_body(
          fmt::format("0s {}", line),
          {.nodes = node_ids(), .clients = 0, .time_limit = without_end});
      for (const auto& [at, fault] : scenario.faults) {
        if (workbench::message_of(fault) != nullptr) {
          throw std::invalid_argument(
              fmt::format("\"{}\": a fault on a numbered message needs a schedule, because "
                          "messages are counted from the start of a run",
                          line));
        }
        strike(fault);
      }
    } catch (const workbench::ScenarioError& error) {
      std::string_view what = error.what();
      what.remove_prefix(std::string_view("line 1: ").size());
      throw std::invalid_argument(fmt::format("\"{}\": {}", line, what));
    }
  }

  void set_link(const Link& link) {
    check(link);
    strike(workbench::SetLatency{{}, {workbench::LatencyDistribution::constant, link.latency}});
    strike(workbench::SetReordering{link.jitter > Duration::zero() ? 1.0 : 0.0, link.jitter, {}});
    strike(workbench::SetLoss{link.loss});
    strike(workbench::SetDuplication{link.duplication});
  }

  std::optional<std::uint32_t> find_node(std::string_view name) const {
    const auto& names = node_ids();
    const auto found = std::find(names.begin(), names.end(), name);
    if (found == names.end()) return std::nullopt;
    return static_cast<std::uint32_t>(found - names.begin());
  }
  std::uint32_t number_of(std::string_view node) const {
    if (const auto number = find_node(node)) return *number;
    throw std::invalid_argument(
        fmt::format("there is no node {}; expected {}", node, name_range()));
  }
  std::string name_range() const {
    return node_ids().front() + (node_ids().size() > 1 ? " to " + node_ids().back() : "");
  }
  // Where links can be cut, services stand behind the nodes.
  std::uint32_t place_of(std::string_view name) const {
    if (const auto service = workbench::parse_service(name)) {
      return static_cast<std::uint32_t>(node_ids().size()) +
             workbench::Endpoint::service(*service).index();
    }
    if (const auto number = find_node(name)) return *number;
    throw std::invalid_argument(fmt::format(
        "there is no node or service {}; expected {}, lin-kv, seq-kv, lww-kv or lin-tso", name,
        name_range()));
  }

  // --- EventLog ---

  void on_sent(const workbench::Packet& packet) override {
    if (packet.between_servers()) ++traffic_.sent;
    const auto observer = observer_;
    if (observer != nullptr && *observer) (*observer)(message_of(packet));
  }
  void on_received(const workbench::Packet& packet, Time) override {
    if (packet.between_servers()) ++traffic_.delivered;
  }
  void on_lost(const workbench::Packet& packet, Time) override {
    if (packet.between_servers()) ++traffic_.lost;
  }

 private:
  struct Waiting {
    std::uint32_t client = 0;
    OnReply on_reply;
  };
  static maelstrom::NodeOptions with_log_level(const ClusterOptions& options) {
    maelstrom::NodeOptions node = options.node;
    node.log.level = options.log_level;
    return node;
  }

  // Has the engine do something. What nodes and observers strike meanwhile follows.
  template <typename Action>
  void run(const Action& action) {
    if (is_running_) return action();
    is_running_ = true;
    const struct Running {
      bool& flag;
      ~Running() { flag = false; }
    } running{is_running_};
    action();
    for (expect_no_end(); !struck_.empty(); expect_no_end()) {
      for (const auto& fault : std::exchange(struck_, {})) engine_.strike(fault, now_);
      engine_.run_due(now_);  // a node that restarts is sent `init` and answers
    }
  }
  void expect_no_end() const {
    if (const auto& end = engine_.early_end()) throw std::logic_error(end->reason);
  }

  Message message_of(const workbench::Packet& packet) const {
    const auto& test = engine_.options();
    Message message{name_of(packet.source, test.load), name_of(packet.destination, test.load), {}};
    if (const auto* body = std::get_if<workbench::JsonBody>(&packet.payload)) {
      message.body = *body->fields;
    } else if (const auto* request = std::get_if<workbench::Request>(&packet.payload)) {
      const std::string text = encode_request(*request, test.load, packet.destination.index(), {});
      message.body = std::get<maelstrom::json::value>(maelstrom::read_json(text)).get_object();
    }
    return message;
  }

  workbench::EventLogs logs_;
  workbench::TraceHash hash_;
  Traffic traffic_;
  std::shared_ptr<const Observer> observer_;  // shared with its call
  std::vector<std::string> node_logs_;        // nodes may log when they are destroyed
  workbench::Engine engine_;
  workbench::LibraryHost host_;
  Time now_{};
  bool is_running_ = false;               // the engine, and in it nodes and observers
  std::vector<workbench::Fault> struck_;  // to be carried out
  std::multimap<Time, std::function<void()>> timers_;
  std::map<std::int64_t, Waiting> waiting_;  // by msg_id
  std::int64_t next_msg_id_ = 1;
};

Cluster::Cluster(maelstrom::Application application, const ClusterOptions& options)
    : state_(std::make_unique<State>(std::move(application), options)) {}
Cluster::Cluster(Cluster&&) noexcept = default;
Cluster& Cluster::operator=(Cluster&&) noexcept = default;
Cluster::~Cluster() = default;

const std::vector<std::string>& Cluster::node_ids() const { return state_->node_ids(); }
Duration Cluster::now() const { return state_->now().time_since_epoch(); }

void Cluster::run_for(Duration duration) {
  state_->run_until([] { return false; }, duration);
}

bool Cluster::run_until(const std::function<bool()>& condition, Duration limit) {
  return state_->run_until(condition, limit);
}

Client Cluster::client() { return {*state_, state_->open_client()}; }

void Cluster::partition(const std::vector<std::vector<std::string>>& groups) {
  const auto places = [this](const std::vector<std::string>& group) {
    std::vector<std::uint32_t> result;
    for (const auto& name : group) result.push_back(state_->place_of(name));
    return result;
  };
  for (auto group = groups.begin(); group != groups.end(); ++group) {
    for (auto other = group + 1; other != groups.end(); ++other) {
      state_->strike(workbench::CutLinks{{places(*group), places(*other), true}});
    }
  }
}

void Cluster::cut(const std::string& from, const std::string& to) {
  state_->strike(workbench::CutLinks{{{state_->place_of(from)}, {state_->place_of(to)}, false}});
}

void Cluster::heal() {
  std::vector<std::uint32_t> all(state_->node_ids().size() + workbench::service_count);
  for (std::uint32_t place = 0; place < all.size(); ++place) all[place] = place;
  state_->strike(workbench::MendLinks{{all, all, false}});
  state_->strike(workbench::StopPartition{});
}

void Cluster::set_link(const Link& link) { state_->set_link(link); }

void Cluster::set_latency(const std::string& from, const std::string& to, Duration latency) {
  require_latency(latency);
  state_->strike(
      workbench::SetLatency{workbench::Links{{state_->number_of(from)}, {state_->number_of(to)}},
                            {workbench::LatencyDistribution::constant, latency}});
}

void Cluster::kill(const std::string& node) {
  state_->strike(workbench::Kill{state_->number_of(node)});
}

void Cluster::restart(const std::string& node) {
  kill(node);
  state_->strike(workbench::Restart{state_->number_of(node)});
}

void Cluster::fault(std::string_view line) { state_->strike(line); }

const Traffic& Cluster::traffic() const { return state_->traffic(); }
void Cluster::observe(std::function<void(const Message&)> observer) {
  state_->observe(std::move(observer));
}
const std::string& Cluster::log(const std::string& node) const { return state_->log(node); }
const maelstrom::Node* Cluster::node(const std::string& id) { return state_->node(id); }
std::uint64_t Cluster::fingerprint() const { return state_->fingerprint(); }

Client::Client(Cluster::State& cluster, std::uint32_t number)
    : cluster_(&cluster), number_(number), id_("c" + std::to_string(number)) {}

Request Client::start(std::string_view node, const maelstrom::json::object& body,
                      Duration timeout) {
  Request started;
  const auto request = started.state_;
  const auto now = [cluster = cluster_] { return cluster->now().time_since_epoch(); };
  request->started = now();
  cluster_->ask(
      number_, node, body, timeout,
      [request, now](const Message& reply) {
        request->ended = now();
        if (reply.type() == "error") {
          request->result.emplace(maelstrom::error_of(reply));
        } else {
          request->result.emplace(reply);
        }
      },
      [request, now, node = std::string(node)] {
        request->ended = now();
        request->result.emplace(
            maelstrom::RpcError(maelstrom::ErrorCode::timeout, "no reply from " + node));
      });
  return started;
}

Message Client::call(std::string_view node, const maelstrom::json::object& body, Duration timeout) {
  const Request request = start(node, body, timeout);
  // The timeout happens at the latest, so this ends.
  cluster_->run_until([&request] { return request.done(); }, timeout);
  return request.result().message();
}

void Client::unexpected(const Message& reply, const std::string& what) {
  throw std::logic_error(what + ", got " + encode_message(reply));
}

}  // namespace bruit::simulation
