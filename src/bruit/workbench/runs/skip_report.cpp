#include "bruit/workbench/runs/skip_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

double skip_seconds(core::Duration time) { return std::chrono::duration<double>(time).count(); }

struct SkipReason {
  std::string_view keyword;
  std::string_view clause;
};

SkipReason skip_reason(platform::WaitState state) {
  if (state == platform::WaitState::timer) return {"timer", "was waiting for a timer"};
  if (state == platform::WaitState::busy) return {"busy", "was computing"};
  return {"unknown", "could not be inspected"};
}

}  // namespace

SkipReport::SkipReport(std::vector<std::string> node_names, bool is_supported)
    : node_names_(std::move(node_names)), is_supported_(is_supported) {}

void SkipReport::add_skipped(core::Duration time) { skipped_ += time; }

void SkipReport::add_real_time(core::Duration time, const ClusterWaitState& state) {
  real_time_ += time;
  if (state.overall >= platform::WaitState::timer) waited_for_timers_ += time;
  for (const ClusterWaitState::Holder& holder : state.holders) {
    // A node that computes briefly does not keep the clock running; another node's timer does.
    const bool is_cause =
        holder.state != platform::WaitState::busy || holder.state == state.overall;
    if (is_cause) prevented_[holder] += time;
  }
}

std::vector<SkipReport::Obstacle> SkipReport::obstacles() const {
  std::vector<Obstacle> all;
  all.reserve(prevented_.size());
  for (const auto& [holder, time] : prevented_) all.push_back({holder, time});
  std::ranges::stable_sort(all,
                           [](const Obstacle& a, const Obstacle& b) { return a.time > b.time; });
  return all;
}

std::string SkipReport::name_of(const ClusterWaitState::Holder& holder) const {
  return holder.node ? node_names_[*holder.node] : "a process that a node left running";
}

std::string SkipReport::describe() const {
  if (!is_supported_) {
    return "--skip-waiting skipped nothing: it needs Linux, so the test ran in real time";
  }
  std::string text = fmt::format("--skip-waiting skipped {:.1f} s of {:.1f} s",
                                 skip_seconds(skipped_), skip_seconds(skipped_ + real_time_));
  // Shorter times would be printed as 0.0 s.
  constexpr auto worth_naming = std::chrono::milliseconds(50);
  std::vector<Obstacle> named = obstacles();
  std::erase_if(named, [&](const Obstacle& each) { return each.time < worth_naming; });
  if (named.empty()) return text;
  const Obstacle& first = named.front();
  text += fmt::format("; {} {} for {:.1f} s", name_of(first.holder),
                      skip_reason(first.holder.state).clause, skip_seconds(first.time));
  std::set<std::uint32_t> others;
  for (const Obstacle& each : named) {
    if (each.holder.node && each.holder.node != first.holder.node) others.insert(*each.holder.node);
  }
  if (others.empty()) return text;
  return text +
         fmt::format(", and {} also prevented skipping", count_of(others.size(), "other node"));
}

void SkipReport::add_to(EdnMap& results) const {
  EdnVector list;
  for (const Obstacle& each : obstacles()) {
    list.items.push_back(
        Edn::map({{"node", each.holder.node ? Edn(name_of(each.holder)) : Edn()},
                  {"reason", Edn::keyword(std::string(skip_reason(each.holder.state).keyword))},
                  {"seconds", skip_seconds(each.time)}}));
  }
  results.set("waited-for-timers", skip_seconds(waited_for_timers_));
  results.set("skipped-waiting", skip_seconds(skipped_));
  results.set("skipping-prevented-by", std::move(list));
}

}  // namespace bruit::workbench
