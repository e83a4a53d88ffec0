#include "bruit/cli/output/run_report.h"

#include <fmt/format.h>

#include <string_view>

#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/report/report.h"

namespace bruit::cli {
namespace {

using workbench::EarlyEnd;
using workbench::say;
using workbench::Severity;
using workbench::Validity;
using workbench::Verdict;

// What stands above the reasons and the warnings, since what stands below good news is not read.
std::string first_line(const workbench::TestRun& run) {
  const Verdict& verdict = run.verdict;
  if (run.early_end) {
    return run.early_end->kind == EarlyEnd::Kind::interrupt
               ? fmt::format("bruit: interrupted ({}); the results so far are in {}",
                             run.early_end->reason, run.folder.string())
               : "bruit: " + verdict.early_end()->text.front();
  }
  const std::size_t warnings = verdict.texts(Severity::warning).size();
  switch (verdict.validity()) {
    case Validity::valid:
      if (!verdict.missed.empty()) return "The test is valid, but not within the limits:";
      if (warnings == 0) return "Everything looks good! The test is valid.";
      return fmt::format("The test is valid, with {}:", workbench::count_of(warnings, "warning"));
    case Validity::invalid:
      return "The test is INVALID:";
    case Validity::unknown:
      break;
  }
  return "The test is inconclusive:";
}

void print_from_first_line(std::string_view start, const workbench::TestRun& run,
                           bool suggests_explain) {
  print_verdict_text(stderr, run.verdict.missed.empty() ? exit_code_of(run) : exit_invalid,
                     fmt::format("{}{}\n", start, first_line(run)));
  Verdict below = run.verdict;
  if (run.early_end) {
    std::erase_if(below.findings, [](const Verdict::Finding& each) { return each.ended_test; });
    if (below.validity() == Validity::invalid) say("The test was INVALID before that:\n");
  }
  print_fitted(stderr, below.details());
  if (suggests_explain && run.store_error.empty()) {
    terminal::warn("For details, run `bruit explain {}`.\n", run.folder.string());
  }
  if (!run.store_error.empty()) {
    say("bruit: {}; some files of this run are missing\n", run.store_error);
  }
}

}  // namespace

void print_verdict(const workbench::TestRun& run) {
  const workbench::Edn* const found = run.results.at("seed");
  std::string seed = found == nullptr ? "-" : to_string(*found);
  // EDN's mark of large numbers, which --seed does not take.
  if (seed.ends_with('N')) seed.pop_back();
  if (run.timing.skipping) print_fitted(stderr, run.timing.skipping->describe() + "\n");
  if (run.timing.virtual_time) print_fitted(stderr, run.timing.virtual_time->describe() + "\n");
  say("seed {}; files in {}\n", seed, run.folder.string());
  if (run.report) say("report: {}\n", workbench::report::file_url(*run.report));
  say("\n");
  print_from_first_line({}, run, run.verdict.validity() == Validity::invalid && !run.early_end);
}

void print_findings(std::string_view name, const workbench::TestRun& run) {
  const Verdict& verdict = run.verdict;
  const bool has_passed = exit_code_of(run) == exit_valid && verdict.missed.empty();
  if (has_passed && verdict.findings.empty()) return;
  const bool was_interrupted = run.early_end && run.early_end->kind == EarlyEnd::Kind::interrupt;
  say("\n");
  print_from_first_line(fmt::format("{}: ", name), run, !has_passed && !was_interrupted);
}

int exit_code_of(const workbench::TestRun& run) {
  if (!run.store_error.empty()) return exit_crash;
  if (run.early_end && run.early_end->kind == EarlyEnd::Kind::failure) return exit_crash;
  return exit_code_of(run.headline.validity);
}

}  // namespace bruit::cli
