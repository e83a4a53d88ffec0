#include "bruit/workbench/record/verdict.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn_fields.h"

namespace bruit::workbench {
namespace {

constexpr std::int64_t verdict_version = 2;
constexpr std::array<std::string_view, 4> severity_names{"violation", "doubt", "warning", "note"};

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

Edn text_vector(const std::vector<std::string>& lines) {
  return EdnVector{{lines.begin(), lines.end()}};
}

Edn operation_edn(const NamedOperation& operation) {
  EdnMap map;
  map.set("index", operation.index);
  if (!operation.label.empty()) map.set("label", operation.label);
  map.set("process", operation.process);
  map.set("node", operation.node);
  map.set("invoked", operation.invoked.count());
  if (operation.completed) map.set("completed", operation.completed->count());
  map.set("text", operation.text);
  return map;
}

Edn finding_edn(const Verdict::Finding& finding) {
  EdnMap map;
  map.set("kind", Edn::keyword(finding.kind));
  map.set("severity",
          Edn::keyword(std::string(severity_names[static_cast<std::size_t>(finding.severity)])));
  map.set("text", text_vector(finding.text));
  EdnVector operations;
  for (const NamedOperation& each : finding.operations) {
    operations.items.push_back(operation_edn(each));
  }
  if (!operations.items.empty()) map.set("operations", std::move(operations));
  if (!finding.node.empty()) map.set("node", finding.node);
  if (finding.time) map.set("time", finding.time->count());
  if (finding.ended_test) map.set("ended-test?", true);
  if (finding.may_be_slowness) map.set("may-be-slowness?", true);
  if (!finding.message.empty()) map.set("message", finding.message);
  return map;
}

std::optional<Duration> time_in(const Edn* field) {
  return field == nullptr ? std::nullopt : std::optional(Duration(edn_integer(field)));
}

Verdict::Finding read_finding(const Edn& map) {
  // A severity of a later release must not make a run valid.
  const auto name = std::ranges::find(severity_names, edn_text(map.at("severity")));
  Verdict::Finding finding{.kind = edn_text(map.at("kind")),
                           .severity = name == severity_names.end()
                                           ? Severity::doubt
                                           : static_cast<Severity>(name - severity_names.begin()),
                           .text = edn_texts(map.at("text")),
                           .node = edn_text(map.at("node")),
                           .time = time_in(map.at("time")),
                           .ended_test = edn_is_true(map.at("ended-test?")),
                           .may_be_slowness = edn_is_true(map.at("may-be-slowness?")),
                           .message = edn_text(map.at("message"))};
  for (const Edn& each : edn_items(map.at("operations"))) {
    finding.operations.push_back(
        {.index = static_cast<std::uint64_t>(edn_integer(each.at("index"))),
         .label = edn_text(each.at("label")),
         .process = edn_integer(each.at("process")),
         .node = edn_text(each.at("node")),
         .invoked = Duration(edn_integer(each.at("invoked"))),
         .completed = time_in(each.at("completed")),
         .text = edn_text(each.at("text"))});
  }
  return finding;
}

std::vector<Verdict::Finding> findings_of_sentences(const Edn& results, const Edn& stored) {
  const std::string kind(finding_kinds::unclassified);
  std::vector<Verdict::Finding> findings;
  if (const Validity validity = validity_of(results); validity != Validity::valid) {
    findings.push_back(
        {.kind = kind,
         .severity = validity == Validity::invalid ? Severity::violation : Severity::doubt,
         .text = edn_texts(stored.at("why")),
         .ended_test = results.at("early-end") != nullptr});
  }
  for (const std::string& text : edn_texts(stored.at("warnings"))) {
    findings.push_back({.kind = kind, .severity = Severity::warning, .text = {text}});
  }
  for (const std::string& text : edn_texts(stored.at("notes"))) {
    findings.push_back({.kind = kind, .severity = Severity::note, .text = {text}});
  }
  return findings;
}

}  // namespace

Validity Verdict::validity() const {
  const auto has = [this](Severity severity) {
    return std::ranges::count(findings, severity, &Finding::severity) > 0;
  };
  if (has(Severity::violation)) return Validity::invalid;
  return has(Severity::doubt) ? Validity::unknown : Validity::valid;
}

const Verdict::Finding* Verdict::find(std::string_view kind) const {
  const auto found = std::ranges::find(findings, kind, &Finding::kind);
  return found == findings.end() ? nullptr : &*found;
}

const Verdict::Finding* Verdict::early_end() const {
  const auto found = std::ranges::find_if(findings, &Finding::ended_test);
  return found == findings.end() ? nullptr : &*found;
}

std::vector<std::string> Verdict::violation_kinds() const {
  std::vector<std::string> kinds;
  for (const Finding& finding : findings) {
    if (finding.severity == Severity::violation && std::ranges::count(kinds, finding.kind) == 0) {
      kinds.push_back(finding.kind);
    }
  }
  std::erase(kinds, finding_kinds::unclassified);
  return kinds;
}

std::vector<std::string> Verdict::texts(Severity severity) const {
  std::vector<std::string> all;
  for (const Finding& finding : findings) {
    if (finding.severity != severity) continue;
    all.insert(all.end(), finding.text.begin(), finding.text.end());
  }
  return all;
}

std::vector<std::string> Verdict::reasons() const {
  std::vector<std::string> all = texts(Severity::violation);
  for (std::string& text : texts(Severity::doubt)) all.push_back(std::move(text));
  return all;
}

std::string Verdict::line() const {
  std::string line(word_of(validity()));
  if (!missed.empty()) line += ", but not within the limits";
  const std::size_t warnings = texts(Severity::warning).size();
  return warnings == 0 ? line : line + ", " + count_of(warnings, "warning");
}

std::string Verdict::details() const {
  std::string text;
  const auto add = [&](std::string_view before, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) text += fmt::format("{}{}\n", before, line);
  };
  add("  ", reasons());
  add("  ", missed);
  add("warning: ", texts(Severity::warning));
  add("note: ", texts(Severity::note));
  return text;
}

