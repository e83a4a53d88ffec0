#include "bruit/basics/phrases.h"

#include <gtest/gtest.h>

#include <chrono>
#include <span>
#include <string>
#include <vector>

namespace bruit::workbench::phrases_test {
namespace {

TEST(Phrases, ListsAreCutShort) {
  const std::vector<std::string> items{"1", "2", "3", "4", "5", "6", "7"};
  EXPECT_EQ(enumerate(std::span(items).first(2)), "1 and 2");
  EXPECT_EQ(enumerate(std::span(items).first(6)), "1, 2, 3, 4, 5 and 6");
  EXPECT_EQ(enumerate(items), "1, 2, 3, 4, 5 and 2 more");
}

TEST(Phrases, RoundAMomentDownAsListsOfEventsDo) {
  EXPECT_EQ(at_time(std::chrono::microseconds(4'999)), "at 0.004 s");
  EXPECT_EQ(moment_text(std::chrono::milliseconds(1'203)), "1.203 s");
}

TEST(Phrases, CountThings) {
  EXPECT_EQ(count_of(1, "value"), "1 value");
  EXPECT_EQ(count_of(0, "value"), "0 values");
  EXPECT_EQ(count_of(2, "try", "tries"), "2 tries");
}

TEST(Phrases, SayWhatWasFoundBeforeItsName) {
  EXPECT_EQ(found_in_words("a message is gone", "lost-write", 1),
            "A message is gone (lost-write, found once).");
  EXPECT_EQ(found_in_words("a message is gone", "lost-write", 3),
            "A message is gone (lost-write, found 3 times).");
}

}  // namespace
}  // namespace bruit::workbench::phrases_test
