#include "bruit/simulator/broadcast_programs.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "bruit/node/broadcast_node.h"

namespace bruit::workbench {

class BroadcastPrograms::Watched final : public core::Strategy {
 public:
  Watched(std::unique_ptr<core::Strategy> inner, std::uint32_t node, BroadcastPrograms& programs,
          LibraryHost& host)
      : inner_(std::move(inner)), node_(node), programs_(programs), host_(host) {
    programs_.watches_[node_].strategy = inner_.get();
    host_.report_start(node_);
  }
  ~Watched() override {
    add(programs_.former_, inner_->counters());
    programs_.watches_[node_].strategy = nullptr;
  }
  Watched(const Watched&) = delete;
  Watched& operator=(const Watched&) = delete;

  core::PublishResult publish(core::Value value, Time now, core::Outbox& outbox) override {
    const core::PublishResult result = inner_->publish(std::move(value), now, outbox);
    look(outbox, now);
    return result;
  }
  void receive(core::NodeId from, const core::Message& message, Time now,
               core::Outbox& outbox) override {
    inner_->receive(from, message, now, outbox);
    look(outbox, now);
  }
  void tick(Time now, core::Outbox& outbox) override {
    inner_->tick(now, outbox);
    look(outbox, now);
  }
  void confirm(std::size_t count, Time now, core::Outbox& outbox) override {
    inner_->confirm(count, now, outbox);
    look(outbox, now);
  }
  void withdraw() override { inner_->withdraw(); }
  std::size_t unreplicated_bytes() const override { return inner_->unreplicated_bytes(); }
  core::Status status(Time now) const override { return inner_->status(now); }
  std::optional<Time> next_tick() const override { return inner_->next_tick(); }
  std::size_t pending() const override { return inner_->pending(); }
  bool budget_met() const override { return inner_->budget_met(); }
  const core::Counters& counters() const override { return inner_->counters(); }

 private:
  // The node clears its outbox after every call.
  void look(const core::Outbox& outbox, Time now) {
    host_.report(node_, outbox);
    if (programs_.options_.rounds.retention != core::Retention{}) {
      programs_.watches_[node_].log.observe(*inner_, now);
    }
    std::size_t& worst = programs_.watches_[node_].pending_worst;
    worst = std::max(worst, inner_->pending());
  }

  std::unique_ptr<core::Strategy> inner_;
  std::uint32_t node_;
  BroadcastPrograms& programs_;
  LibraryHost& host_;
};

BroadcastPrograms::BroadcastPrograms(const core::StrategyOptions& strategy, StrategyFactory factory,
                                     std::uint32_t node_count)
    : options_(strategy), factory_(std::move(factory)), watches_(node_count) {}

maelstrom::Application BroadcastPrograms::program(std::uint32_t node, std::uint64_t incarnation,
                                                  LibraryHost& host) {
  return maelstrom::broadcast_application(
      [this, node, incarnation, &host](const core::Members& members, Time start,
                                       std::optional<std::span<const core::Entry>> journal,
                                       const core::JournalState* state) {
        core::StrategyOptions options = options_;
        options.rounds.equal_values_are_one = true;  // The challenges broadcast a set.
        options.journal = journal;
        options.journal_state = state;
        options.incarnation = incarnation;
        return std::make_unique<Watched>(factory_(options, members, start), node, *this, host);
      });
}

NodeStatistics BroadcastPrograms::statistics() const {
  NodeStatistics statistics{.counters = former_};
  for (const Watch& watch : watches_) {
    statistics.pending_worst = std::max(statistics.pending_worst, watch.pending_worst);
    statistics.log.merge(watch.log);
    if (watch.strategy == nullptr) continue;
    add(statistics.counters, watch.strategy->counters());
    statistics.pending_now += watch.strategy->pending();
  }
  return statistics;
}

}  // namespace bruit::workbench
