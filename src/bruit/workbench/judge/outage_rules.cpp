#include "bruit/workbench/judge/outage_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

const HideOutage* hidden_outage_of(const ApplicationFindings& verdict) {
  const auto& scenario = verdict.evidence.options.faults.scenario;
  return scenario == nullptr ? nullptr : find_fault<HideOutage>(*scenario);
}

std::string remedy_if_volatile(const std::string& service) {
  return fmt::format(
      "If {} may forget that, add volatile = true to its table in bruit.toml, which spares it the "
      "faults `between` and `quiet-power-cut`.",
      service);
}

// A search shows one line for all findings of a kind that have the same message.
void add_outage_remark(ApplicationFindings& verdict, std::string_view kind, Severity severity,
                       const std::string& reason) {
  const ServiceHost& host = verdict.application.hosts[hidden_outage_of(verdict)->host];
  const CommandRun& load = verdict.record.load.value();
  const std::string failure = load.has_passed ? "" : fmt::format(", with \"{}\"", gist_of(load));
  Verdict::Finding& finding =
      verdict.add(kind, severity,
                  {fmt::format("The {} failed {}{}. {}", load.has_passed ? "check" : "load",
                               verdict.cause_at(Time::max()), failure, reason)});
  finding.node = host.name;
  finding.message = host.service;
}

// A request that has taken effect twice can fail the check and the assertions too.
void excuse_resent_write(ApplicationFindings& verdict, const HiddenOutageRecord& outage) {
  const auto is_consequence = [](const Verdict::Finding& each) {
    return each.severity == Severity::violation &&
           (each.kind == finding_kinds::check_failed || each.kind == finding_kinds::assertion);
  };
  const bool has_failed = !outage.resent_write.empty() && !outage.is_finding() &&
                          std::erase_if(verdict.findings, is_consequence) > 0;
  if (!has_failed && outage.cause != HiddenOutageRecord::Cause::resent_write) return;
  add_outage_remark(
      verdict, finding_kinds::volatile_state, verdict.severity_of(finding_kinds::volatile_state),
      fmt::format("{} met an error after the outage, and bruit sent it again, so it may have taken "
                  "effect twice. If your clients retry, make it idempotent.",
                  outage.resent_write.empty() ? "A write" : "\"" + outage.resent_write + "\""));
}

}  // namespace

std::string evidence_of_outage(const ApplicationFindings& verdict) {
  using Cause = HiddenOutageRecord::Cause;
  const std::optional<HiddenOutageRecord>& outage = verdict.record.hidden_outage;
  if (!outage || !outage->is_finding()) return {};
  const std::uint32_t index = hidden_outage_of(verdict)->host;
  const std::string& host = verdict.hosts[index];
  const auto wait = std::chrono::round<std::chrono::seconds>(outage->long_wait).count();
  if (outage->cause == Cause::no_recovery &&
      hidden_outage_of(verdict)->crash == HideOutage::Crash::power_cut) {
    return fmt::format(
        "It passes if {0} is only killed, and fails even if the power cut loses no data. A power "
        "cut closes no connection, so another service may wait on a dead one to {0}, or hide its "
        "error behind a wrong reply.",
        host);
  }
  if (outage->cause == Cause::no_recovery) {
    return fmt::format(
        "It still fails {} s later and after a second `setup`, and passes without the crash. So "
        "the "
        "application does not recover from a restart of {}, as if a service never reconnects or "
        "subscribes again.",
        wait, host);
  }
  const std::string remedy = remedy_if_volatile(verdict.application.hosts[index].service);
  if (outage->cause == Cause::early_reply) {
    return fmt::format(
        "It passes if {0} is killed {1} s later, so {0} stores or finishes this only after the "
        "reply. {2}",
        host, wait, remedy);
  }
  return fmt::format(
      "It passes if {0} is only killed at that time, so the load relies on data that {0} has "
      "written, but not synced. {1}",
      host, remedy);
}

void judge_hidden_outage(ApplicationFindings& verdict) {
  using Cause = HiddenOutageRecord::Cause;
  const HideOutage* const fault = hidden_outage_of(verdict);
  const std::optional<HiddenOutageRecord>& outage = verdict.record.hidden_outage;
  if (fault == nullptr || !verdict.record.load) return;
  if (!outage) {
    verdict.add(
        finding_kinds::void_outage, Severity::note,
        {fmt::format("The fault `between` had no effect, because the load got no whole reply "
                     "to a request number {} in plain HTTP/1.",
                     fault->request)});
    return;
  }
  excuse_resent_write(verdict, *outage);
  const auto warn = [&](const std::string& reason) {
    add_outage_remark(verdict, finding_kinds::volatile_state,
                      verdict.severity_of(finding_kinds::volatile_state), reason);
  };
  const auto note = [&](std::string_view kind, const std::string& reason) {
    add_outage_remark(verdict, kind, Severity::note, reason);
  };
  const std::string& service = verdict.application.hosts[fault->host].service;
  const std::string choice =
      "If that state must survive a restart, store it. " + remedy_if_volatile(service);
  const auto wait = std::chrono::round<std::chrono::seconds>(outage->long_wait).count();
  switch (outage->cause) {
    case Cause::noticed:
      return note(finding_kinds::void_outage,
                  "That shows nothing, because the load had another request open, or a connection "
                  "that is not plain HTTP/1.");
    case Cause::waiting:
      return note(finding_kinds::void_outage,
                  "That shows nothing, because it also fails if it only waits as long.");
    case Cause::lost_session:
      return note(finding_kinds::lost_session,
                  "A request got status 401 or 403, so the crash has probably ended a session.");
    case Cause::no_storage:
      return warn(
          fmt::format("{} writes no file and calls no other service, so it keeps its state "
                      "only in memory. {}",
                      service, choice));
    case Cause::memory:
      return warn(
          fmt::format("It also fails if the kill comes {} s later, so {} probably keeps "
                      "something only in memory. {}",
                      wait, service, choice));
    case Cause::long_waiting:
      return warn(
          fmt::format("It may only need more time to recover, but bruit cannot tell, because "
                      "the load also fails if it waits for {} s without a crash.",
                      wait));
    default:
      return;
  }
}

}  // namespace bruit::workbench
