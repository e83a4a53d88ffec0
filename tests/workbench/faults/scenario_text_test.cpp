// Scenario files: every fault and operation survives being written and read again, and what is
// wrong with a file is told with its line.
#include "bruit/workbench/faults/scenario_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench::scenario_text_test {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::StartsWith;

class ScenarioText : public testing::Test {
 protected:
  Scenario parse(std::string_view text) const {
    return parse_scenario(text, {.nodes = names_, .clients = 5, .time_limit = seconds(20)});
  }
  // The message of the error that parse() throws.
  std::string error_of(std::string_view text) const {
    try {
      parse(text);
    } catch (const ScenarioError& error) {
      return error.what();
    }
    return "no error";
  }
  // The same for a file with this line after the header.
  std::string error_of_line(const std::string& line) const {
    return error_of("scenario 1\n" + line + "\n");
  }

  const std::vector<std::string> names_ = numbered_nodes(5);
};

TEST_F(ScenarioText, TheFaultsOfSegmentsAreWrittenAndReadBack) {
  const ScenarioBounds bounds{names_, 1, seconds(20), Workload::application};
  for (const std::string line :
       {"late n0 -> n1 segment 3 by 12ms", "race n0 -> n1 segment 1",
        "race n1 -> n2 segment 2 by 100ms", "race n0 -> n1 segment 1 copy first",
        "race n0 -> n1 segment 1 copy last", "fragment", "fragment n2 -> n1", "idle 400s",
        "idle 400s forget", "idle 400s close n2 -> n1"}) {
    const Scenario scenario = parse_scenario("scenario 8\n0s " + line, bounds);
    EXPECT_THAT(to_text(scenario, names_),
                testing::AllOf(StartsWith("scenario 10\n"), HasSubstr(" " + line + "\n")));
  }
  for (const std::string line :
       {"late n0 -> n1 segment 0 by 1ms", "late n0 -> n1 segment 1", "late n0 -> n0 segment 1 by 1s",
        "late n0 <-> n1 segment 1 by 1s", "race n0 -> n1 segment 1 copy", "fragment n1", "idle",
        "idle 1s close"}) {
    EXPECT_THROW(parse_scenario("scenario 8\n0s " + line, bounds), ScenarioError) << line;
  }
}

TEST_F(ScenarioText, OverlapsRefusalsAndFurtherLoadsAreWrittenAndReadBack) {
  const ScenarioBounds bounds{names_, 1, seconds(20), Workload::application};
  for (const std::string line :
       {"race n0 -> n1 segment 1 to n2", "race n1 -> n3 segment 2 to n2 by 100ms",
        "race n0 -> n1 segment 1 to n2 copy last", "overlap n0 -> n1 segment 2",
        "overlap n0 -> n1 segment 2 to n2 apart", "overlap n0 -> n1 segment 2 reversed apart",
        "overlap n0 -> n1 segment 2 reversed holding n3 -> n1 segment 4 by 100ms",
        "refuse n1 -> n2 segment 3", "idle 400s drop", "load"}) {
    const Scenario scenario = parse_scenario("scenario 9\n0s " + line, bounds);
    EXPECT_THAT(to_text(scenario, names_),
                testing::AllOf(StartsWith("scenario 10\n"), HasSubstr(" " + line + "\n")));
  }
  for (const std::string line :
       {"race n0 -> n1 segment 1 to n0", "race n0 -> n1 segment 1 to", "overlap n0 -> n1",
        "overlap n0 -> n1 segment 1 reversed", "overlap n0 -> n1 segment 1 holding n1 -> n2 segment 1",
        "overlap n0 -> n1 segment 1\n0s race n0 -> n1 segment 2", "refuse n1 -> n2 segment 1 by 1s",
        "load twice"}) {
    EXPECT_THROW(parse_scenario("scenario 9\n0s " + line, bounds), ScenarioError) << line;
  }
}

TEST_F(ScenarioText, AHiddenOutageIsWrittenAndReadBack) {
  const ScenarioBounds bounds{names_, 1, seconds(20), Workload::application};
  for (const std::string line :
       {"between kill n1 at reply 3", "between spare n1 at start",
        "between power-cut n2 at reply 1 after 5s wait 7s expecting errors",
        "between kill n1 at start wait 0s then setup expecting errors"}) {
    EXPECT_THAT(to_text(parse_scenario("scenario 10\n0s " + line, bounds), names_),
                HasSubstr(" " + line + "\n"));
  }
  for (const std::string line :
       {"0s between", "0s between kill n0 at start", "0s between stop n1 at start",
        "0s between kill n1 at reply", "0s between kill n1 at reply 0",
        "0s between kill n1 at reply 1 then setup", "0s between kill n1 at start wait",
        "0s between kill n1 at start wait 25h", "0s between kill n1 at start wait 1s after 1s",
        "1s between kill n1 at start", "setup 0s between kill n1 at start",
        "0s between kill n1 at start\n0s between kill n2 at start",
        "0s between kill n1 at start\n0s race n0 -> n1 segment 1"}) {
    EXPECT_THROW(parse_scenario("scenario 10\n" + line, bounds), ScenarioError) << line;
  }
}

