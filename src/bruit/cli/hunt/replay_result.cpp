#include "bruit/cli/hunt/replay_result.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/cli/hunt/finding_file.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/search/summary_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/search/findings/folded_files.h"
#include "bruit/search/findings/summary_json.h"

namespace bruit::cli {
namespace {

using workbench::count_of;
using workbench::ReplayStep;

// By ReplayStep.
constexpr std::array<std::string_view, 6> replay_step_keys{"test", "other-seeds", "original",
                                                           "aim",  "search",      "pilot"};

// Of all four steps.
workbench::SearchSummary summary_of(const ReplayResult& result) {
  workbench::SearchSummary summary = result.tests.summary;
  if (result.search) summary.add(result.search->summary);
  summary.runs += result.interrupted_search_runs;
  return summary;
}

std::vector<std::string> changed_files_of(const ReplayResult& result) {
  return workbench::changed_entries(result.finding.files, result.tests.files);
}

// A longer search would have as few verdicts.
bool mostly_lacks_verdicts(const ReplayResult& result) {
  return summary_of(result).runs <= 2 * summary_of(result).undecided;
}

bool has_same_kind(const ReplayResult& result, const workbench::TestOutcome& outcome) {
  return std::ranges::any_of(workbench::violations_of(outcome), [&](const std::string& kind) {
    return result.finding.violations.contains(kind);
  });
}

bool has_same_violation(const ReplayResult& result, const workbench::TestOutcome& outcome) {
  return std::ranges::any_of(outcome.failures,
                             [&](const auto& key) { return result.finding.has_failure(key); });
}

bool has_same_run(const ReplayResult& result) {
  return !result.finding.trace.empty() && result.finding.trace == result.tests.trace;
}

// The --tests with which a replay that has found nothing could decide.
std::uint64_t deciding_tests(const ReplayResult& result, const ReplayResult::Search& search) {
  constexpr std::uint64_t growth = 2;
  constexpr std::uint64_t short_search_tests = 10;
  const std::uint64_t needed = workbench::search_tests_needed(result.finding, result.tests);
  if (search.doubt.empty()) return needed;
  if (search.tests < short_search_tests && !search.needs_several_kinds)
    return std::max(needed, short_search_tests);
  return std::max({needed, growth * search.tests, workbench::usual_replay_search_tests});
}

struct ReplayHeadline {
  std::string_view key;
  std::string words;
};

ReplayHeadline headline_of(const ReplayResult& result) {
  const std::string runs = count_of(summary_of(result).runs, "test");
  if (result.status() == exit_valid) return {"not-found-again", "Not found again in " + runs};
  if (!result.failure || result.status() == exit_unknown) {
    return {"cannot-tell", "Cannot tell after " + runs};
  }
  const workbench::ReplayedTests::Failure& found = result.failure->found;
  if (!has_same_violation(result, found.outcome)) return {"another-way", "Fails in another way"};
  if (found.step == ReplayStep::own_test && has_same_run(result)) {
    return {"same-run", "Still fails, in the same run"};
  }
  return {"another-course", "Still fails, but the run differs"};
}

std::string describe_step(const ReplayResult& result, const ReplayResult::Failure& failure) {
  const workbench::ReplayedTests::Failure& found = failure.found;
  if (found.step == ReplayStep::own_test) return {};
  if (found.step == ReplayStep::pilot) return "This test has no fault.\n";
  std::string where = "a new search fails";
  if (found.step == ReplayStep::other_seeds) {
    where = fmt::format("it fails with seed {}", found.test.seed);
  } else if (found.step == ReplayStep::original) {
    where = fmt::format("the test from which it was shrunk fails with seed {}", found.test.seed);
  } else if (found.step == ReplayStep::aimed) {
    where = found.test.is_of_application() ? "a new fault with the same target fails"
                                           : "a new crash with the same target fails";
  }
  return fmt::format("The finding's own test {}, but {}. That took {}.\n",
                     result.tests.own_test.verdicts > 0 ? "passes" : "has no verdict", where,
                     count_of(summary_of(result).runs, "test"));
}

std::string describe_changed_files(const ReplayResult& result) {
  const std::vector<std::string> changed = changed_files_of(result);
  return changed.empty() ? "" : why_run_differs(result.finding, result.program, changed) + "\n";
}

std::string describe_difference(const ReplayResult& result) {
  if (result.finding.trace.empty() || result.tests.trace.empty()) return {};
  if (has_same_run(result)) {
    return result.has_images && changed_files_of(result).empty()
               ? "The images are those of the finding. If you have fixed the bug, build them "
                 "again.\n"
               : describe_changed_files(result);
  }
  if (result.finding.has_private_files != result.tests.are_files_private) {
    return fmt::format(
        "The run differs from that of the finding, which had {} files. Here they are "
        "{}.\n",
        result.finding.has_private_files ? "private" : "shared",
        result.tests.are_files_private ? "private" : "shared");
  }
  return fmt::format("The run differs from that of the finding. {}\n",
                     result.has_other_date ? "It starts at another date."
                                           : why_run_differs(result.finding, result.program,
                                                             changed_files_of(result)));
}

std::string compare_with_finding(const ReplayResult& result, const ReplayResult::Failure& failure) {
  std::string text;
  if (!has_same_kind(result, failure.found.outcome)) {
    text = fmt::format("The finding has the violation {}, and this test has {}.\n",
                       fmt::join(result.finding.violations, ", "),
                       fmt::join(workbench::violations_of(failure.found.outcome), ", "));
  } else if (!has_same_violation(result, failure.found.outcome)) {
    text = "The finding has another failing command, test or line, or another message.\n";
  }
  return text + describe_difference(result) + describe_step(result, failure);
}

std::string describe_replayed_failure(const ReplayResult& result,
                                      const ReplayResult::Failure& failure, bool is_alone) {
  std::string text = failure.found.outcome.why + "\n";
  if (!failure.found.late_check.empty()) text += failure.found.late_check + "\n";
  if (!failure.doubt.empty()) text += failure.doubt + "\n";
  text += compare_with_finding(result, failure);
  text += fmt::format("This command runs the test that failed:\n\n  {}\n\n", failure.kept.command);
  if (failure.found.step == ReplayStep::search && result.search) {
    text += fmt::format("This command shrinks it:\n\n  {}\n\n", result.search->command);
  }
  return text + (is_alone ? failure.course : "") + describe_files(failure.kept);
}

std::string describe_replayed_tests(const ReplayResult& result) {
  const workbench::ReplayedTests& tests = result.tests;
  std::vector<std::string> parts;
  const auto add = [&](std::uint64_t runs, std::string_view noun, std::string_view rest,
                       std::string_view many = {}) {
    if (runs > 0) parts.push_back(count_of(runs, noun, many) + std::string(rest));
  };
  add(tests.own_test.runs, "run", " of the finding's test");
  add(tests.other_seeds.runs, "other seed", " of it");
  add(tests.pilots.runs, "baseline run", "");
  if (result.finding.original.aims.empty()) {
    add(tests.original.runs, "seed", " of the test from which it was shrunk");
  } else if (result.finding.test.is_of_application()) {
    add(tests.original.runs, "targeted fault", "");
  } else {
    add(tests.original.runs, "targeted crash", "", "targeted crashes");
  }
  if (result.search) add(result.search->summary.runs, "test", " of a search");
  add(result.interrupted_search_runs, "test", " of an unfinished search");
  if (parts.empty()) return {};
  std::string text = fmt::format("Tried: {}.\n", workbench::enumerate(parts));
  const std::uint64_t undecided = summary_of(result).undecided;
  if (undecided == 0) return text;
  const auto& first = result.first_undecided || !result.search ? result.first_undecided
                                                               : result.search->first_undecided;
  const std::string why = first ? first->why.substr(0, first->why.find('\n')) : "";
  text += fmt::format("The result takes into account that {} had no verdict{}{}\n",
                      count_of(undecided, "test"), why.empty() ? "." : ". For example: ", why);
  return first ? text + describe_undecided_test(first->command) : text;
}

std::string describe_replay_doubt(const ReplayResult& result) {
  if (!result.tests.doubt_of_check.empty()) return result.tests.doubt_of_check + "\n";
  if (!result.search) return "The replay was interrupted.\n";
  if (mostly_lacks_verdicts(result)) {
    return "At least half of the tests had no verdict. Remove the cause of that, and replay "
           "again.\n";
  }
  const ReplayResult::Search& search = *result.search;
  if (search.has_flawed_tests) return fmt::format("The search is inconclusive: {}\n", search.doubt);
  std::string why = "Too few seeds of the original test had a verdict";
  if (!search.doubt.empty()) {
    why = "The search is inconclusive: " + search.doubt.substr(0, search.doubt.find('\n'));
  } else if (result.finding.original_fails == 0 && result.finding.original.aims.empty()) {
    why = fmt::format("The bug was found after {}, and no other seed of that test is known to fail",
                      count_of(result.finding.found_after, "test"));
  }
  return fmt::format("{}{} With --tests {}, a replay {} decide.\n", why,
                     why.ends_with('.') ? "" : ".", deciding_tests(result, search),
                     search.doubt.empty() ? "can" : "may");
}

}  // namespace

int ReplayResult::status() const {
  if (failure) return failure->doubt.empty() ? exit_invalid : exit_unknown;
  const bool is_evidence = search && search->doubt.empty() && tests.doubt_of_check.empty() &&
                           search->summary.runs >= workbench::search_tests_needed(finding, tests);
  return is_evidence ? exit_valid : exit_unknown;
}

std::string ReplayResult::text(bool is_alone) const {
  const std::string headline = headline_of(*this).words;
  if (failure) return headline + ": " + describe_replayed_failure(*this, *failure, is_alone);
  if (!fragile.empty())
    return fmt::format("{}. {}\n{}", headline, fragile, describe_changed_files(*this));
  std::string text = headline + ".\n" + describe_replayed_tests(*this) +
                     describe_ignored(summary_of(*this)) +
                     describe_remarks(summary_of(*this).remarks);
  // An unchanged program that passes is worth a word, since the user may have tested another file.
  if (program == finding.program && !finding.test.is_of_application())
    text += describe_difference(*this);
  text += describe_changed_files(*this);
  return status() == exit_valid ? text : text + describe_replay_doubt(*this);
}

FindingLayout ReplayResult::layout(const std::string& start, bool is_alone) const {
  const auto& [found, kept, course, doubt] = failure.value();
  FindingLayout layout{.course = is_alone ? course : "",
                       .rows = evidence_of(found.outcome, found.test),
                       .headline = fmt::format("{}{}: {}", start, headline_of(*this).words,
                                               headline_in(found.outcome.why)),
                       .tone = tone_of(status()),
                       .doubt = doubt.empty() ? "" : doubt + "\n",
                       .next = {"Rerun", kept.command, true},
                       .inspect_command = kept.inspect_command};
  layout.rows.insert(layout.rows.end(), {{"Check", found.late_check},
                                         {"Finding", compare_with_finding(*this, *failure)}});
  std::ranges::move(files_of(kept), std::back_inserter(layout.rows));
  if (found.step == ReplayStep::search && search) {
    layout.rows.push_back(std::exchange(layout.next, {"Shrink", search->command, true}));
  }
  return layout;
}

boost::json::object ReplayResult::json() const {
  boost::json::object whole{
      {"file", file},
      {"status", status()},
      {"result", headline_of(*this).key},
      {"runs", summary_of(*this).runs},
      {"seconds", seconds},
      {"program_changed", program != finding.program || !changed_files_of(*this).empty()}};
  add_remarks(summary_of(*this).remarks, whole);
  if (failure) {
    const std::set<std::string> kinds = workbench::violations_of(failure->found.outcome);
    whole["step"] = replay_step_keys.at(static_cast<std::size_t>(failure->found.step));
    whole["violations"] = boost::json::array(kinds.begin(), kinds.end());
    whole["why"] = failure->found.outcome.why;
    if (!failure->found.late_check.empty()) whole["late_check"] = failure->found.late_check;
    whole["command"] = failure->kept.command;
    whole["run"] = failure->kept.run.string();
  } else if (!fragile.empty()) {
    whole["why"] = fragile;
  } else if (search && status() == exit_unknown && !mostly_lacks_verdicts(*this) &&
             !search->has_flawed_tests) {
    whole["tests_needed"] = deciding_tests(*this, *search);
  }
  return whole;
}

JunitCase ReplayResult::junit_case() const {
  JunitCase test{.name = file,
                 .seconds = seconds,
                 .outcome = JunitCase::Outcome::passed,
                 .why = {},
                 .output = describe_remarks(summary_of(*this).remarks)};
  if (status() == exit_valid) return test;
  test.outcome =
      status() == exit_invalid ? JunitCase::Outcome::failed : JunitCase::Outcome::unknown;
  test.why = text(/*is_alone=*/false);
  return test;
}

}  // namespace bruit::cli
