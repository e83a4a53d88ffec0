// Faults of the machines of an open cluster, and runs with random options.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "bruit/simulator/members/cluster_options.h"
#include "bruit/simulator/simulation_batch.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench::machine_faults_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

SimulationOptions three_members() {
  SimulationOptions options{.test = {}, .strategy = {}};
  options.test.load.nodes = numbered_nodes(3);
  options.test.load.concurrency = 3;
  options.test.load.rate = 10;
  options.test.environment.latency = 20ms;
  options.test.load.time_limit = 20s;
  options.test.environment.journal_sync = 2ms;
  options.test.environment.remove_after = 1min;
  return options;
}

Scenario parse(const std::string& body) {
  return parse_scenario_body(body, {.nodes = numbered_nodes(3), .clients = 3, .time_limit = 20s});
}

// Runs a schedule, which must break no invariant, and keeps the events of its members.
class Replay final : public EventLog {
 public:
  explicit Replay(const std::string& schedule, SimulationOptions options = three_members()) {
    options.test.faults.scenario = std::make_shared<const Scenario>(parse(schedule));
    result_ = simulate(options, this);
    EXPECT_TRUE(result_.invariants.total() == 0 && !result_.early_end) << describe_failure(result_);
  }

  void on_member(std::uint32_t node, const MemberEvent& event, Time now) override {
    events_.push_back({node, event, now});
  }

  const InvariantReport& report() const { return result_.invariants; }
  std::uint64_t excused(Exception exception) const {
    return report().exceptions.value_or(ExceptionCounts{}).at(static_cast<std::size_t>(exception));
  }
  // Returns the node of each event of this kind.
  template <typename Kind>
  std::vector<std::uint32_t> nodes_with() const {
    std::vector<std::uint32_t> nodes;
    for (const Seen& seen : events_) {
      if (std::holds_alternative<Kind>(seen.event)) nodes.push_back(seen.node);
    }
    return nodes;
  }
  template <typename Kind>
  Duration time_of_last(std::uint32_t node) const {
    Time last{};
    for (const Seen& seen : events_) {
      if (seen.node == node && std::holds_alternative<Kind>(seen.event)) last = seen.at;
    }
    return last.time_since_epoch();
  }

 private:
  struct Seen {
    std::uint32_t node;
    MemberEvent event;
    Time at;
  };
  std::vector<Seen> events_;
  SimulationResult result_;
};

SimulationOptions retaining(const core::Retention& retention) {
  SimulationOptions options = three_members();
  options.strategy.rounds.retention = retention;
  return options;
}

TEST(MachineFaults, AClockStepAgesWhatTheJournalHolds) {
  const auto with_step = [](const std::string& step) {
    return Replay("1s client 0 broadcast\n4s kill n1\n4s clock n1 step " + step + "\n5s restart n1",
                  retaining({.horizon = 1h}));
  };
  EXPECT_THAT(with_step("+262800h").nodes_with<member_event::Deleted>(), ElementsAre(1));
  EXPECT_THAT(with_step("-262800h").nodes_with<member_event::Deleted>(), IsEmpty());
}

TEST(MachineFaults, ASuspendLosesWhatAPauseKeeps) {
  const std::string rest = " n2\n2s client 0 broadcast\n15s resume n2\n19s move n0";
  const Replay paused("1s pause" + rest, retaining({.horizon = 3s}));
  EXPECT_EQ(paused.report().gaps, 0U);
  const Replay suspended("1s suspend" + rest, retaining({.horizon = 3s}));
  EXPECT_THAT(suspended.nodes_with<member_event::GapReported>(), ElementsAre(2));
}

TEST(MachineFaults, ARestoredMemberGetsItsValuesBack) {
  const Replay run("2s snapshot n1\n8s restore n1\n1s client 1 broadcast\n3s client 1 broadcast");
  EXPECT_THAT(run.nodes_with<member_event::Started>(), ElementsAre(0, 1, 2, 1));
  EXPECT_EQ(run.excused(Exception::redelivered), 1U);
  EXPECT_EQ(run.report().gaps + run.report().died, 0U);
}

