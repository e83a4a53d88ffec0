// Each anomaly of rw-register in the smallest history that has it, and what is not seen.
#include "bruit/checkers/txn/rw_register.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "bruit/checkers/txn/txn_words.h"
#include "written_history.h"

namespace bruit::workbench::txn::rw_register_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Txns = std::vector<std::string>;

TxnResult check_concurrent(const Txns& txns, const ModelSet& models = default_models) {
  return check_rw_register(concurrent(Values::registers, txns), models);
}

TxnResult check_sequential(const Txns& txns, const ModelSet& models = default_models) {
  return check_rw_register(sequential(Values::registers, txns), models);
}

TEST(RwRegister, OneAfterTheOtherIsValid) {
  const TxnResult result =
      check_sequential({"ok [[:w 1 1] [:r 2 nil]]", "ok [[:r 1 1] [:w 1 2]]", "ok [[:r 1 2]]"});
  EXPECT_EQ(result.validity, Validity::valid);
}

TEST(RwRegister, AbortedRead) {
  const Txns txns = {"fail [[:w 1 1]]", "ok [[:r 1 1] [:w 2 1]]", "ok [[:r 2 1]]"};
  EXPECT_THAT(told(check_concurrent(txns, {Model::read_committed})), ElementsAre("G1a"));
  EXPECT_EQ(check_concurrent(txns, {Model::read_uncommitted}).validity, Validity::valid);
}

TEST(RwRegister, IntermediateRead) {
  EXPECT_THAT(told(check_concurrent({"ok [[:w 1 1] [:w 1 2]]", "ok [[:r 1 1]]", "ok [[:r 1 2]]"})),
              Contains("G1b"));
}

TEST(RwRegister, CircularFlowOfInformation) {
  EXPECT_THAT(told(check_concurrent({"ok [[:w 1 1] [:r 2 1]]", "ok [[:w 2 1] [:r 1 1]]"})),
              ElementsAre("G1c"));
}

TEST(RwRegister, ReadSkew) {
  EXPECT_THAT(told(check_concurrent({"ok [[:w 1 1] [:w 2 1]]", "ok [[:r 1 1] [:r 2 nil]]"})),
              ElementsAre("G-single-item"));
}

TEST(RwRegister, WhoReadsItsOwnLaterWriteIsNotSaidToHaveMissedIt) {
  const TxnHistory history =
      sequential(Values::registers, {"ok [[:r 1 1] [:w 1 1]]", "ok [[:r 1 1]]"});
  EXPECT_THAT(in_words(check_rw_register(history), history),
              HasSubstr("T1 read key 1 as 1, and T2 wrote the same value after reading it."));
}

TEST(RwRegister, WriteSkewIsAllowedBySnapshots) {
  const Txns txns = {"ok [[:r 1 nil] [:w 2 1]]", "ok [[:r 2 nil] [:w 1 1]]"};
  EXPECT_THAT(told(check_concurrent(txns)), ElementsAre("G2-item"));
  EXPECT_EQ(check_concurrent(txns, {Model::snapshot_isolation}).validity, Validity::valid);
}

TEST(RwRegister, LostUpdate) {
  EXPECT_THAT(told(check_concurrent({"ok [[:r 1 nil] [:w 1 1]]", "ok [[:r 1 nil] [:w 1 2]]"})),
              ElementsAre("G2-item", "lost-update"));
}

TEST(RwRegister, LongFork) {
  EXPECT_THAT(told(check_concurrent({"ok [[:w 1 1]]", "ok [[:w 2 1]]", "ok [[:r 1 1] [:r 2 nil]]",
                                     "ok [[:r 1 nil] [:r 2 1]]"},
                                    {Model::snapshot_isolation})),
              ElementsAre("G-nonadjacent-item"));
}

// The writers 1 to 40 and the first reader missed each other's writes, which snapshots allow. Only
// the last writer was seen by who did not see all that it wrote.
TEST(RwRegister, ReadSkewIsFoundAmongAnyNumberOfReadersAndWriters) {
  Txns txns;
  std::string reader = "ok [[:r 0 nil] [:r 99 1]";
  for (int i = 1; i <= 40; ++i) {
    txns.push_back(fmt::format("ok [[:w 0 {}] [:r {} nil]]", i, 100 + i));
    reader += fmt::format(" [:w {} 1]", 100 + i);
  }
  txns.emplace_back("ok [[:w 0 41] [:w 99 1]]");
  txns.push_back(reader + "]");
  for (int i = 0; i < 10; ++i) txns.emplace_back("ok [[:r 0 nil]]");
  EXPECT_THAT(told(check_concurrent(txns, {Model::snapshot_isolation})),
              ElementsAre("G-single-item"));
}

// Maelstrom leaves out that a search gave up. Who asks for every kind is told.
TEST(RwRegister, WhereACompleteSearchGivesUpThereIsNoVerdict) {
  Findings findings;
  findings.limits.push_back({.kind = Anomaly::G_single_item, .absent = {}, .component_size = 2});
  const auto validity = [&](CycleSearch search) {
    return judge(Values::registers, findings, {Model::snapshot_isolation}, search).validity;
  };
  EXPECT_EQ(validity(CycleSearch::as_original), Validity::valid);
  EXPECT_EQ(validity(CycleSearch::complete), Validity::unknown);
  findings.empty_graph = true;
  EXPECT_EQ(validity(CycleSearch::complete), Validity::invalid);
}

