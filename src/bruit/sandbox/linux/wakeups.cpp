#include "bruit/sandbox/linux/wakeups.h"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <span>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/futexes.h"
#include "bruit/sandbox/linux/handlers/named_pipes.h"
#include "bruit/sandbox/linux/processor/spins.h"
#include "bruit/sandbox/linux/signals.h"

namespace bruit::sandbox {
namespace {

// A thread that polls with short sleeps oversleeps by this much while its sandbox is idle.
constexpr Nanos idle_oversleep = std::chrono::milliseconds(10);

// The threads belong to one process.
void read_futex_words(std::span<Thread* const> waiters) {
  std::vector<iovec> addresses;
  addresses.reserve(waiters.size());
  for (const Thread* waiter : waiters) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): an address in the other process
    addresses.push_back({reinterpret_cast<void*>(waiter->tracee.arg(0)), sizeof(std::uint32_t)});
  }
  std::vector<std::uint32_t> words(waiters.size());
  const iovec buffer{words.data(), words.size() * sizeof(std::uint32_t)};
  const ssize_t bytes = ::process_vm_readv(waiters.front()->tracee.tid(), &buffer, 1,
                                           addresses.data(), addresses.size(), 0);
  const std::size_t count = bytes < 0 ? 0 : static_cast<std::size_t>(bytes) / sizeof(std::uint32_t);
  for (std::size_t index = 0; index < count; ++index) {
    Thread& waiter = *waiters[index];
    waiter.has_futex_changed = words[index] != waiter.futex_value;
  }
  if (count == waiters.size()) return;
  waiters[count]->has_futex_changed = true;  // its word was unmapped
  if (count + 1 < waiters.size()) read_futex_words(waiters.subspan(count + 1));
}

// A signal that only the call's own mask unblocks is noticed when the call is repeated.
bool is_interrupted(const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const Word mask = mask_of_call(tracee);
  const Word in_call = mask == 0 ? 0 : tracee.get<Word>(mask);
  const bool is_repeated = mask == 0 || thread.wait != Wait::signal;
  return has_signal(tracee, in_call | (is_repeated ? tracee.blocked_signals() : 0));
}

void restore_fd_sets(Thread& thread) {
  for (const auto& [address, bits] : thread.saved_fd_sets) {
    thread.tracee.write(address, bits.data(), bits.size());
  }
}

// As signal(7) lists them. A timeout, such as that of a socket, prevents the restart.
bool obeys_sa_restart(const Thread& thread) {
  constexpr std::array<long, 8> never_restarted{
      SYS_poll,       SYS_ppoll,       SYS_select,          SYS_pselect6,
      SYS_epoll_wait, SYS_epoll_pwait, epoll_pwait2_number, SYS_rt_sigtimedwait};
  return thread.wait != Wait::sleep && thread.deadline.time == never &&
         !std::ranges::contains(never_restarted, thread.tracee.number());
}

bool waits_for_futex_lock(const Thread& thread) {
  return thread.wait == Wait::futex && takes_futex_lock(thread.tracee);
}

void interrupt_wait(const Machine& machine, Thread& thread) {
  if (thread.wait == Wait::signal) return;  // the real call returns at once
  if (thread.transferred > 0) return thread.tracee.finish(thread.transferred);
  if (waits_for_futex_lock(thread)) return thread.tracee.interrupt(restart_always);
  if (obeys_sa_restart(thread)) return thread.tracee.interrupt(restart_if_asked);
  restore_fd_sets(thread);
  write_time_left(machine, thread);
  thread.tracee.finish(-EINTR);
}

bool should_retry(const Machine& machine, const Thread& thread) {
  if (thread.lock_wait && thread.seen_turns != machine.turns) return true;
  return thread.seen_changes != machine.changes || thread.retry_at <= machine.now;
}