TEST(MachineFaults, ARevertForksAnOriginWithoutARestart) {
  const Replay run("2s snapshot n1\n8s revert n1\n3s client 1 broadcast\n8s client 1 broadcast");
  EXPECT_THAT(run.nodes_with<member_event::Started>(), ElementsAre(0, 1, 2));
  EXPECT_THAT(run.nodes_with<member_event::GapReported>(), testing::UnorderedElementsAre(0, 1, 2));
}

TEST(MachineFaults, ARevertRepeatsTheWriteOfItsSnapshot) {
  const Replay run("0s disk n1 slow 1s\n3.5s snapshot n1\n8s revert n1\n3s client 1 broadcast");
  EXPECT_THAT(run.nodes_with<member_event::Acknowledged>(), ElementsAre(1, 1));
  EXPECT_EQ(run.report().gaps, 0U);
}

TEST(MachineFaults, ACloneTakesANewIdAndKeepsItAcrossARestart) {
  const Replay run("5s clone n1 to n2\n12s kill n2\n13s restart n2");
  EXPECT_THAT(run.nodes_with<member_event::TookNewId>(), ElementsAre(2));
}

TEST(MachineFaults, BothCopiesOfADiskRecoverAValueThatWasBeingWritten) {
  const Replay run(
      "1s disk n1 slow 1s\n5s kill n1 keeping 1\n10s clone n1 to n0\n4.5s client 1 broadcast",
      retaining({.age_max = 1s}));
  EXPECT_THAT(run.nodes_with<member_event::Acknowledged>(), IsEmpty());
  EXPECT_THAT(run.nodes_with<member_event::Deleted>(), testing::IsSupersetOf({0U, 1U}));
}

TEST(MachineFaults, TheOriginalKeepsItsIdIfItsCloneNoticesItMuchLater) {
  const Replay run("4s pause n1\n4s clone n1 to n2\n6s pause n2\n6.1s resume n1\n19s resume n2");
  EXPECT_THAT(run.nodes_with<member_event::TookNewId>(), ElementsAre(2));
}

TEST(MachineFaults, ARevertedMemberDoesNotTakeItsUndoneFutureForARival) {
  // The moves raise the version of its record, so the first revert makes it name its own run.
  const Replay run("1s snapshot n1\n2s move n1\n2.5s move n1\n3s revert n1\n10s revert n1");
  EXPECT_THAT(run.nodes_with<member_event::TookNewId>(), IsEmpty());
}

TEST(MachineFaults, OneOfTwoClonesThatConnectTogetherKeepsTheId) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    SimulationOptions options = three_members();
    options.test.seed = seed;
    const Replay run("4s kill n1\n5s clone n1 to n2\n5s restart n1", options);
    EXPECT_EQ(run.nodes_with<member_event::TookNewId>().size(), 1U) << "seed " << seed;
  }
}

TEST(MachineFaults, ASlowLinkDelaysACatchUp) {
  const auto caught_up = [](const std::string& link) {
    SimulationOptions options = three_members();
    std::string schedule = "0s kill n2\n5s slow-link n0,n1 -> n2 " + link + "\n5s join n2\n";
    for (int i = 0; i < 100; ++i) schedule += "1s client 0 broadcast\n";
    return Replay(schedule, options).time_of_last<member_event::Delivered>(2);
  };
  EXPECT_LT(caught_up("unlimited"), 5500ms);
  EXPECT_GT(caught_up("500B/s"), 7s);
}

TEST(MachineFaults, AValueThatWaitsForRoomDuringAWriteDoesNotKeepItsMemberBusy) {
  SimulationOptions options = retaining({.bytes_max = 100});
  options.test.environment.journal_sync = 100ms;
  const Replay run(
      "1s pause n0\n8s resume n0\n9s move n1\n2s client 0 broadcast\n7.5s client 0 broadcast",
      options);
  EXPECT_THAT(run.nodes_with<member_event::Acknowledged>(), ElementsAre(0, 0));
}

