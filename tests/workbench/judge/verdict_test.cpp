// The verdict's line, and its way through the results.
#include "bruit/workbench/record/verdict.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/workbench/judge/judge.h"
#include "checkers/history_builder.h"

namespace bruit::workbench::verdict_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct Circumstances {
  Policy policy{};
  std::optional<EarlyEnd> early_end{};
  std::vector<Finding> conduct{};
  bool has_faults = false;
};

Verdict judge(Workload workload, const History& history, const Circumstances& given = {}) {
  TestOptions options;
  options.load.workload = workload;
  const CheckerResults checked = check_workload(workload, history, {}, NoAvailabilityGoal{});
  return judge({.options = options,
                .history = history,
                .checked = checked,
                .early_end = given.early_end,
                .conduct = given.conduct,
                .has_faults = given.has_faults},
               given.policy);
}

History history_of(const std::string& text) {
  std::istringstream in(text);
  return read_history_edn(in, "history");
}

// One operation of process 0, which ends with `type`.
std::string call(const char* f, const char* argument, const char* result, const char* type = "ok") {
  return fmt::format(
      "{{:process 0 :type :invoke :f :{0} :value {1}}}\n{{:process 0 :type :{3} :f :{0} :value "
      "{2}}}\n",
      f, argument, result, type);
}

TEST(Verdict, SaysInOneLineWhatThereIsToHeed) {
  const Verdict::Finding warning{.kind = "a", .severity = Severity::warning, .text = {"a"}};
  EXPECT_EQ(Verdict().line(), "valid");
  EXPECT_EQ((Verdict{{{.kind = "b", .severity = Severity::violation}, warning, warning}}.line()),
            "INVALID, 2 warnings");
  EXPECT_EQ((Verdict{.missed = {"too slow"}}.line()), "valid, but not within the limits");
}

TEST(Verdict, KeepsAViolationThatNoLaterOperationCouldUndoHoweverTheRunEnded) {
  const std::string open_read = "{:process 1 :type :invoke :f :read :value [0 nil]}";
  const std::vector<std::tuple<Workload, std::string, std::string>> cases{
      {Workload::unique_ids, call("generate", "nil", "7") + call("generate", "nil", "7"),
       "duplicate-id"},
      {Workload::echo, call("echo", "1", "{:echo 2}"), "wrong-echo"},
      {Workload::lin_kv,
       call("write", "[0 1]", "[0 1]") + call("read", "[0 nil]", "[0 2]") + open_read,
       "not-linearizable"},
      {Workload::txn_list_append,
       call("txn", "[[:append 0 1]]", "[[:append 0 1]]", "fail") +
           call("txn", "[[:r 0 nil]]", "[[:r 0 [1]]]"),
       "G1a"},
      {Workload::kafka,
       call("send", "[[:send 0 1]]", "[[:send 0 [5 1]]]") +
           call("send", "[[:send 0 2]]", "[[:send 0 [5 2]]]"),
       "inconsistent-offsets"}};
  using Kind = EarlyEnd::Kind;
  for (const auto& [workload, history, kind] : cases) {
    for (const Kind ending : {Kind::interrupt, Kind::abandoned, Kind::failure}) {
      const Verdict verdict =
          judge(workload, history_of(history), {.early_end = EarlyEnd{ending, "it ended"}});
      EXPECT_EQ(verdict.validity(), Validity::invalid) << kind;
      EXPECT_EQ(verdict.findings.front().kind, kind);
      EXPECT_FALSE(verdict.findings.front().operations.empty()) << kind;
      EXPECT_EQ(verdict.find("unseen"), nullptr);
      EXPECT_THAT(verdict.early_end()->text.front(), HasSubstr("it ended"));
    }
  }
}

TEST(Verdict, OfAnInterruptedRunIsUnknownIfLaterOperationsCouldHaveRepairedIt) {
  const std::vector<std::pair<Workload, std::string>> cases{
      {Workload::broadcast, call("broadcast", "1", "1") + call("read", "nil", "[]")},
      {Workload::echo,
       call("echo", "1", "{:echo 1}") + "{:process 0 :type :invoke :f :echo :value 2}"},
      {Workload::kafka, call("send", "[[:send 0 1]]", "[[:send 0 [0 1]]]") +
                            call("send", "[[:send 0 2]]", "[[:send 0 [1 2]]]") +
                            call("poll", "[[:poll]]", "[[:poll {0 [[0 1]]}]]")}};
  for (const auto& [workload, text] : cases) {
    EXPECT_EQ(judge(workload, history_of(text)).validity(), Validity::invalid) << text;
    const EarlyEnd interrupt{EarlyEnd::Kind::interrupt, "Ctrl-C"};
    EXPECT_EQ(judge(workload, history_of(text), {.early_end = interrupt}).validity(),
              Validity::unknown)
        << text;
  }
}

