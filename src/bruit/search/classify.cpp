#include "bruit/search/classify.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {
namespace {

using OutcomeKind = TestOutcome::Kind;
using Doubt = TestOutcome::Doubt;

// What a client never got may only look lost. Returns a further line for the reason, or nothing.
std::string describe_timeouts(const ClientObservations::Timeouts& timeouts) {
  if (timeouts.count == 0) return {};
  return fmt::format("\n{} timed out without a reply; the last was the `{}` invoked {}",
                     count_of(timeouts.count, "operation"), timeouts.last_operation,
                     at_time(timeouts.last_invoked));
}

// The first sentences of the most severe findings, the warnings that they refer to, and the first
// traceback.
std::string summary_of(const Verdict& verdict) {
  constexpr std::size_t sentences_max = 4;
  const bool is_invalid = verdict.validity() == Validity::invalid;
  std::vector<std::string> lines =
      verdict.texts(is_invalid ? Severity::violation : Severity::doubt);
  lines.resize(std::min(lines.size(), sentences_max));
  // Operations that were allowed to fail are the likely reason why a history proves nothing.
  if (const Verdict::Finding* failures = verdict.find(finding_kinds::no_success);
      !is_invalid && !lines.empty() && failures != nullptr &&
      failures->severity == Severity::note) {
    lines.front() += " " + failures->text.front();
  }
  const std::vector<std::string> violated = verdict.violation_kinds();
  for (const Verdict::Finding& finding : verdict.findings) {
    const bool is_meant = finding.severity == Severity::warning &&
                          finding.kind != finding_kinds::empty_read &&
                          std::ranges::contains(violated, finding.kind);
    if (!is_meant && !finding.ended_test && finding.kind != finding_kinds::traceback) continue;
    if (!std::ranges::contains(lines, finding.text.front())) lines.push_back(finding.text.front());
  }
  return lines.empty() ? "too few operations completed" : fmt::to_string(fmt::join(lines, "\n"));
}

// Most notes on a node explain the verdict of one short test, and say nothing about the node. A
// search counts an assertion as never held only if it held in none of its tests.
bool is_remark(const Verdict::Finding& finding, const Verdict& verdict, const HuntCase& test) {
  namespace kinds = finding_kinds;
  if (finding.severity == Severity::violation || finding.text.empty()) return false;
  if (finding.kind == kinds::no_results || finding.kind == kinds::only_warm) return false;
  if (!test.is_of_application()) {
    return finding.severity == Severity::warning || finding.kind == kinds::virtual_time;
  }
  if (test.application.checks_without_services) {
    return finding.kind == kinds::blind_check && finding.severity == Severity::warning;
  }
  if (finding.kind == kinds::check_repeated) return finding.severity == Severity::note;
  if (finding.kind == kinds::load_failed) return verdict.validity() == Validity::valid;
  return finding.kind != kinds::never_held && finding.kind != kinds::disk_event &&
         finding.kind != kinds::interrupted && finding.kind != kinds::unshared_file;
}

// A search expects the load to fail, so it notes only the message of that failure.
std::vector<Remark> remarks_of(const Verdict& verdict, const HuntCase& test) {
  std::vector<Remark> remarks;
  for (const Verdict::Finding& finding : verdict.findings) {
    if (!is_remark(finding, verdict, test)) continue;
    const bool is_load = finding.kind == finding_kinds::load_failed;
    const bool is_warning = finding.severity == Severity::warning && !is_load;
    const std::string& text = is_load ? finding.message : finding.text.front();
    remarks.push_back({.kind = finding.kind,
                       .is_warning = is_warning,
                       .text = text,
                       .message = is_warning || !finding.message.empty() ? finding.message : text});
  }
  return remarks;
}

bool has_never_begun(const TestRecord& record) {
  const Verdict::Finding* const end = record.verdict.early_end();
  return end != nullptr && record.seen.completed_operations == 0 &&
         (end->kind == finding_kinds::node_failure || end->kind == finding_kinds::start_timeout);
}

// The whole text of an application counts, because it quotes the steps and the services.
std::string describe_verdict(const Verdict& verdict, const HuntCase& test, const LineKinds* usual) {
  const Validity validity = verdict.validity();
  if (!test.is_of_application()) return validity == Validity::valid ? "" : summary_of(verdict);
  if (const Verdict::Finding* const blind = verdict.find(finding_kinds::blind_check)) {
    return blind->text.front();
  }
  const Severity severity = validity == Validity::invalid ? Severity::violation : Severity::doubt;
  return fmt::to_string(fmt::join(with_story(verdict, usual).texts(severity), "\n"));
}

bool is_usual_storm(const Verdict::Finding& finding, const SearchPolicy& policy) {
  return finding.rate && std::ranges::any_of(policy.usual_rates, [&](const LinkRate& usual) {
           return usual.is_of_link(*finding.rate) &&
                  finding.rate->highest < storm_factor * usual.highest;
         });
}

bool is_usual_error(const Verdict::Finding& finding, const SearchPolicy& policy) {
  return finding.kind == finding_kinds::server_error && finding.severity != Severity::note &&
         has_key_like(policy.usual_errors, key_of(finding));
}

IgnoredFailure ignored_failure_of(const Verdict::Finding& finding, const HuntCase& test) {
  IgnoredFailure failure{.kind = finding.kind, .identity = identity_of(key_of(finding))};
  if (!test.is_of_application()) return failure;
  failure.gist = finding.command.empty() ? "" : "`" + finding.command + "`";
  if (!finding.message.empty()) {
    failure.gist += fmt::format("{}\"{}\"", failure.gist.empty() ? "" : " wrote ", finding.message);
  }
  if (failure.gist.empty()) failure.gist = "no output";
  failure.fault = "no fault";
  if (!test.scenario.faults.empty()) {
    const FaultKind kind = test.aims.empty() ? step_of(test.scenario.faults.front().fault).kind
                                             : test.aims.front().kind;
    failure.fault = trim(fmt::format("{} {}", row_of(kind).name,
                                     test.nodes > 1 ? finding.struck_service : std::string()));
  }
  return failure;
}

// Only the first failed test of a step has a text. If that test is known, a new one needs the text.
void pass_text_to_new_test(Verdict& verdict, const FailureKeys& failures) {
  std::map<std::string, std::vector<std::string>> known_texts;  // by kind
  for (Verdict::Finding& finding : verdict.findings) {
    if (finding.severity != Severity::violation) continue;
    if (!failures.contains(key_of(finding))) {
      if (!finding.text.empty()) known_texts[finding.kind] = finding.text;
    } else if (auto known = known_texts.extract(finding.kind); known && finding.text.empty()) {
      finding.text = std::move(known.mapped());
      finding.text.insert(finding.text.begin() + 1,
                          "Its first failed test is known. The new failure is: " + finding.message);
    }
  }
}

class Classifier {
 public:
  Classifier(TestRecord record, const HuntCase& test, const SearchPolicy& policy)
      : test_(test), policy_(policy), outcome_{.record = std::move(record)} {
    std::erase_if(outcome_.record.verdict.findings, [&](const Verdict::Finding& finding) {
      return is_usual_storm(finding, policy) || is_usual_error(finding, policy);
    });
  }

