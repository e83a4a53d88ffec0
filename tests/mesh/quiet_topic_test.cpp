// The cursor of a quiet topic expires only with a loss that concerns the topic.
#include <cstdint>
#include <map>
#include <optional>
#include <random>

#include "bruit/mesh/drop_record.h"
#include "mesh/fixture.h"

namespace bruit::mesh::quiet_topic_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Options small(Options options) {
  options.retain_bytes = 128 << 10;
  return options;
}

void displace_all_values(Mesh& member) {
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(member.publish("busy", std::string(50'000, 'x')));
}

TEST_F(MeshTest, ACursorExpiresOnlyWithALaterValueOfItsTopic) {
  Mesh a(small(options()));
  const Cursor cursor = a.publish("quiet", "read").cursor;
  displace_all_values(a);
  EXPECT_THAT(read_all(a, "quiet", {.after = cursor}), IsEmpty());
  EXPECT_EQ(read_all(a, all_topics, {.after = cursor}).front(), "cursor-expired");
  ASSERT_TRUE(a.publish("quiet", "next"));
  EXPECT_THAT(read_all(a, "quiet", {.after = cursor}), ElementsAre("next"));
  displace_all_values(a);
  EXPECT_THAT(read_all(a, "quiet", {.after = cursor}), ElementsAre("cursor-expired"));
}

TEST_F(MeshTest, ADroppedGapExpiresTheCursorsOfAllTopics) {
  Mesh a(small(options()));
  ASSERT_TRUE(a.publish("quiet", "never received"));
  displace_all_values(a);
  const Mesh b(small(options(&a)));
  ASSERT_TRUE(eventually([&] { return b.length("busy") == 2; }));
  const Cursor before_gap{b.end().run, 0};
  displace_all_values(a);
  ASSERT_TRUE(eventually([&] { return b.end().position >= 7; }));
  EXPECT_THAT(read_all(b, "quiet", {.after = before_gap}), ElementsAre("cursor-expired"));
}

TEST_F(MeshTest, AfterARestartOnlyEarlierDropsExpireAQuietCursor) {
  std::optional<Mesh> a(small(options(nullptr, "a")));
  const Cursor behind = a->publish("lost", "read").cursor;
  ASSERT_TRUE(a->publish("lost", "unread"));
  displace_all_values(*a);
  const Cursor current = a->publish("quiet", "read").cursor;
  a.emplace(small(options(nullptr, "a")));
  displace_all_values(*a);
  EXPECT_THAT(read_all(*a, "quiet", {.after = current}), IsEmpty());
  EXPECT_THAT(read_all(*a, "lost", {.after = behind}), ElementsAre("cursor-expired"));
}

TEST(DropRecord, NeverUnderstatesADropAndIsExactForATopicThatIsRead) {
  detail::DropRecord record(0);
  EXPECT_EQ(record.latest("quiet"), 0U);
  std::map<std::string, std::uint64_t> truth;
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  for (std::uint64_t position = 1; position <= 150'000; ++position) {
    const std::string topic = std::to_string(random() % 100'000);
    record.add(topic, truth[topic] = position);
  }
  EXPECT_EQ(record.latest("quiet"), 0U);
  for (const auto& [topic, position] : truth) ASSERT_GE(record.latest(topic), position) << topic;
}

}  // namespace
}  // namespace bruit::mesh::quiet_topic_test
