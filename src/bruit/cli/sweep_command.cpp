// bruit sweep: a grid of simulations, on one machine or many, and what they come to.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "bruit/basics/input_file.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/plain_text.h"
#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/shard_flag.h"
#include "bruit/cli/flags/simulation_flags.h"
#include "bruit/cli/flags/sweep_grid.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/batch_progress.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/gnuplot.h"
#include "bruit/cli/output/outcome_code.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/sweep_plot.h"
#include "bruit/cli/output/sweep_report.h"
#include "bruit/simulator/sweep/sweep.h"
#include "bruit/simulator/sweep/sweep_part.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

using workbench::SweepPart;

// The flags that say what becomes of the runs, the same for a whole sweep and for merged parts.
class ReportFlags {
 public:
  explicit ReportFlags(CLI::App& app) {
    const std::string group = "What to make of the runs";
    app.add_option("--csv", csv_, "Write one CSV row per grid point (- for stdout)")
        ->type_name("FILE")
        ->group(group);
    app.add_option("--json", json_, "Write all metrics as JSON (- for stdout)")
        ->type_name("FILE")
        ->group(group);
    auto* plot = app.add_option("--plot", plot_.file,
                                "Plot the results to this .svg or .png file; needs gnuplot")
                     ->type_name("FILE")
                     ->group(group);
    app.add_option("--x", plot_.x, "Plot this CSV column or flag on the x axis")
        ->type_name("NAME")
        ->capture_default_str()
        ->needs(plot)
        ->group(group);
    app.add_option("--y", plot_.y, "Plot this CSV column or flag on the y axis")
        ->type_name("NAME")
        ->capture_default_str()
        ->needs(plot)
        ->group(group);
    app.add_flag("--lower-bound", plot_.with_bound,
                 "Show the lower bound on messages that holds for every protocol")
        ->group(group);
    app.add_option("--fit", fit_, "Fit a line to each metric as a function of this flag")
        ->type_name("NAME")
        ->group(group);
  }

  // What can be told before any run. Throws std::invalid_argument, and what check_outputs() does.
  void check(const SweepGrid& grid) const {
    check_outputs({{"--csv", csv_}, {"--json", json_}, {"--plot", plot_.file}});
    if (!plot_.file.empty()) check_plot(plot_, grid);
    if (!fit_.empty()) static_cast<void>(fit_along({.grid = grid, .seeds = {}, .runs = {}}, fit_));
  }

  bool any() const {
    return !csv_.empty() || !json_.empty() || !fit_.empty() || !plot_.file.empty() ||
           plot_.with_bound;
  }

  void report(const SweepResult& result) const {
    const bool bound = plot_.with_bound;
    const std::vector<SweepFit> fits =
        fit_.empty() ? std::vector<SweepFit>() : fit_along(result, fit_);
    if (csv_ != "-" && json_ != "-") {
      const terminal::Screen screen = terminal::screen_of(stdout);
      fmt::print("{}", sweep_table(result, bound, screen));
      if (!fit_.empty()) fmt::print("\n{}", fit_table(fits, fit_, screen));
    }
    if (!csv_.empty()) write_text("--csv", csv_, sweep_csv(result, bound));
    if (!json_.empty()) write_text("--json", json_, sweep_json(result, bound, fits, fit_));
    if (!plot_.file.empty() && !result.runs.empty()) run_gnuplot(plot_script(plot_, result));
  }

 private:
  std::string csv_;
  std::string json_;
  std::string fit_;
  SweepPlot plot_;
};

int exit_code_of_all(const std::vector<workbench::NumberedRun>& runs) {
  int code = exit_valid;
  for (const auto& [number, run] : runs) code = worse(code, run.outcome);
  return code;
}

