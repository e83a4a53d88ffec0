#include "bruit/workbench/judge/service_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/core/duration.h"

namespace bruit::workbench {
namespace {

std::string last_words_of(const CommandRun& run) {
  return run.message.empty() ? "" : fmt::format(" It wrote \"{}\".", run.message);
}

// The logs around the faults are quoted too, and often have the whole stack trace already.
std::string quote_of_exit(const ApplicationFindings& verdict, const CommandRun& run) {
  const auto has_message = [&](const QuotedLine& line) { return line.text.contains(run.message); };
  if (run.message.empty()) return run.quote.empty() ? " Its output is empty." : "";
  if (std::ranges::any_of(verdict.evidence.application->story.logs_around_faults(), has_message)) {
    return last_words_of(run);
  }
  return " " + verdict.quote_of(run);
}

Verdict::Finding& add_for_service(ApplicationFindings& verdict, std::string_view kind,
                                  Severity severity, std::uint32_t host, const CommandRun& run,
                                  Sentences text) {
  if (severity != Severity::violation && text.size() > 1) {
    text = {text.front() + last_words_of(run) + " " + text.back()};
  }
  Verdict::Finding& finding = verdict.add(kind, severity, std::move(text));
  finding.node = verdict.hosts[host];
  finding.time = run.ended - verdict.evidence.load_began;
  finding.message = fmt::format("{}: {}", verdict.application.hosts[host].service, gist_of(run));
  if (!run.message.empty() && !run.has_passed) finding.origin = run.origin;
  return finding;
}

// Only a control can tell whether an exit with status 0 is unexpected. So that is a warning here,
// and has the same identity in a test without faults, whatever the service has written.
void add_exit(ApplicationFindings& verdict, std::uint32_t host, const CommandRun& run) {
  const ServiceHost& service = verdict.application.hosts[host];
  std::string_view kind = run.has_passed ? finding_kinds::clean_exit : finding_kinds::service_exit;
  Severity severity = !run.has_passed && verdict.application.rules.fails_on_exit
                          ? Severity::violation
                          : verdict.severity_of(kind);
  Sentences text{
      fmt::format("The service {} {} {}.", service.name, run.ending, verdict.cause_at(run.ended)),
      fmt::format("{} exited {}.{}", service.name, at_time(run.ended - verdict.evidence.load_began),
                  quote_of_exit(verdict, run)),
      fmt::format("If {} is meant to exit, give it restart = true in the file.", service.service)};
  if (service.may_fail) {
    kind = finding_kinds::excused_exit;
    severity = Severity::note;
    text.back() = "It has restart = true, so that is no failure.";
  }
  if (!verdict.had_fault_by(run.ended) && (service.may_fail || run.has_passed)) {
    severity = Severity::note;
    text.clear();  // note_restarts() counts it.
  }
  Verdict::Finding& finding = add_for_service(verdict, kind, severity, host, run, std::move(text));
  if (kind == finding_kinds::clean_exit) finding.message = service.service;
}

void add_dead_service(ApplicationFindings& verdict, const ServiceExits& exits, Time since) {
  const std::string_view kind = finding_kinds::dead_service;
  const std::string& name = verdict.hosts[exits.host];
  const CommandRun& last = exits.last;
  add_for_service(
      verdict, kind,
      verdict.application.rules.fails_on_dead_service ? Severity::violation
                                                      : verdict.severity_of(kind),
      exits.host, last,
      {fmt::format("The service {} does not start again {}.", name, verdict.cause_at(last.ended)),
       fmt::format(
           "It failed at each start for {}{}. The last time it {}.{}",
           core::format_duration(std::chrono::floor<std::chrono::seconds>(last.ended - since)),
           verdict.faults.empty() ? "" : ", while no fault was active", last.ending,
           quote_of_exit(verdict, last)),
       "If it may take longer to recover, raise recovery-timeout in the file."});
}

// A fault of its own host excuses the later exits of a service, unless it then keeps ending.
const CommandRun* exit_to_judge(const ApplicationFindings& verdict, const ServiceExits& exits) {
  const std::optional<CommandRun>& run =
      exits.first_failure ? exits.first_failure : exits.first_clean;
  // An exit that has ended the test has a finding of its own.
  const auto& early_end = verdict.evidence.early_end;
  if (!run || (early_end && early_end->node == exits.host)) return nullptr;
  const auto excuses = [&](const FaultStory::Entry& fault) {
    return fault.host == exits.host && fault.at <= run->ended;
  };
  const bool is_in_loop = run->has_passed && exits.keeps_ending;
  return !is_in_loop && std::ranges::any_of(verdict.faults, excuses) ? nullptr : &*run;
}

}  // namespace

// The first exit of all is quoted first, because the others often only follow from it. A check that
// has failed quotes a dead service itself.
void judge_exits(ApplicationFindings& verdict) {
  std::vector<std::pair<std::uint32_t, const CommandRun*>> runs;
  for (const ServiceExits& exits : verdict.record.exits) {
    if (const CommandRun* const run = exit_to_judge(verdict, exits)) {
      runs.emplace_back(exits.host, run);
    }
  }
  sort_by(runs, [&](const auto& each) {
    const bool is_mild = verdict.application.hosts[each.first].may_fail || each.second->has_passed;
    return std::pair(is_mild, each.second->ended);
  });
  runs.resize(std::min(runs.size(), listed_faults_max));
  for (const auto& [host, run] : runs) add_exit(verdict, host, *run);
  if (verdict.record.checks.empty() || !verdict.record.checks.back().has_passed) return;
  std::size_t dead = 0;
  for (const ServiceExits& exits : verdict.record.exits) {
    if (exits.dead_since && ++dead <= listed_faults_max) {
      add_dead_service(verdict, exits, *exits.dead_since);
    }
  }
}

void judge_move(ApplicationFindings& verdict) {
  const auto is_consequence = [&](const Verdict::Finding& each) {
    return each.severity == Severity::violation &&
           verdict.record.failures_by_move.contains(each.kind);
  };
  const auto first = std::ranges::find_if(verdict.findings, is_consequence);
  if (first == verdict.findings.end()) return;
  Verdict::Finding finding = *first;
  std::erase_if(verdict.findings, is_consequence);
  finding.kind = finding_kinds::stale_address;
  finding.severity = verdict.severity_of(finding.kind);
  const std::optional<std::uint32_t> client = verdict.record.stale_client;
  const std::string remedy =
      client ? fmt::format(
                   "The test does not fail in this way if the address stays, and {0} still tried "
                   "the old one. Unless your addresses never change, let {0} resolve the name for "
                   "each new connection.",
                   verdict.hosts[*client])
             : "The test does not fail in this way if the address stays. Unless your addresses "
               "never change, let the services use names, and store no address.";
  if (finding.severity == Severity::warning) {
    finding.text = {fmt::format("{} {}", finding.text.front(), remedy)};
  } else {
    finding.text.insert(finding.text.begin() + 1, remedy);
  }
  verdict.findings.push_back(std::move(finding));
}

void note_restarts(ApplicationFindings& verdict) {
  std::vector<std::string> parts;
  parts.reserve(verdict.record.exits.size());
  for (const ServiceExits& exits : verdict.record.exits) {
    // A job's success is not counted.
    const bool is_job = verdict.application.hosts[exits.host].is_job;
    parts.push_back(fmt::format("{} {} {}", verdict.hosts[exits.host], is_job ? "failed" : "exited",
                                count_of(exits.count, "time")));
  }
  if (parts.empty() || verdict.evidence.early_end) return;
  verdict.add(
      finding_kinds::service_restarted, Severity::note,
      {fmt::format("{}. A service that exits is restarted after {} s, or after up to {} s if it "
                   "keeps failing.",
                   enumerate(parts), service_restart_delay.count(),
                   service_restart_delay_max.count())});
  const auto keeps_ending = [](const ServiceExits& each) {
    return each.count > 1 && each.last.has_passed;
  };
  if (std::ranges::any_of(verdict.record.exits, keeps_ending)) {
    verdict.findings.back().text.front() += " If one is meant to end, give it once = true.";
  }
}

}  // namespace bruit::workbench
