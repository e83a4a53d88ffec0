// The binary form of the messages of `rounds`: nothing is lost on the way, and nothing is misread.
#include "bruit/core/wire/binary_codec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "bruit/core/described.h"

namespace bruit::core::binary_codec_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using testing::AnyOf;
using testing::Eq;
using testing::HasSubstr;

const std::vector<std::string> names{"10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000"};
constexpr NodeId sender{0};
constexpr NodeId receiver{1};

BinaryCodec codec_of(NodeId self, const std::vector<std::string>& members = names) {
  return BinaryCodec(Members(self, static_cast<std::uint32_t>(members.size())), members);
}

std::string encode(const Message& message) {
  std::string bytes;
  codec_of(sender).encode(receiver, message, bytes);
  return bytes;
}

std::string refusal_of(std::string_view bytes) {
  std::string refusal;
  EXPECT_FALSE(codec_of(receiver).decode(bytes, refusal));
  return refusal;
}

// Prints every field, so that two messages can be compared without the codec.
template <typename T>
std::string print(const T& part) {
  std::string text;
  if constexpr (std::is_same_v<T, Message>) {
    text = std::visit([](const auto& kind) { return print(kind); }, part);
    text += std::to_string(part.index());
  } else if constexpr (std::is_same_v<T, AgedEntry>) {
    text = print(part.entry.origin) + print(part.entry.sequence) + print(part.age) +
           print(part.link) + std::string(part.entry.value.bytes());
  } else if constexpr (std::is_same_v<T, NodeId>) {
    text = std::to_string(part.bits());
  } else if constexpr (Described<T>) {
    for_each_field(part, [&](std::string_view, const auto& field) { text += print(field); });
  } else if constexpr (requires { *part; }) {
    text = part ? print(*part) : "none";
  } else if constexpr (requires { part.capacity(); }) {
    for (const auto& item : part) text += print(item);
  } else {
    text = testing::PrintToString(part);
  }
  return "(" + text + ")";
}

constexpr Origin own{sender, 0x1234567890};
constexpr rounds::Header header{receiver, Time(milliseconds(1500)), Time(milliseconds(1400)),
                                milliseconds(2)};

std::vector<AgedEntry> two_entries() {
  return {{{own, 4, Value("1")}, milliseconds(1)}, {{own, 5, Value("23")}, {}}};
}

rounds::Gather a_gather() { return {header, rounds::Entries(two_entries()), 300}; }

std::vector<Message> one_of_each_kind() {
  const anti_entropy::Exchange body{
      .requested_at = Time(),
      .bytes_max = 1000,
      .reply_to = Time(milliseconds(-5)),
      .more = true,
      .versions = Shared(anti_entropy::Versions{{own, 9, 2, 77, 5}, {{NodeId{2}, 1}, 1, 0}}),
      .skips = {{own, 0, 4, milliseconds(9), 78, {3, 4}}},
      .entries = {{{own, 0, Value("first")}, {}, {3, 4}}, {{own, 1, Value("second")}}},
      .is_partial = true,
      .ranges = {{{}, own, 5, 1}, {own, {}, 6}},
      .continues = true,
      .serial = 7,
      .serial_echo = 8,
      .is_withheld = true};
  const rounds::Schedule schedule{milliseconds(1), milliseconds(2), 3, milliseconds(4)};
  return {a_gather(),
          rounds::Gather{{sender}},
          rounds::Scatter{header, rounds::Entries(two_entries()), 7, schedule, true, true,
                          Shared(std::vector{NodeId{2}})},
          rounds::Push{header, rounds::Entries(two_entries())},
          rounds::Exchange{header, body},
          rounds::Exchange{header, {.versions = Shared(anti_entropy::Versions())}}};
}

std::string hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const char byte : bytes) {
    text += digits[static_cast<std::uint8_t>(byte) >> 4];
    text += digits[static_cast<std::uint8_t>(byte) & 15];
  }
  return text;
}

TEST(BinaryCodec, HasOneFormForEachVersionOfTheProtocol) {
  // If this fails, nodes of before would misread those of now: raise protocol_version.
  EXPECT_EQ(hex(encode(a_gather())),
            "b705ef102e06413c8de3d2fef4781a0237961df413e08c231ac8006f1df413e08c231ac810c00b5a16f81f"
            "bcbe0890d00303d2fef4781a02379620249e158d0409050424f4033101053233b204");
}

