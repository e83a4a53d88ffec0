#include "bruit/serve/live_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <limits>
#include <map>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/figures.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/core/duration.h"
#include "bruit/core/make_strategy.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/faults/fault_state.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::serve {
namespace {

namespace json = boost::json;
using namespace workbench;

std::int64_t microseconds_of(Duration duration) {
  return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}
std::int64_t microseconds_of(Time time) { return microseconds_of(time - Time{}); }

struct Kind {
  std::string_view name;
  std::size_t values = 0;
};

Kind kind_of(const core::Message& message) {
  const auto count = [](const auto& list) { return list ? list->size() : 0; };
  struct Tell {
    decltype(count)& size;
    Kind operator()(const core::Rumor&) const { return {"rumor", 1}; }
    Kind operator()(const core::Batch& batch) const { return {"batch", size(batch.values)}; }
    Kind operator()(const core::Ack&) const { return {"ack"}; }
    Kind operator()(const core::rounds::Gather& gather) const {
      return {"gather", size(gather.entries)};
    }
    Kind operator()(const core::rounds::Scatter& scatter) const {
      return {"scatter", size(scatter.entries)};
    }
    Kind operator()(const core::rounds::Push& push) const { return {"push", size(push.entries)}; }
    Kind operator()(const core::rounds::Exchange& exchange) const {
      return {"exchange", exchange.body.entries.size()};
    }
    Kind operator()(const core::roster::Update&) const { return {"roster"}; }
    Kind operator()(const core::keys::Updates&) const { return {"keys"}; }
    Kind operator()(const core::keys::Probe&) const { return {"keys"}; }
    Kind operator()(const core::keys::Receipt&) const { return {"keys"}; }
    Kind operator()(const core::keys::Fetch&) const { return {"keys"}; }
    Kind operator()(const core::keys::Page&) const { return {"keys"}; }
  };
  return std::visit(Tell{count}, message);
}

// [source][destination]. To ask each link whether any of many stalls concerns it would take longer
// than the run.
std::vector<std::vector<bool>> stalled_links(const Conditions& conditions, std::uint32_t count) {
  std::vector<std::vector<bool>> stalled(count, std::vector<bool>(count));
  for (const Conditions::Stall& stall : conditions.stalls) {
    if (!stall.fault.links) return std::vector(count, std::vector<bool>(count, true));
    for_each_link(*stall.fault.links,
                  [&](std::uint32_t from, std::uint32_t to) { stalled[from][to] = true; });
  }
  return stalled;
}

// Which links are cut or stalled, and which nodes dead or frozen.
void write_state(const FaultState& state, json::object& out) {
  const Conditions& conditions = state.conditions();
  json::array cut;
  json::array stalled;
  json::array dead;
  json::array frozen;
  const auto count = static_cast<std::uint32_t>(state.nodes().size());
  const auto is_stalled = stalled_links(conditions, count);
  for (std::uint32_t from = 0; from < count; ++from) {
    for (std::uint32_t to = 0; to < count; ++to) {
      if (conditions.cuts.contains(from, to)) cut.push_back({from, to});
      if (from != to && is_stalled[from][to]) stalled.push_back({from, to});
    }
    if (state.nodes()[from].dead) dead.push_back(from);
    if (state.nodes()[from].frozen) frozen.push_back(from);
  }
  out["cut"] = std::move(cut);
  out["stalled"] = std::move(stalled);
  out["dead"] = std::move(dead);
  out["frozen"] = std::move(frozen);
}

class Recorder final : public EventLog {
 public:
  explicit Recorder(const TestOptions& test) : test_(test), state_(test) {}

  void on_start(const ElementTable& elements) override { elements_ = &elements; }

