// The check of a history neither convicts nor acquits because of something that it did not read.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "checkers/recorded/history_text.h"

namespace bruit::workbench::dropped_test {
namespace {

using history_text::done;
using history_text::entry;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using Dropped = history_text::HistoryText;

TEST_F(Dropped, AnUnknownOperationThatMayHaveHappenedMakesAFailureUnknown) {
  const JudgeOptions alone{.workload = "", .workload_only = true};
  for (const auto& [before, after] :
       {std::pair(done("add", "1") + done("add", "2"), done("read", "nil", "#{2}")),
        std::pair(done("add", "1") + done("read", "nil", "[1]"), done("read", "nil", "[]")),
        std::pair(done("add", "5"), done("read", "nil", "4")),
        std::pair(done("add", "[:a 5]"), done("read", "[:a nil]", "[:a 4]")),
        std::pair(done("write", "5"), done("read", "nil", "4")),
        std::pair(done("acquire", "nil"), done("acquire", "nil")),
        std::pair(done("transfer", "{:from 0, :to 1}") + done("read", "nil", "{0 5, 1 5}"),
                  done("read", "nil", "{0 5, 1 4}"))}) {
    const auto with = [](const std::string& head, const std::string& middle,
                         const std::string& tail) {
      return fmt::format("{}{}{}", head, middle, tail);
    };
    const std::string invoked = "{:type :invoke, :process 7, :f :undo}\n";
    for (const std::string& end :
         {entry("ok", "7", "undo", "1"), entry("info", "7", "undo", "1"), std::string()}) {
      const Judgement judgement = judge(with(before, invoked + end, after), alone);
      EXPECT_EQ(validity_of(judgement.results), Validity::unknown) << before << end;
      EXPECT_THAT(judgement.words, HasSubstr("may have changed the state")) << before;
    }
    // It cannot explain the failure if it failed itself, or began too late.
    EXPECT_EQ(verdict(with(before, invoked + entry("fail", "7", "undo", "1"), after), alone),
              Validity::invalid)
        << before;
    EXPECT_EQ(verdict(with(before, after, done("undo", "1")), alone), Validity::invalid) << before;
  }
}

TEST_F(Dropped, AnUnknownOperationMayHaveEmptiedAQueueOrAddedToASet) {
  EXPECT_EQ(verdict(done("enqueue", "1") + done("drain", "nil", "[]") + done("pop", "1")),
            Validity::unknown);
  EXPECT_EQ(
      complete(done("add", "1") + done("insert", "2") + done("read", "nil", "[1 2]"), "set-full"),
      Validity::unknown);
}

TEST_F(Dropped, AWriteOfTheNemesisMakesAFailureUnknown) {
  EXPECT_EQ(
      verdict(done("write", "1") + done("write", "2", "", ":nemesis") + done("read", "nil", "2")),
      Validity::unknown);
}

TEST_F(Dropped, ARegisterHoldsCollectionsThatAreEqualAsInClojure) {
  for (const auto& [written, read] :
       {std::pair("#{4 5 6}", "#{6 4 5}"), std::pair("#{4 5}", "#{4 5}"), std::pair("#{}", "#{}"),
        std::pair("(1 2 3)", "(1 2 3)"), std::pair("(1 2 3)", "[1 2 3]"),
        std::pair("{:a [1]}", "{:a (1)}")}) {
    EXPECT_EQ(verdict(done("write", written) + done("read", "nil", read)), Validity::valid) << read;
    const std::string key = ", :key 1";
    EXPECT_EQ(verdict(done("write", written + key) + done("read", "nil" + key, read + key)),
              Validity::valid)
        << read;
  }
  EXPECT_EQ(verdict(done("write", "[4 5 6]") + done("read", "nil", "#{4 5 6}")), Validity::invalid);
  EXPECT_EQ(verdict(done("write", "#{4 5 6}") + done("read", "nil", "#{4 5}")), Validity::invalid);
}

TEST_F(Dropped, AListInASetOrAQueueEqualsAVector) {
  EXPECT_EQ(verdict(done("add", "(1 2 3)") + done("read", "nil", "#{[1 2 3]}")), Validity::valid);
  EXPECT_EQ(verdict(done("enqueue", "(1 2 3)") + done("dequeue", "nil", "[1 2 3]")),
            Validity::valid);
}

TEST_F(Dropped, TheValueOfAWriteIsThatOfItsCompletion) {
  EXPECT_EQ(verdict(done("write", "nil", "5") + done("read", "nil", "5")), Validity::valid);
  EXPECT_EQ(
      verdict(done("write", "[:a nil]", "[:a 5]") + done("cas", "[:a [5 nil]]", "[:a [5 6]]") +
                  done("read", "[:a nil]", "[:a 6]"),
              {.workload = "lin-kv"}),
      Validity::valid);
  const Judgement other = judge(done("write", "1", "2") + done("read", "nil", "1"));
  EXPECT_EQ(validity_of(other.results), Validity::invalid);
  EXPECT_THAT(other.notes, Contains(HasSubstr("the value of the completion counts")));
}

TEST_F(Dropped, ACompletionWithoutAValueKeepsTheArgument) {
  EXPECT_EQ(
      verdict(done("write", "5", "nil") + done("cas", "[5 6]", "true") + done("read", "nil", "6")),
      Validity::valid);
}

TEST_F(Dropped, AnAcknowledgementIsNotTheValueOfAWrite) {
  for (const std::string reply : {"true", ":ok", R"("OK")"}) {
    EXPECT_EQ(verdict(done("write", "5", reply) + done("read", "nil", "5")), Validity::valid);
    EXPECT_EQ(verdict(done("write", "5", reply) + done("read", "nil", reply)), Validity::invalid);
  }
}

TEST_F(Dropped, TheResultFalseIsNoSuccess) {
  const std::string write = done("write", "1");
  EXPECT_EQ(verdict(write + done("cas", "[3 2]", "false") + done("read", "nil", "1")),
            Validity::unknown);
  EXPECT_EQ(verdict(write + done("cas", "[1 2]", "false") + done("read", "nil", "2")),
            Validity::unknown);
  EXPECT_EQ(verdict(write + done("cas", "[1 false]") + done("read", "nil", "false")),
            Validity::valid);
  EXPECT_EQ(verdict(done("acquire", "nil") + done("acquire", "nil", "false")), Validity::unknown);
}

TEST_F(Dropped, ArgumentsThatMayNameOtherObjectsDoNotConvict) {
  EXPECT_EQ(verdict(done("acquire", ":a") + done("acquire", ":b")), Validity::unknown);
  EXPECT_EQ(verdict(done("acquire", ":a") + done("acquire", ":a")), Validity::invalid);
  EXPECT_EQ(verdict(done("put", "{:key 1, :value 1}") + done("put", "{:key 2, :value 2}") +
                    done("get", "{:key 1}", "{:key 1, :value 1}")),
            Validity::unknown);
}

TEST_F(Dropped, OneOperationWithoutAKeyDoesNotMergeTheKeys) {
  const std::string puts = done("put", "[:k 1]") + done("put", "[:j 2]");
  const std::string timeout = entry("invoke", "1", "get", "nil") + entry("info", "1", "get", "nil");
  EXPECT_EQ(verdict(puts + done("get", "[:k nil]", "[:k 1]") + timeout), Validity::valid);
  EXPECT_EQ(verdict(puts + done("get", "[:k nil]", "[:k 2]") + timeout), Validity::invalid);
  for (const std::string argument : {"nil", ":k", "[:k]"})
    EXPECT_THAT(error(puts + done("get", argument, "[:j 2]")), HasSubstr("--pairs-are-values"));
  EXPECT_EQ(
      verdict(puts + done("get", "nil", "[:j 2]"), {.workload = "", .pairs = Pairs::are_values}),
      Validity::valid);
}

TEST_F(Dropped, AddingAValueAgainDoesNotHideItsLoss) {
  const std::string known = done("add", "1") + done("add", "2") + done("read", "nil", "[1 2]");
  for (const std::string outcome : {"fail", "info"}) {
    const std::string again = entry("invoke", "1", "add", "1") + entry(outcome, "1", "add", "1");
    EXPECT_EQ(verdict(known + again + done("read", "nil", "[2]")), Validity::invalid);
    EXPECT_EQ(verdict(known + again + done("read", "nil", "[1 2]")), Validity::valid);
  }
}

TEST_F(Dropped, ATransactionThatEndsWithoutItsStepsKeepsItsWrites) {
  for (const auto& [write, read] :
       {std::pair("[[:w 1 2]]", "[[:r 1 2]]"), std::pair("[[:append 1 2]]", "[[:r 1 [2]]]")}) {
    const std::string invoked = entry("invoke", "1", "txn", write);
    const std::string seen = done("txn", "[[:r 1 nil]]", read) + done("txn", "[[:r 3 nil]]");
    const JudgeOptions options{.workload = "", .models = "read-committed"};
    const auto words = [&](const std::string& end) {
      return judge(fmt::format("{}{}{}", invoked, entry(end, "1", "txn", "nil"), seen), options)
          .words;
    };
    EXPECT_THAT(words("fail"), HasSubstr("G1a"));
    EXPECT_THAT(words("info"), Not(HasSubstr("no transaction")));
  }
}

TEST_F(Dropped, AWriteWithoutAnOutcomeMayHaveChosenAnyValue) {
  const std::string rest = entry("invoke", "1", "write", "nil") + done("read", "nil", "6");
  EXPECT_EQ(verdict(done("write", "nil", "5") + rest), Validity::unknown);
  EXPECT_EQ(verdict(done("write", "5") + rest), Validity::invalid);
  EXPECT_EQ(verdict(done("put", "nil", "5") + entry("invoke", "1", "put", "nil") +
                    done("get", "nil", "6")),
            Validity::unknown);
}

TEST_F(Dropped, AReadThatContradictsAnEarlierNilIsInternal) {
  for (const std::string first : {"nil", "false"}) {
    const std::string text =
        done("txn", "[[:w :x false]]") + entry("invoke", "1", "txn", "[[:w :x 1]]") +
        done("txn", "[[:r :x nil] [:r :x nil]]", "[[:r :x " + first + "] [:r :x 1]]");
    const Judgement strict =
        judge(text, {.workload = "", .models = "serializable", .complete = true});
    EXPECT_EQ(validity_of(strict.results), Validity::invalid);
    EXPECT_THAT(strict.words, HasSubstr("[:r :x 1] should have returned " + first));
    EXPECT_THAT(judge(text).notes, Contains(HasSubstr("--complete reports it as :internal")));
  }
}

TEST_F(Dropped, AReplyMustHaveTheStepsOfItsRequest) {
  for (const std::string write : {":w", ":append"}) {
    const std::string step = "[" + write + " 8 1]";
    const std::string asked = "[[:r 8 nil] " + step + "]";
    const std::string other = done("txn", "[[" + write + " 9 1]]");
    EXPECT_THAT(judge(done("txn", asked) + other).notes, Not(Contains(HasSubstr("other steps"))));
    for (const std::string& steps :
         {std::string("[:r 8 nil]"), step, "[:r 7 nil] " + step, "[:r 8 nil] [" + write + " 8 2]",
          "[:r 8 nil] " + step + " [:r 6 nil]"}) {
      const std::string text = done("txn", asked, fmt::format("[{}]", steps)) + other;
      EXPECT_THAT(judge(text).notes, Contains(HasSubstr("other steps"))) << steps;
      EXPECT_EQ(complete(text), Validity::invalid) << steps;
    }
  }
}

TEST_F(Dropped, ABankWithoutMoneyIsNotValid) {
  const std::string transfer = done("transfer", "{:from 0, :to 1, :amount 5}");
  for (const std::string read : {"{}", "[]", "nil", "{0 0, 1 0}"}) {
    const std::string text =
        transfer + entry("invoke", "1", "read", "nil") + entry("ok", "1", "read", read);
    EXPECT_EQ(verdict(text, {.workload = "", .workload_only = true}), Validity::unknown) << read;
    EXPECT_EQ(verdict(text, {.workload = "", .total_amount = 10}), Validity::invalid) << read;
  }
  EXPECT_THAT(judge(transfer + done("read", "nil", "{}") + done("read", "nil", "{0 5, 1 5}")).words,
              HasSubstr("other than 10. The read of process 0 (index 3)"));
}

TEST_F(Dropped, TransfersBeforeTheFirstReadAreUncheckedWithoutATotal) {
  const std::string transfer = done("transfer", "{:from 0, :to 1, :amount 5}");
  const std::string read = done("read", "nil", "{0 5, 1 5}");
  EXPECT_EQ(complete(transfer + read), Validity::unknown);
  EXPECT_EQ(complete(read + transfer + read), Validity::valid);
  EXPECT_EQ(verdict(transfer + read, {.workload = "", .complete = true, .total_amount = 10}),
            Validity::valid);
}

TEST_F(Dropped, AStaleReadOfASetIsAnErrorOnRequest) {
  const std::string full = done("read", "nil", "#{1}");
  const std::string empty = done("read", "nil", "#{}");
  const std::string stale = done("add", "1") + full + empty + full;
  const std::string concurrent =
      entry("invoke", "1", "add", "1") + empty + entry("ok", "1", "add", "1") + full;
  for (const std::string workload : {"", "set-full", "g-set"}) {
    const JudgeOptions linearizable{.workload = workload, .linearizable = true};
    EXPECT_EQ(verdict(stale, {.workload = workload}), Validity::valid);
    EXPECT_EQ(verdict(stale, linearizable), Validity::invalid);
    EXPECT_THAT(judge(stale, linearizable).words, HasSubstr("later read of process 0 (index 4)"));
    EXPECT_EQ(verdict(concurrent, linearizable), Validity::valid);
  }
}

TEST_F(Dropped, TimesThatContradictTheOrderOfTheFileAreNoted) {
  const auto at = [](int from, int to, const std::string& f, const std::string& value) {
    return done(f, value + ", :time " + std::to_string(from),
                value + ", :time " + std::to_string(to));
  };
  const auto noted = Contains(HasSubstr("The :time goes back"));
  const std::string writes = at(10, 20, "write", "1") + at(50, 60, "write", "2");
  EXPECT_THAT(judge(writes + at(30, 40, "read", "1")).notes, noted);
  EXPECT_THAT(judge(writes + at(55, 70, "read", "1")).notes, noted);
  // The order of the file hides that this read returns a value from the future.
  EXPECT_THAT(judge(writes + at(30, 40, "read", "2")).notes, noted);
  EXPECT_THAT(judge(at(50, 60, "txn", "[[:w 1 1]]") + at(10, 20, "txn", "[[:r 1 1]]")).notes,
              noted);
  EXPECT_THAT(judge(writes + at(59, 70, "read", "2")).notes, Not(noted));
  EXPECT_THAT(judge(writes + at(60, 70, "read", "1")).notes, Not(noted));
}

TEST_F(Dropped, FieldsThatNoCheckerReadsMayHoldWhateverClojurePrints) {
  for (const std::string printed : {R"(#:sql{:state "40001"})", R"(#"\d+ \"rows\"")",
                                    R"([:timeout {:pattern #"a\.b"}])", "#'clojure.core/map"}) {
    const std::string nemesis = entry("info", ":nemesis", "start", printed);
    for (const auto& [f, value] :
         {std::pair("write", "1"), std::pair("txn", "[[:w 1 1] [:r 2]]")}) {
      const std::string failure =
          fmt::format("{{:debug {0}, :type :fail, :process 1, :f :{1}, :value {2}, :error {0}}}",
                      printed, f, value);
      EXPECT_EQ(error(fmt::format("{}{}{}{}", nemesis, entry("invoke", "1", f, value), failure,
                                  done(f, value))),
                "no error");
    }
  }
  EXPECT_THAT(error(done("write", "#\"a\"")), HasSubstr("regular expression"));
}

TEST_F(Dropped, ANamespacedMapEqualsItsLongForm) {
  EXPECT_EQ(verdict(done("write", "#:a{:b 1, :c/d 2}") + done("read", "nil", "{:a/b 1, :c/d 2}")),
            Validity::valid);
}

TEST_F(Dropped, OperationsCanBeRenamed) {
  const JudgeOptions options{.workload = "", .renamed = {{"insert", "add"}, {"list", "read"}}};
  EXPECT_EQ(verdict(done("insert", "1") + done("list", "nil", "[1]"), options), Validity::valid);
  EXPECT_EQ(verdict(done("insert", "1") + done("list", "nil", "[]"), options), Validity::invalid);
  EXPECT_EQ(verdict("0\t:invoke\t:insert\t1\n0\t:ok\t:insert\t1\n"
                    "0\t:invoke\t:list\tnil\n0\t:ok\t:list\t[]\n",
                    options),
            Validity::invalid);
}

TEST_F(Dropped, PairsCanBeValues) {
  const JudgeOptions values{.workload = "", .pairs = Pairs::are_values};
  const std::string writes = done("write", "[1 2]") + done("write", "[3 4]");
  EXPECT_THAT(error(writes + done("read", "nil", "[3 4]")), HasSubstr("--pairs-are-values"));
  EXPECT_EQ(verdict(writes + done("read", "nil", "[3 4]"), values), Validity::valid);
  EXPECT_EQ(verdict(writes + done("read", "nil", "[1 2]"), values), Validity::invalid);
  EXPECT_EQ(verdict(done("write", "[1 2], :key :a") + done("write", "[3 4], :key :b") +
                        done("read", "nil, :key :a", "[1 2]"),
                    values),
            Validity::valid);
  const std::string queue = done("enqueue", "[1 2]") + done("dequeue", "[1 nil]", "[1 2]");
  EXPECT_EQ(judge(queue, values).results.at("workload", "results"), nullptr);
}

TEST_F(Dropped, EachReasonGivesTheIndexOfItsOperation) {
  const std::string last = ", :final? true";
  for (const std::string& text : {done("write", "1") + done("read", "nil", "2"),
                                  done("write", "1") + done("read", "nil", "2, :time 5"),
                                  done("add", "1") + done("read", "nil" + last, "2" + last),
                                  done("generate", "nil", "1") + done("generate", "nil", "1"),
                                  done("write", "1") + entry("invoke", "0", "read", "nil") +
                                      entry("fail", "0", "read", "nil")}) {
    EXPECT_THAT(judge(text).words, HasSubstr("index 3")) << text;
  }
  EXPECT_THAT(judge(done("broadcast", "1") + done("read", "nil", "[]")).words,
              HasSubstr("index 2"));
  EXPECT_THAT(judge(done("echo", "1", "{:echo 1}") + done("echo", "1", "{:echo 2}")).words,
              HasSubstr("index 2"));
}

TEST_F(Dropped, KeysThatOnlySomeOperationsHaveMakeAFailureUnknown) {
  EXPECT_EQ(verdict(done("acquire", "nil, :key 1") + done("acquire", "nil, :key 2") +
                    done("release", "nil")),
            Validity::unknown);
}

TEST_F(Dropped, ARunOfMaelstromKeepsItsFailure) {
  const std::string text =
      done("txn", "[[:w 1 1]]", "[]") + done("txn", "[[:w 2 1] [:r 2 nil]]", "[[:w 2 1] [:r 2 5]]");
  EXPECT_EQ(verdict(text), Validity::unknown);
  EXPECT_EQ(verdict(text, {.workload = "", .is_of_maelstrom = true}), Validity::invalid);
}

TEST_F(Dropped, AnAdditionThatCompletesWithAnotherValueMakesAFailureUnknown) {
  EXPECT_EQ(verdict(done("add", "1", "5") + done("read", "nil", "5")), Validity::unknown);
  EXPECT_EQ(verdict(done("enqueue", "nil", "5") + done("dequeue", "nil", "5")), Validity::unknown);
  for (const std::string workload : {"set", "set-full"}) {
    EXPECT_EQ(verdict(done("add", "1") + done("add", "2", "3") + done("read", "nil", "[2]"),
                      {.workload = workload}),
              Validity::unknown);
  }
}

}  // namespace
}  // namespace bruit::workbench::dropped_test
