// How long nodes take to answer, when that is held back, and what else the messages of a run show.
#include "bruit/workbench/warnings/conduct_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace bruit::workbench::conduct_log_test {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TestOptions two_nodes(Duration latency = {}) {
  TestOptions options;
  options.load.nodes = {"n0", "n1"};
  options.load.concurrency = 2;
  options.environment.latency = latency;
  return options;
}

// Operations one after the other, as an engine would tell of them.
class Told {
 public:
  explicit Told(const TestOptions& options) : options_(options), log(options) {}

  // Process 0 asks n0, and gets its answer so long after the node got the request; the request
  // itself is held up by the network for as long as it likes.
  void operation(std::string f, Duration took, OpType outcome = OpType::ok) {
    ask(f);
    now_ += took;
    log.on_sent({.source = node,
                 .destination = client,
                 .sent_at = now_,
                 .deadline = now_,
                 .payload = JsonBody{}});
    op(f, outcome);
  }
  // The same, and the test freezes the node as long.
  void frozen_operation(const std::string& f, Duration took) {
    log.on_fault(Pause{0}, now_);
    operation(f, took);
    log.on_fault(Resume{0}, now_);
    now_ += milliseconds(1);
  }
  // The node got the request. While the client waits this happens.
  void unanswered_operation(const std::string& f, std::optional<Lapse> lapse = {},
                            std::optional<Fault> fault = {}) {
    ask(f);
    now_ += std::chrono::seconds(1);
    if (lapse) log.on_lapse(0, *lapse, "in_reply_to is \"1\"", now_);
    if (fault) log.on_fault(*fault, now_);
    now_ += std::chrono::seconds(4);
    op(f, OpType::info, Edn::keyword("net-timeout"));
  }
  // The client waits in vain, since the request is still on its way.
  void lost_operation(const std::string& f) {
    op(f, OpType::invoke);
    now_ += std::chrono::seconds(5);
    op(f, OpType::info, Edn::keyword("net-timeout"));
  }
  void faults_over() { log.on_faults_over(now_); }
  std::vector<std::string> findings() const {
    std::vector<std::string> texts;
    for (const Finding& finding : log.findings().sorted()) {
      texts.push_back(describe(finding, options_.load.nodes));
    }
    return texts;
  }

 private:
  static constexpr Endpoint client = Endpoint::client(4);
  static constexpr Endpoint node = Endpoint::node(0);

  void ask(const std::string& f) {
    op(f, OpType::invoke);
    const Packet request{.source = client,
                         .destination = node,
                         .sent_at = now_,
                         .deadline = now_,
                         .payload = JsonBody{}};
    log.on_sent(request);
    now_ += milliseconds(500);
    log.on_received(request, now_);
  }
  void op(const std::string& f, OpType type, const Edn& error = {}) {
    log.on_operation({.index = 0,
                      .time = now_ - Time{},
                      .type = type,
                      .process = {0},
                      .f = f,
                      .value = Nil{},
                      .error = error,
                      .final = false},
                     now_);
  }
  TestOptions options_;
  Time now_{};

 public:
  ConductLog log;
};

TEST(AnswerTimes, AreThoseOfTheNodeAndNotOfTheNetwork) {
  Told told(two_nodes());
  EXPECT_EQ(told.log.answer_times(), Edn());
  for (int i = 1; i <= 100; ++i) told.operation("read", milliseconds(i));
  told.operation("broadcast", std::chrono::microseconds(7));
  EXPECT_EQ(to_string(told.log.answer_times()),
            "{:broadcast {0.5 0.007, 0.95 0.007, 0.99 0.007, 1 0.007}, "
            ":read {0.5 51.0, 0.95 96.0, 0.99 100.0, 1 100.0}}");
  EXPECT_THAT(told.findings(), IsEmpty());
}

TEST(AnswerTimes, LeaveOutWhatWasNotAnswered) {
  Told told(two_nodes());
  told.operation("read", milliseconds(9000), OpType::fail);
  EXPECT_EQ(told.log.answer_times(), Edn());
}

