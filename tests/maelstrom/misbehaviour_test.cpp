// Programs that misbehave, as real processes: the node lives, says what is wrong, and its memory
// stays bounded.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <cstdint>
#include <cstdio>
#include <regex>
#include <string>

#include "maelstrom/child.h"
#include "places.h"
#include "sanitized.h"

namespace bruit::maelstrom::misbehaviour_test {
namespace {

using testing::HasSubstr;

// Sanitizers need memory of their own, so the limits mean nothing with them.
constexpr bool memory_counts = !is_sanitized;

struct Misbehaviour : testing::Test {
  Child node{"misbehaving-node"};

  void SetUp() override {
    node.give(
        R"({"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1","n2"],)"
        R"("msg_id":1}})");
    EXPECT_THAT(node.line(), HasSubstr("init_ok"));
  }
  void ask(const std::string& type, const std::string& more_members = "") {
    node.give(R"({"src":"c1","dest":"n1","body":{"type":")" + type + R"(","msg_id":7)" +
              more_members + "}}");
  }
  // The next answer to the client; calls and noise are passed over.
  std::string answer() { return next_line_with("\"in_reply_to\":7"); }
  std::string next_line_with(const std::string& text) {
    std::string line;
    do {
      line = node.line();
    } while (!line.empty() && line.find(text) == std::string::npos);
    return line;
  }
  void expect_alive() {
    ask("echo");
    EXPECT_THAT(answer(), HasSubstr("echo_ok"));
  }
  void expect_resident_below(long kilobytes) const {
    if (memory_counts) {
      EXPECT_LT(node.resident_kilobytes(), kilobytes);
    }
  }
  std::string end() {
    node.close_input();
    EXPECT_EQ(node.wait(), 0);
    return node.errors();
  }
};

TEST_F(Misbehaviour, AHandlerThatThrowsIsACrashReplyAndALogLine) {
  ask("throw");
  EXPECT_THAT(answer(), HasSubstr(R"("code":13,"text":"on purpose")"));
  ask("throw_later");
  EXPECT_THAT(answer(), HasSubstr(R"("code":13,"text":"on purpose, later")"));
  expect_alive();
  EXPECT_THAT(end(), HasSubstr("the handler of \"throw\" threw: on purpose"));
}

TEST_F(Misbehaviour, WhatItPrintsGoesToStderr) {
  ask("print");
  EXPECT_THAT(node.line(), HasSubstr("print_ok"));
  expect_alive();
  EXPECT_EQ(end(), "debugging: c1\nand n1\n");
  EXPECT_EQ(node.rest(), "");
}

TEST(MisbehaviourWithoutStderr, WhatItPrintsGoesNowhere) {
  const std::string command =
      R"(printf '%s\n' '{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1",)"
      R"("node_ids":["n1"]}}' '{"src":"c1","dest":"n1","body":{"type":"print","msg_id":7}}' | )" +
      built_program("misbehaving-node") + " 2>&-";
  std::FILE* const said = ::popen(command.c_str(), "r");
  ASSERT_NE(said, nullptr);
  std::string text(1000, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), said));
  EXPECT_EQ(::pclose(said), 0);
  EXPECT_EQ(text, R"({"src":"n1","dest":"c1","body":{"type":"print_ok","in_reply_to":7}})"
                  "\n");
}

TEST_F(Misbehaviour, WhatItHasNotPrintedToItsEndGoesToStderrToo) {
  ask("print_half_a_line");
  expect_alive();
  EXPECT_EQ(end(), "half a line");
  EXPECT_EQ(node.rest(), "");
}

TEST_F(Misbehaviour, WhoReadsStdinTakesNoMessages) {
  ask("read_stdin");
  EXPECT_THAT(answer(), HasSubstr(R"("size":0)"));
  expect_alive();
  EXPECT_EQ(end(), "");
}

TEST_F(Misbehaviour, AHandlerThatNeverReturnsEndsWithTheSecondSignal) {
  ask("never_return");
  EXPECT_EQ(node.wait(), 256 + SIGINT);
  EXPECT_EQ(node.errors(), "again\n") << "two signals at once count as one";
}

TEST_F(Misbehaviour, AHandlerThatNeverAnswersHoldsNobodyUp) {
  ask("never_answer");
  ask("wait_forever");
  expect_alive();
  EXPECT_EQ(end(), "");
}

