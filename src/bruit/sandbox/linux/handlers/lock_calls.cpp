// System calls that wait for the lock of a file.
//
// No other test can hold the lock of a program's own file, so such a wait passes in virtual time.
// The filter lets most calls pass that release a lock. A waiter therefore tries again after every
// turn of another thread.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/syscall.h>

#include <algorithm>
#include <set>

#include "bruit/sandbox/linux/calls.h"

namespace bruit::sandbox {
namespace {

// No event tells a host that another has released a lock in a volume.
constexpr Nanos volume_lock_retry_interval = std::chrono::milliseconds(10);

// A file without a name is shared only through descriptors.
bool locks_own_file(const Machine& machine, const Tracee& tracee) {
  const std::string link = tracee.link_of(tracee.int_arg(0));
  struct stat file{};
  if (::stat(link.c_str(), &file) != 0) return false;
  return file.st_nlink == 0 || machine.neighbourhood.append_only_files.contains(id_of(file)) ||
         machine.is_private(tracee.path_of(tracee.int_arg(0)));
}

// The thread's process waits for a process that in turn waits for it. Linux refuses the request
// that closes such a cycle, which is the newest one.
struct Deadlock {
  bool exists = false;
  bool is_certain = true;  // Otherwise a member has yet to see whether its lock is still held.
};

Deadlock find_deadlock(const Machine& machine, const Thread& thread) {
  Deadlock found;
  std::set<pid_t> visited;
  for (pid_t holder = thread.lock_wait->holder; holder != thread.process->pid;) {
    const auto waiter = std::ranges::find_if(machine.threads, [&](const Thread& each) {
      return !each.has_ended && each.process->pid == holder && each.wait == Wait::change &&
             each.lock_wait && each.lock_wait->holder > 0 &&
             each.lock_wait->began <= thread.lock_wait->began;
    });
    if (waiter == machine.threads.end() || !visited.insert(holder).second) return {};
    found.is_certain = found.is_certain && waiter->seen_turns == machine.turns;
    holder = waiter->lock_wait->holder;
  }
  found.exists = true;
  return found;
}

// For F_SETLKW, whose lock was found held.
Next await_lock_holder(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const Word request = lend(machine, thread, tracee.get<struct flock>(tracee.arg(2)));
  const long result = tracee.substitute(SYS_fcntl, {tracee.arg(0), F_GETLK, request});
  const auto conflict = take_back<struct flock>(machine);
  if (result != 0 || conflict.l_type == F_UNLCK) {
    thread.lock_wait.reset();
    return repeat(thread);
  }
  // In its first turn, the thread may have released the lock for which another thread still waits.
  const bool is_first = std::exchange(thread.lock_wait->holder, conflict.l_pid) == 0;
  const Deadlock deadlock = find_deadlock(machine, thread);
  if (deadlock.exists && deadlock.is_certain && !is_first) return finish(thread, -EDEADLK);
  if (deadlock.exists) thread.retry_at = machine.now + Nanos(1);
  return machine.hold(thread, Wait::change);
}

Next on_flock(Machine& machine, Thread& thread) {
  const Word operation = thread.tracee.arg(1);
  if ((operation & (LOCK_NB | LOCK_UN)) != 0) return Next::run;
  return await_lock(machine, thread, operation | LOCK_NB);
}

}  // namespace

Next await_lock(Machine& machine, Thread& thread, Word command) {
  Tracee& tracee = thread.tracee;
  const bool is_of_process = tracee.number() == SYS_fcntl && command == F_SETLK;
  if (is_of_process && thread.lock_wait) return await_lock_holder(machine, thread);
  const long result = tracee.substitute(tracee.call_with(1, command));
  const bool is_held = result == -EAGAIN || (result == -EACCES && tracee.number() == SYS_fcntl);
  if (!is_held) return finish(thread, result);
  if (machine.is_in_shared_volume(tracee.path_of(tracee.int_arg(0)))) {
    thread.retry_at = machine.now + volume_lock_retry_interval;
    return machine.hold(thread, Wait::change);
  }
  if (!locks_own_file(machine, tracee)) {
    return await_change(machine, thread, {}, -EAGAIN, "a file lock");
  }
  thread.lock_wait = {.began = machine.turns};
  return is_of_process ? repeat(thread) : machine.hold(thread, Wait::change);
}

std::vector<CallRule> lock_rules() { return {{SYS_flock, on_flock}}; }

}  // namespace bruit::sandbox
