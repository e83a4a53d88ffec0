// The properties of a system that keep every run in virtual time from being called repeatable, or
// from having private files.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

struct SystemObstacle {
  std::string_view cause;   // follows "because"
  std::string_view remedy;  // whole sentences, without the last full stop
};

inline constexpr SystemObstacle random_addresses{
    "this system enforces address randomisation",
    "In a container, give Docker or Podman the flag --security-opt seccomp=unconfined"};

// Few programs read the counter, so a second run that is the same removes this obstacle.
inline constexpr SystemObstacle real_counter{
    "programs can read the CPU's real counter on arm64 before Linux 6.12",
    "Few programs do. Use --check-repeat to verify a run, or a newer kernel"};

// Those that this system has.
std::vector<SystemObstacle> system_obstacles();

// Returns an empty string for any other cause.
std::string_view remedy_for(std::string_view cause);

// As a SystemObstacle.
struct FilesObstacle {
  std::string cause;
  std::string_view remedy;
};
// Returns nothing if the hosts of a project in this canonical directory can have private files.
// Takes some milliseconds.
std::optional<FilesObstacle> obstacle_to_private_files(const std::string& project);

}  // namespace bruit::workbench
