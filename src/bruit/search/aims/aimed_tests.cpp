#include "bruit/search/aims/aimed_tests.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <string>
#include <tuple>

#include "bruit/basics/sort_by.h"
#include "bruit/basics/text_shapes.h"
#include "bruit/search/aims/strike.h"
#include "bruit/search/draw_faults.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t samples_per_site = 16;
constexpr std::size_t sites_per_kind_max = 2000;
// A test of an aged pilot costs as much as one young test more for so many changes.
constexpr std::uint32_t changes_per_cost = 300;
// A replay has about so many tests for each pilot.
constexpr std::size_t like_tests = 10;

using SiteMoments = std::pair<const Site, std::vector<StrikeMoment>>;

// A round strikes so many further moments of each kind one by one.
constexpr std::size_t single_calls_of_command_max = 200;
constexpr std::size_t single_syncs_max = 60;
constexpr std::size_t single_changes_max = 20;
constexpr std::size_t single_setup_moments_max = 7;  // for each service

std::vector<std::size_t> positions_for(const HuntPlan& plan, const Pilot& pilot, FaultKind kind,
                                       const SiteMoments& site) {
  std::vector<std::size_t> positions;
  std::uint32_t variants_max = 0;
  for (std::size_t i = 0; i < site.second.size(); ++i) {
    if (!can_strike(plan, pilot, kind, site.first, site.second[i])) continue;
    positions.push_back(i);
    variants_max = std::max(variants_max, variant_count(kind, site.second[i]));
  }
  // A full disk can refuse any write, but can cut only a long one short.
  std::erase_if(positions, [&](std::size_t i) {
    return !pilot.is_command && variant_count(kind, site.second[i]) < variants_max;
  });
  return positions;
}

Duration draw_between(Duration from, Duration to, Random& random) {
  return to - std::chrono::floor<std::chrono::microseconds>((to - from) * random.unit());
}

bool delays(FaultKind kind) {
  return shape_of(kind) == FaultShape::link || shape_of(kind) == FaultShape::pause;
}

// A crash needs earlier requests, whose data it can destroy. A delay needs later ones, which can
// overtake the delayed request, so it prefers the earlier moments.
std::size_t draw_position(FaultKind kind, std::size_t count, Random& random) {
  const std::uint64_t position = random.below(count);
  return delays(kind) ? std::min(position, random.below(count)) : position;
}

// A kill loses no write, so one sync of each site suffices for it.
bool is_struck_singly(const Pilot& pilot, FaultKind kind, StrikePlace place,
                      const StrikeMoment& moment) {
  if (pilot.is_command || place == StrikePlace::end || place == StrikePlace::setup) return true;
  if (place == StrikePlace::change) {
    return moment.is_unlike_others || moment.loss == ChangeRecord::Loss::truncation;
  }
  return place == StrikePlace::sync && shape_of(kind) == FaultShape::crash &&
         kind != FaultKind::kill;
}

// A kill destroys work that exists only in memory, and a pause lets what was read become stale.
int promise_for(FaultKind kind, const StrikeMoment& moment) {
  const bool is_apt = (kind == FaultKind::kill && moment.hands_over_work) ||
                      (kind == FaultKind::pause && moment.precedes_write);
  return moment.promise + (is_apt ? 1 : 0);
}

// Whether another test of the round mostly shows what this kind would at the site. A client cannot
// tell a server that is paused before its request from a cut link. A stop differs from a kill by
// what the service does with its work in progress, and it has that while it awaits a reply.
bool has_stand_in(const HuntPlan& plan, const Pilot& pilot, FaultKind kind,
                  const SiteMoments& site) {
  const StrikeMoment& moment = site.second.front();
  const auto strikes = [&](FaultKind other) {
    return plan.allows(other) && can_strike(plan, pilot, other, site.first, moment);
  };
  if (site.first.place != StrikePlace::packet) return kind == FaultKind::kill && moment.is_implied;
  if (kind == FaultKind::pause) return !moment.is_reply && strikes(FaultKind::partition);
  const bool awaits_reply = moment.is_reply && !moment.is_acknowledgement;
  return kind == FaultKind::stop && !awaits_reply && strikes(FaultKind::kill);
}

struct StrikeTarget {
  FaultKind kind{};
  const SiteMoments* site = nullptr;
  std::size_t position = 0;
  std::size_t earlier_alike = 0;

  const StrikeMoment& moment() const { return site->second[position]; }
};

void put_promising_first(std::vector<StrikeTarget>& targets) {
  sort_by(
      targets, [](const StrikeTarget& target) { return promise_for(target.kind, target.moment()); },
      std::greater());
}

