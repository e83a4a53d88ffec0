#include "bruit/workbench/nodes/processes/descendants.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <map>
#include <set>
#include <thread>
#include <utility>

#include "bruit/platform/processes.h"

namespace bruit::workbench {
namespace {

// A process that lives longer than this was not just passing by.
constexpr auto passing_by = std::chrono::milliseconds(50);

}  // namespace

std::vector<Descendant> descendants_of(pid_t process) {
  std::multimap<pid_t, pid_t> by_parent;
  std::multimap<pid_t, pid_t> by_group;
  for (const platform::ProcessEntry& each : platform::list_processes()) {
    by_parent.emplace(each.parent, each.pid);
    by_group.emplace(each.group, each.pid);
  }
  std::vector<Descendant> found;
  std::set<pid_t> seen{process};
  const auto add = [&](const std::multimap<pid_t, pid_t>& index, pid_t key, pid_t ancestor) {
    const auto [from, to] = index.equal_range(key);
    for (auto entry = from; entry != to; ++entry) {
      const pid_t pid = entry->second;
      if (!seen.insert(pid).second) continue;
      found.push_back({.pid = pid, .ancestor = ancestor == 0 ? pid : ancestor, .command = {}});
    }
  };
  add(by_parent, process, 0);
  for (std::size_t next = 0; next < found.size(); ++next) {
    add(by_parent, found[next].pid, found[next].ancestor);
    add(by_group, found[next].pid, found[next].ancestor);
  }
  return found;
}

std::vector<Descendant> lasting_descendants(const std::function<bool(const Descendant&)>& counts) {
  const auto look = [&] {
    std::map<pid_t, Descendant> found;
    for (Descendant& each : descendants_of(::getpid())) {
      if (counts(each)) found.emplace(each.pid, std::move(each));
    }
    return found;
  };
  const auto first = look();
  std::vector<Descendant> lasting;
  if (first.empty()) return lasting;
  std::this_thread::sleep_for(passing_by);
  for (auto& [pid, process] : look()) {
    if (!first.contains(pid)) continue;
    process.command = platform::command_line_of(pid);
    lasting.push_back(std::move(process));
  }
  return lasting;
}

int wait_for_end(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

AdoptOrphans::AdoptOrphans() : before_(platform::adopt_orphans(true)) {}

AdoptOrphans::~AdoptOrphans() { platform::adopt_orphans(before_); }

}  // namespace bruit::workbench