  TestOutcome run(const std::filesystem::path& folder) && {
    if (verdict().validity() == Validity::valid) outcome_.kind = OutcomeKind::passed;
    outcome_.never_began = has_never_begun(outcome_.record);
    outcome_.why = describe_verdict(verdict(), test_, nullptr);
    outcome_.remarks = remarks_of(verdict(), test_);
    note_need_of_real_time();
    if (test_.stage != SearchStage::probe) add_violations();
    outcome_.has_violation() ? conclude_failure() : conclude_without_failure();
    if (is_worth_keeping()) outcome_.folder = folder;
    return std::move(outcome_);
  }

 private:
  const Verdict& verdict() const { return outcome_.record.verdict; }

  void note_need_of_real_time() {
    constexpr std::chrono::milliseconds wait_worth_leaving(200);
    const Repeatability& run = outcome_.record.repeatability;
    if (verdict().find(finding_kinds::needs_real_time) != nullptr) {
      outcome_.why_real_time = run.why_real_time;
    } else if (run.waited_in_real_time > wait_worth_leaving) {
      outcome_.why_real_time = run.obstacle;
    }
  }

  // --ignore must not make a test that fails without faults the pilot of others.
  bool is_ignored(const Verdict::Finding& finding) const {
    const bool is_fragile = test_.is_of_application() && test_.scenario.faults.empty() &&
                            !test_.application.check_at && has_only_failed_steps(outcome_.record);
    return !is_fragile && (std::ranges::contains(policy_.ignored, finding.kind) ||
                           std::ranges::contains(policy_.ignored, identity_of(key_of(finding))));
  }

