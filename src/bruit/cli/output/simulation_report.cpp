#include "bruit/cli/output/simulation_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <limits>
#include <optional>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/cli/output/aggregate_json.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/csv_cell.h"
#include "bruit/core/duration.h"
#include "bruit/core/make_strategy.h"
#include "bruit/simulator/members/cluster_options.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/terminal/table.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::cli {
namespace {

namespace json = boost::json;
using workbench::Aggregate;
using workbench::AggregateQuantiles;
using workbench::milliseconds_of;
using workbench::ratio;
using workbench::simulation_points;
using workbench::SimulationResult;
using workbench::SimulationSummary;

// Three significant places for small figures, whole numbers for large ones.
std::string format_figure(double figure) {
  if (figure == 0) return "0";
  return figure < 100 ? fmt::format("{:.2f}", figure) : fmt::format("{:.0f}", figure);
}

void add_row(terminal::Table& table, const std::string& name, const std::optional<Aggregate>& aggregate) {
  if (table.columns() == 2) {  // a single run has no mean and no worst
    table.add({name, aggregate ? format_figure(aggregate->mean) : "-"});
    return;
  }
  if (!aggregate) {
    table.add({name, "-", "-", "-", "-", "-"});
    return;
  }
  table.add({name, format_figure(aggregate->mean),
             fmt::format("{} .. {}", format_figure(aggregate->ci95_low),
                         format_figure(aggregate->ci95_high)),
             format_figure(aggregate->median), format_figure(aggregate->best),
             format_figure(aggregate->worst)});
}

void add_rows(terminal::Table& table, const std::string& name, const AggregateQuantiles& quantiles) {
  for (std::size_t point = 0; point < quantiles.size(); ++point) {
    add_row(table, fmt::format("{}, {}, ms", name, workbench::simulation_point_names[point]),
            quantiles[point]);
  }
}

json::object quantiles_json(const AggregateQuantiles& quantiles) {
  json::object object;
  for (std::size_t point = 0; point < quantiles.size(); ++point) {
    object[workbench::simulation_point_names[point]] = aggregate_json(quantiles[point]);
  }
  return object;
}

const char* csv_validity(workbench::Validity validity) {
  switch (validity) {
    case workbench::Validity::valid:
      return "true";
    case workbench::Validity::invalid:
      return "false";
    case workbench::Validity::unknown:
      return "unknown";
  }
  return "unknown";
}

json::array silences_json(const SimulationSummary& summary) {
  json::array list;
  for (const auto& silence : summary.silences) {
    list.push_back(json::object{
        {"why", silence.why}, {"runs", silence.runs}, {"first_seed", silence.first_seed}});
  }
  return list;
}

json::object violations_json(const SimulationSummary& summary) {
  json::object object;
  for (std::size_t i = 0; i < summary.violations_of.size(); ++i) {
    if (summary.violations_of[i] == 0) continue;
    object[to_string(static_cast<workbench::Invariant>(i))] = summary.violations_of[i];
  }
  return object;
}

json::value exceptions_json(const SimulationSummary& summary) {
  if (!summary.exceptions) return nullptr;
  json::object object;
  for (std::size_t i = 0; i < workbench::exception_names.size(); ++i) {
    object[workbench::exception_names[i].key] = json::object{
        {"values", summary.exceptions->values[i]}, {"runs", summary.exceptions->runs[i]}};
  }
  return object;
}

json::value faults_json(const workbench::FaultOptions& options) {
  if (options.scenario != nullptr) return "schedule";
  json::object faults;
  for (const workbench::FaultRow& row : workbench::fault_rows()) {
    if (row.random.help.empty() || row.hosts == workbench::FaultHosts::sandbox) continue;
    // nemesis_json() has this kind.
    if (row.random.nemesis == workbench::RandomFaults::Nemesis::same) continue;
    std::string key(row.name);
    std::ranges::replace(key, '-', '_');
    if (std::holds_alternative<double>(row.random.usual)) {
      faults[key] = probability_of(row.kind, options);
    } else if (std::holds_alternative<workbench::Duration>(row.random.usual)) {
      faults[key + "_ms"] = workbench::milliseconds_of(length_of(row.kind, options));
    } else {
      faults[key] = is_selected(row.kind, options);
    }
  }
  return faults;
}

// As the flag has them: "partition,kill".
json::value nemesis_json(const workbench::FaultOptions& faults) {
  using workbench::FaultKind;
  std::string names;
  for (const FaultKind kind : {FaultKind::partition, FaultKind::kill, FaultKind::pause}) {
    if (is_nemesis(kind, faults)) names.append(names.empty() ? "" : ",").append(row_of(kind).name);
  }
  return names.empty() ? json::value(nullptr) : json::value(names);
}

json::value availability_json(const workbench::AvailabilityGoal& goal) {
  if (std::holds_alternative<workbench::TotalAvailability>(goal)) return "total";
  if (const auto* fraction = std::get_if<workbench::AvailabilityFraction>(&goal)) {
    return fraction->at_least;
  }
  return nullptr;
}

json::value milliseconds_json(const std::optional<workbench::Duration>& duration) {
  return duration ? json::value(milliseconds_of(*duration)) : json::value(nullptr);
}

template <typename Count>
json::value count_json(const std::optional<Count>& count) {
  return count ? json::value(*count) : json::value(nullptr);
}

json::value limit_json(workbench::Duration limit) {
  return limit == core::Retention::forever ? json::value() : json::value(milliseconds_of(limit));
}

json::value limit_json(std::size_t limit) {
  return limit == std::numeric_limits<std::size_t>::max() ? json::value() : json::value(limit);
}

// As the flags are called.
json::object expectations_json(const workbench::Expectations& expected) {
  return {{"propagation", milliseconds_json(expected.budget)},
          {"convergence", milliseconds_json(expected.convergence)},
          {"component_progress", milliseconds_json(expected.component_progress)},
          {"failover_grace", milliseconds_of(expected.failover_grace)},
          {"drain", milliseconds_json(expected.drain)},
          {"silence", milliseconds_of(expected.silence)},
          {"check_ups", expected.check_ups},
          {"idle_rate", count_json(expected.idle_rate)},
          {"pending", count_json(expected.pending)},
          {"messages", count_json(expected.messages)}};
}

}  // namespace

