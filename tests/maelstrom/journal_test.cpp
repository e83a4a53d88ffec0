// A broadcast node with a journal: who is answered when, and what it does when the disk fails.
#include "bruit/node/broadcast_node.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "maelstrom/driven_node.h"

namespace bruit::maelstrom::journal_test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

// What the journal of a test was given, and what becomes of it.
struct Disk {
  std::vector<core::Entry> held;
  std::vector<core::Entry> writing;
  bool is_writing = false;
  std::optional<Journal::Written> written;

  void sync(std::string error = {}) {
    ASSERT_TRUE(std::exchange(is_writing, false));
    if (error.empty()) held.insert(held.end(), writing.begin(), writing.end());
    written = Journal::Written{.error = std::move(error)};
  }
};

class TestJournal final : public Journal {
 public:
  explicit TestJournal(Disk& disk) : disk_(disk) {}
  std::vector<core::Entry> take_entries() override { return disk_.held; }
  void write(const core::JournalQueue::Batch& batch) override {
    ASSERT_FALSE(std::exchange(disk_.is_writing, true));
    disk_.writing = batch.entries;
  }
  std::optional<Written> take_written(core::Duration timeout) override {
    if (timeout > core::Duration::zero() && disk_.is_writing) disk_.sync();
    return std::exchange(disk_.written, std::nullopt);
  }

 private:
  Disk& disk_;
};

struct JournaledNode : testing::Test {
  DrivenNode start(LogLimit limit = {}, NodeOptions node = {}) {
    core::StrategyOptions options;
    options.incarnation = ++lives;
    return DrivenNode(broadcast_application(
                          options, {.journal = [this](const std::vector<std::string>& members,
                                                      core::NodeId) -> std::unique_ptr<Journal> {
                                      opened_for = members;
                                      if (!refusal.empty()) throw std::runtime_error(refusal);
                                      return std::make_unique<TestJournal>(disk);
                                    },
                                    .limit = limit}),
                      std::move(node));
  }
  static std::string wake(DrivenNode& node) {
    node.process().wake(node.node().now());
    return std::exchange(node.process().output(), "");
  }
  static std::string broadcast(DrivenNode& node, int number) {
    const std::string text = std::to_string(number);
    return node.give("c1", R"("type":"broadcast","msg_id":)" + text + R"(,"message":)" + text);
  }

  Disk disk;
  std::string refusal;
  std::vector<std::string> opened_for;
  core::Incarnation lives = 0;
};

TEST_F(JournaledNode, AnswersOnceTheValueIsDurableAndReadsGoOnMeanwhile) {
  DrivenNode node = start();
  node.init();
  EXPECT_EQ(opened_for, (std::vector<std::string>{"n1", "n2", "n3"}));
  EXPECT_EQ(broadcast(node, 5), "");
  EXPECT_EQ(broadcast(node, 6), "");
  EXPECT_THAT(node.give("c1", R"("type":"read","msg_id":7)"), HasSubstr(R"("messages":[])"));
  EXPECT_EQ(wake(node), "") << "nothing is durable yet";
  disk.sync();
  const std::string first = wake(node);
  EXPECT_THAT(first, AllOf(HasSubstr(R"("type":"broadcast_ok","in_reply_to":5)"),
                           Not(HasSubstr(R"("in_reply_to":6)"))));
  EXPECT_THAT(node.give("c1", R"("type":"read","msg_id":8)"), HasSubstr(R"("messages":[5])"));
  disk.sync();
  EXPECT_THAT(wake(node), HasSubstr(R"("type":"broadcast_ok","in_reply_to":6)"));
  EXPECT_THAT(broadcast(node, 5), HasSubstr("broadcast_ok")) << "known and safe";
}

TEST_F(JournaledNode, BeginsWithWhatItsJournalHolds) {
  {
    DrivenNode node = start();
    node.init();
    broadcast(node, 5);
    disk.sync();
    wake(node);
  }
  disk.held.push_back({{core::NodeId{1}, 9}, 0, core::Value("5")});  // the same value again
  DrivenNode node = start();
  node.init();
  EXPECT_THAT(node.give("c1", R"("type":"read","msg_id":1)"), HasSubstr(R"("messages":[5])"));
}

