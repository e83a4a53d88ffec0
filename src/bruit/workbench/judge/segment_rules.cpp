#include "bruit/workbench/judge/segment_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

constexpr unsigned first_client_error = 400;
constexpr unsigned first_server_error = 500;
constexpr unsigned service_unavailable = 503;

bool is_server_error(const LoadRequest& request) {
  return request.status >= first_server_error &&
         !(request.status == service_unavailable && request.has_retry_after);
}

// The copy may win, and a server may then refuse the load's own request. A check that relies on
// the rest of that load says nothing about the server.
void judge_race(ApplicationFindings& verdict, const SegmentObservations::Race& race) {
  const std::optional<CommandRun>& load = verdict.record.load;
  if (race.original.status >= first_client_error && load && !load->has_passed) {
    for (Verdict::Finding& finding : verdict.findings) {
      if (finding.kind != finding_kinds::check_failed) continue;
      finding.severity = Severity::note;
      finding.text = {
          fmt::format("The check failed after the copy of \"{}\" had won, and the load had ended "
                      "with status {} "
                      "for its own request. That is no failure.",
                      race.original.label, race.original.status)};
    }
  }
  const LoadRequest& failed = is_server_error(race.copy) ? race.copy : race.original;
  if (!is_server_error(failed)) return;
  Verdict::Finding& finding = verdict.add(
      finding_kinds::server_error, Severity::violation,
      {fmt::format("The reply had status {} {}.", failed.status, verdict.cause_at(Time::max())),
       "A server may refuse a duplicate with a status such as 409, or with 503 and Retry-After."});
  finding.time = failed.ended;
  finding.message = fmt::format("{} got status {}", failed.label, failed.status);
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

}  // namespace

void judge_segments(ApplicationFindings& verdict) {
  const SegmentObservations& seen = verdict.evidence.application->seen.segments;
  const ApplicationRecord& record = verdict.record;
  if (seen.race) judge_race(verdict, *seen.race);
  if (seen.stale_link) {
    const RepeatLoad* const repeat =
        find_fault<RepeatLoad>(*verdict.evidence.options.faults.scenario);
    judge_stale_connection(verdict, *seen.stale_link, repeat != nullptr && repeat->forgets);
  }
  if (std::ranges::count(seen.struck, 0) > 0) {
    verdict.add(
        finding_kinds::missed_segment, Severity::note,
        {"A fault at a segment had no effect. Its link had fewer segments during the load, or "
         "a race found no open POST, PUT, PATCH or DELETE of the load."});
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
