// A small run, told message by message.
#include "bruit/report/story.h"
#include "bruit/report/read_run.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include "report/failed_results.h"

namespace bruit::workbench::report::story_test {
namespace {

// A schedule has the cut at 180 ms, and a verdict says that 17 was acknowledged at 600 ms.
TEST(Story, CountsFromTheLoadAsSchedulesAndVerdictsDo) {
  std::istringstream trace(R"({"at":0,"event":"start","workload":"broadcast","nodes":["n0","n1"]}
{"at":5,"event":"sent","id":0,"from":"n0","to":"c0","body":{"type":"ok","in_reply_to":1}}
{"at":5,"event":"received","id":0,"from":"n0","to":"c0"}
{"at":10,"event":"load"}
{"at":190,"event":"fault","fault":"cut n0 <-> n1"}
{"at":610.9,"event":"operation","type":"invoke","process":1,"f":"broadcast","value":17}
{"at":610.9,"event":"sent","id":1,"from":"c4","to":"n1","body":{"type":"broadcast","message":17}}
{"at":610.9,"event":"received","id":1,"from":"c4","to":"n1"}
{"at":611,"event":"sent","id":2,"from":"n1","to":"n0","body":{"type":"rumor","value":17}}
{"at":611,"event":"lost","id":2,"from":"n1","to":"n0"}
{"event":"end","passed":false}
)");
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  EXPECT_EQ(story_of(record, 10),
            "    180 ms  cut n0 <-> n1\n"
            "    600 ms  client -> n1    broadcast message=17\n"
            "    601 ms  n1 -> n0        rumor value=17                            LOST\n");
}

TEST(Story, NamesTheForwardThatWasLostOnTheWayToANode) {
  std::istringstream trace(
      R"({"at":0,"event":"start","workload":"broadcast","nodes":["n0","n1","n2"],"options":{"concurrency":3}}
{"at":0,"event":"load"}
{"at":1,"event":"operation","type":"invoke","process":2,"f":"broadcast","value":0}
{"at":1,"event":"sent","id":1,"from":"c6","to":"n2","body":{"type":"broadcast","message":0}}
{"at":1,"event":"received","id":1,"from":"c6","to":"n2"}
{"at":2,"event":"sent","id":2,"from":"n2","to":"n1","body":{"type":"rumor","value":0}}
{"at":2,"event":"lost","id":2,"from":"n2","to":"n1"}
{"at":3,"event":"operation","type":"ok","process":2,"f":"broadcast","value":0}
{"at":900,"event":"operation","type":"invoke","process":0,"f":"read"}
{"at":901,"event":"operation","type":"ok","process":0,"f":"read","value":[]}
{"event":"end","passed":false}
)");
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  EXPECT_EQ(loss_in_words(record),
            "The message with value 0 from n2 to n1 at 0.002 s was lost, and no node passed the "
            "value to n0.");
}

std::string line(int at, const std::string& text) {
  return fmt::format("{:>7} ms  {}\n", at, text);
}

RunRecord long_run(bool are_beats_equal = false) {
  std::string text = R"({"at":0,"event":"start","workload":"lin-kv","nodes":["n0","n1"]}
{"at":0,"event":"load"}
{"at":5,"event":"fault","fault":"cut n0 <-> n1"}
)";
  for (int at = 10; at < 60; ++at) {
    text += fmt::format(
        R"({{"at":{},"event":"sent","id":{},"from":"n0","to":"n1","body":{{"type":"beat"}}}})"
        "\n"
        R"({{"at":{},"event":"received","id":{},"from":"n0","to":"n1"}})"
        "\n",
        at, at, at, at);
  }
  std::istringstream trace(text);
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  for (Message& message : record.messages) message.is_heartbeat &= are_beats_equal;
  return record;
}

TEST(Story, OfALongRunHasItsBeginningAndItsEnd) {
  std::string expected = line(5, "cut n0 <-> n1");
  for (int at = 10; at < 13; ++at) expected += line(at, "n0 -> n1        beat");
  expected += "               ... 46 more ...\n" + line(59, "n0 -> n1        beat");
  EXPECT_EQ(story_of(long_run(), 8), expected);
}

Edn crash_at(int microseconds) {
  return results_with_violation({.kind = "node-failure",
                                 .text = {"node n1 exited\n  its last line"},
                                 .node = "n1",
                                 .time = std::chrono::microseconds(microseconds),
                                 .ended_test = true});
}

TEST(Story, OfALongRunHasWhatLedToTheMistakeAndTheFaults) {
  RunRecord record = long_run();
  record.results = crash_at(40'500);
  std::string expected = line(5, "cut n0 <-> n1") + "               ... 27 more ...\n";
  for (int at = 37; at < 41; ++at) expected += line(at, "n0 -> n1        beat");
  expected += line(40, ">> node n1 exited") + "               ... 19 more ...\n";
  EXPECT_EQ(story_of(record, 8), expected);
}

TEST(Story, OfAFailureHidesHeartbeatsAndHasTheLinesOfTheLogs) {
  RunRecord record = long_run(/*are_beats_equal=*/true);
  record.results = crash_at(40'500);
  record.log = {{.at = std::chrono::milliseconds(20), .node = "n1", .text = "became leader"}};
  EXPECT_EQ(story_of(record, 8),
            line(5, "cut n0 <-> n1") + line(10, "n0 -> n1        beat") +
                line(20, "n1 log:         became leader") + line(40, ">> node n1 exited") +
                "            Heartbeats, which repeat their link's last message, are hidden.\n");
}

TEST(Story, AsAWholeOmitsNothingAlsoWithoutAFailure) {
  RunRecord record = long_run(/*are_beats_equal=*/true);
  record.log = {{.at = std::chrono::milliseconds(7), .node = "n1", .text = "votes"}};
  std::string expected = line(5, "cut n0 <-> n1") + line(7, "n1 log:         votes");
  for (int at = 10; at < 60; ++at) expected += line(at, "n0 -> n1        beat");
  EXPECT_EQ(whole_story_of(record), expected);
}

TEST(Story, MarksADuplicateAndKeepsASingleRepetition) {
  std::istringstream trace(R"({"at":0,"event":"start","workload":"lin-kv","nodes":["n0","n1"]}
{"at":0,"event":"load"}
{"at":1,"event":"sent","id":0,"from":"n0","to":"n1","body":{"type":"ask"}}
{"at":1,"event":"received","id":0,"from":"n0","to":"n1"}
{"at":1,"event":"sent","id":1,"from":"n1","to":"n0","body":{"type":"vote"}}
{"at":2,"event":"received","id":0,"from":"n0","to":"n1"}
{"at":2,"event":"sent","id":2,"from":"n1","to":"n0","body":{"type":"vote"}}
)");
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  EXPECT_FALSE(record.messages.back().is_heartbeat);
  EXPECT_THAT(story_of(record, 8), testing::ContainsRegex("ask +DUPLICATED"));
}

TEST(Story, AlwaysHasEachOperationThatTheVerdictNames) {
  using std::chrono::milliseconds;
  RunRecord record = long_run();
  record.results = results_with_violation(
      {.kind = "G1a",
       .operations = {{1, "T1", 0, "n0", milliseconds(11), milliseconds(12), "first"},
                      {3, "T2", 1, "n1", milliseconds(55), milliseconds(58), "second"}}});
  const std::string story = story_of(record, 8);
  EXPECT_NE(story.find(line(12, ">> T1 = n0: first (invoked at 11 ms)")), std::string::npos)
      << story;
  EXPECT_NE(story.find(line(58, ">> T2 = n1: second (invoked at 55 ms)")), std::string::npos)
      << story;
}

TEST(Story, HasTheAdditionsOfLostValuesBeforeManyFinalReads) {
  using std::chrono::milliseconds;
  std::string text =
      R"({"at":0,"event":"start","workload":"g-set","nodes":["n0"],"options":{"concurrency":1}}
{"at":0,"event":"load"}
)";
  const auto call = [&](int at, std::string_view f, std::string_view fields, std::string_view asked,
                        std::string_view answered) {
    text += fmt::format(
        R"({{"at":{0},"event":"operation","type":"invoke","process":0,"f":"{1}","value":{3}}}
{{"at":{0},"event":"sent","id":{0},"from":"c1","to":"n0","body":{{"type":"{1}"{2}}}}}
{{"at":{0},"event":"received","id":{0},"from":"c1","to":"n0"}}
{{"at":{0},"event":"operation","type":"ok","process":0,"f":"{1}","value":{4}}}
)",
        at, f, fields, asked, answered);
  };
  for (int value = 1; value <= 9; ++value) {
    const std::string element = std::to_string(value);
    call(value, "add", R"(,"element":)" + element, element, element);
  }
  for (int at = 100; at < 200; ++at) call(at, "read", "", "null", "[1,2,4,5,6,8,9]");
  std::istringstream trace(text);
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  record.results = results_with_violation(
      {.kind = "lost-value",
       .operations = {{216, "", 0, "n0", milliseconds(199), milliseconds(199), "read"}}});
  const std::string story = story_of(record, 24);
  EXPECT_THAT(story, testing::HasSubstr(line(3, "client -> n0    add element=3")));
  EXPECT_THAT(story, testing::HasSubstr(line(7, "client -> n0    add element=7")));
  EXPECT_THAT(story, testing::Not(testing::HasSubstr("element=5")));
}

TEST(Story, ExplainsTheValueOfTheVerdictAlthoughFaultsShiftItsIndex) {
  std::string text = R"({"at":0,"event":"start","workload":"broadcast","nodes":["n0"]}
{"at":0,"event":"load"}
{"at":1,"event":"fault","fault":"pause n0"}
{"at":2,"event":"fault","fault":"resume n0"}
)";
  for (const int value : {7, 8}) {
    for (const char* type : {"invoke", "ok"}) {
      text += fmt::format(
          R"({{"at":{0},"event":"operation","type":"{1}","process":0,"f":"broadcast","value":{0}}})"
          "\n",
          value, type);
    }
  }
  std::istringstream trace(text);
  RunRecord record;
  read_trace(trace, "trace.jsonl", {}, record);
  const std::chrono::milliseconds published(7);
  record.results = results_with_violation(
      {.kind = "lost-value",
       .operations = {{3, "", 0, "n0", published, published, "broadcast 7 -> ok"}}});
  EXPECT_THAT(loss_in_words(record), testing::HasSubstr("value 7"));
}

TEST(Story, OfALongRunLeavesOutWhatNodesSayToEachOtherAllTheTime) {
  RunRecord record = long_run();
  // Some of these beats are requests of clients.
  for (const std::size_t asked : {10, 20, 30}) record.messages[asked].from = a_client;
  record.messages[40].fate = Message::Fate::lost;
  EXPECT_EQ(story_of(record, 10),
            line(5, "cut n0 <-> n1") + "               ... 10 more ...\n" +
                line(20, "client -> n1    beat") + "               ... 9 more ...\n" +
                line(30, "client -> n1    beat") + "               ... 9 more ...\n" +
                line(40, "client -> n1    beat") + "               ... 9 more ...\n" +
                line(50, "n0 -> n1        beat                                      LOST") +
                "               ... 9 more ...\n");
}

}  // namespace
}  // namespace bruit::workbench::report::story_test
