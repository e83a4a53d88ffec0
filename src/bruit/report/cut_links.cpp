#include "bruit/report/cut_links.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "bruit/basics/match.h"
#include "bruit/basics/sort_by.h"
#include "bruit/report/fault_bands.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::workbench::report {
namespace {

// The links that are cut now. The end of a partition does not heal a link that is also cut singly.
class CutState {
 public:
  explicit CutState(const RunRecord& record) : record_(record) {}

  // Returns whether the fault concerns cuts.
  bool apply(const Fault& fault) {
    bool concerns_cuts = true;
    std::visit(
        Match{[&](const StartPartition& partition) { grudge_ = partition.grudge; },
              [&](const StopPartition&) { grudge_.clear(); },
              [&](const CutLinks& cut) {
                for_each_link(cut.links, [&](auto from, auto to) { cut_.emplace(to, from); });
              },
              [&](const MendLinks& mend) {
                for_each_link(mend.links, [&](auto from, auto to) { cut_.erase({to, from}); });
              },
              [&](const auto&) { concerns_cuts = false; }},
        fault);
    return concerns_cuts;
  }

  std::vector<CutPeriod::Group> groups() const {
    std::map<std::uint32_t, std::vector<std::uint32_t>> senders_of;
    const auto add = [&](std::uint32_t to, std::uint32_t from) {
      const std::optional<std::uint32_t> receiver = position_of(to);
      const std::optional<std::uint32_t> sender = position_of(from);
      if (receiver && sender) senders_of[*receiver].push_back(*sender);
    };
    for (std::uint32_t to = 0; to < grudge_.size(); ++to) {
      for (const std::uint32_t from : grudge_[to]) add(to, from);
    }
    for (const auto& [to, from] : cut_) add(to, from);
    std::map<std::vector<std::uint32_t>, std::vector<std::uint32_t>> receivers_of;
    for (auto& [receiver, senders] : senders_of) {
      std::ranges::sort(senders);
      senders.erase(std::unique(senders.begin(), senders.end()), senders.end());
      receivers_of[senders].push_back(receiver);
    }
    std::vector<CutPeriod::Group> groups;
    groups.reserve(receivers_of.size());
    for (const auto& [senders, receivers] : receivers_of) groups.push_back({senders, receivers});
    const auto sender_count = [](const CutPeriod::Group& group) { return group.senders.size(); };
    sort_by(groups, sender_count, std::greater<>());
    return groups;
  }

 private:
  // The record has only the services that got a message, in the order of their first ones.
  std::optional<std::uint32_t> position_of(std::uint32_t end) const {
    const std::vector<std::string>& names = record_.nodes;
    if (end < names.size()) return end;
    const auto service = static_cast<ServiceName>(end - names.size());
    const auto found = std::ranges::find(names, to_string(service));
    if (found == names.end()) return std::nullopt;
    return static_cast<std::uint32_t>(found - names.begin());
  }

  const RunRecord& record_;
  Grudge grudge_;
  std::set<std::pair<std::uint32_t, std::uint32_t>> cut_;  // the receiver, and the sender
};

}  // namespace

std::vector<CutPeriod> cut_periods(const RunRecord& record, std::size_t count_max) {
  std::vector<CutPeriod> periods;
  const std::vector<std::optional<Fault>> faults = faults_of_nodes(record);
  CutState state(record);
  bool has_changed = false;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const Duration at = record.faults[i].at;
    if (record.faults_over && at > *record.faults_over) break;
    if (const auto& fault = faults[i]; fault && state.apply(*fault)) has_changed = true;
    const bool is_last_of_instant = i + 1 == faults.size() || record.faults[i + 1].at != at;
    if (!is_last_of_instant || !std::exchange(has_changed, false)) continue;
    std::vector<CutPeriod::Group> groups = state.groups();
    if (!periods.empty() && !periods.back().to) {
      if (periods.back().groups == groups) continue;
      periods.back().to = at;
    }
    if (periods.size() == count_max) break;
    if (!groups.empty() && at != record.faults_over) periods.push_back({at, {}, std::move(groups)});
  }
  if (!periods.empty() && !periods.back().to) periods.back().to = record.faults_over;
  return periods;
}

std::vector<CutPeriod> stall_periods(const RunRecord& record, std::size_t count_max) {
  std::vector<CutPeriod> periods;
  const std::vector<std::optional<Fault>> faults = faults_of_nodes(record);
  for (std::size_t i = 0; i < faults.size() && periods.size() < count_max; ++i) {
    const std::optional<Fault>& fault = faults[i];
    const auto* const stall = fault ? std::get_if<StallLinks>(&*fault) : nullptr;
    if (stall == nullptr || !stall->links) continue;
    CutState state(record);
    state.apply(CutLinks{*stall->links});
    const Duration at = record.faults[i].at;
    periods.push_back({at, at + stall->duration, state.groups()});
  }
  return periods;
}

}  // namespace bruit::workbench::report
