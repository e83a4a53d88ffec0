// The log of the keys: what it holds, what it writes, and how much disk it takes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "journal/test_disk.h"
#include "journal/test_records.h"
#include "places.h"

namespace bruit::journal::key_log_test {
namespace {

using Values = std::map<std::uint64_t, std::string>;  // by serial
using Serials = std::vector<std::uint64_t>;

constexpr std::uint64_t megabyte = 1'000'000;
const std::string succeeded = "no error";

class KeyLogTest : public testing::Test {
 protected:
  // Closes the journal, if it is open, and returns what it holds.
  Values reopen() {
    journal.reset();
    journal.emplace(JournalFile::of_cluster("j", "bruit", 1, {.vfs = disk.name()}));
    journal->read();
    const core::keys::Stored stored = journal->take_stored().keys;
    EXPECT_EQ(stored.rows.capacity(), stored.rows.size());
    Values values;
    for (const auto& [serial, record] : stored.rows) {
      EXPECT_TRUE(values.emplace(serial, record.value).second) << serial << " is there twice";
    }
    return values;
  }

  static Values after(Values values, const Values& added, const Serials& dropped) {
    for (const auto& [serial, value] : added) values[serial] = value;
    for (const std::uint64_t serial : dropped) values.erase(serial);
    return values;
  }

  // Returns the error. The model follows a transaction that succeeds.
  std::string commit(const Values& added, const Serials& dropped = {}) {
    constexpr std::uint64_t large = std::uint64_t{1} << 62;  // as origins and stamps are
    core::keys::Transaction keys{.dropped = dropped, .counts = {{large, large}}};
    for (const auto& [serial, value] : added) {
      core::keys::Record record{
          .id = {large, serial}, .key = std::string(24, 'k'), .value = value, .stamp = large};
      keys.added.push_back(make_row(std::move(record), serial, {}));
    }
    std::string error = error_of([&] { journal->commit({.keys = &keys}); });
    if (error == succeeded) model = after(std::move(model), added, dropped);
    return error;
  }

  Values new_rows(std::size_t count, std::size_t size) {
    Values values;
    for (; count > 0; --count, ++next_serial) values[next_serial].assign(size, letter());
    return values;
  }

  void fill(int transactions, std::size_t count, std::size_t size) {
    reopen();
    for (int i = 0; i < transactions; ++i) ASSERT_EQ(commit(new_rows(count, size)), succeeded);
    for (const auto& [serial, value] : model) held.push_back(serial);
  }

  // Gives random keys of fill() new values.
  std::string overwrite(std::size_t count, std::size_t size) {
    const Values added = new_rows(count, size);
    Serials dropped;
    for (const auto& [serial, value] : added) {
      dropped.push_back(std::exchange(held[random() % held.size()], serial));
    }
    return commit(added, dropped);
  }

  // Adds rows in ever smaller transactions, until the disk takes no more.
  void fill_disk(std::size_t size) {
    for (std::size_t count = std::max<std::size_t>(1, megabyte / size); count > 0; count /= 2) {
      std::string error;
      while ((error = commit(new_rows(count, size))) == succeeded) {
      }
      ASSERT_THAT(error, testing::HasSubstr("the disk is full"));
    }
  }

  Serials newest(std::size_t count) const {
    Serials serials;
    for (auto row = model.rbegin(); serials.size() < count; ++row) serials.push_back(row->first);
    return serials;
  }