TEST(HeldBack, IsANodeThatOftenTakesAsLongAsAnotherNodeIsAway) {
  Told told(two_nodes(milliseconds(200)));
  for (int i = 0; i < 57; ++i) told.operation("broadcast", milliseconds(199));
  told.operation("broadcast", milliseconds(200));
  told.operation("broadcast", milliseconds(250));
  EXPECT_THAT(told.findings(), IsEmpty()) << "two may be the machine";
  told.operation("broadcast", milliseconds(300));
  EXPECT_THAT(
      told.findings(),
      ElementsAre("n0 delayed 3 acknowledgements: of 60 replies to `broadcast`, the median "
                  "took 199.0 ms and the slowest 300.0 ms from the request; expected less than "
                  "200 ms"));
  told.operation("broadcast", milliseconds(1));
  EXPECT_THAT(told.findings(), IsEmpty()) << "less than one in twenty";
}

TEST(HeldBack, IsToldOfReadsToo) {
  Told told(two_nodes());
  for (int i = 0; i < 3; ++i) told.operation("read", ConductLog::held_back_floor);
  ASSERT_EQ(told.findings().size(), 1U);
  EXPECT_THAT(told.findings()[0], HasSubstr("n0 delayed 3 reads: of 3 replies to `read`"));
}

TEST(HeldBack, IsNoReproachToWhoWasFrozenMeanwhile) {
  Told told(two_nodes());
  for (int i = 0; i < 5; ++i) {
    told.frozen_operation("read", std::chrono::seconds(1));
    told.operation("read", milliseconds(1));
  }
  EXPECT_THAT(told.findings(), IsEmpty());
  for (int i = 0; i < 5; ++i) told.operation("read", std::chrono::seconds(1));
  EXPECT_THAT(told.findings(), ElementsAre(HasSubstr("n0 delayed 5 reads")));
}

TEST(HeldBack, IsNoReproachWhereANodeMayHaveToAskOthers) {
  TestOptions options = two_nodes();
  options.load.workload = Workload::echo;
  Told told(options);
  for (int i = 0; i < 30; ++i) told.operation("read", milliseconds(900));
  EXPECT_THAT(told.findings(), IsEmpty());
}

TEST(ConductLog, CountsTheLatestRequestsThatGotNoAnswer) {
  Told told(two_nodes());
  EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
  told.unanswered_operation("read");
  told.unanswered_operation("read");
  EXPECT_THAT(told.log.unanswered(), ElementsAre(2U, 0U));
  told.operation("read", {});
  EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
}

TEST(ConductLog, WhoGivesWrongOrLateAnswersIsNotSilent) {
  for (const Lapse wrong : {Lapse::stray, Lapse::late}) {
    Told told(two_nodes());
    told.unanswered_operation("read", wrong);
    EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
    told.unanswered_operation("read");
    EXPECT_THAT(told.log.unanswered(), ElementsAre(1U, 0U));
  }
}

TEST(ConductLog, WhatNeverReachedANodeIsNotLeftWithoutAnAnswer) {
  Told told(two_nodes());
  told.lost_operation("read");
  EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
  told.unanswered_operation("read");
  told.lost_operation("read");
  EXPECT_THAT(told.log.unanswered(), ElementsAre(1U, 0U));
}

TEST(ConductLog, ANodeOwesNoAnswersToWhatAFormerLifeWasAsked) {
  Told told(two_nodes());
  told.unanswered_operation("read");
  told.unanswered_operation("read", std::nullopt, Kill{0});
  EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
}

// It may have had to ask another first.
TEST(ConductLog, ANodeOwesNoAnswersWhileTheTestKeepsItFromOthers) {
  const std::vector<std::pair<Fault, Fault>> faults{
      {StartPartition{}, StopPartition{}}, {Kill{1}, Restart{1}}, {Pause{1}, Resume{1}}};
  for (const auto& [fault, end] : faults) {
    Told told(two_nodes());
    told.unanswered_operation("read", std::nullopt, fault);
    told.unanswered_operation("read", std::nullopt, end);
    told.unanswered_operation("read");
    EXPECT_THAT(told.log.unanswered(), ElementsAre(0U, 0U));
    told.unanswered_operation("read");
    EXPECT_THAT(told.log.unanswered(), ElementsAre(1U, 0U)) << "long after they met again";
  }
}

