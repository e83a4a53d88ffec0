// The rules by which a program is busy or spins, with imagined CPU time.
#include "bruit/sandbox/linux/spin_detector.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <functional>

#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {
namespace {

using namespace std::chrono_literals;

constexpr int forever = 1000;

class SpinDetectorTest : public testing::Test {
 protected:
  // How many seconds the worker may use if `step` follows each of them.
  int seconds_allowed(const std::function<void(int)>& step) {
    int second = 0;
    try {
      for (; second < forever; ++second) {
        detector.charge(worker, 1s);
        step(second);
      }
    } catch (const Spinning&) {
    }
    return second;
  }

  SpinDetector detector;
  Effort worker;
  Effort other;
};

TEST_F(SpinDetectorTest, PollingIsNoProgress) {
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_rest(/*polls=*/true); }), 10);
}

TEST_F(SpinDetectorTest, AnApplicationHasAHigherLimit) {
  detector = SpinDetector(SpinLimits::of_applications());
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_rest(/*polls=*/true); }), 60);
}

TEST_F(SpinDetectorTest, SleepingExtendsTheLimit) {
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_rest(/*polls=*/false); }), 60);
}

TEST_F(SpinDetectorTest, WritingExtendsTheLimit) {
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_write(); }), 60);
}

TEST_F(SpinDetectorTest, AThreadThatRepliesNeedNotRest) {
  const auto reply = [&](int) {
    detector.note_input();
    detector.note_output(worker);
  };
  EXPECT_EQ(seconds_allowed(reply), forever);
}

TEST_F(SpinDetectorTest, TheRepliesOfAnotherThreadDoNotCount) {
  const auto reply = [&](int) {
    detector.note_input();
    detector.note_output(other);
  };
  EXPECT_EQ(seconds_allowed(reply), 10);
}

TEST_F(SpinDetectorTest, OutputWithoutInputOrRestDoesNotCount) {
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_output(worker); }), 10);
}

TEST_F(SpinDetectorTest, ReadingOnInAnOldFileIsProgress) {
  EXPECT_EQ(seconds_allowed([&](int second) { detector.note_read("/bin/sh", second); }), forever);
}

TEST_F(SpinDetectorTest, ReadingTheSameAgainIsNot) {
  EXPECT_EQ(seconds_allowed([&](int) { detector.note_read("/bin/sh"); }), 11);
}

TEST_F(SpinDetectorTest, ReadingANewFileIsNot) {
  const std::string path = testing::TempDir() + "bruit-spin-" + std::to_string(::getpid());
  std::ofstream(path) << std::string(forever, 'x');
  EXPECT_EQ(seconds_allowed([&](int second) { detector.note_read(path, second); }), 10);
  ::unlink(path.c_str());
}

}  // namespace
}  // namespace bruit::sandbox