  void on_sent(const Packet& packet) override {
    end_ = std::max(end_, microseconds_of(packet.sent_at));
    if (!packet.between_servers()) return;
    const auto* message = std::get_if<core::Message>(&packet.payload);
    if (message == nullptr) return;
    if (++messages_ > live_messages_max) {
      // Nobody waits for the rest of the run.
      throw LiveRequestError(
          fmt::format("more than {} messages; choose a lower rate, a shorter load or fewer nodes",
                      live_messages_max));
    }
    if (sent_.size() == film_messages_max) {
      film_end_ = std::min(film_end_, microseconds_of(packet.sent_at));
      return;
    }
    place_[packet.id] = sent_.size();
    const Kind kind = kind_of(*message);
    const auto [type, is_new] = types_.try_emplace(kind.name, types_.size());
    if (is_new) type_names_.push_back(kind.name);
    sent_.push_back(microseconds_of(packet.sent_at));
    ended_.push_back(-1);
    from_.push_back(packet.source.index());
    to_.push_back(packet.destination.index());
    type_.push_back(type->second);
    carried_.push_back(kind.values);
    lost_.push_back(0);
  }
  void on_received(const Packet& packet, Time now) override { end(packet, now, false); }
  void on_lost(const Packet& packet, Time now) override { end(packet, now, true); }

  void on_visible(std::uint32_t node, ElementId element, Time now) override {
    visible_at_.push_back(microseconds_of(now));
    visible_node_.push_back(node);
    visible_value_.push_back(element);
  }
  void on_operation(const Op& op, Time now) override {
    end_ = std::max(end_, microseconds_of(now));
    const auto* element = std::get_if<ElementId>(&op.value);
    if (op.type != OpType::invoke || element == nullptr || op.process.is_nemesis()) return;
    if (*element >= values_.size()) values_.resize(*element + 1);
    values_[*element] = {.text = elements_->text(*element),
                         .node = cluster_of(test_.load).node_of(op.process),
                         .at = microseconds_of(now)};
  }
  void on_fault(const Fault& fault, Time now) override {
    if (const auto* kill = std::get_if<Kill>(&fault)) {
      crash_at_.push_back(microseconds_of(now));
      crash_node_.push_back(kill->node);
    }
    state_.apply(fault, now);
    add_fault(to_text(fault, test_.load.nodes), now);
  }
  void on_stall_over(const StallLinks& stall, Time now) override {
    state_.end_stall(now);
    add_fault(to_text(Fault(stall), test_.load.nodes) + " ended", now);
  }
  void on_faults_over(Time now) override {
    state_.end_all();
    add_fault("all faults ended", now);
  }

  json::object write() {
    json::object out;
    out["nodes"] = json::array(test_.load.nodes.begin(), test_.load.nodes.end());
    out["load_us"] = microseconds_of(test_.load.time_limit);
    out["end_us"] = end_;
    out["film_us"] = std::min(end_, film_end_);
    out["messages"] = {{"sent", numbers(sent_)}, {"ended", numbers(ended_)},
                       {"from", numbers(from_)}, {"to", numbers(to_)},
                       {"type", numbers(type_)}, {"values", numbers(carried_)},
                       {"lost", numbers(lost_)}};
    out["types"] = json::array(type_names_.begin(), type_names_.end());
    json::array values;
    for (const auto& value : values_) {
      values.push_back(json::object{{"text", value.text}, {"node", value.node}, {"at", value.at}});
    }
    out["values"] = std::move(values);
    out["visible"] = {{"at", numbers(visible_at_)},
                      {"node", numbers(visible_node_)},
                      {"value", numbers(visible_value_)}};
    out["crashes"] = {{"at", numbers(crash_at_)}, {"node", numbers(crash_node_)}};
    out["faults"] = std::move(faults_);
    return out;
  }

 private:
  template <typename Number>
  static json::array numbers(const std::vector<Number>& list) {
    return json::array(list.begin(), list.end());
  }
  void end(const Packet& packet, Time now, bool lost) {
    end_ = std::max(end_, microseconds_of(now));
    const auto place = place_.find(packet.id);
    if (place == place_.end() || ended_[place->second] >= 0) return;  // of two copies the first
    ended_[place->second] = microseconds_of(now);
    lost_[place->second] = lost ? 1 : 0;
  }
  void add_fault(std::string text, Time now) {
    json::object fault{{"at", microseconds_of(now)}, {"text", std::move(text)}};
    write_state(state_, fault);
    broken_links_ += fault["cut"].get_array().size() + fault["stalled"].get_array().size();
    if (broken_links_ > live_broken_links_max) {
      throw LiveRequestError(
          "the faults break too many links to display; use fewer faults or fewer nodes");
    }
    faults_.push_back(std::move(fault));
  }

