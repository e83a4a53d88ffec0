#include "bruit/maelstrom/storage.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "bruit/maelstrom/folder_storage.h"
#include "maelstrom/driven_node.h"

namespace bruit::maelstrom::storage_test {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

struct Vote {
  std::int64_t term = 0;
  std::optional<std::string> candidate;
  static constexpr auto fields =
      std::tuple(field("term", &Vote::term), field("candidate", &Vote::candidate));
};

class Storages : public testing::Test {
 protected:
  ~Storages() override { std::filesystem::remove_all(folder); }

  const std::filesystem::path folder =
      std::filesystem::path(testing::TempDir()) / ("bruit-storage-" + std::to_string(::getpid()));
};

TEST_F(Storages, HaveWhatAFormerLifeSavedLast) {
  {
    FolderStorage storage(folder / "made" / "here");
    EXPECT_FALSE(storage.load("vote"));
    storage.save("vote", Vote{.term = 1, .candidate = "n1"});
    storage.save("vote", Vote{.term = 2, .candidate = {}});
    storage.save("log-1", std::vector<std::int64_t>{1, 2});
  }
  FolderStorage storage(folder / "made" / "here");
  const auto vote = storage.load<Vote>("vote");
  ASSERT_TRUE(vote);
  EXPECT_EQ(vote->term, 2);
  EXPECT_EQ(vote->candidate, std::nullopt);
  EXPECT_EQ(storage.load<std::vector<std::int64_t>>("log-1"), (std::vector<std::int64_t>{1, 2}));
  EXPECT_THROW(storage.load<std::string>("log-1"), RpcError);
}

TEST_F(Storages, BelongToOneProcess) {
  const FolderStorage storage(folder);
  EXPECT_THAT([&] { FolderStorage{folder}; },
              ThrowsMessage<std::runtime_error>(HasSubstr("give each node its own")));
}

// As a kill in the middle of a write leaves it.
TEST_F(Storages, DoNotSeeWhatWasNeverFinished) {
  FolderStorage storage(folder);
  storage.save("next", 7);
  std::ofstream(folder / "next.new") << "{\"ha";
  EXPECT_EQ(storage.load<int>("next"), 7);
  storage.save("next", 8);
  EXPECT_EQ(storage.load<int>("next"), 8);
}

TEST_F(Storages, SayWhatIsWrong) {
  FolderStorage storage(folder);
  for (const char* name : {"", "../vote", "a/b", "vote.new", "über"}) {
    EXPECT_THROW(storage.save(name, 1), std::invalid_argument) << name;
    EXPECT_THROW(storage.load(name), std::invalid_argument) << name;
  }
  std::ofstream(folder / "vote") << "[1,";
  EXPECT_THAT([&] { storage.load("vote"); },
              ThrowsMessage<std::runtime_error>(HasSubstr("\"vote\" is damaged")));
  std::filesystem::create_directory(folder / "log");
  EXPECT_THAT([&] { storage.save("log", 1); },
              ThrowsMessage<std::runtime_error>(HasSubstr("cannot replace")));
  std::ofstream(folder / "file") << "";
  EXPECT_THAT([&] { FolderStorage{folder / "file"}; },
              ThrowsMessage<std::runtime_error>(HasSubstr("cannot create the directory")));
}

TEST(Storage, IsMissedWithAReason) {
  StartedNode node(
      [](Node& n) { n.on("save", [&n](const Message&) { n.storage().save("next", 1); }); });
  EXPECT_THAT(node.give("c1", R"("type":"save","msg_id":1)"),
              HasSubstr("pass a directory to run()"));
}

}  // namespace
}  // namespace bruit::maelstrom::storage_test
