// One `rounds` node through the Strategy interface: limits, the journal, and invalid messages.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "bruit/core/make_strategy.h"

namespace bruit::core::node_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Optional;

constexpr Time start{1000s};
constexpr NodeId peer{1};
constexpr Origin remote{peer, 9};

std::vector<std::string> texts(const std::vector<Entry>& entries) {
  std::vector<std::string> result;
  result.reserve(entries.size());
  for (const Entry& entry : entries) result.emplace_back(entry.value.bytes());
  return result;
}

rounds::Push push(std::uint64_t sequence, const std::string& text, Duration age = {}) {
  return {{NodeId{0}},
          rounds::Entries(std::vector<AgedEntry>{{{remote, sequence, Value(text)}, age}})};
}

struct RoundsNode : testing::Test {
  StrategyOptions options{.incarnation = 7};
  std::unique_ptr<Strategy> node;
  Outbox outbox;

  void create(std::uint32_t count = 2) {
    node = make_strategy(options, Members(NodeId{0}, count), start);
    node->tick(start, outbox);
    outbox.clear();
  }
  void create_with_journal(std::span<const Entry> entries = {}) {
    options.journal = entries;
    create();
  }
  PublishResult publish(const std::string& text) {
    return node->publish(Value(text), start, outbox);
  }
};

TEST_F(RoundsNode, EveryPublishCountsByDefault) {
  create(1);
  for (const char* state : {"on", "off", "on"}) EXPECT_EQ(publish(state), PublishResult::accepted);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("on", "off", "on"));
}

TEST_F(RoundsNode, ASoleMemberDeliversAndSendsNothing) {
  options.rounds.equal_values_are_one = true;
  create(1);
  EXPECT_EQ(publish("a"), PublishResult::accepted);
  EXPECT_EQ(publish("a"), PublishResult::duplicate);
  node->tick(start + 1h, outbox);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("a"));
  EXPECT_THAT(outbox.sends, IsEmpty());
  EXPECT_EQ(node->pending(), 0U);
  EXPECT_TRUE(node->budget_met());
}

TEST_F(RoundsNode, ComparesOnlyRetainedValues) {
  options.rounds.equal_values_are_one = true;
  options.rounds.retention.age_max = 1s;
  create(1);
  publish("a");
  node->tick(start + 2s, outbox);
  EXPECT_EQ(node->publish(Value("a"), start + 2s, outbox), PublishResult::accepted);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("a", "a"));
}

TEST_F(RoundsNode, RefusesAtItsLimits) {
  options.rounds.message_size_max = 3;
  options.rounds.log_limit = 2;
  create_with_journal();
  EXPECT_EQ(publish("four"), PublishResult::too_large);
  EXPECT_EQ(publish("a"), PublishResult::accepted);
  EXPECT_EQ(publish("b"), PublishResult::accepted);
  EXPECT_EQ(publish("c"), PublishResult::refused) << "values that are not yet durable count";
  EXPECT_EQ(node->counters().refused, 1U);
}

TEST_F(RoundsNode, RefusesWhileTooMuchIsUnreplicated) {
  options.rounds.unreplicated_bytes_max = 1;
  create();
  EXPECT_EQ(publish("a"), PublishResult::accepted) << "a single value is always accepted";
  EXPECT_EQ(publish("b"), PublishResult::refused);
  const anti_entropy::Versions held{{{NodeId{0}, 7}, 1}};
  node->receive(peer, rounds::Exchange{{NodeId{0}}, {.versions = Shared(held)}}, start, outbox);
  EXPECT_EQ(node->unreplicated_bytes(), 0U);
  EXPECT_EQ(publish("b"), PublishResult::accepted);
}

TEST_F(RoundsNode, NeitherSendsNorDeliversAValueBeforeItIsDurable) {
  create_with_journal();
  publish("a");
  node->tick(start + 10s, outbox);
  EXPECT_THAT(outbox.delivered, IsEmpty());
  EXPECT_EQ(node->status(start).retained_entries, 0U);
  ASSERT_THAT(texts(outbox.own), ElementsAre("a"));
  EXPECT_EQ(outbox.own[0].origin, (Origin{NodeId{0}, 7}));
  outbox.clear();
  node->confirm(1, start + 10s, outbox);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("a"));
  ASSERT_FALSE(outbox.sends.empty());
  EXPECT_EQ(std::get<rounds::Scatter>(outbox.sends[0].message).entries->size(), 1U);
}

TEST_F(RoundsNode, ReusesTheNumbersOfWithdrawnValues) {
  create_with_journal();
  publish("a");
  publish("b");
  node->withdraw();
  EXPECT_EQ(node->unreplicated_bytes(), 0U);
  EXPECT_EQ(publish("a"), PublishResult::accepted);
  EXPECT_EQ(outbox.own.back().sequence, 0U);
}

