// The errors that bruit sends in the place of a database must keep requests and replies in step.
#include "bruit/workbench/nodes/segments/database_refusal.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <memory>
#include <string>

namespace bruit::workbench::database_refusal_test {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;

constexpr std::string_view loading = "-LOADING Redis is loading the dataset in memory\r\n";

std::string command(std::initializer_list<std::string_view> words) {
  std::string bytes = fmt::format("*{}\r\n", words.size());
  for (const std::string_view word : words)
    bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  return bytes;
}

// `body` is shorter than 252 bytes.
std::string message(char type, const std::string& body = {}) {
  return type + "\0\0\0"s + static_cast<char>(body.size() + 4) + body;
}

std::string query(const std::string& sql) { return message('Q', sql + '\0'); }

class DatabaseRefusalTest : public testing::Test {
 public:
  // What the client gets from bruit for the segment, or "passed".
  std::string send(std::string_view bytes, bool is_refusing = true) const {
    return refusal->takes(bytes, is_refusing) ? refusal->take_answer() : "passed";
  }
  void reply_in_parts(std::string_view bytes) const {
    for (std::size_t at = 0; at < bytes.size(); at += 2) refusal->on_reply(bytes.substr(at, 2));
  }

  std::unique_ptr<DatabaseRefusal> refusal;
};

class RefusalOfRedis : public DatabaseRefusalTest {
 public:
  RefusalOfRedis() { refusal = make_redis_refusal(); }
  const std::string get = command({"GET", "k"});
};

TEST_F(RefusalOfRedis, EachCommandOfAPipelineGetsAnError) {
  EXPECT_EQ(send(get + command({"set", "k", "*1\r\n"})), fmt::format("{0}{0}", loading));
  EXPECT_EQ(send(get, false), "passed");
}

TEST_F(RefusalOfRedis, NoErrorOvertakesAReplyOfTheServer) {
  EXPECT_EQ(send(get + get + get, false), "passed");
  reply_in_parts("*2\r\n$4\r\n+a\r\n\r\n%1\r\n:1\r\n_\r\n>1\r\n+push\r\n$-1\r\n");
  EXPECT_EQ(send(get), "passed");
  reply_in_parts("*0\r\n+OK\r\n");
  EXPECT_EQ(send(get), loading);
}

TEST_F(RefusalOfRedis, ACommandIsTakenWholeOrNotAtAll) {
  EXPECT_EQ(send(get.substr(0, 15)), "");
  EXPECT_EQ(send(get.substr(15), false), loading);
  EXPECT_EQ(send(get.substr(0, 15), false), "passed");
  EXPECT_EQ(send(get.substr(15)), "passed");
}

TEST_F(RefusalOfRedis, ATransactionIsAbortedAsAWholeOrLeftToTheServer) {
  EXPECT_EQ(send(command({"MULTI"})), "+OK\r\n");
  EXPECT_EQ(send(get, false), loading);
  EXPECT_THAT(send(command({"EXEC"}), false), testing::StartsWith("-EXECABORT"));
  for (const std::string& each :
       {command({"WATCH", "k"}), get, command({"MULTI"}), command({"EXEC"})}) {
    EXPECT_EQ(send(each), "passed");
    refusal->on_reply("+OK\r\n");
  }
  EXPECT_EQ(send(get), loading);
}

TEST_F(RefusalOfRedis, ALoginIsServedAndSoIsASubscriber) {
  for (const std::string& each :
       {command({"AUTH", "p"}), command({"subscribe", "c"}), command({"PING"})}) {
    EXPECT_EQ(send(each), "passed");
    refusal->on_reply("+OK\r\n");
  }
}

class RefusalOfPostgresql : public DatabaseRefusalTest {
 public:
  RefusalOfPostgresql() { refusal = make_postgresql_refusal(); }

  void log_in() const {
    refusal->on_reply("N");
    EXPECT_EQ(send(message('p', "secret")), "passed");
    reply_in_parts(message('R', "\0\0\0\0"s) + ready);
  }

  const std::string ready = message('Z', "I");
  const std::string parse = message('P', "\0select 1\0\0\0"s);
};

TEST_F(RefusalOfPostgresql, ASimpleQueryGetsAnErrorAndTheConnectionIsReadyAgain) {
  log_in();
  EXPECT_EQ(send(query("BEGIN")),
            message('E', "SERROR\0VERROR\0C53000\0Minsufficient resources\0\0"s) + ready);
  EXPECT_EQ(send(query("BEGIN"), false), "passed");
}

TEST_F(RefusalOfPostgresql, AnExtendedQueryIsDiscardedUpToItsSync) {
  log_in();
  EXPECT_THAT(send(parse + message('B', "x") + message('H')), testing::EndsWith("resources\0\0"s));
  EXPECT_EQ(send(message('E', "x"), false), "");
  EXPECT_EQ(send(message('S'), false), ready);
  EXPECT_EQ(send(parse, false), "passed");
  EXPECT_EQ(send(message('B', "x") + message('S')), "passed");
}

TEST_F(RefusalOfPostgresql, NoErrorComesInATransactionOrBeforeAReplyOfTheServer) {
  log_in();
  EXPECT_EQ(send(query("BEGIN"), false), "passed");
  EXPECT_EQ(send(query("select 1")), "passed");
  reply_in_parts(message('Z', "T") + message('D', ready) + message('Z', "T"));
  EXPECT_EQ(send(query("select 2")), "passed");
  reply_in_parts(ready);
  EXPECT_THAT(send(query("select 3")), HasSubstr("C53000"));
}

TEST_F(RefusalOfPostgresql, ARollbackNeverFails) {
  log_in();
  EXPECT_EQ(send(query(" Rollback;")), "passed");
}

TEST_F(RefusalOfPostgresql, AnEncryptedConnectionIsLeftAlone) {
  refusal->on_reply("S");
  refusal->on_reply(ready);
  EXPECT_EQ(send(query("select 1")), "passed");
}

}  // namespace
}  // namespace bruit::workbench::database_refusal_test
