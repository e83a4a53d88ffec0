// Real processes that do nothing, in several ways.
#include "bruit/platform/wait_state.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>
#include <string>
#include <thread>

#include "bruit/workbench/nodes/processes/child_process.h"

namespace bruit::workbench::wait_state_test {
namespace {

using platform::wait_state;
using platform::WaitState;

struct WaitStateOfProcess : testing::Test {
  void SetUp() override {
    if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  }
};

// They need a moment to come to it.
WaitState settled(const ChildProcess& child, WaitState expected) {
  WaitState awaits{};
  for (int i = 0; i < 2000; ++i) {
    awaits = wait_state(child.pid());
    if (awaits == expected) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return awaits;
}

WaitState finally(const std::string& script, WaitState expected) {
  return settled(ChildProcess(Program("/bin/sh", {"-c", script})), expected);
}

TEST_F(WaitStateOfProcess, IsInputForWhoReads) {
  EXPECT_EQ(finally("read line", WaitState::input), WaitState::input);
}

TEST_F(WaitStateOfProcess, IsWhatTheChildrenAwait) {
  EXPECT_EQ(finally("cat; true", WaitState::input), WaitState::input);
  EXPECT_EQ(finally("sleep 10; true", WaitState::timer), WaitState::timer);
  EXPECT_EQ(finally("sleep 10 & read line", WaitState::timer), WaitState::timer);
  EXPECT_EQ(finally("true & read line", WaitState::input), WaitState::input) << "a zombie";
}

TEST_F(WaitStateOfProcess, IsInputIfTheTimeIsFarAway) {
  EXPECT_EQ(finally("exec sleep 1000", WaitState::input), WaitState::input);
}

// No argument of the system call shows these.
TEST_F(WaitStateOfProcess, IsTimeForWhoHasAnAlarm) {
  EXPECT_EQ(finally("exec perl -e '$SIG{ALRM} = sub {}; alarm 10; <STDIN>'", WaitState::timer),
            WaitState::timer);
}

TEST_F(WaitStateOfProcess, IsTimeForWhoReadsASocketWithALimit) {
  const std::string pair = "socketpair(A, B, 1, 1, 0); ";
  const std::string limit = "setsockopt(A, 1, 20, pack(\"l!l!\", 10, 0)); ";  // SO_RCVTIMEO
  const std::string read = "sysread(A, $byte, 1)";
  EXPECT_EQ(finally("exec perl -e '" + pair + limit + read + "'", WaitState::timer),
            WaitState::timer);
  EXPECT_EQ(finally("exec perl -e '" + pair + read + "'", WaitState::input), WaitState::input);
}

TEST_F(WaitStateOfProcess, IsNothingForWhoComputes) {
  EXPECT_EQ(finally("while :; do :; done", WaitState::busy), WaitState::busy);
}

// At each moment one of its processes runs, and the others wait for that one.
TEST_F(WaitStateOfProcess, IsNeverInputWhileProcessesHandWorkToEachOther) {
  const ChildProcess child(Program("/bin/sh", {"-c", "while :; do x=$(echo a | cat); done"}));
  int waited = 0;
  for (int i = 0; i < 3000; ++i) waited += wait_state(child.pid()) == WaitState::input ? 1 : 0;
  EXPECT_EQ(waited, 0);
}

TEST_F(WaitStateOfProcess, IsUnknownForAProcessThatCannotBeInspected) {
  EXPECT_EQ(wait_state(-1), WaitState::unknown);
}

// The process is stopped and resumed in the middle of its system call.
WaitState after_a_pause(const std::string& script, WaitState expected) {
  const ChildProcess child(Program("/bin/sh", {"-c", script}));
  EXPECT_EQ(settled(child, expected), expected) << "before the pause";
  siginfo_t stopped{};
  child.signal(SIGSTOP);
  ::waitid(P_PID, static_cast<id_t>(child.pid()), &stopped, WSTOPPED | WNOWAIT);
  child.signal(SIGCONT);
  return settled(child, expected);
}

TEST_F(WaitStateOfProcess, IsTheSameAfterAPause) {
  EXPECT_EQ(after_a_pause("exec sleep 1000", WaitState::input), WaitState::input);
  EXPECT_EQ(after_a_pause("exec sleep 19", WaitState::timer), WaitState::timer);
  // The Go runtime waits like this while it is idle.
  const auto futex_wait = [](int seconds) {
    return "exec perl -e '$word = pack(\"l\", 0); $timeout = pack(\"l!l!\", " +
           std::to_string(seconds) + ", 0); syscall(" + std::to_string(SYS_futex) +
           ", $word, 128, 0, $timeout)'";
  };
  EXPECT_EQ(after_a_pause(futex_wait(60), WaitState::input), WaitState::input);
  EXPECT_EQ(after_a_pause(futex_wait(19), WaitState::timer), WaitState::timer);
}

TEST_F(WaitStateOfProcess, IgnoresTheIdleTimerOfTheRubyRuntime) {
  if (!std::filesystem::exists("/usr/bin/ruby")) GTEST_SKIP() << "Ruby is not installed";
  // Once the interpreter has printed a line, it has set up its timer.
  const auto started = [](const std::string& code, WaitState expected) {
    const ChildProcess child(Program("/usr/bin/ruby", {"-e", "puts; STDOUT.flush; " + code}));
    pollfd output{.fd = child.standard_output(), .events = POLLIN, .revents = 0};
    EXPECT_EQ(::poll(&output, 1, 60'000), 1);
    return settled(child, expected);
  };
  EXPECT_EQ(started("STDIN.gets", WaitState::input), WaitState::input);
  EXPECT_EQ(started("Thread.new { sleep 19 }; STDIN.gets", WaitState::timer), WaitState::timer);
}

}  // namespace
}  // namespace bruit::workbench::wait_state_test
