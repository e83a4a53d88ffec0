// Whole runs of programs of the node library: each workload with its checker, faults, thousands of
// seeds, shrinking, recording, exploring.
#include "bruit/simulation/simulation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/maelstrom/node.h"
#include "challenges/counter/counter_4.h"
#include "challenges/echo/echo.h"
#include "challenges/kafka/kafka_5b.h"
#include "challenges/transactions/txn_6c.h"
#include "challenges/unique_ids/unique_ids.h"
#include "examples/tested_node/notes.h"
#include "programs/counted_ids.h"

namespace bruit::simulation::simulation_test {
namespace {

using namespace std::chrono_literals;
using maelstrom::application;
using notes::Notes;
namespace json = maelstrom::json;
using testing::HasSubstr;

Simulation notes_on_three(bool catches_up) {
  return {.program = application<Notes>(catches_up),
          .nodes = 3,
          .time_limit = 10s,
          .latency = 10ms,
          .faults = {.kill = true},
          .fault_interval = 2s};
}

// Passes on to the service what it is asked.
void lin_kv_behind(maelstrom::Node& node) {
  for (const std::string type : {"read", "write", "cas"}) {
    node.on(type, [&node](const maelstrom::Message& request) -> maelstrom::Task<json::object> {
      const maelstrom::Message reply = co_await node.call("lin-kv", request.body, 1s);
      co_return reply.body;
    });
  }
}

struct Passing {
  const char* name;
  Simulation simulation;
};

class EachWorkload : public testing::TestWithParam<Passing> {};

TEST_P(EachWorkload, IsPassedByAProgramThatIsMadeForIt) {
  Simulation simulation = GetParam().simulation;
  simulation.nodes = 3;
  simulation.time_limit = 5s;
  simulation.latency = 5ms;
  const Runs runs = simulation.run(Seeds{0, 9});
  EXPECT_EQ(runs.count, 10U);
  EXPECT_TRUE(runs.passed()) << runs;
}

INSTANTIATE_TEST_SUITE_P(
    Simulation, EachWorkload,
    testing::Values(
        Passing{"Echo", {.program = application(challenges::echo), .workload = Workload::echo}},
        Passing{"UniqueIds",
                {.program = application<challenges::UniqueIds>(),
                 .workload = Workload::unique_ids,
                 .partitions = true}},
        Passing{"Broadcast", {.program = application<Notes>(true), .partitions = true}},
        Passing{"Counter",
                {.program = application<challenges::Counter4>(),
                 .workload = Workload::g_counter,
                 .partitions = true}},
        Passing{"Kafka",
                {.program = application<challenges::Kafka5b>(), .workload = Workload::kafka}},
        Passing{"Registers",
                {.program = application(lin_kv_behind), .workload = Workload::lin_kv, .rate = 100}},
        Passing{"Transactions",
                {.program = application<challenges::Txn6c>(),
                 .workload = Workload::txn_rw_register,
                 .consistency_models = "read-uncommitted"}}),
    [](const auto& test) { return std::string(test.param.name); });

// Registers of lin-kv that each node has for itself, in memory.
struct OwnRegisters {
  explicit OwnRegisters(maelstrom::Node& node) {
    using maelstrom::Message;
    node.on("read", [this](const Message& request) {
      return json::object{{"type", "read_ok"}, {"value", at(request)}};
    });
    node.on("write", [this](const Message& request) {
      values[maelstrom::json_text(request.body.at("key"))] = request.body.at("value");
      return json::object{{"type", "write_ok"}};
    });
    node.on("cas", [this](const Message& request) {
      json::value& value = at(request);
      if (value != request.body.at("from")) {
        throw maelstrom::RpcError(maelstrom::ErrorCode::precondition_failed, "another value");
      }
      value = request.body.at("to");
      return json::object{{"type", "cas_ok"}};
    });
  }

  json::value& at(const maelstrom::Message& request) {
    const auto found = values.find(maelstrom::json_text(request.body.at("key")));
    if (found != values.end()) return found->second;
    throw maelstrom::RpcError(maelstrom::ErrorCode::key_does_not_exist, "no such key");
  }

