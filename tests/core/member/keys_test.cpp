// The keys of whole members: the journal, the tree, loading and leaving.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_keys_test {
namespace {

using namespace member_cluster;
using testing::ElementsAre;
using testing::IsEmpty;
using Outcome = Completion::Outcome;

class MemberKeys : public testing::Test {
 protected:
  std::optional<Outcome> commit(const std::string& address, std::vector<keys::Write> writes,
                                const std::vector<Value>& values = {}) {
    std::optional<Outcome> refusal;
    cluster.call(address, [&](Member& at, auto& output) {
      refusal = at.commit(writes, values, cluster.now.time_since_epoch(), cluster.now, output);
    });
    return refusal;
  }
  void set(const std::string& address, const std::string& key, std::optional<std::string> value,
           Duration ttl = {}) {
    EXPECT_EQ(commit(address, {{0, key, std::move(value), ttl}}), std::nullopt);
  }
  // One character for each of the addresses.
  std::string get(const std::string& addresses, const std::string& key) {
    std::string values;
    for (const char address : addresses) {
      const keys::PackedRow* row =
          cluster.member({address}).view_keys(false, cluster.now).find(0, key);
      values += row != nullptr ? std::string(row->value()) : "-";
    }
    return values;
  }
  bool is_complete(const std::string& address) {
    return cluster.member(address).keys().is_complete();
  }
  std::size_t stored_rows(const std::string& address) {
    return cluster[address].disk.value().keys.rows();
  }
  void restart(const std::string& address, std::vector<std::string> seeds = {"a"}) {
    cluster.start(address, std::move(seeds), Disk(cluster[address].disk.value()));
  }
  // Counts the messages of one kind from now on, and loses the first `lost`.
  template <typename Kind>
  void count(int lost = 0) {
    counted = 0;
    cluster.loses = [this, lost](auto&, const Send& send) {
      return std::holds_alternative<Kind>(send.message) && counted++ < lost;
    };
  }

  MemberCluster cluster;
  int counted = 0;
};

TEST_F(MemberKeys, AWriteIsHiddenUntilItIsDurableAndThenTravelsWithoutASync) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  start_three(cluster);
  set("c", "first", "0");
  cluster.run(1s);
  count<keys::Fetch>();
  cluster["b"].disk_result.reset();
  set("b", "k", "1");
  cluster.run(1s);
  EXPECT_EQ(get("abc", "k"), "---");
  EXPECT_THAT(cluster["b"].key_outcomes, IsEmpty());
  cluster["b"].disk_result = Member::WriteResult::durable;
  cluster.run(40ms);
  EXPECT_EQ(get("abc", "k"), "111");
  EXPECT_THAT(cluster["b"].key_outcomes, ElementsAre(Outcome::published));
  for (int i = 0; i < 300; ++i, cluster.run(7ms)) set(i % 2 == 0 ? "b" : "c", "k", "2");
  cluster.run(1s);
  EXPECT_EQ(counted, 0);
  EXPECT_THAT(cluster["a"].delivered, IsEmpty());
}

TEST_F(MemberKeys, UpdatesArePacedAndAClusterFallsSilentAfterwards) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  cluster.start("a", {});
  cluster.start("b", {"a"});
  cluster.run(5s);
  count<keys::Probe>();
  cluster.run(10min);
  EXPECT_EQ(counted, 0) << "no key was ever written";
  count<keys::Updates>();
  for (int i = 0; i < 1000; ++i, cluster.run(1ms)) set("b", "k", "1");
  EXPECT_THAT(counted, testing::AllOf(testing::Ge(40), testing::Le(45)));
  cluster.run(2s);
  count<keys::Probe>();
  cluster.run(10min);
  EXPECT_EQ(counted, 20) << "one sweep of each member per minute";
}

TEST_F(MemberKeys, ALostUpdateIsRepairedWithoutTheSweep) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  start_three(cluster);
  set("b", "k", "1");
  cluster.run(1s);
  count<keys::Updates>(100);
  set("b", "k", "2");
  cluster.run(700ms);
  EXPECT_EQ(get("abc", "k"), "222");
}

TEST_F(MemberKeys, WritesAloneMakeTheTreeReplaceADeadHub) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  start_three(cluster);
  set("c", "k", "1");
  cluster.run(1s);
  cluster.kill("a");
  set("c", "k", "2");
  cluster.run(4s);
  EXPECT_EQ(get("bc", "k"), "22");
}

