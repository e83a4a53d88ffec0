// Simulations on a network with a capacity: the fault `congestion`, and the invariant `drain`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "bruit/simulator/simulation.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::congestion_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

// Five nodes of `rounds` send about 20 messages per second under this load.
SimulationOptions five_nodes(std::uint32_t capacity) {
  SimulationOptions options{.test = {}, .strategy = {}};
  options.test.load.rate = 20;
  options.test.environment.latency = 100ms;
  options.test.load.time_limit = 90s;
  options.test.environment.capacity = capacity;
  return options;
}

Scenario parse(const std::string& body) {
  return parse_scenario_body(body, {.nodes = numbered_nodes(5), .clients = 5, .time_limit = 90s});
}

// It runs `rounds`. After a stall it also sends 200 messages, which the nodes return to each other
// until the load is nearly over. They fill a network that the usual traffic leaves nearly idle.
class Amplifier final : public core::Strategy {
 public:
  Amplifier(const core::StrategyOptions& options, const core::Members& members, Time start)
      : inner_(core::make_strategy(options, members, start)), start_(start) {}

  core::PublishResult publish(core::Value value, Time now, core::Outbox& outbox) override {
    return inner_->publish(std::move(value), now, outbox);
  }
  void receive(core::NodeId from, const core::Message& message, Time now,
               core::Outbox& outbox) override {
    const auto* ack = std::get_if<core::Ack>(&message);
    if (ack == nullptr) inner_->receive(from, message, now, outbox);
    const bool was_stalled = heard_at_ && now - *heard_at_ > 2s && now < start_ + 30s;
    heard_at_ = now;
    for (int copy = 0; copy < (was_stalled ? 200 : 0); ++copy) outbox.send(from, core::Ack{});
    if (ack != nullptr && now < start_ + 85s) outbox.send(from, core::Ack{});
  }
  void tick(Time now, core::Outbox& outbox) override { inner_->tick(now, outbox); }
  std::optional<Time> next_tick() const override { return inner_->next_tick(); }
  std::size_t pending() const override { return inner_->pending(); }
  const core::Counters& counters() const override { return inner_->counters(); }

 private:
  std::unique_ptr<core::Strategy> inner_;
  Time start_;  // A node's clock has an arbitrary origin.
  std::optional<Time> heard_at_;
};

SimulationOptions amplifiers(std::uint32_t capacity) {
  SimulationOptions options = five_nodes(capacity);
  options.test.faults.scenario = std::make_shared<const Scenario>(parse("5s stall 3s"));
  options.factory = [](const core::StrategyOptions& strategy, const core::Members& members,
                       Time start) {
    return std::make_unique<Amplifier>(strategy, members, start);
  };
  return options;
}

std::uint64_t drain_violations(const SimulationResult& result) {
  return result.invariants.counts.at(static_cast<std::size_t>(Invariant::drain));
}

TEST(Congestion, ThatOutlastsItsCauseBreaksTheInvariant) {
  const SimulationResult result = simulate(amplifiers(200));
  EXPECT_EQ(drain_violations(result), 1U);
  EXPECT_EQ(result.invariants.total(), 1U);
  EXPECT_THAT(describe_failure(result),
              StartsWith("lasting congestion: the network's queue was still long"));
}

TEST(Congestion, IsOnlyMeasuredIfTheCapacityIsNotAmple) {
  SimulationOptions options = amplifiers(60);
  const SimulationResult result = simulate(options);
  EXPECT_EQ(drain_violations(result), 0U);
  EXPECT_GT(result.invariants.congested_after_last_heal, 70s);
  options.expectations.drain = 70s;
  EXPECT_EQ(drain_violations(simulate(options)), 1U);
}

TEST(Congestion, ALightLoadAlsoNeedsACapacityForItsProbes) {
  SimulationOptions options = five_nodes(250);
  options.test.load.nodes = numbered_nodes(25);
  options.test.load.rate = 0.1;
  EXPECT_FALSE(expectations_of(options).has_ample_capacity);
  options.test.environment.capacity = 1000;
  EXPECT_TRUE(expectations_of(options).has_ample_capacity);
}

TEST(Congestion, EndsSoonAfterTheFaultForRoundsAndForMembers) {
  for (const bool is_open : {false, true}) {
    SimulationOptions options = five_nodes(1000);
    options.test.load.keys = is_open;
    options.test.load.rate = 10;
    options.test.load.time_limit = 35s;
    options.test.faults.scenario =
        std::make_shared<const Scenario>(parse("5s capacity 5/s\n20s capacity usual"));
    const SimulationResult result = simulate(options);
    EXPECT_TRUE(result.passed()) << describe_failure(result);
    EXPECT_TRUE(expectations_of(options).has_ample_capacity);
    EXPECT_GT(result.invariants.congested_after_last_heal, 0s);
    EXPECT_LT(result.invariants.congested_after_last_heal, 10s);
    EXPECT_LT(result.invariants.late_after_last_heal, 10s);
  }
}

TEST(Congestion, IsNotMeasuredWithoutAQueue) {
  EXPECT_FALSE(simulate(five_nodes(0)).invariants.congested_after_last_heal);
}

TEST(Congestion, IsAmongAllFaultsAndNeverRaisesTheCapacity) {
  TestOptions test = five_nodes(12).test;
  test.faults.kinds.merge(all_faults());
  const Scenario scenario = generate_faults(test);
  EXPECT_TRUE(has_fault<SetCapacity>(scenario));
  for (const auto& [at, fault] : scenario.faults) {
    const auto* capacity = std::get_if<SetCapacity>(&fault);
    EXPECT_TRUE(capacity == nullptr || capacity->messages_per_second <= 12);
  }
}

TEST(Congestion, IsWrittenAsAScheduleAndReadBack) {
  const Scenario scenario = parse("1s capacity 200/s\n2s capacity usual");
  const std::string text = to_text(scenario, numbered_nodes(5));
  EXPECT_THAT(text, StartsWith("scenario 10\n"));
  EXPECT_EQ(parse_scenario(text, {.nodes = numbered_nodes(5), .time_limit = 3s}), scenario);
  EXPECT_EQ(parse("1s Congestion 200\n2s Capacity Usual"), scenario);
  for (const char* line : {"1s capacity", "1s capacity 0/s", "1s capacity 2.5/s",
                           "1s capacity 100000001/s", "1s capacity 2kB/s"}) {
    EXPECT_THAT([&] { parse(line); }, testing::ThrowsMessage<ScenarioError>(HasSubstr("usual")));
  }
}

}  // namespace
}  // namespace bruit::workbench::congestion_test