TEST_F(Misbehaviour, HandlersThatWaitForeverAreBounded) {
  std::string lines;
  for (int i = 0; i < 100'000; ++i) {
    lines += R"({"src":"c1","dest":"n1","body":{"type":"wait_forever","msg_id":7}})"
             "\n";
  }
  lines.pop_back();
  node.give(lines);
  EXPECT_THAT(answer(), HasSubstr(R"("code":11,"text":"65536 tasks are running)"));
  expect_resident_below(150'000);
  ask("echo");
  std::string line = answer();
  while (line.find("\"code\":11") != std::string::npos) line = answer();
  EXPECT_THAT(line, HasSubstr("echo_ok"));
  end();
}

TEST_F(Misbehaviour, AHandlerThatBlocksIsNamedInTheLog) {
  ask("block");
  EXPECT_THAT(answer(), HasSubstr("block_ok"));
  expect_alive();
  EXPECT_THAT(end(), HasSubstr("the event loop was blocked for 7"));
}

TEST_F(Misbehaviour, AFloodIsRefusedAtTheLimitOfTheOutput) {
  ask("flood");
  EXPECT_THAT(answer(), HasSubstr(R"("code":11,"text":)"));
  expect_resident_below(250'000);  // a gigabyte was asked for, 64 MB are the limit
  expect_alive();
  end();
}

TEST_F(Misbehaviour, CallingADeadPeerAMillionTimesIsRefusedAtTheLimit) {
  for (int i = 0; i < 3; ++i) {
    ask("call_the_dead");
    EXPECT_THAT(answer(), HasSubstr(R"("code":11,"text":"too many calls: 65536 await a reply)"));
  }
  expect_resident_below(100'000);
  expect_alive();
  end();
}

TEST_F(Misbehaviour, InsistingOnCallingADeadPeerAMillionTimesIsRefusedAllTheSame) {
  // The address sanitizer makes an exception cost fifty times as much.
  const std::int64_t attempts = memory_counts ? 1'000'000 : 100'000;
  ask("insist_on_calling_the_dead", R"(,"attempts":)" + std::to_string(attempts));
  EXPECT_THAT(answer(),
              HasSubstr(R"("type":"insisted","refused":)" + std::to_string(attempts - 65'536)));
  expect_resident_below(100'000);
  expect_alive();
  end();
}

TEST_F(Misbehaviour, AMillionCallsToADeadPeerThatTimeOutLeaveNothingBehind) {
  ask("call_the_dead_in_waves");
  const std::regex message_id(R"("msg_id":(\d+))");
  for (int wave = 0; wave < 1'000; ++wave) {
    const std::string line = next_line_with("wave_over");
    std::smatch id;
    ASSERT_TRUE(std::regex_search(line, id, message_id)) << "wave " << wave;
    node.give(R"({"src":"c1","dest":"n1","body":{"type":"wave_over_ok","in_reply_to":)" +
              id.str(1) + "}}");
  }
  EXPECT_THAT(answer(), HasSubstr(R"("type":"called","timeouts":1000000)"));
  expect_resident_below(20'000);
  expect_alive();
  // A busy machine is one.
  const std::string log =
      std::regex_replace(end(), std::regex(".*the event loop was blocked.*\n"), "");
  EXPECT_EQ(log, "") << "a timeout is the caller's affair, and no reason for a line in the log";
}

TEST_F(Misbehaviour, AThreadThatWakesItAThousandTimesAtOnceIsHeardOnce) {
  ask("wake");
  EXPECT_THAT(answer(), HasSubstr(R"("type":"woken","times":1)"));
  EXPECT_EQ(end(), "");
}

TEST_F(Misbehaviour, AHundredThousandRequestsThatThrowCostNothingThatStays) {
  std::string lines;
  for (int i = 0; i < 100'000; ++i) {
    lines += R"({"src":"c2","dest":"n1","body":{"type":"throw","msg_id":8}})"
             "\n";
  }
  lines.pop_back();
  node.give(lines);
  expect_alive();
  expect_resident_below(50'000);
  end();
}

}  // namespace
}  // namespace bruit::maelstrom::misbehaviour_test
