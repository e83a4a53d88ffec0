#include "bruit/workbench/network/latency_replay.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <stdexcept>
#include <string>

#include "bruit/simulator/simulation.h"

namespace bruit::workbench::latency_replay_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

LatencyReplay parse(const std::string& text) {
  return parse_latency_replay(text, numbered_nodes(3));
}

std::string error_of(const std::string& text) {
  try {
    parse(text);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return "no error";
}

TEST(LatencyReplay, TakesTheClosestMessageOfTheLinkOrElseOfAnyLink) {
  const LatencyReplay replay =
      parse("sent_ms,from,to,delay_ms\n1000,n0,n1,30\n0,n0,n1,10.5\n400,n1,n0,20\n");
  EXPECT_EQ(replay.delay(0, 1, 499ms), 10500us);
  EXPECT_EQ(replay.delay(0, 1, 501ms), 30ms);
  EXPECT_EQ(replay.delay(0, 1, 1h), 30ms);
  EXPECT_EQ(replay.delay(1, 0, 0ms), 20ms);
  EXPECT_EQ(replay.delay(2, 0, 300ms), 20ms);
}

TEST(LatencyReplay, ReadsWhatASpreadsheetSaves) {
  EXPECT_EQ(parse("\xEF\xBB\xBFsep=;\r\n\"Delay_ms\";note;sent_ms\r\n10,5;x;0\r\n;;\r\n").longest,
            10500us);
}

TEST(LatencyReplay, NamesTheLineThatIsWrong) {
  EXPECT_THAT(error_of(""), HasSubstr("lists no message"));
  EXPECT_THAT(error_of("0,100\n"), HasSubstr("line 1: the header lacks"));
  for (const char* row : {"0,-1", "0,nan", "0", "0,1e99", "x,1", "0,100,5"}) {
    EXPECT_THAT(error_of(std::string("sent_ms,delay_ms\n\n") + row), HasSubstr("line 3: ")) << row;
  }
}

TEST(LatencyReplay, DelaysTheMessagesOfASimulationByTheirSendTime) {
  SimulationOptions options;
  options.strategy.kind = core::StrategyKind::flood;
  options.test.environment.network = NetworkModel::ideal;
  options.test.load.time_limit = 10s;
  options.test.environment.start_spread =
      9s;  // the replay starts with the load, not with the nodes
  options.test.environment.latency_replay =
      std::make_shared<const LatencyReplay>(parse("sent_ms,delay_ms\n0,7\n16000,90\n"));
  const SimulationQuantiles propagation = simulate(options).propagation.value();
  EXPECT_EQ(propagation.front(), 7ms);
  EXPECT_EQ(propagation.back(), 90ms);
}

}  // namespace
}  // namespace bruit::workbench::latency_replay_test