// Whether what the thread waits for may have happened.
bool is_ready(const Machine& machine, const Thread& thread) {
  switch (thread.wait) {
    case Wait::turn:
      return thread.deadline.time == never;
    case Wait::poll:
    case Wait::blocked:
      return thread.seen_activity != machine.activity;
    case Wait::futex:
      return thread.has_futex_changed;
    case Wait::input:
      return machine.streams->is_input_ready();
    case Wait::change:
      return should_retry(machine, thread);
    case Wait::vfork:
      return thread.vfork_child == 0;
    case Wait::spin:
      return thread.may_have_signal || has_spin_changed(thread);
    case Wait::sleep:
    case Wait::signal:
      break;
  }
  return false;
}

bool is_in_call(const Thread& thread) {
  return thread.wait == Wait::sleep || thread.wait == Wait::futex || thread.wait == Wait::input ||
         thread.wait == Wait::change || thread.wait == Wait::signal;
}

Nanos deadline_of(const Machine& machine, const Thread& thread) {
  const bool may_oversleep =
      thread.wait == Wait::sleep && is_polling(thread) && thread.seen_activity == machine.activity;
  return may_oversleep ? thread.deadline.time + idle_oversleep : thread.deadline.time;
}

}  // namespace

void find_changed_futexes(Machine& machine) {
  constexpr std::size_t addresses_max = 1024;  // IOV_MAX
  const bool has_run = std::exchange(machine.has_resumed_thread, false);
  std::vector<Thread*> waiters;
  for (Thread& thread : machine.threads) {
    if (thread.wait != Wait::futex) continue;
    if (!has_run && (thread.tracee.arg(1) & FUTEX_PRIVATE_FLAG) != 0) continue;
    if (!waiters.empty() &&
        (waiters.back()->process != thread.process || waiters.size() == addresses_max)) {
      read_futex_words(waiters);
      waiters.clear();
    }
    waiters.push_back(&thread);
  }
  if (!waiters.empty()) read_futex_words(waiters);
}

bool may_wake(const Machine& machine, const Thread& thread) {
  return (thread.may_have_signal && is_in_call(thread)) ||
         deadline_of(machine, thread) <= machine.now || is_ready(machine, thread);
}

bool wake(Machine& machine, Thread& thread) {
  const bool is_due = deadline_of(machine, thread) <= machine.now;
  if (thread.wait == Wait::vfork && is_ready(machine, thread)) {
    thread.tracee.complete();
    finish(thread, thread.timeout_result);
  }
  if (!is_in_call(thread)) return is_due || is_ready(machine, thread);
  const bool may_have_signal = std::exchange(thread.may_have_signal, false);
  if (thread.pipe_wait) {
    return end_pipe_wait(machine, thread, may_have_signal && is_interrupted(thread));
  }
  // The tracer does not see the signals that come from outside.
  if (may_have_signal || thread.outside != nullptr) thread.endings_when_parked.reset();
  if (may_have_signal && is_interrupted(thread)) {
    interrupt_wait(machine, thread);
  } else if (is_ready(machine, thread)) {
    if (thread.wait == Wait::change || waits_for_futex_lock(thread)) {
      restore_fd_sets(thread);
      thread.wait == Wait::change&& thread.endings_when_parked ? repeat_in_place(thread)
                                                               : repeat(thread);
    } else if (thread.wait == Wait::futex) {
      finish(thread, 0);
    }
  } else if (is_due) {
    if (thread.wait == Wait::change) write_time_left(machine, thread);
    finish(thread, thread.timeout_result);
  } else {
    return false;
  }
  thread.saved_fd_sets.clear();
  return true;
}

Nanos wake_time(const Machine& machine, const Thread& thread) {
  const Nanos deadline = deadline_of(machine, thread);
  return thread.wait == Wait::change ? std::min(deadline, thread.retry_at) : deadline;
}

bool is_polling(const Thread& thread) {
  return thread.wait == Wait::poll || (thread.wait == Wait::sleep && thread.short_sleeps > 1);
}

}  // namespace bruit::sandbox
