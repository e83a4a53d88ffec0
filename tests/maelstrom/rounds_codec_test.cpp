// The JSON form of the messages of `rounds`.
#include "bruit/node/rounds_codec.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "maelstrom/broadcast_bodies.h"

namespace bruit::maelstrom::rounds_codec_test {
namespace {

namespace rounds = core::rounds;
using core::NodeId;
using std::chrono::nanoseconds;

core::Time at(std::int64_t count) { return core::Time{nanoseconds(count)}; }

const core::Origin large_origin{NodeId::from_bits(4294967299U), 18446744073709551615U};

std::vector<core::AgedEntry> three_runs() {
  return {{{large_origin, 7, core::Value("1")}, nanoseconds(5)},
          {{large_origin, 8, core::Value("[null]")}, nanoseconds(0)},
          {{large_origin, 10, core::Value("2")}, nanoseconds(6)},
          {{{NodeId{4}, 1}, 11, core::Value("\"x\"")}, nanoseconds(7)}};
}

const rounds::Header full_header{.hub = NodeId{2},
                                 .sent_at = at(1000),
                                 .echo = at(-2000),
                                 .echo_held = nanoseconds(3),
                                 .roster = 4};

// Each message with the members of its body.
std::vector<std::pair<core::Message, std::string>> examples() {
  const std::string header =
      R"("wire":5,"hub":2,"sent_at":1000,"echo":-2000,"echo_held":3,"roster":4,)";
  const std::string entries =
      R"("entries":[[[4294967299,18446744073709551615],7,[1,[null]],[5,0]],)"
      R"([[4294967299,18446744073709551615],10,[2],[6]],[[4,1],11,["x"],[7]]])";
  const rounds::Entries shared(three_runs());
  using Versions = core::Shared<core::anti_entropy::Versions>;
  const core::Origin origin{NodeId{1}, 9};
  const core::anti_entropy::Versions rows{{origin, 5, 1, 6, 3}};
  return {
      {rounds::Gather{}, R"("type":"gather","wire":5,"hub":0,"sent_at":0)"},
      {rounds::Gather{.header = full_header, .entries = shared, .digest = 18446744073709551615U},
       R"("type":"gather",)" + header + entries + R"(,"digest":18446744073709551615)"},
      {rounds::Scatter{
           .header = full_header,
           .entries = shared,
           .digest = 5,
           .schedule = {nanoseconds(1), nanoseconds(2), 3, nanoseconds(4)},
           .direct = true,
           .wants_ack = true,
           .suspected = core::Shared<std::vector<NodeId>>(std::vector{NodeId{3}, NodeId{0}})},
       R"("type":"scatter",)" + header + entries +
           R"(,"digest":5,"schedule":[1,2,3,4],"direct":true,"wants_ack":true,"suspected":[3,0])"},
      {rounds::Push{.header = full_header, .entries = shared},
       R"("type":"push",)" + header + entries},
      {rounds::Exchange{
           .header = {},
           .body = {.requested_at = at(0), .versions = Versions(core::anti_entropy::Versions{})}},
       R"("type":"exchange","wire":5,"hub":0,"sent_at":0,"requested_at":0,"versions":[])"},
      {rounds::Exchange{.header = full_header,
                        .body = {.requested_at = at(1),
                                 .bytes_max = 2,
                                 .reply_to = at(3),
                                 .more = true,
                                 .versions = Versions(rows),
                                 .skips = {{origin, 0, 2, nanoseconds(8), 7, {3, 4}}},
                                 .entries = {{{origin, 0, core::Value("1")}, {}, {3, 4}}},
                                 .is_partial = true,
                                 .ranges = {{{}, origin, 5, 6}},
                                 .continues = true,
                                 .serial = 7,
                                 .serial_echo = 8,
                                 .is_withheld = true}},
       R"("type":"exchange",)" + header +
           R"("requested_at":1,"bytes_max":2,"reply_to":3,"more":true,"versions":[[[1,9],5,1,6,3]],)"
           R"("skips":[[[1,9],0,2,8,7,[3,4]]],"entries":[[[1,9],0,[1],[0],[3,4]]],)"
           R"("is_partial":true,"ranges":[[[0,0],[1,9],5,6]],"continues":true,"serial":7,)"
           R"("serial_echo":8,"is_withheld":true)"}};
}

TEST(RoundsCodec, WritesWhatItsHeaderSays) {
  for (const auto& [message, members] : examples()) EXPECT_EQ(members_of(message), members);
}

TEST(RoundsCodec, EveryMessageSurvives) {
  for (const auto& [message, members] : examples()) {
    EXPECT_EQ(decode_members(members).index(), message.index()) << members;
    EXPECT_EQ(members_of(decode_members(members)), members);
  }
}

TEST(RoundsCodec, ReadsAnEmptyRunAsNoEntries) {
  const auto gather = std::get<rounds::Gather>(
      decode_members(R"("type":"gather","wire":5,"entries":[[[1,2],3,[],[]]])"));
  EXPECT_EQ(gather.entries, nullptr);
}

TEST(RoundsCodec, RefusesAPeerOfAnotherWireVersion) {
  for (const std::string type : {"gather", "scatter", "push", "exchange"}) {
    EXPECT_EQ(decoding_error(R"("type":")" + type + R"(","wire":6)"),
              "10 the peer runs an incompatible version of bruit: it uses wire version 6, "
              "and this node uses version 5; run the same release on all nodes");
  }
}

TEST(RoundsCodec, NamesTheFieldThatIsWrong) {
  struct Bad {
    std::string field;
    std::string text;
    std::string expected;
  };
  const std::vector<Bad> bad = {
      {"hub", "-1", "made of integers from 0"},
      {"digest", "1.5", "made of integers from 0"},
      {"sent_at", R"("3")", "made of nanoseconds"},
      {"schedule", "7", "made of arrays"},
      {"schedule", "[1,2]", "made of arrays that include the field rounds"},
      {"schedule", "[1,2,3,4,5]", "made of shorter arrays"},
      {"schedule", "[1,2,4294967296,4]", "below 4294967296"},
      {"suspected", R"(["n0"])", "made of integers from 0"},
      {"direct", "1", "true or false"},
      {"entries", "[[[1,2],3,[4]]]",
       "made of [origin, sequence number, [values], [ages]], and perhaps a link"},
      {"entries", "[[[1,2],3,4,[]]]", "made of arrays"},
      {"entries", "[[[1,2],-3,[],[]]]", "made of integers from 0"},
      {"entries", "[[[1,2],3,[4,5],[6]]]", "made of runs with one age for each value"},
      {"entries", "[[[1,2],3,[4],[0.5]]]", "made of nanoseconds"},
  };
  for (const auto& [field, text, expected] : bad) {
    EXPECT_EQ(decoding_error(R"("type":"scatter","wire":5,")" + field + "\":" + text),
              "12 field \"" + field + "\" must be " + expected)
        << text;
  }
}

}  // namespace
}  // namespace bruit::maelstrom::rounds_codec_test
