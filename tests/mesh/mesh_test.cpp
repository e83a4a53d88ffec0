#include <array>
#include <atomic>
#include <future>
#include <optional>

#include "mesh/fixture.h"

namespace bruit::mesh::mesh_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::ThrowsMessage;

TEST_F(MeshTest, DeliversEqualPayloadsByTopicAndLeaves) {
  Mesh a(options());
  Mesh b(options(&a));
  Lines seen;
  const auto subscription =
      a.subscribe("t", Cursor::now(), [&](const Value& value) { seen.add(value.bytes); }, {});
  for (const char* topic : {"t", "other", "t"}) ASSERT_TRUE(b.publish(topic, "v"));
  ASSERT_TRUE(b.leave(90s));
  EXPECT_EQ(a.length(all_topics), 3U);
  EXPECT_EQ(a.length("t"), 2U);
  EXPECT_EQ(a.members().at(1).state, MemberState::gone);
  EXPECT_EQ(b.publish("t", "late").error, PublishError::refused);
  EXPECT_TRUE(eventually([&] { return seen.count("v") == 2; }));
}

TEST_F(MeshTest, CompletesPublishesInOrderWithTypedErrors) {
  Mesh a(options(nullptr, "a"));
  std::vector<PublishError> errors;
  const auto note = [&](const PublishResult& result) { errors.push_back(result.error); };
  a.async_publish("t", "first", note);
  a.async_publish("", "v", note);
  a.async_publish("t", std::string(value_size_limit + 1, 'x'), note);
  ASSERT_TRUE(a.publish("t", std::string(value_size_limit, 'x')));
  EXPECT_THAT(errors, ElementsAre(PublishError::none, PublishError::invalid_topic,
                                  PublishError::too_large));
}

TEST_F(MeshTest, CursorsSurviveARestartOnlyWithADataDirectory) {
  for (const std::string data : {"a", ""}) {
    Cursor cursor;
    {
      Mesh a(options(nullptr, data));
      cursor = a.publish("t", "one").cursor;
      ASSERT_TRUE(a.publish("t", "two"));
    }
    const Mesh a(options(nullptr, data));
    EXPECT_THAT(read_all(a, "t", {.after = cursor}),
                ElementsAre(data.empty() ? "cursor-unknown" : "two"));
  }
}