TEST_F(ScenarioText, BurstsErrorsProxiesAndMovesAreWrittenAndReadBack) {
  const ScenarioBounds bounds{names_, 1, seconds(20), Workload::application};
  for (const std::string line :
       {"burst n0 -> n1 segment 2 copies 20", "burst n0 -> n1 segment 2 copies 200 in turn",
        "refuse n2", "serve n2", "kill n1 behind proxy", "kill n1 then move"}) {
    const std::string text = "scenario 10\n0s " + line;
    EXPECT_THAT(to_text(parse_scenario(text, bounds), names_), HasSubstr(" " + line + "\n"));
    EXPECT_THAT(error_of(text), HasSubstr("applies only to an application"));
  }
  for (const std::string line :
       {"0s burst n0 -> n1 segment 1 copies 0", "0s burst n0 -> n1 segment 1 copies 201",
        "0s burst n0 -> n1 segment 1 copies", "0s burst n0 -> n1 segment 1 in turn copies 2",
        "0s burst n0 -> n1 segment 1\n0s race n0 -> n1 segment 2", "0s refuse", "0s serve n1 n2",
        "setup 0s refuse n1", "0s move n1", "0s kill n1 behind proxy then move"}) {
    EXPECT_THROW(parse_scenario("scenario 10\n" + line, bounds), ScenarioError) << line;
  }
}

TEST_F(ScenarioText, EveryVersionIsReadAndTheCurrentOneIsWritten) {
  for (int version = 1; version <= 10; ++version) {
    EXPECT_EQ(to_text(parse("scenario " + std::to_string(version) + "\n1s heal\n"), names_),
              "scenario 10\n1s              heal\n");
  }
  EXPECT_THAT(error_of("scenario 11\n"), HasSubstr("The versions are 1 to 10"));
}

TEST_F(ScenarioText, AnOperationCanNameANode) {
  const Scenario scenario = parse("scenario 4\n1s client n3 read\n1s client 3 read\n");
  EXPECT_EQ(scenario.operations->front().client, 3U);
  EXPECT_TRUE(scenario.operations->front().is_for_node);
  EXPECT_FALSE(scenario.operations->back().is_for_node);
  EXPECT_THAT(to_text(scenario, names_), StartsWith("scenario 10\n"));
  EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
  EXPECT_THAT(error_of_line("1s client n9 read"), HasSubstr("below 5, or a node"));
}

TEST_F(ScenarioText, PowerCutsAndPreemptionAreWrittenAndReadBack) {
  for (const Fault& fault :
       {Fault(Kill{.node = 2, .cuts_power = true}), Fault(SetPreemption{0.05})}) {
    const Scenario scenario{.faults = {{seconds(1), fault}}, .operations = {}};
    EXPECT_THAT(to_text(scenario, names_), StartsWith("scenario 10\n"));
    EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
  }
  EXPECT_THAT(error_of_line("1s power-cut"), HasSubstr("power-cut NODE"));
  EXPECT_THAT(error_of_line("1s preempt 2"), HasSubstr("not a probability"));
}

TEST_F(ScenarioText, ASyncIsWrittenAndReadBack) {
  const Scenario scenario{.faults = {{{}, SyncDisks{}}}, .operations = {}};
  EXPECT_THAT(to_text(scenario, names_), StartsWith("scenario 10\n"));
  EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
  EXPECT_THAT(error_of_line("1s sync n0"), HasSubstr("expected `sync`"));
}