TEST_F(MemberKeys, WritesAloneReachAMemberWhoseLinkToTheHubIsBroken) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  cluster.options.rounds.sweep_interval = 1h;
  start_three(cluster);
  set("a", "k", "1");
  cluster.run(10s);
  cluster.is_cut = [](auto& from, auto& to) { return from == "a" && to == "c"; };
  set("a", "k", "2");
  cluster.run(4s);
  EXPECT_EQ(get("abc", "k"), "222");
  cluster.run(1min);
  set("a", "k", "3");
  cluster.run(100ms);
  EXPECT_EQ(get("abc", "k"), "333");
}

TEST_F(MemberKeys, AReconnectionRepairsANeighbourThatHasLostItsState) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  start_three(cluster);
  set("a", "k", "1");
  cluster.run(350ms);
  cluster.isolate("b");
  restart("b");
  cluster.run(9s);
  ASSERT_EQ(get("b", "k"), "-");
  cluster.heal();
  cluster.loses = [](const std::string& from, const Send& send) {
    return from == "b" && std::holds_alternative<keys::Probe>(send.message);
  };
  const NodeId b = cluster.member("b").self();
  cluster.call("a", [&](Member& at, auto& output) { at.reconnected(b, cluster.now, output); });
  cluster.run(50ms);
  EXPECT_EQ(get("b", "k"), "1");
}

TEST_F(MemberKeys, ADeleteOutlastsAnAbsenceBeyondTheRetention) {
  cluster.options.rounds.retention = {.age_max = 1s};
  start_three(cluster);
  set("a", "ban", "1");
  cluster.run(1s);
  const Disk disk = cluster["c"].disk.value();
  cluster.kill("c");
  set("b", "ban", {});
  cluster.run(2h);
  cluster.start("c", {"a"}, disk);
  EXPECT_EQ(get("c", "ban"), "1");
  cluster.run(1s);
  EXPECT_EQ(get("abc", "ban"), "---");
}

TEST_F(MemberKeys, AFailedWriteTakesKeysAndValuesBackTogether) {
  for (const auto result : {Member::WriteResult::failed, Member::WriteResult::unknown}) {
    const Outcome first =
        result == Member::WriteResult::failed ? Outcome::broken_journal : Outcome::unknown;
    cluster = {};
    start_three(cluster);
    cluster["a"].disk_result = result;
    EXPECT_EQ(commit("a", {{0, "k", "1"}}, {Value("v")}), std::nullopt);
    set("a", "behind", "1");
    cluster.run(10ms);
    EXPECT_THAT(cluster["a"].key_outcomes, ElementsAre(first, Outcome::broken_journal));
    EXPECT_THAT(cluster["a"].outcomes(), ElementsAre(first));
    EXPECT_EQ(commit("a", {{0, "k", "2"}}), Outcome::broken_journal);
    cluster["a"].disk_result = Member::WriteResult::durable;
    cluster.run(2s);
    count<keys::Fetch>();
    EXPECT_EQ(commit("a", {{0, "j", "3"}}, {Value("w")}), std::nullopt);
    cluster.run(1s);
    restart("a");
    EXPECT_EQ(get("abc", "k") + get("abc", "behind") + get("abc", "j"), "------333");
    EXPECT_THAT(cluster["b"].delivered, ElementsAre("w"));
  }
}

TEST_F(MemberKeys, OnlyADeleteIsWrittenInThePauseAfterAFailedWrite) {
  start_three(cluster);
  set("a", "old", "1");
  cluster.run(1s);
  cluster["a"].disk_result = Member::WriteResult::failed;
  set("a", "new", "1");
  cluster.run(10ms);
  cluster["a"].disk_result = Member::WriteResult::durable;
  EXPECT_EQ(commit("a", {{0, "old"}, {0, "new", "1"}}), Outcome::broken_journal);
  EXPECT_EQ(commit("a", {{0, "old"}}, {Value("v")}), Outcome::broken_journal);
  EXPECT_EQ(commit("a", {{0, "old", {}, 1h, true}}), Outcome::broken_journal);
  set("a", "old", {});
  EXPECT_EQ(commit("a", {{0, "new", "1"}}), Outcome::broken_journal);
  cluster.run(10ms);
  EXPECT_THAT(cluster["a"].key_outcomes,
              ElementsAre(Outcome::published, Outcome::broken_journal, Outcome::published));
  EXPECT_EQ(commit("a", {{0, "new", "1"}}), Outcome::broken_journal);
  cluster.run(1s);
  set("a", "new", "2");
  cluster.run(1s);
  EXPECT_EQ(get("abc", "old") + get("abc", "new"), "---222");
}

