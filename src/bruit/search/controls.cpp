#include "bruit/search/controls.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t known_controls_max = 32;

HuntCase without_faults(HuntCase test) {
  test.scenario = {};
  test.aims.clear();
  test.application = {};
  test.syncs_first = false;
  test.stage = SearchStage::control;
  return test;
}

// An exit with status 0 is only a note in a test without faults, and the failure on an idle
// connection is mostly a warning. Both need a control all the same.
FailureKeys accusations_in(const TestOutcome& outcome, std::string_view mild_kind) {
  FailureKeys keys;
  for (const Verdict::Finding& finding : outcome.record.verdict.findings) {
    if (finding.severity == Severity::violation || finding.kind == mild_kind) {
      keys.insert(key_of(finding));
    }
  }
  return keys;
}

FailureKeys of_kinds(FailureKeys keys, std::initializer_list<std::string_view> kinds) {
  std::erase_if(keys,
                [&](const FailureKey& key) { return !std::ranges::contains(kinds, key.kind); });
  return keys;
}

FailureKeys of_steps(FailureKeys keys) {
  namespace kinds = finding_kinds;
  return of_kinds(std::move(keys), {kinds::start_timeout, kinds::load_failed, kinds::check_failed,
                                    kinds::check_repeated, kinds::assertion, kinds::server_error});
}

HuntCase with_only(HuntCase test, Fault fault) {
  test = without_faults(std::move(test));
  test.scenario.faults = {{{}, std::move(fault)}};
  return test;
}

HuntCase equally_long(const Trial& trial) {
  HuntCase control = without_faults(trial.test);
  control.application.check_at =
      std::chrono::ceil<std::chrono::seconds>(trial.outcome.record.seen.application.judged_at);
  return control;
}

}  // namespace

const TestOutcome* Controls::outcome_of(const HuntCase& control) {
  auto known = std::ranges::find(known_, control, &Trial::test);
  if (known == known_.end()) {
    std::optional<TestOutcome> outcome = trials_.run_control(control);
    if (!outcome) return nullptr;
    Observations& seen = outcome->record.seen;
    if (!usual_lines_ && control.scenario.faults.empty()) {
      usual_lines_ = std::move(seen.application.log_lines);
    }
    seen.packets = {};
    if (known_.size() == known_controls_max) known_.erase(known_.begin());
    known = known_.insert(known_.end(), {control, *std::move(outcome)});
  }
  return known->outcome.record.verdict.validity() == Validity::unknown ? nullptr : &known->outcome;
}

FailureKeys Controls::failures_in(const HuntCase& control) {
  const TestOutcome* const outcome = outcome_of(control);
  lacks_verdict_ = lacks_verdict_ || outcome == nullptr;
  return outcome == nullptr ? FailureKeys() : accusations_in(*outcome, finding_kinds::clean_exit);
}

bool Controls::remove(Trial& trial, const FailureKeys& innocent, const std::string& note) {
  const auto is_innocent = [&](const FailureKey& key) { return has_key_like(innocent, key); };
  if (std::ranges::none_of(accusations_in(trial.outcome, finding_kinds::idle_connection),
                           is_innocent)) {
    return false;
  }
  trial.outcome = excuse(std::move(trial.outcome), innocent, note, trial.test, trials_.policy());
  return true;
}

// A service that does not start remains a finding.
void Controls::examine_setup(Trial& trial) {
  if (of_steps(trial.outcome.failures).empty()) return;
  HuntCase twice = without_faults(trial.test);
  twice.application.repeats_setup = true;
  remove(trial, of_steps(failures_in(twice)),
         "`setup` cannot be repeated: the test also fails if it runs twice without any fault. So a "
         "fault during `setup` can show only a service that does not start. Make `setup` "
         "idempotent, or add setup-faults = false to the file.");
}

