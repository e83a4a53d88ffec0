#include "bruit/cli/output/search/summary_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <string_view>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::cli {
namespace {

using workbench::count_of;
using workbench::Remarks;
using RemarkKinds = std::map<std::string, Remarks::Kind>;

bool has_kind(const RemarkKinds& kinds, std::string_view kind) {
  return kinds.contains(std::string(kind));
}

bool tells_of_assertion(const Remarks::Example& example) {
  return ascii_lower(example.text).contains("assert");
}

// Failed assertions come first, because a rare wrong result matters more than many refused
// connections. Otherwise the most frequent do.
template <typename Describe>
std::string describe_examples(const Remarks::Kind& kind, std::size_t shown_max,
                              const Describe& describe) {
  std::vector<Remarks::Example> examples(std::from_range, std::views::values(kind.examples));
  workbench::sort_by(
      examples, [](const auto& each) { return std::pair(tells_of_assertion(each), each.runs); },
      std::greater());
  std::string text;
  for (std::size_t i = 0; i < std::min(examples.size(), shown_max); ++i) {
    const std::string& example = examples[i].text;
    text += fmt::format("  {}: {}\n", describe(examples[i].runs),
                        workbench::fit_to_show(example.substr(0, example.find('\n'))));
  }
  if (examples.size() <= shown_max) return text;
  return text + fmt::format("  --json lists {}.\n",
                            count_of(examples.size() - shown_max, "further example"));
}

std::string describe_remark_kinds(std::string_view heading, const RemarkKinds& kinds) {
  constexpr std::size_t shown_max = 10;
  if (kinds.empty()) return {};
  std::string text = fmt::format("{}:\n", heading);
  for (const auto& entry : kinds) {
    text += describe_examples(entry.second, shown_max, [](std::uint64_t runs) {
      return fmt::format("in {}{}", count_of(runs, "run"), runs > 1 ? ", for example" : "");
    });
  }
  return text;
}

std::string_view describe_checks_after_failed_loads(const Remarks& remarks) {
  namespace kinds = workbench::finding_kinds;
  // That warning may stand for a failed check.
  if (has_kind(remarks.warnings, kinds::stale_address)) return "";
  return has_kind(remarks.notes, kinds::check_repeated)
             ? " The check passed after each, though not always at its first attempt."
             : " The check passed after each.";
}

std::string describe_failed_loads(const Remarks::Kind& loads, std::string_view checks) {
  constexpr std::size_t shown_max = 5;
  const bool has_assertion = std::ranges::any_of(
      loads.examples, [](const auto& entry) { return tells_of_assertion(entry.second); });
  return fmt::format("The load failed in {}, as it may under faults.{}\n",
                     count_of(loads.runs, "test"), checks) +
         describe_examples(loads, shown_max,
                           [](std::uint64_t runs) { return count_of(runs, "time"); }) +
         (has_assertion
              ? "If such an assertion must hold under faults too, let the check verify it "
                "for the data that the load has left.\n"
              : "");
}

// With --strict, the tests of an application would also fail whenever their load does.
std::string heading_of_warnings(const RemarkKinds& warnings, bool is_strict) {
  namespace kinds = workbench::finding_kinds;
  std::vector<std::string_view> named{
      kinds::service_exit, kinds::clean_exit,         kinds::dead_service,   kinds::idle_connection,
      kinds::storm,        kinds::unanswered_request, kinds::volatile_state, kinds::stale_address};
  std::erase_if(named, [&](std::string_view kind) { return !has_kind(warnings, kind); });
  if (!named.empty()) {
    return fmt::format("The tests had warnings. Add --fail-on {} to treat such tests as failures",
                       fmt::join(named, ","));
  }
  return is_strict || has_kind(warnings, kinds::blind_check)
             ? "The tests had warnings"
             : "The tests had warnings. Add --strict to treat them as failures";
}

}  // namespace

std::string describe_ignored(const workbench::SearchSummary& summary) {
  std::vector<std::string> parts;
  parts.reserve(summary.ignored.size());
  for (const auto& [kind, count] : summary.ignored) {
    parts.push_back(fmt::format("{} in {}", kind, workbench::count_of(count, "test")));
  }
  if (parts.empty()) return {};
  std::string text = fmt::format("Ignored: {}.\n", workbench::enumerate(parts, parts.size()));
  std::vector<workbench::SearchSummary::Ignored> failures(
      std::from_range, std::views::values(summary.ignored_failures));
  workbench::sort_by(failures, &workbench::SearchSummary::Ignored::runs, std::greater());
  for (const auto& [kind, gist, runs, faults] : failures) {
    const std::vector<std::string> names(faults.begin(), faults.end());
    text += fmt::format("  {} in {}, with {}: {}\n", kind, count_of(runs, "test"),
                        workbench::enumerate(names, names.size(), "or"), gist);
  }
  return text;
}

std::string describe_tests_by_fault(const workbench::SearchSummary& summary) {
  std::string text = fmt::format("Tried: {} without faults", summary.without_faults);
  std::uint64_t sum = 0;
  for (const workbench::FaultKind fault : workbench::hunted_kinds()) {
    const std::uint64_t tests = summary.with_fault[static_cast<std::size_t>(fault)];
    if (tests > 0) text += fmt::format(", {} with {}", tests, hunted_name(fault));
    sum += tests;
  }
  if (summary.with_only_idle_faults > 0) {
    text += fmt::format(", {} whose faults met nothing", summary.with_only_idle_faults);
  }
  // The part of a shard of release 0.8 has only the counts by kind.
  const bool has_all_counts = summary.with_faults > 0 || sum == 0;
  const std::uint64_t with_faults =
      has_all_counts ? summary.with_faults
                     : summary.runs - std::min(summary.runs, summary.without_faults);
  const std::uint64_t counted =
      summary.without_faults + with_faults + summary.with_only_idle_faults;
  if (counted < summary.runs) {
    text += fmt::format(", {} rerun or unfinished", summary.runs - counted);
  }
  if (sum <= with_faults) return text + ".\n";
  return text + fmt::format(". A test counts for each kind of its faults, so the kinds cover {}.\n",
                            count_of(with_faults, "test"));
}

std::vector<std::string> never_held_in(const Remarks& remarks) {
  std::vector<std::string> names;
  for (const auto& [name, has_never_held] : remarks.never_held) {
    if (has_never_held) names.push_back(name);
  }
  return names;
}

std::string describe_remarks(const Remarks& remarks, bool is_strict) {
  namespace kinds = workbench::finding_kinds;
  constexpr std::size_t never_held_max = 20;
  RemarkKinds notes = remarks.notes;
  std::string text;
  if (const auto loads = notes.extract(std::string(kinds::load_failed))) {
    text = describe_failed_loads(loads.mapped(), describe_checks_after_failed_loads(remarks));
  }
  if (const std::vector<std::string> never = never_held_in(remarks); !never.empty()) {
    text += "Never held: " + workbench::enumerate(never, never_held_max) + "\n";
  }
  text += describe_remark_kinds("The tests had notes", notes);
  return text +
         describe_remark_kinds(heading_of_warnings(remarks.warnings, is_strict), remarks.warnings);
}

}  // namespace bruit::cli
