#include "bruit/simulation/cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "bruit/maelstrom/kv.h"
#include "bruit/node/broadcast_node.h"

namespace bruit::simulation::cluster_test {
namespace {

using namespace std::chrono_literals;
using namespace maelstrom;
using testing::HasSubstr;

// Forwards "pass" to a peer and answers when the peer has; answers "mark" at once.
struct Relay {
  explicit Relay(Node& node) {
    node.on("mark", [&node](const Message& request) {
      node.reply(request, {{"type", "mark_ok"}});
    });
    node.on("pass", [&node](const Message& request) -> Task<> {
      const json::object body{{"type", "mark"}};
      co_await node.call(required_string(request.body, "to"), body, 1s);
      const json::object reply{{"type", "pass_ok"}};
      node.reply(request, reply);
    });
  }
};

json::object pass_to(std::string_view node) { return {{"type", "pass"}, {"to", node}}; }

TEST(Cluster, MessagesBetweenNodesTakeTheLinksLatencyAndClientsNone) {
  Cluster cluster(application<Relay>(), {.nodes = 2, .link = {.latency = 100ms}});
  auto client = cluster.client();
  client.call("n0", {{"type", "mark"}});
  EXPECT_EQ(cluster.now(), 0ms);
  client.call("n0", pass_to("n1"));
  EXPECT_EQ(cluster.now(), 200ms);
  EXPECT_EQ(cluster.traffic().sent, 2U);
  EXPECT_EQ(cluster.traffic().delivered, 2U);
}

TEST(Cluster, ANodeThatSendsToItselfWaitsAsWell) {
  Cluster cluster(application<Relay>(), {.nodes = 1, .link = {.latency = 30ms}});
  cluster.client().call("n0", pass_to("n0"));
  EXPECT_EQ(cluster.now(), 60ms);
}

TEST(Cluster, ErrorsAndTimeoutsOfRequestsAreThrown) {
  Cluster cluster(application<Relay>(), {.nodes = 2});
  auto client = cluster.client();
  EXPECT_THROW(client.call("n0", {{"type", "unknown"}}), RpcError);
  cluster.kill("n1");
  try {
    client.call("n1", {{"type", "mark"}}, 3s);
    FAIL();
  } catch (const RpcError& error) {
    EXPECT_EQ(error.code(), ErrorCode::timeout);
    EXPECT_EQ(cluster.now(), 3s);
  }
}

TEST(Cluster, SomebodyMayWaitForEver) {
  Cluster cluster(application<Relay>(), {.nodes = 2, .link = {.latency = 100ms}});
  auto client = cluster.client();
  cluster.run_for(1s);
  EXPECT_NO_THROW(client.call("n0", pass_to("n1"), Duration::max()));
  const auto request = client.start("n0", pass_to("n1"), Duration::max());
  EXPECT_TRUE(cluster.run_until([&] { return request.done(); }, Duration::max()));
  EXPECT_EQ(cluster.now(), 1400ms);
  cluster.run_for(-1s);
  EXPECT_EQ(cluster.now(), 1400ms) << "time does not go back";
}

TEST(Cluster, APartitionLosesWhatIsUnderWayAndHealingEndsIt) {
  Cluster cluster(application<Relay>(), {.nodes = 3, .link = {.latency = 100ms}});
  auto client = cluster.client();
  auto request = client.start("n0", pass_to("n1"));
  cluster.run_for(50ms);
  cluster.partition({{"n0"}, {"n1", "n2"}});
  cluster.run_for(2s);
  ASSERT_TRUE(request.done());
  EXPECT_EQ(request.result().error().code(), ErrorCode::timeout);
  EXPECT_EQ(request.ended() - request.started(), 1s) << "the node's own call timed out";
  EXPECT_NO_THROW(client.call("n1", pass_to("n2"))) << "on the same side";
  cluster.heal();
  EXPECT_NO_THROW(client.call("n0", pass_to("n1")));
}

TEST(Cluster, ACutIsOneWay) {
  Cluster cluster(application<Relay>(), {.nodes = 2});
  std::vector<std::string> seen;
  cluster.observe([&](const Message& message) {
    if (message.src.starts_with('n') && message.dest.starts_with('n')) {
      seen.push_back(message.src + " " + std::string(message.type()));
    }
  });
  cluster.cut("n1", "n0");
  EXPECT_THROW(cluster.client().call("n0", pass_to("n1")), RpcError);
  EXPECT_EQ(seen, (std::vector<std::string>{"n0 mark", "n1 mark_ok"})) << "the request arrived";
  EXPECT_EQ(cluster.traffic().lost, 1U);
}

TEST(Cluster, WhoObservesMayStop) {
  Cluster cluster(application<Relay>());
  std::string seen;
  cluster.observe([&, name = std::string(100, 'x')](const Message&) {
    cluster.observe({});
    seen += name;
  });
  cluster.client().call("n0", {{"type", "mark"}});
  EXPECT_EQ(seen, std::string(100, 'x'));
}

struct Mark {
  static constexpr std::string_view type = "mark";
  static constexpr std::tuple<> fields{};
};
template <typename Number>
struct Marked {
  static constexpr std::string_view type = "mark_ok";
  Number count{};
  static constexpr auto fields = std::tuple(field("count", &Marked::count));
};

// An answer that cannot be read is the test's affair, and no error that the node has answered.
TEST(Cluster, AnAnswerOfAnotherShapeIsNoErrorOfTheNode) {
  Cluster cluster(application(
      [](Node& node) { node.on<Mark>([](const Mark&) { return Marked<std::string>{"seven"}; }); }));
  Client client = cluster.client();
  EXPECT_EQ(client.ask<Marked<std::string>>("n0", Mark{}).count, "seven");
  EXPECT_THROW(client.ask<Marked<int>>("n0", Mark{}), std::logic_error);
  EXPECT_THROW(client.ask<Mark>("n0", Mark{}), std::logic_error);
}

TEST(Cluster, WhoObservesMayStrikeFaultsAndAsk) {
  Cluster cluster(application<Relay>(), {.nodes = 2, .link = {.latency = 100ms}});
  auto client = cluster.client();
  std::optional<Request> mark;
  cluster.observe([&](const Message& message) {
    if (message.src != "n0" || message.dest != "n1") return;
    cluster.kill("n0");  // it is writing
    mark = client.start("n1", {{"type", "mark"}});
    cluster.restart("n1");
    EXPECT_THROW(cluster.run_for(1s), std::logic_error);
  });
  EXPECT_THROW(client.call("n0", pass_to("n1")), RpcError);
  EXPECT_EQ(cluster.node("n0"), nullptr);
  EXPECT_NE(cluster.node("n1"), nullptr);
  EXPECT_TRUE(mark && mark->result().ok());
}

TEST(Cluster, ANodeMayKillItself) {
  Cluster* all = nullptr;
  Cluster cluster(application([&all](Node& node) {
                    node.on("die", [&all, &node](const Message&) { all->kill(node.id()); });
                  }),
                  {.nodes = 2});
  all = &cluster;
  EXPECT_THROW(cluster.client().call("n1", {{"type", "die"}}), RpcError);
  EXPECT_EQ(cluster.node("n1"), nullptr);
}

TEST(Cluster, LossAndDuplicationFollowTheirProbabilities) {
  struct Sink {
    explicit Sink(Node& node) {
      node.on("burst", [&node](const Message& request) {
        for (int i = 0; i < 10'000; ++i) node.send("n1", {{"type", "drop"}});
        node.reply(request, {{"type", "burst_ok"}});
      });
      node.on("drop", [](const Message&) {});
    }
  };
  Cluster cluster(application<Sink>(), {.nodes = 2, .link = {.loss = 0.2, .duplication = 0.5}});
  cluster.client().call("n0", {{"type", "burst"}});
  cluster.run_for(1s);
  EXPECT_EQ(cluster.traffic().sent, 10'000U);
  EXPECT_NEAR(static_cast<double>(cluster.traffic().lost), 2'000, 200);
  EXPECT_NEAR(static_cast<double>(cluster.traffic().delivered), 12'000, 300);
}

TEST(Cluster, ARestartedNodeHasForgottenEverything) {
  struct Memory {
    explicit Memory(Node& node) {
      node.on("count", [&node, this](const Message& request) {
        node.reply(request, {{"type", "count_ok"}, {"n", ++n}});
      });
    }
    int n = 0;
  };
  Cluster cluster(application<Memory>(), {.nodes = 1});
  auto client = cluster.client();
  const auto count = [&] { return client.call("n0", {{"type", "count"}}).body.at("n").as_int64(); };
  EXPECT_EQ(count(), 1);
  EXPECT_EQ(count(), 2);
  cluster.restart("n0");
  EXPECT_EQ(count(), 1);
  EXPECT_NE(cluster.node("n0"), nullptr);
  cluster.kill("n0");
  EXPECT_EQ(cluster.node("n0"), nullptr);
}

TEST(Cluster, AnAnswerToAFormerLifeOfANodeIsNoneToThisOne) {
  Cluster cluster(application<Relay>(), {.nodes = 3, .link = {.latency = 100ms}});
  auto client = cluster.client();
  client.start("n0", pass_to("n1"));
  cluster.run_for(50ms);
  cluster.kill("n2");
  cluster.restart("n0");
  EXPECT_THROW(client.call("n0", pass_to("n2")), RpcError) << "n1 answered something else";
}

TEST(Cluster, ATimerOfADeadProcessDoesNotRun) {
  int beats = 0;
  Cluster cluster(application([&beats](Node& node) { node.every(10ms, [&beats] { ++beats; }); }),
                  {.nodes = 1});
  cluster.run_for(95ms);
  EXPECT_EQ(beats, 9);
  cluster.kill("n0");
  cluster.run_for(1s);
  EXPECT_EQ(beats, 9);
  cluster.restart("n0");
  cluster.run_for(95ms);
  EXPECT_EQ(beats, 18);
}

TEST(Cluster, WritingToNobodyIsAnErrorOfTheTest) {
  Cluster cluster(application<Relay>(), {.nodes = 2});
  try {
    cluster.client().call("n0", pass_to("n7"));
    FAIL();
  } catch (const std::logic_error& error) {
    EXPECT_THAT(error.what(), HasSubstr("node n0 sent a message to \"n7\", which does not exist"));
  }
}

TEST(Cluster, ANodeThatFailsToStartIsNamed) {
  EXPECT_THROW(Cluster(application([](Node&) { throw std::runtime_error("no disk"); })),
               std::runtime_error);
}

TEST(Cluster, FaultsThatMakeNoSenseAreRefusedInWordsForPeople) {
  Cluster cluster(application<Relay>(), {.nodes = 2});
  const auto why = [](const auto& strike) {
    try {
      strike();
    } catch (const std::invalid_argument& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  EXPECT_EQ(why([&] { cluster.fault("pause n9"); }),
            "\"pause n9\": \"n9\" is not a node; expected n0 to n1");
  EXPECT_THAT(why([&] {
                cluster.partition({{"n0"}, {"seqkv"}});
              }),
              testing::HasSubstr("no node or service seqkv"));
}

TEST(Cluster, ALinkThatCannotBeIsRefused) {
  EXPECT_THROW(Cluster(application<Relay>(), {.nodes = 0}), std::invalid_argument);
  for (const Link& link : {Link{.latency = 2h}, Link{.latency = -1ms}, Link{.jitter = -1ms},
                           Link{.loss = 1.5}, Link{.duplication = -1}}) {
    EXPECT_THROW(Cluster(application<Relay>(), {.link = link}), std::invalid_argument);
    EXPECT_THROW(Cluster(application<Relay>()).set_link(link), std::invalid_argument);
  }
  Cluster cluster(application<Relay>(), {.nodes = 2});
  EXPECT_THROW(cluster.set_latency("n0", "n1", -1ms), std::invalid_argument);
}

TEST(Cluster, LogsAreKeptWithTheirTime) {
  Cluster cluster(application(
      [](Node& node) { node.after(1500ms, [] { throw std::runtime_error("too late"); }); }));
  cluster.run_for(2s);
  EXPECT_EQ(cluster.log("n0"), "1.500 s error: a timer threw: too late\n");
}

// A broadcast cluster under everything at once.
std::uint64_t stormy_run(std::uint64_t seed) {
  core::StrategyOptions options;
  options.kind = core::StrategyKind::reliable_flood;
  Cluster cluster(broadcast_application(options),
                  {.nodes = 5,
                   .seed = seed,
                   .link = {.latency = 50ms, .jitter = 100ms, .loss = 0.1, .duplication = 0.1}});
  auto client = cluster.client();
  for (int value = 0; value < 50; ++value) {
    const std::string node = "n" + std::to_string(value % 5);
    client.start(node, json::object{{"type", "broadcast"}, {"message", value}});
    if (value == 10) cluster.partition({{"n0", "n1"}, {"n2", "n3", "n4"}});
    if (value == 40) cluster.heal();
    cluster.run_for(100ms);
  }
  cluster.run_for(20s);
  for (const auto& node : cluster.node_ids()) {
    std::set<std::int64_t> seen;
    const Message reply = client.call(node, json::object{{"type", "read"}});
    for (const auto& value : reply.body.at("messages").as_array()) seen.insert(value.as_int64());
    EXPECT_EQ(seen.size(), 50U) << node << " with seed " << seed;
  }
  return cluster.fingerprint();
}

TEST(Cluster, ABroadcastClusterLosesNothingWhateverTheSeed) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) stormy_run(seed);
}

TEST(Cluster, TheSameSeedGivesTheSameRunAndAnotherSeedAnother) {
  EXPECT_EQ(stormy_run(7), stormy_run(7));
  EXPECT_NE(stormy_run(7), stormy_run(8));
}

// --- The services ---

// Runs one operation on a service and keeps what it came to.
struct Operations {
  explicit Operations(Node& node) : node_(node) {
    node.on("run", [this](const Message& request) -> Task<> { return run(request); });
  }

  Task<> run(const Message& request) {
    const std::string service(required_string(request.body, "service"));
    const std::string operation(required_string(request.body, "operation"));
    KeyValueStore store(node_, service);
    json::object reply{{"type", "run_ok"}};
    if (operation == "read") {
      reply["value"] = co_await store.read<std::int64_t>("k");
    } else if (operation == "read_or") {
      reply["value"] = co_await store.read_or<std::int64_t>("k", -1);
    } else if (operation == "write") {
      co_await store.write("k", required_integer(request.body, "to"));
    } else if (operation == "ts") {
      TimestampOracle oracle(node_);
      reply["value"] = co_await oracle.next();
    } else {
      const std::int64_t from = required_integer(request.body, "from");
      const std::int64_t to = required_integer(request.body, "to");
      reply["value"] = co_await store.compare_and_swap("k", from, to, operation == "create");
    }
    node_.reply(request, reply);
  }

 private:
  Node& node_;
};

struct ServiceTest : testing::Test {
  Cluster cluster{application<Operations>(), {.nodes = 2, .link = {.latency = 10ms}}};
  Client client = cluster.client();

  // The result as text: the value, or the error's name.
  std::string run(std::string_view node, std::string_view service, std::string_view operation,
                  std::int64_t from = 0, std::int64_t to = 0) {
    try {
      const Message reply = client.call(node, json::object{{"type", "run"},
                                                           {"service", service},
                                                           {"operation", operation},
                                                           {"from", from},
                                                           {"to", to}});
      const auto* value = reply.body.if_contains("value");
      return value == nullptr ? "ok" : canonical_json(*value);
    } catch (const RpcError& error) {
      return std::string(to_string(error.code()));
    }
  }
};

TEST_F(ServiceTest, LinKvReadsWritesAndSwaps) {
  EXPECT_EQ(run("n0", "lin-kv", "read"), "key-does-not-exist");
  EXPECT_EQ(run("n0", "lin-kv", "read_or"), "-1");
  EXPECT_EQ(run("n0", "lin-kv", "cas", 0, 1), "key-does-not-exist");
  EXPECT_EQ(run("n0", "lin-kv", "create", 0, 1), "true");
  EXPECT_EQ(run("n1", "lin-kv", "create", 0, 2), "false") << "it is 1";
  EXPECT_EQ(run("n1", "lin-kv", "cas", 1, 2), "true");
  EXPECT_EQ(run("n0", "lin-kv", "write", 0, 7), "ok");
  EXPECT_EQ(run("n1", "lin-kv", "read"), "7");
}

TEST_F(ServiceTest, SeqKvMayAnswerFromThePastButNeverGoesBack) {
  for (int value = 1; value <= 20; ++value) run("n0", "seq-kv", "write", 0, value);
  EXPECT_EQ(run("n0", "seq-kv", "read"), "20") << "a node sees its own writes";
  std::int64_t last = -1;
  bool stale = false;
  for (int i = 0; i < 60; ++i) {
    const std::int64_t value = std::stoll(run("n1", "seq-kv", "read_or"));
    EXPECT_GE(value, last);
    stale = stale || value != 20;
    last = value;
  }
  EXPECT_TRUE(stale) << "the simulation shows what a sequential store may do";
  EXPECT_EQ(last, 20) << "who only reads sees the newest state in the end";
  EXPECT_EQ(run("n1", "seq-kv", "write", 0, 21), "ok");
  EXPECT_EQ(run("n1", "seq-kv", "read"), "21") << "whoever has written sees the newest state";
}

TEST_F(ServiceTest, SeqKvRemembersThirtyTwoStates) {
  for (int value = 1; value <= 100; ++value) run("n0", "seq-kv", "write", 0, value);
  EXPECT_GE(std::stoll(run("n1", "seq-kv", "read")), 69);
}

TEST_F(ServiceTest, LwwKvNeverMergesItsReplicas) {
  run("n0", "lww-kv", "write", 0, 7);
  for (int i = 0; i < 50; ++i) run("n0", "lww-kv", "read_or");
  int found = 0;
  for (int i = 0; i < 40; ++i) found += run("n1", "lww-kv", "read") == "7" ? 1 : 0;
  EXPECT_GT(found, 0);
  EXPECT_LT(found, 40);
  for (int i = 0; i < 40; ++i) run("n0", "lww-kv", "write", 0, 7);  // to every replica
  EXPECT_EQ(run("n0", "lww-kv", "create", 9, 6), "false");
}

TEST_F(ServiceTest, LinTsoCounts) {
  EXPECT_EQ(run("n0", "", "ts"), "0");
  EXPECT_EQ(run("n1", "", "ts"), "1");
  EXPECT_EQ(run("n0", "", "ts"), "2");
}

TEST_F(ServiceTest, AServiceThatCannotBeReachedIsATimeout) {
  cluster.partition({{"n0"}, {"lin-kv"}});
  EXPECT_EQ(run("n0", "lin-kv", "read"), "timeout");
  EXPECT_EQ(run("n1", "lin-kv", "read_or"), "-1");
}

}  // namespace
}  // namespace bruit::simulation::cluster_test
