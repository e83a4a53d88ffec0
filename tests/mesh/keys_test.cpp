// Keys through the library.
#include <boost/asio/io_context.hpp>
#include <deque>
#include <map>

#include "bruit/mesh/executor.h"
#include "mesh/fixture.h"

namespace bruit::mesh::keys_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

std::string get(const Mesh& member, std::string_view key, const KeyOptions& options = {}) {
  if (!member.has_all_keys()) return "loading";
  return member.get(key, options).value_or(KeyValue{"-"}).value;
}

std::string text_of(const KeyEvent& event) {
  const std::string key(event.entry.key);
  if (event.kind == KeyEvent::Kind::set) return key + "=" + std::string(event.entry.value);
  if (event.kind == KeyEvent::Kind::erase) return "-" + key;
  return event.kind == KeyEvent::Kind::reset ? "reset" : "synced";
}

TEST_F(MeshTest, KeysReachEveryMemberSurviveARestartAndStayOutOfTheLog) {
  const std::string large(value_size_limit, 'x');
  std::optional<Mesh> a(std::in_place, options(nullptr, "a"));
  ASSERT_TRUE(a->set("kept", "1", 1h));
  ASSERT_TRUE(a->set("kept", large, {}, 15));
  ASSERT_TRUE(a->set("lifted", "2"));
  Mesh b(options(&*a));
  ASSERT_TRUE(eventually([&] { return get(b, "lifted") == "2"; }));
  EXPECT_TRUE(get(b, "kept", {.space = 15}) == large);
  ASSERT_TRUE(b.erase("lifted"));
  ASSERT_TRUE(eventually([&] { return get(*a, "lifted") == "-"; }));
  a.reset();
  a.emplace(options(nullptr, "a"));
  EXPECT_EQ(get(*a, "kept") + get(*a, "lifted"), "1-");
  const Duration ttl = a->get("kept").value().ttl.value();
  EXPECT_TRUE(ttl > 50min && ttl < 1h);
  EXPECT_EQ(a->count_keys(), 1U);
  const Status status = b.status();
  EXPECT_EQ(status.keys, 2U);
  EXPECT_EQ(status.key_bytes, 2 * 204 + 1 + large.size());
  EXPECT_EQ(status.retained_values + status.counters.delivered + status.counters.published, 0U);
}

TEST_F(MeshTest, AwaitCopiesCountsTheMembersThatHoldEarlierWrites) {
  Mesh a(options());
  ASSERT_TRUE(a.set("k", "1"));
  ASSERT_TRUE(a.publish("t", "value"));
  EXPECT_EQ(a.await_copies({.timeout = 10ms}), 0U);
  const Mesh b(options(&a, "b"));
  EXPECT_EQ(a.await_copies({.is_durable = true, .timeout = 1min}), 1U);
  EXPECT_EQ(b.status().keys + b.status().counters.delivered, 2U);
}

TEST_F(MeshTest, InvalidKeysAndAFullMapAreRefusedWithTheirBatch) {
  Options small = options();
  small.key_bytes_max = 64 << 10;
  Mesh a(small);
  EXPECT_EQ(a.set(std::string(1025, 'k'), "").error, PublishError::too_large);
  EXPECT_EQ(a.set("k", std::string(value_size_limit + 1, 'x')).error, PublishError::too_large);
  EXPECT_EQ(a.set("k", "", 0s).error, PublishError::invalid_key);
  EXPECT_EQ(a.set("k", "", ttl_max + 1s).error, PublishError::invalid_key);
  EXPECT_EQ(a.erase("k", 16).error, PublishError::invalid_key);
  EXPECT_THROW(a.get("k", {.space = 16}), std::out_of_range);
  EXPECT_TRUE(a.set("", "", ttl_max));
  Batch batch;
  batch.publish("t", "1");
  batch.set("k", std::string(64 << 10, 'x'));
  const PublishResult result = a.commit(batch);
  EXPECT_EQ(result.cause, RefusalCause::keys_full);
  EXPECT_THAT(result.reason, HasSubstr("65536"));
  batch.set("k", "small");
  EXPECT_EQ(a.commit(batch).cursors.size(), 1U);
  EXPECT_EQ(get(a, "k"), "small");
  EXPECT_THAT(read_all(a, "t"), ElementsAre("1"));
}

TEST_F(MeshTest, AMemberWithoutTheWholeStateAcceptsWritesButNoReadsOrDeletes) {
  Options alone = options();
  alone.seeds = {Mesh(options()).address()};
  alone.accept_incomplete_keys = false;
  Mesh b(alone);
  Lines events;
  const Subscription watch = b.watch([&](const KeyEvent& event) { events.add(text_of(event)); });
  EXPECT_TRUE(b.set("k", "1"));
  EXPECT_THROW(b.get("k"), KeysLoading);
  EXPECT_THROW(b.scan(0, 10, {}), KeysLoading);
  EXPECT_EQ(b.erase("k").cause, RefusalCause::keys_loading);
  EXPECT_FALSE(b.status().has_all_keys);
  EXPECT_THAT(events.all(), testing::IsEmpty());

  alone.accept_incomplete_keys = true;
  EXPECT_EQ(get(Mesh(alone), "k"), "-");
  Options seed = options();
  seed.listen = alone.seeds[0];
  const Mesh a(seed);
  ASSERT_TRUE(eventually([&] { return events.count("synced") == 1; }));
  EXPECT_THAT(events.all(), ElementsAre("reset", "k=1", "synced"));
}

