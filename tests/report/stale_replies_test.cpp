#include "bruit/report/messages/stale_replies.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <string_view>

#include "bruit/report/read_run.h"
#include "bruit/report/story.h"

namespace bruit::workbench::report::stale_replies_test {
namespace {

// A counter run in which n0 has added 5 and written it to seq-kv.
class StaleReplies : public testing::Test {
 protected:
  StaleReplies() {
    operation("invoke", 0, "add", 5);
    call("n0", R"("type":"write","key":"n0","value":5)", R"("type":"write_ok")");
    operation("ok", 0, "add", 5);
  }

  void operation(std::string_view type, int process, std::string_view f, int value) {
    trace_ += fmt::format(
        R"({{"at":{},"event":"operation","type":"{}","process":{},"f":"{}","value":{},"final":{}}})"
        "\n",
        ++now_, type, process, f, value, f == "read");
  }
  void message(std::string_view from, std::string_view to, const std::string& body) {
    const std::string head =
        fmt::format(R"("at":{0},"id":{0},"from":"{1}","to":"{2}")", ++now_, from, to);
    trace_ += "{" + head + R"(,"event":"sent","body":{)" + body + "}}\n";
    trace_ += "{" + head + R"(,"event":"received"})" + "\n";
  }
  void call(std::string_view node, std::string_view request, std::string_view reply) {
    const int id = now_;
    message(node, "seq-kv", fmt::format(R"({},"msg_id":{})", request, id));
    message("seq-kv", node, fmt::format(R"({},"in_reply_to":{})", reply, id));
  }
  void read_key(std::string_view reply) { call("n1", R"("type":"read","key":"n0")", reply); }
  RunRecord finish_with_read(int value) {
    operation("invoke", 1, "read", 0);
    operation("ok", 1, "read", value);
    std::istringstream in(trace_);
    RunRecord record;
    read_trace(in, "trace", {}, record);
    return record;
  }

  int now_ = 0;
  std::string trace_ =
      R"({"at":0,"event":"start","workload":"g-counter","nodes":["n0","n1"],"options":{"concurrency":2}})"
      "\n";
};

TEST_F(StaleReplies, AnOldValueIsMarked) {
  read_key(R"("type":"read_ok","value":0)");
  EXPECT_THAT(story_of(finish_with_read(0), 40), testing::ContainsRegex("read_ok value=0 +STALE"));
}

TEST_F(StaleReplies, AMissingKeyIsStaleToo) {
  read_key(R"("type":"error","code":20)");
  EXPECT_THAT(story_of(finish_with_read(0), 40), testing::ContainsRegex("code=20 +STALE"));
}

TEST_F(StaleReplies, ASwapThatChangesNothingMayBeStaleAndIsNoWrite) {
  call("n1", R"("type":"cas","key":"n0","from":0,"to":0)", R"("type":"cas_ok")");
  read_key(R"("type":"read_ok","value":5)");
  RunRecord record = finish_with_read(0);
  EXPECT_THAT(story_of(record, 40), testing::ContainsRegex("cas_ok +STALE"));
  EXPECT_EQ(record.stale_replies.size(), 1U);
  EXPECT_EQ(note_on_stale_replies(record), "");
  record.passed = false;
  EXPECT_THAT(note_on_stale_replies(record), testing::HasSubstr("seq-kv sent 1 stale reply"));
}

TEST_F(StaleReplies, AFailedSwapIsStaleOnlyIfItExpectedTheLatestValue) {
  call("n1", R"("type":"cas","key":"n0","from":4,"to":6)", R"("type":"error","code":22)");
  EXPECT_THAT(finish_with_read(5).stale_replies, testing::IsEmpty());
  call("n1", R"("type":"cas","key":"n0","from":5,"to":6)", R"("type":"error","code":22)");
  EXPECT_EQ(finish_with_read(5).stale_replies.size(), 1U);
}

TEST_F(StaleReplies, TheOrderOfFieldsDoesNotMatter) {
  call("n0", R"("type":"write","key":"n0","value":{"a":1,"b":2})", R"("type":"write_ok")");
  read_key(R"("type":"read_ok","value":{"b":2,"a":1})");
  EXPECT_THAT(finish_with_read(5).stale_replies, testing::IsEmpty());
}

}  // namespace
}  // namespace bruit::workbench::report::stale_replies_test
