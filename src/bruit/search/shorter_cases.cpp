#include "bruit/search/shorter_cases.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "bruit/search/tidy_case.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

// Removes each fault for which `goes` holds, together with its end.
template <typename Predicate>
void erase_faults(HuntCase& test, const Predicate& goes) {
  std::vector<TimedFault> kept;
  std::vector<Fault> open;  // the kept faults that have not ended
  for (TimedFault& timed : test.scenario.faults) {
    if (is_end(timed.fault)) {
      if (std::erase_if(open, [&](const Fault& begin) { return ends(timed.fault, begin); }) == 0) {
        continue;
      }
    } else if (goes(timed)) {
      continue;
    } else {
      open.push_back(timed.fault);
    }
    kept.push_back(std::move(timed));
  }
  test.scenario.faults = std::move(kept);
}

bool is_setting(const Fault& fault) { return step_of(fault).role == FaultStep::Role::setting; }

// Removes what begins from `begin` until before `end`, and moves the rest up.
HuntCase without_period(HuntCase test, Duration begin, Duration end) {
  const auto is_within = [&](const auto& timed) { return begin <= timed.at && timed.at < end; };
  erase_faults(
      test, [&](const TimedFault& timed) { return is_within(timed) && !is_setting(timed.fault); });
  std::erase_if(*test.scenario.operations, is_within);
  for_each_time(test.scenario, [&](Duration& at) { at -= std::clamp(at, begin, end) - begin; });
  end_early(test);
  return test;
}

// The times at which a cut begins, with the start and the end of the test.
std::vector<Duration> phase_bounds(const HuntCase& test) {
  std::set<Duration> bounds{Duration::zero(), test.time_limit};
  for (const auto& [at, fault] : test.scenario.faults) {
    if (std::holds_alternative<CutLinks>(fault) || std::holds_alternative<StallLinks>(fault)) {
      bounds.insert(at);
    }
  }
  return {bounds.begin(), bounds.end()};
}

// A beginning runs exactly as in the whole test, so it fails if it includes the failure.
void add_beginnings(const HuntCase& from, std::vector<HuntCase>& cases) {
  const std::vector<Duration> bounds = phase_bounds(from);
  for (std::size_t i = 1; i + 1 < bounds.size(); ++i) {
    cases.push_back(without_period(from, bounds[i], bounds.back()));
  }
}

// An ending may need another leader at its start, which another seed can provide.
void add_endings(const HuntCase& from, std::uint64_t seeds, std::vector<HuntCase>& cases) {
  constexpr std::size_t reseeded_phases_max = 4;
  const std::vector<Duration> bounds = phase_bounds(from);
  for (std::size_t i = 1; i + 1 < bounds.size(); ++i) {
    const bool is_short = bounds.size() - 1 - i <= reseeded_phases_max;
    for (std::uint64_t offset = 0; offset < (is_short ? seeds : 1); ++offset) {
      cases.emplace_back(without_period(from, {}, bounds[i])).seed += offset;
    }
  }
}

void add_without_one_phase(const HuntCase& from, std::vector<HuntCase>& cases) {
  const std::vector<Duration> bounds = phase_bounds(from);
  for (std::size_t i = 1; i < bounds.size(); ++i) {
    cases.push_back(without_period(from, bounds[i - 1], bounds[i]));
  }
}

void add_with_one_key(const HuntCase& from, std::vector<HuntCase>& cases) {
  if (from.workload != Workload::lin_kv) return;
  std::set<std::int32_t> keys;
  for (const TimedOperation& each : *from.scenario.operations) keys.insert(each.what.arguments[0]);
  for (const std::int32_t key : keys) {
    std::erase_if(*cases.emplace_back(from).scenario.operations,
                  [key](const TimedOperation& each) { return each.what.arguments[0] != key; });
  }
}

void add_with_fewer_faults(const HuntCase& from, std::vector<HuntCase>& cases) {
  std::set<std::size_t> kinds;
  for (const TimedFault& timed : from.scenario.faults) kinds.insert(timed.fault.index());
  for (const std::size_t kind : kinds) {
    erase_faults(cases.emplace_back(from),
                 [kind](const TimedFault& timed) { return timed.fault.index() == kind; });
  }
  for (const int parts : {2, 4, 8}) {
    for (int part = 0; part < parts; ++part) {
      erase_faults(cases.emplace_back(from), [&](const TimedFault& timed) {
        return std::holds_alternative<Kill>(timed.fault) &&
               timed.at * parts / from.time_limit == part;
      });
    }
  }
}

template <typename Add>
std::vector<HuntCase> lighter_cases(const HuntCase& from, const Add& add) {
  std::vector<HuntCase> cases;
  add(from, cases);
  std::erase_if(cases, [&](const HuntCase& test) {
    return test.scenario.operations->empty() || weight_of(test) >= weight_of(from);
  });
  return cases;
}

}  // namespace

std::vector<HuntCase> shorter_cases(const HuntCase& from) {
  std::vector<HuntCase> cases;
  add_beginnings(from, cases);
  add_endings(from, 1, cases);
  add_without_one_phase(from, cases);
  add_with_one_key(from, cases);
  add_with_fewer_faults(from, cases);
  return cases;
}

// The failure may come from a timer after the last operation, so the load lasts until then.
std::optional<HuntCase> cut_off_after(const HuntCase& test, Duration failed_at) {
  using std::chrono::milliseconds;
  const Duration end = std::chrono::floor<milliseconds>(failed_at) + milliseconds(1);
  if (failed_at < Duration::zero() || end >= test.time_limit) return std::nullopt;
  HuntCase cut = without_period(test, end, test.time_limit);
  const Duration whole_seconds = std::chrono::ceil<std::chrono::seconds>(end);
  cut.time_limit = std::max(cut.time_limit, std::min(test.time_limit, whole_seconds));
  if (cut.scenario.operations->empty() || weight_of(cut) >= weight_of(test)) return std::nullopt;
  return cut;
}

std::vector<HuntCase> beginnings_of(const HuntCase& from) {
  return lighter_cases(from, add_beginnings);
}

std::vector<HuntCase> endings_of(const HuntCase& from) {
  return lighter_cases(from, [](const HuntCase& test, std::vector<HuntCase>& cases) {
    constexpr std::uint64_t seeds = 6;
    add_endings(test, seeds, cases);
  });
}

std::vector<HuntCase> with_one_key(const HuntCase& from) {
  return lighter_cases(from, add_with_one_key);
}

}  // namespace bruit::workbench
