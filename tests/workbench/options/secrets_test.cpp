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
  EXPECT_EQ(secrets.hide(R"(made+up/%221%22 made up\u002f&quot;1&#34; made up/"2")"),
            R"(${TOKEN} ${TOKEN} made up/"2")");
  EXPECT_EQ(secrets.hide("< second line >"), "< ${KEY} >");
  EXPECT_EQ(secrets.blank("a first line"), "a **********");
  EXPECT_EQ(secrets.blank("a first"), std::nullopt);
}

TEST(Secrets, SoAreThePartsThatProgramsUsuallyPrint) {
  Secrets secrets;
  secrets.add("URL", "db://me:Pässwort-1@host");
  secrets.add("TOKEN", "abcdefghij0123456789");
  EXPECT_EQ(secrets.hide(R"(password: 'P\u00e4sswort-1' P%C3%A4sswort-1, db://me:other)"),
            "password: '${URL}' ${URL}, db://me:other");
  EXPECT_EQ(secrets.hide("abcdefghi[2 chars]123456789 abcdefgh...23456789"),
            "${TOKEN}[2 chars]${TOKEN} ${TOKEN}...${TOKEN}");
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
  const std::string blanks(100, ' ');
  EXPECT_LE(secrets.safe_cut_of(blanks + "abc", 103), 100U);
  EXPECT_EQ(secrets.safe_cut_of("12 abcdefga" + blanks, 5), 3U);
  EXPECT_EQ(secrets.safe_cut_of("12 abcdefga" + blanks, 12), 12U);
}

}  // namespace
}  // namespace bruit::workbench
