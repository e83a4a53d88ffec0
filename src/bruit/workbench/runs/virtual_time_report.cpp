#include "bruit/workbench/runs/virtual_time_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/workbench/runs/system_obstacles.h"
#include "bruit/workbench/trace/trace_hash.h"

extern char** environ;  // POSIX declares it in no header

namespace bruit::workbench {
namespace {

const char* promise_of(const VirtualTimeReport& report) {
  if (report.obstacles.size() == 1 && report.obstacles.front() == real_counter.cause) {
    return "not known to repeat (--check-repeat verifies it)";
  }
  if (!report.obstacles.empty()) return "not repeatable";
  if (report.was_repeated) return "repeatable, and a second run was the same";
  // A server has many more ways to observe the real machine than a node has.
  return report.traffic ? "repeatable as far as bruit knows (--check-repeat verifies it)"
                        : "repeatable";
}

}  // namespace

void VirtualTimeReport::add(std::span<const SandboxHost::NodeIncident> incidents,
                            std::span<const std::string> node_names) {
  std::vector<sandbox::Incident> told;
  for (const auto& first : incidents) {
    if (std::ranges::contains(told, first.incident)) continue;
    told.push_back(first.incident);
    std::vector<std::string> names;
    for (const auto& each : incidents) {
      if (each.incident == first.incident) names.push_back(node_names[each.node]);
    }
    using Kind = sandbox::Incident::Kind;
    const Kind kind = first.incident.kind;
    auto& list = kind == Kind::polls ? remarks : kind == Kind::remark ? departures : obstacles;
    list.push_back(enumerate(names) + " " + first.incident.what);
  }
}

void VirtualTimeReport::set_trace_hash(std::uint64_t of_messages) {
  trace_hash = traffic ? joint_hash(std::array{of_messages, traffic->hash}) : of_messages;
}

void VirtualTimeReport::note_same_second_run() {
  was_repeated = true;
  std::erase(obstacles, real_counter.cause);
}

std::string VirtualTimeReport::describe() const {
  const std::string in_real_time =
      waited >= std::chrono::milliseconds(100)
          ? fmt::format(", {:.1f} s of it in real time", seconds_of(waited))
          : "";
  return fmt::format("virtual time: {:.1f} s{}; {}; trace hash {:016x}, environment {:016x}",
                     seconds_of(simulated), in_real_time, promise_of(*this), trace_hash,
                     environment_hash);
}

std::vector<std::string> VirtualTimeReport::notes() const {
  std::vector<std::string> all;
  all.reserve(obstacles.size() + remarks.size());
  for (const std::string& obstacle : obstacles) {
    const std::string_view remedy = remedy_for(obstacle);
    all.push_back(remedy.empty()
                      ? fmt::format("The run is not repeatable: {}.", obstacle)
                      : fmt::format("The run may not repeat: {}. {}.", obstacle, remedy));
  }
  for (const std::string& remark : remarks) {
    all.push_back(fmt::format("Virtual time was slow: {}.", remark));
  }
  for (const std::string& departure : departures) all.push_back(fit_to_show(departure) + ".");
  if (!shared_files.empty())
    all.push_back(describe_shared_files(shared_files, application.has_value()));
  if (!foreign_files.empty()) {
    all.push_back(fmt::format(
        "Another program changed {} during the test. The nodes read that, so a rerun may differ.",
        fit_to_show(enumerate(foreign_files))));
  }
  return all;
}

void VirtualTimeReport::add_to(EdnMap& results) const {
  results.set("repeatable?", obstacles.empty());
  results.set("not-repeatable-because", EdnVector{{obstacles.begin(), obstacles.end()}});
  results.set("trace-hash", fmt::format("{:016x}", trace_hash));
  results.set("environment-hash", fmt::format("{:016x}", environment_hash));
  results.set("waited-in-real-time", seconds_of(waited));
  results.set("shared-files", EdnVector{{shared_files.begin(), shared_files.end()}});
  const DiskObservations& disks = seen.disks;
  if (disks.has_synced || !disks.damaged_files.empty()) {
    EdnVector files;
    for (const auto& [node, path] : disks.damaged_files) {
      files.items.push_back(Edn::map({{"node", std::int64_t{node}}, {"path", path}}));
    }
    results.set("disks",
                Edn::map({{"synced?", disks.has_synced}, {"damaged-files", std::move(files)}}));
  }
  if (disks.has_idle_faults) results.set("idle-disk-faults?", true);
  if (!traffic) return;
  results.set("sockets", Edn::map({{"connections", traffic->connections},
                                   {"packets", traffic->packets},
                                   {"bytes", traffic->bytes}}));
}

Repeatability VirtualTimeReport::repeatability() const {
  return {.is_repeatable = obstacles.empty(),
          .obstacle = obstacles.empty() ? std::string() : obstacles.back(),
          .trace_hash = fmt::format("{:016x}", trace_hash),
          // An application has only the real files that its own file has asked for.
          .shared_files = application ? std::vector<std::string>() : shared_files,
          .waited_in_real_time = waited};
}

std::string describe_shared_files(const std::vector<std::string>& paths, bool is_application) {
  if (is_application) {
    return fmt::format(
        "The application reads and changes {}, which other hosts and tests see too. Keep such "
        "files in $BRUIT_DIR, which is a new directory for each host.",
        fit_to_show(enumerate(paths)));
  }
  return fmt::format(
      "The nodes read and change {}, which other tests see too. To give each node a new directory, "
      "pass it an argument that contains {{node}}, as in `-- --data {{node}}`.",
      fit_to_show(enumerate(paths)));
}

std::uint64_t hash_of_environment() {
  WordHash hash;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    hash.add(std::string_view(*variable));
  }
  return hash.value();
}

}  // namespace bruit::workbench
