#include "bruit/cli/single_run.h"

#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <optional>

#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/checkers/history/compressed_output.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/status_line.h"
#include "bruit/report/report.h"
#include "bruit/simulator/shrink.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/trace/trace_writer.h"

namespace bruit::cli {
namespace {

constexpr auto shrink_progress_interval = std::chrono::milliseconds(100);

std::string describe(const workbench::ShrinkProgress& size) {
  return fmt::format("{}, {}, {}", workbench::count_of(size.faults, "fault"),
                     workbench::count_of(size.operations, "operation"),
                     workbench::count_of(size.nodes, "node"));
}

// Leaves `name`.jsonl.gz and `name`.html in the folder.
void report_run(const workbench::SimulationOptions& options, std::uint64_t seed,
                const std::string& folder, const std::string& name) {
  const std::filesystem::path trace = std::filesystem::path(folder) / (name + ".jsonl.gz");
  static_cast<void>(simulate_with_trace(options, seed, {"--report", trace.string()}));
  workbench::say("report: {}\n",
                 workbench::report::file_url(workbench::report::write_report(trace)));
}

}  // namespace

workbench::SimulationResult simulate_with_trace(workbench::SimulationOptions options,
                                                std::uint64_t seed, const OutputFile& to) {
  const std::string& path = to.path;
  options.test.seed = seed;
  std::ofstream file;
  errno = 0;
  if (path != "-") file.open(path, std::ios::binary);
  std::ostream& out = path == "-" ? std::cout : file;
  std::optional<workbench::GzipOutput> packed;
  if (path.ends_with(".gz")) packed.emplace(out);
  workbench::TraceWriter trace(packed ? packed->stream() : out, options.test);
  workbench::SimulationResult result;
  if (out) {
    result = workbench::simulate(options, &trace);
    trace.finish(result.passed(), result.invariants.told, result.trace_hash);
    if (packed) packed->finish();
  }
  if (!out.flush()) throw_unwritable(to.flag, path, errno);
  return result;
}

void report_seeds(const workbench::SimulationOptions& options, std::span<const std::uint64_t> seeds,
                  const std::string& folder) {
  for (const std::uint64_t seed : seeds) {
    report_run(options, seed, folder, fmt::format("seed-{}", seed));
  }
}

void shrink_to_file(const workbench::SimulationOptions& options, std::vector<std::string> words,
                    const std::string& path, const std::string& report_folder) {
  std::optional<workbench::Shrunk> shrunk;
  {
    StatusLine line_of_progress(shrink_progress_interval, StatusLine::First::after_an_interval);
    shrunk = workbench::shrink(options, [&](const workbench::ShrinkProgress& now) {
      if (!line_of_progress.due()) return;
      line_of_progress.show(
          fmt::format("shrinking: {} left after {} runs", describe(now), now.runs));
    });
  }
  if (!shrunk) {
    workbench::say(
        "--shrink: nothing was written, because seed {} does not fail when its operations are "
        "replayed from a schedule\n",
        options.test.seed);
    return;
  }
  const auto& test = shrunk->options.test;
  words.insert(words.end(),
               {"--node-count", std::to_string(test.load.nodes.size()), "--concurrency",
                std::to_string(test.load.concurrency), "--time-limit",
                fmt::format("{:g}", std::chrono::duration<double>(test.load.time_limit).count()),
                "--schedule", path});
  const std::string replay = shell_line(words);
  const auto& told = shrunk->result.invariants.told;
  const std::string why = told.empty() ? workbench::describe_failure(shrunk->result)
                                       : workbench::describe(told.front());
  write_text("--shrink", path,
             fmt::format("# {}\n# {}\n{}", why, replay,
                         workbench::to_text(*test.faults.scenario, test.load.nodes)));
  workbench::say("shrunk to {} in {} runs{}\n  {}   # {}\n", describe(shrunk->size),
                 shrunk->size.runs, shrunk->minimal ? "" : " (a smaller one may exist)", replay,
                 why);
  if (!report_folder.empty()) {
    report_run(shrunk->options, test.seed, report_folder, fmt::format("seed-{}-shrunk", test.seed));
  }
}

}  // namespace bruit::cli
