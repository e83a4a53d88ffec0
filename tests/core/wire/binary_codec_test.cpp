// The binary form of the messages of `rounds`: nothing is lost on the way, and nothing is misread.
#include "bruit/core/wire/binary_codec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>
#include <vector>

#include "bruit/broadcast_node/broadcast_codec.h"
#include "fuzz/rounds_messages.h"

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

// All of it in another form, to compare by.
std::string json(const Message& message) {
  std::string text;
  maelstrom::append_broadcast_members(message, text);
  return text;
}

Gather a_gather() {
  const Origin own{sender, 0x1234567890};
  return {.envelope = {.sender = own.incarnation,
                       .receiver = 7,
                       .times = {.sent_at = Time(milliseconds(1500)),
                                 .echo = Time(milliseconds(1400)),
                                 .echo_held = milliseconds(2)}},
          .sync = {.from = 3,
                   .to = 5,
                   .entries =
                       EntryList(std::vector<Entry>{{own, 4, Value("a")}, {own, 5, Value("bc")}}),
                   .named = {},
                   .digest = {},
                   .received = 300},
          .standing = {.path = {receiver, sender}, .epoch = {7, Time(milliseconds(1450))}},
          .oldest_age = milliseconds(1),
          .late = 0,
          .asks = true};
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
            "b702beeba66c413c8de3010300ffe40520249e158d040f10c00b5a16f81fbcbe0890d003070b0301010905"
            "0361056263b204050301e0259e158d0408105e5f0424f4");
}

// Ascending and apart, as names have to be.
EntryNames names_from(fuzz::Bytes& bytes) {
  std::vector<OriginRanges> list;
  for (std::uint32_t node = 0; node < 3; ++node) {
    if (bytes.byte() % 2 == 0) continue;
    std::vector<SequenceRange> ranges;
    for (std::uint64_t first = bytes.byte(); ranges.size() < 1U + node;
         first += 2U + bytes.byte()) {
      ranges.push_back({first, first + 1});
    }
    list.push_back({{NodeId{node}, 1 + (bytes.word() >> bytes.byte() % 64)}, std::move(ranges)});
  }
  return EntryNames(std::move(list));
}

template <typename Kind>
void put_in_order(Kind& message, fuzz::Bytes& bytes) {
  if (!message.envelope.times.echo) message.envelope.times.echo_held.reset();
  if constexpr (requires { message.sync; }) {
    if (message.sync.named) message.sync.named = names_from(bytes);
    if (message.sync.digest) message.sync.digest = names_from(bytes);
    if (message.sync.digest) message.sync.named = nullptr;
    if (message.sync.digest) message.sync.from = 0;
  }
}

RC_GTEST_PROP(BinaryCodec, EveryMessageThatMakesSenseSurvives, ()) {
  const auto data = *rc::gen::container<std::vector<std::uint8_t>>(
      300, rc::gen::resize(100, rc::gen::arbitrary<std::uint8_t>()));
  const Members members(receiver, 3);
  fuzz::Bytes bytes(data.data(), data.size());
  // Of nodes that are members, if it were one fewer.
  Message message = fuzz::any_message(bytes, sender, Members(receiver, 2), Time(milliseconds(500)));
  std::visit(
      [&bytes](auto& sent) {
        if constexpr (requires { sent.envelope; }) put_in_order(sent, bytes);
      },
      message);
  const auto wrong = validate(message, sender, members);
  std::string refusal;
  const auto received = codec_of(receiver).decode(encode(message), refusal);
  RC_TAG(wrong ? "refused" : std::to_string(message.index()));
  if (wrong) {
    RC_ASSERT(!received.has_value());
    RC_ASSERT(refusal.ends_with(*wrong));
  } else {
    RC_ASSERT(received.has_value());
    RC_ASSERT(received->from == sender);
    RC_ASSERT(json(received->message) == json(message));
  }
}

RC_GTEST_PROP(BinaryCodec, NumbersOfAnySizeSurvive, (std::uint64_t number, std::uint8_t shift)) {
  // 2^60 and more are no positions.
  const std::uint64_t position = (number >> 4) >> shift % 60;
  Gather gather = a_gather();
  gather.sync.received = position;
  gather.envelope.receiver = number >> shift % 64;
  gather.envelope.times.sent_at = Time(nanoseconds(-static_cast<std::int64_t>(position)));
  std::string refusal;
  const auto received = codec_of(receiver).decode(encode(gather), refusal);
  RC_ASSERT(received.has_value());
  RC_ASSERT(json(received->message) == json(gather));
}

TEST(BinaryCodec, RefusesWhatIsNotForThisNodeAndSaysWhy) {
  const std::string bytes = encode(a_gather());
  EXPECT_EQ(refusal_of(""), "is no message of bruit");
  EXPECT_EQ(refusal_of("{\"type\":\"gather\"}"), "is no message of bruit");

  std::string newer = bytes;
  newer[1] = 9;
  EXPECT_EQ(refusal_of(newer), "speaks version 9 of the protocol, and this node version 2");

  // Another order is another list: positions in it are what messages speak of.
  std::string elsewhere;
  codec_of(sender, {names[1], names[0], names[2]}).encode(receiver, a_gather(), elsewhere);
  EXPECT_EQ(refusal_of(elsewhere), "comes from a node with another list of members");
  codec_of(sender, {"10.0.0.1:700010.0.0.2:7000", "", names[2]})
      .encode(receiver, a_gather(), elsewhere = "");
  EXPECT_EQ(refusal_of(elsewhere), "comes from a node with another list of members");

  std::string to_another;
  codec_of(sender).encode(NodeId{2}, a_gather(), to_another);
  EXPECT_EQ(refusal_of(to_another), "is for member 2, and this is member 1");

  Gather from_nowhere = a_gather();
  from_nowhere.standing.path = {sender, receiver};
  EXPECT_EQ(refusal_of(encode(from_nowhere)),
            "is a gather that makes no sense: \"path\" must be one that ends at its sender");
}

TEST(BinaryCodec, RefusesWhatIsDamaged) {
  const std::string bytes = encode(a_gather());
  for (std::size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_THAT(refusal_of(bytes.substr(0, size)),
                AnyOf(HasSubstr("is cut short"), Eq("is damaged")))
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
  EXPECT_THAT(refusal_of_sealed(bytes.substr(0, bytes.size() - 1)), HasSubstr("is cut short"));
  EXPECT_EQ(refusal_of_sealed(bytes + "ab"), "has 2 bytes too many");
  std::string unknown = bytes;
  unknown[12] = 5;
  EXPECT_EQ(refusal_of_sealed(unknown), "is of an unknown kind");
}

}  // namespace
}  // namespace bruit::core::binary_codec_test
