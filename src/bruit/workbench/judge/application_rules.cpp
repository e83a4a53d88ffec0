#include "bruit/workbench/judge/application_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/speakers.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/judge/application_findings.h"
#include "bruit/workbench/judge/outage_rules.h"
#include "bruit/workbench/judge/segment_rules.h"
#include "bruit/workbench/judge/service_rules.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/log_quote.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t listed_assertions_max = 10;

bool has_never_held(const AssertionRecord& assertion) {
  return assertion.must_be_reached && !assertion.has_held && !assertion.violation &&
         assertion.kind != AssertionRecord::Kind::unreachable;
}

// From the start of one attempt of the check to that of another.
std::string time_between(const CommandRun& first, const CommandRun& later) {
  const Duration time = later.began - first.began;
  if (time > std::chrono::hours(1)) {
    return core::format_duration(std::chrono::round<std::chrono::minutes>(time));
  }
  return core::format_duration(std::chrono::round<std::chrono::seconds>(time));
}

std::string name_of_rate(const LinkRate& rate, const std::vector<std::string>& hosts) {
  return fmt::format("{} of {} to {}", rate.counts_requests ? "requests" : "connections",
                     hosts[rate.from], hosts[rate.to]);
}

class ApplicationJudge : ApplicationFindings {
 public:
  using ApplicationFindings::ApplicationFindings;

  Verdict run(std::optional<Verdict::Finding> early_end) && {
    judge_assertions();
    judge_exits(*this);
    judge_load();
    // A wait for a late pass can end early, when the usual attempts have already failed.
    if (!early_end || record.checks.size() == application.check_attempts) judge_check();
    judge_segments(*this);
    judge_hidden_outage(*this);
    judge_move(*this);
    judge_storms();
    note_missed_changes();
    if (early_end) add_early_end(*std::move(early_end));
    add_context();
    // The rules of segments may have acquitted the step.
    std::erase_if(further_tests_, [this](const Verdict::Finding& test) {
      return std::ranges::none_of(findings, [&](const Verdict::Finding& step) {
        return step.kind == test.kind && step.severity == test.severity;
      });
    });
    std::ranges::move(further_tests_, std::back_inserter(findings));
    note_restarts(*this);
    note_assertions();
    note_private_files();
    for (Verdict::Finding& finding : findings) {
      if (!faults.empty()) finding.struck_service = faults.front().service;
    }
    return {.findings = std::move(findings), .story = story()};
  }

 private:
  std::vector<NamedOperation> last_operation(Step step) const {
    const std::vector<Op>& ops = evidence.history.ops;
    const auto last = std::find_if(ops.rbegin(), ops.rend(),
                                   [step](const Op& op) { return op.f == to_string(step); });
    if (last == ops.rend()) return {};
    const Citation cited{.index = last->index};
    auto named = name_operations({&cited, 1}, evidence.history, speakers_of(evidence.options.load));
    for (NamedOperation& each : named) {
      each.text = fmt::format("the {} {}", to_string(step),
                              last->type == OpType::ok ? "passed" : "did not pass");
      if (step != Step::check) continue;
      // After a fault, the check waits for a whole second before it begins.
      const Time invoked = evidence.load_began + each.invoked;
      const auto run = std::ranges::lower_bound(record.checks, invoked, {}, &CommandRun::began);
      if (run != record.checks.end()) each.invoked += run->began - invoked;
    }
    return named;
  }

  std::string describe_end_of(Step step, const CommandRun& run) const {
    std::string text = run.ending + (run.command.empty() ? "." : ", in `" + run.command + "`.");
    if (run.lacks_program) {
      text +=
          " The shell could not find or execute a program. Install it on this machine or in the "
          "host's image, or correct the command.";
    }
    // A step that only hangs after a fault needs no longer limit.
    if (run.has_timed_out && !had_fault_by(run.ended)) {
      text += fmt::format(" If it needs more time, raise {}-timeout.",
                          to_string(application.command_of(step).timeout_key));
    }
    return text + " " + quote_of(run);
  }

  void judge_assertions() {
    std::vector<const AssertionRecord*> violated;
    for (const AssertionRecord& assertion : record.assertions) {
      if (assertion.violation) violated.push_back(&assertion);
    }
    std::ranges::stable_sort(violated, {}, [](const auto* each) { return each->violation->at; });
    for (std::size_t i = 0; i < std::min(violated.size(), listed_assertions_max); ++i) {
      add_violation_of(*violated[i]);
    }
    if (violated.size() <= listed_assertions_max) return;
    findings.back().text.push_back(fmt::format(
        "{} failed too.", count_of(violated.size() - listed_assertions_max, "further assertion")));
  }

