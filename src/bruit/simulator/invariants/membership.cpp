#include "bruit/simulator/invariants/membership.h"

#include <fmt/format.h>

#include <map>

namespace bruit::workbench {

std::optional<std::string> check_membership(std::span<const RosterView> rosters,
                                            std::span<const std::string> names) {
  std::map<core::NodeId, std::uint32_t> running;  // the node of each id
  for (const RosterView& roster : rosters) {
    const auto [first, is_new] = running.emplace(roster.self, roster.node);
    if (is_new) continue;
    return fmt::format("{} and {} have the same member id", names[first->second],
                       names[roster.node]);
  }
  for (const RosterView& roster : rosters) {
    const std::string& name = names[roster.node];
    if (roster.is_leaving) return name + " has not finished leaving";
    std::map<core::NodeId, std::uint32_t> unlisted = running;
    for (const core::NodeId member : roster.members) {
      if (unlisted.erase(member) > 0) continue;
      return fmt::format("the roster of {} still lists a former member", name);
    }
    if (!unlisted.empty()) {
      return fmt::format("the roster of {} lacks {}", name, names[unlisted.begin()->second]);
    }
    if (roster.members != rosters.front().members) {
      return fmt::format("{} and {} rank the members differently", names[rosters.front().node],
                         name);
    }
  }
  return std::nullopt;
}

}  // namespace bruit::workbench
