// Mistakes of learners that Maelstrom's verdict does not show, or not for what they are: what is
// said of them. The nodes are scripts in bad_nodes/.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::told_mistakes_test {
namespace {

using testing::HasSubstr;

std::string said_of(const std::string& node, const std::vector<std::string>& flags) {
  std::vector<std::string> words{"--bin", bad_node(node),  "--seed", "1", "--time-limit",
                                 "2",     "--skip-waiting"};
  words.insert(words.end(), flags.begin(), flags.end());
  return BruitCommand("test", words).finish().err;
}

TEST(ToldMistake, NodesThatRefuseAllTheirReads) {
  EXPECT_THAT(said_of("refuses-reads", {"--node-count", "3"}),
              HasSubstr("warning: n1 and n2 completed none of"));
}

TEST(ToldMistake, AListInTheList) {
  EXPECT_THAT(said_of("lists-a-list", {"--node-count", "1"}),
              HasSubstr("The replies to reads contain a nested list"));
}

TEST(ToldMistake, AnAnswerToItself) {
  EXPECT_THAT(said_of("answers-itself", {"--node-count", "1"}),
              HasSubstr("it replies to itself: dest of a reply must be the src of the request"));
}

TEST(ToldMistake, AKeyThatWasWrittenAndIsDenied) {
  EXPECT_THAT(said_of("denies-a-key", {"-w", "lin-kv", "--node-count", "1", "--rate", "50"}),
              HasSubstr("returned no value in"));
}

}  // namespace
}  // namespace bruit::cli::told_mistakes_test