void Controls::examine_race(Trial& trial) {
  const Observations& seen = trial.outcome.record.seen;
  const LoadRequest request = seen.segments.race.value().original;
  const StrikeSegment* const strike = find_fault<StrikeSegment>(trial.test.scenario);
  StrikeSegment apart;
  for (const auto& [packet, number] : numbered_segments(seen.packets)) {
    if (packet->order == request.order) apart = {{packet->from, packet->to}, number};
  }
  if (apart == StrikeSegment()) {  // The record is too long to have it.
    lacks_verdict_ = true;
    return;
  }
  if (strike != nullptr) apart.replica = strike->replica;
  for (const auto order : {StrikeSegment::Action::copy_last, StrikeSegment::Action::copy_first}) {
    if (!trial.outcome.has_violation()) return;
    apart.action = order;
    remove(trial, failures_in(with_only(trial.test, apart)),
           fmt::format("The test also fails if \"{}\" is sent twice without an overlap, so that is "
                       "no race. That request may not be idempotent.",
                       request.label));
  }
}

// A check can fail with other words if the copies have taken effect in another order.
void Controls::examine_burst(Trial& trial) {
  if (!trial.outcome.has_violation()) return;
  StrikeSegment apart = *find_fault<StrikeSegment>(trial.test.scenario);
  apart.action = StrikeSegment::Action::in_turn;
  FailureKeys innocent = failures_in(with_only(trial.test, apart));
  if (!of_kinds(innocent, {finding_kinds::check_failed}).empty()) {
    innocent.merge(of_kinds(trial.outcome.failures, {finding_kinds::check_failed}));
  }
  remove(trial, innocent,
         fmt::format("The test also fails if the copies of \"{}\" are sent in turn, so their burst "
                     "is not to blame. That request may not be idempotent.",
                     trial.outcome.record.seen.segments.burst.value().original.label));
}

// A step that expects the order of the load can fail with other words in each order. The reversed
// one comes first, because it mostly makes the other needless.
void Controls::examine_overlap(Trial& trial, OverlapRequests overlap) {
  const SegmentObservations::Race race = trial.outcome.record.seen.segments.race.value();
  const std::string both = fmt::format("\"{}\" and \"{}\"", race.original.label, race.other.label);
  overlap.hold.reset();
  overlap.is_apart = true;
  for (const bool is_reversed : {true, false}) {
    if (!trial.outcome.has_violation()) return;
    overlap.is_reversed = is_reversed;
    const HuntCase control = with_only(trial.test, overlap);
    const TestOutcome* const outcome = outcome_of(control);
    if (outcome != nullptr &&
        (!outcome->record.seen.segments.race ||
         outcome->record.verdict.find(finding_kinds::void_overlap) != nullptr)) {
      remove(trial, FailureKeys(trial.outcome.failures),
             fmt::format("No overlap of {} counts, because the load does not go on in the same way "
                         "if they are sent apart.",
                         both));
      return;
    }
    FailureKeys innocent = failures_in(control);
    for (const std::string_view step : {finding_kinds::load_failed, finding_kinds::check_failed}) {
      if (!of_kinds(innocent, {step}).empty())
        innocent.merge(of_kinds(trial.outcome.failures, {step}));
    }
    const bool hides_check = trial.outcome.has_failure_of_kind(finding_kinds::check_failed) &&
                             !of_kinds(innocent, {finding_kinds::check_failed}).empty();
    remove(trial, innocent,
           hides_check
               ? fmt::format("The check also fails if {} are sent apart{}, so it cannot show a "
                             "race of the two. Let it accept both orders.",
                             both, is_reversed ? " in the other order" : "")
               : "");
  }
}

void Controls::examine_further_loads(Trial& trial) {
  const auto is_load = [](const TimedFault& timed) { return is_one_of<RunLoad>(timed.fault); };
  HuntCase only_loads = without_faults(trial.test);
  std::ranges::copy_if(trial.test.scenario.faults, std::back_inserter(only_loads.scenario.faults),
                       is_load);
  FailureKeys innocent = failures_in(only_loads);
  std::erase_if(innocent,
                [](const FailureKey& key) { return key.kind == finding_kinds::load_failed; });
  if (innocent.empty()) return;
  HuntCase once = trial.test;
  std::erase_if(once.scenario.faults, is_load);
  std::optional<TestOutcome> outcome = trials_.run_control(once);
  const FailureKeys excused = outcome ? FailureKeys() : trial.outcome.failures;
  if (outcome) trial = {std::move(once), *std::move(outcome), trial.tag};
  trial.outcome =
      excuse(std::move(trial.outcome), excused,
             "The load cannot be repeated: the test also fails if it runs several times "
             "without any fault. So it ran only once in a series of outages or errors, which "
             "may hide a leak. Let each run of the load use its own data.",
             trial.test, trials_.policy());
}

