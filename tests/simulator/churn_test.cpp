// Open clusters in the simulator.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "bruit/basics/sort_by.h"
#include "bruit/core/roster/roster.h"
#include "bruit/core/wire/binary_codec.h"
#include "bruit/simulator/explore.h"
#include "bruit/simulator/invariants/membership.h"
#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench::churn_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Optional;

constexpr std::uint64_t seeds = 25;

SimulationOptions six_nodes(std::uint64_t seed, bool has_journals) {
  SimulationOptions options{.test = {}, .strategy = {}};
  options.test.load.nodes = numbered_nodes(6);
  options.test.load.concurrency = 6;
  options.test.load.rate = 10;
  options.test.environment.latency = 50ms;
  options.test.load.time_limit = 30s;
  options.test.seed = seed;
  if (has_journals) options.test.environment.journal_sync = 2ms;
  return options;
}

Scenario parse(const std::string& body, const TestOptions& test) {
  return parse_scenario_body(body, {.nodes = test.load.nodes,
                                    .clients = test.load.concurrency,
                                    .time_limit = test.load.time_limit});
}

// Adds the schedule to the faults that the options generate.
SimulationOptions with_schedule(SimulationOptions options, const std::string& body) {
  Scenario scenario = parse(body, options.test);
  for (TimedFault& fault : generate_faults(options.test).faults) scenario.faults.push_back(fault);
  sort_by(scenario.faults, &TimedFault::at);
  options.test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
  return options;
}

SimulationOptions on_poor_links(SimulationOptions options) {
  select_fault(FaultKind::loss, options.test.faults, 0.05);
  select_fault(FaultKind::duplicate, options.test.faults, 0.02);
  select_fault(FaultKind::reorder, options.test.faults);
  return options;
}

// Records what nodes say about each other before `until`, and which members have left.
class RosterLog final : public EventLog {
 public:
  explicit RosterLog(Duration until = 1h) : until_(until) {}

  void on_sent(const Packet& packet) override {
    const auto* message = std::get_if<core::Message>(&packet.payload);
    const auto* update = message == nullptr ? nullptr : std::get_if<core::roster::Update>(message);
    if (update == nullptr || packet.sent_at >= until_) return;
    for (const core::roster::Record& record : update->records) {
      const std::pair about(packet.source.index(), record.member.index);
      if (record.state == core::roster::State::removed) removed.insert(about);
      if (record.member.upper > 1) knows_newcomer.insert(about);
    }
  }
  void on_received(const Packet& packet, Time now) override {
    const auto* message = std::get_if<core::Message>(&packet.payload);
    const auto* update = message == nullptr ? nullptr : std::get_if<core::roster::Update>(message);
    if (update == nullptr || now >= until_) return;
    for (const core::roster::Record& record : update->records) {
      if (record.member.upper > 1) {
        knows_newcomer.emplace(packet.destination.index(), record.member.index);
      }
    }
  }
  void on_fault(const Fault& fault, Time /*now*/) override {
    if (const auto* left = std::get_if<Left>(&fault)) departed.insert(left->node);
  }

  std::set<std::pair<std::uint32_t, std::uint32_t>> removed, knows_newcomer;
  std::set<std::uint32_t> departed;

 private:
  Time until_;
};

void expect_no_loss(const SimulationResult& result) {
  EXPECT_TRUE(result.passed()) << "seed " << result.seed << ": " << describe_failure(result);
  EXPECT_EQ(result.invariants.died, 0U) << "seed " << result.seed;
}

class Churn : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(Journals, Churn, testing::Bool());

TEST_P(Churn, WithChaosBreaksNoInvariant) {
  const std::array<core::Retention, 3> retentions{{{}, {.age_max = 3s}, {.horizon = 10s}}};
  for (std::uint64_t seed = 0; seed < 2 * seeds; ++seed) {
    SimulationOptions options = six_nodes(seed, GetParam());
    options.test.faults.kinds.merge(chaos());
    select_fault(FaultKind::churn, options.test.faults);
    select_fault(FaultKind::partition, options.test.faults);
    options.strategy.rounds.retention = retentions.at(seed % retentions.size());
    options.test.environment.remove_after = seed % 2 == 0 ? 4s : 60s;
    const SimulationResult result = simulate(options);
    EXPECT_TRUE(result.passed()) << "seed " << seed << ": " << describe_failure(result);
  }
}

TEST_P(Churn, MembersJoinOnBothSidesOfAPartition) {
  const std::string schedule =
      "0s kill n2\n0s kill n5\n3s cut n0,n1,n2 <-> n3,n4,n5\n5s join n2\n5s join n5\n"
      "20s mend n0,n1,n2 <-> n3,n4,n5";
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    RosterLog log(20s);
    const auto options = with_schedule(on_poor_links(six_nodes(seed, GetParam())), schedule);
    expect_no_loss(simulate(options, &log));
    EXPECT_TRUE(log.knows_newcomer.contains({0, 2}) || log.knows_newcomer.contains({1, 2}));
    EXPECT_TRUE(log.knows_newcomer.contains({4, 5}));
    EXPECT_FALSE(log.knows_newcomer.contains({0, 5}) || log.knows_newcomer.contains({4, 2}));
  }
}

