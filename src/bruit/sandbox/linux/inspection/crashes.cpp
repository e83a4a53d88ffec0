#include "bruit/sandbox/linux/inspection/crashes.h"

#include <algorithm>
#include <string>

#include "bruit/sandbox/crash_signals.h"
#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {
namespace {

// The real action for SIGSEGV belongs to the sandbox.
bool is_fatal_signal(const Thread& thread, int signal) {
  if (signal == SIGSEGV) return thread.process->fault_action.handler == 0;
  if (!std::ranges::contains(crash_signals, signal, &CrashSignal::number)) return false;
  const Word handled = thread.tracee.proc_number("status", "SigCgt:", 16) |
                       thread.tracee.proc_number("status", "SigIgn:", 16);
  return (handled & signal_bit(signal)) == 0;
}

}  // namespace

bool halts_at_crash(Machine& machine, Thread& thread, int signal) {
  if (!is_fatal_signal(thread, signal)) return false;
  ++machine.neighbourhood.crashes;
  if (!machine.neighbourhood.halts_at_crashes) return false;
  thread.crash = signal;
  machine.is_halted = true;
  return true;
}

std::vector<const Thread*> live_threads_of(const Machine& machine, pid_t pid) {
  std::vector<const Thread*> threads;
  for (const Thread& thread : machine.threads) {
    if (thread.has_ended || thread.process->pid != pid) continue;
    threads.insert(thread.crash != 0 ? threads.begin() : threads.end(), &thread);
  }
  return threads;
}

// The main thread may have ended, and its files in /proc are then empty.
std::vector<ProcessEntry> process_entries_of(const Machine& machine) {
  std::vector<ProcessEntry> entries;
  for (const Process& process : machine.processes) {
    const std::vector<const Thread*> threads = live_threads_of(machine, process.pid);
    if (threads.empty()) continue;
    const Tracee& tracee = threads.front()->tracee;
    std::string command = read_proc_file(tracee.proc_path("cmdline"));
    std::ranges::replace(command, '\0', ' ');
    command.erase(command.find_last_not_of(' ') + 1);
    entries.push_back({.id = machine.ids.to_virtual(process.pid),
                       .real_id = process.pid,
                       .command = std::move(command),
                       .program = tracee.proc_link("exe"),
                       .link = tracee.proc_path("exe"),
                       .crash = threads.front()->crash});
  }
  return entries;
}

}  // namespace bruit::sandbox
