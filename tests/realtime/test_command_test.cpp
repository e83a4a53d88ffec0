// `bruit test` with real processes in real time, as a drop-in for `maelstrom test -w broadcast`:
// its flags, its files, its output and its exit codes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <regex>

#include "bruit/checkers/history/edn.h"
#include "bruit/platform/wait_state.h"
#include "cli/bruit_command.h"
#include "places.h"

namespace bruit::cli::test_command_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::size_t lines_with(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

// A day of load, which no test would wait for.
TEST(TestCommand, LeavesOutTheTimeInWhichNodesOnlyWait) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  BruitCommand command("test", {"-w", "echo", "--bin", program("echo"), "--time-limit", "86400",
                                "--rate", "0.002", "--skip-waiting"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  const std::regex time(":time (\\d+)");
  const std::string history = command.file("history.edn");
  std::smatch last;
  for (auto found = std::sregex_iterator(history.begin(), history.end(), time);
       found != std::sregex_iterator(); ++found) {
    last = *found;
  }
  ASSERT_FALSE(last.empty());
  EXPECT_GE(std::stoll(last[1]), 80'000'000'000'000) << "by the clock of the history";
}

// Four nodes get a value at the same instant, and each passes it on at once: the seed says who
// comes first, and not the machine.
TEST(TestCommand, RepeatsEachMessageOfNodesThatOnlyReact) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  const auto trace = [] {
    BruitCommand command("test", {"--bin", program("simple-broadcast-3b"), "--node-count", "5",
                                  "--topology", "total", "--latency", "10", "--rate", "50",
                                  "--time-limit", "2", "--no-report", "--skip-waiting"});
    EXPECT_EQ(command.finish().code, 0);
    return read_file(command.run_folder() / "trace.jsonl.gz");
  };
  const std::string first = trace();
  EXPECT_EQ(lines_with(first, "\"event\":\"sent\""), lines_with(trace(), "\"event\":\"sent\""));
  EXPECT_TRUE(first == trace()) << "the traces differ";
}

// Whose end nobody but the workbench can notice.
TEST(TestCommand, BuriesWhatNodesStartAndLeaveToItself) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  BruitCommand command("test", {"--bin", bad_node("starts-others"), "--node-count", "1", "--rate",
                                "0.5", "--time-limit", "200", "--no-report", "--skip-waiting"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  EXPECT_LT(finished.took, std::chrono::minutes(2)) << "the time between operations is left out";
}

TEST(TestCommand, StartsMoreNodesThanTheUsualLimitOfOpenFilesAllows) {
  const TemporaryFolder store;
  const std::string command = "ulimit -Sn 64 && " + program("bruit") +
                              " test -w echo --node-count 30 --time-limit 0.5 --bin " +
                              program("echo") + " --store " + store.path().string() +
                              " > /dev/null";
  EXPECT_EQ(WEXITSTATUS(std::system(command.c_str())), 0);
}

// While nodes do something the clock stands still, but not for ever.
TEST(TestCommand, LeavesNoTimeOutWhileANodeComputesWithoutEnd) {
  const auto began = std::chrono::steady_clock::now();
  BruitCommand command("test", {"-w", "broadcast", "--bin", test_data("wrong_nodes/loops"),
                                "--node-count", "1", "--rate", "100", "--time-limit", "2",
                                "--recovery", "1", "--no-report", "--skip-waiting"});
  const Finished finished = command.finish();
  EXPECT_THAT(finished.err + finished.out,
              HasSubstr("it is using the CPU. Check for an infinite loop"));
  EXPECT_LT(std::chrono::steady_clock::now() - began, std::chrono::minutes(2)) << "10 s are usual";
}

// In virtual time such a node ends the test.
TEST(TestCommand, NamesANodeThatComputesWithoutEnd) {
  BruitCommand command("test", {"-w", "broadcast", "--bin", test_data("wrong_nodes/loops"),
                                "--node-count", "1", "--rate", "100", "--time-limit", "5",
                                "--concurrency", "4n", "-v", "--no-report", "--recovery", "4"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 2) << finished.err;
  EXPECT_THAT(finished.err + finished.out,
              HasSubstr("it is using the CPU. Check for an infinite loop"));
}

TEST(TestCommand, TakesMaelstromsFlagsAndLeavesItsFiles) {
  BruitCommand command("test", {"--verbose",
                                "-w",
                                "broadcast",
                                "--bin",
                                program("bruit"),
                                "--time-limit",
                                "2",
                                "--rate",
                                "50",
                                "--concurrency",
                                "4n",
                                "--latency",
                                "10",
                                "--latency-dist",
                                "uniform",
                                "--topology",
                                "tree",
                                "--nemesis",
                                "partition",
                                "--nemesis-interval",
                                "1",
                                "--availability",
                                "0.5",
                                "--log-stderr",
                                "--log-net-send",
                                "--log-net-recv",
                                "--seed",
                                "7",
                                "--",
                                "node",
                                "--strategy",
                                "reliable-flood",
                                "--log-level",
                                "info"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;

  // Without --node-count the nodes are Maelstrom's default, n1 to n5.
  for (const auto* node : {"n1", "n2", "n3", "n4", "n5"}) {
    EXPECT_TRUE(
        std::filesystem::exists(command.run_folder() / "node-logs" / (std::string(node) + ".log")));
  }
  // The seed is printed, and what was asked to be logged.
  EXPECT_THAT(finished.err, StartsWith("seed 7\n"));
  EXPECT_THAT(finished.err, HasSubstr("\nsend {\"id\":0,\"src\":\"c0\",\"dest\":\"n1\",\"body\":"
                                      "{\"type\":\"init\",\"node_id\":\"n1\""));
  // The topology is that of a tree with two branches.
  EXPECT_THAT(finished.err,
              HasSubstr(R"("topology":{"n1":["n2","n3"],"n2":["n1","n4","n5"],"n3":["n1"])"));
  EXPECT_THAT(finished.err, HasSubstr("Everything looks good! The test is valid.\n"));

  // What is printed is a summary, then what is in results.edn; the same is in results.json.
  EXPECT_THAT(finished.out, StartsWith("verdict                         valid\n"));
  EXPECT_THAT(finished.out, HasSubstr("\n\n" + command.file("results.edn")));
  EXPECT_THAT(command.file("trace.jsonl.gz"), HasSubstr("\n{\"event\":\"end\",\"passed\":true}\n"));
  EXPECT_THAT(finished.err, HasSubstr("report: file:///"));
  EXPECT_THAT(command.file("report.html"), StartsWith("<!doctype html>"));
  const auto results = command.results();
  EXPECT_TRUE(results.at("valid").as_bool());
  EXPECT_EQ(results.at("seed").as_int64(), 7);
  EXPECT_GT(results.at_pointer("/net/servers/msgs-per-op").as_double(), 4);
  EXPECT_TRUE(results.at_pointer("/workload/stable-latencies/0.5").is_int64());
  EXPECT_TRUE(results.at_pointer("/availability/valid").as_bool());

  // Every message that was sent and received was printed once.
  EXPECT_EQ(lines_with(finished.err, "\nsend {"),
            static_cast<std::size_t>(results.at_pointer("/net/all/send-count").as_int64()));
  EXPECT_EQ(lines_with(finished.err, "\nrecv {"),
            static_cast<std::size_t>(results.at_pointer("/net/all/recv-count").as_int64()));

  // 4n clients: processes 0 to 19, and then one final read of each.
  const std::string history = command.file("history.edn");
  EXPECT_EQ(lines_with(history, ":final? true"), 40U);
  EXPECT_THAT(history, HasSubstr(":process :nemesis, :f :start-partition"));
  EXPECT_THAT(history, Not(HasSubstr(":process 20")));
  EXPECT_EQ(lines_with(command.file("history.txt"), "\n"), lines_with(history, "\n"));

  for (const auto* link : {"current", "latest", "broadcast/latest"}) {
    EXPECT_EQ(std::filesystem::canonical(command.store() / link),
              std::filesystem::canonical(command.run_folder()))
        << link;
  }
}

TEST(TestCommand, TestsEchoWithoutAnyOtherRequest) {
  BruitCommand command("test", {"-w", "echo", "--bin", program("echo"), "--node-count", "1",
                                "--time-limit", "2", "--rate", "50", "--availability", "total"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  const auto results = command.results();
  EXPECT_TRUE(results.at_pointer("/workload/valid").as_bool());
  EXPECT_TRUE(results.at_pointer("/workload/errors").as_array().empty());
  EXPECT_EQ(results.at_pointer("/stats/by-f").as_object().size(), 1U);
  // A message for each request and one for each answer, and two of `init`.
  EXPECT_EQ(results.at_pointer("/net/all/msg-count").as_int64(),
            2 * results.at_pointer("/stats/count").as_int64() + 2);
}

TEST(TestCommand, IsNotHeldUpByANodeThatFloodsItsLog) {
  BruitCommand command("test", {"--bin", bad_node("chatters"), "--node-count", "2", "--time-limit",
                                "2", "--rate", "20"});
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);  // it remembers nothing
  const auto results = command.results();
  EXPECT_EQ(results.at_pointer("/stats/ok-count").as_int64(),
            results.at_pointer("/stats/count").as_int64());
  for (const auto* node : {"n0", "n1"}) {
    const std::string log = command.file("node-logs/" + std::string(node) + ".log");
    EXPECT_EQ(lines_with(log, "chatter chatter chatter\n"), 200'000U);
  }
}

}  // namespace
}  // namespace bruit::cli::test_command_test
