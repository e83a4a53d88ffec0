#include "bruit/search/milder_faults.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "bruit/basics/sort_by.h"
#include "bruit/search/aims/strike.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

// Positions in a schedule.
struct FaultWithEnd {
  std::size_t start = 0;
  std::optional<std::size_t> end{};
};

std::vector<FaultWithEnd> pair_faults(const std::vector<TimedFault>& faults) {
  std::vector<FaultWithEnd> pairs;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto open = std::ranges::find_if(pairs, [&](const FaultWithEnd& pair) {
      const Fault& start = faults[pair.start].fault;
      return !pair.end && (ends(faults[i].fault, start) || undoes_step(faults[i].fault, start));
    });
    if (open == pairs.end()) {
      pairs.push_back({i});
    } else {
      open->end = i;
    }
  }
  return pairs;
}

HuntCase without_fault(HuntCase test, const FaultWithEnd& pair) {
  std::vector<TimedFault>& faults = test.scenario.faults;
  if (pair.end) faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(*pair.end));
  faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(pair.start));
  return test;
}

// Faults that begin together are shortened together.
HuntCase with_length(HuntCase test, const std::vector<FaultWithEnd>& pairs, Duration begin,
                     Duration length) {
  std::vector<TimedFault>& faults = test.scenario.faults;
  for (const auto& [start, end] : pairs) {
    if (faults[start].at != begin) continue;
    if (end) faults[*end].at = std::min(faults[*end].at, begin + length);
    if (auto* const stall = std::get_if<StallLinks>(&faults[start].fault)) {
      stall->duration = std::min(stall->duration, length);
    }
  }
  sort_by(faults, &TimedFault::at);
  return test;
}

// `time_in` returns a pointer to the time of a test, or null.
template <typename TimeIn>
std::vector<HuntCase> bisect(HuntCase test, std::span<const HuntCase> tried, Duration step,
                             const TimeIn& time_in) {
  constexpr int precision = 16;
  Duration* const failing = time_in(test);
  if (failing == nullptr) return {};
  Duration passing{};
  for (HuntCase each : tried) {
    const Duration* const time = time_in(each);
    if (time != nullptr && *time < *failing) passing = std::max(passing, *time);
  }
  if (*failing - passing < 2 * step || *failing - passing <= *failing / precision) return {};
  *failing = (passing + *failing) / 2 / step * step;
  return {std::move(test)};
}

// The outages of a series, or the further loads during errors. It is zero for any other test.
std::size_t length_of_series(const HuntCase& test) {
  const StrikePlace place = test.aims.empty() ? StrikePlace() : test.aims.front().site.place;
  if (place != StrikePlace::series && place != StrikePlace::errors) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(
      test.scenario.faults, place == StrikePlace::series ? is_one_of<Kill> : is_one_of<RunLoad>,
      &TimedFault::fault));
}

// Null unless the test has a burst.
auto* burst_in(auto& test) {
  auto* const strike = find_fault<StrikeSegment>(test.scenario);
  return strike != nullptr && strike->has_many_copies() ? strike : nullptr;
}

}  // namespace

std::vector<HuntCase> with_shorter_series(const HuntCase& test, std::span<const HuntCase> tried) {
  const std::size_t failing = length_of_series(test);
  if (failing == 0) return {};
  HuntCase unloaded = test;
  std::erase_if(unloaded.scenario.faults,
                [](const auto& timed) { return is_one_of<RunLoad>(timed.fault); });
  std::size_t passing = 0;
  for (const HuntCase& each : tried) {
    const std::size_t length = length_of_series(each);
    if (length < failing) passing = std::max(passing, length);
  }
  if (failing - passing < 2) return {std::move(unloaded)};
  HuntCase shorter = test;
  const bool has_outages = has_fault<Kill>(test.scenario);
  std::size_t count = 0;
  std::erase_if(shorter.scenario.faults, [&](const TimedFault& timed) {
    if (has_outages ? is_one_of<Kill>(timed.fault) : is_one_of<RunLoad>(timed.fault)) ++count;
    return count > (passing + failing) / 2 && !is_one_of<RefuseRequests>(timed.fault);
  });
  return {std::move(shorter)};
}