  const TestOptions& test_;
  const ElementTable* elements_ = nullptr;
  FaultState state_;
  std::int64_t end_ = 0;
  std::int64_t film_end_ = std::numeric_limits<std::int64_t>::max();
  std::size_t messages_ = 0;
  std::size_t broken_links_ = 0;                          // of all faults together
  std::unordered_map<std::uint64_t, std::size_t> place_;  // of a message, by its id
  std::vector<std::int64_t> sent_;
  std::vector<std::int64_t> ended_;
  std::vector<std::uint32_t> from_;
  std::vector<std::uint32_t> to_;
  std::vector<std::size_t> type_;
  std::vector<std::size_t> carried_;
  std::vector<int> lost_;
  std::map<std::string_view, std::size_t> types_;
  std::vector<std::string_view> type_names_;
  std::vector<std::int64_t> visible_at_;
  std::vector<std::uint32_t> visible_node_;
  std::vector<ElementId> visible_value_;
  std::vector<std::int64_t> crash_at_;
  std::vector<std::uint32_t> crash_node_;
  struct Value {
    std::string text;
    std::uint32_t node = 0;  // where it was broadcast
    std::int64_t at = 0;
  };
  std::vector<Value> values_;  // by element
  json::array faults_;
};

json::object figures_of(const SimulationResult& result) {
  json::object figures{{"operations", result.operations},
                       {"broadcasts", result.broadcasts},
                       {"lost", result.lost},
                       {"died", result.invariants.died},
                       {"passed", result.passed()},
                       {"outcome", to_string(result.outcome())},
                       {"why", describe_failure(result)},
                       {"seed", result.seed},
                       {"trace_hash", fmt::format("{:016x}", result.trace_hash)}};
  const auto messages = static_cast<double>(result.net.servers.msg_count);
  if (result.operations > 0) {
    figures["msgs_per_op"] = messages / static_cast<double>(result.operations);
  }
  if (result.propagation) {
    figures["propagation_median_ms"] = workbench::milliseconds_of((*result.propagation)[0]);
    figures["propagation_worst_ms"] = workbench::milliseconds_of((*result.propagation)[3]);
  }
  if (result.stable) {
    figures["stable_median_ms"] = workbench::milliseconds_of((*result.stable)[0]);
    figures["stable_worst_ms"] = workbench::milliseconds_of((*result.stable)[3]);
  }
  json::array violations;
  for (const auto& violation : result.invariants.told) {
    violations.push_back(workbench::describe(violation).c_str());
  }
  figures["violations"] = std::move(violations);
  if (result.early_end) figures["early_end"] = result.early_end->reason;
  return figures;
}

// It has no flag that `bruit sim` would refuse or note as being without effect.
std::string sim_command_of(const SimulationOptions& options, std::string_view schedule) {
  using core::format_duration;
  const TestOptions& test = options.test;
  const core::StrategyOptions& strategy = options.strategy;
  std::string text = fmt::format("bruit sim --strategy {}", core::to_string(strategy.kind));
  if (strategy.kind == core::StrategyKind::rounds) {
    text += fmt::format(" --max-latency {} --median-latency {}",
                        format_duration(strategy.rounds.budget.worst),
                        format_duration(strategy.rounds.budget.median));
  } else if (strategy.kind == core::StrategyKind::batched_tree) {
    text += " --flush-interval " + format_duration(strategy.flush_interval);
  }
  text += fmt::format(" --node-count {} --time-limit {}", test.load.nodes.size(),
                      format_duration(test.load.time_limit));
  if (!test.faults.scenario->operations) text += fmt::format(" --rate {}", test.load.rate);
  return text + fmt::format(
                    " --latency {} --latency-dist {} --network {} --seed {} "
                    "--schedule - <<'END'\n{}END\n",
                    format_duration(test.environment.latency),
                    to_string(test.environment.latency_distribution),
                    to_string(test.environment.network), test.seed, schedule);
}

}  // namespace

std::string run_live(const LiveRequest& options) {
  Recorder recorder(options.test);
  const SimulationResult result = simulate(options, &recorder);
  json::object out = recorder.write();
  const std::string schedule = to_text(*options.test.faults.scenario, options.test.load.nodes);
  out["schedule"] = schedule;
  out["omitted_faults"] = json::array(options.omitted_faults.begin(), options.omitted_faults.end());
  out["command"] = sim_command_of(options, schedule);
  out["figures"] = figures_of(result);
  return json::serialize(out);
}

}  // namespace bruit::serve
