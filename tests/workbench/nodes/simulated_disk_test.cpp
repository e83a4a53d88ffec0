#include "bruit/workbench/nodes/simulated_disk.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bruit::workbench::simulated_disk_test {
namespace {

using std::chrono::milliseconds;

constexpr core::Time start{std::chrono::seconds(1)};
constexpr core::Duration sync = milliseconds(5);

struct SimulatedDiskTest : testing::Test {
  void write(std::string_view values, core::Time now = start) {
    std::vector<core::Entry> entries;
    for (const char value : values) {
      entries.push_back({{core::NodeId{0}, 1}, next++, core::Value(std::string_view(&value, 1))});
    }
    disk.write({.entries = entries, .checkpoint = checkpoint}, now);
  }
  std::string journal() const {
    std::string text;
    for (const core::Entry& entry : disk.journal()) text += entry.value.bytes();
    return text;
  }
  SimulatedDisk disk{sync};
  std::optional<core::Checkpoint> checkpoint;  // of the next write
  std::uint64_t next = 0;
};

TEST_F(SimulatedDiskTest, IsDurableWhenTheSyncIsBack) {
  EXPECT_EQ(disk.done_at(), std::nullopt);
  write("ab");
  EXPECT_EQ(disk.done_at(), start + sync);
  EXPECT_EQ(journal(), "");
  EXPECT_TRUE(disk.finish().durable);
  EXPECT_EQ(journal(), "ab");
}

TEST_F(SimulatedDiskTest, ACheckpointTrimsTheEntriesAndAgesWhileTheNodeIsDown) {
  checkpoint = {.logs = {{.origin = {core::NodeId{0}, 1}, .first = 2, .count = 3}}, .contacts = {}};
  write("abc");
  disk.kill(2, start);
  EXPECT_EQ(journal(), "ab") << "a torn transaction has no checkpoint";
  next = 2;
  write("c");
  disk.finish();
  EXPECT_EQ(journal(), "c");
  const core::JournalState state = disk.state(start + milliseconds(70));
  EXPECT_EQ(state.checkpoint.logs.at(0).age, milliseconds(70));
  EXPECT_EQ(state.ages, std::vector<core::Duration>{milliseconds(70)});
  checkpoint = core::Checkpoint{};
  write("");
  disk.finish();
  EXPECT_EQ(journal(), "") << "the origin has expired";
}

TEST_F(SimulatedDiskTest, AKillLeavesAnyPrefixOfWhatWasNotSynced) {
  write("ab");
  disk.finish();
  write("cde");
  EXPECT_EQ(disk.kill(0, start).size(), 0U);
  EXPECT_EQ(journal(), "ab");
  write("cde");
  EXPECT_EQ(disk.kill(2, start).size(), 2U);
  EXPECT_EQ(journal(), "abcd");
  write("e");
  disk.kill(9, start);
  EXPECT_EQ(journal(), "abcde");
  write("f");
  disk.kill(0, start + sync);
  EXPECT_EQ(journal(), "abcdef") << "it was synced, though nobody had heard";
}

TEST_F(SimulatedDiskTest, AFullOneHoldsNothingOfWhatIsWrittenAndASlowOneTakesLonger) {
  disk.set({.full = true});
  write("a");
  EXPECT_FALSE(disk.finish().durable);
  write("a");
  disk.kill(1, start);
  EXPECT_EQ(journal(), "");
  disk.set({.slower_by = milliseconds(100)});
  write("a");
  EXPECT_EQ(disk.done_at(), start + sync + milliseconds(100));
}

TEST_F(SimulatedDiskTest, AWipedOneIsEmptyAtTheNextStart) {
  write("a");
  disk.finish();
  disk.wipe(false);
  EXPECT_EQ(journal(), "");
  write("b");
  disk.finish();
  disk.wipe(true);
  write("c");
  EXPECT_FALSE(disk.finish().durable) << "its file is gone";
  disk.kill(0, start);
  EXPECT_EQ(journal(), "");
  write("d");
  EXPECT_TRUE(disk.finish().durable);
}

}  // namespace
}  // namespace bruit::workbench::simulated_disk_test
