#include "bruit/cli/flags/simulated_strategy.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/core/duration.h"
#include "bruit/core/strategies/rounds/planner.h"
#include "bruit/node/program/strategy_flags.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/idle_flag.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

// Warns if `rounds` will be late even without faults.
void warn_of_budget(const core::StrategyOptions& options, const workbench::TestOptions& test) {
  if (options.kind != core::StrategyKind::rounds) return;
  const auto count = static_cast<std::uint32_t>(test.load.nodes.size());
  if (core::can_keep_budget(options.rounds, count, test.environment.latency)) return;
  const core::Budget& budget = options.rounds.budget;
  terminal::warn(
      "warning: values may be late: {} nodes with hops of {:.0f} ms{} cannot meet --max-latency "
      "{:.0f}ms --median-latency {:.0f}ms. Raise the budget\n",
      count, workbench::milliseconds_of(test.environment.latency),
      options.rounds.fan_out < count - 1 ? fmt::format(" and --fan-out {}", options.rounds.fan_out)
                                         : std::string(),
      workbench::milliseconds_of(budget.worst), workbench::milliseconds_of(budget.median));
}

}  // namespace

void SimulatedStrategy::add_to(CLI::App& app) {
  app_ = &app;
  add_strategy_options(app, strategy_);
  app.add_flag("--journal", journal_,
               "Give each node a journal, so that it recovers its log after a crash");
  add_duration_option(app, "--sync", sync_,
                      "Make each sync of a journal take this long (with --journal)",
                      workbench::Duration::zero());
  app.add_flag("--through-codec", through_codec_,
               "Simulate the complete node program, with every message encoded as JSON. This is "
               "several times slower");
}

workbench::SimulationOptions SimulatedStrategy::simulation(workbench::TestOptions test,
                                                           const std::optional<core::Budget>& usual,
                                                           OnIdleFlag on_idle) const {
  workbench::SimulationOptions options{.test = std::move(test), .strategy = strategy_};
  if (usual) {
    core::Budget& budget = options.strategy.rounds.budget;
    if (app_->count("--max-latency") == 0) budget.worst = usual->worst;
    if (app_->count("--median-latency") == 0) budget.median = usual->median;
  }
  check_strategy_options(*app_, options.strategy, on_idle);
  if (journal_ && through_codec_) {
    throw CLI::ValidationError("--journal",
                               "cannot be combined with --through-codec; give only one of them");
  }
  if (!journal_ && app_->count("--sync") > 0) {
    throw IdleFlag("--sync", "there is no disk to sync; expected --journal");
  }
  if (sync_ >= workbench::client_timeout) {
    throw CLI::ValidationError(
        "--sync", fmt::format("{} is too long: clients time out after {}, and a value is "
                              "acknowledged only after its sync. Use a shorter time",
                              core::format_duration(sync_),
                              core::format_duration(workbench::client_timeout)));
  }
  if (journal_) options.test.environment.journal_sync = sync_;
  if (through_codec_) options.host = workbench::host_shipped_nodes;
  warn_of_budget(options.strategy, options.test);
  return options;
}

void SimulatedStrategy::expect_none() const {
  for (const CLI::Option* option : app_->get_options()) {
    if (option->count() == 0) continue;
    throw CLI::ValidationError(option->get_name(),
                               "applies only to the built-in strategies, not to --bin. To pass it "
                               "to the program, put it after `--`");
  }
}

}  // namespace bruit::cli
