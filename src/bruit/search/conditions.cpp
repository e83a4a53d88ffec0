#include "bruit/search/conditions.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "bruit/basics/match.h"
#include "bruit/basics/phrases.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench {
namespace {

using ConditionScope = HuntCondition::Scope;

template <typename Predicate>
ConditionScope scope_among_challenges(Workload workload, const Predicate& has) {
  const auto all = series();
  const bool any = std::ranges::any_of(all, [&](const SeriesChallenge& challenge) {
    return challenge.options.load.workload == workload && has(challenge.options);
  });
  return any ? ConditionScope::challenge : ConditionScope::maelstrom;
}

constexpr std::string_view plain_power_cut = "a power cut";

std::string describe_crash(const Kill& kill) {
  if (kill.is_stop) return "a graceful restart";
  if (!kill.cuts_power) return "a node that crashes and restarts";
  std::vector<std::string> effects;
  if (kill.loss.tear) effects.emplace_back("tears writes");
  if (kill.loss.undo > 0) effects.emplace_back("loses changes of names");
  return std::string(plain_power_cut) + (effects.empty() ? "" : " that " + enumerate(effects));
}

std::string describe_disk(const DiskState& state) {
  if (state.full) return "a full disk";
  return state.failing ? "a disk that fails its syncs" : "a slow disk";
}

std::optional<HuntCondition> condition_of(const Fault& fault, const HuntCase& test) {
  const auto beyond = [](std::string what) {
    return HuntCondition{.what = std::move(what), .scope = ConditionScope::bruit};
  };
  const HuntCondition partition{
      .what = "a partition",
      .scope = scope_among_challenges(test.workload, [](const TestOptions& each) {
        return each.faults.has(FaultKind::partition);
      })};
  const auto cut = [&](const CutLinks& cut_links) {
    const Links& links = cut_links.links;
    if (!links.both_ways) return beyond("a link that fails in one direction only");
    const bool splits = links.sources.size() + links.destinations.size() == test.nodes;
    return splits ? partition : beyond("the failure of one chosen link");
  };
  if (is_end(fault)) return std::nullopt;
  return std::visit(
      Match{[&](const StartPartition&) { return HuntCondition(partition); },
            cut,
            [&](const LoseMessage&) { return beyond("a message lost outside a partition"); },
            [&](const DoubleMessage&) { return beyond("a duplicated message"); },
            [&](const HoldMessage&) { return beyond("one message held back"); },
            [&](const SetDuplication&) { return beyond("duplicated messages"); },
            [&](const StallLinks&) { return beyond("messages held back between groups of nodes"); },
            [&](const Pause&) { return beyond("a paused node"); },
            [&](const Kill& kill) { return beyond(describe_crash(kill)); },
            [&](const SetDisk& disk) { return beyond(describe_disk(disk.state)); },
            [&](const WipeDisk&) { return beyond("a repetition of the first start"); },
            [&](const SetPreemption&) { return beyond("threads that are preempted"); },
            [&](const StrikeSegment&) { return beyond("one segment that arrives late"); },
            [&](const FragmentSegments&) { return beyond("segments that arrive in parts"); },
            [&](const SetLoss&) { return beyond("lost packets"); },
            [&](const SetClockRate&) { return beyond("a clock that drifts"); },
            [&](const StepClock&) { return beyond("a wall clock that is wrong or jumps"); },
            [&](const SetLatency&) { return beyond("one link that is slower than the others"); },
            [&](const SetReordering& late) {
              // Maelstrom has both with --latency-dist.
              return HuntCondition{
                  .what = late.probability < 1 ? "reordered messages" : "varying latency",
                  .scope = ConditionScope::maelstrom};
            },
            [&](const auto&) { return beyond("the fault " + std::string(row_of(fault).name)); }},
      fault);
}

}  // namespace

std::vector<HuntCondition> conditions_of(const HuntCase& test) {
  std::vector<HuntCondition> conditions;
  const auto add = [&](std::string what, const auto& has) {
    conditions.push_back({std::move(what), scope_among_challenges(test.workload, has)});
  };
  if (test.nodes > 1 && !test.is_of_application()) {
    add(count_of(test.nodes, "node"),
        [&](const TestOptions& each) { return each.load.nodes.size() >= test.nodes; });
  }
  // Most clients of a long test are only a reserve.
  if (const std::uint32_t clients = test.clients / test.nodes;
      clients > fewest_clients_per_node(test.workload) && !test.time_scale) {
    add(count_of(clients, "client") + " per node", [&](const TestOptions& each) {
      return each.load.concurrency / each.load.nodes.size() >= clients;
    });
  }
  if (test.latency > Duration::zero()) {
    add("a latency of " + core::format_duration(test.latency),
        [&](const TestOptions& each) { return each.environment.latency >= test.latency; });
  }
  for (const TimedFault& timed : test.scenario.faults) {
    auto condition = condition_of(timed.fault, test);
    if (!condition) continue;
    if (std::ranges::contains(conditions, *condition)) continue;
    conditions.push_back(*std::move(condition));
  }
  // Conditions are kinds of faults, and a cut with further effects includes the plain kind.
  if (std::ranges::any_of(test.scenario.faults, [](const TimedFault& timed) {
        const FaultKind kind = step_of(timed.fault).kind;
        return kind == FaultKind::torn_write || kind == FaultKind::lost_name;
      })) {
    std::erase_if(conditions,
                  [](const HuntCondition& each) { return each.what == plain_power_cut; });
  }
  if (test.time_limit > quiet_period && !test.scenario.faults.empty()) {
    conditions.push_back({"a test of " + core::format_duration(test.time_limit),
                          scope_among_challenges(test.workload, [&](const TestOptions& each) {
                            return each.load.time_limit >= test.time_limit;
                          })});
  }
  return conditions;
}

std::vector<std::string> challenges_of(Workload workload) {
  std::vector<std::string> names;
  for (const SeriesChallenge& challenge : series()) {
    const bool is_second_run = challenge.name.contains(' ');
    if (challenge.options.load.workload == workload && !is_second_run) {
      names.emplace_back(challenge.name);
    }
  }
  return names;
}

}  // namespace bruit::workbench
