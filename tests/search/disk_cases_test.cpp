// The tests that a search draws, aims and shrinks for the faults of disks.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "bruit/search/aims/aimed_tests.h"
#include "bruit/search/draw_case.h"
#include "bruit/search/findings/aim_words.h"
#include "bruit/search/plainer_disk_cases.h"
#include "bruit/search/smaller_cases.h"
#include "bruit/search/subjects/cluster_subject.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::disk_cases_test {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

HuntPlan plan_with(std::vector<FaultKind> kinds) {
  return {.workload = Workload::lin_kv,
          .faults = std::move(kinds),
          .nodes_most = 1,
          .seed = 3,
          .virtual_time = true,
          .has_real_threads = false,
          .has_directories = true};
}

Scenario read_back(const std::string& text, const HuntCase& test) {
  const std::vector<std::string> names = numbered_nodes(test.nodes);
  return parse_scenario(text, {names, test.clients, test.time_limit, test.workload});
}

SyncRecord sync_of(const std::string& path, int millisecond) {
  const Duration began = milliseconds(millisecond);
  return {0, began, began + microseconds(300), true, began, "fsync()", path};
}

// The tests that a search aims at these calls of its pilot, one after the other.
std::vector<HuntCase> aimed_at(const HuntPlan& plan, const HuntCase& pilot,
                               std::vector<SyncRecord> syncs, std::vector<ChangeRecord> changes,
                               int count) {
  Observations seen;
  seen.disks.syncs = std::move(syncs);
  seen.disks.changes = std::move(changes);
  const auto subject = make_subject(plan);
  Random random(1, 1);
  Corpus corpus;
  corpus.add(plan, subject->survey(pilot, seen), random);
  std::vector<HuntCase> tests;
  const SiteFilter any = [](StrikePlace, const StrikeMoment&) { return true; };
  for (; count > 0; --count) tests.push_back(corpus.aim_next(*subject, any, random).value());
  return tests;
}

bool mixes_kill_with_disk_error(const Scenario& scenario) {
  Scenario replaced = scenario;
  replace_kills_beside_disk_errors(replaced);
  return replaced != scenario;
}

TEST(DiskCases, TheirLinesSurviveBeingWritten) {
  const HuntCase test;
  const auto cut = [](PowerLoss loss) { return Kill{.cuts_power = true, .loss = std::move(loss)}; };
  for (const Fault& fault :
       std::vector<Fault>{cut({.undo = 2}), cut({.undo = PowerLoss::all, .tear = 0}),
                          cut({.spared = {"db/LOG", "a b#,;%\xff", "keep", "10", "s"}}),
                          SetDisk{0, {.failing = true}}}) {
    const Scenario scenario{.faults = {{{}, fault}}, .operations = {}};
    const std::string text = to_text(scenario, numbered_nodes(1));
    EXPECT_THAT(text, testing::StartsWith("scenario 10\n"));
    EXPECT_EQ(read_back(text, test), scenario) << text;
  }
  for (const std::string words : {"undo", "undo 0", "undo 1 undo 2", "tear x", "keep a%2", "x 1"}) {
    EXPECT_THROW(read_back("scenario 6\n0s power-cut n0 " + words, test), ScenarioError) << words;
  }
}

TEST(DiskCases, LinesThatCountCallsSurviveBeingWritten) {
  const HuntCase test;
  for (const Fault& fault :
       std::vector<Fault>{Kill{.before_change = 3},
                          Kill{.cuts_power = true, .loss = {.undo = 2}, .before_change = 1},
                          SetDisk{0, {.full = true, .free_blocks = 1}},
                          SetDisk{0, {.full = true, .free_blocks = 20}}}) {
    const Scenario scenario{.faults = {{{}, fault}}, .operations = {}};
    const std::string text = to_text(scenario, numbered_nodes(1));
    EXPECT_THAT(text, testing::StartsWith("scenario 10\n"));
    EXPECT_EQ(read_back(text, test), scenario) << text;
    EXPECT_TRUE(needs_sandbox(scenario));
  }
  for (const std::string line :
       {"kill n0 before change 0", "kill n0 before change", "power-cut n0 before change x",
        "power-cut n0 before change 1 before change 2", "disk n0 full after -1 blocks"}) {
    EXPECT_THROW(read_back("scenario 7\n0s " + line, test), ScenarioError) << line;
  }
}

TEST(DiskCases, EachErrorEndsWithAPowerCutAndMeetsNoKill) {
  HuntPlan plan = plan_with({FaultKind::kill, FaultKind::disk_full, FaultKind::disk_error});
  plan.time_scale = TimeScale{.start = milliseconds(500), .unit = milliseconds(500)};
  TestOptions options;
  select_nemesis(FaultKind::kill, options.faults);
  select_fault(FaultKind::disk_error, options.faults);
  int with_disk_fault = 0;
  for (std::uint64_t number = 0; number < 200; ++number) {
    options.seed = number;
    for (const Scenario& scenario : {draw_case(plan, number).scenario, generate_faults(options)}) {
      with_disk_fault += has_disk_kind(scenario) ? 1 : 0;
      EXPECT_TRUE(are_disk_errors_cleared(scenario)) << number;
      EXPECT_FALSE(mixes_kill_with_disk_error(scenario)) << number;
    }
  }
  EXPECT_GT(with_disk_fault, 200);
}