// A kill and a stop at one site mostly show the same bug, and so do a pause and a cut. So each site
// gets one outage and one delay before any gets its second.
void put_unlike_first(std::vector<StrikeTarget>& targets) {
  std::map<std::tuple<const SiteMoments*, bool, bool>, std::size_t> counts;
  for (StrikeTarget& target : targets) {
    target.earlier_alike = counts[{target.site, is_outage(target.kind), delays(target.kind)}]++;
  }
  sort_by(targets, &StrikeTarget::earlier_alike);
}

// `singles` are of one kind.
void keep_within_caps(const Pilot& pilot, std::vector<StrikeTarget>& singles, Random& random) {
  random.shuffle(std::span(singles));
  put_promising_first(singles);
  std::map<std::pair<StrikePlace, std::string>, std::size_t> counts;
  std::erase_if(singles, [&](const StrikeTarget& target) {
    const Site& site = target.site->first;
    if (site.place == StrikePlace::setup) {
      return ++counts[{site.place, site.service}] > single_setup_moments_max;
    }
    const std::size_t count_max =
        site.place == StrikePlace::change ? single_changes_max : single_syncs_max;
    return ++counts[{site.place, {}}] >
           (pilot.is_command ? single_calls_of_command_max : count_max);
  });
}

bool is_at_packet(StrikePlace place) {
  return place == StrikePlace::packet || place == StrikePlace::send || place == StrikePlace::gap;
}

bool are_neighbours(const Site& site, const Site& other) {
  const StrikePlace place = site.place == StrikePlace::gap ? StrikePlace::packet : site.place;
  return other.place == place && other.service == site.service && !site.group.empty() &&
         other.group != site.group && std::ranges::is_permutation(other.scope, site.scope);
}

// Findings of release 0.7 have fewer groups. Their names are the beginnings of today's, which add
// the deletion before a sync or the request of a reply. A finding may also spell out a word that
// this test has hidden.
std::vector<StrikeMoment> find_moments(const Pilot& pilot, const Site& site) {
  std::vector<StrikePlace> places{site.place};
  if (is_at_packet(site.place))
    places.insert(places.end(), {StrikePlace::packet, StrikePlace::send});
  std::vector<StrikeMoment> found;
  for (const StrikePlace place : places) {
    const auto exact = pilot.moments.find({place, site.service, site.group});
    if (exact != pilot.moments.end()) return exact->second;
    const std::string wanted = with_hidden_words(site.group);
    for (const auto& [other, moments] : pilot.moments) {
      if (other.place != place || other.service != site.service) continue;
      const std::string group = with_hidden_words(other.group);
      if (group == wanted) return moments;
      if (group.starts_with(wanted + " ")) found.append_range(moments);
    }
    if (!found.empty()) break;
  }
  return found;
}

void add_like(const SearchSubject& subject, const Pilot& pilot, const Aim& aim, std::size_t count,
              Random& random, std::vector<HuntCase>& tests) {
  std::vector<StrikeMoment> moments = find_moments(pilot, aim.site);
  if (moments.empty()) return;
  random.shuffle(std::span(moments));
  const StrikePlace place = aim.site.place;
  for (std::size_t i = 0; i < count; ++i) {
    StrikeMoment moment = moments[i % moments.size()];
    if (shape_of(aim.kind) == FaultShape::link && moment.peers.empty()) return;
    moment.variant = static_cast<std::uint32_t>(i % variant_count(aim.kind, moment));
    if (place == StrikePlace::gap) moment.at = draw_between(moment.since, moment.at, random);
    if (place == StrikePlace::gap) moment.is_acknowledgement = false;
    if (place >= StrikePlace::middle && place <= StrikePlace::twice && i > 0) {
      moment.at = draw_between({}, pilot.load_length, random);
    }
    HuntCase test = strike(subject, pilot, aim, moment, random);
    if (!std::ranges::contains(tests, test)) tests.push_back(std::move(test));
  }
}

std::vector<HuntCase> strike_each(const SearchSubject& subject, const Pilot& pilot,
                                  std::span<const StrikeTarget> targets, StruckMoments& struck,
                                  Random& random) {
  std::vector<HuntCase> tests;
  for (const StrikeTarget& target : targets) {
    const Aim aim{target.kind, target.site->first, pilot.changes};
    struck.add(aim.kind, aim.site, target.position);
    for (StrikeMoment moment = target.moment(); moment.variant < variant_count(aim.kind, moment);
         ++moment.variant) {
      tests.push_back(strike(subject, pilot, aim, moment, random));
    }
  }
  return tests;
}

}  // namespace

