// bruit sim as people start it: what it refuses before it begins, and Ctrl-C.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <algorithm>
#include <boost/json.hpp>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::sim_command_test {
namespace {

using testing::HasSubstr;
using testing::Not;

Finished sim(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "sim");
  return run_bruit(arguments);
}

TEST(SimCommand, RefusesWorkloadsThatStrategiesDoNotAnswer) {
  for (const auto* workload : {"echo", "lin-kv", "g-counter"}) {
    const Finished finished = sim({"-w", workload, "--seeds", "0"});
    EXPECT_EQ(finished.code, 254) << workload;
    EXPECT_THAT(finished.err, HasSubstr("only broadcast can be simulated"));
  }
}

TEST(SimCommand, ChecksALimitOnComponentProgressInALargeCluster) {
  const TemporaryFolder folder;
  const std::string schedule = (folder.path() / "schedule.txt").string();
  std::ofstream(schedule) << "scenario 1\n0s pause n0\n0s client 1 broadcast\n";
  const Finished finished =
      sim({"--strategy", "tree", "--node-count", "2001", "--concurrency", "2", "--time-limit", "5",
           "--latency", "100", "--seed", "1", "--schedule", schedule, "--expect-component-progress",
           "1ms", "--failover-grace", "1ms"});
  EXPECT_EQ(finished.code, 1);
  EXPECT_THAT(finished.out + finished.err, HasSubstr("stalled component"));
}

TEST(SimCommand, LogsTheMessagesOfOneSeed) {
  for (const std::string direction : {"send", "recv"}) {
    const Finished finished = sim({"--time-limit", "3", "--seed", "1", "--log-net-" + direction});
    EXPECT_THAT(finished.err, testing::ContainsRegex(direction + " [^\n]*\"broadcast\""));
    EXPECT_THAT(finished.err, Not(HasSubstr(direction == "send" ? "recv {" : "send {")));
  }
}

TEST(SimCommand, CountsTheValuesThatDiedWithTheirNodes) {
  const Finished finished =
      sim({"--strategy", "batched-tree", "--time-limit", "3", "--rate", "50", "--latency", "50",
           "--nemesis", "kill", "--nemesis-interval", "0.5", "--seeds", "0..3", "--json", "-"});
  EXPECT_GT(boost::json::parse(finished.out).at("died").as_int64(), 0);
}

TEST(SimCommand, SaysThatAFileCannotBeWrittenBeforeItBegins) {
  for (const auto* flag : {"--csv", "--json", "--trace", "--shrink"}) {
    const Finished finished = sim({"--seed", "0", flag, "/no-such-folder/file"});
    EXPECT_EQ(finished.code, 255) << flag;
    EXPECT_THAT(finished.err, HasSubstr(std::string(flag) + " /no-such-folder/file: cannot be "
                                                            "written: No such file or directory"));
    EXPECT_EQ(finished.out, "");
  }
}

TEST(SimCommand, SaysThatAFolderCannotBeMadeBeforeItBegins) {
  const Finished finished = sim({"--seed", "0", "--report", "/dev/null/reports"});
  EXPECT_EQ(finished.code, 255);
  EXPECT_THAT(finished.err, HasSubstr("--report /dev/null/reports: cannot be written: "));
  EXPECT_EQ(finished.out, "");
}

TEST(SimCommand, SaysWhyAFileCannotBeRead) {
  for (const auto* flag : {"--schedule", "--latency-matrix"}) {
    const Finished missing = sim({"--seed", "0", flag, "/no-such-folder/file"});
    EXPECT_EQ(missing.code, 254) << flag;
    EXPECT_THAT(missing.err, HasSubstr(std::string(flag) + ": /no-such-folder/file: cannot be "
                                                           "read: No such file or directory"));
    EXPECT_THAT(sim({"--seed", "0", flag, "/"}).err,
                HasSubstr("/: cannot be read: Is a directory"));
  }
}

TEST(SimCommand, RefusesAFaultThatStandsTwice) {
  const Finished finished = sim({"--seed", "0", "--faults", "loss=0.1,pause,loss=0.2"});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--faults: loss is given twice"));
}

