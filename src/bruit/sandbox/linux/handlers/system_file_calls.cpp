#include "bruit/sandbox/linux/handlers/system_file_calls.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <fstream>
#include <string_view>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/host/extended_status.h"
#include "bruit/sandbox/linux/host/system_files.h"

namespace bruit::sandbox {
namespace {

// Programs examine such a file right after they have opened it.
constexpr std::size_t remembered_system_files_max = 1024;

// Returns the entry of `files_of_etc` that the path names, unless the host has a real file there.
// Most paths end in another name, and so need no lookup.
std::optional<std::string> virtual_path_in_etc(const Machine& machine, const Tracee& tracee,
                                               GuestPath given) {
  const auto name_of = [](std::string_view path) { return path.substr(path.rfind('/') + 1); };
  const auto known = std::ranges::find(files_of_etc, name_of(given.text), name_of);
  if (known == files_of_etc.end()) return std::nullopt;
  std::string path(*known);
  given.follows_link = false;
  if (given.text != path && resolved_path(machine, tracee, given) != path) return std::nullopt;
  if (machine.view != nullptr && machine.view->has_own_file(path)) return std::nullopt;
  return path;
}

// The real file may be missing, or be a link into /run, which the host does not see.
struct stat status_in_etc(const Machine& machine, const std::string& path) {
  constexpr unsigned for_local_use = 241;  // Linux gives this major number to no driver.
  constexpr mode_t for_all = 0644;
  constexpr off_t sector_size = 512;
  struct stat status{};
  status.st_dev = makedev(for_local_use, 0);
  status.st_ino =
      static_cast<ino_t>(std::ranges::find(files_of_etc, path) - files_of_etc.begin()) + 1;
  status.st_mode = S_IFREG | for_all;
  status.st_nlink = 1;
  status.st_size = std::ssize(file_of_etc(machine, path).value_or(""));
  // Go and c-ares read the file again only if its time has changed.
  const Network& network = *machine.network();
  if (const std::optional<Nanos> moved = network.last_move(); moved && path == "/etc/hosts") {
    const Nanos wall = machine.now + machine.clock.data().wall_offset - (network.now() - *moved);
    status.st_mtim.tv_sec = status.st_ctim.tv_sec = wall / std::chrono::seconds(1);
  }
  status.st_blksize = DiskFile::page_size;
  status.st_blocks = (status.st_size + sector_size - 1) / sector_size;
  return status;
}

// stat() shows the real file of /proc, whose size is zero.
std::optional<struct stat> status_in_proc(Machine& machine, const Thread& thread,
                                          const OpenCall& open) {
  GuestPath path = open.path(thread.tracee);
  if (call_with_real_path(machine, thread, open.has_directory ? 1 : 0, path.text)) {
    path.text = take_back<std::array<char, ClockPages::scratch_size>>(machine).data();
  }
  return status_of(machine, thread, path);
}

// A memfd is open for writing too. The access mode of an open file is fixed, so the thread opens
// the memfd again. If it has no descriptor left for that, it keeps the first one.
void reopen_for_reading(Machine& machine, const Thread& thread, Word descriptor, int flags) {
  constexpr int kept_flags = O_NONBLOCK | O_APPEND | O_SYNC | O_PATH;
  std::array<char, 48> link{};
  ("/proc/thread-self/fd/" + std::to_string(descriptor)).copy(link.data(), link.size() - 1);
  Injector injector = injector_for(thread);
  const long again =
      injector.try_call(SYS_openat, {static_cast<Word>(AT_FDCWD), lend(machine, thread, link),
                                     static_cast<Word>(O_RDONLY | (flags & kept_flags))});
  if (again < 0) return;
  injector.call(SYS_dup3,
                {static_cast<Word>(again), descriptor, static_cast<Word>(flags & O_CLOEXEC)});
  injector.call(SYS_close, {static_cast<Word>(again)});
}

}  // namespace

std::optional<Next> open_system_file(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const OpenCall open(tracee);
  if ((open.flags & (O_ACCMODE | O_DIRECTORY)) != O_RDONLY) return std::nullopt;
  const GuestPath given = open.path(tracee);
  const std::optional<std::string> in_etc = virtual_path_in_etc(machine, tracee, given);
  const std::string path = in_etc ? *in_etc : absolute_path(tracee, given.directory, given.text);
  if (!in_etc && !path.starts_with("/proc/")) return std::nullopt;
  const std::optional<std::string> contents = system_file(machine, thread, path);
  if (!contents) return std::nullopt;
  const std::optional<struct stat> shown =
      in_etc ? std::optional(status_in_etc(machine, path)) : status_in_proc(machine, thread, open);
  const long descriptor = tracee.substitute(
      SYS_memfd_create,
      {lend(machine, thread, '\0'), (open.flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0});
  if (descriptor < 0) return finish(thread, descriptor);
  std::ofstream(tracee.link_of(static_cast<int>(descriptor))) << *contents;
  reopen_for_reading(machine, thread, descriptor, open.flags);
  const auto in_memory = status_of(machine, thread, {.directory = static_cast<int>(descriptor)});
  if (shown && in_memory) machine.system_files.emplace_front(id_of(*in_memory), *shown);
  if (machine.system_files.size() > remembered_system_files_max) machine.system_files.pop_back();
  return finish(thread, descriptor);
}

std::optional<Next> examine_system_file(Machine& machine, Thread& thread, const GuestPath& path) {
  if (!machine.host || machine.network() == nullptr) return std::nullopt;
  const Tracee& tracee = thread.tracee;
  const std::optional<std::string> in_etc = virtual_path_in_etc(machine, tracee, path);
  if (!in_etc) return std::nullopt;
  const struct stat status = status_in_etc(machine, *in_etc);
  const ExtendedStatus extended = ExtendedStatus::of(status);
  const bool is_written = tracee.number() == SYS_statx
                              ? tracee.write(tracee.arg(4), &extended, sizeof extended)
                              : tracee.write(tracee.arg(tracee.number() == SYS_newfstatat ? 2 : 1),
                                             &status, sizeof status);
  return finish(thread, is_written ? 0 : -EFAULT);
}

std::optional<struct stat> status_of_open_system_file(const Machine& machine, FileId id) {
  for (const auto& [in_memory, shown] : machine.system_files) {
    if (in_memory == id) return shown;
  }
  return std::nullopt;
}

std::optional<Next> before_change_of_system_file(Machine& machine, Thread& thread) {
  const OpenCall open(thread.tracee);
  if (machine.view == nullptr || (open.flags & O_ACCMODE) == O_RDONLY) return std::nullopt;
  const auto path = virtual_path_in_etc(machine, thread.tracee, open.path(thread.tracee));
  if (path && machine.view->covers(*path)) {
    machine.view->write_file(*path, file_of_etc(machine, *path).value_or(""));
  }
  return std::nullopt;
}

}  // namespace bruit::sandbox