std::string outcomes_text(const SimulationSummary& summary) {
  std::string text = fmt::format("{} of {} runs passed", summary.valid, summary.runs);
  if (!summary.failing_seeds.empty()) {
    text += fmt::format(", {} failed", summary.failing_seeds.size());
  }
  if (summary.unknown > 0) text += fmt::format(", {} inconclusive", summary.unknown);
  return text;
}

std::string latency_text(const workbench::TestOptions& test) {
  if (test.environment.latency_replay != nullptr) {
    return fmt::format("{} recorded delays", test.environment.latency_replay->all.size());
  }
  if (test.environment.latency_matrix != nullptr) {
    return fmt::format("latencies of {} regions", test.environment.latency_matrix->regions.size());
  }
  std::string text = fmt::format("latency {:g} ms {}", milliseconds_of(test.environment.latency),
                                 workbench::to_string(test.environment.latency_distribution));
  if (test.environment.regions > 1) {
    text += fmt::format(" and {:g} ms between {} regions",
                        milliseconds_of(test.environment.region_latency), test.environment.regions);
  }
  return text;
}

std::string faults_text(const workbench::TestOptions& test) {
  std::string text = test.environment.capacity > 0
                         ? fmt::format(", capacity {} messages/s", test.environment.capacity)
                         : "";
  if (test.faults.scenario != nullptr) return text + ", faults from a schedule";
  std::vector<std::string> phrases;
  for (const workbench::FaultRow& row : workbench::fault_rows()) {
    if (!test.faults.has(row.kind) || !can_occur(row, test)) continue;
    const bool has_probability = std::holds_alternative<double>(row.random.usual);
    const double per_cent = has_probability ? 100 * probability_of(row.kind, test.faults) : 0;
    std::string phrase = fmt::format(fmt::runtime(row.random.phrase), per_cent);
    if (std::ranges::count(phrases, phrase) == 0) phrases.push_back(std::move(phrase));
  }
  if (test.environment.random_options) phrases.emplace_back("random options");
  if (test.load.keys) phrases.emplace_back("keys");
  for (const std::string& phrase : phrases) text += ", " + phrase;
  return text;
}

std::string simulation_table(const SimulationSummary& summary, const terminal::Screen& screen) {
  terminal::Table table(summary.runs == 1 ? std::vector<std::string>{"", "value"}
                                : std::vector<std::string>{"", "mean", "95 % interval", "median",
                                                           "best", "worst"});
  add_row(table, "messages per operation, servers", summary.server_messages_per_operation);
  add_row(table, "messages per operation, all", summary.all_messages_per_operation);
  add_row(table, "messages per broadcast, servers", summary.server_messages_per_broadcast);
  add_rows(table, "stable latency", summary.stable);
  add_rows(table, "propagation latency", summary.propagation);
  add_row(table, "converged after the last fault, ms", summary.converged_after_last_heal);
  add_row(table, "  values older than 2 s by then, ms", summary.backlog_after_last_heal);
  if (summary.congested_after_last_heal) {
    add_row(table, "congested after the last fault, ms", summary.congested_after_last_heal);
    add_row(table, "  values over twice the budget, ms", summary.late_after_last_heal);
  }
  add_row(table, "component progress, ms", summary.component_progress);
  add_row(table, "quiescent after, ms", summary.silent_after);
  if (summary.gaps > 0) add_row(table, "gaps reported", summary.gaps_per_run);
  return table.text(screen);
}