TEST_F(RoundsNode, DeliversOnceAValueThatAPeerBringsDuringTheWrite) {
  options.rounds.equal_values_are_one = true;
  create_with_journal();
  publish("a");
  node->receive(peer, push(0, "a", 3ms), start, outbox);
  node->receive(peer, push(0, "a"), start, outbox);
  node->confirm(1, start, outbox);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("a"));
  EXPECT_THAT(texts(outbox.learned), ElementsAre("a"));
  EXPECT_THAT(outbox.learned_ages, ElementsAre(3ms));
}

TEST_F(RoundsNode, SplitsWhatASlowDiskHeldUpIntoMessages) {
  options.rounds = {.budget = {105ms, 105ms}, .message_size_max = 100};
  create_with_journal();
  for (char letter = 'a'; letter < 'a' + 20; ++letter) publish(std::string(40, letter));
  node->confirm(20, start, outbox);
  std::vector<std::size_t> sizes;
  for (const Send& send : outbox.sends) {
    if (const auto* pushed = std::get_if<rounds::Push>(&send.message))
      sizes.push_back(pushed->entries->size());
  }
  EXPECT_EQ(sizes, std::vector<std::size_t>(10, 2));
}

TEST_F(RoundsNode, DoesNotRepeatStoredEntriesBeyondAHole) {
  const std::vector<Entry> stored{
      {remote, 3, Value("d")}, {remote, 0, Value("a")}, {remote, 2, Value("c")}};
  create_with_journal(stored);
  node->tick(start + 1h, outbox);  // a sweep empties the buffer of early entries
  for (const std::uint64_t sequence : {1, 2, 3, 4}) {
    node->receive(peer, push(sequence, std::string(1, static_cast<char>('a' + sequence))),
                  start + 1h, outbox);
  }
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("b", "e"));
  EXPECT_THAT(texts(outbox.learned), ElementsAre("b", "e"));
  EXPECT_EQ(node->status(start + 1h).retained_entries, 5U);
}

TEST_F(RoundsNode, RepeatsAValueBeyondAHoleOnceUnderItsOwnOrigin) {
  options.rounds.equal_values_are_one = true;
  std::vector<Entry> stored{{remote, 0, Value("a")}, {remote, 2, Value("c")}};
  for (const std::size_t repeats : {1, 0}) {
    options.journal = stored;
    node = make_strategy(options, Members(NodeId{0}, 2), start);
    node->tick(start, outbox);
    EXPECT_THAT(outbox.delivered, IsEmpty());
    ASSERT_EQ(outbox.learned.size(), repeats);
    EXPECT_EQ(node->status(start).retained_entries, 2U) << "a peer that asks gets both";
    stored.insert(stored.end(), outbox.learned.begin(), outbox.learned.end());
    outbox.clear();
    ++options.incarnation;
  }
  EXPECT_EQ(stored.back().origin, (Origin{NodeId{0}, 7}));
}

TEST_F(RoundsNode, RepeatsNoValueBeyondAHoleIfTheRetentionIsLimited) {
  const std::vector<Entry> stored{{remote, 2, Value("c")}};
  options.rounds.retention.age_max = 1h;
  create_with_journal(stored);
  EXPECT_EQ(node->status(start).retained_entries, 0U);
}

TEST_F(RoundsNode, RestoresItsCheckpoint) {
  const std::vector<Entry> stored{
      {remote, 4, Value("dropped")}, {remote, 7, Value("h")}, {remote, 5, Value("f")}};
  const JournalState state{{.logs = {{remote, 5, 8, 0, 1s}}, .contacts = {}}, {9s, 1s, 5s}};
  options.journal_state = &state;
  create_with_journal(stored);
  Checkpoint expected = state.checkpoint;
  expected.logs[0].anchors = {{5, 0}, {7, 0}};  // it has no checksums
  EXPECT_EQ(node->begin_checkpoint(start), expected);
  EXPECT_EQ(node->status(start).retained_entries, 2U);
  EXPECT_EQ(node->status(start).oldest_age, 5s);
  node->receive(peer, push(6, "in a gap"), start, outbox);
  node->receive(peer, push(8, "next"), start, outbox);
  EXPECT_THAT(texts(outbox.delivered), ElementsAre("next"));
}

TEST_F(RoundsNode, ReportsLateValuesForOneBudget) {
  create();
  node->receive(peer, push(0, "in time", 400ms), start, outbox);
  EXPECT_TRUE(node->budget_met());
  node->receive(peer, push(1, "late", 700ms), start, outbox);
  EXPECT_FALSE(node->budget_met());
  node->tick(start + 600ms, outbox);
  EXPECT_TRUE(node->budget_met());
}

