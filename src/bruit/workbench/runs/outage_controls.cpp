#include "bruit/workbench/runs/outage_controls.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

bool has_lost_session(const Observations& seen, const Observations& usual) {
  constexpr unsigned unauthorized = 401;
  constexpr unsigned forbidden = 403;
  std::multiset<std::pair<std::string, unsigned>> refusals;
  std::set<std::pair<std::string, unsigned>> others;
  const auto is_refusal = [](unsigned status) {
    return status == unauthorized || status == forbidden;
  };
  for (const LoadRequest& each : usual.segments.requests) {
    std::pair key(shape_of_message(each.label), each.status);
    is_refusal(each.status) ? void(refusals.insert(std::move(key)))
                            : void(others.insert(std::move(key)));
  }
  // A load may poll more often than in its control, and may test that it is refused without a
  // login.
  for (const LoadRequest& each : seen.segments.requests) {
    const std::pair key(shape_of_message(each.label), each.status);
    if (each.status != 0 && !others.contains(key) && !refusals.extract(key))
      return is_refusal(each.status);
  }
  return false;
}

bool may_have_written_twice(const ApplicationRecord& record, const Observations& seen) {
  return record.hidden_outage && !record.hidden_outage->resent_write.empty() &&
         !seen.segments.requests.empty() &&
         seen.segments.requests.back().status < first_server_error;
}

bool opens_connection(const Observations& seen, std::uint32_t host) {
  return std::ranges::any_of(seen.packets, [host](const PacketRecord& packet) {
    return packet.kind == PacketRecord::Kind::connect && packet.from == host && packet.to != host;
  });
}

class OutageControls {
 public:
  using Cause = HiddenOutageRecord::Cause;
  using Crash = HideOutage::Crash;

  OutageControls(const TestOptions& options, const ApplicationRecord& record,
                 const Observations& seen, const ControlRuns& runs)
      : options_(options),
        fault_(*find_fault<HideOutage>(*options.faults.scenario)),
        record_(record),
        outage_(record.hidden_outage.value()),
        seen_(seen),
        runs_(runs) {}

  Cause run() const {
    if (outage_.was_noticed || !outage_.ended) return Cause::noticed;
    const ControlResult usual = run_with(Crash::none, fault_.rest, start_time() + fault_.wait);
    if (!usual.has_load_passed()) return Cause::waiting;
    if (const auto cause = cause_in_replies(record_, seen_, usual.seen)) return *cause;
    if (fault_.crash == Crash::power_cut &&
        !run_with(Crash::kill, fault_.rest, fault_.wait).has_load_passed()) {
      return Cause::any_crash;
    }
    const ControlResult patient = run_patiently(fault_.crash, Duration());
    if (patient.has_load_passed()) return Cause::slow_recovery;
    if (const auto cause = cause_in_replies(patient.record, patient.seen, usual.seen))
      return *cause;
    if (!std::ranges::contains(usual.seen.disks.changes, fault_.host, &ChangeRecord::node) &&
        !opens_connection(usual.seen, fault_.host)) {
      return Cause::no_storage;
    }
    const Cause cause = cause_of_lasting_failure();
    if (cause == Cause::memory || cause == Cause::noticed) return cause;
    return run_patiently(Crash::none, start_time()).has_load_passed() ? cause : Cause::long_waiting;
  }

 private:
  // How long the services have needed to listen again.
  Duration start_time() const {
    return outage_.ended.value() - outage_.restarted.value() - fault_.wait;
  }

  ControlResult run_with(Crash crash, Duration rest, Duration wait,
                         bool repeats_setup = false) const {
    Scenario scenario = *options_.faults.scenario;
    HideOutage& fault = *find_fault<HideOutage>(scenario);
    fault.crash = crash;
    fault.rest = rest;
    fault.wait = wait;
    fault.repeats_setup = fault.repeats_setup || repeats_setup;
    return runs_.run_load(options_, std::move(scenario));
  }

  ControlResult run_patiently(Crash crash, Duration extra) const {
    return run_with(crash, fault_.rest, std::max(fault_.wait, outage_.long_wait) + extra,
                    /*repeats_setup=*/fault_.request == 0);
  }

  static std::optional<Cause> cause_in_replies(const ApplicationRecord& record,
                                               const Observations& seen,
                                               const Observations& usual) {
    if (has_lost_session(seen, usual)) return Cause::lost_session;
    return may_have_written_twice(record, seen) ? std::optional(Cause::resent_write) : std::nullopt;
  }

  // A service that calls others may fail once on a stale connection, and bruit resends no request
  // under TLS. Only the control of a kill after a reply has that error too.
  Cause cause_of_lasting_failure() const {
    if (fault_.crash == Crash::kill && fault_.request > 0) {
      const bool is_stored_later =
          run_with(Crash::kill, fault_.rest + outage_.long_wait, fault_.wait).has_load_passed();
      return is_stored_later ? Cause::early_reply : Cause::memory;
    }
    if (std::ranges::any_of(outage_.unshielded_hosts, [&](std::uint32_t host) {
          return host != fault_.host && opens_connection(seen_, host);
        })) {
      return Cause::noticed;
    }
    return fault_.crash == Crash::power_cut && !fails_without_loss() ? Cause::power_cut
                                                                     : Cause::no_recovery;
  }

  // A power cut also leaves dead connections, and most databases have unsynced files that they can
  // rebuild. After a sync of all disks, only the connections remain as the cause.
  bool fails_without_loss() const {
    Scenario scenario = *options_.faults.scenario;
    // An outage before the first request delays the load, and begins at the time of its line.
    const Time start =
        fault_.request > 0
            ? record_.load.value().began
            : outage_.began -
                  std::ranges::find_if(scenario.faults, is_one_of<HideOutage>, &TimedFault::fault)
                      ->at;
    const Duration at =
        std::max<Duration>(outage_.crashed.value() - start - std::chrono::microseconds(1), {});
    scenario.faults.insert(std::ranges::upper_bound(scenario.faults, at, {}, &TimedFault::at),
                           {.at = at, .fault = SyncDisks{}});
    return !runs_.run_load(options_, std::move(scenario)).has_load_passed();
  }

  const TestOptions& options_;
  const HideOutage& fault_;
  const ApplicationRecord& record_;
  const HiddenOutageRecord& outage_;
  const Observations& seen_;
  const ControlRuns& runs_;
};

}  // namespace

void run_outage_controls(const TestOptions& options, ApplicationRecord& record,
                         const Observations& seen, const ControlRuns& runs) {
  if (!record.hidden_outage || !record.load || record.load->has_passed) return;
  const Application& application = *options.environment.application;
  const Scenario& scenario = *options.faults.scenario;
  const HideOutage& fault = *find_fault<HideOutage>(scenario);
  if (fault.crash == HideOutage::Crash::none || application.hosts[fault.host].is_volatile ||
      !std::ranges::all_of(scenario.faults, is_one_of<HideOutage, SyncDisks>, &TimedFault::fault)) {
    return;
  }
  record.hidden_outage->long_wait =
      std::max<Duration>(std::chrono::minutes(1), application.time_to_recover());
  const HiddenOutageRecord::Cause cause = OutageControls(options, record, seen, runs).run();
  record.has_interrupted_control = runs.is_interrupted();
  if (!record.has_interrupted_control) record.hidden_outage->cause = cause;
}

}  // namespace bruit::workbench
