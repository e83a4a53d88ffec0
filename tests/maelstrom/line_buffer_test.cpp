#include "bruit/maelstrom/line_buffer.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <string>
#include <vector>

namespace bruit::maelstrom::line_buffer_test {
namespace {

void give(LineBuffer& buffer, std::string_view bytes) {
  const auto room = buffer.prepare(bytes.size());
  std::copy(bytes.begin(), bytes.end(), room.begin());
  buffer.commit(bytes.size());
}

TEST(LineBuffer, ALineIsReturnedWhenItIsWhole) {
  LineBuffer buffer;
  give(buffer, "ab");
  EXPECT_EQ(buffer.next_line(), std::nullopt);
  give(buffer, "c\nd\r\n\ne");
  EXPECT_EQ(buffer.next_line(), "abc");
  EXPECT_EQ(buffer.next_line(), "d");
  EXPECT_EQ(buffer.next_line(), "");
  EXPECT_EQ(buffer.next_line(), std::nullopt);
  EXPECT_EQ(buffer.take_rest(), "e");
  EXPECT_EQ(buffer.take_rest(), std::nullopt);
}

TEST(LineBuffer, ALineBeyondTheLimitIsSkippedInPiecesOfAnySize) {
  const std::string bytes = "1234\n12345\nab\n" + std::string(100, 'x') + "\n\n123456";
  for (std::size_t piece = 1; piece <= bytes.size(); ++piece) {
    LineBuffer buffer(4);
    std::vector<std::string> seen;
    for (std::size_t at = 0; at < bytes.size(); at += piece) {
      ASSERT_LE(buffer.prepare(piece).size(), 4 + piece);
      give(buffer, std::string_view(bytes).substr(at, piece));
      while (const auto line = buffer.next_line()) seen.emplace_back(*line);
    }
    EXPECT_EQ(seen, (std::vector<std::string>{"1234", "ab", ""})) << piece;
    EXPECT_EQ(buffer.take_rest(), std::nullopt);
    EXPECT_EQ(buffer.take_skipped_count(), 3U);
    EXPECT_EQ(buffer.take_skipped_count(), 0U);
  }
}

TEST(LineBuffer, LinesOfAnyLengthInPiecesOfAnySizeComeOutAsTheyWentIn) {
  EXPECT_TRUE(rc::check([](const std::vector<std::string>& texts, std::uint8_t piece) {
    std::vector<std::string> lines;
    std::string bytes;
    for (std::size_t i = 0; i < texts.size(); ++i) {
      std::string line;
      for (std::size_t repeat = 0; repeat <= i * i; ++repeat) line += texts[i];
      std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
      bytes += line + "\n";
      lines.push_back(line);
    }
    LineBuffer buffer;
    std::vector<std::string> seen;
    for (std::size_t at = 0; at < bytes.size(); at += piece + 1U) {
      give(buffer, std::string_view(bytes).substr(at, piece + 1U));
      while (const auto line = buffer.next_line()) seen.emplace_back(*line);
    }
    RC_ASSERT(seen == lines);
    RC_ASSERT(!buffer.take_rest());
  }));
}

}  // namespace
}  // namespace bruit::maelstrom::line_buffer_test
