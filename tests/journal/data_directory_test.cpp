#include "bruit/journal/data_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bruit/core/make_strategy.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::data_directory_test {
namespace {

using DataDirectoryTest = JournalFileTest;

// The only member of an open cluster. Destroying it is a crash.
class Member {
 public:
  explicit Member(const std::filesystem::path& path, core::Retention retention = {},
                  const char* vfs = nullptr)
      : directory({.path = path, .cluster = "shop", .retention = retention, .file = {.vfs = vfs}},
                  now_),
        restored(directory.take_restored()) {
    core::StrategyOptions options{.journal = restored.entries,
                                  .incarnation = restored.feed.runs().back().number,
                                  .journal_state = &restored.state};
    options.rounds.retention = retention;
    const auto self = core::NodeId::from_bits(directory.member());
    strategy_ = core::make_strategy(options, core::Members::open(self), now_);
  }

  void publish(const std::string& value) {
    EXPECT_EQ(strategy_->publish(core::Value(value), now_, outbox_), core::PublishResult::accepted);
    write();
  }

  void write() {
    take_outbox();
    queue_.request_write(now_);
    directory.write(*queue_.begin(now_, *strategy_), restored.feed, now_);
    EXPECT_EQ(directory.take_written(std::chrono::minutes(1)).value().error, "");
    strategy_->confirm_checkpoint();
    strategy_->confirm(queue_.written(), now_, outbox_);
    take_outbox();
  }

  // "_" is a gap of the strategy, and "!" means that the reader has missed items.
  std::string read(core::Cursor cursor = {}) const {
    std::string text;
    auto reader = restored.feed.open(cursor);
    while (const auto event = restored.feed.next(reader)) {
      const core::Entry* entry = event->item != nullptr ? event->item->entry() : nullptr;
      text += entry != nullptr ? entry->value.bytes() : event->item != nullptr ? "_" : "!";
    }
    return text;
  }
  core::Cursor last() const { return restored.feed.cursor_at(restored.feed.end() - 1); }

  DataDirectory directory;
  DataDirectory::Restored restored;

 private:
  void take_outbox() {
    restored.feed.append(outbox_, now_);
    restored.feed.trim(now_);
    queue_.take(outbox_, now_);
    outbox_.clear();
  }

  static constexpr core::Time now_{};
  std::unique_ptr<core::Strategy> strategy_;
  core::JournalQueue queue_;
  core::Outbox outbox_;
};

TEST_F(DataDirectoryTest, RestoresTheIdTheRosterAndTheCursors) {
  auto member = std::make_unique<Member>(folder);
  const core::MemberId id = member->directory.member();
  member->publish("a");
  const core::Cursor after_a = member->last();
  member->restored.feed.append({core::Gap{{core::NodeId::from_bits(~id), 1}, 0, 4}, {}});
  member->publish("b");
  const core::Cursor after_b = member->last();
  member->directory.set_roster("members");
  EXPECT_TRUE(member->directory.has_unwritten(member->restored.feed));
  member->write();
  EXPECT_FALSE(member->directory.has_unwritten(member->restored.feed));
  member.reset();

  const Member again(folder);
  EXPECT_EQ(again.directory.member(), id);
  EXPECT_EQ(again.restored.roster, "members");
  EXPECT_EQ(again.read(after_a), "_b");
  EXPECT_EQ(again.last(), after_b);
  EXPECT_EQ(Member(folder / "other").read(after_a), "!");
}

TEST_F(DataDirectoryTest, AValueWhoseCursorWasNotDurableEntersTheFeedOnce) {
  core::Cursor cursor;
  {
    Member member(folder);
    member.publish("a");
    member.publish("b");
    cursor = member.last();
  }
  for (int crash = 0; crash < 4; ++crash) {
    Member member(folder);
    EXPECT_EQ(member.read(), "ab");
    EXPECT_EQ(member.read(cursor), "b");
    if (crash == 2) member.write();
  }
}

TEST_F(DataDirectoryTest, TheFeedIsTrimmedWithTheLog) {
  const core::Retention retention{.bytes_max = 2 * (core::Retention::entry_overhead + 1)};
  core::Cursor old;
  {
    Member member(folder, retention);
    member.publish("a");
    old = member.last();
    for (const char* value : {"b", "c", "d"}) member.publish(value);
    member.write();
  }
  const Member member(folder);
  EXPECT_EQ(member.restored.entries.size(), 2U);
  EXPECT_EQ(member.read(old), "!cd");
}

class FullLog : public JournalFileTest {
 protected:
  Member& restart() {
    member.reset();
    return member.emplace(folder, retention, disk.name());
  }
  void publish(int count) {
    for (int i = 0; i < count; ++i) member->publish(std::string(128, 'x'));
  }
  std::size_t file_size() const { return disk.file(folder / DataDirectory::file_name).size(); }