TEST(Verdict, FailsOnlyOnTheWarningsThatThePolicyNames) {
  const History history =
      history_of(call("write", "[0 1]", "[0 1]") + call("read", "[0 nil]", "[0 nil]"));
  const std::vector<Finding> conduct{{Conduct::borrowed_name, 0, 1, "c1"},
                                     {Conduct::empty_read, 0, 1, "null for key 0"}};
  const auto with = [&](const Policy& policy) {
    return judge(Workload::lin_kv, history, {.policy = policy, .conduct = conduct});
  };
  EXPECT_EQ(with({}).line(), "valid, 2 warnings");
  EXPECT_THAT(with({.is_strict = true}).violation_kinds(),
              ElementsAre("borrowed-name", "empty-read"));
  const Verdict verdict = with({.fails_on = {"empty-read"}});
  EXPECT_THAT(verdict.violation_kinds(), ElementsAre("empty-read"));
  const auto has_text = [](const char* text) {
    return testing::Field(&NamedOperation::text, text);
  };
  EXPECT_THAT(verdict.findings.front().operations,
              ElementsAre(has_text("read [0 nil] -> ok"), has_text("write [0 1] -> ok")));
}

TEST(Verdict, HasALostValueOnAnyNodeIfThePolicyFailsOnWhatAFinalReadLacks) {
  const auto final_read = [](int process, const char* values) {
    return fmt::format(
        "{{:process {0} :type :invoke :f :read :value nil :final? true}}\n"
        "{{:process {0} :type :ok :f :read :value {1} :final? true}}\n",
        process, values);
  };
  const std::string broadcast = call("broadcast", "7", "7");
  const History missed = history_of(broadcast + final_read(1, "[]") + final_read(0, "[7]"));
  Circumstances given{.conduct = {{Conduct::last_read_lacks, 1, 1, "7"}}};
  EXPECT_EQ(judge(Workload::broadcast, missed, given).line(), "valid, 1 warning");

  given.policy.fails_on = {"last-read-lacks"};
  const Verdict verdict = judge(Workload::broadcast, missed, given);
  ASSERT_THAT(verdict.violation_kinds(), ElementsAre("lost-value"));
  const Verdict::Finding& finding = verdict.findings.front();
  EXPECT_THAT(finding.text.front(), HasSubstr("Value 7 was lost on n2"));
  EXPECT_TRUE(finding.may_be_slowness);
  EXPECT_THAT(finding.operations, ElementsAre(testing::Field(&NamedOperation::node, "n1"),
                                              testing::Field(&NamedOperation::node, "n2")));

  const History noticed = history_of(broadcast + final_read(0, "[7]") + final_read(1, "[]"));
  EXPECT_THAT(judge(Workload::broadcast, noticed, given).texts(Severity::violation),
              testing::Not(testing::Contains(HasSubstr("Maelstrom's checker misses"))));

  given.early_end = EarlyEnd{EarlyEnd::Kind::interrupt, "Ctrl-C"};
  EXPECT_EQ(judge(Workload::broadcast, missed, given).validity(), Validity::unknown);
}

TEST(Verdict, NeedsAnOperationThatShowsABugIfThePolicyRequiresProof) {
  const Policy proof{.requires_proof = true};
  const History refused = history_of(call("generate", "nil", "nil", "fail"));
  EXPECT_THAT(judge(Workload::unique_ids, refused).violation_kinds(), ElementsAre("no-success"));
  EXPECT_EQ(judge(Workload::unique_ids, refused, {.policy = proof}).validity(), Validity::unknown);

  const std::string unanswered = call("echo", "1", "{:echo 1}") + call("echo", "2", "2", "info");
  const auto echo = [&](const std::string& text, bool has_faults) {
    return judge(Workload::echo, history_of(text), {.policy = proof, .has_faults = has_faults});
  };
  EXPECT_EQ(echo(unanswered, false).validity(), Validity::invalid);
  EXPECT_THAT(echo(unanswered, true).violation_kinds(), IsEmpty());
  EXPECT_EQ(echo(call("echo", "3", "{:echo 4}") + unanswered, true).validity(), Validity::invalid);
}

