#include "bruit/workbench/judge/application_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/phrases.h"

namespace bruit::workbench {

ApplicationFindings::ApplicationFindings(const Evidence& given, const Policy& chosen)
    : evidence(given),
      policy(chosen),
      application(*given.options.environment.application),
      hosts(given.options.load.nodes),
      record(given.application->record),
      faults(given.application->story.entries(record, given.application->seen)) {}

Verdict::Finding& ApplicationFindings::add(std::string_view kind, Severity severity,
                                           Sentences text) {
  return findings.emplace_back(
      Verdict::Finding{.kind = std::string(kind), .severity = severity, .text = std::move(text)});
}

bool ApplicationFindings::is_selected_failure(std::string_view kind) const {
  return std::ranges::contains(policy.fails_on, kind);
}

Severity ApplicationFindings::severity_of(std::string_view kind) const {
  return policy.is_strict || is_selected_failure(kind) ? Severity::violation : Severity::warning;
}

std::string ApplicationFindings::cause_at(Time at) const {
  const auto count = static_cast<std::size_t>(
      std::ranges::count_if(faults, [at](const auto& fault) { return fault.at <= at; }));
  if (count == 0) return "without any fault";
  const std::string first = fmt::format("{} {}", faults.front().conjunction, faults.front().moment);
  return count == 1 ? first
                    : fmt::format("{}, and after {}", first, count_of(count - 1, "further fault"));
}

// A command that works without faults needs no debugging, so its error suffices.
std::string ApplicationFindings::quote_of(const CommandRun& run) const {
  if (faults.empty() || run.short_quote.empty()) return describe_output(run.quote);
  return "It wrote:" + run.short_quote;
}

std::string gist_of(const CommandRun& run) {
  if (!run.message.empty()) return run.message;
  return fmt::format("{} {}", run.command.empty() ? "it" : "`" + run.command + "`", run.ending);
}

}  // namespace bruit::workbench