TEST(DiskCases, ARareSyncGetsAsManyTestsAsAFrequentOne) {
  const HuntPlan plan = plan_with({FaultKind::power_cut});
  std::vector<SyncRecord> syncs;
  for (int at = 1; at < 500; ++at) {
    syncs.push_back(sync_of(at == 250 ? "snapshot-7.tmp" : "wal/0a" + std::to_string(at), at));
  }
  std::set<std::string> targets;
  for (const HuntCase& test : aimed_at(plan, draw_cluster_pilot(plan, 0), syncs, {}, 4)) {
    targets.insert(to_text(test.aims));
    if (test.aims.front().site.group.starts_with("load fsync() snapshot")) {
      EXPECT_EQ(test.scenario.faults.front().at, microseconds(250'300) - strike_margin);
    }
  }
  EXPECT_THAT(targets, testing::UnorderedElementsAre(
                           "power-cut 32 load fsync() wal/#",
                           "power-cut 32 load fsync() wal/# after fsync() wal/#",
                           "power-cut 32 load fsync() snapshot-#.tmp after fsync() wal/#",
                           "power-cut 32 load fsync() wal/# after fsync() snapshot-#.tmp"));
  EXPECT_THAT(parse_aims("power-cut 4000000000 load fsync() log", {}), testing::IsEmpty());
}

TEST(DiskCases, EveryAimedTestHasAValidScheduleAndAnAimThatAFindingKeeps) {
  HuntPlan plan = plan_with({disk_kinds.begin(), disk_kinds.end()});
  plan.faults.push_back(FaultKind::kill);
  for (const PilotShape shape : {PilotShape{}, {.changes = 300}, {.starts_anew = true}}) {
    const HuntCase pilot = draw_cluster_pilot(plan, 0, shape);
    std::vector<SyncRecord> syncs;
    std::vector<ChangeRecord> changes;
    for (int at = 0; milliseconds(at) < pilot.time_limit; at += 250) {
      syncs.push_back(sync_of("log", at));
      changes.insert(changes.end(), 2, {0, milliseconds(at), 3, "write()", "log"});
    }
    for (HuntCase& test : aimed_at(plan, pilot, syncs, changes, 120)) {
      test.syncs_first = false;
      EXPECT_EQ(read_back(schedule_of(test), test), test.scenario);
      EXPECT_TRUE(are_disk_errors_cleared(test.scenario) && is_fair(test)) << schedule_of(test);
      EXPECT_FALSE(mixes_kill_with_disk_error(test.scenario));
      EXPECT_EQ(test.aims.front().changes, shape.changes);
      EXPECT_TRUE(parse_aims(to_text(test.aims), test.scenario) == test.aims) << to_text(test.aims);
    }
  }
}

TEST(DiskCases, ShrinkingSparesAllFilesButTheCulprit) {
  HuntCase test;
  test.scenario.faults = {{{}, Kill{.cuts_power = true, .loss = {PowerLoss::all, 5}}}};
  const auto loss_of = [](const HuntCase& each) {
    return std::get<Kill>(each.scenario.faults[0].fault).loss;
  };
  const auto fails = [&](const HuntCase& each) {
    return loss_of(each).undo >= 2 && std::ranges::count(loss_of(each).spared, "17") == 0;
  };
  for (bool has_shrunk = true; has_shrunk;) {
    std::vector<DamagedFile> damaged;
    for (int file = 10; file < 40; ++file) {
      const std::string path = std::to_string(file);
      if (std::ranges::count(loss_of(test).spared, path) == 0) damaged.push_back({0, path});
    }
    const std::vector<HuntCase> plainer = with_plainer_disk_faults(test, damaged);
    const auto next = std::ranges::find_if(plainer, fails);
    has_shrunk = next != plainer.end();
    if (has_shrunk) test = *next;
  }
  EXPECT_EQ(loss_of(test).undo, 2U);
  EXPECT_EQ(loss_of(test).tear, std::nullopt);
  EXPECT_EQ(loss_of(test).spared.size(), 29U);
}

TEST(DiskCases, ShrinkingLengthensAFaultOfOneCallWithinTheTest) {
  HuntCase test{.time_limit = milliseconds(90)};
  test.scenario.operations.emplace(few_operations + 1);
  test.scenario.faults = {{milliseconds(5), SetDisk{0, {.full = true}}},
                          {microseconds(5004), SetDisk{0, {}}}};
  std::vector<Duration> ends;
  for (const HuntCase& each : with_longer_disk_faults(test)) {
    ends.push_back(each.scenario.faults.back().at);
    EXPECT_THAT(with_longer_disk_faults(each), testing::IsEmpty());
  }
  EXPECT_THAT(ends, testing::ElementsAre(milliseconds(15), milliseconds(6)));
  test.scenario.operations->pop_back();
  EXPECT_THAT(with_longer_disk_faults(test), testing::IsEmpty());
}

TEST(DiskCases, ShrinkingDemandsNothingThatACorrectProgramMayRefuse) {
  HuntCase test{.nodes = 2, .expected_reads = milliseconds(1)};
  test.scenario.faults = {{{}, SetDisk{0, {.full = true}}}, {{}, SetDisk{0, {}}}};
  drop_unfair_expectations(test);
  EXPECT_EQ(test.expected_reads, std::nullopt);
  test.scenario.faults = {{{}, Kill{0}}, {{}, WipeDisk{0}}};
  EXPECT_FALSE(is_fair(test));
  test.nodes = 1;
  EXPECT_TRUE(is_fair(test));
}

}  // namespace
}  // namespace bruit::workbench::disk_cases_test