std::string exceptions_text(const SimulationSummary& summary, const terminal::Screen& screen) {
  if (!summary.exceptions) return {};
  terminal::Table table({"documented exceptions", "values", "runs"});
  for (std::size_t i = 0; i < workbench::exception_names.size(); ++i) {
    table.add({std::string(workbench::exception_names[i].text),
               std::to_string(summary.exceptions->values[i]),
               std::to_string(summary.exceptions->runs[i])});
  }
  return "\n" + table.text(screen);
}

std::string drawn_options_text(workbench::SimulationOptions options, std::uint64_t seed, const terminal::Screen& screen) {
  options.test.seed = seed;
  const auto cluster = workbench::cluster_options(options.test, options.strategy.rounds);
  const auto time = [](workbench::Duration limit) {
    return limit == core::Retention::forever ? "-" : core::format_duration(limit);
  };
  terminal::Table table({"node", "sync", "retain for", "retain bytes", "horizon", "allowance", "avoids hub"});
  for (std::size_t node = 0; node < cluster.machines.size(); ++node) {
    const auto& [rounds, sync, avoids_hub] = cluster.machines[node];
    const std::size_t bytes_max = rounds.retention.bytes_max;
    table.add({options.test.load.nodes[node], sync ? core::format_duration(*sync) : "no journal",
               time(rounds.retention.age_max),
               bytes_max == core::Retention().bytes_max ? "-" : std::to_string(bytes_max),
               time(rounds.retention.horizon),
               rounds.message_allowance == 0 ? "-" : std::to_string(rounds.message_allowance),
               avoids_hub ? "yes" : "-"});
  }
  const core::RoundsOptions& rounds = cluster.machines.front().rounds;
  return fmt::format(
      "random options: remove after {}, values padded by {} bytes, messages of up to {} bytes, "
      "listed origins {}\n{}",
      core::format_duration(cluster.remove_after), cluster.value_padding, rounds.message_size_max,
      rounds.listed_origins_max, table.text(screen));
}

std::string simulation_csv(const std::vector<SimulationResult>& results) {
  std::string csv =
      "seed,outcome,passed,valid,lost,died,violations,operations,broadcasts,server_messages,all_"
      "messages,"
      "msgs_per_op_servers,msgs_per_op_all,msgs_per_broadcast";
  for (const char* name : {"stable", "propagation"}) {
    for (const auto point : workbench::simulation_point_names) {
      csv += fmt::format(",{}_{}_ms", name, point);
    }
  }
  csv +=
      ",converged_after_last_heal_ms,backlog_after_last_heal_ms,component_progress_ms,silent_after_"
      "ms,trace_hash,build";
  csv += ",gaps,recovery_extension_ms,congested_after_last_heal_ms,late_after_last_heal_ms\n";
  for (const auto& result : results) {
    const auto servers = result.net.servers.msg_count;
    const auto all = result.net.all().msg_count;
    csv += fmt::format(
        "{},{},{},{},{},{},{},{},{},{},{},{},{},{}", result.seed, to_string(result.outcome()),
        result.passed(), csv_validity(result.validity), result.lost, result.invariants.died,
        result.invariants.total(), result.operations, result.broadcasts, servers, all,
        csv_cell(ratio(servers, result.operations)), csv_cell(ratio(all, result.operations)),
        csv_cell(ratio(servers, result.broadcasts)));
    std::string quantile_cells;
    for (const auto& quantiles : {result.stable, result.propagation}) {
      for (std::size_t point = 0; point < simulation_points.size(); ++point) {
        quantile_cells += ',';
        if (quantiles) quantile_cells += csv_cell((*quantiles)[point]);
      }
    }
    csv += fmt::format("{},{},{},{},{},{:016x},{},{},{},{},{}\n", quantile_cells,
                       csv_cell(result.invariants.converged_after_last_heal),
                       csv_cell(result.invariants.backlog_after_last_heal),
                       csv_cell(result.invariants.component_progress),
                       csv_cell(result.invariants.silent_after), result.trace_hash, build_name(),
                       result.invariants.gaps, csv_cell(result.recovery_extension),
                       csv_cell(result.invariants.congested_after_last_heal),
                       csv_cell(result.invariants.late_after_last_heal));
  }
  return csv;
}