  void add_violations() {
    for (const Verdict::Finding& finding : verdict().findings) {
      if (finding.severity != Severity::violation) continue;
      if (is_ignored(finding)) {
        outcome_.ignored.push_back(ignored_failure_of(finding, test_));
      } else {
        add_failure(finding);
      }
    }
  }

  void add_failure(const Verdict::Finding& finding) {
    FailureTraits& traits = outcome_.traits;
    outcome_.failures.insert(key_of(finding));
    traits.rules_out_slowness = traits.rules_out_slowness || !finding.may_be_slowness;
    std::optional<Duration> end = finding.time;
    for (const NamedOperation& operation : finding.operations) {
      end = std::max(end, std::optional(operation.end()));
      traits.named_operations.insert(operation.invoked);
      traits.named_end = std::max(traits.named_end, operation.end());
    }
    if (end) traits.failed_at = std::min(*end, traits.failed_at.value_or(*end));
  }

  // Whether the command of an application is wrong shows in its pilot (SearchSubject::is_fragile).
  void conclude_failure() {
    if (test_.is_of_application()) outcome_.never_began = false;
    if (!outcome_.never_began) outcome_.kind = OutcomeKind::failed;
    outcome_.why = describe_failure(outcome_, test_);
  }

  void conclude_without_failure() {
    if (!outcome_.ignored.empty() && !outcome_.has_ended_early())
      outcome_.kind = OutcomeKind::passed;
    if (std::string why = outcome_.doubt_of_check(); !why.empty()) {
      doubt(Doubt::other, std::move(why));
    }
    if (test_.stage != SearchStage::probe && can_read_back(test_.workload) &&
        !test_.expected_reads) {
      note_unread_data();
    }
    note_stop();
    const std::string slowness = outcome_.text_of(finding_kinds::too_slow);
    if (!slowness.empty() && outcome_.kind == OutcomeKind::undecided && !outcome_.is_runaway()) {
      outcome_.why = outcome_.why_real_time = slowness;
    }
  }

  void doubt(Doubt reason, std::string why) {
    outcome_.kind = OutcomeKind::undecided;
    outcome_.doubt = reason;
    outcome_.why = std::move(why);
  }

  // Nothing shows what such a test has left on its nodes, so it is no evidence for them.
  void note_unread_data() {
    const auto find_doubt = [&](std::string_view kind) {
      const Verdict::Finding* const finding = verdict().find(kind);
      return finding != nullptr && finding->severity == Severity::doubt ? finding : nullptr;
    };
    const Verdict::Finding* unread = verdict().find(finding_kinds::no_final_read);
    if (unread == nullptr) unread = find_doubt(finding_kinds::silent_servers);
    if (unread == nullptr || find_doubt(finding_kinds::no_success) != nullptr) return;
    doubt(Doubt::unread_data, unread->text.front());
  }

  // A short test can pass while its messages multiply, so that is no evidence for the nodes. Nodes
  // that are busy at a steady rate may be correct, and are cheaper to run in real time.
  void note_stop() {
    if (const Verdict::Finding* const runaway = verdict().find(finding_kinds::runaway)) {
      doubt(Doubt::runaway, runaway->text.front());
      outcome_.why_real_time.clear();
    } else if (verdict().find(finding_kinds::event_limit) != nullptr) {
      outcome_.doubt = Doubt::runaway;
      outcome_.why_real_time = "the nodes are so busy that a test exceeded its budget of events";
    } else if (verdict().find(finding_kinds::interrupted) != nullptr) {
      const std::string messages = outcome_.text_of(finding_kinds::many_messages);
      doubt(messages.empty() ? Doubt::merely_stopped : Doubt::other,
            std::string(still_running) + (messages.empty() ? "" : "\n" + messages));
    }
  }

