// SimulatedHost: a host whose nodes live in this process and in virtual time, and what can befall
// such a node, whatever it is made of: it starts late, dies, freezes for a while, and has a clock
// of its own.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "bruit/basics/node_statistics.h"
#include "bruit/basics/random.h"
#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/node_clock.h"

namespace bruit::workbench {

class SimulatedHost : public Host {
 public:
  // How long after its `init` the node starts. To be called before that.
  virtual void delay_start(std::uint32_t node, Duration delay) = 0;
  // Whether the nodes tell which values they show to clients (HostContext::visible). Else only what
  // clients read says so.
  virtual bool tells_what_is_visible() const = 0;
  // Every node gets a journal, on a disk that takes so long for a sync. To be called before `init`.
  // Throws std::logic_error if the nodes are no strategies that have one.
  virtual void add_journals(Duration /*sync*/) {
    throw std::logic_error("these nodes have no journals that could be simulated");
  }
  // What the nodes counted, as far as they do.
  virtual NodeStatistics statistics() const = 0;
};

// The part of a node that its host keeps, apart from what the node itself is. Every message touches
// one, and a large cluster's have long left the processor's caches: so it is small.
class SimulatedNode {
 public:
  NodeClock clock;

  void delay_start(Duration delay) { put_aside().start_delay = delay; }

  // Whether the packet has to wait, since the node is frozen or starts later; if so it is taken.
  bool postpone(std::uint32_t node, Packet& packet, HostContext& context, Time now) {
    return aside_ != nullptr && postpone_aside(node, packet, context, now);
  }

  // A requested tick has come. What has waited for the node's start if that is now: its `init`, and
  // what others have sent since.
  std::vector<Packet> take_start() {
    if (aside_ == nullptr || !std::exchange(aside_->starting, false)) return {};
    return paused() ? std::vector<Packet>() : resume();
  }
  // Whether the tick is one for its timers: it may be replaced by an earlier one, or the node be
  // frozen.
  bool is_due(Time now) {
    if (now < armed_) return false;
    armed_ = Time::max();
    return !paused();
  }

  // Its timers want a tick when its clock shows this. Timers mostly move away from now: only an
  // earlier one is requested at once, a later one is found when the requested tick comes.
  void arm(std::uint32_t node, std::optional<Time> shown, HostContext& context, Time now) {
    if (!shown) return;
    const Time when = std::max(now, clock.when_shown(*shown));
    if (when >= armed_) return;
    armed_ = when;
    context.request_tick(node, when);
  }

  bool paused() const { return aside_ != nullptr && aside_->paused; }
  void pause() { put_aside().paused = true; }
  // What arrived while it was frozen, in the order of arrival.
  std::vector<Packet> resume() {
    const auto aside = std::exchange(aside_, nullptr);
    return aside == nullptr ? std::vector<Packet>() : std::move(aside->backlog);
  }
  // What waits for it is gone. A tick that was requested comes all the same.
  void die() { aside_.reset(); }

  // The tick that is requested may come too early then, which is harmless, or too late: so arm() is
  // to be called again.
  void set_clock_rate(std::int64_t parts_per_million, Time now) {
    clock.set_rate(parts_per_million, now);
    armed_ = Time::max();
  }

 private:
  // What a node has only at its start and while it is frozen.
  struct Aside {
    bool paused = false;
    std::vector<Packet> backlog;  // while it is paused or starting
    Duration start_delay{};
    bool starting = false;  // its `init` has come, and the delay is not over
  };

  Aside& put_aside() {
    if (aside_ == nullptr) aside_ = std::make_unique<Aside>();
    return *aside_;
  }
  bool postpone_aside(std::uint32_t node, Packet& packet, HostContext& context, Time now);

  Time armed_ = Time::max();      // the earliest tick that was requested and has not come
  std::unique_ptr<Aside> aside_;  // null if there is nothing in it
};

// Clocks that begin at an offset drawn for each node, so that none can come to rely on a common
// one; and starts within `start_spread`. `nodes` are SimulatedNodes, or have one as their base.
template <typename Nodes>
void scatter(Nodes& nodes, std::uint64_t seed, Duration start_spread) {
  constexpr std::uint64_t clock_stream = 5;
  constexpr std::uint64_t start_stream = 6;
  const auto below = [](Random& random, Duration limit) {
    return Duration(
        static_cast<Duration::rep>(random.below(static_cast<std::uint64_t>(limit.count()))));
  };
  Random clocks(seed, clock_stream);
  for (auto& node : nodes) node.clock = NodeClock(below(clocks, std::chrono::hours(1)));
  if (start_spread <= Duration::zero()) return;
  Random starts(seed, start_stream);
  for (auto& node : nodes) node.delay_start(below(starts, start_spread));
}

// Reports the deliveries and gaps of `outbox` in their order, and calls show(element) for each
// value.
template <typename Show>
void report_deliveries(std::uint32_t node, const core::Outbox& outbox, HostContext& context,
                       Time now, Show show) {
  auto gap = outbox.gaps.begin();
  for (std::size_t i = 0; i < outbox.delivered.size(); ++i) {
    for (; gap != outbox.gaps.end() && gap->position <= i; ++gap) context.gap(node, *gap, now);
    const core::Entry& entry = outbox.delivered[i];
    const ElementId element = context.visible(node, entry.value.bytes(), now);
    if (entry.origin.incarnation != core::unknown_incarnation) {
      context.entry(node, element, entry, false, now);
    }
    show(element);
  }
  for (; gap != outbox.gaps.end(); ++gap) context.gap(node, *gap, now);
}

// Names lives: another one at each start, in no order, so that no node can come to rely on one. As
// real nodes draw them: above zero, and exact in any program that reads numbers as doubles.
class Incarnations {
 public:
  explicit Incarnations(std::uint64_t seed) : random_(seed, incarnation_stream) {}
  std::uint64_t next() { return 1 + random_.below(most); }

 private:
  static constexpr std::uint64_t incarnation_stream = 8;
  static constexpr std::uint64_t most = (std::uint64_t{1} << 53) - 1;
  Random random_;
};

}  // namespace bruit::workbench
