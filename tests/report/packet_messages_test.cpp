// The packets of an application as the messages of its report.
#include "bruit/report/messages/packet_messages.h"
#include "bruit/report/messages/packet_log.h"

#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace bruit::workbench::report::packet_messages_test {
namespace {

using std::chrono::nanoseconds;

RunRecord record_with_packet(const std::string& payload, std::vector<LogLine> log = {}) {
  RunRecord record;
  record.nodes = {"api", "db"};
  record.load_began = nanoseconds(1'000'000'300);
  record.log = std::move(log);
  std::istringstream packets("1.000011 api:32769 > db:5432 data " + payload + "\n");
  replace_messages_by_packets(read_packet_log(packets, record), {}, record);
  return record;
}

std::string body_for(const std::string& payload) {
  return std::string(record_with_packet(payload).body_of(0));
}

TEST(PacketMessages, ShowATextProtocolWhole) {
  EXPECT_EQ(body_for(R"(20 *2\x0d\x0a$3\x0d\x0aGET\x0d\x0a$1\x0d\x0ak)"), "*2 $3 GET $1 k");
}

TEST(PacketMessages, ShowTheSizeAndTheTextsOfABinaryProtocol) {
  EXPECT_EQ(body_for(R"(300 C\x00\x00\x00\x0fINSERT 0 1\x00Z\x00\x00\x00\x05I\x00orders\x00)"),
            "[300 binary bytes] INSERT 0 1 | orders");
  EXPECT_EQ(body_for(R"(5 X\x00\x00\x00\x04)"), "[5 binary bytes]");
}

TEST(PacketMessages, ShowOnlyTheSizeOfEncryptedBytes) {
  EXPECT_EQ(body_for(R"(18 \x17\x03\x03\x00\x0dqxT7\x91\xe3\xc4\x88\xfe\xa0Zu\x02)"),
            "[18 binary bytes]");
}

TEST(PacketMessages, HaveTypesThatTellRequestsAndStatementsApart) {
  const auto type_of = [](const char* label, bool is_http) {
    RunRecord record;
    record.nodes = {"api", "db"};
    const std::vector<PacketRecord> packets{
        {.to = 1, .label = label, .statement = is_http ? 0U : 1U, .begins_http_request = is_http}};
    replace_messages_by_packets(packets, {}, record);
    return record.types.at(0).name;
  };
  EXPECT_EQ(type_of("POST /api/orders", true), "POST api orders");
  EXPECT_EQ(type_of("POST /api/v1/users/17/tokens", true), "POST users tokens");
  EXPECT_EQ(type_of("GET /", true), "GET");
  EXPECT_EQ(type_of("insert into orders(id) values (?)", false), "insert into orders");
  EXPECT_EQ(type_of(R"(SELECT id FROM "public"."Users" WHERE)", false), "SELECT FROM Users");
  EXPECT_EQ(type_of("UPDATE `seats` SET owner = ?", false), "UPDATE seats");
  EXPECT_EQ(type_of("BEGIN", false), "BEGIN");
}

TEST(PacketMessages, LastFromTheirSendingToTheirArrival) {
  using std::chrono::milliseconds;
  RunRecord record;
  record.nodes = {"api", "db", "worker"};
  const std::vector<PacketRecord> packets{{.at = milliseconds(4),
                                           .from = 2,
                                           .to = 1,
                                           .words = "SELECT",
                                           .sent = milliseconds(3),
                                           .connection = 2},
                                          {.at = milliseconds(13),
                                           .from = 0,
                                           .to = 1,
                                           .words = "COMMIT",
                                           .sent = milliseconds(1),
                                           .connection = 1}};
  replace_messages_by_packets(packets, {}, record);
  const Message& first = record.messages.at(0);
  EXPECT_EQ(record.types.at(first.type).name, "COMMIT");
  EXPECT_EQ(first.ended - first.sent, milliseconds(12));
  EXPECT_EQ(first.sent_meanwhile, 1);
}

TEST(PacketMessages, NameTheTwoRequestsOfAnOverlapAndTheirReplies) {
  using Role = PacketDetail::Role;
  RunRecord record;
  record.nodes = {"test", "api"};
  SegmentObservations::Race race{.original = {}, .is_with_next = true};
  race.original.order = 1;
  race.other.order = 2;
  const std::vector<PacketRecord> packets{
      {.to = 1, .connection = 1, .order = 1, .label = "POST /a"},
      {.to = 1, .connection = 2, .order = 2, .label = "POST /b"},
      {.from = 1, .is_reply = true, .connection = 2, .order = 3, .label = "200 OK"}};
  replace_messages_by_packets(packets, {}, record, race);
  EXPECT_EQ(record.packet_details.at(0).role, Role::first);
  EXPECT_EQ(record.packet_details.at(1).role, Role::second);
  EXPECT_EQ(record.packet_details.at(2).role, Role::second);
}

TEST(PacketMessages, ShowAStatementOnceThatIsWrittenInParts) {
  RunRecord record;
  record.nodes = {"api", "db"};
  const PacketRecord part{.to = 1, .connection = 1, .label = "DELETE FROM a", .is_part = true};
  const PacketRecord execution{.to = 1, .connection = 1, .label = part.label};
  replace_messages_by_packets(std::vector{part, part, execution}, {}, record);
  EXPECT_EQ(record.body_of(0), part.label);
}

TEST(PacketMessages, JoinABodyWithItsHeaderAndNeverMakeItAType) {
  using std::chrono::microseconds;
  RunRecord record;
  record.nodes = {"api", "db"};
  const auto reply = [](int at, std::uint64_t connection, std::string label) {
    return PacketRecord{.at = microseconds(at),
                        .from = 1,
                        .size = 14,
                        .is_reply = true,
                        .words = "ada ada",
                        .sent = microseconds(at),
                        .connection = connection,
                        .label = std::move(label)};
  };
  const std::vector packets{reply(1, 7, "200 OK"), reply(2, 9, "200 OK"), reply(3, 7, ""),
                            reply(5'000, 9, "")};
  replace_messages_by_packets(packets, {}, record);
  ASSERT_EQ(record.messages.size(), 3);
  EXPECT_EQ(record.body_of(0), "200 OK ada ada [14 bytes]");
  EXPECT_EQ(record.types.at(record.messages[2].type).name, "body");
  EXPECT_EQ(record.packet_details.at(2).connection, 2);
}

TEST(PacketMessages, BelongToAHandshakeUntilTheFirstStatementUnlessTheyAreErrors) {
  RunRecord record;
  record.nodes = {"api", "db"};
  std::vector<PacketRecord> packets;
  const auto converse = [&](std::uint64_t connection, bool is_reply, const auto&... labels) {
    for (const char* const label : {static_cast<const char*>(labels)...}) {
      packets.push_back({.from = is_reply ? 1U : 0U,
                         .to = is_reply ? 0U : 1U,
                         .is_reply = is_reply,
                         .connection = connection,
                         .label = label});
      is_reply = !is_reply;
    }
  };
  converse(1, true, "greeting", "authentication", "OK", "COMMIT", "OK", "quit");
  converse(2, false, "startup", "", "startup", "FATAL: too many clients");
  converse(3, false, "CLIENT SETINFO; CLIENT SETINFO", "OK", "CLIENT SETINFO; GET a", "OK");
  replace_messages_by_packets(packets, {}, record);
  std::string marks;
  for (const Message& message : record.messages) marks += message.is_heartbeat ? 'h' : '-';
  EXPECT_EQ(marks, "hhh--hhhh-hh--");
}

// The packet arrived 10.6 microseconds after the first second, and its line has rounded that time.
TEST(PacketMessages, PrecedeALogLineOfTheSameInstant) {
  const RunRecord record = record_with_packet(
      "4 ping",
      {{.at = nanoseconds(9'000), .node = "db"}, {.at = nanoseconds(10'300), .node = "db"}});
  EXPECT_EQ(record.log[0].next_message, 0);
  EXPECT_EQ(record.log[1].next_message, 1);
  EXPECT_EQ(record.log[1].at, record.messages.at(0).sent);
}

}  // namespace
}  // namespace bruit::workbench::report::packet_messages_test