  bool is_worth_keeping() const {
    if (test_.stage == SearchStage::probe) return outcome_.is_runaway();
    const bool is_failed_pilot = test_.is_of_application() && is_pilot(test_.stage) &&
                                 verdict().validity() != Validity::valid;
    return is_failed_pilot || outcome_.has_violation() || outcome_.doubt != Doubt::other ||
           verdict().find(finding_kinds::interrupted) != nullptr ||
           !outcome_.doubt_of_check().empty();
  }

  const HuntCase& test_;
  const SearchPolicy& policy_;
  TestOutcome outcome_;
};

}  // namespace

bool TestOutcome::has_failure_of_kind(std::string_view name) const {
  return std::ranges::contains(failures, name, &FailureKey::kind);
}

bool TestOutcome::shows_one_of(const FailureKeys& wanted) const {
  return std::ranges::any_of(failures,
                             [&](const FailureKey& key) { return has_key_like(wanted, key); });
}

std::string TestOutcome::text_of(std::string_view kind_of_finding) const {
  const Verdict::Finding* const finding = record.verdict.find(kind_of_finding);
  return finding == nullptr || finding->text.empty() ? std::string() : finding->text.front();
}

std::string TestOutcome::doubt_of_check() const {
  const Verdict::Finding* const finding = record.verdict.find(finding_kinds::check_repeated);
  if (finding == nullptr || finding->severity != Severity::doubt) return {};
  // The control of a test that a search has interrupted shows nothing either way.
  return finding->message.empty() ? "" : fmt::to_string(fmt::join(finding->text, "\n"));
}

TestOutcome classify(TestRecord record, const std::filesystem::path& folder, const HuntCase& test,
                     const SearchPolicy& policy) {
  return Classifier(std::move(record), test, policy).run(folder);
}

TestOutcome excuse(TestOutcome outcome, const FailureKeys& innocent, const std::string& note,
                   const HuntCase& test, const SearchPolicy& policy) {
  std::vector<Verdict::Finding>& findings = outcome.record.verdict.findings;
  std::erase_if(findings, [&](const Verdict::Finding& finding) {
    return finding.severity != Severity::note && has_key_like(innocent, key_of(finding));
  });
  if (!note.empty())
    findings.push_back({std::string(finding_kinds::control), Severity::note, {note}});
  return classify(std::move(outcome.record), outcome.folder, test, policy);
}

// A known bug of an application must not be the headline of a new one.
std::string describe_failure(const TestOutcome& outcome, const HuntCase& test,
                             const LineKinds* usual) {
  Verdict verdict = outcome.record.verdict;
  if (test.is_of_application()) pass_text_to_new_test(verdict, outcome.failures);
  std::erase_if(verdict.findings, [&](const Verdict::Finding& finding) {
    return test.is_of_application() && finding.severity == Severity::violation &&
           !outcome.failures.contains(key_of(finding));
  });
  std::string why = describe_verdict(verdict, test, usual);
  if (!outcome.traits.rules_out_slowness && has_final_reads(test.workload)) {
    why += describe_timeouts(outcome.record.seen.clients.timeouts);
  }
  for (const Verdict::Finding& finding : verdict.findings) {
    if (finding.kind == finding_kinds::disk_event) why += "\n" + finding.text.front();
  }
  return why;
}

bool has_only_failed_steps(const TestRecord& record) {
  const std::vector<std::string> kinds = record.verdict.violation_kinds();
  return !kinds.empty() && std::ranges::all_of(kinds, [&](const std::string& kind) {
    return kind == finding_kinds::load_failed || kind == finding_kinds::check_failed ||
           (has_never_begun(record) && kind != finding_kinds::assertion);
  });
}

}  // namespace bruit::workbench
