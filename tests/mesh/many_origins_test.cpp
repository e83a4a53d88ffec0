// A member joins a cluster that has had very many runs.
#include "bruit/journal/data_directory.h"
#include "mesh/fixture.h"

namespace bruit::mesh::many_origins_test {
namespace {

using testing::ElementsAre;

// 25 members have published two values in each of 4,000 runs, and all are dropped.
void write_finished_origins(const std::filesystem::path& data_dir) {
  core::Checkpoint checkpoint;
  for (std::uint32_t member = 1; member <= 25; ++member) {
    for (core::Incarnation run = 1; run <= 4000; ++run) {
      checkpoint.logs.push_back({.origin = {core::NodeId{member}, run},
                                 .first = 2,
                                 .count = 2,
                                 .checksum = 4 * run + 2,
                                 .link = {run - 1, run > 1 ? 2U : 0U}});
    }
  }
  std::filesystem::create_directory(data_dir);
  auto file =
      journal::JournalFile::of_cluster(data_dir / journal::DataDirectory::file_name, "bruit", 99);
  file.read();
  file.commit({.checkpoint = checkpoint});
}

TEST_F(MeshTest, ANewMembersSubscriberGetsTheGapsOfAllFinishedOriginsAsOne) {
  write_finished_origins(directory / "a");
  Mesh a(options(nullptr, "a"));
  Lines seen;
  const auto on_value = [&](const Value& value) { seen.add(value.bytes); };
  const auto on_gap = [&](const Gap& gap) { seen.add(std::to_string(gap.count.value_or(0))); };
  {
    Mesh b(options(&a, "b"));
    const auto subscription = b.subscribe("t", Cursor::oldest(), on_value, on_gap);
    ASSERT_TRUE(eventually([&] { return b.status().origins == 100'000; }));
    ASSERT_TRUE(a.publish("t", "new"));
    ASSERT_TRUE(eventually([&] { return seen.count("new") == 1; }));
  }
  EXPECT_THAT(seen.all(), ElementsAre("200000", "new"));

  const Mesh b(options(&a, "b"));
  EXPECT_EQ(b.status().origins, 100'001U);
  b.read("t", {.after = b.start()}, on_value, on_gap);
  EXPECT_THAT(seen.all(), ElementsAre("200000", "new", "200000", "new"));
}

}  // namespace
}  // namespace bruit::mesh::many_origins_test