  void add_violation_of(const AssertionRecord& assertion) {
    const auto& [host, at, location, details] = *assertion.violation;
    const bool is_always = assertion.kind == AssertionRecord::Kind::always;
    const Duration time = at - evidence.load_began;
    const bool has_load = !evidence.history.ops.empty() && time >= Duration::zero();
    Verdict::Finding& finding = add(
        finding_kinds::assertion, Severity::violation,
        {fmt::format("The assertion {} {} on {} {}.", name_of(assertion),
                     is_always ? "was false" : "was reached", hosts[host], cause_at(at)),
         fmt::format("The assertion failed {}{}{}.{}{}",
                     has_load ? at_time(time) : "before the load", location.empty() ? "" : ", in ",
                     location, details.empty() ? "" : " Its details are ", details)});
    finding.node = hosts[host];
    finding.time = time;
    finding.message = assertion.message;
  }

  void judge_storms() {
    for (const LinkRate& rate : record.rates) {
      if (!rate.storm) continue;
      const Duration time = *rate.storm - evidence.load_began;
      Verdict::Finding& finding =
          add(finding_kinds::storm, severity_of(finding_kinds::storm),
              {fmt::format(
                  "A retry storm: {} sent {:.0f} {} per second to {} for at least {} {}. Check "
                  "that it waits before each retry.",
                  hosts[rate.from], rate.highest,
                  rate.counts_requests ? "requests" : "connection attempts", hosts[rate.to],
                  core::format_duration(storm_length), cause_at(*rate.storm))});
      finding.node = hosts[rate.from];
      finding.time = time;
      finding.message = name_of_rate(rate, hosts);
      finding.rate = rate;
    }
    if (!record.outage_ended) return;
    add(finding_kinds::outage_ended, Severity::note,
        {fmt::format(
            "The fault was ended early, {}, because it had caused a retry storm or a loop of "
            "crashes.",
            at_time(*record.outage_ended - evidence.load_began))});
  }

  void note_missed_changes() {
    const Scenario* const scenario = evidence.options.faults.scenario.get();
    if (scenario == nullptr) return;
    const auto planned = std::ranges::count_if(scenario->faults, [](const TimedFault& timed) {
      const auto* const kill = std::get_if<Kill>(&timed.fault);
      return kill != nullptr && kill->before_change > 0;
    });
    if (planned <= std::ranges::count(record.interrupted_calls, false, &InterruptedCall::is_sync))
      return;
    add(finding_kinds::missed_change, Severity::note,
        {"A crash with `before change` interrupted no call, because its host made fewer changes "
         "from then on."});
  }

  void judge_load() {
    if (!record.load) return;
    const auto further = std::ranges::find(record.further_loads, false, &CommandRun::has_passed);
    const CommandRun& load =
        record.load->has_passed && further != record.further_loads.end() ? *further : *record.load;
    if (load.has_passed || load.was_crashed) return;
    const std::string_view kind = finding_kinds::load_failed;
    const auto excuses = [&](const auto& fault) {
      return fault.may_fail_load && fault.at <= load.ended;
    };
    const std::string controls = evidence_of_outage(*this);
    if (std::ranges::any_of(faults, excuses) && severity_of(kind) == Severity::warning &&
        controls.empty()) {
      add(kind, Severity::warning, {"The load failed, as it may under faults: " + gist_of(load)})
          .message = gist_of(load);
      return;
    }
    Verdict::Finding& finding = add(kind, Severity::violation,
                                    {fmt::format("The load failed {}.", cause_at(load.ended)),
                                     "The load " + describe_end_of(Step::load, load)});
    if (!controls.empty()) finding.text.insert(finding.text.begin() + 1, controls);
    finding.operations = last_operation(Step::load);
    identify(finding, load);
    has_quoted_load_ = true;
  }

  void identify(Verdict::Finding& finding, const CommandRun& run) {
    finding.message = run.message;
    finding.command = run.command;
    finding.origin = run.origin;
    add_further_tests(finding, run);
  }

  // Each further failed test is a failure of its own, so that a known one cannot hide it. The quote
  // of `finding` covers them.
  void add_further_tests(const Verdict::Finding& finding, const CommandRun& run) {
    for (const auto& [message, origin] : run.further_failures) {
      further_tests_.push_back({.kind = finding.kind,
                                .severity = finding.severity,
                                .message = message,
                                .command = finding.command,
                                .origin = origin});
    }
  }

