// What is said of a node that ends or no longer answers: all that its pipes tell, and no more.
#include "bruit/workbench/nodes/processes/node_diagnosis.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <thread>

#include "bruit/platform/wait_state.h"
#include "bruit/workbench/nodes/processes/node_process.h"

namespace bruit::workbench::node_diagnosis_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

const std::string message = R"('{"src":"n0","dest":"c1","body":{"type":"read_ok"}}')";

// A node that runs this script.
struct Node {
  explicit Node(const std::string& script)
      : process(io, Program("/bin/sh", {"-c", script}), buffers,
                {.on_stdout_line = [](std::string_view) {},
                 .on_endless_line = [](std::string_view) {},
                 .on_stdout_closed = [] {},
                 .on_stderr_line = [](std::string_view) {},
                 .after_input = [] {}}) {}

  void hear(std::string_view text) {
    process.input() += text;
    process.flush();
  }
  void wait_until(const std::function<bool()>& condition) const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!condition() && std::chrono::steady_clock::now() < deadline) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    EXPECT_TRUE(condition());
  }
  std::string why_silent() { return explain_late_silence(process, reader); }

  boost::asio::io_context io;
  NodeProcess::Buffers buffers{};
  maelstrom::MessageReader reader{maelstrom::Strictness::as_maelstrom};
  NodeProcess process;
};

TEST(LastWords, HaveTheLineThatNobodyEnded) {
  Node node("printf 'starting\\ncannot open the database' >&2");
  node.wait_until([&] { return node.process.child().has_ended(); });
  EXPECT_EQ(last_words(node.process),
            "\n  its last 2 lines on stderr:\n    starting\n    cannot open the database");
}

// It may have flushed its answer to `init`.
TEST(Silence, OfWhoHoldsAnAnswerBackIsNotExplainedByEarlierLines) {
  Node node("echo " + message + "; read request; cat > /dev/null; echo " + message);
  node.hear("request\n");
  node.wait_until([&] {
    node.process.drain_stdout();
    return node.process.line_count() == 1 && node.process.unread_bytes() == 0;
  });
  EXPECT_THAT(explain_silence(node.process, node.reader),
              HasSubstr("it printed only when its stdin was closed: {"));
}

TEST(Silence, OfWhoOnlySaysGoodbyeIsThatOfWhoPrintsNothing) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  Node node("cat > /dev/null; echo bye");
  node.wait_until([&] {
    return platform::wait_state(node.process.child().pid()) == platform::WaitState::input;
  });
  EXPECT_THAT(explain_silence(node.process, node.reader), HasSubstr("and printed nothing"));
}

TEST(LateSilence, OfWhoPrintsWhenItsStdinEndsIsThatOfAStdoutNotFlushed) {
  if (!platform::can_observe_waiting()) GTEST_SKIP() << "this platform cannot observe waiting";
  Node node("read request; cat > /dev/null; echo " + message);
  node.hear("request\n");
  node.wait_until([&] {
    return node.process.unread_bytes() == 0 &&
           platform::wait_state(node.process.child().pid()) == platform::WaitState::input;
  });
  EXPECT_THAT(node.why_silent(), HasSubstr("flushed after each message. It then printed: "));
}

TEST(LateSilence, OfWhoIsStillAtWorkMayBeSlownessToo) {
  Node node("read request; sleep 0.5; echo " + message);
  node.hear("request\n");
  node.wait_until([&] { return node.process.unread_bytes() == 0; });
  EXPECT_THAT(node.why_silent(),
              HasSubstr("message, and that a reply does not take this long. It then"));
}

TEST(LateSilence, OfWhoDoesNotReadCountsAllThatWaits) {
  Node node("exec sleep 100");
  constexpr std::size_t more_than_a_pipe_holds = 200'000;
  node.hear(std::string(more_than_a_pipe_holds, '\n'));
  EXPECT_THAT(node.why_silent(), StartsWith("it has not read the last 200000 bytes of its stdin"));
}

}  // namespace
}  // namespace bruit::workbench::node_diagnosis_test
