// The invariants about order, gaps, retention and the sweep: `rounds` keeps them, and each catches
// a `rounds` node with one fault.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "core/anti_entropy/kernel_only.h"

namespace bruit::workbench::retention_invariants_test {
namespace {

using namespace std::chrono_literals;
using core::Outbox;
using testing::HasSubstr;

using Tamper = std::function<void(Outbox&)>;

// Runs `rounds`, and changes the outbox after each message.
class Tampered final : public core::Strategy {
 public:
  Tampered(std::unique_ptr<core::Strategy> inner, Tamper tamper)
      : inner_(std::move(inner)), tamper_(std::move(tamper)) {}

  core::PublishResult publish(core::Value value, Time now, Outbox& outbox) override {
    return inner_->publish(std::move(value), now, outbox);
  }
  void receive(core::NodeId from, const core::Message& message, Time now, Outbox& outbox) override {
    inner_->receive(from, message, now, outbox);
    tamper_(outbox);
  }
  void tick(Time now, Outbox& outbox) override { inner_->tick(now, outbox); }
  std::optional<Time> next_tick() const override { return inner_->next_tick(); }
  std::size_t pending() const override { return inner_->pending(); }
  const core::Counters& counters() const override { return inner_->counters(); }

 private:
  std::unique_ptr<core::Strategy> inner_;
  Tamper tamper_;
};

SimulationOptions tampered(SimulationOptions options, const Tamper& tamper) {
  options.factory = [tamper](const auto& strategy, const auto& members, Time start) {
    return std::make_unique<Tampered>(core::make_strategy(strategy, members, start), tamper);
  };
  return options;
}

// The nodes get other options than those that the invariants see.
SimulationOptions misconfigured(SimulationOptions options, const core::RoundsOptions& actual) {
  options.factory = [actual](core::StrategyOptions strategy, const auto& members, Time start) {
    strategy.rounds = actual;
    return core::make_strategy(strategy, members, start);
  };
  return options;
}

SimulationOptions cluster(const std::string& schedule, const core::Retention& retention = {}) {
  SimulationOptions options;
  options.test.load.nodes = numbered_nodes(3);
  options.test.load.concurrency = 3;
  options.test.load.rate = 20;
  options.test.load.time_limit = 20s;
  options.test.environment.latency = 50ms;
  options.test.faults.scenario = std::make_shared<const Scenario>(
      parse_scenario("scenario 1\n" + schedule,
                     {.nodes = options.test.load.nodes, .clients = 3, .time_limit = 20s}));
  options.strategy.rounds.retention = retention;
  return options;
}

const std::string long_cut = "2s cut n2 <-> n0,n1\n15s mend n2 <-> n0,n1\n";

void expect_violation(const SimulationOptions& options, Invariant broken, const char* words) {
  const SimulationResult result = simulate(options);
  ASSERT_FALSE(result.invariants.told.empty()) << words;
  EXPECT_EQ(result.invariants.told.front().invariant, broken);
  EXPECT_THAT(result.invariants.told.front().what, HasSubstr(words));
}

TEST(RetentionInvariants, ValuesInGapsAreNotLost) {
  for (const core::Retention& retention :
       {core::Retention{.age_max = 2s}, {.bytes_max = 2000}, {.horizon = 4s}}) {
    for (const bool is_shipped : {false, true}) {
      SimulationOptions options = cluster(long_cut, retention);
      if (is_shipped) options.host = host_shipped_nodes;
      const SimulationResult result = simulate(options);
      EXPECT_TRUE(result.passed()) << describe_failure(result);
      EXPECT_GT(result.invariants.gaps, 0U);
      EXPECT_EQ(result.lost, 0U);
    }
  }
}

TEST(RetentionInvariants, ARestartWithATrimmedJournalCausesNoGap) {
  SimulationOptions options = cluster("10s kill n1\n10.2s restart n1\n", {.age_max = 3s});
  EXPECT_GT(simulate(options).invariants.gaps, 0U) << "without a journal";
  options.test.environment.journal_sync = 2ms;
  const SimulationResult result = simulate(options);
  EXPECT_TRUE(result.passed()) << describe_failure(result);
  EXPECT_EQ(result.invariants.gaps, 0U);
}

TEST(RetentionInvariants, OrderCatchesReversedDeliveries) {
  const auto reverse = [](Outbox& out) {
    std::reverse(out.delivered.begin(), out.delivered.end());
  };
  expect_violation(tampered(cluster(""), reverse), Invariant::order, "of an origin after entry");
}

TEST(RetentionInvariants, NoLossCatchesAGapThatIsNotReported) {
  const auto hide = [](Outbox& out) { out.gaps.clear(); };
  expect_violation(tampered(cluster(long_cut, {.age_max = 2s}), hide), Invariant::no_loss,
                   "is missing on");
}

TEST(RetentionInvariants, GapsCatchesADropThatTheRetentionDoesNotAllow) {
  const core::RoundsOptions hasty{.budget = {}, .retention = {.age_max = 1s}};
  expect_violation(misconfigured(cluster(long_cut), hasty), Invariant::gaps, "keeps every value");
  for (const core::Retention& retention :
       {core::Retention{.age_max = 1min}, {.bytes_max = 1 << 20}}) {
    expect_violation(misconfigured(cluster(long_cut, retention), hasty), Invariant::gaps,
                     "still keeps");
  }
}

TEST(RetentionInvariants, GapsCatchesAnInventedGap) {
  const auto with_gap = [](const core::Gap& gap) {
    return tampered(cluster("", {.age_max = 2s}), [gap](Outbox& out) { out.gaps.push_back(gap); });
  };
  expect_violation(with_gap({.origin = {}}), Invariant::gaps, "no origin has forked");
  expect_violation(with_gap({.origin = {}, .end = 5}), Invariant::gaps, "never published");
}

TEST(RetentionInvariants, BoundsCatchesALogThatIsNeverTrimmed) {
  expect_violation(misconfigured(cluster("", {.bytes_max = 2000}), {}), Invariant::bounds,
                   "bytes; expected at most 2000");
  expect_violation(misconfigured(cluster("", {.age_max = 2s}), {}), Invariant::bounds,
                   "a log held a value for");
}

TEST(SweepInvariants, SilenceAllowsTheSweepAndCatchesAFasterOne) {
  SimulationOptions options = cluster("");
  options.test.load.recovery = 30min;
  EXPECT_TRUE(simulate(options).passed());
  expect_violation(misconfigured(options, {.budget = {}, .sweep_interval = 40s}),
                   Invariant::silence, "when the cluster was idle");
  options.expectations.idle_rate = 0;
  expect_violation(options, Invariant::silence, "a node was still sending");
}

// Without the fast path, only the sweep carries the value.
SimulationOptions sweep_only(Duration actual_interval) {
  SimulationOptions options = cluster("2s pause n2\n3s resume n2\n1s client 0 broadcast\n");
  options.factory = [=](core::StrategyOptions strategy, const auto& members, Time start) {
    strategy.rounds.sweep_interval = actual_interval;
    return core::test_cluster::KernelOnly::make(strategy, members, start);
  };
  return options;
}

TEST(SweepInvariants, TheFinalReadsWaitForTheSweepUnlessALimitIsSet) {
  SimulationOptions options = sweep_only(1min);
  options.test.load.recovery = 1s;
  const SimulationResult result = simulate(options);
  EXPECT_TRUE(result.passed()) << describe_failure(result);
  EXPECT_GT(result.recovery_extension, 0s);
  options.expectations.convergence = 5s;
  expect_violation(options, Invariant::convergence, "after the last fault");
  EXPECT_EQ(simulate(cluster(long_cut)).recovery_extension, 0s);
}

TEST(SweepInvariants, AValueIsLostIfItIsMissingAtTheBound) {
  expect_violation(sweep_only(1h), Invariant::no_loss, "is missing on n1, n2");
}

}  // namespace
}  // namespace bruit::workbench::retention_invariants_test
