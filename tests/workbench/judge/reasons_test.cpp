// What a verdict says for the usual mistakes, word for word.
#include "bruit/checkers/reasons.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/table.h"
#include "bruit/workbench/workloads/workloads.h"
#include "checkers/history_builder.h"

namespace bruit::workbench::reasons_test {
namespace {

using std::chrono::milliseconds;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

// Process 0 talks to n0, process 1 to n1.
const Speakers speakers({.nodes = 2, .concurrency = 2}, {"n0", "n1"});

Sentences reasons(Workload workload, const HistoryBuilder& builder,
                  const Speakers& who = speakers) {
  const History& history = builder.history();
  return reasons_of(workload, check_history(workload, history), history, who);
}

// n0 was given 0, n1 was given 1, and each lists what is said.
HistoryBuilder two_nodes(const std::vector<int>& n0, const std::vector<int>& n1) {
  HistoryBuilder builder;
  builder.at(milliseconds(100)).broadcast(OpType::invoke, 0, 0).broadcast(OpType::ok, 0, 0);
  builder.at(milliseconds(200)).broadcast(OpType::invoke, 1, 1).broadcast(OpType::ok, 1, 1);
  builder.at(milliseconds(300)).invoke_read(0).read(0, n0);
  builder.at(milliseconds(400)).invoke_read(1).read(1, n1);
  return builder;
}

TEST(Reasons, AValidHistoryNeedsNone) {
  EXPECT_THAT(reasons(Workload::broadcast, two_nodes({0, 1}, {1, 0})), IsEmpty());
}

TEST(Reasons, ALostValueIsNamedWithItsStory) {
  EXPECT_THAT(
      reasons(Workload::broadcast, two_nodes({0, 1}, {1})),
      ElementsAre(
          "1 of 2 values was lost: 0.",
          "Value 0: n0 acknowledged it at 0.100 s, but the last read, by n1 at 0.400 s, did not "
          "return it.",
          "Values are missing from the final read of n1 (1); the other final reads are complete."));
}

TEST(Reasons, WhoWasAskedBeforeAndAnsweredLaterMayHaveALostValue) {
  HistoryBuilder builder;
  builder.at(milliseconds(100)).broadcast(OpType::invoke, 0, 0).broadcast(OpType::ok, 0, 0);
  builder.at(milliseconds(300)).invoke_read(0);
  builder.at(milliseconds(301)).invoke_read(1).read(1, {});
  builder.at(milliseconds(302)).read(0, {0});
  EXPECT_THAT(reasons(Workload::broadcast, builder),
              Contains("Value 0: n0 acknowledged it at 0.100 s, but the last read, by n1 at 0.301 "
                       "s, did not return it."));
}

TEST(Reasons, ValuesThatDiedAreToldApart) {
  const HistoryBuilder builder = two_nodes({}, {});
  const History& history = builder.history();
  CheckResult result = check_history(Workload::broadcast, history);
  const auto told = [&] { return reasons_of(Workload::broadcast, result, history, speakers); };
  result.set_full->died = {result.set_full->lost.front()};
  EXPECT_THAT(told(),
              AllOf(Contains("1 of them disappeared in a crash of the only node that held it."),
                    Contains(StartsWith("Value 1: ")), Not(Contains(StartsWith("Value 0: ")))));
  result.set_full->died = result.set_full->lost;
  EXPECT_THAT(told(),
              Contains("All of them disappeared in a crash of the only node that held them."));
}

TEST(Reasons, NodesThatTellNobodyAreRecognised) {
  EXPECT_THAT(reasons(Workload::broadcast, two_nodes({0}, {1})),
              Contains("Each node returns only the values of its own clients. Forward each value "
                       "to the other nodes, and retransmit it until they acknowledge it."));
}

TEST(Reasons, ASingleLostValueDoesNotShowThatNodesTellNobody) {
  HistoryBuilder builder;
  builder.at(milliseconds(100)).broadcast(OpType::invoke, 0, 0).broadcast(OpType::ok, 0, 0);
  builder.at(milliseconds(300)).invoke_read(0).read(0, {0});
  builder.at(milliseconds(400)).invoke_read(1).read(1, {});
  EXPECT_THAT(reasons(Workload::broadcast, builder), Contains(StartsWith("Values are missing")));
}

TEST(Reasons, NodesThatListNothingAreRecognised) {
  EXPECT_THAT(reasons(Workload::broadcast, two_nodes({}, {})),
              Contains("The final reads are empty."));
}

TEST(Reasons, StringsInThePlaceOfNumbersAreRecognised) {
  HistoryBuilder builder;
  builder.broadcast(OpType::invoke, 0, 7).broadcast(OpType::ok, 0, 7).invoke_read(0);
  History history = builder.history();
  const ElementId text = history.elements.intern("\"7\"");
  Op read;
  read.index = 3;
  read.type = OpType::ok;
  read.f = "read";
  read.value = ElementList{text};
  history.ops.push_back(std::move(read));
  EXPECT_THAT(
      reasons_of(Workload::broadcast, check_history(Workload::broadcast, history), history,
                 speakers),
      Contains("The reads return \"7\" instead. \"7\" is a string; the number 7 was sent."));
}

// The last read of n2 was long ago, or there is none: nothing is said of it.
TEST(Reasons, OnlyReadsOfTheEndAreHeldAgainstEachOther) {
  const Speakers three({.nodes = 3, .concurrency = 3}, {"n0", "n1", "n2"});
  HistoryBuilder builder;
  builder.invoke_read(2).read(2, {});
  builder.broadcast(OpType::invoke, 0, 0).broadcast(OpType::ok, 0, 0);
  builder.broadcast(OpType::invoke, 0, 1).broadcast(OpType::ok, 0, 1);
  builder.invoke_read(0).read(0, {0, 1}).invoke_read(1).read(1, {1});
  builder.invoke_read(2).append(OpType::fail, {2}, "read", Nil{});
  EXPECT_THAT(
      reasons(Workload::broadcast, builder, three),
      Contains(
          "Values are missing from the final read of n1 (1); the other final reads are complete."));
}

TEST(Reasons, WhatOnceWasListedElsewhereWasPassedOn) {
  HistoryBuilder builder;
  builder.broadcast(OpType::invoke, 0, 0).broadcast(OpType::ok, 0, 0);
  builder.invoke_read(1).read(1, {0}).invoke_read(0).read(0, {0}).invoke_read(1).read(1, {});
  EXPECT_THAT(
      reasons(Workload::broadcast, builder),
      Contains(
          "Values are missing from the final read of n1 (1); the other final reads are complete."));
}

HistoryBuilder ids(std::initializer_list<std::pair<std::int64_t, int>> given) {
  HistoryBuilder builder;
  for (const auto& [process, id] : given) {
    builder.at(milliseconds(id * 100));
    builder.append(OpType::invoke, {process}, "generate", Nil{});
    builder.append(OpType::ok, {process}, "generate", Edn(id));
  }
  return builder;
}

TEST(Reasons, AnIdThatSeveralGaveIsNamedWithAllWhoGaveIt) {
  EXPECT_THAT(reasons(Workload::unique_ids, ids({{0, 1}, {1, 1}, {0, 2}})),
              ElementsAre("1 ID was returned more than once in 3 replies.",
                          "ID 1 was returned 2 times: by n0 at 0.100 s and n1 at 0.100 s.",
                          "The nodes generate the same sequence. Include something unique to the "
                          "node in each ID, such as its name."));
  EXPECT_THAT(reasons(Workload::unique_ids, ids({{1, 1}, {1, 1}})),
              Contains("n1 returned it each time, so that node repeats its own IDs."));
}

TEST(Reasons, AFewIdsThatRepeatTellHowTheyAreMade) {
  // One of many, but the first of each node.
  EXPECT_THAT(reasons(Workload::unique_ids, ids({{0, 1}, {1, 1}, {0, 2}, {0, 3}, {0, 4}, {0, 5}})),
              Contains(HasSubstr("The nodes generate the same sequence")));
  HistoryBuilder drawn = ids({{0, 1}, {0, 2}, {0, 3}, {0, 4}, {0, 5}});
  drawn.at(milliseconds(900)).append(OpType::ok, {1}, "generate", Edn(3));
  EXPECT_THAT(reasons(Workload::unique_ids, drawn), Contains(HasSubstr("more random bits")));
  HistoryBuilder clock = ids({{0, 1}, {0, 2}, {0, 3}, {0, 4}, {0, 5}});
  clock.at(milliseconds(310)).append(OpType::ok, {1}, "generate", Edn(3));
  EXPECT_THAT(reasons(Workload::unique_ids, clock), Contains(HasSubstr("IDs are timestamps")));
}

TEST(Reasons, AProcessThatWentOnAsAnotherIsNoOtherNode) {
  HistoryBuilder builder = ids({{0, 1}});
  builder.append(OpType::invoke, {0}, "generate", Nil{});
  builder.append(OpType::info, {0}, "generate", Nil{});
  builder.append(OpType::invoke, {2}, "generate", Nil{});
  builder.append(OpType::ok, {2}, "generate", Edn(1));
  EXPECT_THAT(reasons(Workload::unique_ids, builder, Speakers()),
              Not(Contains(HasSubstr("The nodes generate the same sequence"))));
}

TEST(Reasons, ACounterIsToldWithWhatWasExpected) {
  HistoryBuilder builder;
  for (const std::int64_t process : {0, 1}) {
    builder.append(OpType::invoke, {process}, "add", Edn(3 + process));
    builder.append(OpType::ok, {process}, "add", Edn(3 + process));
  }
  for (const std::int64_t process : {0, 1}) {
    builder.append(OpType::invoke, {process}, "read", Nil{}, true);
    builder.append(OpType::ok, {process}, "read", Edn(3 + process), true);
  }
  EXPECT_THAT(
      reasons(Workload::g_counter, builder),
      ElementsAre(
          "2 of 2 final reads are wrong: the sum of all additions is 7, but n0 read 3 and n1 "
          "read 4.",
          "Each node returned only its own clients' additions. Replicate the additions and include "
          "them in reads."));
}

// What one addition comes to at two nodes, at the end of a test.
Sentences of_last_reads(std::int64_t added, std::int64_t n0, std::int64_t n1,
                        OpType outcome = OpType::ok) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "add", Edn(added)).append(outcome, {0}, "add", Edn(added));
  for (const std::int64_t process : {0, 1}) {
    builder.append(OpType::invoke, {process}, "read", Nil{}, true);
    builder.append(OpType::ok, {process}, "read", Edn(process == 0 ? n0 : n1), true);
  }
  return reasons(Workload::pn_counter, builder);
}

