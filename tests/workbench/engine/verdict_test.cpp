// The verdict's line, and its way through the results.
#include "bruit/workbench/engine/verdict.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/basics/excerpt.h"
#include "workbench/check/history_builder.h"

namespace bruit::workbench::verdict_test {
namespace {

Verdict judge(Workload workload, const History& history, Validity validity) {
  TestOptions options;
  options.workload = workload;
  const CheckerResults checked = check_workload(workload, history, {}, NoAvailabilityGoal{});
  const std::optional<EarlyEnd> early_end;
  return make_verdict(validity, {.options = options,
                                 .history = history,
                                 .checked = checked,
                                 .early_end = early_end,
                                 .findings = {},
                                 .violations = {}});
}

TEST(Verdict, SaysInOneLineWhatThereIsToHeed) {
  EXPECT_EQ(Verdict{.validity = Validity::valid}.line(), "valid");
  EXPECT_EQ((Verdict{.validity = Validity::invalid, .warnings = {"a", "b"}}.line()),
            "INVALID, 2 warnings");
  EXPECT_EQ((Verdict{.validity = Validity::valid, .missed = {"too slow"}}.line()),
            "valid, but not within the limits");
}

// Its checker looks at nothing else, and so has nothing against it.
TEST(Verdict, SaysThatACounterHasNoLastRead) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "add", Edn(3)).append(OpType::ok, {0}, "add", Edn(3));
  builder.append(OpType::invoke, {0}, "read", Nil{}, true);
  builder.append(OpType::info, {0}, "read", Nil{}, true);
  const History& history = builder.history();
  const Verdict verdict = judge(Workload::g_counter, history, Validity::valid);
  EXPECT_EQ(verdict.notes,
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
  const Verdict verdict = judge(Workload::lin_kv, history, Validity::invalid);
  ASSERT_GE(verdict.reasons.size(), 2U);
  EXPECT_NE(verdict.reasons.front().find("not linearizable"), std::string::npos);
  EXPECT_EQ(verdict.reasons.back().find("No `cas` succeeded"), 0U);
}

TEST(Verdict, DrivesNoTerminalWhateverANodeSaid) {
  HistoryBuilder builder;
  builder.append(OpType::invoke, {0}, "echo", Edn("a")).append(OpType::info, {0}, "echo", Nil{});
  History history = builder.history();
  history.ops.back().error =
      EdnVector{{Edn::keyword("crash"), "\x1b[2J" + std::string(sentence_limit, 'x')}};
  const Verdict verdict = judge(Workload::echo, history, Validity::invalid);
  ASSERT_FALSE(verdict.reasons.empty());
  for (const std::string& reason : verdict.reasons) {
    EXPECT_EQ(reason.find('\x1b'), std::string::npos) << reason;
    EXPECT_LT(reason.size(), sentence_limit + 100);
  }
}

TEST(Verdict, IsReadBackFromTheResults) {
  const Verdict verdict{.validity = Validity::invalid,
                        .reasons = {"1 of 2 values was lost: 0."},
                        .warnings = {"n0 listed nothing"},
                        .notes = {"n1 was late"}};
  const Edn results = Edn::map({{"verdict", to_edn(verdict)}, {"valid?", false}});
  const auto stored = stored_verdict(parse_edn(to_string(results)));
  ASSERT_TRUE(stored);
  EXPECT_EQ(stored->line(), verdict.line());
  EXPECT_EQ(stored->details(),
            "  1 of 2 values was lost: 0.\nwarning: n0 listed nothing\nnote: n1 was late\n");
  EXPECT_FALSE(stored_verdict(Edn::map({{"valid?", true}})));
}

}  // namespace
}  // namespace bruit::workbench::verdict_test