  const core::Retention retention{.bytes_max = 200 * (core::Retention::entry_overhead + 128)};
  TestDisk disk;
  std::optional<Member> member;
};

TEST_F(FullLog, ASmallTransactionWritesFewPages) {
  restart();
  publish(300);
  disk.take_traffic();
  publish(256);
  EXPECT_LT(disk.take_traffic().bytes_written / 256, 4 * 4096U);
}

TEST_F(FullLog, ARestartFindsTheDeadChunksAndRestoresNoneOfThem) {
  restart();
  publish(300);
  restart();
  const std::size_t size = file_size();
  for (int i = 0; i < 20; ++i) {
    publish(40);
    const core::Cursor last = member->last();
    EXPECT_EQ(restart().read().size(), 200 * 128U);
    EXPECT_EQ(member->last().position, last.position);
  }
  EXPECT_LE(file_size(), size + size / 4);
}

TEST_F(FullLog, AFeedThatHasPassedAllItsStoredItemsHasNoHole) {
  restart();
  publish(3);
  for (int i = 0; i < 1000; ++i) member->restored.feed.append({core::Gap{}, {}});
  publish(2);
  const core::Cursor last = member->last();
  EXPECT_EQ(restart().last().position, last.position);
}

// Writes a batch without entries, and returns the error.
std::string write_state(DataDirectory& directory, const core::Feed& feed) {
  const core::Checkpoint unchanged{.logs = {}, .contacts = {}, .is_partial = true};
  directory.write({.entries = {}, .checkpoint = unchanged}, feed, {});
  return directory.take_written(std::chrono::minutes(1)).value().error;
}

TEST_F(DataDirectoryTest, ANewIdIsWrittenAgainAfterAFailure) {
  TestDisk disk;
  const DataDirectory::Options options{
      .path = folder, .cluster = "shop", .new_member = 5, .file = {.vfs = disk.name()}};
  {
    DataDirectory directory(options, {});
    const core::Feed feed = directory.take_restored().feed;
    EXPECT_FALSE(directory.has_unwritten(feed));
    directory.set_member(6);
    EXPECT_EQ(directory.member(), 6U);
    disk.fail_syncs(true);
    EXPECT_NE(write_state(directory, feed), "");
    EXPECT_TRUE(directory.has_unwritten(feed));
    disk.fail_syncs(false);
    EXPECT_EQ(write_state(directory, feed), "");
    EXPECT_FALSE(directory.has_unwritten(feed));
  }
  EXPECT_EQ(DataDirectory(options, {}).member(), 6U);
}

TEST_F(DataDirectoryTest, OpensOnAFullDiskAfterAKillAndAfterAStop) {
  TestDisk disk;
  const DataDirectory::Options options{
      .path = folder, .cluster = "shop", .file = {.vfs = disk.name()}};
  {
    auto journal =
        JournalFile::of_cluster(folder / DataDirectory::file_name, "shop", 5, options.file);
    journal.append(records(0, 3000));
    disk.cut_at(disk.steps());
  }
  disk.power_on(0);
  disk.limit(0);
  // The write-ahead log has room for a small transaction, until a clean stop deletes it.
  EXPECT_THAT(DataDirectory(options, {}).take_restored().warnings, testing::IsEmpty());
  core::Cursor cursor;
  {
    DataDirectory directory(options, {});
    const DataDirectory::Restored restored = directory.take_restored();
    EXPECT_EQ(count_of(restored.entries), 3000U);
    EXPECT_THAT(restored.warnings, testing::ElementsAre(testing::HasSubstr("the disk is full")));
    EXPECT_THAT(write_state(directory, restored.feed), testing::HasSubstr("the disk is full"));
    EXPECT_TRUE(directory.has_unwritten(restored.feed));
    disk.limit(10'000'000);
    EXPECT_EQ(write_state(directory, restored.feed), "");
    cursor = restored.feed.cursor_at(restored.feed.end() - 1);
  }
  const DataDirectory::Restored restored = DataDirectory(options, {}).take_restored();
  EXPECT_THAT(restored.warnings, testing::IsEmpty());
  EXPECT_FALSE(restored.feed.open(cursor).has_missed) << "the run has become durable";
}

TEST_F(DataDirectoryTest, CursorsStaySignedNumbersWhateverTheClockDoes) {
  using WallClock = std::chrono::system_clock;
  std::uint64_t previous = 0;
  for (const auto time :
       {WallClock::time_point::min(), WallClock::time_point::max(), WallClock::time_point()}) {
    DataDirectory directory(
        {.path = folder, .cluster = "shop", .file = {.wall_clock = [time] { return time; }}}, {});
    const std::uint64_t run = directory.take_restored().feed.runs().back().number;
    EXPECT_GT(run, previous);
    previous = run;
    EXPECT_LT(run, std::uint64_t{1} << 63);
  }
}

TEST_F(DataDirectoryTest, BelongsToOneClusterAndCanBeInspected) {
  Member(folder).publish("a");
  EXPECT_THAT(error_of([&] { DataDirectory({.path = folder, .cluster = "other"}, {}); }),
              testing::HasSubstr(R"(belongs to the cluster "shop"; expected the cluster "other")"));
  const auto path = folder / DataDirectory::file_name;
  EXPECT_THAT(error_of([&] { JournalFile(path, owner); }), testing::HasSubstr("shop"));
  JournalFile journal(path);
  EXPECT_EQ(journal.read().at(0).origin.node, journal.owner().node);
  EXPECT_EQ(journal.owner().members.size(), 1U);
}

}  // namespace
}  // namespace bruit::journal::data_directory_test