  void judge_check() {
    if (record.checks.empty()) {
      if (has_quoted_load_ && faults.empty()) return;  // StepRules has omitted it.
      add(finding_kinds::unchecked_history, Severity::doubt, {"The check did not run."});
      return;
    }
    const CommandRun& last = record.checks.back();
    if (application.flags.checks_without_services) return judge_blindness(last);
    if (last.has_passed) return judge_repetition();
    if (application.flags.waits_for_check) note_late_check();
    const std::string attempt =
        record.checks.size() == 1
            ? "The check"
            : fmt::format("The check was tried {} times in {}{}. The last attempt",
                          record.checks.size(), time_between(record.checks.front(), last),
                          faults.empty() ? "" : ", while no fault was active");
    Verdict::Finding& finding = add(finding_kinds::check_failed, Severity::violation,
                                    {fmt::format("The check failed {}.", cause_at(last.ended)),
                                     attempt + " " + describe_end_of(Step::check, last)});
    finding.operations = last_operation(Step::check);
    std::ranges::move(last_operation(Step::load), std::back_inserter(finding.operations));
    identify(finding, last);
    // A load that broke off may have left data that the check trips over, so both are shown.
    const bool is_same_command = application.load.text == application.check.text;
    if (!record.load || (has_quoted_load_ && !is_same_command)) return;
    if (has_quoted_load_) {
      if (record.load->message == last.message) finding.text.pop_back();
    } else if (record.load->has_passed) {
      finding.text.emplace_back(record.further_loads.empty() ? "The load had passed."
                                                             : "The first load had passed.");
    } else if (record.load->was_crashed) {
      finding.text.emplace_back("The crash had ended the load.");
    } else {
      finding.text.push_back("The load had failed too, as it may under faults: " +
                             gist_of(*record.load));
    }
  }

  void judge_blindness(const CommandRun& check) {
    using BlindCheck = ApplicationRules::BlindCheck;
    const BlindCheck rule = application.rules.blind_check;
    if (!check.has_passed || rule == BlindCheck::accept) {
      add(finding_kinds::blind_check, Severity::note,
          {check.has_passed ? "The check passes while all services are down, as the file accepts."
                            : "The check fails while all services are down, as it should."});
      return;
    }
    add(finding_kinds::blind_check,
        rule == BlindCheck::refuse || policy.is_strict ? Severity::doubt : Severity::warning,
        {fmt::format(
            "The check passes while all services are down, so it may test nothing.{} Its runner "
            "may have cached the result, or skipped its tests{}. If it reads "
            "only what the load has recorded, add blind-check = \"accept\" to the file.",
            check.message.empty() ? "" : fmt::format(" It wrote \"{}\".", check.message),
            application.rules.stops_at_errors
                ? ", or a pipe may hide its status"
                : ", or a command may have failed before its last one")});
  }

  // A check that clears its data has nothing left to compare at its next attempt. The control shows
  // whether the time alone would have made it pass. A pool that reconnects only after a failed
  // query needs the first attempt too, so the control resends the requests that meet an error.
  void judge_repetition() {
    const std::vector<CommandRun>& checks = record.checks;
    if (checks.size() < 2) return;
    std::vector<std::string> failures;
    for (const CommandRun& check : checks) {
      if (!check.has_passed && !std::ranges::contains(failures, gist_of(check))) {
        failures.push_back(gist_of(check));
      }
    }
    const std::string_view kind = finding_kinds::check_repeated;
    const std::string message = fmt::to_string(fmt::join(failures, "; then: "));
    const std::string sentence =
        fmt::format("The check passed only at attempt {}, {} after the first", checks.size(),
                    time_between(checks.front(), checks.back()));
    const std::optional<CommandRun>& control = record.control_check;
    if (is_selected_failure(kind)) {
      Verdict::Finding& finding =
          add(kind, Severity::violation,
              {fmt::format("The check failed at first {}.", cause_at(checks.front().ended)),
               fmt::format("{}, which counts because of --fail-on {}. The first attempt {}",
                           sentence, kind, describe_end_of(Step::check, checks.front()))});
      finding.message = failures.front();
      finding.origin = checks.front().origin;
      add_further_tests(finding, checks.front());
    } else if (control && (control->has_passed || record.has_control_written_twice)) {
      add(kind, Severity::note, {fmt::format("{}. It had failed: {}", sentence, message)}).message =
          message;
    } else if (control) {
      add(kind, Severity::doubt,
          {fmt::format("The check passed only because an earlier attempt had changed something {}.",
                       cause_at(checks.front().ended)),
           fmt::format("{}. In a control, a check that began only then {}", sentence,
                       describe_end_of(Step::check, *control)),
           "Let the check only read, so that it neither clears nor repairs what it compares. To "
           "count its first attempt, add --fail-on check-repeated."})
          .message = gist_of(*control);
    } else {
      add(kind, Severity::doubt,
          {fmt::format("{}, and its control ended before the check. It had failed: {}", sentence,
                       message)});
    }
  }

