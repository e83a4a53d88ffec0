// The client of the workload `kafka`: what it makes of a node's answers.
#include "bruit/workbench/workloads/kafka.h"

#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <utility>

namespace bruit::workbench::kafka_test {
namespace {

struct KafkaClient : testing::Test {
  static TestOptions of_one_client() {
    TestOptions options;
    options.load.workload = Workload::kafka;
    options.load.concurrency = 1;
    return options;
  }
  KafkaRules rules{of_one_client().load};
  Operation poll{.f = "poll", .value = Edn(EdnVector{{EdnVector{{Edn::keyword("poll")}}}})};
};

TEST_F(KafkaClient, TakesNullForAnEmptyListOfMessages) {
  ASSERT_FALSE(rules.begin(0, poll));
  const auto answer =
      boost::json::parse(R"({"type": "poll_ok", "msgs": {"1": null, "2": [[4, 9]]}})").as_object();
  auto result = rules.result(poll, answer);
  ASSERT_TRUE(std::holds_alternative<OpValue>(result));
  auto value = std::get<OpValue>(std::move(result));
  // It goes on with what there was.
  ASSERT_TRUE(rules.go_on(0, poll, value));
  EXPECT_EQ(boost::json::serialize(poll.members), R"({"offsets":{"2":4}})");
  value = std::get<OpValue>(rules.result(poll, {{"type", "commit_offsets_ok"}}));
  ASSERT_FALSE(rules.go_on(0, poll, value));
  EXPECT_EQ(to_string(std::get<Edn>(value)), R"([[:poll {"1" nil, "2" [[4 9]]}]])");
}

TEST_F(KafkaClient, AsksForNothingAboveTheLastOffsetThereIs) {
  ASSERT_FALSE(rules.begin(0, poll));
  const auto answer =
      boost::json::parse(R"({"type": "poll_ok", "msgs": {"2": [[9223372036854775807, 1]]}})");
  auto value = std::get<OpValue>(rules.result(poll, answer.as_object()));
  ASSERT_TRUE(rules.go_on(0, poll, value));
  ASSERT_FALSE(rules.begin(0, poll));
  EXPECT_EQ(boost::json::serialize(poll.members), R"({"offsets":{"2":9223372036854775807}})");
}

// As Maelstrom's client does, whether or not it had assigned the key to itself.
TEST_F(KafkaClient, PollsWhateverKeyAnAnswerListedAlsoWithoutMessages) {
  ASSERT_FALSE(rules.begin(0, poll));
  EXPECT_EQ(boost::json::serialize(poll.members), R"({"offsets":{}})");
  const auto answer = boost::json::parse(R"({"type": "poll_ok", "msgs": {"7": []}})").as_object();
  auto value = std::get<OpValue>(rules.result(poll, answer));
  ASSERT_FALSE(rules.go_on(0, poll, value)) << "there is nothing to commit";
  ASSERT_FALSE(rules.begin(0, poll));
  EXPECT_EQ(boost::json::serialize(poll.members), R"({"offsets":{"7":0}})");
}

}  // namespace
}  // namespace bruit::workbench::kafka_test
