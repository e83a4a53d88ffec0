// Which types of messages met which faults, in runs whose schedule says it.
#include "bruit/workbench/trace/fate_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "workbench/network/body_of.h"

namespace bruit::workbench::fate_log_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Two nodes flood one value: n1 is told it at 1 s, and its message arrives 100 ms later. So does
// the answer.
MessageFates fates_of(const std::string& faults) {
  SimulationOptions options{.test = {}, .strategy = {.kind = core::StrategyKind::flood}};
  options.test.load.nodes = numbered_nodes(2);
  options.test.load.concurrency = 2;
  options.test.environment.latency = milliseconds(100);
  options.test.environment.network = NetworkModel::ideal;
  options.test.load.time_limit = seconds(5);
  options.test.faults.scenario = std::make_shared<const Scenario>(parse_scenario(
      "scenario 1\n" + faults + "1s client 1 broadcast\n",
      {options.test.load.nodes, options.test.load.concurrency, options.test.load.time_limit}));
  FateLog log(options.test.load.nodes.size());
  simulate(options, &log);
  return log.fates();
}

// Of the messages of the only type.
FateCount met(const std::string& faults) {
  const MessageFates fates = fates_of(faults);
  return fates.size() == 1 && fates.begin()->first == "rumor" ? fates.begin()->second : FateCount();
}

TEST(FateLog, TellsWhatBefellTheMessagesOfAType) {
  EXPECT_EQ(met("").sent, 2U);
  EXPECT_THAT(met("").met, testing::Each(0U));
  struct Case {
    const char* faults;
    Fate fate;
    std::uint64_t count;
  };
  for (const auto& [faults, fate, count] :
       {Case{"0s lose n1 -> n0 message 1\n", Fate::loss, 1},
        Case{"0s double n1 -> n0 message 1\n", Fate::doubled, 1},
        Case{"0s hold n1 -> n0 message 1\n2s release n1 -> n0 message 1\n", Fate::hold, 1},
        Case{"0s cut n1 -> n0\n", Fate::cut, 1},
        Case{"1050ms pause n0\n2s resume n0\n", Fate::freeze, 1},
        Case{"500ms kill n0\n", Fate::kill, 1},
        Case{"500ms kill n0\n600ms pause n0\n", Fate::kill, 1},
        Case{"1050ms kill n1\n1060ms restart n1\n", Fate::kill, 1}}) {
    const FateCount found = met(faults);
    for (const Fate each : all_fates) {
      EXPECT_EQ(found.of(each), each == fate ? count : 0U) << faults << to_string(each);
    }
  }
}

Packet packet(std::uint64_t id, Endpoint from, Endpoint to, const std::string& type) {
  return {.id = id,
          .source = from,
          .destination = to,
          .sent_at = {},
          .deadline = {},
          .payload = body_of(R"({"type":")" + type + "\"}")};
}

// A process hears nobody until it has answered `init`.
TEST(FateLog, WhatANewLifeDoesNotHearYetWasNotCut) {
  FateLog log(2);
  log.on_fault(Kill{1}, {});
  log.on_fault(Restart{1}, {});
  const Packet gossip = packet(0, Endpoint::node(0), Endpoint::node(1), "gossip");
  log.on_sent(gossip);
  log.on_lost(gossip, {});
  EXPECT_EQ(log.fates().at("gossip").of(Fate::kill), 1U);
  EXPECT_EQ(log.fates().at("gossip").of(Fate::cut), 0U);
}

TEST(FateLog, TellsServicesFromNodes) {
  FateLog log(1);
  const Endpoint node = Endpoint::node(0);
  const Endpoint store = Endpoint::service(ServiceName::lin_kv);
  log.on_sent(packet(0, node, store, "read"));
  log.on_sent(packet(1, store, node, "read_ok"));
  log.on_sent(packet(2, Endpoint::client(0), node, "read"));
  std::vector<std::string> types;
  for (const auto& [type, count] : log.fates()) types.push_back(type);
  EXPECT_THAT(types, testing::ElementsAre("read to lin-kv", "read_ok from lin-kv"));
}

TEST(FateLog, HasARowForAllFurtherTypes) {
  FateLog log(2);
  for (std::uint64_t id = 0; id < 3 * FateLog::types_most; ++id) {
    log.on_sent(packet(id, Endpoint::node(0), Endpoint::node(1), "t" + std::to_string(id)));
  }
  EXPECT_EQ(log.fates().size(), FateLog::types_most + 1);
  EXPECT_EQ(log.fates().at(std::string(FateLog::other_types)).sent, 2 * FateLog::types_most);
}

}  // namespace
}  // namespace bruit::workbench::fate_log_test