TEST_F(MeshTest, AWatchGetsTheSelectedStateAndThenWritesDeletesAndExpiries) {
  Mesh a(options());
  ASSERT_TRUE(a.set("ban:1", "x") && a.set("other", "x") && a.set("ban:9", "x", {}, 1));
  Lines events;
  const Subscription watch =
      a.watch([&](const KeyEvent& event) { events.add(text_of(event)); },
              {.filter = [](std::string_view name) { return name.starts_with("ban:"); }});
  ASSERT_TRUE(eventually([&] { return events.count("synced") == 1; }));
  ASSERT_TRUE(a.set("other", "y") && a.erase("ban:1") && a.set("ban:2", "y", 50ms));
  ASSERT_TRUE(eventually([&] { return events.count("-ban:2") > 0; }));
  std::vector<std::string> all = events.all();
  std::erase(all, "ban:2=y");  // a slow watch may miss it
  all.erase(std::unique(all.begin(), all.end()), all.end());
  EXPECT_THAT(all, ElementsAre("reset", "ban:1=x", "synced", "-ban:1", "-ban:2"));
}

TEST_F(MeshTest, AWatchWithAPrefixSeesNoOtherKeyAndEndsWhileItIsIdle) {
  boost::asio::io_context context;
  Mesh a = start_on(context, options());
  const auto write = [&](const std::string& name) {
    Batch batch;
    batch.set(name, "v");
    a.async_commit(batch, {});
    context.poll();
  };
  const auto seen = std::make_shared<std::vector<std::string>>();
  const auto watch = [&](const std::string& prefix) {
    const auto filter = [seen, prefix](std::string_view name) {
      seen->push_back(prefix + "?" + std::string(name));
      return true;
    };
    return a.watch([seen](const KeyEvent& event) { seen->push_back(text_of(event)); },
                   {.filter = filter, .prefix = prefix});
  };
  write("other");
  Subscription outer = watch("a");
  const Subscription inner = watch("ab");
  context.poll();
  EXPECT_THAT(std::exchange(*seen, {}), ElementsAre("reset", "synced", "reset", "synced"));
  for (const char* name : {"", "b", "a", "abc"}) write(name);
  EXPECT_THAT(std::exchange(*seen, {}),
              ElementsAre("a?a", "a=v", "a?abc", "ab?abc", "abc=v", "abc=v"));
  const auto holders = seen.use_count();
  outer = {};
  write("a");
  EXPECT_TRUE(seen->empty());
  EXPECT_EQ(seen.use_count(), holders - 2);
}