TEST_P(Churn, HalvesThatRemovedEachOtherReunite) {
  const std::string schedule =
      "0s join n0\n3s cut n0,n1,n2 <-> n3,n4,n5\n20s mend n0,n1,n2 <-> n3,n4,n5";
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    RosterLog log(20s);
    auto options = with_schedule(on_poor_links(six_nodes(seed, GetParam())), schedule);
    options.test.environment.remove_after = 5s;
    expect_no_loss(simulate(options, &log));
    EXPECT_TRUE(log.removed.contains({0, 3}) && log.removed.contains({3, 0}));
  }
}

TEST_P(Churn, ValuesSurviveTheReplacementOfAllMembers) {
  std::string schedule;
  for (int node = 0; node < 6; ++node) {
    const std::string at = std::to_string(4 + 3 * node) + "s ";
    for (const char* fault : {"leave", "move", "join"}) {
      schedule += at + fault + " n" + std::to_string(node) + "\n";
    }
  }
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    RosterLog log;
    const auto options = with_schedule(on_poor_links(six_nodes(seed, GetParam())), schedule);
    expect_no_loss(simulate(options, &log));
    EXPECT_EQ(log.departed.size(), 6U);
  }
}

TEST_P(Churn, AnIsolatedMemberLeavesOnlyAfterItHasHandedItsValuesOver) {
  auto options = with_schedule(six_nodes(0, GetParam()),
                               "2s cut n3 <-> n0,n1,n2,n4,n5\n15s leave n3\n3s client 3 broadcast");
  options.test.environment.remove_after = 5s;
  RosterLog log;
  const SimulationResult result = simulate(options, &log);
  EXPECT_EQ(result.invariants.total() + result.invariants.died, 0U) << describe_failure(result);
  EXPECT_THAT(log.departed, testing::ElementsAre(3));
}

TEST_P(Churn, CountsAValueWhoseOnlyHolderNeverReturns) {
  const SimulationResult result = simulate(
      with_schedule(six_nodes(0, GetParam()),
                    "2s cut n3 <-> n0,n1,n2,n4,n5\n4s kill n3\n5s join n3\n3s client 3 broadcast"));
  EXPECT_EQ(result.invariants.total(), 0U) << describe_failure(result);
  EXPECT_EQ(result.invariants.died, 1U);
}

TEST_P(Churn, ANewMemberAtTheAddressOfASeedIsFoundAtOnce) {
  // n1 lists the former member of n0, its only seed, and the new one knows no other member.
  SimulationOptions options = six_nodes(0, GetParam());
  options.test.load.nodes = numbered_nodes(2);
  options.expectations.convergence = 5s;
  expect_no_loss(simulate(with_schedule(options, "2s kill n0\n4s join n0\n3s client 1 broadcast")));
}

TEST(ChurnInvariants, RostersMustListTheRunningMembersInOneOrder) {
  const core::NodeId a{0, 1};
  const core::NodeId b{1, 2};
  const auto check = [&](const RosterView& second) {
    const std::array<RosterView, 2> rosters{{{0, a, false, {a, b}}, second}};
    return check_membership(rosters, numbered_nodes(2));
  };
  EXPECT_EQ(check({1, b, false, {a, b}}), std::nullopt);
  EXPECT_THAT(check({1, b, true, {a, b}}), Optional(HasSubstr("n1 has not finished leaving")));
  EXPECT_THAT(check({1, b, false, {b}}), Optional(HasSubstr("n1 lacks n0")));
  EXPECT_THAT(check({1, b, false, {a, {1, 1}, b}}), Optional(HasSubstr("a former member")));
  EXPECT_THAT(check({1, b, false, {b, a}}), Optional(HasSubstr("rank the members differently")));
  EXPECT_THAT(check({1, a, false, {a}}), Optional(HasSubstr("n0 and n1 have the same member id")));
}

TEST(ChurnSchedule, IsWrittenAndReadBack) {
  const TestOptions test = six_nodes(0, false).test;
  const Scenario scenario = parse("1s leave n1\n2s join n1\n3s Remove n2 by n4\n4s move n0", test);
  EXPECT_EQ(scenario.faults[2].fault, Fault(RemoveMember{.node = 4, .removed = 2}));
  const std::string text = to_text(scenario, test.load.nodes);
  EXPECT_EQ(parse_scenario(text, {.nodes = test.load.nodes, .time_limit = 1min}), scenario);
  for (const char* line : {"1s left n1", "1s remove n1", "1s remove n1 by n1", "1s join"}) {
    EXPECT_THROW(parse(line, test), ScenarioError) << line;
  }
  EXPECT_EQ(without_node(scenario, 3, 6), parse("1s leave n1\n2s join n1\n3s remove n2 by n3\n"
                                                "4s move n0",
                                                test));
  EXPECT_FALSE(has_fault<RemoveMember>(without_node(scenario, 2, 6)));
}