json::object simulation_json(const SimulationSummary& summary, workbench::SeedRange seeds,
                             json::object options, double wall_seconds) {
  json::array failing(summary.failing_seeds.begin(), summary.failing_seeds.end());
  return {{"build", build_name()},
          {"options", std::move(options)},
          {"seeds", json::array{seeds.first, seeds.last}},
          {"runs", summary.runs},
          {"valid", summary.valid},
          {"failed", summary.failing_seeds.size()},
          {"unknown", summary.unknown},
          {"unknown_why", silences_json(summary)},
          {"lost", summary.lost},
          {"died", summary.died},
          {"gaps", summary.gaps},
          {"exceptions", exceptions_json(summary)},
          {"extended_runs", summary.extended_runs},
          {"violations", summary.violations},
          {"failing_seeds", std::move(failing)},
          {"msgs_per_op",
           json::object{{"servers", aggregate_json(summary.server_messages_per_operation)},
                        {"all", aggregate_json(summary.all_messages_per_operation)}}},
          {"msgs_per_broadcast", aggregate_json(summary.server_messages_per_broadcast)},
          {"stable", quantiles_json(summary.stable)},
          {"propagation", quantiles_json(summary.propagation)},
          {"converged_after_last_heal", aggregate_json(summary.converged_after_last_heal)},
          {"backlog_after_last_heal", aggregate_json(summary.backlog_after_last_heal)},
          {"congested_after_last_heal", aggregate_json(summary.congested_after_last_heal)},
          {"late_after_last_heal", aggregate_json(summary.late_after_last_heal)},
          {"component_progress", aggregate_json(summary.component_progress)},
          {"silent_after", aggregate_json(summary.silent_after)},
          {"violations_of", violations_json(summary)},
          {"wall_seconds", wall_seconds},
          {"trace_hash", fmt::format("{:016x}", summary.trace_hash)}};
}

json::object options_json(const workbench::SimulationOptions& options) {
  const auto& test = options.test;
  const auto& strategy = options.strategy;
  return {{"strategy", core::to_string(strategy.kind)},
          {"max_latency", milliseconds_of(strategy.rounds.budget.worst)},
          {"median_latency", milliseconds_of(strategy.rounds.budget.median)},
          {"fan_out", strategy.rounds.fan_out},
          {"latency_hint", milliseconds_of(strategy.rounds.latency_hint)},
          {"sweep_interval", milliseconds_of(strategy.rounds.sweep_interval)},
          {"retain_for", limit_json(strategy.rounds.retention.age_max)},
          {"retain_bytes", limit_json(strategy.rounds.retention.bytes_max)},
          {"horizon", limit_json(strategy.rounds.retention.horizon)},
          {"unreplicated_bytes", limit_json(strategy.rounds.unreplicated_bytes_max)},
          {"flush_interval", milliseconds_of(strategy.flush_interval)},
          {"retry_first", milliseconds_of(strategy.retry.first)},
          {"retry_longest", milliseconds_of(strategy.retry.longest)},
          {"queue_limit", strategy.queue_limit},
          {"node_count", test.load.nodes.size()},
          {"rate", test.load.rate},
          {"time_limit", milliseconds_of(test.load.time_limit)},
          {"concurrency", test.load.concurrency},
          {"latency", milliseconds_of(test.environment.latency)},
          {"latency_dist", workbench::to_string(test.environment.latency_distribution)},
          {"topology", workbench::to_string(test.load.topology)},
          {"nemesis", nemesis_json(test.faults)},
          {"nemesis_shape", test.faults.partition_shape
                                ? json::value(workbench::to_string(*test.faults.partition_shape))
                                : json::value(nullptr)},
          {"faults", faults_json(test.faults)},
          {"journal_sync", milliseconds_json(test.environment.journal_sync)},
          {"random_options", test.environment.random_options},
          {"keys", test.load.keys},
          {"start_spread", milliseconds_of(test.environment.start_spread)},
          {"regions", test.environment.regions},
          {"region_latency", milliseconds_of(test.environment.region_latency)},
          {"latency_matrix", test.environment.latency_matrix != nullptr
                                 ? json::value(workbench::to_text(*test.environment.latency_matrix))
                                 : json::value(nullptr)},
          {"latency_replay", test.environment.latency_replay != nullptr},
          {"capacity", test.environment.capacity > 0 ? json::value(test.environment.capacity)
                                                     : json::value(nullptr)},
          {"nemesis_interval", milliseconds_of(test.faults.interval)},
          {"recovery", milliseconds_of(workbench::with_recovery(options).load.recovery)},
          {"availability", availability_json(test.policy.availability)},
          {"expected", expectations_json(options.expectations)},
          {"network", workbench::to_string(test.environment.network)},
          {"through_codec", options.host != nullptr}};
}

}  // namespace bruit::cli
