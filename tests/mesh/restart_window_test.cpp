// Options::restart_window: a reader from now begins with the values of its member's downtime.
#include <optional>

#include "mesh/fixture.h"

namespace bruit::mesh::restart_window_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST_F(MeshTest, ARestartWindowMovesNowBeforeTheDowntime) {
  Mesh a(options());
  Options settings = options(&a, "b");
  std::optional<Mesh> b(settings);
  ASSERT_TRUE(a.publish("t", "stored"));
  ASSERT_TRUE(eventually([&] { return b->length("t") == 1; }));
  b.reset();
  ASSERT_TRUE(a.publish("t", "downtime"));

  settings.restart_window = std::chrono::hours(1);
  b.emplace(settings);
  Lines lines;
  const Subscription subscription =
      b->subscribe("t", Cursor::now(), [&](const Value& value) { lines.add(value.bytes); }, {});
  ASSERT_TRUE(eventually([&] { return lines.all().size() == 2; }));
  EXPECT_THAT(lines.all(), ElementsAre("stored", "downtime"));
  EXPECT_THAT(read_all(*b, "t", {.after = b->subscription_start(), .skip_history = true}),
              ElementsAre("stored", "downtime"));
  b.reset();

  b.emplace(options(&a, "b"));
  EXPECT_EQ(b->subscription_start(), b->end());
  EXPECT_THAT(read_all(*b, "t", {.after = Cursor::now()}), IsEmpty());
}

TEST(RestartWindow, IsNeitherNegativeNorLongerThanTheRetentionAllows) {
  EXPECT_THROW(check_options({.restart_window = std::chrono::seconds(-1)}), Error);
  Options beyond_retention;
  beyond_retention.retain_for = std::chrono::seconds(60);
  beyond_retention.restart_window = std::chrono::seconds(30);
  EXPECT_NO_THROW(check_options(beyond_retention));
  beyond_retention.restart_window = std::chrono::seconds(31);
  EXPECT_THROW(check_options(beyond_retention), Error);
}

}  // namespace
}  // namespace bruit::mesh::restart_window_test
