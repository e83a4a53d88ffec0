// Jepsen's sets, counters, banks, mutexes and queues, from the text of a history to the verdict.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>
#include <string>

#include "checkers/recorded/history_text.h"

namespace bruit::workbench::jepsen_workloads_test {
namespace {

using history_text::done;
using history_text::entry;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using JepsenWorkloads = history_text::HistoryText;

std::string ended(const std::string& type, const std::string& f, const std::string& value,
                  const std::string& process = "9") {
  return entry("invoke", process, f, value) + entry(type, process, f, value);
}
std::string read(const std::string& result) { return done("read", "nil", result); }
std::string transfer(const std::string& to = "1") {
  return done("transfer", "{:from 0, :to " + to + ", :amount 5}");
}
JudgeOptions as(const std::string& workload) { return {.workload = workload}; }

TEST_F(JepsenWorkloads, EveryReadOfACounterIsBounded) {
  const std::string adds = done("add", "1") + done("add", "1");
  for (const char* workload : {"", "counter", "g-counter", "pn-counter"}) {
    EXPECT_EQ(verdict(adds + read("2"), as(workload)), Validity::valid);
    EXPECT_EQ(verdict(adds + read("55") + read("2"), as(workload)), Validity::invalid);
    EXPECT_EQ(verdict(adds + read("1") + read("2"), as(workload)), Validity::invalid);
  }
  EXPECT_THAT(judge(adds + read("55")).words,
              HasSubstr("read 55 (index 5), but the additions up to that point allow only 2"));
  EXPECT_EQ(verdict(read("nil") + adds + ended("info", "add", "4") + read("6.0") + read("2M")),
            Validity::valid);
  EXPECT_THAT(judge(adds + ended("fail", "add", "4") + read("6")).words,
              HasSubstr("the failed addition of 4 by process 9"));
  EXPECT_THAT(judge(adds + read("1")).notes, Contains(HasSubstr("eventually consistent")));
  EXPECT_THAT(error(done("add", "9223372036854775807") + adds + read("1")), HasSubstr("overflow"));
}

TEST_F(JepsenWorkloads, MaelstromsHistoriesKeepTheirRules) {
  const std::string stale = done("add", "1") + read("0");
  EXPECT_EQ(verdict(stale + done("read", "nil, :final? true", "1, :final? true")), Validity::valid);
  EXPECT_EQ(verdict(stale, {.workload = "", .is_of_maelstrom = true}), Validity::valid);
  const std::string unexpected = done("add", "1") + read("[1 9]");
  EXPECT_EQ(verdict(unexpected, {.workload = "g-set", .is_of_maelstrom = true}), Validity::valid);
  EXPECT_EQ(verdict(unexpected, as("g-set")), Validity::invalid);
}

TEST_F(JepsenWorkloads, InferredSetsAndCountersHaveTheKeysOfBothCheckers) {
  const Edn set = judge(done("add", "1") + read("[1]")).results;
  EXPECT_EQ(*set.at("workload", "stable-count"), Edn(1));
  EXPECT_EQ(*set.at("workload", "ok-count"), Edn(1));
  const Edn counter = judge(done("add", "1") + read("1")).results;
  EXPECT_EQ(to_string(*counter.at("workload", "acceptable")), "([1 1])");
  EXPECT_EQ(to_string(*counter.at("workload", "reads")), "[[1 1 1]]");
}

TEST_F(JepsenWorkloads, TheFinalReadOfASetHasWhatWasAdded) {
  const std::string adds = done("add", "1") + done("add", "2") + ended("info", "add", "3");
  EXPECT_EQ(verdict(adds + read("#{1 2}")), Validity::valid);
  EXPECT_EQ(to_string(*judge(adds + read("(3 2 1)")).results.at("workload", "recovered")), "(3)");
  EXPECT_THAT(judge(adds + read("[1]")).words, HasSubstr("1 of 3 values was lost: 2."));
  EXPECT_THAT(judge(adds + read("[1 2 8]")).words, HasSubstr("read but never added: 8."));
  EXPECT_EQ(verdict(adds, as("set")), Validity::unknown);
  EXPECT_EQ(verdict(adds + entry("invoke", "0", "read", "nil")), Validity::unknown);
  EXPECT_THAT(judge(adds + read("[1 2 2]")).notes,
              Contains(HasSubstr("returned 2 more than once")));
  EXPECT_EQ(verdict(adds + read("nil"), as("set-full")), Validity::invalid)
      << "nil is an empty set";
}

TEST_F(JepsenWorkloads, SetFullFollowsEachValueThroughAllReads) {
  const std::string add = done("add", "1");
  EXPECT_EQ(verdict(add + read("[]") + read("[1]"), as("set-full")), Validity::valid);
  EXPECT_EQ(verdict(add + ended("info", "add", "2") + read("[1 2]") + read("[1]")),
            Validity::invalid);
  EXPECT_EQ(verdict(add + read("[1]") + done("add", "2")), Validity::valid);
  EXPECT_EQ(verdict(add + read("[1]") + done("add", "2"), as("set")), Validity::invalid);
  const std::string unexpected = add + read("[1 7]") + read("[1]");
  EXPECT_EQ(verdict(unexpected), Validity::invalid);
  EXPECT_EQ(verdict(unexpected, as("set-full")), Validity::valid);
  EXPECT_THAT(judge(unexpected, as("set-full")).notes, Contains(HasSubstr("never added")));
}

TEST_F(JepsenWorkloads, IndependentKeysAreCheckedSeparately) {
  const std::string adds = done("add", "[:a 5]") + done("add", "[:b 6]");
  const auto reads = [](const std::string& a, const std::string& b) {
    return done("read", "[:a nil]", "[:a " + a + "]") + ended("fail", "read", "nil") +
           done("read", "nil", "[:b " + b + "]");
  };
  for (const char* workload : {"", "set", "set-full", "g-set"}) {
    EXPECT_EQ(verdict(adds + reads("#{5}", "[6]"), as(workload)), Validity::valid) << workload;
    EXPECT_EQ(
        to_string(
            *judge(adds + reads("#{5}", "#{5}"), as(workload)).results.at("workload", "failures")),
        "[:b]");
  }
  EXPECT_EQ(verdict(adds + reads("5", "6")), Validity::valid);
  EXPECT_THAT(judge(adds + reads("5", "11")).words, HasSubstr("Key :b: Process 0 read 11"));
  EXPECT_EQ(verdict(adds + done("read", "[:a nil]", "[:a #{5}]")), Validity::unknown);
  EXPECT_EQ(verdict(done("add", "[0 5]") + done("read", "[0 nil], :final? true", "[0 #{5}]")),
            Validity::valid);
  EXPECT_EQ(verdict(done("acquire", "[1 nil]") + done("acquire", "[2 nil]")), Validity::valid);
  EXPECT_EQ(verdict(done("enqueue", "[1 7]") + done("dequeue", "[2 nil]", "[2 7]")),
            Validity::invalid);
  EXPECT_EQ(verdict(done("read", "[1 nil]", "[1 {0 3}]") + done("read", "[2 nil]", "[2 {0 4}]"),
                    as("bank")),
            Validity::valid);
}

TEST_F(JepsenWorkloads, ValuesThatArePairsAreNoKeys) {
  const std::string adds = done("add", "[1 2]") + done("add", "[3 4]");
  EXPECT_EQ(verdict(adds + read("[[1 2] [3 4]]")), Validity::valid);
  EXPECT_EQ(verdict(adds + read("#{[1 2] [3 4]}")), Validity::valid);
  EXPECT_THAT(judge(adds + read("[[1 2]]")).words, HasSubstr("lost: [3 4]."));
  EXPECT_EQ(verdict(done("enqueue", "[1 7]") + done("dequeue", "nil", "[1 7]")), Validity::valid);
  EXPECT_EQ(verdict(read("[60 40]") + transfer() + read("[55 45]")), Validity::valid);
}

TEST_F(JepsenWorkloads, ABankKeepsItsTotal) {
  const std::string start = read("{0 60, 1 40}") + transfer();
  EXPECT_EQ(verdict(start + read("{0 55, 1 45}")), Validity::valid);
  const Judgement lost = judge(start + read("{0 55, 1 40}") + read("{0 55, 1 40}"));
  EXPECT_THAT(lost.words, HasSubstr("2 of 3 reads had a total other than 100."));
  EXPECT_THAT(lost.notes, Contains(HasSubstr("--total-amount=95")));
  EXPECT_EQ(*lost.results.at("workload", "errors", "wrong-total", "first", "total"), Edn(95));
  ASSERT_EQ(lost.pictures.totals.size(), 1U);
  EXPECT_TRUE(lost.pictures.totals[0].reads.at(1).is_wrong);
  EXPECT_EQ(lost.history->ops.at(lost.pictures.totals[0].reads.at(1).completed).index, 5U);
  EXPECT_EQ(verdict(start, {.workload = "", .total_amount = 99}), Validity::invalid);
  EXPECT_EQ(verdict(start + read("{0 -5, 1 105}")), Validity::invalid);
  EXPECT_EQ(verdict(start + read("{0 -5, 1 105}"), {.workload = "", .negative_balances = true}),
            Validity::valid);
  EXPECT_THAT(judge(start + read("{0 100, 1 nil}")).words, HasSubstr("balance of nil"));
  EXPECT_THAT(error(start + read("{0 \"x\"}")), HasSubstr("expected balances that are integers"));
}

TEST_F(JepsenWorkloads, ABanksAccountsAreThoseOfTheFirstReadAndTheTransfers) {
  const std::string start = read(R"({"0" 100})") + transfer("2");
  EXPECT_EQ(verdict(start + read(R"({"0" 95, "2" 5, "3" 0})")), Validity::valid);
  EXPECT_THAT(judge(start + read(R"({"0" 95, "3" 5})")).words, HasSubstr(R"(the account "3")"));
}

TEST_F(JepsenWorkloads, WithoutAReadNothingIsProved) {
  EXPECT_EQ(verdict(transfer()), Validity::unknown);
  EXPECT_EQ(verdict(done("add", "1"), as("counter")), Validity::unknown);
  EXPECT_EQ(verdict(transfer(), {.workload = "", .workload_only = true}), Validity::valid);
}

TEST_F(JepsenWorkloads, AMutexHasOneHolder) {
  const std::string acquire =
      "{:type :invoke, :process 1, :f :acquire}{:type :ok, :process 1, :f :acquire}";
  EXPECT_EQ(verdict(acquire + done("release", "nil") + done("acquire", "nil")), Validity::valid);
  EXPECT_THAT(judge(acquire + done("acquire", "nil")).words,
              HasSubstr("Process 0 (index 3) acquired the mutex, but it was held at that time: "
                        "process 1 (index 1) had acquired it."));
  EXPECT_EQ(verdict(done("release", "nil") + acquire), Validity::invalid);
  const std::string rest = done("acquire", "nil") + done("release", "nil");
  EXPECT_EQ(verdict(acquire + ended("info", "release", "nil") + rest), Validity::valid);
  EXPECT_EQ(verdict(acquire + ended("fail", "release", "nil") + rest), Validity::invalid);
}

TEST_F(JepsenWorkloads, WhatEntersAQueueLeavesIt) {
  const std::string start =
      done("enqueue", "1") + done("enqueue", "2") + done("dequeue", "nil", "2");
  EXPECT_EQ(verdict(start + done("drain", "nil", "[1]")), Validity::valid);
  EXPECT_THAT(judge(start + done("drain", "nil", "[]")).words, HasSubstr("was lost: 1."));
  EXPECT_THAT(judge(start).notes, Contains(HasSubstr("No :drain succeeded")));
  EXPECT_THAT(judge(start + done("drain", "nil", "[1 5]")).words, HasSubstr("never enqueued: 5."));
  EXPECT_EQ(verdict(start + done("drain", "nil", "[]") + ended("info", "drain", "nil")),
            Validity::unknown);
  EXPECT_EQ(verdict(start + done("dequeue", "nil", "1") + done("drain", "nil", ":exhausted")),
            Validity::valid);
  const std::string twice = start + done("drain", "nil", "[1 2]");
  EXPECT_EQ(verdict(twice), Validity::valid);
  EXPECT_THAT(judge(twice).notes, Contains(HasSubstr("returned a value again: 2")));
  EXPECT_EQ(complete(twice), Validity::invalid);
  EXPECT_EQ(complete(start + done("drain", "nil", "[1]")), Validity::valid);
}

TEST_F(JepsenWorkloads, AMissingCheckerIsNamedAsSuch) {
  for (const std::string& text : {done("inc", "1") + read("1"), done("txn", "[[:read 1 nil]]"),
                                  done("write", "1") + done("broadcast", "1")}) {
    EXPECT_THAT(error(text), HasSubstr("bruit has no checker"));
    EXPECT_THAT(error(text), Not(HasSubstr(" -w")));
  }
  EXPECT_THAT(error(read("{0 1}")), HasSubstr("Name it with `bruit check -w`"));
}

TEST_F(JepsenWorkloads, AFlagOfAnotherWorkloadIsRefused) {
  EXPECT_THROW(judge(transfer(), {.workload = "", .initial_value = Edn(0)}), std::invalid_argument);
  EXPECT_THROW(judge(done("write", "1"), {.workload = "", .total_amount = 1}),
               std::invalid_argument);
}

}  // namespace
}  // namespace bruit::workbench::jepsen_workloads_test
