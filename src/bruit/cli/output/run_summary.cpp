#include "bruit/cli/output/run_summary.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <span>
#include <string_view>

#include "bruit/checkers/history/edn_fields.h"
#include "bruit/cli/output/run_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/core/duration.h"

namespace bruit::cli {
namespace {

using workbench::Edn;
using workbench::with_limit;

// A count in the results; 0 if it is not there.
template <typename... Names>
std::int64_t count_at(const Edn& results, Names... names) {
  const Edn* const found = results.at(names...);
  const auto* number = found == nullptr ? nullptr : found->get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

std::string describe_step_run(const Edn* run) {
  if (run == nullptr) return "did not run";
  const auto length = std::chrono::ceil<std::chrono::milliseconds>(
      workbench::Duration(workbench::edn_integer(run->at("nanoseconds"))));
  const bool has_passed = workbench::edn_is_true(run->at("passed?"));
  return fmt::format("{} in {}", has_passed ? "passed" : "failed", core::format_duration(length));
}

std::string describe_checks(std::span<const Edn> checks) {
  const std::string last = describe_step_run(checks.empty() ? nullptr : &checks.back());
  return checks.size() < 2 ? last : fmt::format("{}, at attempt {}", last, checks.size());
}

}  // namespace

std::string summary(const workbench::TestRun& run, const terminal::Screen& screen) {
  const workbench::Headline& headline = run.headline;
  std::string text;
  const auto line = [&](std::string_view name, const std::string& value,
                        terminal::Tone tone = terminal::Tone::plain) {
    constexpr std::size_t column = 32;
    const bool fits = !screen.is_terminal || column + value.size() <= screen.columns;
    text += fits ? fmt::format("{:<{}}{}\n", name, column, terminal::painted(value, tone, screen))
                 : fmt::format("{}\n{}", name,
                               terminal::painted(terminal::wrapped(value, screen.columns, 2), tone, screen));
  };
  line("verdict", run.verdict.line(), tone_of(exit_code_of(run)));
  if (const Edn* const steps = run.results.at("application")) {
    line("load", describe_step_run(steps->at("load")));
    line("check", describe_checks(workbench::edn_items(steps->at("checks"))));
    const std::size_t assertions = workbench::edn_items(steps->at("assertions")).size();
    if (assertions > 0) line("assertions", std::to_string(assertions));
  } else {
    line("operations", fmt::format("{}: {} ok, {} failed, {} unknown", headline.operations,
                                   count_at(run.results, "stats", "ok-count"),
                                   count_at(run.results, "stats", "fail-count"),
                                   count_at(run.results, "stats", "info-count")));
  }
  if (run.results.at("sockets") != nullptr) {
    line("sockets", fmt::format("{} connections, {} packets, {} bytes",
                                count_at(run.results, "sockets", "connections"),
                                count_at(run.results, "sockets", "packets"),
                                count_at(run.results, "sockets", "bytes")));
  } else {
    line("messages/op, between nodes", with_limit(headline.server_messages_per_operation, {}));
    line("messages/op, all", with_limit(headline.all_messages_per_operation, {}));
  }
  if (run.results.at("workload", "stable-count") == nullptr) return text;
  line("stable latency, median", with_limit(headline.median_stable_latency, {}));
  line("stable latency, maximum", with_limit(headline.worst_stable_latency, {}));
  if (run.early_end) {  // what is missing may have been under way
    line("values", fmt::format("{}: {} had reached every node when the test ended early",
                               count_at(run.results, "workload", "attempt-count"),
                               count_at(run.results, "workload", "stable-count")));
    return text;
  }
  line("values", fmt::format("{}: {} stable, {} lost, {} never read",
                             count_at(run.results, "workload", "attempt-count"),
                             count_at(run.results, "workload", "stable-count"),
                             count_at(run.results, "workload", "lost-count"),
                             count_at(run.results, "workload", "never-read-count")));
  return text;
}

}  // namespace bruit::cli
