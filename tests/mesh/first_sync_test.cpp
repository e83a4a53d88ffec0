// The calls that wait for the first sync of the keys (M12).
#include "bruit/core/keys/first_sync.h"

#include <boost/asio/io_context.hpp>
#include <memory>

#include "bruit/mesh/executor.h"
#include "mesh/fixture.h"

namespace bruit::mesh::first_sync_test {
namespace {

using namespace std::chrono_literals;

// The member runs only when the test lets it, so its first calls precede the sync.
class FirstSyncTest : public MeshTest {
 public:
  void write_expiring(Duration ttl) {
    Batch batch;
    batch.set("grant", "temporary", ttl);
    member->async_commit(batch,
                         [this](const auto& result) { done.add(result ? "set" : "failed"); });
  }
  bool run_until(const std::function<bool()>& holds) {
    return eventually([&] {
      context.poll();
      return holds();
    });
  }
  void start() {
    Options settings = options(&peer, "member");
    settings.accept_incomplete_keys = true;
    member.reset();
    member = std::make_unique<Mesh>(start_on(context, settings));
  }

  Mesh peer{options()};
  Lines done;
  boost::asio::io_context context;
  std::unique_ptr<Mesh> member;
};

TEST_F(FirstSyncTest, AnExpiringWriteReplacesThePeersValueAndIsNotOvertaken) {
  ASSERT_TRUE(peer.set("grant", "permanent"));
  start();
  write_expiring(1ms);
  member->async_await_pending_keys([this](const auto&) { done.add("awaited"); });
  member->async_publish("t", "follows its key", {});
  EXPECT_TRUE(member->has_pending_keys());
  ASSERT_TRUE(run_until([&] { return peer.length("t") == 1 && done.all().size() == 2; }));
  EXPECT_THAT(done.all(), testing::ElementsAre("set", "awaited"));
  EXPECT_NE(peer.get("grant").value_or(KeyValue{}).value, "permanent");
  EXPECT_TRUE(run_until([&] { return !peer.get("grant") && !member->get("grant"); }));
}

TEST_F(FirstSyncTest, AReadOfPendingKeysSeesADelayedWrite) {
  start();
  write_expiring(1h);
  EXPECT_TRUE(member->get("grant", {.includes_pending = true}));
}

TEST_F(FirstSyncTest, AStopStoresADelayedWrite) {
  start();
  write_expiring(1h);
  member->async_await_first_sync([this] { done.add("ended"); });
  start();
  EXPECT_THAT(done.all(), testing::ElementsAre("set", "ended"));
  EXPECT_TRUE(member->get("grant"));
}

TEST(FirstSync, EndsInTimeAndForGood) {
  for (const bool is_syncing : {false, true}) {
    const core::Time start(1h);
    const core::Time end = start + (is_syncing ? 15s : 5s);
    core::keys::FirstSync sync;
    sync.tick(false, false, start);
    sync.tick(false, is_syncing, end - 1ms);
    EXPECT_TRUE(sync.is_awaited());
    sync.tick(false, is_syncing, end);
    sync.tick(false, true, end);
    EXPECT_FALSE(sync.is_awaited());
  }
}

}  // namespace
}  // namespace bruit::mesh::first_sync_test