TEST(SimCommand, CountsTheExceptionsOfRunsWithRandomOptions) {
  const std::vector<std::string> flags{
      "--random-options", "--faults", "all", "--time-limit", "20", "--nemesis-interval", "6"};
  const auto with = [&](std::vector<std::string> more) {
    more.insert(more.end(), flags.begin(), flags.end());
    return sim(more);
  };
  const Finished one = with({"--seed", "1"});
  EXPECT_EQ(one.code, 0) << one.out << one.err;
  EXPECT_THAT(one.out, HasSubstr("documented exceptions"));
  EXPECT_THAT(one.out, HasSubstr("random options: remove after "));
  const auto json = boost::json::parse(with({"--seeds", "0..19", "--json", "-"}).out);
  EXPECT_GT(json.at_pointer("/exceptions/redelivered/runs").as_int64(), 0);
  EXPECT_TRUE(json.at_pointer("/options/faults/revert").as_bool());
  const auto of_fixed_list = boost::json::parse(sim({"--seed", "0", "--json", "-"}).out);
  EXPECT_TRUE(of_fixed_list.at("exceptions").is_null());
  EXPECT_THAT(with({"--seed", "1", "--expect-messages", "1"}).out,
              testing::ContainsRegex("  bruit sim .*--faults all .*--random-options --seed 1 "));
}

TEST(SimCommand, ReplaysTheScheduleOfAllFaultsWithoutJournals) {
  const TemporaryFolder folder;
  const std::string schedule = (folder.path() / "schedule.txt").string();
  const Finished first = sim({"--seed", "1", "--faults", "all", "--write-schedule", schedule});
  const Finished replay = sim({"--seed", "1", "--schedule", schedule});
  EXPECT_EQ(first.code, 0) << first.out << first.err;
  EXPECT_EQ(replay.code, 0) << replay.out << replay.err;
}

TEST(SimCommand, RefusesFaultsOfMachinesWhereTheyCannotApply) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{"sim", "--faults", "clone"}, "restore and clone need nodes with journals"},
      {{"sim", "--faults", "suspend", "--strategy", "tree"}, "needs a fixed list of members"},
      {{"sim", "--random-options", "--through-codec"}, "needs a fixed list of members"},
      {{"sim", "--random-options", "--retain-for", "1s"}, "--retain-for"},
      {{"test", "-w", "broadcast", "--bin", "/bin/cat", "--faults", "revert"},
       "the members of a program's cluster are fixed"}};
  for (const auto& [words, why] : cases) {
    const Finished finished = run_bruit(words);
    EXPECT_EQ(finished.code, 254) << why;
    EXPECT_THAT(finished.err, HasSubstr(why));
  }
}

TEST(SimCommand, SlowsTheLinksOfAFixedListToo) {
  for (const auto* strategy : {"rounds", "batched-tree"}) {
    const auto hash_of = [&](const char* faults) {
      const Finished finished =
          sim({"--strategy", strategy, "--faults", faults, "--seeds", "0..4", "--json", "-"});
      EXPECT_EQ(finished.code, 0) << finished.out;
      return boost::json::parse(finished.out).at("trace_hash");
    };
    EXPECT_NE(hash_of("slow-link"), hash_of("none"));
  }
}

TEST(SimCommand, TakesNoFlagThatDoesNothing) {
  EXPECT_EQ(sim({"--seed", "0", "--skip-waiting"}).code, 254);
  EXPECT_THAT(sim({"--seed", "0", "--nemesis-shape", "one"}).out, HasSubstr(", partitions\n"));
}

