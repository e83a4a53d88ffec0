// The formats of the roster in a data directory.
#include "bruit/mesh/stored_roster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bruit/core/roster/node.h"

namespace bruit::mesh::stored_roster_test {
namespace {

using core::roster::Record;
using testing::ElementsAre;
using testing::Optional;

TEST(StoredRoster, RemembersWhichMembersAreInMemory) {
  const std::vector<Record> records{{.member = {1}, .name = "a", .is_in_memory = true},
                                    {.member = {2}, .name = "b"}};
  EXPECT_EQ(detail::decode_roster(detail::encode_roster(records), {}), records);
}

TEST(StoredRoster, AMemberOfAnOlderFormatCountsAsHavingAJournal) {
  Record record{.member = {1}, .version = 7, .name = "a", .address = "b", .is_in_memory = true};
  std::string bytes = detail::encode_roster({&record, 1});
  bytes.pop_back();
  record.is_in_memory = false;
  for (const char format : {'\1', '\2'}) {
    bytes[0] = format;
    EXPECT_THAT(detail::decode_roster(bytes + bytes.substr(1), {}),
                Optional(ElementsAre(record, record)));
  }
  bytes[0] = '\4';
  EXPECT_EQ(detail::decode_roster(bytes, {}), std::nullopt);
}

TEST(StoredRoster, AMemberAvoidsTheHubOnlyWhileItHasTheOption) {
  const core::roster::Node first({.self = {1}, .joined = 7, .avoids_hub = true}, {.incarnation = 1},
                                 {});
  const std::vector<Record> stored = first.records({});
  EXPECT_EQ(stored.at(0).joined, 7 | core::roster::avoids_hub_bit);
  const core::roster::Node second({.self = {1}, .joined = 9, .stored = stored}, {.incarnation = 2},
                                  {});
  EXPECT_EQ(second.records({}).at(0).joined, 7U);
}

}  // namespace
}  // namespace bruit::mesh::stored_roster_test
