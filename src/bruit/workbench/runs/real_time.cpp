#include "bruit/workbench/runs/real_time.h"

#include <signal.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <optional>
#include <utility>

#include "bruit/workbench/nodes/processes/process_host.h"

namespace bruit::workbench {
namespace {

namespace asio = boost::asio;
using platform::WaitState;
using std::chrono::steady_clock;

constexpr auto progress_interval = std::chrono::milliseconds(200);
// At many events a second, a wake-up for each would cost more than the events. Well below what a
// pipe and a scheduler take.
constexpr auto shortest_sleep = std::chrono::microseconds(50);
// What becomes due meanwhile is waited for without sleep, and leaves in the same writes.
constexpr auto longest_turn = std::chrono::microseconds(200);

// Between two looks at what nodes wait for: while they do something, and while time passes. Who
// takes longer is looked at less often, since each look takes time from the nodes.
constexpr auto short_look_interval = std::chrono::microseconds(30);
constexpr auto middle_look_interval = std::chrono::microseconds(250);
constexpr auto long_look_interval = std::chrono::milliseconds(20);
// Guess: nodes that compute for longer, or answer each other at one instant, may never end.
constexpr auto longest_hold = std::chrono::seconds(3);
// The same while they start. Guess: Java takes seconds on a machine with much to do.
constexpr auto longest_start = std::chrono::seconds(10);

const char* name_of(int signal) {
  if (signal == SIGINT) return "Ctrl-C";
  return signal == SIGHUP ? "SIGHUP" : "SIGTERM";
}

// What Ctrl-C does outside a run. Asio leaves the default behind, which would end the program while
// it judges and writes.
class FormerSignals {
 public:
  FormerSignals() {
    for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], nullptr, &actions_[i]);
  }
  FormerSignals(const FormerSignals&) = delete;
  FormerSignals& operator=(const FormerSignals&) = delete;
  bool ignored(int signal) const {
    const auto place = std::find(signals.begin(), signals.end(), signal) - signals.begin();
    return actions_[static_cast<std::size_t>(place)].sa_handler == SIG_IGN;
  }
  // From now on they wait until this object has gone.
  void hold_back() {
    if (mask_) return;
    sigset_t set{};
    sigemptyset(&set);
    for (const int signal : signals) sigaddset(&set, signal);
    ::pthread_sigmask(SIG_BLOCK, &set, &mask_.emplace());
  }
  ~FormerSignals() {
    for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &actions_[i], nullptr);
    if (mask_) ::pthread_sigmask(SIG_SETMASK, &*mask_, nullptr);
  }

 private:
  static constexpr std::array signals{SIGINT, SIGTERM, SIGHUP};
  std::array<struct sigaction, signals.size()> actions_{};
  std::optional<sigset_t> mask_;
};

// One real-time run.
//
// With EnvironmentOptions::skip_waiting its clock stands still while nodes do something and none of
// them counts on time. When all wait for input, it goes on to the next event. Then one node gets
// what is for it, and the next one not before all wait again: so it does not depend on the machine
// who answers first.
class RealTimeRun {
 public:
  RealTimeRun(Engine& engine, const ConductLog& conduct, const Program& program,
              const std::filesystem::path& log_folder,
              const std::function<void(const Progress&)>& on_progress,
              const std::atomic<bool>* stop, FormerSignals& former_signals)
      : engine_(engine),
        conduct_(conduct),
        on_progress_(on_progress),
        stop_(stop),
        former_signals_(former_signals),
        launched_(steady_clock::now()),
        launched_at_(std::chrono::system_clock::now()),
        next_event_(io_),
        next_look_(io_),
        next_progress_(io_),
        signals_(io_, SIGINT, SIGTERM),
        host_(io_, program, engine.options(), log_folder, engine.host_context(),
              {.now = [this] { return now(); },
               .after_input = [this] { proceed(); },
               .fail =
                   [this](NodeFailure failure) {
                     if (held_) engine_.run_due(*held_);  // what the node said before
                     EarlyEnd early_end = EarlyEnd::of(std::move(failure));
                     early_end.at = now();
                     end(std::move(early_end));
                   }}) {}