  void change_randomly(int step) {
    const auto size = [&] { return random() % 50 == 0 ? random() % 80'000 : random() % 400; };
    Values added = new_rows(random() % 20, size());
    Serials dropped;
    // A member uses serials again after a restart. Drops may repeat, or name no row.
    for (auto left = random() % 3; left > 0; --left) {
      added[random() % next_serial].assign(size(), letter());
    }
    for (auto left = random() % (step % 200 < 150 ? 20 : 60); left > 0; --left) {
      const auto row = model.lower_bound(random() % next_serial);
      dropped.push_back(row != model.end() ? row->first : random() % (next_serial + 9));
    }
    const Values attempted = after(model, added, dropped);
    switch (random() % 20) {
      case 0:
        disk.fail_syncs(true);
        EXPECT_NE(commit(added, dropped), succeeded);
        disk.fail_syncs(false);
        break;
      case 1:
        disk.limit(disk.file("j").size() + random() % 400'000);
        commit(added, dropped);
        disk.limit(1000 * megabyte);
        break;
      case 2: {
        disk.cut_at(disk.steps() + 1 + random() % 60);
        commit(added, dropped);
        journal.reset();
        disk.power_on(random());
        Values found = reopen();
        ASSERT_TRUE(found == model || found == attempted);
        model = std::move(found);
        return;
      }
      default:
        break;
    }
    if (random() % 4 == 0) added.clear();
    ASSERT_EQ(commit(added, dropped), succeeded);
  }

  char letter() { return static_cast<char>('a' + random() % 26); }
  std::uint64_t file_size() const { return disk.file("j").size(); }

  std::mt19937_64 random{1};
  TestDisk disk;
  std::optional<JournalFile> journal;
  Values model;
  Serials held;
  std::uint64_t next_serial = 1;
};

class KeyLogModel : public KeyLogTest, public testing::WithParamInterface<int> {};

// Odd seeds start with the rows of format 3.
TEST_P(KeyLogModel, EqualsAMapThroughFailuresPowerCutsAndRestarts) {
  random.seed(static_cast<std::uint64_t>(GetParam()));
  if (GetParam() % 2 == 1) {
    disk.add_file("j", content_of(test_data("released/0.4.0/agent/clean/member.journal")));
  }
  model = reopen();
  next_serial = model.empty() ? 1 : model.rbegin()->first + 1;
  for (int step = 0; step < 600; ++step) {
    ASSERT_NO_FATAL_FAILURE(change_randomly(step)) << "step " << step;
    ASSERT_TRUE(random() % 60 != 0 || reopen() == model) << "step " << step;
  }
  EXPECT_TRUE(reopen() == model);
}

INSTANTIATE_TEST_SUITE_P(Journal, KeyLogModel, testing::Range(0, 4));

TEST_F(KeyLogTest, RandomOverwritesWriteLittleAndKeepTheFileBounded) {
  constexpr std::uint64_t batch = 256;
  constexpr std::uint64_t transactions = 800;
  fill(50, 1000, 8);
  const std::uint64_t filled = file_size();
  disk.take_traffic();
  for (std::uint64_t i = 0; i < transactions; ++i) ASSERT_EQ(overwrite(batch, 8), succeeded);
  EXPECT_LE(disk.take_traffic().bytes_written / (batch * transactions), 500U);
  EXPECT_LE(file_size(), filled * 5 / 2);
  EXPECT_TRUE(reopen() == model);
}

TEST_F(KeyLogTest, FrequentRestartsDoNotLetTheFileGrow) {
  fill(1, 1000, 1000);
  held = newest(50);  // each lap starts with rows that never change
  const std::uint64_t filled = file_size();
  for (int i = 0; i < 80; ++i) {
    reopen();
    for (int j = 0; j < 2; ++j) ASSERT_EQ(overwrite(50, 1000), succeeded);
  }
  EXPECT_LE(file_size(), filled * 5 / 2);
}

TEST_F(KeyLogTest, ReplacingARowUnderItsSerialDoesNotLetTheFileGrow) {
  reopen();
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(commit({{1, std::string(2000, letter())}}), succeeded);
  EXPECT_LE(file_size(), 200'000U);
  EXPECT_TRUE(reopen() == model);
}

TEST_F(KeyLogTest, NewKeysTakeTheSpaceOfDeletedOnes) {
  fill(10, 500, 1000);
  const std::uint64_t filled = file_size();
  std::ranges::shuffle(held, random);
  for (auto first = held.begin(); first != held.end(); first += 500) {
    ASSERT_EQ(commit({}, {first, first + 500}), succeeded);
  }
  for (int i = 0; i < 10; ++i) ASSERT_EQ(commit(new_rows(500, 1000)), succeeded);
  EXPECT_LE(file_size(), filled * 11 / 10);
}

// The write-ahead log has the size of the largest transaction, because each starts at its front.
TEST_F(KeyLogTest, ASweepAddsABoundedAmountToATransaction) {
  fill(12, 2000, 1000);
  Serials dropped;
  for (std::size_t i = 0; i < held.size(); i += 2) dropped.push_back(held[i]);
  for (int i = 0; i < 4; ++i) {
    reopen();
    ASSERT_EQ(commit(new_rows(2000, 1000), std::exchange(dropped, {})), succeeded);
    EXPECT_LE(disk.file("j-wal").size(), 6 * megabyte);
  }
}

class FullDisk : public KeyLogTest, public testing::WithParamInterface<std::size_t> {
 protected:
  static constexpr std::uint64_t capacity = 8 * megabyte;

  void SetUp() override {
    disk.limit(capacity);
    reopen();
    fill_disk(GetParam());
  }
  std::uint64_t stored_bytes() const { return model.size() * (GetParam() + 48); }
};

TEST_P(FullDisk, TakesDeletesAndThenAsManyNewKeys) {
  const std::uint64_t full = stored_bytes();
  EXPECT_GE(full, capacity * 7 / 10) << "the write-ahead log has kept the space";
  for (int round = 0; round < 4; ++round) {
    ASSERT_EQ(commit({}, newest(model.size() / 3)), succeeded);
    fill_disk(GetParam());
    EXPECT_GE(stored_bytes(), full * 9 / 10);
    ASSERT_TRUE(round % 2 == 0 || reopen() == model);
  }
}

TEST_P(FullDisk, TakesDeletesTogetherWithAFewWrites) {
  EXPECT_EQ(commit(new_rows(2, 30'000), newest(model.size() / 2)), succeeded);
  EXPECT_EQ(commit(new_rows(1, GetParam())), succeeded);
  EXPECT_TRUE(reopen() == model);
}

INSTANTIATE_TEST_SUITE_P(Journal, FullDisk, testing::Values(200, 5000, 600'000));

TEST_F(KeyLogTest, OverwritesContinueOnADiskWithoutRoomForTwiceTheKeys) {
  disk.limit(7 * megabyte);
  fill(50, 100, 1000);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(overwrite(100, 1000), succeeded) << i;
  EXPECT_TRUE(reopen() == model);
}

TEST_F(KeyLogTest, APowerCutWhileRoomIsMadeLosesNothing) {
  disk.limit(2 * megabyte);
  reopen();
  fill_disk(1000);
  Serials dropped;
  for (const std::uint64_t serial : newest(300)) {
    if (serial % 3 != 0) dropped.push_back(serial);
  }
  const Values added = new_rows(150, 1000);
  journal.reset();
  const std::string full = disk.file("j");
  const Values before = model;
  bool has_finished = false;
  for (std::uint64_t step = 1; !has_finished; step += 1 + random() % 40) {
    journal.reset();
    disk.add_file("j", full);
    disk.add_file("j-wal", "");
    model = before;
    reopen();
    ASSERT_EQ(commit({}, dropped), succeeded);
    disk.cut_at(disk.steps() + step);
    has_finished = commit(added) == succeeded;
    journal.reset();
    disk.power_on(step);
    const Values found = reopen();
    ASSERT_TRUE(found == model || found == after(model, added, {})) << "step " << step;
    ASSERT_LT(step, 10'000U);
  }
}

TEST_F(KeyLogTest, ARunningTimeOutOfRangeDoesNotOverflowATimeToLive) {
  reopen();
  const core::Duration ttl = std::chrono::hours(1);
  core::keys::Record record{.id = {1, 1}, .key = "k", .value = "v", .stamp = 1};
  record.ttl = ttl;
  core::keys::Transaction keys{.added = {make_row(std::move(record), 1, {})},
                               .counts = {{1, 2}},
                               .running_time = core::Duration::min()};
  journal->commit({.keys = &keys});
  journal->read();
  EXPECT_EQ(journal->take_stored().keys.rows.at(0).record.ttl, ttl);
}

}  // namespace
}  // namespace bruit::journal::key_log_test