TEST(Reasons, ACounterThatIsRightAtOneNodeIsNotWrongBeforeItIsPassedOn) {
  const char* disagree =
      "The nodes disagree about the sum. Check that every addition reaches every node exactly "
      "once.";
  EXPECT_THAT(
      of_last_reads(3, 3, 0),
      ElementsAre("1 of 2 final reads is wrong: the sum of all additions is 3, but n1 read 0.",
                  disagree));
  // Nor does a node that heard nothing leave out what is negative.
  EXPECT_THAT(of_last_reads(-3, -3, 0), Contains(disagree));
  EXPECT_THAT(of_last_reads(3, 6, 6), Contains("All final reads agree, so additions were lost or "
                                               "counted twice before they were replicated."));
}

TEST(Reasons, ACounterOfWhichOneNodeDidNotAnswerMayBeRightThere) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "add", Edn(3)).append(OpType::ok, {0}, "add", Edn(3));
  builder.append(OpType::invoke, {1}, "read", Nil{}, true);
  builder.append(OpType::ok, {1}, "read", Edn(0), true);
  EXPECT_THAT(
      reasons(Workload::g_counter, builder),
      ElementsAre("The final read is wrong: the sum of all additions is 3, but n1 read 0."));
}

TEST(Reasons, OfAnAdditionThatMayHaveHappenedOneOrTheOtherSumIsRight) {
  EXPECT_THAT(
      of_last_reads(3, 3, 6, OpType::info),
      Contains("1 of 2 final reads is wrong: the sum of all additions is 0 or 3, but n1 read 6."));
}