// The peer was a root for a moment, and its messages of that time arrive over a slower connection.
TEST_F(RoundsNode, ServesAFollowerAgainAfterSeveralOfItsMessagesWereOvertaken) {
  create();
  const auto header = [](NodeId hub, Duration at) { return rounds::Header{hub, start + at}; };
  node->receive(peer, rounds::Gather{header(NodeId{0}, 3ms)}, start + 10ms, outbox);
  node->receive(peer, rounds::Gather{header(NodeId{0}, 1ms)}, start + 10ms, outbox);
  node->receive(peer, rounds::Gather{header(peer, 2ms)}, start + 10ms, outbox);
  for (const Send& send : std::exchange(outbox.sends, {})) {
    const auto* const request = std::get_if<rounds::Exchange>(&send.message);
    if (request == nullptr || !request->body.requested_at) continue;
    const rounds::Exchange reply{
        header(NodeId{0}, 15ms),
        {.reply_to = request->body.requested_at, .versions = Shared(anti_entropy::Versions())}};
    node->receive(peer, reply, start + 20ms, outbox);
  }
  outbox.clear();
  node->publish(Value("a"), start + 1s, outbox);
  ASSERT_FALSE(outbox.sends.empty());
  EXPECT_EQ(std::get<rounds::Scatter>(outbox.sends[0].message).entries->size(), 1U);
}

TEST_F(RoundsNode, AFollowerAllowsForJitterUntilItsRoundTripIsConfirmed) {
  constexpr NodeId hub{0};
  constexpr Duration round_trip = 180ms;
  constexpr Duration period = 400ms;
  options.rounds.budget = {.worst = 2s, .median = 1s};
  // Returns how long before its round a gather reaches the hub, after this many RTT samples.
  const auto lead_after = [&](int samples) {
    node = make_strategy(options, Members(peer, 25), start);
    Time now = start;
    for (int sample = 0; sample < samples; ++sample) {
      now += period;
      const rounds::Scatter scatter{
          .header = {.hub = hub, .sent_at = now, .echo = now - round_trip},
          .schedule = {.collect_in = period, .period = period, .rounds = 2}};
      node->receive(hub, scatter, now, outbox);
    }
    outbox.clear();
    const Time last_departure = now + period - round_trip;
    node->publish(Value("a"), now, outbox);
    while (outbox.sends.empty() && now < last_departure) node->tick(now += 1ms, outbox);
    return last_departure - now;
  };
  constexpr Duration for_timers = 2ms;
  EXPECT_EQ(lead_after(2), round_trip * 30 / 100 + for_timers);
  EXPECT_EQ(lead_after(3), round_trip / 6 + for_timers);
}

TEST_F(RoundsNode, IgnoresAndCountsInvalidMessages) {
  create();
  const auto refusal = [&](const Message& message, NodeId from = peer) {
    node->receive(from, message, start, outbox);
    return validate(message, from, Members(NodeId{0}, 2));
  };
  const auto exchange = [](anti_entropy::Versions versions) {
    return rounds::Exchange{{peer}, {.versions = Shared(std::move(versions))}};
  };
  EXPECT_THAT(refusal(push(0, "a"), NodeId{0}), Optional(HasSubstr("sender")));
  EXPECT_THAT(refusal(push(0, "a"), NodeId{1, 1}), Optional(HasSubstr("sender")));
  EXPECT_THAT(refusal(exchange({{remote, 1, 0, 0, 2}})), Optional(HasSubstr("held")));
  EXPECT_THAT(refusal(push(~std::uint64_t{0}, "a")), Optional(HasSubstr("entries")));
  EXPECT_THAT(refusal(rounds::Gather{{NodeId{2}}}), Optional(HasSubstr("hub")));
  EXPECT_THAT(refusal(rounds::Gather{{peer, Time::max()}}), Optional(HasSubstr("sent_at")));
  EXPECT_THAT(refusal(rounds::Scatter{.header = {peer}, .schedule = {.period = 25h}}),
              Optional(HasSubstr("period")));
  EXPECT_THAT(refusal(rounds::Exchange{{peer}}), Optional(HasSubstr("versions")));
  EXPECT_THAT(refusal(exchange({{remote, 1}, {remote, 2}})), Optional(HasSubstr("ordered")));
  EXPECT_THAT(refusal(exchange({{remote, 1, 2}})), Optional(HasSubstr("unsynced")));
  node->receive(peer, Rumor{Value("a")}, start, outbox);
  EXPECT_EQ(node->counters().unexpected, 11U);
  EXPECT_TRUE(outbox.empty());
}

TEST(RoundsBound, FollowsTheSweepIntervalAndSaturates) {
  RoundsOptions options;
  EXPECT_EQ(convergence_bound(options, 3, 2), 480s);
  EXPECT_EQ(convergence_bound(options, 1'000'000, 1'000'000), Duration::max());
  options.retention.horizon = 64s;
  EXPECT_EQ(convergence_bound(options, 3, 2), 480s) << "a horizon only caps the retention";
}

}  // namespace
}  // namespace bruit::core::node_test
