// Log lines that only echo a message, in the forms that Maelstrom's libraries write.
#include "bruit/report/echoes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>

#include "bruit/basics/excerpt.h"
#include "bruit/report/story.h"
#include "report/written_trace.h"

namespace bruit::workbench::report::echoes_test {
namespace {

using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

const std::string vote = R"({"type":"vote","term":3,"granted":true,"log":[[1,null]],"msg_id":7})";

// n0 sends n1 the message, and `node` logs the text.
RunRecord logged(const std::string& text, const std::string& node = "n1",
                 const std::string& body = vote) {
  WrittenTrace trace;
  trace.send(10, "n0", "n1", body, {10});
  RunRecord record = trace.record();
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    record.log.push_back(
        {.at = std::chrono::milliseconds(10), .node = node, .text = excerpt(line)});
  }
  return record;
}

TEST(Echoes, AreRecognisedInEachLanguage) {
  for (const std::string& text : std::vector<std::string>{
           "2026/01/02 15:04:05 Received {n0 n1 " + vote + "}",
           R"(Got {"id":41,"src":"n0","dest":"n1","body":)" + vote + "}",
           ("Received {:id=>41, :src=>\"n0\", :dest=>\"n1\", :body=>{:type=>\"vote\", :term=>3, "
            ":granted=>true, :log=>[[1, nil]], :msg_id=>7}}"),
           ("2026-01-02 15:04:05.123456 Received\n{'body': {'granted': True,\n  'log': [[1, "
            "None]],\n"
            "  'msg_id': 7,\n  'term': 3,\n  'type': 'vote'},\n 'dest': 'n1',\n 'src': 'n0'}"),
           ("Sending {\n  src: 'n0',\n  dest: 'n1',\n"
            "  body: { type: 'vote', term: 3, granted: true, log: [ [Array] ], msg_id: 7 }\n}"),
           "[n1] INFO received vote from n0", vote}) {
    EXPECT_THAT(find_echoes(logged(text)), Each(true)) << text;
    EXPECT_THAT(find_echoes(logged(text, "n0")), Each(true)) << text;
  }
}

TEST(Echoes, ALineThatSaysMoreStays) {
  for (const std::string& text : std::vector<std::string>{
           "Ignoring " + vote, "Received " + vote + " as a follower", "term 3: received " + vote,
           "ERROR " + vote, "Received " + vote + " 2", R"(Received {"type":"vote","term":4})",
           "vote 3", "{vote: n0, term: 3}", "Received", "No handler for\n" + vote,
           "Retrying {\n  body: { type: 'vote', term: 3 }\n}"}) {
    EXPECT_THAT(find_echoes(logged(text)), Each(false)) << text;
  }
}

TEST(Echoes, NeedAMessageOfTheirOwnNode) {
  EXPECT_THAT(find_echoes(logged("Received " + vote, "n2")), ElementsAre(false));
}

TEST(Echoes, OfALongMessageAreRecognisedByTheirBeginning) {
  std::string body = R"({"type":"gossip","values":[0)";
  for (int value = 1; value < 1000; ++value) body += "," + std::to_string(value);
  body += "]}";
  EXPECT_THAT(find_echoes(logged("Received " + body + "\nDropped " + body, "n1", body)),
              ElementsAre(true, false));
}

TEST(Echoes, OfABacklogAreRecognisedLongAfterItArrived) {
  WrittenTrace trace;
  std::vector<LogLine> log;
  for (int at = 0; at < 200; ++at) {
    const std::string body = fmt::format(R"({{"type":"put","value":{}}})", at);
    trace.send(at, "n0", "n1", body, {at});
    log.push_back({.at = std::chrono::seconds(5), .node = "n1", .text = "Received " + body});
  }
  RunRecord record = trace.record();
  record.log = log;
  EXPECT_THAT(find_echoes(record), Each(true));
}

TEST(Echoes, OfAnApplicationAreTheAccessLogsOfSuccessfulRequests) {
  RunRecord record;
  record.workload = "application";
  for (const char* text :
       {R"(10.77.0.1 - - [03/Jan/2027] "POST /a HTTP/1.1" 200 -)", "GET /a 304 2 ms",
        R"("POST /a HTTP/1.1" 500 -)", "POST /a failed 200 times"}) {
    record.log.push_back({.node = "api", .text = text});
  }
  EXPECT_THAT(find_echoes(record), testing::ElementsAre(true, true, false, false));
}

TEST(Echoes, AreCountedInsteadOfListedUnlessTheyAreWanted) {
  const RunRecord record = logged("Received " + vote + "\nbecomes the leader");
  const std::string story = whole_story_of(record);
  EXPECT_THAT(story, Not(HasSubstr("Received")));
  EXPECT_THAT(story, HasSubstr("becomes the leader"));
  EXPECT_THAT(story, HasSubstr("1 log line that only echoes a message is hidden"));
  EXPECT_THAT(whole_story_of(record, {}, Echoes::shown), HasSubstr("Received"));
}

}  // namespace
}  // namespace bruit::workbench::report::echoes_test
