// How long values and keys take under bursts, and while the hub's links fail. The members have the
// options of an agent, and the links hold messages during an outage, as TCP does.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "core/member/member_cluster.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::member_cluster::delays_test {
namespace {

using test_cluster::Dice;

const std::array<std::string, 3> members{"a", "b", "c"};  // "a" is the hub

void start_agents(MemberCluster& cluster) {
  cluster.latency = 200us;
  RoundsOptions& rounds = cluster.options.rounds;
  rounds.message_size_max = 256 << 10;
  rounds.retention.bytes_max = 3 << 20;
  rounds.unreplicated_bytes_max = rounds.retention.bytes_max / 2;
  rounds.latency_hint = 16ms;
  rounds.message_allowance = 4000;
  cluster.options.roster.remove_after = 1h;
  cluster.found("a", {"a"});
  for (const char* address : {"b", "c"}) {
    cluster.run(1s);
    cluster.start(address, {"a"});
  }
  cluster.run(5s);
}

// Returns how long it takes until the condition holds, or 5 s.
template <typename Condition>
Duration time_until(MemberCluster& cluster, Condition holds) {
  const Time begin = cluster.now;
  while (!holds() && cluster.now < begin + 5s) cluster.run(10ms);
  return cluster.now - begin;
}

// Writes a new value of a key, and returns how long it takes until the reader has that value.
Duration time_of_key(MemberCluster& cluster, const std::string& writer, const std::string& reader) {
  const std::string value = std::to_string(cluster.now.time_since_epoch().count());
  EXPECT_EQ(cluster.set(writer, "key", value), std::nullopt);
  return time_until(cluster, [&] { return cluster.get(reader, "key") == value; });
}

void cut(MemberCluster& cluster, const std::string& one, const std::string& other) {
  cluster.is_cut = [=](auto& from, auto& to) {
    return std::minmax(from, to) == std::minmax(one, other);
  };
}

// The links of the hub go down and up. A connection that sends during an outage holds its messages
// until a retransmission finds the link up, and it doubles the time between those.
class FlappingHub {
 public:
  FlappingHub(MemberCluster& cluster, Duration down, Duration up)
      : begin_(cluster.now), down_(down), up_(up) {
    cluster.held_until = [this, &cluster](const std::string& from, const std::string& to) {
      if (from != "a" && to != "a") return cluster.now;
      Time& sends_at = sends_at_[{from, to}];
      sends_at = std::max(sends_at, cluster.now);
      for (Duration backoff = 200ms; is_down(sends_at); backoff = std::min(2 * backoff, longest)) {
        sends_at += backoff;
      }
      return sends_at;
    };
  }

 private:
  static constexpr Duration longest = 1600ms;

  bool is_down(Time at) const { return (at - begin_) % (up_ + down_) >= up_; }

