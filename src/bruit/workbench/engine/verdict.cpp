#include "bruit/workbench/engine/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/check/model_remark.h"
#include "bruit/workbench/check/reasons.h"
#include "bruit/workbench/check/table.h"
#include "bruit/workbench/history/cluster.h"
#include "bruit/workbench/history/speakers.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t violations_shown = 3;

std::string_view word_of(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return "valid";
    case Validity::invalid:
      return "INVALID";
    case Validity::unknown:
      break;
  }
  return "unknown";
}

void append(std::vector<std::string>& to, Sentences&& sentences) {
  for (std::string& sentence : sentences) to.push_back(std::move(sentence));
}

std::vector<std::string> reasons_of_all(const Evidence& evidence) {
  if (evidence.early_end) {
    const auto& [kind, reason] = *evidence.early_end;
    return {kind == EarlyEnd::Kind::interrupt ? "The test was interrupted by " + reason + "."
                                              : reason};
  }
  const Speakers speakers(evidence.options);
  const CheckerResults& checked = evidence.checked;
  std::vector<std::string> reasons;
  append(reasons, reasons_of(checked.stats, evidence.history, speakers));
  for (const auto& [f, counts] : checked.stats.by_f) {
    if (counts.ok > 0 || checked.stats.validity() == Validity::valid ||
        !explain_failures(evidence.outages, f, evidence.history, cluster_of(evidence.options))) {
      continue;
    }
    reasons.push_back(
        fmt::format("An injected fault had killed or paused every node that was sent `{}`{}, so "
                    "these failures do not indicate a bug.",
                    f, evidence.outages.of_disks.empty() ? "" : ", or corrupted its disk"));
  }
  append(reasons,
         reasons_of(evidence.options.workload, checked.workload, evidence.history, speakers));
  const auto& values = checked.workload.set_full;
  if (values && !values->died.empty() && !evidence.options.journal_sync) {
    reasons.emplace_back(
        "Without a journal a value is lost if the only node that holds it crashes; with --strategy "
        "rounds, "
        "--journal prevents that.");
  }
  append(reasons, reasons_of(checked.availability, evidence.options.availability));
  // Mostly they say of what the checkers found that it should not be.
  if (reasons.empty()) {
    const auto shown = std::min(violations_shown, evidence.violations.size());
    for (const std::string& violation : evidence.violations.first(shown)) {
      reasons.push_back("Violation: " + violation);
    }
  }
  const bool breached = std::any_of(evidence.findings.begin(), evidence.findings.end(),
                                    [](const Finding& each) { return is_breach(each.conduct); });
  if (evidence.options.strict && breached) {
    reasons.emplace_back("With --strict a warning makes a test invalid.");
  }
  // What is wrong for sure comes first.
  std::stable_partition(reasons.begin(), reasons.end(),
                        [](const std::string& reason) { return !may_be_chance(reason); });
  for (std::string& reason : reasons) reason = fit_to_show(reason);
  return reasons;
}

}  // namespace

std::string Verdict::line() const {
  std::string line(word_of(validity));
  if (!missed.empty()) line += ", but not within the limits";
  if (!warnings.empty()) line += ", " + count_of(warnings.size(), "warning");
  return line;
}

std::string Verdict::details() const {
  std::string text;
  const auto add = [&](std::string_view before, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) text += fmt::format("{}{}\n", before, line);
  };
  add("  ", reasons);
  add("  ", missed);
  add("warning: ", warnings);
  add("note: ", notes);
  return text;
}

Verdict make_verdict(Validity validity, const Evidence& evidence) {
  Verdict verdict{.validity = validity};
  if (validity != Validity::valid) verdict.reasons = reasons_of_all(evidence);
  if (!evidence.early_end && was_nothing_compared(evidence.options.workload, evidence.history)) {
    verdict.notes.emplace_back("No final read succeeded, so no sum was compared.");
  }
  for (const auto& [f, counts] : evidence.checked.stats.by_f) {
    if (counts.ok > 0 || !evidence.options.allows_failures) continue;
    verdict.notes.push_back(fmt::format("No `{}` succeeded.", f));
  }
  for (const KindOfFinding& merged : merge_nodes(evidence.findings)) {
    auto& list = is_breach(merged.conduct) ? verdict.warnings : verdict.notes;
    list.push_back(fit_to_show(describe(merged, evidence.options.nodes)));
  }
  const TestOptions& options = evidence.options;
  if (has_transactions(options.workload)) {
    std::string remark = remark_on_models(options.consistency_models);
    if (!remark.empty()) verdict.notes.push_back(std::move(remark));
  }
  return verdict;
}

Edn to_edn(const Verdict& verdict) {
  const auto list = [](const std::vector<std::string>& lines) {
    return EdnVector{{lines.begin(), lines.end()}};
  };
  EdnMap map;
  map.set("line", verdict.line());
  map.set("why", list(verdict.reasons));
  if (!verdict.missed.empty()) map.set("missed", list(verdict.missed));
  map.set("warnings", list(verdict.warnings));
  map.set("notes", list(verdict.notes));
  return map;
}

std::optional<Verdict> stored_verdict(const Edn& results) {
  const Edn* const stored = results.at("verdict");
  if (stored == nullptr || stored->get_if<EdnMap>() == nullptr) return std::nullopt;
  const auto lines = [&](std::string_view kind) {
    std::vector<std::string> found;
    const Edn* const list = stored->at(kind);
    const auto* items = list == nullptr ? nullptr : list->get_if<EdnVector>();
    if (items == nullptr) return found;
    for (const Edn& item : items->items) {
      if (const auto* text = item.get_if<std::string>()) found.push_back(*text);
    }
    return found;
  };
  return Verdict{.validity = validity_of(results),
                 .reasons = lines("why"),
                 .missed = lines("missed"),
                 .warnings = lines("warnings"),
                 .notes = lines("notes")};
}

}  // namespace bruit::workbench
