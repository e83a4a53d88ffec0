// What would change silently: the numbers in record.json, and the options that a test of a search
// receives.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/pfr/tuple_size.hpp>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/sandbox/virtual_disk.h"
#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/record/option_fields.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench::stored_fields_test {
namespace {

using testing::ElementsAre;

std::vector<int> numbers_of(auto... enumerators) { return {std::to_underlying(enumerators)...}; }

template <typename Kind>
std::vector<int> packet_kinds() {
  return numbers_of(Kind::connect, Kind::accept, Kind::data, Kind::close, Kind::reset,
                    Kind::datagram, Kind::refusal);
}

template <typename Loss>
std::vector<int> losses() {
  return numbers_of(Loss::none, Loss::name, Loss::overwrite, Loss::truncation);
}

TEST(StoredFields, EnumeratorsKeepTheirNumbers) {
  using Flaw = SegmentObservations::Race::Flaw;
  EXPECT_THAT(numbers_of(Severity::violation, Severity::doubt, Severity::warning, Severity::note),
              ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(numbers_of(Flaw::none, Flaw::other_request, Flaw::no_reply, Flaw::deadline),
              ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(packet_kinds<PacketRecord::Kind>(), ElementsAre(0, 1, 2, 3, 4, 5, 6));
  EXPECT_THAT(losses<ChangeRecord::Loss>(), ElementsAre(0, 1, 2, 3));
}

TEST(StoredFields, TheSandboxHasTheSameNumbers) {
  EXPECT_EQ(packet_kinds<sandbox::WirePacket::Kind>(), packet_kinds<PacketRecord::Kind>());
  EXPECT_EQ(losses<sandbox::DiskChange::Loss>(), losses<ChangeRecord::Loss>());
}

template <typename Options>
std::size_t unlisted_fields() {
  std::set<const void*> listed;
  const auto list = [&](std::string_view, const auto& field) { listed.insert(&field); };
  const Options options{};
  each_field(options, list);
  return boost::pfr::tuple_size_v<Options> - listed.size();
}

TEST(StoredFields, EveryOptionIsListed) {
  EXPECT_EQ(unlisted_fields<TestOptions>(), 0U);
  EXPECT_EQ(unlisted_fields<LoadOptions>(), 0U);
  EXPECT_EQ(unlisted_fields<FaultSetting>(), 0U);
  EXPECT_EQ(unlisted_fields<AvailabilityFraction>(), 0U);
  EXPECT_EQ(unlisted_fields<PolicyOptions>(), 0U);
  EXPECT_EQ(unlisted_fields<ApplicationFlags>(), 0U);
  EXPECT_EQ(unlisted_fields<SearchCache>(), 0U);
  // A request has the schedule and the application as a text and a path, and no table of latencies.
  EXPECT_EQ(unlisted_fields<FaultOptions>(), 1U);
  EXPECT_EQ(unlisted_fields<EnvironmentOptions>(), 3U);
}

}  // namespace
}  // namespace bruit::workbench::stored_fields_test
