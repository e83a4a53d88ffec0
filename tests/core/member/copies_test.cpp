// The census of the members that hold a member's writes.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_copies_test {
namespace {

using namespace member_cluster;
using testing::ElementsAre;
using testing::IsEmpty;

// Each test runs with a value, and with a key.
class MemberCopies : public testing::TestWithParam<bool> {
 protected:
  MemberCopies() { start_three(cluster); }

  void write(const std::string& text) {
    if (GetParam()) {
      cluster.call("b", [&](Member& at, auto& output) {
        at.commit({{0, text, "1"}}, {}, cluster.now.time_since_epoch(), cluster.now, output);
      });
    } else {
      cluster.publish("b", text);
    }
    cluster.run(3ms);  // until it is durable
  }
  std::size_t stored(const std::string& address) {
    const Disk& disk = cluster[address].disk.value();
    return GetParam() ? disk.keys.rows() : disk.entries.size();
  }
  void await(std::size_t members, bool is_durable, Duration timeout = 10s) {
    cluster.call("b", [&](Member& at, auto& output) {
      at.await_copies({members, is_durable, cluster.now + timeout}, output);
    });
  }
  std::vector<std::size_t> results() {
    std::vector<std::size_t> members;
    for (const Copies::Result& result : std::exchange(cluster["b"].copies, {})) {
      members.push_back(result.members);
    }
    return members;
  }

  MemberCluster cluster;
};

TEST_P(MemberCopies, APeerAnswersForItsMemoryAtOnceAndForItsDiskAfterTheWrite) {
  cluster["c"].disk_result.reset();
  write("x");
  await(2, false);
  await(2, true);
  cluster.run(2s);
  EXPECT_THAT(results(), ElementsAre(2));
  EXPECT_EQ(stored("c"), 0U);
  cluster["c"].disk_result = Member::WriteResult::durable;
  cluster.run(20ms);
  EXPECT_THAT(results(), ElementsAre(2));
  EXPECT_EQ(stored("a") + stored("c"), 2U);
}

TEST_P(MemberCopies, AQuestionMakesThePeerWriteItsJournalEarly) {
  write("x");
  await(2, true);
  cluster.run(150ms);
  EXPECT_THAT(results(), ElementsAre(2));
}

TEST_P(MemberCopies, APeerThatHearsOnlyTheQuestionDoesNotConfirm) {
  write("old");
  await(2, false);
  cluster.run(1s);
  EXPECT_THAT(results(), ElementsAre(2));
  cluster.loses = [&](auto&, const Send& send) {
    return send.to == cluster.member("c").self() &&
           !std::holds_alternative<roster::Update>(send.message);
  };
  write("new");
  await(2, false, 3s);
  cluster.run(2999ms);
  EXPECT_THAT(results(), IsEmpty());
  cluster.run(1ms);
  EXPECT_THAT(results(), ElementsAre(1));
}

TEST_P(MemberCopies, LostQuestionsAreRepeatedWhileACallIsOpen) {
  write("x");
  cluster.run(1s);
  cluster.isolate("b");
  await(2, true);
  cluster.run(2500ms);
  cluster.heal();
  cluster.run(600ms);
  EXPECT_THAT(results(), ElementsAre(2));
  int questions = 0;
  cluster.loses = [&](auto&, const Send& send) {
    const auto* update = std::get_if<roster::Update>(&send.message);
    if (update != nullptr && update->is_of_copies) ++questions;
    return false;
  };
  cluster.run(5s);
  EXPECT_EQ(questions, 0);
}

TEST_P(MemberCopies, TheAnswerToAQuestionThatARevertHasUndoneDoesNotCount) {
  const Member& member = cluster.member("b");
  const NodeId peer = cluster.member("a").self();
  write("x");
  Copies undone(member.node(), member.keys(), true, 7);
  Copies reverted = undone;
  std::vector<Copies::Result> ended;
  const auto ask = [&](Copies& copies) {
    Outbox outbox;
    copies.begin({.deadline = cluster.now + 10s});
    copies.settle(cluster.now, outbox, ended);
    return std::get<roster::Update>(outbox.sends.at(0).message).question;
  };
  const std::uint64_t before = ask(undone);
  write("y");
  const std::uint64_t after = ask(reverted);

  reverted.receive(peer, {.answer = before, .is_of_copies = true}, cluster.now);
  reverted.end_due(cluster.now, ended);
  EXPECT_THAT(ended, IsEmpty());
  reverted.receive(peer, {.answer = after, .is_of_copies = true}, cluster.now);
  reverted.end_due(cluster.now, ended);
  EXPECT_EQ(ended.size(), 1U);
}

TEST_P(MemberCopies, AMemberInMemoryHasNoDiskAndOneThatLeavesNoCopy) {
  cluster.start("d", {"a"});
  cluster.run(1s);
  write("x");
  await(9, false, 1s);
  await(9, true, 1s);
  cluster.run(1s);
  EXPECT_THAT(results(), ElementsAre(3, 2));
  cluster.loses = [](const std::string& from, const Send& send) {
    return from == "c" && !std::holds_alternative<roster::Update>(send.message);
  };
  cluster.publish("c", "keeps it from leaving");
  cluster.leave("c");
  await(9, false, 1s);
  cluster.run(1s);
  EXPECT_FALSE(cluster.member("c").has_left());
  EXPECT_THAT(results(), ElementsAre(2));
}

TEST_P(MemberCopies, CallsEndWhileLaterWritesKeepComing) {
  for (int i = 0; i < 300; ++i) {
    write(std::to_string(i));
    await(2, true);
  }
  EXPECT_GT(results().size(), 200U);
}

TEST_P(MemberCopies, AStopEndsEveryCall) {
  await(3, false);
  cluster.run(1s);
  cluster.call("b", [&](Member& at, auto& output) { at.stop(cluster.now, output); });
  await(1, false);
  EXPECT_THAT(results(), ElementsAre(2, 0));
}

TEST_P(MemberCopies, ADeleteThatFindsNothingWaitsForTheDeleteBeforeIt) {
  const auto commit = [&](const std::string& address, std::optional<std::string> value) {
    cluster.call(address, [&](Member& at, auto& output) {
      at.commit({{0, "k", value}}, {}, cluster.now.time_since_epoch(), cluster.now, output);
    });
    cluster.run(1s);
  };
  commit("b", "1");
  await(2, GetParam());
  cluster.run(1s);
  EXPECT_THAT(results(), ElementsAre(2));
  cluster.loses = [&](auto&, const Send& send) {
    return send.to == cluster.member("c").self() &&
           !std::holds_alternative<roster::Update>(send.message);
  };
  commit("a", std::nullopt);
  commit("b", std::nullopt);
  for (int attempt = 0; attempt < 2; ++attempt) {
    await(2, GetParam(), 1s);
    cluster.run(1s);
    EXPECT_THAT(results(), ElementsAre(1));
  }
}

INSTANTIATE_TEST_SUITE_P(ValuesAndKeys, MemberCopies, testing::Bool());

// The retention drops the first values of "b" while "c" is cut off.
class MemberCopiesWithAGap : public testing::Test {
 protected:
  MemberCopiesWithAGap() {
    cluster.options.rounds.retention.bytes_max = 4000;
    start_three(cluster);
    cluster.isolate("c");
    for (int i = 0; i < 20; ++i, cluster.run(100ms)) cluster.publish("b", std::string(500, 'x'));
  }

