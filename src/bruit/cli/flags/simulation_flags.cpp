#include "bruit/cli/flags/simulation_flags.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <string_view>
#include <utility>

#include "bruit/cli/flags/idle_test_flags.h"
#include "bruit/text/read_number.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

constexpr std::uint64_t most_seeds = 1'000'000'000;

}  // namespace

SimulationFlags::SimulationFlags(CLI::App& app) : app_(app) {
  app.add_option("--challenge", challenge_, "Start from the options of this challenge")
      ->check(CLI::IsMember({"3a", "3b", "3c", "3d", "3e"}));
  strategy_.add_to(app);
  test_.add_broadcast_to(app);
  faults_.add_to(app);
}

void SimulationFlags::add_random_options(CLI::App& app) {
  CLI::Option* flag = app.add_flag(
      "--random-options", random_options_,
      "Run an open cluster, and draw its retention, journals, --remove-after, message size and the "
      "lifetimes of its members from the seed (rounds)");
  for (const char* drawn :
       {"--retain-for", "--retain-bytes", "--horizon", "--remove-after", "--journal"}) {
    flag->excludes(drawn);
  }
  app.add_flag("--keys", keys_,
               "Run an open cluster whose clients also write and delete keys, and check the keys "
               "(rounds)");
}

workbench::SimulationOptions SimulationFlags::options(OnIdleFlag on_idle) const {
  workbench::TestOptions test;
  std::optional<core::Budget> budget;
  if (const auto* preset = workbench::find_challenge(challenge_)) {
    test = preset->options;
    budget = preset->budget;
  }
  test = test_.options(std::move(test));
  if (test.load.workload != workbench::Workload::broadcast) {
    throw CLI::ValidationError(
        "--workload",
        "only broadcast can be simulated. To test another workload, run bruit test --bin PROGRAM");
  }
  workbench::SimulationOptions options = strategy_.simulation(std::move(test), budget, on_idle);
  options.test.environment.random_options = random_options_;
  options.test.load.keys = keys_;
  faults_.apply_to(options.test, FaultFlags::Nodes::strategies);
  if (workbench::is_open_cluster(options.test)) check_open_cluster(options);
  for (const IdleFlag& idle : idle_test_flags(app_, options.test, FaultFlags::Nodes::strategies)) {
    on_idle(idle);
  }
  options.expectations = faults_.expectations();
  return options;
}

workbench::SeedRange parse_seeds(const std::string& text) {
  const std::size_t dots = text.find("..");
  const auto first = read_number<std::uint64_t>(std::string_view(text).substr(0, dots));
  const auto last = dots == std::string::npos
                        ? first
                        : read_number<std::uint64_t>(std::string_view(text).substr(dots + 2));
  if (!first || !last || *last < *first || *last - *first >= most_seeds) {
    throw CLI::ValidationError("--seeds",
                               fmt::format("\"{}\" is not a range of seeds; expected FIRST..LAST "
                                           "in ascending order, such as 0..99",
                                           text));
  }
  return {*first, *last};
}

}  // namespace bruit::cli
