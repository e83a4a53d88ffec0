#include "bruit/journal/journal_writer.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <string>
#include <vector>

#include "journal/test_disk.h"

namespace bruit::journal::journal_writer_test {
namespace {

constexpr core::Duration long_enough = std::chrono::seconds(30);

const Owner owner{.members = {"n0"}, .node = core::NodeId{0}};

JournalFile open(const TestDisk& disk) {
  JournalFile file("n0.journal", owner, disk.name());
  file.read();
  return file;
}

std::vector<core::Entry> entries(std::uint64_t first, std::uint64_t count) {
  std::vector<core::Entry> result;
  for (std::uint64_t i = first; i < first + count; ++i) {
    result.push_back({{core::NodeId{0}, 5}, i, core::Value(std::to_string(i))});
  }
  return result;
}

TEST(JournalWriter, TellsWhenWhatItWasGivenIsDurable) {
  TestDisk disk;
  std::atomic<int> told = 0;
  {
    JournalWriter writer(open(disk), [&] { ++told; });
    EXPECT_FALSE(writer.take_written());
    for (std::uint64_t i = 0; i < 10; ++i) {
      writer.write(entries(3 * i, 3));
      const auto written = writer.take_written(long_enough);
      ASSERT_TRUE(written);
      EXPECT_EQ(written->error, "");
      EXPECT_FALSE(writer.take_written()) << "once";
    }
  }
  EXPECT_EQ(told, 10);
  JournalFile file("n0.journal", owner, disk.name());
  EXPECT_EQ(file.read().size(), 30U);
}

TEST(JournalWriter, EndsWhatItHasBegun) {
  TestDisk disk;
  { JournalWriter(open(disk), {}).write(entries(0, 5)); }
  EXPECT_EQ(open(disk).size(), 5U);
}

TEST(JournalWriter, TellsWhyNothingWasWritten) {
  TestDisk disk;
  JournalWriter writer(open(disk), {});
  disk.limit(1);
  writer.write(entries(0, 5'000));  // more than the log has room for
  const auto failed = writer.take_written(long_enough);
  ASSERT_TRUE(failed);
  EXPECT_NE(failed->error.find("the disk is full"), std::string::npos) << failed->error;
  disk.limit(10'000'000);
  writer.write(entries(0, 5'000));
  EXPECT_EQ(writer.take_written(long_enough)->error, "");
}

}  // namespace
}  // namespace bruit::journal::journal_writer_test