// A hunt gives nodes three seconds.
TEST(ConductLog, ANodeOwesTheLastReadsAnAnswerHoweverShortTheRecoveryWas) {
  Told told(two_nodes());
  told.unanswered_operation("read", std::nullopt, StartPartition{});
  told.faults_over();
  told.unanswered_operation("read");
  EXPECT_THAT(told.log.unanswered(), ElementsAre(1U, 0U));
}

TEST(ConductLog, WhoSendsWithoutEndIsSilentForThat) {
  Told told(two_nodes());
  told.operation("read", {});
  const Packet greeting{.source = Endpoint::node(0),
                        .destination = Endpoint::node(1),
                        .sent_at = {},
                        .deadline = {},
                        .payload = JsonBody{}};
  told.log.on_received(greeting, {});
  for (int i = 0; i < 50; ++i) {
    told.log.on_sent({.source = Endpoint::node(1),
                      .destination = Endpoint::node(0),
                      .sent_at = {},
                      .deadline = {},
                      .payload = JsonBody{}});
  }
  told.log.on_lapse(1, Lapse::silent, "it waits for something", Time{} + milliseconds(2));
  EXPECT_THAT(told.findings(),
              ElementsAre(HasSubstr("it is busy sending 50 messages per operation"),
                          HasSubstr("n1 sent 50 messages to other nodes")));
}

TEST(ConductLog, CountsBadAnswersAndKeepsTheFirstWithItsTime) {
  Told told(two_nodes());
  told.operation("read", {});  // time zero of the history
  told.log.on_lapse(1, Lapse::stray, "what it was", Time{} + milliseconds(1234));
  told.log.on_lapse(1, Lapse::stray, "another", Time{} + milliseconds(2000));
  told.log.on_lapse(1, Lapse::malformed, "worse", Time{} + milliseconds(3000));
  told.log.on_lapse(0, Lapse::late, "slow", Time{} + milliseconds(4000));
  told.log.on_left_behind(std::nullopt, "process 12, `sleep`");
  EXPECT_THAT(
      told.findings(),
      ElementsAre("n1 sent 1 response in violation of the protocol; the first: at 3.000 s, worse",
                  "n1 sent clients 2 messages without a matching request; the first: at "
                  "1.234 s, what it was",
                  "n0 sent 1 response after the client had timed out; the first: at 4.000 s, slow",
                  "a node left 1 process behind; the first: process 12, "
                  "`sleep`"));
}

TEST(ConductLog, NotesOnlyMessagesToPeersThatMayNotExistYet) {
  TestOptions options;
  options.load.nodes = {"n0", "n1", "n2"};
  ConductLog log(options);
  const auto node = Endpoint::node;
  const auto pass = [&](Endpoint source, Endpoint destination) {
    const Packet packet{.source = source,
                        .destination = destination,
                        .sent_at = {},
                        .deadline = {},
                        .payload = json_body({{"type", "hello"}})};
    log.on_sent(packet);
    log.on_received(packet, {});
    std::uint64_t count = 0;
    for (const Finding& finding : log.findings().sorted()) count += finding.count;
    return count;
  };
  pass(Endpoint::client(cluster_of(options.load).init_client(0)), node(0));
  EXPECT_EQ(pass(node(0), node(0)), 0U);
  EXPECT_EQ(pass(node(0), node(1)), 1U);
  EXPECT_EQ(pass(node(1), node(0)), 1U) << "a reply is safe";
  EXPECT_EQ(pass(node(1), node(2)), 2U) << "passing the message on is not";
  pass(Endpoint::client(cluster_of(options.load).topology_client(0)), node(0));
  EXPECT_EQ(pass(node(0), node(2)), 2U);
  pass(node(0), node(1));
  EXPECT_EQ(pass(node(1), node(2)), 2U) << "n0 had its topology, so all nodes exist";
}

}  // namespace
}  // namespace bruit::workbench::conduct_log_test