TEST_F(ScenarioText, EveryFaultSurvivesBeingWrittenAndReadAgain) {
  const Links one{{0}, {1}, false};
  const Links many{{1, 3}, {0, 2, 4}, true};
  const LatencyModel slow{LatencyDistribution::exponential, milliseconds(300)};
  Scenario scenario;
  scenario.faults = {
      {seconds(0),
       StartPartition{PartitionShape::majority, {{2, 3, 4}, {2, 3, 4}, {0, 1}, {0, 1}, {0, 1}}}},
      {nanoseconds(1), StopPartition{}},
      {microseconds(1500), CutLinks{one}},
      {milliseconds(2), CutLinks{many}},
      {milliseconds(3), MendLinks{one}},
      {milliseconds(3), CutLinks{{{0, 3}, {2, 5, 8}, false}}},  // lin-kv and lin-tso
      {milliseconds(3), MendLinks{{{6}, {1}, true}}},           // seq-kv
      {milliseconds(3), SetLatency{{}, slow}},
      {milliseconds(3), SetLatency{many, {LatencyDistribution::uniform, Duration::zero()}}},
      {seconds(4), SetLoss{0.1}},
      {seconds(5), SetDuplication{1.0 / 3}},
      {seconds(6), SetReordering{1, milliseconds(50)}},
      {seconds(6), SetReordering{1, milliseconds(5), milliseconds(2)}},
      {seconds(7), Kill{0}},
      {seconds(7), Kill{1, 3}},
      {seconds(7), Kill{2, Kill::all}},
      {seconds(7), SetDisk{0, {.full = true}}},
      {seconds(7), SetDisk{0, {.slower_by = milliseconds(300)}}},
      {seconds(7), SetDisk{0, {}}},
      {seconds(7), WipeDisk{4}},
      {seconds(8), Restart{0}},
      {seconds(9), Pause{4}},
      {seconds(10), Resume{4}},
      {seconds(11), SetClockRate{2, -500'000}},
      {seconds(12), StallLinks{{}, milliseconds(300)}},
      {seconds(12), StallLinks{many, nanoseconds(1)}},
      {seconds(13), LoseMessage{{0, 4, 1}}},
      {seconds(13), DoubleMessage{{4, 0, 12}, {}}},
      {seconds(13), DoubleMessage{{4, 0, 13}, seconds(2)}},
      {seconds(13), HoldMessage{{1, 2, UINT64_MAX}}},
      {seconds(14), ReleaseMessage{{1, 2, UINT64_MAX}}},
      {nanoseconds(19'999'999'999), SetClockRate{2, 0}},
  };
  EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
}

TEST_F(ScenarioText, OperationsSurviveTooAndNoneIsNotTheSameAsAnEmptyLoad) {
  Scenario scenario;
  EXPECT_FALSE(parse(to_text(scenario, names_)).operations.has_value());
  scenario.operations = {{.at = seconds(0), .client = 4},
                         {.at = milliseconds(1234), .client = 0, .what = {Verb::read}}};
  EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
  scenario.operations.emplace();  // what --shrink leaves of a run that needs none
  EXPECT_EQ(parse(to_text(scenario, names_)), scenario);
}

TEST_F(ScenarioText, WhatTheGeneratorDrawsSurvivesForManySeeds) {
  TestOptions options;
  options.load.nodes = names_;
  options.load.time_limit = seconds(20);
  options.faults.interval = seconds(1);
  options.environment.latency = milliseconds(7);
  select_fault(FaultKind::partition, options.faults);
  options.faults.kinds.merge(chaos());
  for (options.seed = 0; options.seed < 200; ++options.seed) {
    const Scenario scenario = generate_faults(options);
    ASSERT_GT(scenario.faults.size(), 5U);
    EXPECT_EQ(parse(to_text(scenario, names_)), scenario) << "seed " << options.seed;
  }
}

TEST_F(ScenarioText, IsWhatPeopleWouldWrite) {
  const Scenario scenario = parse(
      "# A file may begin with a remark.\n"
      "scenario 1\r\n"
      "\n"
      "0s\tpartition majority n0,n1 drop n4,n3,n2 ;n2,n3,n4 drop n0,n1\r\n"
      "8.25s heal # and so the trouble ends\n"
      "9s cut n3 <-> n4\n"
      "9s cut seq-kv,lin-kv,n1 -> n3\n"
      "9s lose n3 -> n4 message 3\n"
      "9s double n3 -> n4 message 4\n"
      "9s double n3 -> n4 message 5 after 0.5s\n"
      "9s hold n3 -> n4 message 6\n"
      "9.5s release n3 -> n4 message 6\n"
      "10s stall 300ms\n"
      "10s stall n0 <-> n2,n1 1s\n"
      "1s client 2 broadcast");
  EXPECT_EQ(to_text(scenario, names_),
            "scenario 10\n"
            "0s              partition majority n0,n1 drop n2,n3,n4; n2,n3,n4 drop n0,n1\n"
            "8.25s           heal\n"
            "9s              cut n3 <-> n4\n"
            "9s              cut n1,lin-kv,seq-kv -> n3\n"
            "9s              lose n3 -> n4 message 3\n"
            "9s              double n3 -> n4 message 4\n"
            "9s              double n3 -> n4 message 5 after 500ms\n"
            "9s              hold n3 -> n4 message 6\n"
            "9.5s            release n3 -> n4 message 6\n"
            "10s             stall 300ms\n"
            "10s             stall n0 <-> n1,n2 1s\n"
            "1s              client 2 broadcast\n");
}

TEST_F(ScenarioText, ErrorsNameTheLine) {
  EXPECT_EQ(error_of(""), "the file is empty; expected \"scenario 10\"");
  EXPECT_THAT(error_of("# nothing\n\n"), HasSubstr("empty"));
  EXPECT_THAT(error_of("\nscenario 99\n"), StartsWith("line 2: expected \"scenario 10\""));
  EXPECT_THAT(error_of("scenario 1\n\n1s heal\n2s hael\n"),
              StartsWith("line 4: \"hael\" is not a valid fault; expected partition, heal, cut"));
}

TEST_F(ScenarioText, ErrorsSayWhatWasExpected) {
  const std::vector<std::pair<std::string, std::string>> lines = {
      {"soon heal", "soon"},
      {"1s", "has only a time"},
      {"20s heal", "20s is not before the end of the load, 20s"},
      {"-1s heal", "-1s"},
      {"1s heal n1", "expected `heal` or `heal NODES -> NODES`"},
      {"1s partition", "expected `partition SHAPE NODES drop NODES"},
      {"1s partition halves n0 drop n1", "\"halves\" is not a shape"},
      {"1s partition one n0 drops n1", "expected `partition SHAPE"},
      {"1s partition one n0 drop n1 n2 drop n3", "expected `partition SHAPE"},
      {"1s partition one n0 drop n1; n0 drop n2", "n0 is given twice before `drop`"},
      {"1s cut n0 n1", "expected `cut NODES -> NODES`"},
      {"1s mend n0 - n1", "expected `NODES -> NODES` or `NODES <-> NODES`"},
      {"1s cut n0,n0 -> n1", "a node is given twice in a list"},
      {"1s cut n0, -> n1", "\"\" is not a node"},
      {"1s cut n5 -> n1", "\"n5\" is not a node; expected n0 to n4"},
      {"1s cut n1 -> kv", "\"kv\" is not a node"},
      {"1s stall n1 -> lin-kv 5ms", "\"lin-kv\" is not a node"},
      {"1s latency 5ms", "expected `latency DISTRIBUTION MEAN`"},
      {"1s latency normal 5ms", "expected constant, uniform or exponential"},
      {"1s latency uniform 2h", "2h is too long; expected at most 1h"},
      {"1s loss", "expected `loss PROBABILITY`"},
      {"1s loss 1.5", "\"1.5\" is not a probability"},
      {"1s loss nan", "\"nan\" is not a probability"},
      {"1s duplicate -0.1", "\"-0.1\" is not a probability"},
      {"1s reorder 0.1 50ms", "expected `reorder PROBABILITY by DURATION [to DURATION]`"},
      {"1s reorder 0.1 by 50ms to 20ms", "SHORTEST to LONGEST"},
      {"1s kill",
       "expected `kill NODE [before change NUMBER | keeping NUMBER | behind proxy | then move]`"},
      {"1s kill n0 n1",
       "expected `kill NODE [before change NUMBER | keeping NUMBER | behind proxy | then move]`"},
      {"1s kill n0 keeping some", "\"some\" is not a number of entries"},
      {"1s pause", "expected `pause NODE`"},
      {"1s disk n0",
       "expected `disk NODE full`, `disk NODE full after NUMBER blocks`, `disk NODE failing`, "
       "`disk NODE slow DURATION` or `disk NODE usual`"},
      {"1s disk n0 slow soon", "soon"},
      {"1s clock n0 200ppm", "expected `clock NODE +200ppm`"},
      {"1s clock n0 +200", "expected `clock NODE +200ppm`"},
      {"1s clock n0 +500001ppm", "expected -500000 to +500000 ppm"},
      {"1s clock n0 +-5ppm", "is not a rate"},
      {"1s stall", "expected `stall DURATION` or `stall NODES -> NODES DURATION`"},
      {"1s stall n0 300ms", "expected `stall DURATION` or `stall NODES -> NODES DURATION`"},
      {"1s stall n0 - n1 300ms", "expected `NODES -> NODES` or `NODES <-> NODES`"},
      {"1s stall 0s", "0s is too short; expected a duration above zero"},
      {"1s stall 2h", "2h is too long; expected at most 1h"},
      {"1s lose", "expected `lose NODE -> NODE message NUMBER`"},
      {"1s lose n0 -> n1 3", "expected `lose NODE -> NODE message NUMBER`"},
      {"1s lose n0 <-> n1 message 3", "expected `lose NODE -> NODE message NUMBER`"},
      {"1s hold n0,n2 -> n1 message 3", "\"n0,n2\" is not a node; expected n0 to n4"},
      {"1s release n1 -> n1 message 3", "n1 cannot be both sender and receiver"},
      {"1s lose n0 -> n1 message 0", "\"0\" is not a valid message number; expected a whole"},
      {"1s lose n0 -> n1 message 1.5", "\"1.5\" is not a valid message number"},
      {"1s lose n0 -> n1 message 18446744073709551616", "is not a valid message number"},
      {"1s double n0 -> n1 message 3 by 5ms", "expected `double NODE -> NODE message NUMBER` or"},
      {"1s double n0 -> n1 message 3 after", "expected `double NODE -> NODE message NUMBER` or"},
      {"1s double n0 -> n1 message 3 after 2h", "2h is too long"},
      {"1s client 5 read", "\"5\" is not a valid client; expected a number below 5"},
      {"1s client 1 write",
       "expected `client NUMBER broadcast`, `client NUMBER read` or `client none`"},
  };
  for (const auto& [line, expected] : lines) {
    EXPECT_THAT(error_of_line(line), testing::AllOf(StartsWith("line 2: "), HasSubstr(expected)))
        << line;
  }
}

TEST_F(ScenarioText, TimesDoNotDescend) {
  EXPECT_THAT(error_of_line("2s heal\n1s heal"), HasSubstr("1s is before the fault above it"));
  EXPECT_THAT(error_of_line("2s client 0 read\n1s client 0 read"),
              HasSubstr("earlier than the one above it"));
  // Faults and operations may be mixed.
  EXPECT_EQ(error_of_line("2s heal\n1s client 0 read"), "no error");
}

TEST(Scenario, FitsANumberOfNodesIfItNamesNoneBeyond) {
  EXPECT_TRUE(fits(Kill{4}, 5));
  EXPECT_FALSE(fits(Kill{4}, 4));
  EXPECT_TRUE(fits(CutLinks{{{0}, {1, 2}}}, 3));
  EXPECT_TRUE(fits(CutLinks{{{0}, {1, 6}}}, 3)) << "the last service";
  EXPECT_FALSE(fits(CutLinks{{{0}, {1, 6}}}, 2));
  EXPECT_FALSE(fits(SetLatency{Links{{3}, {0}}, {}}, 3));
  EXPECT_TRUE(fits(SetLatency{}, 1));
  EXPECT_TRUE(fits(StartPartition{PartitionShape::one, {{1}, {0}}}, 2));
  EXPECT_FALSE(fits(StartPartition{PartitionShape::one, {{1}, {0}}}, 3));
  EXPECT_TRUE(fits(SetLoss{0.5}, 1));
  EXPECT_TRUE(fits(LoseMessage{{0, 2, 1}}, 3));
  EXPECT_FALSE(fits(LoseMessage{{0, 2, 1}}, 2));
  EXPECT_FALSE(fits(ReleaseMessage{{2, 0, 1}}, 2));
  EXPECT_TRUE(fits(StallLinks{{}, seconds(1)}, 1));
  EXPECT_FALSE(fits(StallLinks{Links{{0}, {1, 2}}, seconds(1)}, 2));
}

TEST(Scenario, KnowsWhichFaultsConcernANode) {
  EXPECT_TRUE(concerns_node(Kill{}));
  EXPECT_TRUE(concerns_node(SetClockRate{}));
  EXPECT_FALSE(concerns_node(StopPartition{}));
  EXPECT_FALSE(concerns_node(SetLoss{}));
  EXPECT_FALSE(concerns_node(LoseMessage{}));
}

TEST(Scenario, KnowsWhichFaultsConcernASingleMessage) {
  const Fault hold = HoldMessage{{1, 0, 7}};
  ASSERT_NE(message_of(hold), nullptr);
  EXPECT_EQ(*message_of(hold), (NthMessage{1, 0, 7}));
  EXPECT_EQ(message_of(SetLoss{}), nullptr);
}

}  // namespace
}  // namespace bruit::workbench::scenario_text_test
