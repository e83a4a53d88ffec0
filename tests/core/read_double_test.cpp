#include "bruit/core/read_double.h"

#include <gtest/gtest.h>

#include <string_view>

namespace bruit::core::read_double_test {
namespace {

// What is left of the text, or "refused".
std::string_view rest(std::string_view text, double& value) {
  const char* const end = text.data() + text.size();
  const auto [stop, error] = read_double(text.data(), end, value);
  if (error != std::errc{}) return "refused";
  return {stop, static_cast<std::size_t>(end - stop)};
}

TEST(ReadDouble, ReadsDecimalNumbers) {
  double value = 0;
  EXPECT_EQ(rest("0.1", value), "");
  EXPECT_EQ(value, 0.1);
  EXPECT_EQ(rest("-12.5e-3 s", value), " s");
  EXPECT_EQ(value, -0.0125);
}

TEST(ReadDouble, RefusesWhatIsNoNumberOrTooLarge) {
  double value = 7;
  for (const char* text : {"", "x", "+1", " 1", "1e999"}) EXPECT_EQ(rest(text, value), "refused");
  EXPECT_EQ(value, 7);
}

}  // namespace
}  // namespace bruit::core::read_double_test
