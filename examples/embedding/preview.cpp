// Embeds bruit::core in a small simulation: 25 nodes of `rounds` take the load of challenge 3d.
//
//     preview [SECONDS]     SECONDS cuts one node off from the others until that time
//
// Like the challenge, it counts the latency of a value until the last read that misses it.
//
// The exit status is 1 if a value does not reach every node. ./run shows this as its first result,
// because it needs only a part of the core. docs/library/embedding.md explains the interface.
#include <algorithm>
#include <array>
#include <bitset>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <deque>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/make_strategy.h"

namespace {

using namespace bruit::core;
using namespace std::chrono_literals;

constexpr std::uint32_t node_count = 25;
constexpr Duration link_latency = 100ms;
// The challenge has 100 operations per second for 20 s, each on a random node. Half are reads.
constexpr std::uint32_t operation_count = 2000;
constexpr std::uint32_t value_count = operation_count / 2;
constexpr std::uint32_t interval_ms_max = 20;
constexpr Duration recovery = 10s;
constexpr Duration clock_step = 1ms;
constexpr NodeId cut_node{node_count - 1};

// What became of one value.
struct Spread {
  Time published;
  Duration latency{};  // until the latest read that has missed it
  std::bitset<node_count> holders{};
};

// The core has no clock and no socket. This class supplies both: it passes each event to a node's
// strategy, and then carries out what the strategy has put into the outbox.
class Cluster {
 public:
  explicit Cluster(Time cut_until) : cut_until_(cut_until) {
    for (std::uint32_t i = 0; i < node_count; ++i) {
      // The default options are `rounds` with the latency budget of 3d.
      nodes_.push_back(make_strategy({.incarnation = 1}, Members(NodeId{i}, node_count), now_));
    }
  }

  // As on Maelstrom's network, a request waits behind a message that is on its way to the node.
  void request(NodeId node, bool is_read) {
    waiting_[node.index].push_back({.invoked = now_, .is_read = is_read});
    const auto delays = [node](const InFlight& message) { return message.send.to == node; };
    if (std::ranges::none_of(network_, delays)) serve_requests(node);
  }

  void run_for(Duration duration) {
    for (const Time end = now_ + duration; now_ < end; now_ += clock_step) {
      receive_messages();
      fire_timers();
    }
  }

  const std::vector<Spread>& spreads() const { return spreads_; }
  std::size_t messages_sent() const { return messages_sent_; }

 private:
  struct InFlight {
    Time arrival;
    NodeId from;
    Send send;
  };

  struct Request {
    Time invoked;
    bool is_read;
  };

  void serve_requests(NodeId node) {
    for (const Request& request : std::exchange(waiting_[node.index], {})) {
      request.is_read ? read(node, request.invoked) : publish(node);
    }
  }

  // A value is its own index in spreads().
  void publish(NodeId node) {
    const Value value(std::to_string(spreads_.size()));
    spreads_.push_back({.published = now_});
    nodes_[node.index]->publish(value, now_, outbox_);
    empty_outbox(node);
  }

  void read(NodeId node, Time invoked) {
    for (Spread& spread : spreads_) {
      if (spread.holders[node.index]) continue;
      spread.latency = std::max(spread.latency, invoked - spread.published);
    }
  }

  void receive_messages() {
    while (!network_.empty() && network_.front().arrival <= now_) {
      const auto [arrival, from, send] = std::move(network_.front());
      network_.pop_front();
      const bool is_lost = arrival < cut_until_ && (from == cut_node || send.to == cut_node);
      if (!is_lost) nodes_[send.to.index]->receive(from, send.message, now_, outbox_);
      empty_outbox(send.to);
      serve_requests(send.to);
    }
  }

  void fire_timers() {
    for (std::uint32_t i = 0; i < node_count; ++i) {
      if (nodes_[i]->next_tick().value_or(Time::max()) > now_) continue;
      nodes_[i]->tick(now_, outbox_);
      empty_outbox(NodeId{i});
    }
  }

  void empty_outbox(NodeId node) {
    for (Send& send : outbox_.sends) {
      network_.push_back({now_ + link_latency, node, std::move(send)});
    }
    for (const Entry& entry : outbox_.delivered) {
      spreads_.at(std::stoul(std::string(entry.value.bytes()))).holders.set(node.index);
    }
    messages_sent_ += outbox_.sends.size();
    outbox_.clear();
  }

  Time now_;
  Time cut_until_;
  std::vector<std::unique_ptr<Strategy>> nodes_;
  Outbox outbox_;
  std::deque<InFlight> network_;  // ordered by arrival, because all links have the same latency
  std::array<std::vector<Request>, node_count> waiting_;
  std::vector<Spread> spreads_;
  std::size_t messages_sent_ = 0;
};

// Prints the results, and returns whether every node has delivered every value.
bool report(const Cluster& cluster) {
  std::vector<long> latencies;
  std::uint32_t lost = 0;
  for (const Spread& spread : cluster.spreads()) {
    latencies.push_back(static_cast<long>(spread.latency / 1ms));
    if (!spread.holders.all()) ++lost;
  }
  std::sort(latencies.begin(), latencies.end());
  std::printf(
      "Simulated preview of challenge 3d: the solution rounds, with %u nodes in one process\n",
      node_count);
  std::printf("  lost values:             %u of %u\n", lost, value_count);
  std::printf("  messages per operation:  %.2f (limit 30)\n",
              static_cast<double>(cluster.messages_sent()) / operation_count);
  std::printf("  median stable latency:   %ld ms (limit 400)\n", latencies[latencies.size() / 2]);
  std::printf("  maximum stable latency:  %ld ms (limit 600)\n", latencies.back());
  return lost == 0;
}

std::optional<Duration> parse_seconds(std::string_view text) {
  std::uint16_t seconds = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return std::chrono::seconds(seconds);
}

}  // namespace

int main(int argc, char** argv) {
  const std::optional<Duration> cut = parse_seconds(argc > 1 ? argv[1] : "0");
  if (!cut || argc > 2) {
    std::fputs("Usage: preview [SECONDS]\nSECONDS cuts one node off until that time.\n", stderr);
    return 254;
  }
  Cluster cluster{Time(*cut)};
  std::minstd_rand random(1);
  const auto below = [&](std::uint32_t limit) {
    return static_cast<std::uint32_t>(random() % limit);
  };
  for (std::uint32_t i = 0; i < operation_count; ++i) {
    const NodeId node{below(node_count)};
    cluster.request(node, /*is_read=*/i % 2 == 1);
    cluster.run_for(below(interval_ms_max + 1) * 1ms);
  }
  cluster.run_for(recovery);
  return report(cluster) ? 0 : 1;
}
