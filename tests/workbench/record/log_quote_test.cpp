// Which lines of a log count as usual.
#include "bruit/workbench/record/log_quote.h"

#include <gtest/gtest.h>

namespace bruit::workbench {
namespace {

using Novelty = LineKinds::Novelty;

TEST(LineKinds, AnotherStatusIsUnusualAndAnotherTimeOrIdentifierIsNot) {
  LineKinds usual;
  usual.add("api0", "10:00:01.5 POST /orders/17 200 in 12 ms", {});
  usual.add("api0", "10:00:01.6 POST /orders/18 201 in 9 ms", {});
  EXPECT_TRUE(usual.contains("api1", "10:02:31.0 POST /orders/44 200 in 350 ms"));
  EXPECT_FALSE(usual.contains("api0", "10:00:01.5 POST /orders/17 503 in 12 ms"));
}

TEST(LineKinds, AnIdentifierMayHaveAPrefix) {
  LineKinds usual;
  usual.add("db", "PUT /u678c13", {});
  EXPECT_TRUE(usual.contains("db", "PUT /u695cfa"));
  EXPECT_FALSE(usual.contains("db", "PUT /order695cfa"));
}

TEST(LineKinds, ANumberThatWasConstantIsUnusualUntilItKeepsChanging) {
  LineKinds kinds;
  EXPECT_EQ(kinds.add("db", "lag=0", {}), Novelty::unknown);
  EXPECT_NE(kinds.add("db", "lag=0", {}), Novelty::unknown);
  EXPECT_EQ(kinds.add("db", "lag=4096", {}), Novelty::unknown);
  EXPECT_NE(kinds.add("db", "lag=8192", {}), Novelty::unknown);
}

TEST(LineKinds, InALineThatWasLoggedOnceOnlyAShortNumberCounts) {
  LineKinds usual;
  usual.add("db", "process 40112 has status 0", {});
  EXPECT_TRUE(usual.contains("db", "process 51877 has status 0"));
  EXPECT_FALSE(usual.contains("db", "process 51877 has status 2"));
}

TEST(LineKinds, ALineOfTheStartIsUnusualWhenTheSameRunLogsItAgain) {
  LineKinds kinds;
  EXPECT_EQ(kinds.add("api", "Connected", {.run = 1, .precedes_load = true}), Novelty::unknown);
  EXPECT_EQ(kinds.add("api", "Connected", {.run = 2}), Novelty::known);
  EXPECT_TRUE(kinds.is_rare("api", "Connected"));
  EXPECT_EQ(kinds.add("api", "Connected", {.run = 2}), Novelty::again);
  EXPECT_FALSE(kinds.is_rare("api", "Connected"));
}

}  // namespace
}  // namespace bruit::workbench
