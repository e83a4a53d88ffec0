// The watches of a member share a limited part of each turn of its event loop.
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "bruit/mesh/executor.h"
#include "mesh/fixture.h"

namespace bruit::mesh {
namespace {

// Each step of a watch takes a millisecond or more, so a slower machine only makes a turn shorter.
class MeshTurns : public MeshTest {
 protected:
  void work() {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
    ++work_;
  }
  // Returns the most work between two runs of a handler that is always due.
  std::size_t longest_turn(const std::function<bool()>& is_over) {
    std::size_t longest = 0;
    EXPECT_TRUE(eventually([&] {
      for (int turn = 0; turn < 20; ++turn) {
        bool has_run = false;
        boost::asio::post(context, [&] { has_run = true; });
        while (!has_run) context.run_one();
        longest = std::max(longest, std::exchange(work_, 0));
      }
      return is_over();
    }));
    return longest;
  }
  static void write(Mesh& member, int keys) {
    Batch batch;
    for (int i = 0; i < keys; ++i) batch.set(std::to_string(i), "v");
    member.async_commit(batch, {});
  }
  OnKeyEvent slow_counter(KeyEvent::Kind kind) {
    return [this, kind](const KeyEvent& event) {
      work();
      if (event.kind == kind) ++counted;
    };
  }

  boost::asio::io_context context;
  std::size_t counted = 0;

 private:
  std::size_t work_ = 0;
};

TEST_F(MeshTurns, WatchesThatStartTogetherShareOneBudget) {
  Mesh a = start_on(context, options());
  write(a, 5);
  context.poll();
  std::vector<Subscription> watches(40);
  for (Subscription& watch : watches) watch = a.watch(slow_counter(KeyEvent::Kind::synced));
  EXPECT_LE(longest_turn([&] { return counted == watches.size(); }), 10U);
}

TEST_F(MeshTurns, ABurstOfChangesReachesManyWatchesOverManyTurns) {
  Mesh a = start_on(context, options());
  context.poll();
  const auto slow_filter = [this](std::string_view) { return work(), true; };
  std::vector<Subscription> watches(4);
  for (Subscription& watch : watches) {
    watch =
        a.watch(slow_counter(KeyEvent::Kind::set), {.filter = slow_filter, .skips_state = true});
  }
  write(a, 30);
  EXPECT_LE(longest_turn([&] { return counted > 0; }), 12U);
  EXPECT_TRUE(a.are_watches_behind());

  // The queue still has changes from before this watch.
  const Subscription late = a.watch([](const KeyEvent&) { FAIL(); }, {.skips_state = true});
  EXPECT_LE(longest_turn([&] { return counted == 30 * watches.size(); }), 12U);
  EXPECT_FALSE(a.are_watches_behind());
}

TEST_F(MeshTurns, AKeyWhoseRemovalIsStillQueuedHasOneEventWithTheRightCause) {
  Mesh a = start_on(context, options());
  context.poll();
  std::vector<std::string> deleted;
  std::vector<std::string> expired;
  const Subscription watch = a.watch(
      [&](const KeyEvent& event) {
        if (event.kind != KeyEvent::Kind::erase) return;
        (event.has_expired ? expired : deleted).emplace_back(event.entry.key);
      },
      {.filter = [this](std::string_view) { return work(), true; }, .skips_state = true});
  write(a, 60);
  longest_turn([&] { return a.count_keys() == 60 && !a.are_watches_behind(); });

  // The watch notes few of these changes in a turn, and the keys are gone before it has noted all.
  write(a, 60);
  Batch removals;
  std::vector<std::string> to_delete;
  std::vector<std::string> to_expire;
  for (int i = 0; i < 60; i += 2) {
    removals.erase(to_delete.emplace_back(std::to_string(i)));
    removals.set(to_expire.emplace_back(std::to_string(i + 1)), "v", std::chrono::milliseconds(1));
  }
  a.async_commit(removals, {});
  longest_turn([&] { return a.count_keys() == 0 && !a.are_watches_behind(); });
  EXPECT_THAT(deleted, testing::UnorderedElementsAreArray(to_delete));
  EXPECT_THAT(expired, testing::UnorderedElementsAreArray(to_expire));
}

TEST_F(MeshTurns, TransactionsThatEndDuringLongWorkDoNotLengthenTheTurns) {
  Mesh a = start_on(context, options(nullptr, "a"));
  write(a, 20'000);
  longest_turn([&] { return a.has_all_keys() && !a.has_pending_keys(); });
  const Subscription watch = a.watch(slow_counter(KeyEvent::Kind::synced));
  int transactions = 0;
  std::function<void(const PublishResult&)> publish = [&](const PublishResult&) {
    if (++transactions < 20) a.async_publish("t", "v", publish);
  };
  publish({});
  EXPECT_LE(longest_turn([&] { return transactions == 20; }), 10U);
}

TEST_F(MeshTurns, ExpiryWaitsForWatchesThatAreBehind) {
  Mesh a = start_on(context, options());
  context.poll();
  const Subscription watch = a.watch(slow_counter(KeyEvent::Kind::erase), {.skips_state = true});
  Batch batch;
  for (int i = 0; i < 20'000; ++i) batch.set(std::to_string(i), "v", Duration(1 + i));
  a.async_commit(batch, {});
  longest_turn([&] { return counted > 0; });
  EXPECT_FALSE(a.get("0").has_value());
  EXPECT_GT(a.count_keys(), 0U);
}

TEST_F(MeshTurns, ValuesThatArriveTogetherCauseOneSignal) {
  Mesh a = start_on(context, options());
  std::size_t signals = 0;
  const Subscription arrivals = a.subscribe_to_arrivals([&] { ++signals; });
  for (std::size_t batch = 1; batch <= 2; ++batch) {
    for (const char* topic : {"t", "u", "t"}) a.async_publish(topic, "value", {});
    while (a.length(all_topics) < 3 * batch) context.run_one();
    EXPECT_EQ(signals, batch);
  }
}

}  // namespace
}  // namespace bruit::mesh
