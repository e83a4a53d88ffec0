// The names of packets in the protocols that bruit knows.
#include "bruit/workbench/nodes/segments/packet_labels.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <random>
#include <string>
#include <vector>

#include "bruit/basics/text_shapes.h"

namespace bruit::workbench::packet_labels_test {
namespace {

using namespace std::string_literals;
using Labels = std::vector<std::string>;

// The segments of one connection. Those of the server begin with "<".
std::vector<PacketRecord> records_of(const std::vector<std::string>& segments) {
  PacketLabels labels;
  std::vector<PacketRecord> result;
  std::array<std::uint64_t, 2> offsets{};
  for (const std::string& segment : segments) {
    const bool is_reply = segment.starts_with('<');
    const std::string_view bytes = std::string_view(segment).substr(is_reply ? 1 : 0);
    std::uint64_t& offset = offsets.at(is_reply ? 1 : 0);
    labels.add_label({.kind = sandbox::WirePacket::Kind::data,
                      .bytes = bytes,
                      .connection = 1,
                      .is_from_server = is_reply,
                      .offset = offset},
                     result.emplace_back());
    offset += bytes.size();
  }
  return result;
}

Labels labels_of(const std::vector<std::string>& segments) {
  Labels result;
  for (const PacketRecord& record : records_of(segments)) result.push_back(record.label);
  return result;
}

std::string postgresql(char type, const std::string& body) {
  return type + "\0\0\0"s + static_cast<char>(body.size() + 4) + body;
}

std::string mysql(char sequence, const std::string& body) {
  return static_cast<char>(body.size()) + "\0\0"s + sequence + body;
}

const std::vector<std::string> postgresql_talk{
    "\0\0\0\x08\0\3\0\0"s,
    postgresql('Q', "BEGIN;\0"s),
    postgresql('P', "s1\0SELECT $1\0\0\0"s) + postgresql('B', "\0s1\0"s) + postgresql('S', ""),
    postgresql('B', "\0s1\0"s),
    postgresql('E', "\0"s),
    "<" + postgresql('2', "") + postgresql('C', "SELECT 1\0"s) + postgresql('Z', "I"),
    "<" + postgresql('N', "SNOTICE\0VNOTICE\0Mit exists\0\0"s)};
const std::vector<std::string> mysql_talk{"<" + mysql(0,
                                                      "\x0a"
                                                      "10.11-MariaDB"),
                                          mysql(1, "user and password"),
                                          mysql(0,
                                                "\x03"
                                                "COMMIT"),
                                          mysql(0,
                                                "\x16"
                                                "SELECT ?"),
                                          "<" + mysql(1, "\0\7\0\0\0"s),
                                          mysql(0, "\x17\7\0\0\0"s),
                                          "<" + mysql(1, "\xff\1\2#23000Duplicate entry")};
const std::vector<std::string> redis_talk{
    "*2\r\n$4\r\nauth\r\n$6\r\nsecret\r\n",
    "*1\r\n$5\r\nMULTI\r\n*3\r\n$3\r\nset\r\n$1\r\nk\r\n$1\r\nv\r\n",
    "*4\r\n$7\r\nevalsha\r\n$2\r\nab\r\n$1\r\n1\r\n$4\r\njobs\r\n", "<+OK\r\n", "<$-1\r\n"};

TEST(PacketLabels, HttpHasItsRequestLineAndItsStatus) {
  EXPECT_EQ(labels_of({"POST /a?b HTTP/1.1\r\nHost: x\r\n\r\n", "{\"body\": 1}",
                       "<HTTP/1.1 409 Conflict\r\n\r\n"}),
            (Labels{"POST /a", "", "409 Conflict"}));
}

TEST(PacketLabels, PostgresqlHasItsStatementsAlsoIfTheyWerePreparedEarlier) {
  EXPECT_EQ(labels_of(postgresql_talk), (Labels{"startup", "BEGIN", "SELECT $1", "SELECT $1",
                                                "SELECT $1", "SELECT 1", "NOTICE"}));
}

TEST(PacketLabels, OnlyTheSegmentThatExecutesAStatementStandsForIt) {
  std::vector<bool> are_parts;
  for (const PacketRecord& record : records_of(postgresql_talk))
    are_parts.push_back(record.is_part);
  EXPECT_THAT(are_parts, testing::ElementsAre(false, false, true, true, false, false, false));
}

TEST(PacketLabels, StatementsDifferBeyondTheEndOfTheirLabelsButNotInTheirValues) {
  const auto query = [](const std::string& condition) {
    return postgresql('Q', "SELECT " + std::string(80, 'x') + " WHERE " + condition + '\0');
  };
  const std::vector<PacketRecord> records =
      records_of({postgresql_talk.front(), query("id = 1"), query("id = 22"), query("name = 'a'")});
  EXPECT_EQ(records[1].label, records[3].label);
  EXPECT_EQ(records[1].statement, records[2].statement);
  EXPECT_NE(records[1].statement, records[3].statement);
}

TEST(PacketLabels, MysqlHasItsStatementsAndErrors) {
  EXPECT_EQ(labels_of(mysql_talk),
            (Labels{"greeting", "authentication", "COMMIT", "PREPARE SELECT ?", "OK", "SELECT ?",
                    "ERROR: Duplicate entry"}));
}

TEST(PacketLabels, RedisHasItsCommandsWithTheirKeysAndWithoutPasswords) {
  EXPECT_EQ(labels_of(redis_talk), (Labels{"AUTH", "MULTI; SET k", "EVALSHA jobs", "OK", "nil"}));
}

TEST(PacketLabels, HttpHasNoQueryUserOrLongIdentifier) {
  const auto label_of = [](const std::string& target) {
    return labels_of({"GET " + target + " HTTP/1.1\r\n\r\n"}).front();
  };
  EXPECT_EQ(label_of("/a;key=secret"), "GET /a");
  EXPECT_EQ(label_of("http://me:secret@api/a#secret"), "GET /a");
  EXPECT_EQ(label_of("/hooks/0a1b2c3d4e5f6a7b8c9d/7"), "GET /hooks/.../7");
  EXPECT_EQ(label_of("/item/tokZQ81madeup77xy"), "GET /item/...");
  EXPECT_EQ(label_of("/B0/madeUpXkQpLmZrTvBnWcYdHs"), "GET /B0/...");
  EXPECT_EQ(label_of("/getUserAccountBalance"), "GET /getUserAccountBalance");
}

TEST(PacketLabels, StatementsHaveNoLiteralsOrComments) {
  const auto of_postgresql = [](const std::string& sql) {
    return labels_of({postgresql_talk.front(), postgresql('Q', sql + '\0')}).back();
  };
  EXPECT_EQ(of_postgresql("SELECT a1 FROM t WHERE b = 'it''s' OR c = 42 /* secret */"),
            "SELECT a1 FROM t WHERE b = ? OR c = ?");
  EXPECT_EQ(of_postgresql("SELECT $x$secret$x$, E'a\\\\', $1 -- secret"), "SELECT ?, E?, $1");
  EXPECT_EQ(of_postgresql("SELECT a AS \"it's\", \"--\", 'secret'"), "SELECT a AS it's, --, ?");
  EXPECT_EQ(of_postgresql("SELECT /* /* */ it's */ 'secret', $é$secret$é$"), "SELECT ?, ?");
  for (const char* const sql : {R"(E'a\'secret')", R"(E'a''\'secret')", R"(E'a\', 'secret')"}) {
    EXPECT_EQ(of_postgresql(sql), "E?") << sql;
  }
  EXPECT_EQ(labels_of({mysql_talk.front(), mysql(0, "\x03SET `it's` = --\tit's\n'secret'")}).back(),
            "SET it's = ?");
  EXPECT_EQ(of_postgresql("ALTER USER me PASSWORD 'cut off"), "ALTER USER me PASSWORD ?");
  EXPECT_EQ(labels_of({mysql_talk.front(), mysql(0, "\x03SET a = \"secret\", b = 'a\\'secret'")}),
            (Labels{"greeting", "SET a = ?, b = ?"}));
}

TEST(PacketLabels, RepliesHaveNoValues) {
  EXPECT_EQ(labels_of({redis_talk.front(), "<$6\r\nsecret\r\n", "<-ERR unknown 'secret'\r\n",
                       "<*2\r\n$6\r\nsecret\r\n$1\r\na\r\n"}),
            (Labels{"AUTH", "a value", "ERR", "a list of 2"}));
  EXPECT_EQ(labels_of({mysql_talk.front(),
                       "<" + mysql(1, "\xff\1\2#23000Duplicate entry 'secret' for key")}),
            (Labels{"greeting", "ERROR: Duplicate entry"}));
}

TEST(PacketLabels, OnlyTheCommandOfAnUnknownProtocolStaysReadable) {
  const auto words_of = [](std::string_view bytes) {
    return PacketLabels().words_of(
        {.kind = sandbox::WirePacket::Kind::data, .bytes = bytes, .connection = 1}, "");
  };
  EXPECT_EQ(without_hidden_words(words_of("login secret\n")), "login");
  EXPECT_EQ(without_hidden_words(words_of("sEcReT\n")), "");
  EXPECT_NE(words_of("put ant\n"), words_of("put bee\n"));
}

TEST(PacketLabels, AnotherProtocolAndTlsHaveNone) {
  EXPECT_EQ(labels_of({"put ant", "GET / HTTP/1.1\r\n"}), (Labels{"", ""}));
  EXPECT_EQ(labels_of({"\0\0\0\x08\x04\xd2\x16\x2f"s, "\x16\x03\x01\0\x20\x01"s, "Q\0\0\0\5a"s}),
            (Labels{"startup", "", ""}));
}

TEST(PacketLabels, DamagedBytesGiveOneShortLine) {
  std::mt19937 random(1);  // NOLINT(cert-msc32-c, cert-msc51-cpp)
  for (std::size_t round = 0; round < 3000; ++round) {
    std::vector<std::string> talk =
        *std::array{&postgresql_talk, &mysql_talk, &redis_talk}.at(round % 3);
    std::string& segment = talk[1 + random() % (talk.size() - 1)];
    segment[random() % segment.size()] = static_cast<char>(random());
    segment.resize(1 + random() % (segment.size() + 80), '\n');
    for (const std::string& label : labels_of(talk)) {
      ASSERT_LE(label.size(), 70U);
      ASSERT_TRUE(std::ranges::all_of(label, [](char c) { return c >= ' ' && c <= '~'; }));
    }
  }
}

}  // namespace
}  // namespace bruit::workbench::packet_labels_test
