// The UDP example at the end of a pipe: its exit status tells whether the lines have arrived.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "maelstrom/child.h"

namespace bruit::embedding_pipe_test {
namespace {

using maelstrom::Child;
using testing::HasSubstr;

// Tests of several builds may run at once.
std::vector<std::string> arguments(int self, std::vector<std::string> flags = {}) {
  const int port = 10'000 + getpid() % 4'000 * 2;
  flags.insert(flags.end(),
               {std::to_string(self), "600", "400", "127.0.0.1:" + std::to_string(port),
                "127.0.0.1:" + std::to_string(port + 1)});
  return flags;
}

TEST(EmbeddingPipe, TwentyThousandLinesAllArrive) {
  constexpr int count = 20'000;
  Child receiver("udp-broadcast", arguments(0));
  Child sender("udp-broadcast", arguments(1));
  std::thread writer([&] {
    for (int i = 0; i < count; ++i) sender.give("line " + std::to_string(i));
    sender.close_input();
    EXPECT_EQ(sender.wait(), 0) << sender.errors();
  });
  for (int i = 0; i < count && !HasFailure(); ++i) {
    EXPECT_EQ(receiver.line(), "n1 #" + std::to_string(i) + ": line " + std::to_string(i));
  }
  writer.join();
}

TEST(EmbeddingPipe, FailsIfNoMemberConfirms) {
  Child sender("udp-broadcast", arguments(1));
  sender.give("alone");
  sender.close_input();
  EXPECT_EQ(sender.wait(), 1);
  EXPECT_THAT(sender.errors(), HasSubstr("no other member has confirmed"));
}

TEST(EmbeddingPipe, KeepsAnUnconfirmedLineBeyondTheHorizon) {
  Child sender("udp-broadcast", arguments(1, {"--horizon", "1"}));
  sender.give("alone");
  sender.close_input();
  EXPECT_EQ(sender.wait(), 1);
  EXPECT_THAT(sender.errors(), HasSubstr("no other member has confirmed"));
}

TEST(EmbeddingPipe, PrintsAGapForDroppedValues) {
  const std::vector<std::string> flags{"--retain-bytes", "100"};  // one value
  Child first("udp-broadcast", arguments(0, flags));
  {
    Child second("udp-broadcast", arguments(1, flags));
    second.give("a\nb");
    second.close_input();
    ASSERT_EQ(second.wait(), 0) << second.errors();
  }
  auto again = std::make_optional<Child>("udp-broadcast", arguments(1, flags));
  std::string line = again->line();
  if (line == "n1 #0: a") {  // from the hub's next scatter, which is sent only once
    again.emplace("udp-broadcast", arguments(1, flags));
    line = again->line();
  }
  EXPECT_EQ(line, "gap: n1 #0 to #0");
  EXPECT_EQ(again->line(), "n1 #1: b");
}

}  // namespace
}  // namespace bruit::embedding_pipe_test
