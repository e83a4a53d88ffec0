#include "bruit/workbench/runs/stopped_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <ranges>
#include <stdexcept>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/sandbox/crash_signals.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/fault_stretches.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/runs/sandboxed_run.h"
#include "bruit/workbench/trace/trace_hash.h"

namespace bruit::workbench {
namespace {

class CourseWatcher : public RunWatcher {
 public:
  void on_sent(const Packet& packet) override { messages_.on_sent(packet); }
  void on_received(const Packet& packet, Time now) override { messages_.on_received(packet, now); }
  void on_lost(const Packet& packet, Time now) override { messages_.on_lost(packet, now); }

 protected:
  // The trace hash of a run that would end now.
  std::uint64_t hash_of(const SandboxHost& host) const {
    if (host.sockets() == nullptr) return messages_.value();
    return joint_hash(std::array{messages_.value(), host.sockets()->traffic().totals().hash});
  }

 private:
  TraceHash messages_;
};

class Surveyor final : public CourseWatcher {
 public:
  explicit Surveyor(RunSurvey& survey) : survey_(survey) {}

  bool stops_before(const Engine& /*engine*/, SandboxHost& host, Time /*due*/) override {
    note_step(host);
    return false;
  }
  bool takes_over(Engine& engine, SandboxHost& host) override {
    note_step(host);
    survey_.load_began = engine.started_at();
    return false;
  }
  // The line of a schedule only arms a fault of a segment, which strikes later.
  void on_fault(const Fault& fault, Time now) override {
    if (survey_.steps_before_fault ||
        is_one_of<SyncDisks, StrikeSegment, OverlapRequests, RunLoad, HideOutage>(fault))
      return;
    survey_.steps_before_fault = steps_before_this();
    survey_.time_of_fault = now;
  }

 private:
  std::size_t steps_before_this() const {
    return std::max<std::size_t>(survey_.hashes.size(), 1) - 1;
  }

  void note_step(SandboxHost& host) {
    const std::uint64_t crashes = HostInspector(host).crashes();
    if (std::exchange(crashes_, crashes) != crashes) {
      survey_.steps_before_last_crash = steps_before_this();
    }
    survey_.hashes.push_back(hash_of(host));
  }

  RunSurvey& survey_;
  std::uint64_t crashes_ = 0;
};

// A moment, with what the survey has learnt about it.
struct StopPoint {
  TestMoment moment;
  // For `fault`, the run stops after so many steps. For `crash`, it overlooks the crashes in them.
  std::size_t steps = 0;
};

StopPoint stop_at_time(Duration time, const RunSurvey& survey) {
  const Duration since_start = (survey.load_began + time).time_since_epoch();
  return {{TestMoment::Kind::setup_time, since_start, since_start}};
}

StopPoint stop_at_failure(const RunSurvey& survey) {
  const std::vector<Verdict::Finding>& findings = survey.run.record.verdict.findings;
  const auto first = std::ranges::find(findings, Severity::violation, &Verdict::Finding::severity);
  if (first == findings.end()) return {{TestMoment::Kind::end}};
  const std::optional<std::size_t> crash = survey.steps_before_last_crash;
  if (survey.run.early_end && crash && *crash + 2 == survey.hashes.size()) {
    return {{TestMoment::Kind::crash}, *crash};
  }
  if (first->kind == finding_kinds::check_failed || first->kind == finding_kinds::check_repeated) {
    return {{TestMoment::Kind::check_failed}};
  }
  if (first->time) return stop_at_time(*first->time, survey);
  if (first->operations.empty()) return {{TestMoment::Kind::end}};
  return stop_at_time(std::ranges::max(first->operations, {}, &NamedOperation::end).end(), survey);
}

StopPoint stop_at_fault(const RunSurvey& survey) {
  const Observations& seen = survey.run.record.seen;
  Time time = survey.steps_before_fault ? survey.time_of_fault : Time::max();
  for (const PacketRecord& packet : seen.packets) {
    if (packet.order == 0 || std::ranges::count(seen.segments.struck, packet.order) == 0) continue;
    time = std::min(time, survey.load_began + packet.sent - Duration(1));
  }
  if (time == Time::max()) {
    throw std::invalid_argument(
        "the moment `fault` never comes, because no fault strikes in this "
        "test. Give a time or `end` instead");
  }
  return {{TestMoment::Kind::fault, {}, time.time_since_epoch()},
          survey.steps_before_fault.value_or(std::numeric_limits<std::size_t>::max())};
}

class Stopper final : public CourseWatcher {
 public:
  Stopper(const InspectedTest& test, const StopPoint& point, const RunSurvey* survey,
          const std::function<void(StoppedRun&)>& visit)
      : test_(test),
        point_(point),
        survey_(survey),
        visit_(visit),
        faults_(FaultState(test.options)) {}

  std::filesystem::path logs() const { return test_.folder / "stopped" / "node-logs"; }

  void on_load(Time now) override { load_began_ = now; }
  void on_fault(const Fault& fault, Time now) override { faults_.on_fault(fault, now); }
  void on_faults_over(Time now) override { faults_.on_faults_over(now); }

  bool stops_before(const Engine& engine, SandboxHost& host, Time due) override {
    HostInspector hosts(host);
    const std::optional<Time> zero = origin();
    if (zero && due > *zero + point_.moment.to) {
      stop_ = std::max(engine.now(), *zero + point_.moment.to);
    } else if (has_come(hosts)) {
      const bool is_fault = kind() == TestMoment::Kind::fault;
      stop_ = is_fault ? std::max(engine.now(), due - Duration(1)) : engine.now();
    } else if (kind() == TestMoment::Kind::crash && steps_ == point_.steps) {
      earlier_crashes_ = hosts.crashes();
      hosts.halt_at_crashes(true);
    }
    if (!stop_) ++steps_;
    return stop_.has_value();
  }

