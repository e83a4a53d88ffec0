#include "bruit/serve/live_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include <boost/json.hpp>

namespace bruit::serve::live_run_test {
namespace {

namespace json = boost::json;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

json::value run(const std::string& request) {
  return json::parse(run_live(parse_live_request(request)));
}

std::string refusal(const std::string& request) {
  try {
    run_live(parse_live_request(request));
  } catch (const LiveRequestError& error) {
    return error.what();
  }
  return "";
}

TEST(LiveRequest, WithoutMembersIsChallenge3d) {
  const auto options = parse_live_request("{}");
  EXPECT_EQ(options.test.load.nodes.size(), 25U);
  EXPECT_EQ(options.test.load.rate, 100);
  EXPECT_EQ(options.test.environment.latency, std::chrono::milliseconds(100));
  EXPECT_EQ(options.strategy.kind, core::StrategyKind::rounds);
  EXPECT_EQ(options.strategy.rounds.budget.worst, std::chrono::milliseconds(600));
}

TEST(LiveRequest, IsRefusedWithTheMemberAndWhatWasExpected) {
  EXPECT_THAT(refusal("{"), HasSubstr("not JSON"));
  EXPECT_THAT(refusal("[]"), HasSubstr("expected a JSON object"));
  EXPECT_THAT(refusal(R"({"nodes": 0})"), HasSubstr("\"nodes\": expected a number from 1 to 100"));
  EXPECT_THAT(refusal(R"({"nodes": 2.5})"), HasSubstr("a whole number, found 2.5"));
  EXPECT_THAT(refusal(R"({"nodes": "3"})"), HasSubstr("found \"3\""));
  EXPECT_THAT(refusal(R"({"nodse": 3})"), HasSubstr("\"nodse\" is not a known field"));
  EXPECT_THAT(refusal(R"({"strategy": "hope"})"), HasSubstr("\"strategy\": expected"));
  EXPECT_THAT(refusal(R"({"strategy": 7})"), HasSubstr("expected a string, found 7"));
  EXPECT_THAT(refusal(R"({"distribution": "normal"})"), HasSubstr("constant, uniform"));
  EXPECT_THAT(refusal(R"({"network": "x"})"), HasSubstr("ideal or maelstrom"));
  EXPECT_THAT(refusal(R"({"faults": "some"})"), HasSubstr("none, partition or chaos"));
  EXPECT_THAT(refusal(R"({"rate": 5000, "seconds": 120})"), HasSubstr("20000 operations"));
  EXPECT_THAT(refusal(R"({"schedule": "scenario 1\n1s kill n99\n"})"),
              HasSubstr("\"schedule\", line 2"));
  EXPECT_THAT(refusal(R"({"latency_ms": 7200000})"), HasSubstr("an hour"));
}

TEST(LiveRequest, WithoutATimeHasAsMuchAsItsRateAllows) {
  EXPECT_EQ(parse_live_request(R"({"rate": 2000})").test.load.time_limit, std::chrono::seconds(10));
}

TEST(LiveRun, IsTheSimulationThatItSeems) {
  const auto options = parse_live_request(R"({"nodes": 5, "seconds": 3, "seed": 7})");
  const auto result = workbench::simulate(options);
  const auto live = json::parse(run_live(options));
  EXPECT_EQ(live.at_pointer("/figures/trace_hash").as_string(),
            fmt::format("{:016x}", result.trace_hash));
  EXPECT_EQ(live.at_pointer("/messages/sent").as_array().size(), result.net.servers.msg_count);
  EXPECT_EQ(live.at("values").as_array().size(), result.broadcasts);
  // Everybody came to show every value.
  EXPECT_EQ(live.at_pointer("/visible/at").as_array().size(), 5 * result.broadcasts);
  for (const char* column : {"ended", "from", "to", "type", "values", "lost"}) {
    EXPECT_EQ(live.at_pointer(std::string("/messages/") + column).as_array().size(),
              live.at_pointer("/messages/sent").as_array().size());
  }
}

// What the page relies on: a fault changes nothing of what was before it.
TEST(LiveRun, GoesOnFromTheMomentOfAFault) {
  for (const std::string fault : {"kill n3", "cut n0 <-> n1,n2", "pause n0", "cut n4 -> n0"}) {
    const auto request = [](const std::string& schedule) {
      return json::serialize(
          json::object{{"nodes", 5}, {"seconds", 6}, {"seed", 3}, {"schedule", schedule}});
    };
    const std::int64_t moment = 2'345'678;
    const auto before = run(request("scenario 1\n"));
    const auto after = run(request(fmt::format("scenario 1\n{}us {}\n", moment, fault)));
    ASSERT_NE(before.at_pointer("/figures/trace_hash"), after.at_pointer("/figures/trace_hash"));
    const auto& sent = before.at_pointer("/messages/sent").as_array();
    std::size_t compared = 0;
    for (std::size_t i = 0; i < sent.size() && sent[i].as_int64() < moment; ++i, ++compared) {
      for (const char* column : {"sent", "from", "to", "type", "values"}) {
        const std::string pointer = std::string("/messages/") + column;
        ASSERT_EQ(before.at_pointer(pointer).at(i), after.at_pointer(pointer).at(i)) << fault;
      }
    }
    EXPECT_GT(compared, 20U);
  }
}

TEST(LiveRun, GivesBackADrawnScheduleThatRepeatsTheRun) {
  const auto drawn = run(R"({"nodes": 5, "seconds": 10, "faults": "chaos", "seed": 5})");
  EXPECT_THAT(drawn.at("faults").as_array(), Not(IsEmpty()));
  const auto again = run(json::serialize(json::object{
      {"nodes", 5}, {"seconds", 10}, {"seed", 5}, {"schedule", drawn.at("schedule")}}));
  EXPECT_EQ(drawn.at_pointer("/figures/trace_hash"), again.at_pointer("/figures/trace_hash"));
}

TEST(LiveRun, TellsWhatIsCutDeadAndFrozen) {
  const auto live =
      run(json::serialize(json::object{{"nodes", 3},
                                       {"seconds", 5},
                                       {"schedule",
                                        "scenario 1\n1s cut n0 -> n2\n2s kill n1\n3s restart "
                                        "n1\n3s pause n2\n4s mend n0 -> n2\n"}}));
  const auto& faults = live.at("faults").as_array();
  ASSERT_GE(faults.size(), 6U);
  EXPECT_EQ(faults[0].at("cut"), json::parse("[[0,2]]"));
  EXPECT_EQ(faults[0].at("text").as_string(), "cut n0 -> n2");
  EXPECT_EQ(faults[1].at("dead"), json::parse("[1]"));
  EXPECT_EQ(faults[3].at("frozen"), json::parse("[2]"));
  EXPECT_EQ(faults[3].at("dead"), json::parse("[]"));
  EXPECT_EQ(faults[4].at("cut"), json::parse("[]"));
  EXPECT_EQ(faults.back().at("frozen"), json::parse("[]"));
}

TEST(LiveRun, WhoIsKilledFrozenIsNotFrozenAfterItsRestart) {
  const auto live = run(json::serialize(
      json::object{{"nodes", 3},
                   {"seconds", 5},
                   {"schedule", "scenario 1\n1s pause n1\n2s kill n1\n3s restart n1\n"}}));
  EXPECT_EQ(live.at_pointer("/faults/2/text").as_string(), "restart n1");
  EXPECT_EQ(live.at_pointer("/faults/2/frozen"), json::parse("[]"));
}

TEST(LiveRun, TellsWhatIsStalledAndWhatHappensToSingleMessages) {
  const auto live = run(json::serialize(json::object{
      {"nodes", 3},
      {"seconds", 5},
      {"schedule", "scenario 1\n0s lose n0 -> n2 message 1\n1s stall n0 -> n2 500ms\n"}}));
  const auto& faults = live.at("faults").as_array();
  ASSERT_EQ(faults.size(), 4U);
  EXPECT_EQ(faults[0].at("text").as_string(), "lose n0 -> n2 message 1");
  EXPECT_EQ(faults[0].at("stalled"), json::parse("[]"));
  EXPECT_EQ(faults[1].at("stalled"), json::parse("[[0,2]]"));
  EXPECT_EQ(faults[2].at("text").as_string(), "stall n0 -> n2 500ms ended");
  EXPECT_EQ(faults[2].at("at"), json::parse("1500000"));
  EXPECT_EQ(faults[2].at("stalled"), json::parse("[]"));
}

TEST(LiveRun, IsAFilmOfWhatABrowserCanDrawWithTheFiguresOfAllOfIt) {
  const auto live = run(R"({"strategy": "flood", "seconds": 10})");
  EXPECT_EQ(live.at_pointer("/messages/sent").as_array().size(), film_messages_max);
  EXPECT_LT(live.at("film_us").as_int64(), live.at("load_us").as_int64());
  EXPECT_GT(live.at_pointer("/figures/msgs_per_op").as_double(), 250);
}

TEST(LiveRun, IsRefusedIfItWouldTakeTooLong) {
  EXPECT_THAT(refusal(R"({"strategy": "flood", "nodes": 100, "rate": 150, "seconds": 60,
                          "latency_ms": 10})"),
              HasSubstr("more than 3000000 messages"));
}

// Each fault tells all that is broken. A schedule of a megabyte would take all memory.
TEST(LiveRun, IsRefusedIfItsFaultsWouldFillTheMemory) {
  std::string schedule = "scenario 1\n";
  for (int node = 0; node < 99; ++node) {
    schedule += fmt::format("0s cut n{} <-> n{}", node, node + 1);
    for (int peer = node + 2; peer < 100; ++peer) schedule += fmt::format(",n{}", peer);
    schedule += '\n';
  }
  for (int i = 0; i < 200; ++i)
    schedule += fmt::format("1s {} n1\n", i % 2 == 0 ? "pause" : "resume");
  const json::object request{
      {"nodes", 100}, {"rate", 1}, {"seconds", 2}, {"schedule", std::move(schedule)}};
  EXPECT_THAT(refusal(json::serialize(request)), HasSubstr("too many links"));
}

TEST(LiveRun, LeavesOutTheOwnFaultsThatTheSceneCannotHave) {
  const auto live = run(R"({"nodes": 3, "seconds": 5, "own_faults": [
      "2s restart n1", "scenario 1\n1s kill n1\n3s cut n0 -> n7\n", "5s kill n0"]})");
  EXPECT_EQ(live.at("omitted_faults"), json::parse(R"(["3s cut n0 -> n7", "5s kill n0"])"));
  EXPECT_EQ(live.at_pointer("/faults/0/text").as_string(), "kill n1");
  EXPECT_EQ(live.at_pointer("/faults/1/text").as_string(), "restart n1");
  EXPECT_EQ(live.at("crashes"), json::parse(R"({"at": [1000000], "node": [1]})"));
  EXPECT_THAT(refusal(R"({"own_faults": ["1s explode n0"]})"), HasSubstr("explode"));
  EXPECT_THAT(refusal(R"({"own_faults": "1s kill n0"})"), HasSubstr("a list of strings"));
}

TEST(LiveRun, CountsTheValuesThatARestartedNodeLacksAsLost) {
  const auto live = run(R"({"strategy": "tree", "seconds": 12,
                            "own_faults": ["8s kill n0", "8s restart n0"]})");
  EXPECT_EQ(live.at_pointer("/figures/outcome").as_string(), "failed");
  EXPECT_GT(live.at_pointer("/figures/lost").as_int64(), 300);
}

TEST(LiveRun, HasNoDisksToBreak) {
  EXPECT_THAT(refusal(R"({"nodes": 3, "schedule": "scenario 1\n1s wipe n1\n"})"),
              HasSubstr("these nodes have no disks"));
}

TEST(LiveRun, LosesNothingThatMayTakeLong) {
  const auto live = run(R"({"nodes": 5, "rate": 10, "seconds": 12, "max_latency_ms": 60000,
                            "median_latency_ms": 60000})");
  EXPECT_EQ(live.at_pointer("/figures/lost").as_int64(), 0);
}

}  // namespace
}  // namespace bruit::serve::live_run_test
