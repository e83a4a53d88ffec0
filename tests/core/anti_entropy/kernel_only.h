// KernelOnly: `rounds` with its fast path switched off. Values travel by the sweep alone.
#pragma once

#include <memory>

#include "bruit/core/anti_entropy/replica.h"
#include "bruit/core/strategy.h"
#include "bruit/core/strategy_options.h"

namespace bruit::core::test_cluster {

class KernelOnly final : public Strategy {
 public:
  KernelOnly(const StrategyOptions& options, const Members& members, Time start)
      : ranking_(members),
        replica_({options.rounds.retention, sweep_interval_of(options.rounds),
                  options.rounds.message_size_max, false, options.rounds.listed_origins_max},
                 ranking_, options.incarnation, start, effects_),
        next_tick_(start) {}

  static std::unique_ptr<Strategy> make(const StrategyOptions& options, const Members& members,
                                        Time start) {
    return std::make_unique<KernelOnly>(options, members, start);
  }

  PublishResult publish(Value value, Time now, Outbox& outbox) override {
    replica_.publisher().prepare(std::move(value));
    replica_.publisher().commit(anti_entropy::Item::Source::client, now);
    tick(now, outbox);
    return PublishResult::accepted;
  }
  void receive(NodeId from, const Message& message, Time now, Outbox& outbox) override {
    replica_.receive(from, std::get<rounds::Exchange>(message).body, now);
    tick(now, outbox);
  }
  void tick(Time now, Outbox& outbox) override {
    next_tick_ = replica_.tick(now);
    const anti_entropy::Effects effects = std::exchange(effects_, {});
    outbox.gaps = effects.gaps;
    for (const anti_entropy::Item& item : effects.accepted) outbox.deliver(item.entry);
    for (const auto& [to, body] : effects.sends) outbox.send(to, rounds::Exchange{{}, body});
  }
  std::optional<Time> next_tick() const override { return next_tick_; }
  std::size_t pending() const override { return 0; }
  const Counters& counters() const override { return counters_; }

 private:
  Ranking ranking_;
  anti_entropy::Effects effects_;
  anti_entropy::Replica replica_;
  Time next_tick_;
  Counters counters_;
};

}  // namespace bruit::core::test_cluster
