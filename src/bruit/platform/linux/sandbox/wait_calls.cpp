// System calls that wait for another thread or process: futexes, polls, children, signals, locks.
#include <fcntl.h>
#include <linux/futex.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>

#include "bruit/platform/linux/sandbox/calls.h"

namespace bruit::platform::sandbox {
namespace {

constexpr long epoll_pwait2_number = 441;  // Linux 5.11
// Event loops poll without a timeout between their tasks. So many of these calls run unexamined.
constexpr std::uint32_t unexamined_polls = 100;

// A wait ends when its word has changed, so wake-ups need not be intercepted. The program sees the
// same as if the thread had been preempted just before its call.
Next on_futex(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Nanos time = read_time(tracee, tracee.arg(3));
  const bool is_relative = (tracee.int_arg(1) & FUTEX_CMD_MASK) == FUTEX_WAIT;
  const bool is_wall_time = !is_relative && (tracee.int_arg(1) & FUTEX_CLOCK_REALTIME) != 0;
  const Nanos end = is_relative ? machine.clock.after(time) : machine.clock.at(time, is_wall_time);
  return machine.hold(thread, Wait::futex, {end, is_wall_time}, -ETIMEDOUT);
}

// How to make a call without blocking.
struct Attempt {
  int index = 0;  // of the argument to replace
  Word value = 0;
  Nanos timeout = never;  // that the program asked for
  long empty_result = 0;  // with which the call reports nothing
  const char* outside = nullptr;
};

bool is_empty(const Tracee& tracee, const Attempt& how, long result) {
  if (tracee.number() == SYS_fcntl && result == -EACCES) return true;
  if (result != how.empty_result) return false;
  return tracee.number() != SYS_waitid || tracee.get<siginfo_t>(tracee.arg(2)).si_pid == 0;
}

Next attempt(Machine& machine, Thread& thread, const Attempt& how) {
  const bool only_polls = how.timeout == Nanos::zero();
  if (only_polls && thread.empty_polls < unexamined_polls) {
    ++thread.empty_polls;
    return Next::run;
  }
  Tracee& tracee = thread.tracee;
  Registers call = tracee.call();
  argument(call, how.index) = how.value;
  const long result = tracee.substitute(call);
  if (result <= restart_if_asked && result >= restart_last) {
    tracee.interrupt(result == restart_last ? restart_if_unhandled : result);
    thread.is_repeating = true;
    return Next::run;
  }
  if (!is_empty(tracee, how, result)) return finish(thread, result);
  if (only_polls) {
    finish(thread, result);
    return machine.yield(thread);
  }
  const Nanos end = std::min(thread.deadline.time, machine.clock.after(how.timeout));
  return await_change(machine, thread, {end}, how.empty_result, how.outside);
}

// For a call whose timeout is a number of milliseconds.
template <int Index>
Next on_poll(Machine& machine, Thread& thread) {
  const int count = thread.tracee.int_arg(Index);
  const Nanos timeout = count < 0 ? never : Nanos(std::chrono::milliseconds(count));
  return attempt(machine, thread, {.index = Index, .timeout = timeout});
}

// For a call whose timeout is a structure.
Attempt without_timeout(const Thread& thread, int index, Nanos unit = Nanos(1)) {
  return {.index = index,
          .value = thread.process->clock_pages + ClockPages::zero_offset,
          .timeout = read_time(thread.tracee, thread.tracee.arg(index), unit)};
}

template <int Index>
Next on_precise_poll(Machine& machine, Thread& thread) {
  return attempt(machine, thread, without_timeout(thread, Index));
}

Next on_select(Machine& machine, Thread& thread) {
  constexpr int descriptors_max = 1 << 20;
  const Tracee& tracee = thread.tracee;
  const auto count = static_cast<std::size_t>(std::clamp(tracee.int_arg(0), 0, descriptors_max));
  std::vector<std::pair<Word, std::string>> sets;
  for (const int index : {1, 2, 3}) {
    if (tracee.arg(index) == 0) continue;
    std::string bits((count + 7) / 8, '\0');
    tracee.read(tracee.arg(index), bits.data(), bits.size());
    sets.emplace_back(tracee.arg(index), std::move(bits));
  }
  const Nanos unit = tracee.number() == SYS_select ? std::chrono::microseconds(1) : Nanos(1);
  const Next next = attempt(machine, thread, without_timeout(thread, 4, unit));
  if (thread.wait == Wait::change) thread.saved_fd_sets = std::move(sets);
  return next;
}

// For wait4() and waitid(), whose options are argument `Index`.
template <int Index>
Next on_wait_for_child(Machine& machine, Thread& thread) {
  const Word options = thread.tracee.arg(Index);
  if ((options & WNOHANG) != 0) return Next::run;
  return attempt(machine, thread, {.index = Index, .value = options | WNOHANG});
}

Next on_sigtimedwait(Machine& machine, Thread& thread) {
  Attempt how = without_timeout(thread, 2);
  how.empty_result = -EAGAIN;
  return attempt(machine, thread, how);
}

Next on_suspend(Machine& machine, Thread& thread) {
  thread.may_have_signal = true;
  return machine.hold(thread, Wait::signal);
}

Next attempt_lock(Machine& machine, Thread& thread, Word command) {
  return attempt(machine, thread,
                 {.index = 1, .value = command, .empty_result = -EAGAIN, .outside = "a file lock"});
}

Next on_flock(Machine& machine, Thread& thread) {
  const Word operation = thread.tracee.arg(1);
  if ((operation & (LOCK_NB | LOCK_UN)) != 0) return Next::run;
  return attempt_lock(machine, thread, operation | LOCK_NB);
}

// Other processes may share the file whose O_NONBLOCK changes.
Next on_file_flags(Machine& machine, Thread&) {
  for (Process& process : machine.processes) process.files.clear();
  return Next::run;
}

Next on_fcntl(Machine& machine, Thread& thread) {
  const int command = thread.tracee.int_arg(1);
  if (command == F_SETFL) return on_file_flags(machine, thread);
  return attempt_lock(machine, thread, command == F_SETLKW ? F_SETLK : F_OFD_SETLK);
}

}  // namespace

std::vector<CallRule> wait_rules() {
  return {{SYS_futex, on_futex},
          {SYS_epoll_wait, on_poll<3>},
          {SYS_epoll_pwait, on_poll<3>},
          {epoll_pwait2_number, on_precise_poll<3>},
          {SYS_poll, on_poll<2>},
          {SYS_ppoll, on_precise_poll<2>},
          {SYS_select, on_select},
          {SYS_pselect6, on_select},
          {SYS_wait4, on_wait_for_child<2>},
          {SYS_waitid, on_wait_for_child<3>},
          {SYS_rt_sigtimedwait, on_sigtimedwait},
          {SYS_pause, on_suspend},
          {SYS_rt_sigsuspend, on_suspend},
          {SYS_flock, on_flock},
          {SYS_fcntl, on_fcntl},
          {SYS_ioctl, on_file_flags}};
}

}  // namespace bruit::platform::sandbox
