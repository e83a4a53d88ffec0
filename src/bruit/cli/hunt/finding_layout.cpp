#include "bruit/cli/hunt/finding_layout.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "bruit/cli/output/command_line.h"

namespace bruit::cli {
namespace {

constexpr std::size_t label_width = 9;

std::string_view label_of_finding(const workbench::Verdict::Finding& finding) {
  namespace kinds = workbench::finding_kinds;
  constexpr auto labels = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{kinds::check_failed, "Check"},
       {kinds::check_repeated, "Check"},
       {kinds::load_failed, "Load"},
       {kinds::assertion, "Assert"},
       {kinds::disk_event, "Disk"}});
  for (const auto& [kind, label] : labels) {
    if (finding.kind == kind) return label;
  }
  return finding.node.empty() ? "Details" : "Service";
}

std::string after_headline(std::string_view text) {
  return std::string(text.substr(std::min(text.size(), headline_in(text).size() + 1)));
}

// A quote keeps its own indentation, which leaves more of the line to it.
std::string text_of_row(const FindingLayout::Row& row, bool shows_label,
                        const terminal::Screen& screen) {
  std::string lines;
  for (std::string_view rest = row.text; !rest.empty();) {
    const std::string_view line = headline_in(rest);
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const std::size_t indent = lines.empty() ? label_width : 0;
    if (row.is_verbatim) {
      lines += fmt::format("{:{}}{}\n", "", indent, line);
    } else if (line.starts_with(' ')) {
      lines += terminal::fitted(line, screen, indent) + "\n";
    } else {
      lines += terminal::wrapped(line, screen.columns, label_width);
    }
  }
  if (lines.empty() || !shows_label) return lines;
  return terminal::painted(row.label, terminal::Tone::strong, screen) +
         lines.substr(row.label.size());
}

}  // namespace

std::string_view headline_in(std::string_view why) { return why.substr(0, why.find('\n')); }

std::vector<FindingLayout::Row> evidence_of(const workbench::TestOutcome& outcome,
                                            const workbench::HuntCase& test,
                                            std::string_view announced) {
  if (!test.is_of_application()) return {{"Details", after_headline(outcome.why)}};
  const workbench::Verdict& verdict = outcome.record.verdict;
  std::vector<FindingLayout::Row> rows;
  const std::string_view headline = headline_in(outcome.why);
  if (!verdict.story.faults.empty() && headline != announced) {
    rows.push_back({"Failure", std::string(headline)});
  }
  for (const std::string& fault : verdict.story.faults) rows.push_back({"Fault", fault});
  rows.push_back({"Log", outcome.log});
  bool is_first = true;
  for (const workbench::Verdict::Finding& finding : verdict.findings) {
    const bool is_failure = finding.severity == workbench::Severity::violation &&
                            outcome.failures.contains(key_of(finding));
    if (!is_failure && finding.kind != workbench::finding_kinds::disk_event) continue;
    for (const std::string& text : finding.text) {
      const bool has_headline = is_failure && std::exchange(is_first, false);
      rows.push_back({label_of_finding(finding), has_headline ? after_headline(text) : text});
    }
  }
  return rows;
}

std::vector<FindingLayout::Row> files_of(const KeptRun& kept) {
  return {{"Explain", shell_line({"bruit", "explain", short_path(kept.run)}), true},
          {"Report", short_path(kept.report), true}};
}

std::string lay_out(const FindingLayout& finding, const terminal::Screen& screen) {
  std::string text = "\n" + terminal::fitted(finding.course, screen);
  std::string_view last_label;
  for (const FindingLayout::Row& row : finding.rows) {
    if (row.text.empty()) continue;
    text += text_of_row(row, std::exchange(last_label, row.label) != row.label, screen);
  }
  return text + terminal::fitted(finding.remarks, screen) + "\n" +
         terminal::with_verdict(finding.headline + "\n" + finding.doubt, finding.tone, screen) +
         text_of_row(finding.next, /*shows_label=*/true, screen) +
         text_of_row({"Inspect", finding.inspect_command, true}, /*shows_label=*/true, screen);
}

}  // namespace bruit::cli
