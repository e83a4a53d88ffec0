#include "bruit/workbench/judge/segment_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

constexpr unsigned first_client_error = 400;
constexpr unsigned service_unavailable = 503;

bool is_server_error(const LoadRequest& request) {
  return request.status >= first_server_error &&
         !(request.status == service_unavailable && request.has_retry_after);
}

bool is_violation_found(const Verdict::Finding& finding) {
  return finding.severity == Severity::violation;
}

void add_server_error(ApplicationFindings& verdict, const LoadRequest& request, Severity severity,
                      Sentences text) {
  Verdict::Finding& finding = verdict.add(finding_kinds::server_error, severity, std::move(text));
  finding.time = request.ended;
  finding.message = fmt::format("{} got status {}", request.label, request.status);
}

// A correct server may give up on a call that bruit has delayed.
Severity severity_of_error(const ApplicationFindings& verdict, const LoadRequest& request,
                           bool was_delayed) {
  return was_delayed && request.has_given_up() ? verdict.severity_of(finding_kinds::server_error)
                                               : Severity::violation;
}

// The copy may win, and a server may then refuse the load's own request. A check that relies on
// the rest of that load says nothing about the server.
void excuse_lost_race(ApplicationFindings& verdict, const LoadRequest& original) {
  const std::optional<CommandRun>& load = verdict.record.load;
  if (original.status < first_client_error || !load || load->has_passed) return;
  for (Verdict::Finding& finding : verdict.findings) {
    if (finding.kind != finding_kinds::check_failed) continue;
    finding.severity = Severity::note;
    finding.text = {
        fmt::format("The check failed after the copy of \"{}\" had won, and the load had ended "
                    "with status {} for its own request. That is no failure.",
                    original.label, original.status)};
  }
}

// A load that has failed at the first reply never comes to its next request.
std::string why_overlap_is_void(const ApplicationFindings& verdict,
                                const SegmentObservations::Race& race) {
  using Flaw = SegmentObservations::Race::Flaw;
  if (race.flaw == Flaw::no_reply) return "one of them got no whole reply that bruit could keep";
  if (race.flaw == Flaw::deadline) return "a server gave up on the call that bruit was holding";
  const std::optional<CommandRun>& load = verdict.record.load;
  if (race.flaw == Flaw::none && (race.was_claimed || !load || !load->has_passed)) return {};
  return "the load did not go on with exactly the second one. That request may contain a time, or "
         "depend on the first reply";
}

// Returns whether the test shows nothing.
bool note_void_overlap(ApplicationFindings& verdict, const SegmentObservations::Race& race) {
  const std::string why = why_overlap_is_void(verdict, race);
  if (why.empty()) return false;
  std::erase_if(verdict.findings, [](const auto& each) { return each.severity != Severity::note; });
  verdict.add(finding_kinds::void_overlap, Severity::note,
              {fmt::format("The overlap of \"{}\" and \"{}\" shows nothing, because {}.",
                           race.original.label, race.other.label, why)});
  return true;
}

void judge_race(ApplicationFindings& verdict, const SegmentObservations::Race& race) {
  if (!race.is_with_next) excuse_lost_race(verdict, race.original);
  if (race.is_with_next && note_void_overlap(verdict, race)) return;
  const LoadRequest& failed = is_server_error(race.other) ? race.other : race.original;
  if (!is_server_error(failed)) return;
  const std::string name = race.is_with_next ? fmt::format(" to \"{}\"", failed.label) : "";
  add_server_error(
      verdict, failed, severity_of_error(verdict, failed, race.held != 0),
      {fmt::format("The reply{} had status {} {}.", name, failed.status,
                   verdict.cause_at(Time::max())),
       fmt::format("A server may refuse {} with a status such as 409, or with 503 and Retry-After.",
                   race.is_with_next ? "a conflicting request" : "a duplicate")});
}

// A load that goes on after errors hides them from its status. A search passes over those that its
// baseline has too, and so each needs a finding of its own.
void judge_replies(ApplicationFindings& verdict, const std::vector<LoadRequest>& requests) {
  constexpr std::size_t kinds_max = 20;
  const bool is_usual = verdict.faults.empty();
  if (std::ranges::any_of(verdict.faults, &FaultStory::Entry::may_fail_load) ||
      (!is_usual && std::ranges::any_of(verdict.findings, is_violation_found))) {
    return;
  }
  std::set<std::pair<std::string, unsigned>> kinds;
  for (const LoadRequest& request : requests) {
    const Time ended = verdict.evidence.load_began + request.ended.value_or(Duration());
    if (!is_server_error(request) || (!is_usual && !verdict.had_fault_by(ended)) ||
        kinds.size() == kinds_max ||
        !kinds.emplace(shape_of_message(request.label), request.status).second) {
      continue;
    }
    Sentences text{fmt::format("The reply to \"{}\" had status {} {}.", request.label,
                               request.status, verdict.cause_at(ended))};
    if (is_usual) {
      add_server_error(verdict, request, Severity::note, kinds.size() == 1 ? text : Sentences());
      continue;
    }
    const bool is_late = has_fault<StrikeSegment>(*verdict.evidence.options.faults.scenario);
    const Severity severity = severity_of_error(verdict, request, is_late);
    if (severity == Severity::violation) {
      text.emplace_back("The load went on, but a user would have seen that error.");
    }
    add_server_error(verdict, request, severity, std::move(text));
  }
}