  std::map<std::string, json::value> values;
};

TEST(Simulation, ShrinksToTheSameMistakeAndNotToATestThatSaysNothing) {
  const Simulation simulation{
      .program = application<OwnRegisters>(), .workload = Workload::lin_kv, .nodes = 3, .rate = 50};
  const Runs runs = simulation.run(Seeds{0, 9});
  ASSERT_EQ(runs.failed.size(), 10U) << runs;
  for (const RunResult& failed : runs.failed) {
    const auto small = simulation.shrink(failed.seed);
    ASSERT_TRUE(small);
    EXPECT_THAT(small->what, HasSubstr("not linearizable")) << "seed " << failed.seed;
  }
}

TEST(Simulation, ThatHasTooLittleInItSaysSo) {
  const Simulation simulation{.program = application<OwnRegisters>(),
                              .workload = Workload::lin_kv,
                              .nodes = 1,
                              .rate = 3,
                              .time_limit = 2s};
  const Runs runs = simulation.run(Seeds{0, 49});
  EXPECT_TRUE(runs.passed()) << runs;
  EXPECT_GT(runs.undecided, 0U);
}

TEST(Simulation, FailsForWrongDataThatMaelstromAccepts) {
  Simulation forgetful{.program = application<OwnRegisters>(),
                       .workload = Workload::lin_kv,
                       .nodes = 1,
                       .rate = 50,
                       .kills = true,
                       .fault_interval = 2s};
  const Runs runs = forgetful.run(Seeds{0, 9});
  ASSERT_FALSE(runs.passed());
  EXPECT_THAT(runs.failed.front().what, HasSubstr("returned no value"));

  const std::optional<SmallCase> small = forgetful.hunt({.kill = true}).smallest;
  ASSERT_TRUE(small);
  EXPECT_THAT(small->what, HasSubstr("returned no value"));
  EXPECT_EQ(small->simulation.run(small->seed).what, small->what);

  forgetful.workload = Workload::txn_list_append;
  forgetful.consistency_models = "linearizable";
  EXPECT_THROW(forgetful.run(0), std::invalid_argument) << "that model forbids nothing";
}

TEST(Simulation, NodesHaveADiskThatOutlivesThem) {
  Simulation simulation{.program = application<maelstrom::CountedIds>(),
                        .workload = Workload::unique_ids,
                        .nodes = 3,
                        .faults = {.kill = true},
                        .fault_interval = 2s};
  const Runs runs = simulation.run(Seeds{0, 99});
  EXPECT_TRUE(runs.passed()) << runs;

  simulation.schedule = "5s kill n1\n5s wipe n1\n6s restart n1";
  EXPECT_THAT(simulation.run(0).what, HasSubstr("returned more than once"));
  simulation.schedule = "5s disk n1 full";
  EXPECT_TRUE(simulation.run(0).passed) << simulation.run(0);
}

TEST(Simulation, SaysWhatTheCheckerOfTheWorkloadFound) {
  struct Same {
    explicit Same(maelstrom::Node& node) {
      node.on("generate", [&node](const maelstrom::Message& request) {
        node.reply(request, {{"type", "generate_ok"}, {"id", 7}});
      });
    }
  };
  const Simulation simulation{.program = application<Same>(), .workload = Workload::unique_ids};
  const RunResult run = simulation.run(1);
  EXPECT_FALSE(run.passed);
  EXPECT_THAT(run.what, HasSubstr("1 ID was returned more than once"));
}

// An answer to `read` that may list a value twice.
struct Listed {
  static constexpr std::string_view type = "read_ok";
  std::vector<std::int64_t> messages;
  static constexpr auto fields = std::tuple(maelstrom::field("messages", &Listed::messages));
};

// A single node that is told values and lists something else.
RunResult run_with(const std::function<void(std::vector<std::int64_t>&)>& twist) {
  const auto setup = [twist](maelstrom::Node& node) {
    const auto values = std::make_shared<std::vector<std::int64_t>>();
    node.on<notes::Topology>([](const notes::Topology&) { return notes::TopologyOk{}; });
    node.on<notes::Broadcast>([values](const notes::Broadcast& request) {
      values->push_back(request.message);
      return notes::BroadcastOk{};
    });
    node.on<notes::Read>([values, twist](const notes::Read&) {
      Listed reply{*values};
      if (reply.messages.size() > 3) twist(reply.messages);
      return reply;
    });
  };
  return Simulation{.program = application(setup), .nodes = 1, .time_limit = 5s}.run(1);
}

TEST(Simulation, HoldsWhatClientsReadAgainstTheInvariants) {
  EXPECT_EQ(run_with([](auto&) {}).what, "");
  EXPECT_THAT(run_with([](auto& list) { list.push_back(list[0]); }).what,
              HasSubstr("duplicate value: a read of n0 returned a value twice"));
  EXPECT_THAT(
      run_with([](auto& list) { list.push_back(1'000'000); }).what,
      HasSubstr("unexpected value: a read of n0 returned a value that was never broadcast"));
  EXPECT_THAT(run_with([](auto& list) { list.erase(list.begin()); }).what,
              HasSubstr("non-monotonic read: a read of n0 omitted 1 of the values"));
}

// Acknowledges, tells the others, and keeps nothing for itself.
TEST(Simulation, DoesNotTakeAnAcknowledgementForAValueThatANodeHas) {
  const auto setup = [](maelstrom::Node& node) {
    const auto values = std::make_shared<std::vector<std::int64_t>>();
    node.on<notes::Topology>([](const notes::Topology&) { return notes::TopologyOk{}; });
    node.on<notes::Broadcast>([&node](const notes::Broadcast& request) {
      for (const std::string& peer : node.node_ids()) {
        if (peer != node.id()) node.send(peer, {{"type", "tell"}, {"message", request.message}});
      }
      return notes::BroadcastOk{};
    });
    node.on("tell", [values](const maelstrom::Message& message) {
      values->push_back(message.body.at("message").as_int64());
    });
    node.on<notes::Read>([values](const notes::Read&) { return Listed{*values}; });
  };
  const Simulation simulation{
      .program = application(setup), .nodes = 3, .schedule = "1s client 0 broadcast"};
  // Whoever is asked last.
  for (std::uint64_t seed = 0; seed < 6; ++seed) {
    EXPECT_THAT(simulation.run(seed).what, HasSubstr("lost value: value 0 was acknowledged at"));
  }
}

TEST(Simulation, IsAFunctionOfItsSeed) {
  const Simulation simulation = notes_on_three(true);
  EXPECT_EQ(simulation.run(3).trace_hash, simulation.run(3).trace_hash);
  EXPECT_NE(simulation.run(3).trace_hash, simulation.run(4).trace_hash);
}

TEST(Simulation, OfANodeThatForgetsInARestartFailsAndShrinksToOneNote) {
  const Simulation forgetful = notes_on_three(false);
  const Runs runs = forgetful.run(Seeds{0, 19});
  ASSERT_FALSE(runs.passed());
  const auto small = forgetful.shrink(runs.failed.front().seed);
  ASSERT_TRUE(small.has_value());
  EXPECT_EQ(small->simulation.nodes, 2U) << *small;
  const RunResult again = small->simulation.run(small->seed);
  EXPECT_FALSE(again.passed);
  EXPECT_EQ(again.what, small->what);
  EXPECT_THAT(small->schedule(), HasSubstr("kill"));
  EXPECT_THAT(small->schedule(), HasSubstr("broadcast"));

  Simulation from_print = small->simulation;
  from_print.schedule = testing::PrintToString(*small);
  EXPECT_EQ(from_print.run(small->seed).trace_hash, again.trace_hash);
}

// Each node for itself.
void own_registers(maelstrom::Node& node) {
  const auto values = std::make_shared<std::map<std::int64_t, json::value>>();
  node.on("write", [&node, values](const maelstrom::Message& request) {
    (*values)[request.body.at("key").to_number<std::int64_t>()] = request.body.at("value");
    node.reply(request, {{"type", "write_ok"}});
  });
  node.on("read", [&node, values](const maelstrom::Message& request) {
    const auto found = values->find(request.body.at("key").to_number<std::int64_t>());
    node.reply(request, {{"type", "read_ok"},
                         {"value", found == values->end() ? json::value(0) : found->second}});
  });
}

TEST(Simulation, OfRegistersKeepsTwoClientsForEachNodeWhenItShrinks) {
  const Simulation simulation{.program = application(own_registers),
                              .workload = Workload::lin_kv,
                              .nodes = 3,
                              .clients = 12,
                              .rate = 100,
                              .time_limit = 5s};
  ASSERT_FALSE(simulation.run(1).passed);
  const auto small = simulation.shrink(1);
  ASSERT_TRUE(small.has_value());
  EXPECT_FALSE(small->simulation.run(small->seed).passed);
}

TEST(Simulation, OfANodeThatAsksWhatItMissedPasses) {
  const Runs runs = notes_on_three(true).run(Seeds{0, 49});
  EXPECT_TRUE(runs.passed()) << runs;
}

TEST(Simulation, LeavesAReportAndSaysWhy) {
  const auto store = std::filesystem::path(testing::TempDir()) / "simulation_test";
  std::filesystem::remove_all(store);
  Simulation forgetful = notes_on_three(false);
  forgetful.schedule = "1s client 0 broadcast\n2s kill n1\n3s restart n1";
  const Recorded recorded = forgetful.record(1, store);
  std::ifstream page(recorded.report);
  const std::string text{std::istreambuf_iterator<char>(page), {}};
  EXPECT_THAT(text, HasSubstr("kill n1"));
  EXPECT_THAT(recorded.explanation, HasSubstr("n1"));
  std::filesystem::remove_all(store);
}

// An id that begins anew in each life of a node.
struct Counts {
  explicit Counts(maelstrom::Node& node) {
    node.on("generate", [this, &node](const maelstrom::Message& request) {
      node.reply(request,
                 {{"type", "generate_ok"}, {"id", node.id() + "-" + std::to_string(next++)}});
    });
  }
  int next = 0;
};

TEST(Simulation, SaysWhyWhereNoValueCanBeFollowed) {
  const auto store = std::filesystem::path(testing::TempDir()) / "simulation_test_ids";
  std::filesystem::remove_all(store);
  const Simulation simulation{.program = application<Counts>(),
                              .workload = Workload::unique_ids,
                              .nodes = 1,
                              .schedule = "2s kill n0\n3s restart n0"};
  EXPECT_THAT(simulation.record(1, store).explanation, HasSubstr("n0 returned it each time"));
  std::filesystem::remove_all(store);
}

// A sum that is not told to others.
struct Sum {
  explicit Sum(maelstrom::Node& node) {
    node.on("add", [this, &node](const maelstrom::Message& request) {
      sum += request.body.at("delta").to_number<std::int64_t>();
      node.reply(request, {{"type", "add_ok"}});
    });
    node.on("read", [this, &node](const maelstrom::Message& request) {
      node.reply(request, {{"type", "read_ok"}, {"value", sum}});
    });
  }
  std::int64_t sum = 0;
};

TEST(Simulation, SaysWhyWhereReadsListNothing) {
  const auto store = std::filesystem::path(testing::TempDir()) / "simulation_test_sums";
  std::filesystem::remove_all(store);
  const Simulation simulation{
      .program = application<Sum>(), .workload = Workload::g_counter, .nodes = 2};
  EXPECT_THAT(simulation.record(1, store).explanation, HasSubstr("final reads are wrong"));
  std::filesystem::remove_all(store);
}

TEST(Simulation, IsExploredExhaustively) {
  Simulation simulation{.program = application<Notes>(false), .nodes = 2, .latency = 100ms};
  const Explored found = simulation.explore();
  ASSERT_FALSE(found.passed());
  EXPECT_EQ(found.smallest->story.size(), 1U) << found;
  EXPECT_FALSE(found.smallest->simulation.run(found.smallest->seed).passed) << found;

  simulation.program = application<Notes>(true);
  const Explored nothing = simulation.explore();
  EXPECT_TRUE(nothing.passed()) << nothing;
  EXPECT_GT(nothing.runs, 100U);
  EXPECT_FALSE(nothing.stopped_at_limit);

  const Explored some = simulation.explore({}, 20);
  EXPECT_TRUE(some.stopped_at_limit);
  EXPECT_THAT(testing::PrintToString(some), HasSubstr("before it had tried every schedule"));
}

// Has room for three notes, which is all that the explorer's own loads need.
struct ThreeNotes {
  explicit ThreeNotes(maelstrom::Node& node) {
    node.on<notes::Topology>([](const notes::Topology&) { return notes::TopologyOk{}; });
    node.on<notes::Broadcast>([this, &node](const notes::Broadcast& request) {
      if (kept.size() < 3 && kept.insert(request.message).second) {
        node.rpc(node.id() == "n0" ? "n1" : "n0", request, 1s, [](const auto&) {});
      }
      return notes::BroadcastOk{};
    });
    node.on<notes::Read>([this](const notes::Read&) { return notes::ReadOk{kept}; });
  }
  std::set<std::int64_t> kept;
};

TEST(Simulation, IsExploredWithTheLoadThatItsScheduleLists) {
  Simulation simulation{.program = application<ThreeNotes>(), .nodes = 2, .latency = 100ms};
  for (int i = 0; i < 4; ++i) simulation.schedule += "1s client 0 broadcast\n";
  const Explored found = simulation.explore({.most = 0});
  ASSERT_FALSE(found.passed());
  EXPECT_EQ(found.runs, 1U) << found;

  simulation.schedule += "2s kill n0";
  EXPECT_THROW(simulation.explore(), std::invalid_argument);
  simulation.clients = 4;
  simulation.schedule = "1s client 3 broadcast";
  EXPECT_THROW(simulation.explore(), std::invalid_argument) << "one client for each node";
}

// Two that add at once may read the same sum before either has written.
class CarelessCounter {
 public:
  explicit CarelessCounter(maelstrom::Node& node) : store_(maelstrom::lin_kv(node)) {
    node.on<challenges::Add>(
        [this](const challenges::Add& request) -> maelstrom::Task<challenges::AddOk> {
          const auto sum = co_await store_.read_or<std::int64_t>("sum", 0);
          co_await store_.write("sum", sum + request.delta);
          co_return challenges::AddOk{};
        });
    node.on<challenges::ReadCounter>(
        [this](const challenges::ReadCounter&) -> maelstrom::Task<challenges::ReadCounterOk> {
          co_return challenges::ReadCounterOk{co_await store_.read_or<std::int64_t>("sum", 0)};
        });
  }