  Time begin_;
  Duration down_, up_;
  std::map<std::pair<std::string, std::string>, Time> sends_at_;
};

TEST(MemberDelays, BurstsAndShortPausesStallNoValue) {
  const std::string value(4000, 'x');
  for (std::uint64_t seed = 0; seed < 4; ++seed) {
    MemberCluster cluster;
    start_agents(cluster);
    Dice dice(seed);
    std::map<std::string, Time> paused_until;
    cluster.held_until = [&](auto& from, auto& to) {
      return std::max(paused_until[from], paused_until[to]);
    };
    for (int round = 0; round < 25; ++round) {
      constexpr std::size_t bursts = 16, burst = 16;
      for (std::size_t i = 0; i < bursts; ++i) {
        if (dice.percent(20)) paused_until[members[dice.below(3)]] = cluster.now + dice.up_to(12ms);
        cluster.call(members[dice.below(3)], [&](Member& at, auto&) {
          for (std::size_t j = 0; j < burst; ++j) at.publish(Value(value), cluster.now);
        });
        cluster.run(dice.up_to(1ms));
      }
      const auto has_all = [&](auto& at) { return cluster[at].delivered.size() == bursts * burst; };
      ASSERT_LE(time_until(cluster, [&] { return std::ranges::all_of(members, has_all); }), 100ms)
          << "seed " << seed << ", round " << round;
      for (const std::string& address : members) cluster[address].delivered.clear();
    }
  }
}

// A hub that is catching up with another member requests only the counts.
TEST(MemberDelays, AReplyWithoutValuesDoesNotReplaceTheirGather) {
  MemberCluster cluster;
  start_agents(cluster);
  cluster.publish("a", "brings the schedule");
  cluster.run(10ms);
  cluster.publish("b", "first");
  cluster.publish("b", "second");  // It waits for the pace.
  const NodeId hub = cluster.member("a").self();
  const rounds::Exchange request{
      .header = {.hub = hub, .sent_at = cluster.now},
      .body = {.requested_at = cluster.now, .versions = Shared(anti_entropy::Versions())}};
  // The hub would fetch the values as soon as it got the reply, unless it were busy.
  cluster.loses = [](const std::string& from, const Send& send) {
    return from == "b" && std::holds_alternative<rounds::Exchange>(send.message);
  };
  cluster.call("b", [&](Member& at, auto& out) { at.receive(hub, request, cluster.now, out); });
  cluster.run(20ms);
  EXPECT_EQ(cluster["c"].delivered.size(), 3U);
}

TEST(MemberDelays, KeysPassAHubWhoseLinkFlaps) {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    MemberCluster cluster;
    start_agents(cluster);
    Dice dice(seed);
    const Duration down = 500ms + dice.up_to(2500ms);
    const FlappingHub hub(cluster, down, 500ms + dice.up_to(2s));
    for (const Time end = cluster.now + 30s; cluster.now < end; cluster.run(dice.up_to(200ms))) {
      ASSERT_LT(time_of_key(cluster, members[1 + seed % 2], members[2 - seed % 2]), 2s) << seed;
    }
  }
}

TEST(MemberDelays, AKeyArrivesIfTheHubLosesALinkAndFailsBeforeItNotices) {
  for (const auto& [writer, reader] : {std::pair("b", "c"), std::pair("c", "b")}) {
    MemberCluster cluster;
    start_agents(cluster);
    cut(cluster, "a", reader);
    cluster.set(writer, "key", "1");
    cluster.run(300ms);
    cluster.kill("a");
    EXPECT_LT(time_until(cluster, [&] { return cluster.get(reader, "key") == "1"; }), 1s) << writer;
  }
}

TEST(MemberDelays, AValueArrivesIfTheHubConfirmsItAndFailsBeforeItsScatter) {
  MemberCluster cluster;
  start_agents(cluster);
  cut(cluster, "a", "c");
  cluster.publish("b", "value");
  // The reply to the request that this causes confirms the value.
  const NodeId hub = cluster.member("a").self();
  cluster.call("b", [&](Member& at, auto& output) { at.disconnected(hub, cluster.now, output); });
  cluster.run(10ms);
  cluster.kill("a");
  EXPECT_LT(time_until(cluster, [&] { return !cluster["c"].delivered.empty(); }), 1500ms);
}

// "b" ranks next to the hub, so it becomes a root, and "c" is its bridge.
TEST(MemberDelays, ABridgePassesOnKeysAndValuesAfterAPause) {
  MemberCluster cluster;
  start_agents(cluster);
  cut(cluster, "a", "b");
  time_of_key(cluster, "b", "c");
  time_of_key(cluster, "c", "b");
  for (std::size_t values = 1; values <= 3; ++values) {
    cluster.run(7s);
    EXPECT_LE(time_of_key(cluster, "a", "b"), 100ms);
    cluster.run(7s);
    cluster.publish("a", "value");
    EXPECT_LE(time_until(cluster, [&] { return cluster["b"].delivered.size() == values; }), 100ms);
  }
}

TEST(MemberDelays, AFollowerThatReturnsToTheHubStillReachesTheOneThatCannot) {
  MemberCluster cluster;
  start_agents(cluster);
  cluster.isolate("a");
  cluster.publish("a", "value");
  time_of_key(cluster, "c", "b");
  cluster.run(2s);
  cut(cluster, "a", "b");
  for (const Time end = cluster.now + 10s; cluster.now < end; cluster.run(100ms)) {
    ASSERT_LT(time_of_key(cluster, "c", "b"), 500ms);
  }
  EXPECT_EQ(cluster.member("c").node().status(cluster.now).hub, cluster.member("a").self());
}

}  // namespace
}  // namespace bruit::core::member_cluster::delays_test
