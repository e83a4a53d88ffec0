// TestCluster: `rounds` nodes on a simulated network, with a checker of what each node delivers.
//
// The checker shares no code with the protocol. It records a violation unless the deliveries and
// gaps of each origin follow each other without an overlap or a hole.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <queue>
#include <string>
#include <vector>

#include "bruit/core/make_strategy.h"
#include "bruit/core/mix.h"

namespace bruit::core::test_cluster {

using namespace std::chrono_literals;

// The same numbers with every standard library.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(mix(seed + 1)) {}
  std::uint64_t next() { return mix(state_ += 0x9e3779b97f4a7c15); }
  std::uint32_t below(std::uint32_t end) { return static_cast<std::uint32_t>(next() % end); }
  bool percent(std::uint32_t chance) { return below(100) < chance; }
  Duration up_to(Duration max) {
    return Duration(next() % (static_cast<std::uint64_t>(max.count()) + 1));
  }

 private:
  std::uint64_t state_;
};

using Factory =
    std::function<std::unique_ptr<Strategy>(const StrategyOptions&, const Members&, Time)>;

struct Config {
  std::uint32_t count = 3;
  RoundsOptions options{};
  Duration latency = 100ms;
  Duration jitter{};
  std::uint32_t loss_percent = 0;
  std::uint32_t duplicate_percent = 0;
  std::int64_t bytes_per_second = 0;  // of values on each link; 0 is unlimited
  bool has_journals = false;
  std::uint64_t seed = 0;
  Factory factory = make_strategy;
  std::int64_t messages_per_second = 0;  // of one queue that all links share; 0 is unlimited
};

struct Node {
  std::unique_ptr<Strategy> strategy;  // null while the node is down
  Time tick_at = Time::max();
  std::map<Origin, std::uint64_t> next;  // the sequence number that must come next
  std::vector<Gap> gaps;
  std::size_t delivered = 0;
  std::size_t unknown_gaps = 0;
  Duration slowest{};  // from a publication until its delivery here

  // The journal, which is durable at once. Its ages count from `written_at`.
  std::vector<std::pair<Entry, Time>> stored;
  Checkpoint checkpoint;
  Time written_at{};
};

class TestCluster {
 public:
  explicit TestCluster(Config initial)
      : setup(std::move(initial)), nodes(setup.count), dice(setup.seed) {
    for (std::uint32_t node = 0; node < setup.count; ++node) start(node);
  }

  Config setup;
  std::vector<Node> nodes;
  Dice dice;
  Time now{};
  std::function<bool(std::uint32_t from, std::uint32_t to)> is_up = [](auto, auto) { return true; };
  std::function<void(std::uint32_t from, const Send&)> on_send = [](auto, const auto&) {};
  std::vector<std::string> violations;
  std::uint64_t messages = 0;
  std::uint64_t value_bytes = 0;  // in all messages

  Strategy& at(std::uint32_t node) { return *nodes[node].strategy; }
  void isolate(std::uint32_t node) {
    is_up = [node](std::uint32_t from, std::uint32_t to) { return from != node && to != node; };
  }
  void heal() {
    is_up = [](auto, auto) { return true; };
  }
  // It needs `messages_per_second`.
  void stall_queue(Duration duration) { queue_free_at_ = std::max(queue_free_at_, now) + duration; }
  void kill(std::uint32_t node) { nodes[node].strategy.reset(); }

  void start(std::uint32_t node) {
    Node& state = nodes[node];
    StrategyOptions options{.rounds = setup.options, .incarnation = dice.next() >> 16 | 1};
    std::vector<Entry> entries;
    JournalState journal{state.checkpoint, {}};
    if (setup.has_journals) {
      for (const auto& [entry, born] : state.stored) {
        entries.push_back(entry);
        journal.ages.push_back(now - born);
      }
      age(journal.checkpoint, now - state.written_at);
      options.journal = entries;
      options.journal_state = &journal;
    } else {
      state.next.clear();
    }
    state.strategy = setup.factory(options, Members(NodeId{node}, setup.count), now);
    state.tick_at = Time::max();
    carry_out(node);
  }

  PublishResult publish(std::uint32_t node, std::size_t size = 0) {
    std::string bytes = std::to_string(published_at_.size());
    bytes.resize(std::max(size, bytes.size()), ' ');
    published_at_.push_back(now);
    const PublishResult result = at(node).publish(Value(bytes), now, outbox_);
    carry_out(node);
    return result;
  }

  void tick(std::uint32_t node) {
    at(node).tick(now, outbox_);
    carry_out(node);
  }

  void run_for(Duration duration) {
    const Time end = now + duration;
    while (!events_.empty() && events_.top().at <= end) step();
    now = end;
  }

  // Returns how long it took until has_converged(), or `limit` if that did not happen.
  Duration run_until_converged(Duration limit) {
    const Time begin = now;
    for (std::uint64_t checked = changes_ - 1; !events_.empty() && events_.top().at < begin + limit;
         step()) {
      if (std::exchange(checked, changes_) != changes_ && has_converged()) return now - begin;
    }
    now = begin + limit;
    return has_converged() ? Duration::zero() : limit;
  }

  // Whether all running nodes have delivered the same values or reported them in gaps.
  bool has_converged() const {
    const Node* first = nullptr;
    for (const Node& node : nodes) {
      if (node.strategy && first == nullptr) first = &node;
      if (node.strategy && node.next != first->next) return false;
    }
    return true;
  }

  std::size_t gap_count() const {
    std::size_t count = 0;
    for (const Node& node : nodes) count += node.gaps.size() + node.unknown_gaps;
    return count;
  }