// The second run of a load can fail with other words than the first, or than the check.
void Controls::examine_rest(Trial& trial, RepeatLoad repeat) {
  if (!repeat.is_plain()) {
    const FailureKeys stale =
        of_kinds(accusations_in(trial.outcome, finding_kinds::idle_connection),
                 {finding_kinds::idle_connection});
    // The search has that test too, and reports it if its controls confirm it.
    if (!stale.empty() && !failures_in(with_only(trial.test, RepeatLoad{repeat.rest})).empty()) {
      remove(trial, stale, {});
    }
  }
  if (!trial.outcome.has_violation()) return;
  FailureKeys innocent = failures_in(with_only(trial.test, RepeatLoad{}));
  if (!of_steps(innocent).empty()) innocent.merge(of_steps(trial.outcome.failures));
  remove(trial, innocent,
         "The load cannot be repeated: the test also fails if it runs twice without a rest. So no "
         "test could show what a rest does. Let each run of the load use its own data.");
  if (of_steps(trial.outcome.failures).empty()) return;
  if (of_kinds(failures_in(equally_long(trial)), {finding_kinds::check_failed}).empty()) return;
  remove(trial, of_steps(trial.outcome.failures),
         fmt::format("The test expires: its check also fails if it merely waits for {}, as with a "
                     "token of `setup`. So no test could show what a rest does.",
                     core::format_duration(repeat.rest)));
}

// The time may not matter either, as for a flaky check.
std::optional<Trial> Controls::examine_without_faults(Trial& trial) {
  const FailureKeys failures = trial.outcome.failures;
  const HuntCase delayed = equally_long(trial);
  std::optional<Trial> faultless;
  if (failures.empty() || !remove(trial, failures_in(delayed), {})) return faultless;
  for (const HuntCase& control : {delayed, without_faults(trial.test)}) {
    const TestOutcome* const outcome = outcome_of(control);
    if (outcome == nullptr || !outcome->shows_one_of(failures)) break;
    faultless = {control, *outcome};
  }
  return faultless;
}

std::optional<Trial> Controls::examine(Trial& trial) {
  const Scenario& scenario = trial.test.scenario;
  if (!trial.test.is_of_application() || scenario.faults.empty()) return std::nullopt;
  const RepeatLoad* const repeat = find_fault<RepeatLoad>(scenario);
  if (repeat == nullptr && has_confirmed(trial.outcome.failures)) return std::nullopt;
  lacks_verdict_ = false;
  if (repeat != nullptr) examine_rest(trial, *repeat);
  if (has_fault<RunLoad>(scenario)) examine_further_loads(trial);
  if (trial.outcome.record.seen.segments.race) {
    const OverlapRequests* const overlap = find_fault<OverlapRequests>(scenario);
    overlap != nullptr ? examine_overlap(trial, *overlap) : examine_race(trial);
  }
  if (trial.outcome.record.seen.segments.burst) examine_burst(trial);
  std::optional<Trial> faultless = examine_without_faults(trial);
  if (scenario.faults.front().precedes_load()) examine_setup(trial);
  if (!lacks_verdict_)
    confirmed_.insert(trial.outcome.failures.begin(), trial.outcome.failures.end());
  return faultless;
}

void Controls::describe(const HuntCase& test, TestOutcome& outcome) const {
  const LineKinds* const usual = usual_lines_ ? &*usual_lines_ : nullptr;
  std::vector<QuotedLine>& log = outcome.record.verdict.story.log;
  trials_.routine_lines().remove_from(log, test);
  outcome.why = describe_failure(outcome, test, usual);
  outcome.log = describe_log(log, usual);
}

bool Controls::has_confirmed(const FailureKeys& failures) const {
  return std::ranges::includes(confirmed_, failures);
}

}  // namespace bruit::workbench
