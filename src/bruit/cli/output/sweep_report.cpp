#include "bruit/cli/output/sweep_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cmath>
#include <stdexcept>

#include "bruit/basics/phrases.h"
#include "bruit/cli/flags/value_list.h"
#include "bruit/cli/output/aggregate_json.h"
#include "bruit/cli/output/csv_cell.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/terminal/table.h"
#include "bruit/workbench/trace/trace_hash.h"

namespace bruit::cli {
namespace {

namespace json = boost::json;
using workbench::Aggregate;
using workbench::NumberedRun;
using workbench::SimulationOutcome;
using workbench::SweepFigure;

constexpr std::string_view worst_propagation = "propagation_max_ms";

struct Totals {
  std::uint64_t runs = 0;
  std::uint64_t passed = 0;
  std::uint64_t unknown = 0;  // say nothing
  std::uint64_t lost = 0;
  std::optional<std::uint64_t> died = 0;  // unknown in parts of release 0.1
  std::uint64_t violations = 0;
  std::vector<std::uint64_t> failing_seeds;
  std::uint64_t trace_hash = 0;
};

Totals total(std::span<const NumberedRun> runs) {
  Totals totals;
  std::vector<std::uint64_t> hashes;
  for (const auto& [number, run] : runs) {
    ++totals.runs;
    if (run.outcome == SimulationOutcome::passed) {
      ++totals.passed;
    } else if (run.outcome == SimulationOutcome::unknown) {
      ++totals.unknown;
    } else {
      totals.failing_seeds.push_back(run.seed);
    }
    totals.lost += run.lost;
    totals.died = totals.died && run.died ? std::optional(*totals.died + *run.died) : std::nullopt;
    totals.violations += run.violations;
    hashes.push_back(run.trace_hash);
  }
  totals.trace_hash = workbench::joint_hash(hashes);
  return totals;
}

std::optional<Aggregate> aggregate_of(const SweepResult& result, std::size_t point,
                                      std::string_view figure) {
  return workbench::aggregate(result.of_point(point),
                              workbench::sweep_figures()[workbench::figure_index(figure)]);
}

std::optional<double> bound_of(const SweepResult& result, std::size_t point) {
  const auto reached = aggregate_of(result, point, worst_propagation);
  if (!reached) return std::nullopt;
  const auto within = std::chrono::duration_cast<workbench::Duration>(
      std::chrono::duration<double, std::milli>(reached->worst));
  if (within <= workbench::Duration::zero()) return std::nullopt;
  return workbench::lower_bound(load_of(result.grid.points[point]), within);
}

// Two places for small figures, whole numbers for large ones.
std::string cell(double figure) {
  return std::abs(figure) < 100 ? fmt::format("{:.2f}", figure) : fmt::format("{:.0f}", figure);
}

std::string cell(const std::optional<double>& figure) { return figure ? cell(*figure) : "-"; }

std::string died_cell(const Totals& totals, const char* if_unknown) {
  return totals.died ? std::to_string(*totals.died) : if_unknown;
}

// Each figure has six columns.
std::string aggregate_columns(std::string_view figure) {
  return fmt::format(",{0}_mean,{0}_median,{0}_best,{0}_worst,{0}_ci95_low,{0}_ci95_high", figure);
}

std::string aggregate_cells(const std::optional<Aggregate>& aggregate) {
  if (!aggregate) return ",,,,,,";
  return fmt::format(",{},{},{},{},{},{}", aggregate->mean, aggregate->median, aggregate->best,
                     aggregate->worst, aggregate->ci95_low, aggregate->ci95_high);
}

void add_totals(json::object& object, const Totals& totals) {
  object["runs"] = totals.runs;
  object["valid"] = totals.passed;
  object["failed"] = totals.failing_seeds.size();
  object["unknown"] = totals.unknown;
  object["lost"] = totals.lost;
  object["died"] = totals.died ? json::value(*totals.died) : json::value(nullptr);
  object["violations"] = totals.violations;
}

json::object point_json(const SweepResult& result, std::size_t point, bool with_bound) {
  json::object object;
  const auto& values = result.grid.points[point].values;
  for (std::size_t axis = 0; axis < values.size(); ++axis) {
    object[result.grid.axes[axis].name] =
        values[axis].empty() ? json::value(nullptr) : json::value(values[axis]);
  }
  const Totals totals = total(result.of_point(point));
  add_totals(object, totals);
  object["failing_seeds"] = json::array(totals.failing_seeds.begin(), totals.failing_seeds.end());
  const auto figure = [&](std::string_view name) {
    return aggregate_json(aggregate_of(result, point, name));
  };
  object["msgs_per_op"] =
      json::object{{"servers", figure("msgs_per_op_servers")}, {"all", figure("msgs_per_op_all")}};
  object["msgs_per_broadcast"] = figure("msgs_per_broadcast");
  for (const std::string kind : {"stable", "propagation"}) {
    json::object quantiles;
    for (const auto at : workbench::simulation_point_names) {
      quantiles[at] = figure(fmt::format("{}_{}_ms", kind, at));
    }
    object[kind] = std::move(quantiles);
  }
  object["converged_after_last_heal"] = figure("converged_after_last_heal_ms");
  if (with_bound) {
    const auto bound = bound_of(result, point);
    object["lower_bound"] = bound ? json::value(*bound) : json::value(nullptr);
  }
  object["trace_hash"] = fmt::format("{:016x}", totals.trace_hash);
  return object;
}

json::object fit_json(const SweepFit& fit) {
  return {{"series", fit.series},
          {"figure", fit.figure},
          {"slope", fit.line.slope},
          {"slope_error", fit.line.slope_error},
          {"intercept", fit.line.intercept},
          {"intercept_error", fit.line.intercept_error},
          {"r_squared", fit.line.r_squared},
          {"largest_residual", fit.line.largest_residual},
          {"points", fit.line.points}};
}

}  // namespace

std::span<const NumberedRun> SweepResult::of_point(std::size_t point) const {
  const auto from = std::partition_point(runs.begin(), runs.end(), [&](const NumberedRun& each) {
    return each.number < point * seeds.count();
  });
  const auto to = std::partition_point(from, runs.end(), [&](const NumberedRun& each) {
    return each.number < (point + 1) * seeds.count();
  });
  return {from, to};
}

std::optional<double> mean_of(const SweepResult& result, std::size_t point,
                              std::string_view figure) {
  const auto aggregate = aggregate_of(result, point, figure);
  if (!aggregate) return std::nullopt;
  return aggregate->mean;
}

workbench::BroadcastLoad load_of(const SweepPoint& point) {
  const auto& test = point.options.test;
  // A latency that is drawn may be none.
  const bool is_fixed =
      test.environment.latency_matrix == nullptr &&
      test.environment.latency_distribution == workbench::LatencyDistribution::constant;
  return {.nodes = static_cast<std::uint32_t>(test.load.nodes.size()),
          .operations_per_second = test.load.rate,
          .latency = is_fixed ? test.environment.latency : workbench::Duration::zero()};
}

std::vector<SweepFit> fit_along(const SweepResult& result, std::string_view axis) {
  const std::size_t along = result.grid.axis(axis);
  if (along == result.grid.axes.size()) {
    throw std::invalid_argument(fmt::format(
        "--fit {}: no flag of this name has several values; for example, --fit flush-interval goes "
        "with --flush-interval 50ms,100ms,...,1s",
        axis));
  }
  for (const std::string& value : result.grid.axes[along].values) {
    if (!position_of(value)) {
      throw std::invalid_argument(
          fmt::format("--fit {}: {} is neither a number nor a duration", axis, value));
    }
  }
  std::vector<SweepFit> fits;
  for (const SweepSeries& series :
       series_along(result.grid, [along](std::size_t each) { return each == along; })) {
    for (const SweepFigure& figure : workbench::sweep_figures()) {
      std::vector<workbench::PlanePoint> cloud;
      for (const std::size_t point : series.points) {
        const auto x = position_of(result.grid.points[point].values[along]);
        const auto y = mean_of(result, point, figure.name);
        if (x && y) cloud.push_back({*x, *y});
      }
      if (const auto line = workbench::fit_line(cloud)) {
        fits.push_back({series.label, figure.name, *line});
      }
    }
  }
  return fits;
}

std::string sweep_table(const SweepResult& result, bool with_bound, const terminal::Screen& screen) {
  std::vector<std::string> header;
  header.reserve(result.grid.axes.size());
  for (const SweepAxis& axis : result.grid.axes) header.push_back(axis.name);
  const Totals totals = total(result.runs);
  const bool some_unknown = totals.unknown > 0;
  for (const char* name : {"runs", "passed"}) header.emplace_back(name);
  if (some_unknown) header.emplace_back("unknown");
  header.insert(header.end(), {"lost", "with holder", "msgs/op", "+/-"});
  for (const std::string kind : {"stable ", "propagation "}) {
    header.push_back(kind + "median");
    // In a terminal, these columns may continue in another table.
    for (const char* at : {"p95", "p99", "max"}) header.push_back((screen.is_terminal ? kind : "") + at);
  }
  header.emplace_back("worst");
  if (with_bound) header.emplace_back("bound");
  terminal::Table table(header, result.grid.axes.size());
  for (std::size_t point = 0; point < result.grid.points.size(); ++point) {
    if (result.of_point(point).empty()) continue;  // an interrupted sweep did not come to it
    std::vector<std::string> row;
    for (const std::string& value : result.grid.points[point].values) {
      row.push_back(value.empty() ? "-" : value);
    }
    const Totals at_point = total(result.of_point(point));
    row.push_back(std::to_string(at_point.runs));
    row.push_back(std::to_string(at_point.passed));
    if (some_unknown) row.push_back(std::to_string(at_point.unknown));
    row.push_back(std::to_string(at_point.lost));
    row.push_back(died_cell(at_point, "-"));
    const auto messages = aggregate_of(result, point, "msgs_per_op_servers");
    row.push_back(messages ? cell(messages->mean) : "-");
    row.push_back(messages ? cell((messages->ci95_high - messages->ci95_low) / 2) : "-");
    for (const char* kind : {"stable", "propagation"}) {
      for (const auto at : workbench::simulation_point_names) {
        row.push_back(cell(mean_of(result, point, fmt::format("{}_{}_ms", kind, at))));
      }
    }
    const auto reached = aggregate_of(result, point, worst_propagation);
    row.push_back(reached ? cell(reached->worst) : "-");
    if (with_bound) row.push_back(cell(bound_of(result, point)));
    table.add(std::move(row));
  }
  const std::string heading = fmt::format(
      "{} of {} runs ({}, seeds {}..{}): {} passed, {} failed{}: {} values lost, {} lost with "
      "their only holder, {} violations, trace {:016x}\nmsgs/op: messages between nodes per "
      "operation; +/-: half of its 95 % interval. Latencies are in milliseconds.\nMetrics are "
      "means over the seeds; worst: the highest propagation latency of any seed{}\n\n",
      totals.runs, result.runs_due(), workbench::count_of(result.grid.points.size(), "point"),
      result.seeds.first, result.seeds.last, totals.passed, totals.failing_seeds.size(),
      totals.unknown == 0 ? std::string() : fmt::format(", {} inconclusive", totals.unknown),
      totals.lost, died_cell(totals, "?"), totals.violations, totals.trace_hash,
      with_bound ? ";\nbound: the lower bound on msgs/op for that latency" : "");
  int status = some_unknown || totals.runs < result.runs_due() ? exit_unknown : exit_valid;
  if (!totals.failing_seeds.empty()) status = exit_invalid;
  return terminal::with_verdict(heading, tone_of(status), screen) + table.text(screen);
}

std::string fit_table(const std::vector<SweepFit>& fits, std::string_view axis, const terminal::Screen& screen) {
  if (fits.empty()) return "too few points to fit a line\n";
  terminal::Table table({"series", "metric", "slope", "+/-", "intercept", "+/-", "R^2", "largest residual"}, /*keys=*/2);
  for (const SweepFit& fit : fits) {
    table.add(
        {fit.series, std::string(fit.figure), fmt::format("{:.4g}", fit.line.slope),
         fmt::format("{:.2g}", fit.line.slope_error), fmt::format("{:.4g}", fit.line.intercept),
         fmt::format("{:.2g}", fit.line.intercept_error), fmt::format("{:.4f}", fit.line.r_squared),
         fmt::format("{:.3g}", fit.line.largest_residual)});
  }
  return fmt::format(
      "metric = intercept + slope * {} (durations in ms); +/- one standard error\n\n{}", axis,
      table.text(screen));
}

std::string sweep_csv(const SweepResult& result, bool with_bound) {
  std::string csv;
  for (const SweepAxis& axis : result.grid.axes) csv += axis.name + ",";
  csv += "runs,passed,unknown,lost,died,violations";
  for (const SweepFigure& figure : workbench::sweep_figures()) csv += aggregate_columns(figure.name);
  csv += fmt::format("{},trace_hash,build\n", with_bound ? ",lower_bound" : "");
  for (std::size_t point = 0; point < result.grid.points.size(); ++point) {
    if (result.of_point(point).empty()) continue;
    for (const std::string& value : result.grid.points[point].values) csv += value + ",";
    const Totals totals = total(result.of_point(point));
    csv += fmt::format("{},{},{},{},{},{}", totals.runs, totals.passed, totals.unknown, totals.lost,
                       died_cell(totals, ""), totals.violations);
    for (const SweepFigure& figure : workbench::sweep_figures()) {
      csv += aggregate_cells(workbench::aggregate(result.of_point(point), figure));
    }
    if (with_bound) csv += "," + csv_cell(bound_of(result, point));
    csv += fmt::format(",{:016x},{}\n", totals.trace_hash, result.build);
  }
  return csv;
}

std::string sweep_json(const SweepResult& result, bool with_bound,
                       const std::vector<SweepFit>& fits, std::string_view fit_axis) {
  json::object flags;
  for (const auto& [flag, text] : result.grid.flags) {
    flags[flag.substr(flag.find_first_not_of('-'))] = text;
  }
  json::object object{{"build", result.build},
                      {"flags", std::move(flags)},
                      {"seeds", json::array{result.seeds.first, result.seeds.last}}};
  const Totals totals = total(result.runs);
  add_totals(object, totals);
  json::array points;
  for (std::size_t point = 0; point < result.grid.points.size(); ++point) {
    points.push_back(point_json(result, point, with_bound));
  }
  object["points"] = std::move(points);
  if (!fit_axis.empty()) {
    json::array lines;
    for (const SweepFit& fit : fits) lines.push_back(fit_json(fit));
    object["fit"] = json::object{{"along", fit_axis}, {"lines", std::move(lines)}};
  }
  object["trace_hash"] = fmt::format("{:016x}", totals.trace_hash);
  return json::serialize(object) + "\n";
}

}  // namespace bruit::cli
