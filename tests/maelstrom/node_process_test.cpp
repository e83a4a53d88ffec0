#include "bruit/maelstrom/node_process.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "maelstrom/driven_node.h"

namespace bruit::maelstrom::node_process_test {
namespace {

using testing::HasSubstr;

DrivenNode silent_node() {
  return DrivenNode(application([](Node&) {}));
}

TEST(NodeProcess, InitIsAnsweredAndTellsTheNodeWhoItIs) {
  std::string id;
  std::vector<std::string> peers;
  DrivenNode node(application([&](Node& started) {
    id = started.id();
    peers = started.node_ids();
  }));
  EXPECT_EQ(node.process().node(), nullptr) << "before init there is no node to misuse";
  EXPECT_EQ(node.init(R"(["n3","n1","n2"])"), from_n1("c0", R"("type":"init_ok","in_reply_to":1)"));
  EXPECT_EQ(id, "n1");
  EXPECT_EQ(peers, (std::vector<std::string>{"n3", "n1", "n2"})) << "in the order of init";
}

TEST(NodeProcess, BeforeInitEveryRequestIsTemporarilyUnavailable) {
  auto node = silent_node();
  EXPECT_EQ(node.give("c1", R"("type":"echo","msg_id":4)"),
            from_n1("c1", R"("type":"error","in_reply_to":4,"code":11,)"
                          R"("text":"this node has not received init yet")"));
  EXPECT_EQ(node.give("c1", R"("type":"echo")"), "") << "no msg_id, no reply";
  EXPECT_EQ(node.give("n2", R"("type":"echo_ok","in_reply_to":9)"), "") << "replies get none";
  EXPECT_NE(node.init(), "") << "and init still works";
}

TEST(NodeProcess, AMalformedInitNamesTheFieldAndCanBeRepeated) {
  auto node = silent_node();
  const auto error = [&](std::string_view members) {
    return node.give("c0", std::string(R"("type":"init","msg_id":1)").append(members));
  };
  EXPECT_THAT(error(""), HasSubstr(R"("code":12,"text":"field \"node_id\" is missing")"));
  EXPECT_THAT(error(R"(,"node_id":1,"node_ids":["n1"])"), HasSubstr("must be a string"));
  EXPECT_THAT(error(R"(,"node_id":"n1")"), HasSubstr(R"(field \"node_ids\" is missing)"));
  EXPECT_THAT(error(R"(,"node_id":"n1","node_ids":"n1")"), HasSubstr("must be an array"));
  EXPECT_THAT(error(R"(,"node_id":"n1","node_ids":["n1",2])"), HasSubstr("array of strings"));
  EXPECT_THAT(error(R"(,"node_id":"n1","node_ids":["n2"])"), HasSubstr("does not list node_id n1"));
  EXPECT_THAT(error(R"(,"node_id":"n1","node_ids":["n1","n2","n1"])"), HasSubstr("n1 twice"));
  EXPECT_THAT(node.init(), HasSubstr("init_ok"));
}

TEST(NodeProcess, ASecondInitIsRefusedAndChangesNothing) {
  auto node = silent_node();
  node.init();
  EXPECT_THAT(node.give("c9", R"("type":"init","msg_id":2,"node_id":"n7","node_ids":["n7"])"),
              HasSubstr(R"("code":22)"));
  EXPECT_EQ(node.node().id(), "n1");
}

TEST(NodeProcess, AnApplicationThatFailsToStartIsAnErrorToInit) {
  int attempts = 0;
  DrivenNode node(application([&](Node& started) {
    started.send("n2", {{"type", "hello"}});
    if (++attempts == 1) throw std::runtime_error("no disk");
  }));
  EXPECT_EQ(node.init(),
            from_n1("c0", R"("type":"error","in_reply_to":1,"code":13,"text":"no disk")"))
      << "nor does what it sent before it failed leave";
  EXPECT_EQ(node.process().node(), nullptr);
  EXPECT_THAT(node.init(), HasSubstr("init_ok"));
}

// A second answer to init would find nobody: in Maelstrom that silences a node.
TEST(NodeProcess, AHandlerOfInitRunsBeforeTheReplyAndAddsNoneOfItsOwn) {
  DrivenNode node(application([](Node& started) {
    started.on("init", [&started](const Message& request) {
      started.send("n2", {{"type", "seen"}, {"by", request.body.at("node_id")}});
      started.reply(request, {{"type", "init_ok"}});
    });
  }));
  EXPECT_EQ(node.init(), from_n1("n2", R"("type":"seen","by":"n1")") + "\n" +
                             from_n1("c0", R"("type":"init_ok","in_reply_to":1)"));
}

TEST(NodeProcess, ALineThatIsNotAMessageIsSkippedAndLoggedWithTheReason) {
  for (const bool running : {false, true}) {
    auto node = silent_node();
    if (running) node.init();
    EXPECT_EQ(node.give("nope"), "");
    EXPECT_THAT(node.take_log(), HasSubstr("warning: skipped a line: not JSON: "));
    EXPECT_EQ(node.give(""), "");
    EXPECT_EQ(node.give("[]"), "");
    EXPECT_EQ(node.give(R"({"dest":"n1","body":{"type":"echo","msg_id":1}})"), "");
    EXPECT_THAT(node.take_log(), HasSubstr(R"(field "src" is missing)"));
    EXPECT_THAT(node.give(R"({"src":"c1","dest":"n1","body":{"msg_id":1}})"),
                HasSubstr(R"("in_reply_to":1,"code":12)"));
    EXPECT_THAT(node.take_log(), HasSubstr(R"(field "body.type" is missing)"));
    EXPECT_EQ(node.give(std::string(1'000'000, 'x')), "");
    EXPECT_LT(node.take_log().size(), 500U) << "the log shows the beginning of a long line only";
  }
}

TEST(NodeProcess, ATypeWithoutLettersIsATypeThatNobodyHandles) {
  auto node = silent_node();
  node.init();
  EXPECT_THAT(node.give("c1", R"("type":"","msg_id":2)"),
              HasSubstr(R"("code":10,"text":"this node does not handle \"\"")"));
}

TEST(NodeProcess, ItsProgramIsDestroyedBeforeTheNode) {
  struct Program {
    explicit Program(Node& started) : node(started) {}
    ~Program() { destroyed = node.id(); }
    Node& node;
    static std::string& last() {
      static std::string id;
      return id;
    }
    std::string& destroyed = last();
  };
  {
    DrivenNode node(application<Program>());
    node.init();
  }
  EXPECT_EQ(Program::last(), "n1");
}

TEST(NodeProcess, AThreadThatWasQuickerThanInitIsHeard) {
  std::string ready = "done before init";
  DrivenNode node(application([&](Node& started) {
    started.on_wake([&] { started.log(LogLevel::info, std::exchange(ready, "")); });
  }));
  node.process().wake(Time());
  node.init();
  EXPECT_THAT(node.take_log(), HasSubstr("done before init"));
}

TEST(NodeProcess, WhoNoLongerWantsToBeWokenIsNot) {
  DrivenNode node(application([](Node& started) {
    started.on_wake([] { throw std::runtime_error("unwanted"); });
    started.on_wake(nullptr);
    started.on_end({});
  }));
  node.init();
  node.process().wake(Time());
  node.process().end(Time());
  EXPECT_EQ(node.take_log(), "");
}

TEST(NodeProcess, WhatIsCalledWhenItWakesMayReplaceItself) {
  DrivenNode node(application([](Node& started) {
    started.on_wake([&started, text = std::string(100, 'x')] {
      started.on_wake([&started] { started.log(LogLevel::info, "the second"); });
      started.log(LogLevel::info, text);  // still its own
    });
  }));
  node.init();
  EXPECT_THAT(node.take_log(), HasSubstr(std::string(100, 'x')));
  node.process().wake(Time());
  EXPECT_EQ(node.take_log(), "info: the second\n");
}

TEST(NodeProcess, WhatAFunctionReturnsLivesAsLongAsTheNode) {
  std::weak_ptr<int> shared;
  {
    DrivenNode node(application([&](Node&) {
      const auto program = std::make_shared<int>(7);
      shared = program;
      return program;
    }));
    node.init();
    EXPECT_FALSE(shared.expired());
  }
  EXPECT_TRUE(shared.expired());
  DrivenNode node(application([](Node&) { return std::make_unique<int>(7); }));
  EXPECT_THAT(node.init(), HasSubstr("init_ok"));
}

TEST(NodeProcess, WhatAProgramGaveToTheNodeIsDestroyedBeforeIt) {
  struct Program {
    Program(Node& node, std::string& order) : events(order) {
      using std::chrono::hours;
      node.spawn(work(node));
      node.rpc("n2", {{"type", "ask"}}, hours(1), [end = at_end()](const CallResult&) {});
      node.after(hours(1), [end = at_end()] {});
      node.every(hours(1), [end = at_end()] {});
      node.on("echo", [end = at_end()](const Message&) {});
      node.on_wake([end = at_end()] {});
      node.on_end([end = at_end()] {});
    }
    ~Program() { events += "program"; }
    Task<> work(Node& node) {
      const auto end = at_end();
      co_await node.sleep(std::chrono::hours(1));
    }
    // Uses the program when it is destroyed.
    std::shared_ptr<void> at_end() {
      return {nullptr, [this](void*) { events += "."; }};
    }
    std::string& events;
  };
  std::string order;
  {
    DrivenNode node([&](Node& n) { return std::make_shared<Program>(n, order); });
    node.init();
  }
  EXPECT_EQ(order, ".......program");
}

}  // namespace
}  // namespace bruit::maelstrom::node_process_test