TEST_F(MemberKeys, AHangingWriteCompletesAsUnknownAndMayStillArrive) {
  start_three(cluster);
  cluster["a"].disk_result.reset();
  set("a", "k", "1");
  cluster.run(11s);
  EXPECT_THAT(cluster["a"].key_outcomes, ElementsAre(Outcome::unknown));
  cluster["a"].disk_result = Member::WriteResult::durable;
  cluster.run(1s);
  set("a", "j", "2");
  EXPECT_EQ(cluster["a"].key_outcomes.size(), 1U);
  cluster.run(1s);
  EXPECT_THAT(cluster["a"].key_outcomes, ElementsAre(Outcome::unknown, Outcome::published));
  EXPECT_EQ(get("abc", "k"), "111");
}

TEST_F(MemberKeys, KeysDoNotWaitForAFullBacklogButATransactionWithValuesIsRefusedWhole) {
  cluster.options.rounds.unreplicated_bytes_max = 100;
  start_three(cluster);
  cluster.isolate("b");
  cluster.publish("b", "fits");
  cluster.publish("b", "waits");
  EXPECT_EQ(commit("b", {{0, "mixed", "1"}}, {Value("v")}), Outcome::unconfirmed);
  set("b", "k", "1");
  cluster.run(10ms);
  EXPECT_THAT(cluster["b"].key_outcomes, ElementsAre(Outcome::published));
  cluster.heal();
  cluster.run(5s);
  EXPECT_EQ(get("abc", "k") + get("abc", "mixed"), "111---");
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("fits", "waits"));
}

TEST_F(MemberKeys, AMemberInMemoryCompletesATransactionAtOnceAndKeepsTheOrderOfValues) {
  cluster.options.keys.bytes_max = 300;
  cluster.start("a", {});
  cluster.call("a", [&](Member& at, auto& output) {
    at.publish(Value("1"), cluster.now);
    at.commit({{0, "k", "1"}}, std::vector{Value("2")}, {}, cluster.now, output);
  });
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("1", "2"));
  EXPECT_THAT(cluster["a"].key_outcomes, ElementsAre(Outcome::published));
  EXPECT_EQ(commit("a", {{0, "j", "1"}}, {Value("3")}), Outcome::keys_full);
  set("a", "absent", {});
  EXPECT_EQ(cluster["a"].key_outcomes.size(), 2U);
  EXPECT_EQ(cluster["a"].delivered.size(), 2U);
}

