// `bruit test` without a program and `bruit challenge --sim`: virtual time, the same files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"
#include "maelstrom/child.h"

namespace bruit::cli::virtual_time_test {
namespace {

using testing::HasSubstr;

TEST(VirtualTest, WithoutAProgramTestsAStrategyAtOnceAndStoresTheSameFiles) {
  // In real time, an hour of load would exceed the deadline of finish().
  BruitCommand test("test", {"--node-count", "5", "--time-limit", "1h", "--rate", "0.25",
                             "--strategy", "tree", "--seed", "7"});
  const Finished finished = test.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  EXPECT_THAT(finished.err, HasSubstr("no --bin: simulating tree, seed 7"));
  for (const auto* file : {"results.edn", "results.json", "history.edn", "history.txt"}) {
    EXPECT_TRUE(std::filesystem::exists(test.run_folder() / file)) << file;
  }
  const auto results = test.results();
  EXPECT_EQ(results.at("strategy"), "tree");
  EXPECT_EQ(results.at("valid"), true);
  EXPECT_EQ(results.at("invariants").at("valid"), true);
  EXPECT_EQ(results.at("trace-hash").as_string().size(), 16U);
}

TEST(VirtualTest, ABrokenInvariantIsAnInvalidTest) {
  BruitCommand test("test", {"--node-count", "5", "--time-limit", "20", "--strategy", "flood",
                             "--nemesis", "partition", "--rate", "50", "--seed", "2"});
  const Finished finished = test.finish();
  EXPECT_EQ(finished.code, 1) << finished.err;
  EXPECT_EQ(test.results().at("invariants").at("valid"), false);
}

TEST(VirtualTest, DoesNotCallAValueLostBeforeItsBudgetIsOver) {
  BruitCommand test("test",
                    {"--strategy", "rounds", "--node-count", "5", "--time-limit", "20", "--latency",
                     "100", "--max-latency", "60s", "--median-latency", "60s"});
  EXPECT_EQ(test.finish().code, 0) << test.file("results.edn");
  BruitCommand hunt("hunt", {"--strategy", "rounds", "--max-latency", "30s", "--median-latency",
                             "30s", "--tests", "60"});
  const Finished hunted = hunt.finish();
  EXPECT_EQ(hunted.code, 0) << hunted.out;
}

TEST(VirtualTest, RefusesWhatNeedsAProgram) {
  EXPECT_EQ(BruitCommand("test", {"--", "--verbose"}).finish().code, 254);
  EXPECT_EQ(BruitCommand("test", {"--strategy", "rounds", "-w", "echo"}).finish().code, 254);
  EXPECT_EQ(BruitCommand("test", {"--strategy", "no-such"}).finish().code, 254);
}

TEST(VirtualTest, HasTheDisksThatAreBrokenOrRefuses) {
  const TemporaryFolder folder;
  const std::string schedule = (folder.path() / "schedule").string();
  for (const char* fault : {"1s wipe n1", "1s disk n1 full"}) {
    std::ofstream(schedule) << "scenario 1\n" << fault << "\n";
    const Finished without =
        BruitCommand("test", {"--strategy", "rounds", "--schedule", schedule}).finish();
    EXPECT_EQ(without.code, 254) << fault;
    EXPECT_THAT(without.err,
                HasSubstr("--schedule: disk and wipe faults need nodes with journals"));
    const Finished with = BruitCommand("test", {"--strategy", "rounds", "--time-limit", "5",
                                                "--schedule", schedule, "--journal"})
                              .finish();
    EXPECT_EQ(with.code, 0) << with.err;
  }
  EXPECT_EQ(BruitCommand("test", {"--strategy", "rounds", "--faults", "disk"}).finish().code, 254);
}

TEST(VirtualTest, SaysThatItTookTheDisksOfWhoeverWasAsked) {
  const TemporaryFolder folder;
  const auto schedule = folder.path() / "full.txt";
  std::ofstream(schedule) << "scenario 1\n0s disk n0 full\n0s disk n1 full\n";
  const Finished finished =
      BruitCommand("test", {"--strategy", "rounds", "--node-count", "2", "--time-limit", "5",
                            "--rate", "20", "--journal", "--schedule", schedule.string()})
          .finish();
  EXPECT_THAT(finished.err,
              HasSubstr("every node that was sent `broadcast`, or corrupted its disk"));
}

TEST(VirtualTest, WaitsForValuesThatMayTakeLong) {
  const std::vector<std::string> patient{"--max-latency", "1min", "--median-latency", "1min"};
  std::vector<std::string> words{"--strategy", "rounds", "--time-limit", "20"};
  words.insert(words.end(), patient.begin(), patient.end());
  const Finished test = BruitCommand("test", words).finish();
  EXPECT_EQ(test.code, 0) << test.err;
  words = {"-k", "1", "--kinds", "loss", "--node-count", "2", "--found", "/dev/null"};
  words.insert(words.begin(), "explore");
  words.insert(words.end(), patient.begin(), patient.end());
  const Finished explored = run_bruit(words);
  EXPECT_EQ(explored.code, 0) << explored.out;
}

TEST(RealTest, TakesNoFlagsOfStrategies) {
  const Finished finished =
      BruitCommand("test", {"--bin", program("broadcast-3a"), "--fan-out", "2"}).finish();
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--fan-out: applies only to the built-in strategies"));
}

// A script whose variable is not set would else test one of our own nodes, and be told that all is
// well.
TEST(Values, ThatAreEmptyAreRefused) {
  const std::vector<std::string> commands[] = {
      {"test", "--bin", ""},     {"challenge", "3a", "--bin", ""},
      {"hunt", "--bin", ""},     {"test", "--store", ""},
      {"sim", "--schedule", ""}, {"test", "--json", ""},
      {"node", "--journal", ""}, {"explain", ""},
      {"serve", "--store", ""},  {"sweep", "--shard", ""}};
  for (const std::vector<std::string>& words : commands) {
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 254) << testing::PrintToString(words);
    EXPECT_THAT(finished.err, HasSubstr(": is empty; give it a value, or omit it"))
        << testing::PrintToString(words);
  }
  EXPECT_EQ(BruitCommand("test", {"--strategy", "rounds", "--time-limit", "1", "--name", ""})
                .finish()
                .code,
            0);
}

TEST(Commands, AlsoSayWhichFlagWasMeant) {
  const Finished finished = run_bruit({"--versoin"});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err,
              HasSubstr("there is no command \"--versoin\". Did you mean --version?"));
}