  void note_late_check() {
    const CommandRun& first = record.checks.front();
    const CommandRun& last =
        (record.late_checks.empty() ? record.checks : record.late_checks).back();
    std::string text = fmt::format(
        "The check still fails {} after its first attempt.{}", time_between(first, last),
        evidence.early_end ? " bruit could not simulate a longer wait." : "");
    if (last.has_passed) {
      text = fmt::format(
          "The check passes later, at an attempt {} after the first. If the application may take "
          "so long to recover, set recovery-timeout = \"{}\" in its file.",
          time_between(first, last),
          core::format_duration(std::chrono::ceil<std::chrono::minutes>(
              std::chrono::floor<std::chrono::seconds>(last.began - first.began))));
    }
    add(finding_kinds::late_check, Severity::note, {std::move(text)});
  }

  void add_early_end(Verdict::Finding end) {
    const bool is_failure =
        end.kind == finding_kinds::node_failure || end.kind == finding_kinds::start_timeout;
    if (is_failure && !faults.empty()) {
      const Time at = end.time ? evidence.load_began + *end.time : Time::max();
      std::string& text = end.text.front();
      if (text.starts_with("The ")) text.front() = 't';
      text = fmt::format("{}, {}", capitalised(cause_at(at)), text);
    }
    if (const std::optional<FatalRun>& fatal = record.fatal; fatal && is_failure) {
      const CommandRun& run = fatal->run;
      const std::string& service = application.hosts[fatal->host].service;
      end.message = fatal->host == step_host ? run.message : service + ": " + gist_of(run);
      end.command = run.command;
      if (!run.message.empty()) end.origin = run.origin;
    }
    findings.push_back(std::move(end));
  }

  Verdict::Story story() const {
    Verdict::Story story{.log = evidence.application->story.logs_around_faults()};
    for (std::size_t i = 0; i < std::min(faults.size(), listed_faults_max); ++i) {
      story.faults.push_back(faults[i].detail);
    }
    return story;
  }

  void add_context() {
    const auto is_violation = [](const auto& each) { return each.severity == Severity::violation; };
    const auto last = std::find_if(findings.rbegin(), findings.rend(), is_violation);
    if (last == findings.rend()) return;
    if (!last->ended_test) std::ranges::move(surroundings(), std::back_inserter(last->text));
    has_named_unshared_files_ = faults.empty();
    if (faults.empty()) std::ranges::copy(record.files.unshared, std::back_inserter(last->text));
  }

  // Under faults, a refused connection is expected.
  Sentences surroundings() const {
    Sentences text = faults.empty() ? record.connection_hints : Sentences();
    if (const std::optional<Duration>& at = application.flags.check_at) {
      text.insert(text.begin(),
                  fmt::format("The check was delayed until the test had lasted for {}.",
                              core::format_duration(*at)));
    }
    const std::optional<Time> checked =
        record.checks.empty() ? std::nullopt : std::optional(record.checks.front().began);
    for (const ServiceExits& exits : record.exits) {
      const bool is_quoted = std::ranges::any_of(findings, [&](const Verdict::Finding& each) {
        return each.severity == Severity::violation && each.node == hosts[exits.host] &&
               (each.kind == finding_kinds::dead_service ||
                (exits.count == 1 && (each.kind == finding_kinds::service_exit ||
                                      each.kind == finding_kinds::clean_exit)));
      });
      const bool is_suspect = faults.empty() || (checked && exits.last.began > *checked);
      if (!is_suspect || is_quoted || text.size() >= listed_faults_max) continue;
      text.push_back(fmt::format("The service {} exited {}. The last time it {}. {}",
                                 hosts[exits.host], count_of(exits.count, "time"),
                                 exits.last.ending, describe_output(exits.last.quote)));
    }
    return text;
  }

  // A check may also pass because it cannot see a file, as one that looks for errors in a log does.
  void note_private_files() {
    Sentences notes = has_named_unshared_files_ ? Sentences() : record.files.unshared;
    notes.push_back(record.files.cold_caches);
    std::ranges::copy(record.files.volumes, std::back_inserter(notes));
    for (std::string& text : notes) {
      if (!text.empty()) add(finding_kinds::private_files, Severity::note, {std::move(text)});
    }
  }