  RunTiming run() {
    if (!former_signals_.ignored(SIGHUP)) signals_.add(SIGHUP);  // as it is under nohup
    signals_.async_wait([this](const boost::system::error_code& error, int signal) {
      if (!error) end({EarlyEnd::Kind::interrupt, name_of(signal)});
    });
    // Until now a signal was the caller's, who does not say which it was.
    if (stop_ != nullptr && *stop_) end({EarlyEnd::Kind::interrupt, "a signal"});
    host_.start([this] {  // Ctrl-C is heard meanwhile
      io_.poll();
      return !engine_.finished();
    });
    if (skips_) hold_clock(Time{});
    engine_.start(host_, now());
    proceed();
    if (on_progress_) show_progress();
    io_.run();
    if (on_progress_) on_progress_(engine_.progress(now()));
    RunTiming timing;
    timing.launched = wall_time(Time{});
    const auto& operations = engine_.history().ops;
    if (first_operation_ && !operations.empty()) {
      timing.first_operation = wall_time(*first_operation_);
      timing.last_operation = wall_time(*first_operation_ + operations.back().time);
    }
    timing.ended = wall_time(now());
    account_real_time();
    if (engine_.options().environment.skip_waiting) timing.skipping = skip_report_;
    return timing;
  }

 private:
  Time now() const { return held_ ? *held_ : passed() + skipped_; }
  Time passed() const {
    return Time{std::chrono::duration_cast<Duration>(steady_clock::now() - launched_)};
  }
  void hold_clock(Time at) {
    held_ = at;
    if (!armed_) return;
    armed_.reset();
    next_event_.cancel();
  }
  void let_clock_go() {
    if (!held_) return;
    skipped_ = *held_ - passed();
    held_.reset();
  }

  RunTiming::WallTime wall_time(Time time) const {
    return launched_at_ + std::chrono::duration_cast<RunTiming::WallTime::duration>(time - Time{});
  }

  // Handles what is due, then sleeps until the next event.
  void proceed() {
    if (held_) {
      look_after(short_look_interval);
      return;
    }
    const Time begun = now();
    Time time = begun;
    do {
      engine_.run_due(time);
      time = now();
    } while (time - begun < longest_turn && is_due_before(time + shortest_sleep));
    if (!conclude()) return;
    if (skips_) look_after(short_look_interval);
    sleep();
  }

  // While all nodes rest: handles what is due until one of them has something to do.
  void proceed_by_one() {
    do {
      engine_.run_next(now());
    } while (host_.all_rest() && is_due_before(now() + Duration(1)));
    if (conclude()) look_after(short_look_interval);
  }

  // What follows events. False if the test is over.
  bool conclude() {
    host_.flush();
    if (!first_operation_ && engine_.phase() >= Phase::load) first_operation_ = now();
    if (engine_.finished()) {
      former_signals_.hold_back();
      if (!engine_.early_end()) host_.look_for_ends();
      if (!engine_.early_end()) host_.tell_of_silence(conduct_.unanswered());
      finish();
      return false;
    }
    return true;
  }

