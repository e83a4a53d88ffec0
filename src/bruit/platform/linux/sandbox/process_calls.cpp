// System calls that name processes, send signals or replace the program.
//
// Programs seed generators with their process id, so getpid() returns a virtual one. Calls that
// take an id accept both kinds.
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <climits>
#include <thread>

#include "bruit/platform/linux/sandbox/calls.h"
#include "bruit/platform/linux/sandbox/program_image.h"

namespace bruit::platform::sandbox {
namespace {

constexpr long pidfd_send_signal_number = 424;  // Linux 5.1
constexpr long pidfd_open_number = 434;         // Linux 5.3
// Runtimes size their thread pools by the CPUs, so every machine shows the same two.
constexpr Word cpu_mask = 0b11;

Next on_getpid(Machine&, Thread& thread) { return finish(thread, thread.process->virtual_pid); }

Next on_getppid(Machine& machine, Thread& thread) {
  if (thread.process->parent == 0) return finish(thread, thread.process->virtual_pid - 1);
  const Process* const parent = machine.find_process(thread.process->parent);
  return parent == nullptr ? Next::run : finish(thread, parent->virtual_pid);
}

Next on_getaffinity(Machine&, Thread& thread) {
  if (static_cast<unsigned>(thread.tracee.arg(1)) < sizeof cpu_mask) return finish(thread, -EINVAL);
  thread.tracee.put(thread.tracee.arg(2), cpu_mask);
  return finish(thread, sizeof cpu_mask);
}

Next on_setaffinity(Machine&, Thread& thread) { return finish(thread, 0); }

// A negative id names a process group.
pid_t real_id(Machine& machine, pid_t id) {
  const Process* const process = machine.find_process(id < 0 && id != INT_MIN ? -id : id);
  if (process == nullptr) return id;
  return id < 0 ? -process->pid : process->pid;
}

// For a call whose first `Count` arguments are ids. It runs as a substitute, because the program
// expects its registers to keep their values.
template <int Count>
Next on_ids(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  Registers call = tracee.call();
  bool is_changed = false;
  for (int index = 0; index < Count; ++index) {
    const pid_t real = real_id(machine, tracee.int_arg(index));
    is_changed = is_changed || real != tracee.int_arg(index);
    argument(call, index) = static_cast<Word>(real);
  }
  return is_changed ? finish(thread, tracee.substitute(call)) : Next::run;
}

// SIGKILL takes effect even in a stopped thread, so the tracer delivers it, at a repeatable moment.
// Returns whether the target belongs to the sandbox.
bool kill_now(Machine& machine, const Thread& sender, pid_t target) {
  const pid_t group = target == 0 ? ::getpgid(sender.process->pid) : -target;
  bool is_found = false;
  for (Process& process : machine.processes) {
    if (process.has_ended) continue;
    if (target > 0 ? process.pid != target : ::getpgid(process.pid) != group) continue;
    machine.end_process(process);
    is_found = true;
  }
  return is_found;
}

Next on_kill(Machine& machine, Thread& thread) {
  const pid_t target = real_id(machine, thread.tracee.int_arg(0));
  if (thread.tracee.int_arg(1) == SIGKILL && kill_now(machine, thread, target)) {
    return thread.has_ended ? Next::wait : finish(thread, 0);
  }
  machine.note_signal(machine.find_process(target));
  return on_ids<1>(machine, thread);
}

Next on_tgkill(Machine& machine, Thread& thread) {
  const pid_t tid = real_id(machine, thread.tracee.int_arg(1));
  for (Thread& target : machine.threads) {
    if (target.tracee.tid() != tid) continue;
    target.may_have_signal = true;
    target.retry_at = machine.now;  // its call may wait for this signal
  }
  return on_ids<2>(machine, thread);
}

Next on_other_signal(Machine& machine, Thread& thread) {
  machine.note_signal(nullptr);
  return on_ids<1>(machine, thread);
}

// Returns the status of a stop of `caller` or of the exec event, or nothing if neither is there
// yet.
std::optional<int> poll_threads_in_exec(Machine& machine, const Thread& caller) {
  for (const Thread& thread : machine.threads) {
    if (thread.process != caller.process || thread.has_ended) continue;
    int status = 0;
    if (::waitpid(thread.tracee.tid(), &status, WNOHANG | __WALL) <= 0) continue;
    if (&thread == &caller || event_of(status) == PTRACE_EVENT_EXEC) return status;
    if (WIFSTOPPED(status)) thread.tracee.resume();
  }
  return std::nullopt;
}

// A successful exec ends all other threads and waits until the tracer has reaped them. The caller
// then continues with the id of the main thread.
Next on_execve(Machine& machine, Thread& thread) {
  const auto is_sibling = [&](const Thread& other) {
    return other.process == thread.process && &other != &thread && !other.has_ended;
  };
  if (std::none_of(machine.threads.begin(), machine.threads.end(), is_sibling)) return Next::run;
  thread.tracee.resume_until_return();
  std::optional<int> status;
  while (!(status = poll_threads_in_exec(machine, thread))) {
    std::this_thread::sleep_for(std::chrono::microseconds(100));
  }
  if (event_of(*status) != PTRACE_EVENT_EXEC) return Next::run;
  for (Thread& other : machine.threads) other.has_ended = other.has_ended || is_sibling(other);
  thread.tracee = Tracee(thread.process->pid);
  prepare_image(machine, thread);
  return Next::run;
}

}  // namespace

std::vector<CallRule> process_rules() {
  return {{SYS_getpid, on_getpid},
          {SYS_getppid, on_getppid},
          {SYS_sched_getaffinity, on_getaffinity},
          {SYS_sched_setaffinity, on_setaffinity},
          {SYS_kill, on_kill},
          {SYS_tgkill, on_tgkill},
          {SYS_rt_tgsigqueueinfo, on_tgkill},
          {SYS_tkill, on_other_signal},
          {SYS_rt_sigqueueinfo, on_other_signal},
          {pidfd_send_signal_number, on_other_signal},
          {SYS_setpgid, on_ids<2>},
          {SYS_getpgid, on_ids<1>},
          {SYS_getsid, on_ids<1>},
          {SYS_prlimit64, on_ids<1>},
          {pidfd_open_number, on_ids<1>},
          {SYS_execve, on_execve},
          {SYS_execveat, on_execve}};
}

}  // namespace bruit::platform::sandbox