std::string Verdict::kinds_line() const {
  const std::vector<std::string> kinds = violation_kinds();
  if (kinds.empty()) return {};
  return fmt::format("{} of violation: {}\n", kinds.size() == 1 ? "Kind" : "Kinds",
                     fmt::join(kinds, ", "));
}

// An early end has only one text, which is printed by itself.
Verdict with_story(Verdict verdict, const LineKinds* usual) {
  auto [details, log] = std::exchange(verdict.story, {});
  for (std::string& fault : details) fault.insert(0, "The fault: ");
  if (std::string quote = describe_log(log, usual); !quote.empty()) {
    details.push_back(std::move(quote));
  }
  for (Verdict::Finding& finding : verdict.findings) {
    std::vector<std::string>& text = finding.text;
    if (finding.severity != Severity::violation || text.empty()) continue;
    text.insert(text.begin() + 1, details.begin(), details.end());
    details.clear();
    if (finding.ended_test) text = {fmt::to_string(fmt::join(text, "\n  "))};
  }
  return verdict;
}

Edn to_edn(const Verdict& verdict) {
  EdnMap map;
  map.set("version", verdict_version);
  map.set("line", verdict.line());
  map.set("why", text_vector(verdict.reasons()));
  if (!verdict.missed.empty()) map.set("missed", text_vector(verdict.missed));
  map.set("warnings", text_vector(verdict.texts(Severity::warning)));
  map.set("notes", text_vector(verdict.texts(Severity::note)));
  EdnVector findings;
  for (const Verdict::Finding& each : verdict.findings) findings.items.push_back(finding_edn(each));
  map.set("findings", std::move(findings));
  return map;
}

std::optional<Verdict> stored_verdict(const Edn& results) {
  const Edn* const stored = results.at("verdict");
  if (stored == nullptr || stored->get_if<EdnMap>() == nullptr) return std::nullopt;
  Verdict verdict{.missed = edn_texts(stored->at("missed"))};
  if (edn_integer(stored->at("version")) < verdict_version) {
    verdict.findings = findings_of_sentences(results, *stored);
    return verdict;
  }
  for (const Edn& each : edn_items(stored->at("findings"))) {
    verdict.findings.push_back(read_finding(each));
  }
  return verdict;
}

}  // namespace bruit::workbench