 private:
  maelstrom::KeyValueStore store_;
};

std::size_t operations_in(const SmallCase& small) {
  const std::string& text = small.simulation.schedule;
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find("client", at + 1)) != std::string::npos;) ++count;
  return count;
}

TEST(Simulation, ShrinksTheOperationsOfAnyWorkload) {
  const Simulation simulation{.program = application<CarelessCounter>(),
                              .workload = Workload::g_counter,
                              .nodes = 3,
                              .rate = 100,
                              .latency = 20ms};
  const auto small = simulation.shrink(0);
  ASSERT_TRUE(small);
  EXPECT_EQ(operations_in(*small), 2U) << *small;
  EXPECT_FALSE(small->simulation.run(small->seed).passed) << *small;
}

TEST(Simulation, RefusesOperationsOfAnotherWorkload) {
  const Simulation echo{.program = application(challenges::echo),
                        .workload = Workload::echo,
                        .schedule = "0s client 0 read"};
  EXPECT_THROW(echo.run(0), std::invalid_argument);
}

TEST(Simulation, TakesAnyNumberOfOperationsThatEndAtOnce) {
  Simulation log{.program = application<challenges::Kafka5b>(),
                 .workload = Workload::kafka,
                 .schedule = "0s client 0 send 1\n"};
  for (int i = 0; i < 30'000; ++i) log.schedule += "0s client 0 crash\n";
  EXPECT_GT(log.run(0).operations, 30'000U);
}

TEST(Simulation, IsHuntedForASmallTestOfAnyWorkload) {
  Simulation simulation{
      .program = application<CarelessCounter>(), .workload = Workload::g_counter, .nodes = 3};
  const Explored found = simulation.hunt();
  ASSERT_FALSE(found.passed());
  const SmallCase& small = *found.smallest;
  EXPECT_THAT(operations_in(small), testing::AllOf(testing::Ge(1U), testing::Le(6U))) << small;
  EXPECT_FALSE(small.simulation.run(small.seed).passed) << small;
  EXPECT_EQ(simulation.hunt().smallest->seed, small.seed) << "it repeats itself";

  simulation.program = application<challenges::Counter4>();
  const Explored nothing = simulation.hunt({.runs_most = 200});
  EXPECT_TRUE(nothing.passed()) << nothing;
  EXPECT_GE(nothing.runs, 200U);
}

TEST(Simulation, IsNotBrokenIfNothingSucceedsInASmallTest) {
  const Simulation registers{
      .program = application(lin_kv_behind), .workload = Workload::lin_kv, .nodes = 3};
  const Explored of_registers = registers.hunt({.runs_most = 200});
  EXPECT_TRUE(of_registers.passed()) << of_registers;
  const Simulation echo{.program = application(challenges::echo), .workload = Workload::echo};
  const Explored of_echo = echo.hunt({.runs_most = 200, .kill = true});
  EXPECT_TRUE(of_echo.passed()) << of_echo;
}

TEST(Simulation, IsBrokenIfItNeverAnswers) {
  const auto refuses = [](maelstrom::Node& node) {
    node.on<notes::Topology>([](const notes::Topology&) { return notes::TopologyOk{}; });
  };
  Simulation simulation{.program = application(refuses), .nodes = 2, .latency = 100ms};
  const Explored explored = simulation.explore({}, 20);
  ASSERT_FALSE(explored.passed());
  EXPECT_THAT(explored.smallest->what, HasSubstr("this node does not handle \"read\""));
  for (const Workload workload :
       {Workload::broadcast, Workload::unique_ids, Workload::kafka, Workload::txn_list_append}) {
    simulation.workload = workload;
    const Explored hunted = simulation.hunt({.runs_most = 20});
    ASSERT_FALSE(hunted.passed()) << to_string(workload);
    EXPECT_THAT(hunted.smallest->what, HasSubstr("succeeded"));
    EXPECT_FALSE(hunted.smallest->simulation.run(hunted.smallest->seed).passed);
  }
}

TEST(Simulation, RefusesWhatMakesNoSenseInWordsForPeople) {
  const auto why = [](const Simulation& simulation) {
    try {
      simulation.run(0);
    } catch (const std::invalid_argument& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  EXPECT_THAT(why({.program = nullptr}), HasSubstr("no program"));
  EXPECT_THAT(why({.program = application<Notes>(true), .nodes = 0}), HasSubstr("at least 1"));
  EXPECT_THAT(why({.program = application<Notes>(true), .schedule = "1s kill n9"}),
              HasSubstr("line 1: \"n9\" is not a node"));
  const auto why_of = [&](auto change) {
    Simulation simulation{.program = application<Notes>(true), .partitions = true};
    change(simulation);
    return why(simulation);
  };
  EXPECT_THAT(why_of([](auto& odd) { odd.fault_interval = 0s; }), HasSubstr("1 ms to"));
  EXPECT_THAT(why_of([](auto& odd) { odd.latency = -1ms; }), HasSubstr("latency"));
  EXPECT_THAT(why_of([](auto& odd) { odd.faults.loss = 5; }), HasSubstr("faults.loss is a prob"));
  EXPECT_THAT(why_of([](auto& odd) { odd.faults.more = {"congestoin"}; }),
              HasSubstr("\"congestoin\" is not a valid fault"));
  EXPECT_EQ(why_of([](auto& odd) { odd.faults.more = {"congestion"}; }), "");
  EXPECT_THAT(why_of([](auto& odd) { odd.rate = INFINITY; }), HasSubstr("a billion operations"));
  EXPECT_THAT(why_of([](auto& odd) { odd.time_limit = Duration::max(); }), HasSubstr("1 year"));
  EXPECT_THAT(why_of([](auto& odd) { odd.keys = 0; }), HasSubstr("0 keys; expected 1 to 50"));
  EXPECT_THAT(why_of([](auto& odd) { odd.only_operations = {3, 1}; }), HasSubstr("only_operat"));
  EXPECT_THAT(why_of([](auto& odd) { odd.only_operations = {0}; }), HasSubstr("of at least 1"));
  EXPECT_THAT(why_of([](auto& odd) {
                odd.workload = Workload::lin_kv;
                odd.clients = 5;
              }),
              HasSubstr("5 clients; lin_kv needs two for each node, 10"));
  const Simulation echo{.program = application(challenges::echo), .workload = Workload::echo};
  EXPECT_THROW(echo.explore(), std::invalid_argument);
}

TEST(Simulation, OfANodeThatWritesToNobodyEndsThere) {
  struct Lost {
    explicit Lost(maelstrom::Node& node) {
      node.on("echo", [&node](const maelstrom::Message&) { node.send("n99", {{"type", "x"}}); });
    }
  };
  const Simulation simulation{.program = application<Lost>(), .workload = Workload::echo};
  EXPECT_THAT(simulation.run(0).what, HasSubstr("sent a message to \"n99\", which does not exist"));
}

}  // namespace
}  // namespace bruit::simulation::simulation_test