// Half a point would have other figures than the whole one.
void leave_whole_points(std::vector<workbench::NumberedRun>& runs, std::uint64_t seeds) {
  std::vector<std::uint64_t> done(runs.empty() ? 0 : runs.back().number / seeds + 1);
  for (const auto& run : runs) ++done[run.number / seeds];
  std::erase_if(runs, [&](const auto& run) { return done[run.number / seeds] < seeds; });
}

// A part that was copied through Windows has other line ends than its checksum covers.
std::string read_part(const std::string& name) {
  std::string bytes = workbench::read_text(name, workbench::sweep_part_limit);
  if (bytes.starts_with("{\"") && bytes.ends_with("}\n")) return bytes;
  try {
    return workbench::to_plain_text(bytes);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("{}: {}", name, error.what()));
  }
}

struct MergeCommand {
  explicit MergeCommand(CLI::App& command) : report(command) {
    command.add_option("parts", files, "Merge these files, one from each shard")
        ->required()
        ->type_name("FILE");
  }

  ReportFlags report;
  std::vector<std::string> files;

  int run() const {
    std::vector<SweepPart> parts;
    parts.reserve(files.size());
    for (const std::string& name : files) {
      parts.push_back(workbench::parse_part(read_part(name), name));
    }
    std::vector<workbench::NumberedRun> runs = workbench::merge_parts(parts, files);
    SweepGrid grid =
        make_grid(parts.front().flags,
                  parts.front().of_release_0_1 ? GridRules::release_0_1 : GridRules::current,
                  [](const IdleFlag&) {});
    if (grid.points.size() != parts.front().points) {
      throw std::invalid_argument(
          fmt::format("{}: its flags span {} points, but the file records {}", files.front(),
                      grid.points.size(), parts.front().points));
    }
    report.check(grid);
    const std::string& build = parts.front().build;
    if (build != build_name()) terminal::warn("note: these runs were made by bruit {}\n", build);
    report.report({std::move(grid), parts.front().seeds, runs, build});
    return exit_code_of_all(runs);
  }
};

struct SweepCommand {
  explicit SweepCommand(CLI::App& command) : flags(command), report(command) {
    const std::string group = "How it is run";
    command.add_option("--seeds", seeds, "Run this range of seeds at each grid point")
        ->type_name("A..B")
        ->capture_default_str()
        ->group(group);
    command.add_option("--jobs", jobs, "Run N simulations in parallel")
        ->check(whole_number(1, 4096))
        ->default_str("all cores of this process; 1 under GNU parallel")
        ->group(group);
    command
        .add_option(
            "--shard", shard,
            "Run only shard i of N, counted from 0, and write its results for `bruit sweep merge`. "
            "Under GNU parallel, give \"/N\". Under mpirun and Slurm, the shard is detected")
        ->type_name("i/N")
        ->group(group);
    command
        .add_option("--parts", parts_folder,
                    "Write the shard's file to this directory. Default: the current directory")
        ->type_name("DIR")
        ->group(group);
  }

  SweepFlags flags;
  ReportFlags report;
  std::string seeds = "0..19";
  std::optional<unsigned> jobs;
  std::string shard;
  std::string parts_folder;

  unsigned jobs_or_default() const {
    if (jobs) return *jobs;
    // GNU parallel starts a job for each core by itself. mpirun and srun bind a process to its own
    // cores, which are what this counts.
    if (std::getenv("PARALLEL_SEQ") != nullptr) return 1;
    return std::max(1U, std::thread::hardware_concurrency());
  }

  std::string folder_of_parts() const { return parts_folder.empty() ? "." : parts_folder; }

  void write_part(const SweepPart& part) const {
    const std::string name =
        (std::filesystem::path(folder_of_parts()) /
         fmt::format("sweep-{}-of-{}.json", part.shard.index, part.shard.count))
            .lexically_normal()
            .string();
    write_text("--parts", name, workbench::to_text(part));
    workbench::say("{}: {}\n", name, workbench::count_of(part.runs.size(), "run"));
  }

