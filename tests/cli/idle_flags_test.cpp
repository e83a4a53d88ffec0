// Flags that would change nothing are refused, or only noted if Maelstrom accepts them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::idle_flags_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

TEST(IdleFlags, AreRefusedWithWhatTheyNeed) {
  const struct {
    Words words;
    const char* said;
  } commands[] = {
      {{"sim", "--seed", "1", "--strategy", "flood", "--journal"}, "expected --strategy rounds"},
      {{"sim", "--seed", "1", "--sync", "9ms"}, "expected --journal"},
      {{"sim", "--region-latency", "9"}, "there is only one region. Add --regions"},
      {{"sim", "--regions", "2"}, "all regions have the same latency. Add --region-latency"},
      {{"sim", "--nemesis", "kill", "--nemesis-shape", "one"}, "Add --nemesis partition"},
      {{"sim", "--strategy", "tree", "--fan-out", "3"},
       "--fan-out: without effect: tree does not use it; expected --strategy rounds"},
      {{"sim", "--seed", "1", "--seeds", "0..9"}, "--seed"},
      {{"test", "--strategy", "rounds", "--skip-waiting"},
       "it applies only to programs. Add --bin"},
      {{"node", "--strategy", "flood", "--journal", "x"}, "expected --strategy rounds"},
      {{"explore", "--retry-first", "9ms"}, "expected --strategy reliable-flood or tree"},
      {{"explore", "--list", "--json", "x"}, "--list"},
      {{"hunt", "--strategy", "rounds", "--strict"}, "it applies only to programs. Add --bin"},
      {{"report", "--trace", program("bruit"), "other"}, "--trace: replaces RUN"},
      {{"sweep", "--csv", "x", "merge", "y"}, "--csv: must come after `merge`"},
  };
  for (const auto& [words, said] : commands) {
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 254) << testing::PrintToString(words);
    EXPECT_THAT(finished.err, HasSubstr(said)) << testing::PrintToString(words);
  }
}

TEST(IdleFlags, OfMaelstromAreNotedInASimulation) {
  const struct {
    Words words;
    const char* said;
  } commands[] = {
      {{"--nemesis-interval", "3"}, "Add --nemesis"},
      {{"--latency-dist", "uniform"}, "Add --latency"},
      {{"--topology", "line"}, "note: --topology: without effect: it applies only to programs"},
      {{"--log-stderr"}, "note: --log-stderr: without effect: it applies only to programs"},
  };
  for (const auto& [words, said] : commands) {
    Words line{"sim", "--seed", "2", "--time-limit", "3"};
    line.insert(line.end(), words.begin(), words.end());
    const Finished finished = run_bruit(line);
    EXPECT_EQ(finished.code, 0) << testing::PrintToString(words);
    EXPECT_THAT(finished.err, HasSubstr(said)) << testing::PrintToString(words);
  }
}

TEST(IdleFlags, GiveWayToASchedule) {
  const TemporaryFolder folder;
  const std::string file = (folder.path() / "schedule").string();
  std::ofstream(file) << "scenario 1\n0s client 0 broadcast\n";
  for (const Words& idle : {Words{"--nemesis", "partition"}, Words{"--rate", "9"}}) {
    Words words{"sim", "--seed", "1", "--schedule", file};
    words.insert(words.end(), idle.begin(), idle.end());
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 0) << finished.err;
    EXPECT_THAT(finished.err, HasSubstr("note: " + idle.front() + ": without effect: "));
  }
}

// Else nobody could run what --shrink prints.
TEST(IdleFlags, AreNoneThatAScheduleWasMadeWith) {
  const TemporaryFolder folder;
  const std::string file = (folder.path() / "schedule").string();
  std::ofstream(file) << "scenario 1\n";
  const Finished finished = run_bruit(
      {"sim", "--seed", "1", "--time-limit", "1", "--latency-dist", "uniform", "--schedule", file});
  EXPECT_EQ(finished.code, 0) << finished.err;
}

TEST(IdleFlags, OfMaelstromAreNoted) {
  const Finished finished = BruitCommand("test", {"--strategy", "rounds", "--time-limit", "1",
                                                  "--topology", "line", "--key-count", "5"})
                                .finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  EXPECT_THAT(finished.err,
              HasSubstr("note: --topology: without effect: it applies only to programs"));
  EXPECT_THAT(finished.err,
              HasSubstr("note: --key-count: without effect: this workload has no keys"));
}

TEST(IdleFlags, AreNoneWithTheirOtherHalf) {
  const Finished finished = run_bruit({"sim",     "--seed",      "1",      "--time-limit",
                                       "1",       "--challenge", "3c",     "--nemesis-interval",
                                       "1",       "--latency",   "9",      "--latency-dist",
                                       "uniform", "--regions",   "2",      "--region-latency",
                                       "9",       "--journal",   "--sync", "1ms"});
  EXPECT_THAT(finished.err, Not(HasSubstr("without effect")));
  EXPECT_NE(finished.code, 254);
}

}  // namespace
}  // namespace bruit::cli::idle_flags_test
