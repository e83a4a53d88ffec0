// Nodes that break one promise each (tests/wrong_nodes): each is found, and said so in words. And
// whole, correct ones with odd habits (tests/odd_nodes): they are valid.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include "cli/bruit_command.h"
#include "places.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::wrong_nodes_test {
namespace {

using testing::HasSubstr;

struct Case {
  std::string program;
  std::string workload;
  std::string nodes;
  std::string flags;
  std::string said;  // on stderr, or in the results
  int code = 1;
};

const Case cases[] = {
    {"wrong-echo", "echo", "1", "", "and the client received \"something else\"."},
    {"renamed-echo", "echo", "1", "",
     "echo_ok needs a field \"echo\"; it has the unexpected field \"message\""},
    {"same-ids", "unique-ids", "3", "", "The nodes generate the same sequence"},
    {"clock-ids", "unique-ids", "3", "", "If IDs are timestamps"},
    {"lost-add", "g-counter", "1", "", "final reads are wrong: the sum of all additions is"},
    {"keeps-to-itself", "g-counter", "2", "", "Each node returned only its own clients' additions"},
    {"never-less", "pn-counter", "1", "", "the nodes ignore negative ones"},
    {"keeps-to-itself", "broadcast", "2", "", "Forward each value to the other nodes"},
    {"says-strings", "broadcast", "1", "", "\"0\" is a string; the number 0 was sent."},
    {"forgets-old-values", "broadcast", "1", "", "does not keep its values."},
    {"careless-cas", "lin-kv", "1", "", "but the register can only have "},
    {"lost-write", "kafka", "1", "",
     "A message was acknowledged but never polled, although a later message was"},
    {"lost-tail", "kafka", "1", "",
     "A message was acknowledged, but no client had polled it by the end"},
    {"skipped-poll", "kafka", "1", "", "From one poll to the next, a client skipped messages"},
    {"rewound-poll", "kafka", "1", "", "A client received messages that it had already polled"},
    {"reordered-offsets", "kafka", "1", "",
     "When a client sent two messages, the later one got the lower offset"},
    {"doubled-send", "kafka", "1", "", "A message appears in the log more than once"},
    {"separate-logs", "kafka", "2", "",
     "Two messages were seen at the same offset of the same key"},
    {"lost-update", "txn-list-append", "1", "", "acknowledged, but never read"},
    {"lost-update", "txn-rw-register", "1", "--key-count 2 --max-txn-length 8",
     "(lost-update, found"},
    {"write-skew", "txn-list-append", "1", "--consistency-models serializable", "(G2-item, found"},
    {"write-skew", "txn-list-append", "1", "--consistency-models snapshot-isolation", "", 0},
    {"stale-read", "txn-list-append", "1", "", "G-single-item-realtime, found"},
    {"stale-read", "txn-list-append", "1", "--consistency-models serializable", "", 0},
    {"aborted-read", "txn-rw-register", "1", "--consistency-models read-committed", "G1a, found"},
    {"aborted-read", "txn-rw-register", "1", "--consistency-models read-uncommitted", "", 0},
    {"lost-append", "txn-list-append", "1", "", "acknowledged, but never read"},
    {"unavailable", "txn-rw-register", "1",
     "--consistency-models read-uncommitted --availability total", ":availability"},
    // What Maelstrom does not see: wrong data, and warnings that fail a test with --strict.
    {"huge-commits", "kafka", "1", "--no-complete", "that no client had committed; the first: ", 0},
    {"huge-commits", "kafka", "1", "", "that no client had committed; the first: "},
    // With one key, every listing after the first commit shows the fault, whatever the timing.
    {"forgotten-commits", "kafka", "1", "--strict --key-count 1 --max-writes-per-key 1000",
     "n0 forgot "},
    {"rewound-poll", "kafka", "1", "--strict", "below the requested offset; the first: "},
    {"short-answer", "txn-rw-register", "1", "", "with different operations than requested"},
    {"invented-value", "txn-rw-register", "1", "--no-complete",
     "that no client had written; the first: 1000000", 0},
    {"invented-value", "txn-rw-register", "1", "", "that no client had written; the first: "},
    // Nothing is wrong with these: they have habits of programs that people have published.
    {"../odd_nodes/published.py", "broadcast", "2", "-- uuids", "not a 64-bit integer", 0},
    {"../odd_nodes/published.py", "lin-kv", "2", "-- proxy", "with another node's name as src", 0},
    {"../odd_nodes/published.py", "g-counter", "2", "-- counter", "The test is valid.", 0},
    {"../odd_nodes/wrapped", "broadcast", "2", "-- nulls", "not a 64-bit integer", 0},
};

std::unique_ptr<BruitCommand> start(const Case& wrong) {
  const std::string bin = test_data("wrong_nodes/") + wrong.program;
  std::vector<std::string> words{
      "-w",     wrong.workload, "--bin",        bin, "--node-count",  wrong.nodes,
      "--rate", "100",          "--time-limit", "5", "--concurrency", "4n",
      "-v",     "--no-report",  "--recovery",   "4"};
  std::istringstream flags(wrong.flags);
  for (std::string flag; flags >> flag;) words.push_back(flag);
  return std::make_unique<BruitCommand>("test", in_virtual_time(words));
}

// Some at once: in real time most of a test is waiting. With more of them nodes in
// Python would take too long to start on a small machine.
TEST(WrongNodes, AreFoundAndTheReasonIsSaid) {
  constexpr std::size_t at_once = 6;
  std::deque<std::unique_ptr<BruitCommand>> running;
  std::size_t started = 0;
  for (const Case& wrong : cases) {
    while (started < std::size(cases) && running.size() < at_once) {
      running.push_back(start(cases[started++]));
    }
    const Finished finished = running.front()->finish();
    running.pop_front();
    const std::string what = wrong.program + " " + wrong.workload + " " + wrong.flags;
    EXPECT_EQ(finished.code, wrong.code) << what << "\n" << finished.err;
    EXPECT_THAT(finished.err + finished.out, HasSubstr(wrong.said)) << what;
  }
}

}  // namespace
}  // namespace bruit::cli::wrong_nodes_test
