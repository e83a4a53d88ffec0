// Uses the parts of release 0.1's documented interface that its examples do not use.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "bruit/core/make_strategy.h"
#include "bruit/core/strategy.h"
#include "bruit/maelstrom/kv.h"
#include "bruit/maelstrom/run.h"
#include "bruit/maelstrom/simulation.h"

namespace {

using namespace bruit::maelstrom;
using namespace std::chrono_literals;

struct Add {
  static constexpr std::string_view type = "add";
  std::int64_t delta = 0;
  static constexpr auto fields = std::tuple(field("delta", &Add::delta));
};
struct AddOk {
  static constexpr std::string_view type = "add_ok";
  std::int64_t total = 0;
  static constexpr auto fields = std::tuple(field("total", &AddOk::total));
};

// Keeps a total in lin-kv, and rejects negative additions with an error code of its own.
void counter(Node& node) {
  node.on<Add>([&node](const Add& request) -> Task<AddOk> {
    if (request.delta < 0) throw RpcError(ErrorCode{first_application_error + 1}, "negative");
    KeyValueStore store = lin_kv(node);
    const std::int64_t total = co_await store.read_or<std::int64_t>("total", 0);
    co_await store.compare_and_swap("total", total, total + request.delta, true);
    node.log(LogLevel::info, "added");
    co_return AddOk{co_await store.read<std::int64_t>("total")};
  });
}

TEST(Release01, SimulationInjectsFaults) {
  Simulation cluster(application(counter), {.nodes = 3, .seed = 7, .link = {.latency = 100ms}});
  SimulatedClient client = cluster.client();
  EXPECT_EQ(client.ask<AddOk>("n0", Add{5}).total, 5);
  EXPECT_EQ(cluster.now(), 600ms);
  EXPECT_EQ(cluster.traffic().sent, 6U);
  EXPECT_EQ(cluster.log("n0"), "0.400 s info: added\n");

  cluster.partition({{"n0"}, {"n1", "n2", "lin-kv"}});
  const SimulatedRequest cut_off = client.start("n0", Add{1}, 5s);
  cluster.run_for(30s);
  ASSERT_TRUE(cut_off.done());
  EXPECT_FALSE(cut_off.result().ok());
  cluster.heal();

  cluster.kill("n1");
  EXPECT_EQ(cluster.node("n1"), nullptr);
  cluster.restart("n1");
  cluster.set_link("n1", "lin-kv", {.latency = 0ms});
  const SimulatedRequest request = client.start("n1", Add{2});
  ASSERT_TRUE(cluster.run_until([&request] { return request.done(); }, 5s));
  EXPECT_EQ(request.ended() - request.started(), 300ms);
}

TEST(Release01, ApplicationsHaveTheirOwnErrorCodes) {
  Simulation cluster(application(counter));
  const SimulatedRequest request = cluster.client().start("n0", Add{-1});
  cluster.run_for(1s);
  ASSERT_TRUE(request.done());
  EXPECT_EQ(request.result().error().code(), ErrorCode{1001});
}

TEST(Release01, ASetUpFunctionMayReturnAnything) {
  int ticks = 0;
  Simulation cluster(
      application([&ticks](Node& node) { return node.every(1s, [&] { ++ticks; }); }));
  cluster.run_for(3500ms);
  EXPECT_EQ(ticks, 3);
}

TEST(Release01, StrategiesDeliverPlainValues) {
  namespace core = bruit::core;
  for (const core::StrategyKind kind : {core::StrategyKind::flood, core::StrategyKind::rounds}) {
    const auto strategy =
        core::make_strategy({.kind = kind}, core::Members(core::NodeId{0}, 1), core::Time{});
    core::Outbox outbox;
    strategy->publish(core::Value("news"), core::Time{}, outbox);
    std::vector<std::string> seen;
    seen.reserve(2);
    for (const core::Value& value : outbox.delivered) seen.emplace_back(value.bytes());
    for (const auto& value : outbox.delivered) seen.emplace_back(value.bytes());
    EXPECT_EQ(seen, (std::vector<std::string>{"news", "news"}));
    for (core::Value& value : outbox.delivered) EXPECT_EQ(value.hash(), outbox.delivered[0].hash());
  }
}

}  // namespace