TEST(Verdict, LooksPastAnExceptionOfMaelstromIfThePolicyRequiresProof) {
  const auto send = [](const char* acknowledged) {
    return call("send", "[[:send 0 1]]", acknowledged);
  };
  const auto poll = [](const char* result) { return call("poll", "[[:poll]]", result); };
  const std::string sent = send("[[:send 0 [0 1]]]");
  const std::vector<std::tuple<Workload, std::string, std::vector<std::string>>> cases{
      {Workload::kafka, sent + poll("[[:poll {0 []}]]"), {"unseen"}},
      {Workload::kafka,
       poll("[[:poll {0 [[0 1]] 7 []}]]") + sent,
       {"G1c-realtime", "strong-PL-2-cycle-exists"}},
      {Workload::kafka, sent + poll("[[:poll {0 [[0 1] [1 9]]}]]"), {"invented-value"}},
      {Workload::kafka, sent + poll("[[:poll {0 [[0 1]] 7 []}]]"), {}},
      {Workload::kafka, sent + sent + poll("[[:poll {0 []}]]"), {}},
      {Workload::txn_list_append,
       call("txn", "[[:append 0 1]]", "[[:append 0 1]]") +
           call("txn", "[[:r 0 nil]]", "[[:r 0 [9 1]]]"),
       {"invented-value"}}};
  for (const auto& [workload, text, kinds] : cases) {
    Circumstances given;
    if (workload != Workload::kafka) given.conduct = {{Conduct::invented_value, 0, 1, "9"}};
    EXPECT_EQ(judge(workload, history_of(text), given).validity(), Validity::unknown) << text;
    given.policy.requires_proof = true;
    const Verdict verdict = judge(workload, history_of(text), given);
    EXPECT_EQ(verdict.violation_kinds(), kinds) << text;
    EXPECT_EQ(verdict.validity(), kinds.empty() ? Validity::unknown : Validity::invalid) << text;
    if (!kinds.empty()) {
      EXPECT_THAT(verdict.details(), testing::Not(HasSubstr("exception")));
    }
  }
}

// Its checker looks at nothing else, and so has nothing against it.
TEST(Verdict, SaysThatACounterHasNoLastRead) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "add", Edn(3)).append(OpType::ok, {0}, "add", Edn(3));
  builder.append(OpType::invoke, {0}, "read", Nil{}, true);
  builder.append(OpType::info, {0}, "read", Nil{}, true);
  const History& history = builder.history();
  const Verdict verdict = judge(Workload::g_counter, history);
  EXPECT_EQ(verdict.texts(Severity::note),
            std::vector<std::string>{"No final read succeeded, so no sum was compared."});
}

TEST(Verdict, TellsWhatMayBeChanceLast) {
  HistoryBuilder builder;
  const auto done = [&](const char* f, const char* value, OpType end) {
    builder.append(OpType::invoke, {0}, f, parse_edn(value)).append(end, {0}, f, parse_edn(value));
  };
  done("cas", "[0 [3 4]]", OpType::fail);
  done("write", "[0 1]", OpType::ok);
  done("read", "[0 2]", OpType::ok);
  History history = builder.history();
  history.ops[1].error = EdnVector{{Edn::keyword("precondition-failed"), "not 3"}};
  const Verdict verdict = judge(Workload::lin_kv, history);
  ASSERT_GE(verdict.reasons().size(), 2U);
  EXPECT_NE(verdict.reasons().front().find("not linearizable"), std::string::npos);
  EXPECT_EQ(verdict.reasons().back().find("No `cas` succeeded"), 0U);
}

TEST(Verdict, DrivesNoTerminalWhateverANodeSaid) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "echo", Edn("a")).append(OpType::info, {0}, "echo", Nil{});
  History history = builder.history();
  history.ops.back().error =
      EdnVector{{Edn::keyword("crash"), "\x1b[2J" + std::string(sentence_limit, 'x')}};
  const Verdict verdict = judge(Workload::echo, history);
  ASSERT_FALSE(verdict.reasons().empty());
  for (const std::string& reason : verdict.reasons()) {
    EXPECT_EQ(reason.find('\x1b'), std::string::npos) << reason;
    EXPECT_LT(reason.size(), sentence_limit + 100);
  }
}

TEST(Verdict, IsReadBackFromTheResults) {
  const Verdict verdict = judge(
      Workload::broadcast, history_of(call("broadcast", "1", "1") + call("read", "nil", "[]")));
  const Edn results = Edn::map({{"verdict", to_edn(verdict)}, {"valid?", false}});
  const auto stored = stored_verdict(parse_edn(to_string(results)));
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->kinds_line(), "Kind of violation: lost-value\n");
  EXPECT_EQ(stored->findings.front().operations.size(), 2U);
  EXPECT_TRUE(stored->findings.front().may_be_slowness);
  EXPECT_EQ(to_string(to_edn(*stored)), to_string(to_edn(verdict)));
  EXPECT_FALSE(stored_verdict(Edn::map({{"valid?", true}})));
}

TEST(Verdict, IsReadFromTheSentencesOfAnEarlierRelease) {
  const auto stored =
      stored_verdict(parse_edn(R"({:valid? false :verdict {:line "INVALID, 1 warning"
      :why ["1 of 2 values was lost: 0."] :warnings ["n0 listed nothing"] :notes ["n1 was late"]}})"));
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->line(), "INVALID, 1 warning");
  EXPECT_EQ(stored->details(),
            "  1 of 2 values was lost: 0.\nwarning: n0 listed nothing\nnote: n1 was late\n");
  EXPECT_EQ(stored->kinds_line(), "");
}

}  // namespace
}  // namespace bruit::workbench::verdict_test