TEST(SimCommand, SaysInJsonWhatWasDoneToTheNodes) {
  const auto whole = boost::json::parse(
      sim({"--seed", "1", "--time-limit", "1", "--nemesis", "kill,pause", "--journal", "--faults",
           "disk", "--recovery", "20", "--expect-convergence", "3s", "--json", "-"})
          .out);
  const auto& options = whole.at("options");
  EXPECT_EQ(options.at("nemesis"), "kill,pause");
  EXPECT_EQ(options.at("journal_sync").to_number<double>(), 2);
  EXPECT_EQ(options.at("recovery").to_number<double>(), 20'000);
  EXPECT_TRUE(options.at_pointer("/faults/disk").as_bool());
  EXPECT_EQ(options.at_pointer("/expected/convergence").to_number<double>(), 3000);
  EXPECT_TRUE(options.at_pointer("/expected/messages").is_null());
}

TEST(SimCommand, SaysHowLongMessagesTake) {
  const TemporaryFolder folder;
  const std::string file = (folder.path() / "regions").string();
  std::ofstream(file) << "regions eu us\neu 1ms 90ms\nus 90ms 1ms\n";
  EXPECT_THAT(sim({"--seed", "1", "--time-limit", "1", "--latency-matrix", file}).out,
              HasSubstr(" for 1 s, latencies of 2 regions, network"));
  EXPECT_THAT(
      sim({"--seed", "1", "--time-limit", "1", "--regions", "2", "--region-latency", "90"}).out,
      HasSubstr("latency 0 ms constant and 90 ms between 2 regions, network"));
}

TEST(SimCommand, LeavesReportsOfTheRunsThatFailedAndOfTheSmallestOne) {
  const TemporaryFolder folder;
  const std::string reports = (folder.path() / "reports").string();
  const Finished finished =
      sim({"--challenge", "3b", "--strategy", "flood", "--nemesis", "partition", "--seeds", "0..2",
           "--report", reports, "--shrink", (folder.path() / "small.txt").string()});
  EXPECT_EQ(finished.code, 1);
  EXPECT_THAT(finished.out, HasSubstr("of 3 runs passed, "));
  for (const char* name : {"seed-0.html", "seed-0.jsonl.gz", "seed-0-shrunk.html"}) {
    EXPECT_TRUE(std::filesystem::exists(folder.path() / "reports" / name)) << name;
  }
}

// The commands that a text names, without their comments.
std::vector<std::string> commands_in(const std::string& text) {
  std::vector<std::string> commands;
  for (std::size_t at = 0; (at = text.find("bruit sim ", at)) != std::string::npos;) {
    const std::size_t end = std::min(text.find('\n', at), text.find("   #", at));
    commands.push_back(text.substr(at, end - at));
    at = end;
  }
  return commands;
}

TEST(SimCommand, NamesCommandsThatAShellRunsAgain) {
  const TemporaryFolder folder;
  const std::filesystem::path schedule = folder.path() / "my faults.txt";
  std::ofstream(schedule) << "scenario 1\n0s cut a <-> b\n";
  const std::string small = (folder.path() / "the smallest.txt").string();
  const Finished finished = sim({"--strategy", "flood", "-n", "a", "-n", "b", "--schedule",
                                 schedule.string(), "--seed", "3", "--shrink", small});
  EXPECT_EQ(finished.code, 1) << finished.err;
  const std::vector<std::string> commands = commands_in(finished.out + finished.err);
  EXPECT_EQ(commands.size(), 2U) << "the run and the smallest one";
  for (const std::string& command : commands) {
    const std::string line = "'" + program("bruit") + "'" + command.substr(5) + " > /dev/null";
    const int status = std::system(line.c_str());
    EXPECT_EQ(WEXITSTATUS(status), 1) << command;
  }
}

TEST(SimCommand, EndsASingleRunAtOnceWhenItIsInterrupted) {
  maelstrom::Child running(
      "bruit", {"sim", "--seed", "1", "--time-limit", "1000000", "--rate", "100", "--trace", "-"});
  EXPECT_THAT(running.line(), HasSubstr("\"event\":\"start\""));
  running.signal(SIGTERM);
  EXPECT_EQ(running.wait(), 256 + SIGTERM);
}

TEST(SimCommand, ReportsWhatIsFinishedWhenItIsInterrupted) {
  TemporaryFolder folder;
  // It may be interrupted as soon as it catches SIGINT, the second bit of a mask. Two signals at
  // once are one interrupt: `timeout` sends them to the process and to its group.
  const std::string line =
      "cd '" + folder.path().string() + "' && { '" + program("bruit") +
      "' sim --challenge 3c --seeds 0..999999 --csv all.csv > out 2> err & pid=$!; "
      "until grep -q 'Name:.*bruit' /proc/$pid/status &&"
      " grep -q 'SigCgt:.*[2367abef]$' /proc/$pid/status; do :; done; "
      "kill -INT $pid; kill -INT $pid; wait $pid; }";
  const int status = std::system(line.c_str());
  ASSERT_TRUE(WIFEXITED(status));
  EXPECT_EQ(WEXITSTATUS(status), 2);
  EXPECT_THAT(read_file(folder.path() / "err"), HasSubstr("interrupted: "));
  EXPECT_THAT(read_file(folder.path() / "err"), HasSubstr(" of 1000000 runs"));
  EXPECT_THAT(read_file(folder.path() / "out"), HasSubstr("runs passed"));
  EXPECT_THAT(read_file(folder.path() / "all.csv"), Not(testing::IsEmpty()));
}

}  // namespace
}  // namespace bruit::cli::sim_command_test
