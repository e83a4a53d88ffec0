#include "bruit/search/trials.h"

#include <algorithm>
#include <utility>

namespace bruit::workbench {

namespace {

constexpr std::chrono::milliseconds report_interval(100);

}  // namespace

HuntCase FailedTest::listed() const {
  HuntCase copy = test;
  if (!copy.scenario.operations && !test.is_of_application())
    copy.scenario.operations = outcome.record.seen.clients.load;
  return copy;
}

void Trials::start(Trial trial) { launch(entries_.emplace_back(Entry{.trial = std::move(trial)})); }

void Trials::launch(Entry& entry) {
  HuntCase test = entry.trial.test;
  test.is_cold = test.is_cold || !trusts_warm_starts_ || entry.warm_trace;
  entry.ticket = tickets_++;
  jobs_.start(test, entry.ticket);
}

// A test runs again without warm starts, unless such a run has already failed in the same way.
void Trials::receive(TestJobs::Done done) {
  Entry& entry = *std::ranges::find(entries_, done.ticket, &Entry::ticket);
  const std::string trace = done.record.repeatability.trace_hash;
  const bool is_warm = !done.record.seen.application.files.warm_programs.empty();
  TestOutcome outcome = classify(std::move(done.record), done.folder, entry.trial.test, policy_);
  if (is_warm && outcome.has_violation() && !cold_failures_.contains(outcome.failures) &&
      !is_stopping_) {
    jobs_.discard(done.folder);
    entry.warm_trace = trace;
    return launch(entry);
  }
  if (!is_warm && outcome.has_violation()) cold_failures_.insert(outcome.failures);
  if (entry.warm_trace && !outcome.was_merely_stopped() && trace != entry.warm_trace) {
    trusts_warm_starts_ = false;
  }
  if (entry.warm_trace && outcome.kind == TestOutcome::Kind::passed) {
    trusts_warm_starts_ = false;
    outcome.record.verdict.findings = {
        {std::string(finding_kinds::only_warm),
         Severity::doubt,
         {"it failed with warm starts, and passed without them. The later tests had none"}}};
    outcome = classify(std::move(outcome.record), {}, entry.trial.test, policy_);
  }
  const HuntCase& test = entry.trial.test;
  if (!progress_.baseline && test.is_of_application() && is_pilot(test.stage) &&
      test.scenario.faults.empty() && outcome.kind == TestOutcome::Kind::passed) {
    progress_.baseline = {test, {.folder = done.folder}};
  } else if (outcome.folder.empty()) {
    jobs_.discard(done.folder);
  }
  entry.trial.outcome = std::move(outcome);
  entry.has_ended = true;
}

void Trials::note_files(const TestRecord& record) {
  const std::vector<std::string>& shared = record.repeatability.shared_files;
  shared_files_.insert(shared.begin(), shared.end());
}

void Trials::note_usual(const Trial& trial) {
  const TestRecord& record = trial.outcome.record;
  if (is_pilot(trial.test.stage)) policy_.usual_rates = record.seen.application.rates;
  if (!trial.test.scenario.faults.empty()) return routine_lines_.add(trial.test, trial.outcome);
  for (const Verdict::Finding& finding : record.verdict.findings) {
    if (finding.kind == finding_kinds::server_error) policy_.usual_errors.insert(key_of(finding));
  }
}

std::optional<Trial> Trials::take_ready() {
  std::erase_if(entries_, [](const Entry& entry) { return entry.is_control && entry.has_ended; });
  bool must_wait = false;
  for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
    if (entry->has_ended && (entry->trial.is_beside || !must_wait)) {
      Trial trial = std::move(entry->trial);
      entries_.erase(entry);
      note_files(trial.outcome.record);
      note_usual(trial);
      return trial;
    }
    must_wait = must_wait || (is_ordered_ && !entry->trial.is_beside);
  }
  return std::nullopt;
}

std::optional<Trial> Trials::next() {
  report();
  if (std::optional<Trial> ready = take_ready()) return ready;
  if (std::optional<TestJobs::Done> done = jobs_.wait(report_interval)) receive(*std::move(done));
  return take_ready();
}

std::optional<TestOutcome> Trials::run_control(HuntCase test) {
  const auto await = [this](const auto& is_ready) {
    while (!is_ready() && !must_stop()) {
      report();
      if (std::optional<TestJobs::Done> done = jobs_.wait(report_interval))
        receive(*std::move(done));
    }
    return is_ready();
  };
  if (must_stop() || !await([&] { return running() < jobs_.width(test.time); }))
    return std::nullopt;
  launch(entries_.emplace_back(Entry{.trial = {std::move(test)}, .is_control = true}));
  if (!await([&] { return entries_.back().has_ended; })) return std::nullopt;
  TestOutcome outcome = std::move(entries_.back().trial.outcome);
  entries_.pop_back();
  ++progress_.controls;
  return outcome;
}

std::vector<Trial> Trials::stop_running_tests() {
  give_up_order();
  is_stopping_ = true;
  jobs_.interrupt();
  const auto end = std::min(Clock::now() + limits_.last_tests / 3,
                            limits_.deadline.value_or(Clock::time_point::max()));
  std::vector<Trial> stopped;
  while (pending_in_virtual_time() > 0 && Clock::now() < end) {
    if (std::optional<Trial> trial = next()) stopped.push_back(*std::move(trial));
  }
  return stopped;
}

std::optional<Trial> Trials::waiting_failure() const {
  for (const Entry& entry : entries_) {
    if (entry.has_ended && !entry.is_control && entry.trial.outcome.has_violation())
      return entry.trial;
  }
  return std::nullopt;
}

void Trials::cancel() {
  jobs_.cancel();
  entries_.clear();
  is_ordered_ = true;
  is_stopping_ = false;
}

std::size_t Trials::running(bool is_beside) const {
  return static_cast<std::size_t>(std::ranges::count_if(entries_, [=](const Entry& entry) {
    return !entry.has_ended && entry.trial.is_beside == is_beside;
  }));
}

std::size_t Trials::pending_in_virtual_time() const {
  return static_cast<std::size_t>(std::ranges::count_if(entries_, [](const Entry& entry) {
    return entry.trial.test.time == HuntTime::virtual_time;
  }));
}

bool Trials::has_ended_test() const { return std::ranges::any_of(entries_, &Entry::has_ended); }

void Trials::begin(HuntProgress::Phase phase) {
  note_time();
  progress_.phase = phase;
}

void Trials::note_time() {
  const Clock::time_point now = Clock::now();
  progress_.spent[static_cast<std::size_t>(progress_.phase)] += now - std::exchange(noted_, now);
}

void Trials::report() {
  note_time();
  auto awaited =
      std::ranges::find_if(entries_, [](const Entry& entry) { return !entry.trial.is_beside; });
  if (awaited == entries_.end()) awaited = entries_.begin();
  progress_.awaited_test = entries_.empty() ? "" : kind_of_test(awaited->trial.test);
  if (on_progress_) on_progress_(progress_);
}

bool Trials::must_stop(std::chrono::milliseconds margin) const {
  return is_interrupted() || (limits_.deadline && Clock::now() >= *limits_.deadline - margin);
}

}  // namespace bruit::workbench