TEST(BinaryCodec, EveryKindOfMessageSurvives) {
  for (const Message& message : one_of_each_kind()) {
    std::string refusal;
    const auto received = codec_of(receiver).decode(encode(message), refusal);
    ASSERT_TRUE(received.has_value()) << refusal;
    EXPECT_EQ(received->from, sender);
    EXPECT_EQ(print(received->message), print(message));
  }
}

TEST(BinaryCodec, NamesMembersByStableIds) {
  const MemberId id = member_id_of(names[0]);
  std::string bytes;
  for (int shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(id >> shift);
  EXPECT_THAT(encode(a_gather()), HasSubstr(bytes));
}

TEST(BinaryCodec, AnOpenClusterAdmitsAnyMemberOfThatCluster) {
  const NodeId from = NodeId::from_bits(0xfedcba9876543210);
  const NodeId to = NodeId::from_bits(0x1122334455667788);
  std::string bytes;
  std::string refusal;
  BinaryCodec(from, "blue").encode(to, a_gather(), bytes);
  const auto received = BinaryCodec(to, "blue").decode(bytes, refusal);
  ASSERT_TRUE(received.has_value()) << refusal;
  EXPECT_EQ(received->from, from);
  EXPECT_FALSE(BinaryCodec(to, "green").decode(bytes, refusal));
  EXPECT_EQ(refusal, "comes from another cluster");
}

RC_GTEST_PROP(BinaryCodec, NumbersOfAnySizeSurvive, (std::uint64_t number, std::uint8_t shift)) {
  // 2^60 and more are no positions.
  const std::uint64_t position = (number >> 4) >> shift % 60;
  rounds::Gather gather = a_gather();
  gather.digest = number >> shift % 64;
  gather.header.sent_at = Time(nanoseconds(-static_cast<std::int64_t>(position)));
  std::string refusal;
  const auto received = codec_of(receiver).decode(encode(gather), refusal);
  RC_ASSERT(received.has_value());
  RC_ASSERT(print(received->message) == print(Message(gather)));
}

TEST(BinaryCodec, RefusesWhatIsNotForThisNodeAndSaysWhy) {
  const std::string bytes = encode(a_gather());
  EXPECT_EQ(refusal_of(""), "is not a bruit message");
  EXPECT_EQ(refusal_of("{\"type\":\"gather\"}"), "is not a bruit message");

  std::string older = bytes;
  older[1] = 2;
  EXPECT_EQ(refusal_of(older),
            "uses version 2 of the protocol, but this node uses version 5; run the same release on "
            "all nodes");

  // Another order is another list: it ranks the members differently.
  std::string elsewhere;
  codec_of(sender, {names[1], names[0], names[2]}).encode(receiver, a_gather(), elsewhere);
  EXPECT_EQ(refusal_of(elsewhere), "comes from a node with a different member list");
  codec_of(sender, {"10.0.0.1:700010.0.0.2:7000", "", names[2]})
      .encode(receiver, a_gather(), elsewhere = "");
  EXPECT_EQ(refusal_of(elsewhere), "comes from a node with a different member list");

  std::string to_another;
  codec_of(sender).encode(NodeId{2}, a_gather(), to_another);
  EXPECT_EQ(refusal_of(to_another), "is for member 2, but this is member 1");

  EXPECT_EQ(refusal_of(encode(rounds::Exchange{header})),
            "is an invalid exchange: \"versions\" must be present");
}

TEST(BinaryCodec, RefusesWhatIsDamaged) {
  const std::string bytes = encode(a_gather());
  for (std::size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_THAT(refusal_of(bytes.substr(0, size)),
                AnyOf(HasSubstr("is truncated"), Eq("is damaged")))
        << size;
  }
  for (std::size_t bit = 16; bit < 8 * bytes.size(); ++bit) {
    std::string changed = bytes;
    changed[bit / 8] = static_cast<char>(changed[bit / 8] ^ 1 << bit % 8);
    EXPECT_EQ(refusal_of(changed), "is damaged") << bit;
  }
}

TEST(BinaryCodec, RefusesWhatNoNodeWrites) {
  const auto refusal_of_sealed = [](std::string bytes) {
    write_checksum(bytes);
    return refusal_of(bytes);
  };
  const std::string bytes = encode(a_gather());
  EXPECT_THAT(refusal_of_sealed(bytes.substr(0, bytes.size() - 1)), HasSubstr("is truncated"));
  EXPECT_EQ(refusal_of_sealed(bytes + "ab"), "has 2 bytes too many");
  std::string unknown = bytes;
  unknown[26] = 100;
  EXPECT_EQ(refusal_of_sealed(unknown), "is of an unknown kind");
}

}  // namespace
}  // namespace bruit::core::binary_codec_test
