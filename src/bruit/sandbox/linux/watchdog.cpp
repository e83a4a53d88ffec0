#include "bruit/sandbox/linux/watchdog.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "bruit/sandbox/linux/inspection/crashes.h"
#include "bruit/sandbox/linux/inspection/mappings.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/processor/spins.h"
#include "bruit/sandbox/linux/processor/vdso.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// Not a multiple of the kernel's tick, which might otherwise always find the tracer running, and
// never add to the user time of the thread.
constexpr long tick_nanoseconds = 4'270'000;
// CPU time without an intercepted call. After the first interruption the test is not repeatable
// anyway, so shorter turns cost nothing.
constexpr Nanos first_turn_max = std::chrono::seconds(1);
constexpr Nanos later_turn_max = std::chrono::milliseconds(50);
// The kernel puts a thread to sleep briefly for its own reasons too.
constexpr std::uint32_t first_ticks_asleep_max = 50;
constexpr std::uint32_t later_ticks_asleep_max = 1;
// A thread that retries a write to a full pipe never sleeps.
constexpr Nanos computing_before_drain = std::chrono::milliseconds(40);
// Probes become rarer and longer, so that they cost a thread that computes a small share.
constexpr std::uint32_t ticks_between_probes_max = 32;
constexpr std::uint32_t first_probe_steps = 12;
constexpr std::uint32_t probe_steps_per_tick = 4;
constexpr std::uint32_t probe_steps_max = 256;

thread_local volatile sig_atomic_t has_ticked = 0;

int tick_signal() { return SIGRTMIN + 1; }

Nanos cpu_time_of_process(pid_t pid) {
  clockid_t clock{};
  std::timespec time{};
  if (::clock_getcpuclockid(pid, &clock) != 0 || ::clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + Nanos(time.tv_nsec);
}

// The kernel samples this clock, so it grows only if a thread was seen outside the kernel.
Nanos user_time_of_process(pid_t pid) {
  const auto clock = static_cast<clockid_t>(~static_cast<unsigned>(pid) << 3 | 1);  // CPUCLOCK_VIRT
  std::timespec time{};
  if (::clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + Nanos(time.tv_nsec);
}

// Of the call in which the thread sleeps. The file has the call's number, and then its arguments.
Word first_argument_of(const Tracee& tracee) {
  const std::string call = read_proc_file(tracee.proc_path("syscall"));
  return std::strtoull(&call[std::min(call.find(' '), call.size())], nullptr, 16);
}

// A parked thread reports a status only if its process is being killed. The running thread may then
// wait for the tracer to reap the others.
bool is_ending(const Machine& machine, const Thread& running) {
  const auto sibling =
      std::find_if(machine.threads.begin(), machine.threads.end(), [&](const Thread& other) {
        return other.process == running.process && &other != &running && !other.has_ended;
      });
  siginfo_t info{};
  return sibling != machine.threads.end() &&
         ::waitid(P_PID, static_cast<id_t>(sibling->tracee.tid()), &info,
                  WEXITED | WSTOPPED | WNOHANG | WNOWAIT | __WALL) == 0 &&
         info.si_pid != 0;
}

bool is_generated_code(const ProcessMapping& mapping) {
  constexpr Word size_min = 256 * 1024;  // The callbacks of libffi need less.
  return mapping.mode.contains('x') && !mapping.path.starts_with('/') &&
         mapping.end - mapping.begin >= size_min;
}

// A thread that seems to compute may be waiting for a sibling, as Python's threads do in a loop on
// a flag. Only an interruption ends that wait, so it must come early. A long turn is for a thread
// without siblings, and for a runtime that generates code. Its loops take about five times their
// usual time, because the sibling that would optimise them gets no turn.
Nanos turn_max_of(const Machine& machine, const Thread& thread) {
  const bool may_be_long =
      live_threads_of(machine, thread.process->pid).size() == 1 ||
      std::ranges::any_of(readable_mappings_of(thread.tracee), is_generated_code);
  return may_be_long ? machine.spin_detector.limits().long_turn_max : first_turn_max;
}

// A long write continues at once, without a tick for each pipeful. Returns whether it goes on.
bool drain_long_write(Machine& machine, const Thread& thread) {
  constexpr int pipefuls_max = 16;
  for (int pipefuls = 0; pipefuls < pipefuls_max; ++pipefuls) {
    ::sched_yield();
    const bool is_asleep = state_in(read_proc_file(thread.tracee.proc_path("stat"))) == 'S';
    if (!is_asleep || machine.streams->drain() == 0) return false;
  }
  return true;
}

}  // namespace

Watchdog::Watchdog(std::function<bool()> should_stop) : should_stop_(std::move(should_stop)) {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = tick_signal();
  event._sigev_un._tid = static_cast<pid_t>(::syscall(SYS_gettid));
  if (::syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, &timer_) != 0) {
    throw_error("cannot create a timer");
  }
  sigemptyset(&tick_);
  sigaddset(&tick_, tick_signal());
  ::pthread_sigmask(SIG_BLOCK, &tick_, &previous_mask_);
  struct sigaction action{};
  action.sa_handler = [](int) { has_ticked = 1; };
  ::sigaction(tick_signal(), &action, &previous_action_);
  const itimerspec period{{0, tick_nanoseconds}, {0, tick_nanoseconds}};
  ::syscall(SYS_timer_settime, timer_, 0, &period, nullptr);

  // Only one thread runs at a time, and a switch is several times faster within a core.
  cpu_set_t cpus{};
  const int current = ::sched_getcpu();
  if (current < 0 || ::sched_getaffinity(0, sizeof cpus, &cpus) != 0) return;
  previous_cpus_ = cpus;
  CPU_ZERO(&cpus);
  CPU_SET(current, &cpus);
  ::sched_setaffinity(0, sizeof cpus, &cpus);
}