TEST(RwRegister, StaleReadIsWrongOnlyInRealTime) {
  const Txns txns = {"ok [[:w 1 1]]", "ok [[:r 1 nil]]"};
  EXPECT_THAT(told(check_sequential(txns)), ElementsAre("G-single-item-realtime"));
  EXPECT_EQ(check_sequential(txns, {Model::serializable}).validity, Validity::valid);
}

TEST(RwRegister, InternalInconsistency) {
  EXPECT_THAT(told(check_concurrent({"ok [[:w 1 1]]", "ok [[:r 1 1] [:r 1 2]]", "ok [[:w 1 2]]"},
                                    {Model::read_atomic})),
              ElementsAre("internal"));
}

TEST(RwRegister, AfterAReadOfNilAnythingMayBeRead) {
  EXPECT_THAT(check_concurrent({"ok [[:w 1 1]]", "ok [[:r 1 nil] [:r 1 1]]"}).findings.internal,
              IsEmpty());
}

TEST(RwRegister, CyclicVersionsTakeTheOrderOfEveryKeyAway) {
  // Key 1 goes from 1 to 2 and from 2 to 1. The stale read of key 2, without which there would be
  // an anomaly, rests on nothing but the order that nil comes first.
  const Txns cyclic = {"ok [[:r 1 1] [:w 1 2]]", "ok [[:r 1 2] [:w 1 1]]"};
  const TxnResult result = check_concurrent(cyclic, {Model::read_uncommitted});
  EXPECT_THAT(told(result), ElementsAre("cyclic-versions"));
  EXPECT_EQ(result.findings.cyclic_versions.size(), 1U);
}

TEST(RwRegister, ValuesThatNobodyWroteAreNotSeen) {
  EXPECT_EQ(check_concurrent({"ok [[:r 1 77] [:w 2 1]]", "ok [[:r 2 1]]"}).validity,
            Validity::valid);
}

TEST(RwRegister, IndeterminateWritersAreNotInTheGraph) {
  // Read before it was begun.
  EXPECT_EQ(check_sequential({"ok [[:r 1 1]]", "info [[:w 1 1]]", "ok [[:w 2 1]]", "ok [[:r 2 1]]"})
                .validity,
            Validity::valid);
}

TEST(RwRegister, WritesWithoutAReadBetweenThemHaveNoOrder) {
  EXPECT_EQ(check_sequential({"ok [[:w 1 1]]", "ok [[:w 1 2]]", "ok [[:r 1 1]]"}).validity,
            Validity::valid);
}

TEST(RwRegister, WhereNothingDependsOnAnythingItIsInvalid) {
  const TxnResult result = check_concurrent({"ok [[:w 1 1]]"});
  EXPECT_EQ(result.validity, Validity::invalid);
  EXPECT_THAT(told(result), ElementsAre("empty-transaction-graph"));
}

TEST(RwRegister, WhatTheOriginalThrowsAtHasNoVerdict) {
  const TxnResult twice = check_concurrent({"ok [[:w 1 1]]", "ok [[:w 1 1]]", "ok [[:r 1 1]]"});
  EXPECT_EQ(twice.validity, Validity::unknown);
  EXPECT_TRUE(twice.failure);
  // As long as nobody reads it, it does not matter.
  const TxnResult unread = check_concurrent({"ok [[:w 1 1]]", "ok [[:w 1 1]]", "ok [[:r 1 nil]]"});
  EXPECT_FALSE(unread.failure);
}

// The original takes the one that succeeded for the one that was read. Each of these can have
// happened in the order in which it stands here.
TEST(RwRegister, AValueThatWasWrittenTwiceTellsNothing) {
  for (const Txns& txns : {Txns{"info [[:w 1 5]]", "ok [[:r 1 5]]", "ok [[:w 1 5]]"},
                           Txns{"fail [[:w 1 5]]", "ok [[:w 1 5]]", "ok [[:r 1 5]]"},
                           Txns{"ok [[:w 1 1]]", "ok [[:w 1 nil]]", "ok [[:r 1 nil]]"},
                           Txns{"ok [[:w 1 7]]", "ok [[:w 1 5]]", "ok [[:r 1 5] [:w 1 7]]"}}) {
    const TxnResult result = check_sequential(txns);
    EXPECT_EQ(result.validity, Validity::unknown) << txns.front();
    ASSERT_TRUE(result.failure) << txns.front();
    EXPECT_THAT(result.failure->words, HasSubstr("is written to key 1 more than once"));
  }
}

// Two million pairs are looked at; where there are more, the result says that something may be
// missing.
TEST(RwRegister, AKeyThatTooManyReadAndOverwroteIsSearchedInPart) {
  Txns txns;
  for (int i = 1; i <= 1500; ++i) txns.push_back(fmt::format("ok [[:r 0 nil] [:w 0 {}]]", i));
  const TxnResult result = check_concurrent(txns, {Model::serializable});
  EXPECT_THAT(told(result), ElementsAre("G2-item", "lost-update"));
  EXPECT_FALSE(result.findings.limits.empty());
}

}  // namespace
}  // namespace bruit::workbench::txn::rw_register_test
