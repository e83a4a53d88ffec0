// System calls that send signals or choose their handlers.
#include <sys/syscall.h>

#include "bruit/platform/linux/sandbox/call_names.h"
#include "bruit/platform/linux/sandbox/calls.h"
#include "bruit/platform/linux/sandbox/processor/instructions.h"

namespace bruit::platform::sandbox {
namespace {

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

// For kill() and rt_sigqueueinfo().
Next on_kill(Machine& machine, Thread& thread) {
  const pid_t target = machine.ids.to_real(thread.tracee.int_arg(0));
  const int signal = thread.tracee.int_arg(1);
  if (signal == SIGKILL && kill_now(machine, thread, target)) {
    return thread.has_ended ? Next::wait : finish(thread, 0);
  }
  const bool is_outside =
      target == ::getpid() || target == ::getsid(0) || !machine.ids.contains(target);
  if (signal != 0 && target > 0 && is_outside) {
    machine.note(Incident::Kind::outside, "sent a signal to a process outside the test");
  }
  machine.note_signal(machine.find_process(target));
  return run_with_real_ids(machine, thread, {0});
}

// For a call whose argument `Index` is the receiving thread.
template <int Index>
Next on_thread_signal(Machine& machine, Thread& thread) {
  const pid_t tid = machine.ids.to_real(thread.tracee.int_arg(Index));
  for (Thread& target : machine.threads) {
    if (target.tracee.tid() != tid) continue;
    target.may_have_signal = true;
    target.retry_at = machine.now;  // its call may wait for this signal
  }
  return run_with_real_ids(machine, thread, {0, Index});
}

Next on_pidfd_signal(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto target = static_cast<pid_t>(
      tracee.proc_number("fdinfo/" + std::to_string(tracee.int_arg(0)), "Pid:", 10));
  if (tracee.int_arg(1) == SIGKILL && target > 0 && kill_now(machine, thread, target)) {
    return thread.has_ended ? Next::wait : finish(thread, 0);
  }
  machine.note_signal(nullptr);
  return Next::run;
}

// The filter stops this call only for SIGSEGV, whose real action belongs to the sandbox.
Next on_sigaction(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  SignalAction& action = thread.process->fault_action;
  const SignalAction previous = action;
  if (tracee.arg(1) != 0) {
    SignalAction wanted;
    if (!tracee.read(tracee.arg(1), &wanted, sizeof wanted)) return Next::run;
    const long result = tracee.substitute(
        SYS_rt_sigaction, {SIGSEGV, lend(machine, thread, real_fault_action(wanted)), 0});
    if (result != 0) return finish(thread, result);
    action = wanted;
  }
  tracee.put(tracee.arg(2), previous);
  return finish(thread, 0);
}

}  // namespace

std::vector<CallRule> signal_rules() {
  return {{SYS_kill, on_kill},
          {SYS_rt_sigqueueinfo, on_kill},
          {SYS_tkill, on_thread_signal<0>},
          {SYS_tgkill, on_thread_signal<1>},
          {SYS_rt_tgsigqueueinfo, on_thread_signal<1>},
          {pidfd_send_signal_number, on_pidfd_signal},
          {SYS_rt_sigaction, on_sigaction}};
}

}  // namespace bruit::platform::sandbox
