#include "bruit/workbench/runs/request_controls.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <ranges>
#include <set>
#include <string>

#include "bruit/workbench/faults/fault_stretches.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/nodes/processes/sandbox_host.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t controlled_kinds_max = 4;
// A timeout as long as `recovery-timeout`, such as nginx's default, fires a little after it.
constexpr Duration timeout_margin = std::chrono::seconds(5);
// So many steps of the engine cost up to about half a minute of CPU time.
constexpr std::uint64_t kept_steps_max = 500'000;

// Nothing if the test has no fault, or one that lasts until the load has ended.
std::optional<Time> end_of_last_fault(const TestOptions& options, Time load_began) {
  if (options.faults.scenario == nullptr) return std::nullopt;
  FaultStretches stretches{FaultState(options)};
  for (const auto& [at, fault] : options.faults.scenario->faults) {
    if (!is_one_of<SyncDisks, RunLoad>(fault)) stretches.on_fault(fault, load_began + at);
  }
  std::optional<Time> end;
  for (const FaultStretch& stretch : stretches.so_far()) {
    if (!stretch.to) return std::nullopt;
    end = std::max(end, stretch.to);
  }
  return end;
}

class RequestControls {
 public:
  RequestControls(const TestOptions& options, const ControlRuns& runs)
      : options_(options), application_(*options.environment.application), runs_(runs) {}

  bool is_answered_without_faults(const AbandonedRequest& request) const {
    constexpr unsigned first_final_status = 200;
    const std::string shape = shape_of_message(request.label);
    const ControlResult result = runs_.run_load(with_control({.isolated_shape = shape}), {});
    auto alike = result.seen.segments.requests | std::views::filter([&](const LoadRequest& each) {
                   return shape_of_message(each.label) == shape;
                 });
    return !alike.empty() && std::ranges::all_of(alike, [](const LoadRequest& each) {
      return each.status >= first_final_status;
    });
  }

  // Returns nothing if the server replies in time, counted from `since`. The check does not run,
  // because its requests could release the one that hangs.
  std::optional<UnansweredRequest> keep_open(const AbandonedRequest& request, Time since) const {
    const Time late = since + application_.time_to_recover() + timeout_margin;
    const Time limit = std::max(request.abandoned + unanswered_wait, late);
    std::uint64_t steps = 0;
    bool has_reached_limit = false;
    const ControlResult result = runs_.run(
        with_control({.kept_connection = request.connection}, limit + timeout_margin),
        [&](const SandboxHost& host, Time due) {
          has_reached_limit = due > limit;
          return has_reached_limit || host.sockets()->segments().watch().record().kept_until ||
                 (due > late && ++steps > kept_steps_max);
        });
    const auto& [abandoned, kept_until] = result.record.abandoned;
    const Time ended = kept_until.value_or(has_reached_limit ? limit : result.record.ended);
    // A run that is not repeatable may have taken another course.
    const bool has_recurred = std::ranges::any_of(abandoned, [&](const AbandonedRequest& each) {
      return each.connection == request.connection && each.label == request.label;
    });
    if (!has_recurred || ended <= late) return std::nullopt;
    using End = UnansweredRequest::End;
    const End silence = has_reached_limit ? End::never_answered : End::not_simulated;
    return UnansweredRequest{request, ended - request.sent, kept_until ? End::answered : silence};
  }

 private:
  TestOptions with_control(RequestControl control, Time check_at = {}) const {
    auto application = std::make_shared<Application>(application_);
    application->request_control = std::move(control);
    application->flags.check_at = check_at.time_since_epoch();
    TestOptions options = options_;
    options.environment.application = std::move(application);
    return options;
  }

  const TestOptions& options_;
  const Application& application_;
  const ControlRuns& runs_;
};

}  // namespace

std::vector<UnansweredRequest> run_request_controls(const TestOptions& options,
                                                    const ApplicationRecord& record,
                                                    const Observations& seen, Time load_began,
                                                    const ControlRuns& runs) {
  std::vector<UnansweredRequest> found;
  // All that follows from a stale connection is one warning of its own.
  if (record.abandoned.all.empty() || !record.load || seen.segments.stale_link) return found;
  const std::optional<Time> healed = end_of_last_fault(options, load_began);
  if (!healed) return found;
  const RequestControls controls(options, runs);
  std::set<std::string> shapes;
  for (const AbandonedRequest& request : record.abandoned.all) {
    if (request.abandoned <= *healed || !shapes.insert(shape_of_message(request.label)).second) {
      continue;
    }
    if (shapes.size() > controlled_kinds_max) break;
    // A server that serves one connection at a time answers bruit's own only after the load.
    const bool has_own_requests = seen.segments.race || seen.segments.burst;
    const Time since = std::max(request.sent, has_own_requests ? record.load->ended : *healed);
    if (!controls.is_answered_without_faults(request)) continue;
    std::optional<UnansweredRequest> hung = controls.keep_open(request, since);
    if (!hung) continue;
    if (runs.is_interrupted()) break;
    found.push_back(*std::move(hung));
    if (found.back().end == UnansweredRequest::End::never_answered) break;
  }
  return found;
}

}  // namespace bruit::workbench