TEST_F(MeshTest, AWatchWithoutRoomCoalescesAndStartsAgainWhenItIsFarBehind) {
  boost::asio::io_context context;
  Mesh a = start_on(context, options());
  bool has_room = true;
  std::vector<std::string> events;
  const Subscription watch = a.watch([&](const KeyEvent& each) { events.push_back(text_of(each)); },
                                     {.has_room = [&] { return has_room; }});
  const auto write = [&](const std::string& name, const std::string& value, bool is_brief = false) {
    Batch batch;
    batch.set(name, value);
    if (is_brief) batch.erase(name);
    a.async_commit(batch, {});
    EXPECT_EQ(get(a, name, {.includes_pending = true}), is_brief ? "-" : value);
    context.poll();
  };
  const auto resume = [&] {
    has_room = true;
    a.resume_watches();
    context.poll();
    has_room = false;
    return std::exchange(events, {});
  };
  EXPECT_THAT(resume(), ElementsAre("reset", "synced"));
  write("k", "1");
  write("j", "2");
  write("k", "3");
  EXPECT_THAT(resume(), ElementsAre("k=3", "j=2"));
  for (int i = 0; i < 70'000; ++i) write("brief" + std::to_string(i), "", true);
  EXPECT_THAT(resume(), testing::UnorderedElementsAre("reset", "k=3", "j=2", "synced"));
}

// A watch on an executor that takes only as many events as the test allows.
struct StalledWatch {
  explicit StalledWatch(Mesh& member)
      : subscription(
            member.watch([this](const KeyEvent& event) { events.push_back(text_of(event)); },
                         {.has_room = [this] { return events.size() < events_max; }})) {}

  std::size_t events_max = 0;
  std::vector<std::string> events;
  Subscription subscription;
};

TEST_F(MeshTest, AWatchRefreshesTheKeysBehindItsWalkAndPassesTheirDeletesAfterSynced) {
  boost::asio::io_context context;
  Mesh a = start_on(context, options());
  const auto write_all = [&](const std::string& value) {
    Batch batch;
    for (int i = 0; i < 100; ++i) batch.set(std::to_string(i), value);
    for (int i = 0; i < 100 && value == "new"; i += 2) batch.erase(std::to_string(i));
    a.async_commit(batch, {});
    context.poll();
  };
  StalledWatch watch(a);
  write_all("old");
  watch.events_max = 1 + 40;
  a.resume_watches();
  context.poll();
  write_all("new");
  watch.events_max = 1000;
  a.resume_watches();
  context.poll();

  // One client takes every event, and the other only the first `set` of a key before `synced`.
  std::map<std::string, std::string> latest, first, expected;
  for (int i = 1; i < 100; i += 2) expected[std::to_string(i)] = "new";
  const auto synced = std::ranges::find(watch.events, "synced");
  for (auto event = watch.events.begin() + 1; event != watch.events.end(); ++event) {
    const std::size_t equals = event->find('=');
    const std::string name = event->substr(0, equals);
    if (event == synced) {
      EXPECT_THAT(latest, testing::IsSupersetOf(expected));
    } else if (equals == std::string::npos) {
      EXPECT_TRUE(event > synced &&
                  latest.erase(name.substr(1)) + first.erase(name.substr(1)) == 2);
    } else {
      latest[name] = event->substr(equals + 1);
      if (event > synced || !first.contains(name)) first[name] = latest[name];
    }
  }
  EXPECT_EQ(latest, expected);
  EXPECT_EQ(first, expected);
}

TEST_F(MeshTest, StalledWatchesTogetherRememberABoundedAmountOfNames) {
  boost::asio::io_context context;
  Mesh a = start_on(context, options());
  std::deque<StalledWatch> watches;
  for (int i = 0; i < 10; ++i) watches.emplace_back(a).events_max = 2;
  context.poll();
  // Each watch would remember about 21 MiB of these names.
  for (int part = 0; part < 20; ++part) {
    Batch batch;
    for (int i = 0; i < 1000; ++i) batch.set(std::to_string(part * 1000 + i).append(1000, 'k'), "");
    a.async_commit(batch, {});
    context.poll();
  }
  for (StalledWatch& watch : watches) watch.events_max = 3;
  a.resume_watches();
  context.poll();
  const auto has_restarted = [](const StalledWatch& watch) { return watch.events[2] == "reset"; };
  EXPECT_EQ(std::ranges::count_if(watches, has_restarted), 7);
}

TEST_F(MeshTest, ABatchCanAwaitThePendingWritesOfKeys) {
  boost::asio::io_context context;
  Mesh a = start_on(context, options(nullptr, "a"));
  std::vector<std::string> seen;
  Batch write, wait;
  write.set("k", "1");
  wait.await_pending_keys();
  EXPECT_FALSE(a.has_pending_keys());
  a.async_commit(write, {});
  EXPECT_TRUE(a.has_pending_keys());
  a.async_commit(wait,
                 [&](const PublishResult& result) { seen.push_back(result ? get(a, "k") : ""); });
  while (seen.empty()) context.run_one();
  EXPECT_THAT(seen, ElementsAre("1"));
  wait.clear();
  EXPECT_TRUE(wait.empty());
}

TEST_F(MeshTest, AScanPassesEveryKeyOfItsSpace) {
  Mesh a(options());
  Batch batch;
  for (int i = 0; i < 1000; ++i) batch.set(std::to_string(i), "v", {}, Space(i % 2));
  ASSERT_TRUE(a.commit(batch));
  std::map<std::string, int> visits;
  std::uint64_t cursor = 0;
  do {
    cursor = a.scan(cursor, 100, [&](const KeyEntry& entry) { ++visits[std::string(entry.key)]; },
                    {.space = 1});
  } while (cursor != 0);
  EXPECT_EQ(visits.size(), 500U);
  EXPECT_EQ(visits["999"], 1);
}

TEST_F(MeshTest, AMemberWithAGapIsACopyOnlyOfLaterValues) {
  Options small = options();
  small.retain_bytes = 128 << 10;
  Mesh a(small);
  for (int i = 0; i < 50; ++i) ASSERT_TRUE(a.publish("t", std::string(10'000, 'x')));
  const Mesh b(options(&a));
  ASSERT_TRUE(eventually([&] { return a.members().size() == 2 && b.length("t") > 0; }));
  EXPECT_EQ(a.await_copies({.timeout = 1h}), 0U);
  ASSERT_TRUE(a.publish("t", "later"));
  EXPECT_EQ(a.await_copies({.timeout = 1h}), 1U);
  EXPECT_EQ(a.await_copies({.timeout = 1h, .first_value = 0}), 0U);
}

}  // namespace
}  // namespace bruit::mesh::keys_test
