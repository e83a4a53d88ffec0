// bruit doctor: tries what bruit needs of this machine, with the probes that tests use.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/App.hpp>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/application/images/engine.h"
#include "bruit/application/images/images.h"
#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/hints/missing_capabilities.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/runs/system_obstacles.h"

namespace bruit::cli {
namespace {

// No text has a full stop at its end.
struct Ability {
  std::string_view name;
  std::optional<std::string> obstacle{};  // It follows "because".
  std::string_view consequence{};
  std::string remedy{};  // empty if the obstacle names it
  bool is_essential = false;
};

Ability try_virtual_time() {
  return {.name = "virtual time",
          .obstacle = sandbox::sandbox_obstacle(),
          .consequence =
              "Applications and servers cannot be tested. Nodes run in real time, which is slower, "
              "and a failure may not reproduce",
          .remedy =
              "Use Linux on x86-64 or arm64, and run bruit without `strace -f` or an emulator. In "
              "Docker or Podman, add `--security-opt seccomp=unconfined`. On a host, "
              "kernel.yama.ptrace_scope must be 0 or 1. On a Mac, use a container",
          .is_essential = true};
}

Ability try_determinism() {
  Ability ability{
      .name = "deterministic runs",
      .consequence = "The same seed may give another run, so a failure may not reproduce"};
  for (const auto& [cause, remedy] : workbench::system_obstacles()) {
    ability.obstacle = (ability.obstacle ? *ability.obstacle + ", and " : "") + std::string(cause);
    ability.remedy += (ability.remedy.empty() ? "" : ". ") + std::string(remedy);
  }
  return ability;
}

Ability try_private_files(const std::string& project) {
  Ability ability{.name = "private files",
                  .consequence = "bruit refuses to test applications and servers",
                  .is_essential = true};
  if (const auto obstacle = workbench::obstacle_to_private_files(project)) {
    ability.obstacle = obstacle->cause;
    ability.remedy = obstacle->remedy;
  }
  return ability;
}

Ability try_images(const std::string& project) {
  return {.name = "images",
          .obstacle = application::obstacle_to_images(project),
          .consequence =
              "A service with the key `image` cannot run. Installed programs are not affected"};
}

Ability try_other_users() {
  Ability ability{.name = "other users", .consequence = MissingCapabilities::consequence};
  if (const auto missing = missing_capabilities()) {
    ability.obstacle = missing->cause;
    ability.remedy = missing->remedy;
  }
  return ability;
}

Ability try_engine() {
  return {.name = "container engine",
          .obstacle = application::obstacle_to_engine(),
          .consequence = "The key `image` can name only a file of `docker save`",
          .remedy =
              "Install Docker or Podman, and let this user run it. CONTAINER_ENGINE names another "
              "command"};
}

std::vector<Ability> try_abilities(const std::string& project) {
  std::vector<Ability> all{try_virtual_time(), try_determinism(), try_private_files(project),
                           try_images(project)};
  // Whatever these probes have found, no test could use it, and their own remedies would not help.
  const auto require = [](Ability& ability, const Ability& needed) {
    if (!needed.obstacle) return;
    ability.obstacle = fmt::format("they need {}", needed.name);
    ability.remedy = fmt::format("Follow the remedy for {}", needed.name);
  };
  require(all[3], all[2]);
  for (Ability& each : std::span(all).subspan(1)) {
    require(each, all[0]);
    if (all[0].obstacle) each.consequence = "The same as for virtual time";
  }
  if (::geteuid() == 0) all.push_back(try_other_users());
  all.push_back(try_engine());
  return all;
}

std::string describe_ability(const Ability& ability, const terminal::Screen& screen) {
  using terminal::Tone;
  const Tone tone = ability.is_essential ? Tone::bad : Tone::doubtful;
  std::string text = fmt::format("{:<20}{}\n", ability.name,
                                 ability.obstacle ? terminal::painted("missing", tone, screen)
                                                  : terminal::painted("ok", Tone::good, screen));
  const auto add = [&](std::string_view label, std::string_view sentences) {
    if (!ability.obstacle || sentences.empty()) return;
    text += terminal::fitted(fmt::format("{}: {}.\n", label, sentences), screen, 2);
  };
  add("Cause", ability.obstacle.value_or(""));
  add("Consequence", ability.consequence);
  add("Remedy", ability.remedy);
  return text;
}

}  // namespace

void add_doctor_command(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("doctor", "Check what this machine allows, and how to allow the rest");
  command->footer(
      "It tries virtual time, private files and images for a project in the current directory, and "
      "an engine that can save images. As root, it also checks the capabilities that a service "
      "needs to change its user. See docs/install.md.\n"
      "Exit status: 0 virtual time and private files work, 1 one of them is missing.");
  command->callback([&exit_code] {
    const terminal::Screen screen = terminal::screen_of(stdout);
    exit_code = exit_valid;
    for (const Ability& ability : try_abilities(std::filesystem::current_path().string())) {
      workbench::say_to(stdout, "{}", describe_ability(ability, screen));
      if (ability.obstacle && ability.is_essential) exit_code = exit_invalid;
    }
  });
}

}  // namespace bruit::cli
