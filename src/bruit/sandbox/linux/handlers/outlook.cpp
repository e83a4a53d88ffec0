#include "bruit/sandbox/linux/handlers/outlook.h"

#include <poll.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <bitset>
#include <climits>
#include <vector>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/network/readiness.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/signals.h"

namespace bruit::sandbox {
namespace {

constexpr int foreseen_descriptors_max = FD_SETSIZE;

// The tracer needs most of its descriptors for the sockets and the files of the hosts.
Descriptor spare_descriptor(long result) {
  constexpr rlim_t share = 4;
  Descriptor descriptor(static_cast<int>(result));
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  if (static_cast<rlim_t>(result) >= limit.rlim_cur / share) descriptor.close();
  return descriptor;
}

// Returns null unless the tracer has a copy. Other kinds of files are always ready, or may become
// ready at any time.
const OpenFile* copied_file(const Machine& machine, Thread& thread, int descriptor) {
  const FileKind kind = open_file_of(machine, thread, descriptor).kind;
  if (kind == FileKind::plain || kind == FileKind::random || kind == FileKind::outside) {
    return nullptr;
  }
  Process& process = *thread.process;
  OpenFile& file = process.files.at(descriptor);
  if (!file.copy)
    file.copy = std::make_shared<DescriptorCopy>(copy_descriptor(process, descriptor));
  return file.copy->descriptor().is_open() ? &file : nullptr;
}

// The watcher polls a file at any time, and for the tracer a signalfd is never ready. It would thus
// take the event of a signalfd out of the program's epoll instance.
AwaitedFile awaited_file(const OpenFile& file, short events) {
  return {.copy = file.copy,
          .events = events,
          .wakeups = file.copy->wakeups(),
          .socket = file.socket,
          .is_epoll = file.is_epoll,
          .may_be_watched = !file.is_epoll && file.kind != FileKind::signals};
}

// For a call without descriptors.
Outlook nothing_if(bool has_nothing, Thread& thread) {
  if (has_nothing) thread.awaited.emplace();
  return has_nothing ? Outlook::nothing : Outlook::unknown;
}

// A signalfd shows the signals of whoever polls it, and a mask may unblock a pending signal. So the
// thread itself must have found nothing since its last signal.
Outlook outlook_of_entries(Machine& machine, Thread& thread, std::vector<pollfd> entries) {
  bool depends_on_signals = mask_of_call(thread.tracee) != 0;
  bool has_named_pipe = false;  // Its end may come without an event.
  std::vector<AwaitedFile> awaited;
  for (pollfd& entry : entries) {
    if (entry.fd < 0) continue;
    const OpenFile* const file = copied_file(machine, thread, entry.fd);
    if (file == nullptr) return Outlook::unknown;
    entry.fd = file->copy->descriptor().get();
    awaited.push_back(awaited_file(*file, entry.events));
    has_named_pipe = has_named_pipe || file->is_named_pipe;
    depends_on_signals = depends_on_signals || file->kind == FileKind::signals ||
                         (file->is_epoll && machine.has_signals_in_epoll);
  }
  if (depends_on_signals && !thread.endings_when_parked) return Outlook::unknown;
  const int count = ::poll(entries.data(), entries.size(), 0);
  if (count == 0 && !has_named_pipe) thread.awaited = std::move(awaited);
  if (count == 0) return Outlook::nothing;
  return count < 0 || depends_on_signals ? Outlook::unknown : Outlook::ready;
}

}  // namespace

Descriptor copy_descriptor(Process& process, int descriptor) {
  if (!process.handle) {
    process.handle = spare_descriptor(::syscall(pidfd_open_number, process.pid, 0));
  }
  return spare_descriptor(::syscall(pidfd_getfd_number, process.handle->get(), descriptor, 0));
}

Outlook outlook_of_poll(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (tracee.arg(1) > foreseen_descriptors_max) return Outlook::unknown;
  std::vector<pollfd> entries(tracee.arg(1));
  const std::size_t size = entries.size() * sizeof(pollfd);
  if (!tracee.read(tracee.arg(0), entries.data(), size)) return Outlook::unknown;
  const Outlook outlook = outlook_of_entries(machine, thread, entries);
  if (outlook != Outlook::nothing || std::ranges::none_of(entries, &pollfd::revents)) {
    return outlook;
  }
  for (pollfd& entry : entries) entry.revents = 0;
  return tracee.write(tracee.arg(0), entries.data(), size) ? outlook : Outlook::unknown;
}

// poll() also reports a hang-up that select() ignores, so it cannot tell that the call is ready.
Outlook outlook_of_select(Machine& machine, Thread& thread) {
  using Set = std::bitset<foreseen_descriptors_max>;
  constexpr std::array<short, 3> events{POLLIN, POLLOUT, POLLPRI};
  const Tracee& tracee = thread.tracee;
  const int count = tracee.int_arg(0);
  if (count < 0 || count > foreseen_descriptors_max) return Outlook::unknown;
  const std::size_t size = (static_cast<std::size_t>(count) + 63) / 64 * sizeof(Word);
  std::vector<pollfd> entries;
  std::vector<Word> addresses;
  for (int index = 0; index < 3; ++index) {
    const Word address = tracee.arg(1 + index);
    Set set;
    if (address != 0 && !tracee.read(address, &set, size)) return Outlook::unknown;
    if (set.none()) continue;
    addresses.push_back(address);
    for (int descriptor = 0; descriptor < count; ++descriptor) {
      if (set[descriptor]) entries.push_back({descriptor, events.at(index), 0});
    }
  }
  if (outlook_of_entries(machine, thread, std::move(entries)) != Outlook::nothing) {
    return Outlook::unknown;
  }
  const Set empty;
  for (const Word address : addresses) tracee.write(address, &empty, size);
  return Outlook::nothing;
}

// An epoll instance is readable if it has events, and a poll of it takes none of them.
Outlook outlook_of_epoll(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool is_valid = tracee.int_arg(2) > 0 && tracee.int_arg(2) <= INT_MAX / 16 &&
                        open_file_of(machine, thread, tracee.int_arg(0)).is_epoll;
  return is_valid ? outlook_of_read(machine, thread) : Outlook::unknown;
}

Outlook outlook_of_read(Machine& machine, Thread& thread) {
  return outlook_of_entries(machine, thread, {{thread.tracee.int_arg(0), POLLIN, 0}});
}

Outlook outlook_of_child_wait(Machine& machine, Thread& thread) {
  return nothing_if(thread.endings_when_parked == machine.endings, thread);
}

Outlook outlook_of_signal_wait(Machine&, Thread& thread) {
  return nothing_if(thread.endings_when_parked.has_value(), thread);
}

void watch_awaited_files(Machine& machine, const Thread& thread) {
  if (!thread.awaited) return;
  for (const AwaitedFile& file : *thread.awaited) {
    const std::shared_ptr<DescriptorCopy> copy = file.copy.lock();
    if (copy && file.may_be_watched) machine.copy_watcher.watch(*copy, file.events);
  }
}

Lookout::Lookout(const Machine& machine)
    : machine_(machine),
      has_unusual_sockets_(machine.network() != nullptr &&
                           machine.network()->has_unusual_sockets(machine.host->index)) {
  machine.copy_watcher.collect();
}

// The kernel does not know all events of an unusual socket (network/readiness.h).
bool Lookout::is_unchanged(const AwaitedFile& file) const {
  if (has_unusual_sockets_) {
    const Socket* const socket = machine_.network()->find(file.socket);
    if (file.is_epoll || (socket != nullptr && is_unusual(*socket))) return false;
  }
  const std::shared_ptr<DescriptorCopy> copy = file.copy.lock();
  if (!copy) return false;
  if (copy->is_watched_for(file.events)) return copy->wakeups() == file.wakeups;
  pollfd entry{copy->descriptor().get(), file.events, 0};
  return ::poll(&entry, 1, 0) == 0;
}

// Any call of a process first writes the expirations of its timers.
bool Lookout::sees_nothing_for(const Thread& thread) const {
  const auto has_expired = [](const auto& each) { return each.second->unwritten_expirations > 0; };
  return thread.awaited && !thread.may_have_signal &&
         thread.endings_when_parked == machine_.endings && thread.outside == nullptr &&
         machine_.neighbourhood.outside == nullptr &&
         std::ranges::none_of(thread.process->timer_files, has_expired) &&
         std::ranges::all_of(*thread.awaited,
                             [this](const AwaitedFile& file) { return is_unchanged(file); });
}

}  // namespace bruit::sandbox
