// System calls that create, name or configure processes and threads, or replace the program.
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <thread>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/clones.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/host/namespace_set.h"
#include "bruit/sandbox/linux/program_image.h"

namespace bruit::sandbox {
namespace {

// Runtimes size their thread pools by the CPUs, so every machine shows the same two.
constexpr Word cpu_mask = 0b11;

Next on_getpid(Machine& machine, Thread& thread) {
  return return_id(machine, thread, thread.process->pid);
}

Next on_gettid(Machine& machine, Thread& thread) {
  return return_id(machine, thread, thread.tracee.tid());
}

Next on_getsid(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const long result =
      tracee.substitute(tracee.call_with(0, machine.ids.to_real(tracee.int_arg(0))));
  return finish(thread,
                result < 0 ? result : machine.ids.session_to_virtual(static_cast<pid_t>(result)));
}

// For any other call that returns an id, and that takes one if `TakesId`.
template <bool TakesId>
Next on_id_result(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const Word first = TakesId ? machine.ids.to_real(tracee.int_arg(0)) : tracee.arg(0);
  return return_id(machine, thread, tracee.substitute(tracee.call_with(0, first)));
}

// For a call whose given arguments are ids.
template <int... Indices>
Next on_ids(Machine& machine, Thread& thread) {
  return run_with_real_ids(machine, thread, {Indices...});
}

// The kernel may write its own version into the header.
Next on_capabilities(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  auto header = tracee.get<__user_cap_header_struct>(tracee.arg(0));
  const pid_t id = std::exchange(header.pid, machine.ids.to_real(header.pid));
  if (id == header.pid) return Next::run;
  const long result = tracee.substitute(tracee.call_with(0, lend(machine, thread, header)));
  tracee.put(tracee.arg(0), take_back<__user_cap_header_struct>(machine).version);
  return finish(thread, result);
}

bool can_inspect(const Thread& thread) {
  char byte = 0;
  return thread.tracee.read(thread.process->clock_pages, &byte, 1);
}

// Linux lets only a tracer with CAP_SYS_PTRACE read the memory of another user's process. A change
// of the effective user or group also clears the signal for the parent's death.
Next on_change_of_user(Machine& machine, Thread& thread) {
  const long result = thread.tracee.substitute(thread.tracee.call());
  if (result == -EINVAL && is_root_without_admin()) {
    throw std::runtime_error(
        "tried to change its user or group, which bruit cannot allow without the capability "
        "SYS_ADMIN. Grant that, as with `docker run --cap-add SYS_ADMIN`, or start bruit as that "
        "user");
  }
  if (!can_inspect(thread)) {
    throw std::runtime_error(
        "changed its user or group, after which bruit cannot read its memory without the "
        "capability SYS_PTRACE. Grant that, as with `docker run --cap-add SYS_PTRACE`, or start "
        "bruit as that user");
  }
  if (int& signal = thread.process->parent_death_signal; signal != 0) {
    injector_for(thread).call(SYS_prctl, {PR_GET_PDEATHSIG, lend(machine, thread, 0)});
    signal = take_back<int>(machine);
  }
  return finish(thread, result);
}

// A server makes itself dumpable again after it has changed its user. The opposite can hide its
// memory from the tracer.
Next set_dumpable(Machine& machine, Thread& thread) {
  const long result = thread.tracee.substitute(thread.tracee.call());
  if (!can_inspect(thread)) report(machine, thread, "PR_SET_DUMPABLE");
  return finish(thread, result);
}

Next on_prctl(Machine& machine, Thread& thread) {
  constexpr int names_memory = 0x53564d41;  // PR_SET_VMA
  constexpr std::array harmless{
      PR_SET_NAME,         PR_GET_NAME,        PR_GET_PDEATHSIG,       PR_GET_DUMPABLE,
      PR_SET_KEEPCAPS,     PR_GET_KEEPCAPS,    PR_GET_SECUREBITS,      PR_CAPBSET_READ,
      PR_CAP_AMBIENT,      PR_SET_TIMERSLACK,  PR_GET_TIMERSLACK,      PR_SET_NO_NEW_PRIVS,
      PR_GET_NO_NEW_PRIVS, PR_GET_TID_ADDRESS, PR_GET_CHILD_SUBREAPER, PR_SET_THP_DISABLE,
      PR_GET_THP_DISABLE,  PR_SET_PTRACER,     PR_GET_SECCOMP,         names_memory,
      PR_SET_SECUREBITS,   PR_CAPBSET_DROP};
  const int option = thread.tracee.int_arg(0);
  if (option == PR_SET_DUMPABLE) return set_dumpable(machine, thread);
  if (option == PR_SET_PDEATHSIG) {
    thread.process->parent_death_signal = thread.tracee.int_arg(1);
  } else if (!std::ranges::contains(harmless, option)) {
    return report(machine, thread, "option " + std::to_string(option));
  }
  return Next::run;
}

Next on_getcpu(Machine&, Thread& thread) {
  for (const int index : {0, 1}) thread.tracee.put(thread.tracee.arg(index), 0U);
  return finish(thread, 0);
}

Next on_getaffinity(Machine&, Thread& thread) {
  if (static_cast<unsigned>(thread.tracee.arg(1)) < sizeof cpu_mask) return finish(thread, -EINVAL);
  thread.tracee.put(thread.tracee.arg(2), cpu_mask);
  return finish(thread, sizeof cpu_mask);
}

Next on_setaffinity(Machine&, Thread& thread) { return finish(thread, 0); }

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
  use_real_path(machine, thread, thread.tracee.number() == SYS_execve ? 0 : 1);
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
          {SYS_gettid, on_gettid},
          {SYS_getppid, on_id_result<false>},
          {SYS_getpgrp, on_id_result<false>},
          {SYS_setsid, on_id_result<false>},
          {SYS_set_tid_address, on_id_result<false>},
          {SYS_getpgid, on_id_result<true>},
          {SYS_getsid, on_getsid},
          {SYS_setpgid, on_ids<0, 1>},
          {SYS_kcmp, on_ids<0, 1>},
          {SYS_prlimit64, on_ids<0>},
          {pidfd_open_number, on_ids<0>},
          {SYS_get_robust_list, on_ids<0>},
          {SYS_process_vm_readv, on_ids<0>},
          {SYS_process_vm_writev, on_ids<0>},
          {SYS_sched_getparam, on_ids<0>},
          {SYS_sched_setparam, on_ids<0>},
          {SYS_sched_getscheduler, on_ids<0>},
          {SYS_sched_setscheduler, on_ids<0>},
          {SYS_sched_getattr, on_ids<0>},
          {SYS_sched_setattr, on_ids<0>},
          {SYS_sched_rr_get_interval, on_ids<0>},
          {SYS_getpriority, on_ids<1>},
          {SYS_setpriority, on_ids<1>},
          {SYS_ioprio_get, on_ids<1>},
          {SYS_ioprio_set, on_ids<1>},
          {SYS_capget, on_capabilities},
          {SYS_capset, on_capabilities},
          {SYS_setuid, on_change_of_user},
          {SYS_setreuid, on_change_of_user},
          {SYS_setresuid, on_change_of_user},
          {SYS_setfsuid, on_change_of_user},
          {SYS_setgid, on_change_of_user},
          {SYS_setregid, on_change_of_user},
          {SYS_setresgid, on_change_of_user},
          {SYS_setfsgid, on_change_of_user},
          {SYS_prctl, on_prctl},
          {SYS_getcpu, on_getcpu},
          {SYS_sched_getaffinity, on_getaffinity},
          {SYS_sched_setaffinity, on_setaffinity},
          {SYS_fork, on_clone_call},
          {SYS_vfork, on_clone_call},
          {SYS_clone, on_clone_call},
          {clone3_number, on_clone_call},
          {SYS_execve, on_execve},
          {SYS_execveat, on_execve}};
}

}  // namespace bruit::sandbox