 private:
  struct Event {
    Time at;
    std::uint64_t order;
    std::uint32_t from;
    std::uint32_t to;
    std::shared_ptr<const Message> message;  // null for a timer
    bool operator<(const Event& other) const {
      return std::pair(at, order) > std::pair(other.at, other.order);
    }
  };

  static void age(Checkpoint& checkpoint, Duration by) {
    for (Checkpoint::Log& log : checkpoint.logs) log.age += by;
  }

  static std::int64_t bytes_of(const Message& message) {
    std::int64_t bytes = 0;
    const auto add = [&](const std::vector<AgedEntry>& entries) {
      for (const AgedEntry& aged : entries) bytes += std::ssize(aged.entry.value.bytes());
    };
    std::visit(
        [&](const auto& sent) {
          if constexpr (requires { sent.body.entries; }) add(sent.body.entries);
          if constexpr (requires { sent.entries; }) {
            if (sent.entries) add(*sent.entries);
          }
        },
        message);
    return bytes;
  }

  void step() {
    const Event event = events_.top();
    events_.pop();
    now = event.at;
    Node& node = nodes[event.to];
    if (!node.strategy) return;
    if (event.message && is_up(event.from, event.to)) {
      node.strategy->receive(NodeId{event.from}, *event.message, now, outbox_);
      carry_out(event.to);
    } else if (!event.message && node.tick_at == now) {
      node.tick_at = Time::max();
      tick(event.to);
    }
  }

  void write_journal(std::uint32_t index) {
    Node& node = nodes[index];
    const std::size_t own = outbox_.own.size();
    if (own == 0 && outbox_.learned.empty() && !outbox_.checkpoint_due) return;
    for (const Entry& entry : outbox_.own) node.stored.emplace_back(entry, now);
    for (std::size_t i = 0; i < outbox_.learned.size(); ++i) {
      node.stored.emplace_back(outbox_.learned[i], now - outbox_.learned_ages[i]);
    }
    outbox_.own.clear();
    outbox_.learned.clear();
    node.checkpoint = node.strategy->begin_checkpoint(now);
    node.written_at = now;
    std::erase_if(node.stored, [&](const auto& stored) {
      const auto log =
          std::ranges::find(node.checkpoint.logs, stored.first.origin, &Checkpoint::Log::origin);
      return log != node.checkpoint.logs.end() && stored.first.sequence < log->first;
    });
    node.strategy->confirm_checkpoint();
    if (own > 0) node.strategy->confirm(own, now, outbox_);
  }

  void check(std::uint32_t index, const Origin& origin, std::uint64_t first, std::uint64_t end) {
    std::uint64_t& next = nodes[index].next[origin];
    if (first != next) {
      violations.push_back("n" + std::to_string(index) + " got " + std::to_string(first) + " of n" +
                           std::to_string(origin.node.index) + " instead of " +
                           std::to_string(next));
    }
    next = end;
    ++changes_;
  }

  void check_deliveries(std::uint32_t index) {
    Node& node = nodes[index];
    auto gap = outbox_.gaps.begin();
    for (std::size_t i = 0; i <= outbox_.delivered.size(); ++i) {
      for (; gap != outbox_.gaps.end() && gap->position == i; ++gap) {
        if (!gap->has_known_size()) {
          ++node.unknown_gaps;
          continue;
        }
        node.gaps.push_back(*gap);
        check(index, gap->origin, gap->first, gap->end);
      }
      if (i == outbox_.delivered.size()) break;
      const Entry& entry = outbox_.delivered[i];
      check(index, entry.origin, entry.sequence, entry.sequence + 1);
      ++node.delivered;
      const std::size_t number = std::stoul(std::string(entry.value.bytes().substr(0, 12)));
      node.slowest = std::max(node.slowest, now - published_at_.at(number));
    }
  }

  void transmit(std::uint32_t from, const Send& send) {
    on_send(from, send);
    ++messages;
    const std::int64_t bytes = bytes_of(send.message);
    value_bytes += static_cast<std::uint64_t>(bytes);
    if (!is_up(from, send.to.index) || dice.percent(setup.loss_percent)) return;
    Time leaves = now;
    if (setup.messages_per_second > 0) {
      leaves = queue_free_at_ =
          std::max(queue_free_at_, now) + Duration(1s) / setup.messages_per_second;
    }
    if (setup.bytes_per_second > 0) {
      Time& free_at = link_free_at_[{from, send.to.index}];
      leaves = free_at = std::max(free_at, leaves) + Duration(1s) * bytes / setup.bytes_per_second;
    }
    const auto message = std::make_shared<const Message>(send.message);
    for (int copies = dice.percent(setup.duplicate_percent) ? 2 : 1; copies > 0; --copies) {
      events_.push({leaves + setup.latency + dice.up_to(setup.jitter), ++order_, from,
                    send.to.index, message});
    }
  }

  void carry_out(std::uint32_t index) {
    Node& node = nodes[index];
    if (setup.has_journals) write_journal(index);
    check_deliveries(index);
    for (const Send& send : outbox_.sends) transmit(index, send);
    outbox_.clear();
    const Time wanted = std::max(node.strategy->next_tick().value_or(Time::max()), now);
    if (wanted >= node.tick_at) return;
    node.tick_at = wanted;
    events_.push({wanted, ++order_, index, index, nullptr});
  }

  std::priority_queue<Event> events_;
  std::uint64_t order_ = 0;
  std::uint64_t changes_ = 0;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Time> link_free_at_;
  Time queue_free_at_{};
  std::vector<Time> published_at_;
  Outbox outbox_;
};

}  // namespace bruit::core::test_cluster
