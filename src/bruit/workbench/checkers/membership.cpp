#include "bruit/workbench/checkers/membership.h"

#include <fmt/format.h>

#include <set>

namespace bruit::workbench {

std::optional<std::string> check_membership(std::span<const RosterView> rosters,
                                            std::span<const std::string> names) {
  std::set<core::NodeId> running;
  for (const RosterView& roster : rosters) running.insert(roster.self);
  for (const RosterView& roster : rosters) {
    const std::string& name = names[roster.self.index];
    if (roster.is_leaving) return name + " has not finished leaving";
    std::set<core::NodeId> unlisted = running;
    for (const core::NodeId member : roster.members) {
      if (unlisted.erase(member) > 0) continue;
      return fmt::format("the roster of {} still lists a former member of {}", name,
                         names[member.index]);
    }
    if (!unlisted.empty()) {
      return fmt::format("the roster of {} lacks {}", name, names[unlisted.begin()->index]);
    }
    if (roster.members != rosters.front().members) {
      return fmt::format("{} and {} rank the members differently",
                         names[rosters.front().self.index], name);
    }
  }
  return std::nullopt;
}

}  // namespace bruit::workbench
