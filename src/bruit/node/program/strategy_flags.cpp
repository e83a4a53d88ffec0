#include "bruit/node/program/strategy_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <limits>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/duration.h"
#include "bruit/core/make_strategy.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/idle_flag.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/flags/size_option.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

std::vector<std::string_view> strategy_names() {
  std::vector<std::string_view> names;
  for (const auto kind : core::all_strategies) names.push_back(core::to_string(kind));
  return names;
}

void report_idle_flags(const CLI::App& app, core::StrategyKind chosen, OnIdleFlag on_idle) {
  for (const CLI::Option* option : app.get_options()) {
    const std::string flag = option->get_name();
    if (option->count() == 0 || strategy_uses(chosen, flag)) continue;
    std::vector<std::string_view> expected;
    for (const auto kind : core::all_strategies) {
      if (strategy_uses(kind, flag)) expected.push_back(core::to_string(kind));
    }
    const char* const why =
        flag == "--journal" || flag == "--sync" ? "does not support a journal" : "does not use it";
    on_idle({flag, fmt::format("{} {}; expected --strategy {}", core::to_string(chosen), why,
                               fmt::join(expected, " or "))});
  }
}

std::string strategy_help() {
  std::string help = "Broadcast with this strategy:";
  for (const auto kind : core::all_strategies) {
    help.append("\n").append(core::to_string(kind)).append(": ").append(core::describe(kind));
  }
  return help;
}

void add_retention_options(CLI::App& app, core::RoundsOptions& options) {
  core::Retention& retention = options.retention;
  add_duration_option(app, "--retain-for", retention.age_max,
                      "Drop values from the log at this age; a node that lacks them gets a "
                      "gap (rounds)",
                      core::Duration::zero())
      ->default_str("no limit");
  add_size_option(app, "--retain-bytes", retention.bytes_max,
                  "Drop the oldest values when the log exceeds this size; each value "
                  "counts 64 bytes extra (rounds)");
  add_duration_option(app, "--horizon", retention.horizon,
                      "Drop confirmed values at this age at the latest (rounds)",
                      core::Retention::shortest_horizon)
      ->default_str("no limit");
  add_size_option(app, "--unreplicated-bytes", options.unreplicated_bytes_max,
                  "Refuse broadcasts while this much of a node's own values is not "
                  "confirmed by another node (rounds)");
}

void check_duration(const char* flag, core::Duration duration, core::Duration max) {
  if (duration <= max) return;
  throw CLI::ValidationError(flag, core::format_duration(duration) +
                                       " is too long; expected at most " +
                                       core::format_duration(max));
}

}  // namespace

void add_strategy_options(CLI::App& app, core::StrategyOptions& options) {
  app.add_option_function<std::string>(
         "--strategy",
         [&options](const std::string& name) {
           const auto kind = core::parse_strategy(name);
           if (!kind) {
             throw CLI::ValidationError(
                 "--strategy", fmt::format("\"{}\" is not a strategy; expected one of {}", name,
                                           fmt::join(strategy_names(), ", ")));
           }
           options.kind = *kind;
         },
         strategy_help())
      ->type_name("NAME")
      ->default_str(std::string(core::to_string(options.kind)));
  add_duration_option(app, "--flush-interval", options.flush_interval,
                      "Send batches at this interval (batched-tree)");
  add_duration_option(app, "--max-latency", options.rounds.budget.worst,
                      "Deliver every value to all nodes within this latency budget (rounds)");
  add_duration_option(app, "--median-latency", options.rounds.budget.median,
                      "Deliver half of the values to all nodes within this time (rounds)");
  app.add_option("--fan-out", options.rounds.fan_out, "Limit each hub to N followers (rounds)")
      ->check(whole_number(1, std::numeric_limits<std::uint32_t>::max()))
      ->default_str("no limit");
  add_duration_option(app, "--latency-hint", options.rounds.latency_hint,
                      "Assume this one-way latency until a node has measured it (rounds)",
                      core::Duration::zero());
  add_duration_option(app, "--sweep-interval", options.rounds.sweep_interval,
                      "Compare each node's log with that of the next member this often (rounds)",
                      std::chrono::milliseconds(1));
  add_retention_options(app, options.rounds);
  add_duration_option(
      app, "--retry-first", options.retry.first,
      "Retransmit a message that is not acknowledged within this time (not flood or rounds)");
  add_duration_option(app, "--retry-longest", options.retry.longest,
                      "Double the retransmission timeout up to this limit (not flood or rounds)");
  app.add_option("--queue-limit", options.queue_limit,
                 "Reject clients while N values are queued for one peer (not flood or rounds)")
      ->check(whole_number(1, std::numeric_limits<std::uint32_t>::max()))
      ->capture_default_str();
}

void check_strategy_options(const CLI::App& app, const core::StrategyOptions& options,
                            OnIdleFlag on_idle) {
  report_idle_flags(app, options.kind, on_idle);
  const std::pair<const char*, core::Duration> durations[] = {
      {"--flush-interval", options.flush_interval},
      {"--max-latency", options.rounds.budget.worst},
      {"--median-latency", options.rounds.budget.median},
      {"--latency-hint", options.rounds.latency_hint},
      {"--sweep-interval", options.rounds.sweep_interval},
      {"--retry-longest", options.retry.longest}};
  for (const auto& [name, duration] : durations) {
    check_duration(name, duration, core::longest_option);
  }
  const core::Retention& retention = options.rounds.retention;
  for (const auto& [name, duration] :
       {std::pair{"--retain-for", retention.age_max}, {"--horizon", retention.horizon}}) {
    if (duration != core::Retention::forever)
      check_duration(name, duration, core::Retention::longest);
  }
  if (options.retry.longest < options.retry.first) {
    throw CLI::ValidationError("--retry-longest", "must not be shorter than --retry-first");
  }
}

bool strategy_uses(core::StrategyKind kind, std::string_view flag) {
  using core::StrategyKind;
  if (flag == "--flush-interval") return kind == StrategyKind::batched_tree;
  if (flag == "--max-latency" || flag == "--median-latency" ||
      std::find(rounds_flags.begin(), rounds_flags.end(), flag) != rounds_flags.end()) {
    return kind == StrategyKind::rounds;
  }
  if (flag == "--retry-first" || flag == "--retry-longest" || flag == "--queue-limit") {
    return kind != StrategyKind::flood && kind != StrategyKind::rounds;
  }
  if (flag == "--journal" || flag == "--sync") return core::has_journal(kind);
  return true;
}

}  // namespace bruit::cli
