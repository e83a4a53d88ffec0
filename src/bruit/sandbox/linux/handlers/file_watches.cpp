#include "bruit/sandbox/linux/handlers/file_watches.h"

#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"

namespace bruit::sandbox {
namespace {

void report_file_event(Machine& machine, const std::string& what) {
  machine.note(Incident::Kind::unhandled_call, what + ", which virtual time does not emulate");
}

int size_of_events(const FileWatcher& watcher) {
  int size = 0;
  ::ioctl(watcher.copy.get(), FIONREAD, &size);
  return size;
}

// Without a copy of the instance, the tracer would miss its events.
Next on_add_watch(Machine& machine, Thread& thread) {
  const int descriptor = thread.tracee.int_arg(0);
  Process& process = *thread.process;
  const long result = thread.tracee.run_call();
  if (result < 0 || process.watchers.contains(descriptor)) return finish(thread, result);
  const Descriptor handle(static_cast<int>(::syscall(pidfd_open_number, process.pid, 0)));
  Descriptor copy(static_cast<int>(::syscall(pidfd_getfd_number, handle.get(), descriptor, 0)));
  if (copy.is_open()) {
    process.watchers[descriptor] = std::make_shared<FileWatcher>(&machine, std::move(copy));
    machine.neighbourhood.watchers.push_back(process.watchers[descriptor]);
  } else {
    report(machine, thread);
  }
  return finish(thread, result);
}

// inotify_rm_watch() causes such an event, which has no name and tells nothing about any file.
bool are_removals(const Tracee& tracee, long size) {
  if (tracee.number() != SYS_read) return false;
  for (long at = 0; at < size; at += sizeof(inotify_event)) {
    const Word mask = tracee.arg(1) + at + offsetof(inotify_event, mask);
    if (tracee.get<std::uint32_t>(mask) != IN_IGNORED) return false;
  }
  return true;
}

}  // namespace

Next read_file_events(Machine& machine, Thread& thread) {
  const long size = thread.tracee.run_call();
  if (size > 0 && !are_removals(thread.tracee, size)) {
    report_file_event(machine, "read an event of inotify");
  }
  const auto& watchers = thread.process->watchers;
  if (const auto watcher = watchers.find(thread.tracee.int_arg(0)); watcher != watchers.end()) {
    watcher->second->seen_size = 0;
  }
  return finish(thread, size);
}

bool find_file_events(Machine& machine) {
  auto& watchers = machine.neighbourhood.watchers;
  std::erase_if(watchers, [](const auto& each) { return each.expired(); });
  bool has_own = false;
  for (const std::weak_ptr<FileWatcher>& each : watchers) {
    const std::shared_ptr<FileWatcher> watcher = each.lock();
    const int size = size_of_events(*watcher);
    if (size <= std::exchange(watcher->seen_size, size)) continue;
    ++watcher->machine->changes;
    if (watcher->machine == &machine) {
      has_own = true;
    } else {
      report_file_event(machine, "caused an event of inotify for another program");
    }
  }
  return has_own;
}

std::vector<CallRule> watch_rules() { return {{SYS_inotify_add_watch, on_add_watch}}; }

}  // namespace bruit::sandbox
