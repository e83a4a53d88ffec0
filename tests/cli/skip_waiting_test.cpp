// `bruit test --skip-waiting`: what it reports, and that it never hides a node's failure.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/platform/wait_state.h"
#include "cli/bruit_command.h"

namespace bruit::cli::skip_waiting_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

// Flags for nodes that run `script` in bash, with the helpers of bad_nodes/.
std::vector<std::string> with_script(std::vector<std::string> flags, const std::string& script) {
  const std::string helpers = std::filesystem::path(bad_node("mute")).parent_path().string();
  flags.insert(flags.end(), {"--skip-waiting", "--no-report", "--bin", "/bin/bash", "--", "-c",
                             "source '" + helpers + "/protocol.bash'; " + script});
  return flags;
}

TEST(SkipWaiting, ReportsACrashWithItsStatusAndStderr) {
  // The crash races with the inspection of the process. The second node leaves its stdout open.
  for (const std::string before : {"", "sleep 1000 & "}) {
    for (int run = 0; run < 10; ++run) {
      const auto flags =
          with_script({"--node-count", "1"}, before + "receive; echo oops >&2; exit 3");
      ASSERT_THAT(BruitCommand("test", flags).finish().err,
                  testing::AllOf(HasSubstr("node n0 exited with status 3"), HasSubstr("oops")));
    }
  }
}

TEST(SkipWaiting, ReportsAClosedStdout) {
  const auto flags = with_script({"--node-count", "1"}, "receive; exec cat > /dev/null");
  EXPECT_THAT(BruitCommand("test", flags).finish().err, HasSubstr("node n0 closed its stdout"));
}

TEST(SkipWaiting, ReportsTheSkippedTime) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  BruitCommand command(
      "test",
      with_script({"--node-count", "1", "--time-limit", "1000", "--rate", "0.02"}, "serve"));
  EXPECT_THAT(command.finish().err, ContainsRegex("--skip-waiting skipped [0-9.]+ s of [0-9.]+ s"));
  EXPECT_GT(command.results().at("skipped-waiting").to_number<double>(), 900);
}

TEST(SkipWaiting, NamesTheNodeThatPreventedIt) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  const std::string script =
      "start_up() { receive; [[ $dest != n1 ]] || { sleep 19 & }; reply_ok; receive; reply_ok; }; "
      "serve";
  BruitCommand command("test", with_script({"--node-count", "3", "--time-limit", "1", "--rate",
                                            "200", "--recovery", "0.2"},
                                           script));
  const Finished finished = command.finish();
  EXPECT_THAT(finished.err, HasSubstr("; n1 was waiting for a timer for "));
  const auto results = command.results();
  EXPECT_EQ(results.at_pointer("/skipping-prevented-by/0/node"), "n1");
  EXPECT_EQ(results.at_pointer("/skipping-prevented-by/0/reason"), "timer");
  const double waited = results.at("waited-for-timers").to_number<double>();
  EXPECT_GT(waited, 0.5);
  EXPECT_LE(waited, std::chrono::duration<double>(finished.took).count());
}

TEST(SkipWaiting, FallsBackToRealTimeWithANote) {
  if (platform::can_observe_waiting()) GTEST_SKIP() << "this platform skips idle time";
  BruitCommand command(
      "test", with_script({"--node-count", "1", "--time-limit", "1", "--recovery", "0"}, "serve"));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  EXPECT_THAT(finished.err, HasSubstr("--skip-waiting skipped nothing: it needs Linux"));
  EXPECT_EQ(command.results().at("skipped-waiting").to_number<double>(), 0);
}

}  // namespace
}  // namespace bruit::cli::skip_waiting_test