// What `bruit check` sees of a history: in files additions are elements.
History read_back(const History& history) {
  std::stringstream text;
  write_history_edn(text, history);
  return read_history_edn(text, "history.edn");
}

TEST(Reasons, ACounterIsToldAlikeFromAFile) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "add", Edn(5)).append(OpType::ok, {0}, "add", Edn(5));
  builder.append(OpType::invoke, {0}, "read", Nil{}, true);
  builder.append(OpType::ok, {0}, "read", Edn(3), true);
  const auto expected =
      ElementsAre("The final read is wrong: the sum of all additions is 5, but n0 read 3.",
                  "First wrong read: n0 read 3 at 0.000 s, when the sum of the additions was 5. "
                  "Since its last correct read, it had acknowledged 5 at 0.000 s.",
                  "Check that the node applies each acknowledged addition exactly once.");
  EXPECT_THAT(reasons(Workload::g_counter, builder), expected);
  const History file = read_back(builder.history());
  EXPECT_THAT(
      reasons_of(Workload::g_counter, check_history(Workload::g_counter, file), file, speakers),
      expected);
}

TEST(Reasons, AKeyWhoseSearchGaveUpIsNotCalledWrong) {
  HistoryBuilder builder;
  // Neither search can try all orders of these writes, and the read fits none of them.
  for (const OpType type : {OpType::invoke, OpType::ok}) {
    for (std::int64_t process = 0; process < 300; ++process) {
      builder.append(type, {process}, "write", parse_edn("[0 " + std::to_string(process) + "]"));
    }
  }
  builder.append(OpType::invoke, {0}, "read", parse_edn("[0 nil]"));
  builder.append(OpType::ok, {0}, "read", parse_edn("[0 -1]"));
  EXPECT_THAT(reasons(Workload::lin_kv, builder),
              ElementsAre("It is unknown whether the key is linearizable. The search reached its "
                          "limit: more than 256 operations are open at once."));
}

