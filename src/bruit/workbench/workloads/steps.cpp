#include "bruit/workbench/workloads/steps.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <numeric>
#include <utility>
#include <variant>

#include "bruit/workbench/faults/fault_stretches.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

// Programs retry with growing waits, which a longer fault makes longer.
constexpr Duration first_check_wait = std::chrono::seconds(10);
constexpr Duration last_check_wait = std::chrono::seconds(50);
constexpr Duration usual_fault_length = std::chrono::seconds(30);

// What a resumed or restarted service does with its backlog takes some round trips.
constexpr Duration rest_after_faults = std::chrono::seconds(1);
constexpr Duration retransmission_wait_max = std::chrono::seconds(120);  // Linux's TCP_RTO_MAX
// One host that only polls has up to half as many events in a window.
constexpr std::uint64_t events_per_host_max = 200'000;

// A fault without an end lasts until the load has ended.
template <typename Predicate>
Duration longest_fault_of(const TestOptions& options, const Predicate& counts) {
  FaultStretches stretches{FaultState(options)};
  if (options.faults.scenario != nullptr) {
    for (const auto& [at, fault] : options.faults.scenario->faults)
      stretches.on_fault(fault, Time(at));
  }
  const Time heal(std::max(options.load.time_limit, options.environment.application->load.timeout));
  Duration longest{};
  for (const FaultStretch& each : stretches.so_far()) {
    if (!counts(each.fault)) continue;
    const Time to = each.to.value_or(heal);
    const Time start_of_run(to < Time() ? setup_origin
                                        : -options.environment.application->setup.timeout);
    longest = std::max(longest, to - std::max(each.from, start_of_run));
  }
  return longest;
}

// A check that passes too early would miss a request that a cut has held back, such as a write
// after the end of its lease. TCP doubles its waits, so that request arrives at the latest as long
// after the cut as the cut has lasted.
Duration rest_before_check(const TestOptions& options) {
  if (options.faults.scenario == nullptr || options.faults.scenario->faults.empty()) return {};
  const Duration cut = longest_fault_of(options, is_one_of<CutLinks, StartPartition>);
  Duration delay{};
  for (const TimedFault& timed : options.faults.scenario->faults) {
    if (const auto* const strike = std::get_if<StrikeSegment>(&timed.fault)) delay += strike->delay;
    const auto* const overlap = std::get_if<OverlapRequests>(&timed.fault);
    if (overlap != nullptr && overlap->hold) delay += overlap->hold->delay;
  }
  return rest_after_faults + delay +
         std::max(std::min(cut, retransmission_wait_max),
                  longest_shutdown(*options.faults.scenario));
}

// When the attempts of the check begin, if each takes no time. A long recovery has attempts at
// doubling times, so that a test which recovers early does not wait for all of it.
std::vector<Duration> times_of_checks(const TestOptions& options) {
  const std::optional<Duration> timeout = options.environment.application->recovery_timeout;
  if (!timeout && options.environment.application->is_command())
    return {{}};  // Nothing runs that could recover.
  if (!timeout) {
    const Duration longest = longest_fault_of(options, [](const Fault&) { return true; });
    return {{},
            first_check_wait,
            first_check_wait + (longest > usual_fault_length ? 2 * longest : last_check_wait)};
  }
  std::vector<Duration> times{{}};
  if (first_check_wait < *timeout) times.push_back(first_check_wait);
  for (Duration time = first_check_wait + last_check_wait; time < *timeout; time *= 2) {
    times.push_back(time);
  }
  times.push_back(*timeout);
  return times;
}

void plan_checks(TestOptions& options) {
  auto application = std::make_shared<Application>(*options.environment.application);
  std::vector<Duration> times = times_of_checks(options);
  application->check_attempts = times.size();
  while (application->flags.waits_for_check && times.back() < late_check_wait_max) {
    times.push_back(std::clamp(2 * times.back(), first_check_wait, late_check_wait_max));
  }
  std::adjacent_difference(times.begin(), times.end(), times.begin());
  application->check_waits = std::move(times);
  options.environment.application = std::move(application);
}

// The host of the steps delays a check, also until a further load has ended, and waits for the
// services after it.
Duration longest_step_of(const TestOptions& options) {
  constexpr Duration last_starts = std::chrono::minutes(1);
  const Application& application = *options.environment.application;
  const RepeatLoad* const repeat =
      options.faults.scenario ? find_fault<RepeatLoad>(*options.faults.scenario) : nullptr;
  Duration load = application.load.timeout + race_length_max;
  if (const HideOutage* const outage =
          options.faults.scenario ? find_fault<HideOutage>(*options.faults.scenario) : nullptr) {
    load += outage->rest + outage->wait + application.time_to_recover() +
            application.setup.timeout + last_starts;
  }
  return load +
         std::max(load + (repeat != nullptr ? repeat->rest : Duration()),
                  application.flags.check_at.value_or(Duration()) + application.check.timeout +
                      application.time_to_recover() + last_starts);
}

// Without faults, a failed load decides the test. The check of a control must still run, because a
// search compares its words.
bool would_check_repeat_failure(const TestOptions& options) {
  const Application& application = *options.environment.application;
  return application.load.text == application.check.text &&
         application.flags == ApplicationFlags() &&
         (options.faults.scenario == nullptr || options.faults.scenario->faults.empty());
}

}  // namespace

// The host replies by itself, so the client never gives up.
StepRules::StepRules(const TestOptions& options)
    : timeout_(longest_step_of(options) + client_timeout),
      check_waits_(options.environment.application->check_waits),
      needs_passed_load_(would_check_repeat_failure(options)) {}

Turn StepRules::next(Random& /*random*/, std::span<const std::uint32_t> /*free_workers*/) {
  return {.operation = listed({}), .worker = {}, .is_last = true};
}

Operation StepRules::listed(const Invocation& /*invocation*/) {
  return {.f = to_string(Step::load), .value = Nil{}};
}

std::optional<FinalOperation> StepRules::final_operation(std::uint32_t /*worker*/,
                                                         std::uint32_t step, Duration /*elapsed*/,
                                                         Random& /*random*/) {
  if (has_check_passed_ || needs_passed_load_ || step >= check_waits_.size()) return std::nullopt;
  return FinalOperation{{.f = to_string(Step::check), .value = Nil{}}, check_waits_[step]};
}

bool StepRules::go_on(std::uint32_t /*worker*/, Operation& operation, OpValue& /*value*/) {
  needs_passed_load_ = false;
  has_check_passed_ = operation.f == to_string(Step::check);
  return false;
}

std::variant<OpValue, BadReply> StepRules::result(const Operation& operation,
                                                  const boost::json::object& /*body*/) const {
  return operation.value;
}

// The engine heals all faults once both the time limit and the load have ended.
void settle_application_test(TestOptions& options) {
  Duration last{};
  if (options.faults.scenario != nullptr) {
    for (const auto& [at, fault] : options.faults.scenario->faults) {
      const auto* const stall = std::get_if<StallLinks>(&fault);
      last = std::max(last, at + (stall == nullptr ? Duration::zero() : stall->duration));
    }
  }
  options.load.time_limit = last + std::chrono::microseconds(1);
  options.load.recovery = rest_before_check(options);
  if (!options.environment.event_limit)
    options.environment.event_limit = events_per_host_max * options.load.nodes.size();
  options.load.concurrency = 1;
  options.policy.allows_failures = true;
  plan_checks(options);
}

}  // namespace bruit::workbench