  // Until the next event.
  void sleep() {
    const auto due = engine_.next_due();
    if (!due) return;
    const Time wake_at = std::max(*due, now() + shortest_sleep);
    if (armed_ && *due <= *armed_ && *armed_ <= wake_at) return;
    armed_ = wake_at;
    next_event_.expires_after(wake_at - now());
    next_event_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      armed_.reset();
      proceed();
    });
  }

  // Or sooner, if one is due.
  void look_after(steady_clock::duration interval) {
    const steady_clock::time_point at = steady_clock::now() + interval;
    if (looks_at_ && *looks_at_ <= at) return;
    looks_at_ = at;
    next_look_.expires_at(at);
    next_look_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      looks_at_.reset();
      if (!engine_.finished()) look();
    });
  }
  void look() {
    const Time time = account_real_time();
    seen_ = host_.wait_state();
    const WaitState state = seen_.overall;
    const bool needs_real_time = state >= WaitState::timer;
    const auto due = engine_.next_due();
    const bool is_over = state == WaitState::input && due && *due > time;
    if (is_over || needs_real_time) went_on_at_ = steady_clock::now();
    const bool may_never_end = steady_clock::now() - went_on_at_ >
                               (engine_.phase() < Phase::load ? longest_start : longest_hold);
    if (needs_real_time || may_never_end || !due) {
      let_clock_go();
      sleep();
      look_after(long_look_interval);
    } else if (state == WaitState::busy) {
      if (!held_) hold_clock(now());
      look_after(look_interval_);
      look_interval_ = std::min<steady_clock::duration>(2 * look_interval_, middle_look_interval);
    } else {
      look_interval_ = short_look_interval;
      if (!held_) hold_clock(now());
      skip_to(std::max(*due, account_real_time()));
      proceed_by_one();
    }
  }

  // Attributes the time since the last call to the state in which the nodes were last seen.
  Time account_real_time() {
    const Time time = now();
    const Duration elapsed = time - std::exchange(accounted_until_, time);
    if (elapsed > Duration::zero()) skip_report_.add_real_time(elapsed, seen_);
    return time;
  }
  void skip_to(Time time) {
    skip_report_.add_skipped(time - std::exchange(accounted_until_, time));
    hold_clock(time);
  }

  bool is_due_before(Time time) const {
    const auto due = engine_.finished() ? std::nullopt : engine_.next_due();
    return due && *due < time;
  }

  void show_progress() {
    on_progress_(engine_.progress(now()));
    next_progress_.expires_after(progress_interval);
    next_progress_.async_wait([this](const boost::system::error_code& error) {
      if (!error && !engine_.finished()) show_progress();
    });
  }

  void end(EarlyEnd reason) {
    engine_.end_early(std::move(reason));
    finish();
  }

  void finish() {
    host_.stop();
    io_.stop();
  }

  Engine& engine_;
  const ConductLog& conduct_;
  const std::function<void(const Progress&)>& on_progress_;
  const std::atomic<bool>* stop_;
  FormerSignals& former_signals_;
  steady_clock::time_point launched_;
  RunTiming::WallTime launched_at_;
  asio::io_context io_{1};
  asio::steady_timer next_event_;
  asio::steady_timer next_look_;
  asio::steady_timer next_progress_;
  asio::signal_set signals_;
  ProcessHost host_;
  std::optional<Time> armed_;
  std::optional<Time> held_;                         // what the clock shows while it stands still
  steady_clock::time_point went_on_at_ = launched_;  // when all of an instant was over
  std::optional<steady_clock::time_point> looks_at_;
  steady_clock::duration look_interval_ = short_look_interval;
  Duration skipped_{};
  const bool skips_ = engine_.options().environment.skip_waiting && platform::can_observe_waiting();
  SkipReport skip_report_{engine_.options().load.nodes, skips_};
  ClusterWaitState seen_;
  Time accounted_until_{};
  std::optional<Time> first_operation_;
};

}  // namespace

RunTiming run_processes(Engine& engine, const ConductLog& conduct, const Program& program,
                        const std::filesystem::path& log_folder,
                        const std::function<void(const Progress&)>& on_progress,
                        const std::atomic<bool>* stop) {
  // A node that has ended must not take the workbench with it: writing to it fails instead.
  ::signal(SIGPIPE, SIG_IGN);
  FormerSignals former;
  RealTimeRun run(engine, conduct, program, log_folder, on_progress, stop, former);
  const RunTiming timing = run.run();
  former.hold_back();
  return timing;
}

}  // namespace bruit::workbench