TEST_F(JournaledNode, RefusesClientsWhileTheDiskIsFullAndRecoversByItself) {
  DrivenNode node = start();
  node.init();
  broadcast(node, 5);
  broadcast(node, 6);
  disk.sync("the disk is full");
  const std::string refused = wake(node);
  EXPECT_THAT(refused,
              AllOf(HasSubstr(R"("in_reply_to":5,"code":11)"),
                    HasSubstr(R"("in_reply_to":6,"code":11)"), HasSubstr("the disk is full")));
  EXPECT_THAT(node.take_log(), HasSubstr("the journal cannot be written: the disk is full"));
  EXPECT_THAT(broadcast(node, 7), AllOf(HasSubstr(R"("code":11)"), HasSubstr("the disk is full")));
  EXPECT_FALSE(disk.is_writing) << "it is not asked for every client";
  EXPECT_THAT(node.give("c1", R"("type":"read","msg_id":1)"), HasSubstr(R"("messages":[])"));
  node.wait(1s);
  EXPECT_EQ(broadcast(node, 8), "");
  disk.sync();
  EXPECT_THAT(wake(node), HasSubstr(R"("type":"broadcast_ok","in_reply_to":8)"));
  EXPECT_THAT(node.take_log(), HasSubstr("the journal can be written again"));
  ASSERT_EQ(disk.held.size(), 1U);
  EXPECT_EQ(disk.held[0].sequence, 0U);
}

TEST_F(JournaledNode, SaysSoWhenAValueMayBeThereAfterARestart) {
  DrivenNode node = start();
  node.init();
  broadcast(node, 5);
  disk.sync("disk I/O error");
  disk.written->is_there_perhaps = true;
  EXPECT_THAT(wake(node), HasSubstr(R"("in_reply_to":5,"code":13)")) << "an indefinite error";
}

TEST_F(JournaledNode, AnswersWhatIsDurableAlsoWhenTheOutputIsFull) {
  DrivenNode node = start({}, {.output_limit = 1000, .log = {}});
  node.init(R"(["n1"])");
  broadcast(node, 5);
  broadcast(node, 6);
  node.process().output() = std::string(1000, ' ');  // a large answer to somebody who is slow
  disk.sync();
  EXPECT_THAT(wake(node), HasSubstr(R"("type":"broadcast_ok","in_reply_to":5)"));
  disk.sync();
  EXPECT_THAT(wake(node), AllOf(HasSubstr(R"("type":"broadcast_ok","in_reply_to":6)"),
                                Not(HasSubstr(R"("in_reply_to":5)"))));
  EXPECT_EQ(node.take_log(), "");
}

TEST_F(JournaledNode, AnswersWhatStillWaitsWhenItsInputEnds) {
  DrivenNode node = start();
  node.init();
  broadcast(node, 5);
  broadcast(node, 6);
  node.process().end(node.node().now());
  EXPECT_THAT(node.process().output(),
              AllOf(HasSubstr(R"("in_reply_to":5)"), HasSubstr(R"("in_reply_to":6)")));
  EXPECT_EQ(disk.held.size(), 2U);
}

TEST_F(JournaledNode, AJournalThatCannotBeOpenedIsTheAnswerToInit) {
  refusal = "n1.journal is in use by process 7";
  DrivenNode node = start();
  EXPECT_THAT(node.init(), AllOf(HasSubstr(R"("type":"error")"), HasSubstr(refusal)));
}

TEST_F(JournaledNode, AtItsLimitItRefusesAndForgetsNothing) {
  DrivenNode node = start({.values = 2});
  node.init(R"(["n1"])");
  for (const int value : {5, 6}) {
    broadcast(node, value);
    disk.sync();
    wake(node);
  }
  EXPECT_THAT(broadcast(node, 7), AllOf(HasSubstr(R"("code":11)"),
                                        HasSubstr("the log has reached its limit: 2 values")));
  EXPECT_THAT(node.take_log(), HasSubstr("broadcasts are refused, and the stored values are kept"));
  EXPECT_THAT(node.give("c1", R"("type":"read","msg_id":1)"), HasSubstr(R"("messages":[5,6])"));
}

TEST_F(JournaledNode, ItsLimitCountsWhatWaitsForTheDisk) {
  for (const LogLimit limit : {LogLimit{.values = 2}, LogLimit{.bytes = 3}}) {
    disk = {};
    DrivenNode node = start(limit);
    node.init(R"(["n1"])");
    EXPECT_EQ(broadcast(node, 5), "");
    EXPECT_EQ(broadcast(node, 6), "");
    EXPECT_THAT(broadcast(node, 7), AllOf(HasSubstr(R"("code":11)"), HasSubstr(": 2 values")));
    disk.sync("the disk is full");
    wake(node);
    node.wait(1s);
    EXPECT_EQ(broadcast(node, 8), "") << "what was not written takes no room";
    EXPECT_THAT(node.take_log(), HasSubstr("the stored values are kept"));
    EXPECT_EQ(broadcast(node, 9), "");
    broadcast(node, 10);
    EXPECT_THAT(node.take_log(), HasSubstr("the stored values are kept")) << "and is said again";
  }
}

}  // namespace
}  // namespace bruit::maelstrom::journal_test