  void note_assertions() {
    std::vector<std::string> names;
    for (const AssertionRecord& assertion : record.assertions) {
      if (has_never_held(assertion)) names.push_back(name_of(assertion));
    }
    if (!names.empty() && !evidence.early_end) {
      add(finding_kinds::never_held, Severity::note,
          {"Never held: " + enumerate(names, listed_assertions_max)});
    }
    if (record.uncounted_assertions > 0) {
      add(finding_kinds::unread_assertions, Severity::note,
          {fmt::format("The application has more different assertions than bruit keeps, so {} "
                       "not counted. A violated one is always reported.",
                       count_of(record.uncounted_assertions, "report was", "reports were"))});
    }
    for (const std::uint32_t host : record.hosts_with_buffered_assertions) {
      add(finding_kinds::unread_assertions, Severity::note,
          {fmt::format("Assertions of {} may have been lost in a buffer: a process had opened "
                       "their file, and was killed before it had written anything or had ended a "
                       "line. Flush the file after each line.",
                       hosts[host])});
    }
    if (record.unreadable_assertions > 0) {
      add(finding_kinds::unread_assertions, Severity::doubt,
          {fmt::format("{} not be read, so a violation may have been missed. Each must be one "
                       "line of JSON of at most 1 MiB, with assert_type, hit and condition, that "
                       "is written in one call.",
                       count_of(record.unreadable_assertions, "assertion") + " could")});
    }
  }

  std::vector<Verdict::Finding> further_tests_;
  bool has_quoted_load_ = false;
  bool has_named_unshared_files_ = false;
};

Edn edn_of_command_run(const CommandRun& run) {
  return Edn::map({{"passed?", run.has_passed},
                   {"ending", run.ending},
                   {"message", run.has_passed ? std::string() : run.message},
                   {"nanoseconds", (run.ended - run.began).count()}});
}

}  // namespace

Verdict judge_application(const Evidence& evidence, const Policy& policy,
                          std::optional<Verdict::Finding> early_end) {
  return ApplicationJudge(evidence, policy).run(std::move(early_end));
}

std::string name_of(const AssertionRecord& assertion) {
  constexpr std::array names{"always", "sometimes", "reachable", "unreachable"};
  return fmt::format("{} \"{}\"", names.at(static_cast<std::size_t>(assertion.kind)),
                     assertion.message);
}

ApplicationObservations observations_of(const ApplicationRecord& record) {
  const bool has_check_failed = !record.checks.empty() && !record.checks.back().has_passed;
  ApplicationObservations seen{
      .judged_at = (has_check_failed ? record.checks.back().began : record.ended) - Time(),
      .rates = record.rates};
  if (record.load) {
    const Time began = record.first_load.value_or(*record.load).began;
    seen.setup_length = began.time_since_epoch();
    seen.load_length = record.load->ended - began;
  }
  for (const AssertionRecord& each : record.assertions) {
    seen.never_held.emplace(name_of(each), has_never_held(each));
  }
  return seen;
}

Edn to_edn(const ApplicationRecord& record, const TestOptions& options) {
  EdnMap section;
  const std::string& project = options.environment.application->directory;
  section.set("project", excerpt(project.substr(project.rfind('/') + 1)));
  if (record.load) {
    section.set("setup-nanoseconds", observations_of(record).setup_length.count());
    section.set("load", edn_of_command_run(*record.load));
  }
  EdnVector checks;
  for (const CommandRun& check : record.checks) checks.items.push_back(edn_of_command_run(check));
  section.set("checks", std::move(checks));
  EdnMap exits;
  for (const ServiceExits& each : record.exits) {
    exits.entries.push_back({options.load.nodes[each.host], each.count});
  }
  section.set("exits", std::move(exits));
  EdnVector assertions;
  for (const AssertionRecord& each : record.assertions) {
    assertions.items.push_back(Edn::map({{"name", name_of(each)},
                                         {"violated?", each.violation.has_value()},
                                         {"never-held?", has_never_held(each)}}));
  }
  section.set("assertions", std::move(assertions));
  EdnMap rates;
  for (const LinkRate& rate : record.rates) {
    rates.entries.push_back({name_of_rate(rate, options.load.nodes), rate.highest});
  }
  section.set("rates", std::move(rates));
  section.set("private-files?", record.files.are_private);
  return section;
}

}  // namespace bruit::workbench
