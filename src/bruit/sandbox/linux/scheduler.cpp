#include "bruit/sandbox/linux/scheduler.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/clones.h"
#include "bruit/sandbox/linux/filter/call_filter.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/futexes.h"
#include "bruit/sandbox/linux/handlers/file_watches.h"
#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/inspection/crashes.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/processor/instructions.h"
#include "bruit/sandbox/linux/processor/spins.h"
#include "bruit/sandbox/linux/processor/vdso.h"
#include "bruit/sandbox/linux/program_image.h"
#include "bruit/sandbox/linux/signals.h"
#include "bruit/sandbox/linux/syncs.h"
#include "bruit/sandbox/linux/timers.h"
#include "bruit/sandbox/linux/wakeups.h"

namespace bruit::sandbox {
namespace {

// A thread yields after this many reads of the clock, or intercepted calls.
constexpr std::int64_t clock_reads_per_turn = 200;
constexpr std::uint32_t calls_per_turn = 1000;
// With Sandbox::Options::has_long_first_turns, the turn in which a program starts has room for
// loading its modules.
constexpr std::int64_t clock_reads_in_first_turn = 10'000;
constexpr std::uint32_t calls_in_first_turn = 50'000;
// Quiet calls count neither there nor for preemption, so that they leave the order of the threads
// alone. After this many, the thread may be waiting for a file to change, and pauses.
constexpr std::uint32_t quiet_calls_per_turn = 20'000;
// Threads that keep waking each other continue after a pause, so that virtual time passes.
constexpr std::uint32_t rounds_per_instant = 1000;
constexpr Nanos pause_of_busy_threads = std::chrono::milliseconds(10);
constexpr Nanos blocked_retry_max = std::chrono::milliseconds(100);
// A program that has written this much may be waiting for room in the pipe.
constexpr std::size_t nearly_full_pipe = 16 * 1024;

// What a stop adds to the CPU time of a program.
constexpr Nanos cost_of_stop = std::chrono::microseconds(5);

}  // namespace

Tape* Scheduler::tape() {
  if (tape_ && tape_->is_over()) tape_.reset();
  return tape_.get();
}

void Scheduler::run(Nanos now, bool has_input) {
  BRUIT_CHECK(now >= machine_.now);
  if (tape() != nullptr) {
    const DiskCondition& disk = machine_.disk().condition;
    const bool is_usual = preemption_ == 0 && !machine_.is_terminating && !disk.is_full &&
                          !disk.is_failing && disk.sync_delay == Nanos::zero();
    // The start of a program counts as an input anyway.
    tape_->begin_run(machine_, {now, has_input && has_begun_, is_usual});
  }
  machine_.spin_detector.note_virtual_time(now - machine_.now);
  machine_.now = now;
  Nanos& shown = machine_.clock.data().monotonic;
  shown = std::max(shown, now);
  postponed_until_ = never;
  for (std::uint32_t round = 0; !machine_.has_ended() && !watchdog_.should_stop(); ++round) {
    if (round == rounds_per_instant) {
      postponed_until_ = now + pause_of_busy_threads;
      break;
    }
    if (machine_.streams->feed()) machine_.note_input();
    const bool has_run = run_round();
    if (machine_.is_halted) break;
    if (has_run || find_file_events(machine_)) continue;
    if (machine_.streams->drain() < nearly_full_pipe) return note_rest();
    ++machine_.changes;
  }
  find_file_events(machine_);
  machine_.streams->drain();
}

Nanos Scheduler::next_timer() const {
  if (postponed_until_ != never) return postponed_until_;
  Nanos first = next_expiry(machine_);
  for (const Thread& thread : machine_.threads)
    first = std::min(first, wake_time(machine_, thread));
  return first;
}

// The seed decides the order. Threads that may have a signal come first, oldest first, because the
// kernel too prefers the main thread, and any thread that runs takes a signal of its process.
std::vector<Thread*> Scheduler::candidates() {
  std::vector<Thread*> threads;
  for (Thread& thread : machine_.threads) {
    if (may_wake(machine_, thread)) threads.push_back(&thread);
  }
  const auto others = std::stable_partition(
      threads.begin(), threads.end(), [](const Thread* each) { return each->may_have_signal; });
  for (auto left = threads.end() - others; left > 1; --left) {
    const auto chosen = machine_.random() % static_cast<std::uint64_t>(left);
    std::swap(others[left - 1], others[static_cast<std::ptrdiff_t>(chosen)]);
  }
  return threads;
}

bool Scheduler::run_round() {
  fire_timers(machine_);
  if (machine_.has_signal_driven_io && signalled_changes_ != machine_.changes) {
    machine_.note_signal(nullptr);
    signalled_changes_ = machine_.changes;
  }
  tape() != nullptr ? tape_->find_futexes() : find_changed_futexes(machine_);
  bool has_run = false;
  std::optional<Lookout> lookout;
  for (Thread* thread : candidates()) {
    if (machine_.is_halted) break;
    if (thread->has_ended || machine_.has_ended()) continue;
    // This stands for a turn in vain. The kernel's wakeups may vary between runs, so they must
    // affect neither the candidates nor the number of rounds.
    if (thread->wait == Wait::change && thread->seen_changes != machine_.changes) {
      if (!lookout) lookout.emplace(machine_);
      if (lookout->sees_nothing_for(*thread)) {
        thread->seen_changes = machine_.changes;
        has_run = true;
        continue;
      }
    }
    lookout.reset();
    if (!wake(machine_, *thread)) continue;
    take_turn(*thread);
    has_run = true;
  }
  machine_.sweep();
  return has_run;
}

// A turn counts as activity unless the thread only found that it must go on waiting. Otherwise two
// such threads would wake each other forever.
void Scheduler::take_turn(Thread& thread) {
  const bool is_retry = thread.is_repeating || thread.wait == Wait::blocked;
  end_spin(machine_, thread);
  const Wait previous = std::exchange(thread.wait, Wait::turn);
  thread.outside = nullptr;
  thread.retry_at = never;
  thread.may_have_signal = false;
  thread.is_computing = false;
  if (thread.sync && continue_sync(machine_, thread) == Next::wait) return;
  run_until_wait(thread);
  note_output(thread);
  const bool is_in_vain = is_retry && thread.wait == previous && thread.turn.calls <= 1;
  // An interrupted write may have made progress. On a host, the filter stops every write.
  const bool writes_unseen = thread.process->is_redirected && !machine_.host;
  if (writes_unseen && (!is_in_vain || previous == Wait::blocked)) {
    thread.seen_changes = ++machine_.changes;
  }
  if (is_in_vain) return;
  thread.seen_turns = ++machine_.turns;
  if (!is_polling(thread)) thread.seen_activity = ++machine_.activity;
}

void Scheduler::run_until_wait(Thread& thread) {
  BRUIT_CHECK(!thread.has_ended);
  machine_.clock.data().reads_left = clock_reads_per_turn;
  thread.turn = {.calls_max = calls_per_turn};
  // No shell executes the first program of an image.
  if (!std::exchange(has_begun_, true) && machine_.image() != nullptr) begin_first_turn(thread);
  int signal = 0;
  for (Next next = Next::run; next == Next::run;) {
    if (std::exchange(thread.repeats_in_place, false)) {
      machine_.spin_detector.charge(thread.effort, cost_of_stop);
      ++thread.turn.calls;
      next = handle_call(machine_, thread);
      continue;
    }
    const Stop stop = next_stop(thread, std::exchange(signal, 0));
    machine_.spin_detector.charge(thread.effort, cost_of_stop + stop.cpu_time);
    next = on_stop(thread, stop, signal);
    if (tape() != nullptr) tape_->end_stop(thread, next);
  }
}

Stop Scheduler::next_stop(Thread& thread, int signal) {
  machine_.has_resumed_thread = true;
  if (tape() != nullptr) return tape_->advance(watchdog_, thread, signal);
  thread.tracee.resume(signal);
  return watchdog_.await_stop(machine_, thread);
}

Next Scheduler::on_stop(Thread& thread, const Stop& stop, int& signal) {
  if (stop.kind == Stop::Kind::ended) {
    machine_.end_process(*thread.process);
    return Next::wait;
  }
  if (stop.kind != Stop::Kind::event) return on_interruption(thread, stop);
  if (event_of(stop.status) != PTRACE_EVENT_SECCOMP) return on_event(thread, stop.status, signal);
  return on_call(thread, stop);
}

Next Scheduler::on_call(Thread& thread, const Stop& stop) {
  Word message = stop.message.value_or(0);
  if (!stop.message && machine_.dates_files()) message = thread.tracee.event_message();
  if (message == silent_call) return Next::run;
  Turn& turn = thread.turn;
  if (message == quiet_call) {
    handle_quiet_call(machine_, thread);
    if (++turn.quiet_calls < quiet_calls_per_turn) return Next::run;
    return machine_.hold(thread, Wait::turn, {machine_.now + pause_of_busy_threads});
  }
  if (should_preempt(thread)) return preempt(thread);
  if (++turn.calls <= turn.calls_max || thread.is_repeating) return handle_call(machine_, thread);
  thread.tracee.enter_call();
  thread.tracee.repeat();
  return machine_.yield(thread);
}

void Scheduler::start_program(Thread& thread) {
  thread.tracee = Tracee(thread.process->pid);
  prepare_image(machine_, thread);
  begin_first_turn(thread);
}

void Scheduler::begin_first_turn(Thread& thread) {
  if (!machine_.has_long_first_turns) return;
  machine_.clock.data().reads_left = clock_reads_in_first_turn;
  thread.turn.calls_max = calls_in_first_turn;
}

bool Scheduler::should_preempt(Thread& thread) {
  constexpr std::uint64_t million = 1'000'000;
  if (std::exchange(thread.was_preempted, false) || thread.is_repeating || preemption_ == 0) {
    return false;
  }
  return static_cast<double>(machine_.random() % million) < preemption_ * million;
}

// Every order of magnitude of the delay is equally likely.
Next Scheduler::preempt(Thread& thread) {
  constexpr std::uint64_t doublings_max = 13;
  const std::chrono::microseconds delay(1 << machine_.random() % (doublings_max + 1));
  thread.was_preempted = true;
  thread.tracee.enter_call();
  thread.tracee.repeat();
  return machine_.hold(thread, Wait::turn, {machine_.clock.after(delay)});
}

Next Scheduler::on_event(Thread& thread, int status, int& signal) {
  switch (event_of(status)) {
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK:
    case PTRACE_EVENT_VFORK:
      return on_clone_event(machine_, thread, event_of(status));
    case PTRACE_EVENT_EXEC:
      start_program(thread);
      return Next::run;
    case PTRACE_EVENT_EXIT:
      return on_exit(thread);
    case PTRACE_EVENT_STOP:
      if (WSTOPSIG(status) != SIGTRAP) {
        machine_.note(Incident::Kind::unhandled_call, "received a stop signal, which was ignored");
      }
      return Next::run;
    default:
      if (!emulate_instruction(machine_, thread, WSTOPSIG(status))) {
        if (halts_at_crash(machine_, thread, WSTOPSIG(status))) return Next::wait;
        signal = prepare_delivery(machine_, thread, WSTOPSIG(status));
        return Next::run;
      }
      return --machine_.clock.data().reads_left >= 0 ? Next::run : machine_.yield(thread);
  }
}

Next Scheduler::on_interruption(Thread& thread, const Stop& stop) {
  if (stop.kind == Stop::Kind::spinning) return park_spinner(machine_, thread);
  if (stop.kind == Stop::Kind::blocked) {
    const auto number = static_cast<long>(interrupted_call_number(thread.tracee.registers()));
    machine_.note(Incident::Kind::unhandled_call, "blocked in " + name_of_call(number));
    continue_short_write(thread, stop.first_argument);
    thread.outside = "a system call that virtual time does not handle";
    const Nanos pause =
        std::min<Nanos>(blocked_retry_max, std::chrono::milliseconds(++thread.blocks));
    return machine_.hold(thread, Wait::blocked, {machine_.now + pause});
  }
  if (!watchdog_.should_stop()) {
    machine_.note(Incident::Kind::interrupted, "had to be interrupted while computing or spinning");
  }
  // A thread that reads the clock may be timing its own work, which the pause below completes.
  const bool has_read_clock = machine_.clock.data().reads_left < clock_reads_per_turn;
  if (!has_read_clock) machine_.spin_detector.note_interruption(thread.effort);
  thread.is_computing = true;
  return machine_.hold(thread, Wait::turn, {machine_.now + pause_of_busy_threads});
}

// The kernel wakes the threads that join this one before it becomes a zombie.
Next Scheduler::on_exit(Thread& thread) {
  const bool has_siblings =
      std::any_of(machine_.threads.begin(), machine_.threads.end(), [&](const Thread& other) {
        return other.process == thread.process && &other != &thread && !other.has_ended;
      });
  const Registers registers = thread.tracee.registers();
  if (call_number(registers) != SYS_exit || !has_siblings) {
    // If the last thread merely exits, SIGKILL would replace its status.
    machine_.note_status(*thread.process, static_cast<int>(thread.tracee.event_message()));
    machine_.end_process(*thread.process);
    return Next::wait;
  }
  release_robust_futexes(machine_, thread.tracee);
  thread.tracee.resume();
  thread.has_ended = true;
  if (thread.tracee.tid() != thread.process->pid) {
    await_status(thread.tracee.tid());
    return Next::wait;
  }
  // The end of the main thread is not reported while other threads exist.
  const std::string stat = thread.tracee.proc_path("stat");
  for (char state = 0; state != 'Z' && state != '?'; state = state_in(read_proc_file(stat))) {
    std::this_thread::yield();
  }
  return Next::wait;
}

// Writes to stdout do not stop a thread, so they are looked for only when it matters.
void Scheduler::note_output(Thread& thread) {
  if (!machine_.spin_detector.is_suspicious()) return;
  const std::uint64_t size = machine_.streams->stdout_size();
  if (std::exchange(seen_output_, size) != size) machine_.spin_detector.note_output(thread.effort);
}

void Scheduler::note_rest() {
  if (tape() != nullptr) tape_->note_rest();
  // A thread that missed its timeout would look like a program that hangs.
  const auto is_overdue = [&](const Thread& thread) {
    return !thread.has_ended && !thread.pipe_wait && wake_time(machine_, thread) <= machine_.now;
  };
  BRUIT_CHECK(machine_.has_ended() || std::ranges::none_of(machine_.threads, is_overdue));
  const std::uint64_t size = machine_.streams->drained_stdout_size();
  if (std::exchange(seen_output_, size) != size) machine_.spin_detector.note_output();
  if (std::ranges::any_of(machine_.threads, &Thread::is_computing)) return;
  machine_.spin_detector.note_rest(std::ranges::any_of(
      machine_.threads, [](const Thread& thread) { return thread.wait == Wait::poll; }));
}

}  // namespace bruit::sandbox