TEST_F(MemberKeys, ValuesWithinTheirRoomAreStoredWithTheKeysThatFollowThem) {
  cluster.options.rounds.unreplicated_bytes_max = 1'000'000;
  cluster.options.rounds.message_size_max = 100'000;  // The room leaves this much for a fence.
  start_three(cluster);
  cluster.isolate("b");
  std::size_t published = 0;
  cluster.call("b", [&](Member& at, auto& output) {
    for (; at.value_room(cluster.now) > 0; ++published) {
      at.publish(Value(std::string(10'000, 'v')), cluster.now);
      at.commit({{0, "k", "1"}}, {}, cluster.now.time_since_epoch(), cluster.now, output);
    }
    at.submit_waiting(cluster.now, output);
    at.force_leave(cluster.now, output);
  });
  // A value that still waited would have been refused.
  EXPECT_GT(published, 50U);
  EXPECT_EQ(cluster["b"].outcomes(), std::vector(published, Outcome::unknown));
}

TEST_F(MemberKeys, AWaitForTheStagedKeysSharesTheirOutcomeAndIsNeverRefused) {
  cluster.start_durable("a");
  cluster.run(6s);
  const auto await = [&] {
    cluster.call("a", [&](Member& at, auto&) { at.await_staged_keys(cluster.now); });
  };
  EXPECT_GT(cluster.member("a").key_room(cluster.now), 0U);
  cluster["a"].disk_result = Member::WriteResult::failed;
  set("a", "k", "1");
  await();
  EXPECT_THAT(cluster["a"].key_outcomes, IsEmpty());
  cluster.run(10ms);
  EXPECT_EQ(cluster.member("a").key_room(cluster.now), 0U);
  await();
  EXPECT_THAT(cluster["a"].key_outcomes,
              ElementsAre(Outcome::broken_journal, Outcome::broken_journal, Outcome::published));
  EXPECT_EQ(cluster.member("a").keys().idle_writes(), 0U);
}

TEST_F(MemberKeys, ASlowDiskBoundsTheStagedWrites) {
  cluster.options.pending_bytes_max = 1000;
  cluster.start_durable("a");
  for (int i = 0; i < 5; ++i) set("a", "k", "1");
  EXPECT_EQ(commit("a", {{0, "k", "1"}}), Outcome::slow_journal);
}

TEST_F(MemberKeys, DowntimeCountsOnTheWallClock) {
  cluster.start_durable("a");
  set("a", "k", "1", 100s);
  cluster.run(10s);
  const Disk disk = cluster["a"].disk.value();
  cluster.kill("a");
  cluster.run(80s);
  cluster.start("a", {}, disk);
  cluster.run(10s - 1ms);
  EXPECT_EQ(get("a", "k"), "1");
  cluster.run(1ms);
  EXPECT_EQ(get("a", "k"), "-");
}

TEST_F(MemberKeys, ASuspendHidesAKeyButIsNoRunningTime) {
  cluster.start("a", {});
  set("a", "k", "1", 20min);
  cluster.now += 30min;
  cluster.call("a", [&](Member& at, auto&) {
    EXPECT_TRUE(at.set_clocks(cluster.now.time_since_epoch(), 30min, cluster.now));
    EXPECT_FALSE(at.set_clocks(cluster.now.time_since_epoch(), 29min, cluster.now));
  });
  const keys::Table& table = cluster.member("a").keys().state().table();
  EXPECT_EQ(get("a", "k"), "-");
  cluster.run(20min - 1ms);
  EXPECT_EQ(table.rows(), 1U);
  cluster.run(1ms);
  EXPECT_EQ(table.rows(), 0U);
}

TEST_F(MemberKeys, ExpiredRowsWaitForAMissingMemberAndGoWithoutOne) {
  start_three(cluster);
  set("a", "k", "1", 10s);
  cluster.run(1s);
  set("c", "early", "1", 1s);
  cluster.run(1s);
  cluster.isolate("c");
  EXPECT_EQ(commit("c", {{0, "k", std::nullopt, 1h, true}}), std::nullopt);
  cluster.run(5min);
  EXPECT_EQ(get("abc", "k"), "--1");
  EXPECT_EQ(stored_rows("a"), 2U);
  cluster.heal();
  cluster.run(1min);
  EXPECT_EQ(get("abc", "k"), "111");
  EXPECT_EQ(cluster.member("a").keys().state().table().rows_of(keys::Name::of(0, "early")).size(),
            0U);
}

TEST_F(MemberKeys, WithAWallClockThatIsBehindDowntimeDoesNotCountAndACrashLosesLittleRunningTime) {
  cluster.has_wall_clocks = false;
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  cluster.start_durable("a");
  cluster.run(1s);
  set("a", "k", "1", 100s);
  cluster.run(55s);
  const Duration at_crash = cluster["a"].disk.value().keys.read().running_time;
  EXPECT_GE(at_crash, 46s);
  restart("a");
  cluster.run(25s);
  cluster.call("a", [&](Member& at, auto& output) { at.stop(cluster.now, output); });
  cluster.run(10ms);
  const Disk disk = cluster["a"].disk.value();
  cluster.kill("a");
  cluster.run(1h);
  cluster.start("a", {}, disk);
  cluster.run(101s - at_crash - 25s - 1ms);
  EXPECT_EQ(get("a", "k"), "1");
  cluster.run(1ms);
  EXPECT_EQ(get("a", "k"), "-");
  cluster.run(1s);
  EXPECT_EQ(stored_rows("a"), 0U);
  const std::size_t writes = cluster["a"].writes;
  cluster.run(1min);
  EXPECT_EQ(cluster["a"].writes, writes);
}

TEST_F(MemberKeys, ANewMemberIsCompleteOnlyWithTheWholeStateAndRemembersThat) {
  cluster.start_durable("a");
  cluster.run(5s + 10ms);
  EXPECT_TRUE(is_complete("a"));
  set("a", "k", "1");
  cluster.loses = [](auto&, const Send& send) {
    return std::holds_alternative<keys::Page>(send.message);
  };
  cluster.start_durable("b", {"a"});
  cluster.start_durable("c", {"b"});
  cluster.run(30s);
  EXPECT_FALSE(is_complete("b") || is_complete("c"));
  count<keys::Page>();
  cluster.run(40s);
  EXPECT_EQ(get("bc", "k"), "11");
  cluster.isolate("b");
  restart("b");
  EXPECT_TRUE(is_complete("b") && is_complete("c"));
}

TEST_F(MemberKeys, AColdStartWaitsForEverySeedAndForTheirSeeds) {
  cluster.start("a", {"a", "b"});
  cluster.start("b", {"a", "c"});
  cluster.run(1min);
  EXPECT_FALSE(is_complete("a") || is_complete("b"));
  set("b", "k", "1");
  cluster.start("c", {"a", "b", "c"});
  cluster.run(2s);
  EXPECT_TRUE(is_complete("a") && is_complete("b") && is_complete("c"));
  EXPECT_EQ(get("abc", "k"), "111");
}

TEST_F(MemberKeys, ALeavingMemberWaitsUntilAnHeirHasItsKeysOnDisk) {
  start_three(cluster);
  cluster["a"].disk_result = cluster["c"].disk_result = std::nullopt;
  cluster.call("b", [&](Member& at, auto& output) {
    at.commit({{0, "k", "1"}}, {}, {}, cluster.now, output);
    at.leave(cluster.now, output);
  });
  EXPECT_EQ(commit("b", {{0, "j", "1"}}), Outcome::leaving);
  cluster.run(5s);
  EXPECT_FALSE(cluster.member("b").has_left());
  cluster["c"].disk_result = Member::WriteResult::durable;
  cluster.run(2s);
  EXPECT_TRUE(cluster.member("b").has_left());
  EXPECT_EQ(cluster["c"].disk.value().keys.rows(), 1U);
}

TEST_F(MemberKeys, NoHeirVouchesForALeavingMemberWhoseWritesAreStillStaged) {
  start_three(cluster);
  set("b", "k", "1");
  cluster.run(1s);
  cluster["b"].disk_result.reset();
  set("b", "staged", "2");
  cluster.leave("b");
  cluster.run(3s);
  cluster.loses = [](const std::string& from, const Send& send) {
    return from == "b" && std::holds_alternative<keys::Updates>(send.message);
  };
  cluster["b"].disk_result = Member::WriteResult::durable;
  for (int i = 0; i < 5000 && !cluster.member("b").has_left(); ++i) cluster.run(1ms);
  ASSERT_TRUE(cluster.member("b").has_left());
  EXPECT_EQ(std::max(stored_rows("a"), stored_rows("c")), 2U);
}

TEST_F(MemberKeys, AMemberWithADiskNeedsAnHeirWithOneForItsKeysAndForItsValues) {
  for (const bool has_key : {true, false}) {
    cluster = {};
    cluster.options.roster.remove_after = cluster.options.roster.forget_after;
    cluster.start_durable("a");
    cluster.start_durable("b", {"a"});
    cluster.start("c", {"a"});
    cluster.run(2s);
    const Disk disk = cluster["b"].disk.value();
    cluster.kill("b");
    has_key ? set("a", "k", "1") : void(cluster.publish("a", "v"));
    cluster.run(1s);
    restart("a");
    cluster.leave("a");
    cluster.run(30s);
    EXPECT_FALSE(cluster.member("a").has_left());
    cluster.start("b", {"a"}, disk);
    cluster.run(15s);
    EXPECT_TRUE(cluster.member("a").has_left());
    EXPECT_EQ(has_key ? stored_rows("b") : cluster["b"].disk.value().entries.size(), 1U);
  }
}

TEST_F(MemberKeys, AnHeirInMemorySufficesForAMemberInMemoryOrWhenNoDiskStays) {
  cluster.options.roster.remove_after = cluster.options.roster.forget_after;
  cluster.start_durable("a");
  cluster.start_durable("b", {"a"});
  for (const char* address : {"c", "d"}) cluster.start(address, {"a"});
  cluster.run(2s);
  set("d", "k", "1");
  cluster.is_cut = [](auto& from, auto& to) { return (from < "c") != (to < "c"); };
  cluster.leave("d");
  cluster.run(10s);
  EXPECT_TRUE(cluster.member("d").has_left());
  cluster.heal();
  cluster.run(10s);
  for (const char* address : {"a", "b"}) cluster.leave(address);
  cluster.run(10s);
  EXPECT_TRUE(cluster.member("a").has_left() && cluster.member("b").has_left());
}

TEST_F(MemberKeys, ASyncIsStoredInSmallTransactionsAndContinuesAfterARestartWithAnotherPeer) {
  cluster.options.keys = {.page_bytes_min = 400, .page_bytes_max = 400, .unstored_bytes_max = 800};
  cluster.start_durable("a");
  cluster.start_durable("b", {"a"});
  for (int i = 0; i < 1000; ++i) set("a", std::to_string(1000 + i), "four");
  cluster.run(5s);
  std::size_t records = 0;
  cluster.loses = [&](auto&, const Send& send) {
    if (const auto* page = std::get_if<keys::Page>(&send.message)) records += page->records.size();
    return false;
  };
  const auto run_until_stored = [&](std::size_t rows) {
    for (int i = 0; i < 3000 && stored_rows("c") < rows; ++i) {
      const std::size_t before = stored_rows("c");
      cluster.run(1ms);
      ASSERT_LE(stored_rows("c"), before + 40);
    }
    ASSERT_GE(stored_rows("c"), rows);
  };
  cluster.is_cut = [](auto& from, auto& to) { return from == "c" && to == "b"; };
  cluster.start_durable("c", {"a"});
  run_until_stored(500);
  EXPECT_FALSE(is_complete("c"));
  cluster.kill("a");
  cluster.heal();
  restart("c", {"b"});
  run_until_stored(1000);
  cluster.run(1s);
  EXPECT_TRUE(is_complete("c"));
  EXPECT_LE(records, 1040U);
}

TEST_F(MemberKeys, ASyncContinuesWithinSecondsAfterAnOutageOfAnyLength) {
  for (const Duration outage : {Duration(3s), Duration(34s), Duration(10min)}) {
    cluster = {};
    cluster.options.roster.remove_after = cluster.options.roster.forget_after;
    cluster.options.keys = {.page_bytes_min = 400, .page_bytes_max = 400};
    cluster.found("a", {});
    for (int i = 0; i < 200; ++i) set("a", std::to_string(1000 + i), "four");
    cluster.start("b", {"a"});
    while (cluster.member("b").keys().state().table().rows() < 100) cluster.run(1ms);
    cluster.isolate("b");
    cluster.run(outage);
    ASSERT_FALSE(is_complete("b"));
    cluster.heal();
    cluster.run(2500ms);
    EXPECT_TRUE(is_complete("b"));
  }
}

TEST_F(MemberKeys, WhenAllLeaveTheLastOneHasEveryKey) {
  start_three(cluster);
  cluster.is_cut = [](auto&, auto&) { return true; };
  for (const char* address : {"a", "b", "c"}) {
    set(address, address, "1");
    cluster.leave(address);
  }
  cluster.run(5s);
  cluster.heal();
  cluster.run(20s);
  EXPECT_TRUE(cluster.member("a").has_left());
  EXPECT_EQ(get("a", "a") + get("a", "b") + get("a", "c"), "111");
}

TEST_F(MemberKeys, AMessageAboutKeysMakesAProcessSeniorToAnUnconnectedClone) {
  cluster.start_durable("a");
  const std::uint64_t alone = cluster.seniority("a");
  cluster.call("a", [&](Member& at, auto& output) {
    at.receive(cluster.new_id(), keys::Updates{}, cluster.now, output);
  });
  EXPECT_GT(cluster.seniority("a"), alone);
}

TEST_F(MemberKeys, AForcedLeaveCompletesThePendingWritesAsUnknown) {
  start_three(cluster);
  set("b", "k", "1");
  cluster.call("b", [&](Member& at, auto& output) { at.force_leave(cluster.now, output); });
  cluster.run(1s);
  EXPECT_THAT(cluster["b"].key_outcomes, ElementsAre(Outcome::unknown));
}

}  // namespace
}  // namespace bruit::core::member_keys_test