  Copies::Result await(std::size_t members, std::uint64_t first_value) {
    cluster.call("b", [&](Member& at, auto& output) {
      at.await_copies({members, true, cluster.now + 1h, false, first_value}, output);
    });
    cluster.heal();
    cluster.run(10s);
    EXPECT_EQ(cluster["b"].copies.size(), 1U);
    return std::exchange(cluster["b"].copies, {}).at(0);
  }

  MemberCluster cluster;
};

TEST_F(MemberCopiesWithAGap, ThePeerCountsOnlyForTheValuesAfterItsGap) {
  const Copies::Result result = await(2, 0);
  EXPECT_EQ(result.members, 1U);
  EXPECT_TRUE(result.is_final);
  const std::uint64_t end = cluster["c"].gaps.at(cluster["c"].gaps.size() - 1).end;
  EXPECT_EQ(await(2, end - 1).members, 1U);
  EXPECT_EQ(await(2, end).members, 2U);
}

TEST_F(MemberCopiesWithAGap, ThePeerRemembersItsGapAfterARestart) {
  await(2, 0);
  cluster.restart("c");
  cluster.call("b", [&](Member& at, auto& output) {
    at.reconnected(cluster.member("c").self(), cluster.now, output);
  });
  EXPECT_EQ(await(2, 0).members, 1U);
}

TEST_F(MemberCopiesWithAGap, AWaitGoesOnWhileAnotherPeerCanStillConfirmIt) {
  await(2, 0);
  cluster["a"].disk_result.reset();
  cluster.publish("b", "later");
  cluster.run(10ms);
  cluster.call("b", [&](Member& at, auto& output) {
    at.await_copies({1, true, cluster.now + 1h, false, 0}, output);
  });
  cluster.run(1s);
  EXPECT_THAT(cluster["b"].copies, IsEmpty());
  cluster["a"].disk_result = Member::WriteResult::durable;
  cluster.run(1s);
  EXPECT_EQ(cluster["b"].copies.at(0).members, 1U);
}

}  // namespace
}  // namespace bruit::core::member_copies_test