  bool takes_over(Engine& engine, SandboxHost& host) override {
    if (test_.interrupted) return true;
    HostInspector hosts(host);
    if (!stop_ && !ends_at_moment(engine, hosts)) throw std::invalid_argument(why_never(engine));
    const Time now = stop_.value_or(engine.now());
    StoppedRun stopped{
        .kind = kind() == TestMoment::Kind::setup_time ? TestMoment::Kind::time : kind(),
        .is_in_load = load_began_.has_value(),
        .time = now - load_began_.value_or(Time()),
        .active_faults = active_faults(host, now),
        .logs = logs(),
        .hosts = hosts};
    if (survey_ != nullptr) {
      stopped.equals_survey =
          steps_ < survey_->hashes.size() && survey_->hashes[steps_] == hash_of(host);
    }
    stopped.heal = [&] {
      engine.heal(hosts.now());
      hosts.recover(healing_time);
    };
    const std::optional<EarlyEnd>& end = engine.early_end();
    hosts.stop(now, end && end->kind == EarlyEnd::Kind::abandoned ? end->node : std::nullopt);
    visit_(stopped);
    return true;
  }

 private:
  TestMoment::Kind kind() const { return point_.moment.kind; }

  // From which the times of the moment count, if it has any and that is known by now.
  std::optional<Time> origin() const {
    if (kind() == TestMoment::Kind::setup_time || kind() == TestMoment::Kind::fault) return Time();
    return kind() == TestMoment::Kind::time ? load_began_ : std::nullopt;
  }

  bool has_come(const HostInspector& hosts) const {
    if (kind() == TestMoment::Kind::fault) return steps_ == point_.steps;
    if (kind() == TestMoment::Kind::check_failed) return hosts.has_failed_check();
    return earlier_crashes_ && hosts.crashes() > *earlier_crashes_;
  }

  bool ends_at_moment(const Engine& engine, const HostInspector& hosts) const {
    const std::optional<Time> zero = origin();
    return kind() == TestMoment::Kind::end || has_come(hosts) ||
           (zero && engine.now() >= *zero + point_.moment.from);
  }

  std::string why_never(const Engine& engine) const {
    if (kind() == TestMoment::Kind::crash) {
      return fmt::format(
          "the moment `crash` never comes, because no process of this test dies of {}. For a kill "
          "by a fault, use --at fault. For an exception, give the time of its line in the log",
          fmt::join(std::views::transform(sandbox::crash_signals, &sandbox::CrashSignal::name),
                    " or "));
    }
    const std::string end = load_began_ ? at_time(engine.now() - *load_began_) : "before its load";
    return fmt::format(
        "the moment never comes, because the test ends {}{}. Give an earlier time, or `end`", end,
        kind() == TestMoment::Kind::check_failed ? ", and no attempt of its check has failed" : "");
  }

  // The stop itself ends the faults of programs, apart from a race that has begun.
  std::vector<std::string> active_faults(const SandboxHost& host, Time now) const {
    const auto is_of_programs = []<typename Kind>(const Kind&) { return is_program_fault<Kind>; };
    std::vector<std::string> texts;
    for (const FaultStretch& each : faults_.so_far()) {
      if ((each.to && *each.to <= now) || std::visit(is_of_programs, each.fault)) continue;
      texts.push_back(to_text(each.fault, test_.options.load.nodes));
    }
    if (host.sockets() == nullptr) return texts;
    const auto race = host.sockets()->segments().observations(Time()).race;
    if (race && !race->other.ended) texts.push_back("a race of " + race->original.label);
    return texts;
  }

  const InspectedTest& test_;
  const StopPoint point_;
  const RunSurvey* survey_;
  const std::function<void(StoppedRun&)>& visit_;
  FaultStretches faults_;
  std::size_t steps_ = 0;  // that have begun
  std::optional<Time> load_began_;
  std::optional<std::uint64_t> earlier_crashes_;  // set once a crash halts its sandbox
  std::optional<Time> stop_;                      // set if the run has stopped before its end
};

}  // namespace

RunSurvey survey_test(const InspectedTest& test) {
  TestOptions options = test.options;
  options.environment.log_stderr = options.environment.check_repeat = false;
  RunSurvey survey;
  Surveyor surveyor(survey);
  survey.run = run_test(options, test.program, test.folder / "survey", test.on_progress,
                        &test.interrupted, {.trace = false, .watcher = &surveyor});
  return survey;
}

bool needs_survey(const TestMoment& moment) {
  return moment.kind == TestMoment::Kind::failure || moment.kind == TestMoment::Kind::fault;
}

void run_until(const InspectedTest& test, const TestMoment& moment, const RunSurvey* survey,
               const std::function<void(StoppedRun&)>& visit) {
  if (test.interrupted) return;
  StopPoint point{moment};
  if (survey != nullptr && moment.kind == TestMoment::Kind::failure)
    point = stop_at_failure(*survey);
  if (survey != nullptr && moment.kind == TestMoment::Kind::fault) point = stop_at_fault(*survey);
  Stopper stopper(test, point, survey, visit);
  std::filesystem::create_directories(stopper.logs());
  ConductLog conduct(test.options);
  EventLogs logs;
  logs.add(&conduct);
  logs.add(&stopper);
  Engine engine(test.options, &logs);
  run_sandboxes(engine, conduct, test.program, stopper.logs(), test.on_progress, &test.interrupted,
                &stopper);
}

}  // namespace bruit::workbench