TEST(ChurnExplorer, FindsNothingInOneChangeOfTheMembership) {
  for (const DeviationKind kind : membership_kinds) {
    ExploreOptions options;
    options.simulation = six_nodes(0, true);
    options.kinds = {{set_of(kind), 1}};
    options.simulation.test.load.nodes = numbered_nodes(3);
    options.placements = {Placement::three};
    const Exploration found = explore(options);
    EXPECT_GT(found.runs(), 10U) << to_string(kind);
    EXPECT_FALSE(found.smallest) << found.smallest.value_or(FoundPattern{}).what;
  }
}

// The largest message, the longest roster and the number of messages, by day. Members never forget
// an origin, so the replies that tell a new member of the finished ones are measured apart. So are
// the values in a message, whose number depends on how long a member happened to be away.
class DailyLog final : public EventLog {
 public:
  struct Day {
    std::size_t bytes = 0, records = 0, messages = 0;
  };

  void on_sent(const Packet& packet) override {
    const auto* message = std::get_if<core::Message>(&packet.payload);
    if (message == nullptr) return;
    Day& day = days[packet.sent_at.time_since_epoch() / 24h];
    ++day.messages;
    const std::size_t bytes = size_of(*message);
    catch_up_bytes = std::max(catch_up_bytes, bytes);
    const auto* exchange = std::get_if<core::rounds::Exchange>(message);
    // A message is smaller without its values, so few messages need a second encoding.
    if (bytes > day.bytes && (exchange == nullptr || exchange->body.skips.empty())) {
      day.bytes = std::max(day.bytes, size_of(without_values(*message)));
    }
    const auto* update = std::get_if<core::roster::Update>(message);
    if (update != nullptr) day.records = std::max(day.records, update->records.size());
  }

  std::map<std::int64_t, Day> days;
  std::size_t catch_up_bytes = 0;

 private:
  static std::size_t size_of(const core::Message& message) {
    std::string bytes;
    core::BinaryCodec(core::NodeId{}, "week").encode(core::NodeId{1}, message, bytes);
    return bytes.size();
  }
  static core::Message without_values(core::Message message) {
    std::visit(
        [](auto& kind) {
          if constexpr (requires { kind.entries; }) kind.entries = {};
          if constexpr (requires { kind.body.entries; }) kind.body.entries = {};
        },
        message);
    return message;
  }
};

// An idle cluster notices the loss of its hub only with the next value.
constexpr Duration latency_with_failover = 3s;

TEST(Churn, ARootByFailoverServesAMemberThatHasReturnedWhileTheClusterWasIdle) {
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    SimulationOptions options = six_nodes(seed, true);
    options.test.load.time_limit = 601s;
    options.expectations.calm_latency = latency_with_failover;
    const SimulationResult result = simulate(with_schedule(options, R"(
        10s kill n0
        20s move n0
        20s join n0
        100s client 3 broadcast
        400s remove n2 by n3
        600s client 3 broadcast)"));
    EXPECT_EQ(result.invariants.total(), 0U) << "seed " << seed << ": " << describe_failure(result);
  }
}

TEST(ChurnSlow, AWeekLeavesRostersAndMessagesBounded) {
  SimulationOptions options = six_nodes(0, true);
  options.test.load.time_limit = 7 * 24h;
  options.test.load.rate = 0.02;
  select_fault(FaultKind::churn, options.test.faults);
  options.test.faults.interval = 20min;  // a change every five minutes
  options.strategy.rounds.retention.horizon = 3h;
  options.only_invariants = true;
  options.expectations.idle_rate = 1;
  options.expectations.calm_latency = latency_with_failover;
  DailyLog log;
  const SimulationResult result = simulate(options, &log);
  EXPECT_EQ(result.invariants.total(), 0U) << describe_failure(result);
  EXPECT_FALSE(result.early_end);
  EXPECT_LE(log.catch_up_bytes, options.strategy.rounds.message_size_max);
  const DailyLog::Day second = log.days[1];
  for (std::int64_t day = 2; day < 7; ++day) {
    const auto [bytes, records, messages] = log.days[day];
    RecordProperty("day" + std::to_string(day), std::to_string(bytes) + " bytes, " +
                                                    std::to_string(records) + " records, " +
                                                    std::to_string(messages) + " messages");
    EXPECT_GT(records, core::roster::Roster::gone_max);
    EXPECT_LE(records, core::roster::Roster::gone_max + 3 * options.test.load.nodes.size());
    EXPECT_LE(bytes, second.bytes * 5 / 4);
    EXPECT_LE(messages, second.messages * 5 / 4);
  }
}

}  // namespace
}  // namespace bruit::workbench::churn_test