std::vector<HuntCase> with_smaller_burst(HuntCase test, std::span<const HuntCase> tried) {
  StrikeSegment* const burst = burst_in(test);
  if (burst == nullptr) return {};
  std::uint32_t passing = 0;
  for (const HuntCase& each : tried) {
    const StrikeSegment* const other = burst_in(each);
    if (other != nullptr && other->copies < burst->copies)
      passing = std::max(passing, other->copies);
  }
  if (burst->copies - passing < 2) return {};
  burst->copies = (passing + burst->copies) / 2;
  return {std::move(test)};
}

// A correct program may refuse to work after a disk error, so that error keeps its power cut.
std::vector<HuntCase> with_milder_faults(const HuntCase& test) {
  // The outages or the loads of a series are all alike.
  if (length_of_series(test) > (has_fault<Kill>(test.scenario) ? 1 : 0)) return {};
  const std::vector<FaultWithEnd> pairs = pair_faults(test.scenario.faults);
  std::vector<HuntCase> cases;
  const auto add = [&](HuntCase milder) {
    const bool is_new = milder != test && !std::ranges::contains(cases, milder);
    const bool is_fair =
        are_disk_errors_cleared(milder.scenario) || !are_disk_errors_cleared(test.scenario);
    if (is_new && !milder.scenario.faults.empty() && is_fair) {
      cases.push_back(std::move(milder));
    }
  };
  for (auto pair = pairs.rbegin(); pair != pairs.rend(); ++pair) add(without_fault(test, *pair));
  if (HuntCase plain = test; Kill* const kill = find_fault<Kill>(plain.scenario)) {
    kill->is_behind_proxy = false;
    add(std::move(plain));
  }
  for (const Duration length : short_outages) {
    for (const FaultWithEnd& pair : pairs) {
      add(with_length(test, pairs, test.scenario.faults[pair.start].at, length));
    }
  }
  return cases;
}

std::vector<HuntCase> with_earlier_check(const HuntCase& test, std::span<const HuntCase> tried) {
  return bisect(test, tried, std::chrono::seconds(1), [](HuntCase& each) {
    return each.application.check_at ? &*each.application.check_at : nullptr;
  });
}

// The length of a rest tells which timeout matters. That of a NAT is not the application's.
std::vector<HuntCase> with_shorter_delay(const HuntCase& test, std::span<const HuntCase> tried) {
  if (has_fault<RepeatLoad>(test.scenario)) {
    return bisect(test, tried, std::chrono::seconds(1), [](HuntCase& each) {
      RepeatLoad* const repeat = find_fault<RepeatLoad>(each.scenario);
      return repeat != nullptr && repeat->is_plain() ? &repeat->rest : nullptr;
    });
  }
  return bisect(test, tried, std::chrono::milliseconds(1), [](HuntCase& each) {
    StrikeSegment* const strike = find_fault<StrikeSegment>(each.scenario);
    return strike != nullptr && strike->action == StrikeSegment::Action::late ? &strike->delay
                                                                              : nullptr;
  });
}

std::vector<HuntCase> with_one_fragmented_link(const HuntCase& test,
                                               std::span<const PacketRecord> packets) {
  const FragmentSegments* const fault = find_fault<FragmentSegments>(test.scenario);
  if (fault == nullptr || fault->link) return {};
  std::set<HostLink> links;
  for (const auto& [packet, number] : numbered_segments(packets))
    links.insert({packet->from, packet->to});
  std::vector<HuntCase> cases(links.size(), test);
  auto link = links.begin();
  for (HuntCase& each : cases) find_fault<FragmentSegments>(each.scenario)->link = *link++;
  return cases;
}

}  // namespace bruit::workbench