TEST(MachineFaultSchedule, IsWrittenAndReadBack) {
  const std::vector<std::string> nodes = numbered_nodes(3);
  for (const char* line : {"slow-link n0 <-> n1,n2 2000B/s", "slow-link n0 -> n1 unlimited",
                           "clock n1 step -24h", "clock n1 step +1.5s", "suspend n2", "snapshot n0",
                           "restore n0", "revert n0", "clone n0 to n2"}) {
    const Scenario scenario = parse(std::string("1s ") + line);
    EXPECT_EQ(to_text(scenario.faults.at(0).fault, nodes), line);
    const std::string text = to_text(scenario, nodes);
    EXPECT_EQ(parse_scenario(text, {.nodes = nodes, .time_limit = 1min}), scenario);
    EXPECT_EQ(needs_open_cluster(scenario), !has_fault<SetLinkRate>(scenario)) << line;
  }
  EXPECT_EQ(parse("1s Slow-Link n0 -> n1 2KB/s"), parse("1s slow-link n0 -> n1 2000B/s"));
}

TEST(MachineFaultSchedule, RefusesMalformedLines) {
  for (const char* line :
       {"slow-link n0 -> n1", "slow-link n0 -> n1 0B/s", "slow-link n0 -> n1 5",
        "slow-link n0 -> n1 1001MB/s", "clock n1 step", "clock n1 step 1s", "clock n1 step +",
        "clock n1 step +600000h", "suspend", "snapshot n0 n1", "clone n0", "clone n0 to n0"}) {
    EXPECT_THROW(parse(std::string("1s ") + line), ScenarioError) << line;
  }
}

TEST(MachineFaultSchedule, ShrinksByANode) {
  const Scenario scenario = parse("1s clone n2 to n0\n2s slow-link n1 -> n2 5B/s\n3s revert n2");
  EXPECT_EQ(without_node(scenario, 1, 3), parse("1s clone n1 to n0\n3s revert n1"));
  EXPECT_THAT(without_node(scenario, 2, 3).faults, IsEmpty());
}

SimulationOptions with_everything(std::uint32_t nodes, Duration interval) {
  SimulationOptions options = three_members();
  options.test.load.nodes = numbered_nodes(nodes);
  options.test.load.concurrency = nodes;
  options.test.environment.journal_sync.reset();
  options.test.faults.kinds.merge(all_faults());
  options.test.faults.interval = interval;
  select_fault(FaultKind::partition, options.test.faults);
  options.test.environment.random_options = true;
  return options;
}

TEST(RandomOptions, VaryWithTheSeedAndBetweenMembers) {
  SimulationOptions options = with_everything(4, 6s);
  std::set<std::ptrdiff_t> journals;
  std::set<std::size_t> listed;
  std::set<std::ptrdiff_t> paced;
  std::set<bool> differ;
  std::set<bool> have_lifetimes;
  options.test.faults.kinds = {{FaultKind::partition, {}}};
  for (options.test.seed = 0; options.test.seed < 100; ++options.test.seed) {
    const auto machines = cluster_options(options.test, {}).machines;
    journals.insert(
        std::ranges::count_if(machines, [](auto& of) { return of.journal_sync.has_value(); }));
    paced.insert(
        std::ranges::count_if(machines, [](auto& of) { return of.rounds.message_allowance > 0; }));
    listed.insert(machines[0].rounds.listed_origins_max);
    differ.insert(machines[0].rounds.retention != machines[1].rounds.retention);
    have_lifetimes.insert(has_fault<Join>(generate_faults(options.test)));
    EXPECT_TRUE(core::is_valid(machines[0].rounds));
  }
  EXPECT_THAT(journals, testing::IsSupersetOf({0, 2, 4}));
  EXPECT_THAT(paced, testing::IsSupersetOf({0, 2, 4}));
  EXPECT_THAT(listed, testing::IsSupersetOf({1U, 2U, 128U}));
  EXPECT_EQ(differ.size() + have_lifetimes.size(), 4U);
}