Watchdog::~Watchdog() {
  if (previous_cpus_) ::sched_setaffinity(0, sizeof *previous_cpus_, &*previous_cpus_);
  ::syscall(SYS_timer_delete, timer_);
  ::pthread_sigmask(SIG_UNBLOCK, &tick_, nullptr);  // a pending tick still finds its handler
  ::sigaction(tick_signal(), &previous_action_, nullptr);
  if (sigismember(&previous_mask_, tick_signal()) == 1) {
    ::pthread_sigmask(SIG_BLOCK, &tick_, nullptr);
  }
}

// Ticks are unblocked only here, so that they interrupt no other call of the tracer.
bool Watchdog::wait_until_tick(pid_t tid, std::optional<int>& status) const {
  has_ticked = 0;
  ::pthread_sigmask(SIG_UNBLOCK, &tick_, nullptr);
  int result = 0;
  const pid_t reported = has_ticked != 0 ? 0 : ::waitpid(tid, &result, __WALL);
  const bool is_gone = reported < 0 && errno != EINTR;
  ::pthread_sigmask(SIG_BLOCK, &tick_, nullptr);
  if (reported > 0) status = result;
  return reported > 0 || is_gone;
}

// Draining depends on real time, so it happens only where the program cannot notice it.
Stop::Kind Watchdog::observe(Machine& machine, Thread& thread, Observation& seen,
                             Nanos& cpu_time) const {
  Process& process = *thread.process;
  const Nanos total = std::max(cpu_time_of_process(process.pid), process.cpu_time);
  const Nanos used = total - std::exchange(process.cpu_time, total);
  cpu_time += used;
  const Nanos user_time = std::exchange(seen.user_time, user_time_of_process(process.pid));
  if (seen.ticks++ == 0) return Stop::Kind::event;
  seen.computed += used;
  if (is_ending(machine, thread)) return Stop::Kind::ended;
  const char state = state_in(read_proc_file(thread.tracee.proc_path("stat")));
  // A thread that has been outside the kernel has finished the call at which it was resumed.
  if (state == 'R' && seen.user_time > user_time && may_probe(thread)) {
    const std::uint32_t ticks = ++seen.user_ticks;
    seen.is_probe_due = std::has_single_bit(ticks) || ticks % ticks_between_probes_max == 0;
  }
  const bool is_asleep = state == 'S';
  const bool may_drain = is_asleep || seen.computed > computing_before_drain;
  seen.was_writing = may_drain && machine.streams->drain() > 0;
  seen.ticks_asleep = is_asleep && !seen.was_writing ? seen.ticks_asleep + 1 : 0;
  if (seen.ticks_asleep >= (thread.blocks == 0 ? first_ticks_asleep_max : later_ticks_asleep_max)) {
    return Stop::Kind::blocked;
  }
  if (seen.computed > first_turn_max && !seen.turn_max)
    seen.turn_max = turn_max_of(machine, thread);
  const Nanos turn_max =
      interruptions_ == 0 ? seen.turn_max.value_or(first_turn_max) : later_turn_max;
  return seen.computed > turn_max || should_stop() ? Stop::Kind::computing : Stop::Kind::event;
}

