#include "bruit/search/aims/second_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>

#include "bruit/basics/sort_by.h"
#include "bruit/search/aims/strike.h"
#include "bruit/search/draw_faults.h"
#include "bruit/workbench/faults/fault_state.h"

namespace bruit::workbench {
namespace {

// Packets may begin with random words, so that every pair of them is new.
constexpr std::size_t known_pairs_max = 10'000;
// The check begins no earlier than this after the load and the faults. A second fault delays the
// check, so it cannot meet what the check has caused.
constexpr Duration recovery_before_check = std::chrono::seconds(1);

// Whether all its faults begin together during the load, and have ends of their own.
bool has_one_strike(const HuntCase& test) {
  const std::vector<TimedFault>& faults = test.scenario.faults;
  if (faults.empty() || faults.front().precedes_load() || !is_end(faults.back().fault))
    return false;
  return std::ranges::all_of(faults, [&](const TimedFault& timed) {
    return is_end(timed.fault) || timed.at == faults.front().at;
  });
}

FaultState state_at(const HuntCase& test, Duration at) {
  FaultState state(test.nodes, LatencyModel{});
  for (const TimedFault& timed : test.scenario.faults) {
    if (timed.at <= at) state.apply(timed.fault, Time(timed.at));
  }
  return state;
}

// A crash destroys what a host keeps in memory meanwhile, so the other kinds only stand in for it.
std::vector<FaultKind> second_kinds_of(const HuntPlan& plan) {
  std::vector<FaultKind> kinds = crash_kinds_of(plan);
  for (const FaultKind kind : {FaultKind::stop, FaultKind::pause}) {
    if (kinds.empty() && plan.allows(kind)) kinds.push_back(kind);
  }
  return kinds;
}

}  // namespace

// A service may answer the reads of `setup` and of the check by itself, just as it answers writes
// in a degraded mode. So only the packets of the load count as known.
void SecondFaults::observe_pilot(const Pilot& pilot, const Observations& seen) {
  Observations usual{.packets = seen.packets, .disks = {.syncs = seen.disks.syncs}};
  std::erase_if(usual.packets, [&](const PacketRecord& packet) {
    return packet.precedes_load() || packet.at > pilot.load_length;
  });
  take_new_events(pilot, usual, Duration::min(), Duration::max());
}

std::vector<HostEvent> SecondFaults::take_new_events(const Pilot& pilot, const Observations& seen,
                                                     Duration from, Duration to) {
  std::map<std::uint32_t, std::string> previous;  // by host
  std::vector<HostEvent> events;
  for (HostEvent& event : host_events_of(pilot, seen)) {
    if (event.at > to || known_.size() >= known_pairs_max) break;
    const std::string pair =
        fmt::format("{}\n{}\n{}", pilot.services[event.host],
                    std::exchange(previous[event.host], event.name), event.name);
    if (event.at > from && known_.insert(pair).second) events.push_back(std::move(event));
  }
  return events;
}

// A test whose outage was ended early has not kept to its schedule.
void SecondFaults::observe(const Pilot& parent, const TestOutcome& outcome) {
  const HuntCase& test = parent.test;
  const Observations& seen = outcome.record.seen;
  if (outcome.kind != TestOutcome::Kind::passed || !has_one_strike(test) || parent.is_command ||
      outcome.record.verdict.find(finding_kinds::outage_ended) != nullptr) {
    return;
  }
  const std::vector<TimedFault>& faults = test.scenario.faults;
  const Duration end =
      std::max(faults.back().at, seen.application.load_length) + recovery_before_check;
  auto shared = std::make_shared<Pilot>(parent);
  shared->load_length = std::max(parent.load_length, seen.application.load_length);
  std::map<bool, std::size_t> counts;
  for (HostEvent& event :
       take_new_events(parent, seen, faults.front().at + 2 * strike_margin, end)) {
    const FaultState state = state_at(test, event.at - strike_margin);
    if (state.nodes()[event.host].dead || state.nodes()[event.host].frozen) continue;
    const bool is_ordinary = !event.is_sync && !state.is_faulty();
    candidates_.push_back({shared, std::move(event), {counts[is_ordinary]++, is_ordinary}});
  }
}

// A crash comes before a sync takes effect, but after a packet has arrived, whose receiver may then
// rely on it.
std::vector<HuntCase> SecondFaults::take_tests(const SearchSubject& subject, std::size_t count_max,
                                               Random& random) {
  const std::vector<FaultKind> kinds = second_kinds_of(subject.plan());
  sort_by(candidates_, &Candidate::rank);
  std::vector<HuntCase> tests;
  const auto kinds_for = [&](std::uint32_t host) {
    return std::vector(std::from_range, std::views::filter(kinds, [&](FaultKind kind) {
                         return subject.plan().allows(kind, host);
                       }));
  };
  std::erase_if(candidates_,
                [&](const Candidate& each) { return kinds_for(each.event.host).empty(); });
  for (const auto& [parent, event, rank] : candidates_) {
    if (tests.size() == count_max) break;
    const std::vector<FaultKind> allowed = kinds_for(event.host);
    const Duration at = event.at + (event.is_sync ? -strike_margin : strike_margin);
    const Aim aim{.kind = allowed[turn_++ % allowed.size()],
                  .site = {StrikePlace::again, parent->services[event.host]},
                  .delay = at - parent->test.scenario.faults.front().at};
    tests.push_back(strike(subject, *parent, aim, {at, {event.host}}, random));
  }
  candidates_.erase(candidates_.begin(), candidates_.begin() + std::ssize(tests));
  return tests;
}

}  // namespace bruit::workbench
