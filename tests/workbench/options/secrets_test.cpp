// How the values of references leave a text.
#include "bruit/workbench/options/secrets.h"

#include <gtest/gtest.h>

namespace bruit::workbench {
namespace {

TEST(Secrets, EachFormOfAValueIsReplaced) {
  Secrets secrets;
  secrets.add("TOKEN", "made up/\"1\"");
  secrets.add("KEY", "first line\nsecond line\n");
  EXPECT_EQ(secrets.hide(R"(made up/"1" made up/\"1\" made%20up%2F%221%22.)"),
            "${TOKEN} ${TOKEN} ${TOKEN}.");
  EXPECT_EQ(secrets.hide("< second line >"), "< ${KEY} >");
  EXPECT_EQ(secrets.blank("a first line"), "a **********");
  EXPECT_EQ(secrets.blank("a first"), std::nullopt);
}

TEST(Secrets, AShortValueStays) {
  Secrets secrets;
  secrets.add("MODE", "a b c d");
  EXPECT_TRUE(secrets.empty());
}

TEST(Secrets, NothingIsLeftOfValuesThatOverlap) {
  Secrets secrets;
  secrets.add("PASSWORD", "abcdefgh");
  secrets.add("URL", "abcdefgh@db");
  secrets.add("OTHER", "@db-12345");
  EXPECT_EQ(secrets.hide("abcdefgh abcdefgh@db-12345!"), "${PASSWORD} ${URL}!");
}

TEST(Secrets, ACutSparesAValueThatHasBegun) {
  Secrets secrets;
  secrets.add("TOKEN", "abcdefga");
  EXPECT_EQ(secrets.safe_end_of("12 abc"), 3U);
  EXPECT_EQ(secrets.safe_end_of("12 abcdefga"), 3U);
  EXPECT_EQ(secrets.safe_end_of("12 abx"), 6U);
}

}  // namespace
}  // namespace bruit::workbench
