// What `rounds` costs a processor on the load of challenge 3e: 25 nodes, 100 ms between them, 100
// client operations a second for 20 s, half of them broadcasts.
//
// Each iteration is such a run with nodes that have just started. `operation` is the time in all
// strategies together (publish, receive, tick, next_tick) divided by the client operations of the
// whole cluster; a read costs a strategy nothing. `longest_call` is the longest that a node was
// busy at once, averaged over runs. Both in seconds.
//
// `bytes_on_3d` is how long messages are on the load of 3d with values of 16 letters: bytes in both
// forms for each value, without the headers of any network.
//
// `million_values` gives the longest call, in seconds, while three nodes fill their logs with a
// million values, and while one of them then restarts and fetches them all. Its argument is
// RoundsOptions::equal_values_are_one.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <queue>
#include <string>
#include <utility>
#include <vector>

#include "bruit/broadcast_node/broadcast_codec.h"
#include "bruit/core.h"

namespace {

using namespace bruit::core;
using namespace std::chrono_literals;
using Stopwatch = std::chrono::steady_clock;

constexpr std::uint32_t node_count = 25;
constexpr int operations = 2000;  // 20 s of 100 a second
constexpr Duration latency = 100ms;

class Cluster {
 public:
  explicit Cluster(const Budget& budget = {.worst = 2s, .median = 1s},
                   std::uint32_t count = node_count, bool equal_values_are_one = true)
      : nodes_(count), ticks_(count) {
    options_.kind = StrategyKind::rounds;
    options_.rounds.budget = budget;
    options_.rounds.equal_values_are_one = equal_values_are_one;
    for (std::uint32_t index = 0; index < count; ++index) start(index);
  }

  void start(std::uint32_t node) {
    options_.incarnation = (std::uint64_t{1} << 41) + 0x9e3779b9 * starts_++;
    const Members members(NodeId{node}, static_cast<std::uint32_t>(nodes_.size()));
    nodes_[node] = make_strategy(options_, members, now_);
    ticks_[node] = nodes_[node]->next_tick();
  }

  std::size_t entries_of(std::uint32_t node) const {
    return nodes_[node]->status(now_).retained_entries;
  }

  void publish(std::uint32_t node, const std::string& text) {
    call(node, [&](Strategy& strategy) { strategy.publish(Value(text), now_, outbox_); });
  }

  void run_until(Time end) {
    for (;;) {
      Time next = Time::max();
      std::uint32_t ticking = 0;
      for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
        if (ticks_[node] && *ticks_[node] < next) {
          next = *ticks_[node];
          ticking = node;
        }
      }
      const bool is_arrival = !wire_.empty() && wire_.front().at <= next;
      if (is_arrival) next = wire_.front().at;
      if (next > end) break;
      now_ = std::max(now_, next);
      if (!is_arrival) {
        call(ticking, [&](Strategy& strategy) { strategy.tick(now_, outbox_); });
        continue;
      }
      const Arrival arrival = std::move(wire_.front());
      wire_.pop();
      call(arrival.send.to.index, [&](Strategy& strategy) {
        strategy.receive(NodeId{arrival.from}, arrival.send.message, now_, outbox_);
      });
    }
    now_ = end;
  }

  Duration busy{};     // all strategies
  Duration longest{};  // one call
  std::uint64_t messages = 0;
  std::function<void(std::uint32_t from, const Send&)> watch;  // not timed

 private:
  struct Arrival {
    Time at;
    std::uint32_t from;
    Send send;
  };

  template <typename Call>
  void call(std::uint32_t node, Call what) {
    const auto begin = Stopwatch::now();
    what(*nodes_[node]);
    ticks_[node] = nodes_[node]->next_tick();
    const Duration took = Stopwatch::now() - begin;
    busy += took;
    longest = std::max(longest, took);
    if (watch) {
      for (const Send& send : outbox_.sends) watch(node, send);
    }
    // All links are equally long, so messages arrive in the order in which they leave.
    for (Send& send : outbox_.sends) wire_.push({now_ + latency, node, std::move(send)});
    messages += outbox_.sends.size();
    outbox_.clear();
  }

