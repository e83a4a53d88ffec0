// Real processes that do nothing, in several ways.
#include "bruit/workbench/processes/what_it_awaits.h"

#include <gtest/gtest.h>

#include <string>
#include <thread>

#include "bruit/workbench/processes/child_process.h"

namespace bruit::workbench::what_it_awaits_test {
namespace {

// They need a moment to come to it.
Awaits finally(const std::string& script, Awaits expected) {
  const ChildProcess child(Program("/bin/sh", {"-c", script}));
  Awaits awaits{};
  for (int i = 0; i < 2000; ++i) {
    awaits = what_it_awaits(child.pid());
    if (awaits == expected) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return awaits;
}

TEST(WhatItAwaits, IsInputForWhoReads) {
  EXPECT_EQ(finally("read line", Awaits::input), Awaits::input);
}

TEST(WhatItAwaits, IsWhatTheChildrenAwait) {
  EXPECT_EQ(finally("cat; true", Awaits::input), Awaits::input);
  EXPECT_EQ(finally("sleep 10; true", Awaits::time), Awaits::time);
  EXPECT_EQ(finally("sleep 10 & read line", Awaits::time), Awaits::time);
  EXPECT_EQ(finally("true & read line", Awaits::input), Awaits::input) << "a zombie";
}

TEST(WhatItAwaits, IsInputIfTheTimeIsFarAway) {
  EXPECT_EQ(finally("exec sleep 1000", Awaits::input), Awaits::input);
}

// No argument of the system call shows these.
TEST(WhatItAwaits, IsTimeForWhoHasAnAlarm) {
  EXPECT_EQ(finally("exec perl -e '$SIG{ALRM} = sub {}; alarm 10; <STDIN>'", Awaits::time),
            Awaits::time);
}

TEST(WhatItAwaits, IsTimeForWhoReadsASocketWithALimit) {
  const std::string pair = "socketpair(A, B, 1, 1, 0); ";
  const std::string limit = "setsockopt(A, 1, 20, pack(\"l!l!\", 10, 0)); ";  // SO_RCVTIMEO
  const std::string read = "sysread(A, $byte, 1)";
  EXPECT_EQ(finally("exec perl -e '" + pair + limit + read + "'", Awaits::time), Awaits::time);
  EXPECT_EQ(finally("exec perl -e '" + pair + read + "'", Awaits::input), Awaits::input);
}

TEST(WhatItAwaits, IsNothingForWhoComputes) {
  EXPECT_EQ(finally("while :; do :; done", Awaits::nothing), Awaits::nothing);
}

// At each moment one of its processes runs, and the others wait for that one.
TEST(WhatItAwaits, IsNeverInputWhileProcessesHandWorkToEachOther) {
  const ChildProcess child(Program("/bin/sh", {"-c", "while :; do x=$(echo a | cat); done"}));
  int waited = 0;
  for (int i = 0; i < 3000; ++i) waited += what_it_awaits(child.pid()) == Awaits::input ? 1 : 0;
  EXPECT_EQ(waited, 0);
}

TEST(WhatItAwaits, IsTimeForWhoCannotBeSeen) { EXPECT_EQ(what_it_awaits(-1), Awaits::time); }

}  // namespace
}  // namespace bruit::workbench::what_it_awaits_test