bool StruckMoments::has(FaultKind kind, const Site& site, std::size_t position) const {
  const auto positions = of_kinds_.find({kind, site});
  return positions != of_kinds_.end() && positions->second.contains(position);
}

void StruckMoments::add(FaultKind kind, const Site& site, std::size_t position) {
  of_kinds_[{kind, site}].insert(position);
  of_all_[site].insert(position);
}

StruckMoments::Count StruckMoments::count(const HuntPlan& plan, const Pilot& pilot,
                                          StrikePlace place) const {
  Count count;
  for (const SiteMoments& site : pilot.moments) {
    if (site.first.place != place) continue;
    std::set<std::size_t> positions;
    for (const FaultKind kind : plan.faults) {
      std::ranges::copy(positions_for(plan, pilot, kind, site),
                        std::inserter(positions, positions.end()));
    }
    count.all += positions.size();
    const auto struck = of_all_.find(site.first);
    if (struck == of_all_.end()) continue;
    for (const std::size_t position : struck->second) count.struck += positions.count(position);
  }
  return count;
}

std::vector<HuntCase> aim_at_each_site(const SearchSubject& subject, const Pilot& pilot,
                                       SiteFilter filter, StruckMoments& struck, Random& random) {
  std::vector<StrikeTarget> targets;
  std::vector<StrikeTarget> singles;
  for (const FaultKind kind : subject.plan().faults) {
    std::vector<StrikeTarget> others;
    for (const SiteMoments& site : pilot.moments) {
      if (!filter(site.first.place, site.second.front())) continue;
      std::vector<std::size_t> positions = positions_for(subject.plan(), pilot, kind, site);
      if (positions.empty()) continue;
      if (has_stand_in(subject.plan(), pilot, kind, site) && struck.defer(kind, site.first))
        continue;
      const auto was_struck = [&](std::size_t each) { return struck.has(kind, site.first, each); };
      if (std::ranges::all_of(positions, was_struck)) struck.forget(kind, site.first);
      std::erase_if(positions, was_struck);
      const auto promise_of = [&](std::size_t each) {
        return promise_for(kind, site.second[each]);
      };
      sort_by(positions, promise_of, std::greater());
      const auto best = std::ranges::count(positions, promise_of(positions.front()), promise_of);
      targets.push_back(
          {kind, &site, positions[draw_position(kind, static_cast<std::size_t>(best), random)]});
      for (const std::size_t position : positions) {
        if (position != targets.back().position &&
            is_struck_singly(pilot, kind, site.first.place, site.second[position])) {
          others.push_back({kind, &site, position});
        }
      }
    }
    keep_within_caps(pilot, others, random);
    singles.append_range(others);
  }
  random.shuffle(std::span(targets));
  put_unlike_first(targets);
  random.shuffle(std::span(singles));
  targets.append_range(singles);
  put_promising_first(targets);
  return strike_each(subject, pilot, targets, struck, random);
}

// The aim is the gap in which the moment falls, so that a replay can strike there again.
std::optional<HuntCase> aim_uniformly(const SearchSubject& subject, const Pilot& pilot,
                                      FaultKind kind, Random& random) {
  const bool is_whole = shape_of(kind) == FaultShape::whole;
  const bool is_of_link = shape_of(kind) == FaultShape::link;
  const StrikePlace place = is_whole     ? StrikePlace::whole
                            : is_of_link ? StrikePlace::packet
                                         : StrikePlace::middle;
  std::vector<const SiteMoments*> sites;
  for (const SiteMoments& site : pilot.moments) {
    if (site.first.place == place &&
        can_strike(subject.plan(), pilot, kind, site.first, site.second.front())) {
      sites.push_back(&site);
    }
  }
  if (sites.empty()) return std::nullopt;
  const auto& [site, moments] = *pick_from(random, sites);
  StrikeMoment moment = pick_from(random, moments);
  moment.variant = static_cast<std::uint32_t>(random.below(variant_count(kind, moment)));
  if (is_whole) return strike(subject, pilot, {kind, site}, moment, random);
  moment.at = draw_between({}, pilot.load_length, random);
  moment.is_acknowledgement = false;
  if (!is_of_link) moment.hosts = {pick_from(random, pilot.hosts_of(site.service))};
  Aim aim{kind, {StrikePlace::end, site.service}};
  Duration next = Duration::max();
  for (const auto& [other, packets] : pilot.moments) {
    for (const StrikeMoment& packet : packets) {
      if (is_at_packet(other.place) && packet.at >= moment.at && packet.at < next &&
          packet.hosts == moment.hosts && (!is_of_link || packet.peers == moment.peers)) {
        next = packet.at;
        aim.site = {StrikePlace::gap, site.service, other.group, other.scope};
      }
    }
  }
  return strike(subject, pilot, aim, moment, random);
}

