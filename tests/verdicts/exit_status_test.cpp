// The exit status of `bruit test` for each kind of verdict.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/bruit_command.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::exit_status_test {
namespace {

using testing::HasSubstr;

TEST(TestCommand, FailsARunThatLostValues) {
  BruitCommand command("test", in_virtual_time({"--bin", bad_node("forgets"), "--node-count", "1",
                                                "--time-limit", "2", "--rate", "20"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);
  EXPECT_THAT(finished.err, HasSubstr("The test is INVALID"));
  EXPECT_GT(command.results().at_pointer("/workload/lost-count").as_int64(), 0);
}

TEST(TestCommand, FailsARunBelowTheAvailabilityThatWasAsked) {
  BruitCommand command(
      "test", in_virtual_time({"--bin", bad_node("falls-silent"), "--node-count", "1",
                               "--time-limit", "2", "--rate", "10", "--availability", "total"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);
  EXPECT_FALSE(command.results().at_pointer("/availability/valid").as_bool());
  EXPECT_TRUE(command.results().at_pointer("/workload/valid").as_bool());
}

TEST(TestCommand, FailsARunThatReadNothingBack) {
  BruitCommand command("test",
                       in_virtual_time({"--bin", bad_node("remembers-nothing"), "--node-count", "1",
                                        "--time-limit", "2", "--rate", "20"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);
  const auto results = command.results();
  EXPECT_EQ(results.at_pointer("/workload/lost-count").as_int64(),
            results.at_pointer("/workload/attempt-count").as_int64());
}

TEST(TestCommand, FailsAnEchoThatSomebodyDoesNotAnswer) {
  BruitCommand command(
      "test", in_virtual_time({"-w", "echo", "--bin", program("broadcast-3a"), "--node-count", "1",
                               "--time-limit", "1", "--rate", "10"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 1);
  EXPECT_FALSE(command.results().at_pointer("/workload/errors").as_array().empty());
}

TEST(TestCommand, DoesNotKnowOfARunWithoutABroadcast) {
  // With this seed the first operation is a read, and there is no other.
  BruitCommand command(
      "test", in_virtual_time({"--bin", program("broadcast-3a"), "--node-count", "1", "--rate",
                               "0.0001", "--time-limit", "1", "--seed", "1"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 2);
  EXPECT_THAT(finished.err, HasSubstr("The test is inconclusive"));
  EXPECT_EQ(command.results().at("valid").as_string(), "unknown");
}

}  // namespace
}  // namespace bruit::cli::exit_status_test