  StrategyOptions options_;
  std::uint64_t starts_ = 0;
  std::vector<std::unique_ptr<Strategy>> nodes_;
  std::vector<std::optional<Time>> ticks_;
  std::queue<Arrival> wire_;
  Outbox outbox_;
  Time now_{};
};

void rounds_on_3e(benchmark::State& state) {
  double busy = 0;
  double longest = 0;
  double messages = 0;
  for (auto _ : state) {
    Cluster cluster;
    Time now{};
    for (int operation = 0; operation < operations; ++operation) {
      now += 10ms;
      cluster.run_until(now);
      if (operation % 2 != 0) continue;  // a read
      const auto node = static_cast<std::uint32_t>(std::uint64_t{2654435761} *
                                                   static_cast<std::uint64_t>(operation) % 4093);
      cluster.publish(node % node_count, std::to_string(operation));
    }
    cluster.run_until(now + 5s);
    const double seconds = std::chrono::duration<double>(cluster.busy).count();
    state.SetIterationTime(seconds);
    busy += seconds;
    longest += std::chrono::duration<double>(cluster.longest).count();
    messages += static_cast<double>(cluster.messages);
  }
  const auto runs = static_cast<double>(state.iterations());
  state.counters["operation"] = busy / runs / operations;
  state.counters["longest_call"] = longest / runs;
  state.counters["messages_operation"] = messages / runs / operations;
}

BENCHMARK(rounds_on_3e)->UseManualTime()->Unit(benchmark::kMillisecond);

void bytes_on_3d(benchmark::State& state) {
  std::vector<std::string> names;
  for (std::uint32_t node = 0; node < node_count; ++node) names.push_back(std::to_string(node));
  std::size_t json = 0;
  std::size_t binary = 0;
  constexpr int values = 1000;
  for (auto _ : state) {
    Cluster cluster({.worst = 600ms, .median = 400ms});
    cluster.watch = [&](std::uint32_t from, const Send& send) {
      std::string text = "{}";
      bruit::maelstrom::append_broadcast_members(send.message, text);
      json += text.size();
      BinaryCodec(Members(NodeId{from}, node_count), names).encode(send.to, send.message, text);
      binary += text.size();
    };
    for (int value = 0; value < values; ++value) {
      cluster.run_until(Time(20ms * value));
      const std::string number = std::to_string(1'000'000 + value);
      cluster.publish(static_cast<std::uint32_t>(value * 7919 % 4093) % node_count,
                      "\"letters" + number + "\"");
    }
    cluster.run_until(Time(30s));
  }
  const auto all = static_cast<double>(state.iterations()) * values;
  state.counters["json"] = static_cast<double>(json) / all;
  state.counters["binary"] = static_cast<double>(binary) / all;
}

BENCHMARK(bytes_on_3d)->Iterations(1)->Unit(benchmark::kMillisecond);

void million_values(benchmark::State& state) {
  constexpr std::uint32_t values = 1'000'000;
  for (auto _ : state) {
    Cluster cluster({.worst = 600ms, .median = 400ms}, 3, state.range(0) != 0);
    const auto take_longest = [&] {
      return std::chrono::duration<double>(std::exchange(cluster.longest, {})).count();
    };
    for (std::uint32_t value = 0; value < values; ++value) {
      cluster.run_until(Time(100us * value));
      cluster.publish(value % 3, std::to_string(value));
    }
    cluster.run_until(Time(5min));
    state.counters["filling"] = take_longest();
    cluster.start(2);
    cluster.run_until(Time(10min));
    state.counters["catching_up"] = take_longest();
    if (cluster.entries_of(2) != values) state.SkipWithError("the restarted node lacks values");
  }
}

BENCHMARK(million_values)->Arg(0)->Arg(1)->Iterations(1)->Unit(benchmark::kMillisecond);

}  // namespace

BENCHMARK_MAIN();
