// A member joins a cluster that has had very many runs.
#include "bruit/journal/data_directory.h"
#include "mesh/fixture.h"
#include "sanitized.h"

namespace bruit::mesh::many_origins_test {
namespace {

using testing::ElementsAre;

// Gaps are merged only within 5 s, in which a sanitized member catches up with fewer origins.
constexpr std::uint32_t runs = is_sanitized ? 400 : 4000;
constexpr std::uint32_t members = 25;

// Each member has published two values in each of its runs, and all are dropped.
void write_finished_origins(const std::filesystem::path& data_dir) {
  core::Checkpoint checkpoint;
  for (std::uint32_t member = 1; member <= members; ++member) {
    for (core::Incarnation run = 1; run <= runs; ++run) {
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
    ASSERT_TRUE(eventually([&] { return b.status().origins == members * runs; }));
    ASSERT_TRUE(a.publish("t", "new"));
    ASSERT_TRUE(eventually([&] { return seen.count("new") == 1; }));
  }
  const std::string missed = std::to_string(2 * members * runs);
  EXPECT_THAT(seen.all(), ElementsAre(missed, "new"));

  const Mesh b(options(&a, "b"));
  EXPECT_EQ(b.status().origins, members * runs + 1);
  b.read("t", {.after = b.start()}, on_value, on_gap);
  EXPECT_THAT(seen.all(), ElementsAre(missed, "new", missed, "new"));
}

}  // namespace
}  // namespace bruit::mesh::many_origins_test