TEST(Reasons, AnEchoIsShownBesideWhatWasSent) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "echo", Edn("hello"));
  builder.append(OpType::ok, {0}, "echo", parse_edn("{:type \"echo_ok\", :echo \"bye\"}"));
  EXPECT_THAT(
      reasons(Workload::echo, builder),
      ElementsAre(
          "1 of 1 message did not return as it was sent.",
          "First example: n0 was sent \"hello\" at 0.000 s and the client received \"bye\"."));
}

TEST(Reasons, AnEchoThatNeverCameIsToldToo) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "echo", Edn("hello"));
  EXPECT_THAT(reasons(Workload::echo, builder),
              ElementsAre("1 of 1 message did not return as it was sent."));
}

TEST(Reasons, WithoutAClusterProcessesAreNamed) {
  EXPECT_THAT(reasons(Workload::broadcast, two_nodes({0, 1}, {1}), Speakers()),
              Contains(HasSubstr("the last read, by process 1 at 0.400 s (index 6), ")));
}

TEST(Reasons, AKindOfOperationThatNeverSucceedsIsShownWithItsFirstAnswer) {
  HistoryBuilder builder;
  builder.invoke_read(1).append(OpType::fail, {1}, "read", Nil{});
  EXPECT_THAT(reasons_of(check_stats(builder.history()), builder.history(), speakers),
              ElementsAre("No `read` succeeded in 1 attempt. First example: n1 was sent the "
                          "request, and the client "
                          "received a failure."));
  History history = builder.history();
  history.ops.back().error = Edn::keyword("net-timeout");
  EXPECT_THAT(reasons_of(check_stats(history), history, speakers),
              ElementsAre("No `read` succeeded in 1 attempt. First example: n1 was sent the "
                          "request, and the client received no reply."));
  history.ops.back().error =
      EdnVector{{Edn::keyword("temporarily-unavailable"), Edn(std::string())}};
  EXPECT_THAT(reasons_of(check_stats(history), history, speakers),
              ElementsAre("No `read` succeeded in 1 attempt. First example: n1 was sent the "
                          "request, and the client "
                          "received the error temporarily-unavailable."));
}

