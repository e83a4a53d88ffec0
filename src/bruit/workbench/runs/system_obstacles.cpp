#include "bruit/workbench/runs/system_obstacles.h"

#include "bruit/basics/excerpt.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::workbench {
namespace {

std::optional<std::string> try_private_files_in(const std::string& project) {
  const auto obstacle = sandbox::namespace_obstacle(project + "/");
  return obstacle ? obstacle : sandbox::private_files_obstacle({project});
}

}  // namespace

std::vector<SystemObstacle> system_obstacles() {
  std::vector<SystemObstacle> found;
  if (!sandbox::can_hide_counter()) found.push_back(real_counter);
  if (!sandbox::can_fix_addresses()) found.push_back(random_addresses);
  return found;
}

std::string_view remedy_for(std::string_view cause) {
  for (const SystemObstacle& each : {random_addresses, real_counter}) {
    if (each.cause == cause) return each.remedy;
  }
  return {};
}

std::optional<FilesObstacle> obstacle_to_private_files(const std::string& project) {
  const std::optional<std::string> cause = try_private_files_in(project);
  if (!cause) return std::nullopt;
  return FilesObstacle{
      fit_to_show(*cause),
      !try_private_files_in("/")
          ? "Move the project to another directory"
          : "Allow user and mount namespaces, which an ordinary user can use for this since Linux "
            "6.6. In Docker, run as root, and add `--cap-add SYS_ADMIN --cap-add SYS_PTRACE "
            "--security-opt seccomp=unconfined --security-opt apparmor=unconfined`. Outside a "
            "container on Ubuntu 24.04 and later, load bruit's AppArmor profile, or on a "
            "disposable runner run "
            "`sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0`. See \"Private files in "
            "CI\" in docs/workbench/continuous-integration.md"};
}

}  // namespace bruit::workbench
