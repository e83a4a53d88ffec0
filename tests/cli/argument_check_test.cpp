// Mistyped flags must never change a test silently.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::argument_check_test {
namespace {

using testing::HasSubstr;
using testing::Not;

// The missing program ends the command right after its arguments are parsed.
std::string stderr_of_test(std::vector<std::string> words) {
  words.insert(words.begin(), {"--bin", "/no/such/node"});
  return BruitCommand("test", words).finish().err;
}

// Returns the JSON of one short simulation without its wall-clock time.
boost::json::object simulated(std::vector<std::string> words) {
  words.insert(words.begin(),
               {"sim", "--seed", "1", "--time-limit", "2", "--node-count", "3", "--json", "-"});
  const Finished finished = run_bruit(words);
  EXPECT_LE(finished.code, 2) << finished.err;
  boost::json::object result = boost::json::parse(finished.out).as_object();
  result.erase("wall_seconds");
  return result;
}

TEST(ArgumentCheck, RejectsALongFlagWithOneDash) {
  const std::vector<std::pair<std::string, std::string>> mistakes{
      {"-nemesis", "--nemesis"},  {"-nemesis=kill", "--nemesis"},  {"-nemsis", "--nemesis"},
      {"-nodes", "--nodes"},      {"-node-count", "--node-count"}, {"-workload", "--workload"},
      {"-name", "--name"},        {"-no-trace", "--no-trace"},     {"-rate", "--rate"},
      {"-strategy", "--strategy"}};
  for (const auto& [typed, meant] : mistakes) {
    const Finished finished = BruitCommand("test", {typed, "partition"}).finish();
    EXPECT_EQ(finished.code, 254) << typed;
    EXPECT_THAT(finished.err, HasSubstr("Did you mean " + meant + "?")) << typed;
  }
}

TEST(ArgumentCheck, AcceptsShortFlagsWithAttachedValues) {
  BruitCommand command("test", {"-wbroadcast", "-nnode1", "-nnode2", "--time-limit", "2", "--name",
                                "-nemesis", "--no-report", "--strategy", "rounds"});
  EXPECT_THAT(command.finish().err, Not(HasSubstr("dash")));
  EXPECT_EQ(command.results().at_pointer("/test/node-count"), 2);
}

TEST(ArgumentCheck, WarnsOfAFlagThatGoesToTheNode) {
  for (const std::string typed : {"–-nemesis", "—nemesis", "-–nemesis", "−−nemesis=kill"}) {
    EXPECT_THAT(stderr_of_test({typed, "partition"}),
                testing::ContainsRegex("warning: --nemesis has no effect.*typographic character"));
  }
  for (const std::string typed : {"nemesis", " --nemesis", "---nemesis", "\xC2\xA0--nemesis"}) {
    EXPECT_THAT(stderr_of_test({typed, "partition"}), HasSubstr("--nemesis has no effect"));
  }
  EXPECT_THAT(stderr_of_test({"--", "–verbose"}), HasSubstr("typographic character"));
  EXPECT_THAT(stderr_of_test({"\r"}), HasSubstr("Windows line ends"));
  EXPECT_THAT(stderr_of_test({"--name", "--strict"}), HasSubstr("taken as the value of --name"));
  EXPECT_THAT(stderr_of_test({"--nodes", "5"}), HasSubstr("use --node-count 5"));
  EXPECT_THAT(stderr_of_test({"--name", "a – b", "x", "--", "--strict"}),
              Not(HasSubstr("warning")));
}

TEST(ArgumentCheck, NamesTheCharacterThatMadeACommandInvalid) {
  for (const std::string typed : {"–-nemesis", "--node–count"}) {
    const Finished finished = run_bruit({"sim", typed, "3"});
    EXPECT_EQ(finished.code, 254);
    EXPECT_THAT(finished.err, HasSubstr("typographic character (U+2013)"));
  }
}

TEST(ArgumentCheck, ReadsNumbersAsDecimal) {
  EXPECT_EQ(simulated({"--node-count", "010", "--seed", "09", "--fan-out", "08"}),
            simulated({"--node-count", "10", "--seed", "9", "--fan-out", "8"}));
  const auto swept = [](const std::string& count) {
    return run_bruit({"sweep", "--node-count", count, "--time-limit", "1", "--seeds", "0..0",
                      "--csv", "-"})
        .out;
  };
  EXPECT_EQ(swept("010"), swept("10"));
  EXPECT_NE(swept("010"), swept("8"));
}

TEST(ArgumentCheck, AcceptsUnitsAndBareNumbersForEveryDuration) {
  EXPECT_EQ(
      simulated({"--time-limit",       "3000ms", "--latency",     "0.02s", "--nemesis", "partition",
                 "--nemesis-interval", "300 ms", "--recovery",    "1min",  "--regions", "2",
                 "--region-latency",   "1500US", "--max-latency", "700",   "--faults",  "stall=30",
                 "--start-spread",     "2.5"}),
      simulated({"--time-limit",       "3",     "--latency",     "20",    "--nemesis", "partition",
                 "--nemesis-interval", "0.3",   "--recovery",    "60",    "--regions", "2",
                 "--region-latency",   "1.5",   "--max-latency", "700ms", "--faults",  "stall=30ms",
                 "--start-spread",     "2500us"}));
  EXPECT_EQ(run_bruit({"explore", "--latency", "0.05s", "-k", "0", "--count"}).code, 0);
  EXPECT_THAT(run_bruit({"sim", "--time-limit", "1w"}).err, HasSubstr("the units are"));
  EXPECT_EQ(run_bruit({"sim", "--latency", "2h"}).code, 254);
}

TEST(ArgumentCheck, AcceptsTheSameFaultWordsEverywhere) {
  EXPECT_EQ(simulated({"--faults", "Double = 0.1, FREEZE , order"}),
            simulated({"--faults", "duplicate=0.1,pause,reorder"}));
  EXPECT_EQ(simulated({"--nemesis", "Partition, freeze"}),
            simulated({"--nemesis", "partition,pause"}));
  EXPECT_EQ(simulated({"--faults", "partition"}), simulated({"--nemesis", "partition"}));
  const auto counted = [](const std::string& kinds) {
    const Finished finished =
        run_bruit({"explore", "--count", "--values", "one", "--node-count", "2", "--kinds", kinds});
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  };
  EXPECT_EQ(counted("Duplicate, pause"), counted("double,freeze"));
}

}  // namespace
}  // namespace bruit::cli::argument_check_test