// Two clients may have asked the same node.
TEST(Reasons, OnlyNodesAreToldToTellEachOtherWhatWasWritten) {
  const auto pair = [](int value) { return Edn(EdnVector{{0, value}}); };
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "write", pair(1)).append(OpType::ok, {0}, "write", pair(1));
  builder.append(OpType::invoke, {1}, "read", pair(2)).append(OpType::ok, {1}, "read", pair(2));
  EXPECT_THAT(reasons(Workload::lin_kv, builder),
              Contains(HasSubstr("Check that writes are replicated")));
  EXPECT_THAT(reasons(Workload::lin_kv, builder, Speakers()),
              Not(Contains(HasSubstr("Check that writes are replicated"))));
}

TEST(Reasons, AWriteThatIsLostAfterACrashPointsToTheDisk) {
  const auto pair = [](int value) { return Edn(EdnVector{{0, value}}); };
  for (const std::string fault : {"power-cut n0", "kill n0", "pause n0"}) {
    HistoryBuilder builder;
    for (const int value : {1, 2}) {
      builder.append(OpType::invoke, {0}, "write", pair(value));
      builder.append(OpType::ok, {0}, "write", pair(value));
    }
    builder.append(OpType::info, Process::nemesis(), "fault", Edn(fault));
    builder.append(OpType::invoke, {0}, "read", pair(1)).append(OpType::ok, {0}, "read", pair(1));
    EXPECT_THAT(reasons(Workload::lin_kv, builder),
                Contains(HasSubstr(fault == "pause n0" ? ". Check that each operation"
                                                       : "Check that a write is synced")));
  }
}

// That there is no key yet is no reason why all others failed.
TEST(Reasons, AnErrorThatRightNodesGiveTooIsNoExample) {
  HistoryBuilder builder;
  builder.invoke_read(1).append(OpType::fail, {1}, "read", Nil{});
  builder.invoke_read(1).append(OpType::info, {1}, "read", Nil{});
  History history = builder.history();
  history.ops[1].error = EdnVector{{Edn::keyword("key-does-not-exist"), "none"}};
  history.ops[3].error = EdnVector{{Edn::keyword("malformed-reply"), "no value"}};
  EXPECT_THAT(reasons_of(check_stats(history), history, speakers),
              ElementsAre("No `read` succeeded in 2 attempts. Example: n1 was sent the request, "
                          "and the client received a reply that violates the protocol: no value."));
}

TEST(Reasons, MostlyErrorsOfRightNodesMayBeChanceThoughOneGotNoAnswer) {
  HistoryBuilder builder;
  for (int i = 0; i < 3; ++i) builder.invoke_read(1).append(OpType::fail, {1}, "read", Nil{});
  History history = builder.history();
  for (const std::size_t place : {1U, 3U}) {
    history.ops[place].error = EdnVector{{Edn::keyword("precondition-failed"), "not 1"}};
  }
  history.ops[5].error = Edn::keyword("net-timeout");
  EXPECT_THAT(reasons_of(check_stats(history), history, speakers),
              ElementsAre("No `read` succeeded in 3 attempts. Example: n1 was sent the request, "
                          "and the client received no reply. So few attempts can all fail on a "
                          "correct node; use a longer test or more operations."));
}

// Single precision takes 9 of 10 for less than 0.9.
TEST(Reasons, SayWhyExactlyWhatWasAskedIsNotEnough) {
  const AvailabilityGoal goal = AvailabilityFraction{0.9};
  const auto told = [&](std::uint64_t ok) {
    return reasons_of(check_availability(10, ok, goal), goal);
  };
  EXPECT_THAT(told(10), IsEmpty());
  EXPECT_THAT(told(9), ElementsAre(HasSubstr("90 % of the operations succeeded, exactly")));
  EXPECT_THAT(
      told(8),
      ElementsAre(HasSubstr("80 % of the operations succeeded; --availability requires 90 %")));
}

}  // namespace
}  // namespace bruit::workbench::reasons_test