TEST_F(MeshTest, AStoppedSubscriberDelaysNoOtherAndGetsAGap) {
  Options small = options();
  small.retain_bytes = 128 << 10;
  Mesh a(small);
  std::promise<void> stopped;
  std::promise<void> resume;
  std::atomic<int> values = 0;
  std::atomic<int> gaps = 0;
  const auto subscription = a.subscribe(
      "t", Cursor::now(),
      [&](const Value&) {
        if (values++ > 0) return;
        stopped.set_value();
        resume.get_future().wait();
      },
      [&](const Gap&) { ++gaps; });
  EXPECT_TRUE(a.publish("t", "first"));
  stopped.get_future().wait();
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(a.publish("t", std::string(10'000, 'x')));
  EXPECT_LE(a.status().retained_bytes, small.retain_bytes);
  resume.set_value();
  EXPECT_TRUE(eventually([&] { return gaps == 1 && values == 14; }));

  const Mesh newcomer(options(&a));
  EXPECT_TRUE(eventually([&] { return newcomer.length("t") == 13; }));
  EXPECT_EQ(read_all(newcomer, "t").front(), "missed");
}

TEST_F(MeshTest, RefusesValuesThatNoOtherMemberConfirms) {
  Options limited = options();
  limited.unreplicated_bytes_max = 64 << 10;
  limited.publish_timeout = 50ms;
  Mesh a(limited);
  {
    const Mesh b(options(&a));
    ASSERT_TRUE(eventually([&] { return a.status().members == 2; }));
  }
  const std::string value(40'000, 'x');
  EXPECT_TRUE(a.publish("t", value));
  EXPECT_THAT(a.publish("t", value).reason, HasSubstr("No other member has confirmed"));
  const std::vector<Member> members = a.members();
  ASSERT_TRUE(a.remove(members.at(members.at(0).is_self ? 1 : 0).id));
  EXPECT_TRUE(a.publish("t", value));
}

TEST_F(MeshTest, TheBacklogOfAMemberThatIsAloneFollowsTheRetention) {
  Options large = options();
  large.retain_bytes = 80 << 20;
  large.publish_timeout = 50ms;
  Mesh a(large);
  {
    const Mesh b(options(&a));
    ASSERT_TRUE(eventually([&] { return a.status().members == 2; }));
  }
  const std::string value(1'000'000, 'x');
  std::size_t accepted = 0;
  while (accepted < 100 && a.publish("t", value)) ++accepted;
  EXPECT_EQ(accepted, large.retain_bytes / 2 / value.size());
}

TEST_F(MeshTest, ASoleMemberWithASmallLogDoesNotWaitForATimerBetweenBatches) {
  Options limited = options();
  limited.unreplicated_bytes_max = 64 << 10;  // one value
  Mesh a(limited);
  for (int i = 0; i < 300; ++i) a.async_publish("t", std::string(40'000, 'x'), {});
  EXPECT_TRUE(a.publish("t", "last"));
  EXPECT_EQ(a.status().counters.publishes_failed, 0U);
}

TEST_F(MeshTest, FailedCallsWithoutACallbackDoNotQueueBehindAWaitingOne) {
  Options limited = options();
  limited.unreplicated_bytes_max = 64 << 10;
  limited.publish_timeout = 1h;
  Mesh a(limited);
  {
    const Mesh b(options(&a));
    ASSERT_TRUE(eventually([&] { return a.status().members == 2; }));
  }
  for (const char* topic : {"t", "t", "", ""}) a.async_publish(topic, std::string(40'000, 'x'), {});
  EXPECT_TRUE(eventually([&] { return a.status().counters.publishes_failed == 2; }));
  EXPECT_EQ(a.status().counters.published, 1U);
}

TEST_F(MeshTest, TwoSubscriptionsCanCancelEachOther) {
  Mesh a(options());
  Lines calls;
  std::array<Subscription, 2> subscriptions;
  const auto cancel_both = [&](const Value&) {
    calls.add("began");
    EXPECT_TRUE(eventually([&] { return calls.count("began") == 2; }));
    for (Subscription& subscription : subscriptions) subscription.cancel();
    calls.add("ended");
  };
  for (Subscription& one : subscriptions) one = a.subscribe("t", Cursor::now(), cancel_both, {});
  ASSERT_TRUE(a.publish("t", "stop"));
  EXPECT_TRUE(eventually([&] { return calls.count("ended") == 2; }));
}

TEST_F(MeshTest, KeyRotationAndARollingRestartUnderLoadLoseNothing) {
  Mesh publisher(options(nullptr, "p"));
  std::optional<Mesh> b(options(&publisher, "b"));
  std::optional<Mesh> c(options(&publisher, "c"));
  std::vector<std::string> published;
  std::atomic<bool> is_done = false;
  std::thread load([&] {
    for (int i = 0; !is_done; ++i) {
      if (publisher.publish("t", std::to_string(i))) published.push_back(std::to_string(i));
      std::this_thread::sleep_for(2ms);
    }
  });
  const auto wait_for_progress = [&] {
    const std::size_t goal = publisher.length("t") + 10;
    EXPECT_TRUE(eventually([&] { return b->length("t") >= goal && c->length("t") >= goal; }));
  };
  const std::string next = generate_key();
  for (const std::string& keys : {key + '\n' + next, next + '\n' + key, next}) {
    write("key", keys);
    for (Mesh* member : {&publisher, &*b, &*c}) {
      member->reload_keys();
      wait_for_progress();
    }
  }
  b.emplace(options(&publisher, "b"));
  wait_for_progress();
  c.emplace(options(&publisher, "c"));
  wait_for_progress();
  is_done = true;
  load.join();
  EXPECT_TRUE(
      eventually([&] { return read_all(*b, "t") == published && read_all(*c, "t") == published; }));
  EXPECT_EQ(publisher.status().counters.wrong_key, 0U);
}

TEST_F(MeshTest, JoinsByHostNameAndAdvertisesAnotherAddress) {
  Options named = options();
  named.advertise = "localhost:0";
  const Mesh a(named);
  EXPECT_TRUE(a.address().starts_with("localhost:"));
  const Mesh b(options(&a));
  ASSERT_TRUE(eventually([&] { return b.members().size() == 2; }));
  EXPECT_THAT(b.members(), testing::Contains(testing::Field(&Member::address, a.address())));
}

TEST_F(MeshTest, JoinsOverIpv6) {
  Options six = options();
  six.listen = "[::1]:0";
  std::optional<Mesh> a;
  try {
    a.emplace(six);
  } catch (const Error& error) {
    GTEST_SKIP() << error.what();
  }
  const Mesh b(options(&*a));
  EXPECT_TRUE(eventually([&] { return b.members().size() == 2; }));
}

TEST_F(MeshTest, ReadsKeyFilesAsEditorsSaveThemAndNamesMistakes) {
  Mesh a(options());
  write("key", "\xef\xbb\xbf# keys\r\n\r\n  " + key + " # old\r\n" + generate_key());
  EXPECT_EQ(a.reload_keys(), 2U);
  write("key", key + "\nsecret\n");
  EXPECT_THAT([&] { a.reload_keys(); }, ThrowsMessage<Error>(HasSubstr("Line 2")));
  write("key", key);
  Options wrong = options();
  wrong.listen = a.address();
  EXPECT_THAT([&] { Mesh{wrong}; }, ThrowsMessage<Error>(HasSubstr("Cannot listen")));
  wrong.listen = "::1";
  EXPECT_THAT([&] { Mesh{wrong}; }, ThrowsMessage<Error>(HasSubstr("host:port")));
}

}  // namespace
}  // namespace bruit::mesh::mesh_test