TEST(RandomOptions, AWrittenScheduleRepeatsTheRun) {
  SimulationOptions options = with_everything(4, 3s);
  const std::uint64_t hash = simulate(options).trace_hash;
  const Scenario scenario = generate_faults(options.test);
  options.test.faults.scenario = std::make_shared<const Scenario>(
      parse_scenario(to_text(scenario, options.test.load.nodes),
                     {.nodes = options.test.load.nodes, .time_limit = 20s}));
  EXPECT_EQ(simulate(options).trace_hash, hash);
}

TEST(RandomOptionsSlow, AllFaultsBreakNoInvariant) {
  std::vector<SimulationResult> results;
  for (const auto& [nodes, interval] : {std::pair{2U, 4s}, {4U, 6s}, {5U, 15s}}) {
    for (auto& result : simulate_seeds(with_everything(nodes, interval), {0, 199}, 2, {})) {
      EXPECT_TRUE(result.passed() || result.outcome() == SimulationOutcome::unknown)
          << nodes << " nodes, seed " << result.seed << ": " << describe_failure(result);
      results.push_back(std::move(result));
    }
  }
  const SimulationSummary summary = summarise(results);
  EXPECT_LT(summary.unknown, 6U);
  EXPECT_GT(summary.gaps, 0U);
  const auto runs = summary.exceptions.value_or(SimulationSummary::Exceptions{}).runs;
  for (const Exception common : {Exception::fork_without_witness, Exception::redelivered,
                                 Exception::unordered, Exception::sole_seed}) {
    EXPECT_GT(runs.at(static_cast<std::size_t>(common)), 0U);
  }
}

TEST(RandomOptionsSlow, AllFaultsBreakNoGuaranteeOfTheKeys) {
  std::vector<SimulationResult> results;
  for (const auto& [nodes, interval] : {std::pair{2U, 4s}, {4U, 6s}}) {
    SimulationOptions options = with_everything(nodes, interval);
    options.test.load.keys = true;
    for (auto& result : simulate_seeds(options, {0, 149}, 2, {})) {
      EXPECT_TRUE(result.passed() || result.outcome() == SimulationOutcome::unknown)
          << nodes << " nodes, seed " << result.seed << ": " << describe_failure(result);
      results.push_back(std::move(result));
    }
  }
  const auto runs = summarise(results).exceptions.value_or(SimulationSummary::Exceptions{}).runs;
  for (const Exception each :
       {Exception::key_destroyed, Exception::key_given_up, Exception::key_renumbered,
        Exception::key_shown_again, Exception::key_hidden_by_clock, Exception::key_touch_lost}) {
    EXPECT_GT(runs.at(static_cast<std::size_t>(each)), 0U);
  }
}

// Without latency, a request that each reply causes again would keep the clock from advancing.
TEST(RandomOptionsSlow, AMemberThatIsNotReadyAsksNoPeerInALoop) {
  SimulationOptions options = with_everything(5, 10s);
  options.test.load.keys = true;
  options.test.environment.latency = {};
  options.test.load.rate = 5;
  options.test.load.time_limit = 60s;
  for (const std::uint64_t seed : {10, 36, 144}) {
    options.test.seed = seed;
    const SimulationResult result = simulate(options);
    EXPECT_TRUE(result.passed()) << "seed " << seed << ": " << describe_failure(result);
  }
}

TEST(MachineFaults, KeysOnJournalsNeedNoExceptionButOldStateAfterACrash) {
  SimulationOptions options = three_members();
  options.test.load.keys = true;
  const Replay replay("2s kill n1\n3s clock n0 step +1000h\n9s restart n1\n12s leave n2", options);
  EXPECT_GT(replay.nodes_with<member_event::KeyCompleted>().size(), 50U);
  EXPECT_EQ(replay.excused(Exception::key_destroyed) + replay.excused(Exception::key_given_up) +
                replay.excused(Exception::key_renumbered) +
                replay.excused(Exception::key_touch_lost),
            0U);
}

}  // namespace
}  // namespace bruit::workbench::machine_faults_test
