// Messages that are larger than a datagram.
#include "bruit/core/wire/pieces.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

namespace bruit::core::pieces_test {
namespace {

std::vector<std::string> split(Pieces& pieces, std::string_view message) {
  std::vector<std::string> datagrams;
  pieces.split(message, [&](std::string_view datagram) { datagrams.emplace_back(datagram); });
  return datagrams;
}

std::string text(std::size_t size, std::uint64_t seed = 1) {
  std::mt19937_64 random(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random());
  bytes.front() = '\xb7';
  return bytes;
}

TEST(Pieces, AMessageThatFitsGoesAsItIs) {
  Pieces pieces({.datagram_size_max = 100});
  EXPECT_EQ(split(pieces, text(100)), std::vector{text(100)});
  EXPECT_EQ(pieces.join(text(100)), text(100));
  EXPECT_EQ(pieces.join(""), "");
}

TEST(Pieces, AMessageThatBeginsAsAPieceIsNotTakenForOne) {
  Pieces pieces({.datagram_size_max = 100});
  for (const std::string& message : {std::string("\xb8"), "\xb8" + text(99)}) {
    const auto datagrams = split(pieces, message);
    for (std::size_t i = 0; i + 1 < datagrams.size(); ++i) pieces.join(datagrams[i]);
    EXPECT_EQ(pieces.join(datagrams.back()), message);
  }
}

TEST(Pieces, OfEverySizeAreJoinedInAnyOrder) {
  std::mt19937_64 random(7);
  Pieces pieces({.datagram_size_max = 64});
  for (std::size_t size = 65; size < 700; ++size) {
    const std::string message = text(size, size);
    auto datagrams = split(pieces, message);
    std::shuffle(datagrams.begin(), datagrams.end(), random);
    for (std::size_t i = 0; i < datagrams.size(); ++i) {
      EXPECT_LE(datagrams[i].size(), 64U);
      const auto joined = pieces.join(datagrams[i]);
      ASSERT_EQ(joined.has_value(), i + 1 == datagrams.size()) << size;
      if (joined) {
        EXPECT_EQ(*joined, message);
      } else {
        EXPECT_FALSE(pieces.join(datagrams[i])) << "a duplicate counts once";
      }
    }
  }
}

TEST(Pieces, OfSeveralMessagesDoNotMix) {
  Pieces pieces({.datagram_size_max = 64});
  const auto first = split(pieces, text(300, 1));
  const auto second = split(pieces, text(300, 2));
  for (std::size_t i = 0; i + 1 < first.size(); ++i) {
    EXPECT_FALSE(pieces.join(first[i]));
    EXPECT_FALSE(pieces.join(second[i]));
  }
  EXPECT_EQ(pieces.join(second.back()), text(300, 2));
  EXPECT_EQ(pieces.join(first.back()), text(300, 1));
}

TEST(Pieces, OfWhatNeverComesWholeTakeLittleMemory) {
  Pieces pieces({.datagram_size_max = 64, .unfinished_size_max = 10'000});
  const auto lost = split(pieces, text(3'000, 1));
  EXPECT_FALSE(pieces.join(lost.front()));
  for (std::uint64_t seed = 2; seed < 20; ++seed) {
    EXPECT_FALSE(pieces.join(split(pieces, text(3'000, seed)).front()));
  }
  for (std::size_t i = 1; i < lost.size(); ++i) {
    EXPECT_FALSE(pieces.join(lost[i])) << "the oldest was given up";
  }
  const std::string largest = text(pieces.message_size_max(), 99);
  const auto datagrams = split(pieces, largest);
  for (std::size_t i = 0; i + 1 < datagrams.size(); ++i) EXPECT_FALSE(pieces.join(datagrams[i]));
  EXPECT_EQ(pieces.join(datagrams.back()), largest);
}

TEST(Pieces, ThatAreDamagedMakeNoMessage) {
  Pieces pieces({.datagram_size_max = 64});
  auto datagrams = split(pieces, text(200));
  datagrams[1].back() = static_cast<char>(datagrams[1].back() ^ 1);
  for (const auto& datagram : datagrams) EXPECT_FALSE(pieces.join(datagram));
  // More pieces than there are, a place beyond them, nothing but a header.
  datagrams = split(pieces, text(200));
  EXPECT_FALSE(pieces.join(datagrams[0]));
  std::string other_count = datagrams[1];
  other_count[11] = 9;
  EXPECT_FALSE(pieces.join(other_count));
  std::string beyond = datagrams[1];
  beyond[9] = 77;
  EXPECT_FALSE(pieces.join(beyond));
  for (std::size_t size = 1; size <= 13; ++size) {
    EXPECT_FALSE(pieces.join(datagrams[1].substr(0, size)));
  }
  for (std::size_t i = 1; i + 1 < datagrams.size(); ++i) EXPECT_FALSE(pieces.join(datagrams[i]));
  EXPECT_EQ(pieces.join(datagrams.back()), text(200));
}

}  // namespace
}  // namespace bruit::core::pieces_test
