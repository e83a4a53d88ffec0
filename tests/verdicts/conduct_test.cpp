// Nodes that bend the rules in ways that Maelstrom accepts: each is named, and --strict fails it.
// The nodes are scripts in tests/cli/bad_nodes/.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>

#include "cli/bruit_command.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::conduct_test {
namespace {

using testing::HasSubstr;
using testing::Not;

struct Case {
  std::string script;
  std::string said;  // on stderr, and in the results
  int code;          // of the test as Maelstrom has it
  int strict_code;
};

const Case cases[] = {
    {"repeats-values", "warning: n0 returned a value more than once in ", 0, 1},
    {"invents-values", "warning: n0 returned a value that was never broadcast in ", 0, 1},
    {"loses-sight", "warning: n0 no longer returned ", 0, 1},
    {"holds-back", "warning: n0 delayed ", 0, 1},
    {"answers-nothing", "messages without a matching request; the first: ", 0, 1},
    {"answers-twice", "to c0, which expects no more replies to `init`", 0, 1},
    {"adds-a-field", "to `broadcast`: broadcast_ok has the unexpected field \"status\"", 1, 1},
    {"omits-a-field",
     "to `read`: read_ok needs a field \"messages\"; it has the unexpected field \"values\"", 1, 1},
    {"mistakes-a-type", "to `read`: expected type \"read_ok\", got \"read_reply\": {", 1, 1},
    // Remarks: no more of a failure than without.
    {"is-late", "note: n0 sent 1 response after the client had timed out; the first: ", 0, 0},
    {"is-late", "note: n0 left 1 request without a reply; the first: `broadcast` at ", 0, 0},
    {"cannot-read", "requests with an error; the first: `read`: [:not-supported \"read?\"]", 1, 1},
};

// All at once: in real time most of a test is its recovery period of ten seconds.
TEST(Conduct, IsNamedAndFailsWithStrict) {
  std::map<std::pair<std::string, bool>, std::unique_ptr<BruitCommand>> commands;
  for (const Case& each : cases) {
    for (const bool strict : {false, true}) {
      auto& command = commands[{each.script, strict}];
      if (command != nullptr) continue;
      std::vector<std::string> arguments{"--bin",         bad_node(each.script),
                                         "--node-count",  "1",
                                         "--concurrency", "2n",
                                         "--time-limit",  "2",
                                         "--rate",        "20",
                                         "--seed",        "3"};
      arguments.emplace_back("--no-complete");
      if (strict) arguments.emplace_back("--strict");
      command = std::make_unique<BruitCommand>("test", in_virtual_time(arguments));
    }
  }
  std::map<std::pair<std::string, bool>, Finished> finished;
  for (auto& [key, command] : commands) finished[key] = command->finish();
  for (const Case& each : cases) {
    for (const bool strict : {false, true}) {
      SCOPED_TRACE(each.script + (strict ? ", strict" : ""));
      const Finished& result = finished.at({each.script, strict});
      EXPECT_EQ(result.code, strict ? each.strict_code : each.code);
      EXPECT_THAT(result.err, HasSubstr(each.said));
      const auto results = commands.at({each.script, strict})->results();
      EXPECT_FALSE(results.at_pointer("/warnings/list").as_array().empty());
      EXPECT_EQ(results.at("warnings").as_object().contains("valid"), strict);
    }
  }
}

TEST(Conduct, OfANodeThatKeepsTheRulesIsNotMentioned) {
  BruitCommand command(
      "test", in_virtual_time({"--bin", program("broadcast-3b"), "--node-count", "2", "--rate",
                               "50", "--time-limit", "2", "--strict"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0);
  EXPECT_THAT(finished.err, Not(HasSubstr("warning")));
  EXPECT_THAT(finished.err, Not(HasSubstr("note:")));
  const auto results = command.results();
  EXPECT_FALSE(results.as_object().contains("warnings"));
  EXPECT_LT(results.at_pointer("/answer-times/read/0.5").as_double(), 100);
  EXPECT_GE(results.at_pointer("/answer-times/broadcast/1").as_double(), 0);
}

TEST(Conduct, AMessageThatCanCrashMaelstromGetsANote) {
  BruitCommand command(
      "test", in_virtual_time({"-w", "echo", "--bin", bad_node("greets-early"), "--node-count", "2",
                               "--time-limit", "1", "--strict"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0);
  EXPECT_THAT(finished.err, HasSubstr("note: n1 sent 1 message to peers too soon after `init`"));
  EXPECT_THAT(finished.err, HasSubstr("Invalid dest"));
}

}  // namespace
}  // namespace bruit::cli::conduct_test