// Many teams accept that such a request fails, so all its consequences are one warning.
void judge_stale_connection(ApplicationFindings& verdict, HostLink link, bool is_forgotten) {
  const auto is_consequence = [](const Verdict::Finding& each) {
    return each.severity == Severity::violation && each.kind != finding_kinds::assertion;
  };
  const auto first = std::ranges::find_if(verdict.findings, is_consequence);
  if (first == verdict.findings.end()) return;
  Verdict::Finding finding = *first;
  std::erase_if(verdict.findings, is_consequence);
  finding.kind = finding_kinds::idle_connection;
  finding.severity = verdict.severity_of(finding.kind);
  const std::string& client = verdict.hosts[link.from];
  const std::string remedy =
      is_forgotten
          ? fmt::format(
                "A NAT or a load balancer does that. Let {} close idle connections sooner, or "
                "send TCP keep-alive probes.",
                client)
          : fmt::format("Let {} close idle connections sooner than {} does, or retry the request.",
                        client, verdict.hosts[link.to]);
  if (finding.severity == Severity::warning) {
    const std::string words =
        finding.message.empty() ? "" : fmt::format(" It wrote \"{}\".", finding.message);
    finding.text = {fmt::format("{}{} {}", finding.text.front(), words, remedy)};
  } else {
    finding.text.push_back(remedy);
  }
  verdict.findings.push_back(std::move(finding));
}

// A read may wait for the effect of a write, as a client does that polls for the result of its job.
bool follows_failed_write(const ApplicationFindings& verdict, const AbandonedRequest& request) {
  return request.only_reads &&
         std::ranges::any_of(verdict.evidence.application->seen.segments.requests,
                             [&](const LoadRequest& each) {
                               return !each.only_reads &&
                                      verdict.evidence.load_began + each.sent < request.abandoned &&
                                      (each.status == 0 || each.status >= first_client_error);
                             });
}

void judge_unanswered(ApplicationFindings& verdict, const UnansweredRequest& unanswered) {
  using End = UnansweredRequest::End;
  const auto& [request, waited, end] = unanswered;
  const std::string_view kind = finding_kinds::unanswered_request;
  const std::string& server = verdict.hosts[request.server];
  const std::string length = core::format_duration(
      waited > std::chrono::minutes(3) ? std::chrono::floor<std::chrono::minutes>(waited)
                                       : std::chrono::floor<std::chrono::seconds>(waited));
  const std::string cause = verdict.cause_at(request.abandoned);
  const bool is_sure = end == End::never_answered && !follows_failed_write(verdict, request);
  const Severity severity = is_sure ? Severity::violation : verdict.severity_of(kind);
  Sentences text{
      fmt::format("{} {} the request \"{}\" {}.", server,
                  end == End::never_answered ? "never answered" : "needed too long for",
                  request.label, cause),
      fmt::format("{} stayed up, and had the whole request, which it answers without faults. In a "
                  "rerun that kept the connection open, it {} after {}.",
                  server, end == End::answered ? "replied" : "had not replied", length),
      end == End::answered
          ? "Give its calls a shorter timeout, or raise recovery-timeout in the file."
          : "Look for a wait without a timeout, as for a lock, a pool or the reply to a lost "
            "call."};
  if (severity != Severity::violation) text = {fmt::to_string(fmt::join(text, " "))};
  std::erase_if(verdict.findings, [&](const Verdict::Finding& each) {
    return severity == Severity::violation && each.kind == finding_kinds::void_overlap;
  });
  Verdict::Finding& finding = verdict.add(kind, severity, std::move(text));
  finding.node = server;
  finding.time = request.abandoned - verdict.evidence.load_began;
  finding.message = fmt::format("{} got no reply", request.label);
}

}  // namespace

void judge_segments(ApplicationFindings& verdict) {
  const SegmentObservations& seen = verdict.evidence.application->seen.segments;
  const ApplicationRecord& record = verdict.record;
  seen.race ? judge_race(verdict, *seen.race) : judge_replies(verdict, seen.requests);
  if (seen.stale_link) {
    const RepeatLoad* const repeat =
        find_fault<RepeatLoad>(*verdict.evidence.options.faults.scenario);
    judge_stale_connection(verdict, *seen.stale_link, repeat != nullptr && repeat->forgets);
  }
  for (const UnansweredRequest& request : record.unanswered) judge_unanswered(verdict, request);
  if (record.has_interrupted_control) {
    verdict.add(finding_kinds::interrupted, Severity::doubt,
                {"The test was interrupted before its controls had ended."});
  }
  if (std::ranges::contains(seen.struck, 0)) {
    verdict.add(
        finding_kinds::missed_segment, Severity::note,
        {"A fault at a segment had no effect. Its link had fewer segments during the load, or the "
         "segment lacked the HTTP request that a race, an overlap, a burst or a refusal needs."});
  }
  if (record.is_rest_cut_short && record.first_load && record.load) {
    verdict.add(
        finding_kinds::short_rest, Severity::note,
        {fmt::format("The rest was cut short after {}, because the services were busy without "
                     "any load. So it has not reached their longer timeouts.",
                     core::format_duration(std::chrono::floor<std::chrono::seconds>(
                         record.load->began - record.first_load->ended)))});
  }
}

}  // namespace bruit::workbench
