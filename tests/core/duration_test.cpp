#include "bruit/core/duration.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <limits>

namespace bruit::core::duration_test {
namespace {

using namespace std::chrono_literals;

std::string error_of(std::string_view text) {
  try {
    parse_duration(text);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return "";
}

TEST(Duration, NumbersWithUnitsAreRead) {
  EXPECT_EQ(parse_duration("200ms"), 200ms);
  EXPECT_EQ(parse_duration("1.5s"), 1500ms);
  EXPECT_EQ(parse_duration("2min"), 120s);
  EXPECT_EQ(parse_duration("1h"), 3600s);
  EXPECT_EQ(parse_duration("7us"), 7us);
  EXPECT_EQ(parse_duration("0.000000001s"), 1ns);
  EXPECT_EQ(parse_duration("0.50000000000000000000s"), 500ms);
  EXPECT_EQ(parse_duration("0"), 0ns);
  EXPECT_EQ(parse_duration("0ms"), 0ns);
}

TEST(Duration, TheSpellingsOfPeopleAreRead) {
  EXPECT_EQ(parse_duration("30m"), 30min);
  EXPECT_EQ(parse_duration("1h30m"), 90min);
  EXPECT_EQ(parse_duration("1d 2h 3min 4.5s"), 26h + 3min + 4500ms);
  EXPECT_EQ(parse_duration("65535d"), 65535 * 24h);
  EXPECT_EQ(parse_duration(" 1 000 ms\r\n"), 1s);
  EXPECT_EQ(parse_duration(".5SEC"), 500ms);
  EXPECT_EQ(parse_duration("2 Hours"), 2h);
  EXPECT_EQ(parse_duration("3\xC2\xB5s"), 3us);
  EXPECT_EQ(parse_duration("1.5", "ms"), 1500us);
  EXPECT_THROW(parse_duration("1h30", "ms"), std::invalid_argument);
}

TEST(Size, NumbersWithUnitsAreRead) {
  EXPECT_EQ(parse_size("0"), 0U);
  EXPECT_EQ(parse_size("4096"), 4096U);
  EXPECT_EQ(parse_size("64kB"), 64'000U);
  EXPECT_EQ(parse_size(" 1.5 mib "), 3U << 19);
  EXPECT_EQ(parse_size("1 000 B"), 1000U);
  EXPECT_EQ(parse_size(".1KiB"), 102U);
  EXPECT_EQ(parse_size("4.35kB"), 4350U);
  EXPECT_EQ(parse_size("1024GiB"), parse_size("1TiB"));
}

TEST(Size, AnythingElseIsRefused) {
  for (const std::string_view text : {"", "MB", ".", "-1", "1e3", "1,5MB", "1.2.3", "64M", "1MB2kB",
                                      "99999999999999999999", "5000000TiB"}) {
    EXPECT_THROW(parse_size(text), std::invalid_argument) << text;
  }
}

TEST(Duration, AnythingElseIsRefusedWithTheReason) {
  for (const std::string_view text : {"",
                                      "ms",
                                      "5",
                                      "1.5",
                                      "-5ms",
                                      "+5ms",
                                      "1e3ms",
                                      "5w",
                                      "1h30",
                                      "1h0",
                                      "30m1h",
                                      "1s1s",
                                      "1,5s",
                                      "1:30",
                                      "5.s",
                                      "1.2.3s",
                                      "0.1ns",
                                      "1.0000000001s",
                                      "3000000h",
                                      "106751d24h",
                                      "99999999999999999999s",
                                      "0.00000000000000000005min"}) {
    EXPECT_NE(error_of(text), "") << text;
  }
  EXPECT_EQ(error_of("5"),
            "\"5\" is not a duration: the unit is missing; expected a number and a unit, such as "
            "200ms, 1.5s or 2min");
}

TEST(Duration, WhatIsWrittenReadsBack) {
  EXPECT_EQ(format_duration(200ms), "200ms");
  EXPECT_EQ(format_duration(1500ms), "1.5s");
  EXPECT_EQ(format_duration(14'406'243'338ns), "14.406243338s");
  EXPECT_EQ(format_duration(1'050us), "1.05ms");
  EXPECT_EQ(format_duration(61s), "61s");
  EXPECT_EQ(format_duration(90'500ms), "90.5s");
  EXPECT_EQ(format_duration(120s), "2min");
  EXPECT_EQ(format_duration(0s), "0s");
  EXPECT_TRUE(rc::check([] {
    const std::chrono::nanoseconds duration(
        *rc::gen::inRange<std::int64_t>(0, std::numeric_limits<std::int64_t>::max()));
    RC_ASSERT(parse_duration(format_duration(duration)) == duration);
  }));
}

}  // namespace
}  // namespace bruit::core::duration_test