// A second fault keeps its delay after the first.
std::vector<HuntCase> aim_like(const SearchSubject& subject, const Pilot& pilot,
                               std::span<const Aim> aims, Random& random) {
  std::vector<HuntCase> tests;
  Aim aim = aims.front();
  add_like(subject, pilot, aim, like_tests, random, tests);
  std::vector<Site> neighbours;
  for (const auto& [site, moments] : pilot.moments) {
    if (are_neighbours(aim.site, site)) neighbours.push_back(site);
  }
  random.shuffle(std::span(neighbours));
  for (const Site& site : neighbours) {
    aim.site.group = site.group;
    if (tests.size() < like_tests) add_like(subject, pilot, aim, 1, random, tests);
  }
  if (aims.size() == 1) return tests;
  const std::vector<std::uint32_t> hosts = pilot.hosts_of(aims.back().site.service);
  std::erase_if(tests,
                [&](const auto& test) { return hosts.empty() || test.scenario.faults.empty(); });
  for (HuntCase& test : tests) {
    const StrikeMoment moment{test.scenario.faults.front().at + aims.back().delay,
                              {pick_from(random, hosts)}};
    test = strike(subject, pilot.repeated_by(test), aims.back(), moment, random);
  }
  return tests;
}

void Corpus::add(const HuntPlan& plan, const Pilot& pilot, Random& random) {
  const auto shared = std::make_shared<const Pilot>(pilot.repeated_by(pilot.test));
  for (const FaultKind kind : plan.faults) {
    std::map<Site, Entry>& entries = entries_[kind];
    for (const SiteMoments& site : pilot.moments) {
      // The load of a pilot that starts anew is no part of its start.
      if (shape_of(kind) == FaultShape::disk && site.first.is_in_first_start()) continue;
      std::vector<StrikeMoment> samples;
      for (const std::size_t position : positions_for(plan, pilot, kind, site)) {
        samples.push_back(site.second[position]);
      }
      if (samples.empty()) continue;
      if (entries.size() >= sites_per_kind_max && !entries.contains(site.first)) continue;
      Entry& entry = entries[site.first];
      // The younger pilot is cheaper, but only the older one may have long writes.
      const auto rank = [kind](const Pilot& source, const StrikeMoment& moment) {
        return std::pair(-static_cast<int>(variant_count(kind, moment)), source.changes);
      };
      if (entry.pilot && rank(*entry.pilot, entry.samples.front()) < rank(pilot, samples.front())) {
        continue;
      }
      random.shuffle(std::span(samples));
      entry.pilot = shared;
      entry.samples.assign(samples.begin(),
                           samples.begin() + static_cast<std::ptrdiff_t>(
                                                 std::min(samples.size(), samples_per_site)));
    }
  }
}

// Few programs have the bug that needs a kill before the power cut, so those sites count double.
std::optional<HuntCase> Corpus::aim_next(const SearchSubject& subject, SiteFilter filter,
                                         Random& random) {
  const std::vector<FaultKind>& kinds = subject.plan().faults;
  for (std::size_t tried = 0; tried < kinds.size(); ++tried) {
    const FaultKind kind = kinds[turns_[filter]++ % kinds.size()];
    std::vector<std::pair<const Site, Entry>*> least;
    for (auto& each : entries_[kind]) {
      if (!filter(each.first.place, each.second.samples.front())) continue;
      if (!least.empty() && each.second.spent < least.front()->second.spent) least.clear();
      if (least.empty() || each.second.spent == least.front()->second.spent) least.push_back(&each);
    }
    if (least.empty()) continue;
    auto& [site, entry] = *pick_from(random, least);
    const Pilot& pilot = *entry.pilot;
    entry.spent +=
        (site.place == StrikePlace::killed_sync ? 2 : 1) + pilot.changes / changes_per_cost;
    StrikeMoment moment = entry.samples[entry.strikes++ % entry.samples.size()];
    moment.variant = static_cast<std::uint32_t>(random.below(variant_count(kind, moment)));
    return strike(subject, pilot, {kind, site, pilot.changes}, moment, random);
  }
  return std::nullopt;
}

}  // namespace bruit::workbench