  int run() const {
    const ChosenShard chosen =
        choose_shard(shard, [](const char* name) { return std::getenv(name); });
    const bool whole = chosen.shard.count == 1;
    if (!whole && report.any()) {
      throw std::invalid_argument(
          fmt::format("this is shard {} of {} ({}): --csv, --json, --plot, --fit and --lower-bound "
                      "need all shards; pass them to `bruit sweep merge`",
                      chosen.shard.index, chosen.shard.count, chosen.source));
    }
    SweepGrid grid = make_grid(flags.given());
    report.check(grid);
    const workbench::SeedRange range = parse_seeds(seeds);
    if (range.count() > workbench::most_sweep_runs / grid.points.size()) {
      throw std::invalid_argument(
          fmt::format("{} points with {} seeds each exceed the limit of {} runs",
                      grid.points.size(), range.count(), workbench::most_sweep_runs));
    }
    workbench::SweepPlan plan{.points = {}, .seeds = range};
    for (const SweepPoint& point : grid.points) plan.points.push_back(point.options);

    const bool writes_part = !whole || !parts_folder.empty();
    if (writes_part) make_output_folder("--parts", folder_of_parts());
    const std::uint64_t due = workbench::run_count(plan.run_count(), chosen.shard);
    const auto started = std::chrono::steady_clock::now();
    std::vector<workbench::NumberedRun> runs;
    const std::atomic<bool>& interrupted = heed_interrupts();
    workbench::say("{}, {}: {}{}\n", workbench::count_of(grid.points.size(), "point"),
                   workbench::count_of(range.count(), "seed"), workbench::count_of(due, "run"),
                   whole ? ""
                         : fmt::format(", shard {} of {} ({})", chosen.shard.index,
                                       chosen.shard.count, chosen.source));
    {
      BatchProgress progress(due);
      runs = workbench::run_sweep(plan, chosen.shard, jobs_or_default(), interrupted,
                                  [&](std::uint64_t done) { progress.show(done); });
    }
    const bool complete = runs.size() == due;
    workbench::say(
        "{}{} of {} runs in {:.1f} s\n", complete ? "" : "interrupted: ", runs.size(), due,
        std::chrono::duration<double>(std::chrono::steady_clock::now() - started).count());
    if (writes_part) {
      write_part({.build = std::string(build_name()),
                  .flags = grid.flags,
                  .seeds = range,
                  .points = grid.points.size(),
                  .shard = chosen.shard,
                  .runs = runs});
    }
    if (whole) {
      if (!complete) leave_whole_points(runs, range.count());
      report.report({std::move(grid), range, runs});
    }
    return complete ? exit_code_of_all(runs) : exit_unknown;
  }
};

}  // namespace

void add_sweep_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "sweep",
      "Simulate a grid of parameters with many seeds each, and tabulate or plot the results");
  const auto state = std::make_shared<SweepCommand>(*command);
  command->footer(
      "A LIST has commas between its values: 100ms,200ms,500ms, or 50ms,100ms,...,1s for equal "
      "steps. A flag is not varied for a strategy that does not use it. See "
      "docs/workbench/simulator.md.\n"
      "Ctrl-C finishes the runs in progress and reports the complete grid points.\n"
      "Exit status: 0 all runs passed, 1 a run failed, 2 a run was inconclusive or interrupted, "
      "254 invalid arguments or mismatched parts, 255 a run could not be completed.");
  command->allow_extras(false);
  auto* merge = command->add_subcommand("merge", "Merge the results of the shards of a sweep");
  const auto merging = std::make_shared<MergeCommand>(*merge);
  merge->callback([command, merging, &exit_code] {
    for (const CLI::Option* option : command->get_options()) {
      if (option->count() == 0) continue;
      throw CLI::ValidationError(option->get_name(), "must come after `merge`");
    }
    exit_code = merging->run();
  });
  command->callback([state, merge, &exit_code] {
    if (!merge->parsed()) exit_code = state->run();
  });
}

}  // namespace bruit::cli
