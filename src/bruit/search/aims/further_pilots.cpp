#include "bruit/search/aims/further_pilots.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/core/fnv.h"
#include "bruit/core/mix.h"
#include "bruit/search/aims/aimed_tests.h"
#include "bruit/search/aims/segment_moments.h"

namespace bruit::workbench {
namespace {

bool has_rival_moment(const std::pair<const Site, std::vector<StrikeMoment>>& site) {
  return site.first.place == StrikePlace::segment &&
         std::ranges::any_of(site.second, [](const StrikeMoment& moment) {
           return moment.promise >= promise_with_rival;
         });
}

// A hash of the order in which the packets of the load have arrived.
std::uint64_t order_of_load(const Pilot& pilot, const Observations& seen) {
  std::uint64_t hash = 0;
  for (const PacketRecord& packet : seen.packets) {
    if (!packet.has_data() || packet.precedes_load() || packet.at > pilot.load_length) continue;
    const std::string name = fmt::format("{} {} {}", packet.from, packet.to, packet.label_words());
    hash = core::mix(hash ^ core::fnv1a(std::string_view(name)));
  }
  return hash;
}

}  // namespace

bool has_rival_segments(const Pilot& pilot) {
  return std::ranges::any_of(pilot.moments, has_rival_moment);
}

void FurtherPilots::begin_round(const Pilot& pilot, const Observations& seen) {
  *this = {};
  for (const auto& [site, moments] : pilot.moments) known_sites_.insert(site);
  known_orders_.insert(order_of_load(pilot, seen));
}

void FurtherPilots::observe(Pilot pilot, const Observations& seen) {
  if (!known_orders_.insert(order_of_load(pilot, seen)).second) return;
  std::erase_if(pilot.moments, [this](const auto& site) {
    const bool is_new =
        site.first.place == StrikePlace::segment && known_sites_.insert(site.first).second;
    return !is_new && !has_rival_moment(site);
  });
  pilots_.push_back(std::move(pilot));
}

std::vector<HuntCase> FurtherPilots::take_tests(const SearchSubject& subject, std::size_t count_max,
                                                Random& random) {
  const auto any_site = [](StrikePlace, const StrikeMoment&) { return true; };
  std::vector<std::pair<std::size_t, HuntCase>> turns;
  for (const Pilot& pilot : std::exchange(pilots_, {})) {
    StruckMoments struck;
    std::size_t turn = 0;
    for (HuntCase& test : aim_at_each_site(subject, pilot, any_site, struck, random)) {
      turns.emplace_back(turn++, std::move(test));
    }
  }
  sort_by(turns, [](const auto& each) { return each.first; });
  std::vector<HuntCase> tests;
  for (auto& [turn, test] : turns) {
    if (tests.size() < count_max) tests.push_back(std::move(test));
  }
  return tests;
}

}  // namespace bruit::workbench