// A probe happens at a real time, so the program must not notice one that finds nothing.
bool Watchdog::stops_in_probe(Machine& machine, Thread& thread, const Observation& seen, Stop& stop,
                              std::optional<int>& status) const {
  const Tracee& tracee = thread.tracee;
  if (!status || !WIFSTOPPED(*status)) return true;
  if (event_of(*status) == PTRACE_EVENT_SECCOMP) {
    // The interruption may be pending, and would cut the call short. `tracee` keeps its last call,
    // with which handle_call() compares this one.
    Tracee copy(tracee.tid());
    copy.enter_call();
    copy.reenter();
    return true;
  }
  if (event_of(*status) != PTRACE_EVENT_STOP || WSTOPSIG(*status) != SIGTRAP) return true;
  const Registers registers = tracee.registers();
  if (interrupted_call_number(registers) != no_call) {
    continue_short_write(thread, argument(registers, 0));
  } else {
    const std::uint32_t steps = first_probe_steps + probe_steps_per_tick * seen.user_ticks;
    const Probe found = probe_for_spin(machine, thread, std::min(steps, probe_steps_max));
    if (found.is_spin) stop.kind = Stop::Kind::spinning;
    if (found.status) status = found.status;
    if (found.is_spin || found.status) return true;
  }
  status.reset();
  tracee.resume();
  return false;
}

Stop Watchdog::await_stop(Machine& machine, Thread& thread) {
  const pid_t tid = thread.tracee.tid();
  Stop stop;
  Observation seen;
  std::optional<int> status;
  bool is_probing = false;
  while (true) {
    if (wait_until_tick(tid, status)) {
      const bool is_probe = std::exchange(is_probing, false) && stop.kind == Stop::Kind::event;
      if (!is_probe || stops_in_probe(machine, thread, seen, stop, status)) break;
      continue;
    }
    const Stop::Kind verdict = observe(machine, thread, seen, stop.cpu_time);
    if (verdict == Stop::Kind::ended) break;
    if (verdict != Stop::Kind::event) {
      stop.kind = verdict;
      if (verdict == Stop::Kind::blocked) stop.first_argument = first_argument_of(thread.tracee);
      ::ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr);
    } else if (std::exchange(seen.is_probe_due, false) && !seen.was_writing) {
      is_probing = true;
      ::ptrace(PTRACE_INTERRUPT, tid, nullptr, nullptr);
    }
    seen.was_writing = seen.was_writing && drain_long_write(machine, thread);
  }
  stop.status = status.value_or(0);
  if (!status || !WIFSTOPPED(*status)) {
    stop.kind = Stop::Kind::ended;
    if (status && tid == thread.process->pid) machine.note_status(*thread.process, *status);
  } else if (event_of(*status) != PTRACE_EVENT_STOP) {
    stop.kind = Stop::Kind::event;  // it stopped by itself first
  }
  if (stop.kind == Stop::Kind::computing) ++interruptions_;
  return stop;
}

}  // namespace bruit::sandbox
