#include "bruit/workbench/runs/fault_horizon.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>
#include <variant>

#include "bruit/basics/match.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t counter_of_time = 0;
constexpr std::size_t counter_of_steps = 1;
constexpr std::size_t first_counter_of_links = 2;
constexpr std::int64_t beyond_all_limits = std::numeric_limits<std::int64_t>::max();

}  // namespace

std::size_t FaultHorizon::counter_of(HostLink link) const {
  return first_counter_of_links + link.from * engine_.options().load.nodes.size() + link.to;
}

std::size_t FaultHorizon::count_of_counters() const {
  return counter_of({.from = static_cast<std::uint32_t>(engine_.options().load.nodes.size())});
}

// What follows the load depends on whether the test has faults at all.
sandbox::TestProgress FaultHorizon::progress() const {
  sandbox::TestProgress counters(count_of_counters());
  if (engine_.phase() < Phase::load) {
    counters[counter_of_time] = (setup_origin + engine_.now().time_since_epoch()).count();
    return counters;
  }
  const bool is_over = host_.has_load_ended() || host_.segments().has_rested();
  counters[counter_of_time] =
      is_over ? beyond_all_limits : (engine_.now() - engine_.started_at()).count();
  for (const auto& [link, count] : host_.segments().sent_segments()) {
    const auto before = before_load_.find(link);
    counters[counter_of(link)] = count - (before == before_load_.end() ? 0 : before->second);
    if (link.from == step_host) counters[counter_of_steps] += counters[counter_of(link)];
  }
  return counters;
}

sandbox::TestProgress FaultHorizon::limits() const {
  using Limit = std::pair<std::size_t, std::int64_t>;
  const Limit from_start(counter_of_time, setup_origin.count());
  const Limit none(counter_of_time, beyond_all_limits);
  sandbox::TestProgress limits(count_of_counters(), beyond_all_limits);
  const auto lower = [&](Limit limit) {
    limits[limit.first] = std::min(limits[limit.first], limit.second);
  };
  const Application& application = *engine_.options().environment.application;
  if (application.request_control != RequestControl()) lower({counter_of_time, 0});
  if (application.flags.repeats_setup) lower(from_start);
  for (const auto& [at, fault] : engine_.scenario().faults) {
    const Limit by_time(counter_of_time, at.count());
    const auto if_at_start = [&](Limit limit) { return at == Duration::zero() ? limit : by_time; };
    // Each request has a segment. A step of the clock at 0 is an offset from the start.
    const auto limit_of = Match{
        [&](const OneOf<StrikeSegment, OverlapRequests> auto& strike) {
          return if_at_start({counter_of(strike.link), strike.number});
        },
        [&](const HideOutage& outage) {
          return outage.request > 0 ? if_at_start({counter_of_steps, outage.request}) : by_time;
        },
        [&](const StepClock&) { return if_at_start(from_start); },
        [&](const OneOf<SyncDisks, RepeatLoad> auto&) { return none; },
        [&](const auto&) { return by_time; }};
    lower(std::visit(limit_of, fault));
  }
  return limits;
}

TestOptions without_warm_starts(TestOptions options) {
  if (!options.environment.application) return options;
  auto cold = std::make_shared<Application>(*options.environment.application);
  cold->cache.warm_starts.clear();
  options.environment.application = std::move(cold);
  return options;
}

}  // namespace bruit::workbench