TEST(Commands, ThatDoNotExistAreNamedWithThoseThatDo) {
  maelstrom::Child misspelt("bruit", {"tset", "-w", "echo"});
  EXPECT_EQ(misspelt.wait(), 254);
  EXPECT_THAT(misspelt.errors(), HasSubstr("there is no command \"tset\". Did you mean test? "
                                           "The commands are init, hunt, "));
}

TEST(Numbers, ThatNoIntegerHoldsAreNamedWithWhatWasExpected) {
  maelstrom::Child sim("bruit", {"sim", "--expect-pending", "18446744073709551616"});
  EXPECT_EQ(sim.wait(), 254);
  EXPECT_THAT(sim.errors(), HasSubstr("--expect-pending: \"18446744073709551616\" is not a whole"));
  const Finished port = BruitCommand("serve", {"--port", "65536"}).finish();
  EXPECT_EQ(port.code, 254);
  EXPECT_THAT(port.err, HasSubstr("--port: \"65536\" is not a whole number from 0 to 65535"));
}

TEST(VirtualChallenge, AllAreTakenAtOnceInBothNetworkModels) {
  for (const auto* network : {"maelstrom", "ideal"}) {
    BruitCommand challenge("challenge", {"all", "--sim", "--seed", "1", "--network", network});
    const Finished finished = challenge.finish();
    EXPECT_EQ(finished.code, 0) << finished.out << finished.err;
    EXPECT_THAT(finished.out, HasSubstr("3e"));
  }
}

TEST(VirtualChallenge, GivesArgumentsToTheStrategy) {
  BruitCommand challenge("challenge", {"3e", "--sim", "--seed", "1", "--", "--strategy", "tree"});
  challenge.finish();
  EXPECT_EQ(challenge.results().at("strategy"), "tree");
  EXPECT_EQ(BruitCommand("challenge", {"3e", "--sim", "--", "--no-such"}).finish().code, 254);
}

}  // namespace
}  // namespace bruit::cli::virtual_time_test
