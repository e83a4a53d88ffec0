#include "bruit/sandbox/linux/open_files.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/socket.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <filesystem>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/named_pipes.h"
#include "bruit/sandbox/linux/inspection/guests.h"

namespace bruit::sandbox {
namespace {

long file_system_of(const std::string& path) {
  struct statfs system{};
  ::statfs(path.c_str(), &system);
  return system.f_type;
}

bool is_anonymous(const std::string& path, const std::string& type) {
  std::error_code ignored;
  return std::filesystem::read_symlink(path, ignored) == "anon_inode:" + type;
}

FileKind kind_of_file(const Machine& machine, const std::string& path, const struct stat& file) {
  constexpr unsigned memory_devices = 1;  // /dev/null, /dev/zero, /dev/random and others
  if (machine.streams->is_input(file)) return FileKind::input;
  if (S_ISCHR(file.st_mode)) {
    if (major(file.st_rdev) != memory_devices) return FileKind::outside;
    const bool is_random = minor(file.st_rdev) == 8 || minor(file.st_rdev) == 9;
    return is_random ? FileKind::random : FileKind::plain;
  }
  if (S_ISSOCK(file.st_mode)) return FileKind::socket;
  if (S_ISFIFO(file.st_mode)) return FileKind::pipe;
  if (file.st_size > 0 || file_system_of(path) != ANON_INODE_FS_MAGIC) return FileKind::plain;
  return is_anonymous(path, "[signalfd]") ? FileKind::signals : FileKind::events;
}

void add_host_properties(const Machine& machine, const Tracee& tracee, int descriptor,
                         const struct stat& status, OpenFile& file) {
  if (S_ISSOCK(status.st_mode) && machine.network() != nullptr) {
    file.socket = machine.network()->id_of(status.st_ino);
  }
  file.can_sync = S_ISREG(status.st_mode) || S_ISDIR(status.st_mode);
  // A user may redirect a guest's output to a file, which no fault of the host's disk must reach.
  if (machine.guest != Guest::none && is_stream_of_caller(status)) return;
  if (S_ISREG(status.st_mode) && machine.is_on_disk(tracee.path_of(descriptor))) {
    file.disk_file = id_of(status);
    file.flags = tracee.flags_of(descriptor);
  }
}

}  // namespace

OpenFile open_file_of(const Machine& machine, Thread& thread, int descriptor) {
  auto& known = thread.process->files;
  if (const auto found = known.find(descriptor); found != known.end()) return found->second;
  const std::string path = thread.tracee.link_of(descriptor);
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return {};
  OpenFile file{.kind = kind_of_file(machine, path, status), .inode = id_of(status)};
  file.is_named_pipe = file.kind == FileKind::pipe && is_named_pipe(path);
  if (file.is_named_pipe && !is_own_pipe(machine, thread.tracee.path_of(descriptor))) {
    file.kind = FileKind::outside;
  }
  if (file.kind != FileKind::plain && file.kind != FileKind::random) {
    const Word flags = thread.tracee.flags_of(descriptor);
    file.blocks_reads = (flags & O_NONBLOCK) == 0 && (flags & O_ACCMODE) != O_WRONLY;
    file.blocks_writes = (flags & O_NONBLOCK) == 0 && (flags & O_ACCMODE) != O_RDONLY;
  }
  file.is_epoll = file.kind == FileKind::events && is_anonymous(path, "[eventpoll]");
  file.is_inotify =
      file.kind == FileKind::events && !file.is_epoll && is_anonymous(path, "inotify");
  if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) file.id = id_of(status);
  if (machine.host) add_host_properties(machine, thread.tracee, descriptor, status, file);
  return known[descriptor] = file;
}

Word flags_of_file(Thread& thread, int descriptor) {
  OpenFile& file = thread.process->files[descriptor];
  if (file.disk_file) return file.flags;
  if (!file.status_flags) {
    file.status_flags = thread.tracee.flags_of(descriptor);
  }
  return *file.status_flags;
}

bool is_named_pipe(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 && S_ISFIFO(status.st_mode) &&
         file_system_of(path) != PIPEFS_MAGIC;
}

void forget_open_file(Machine& machine, Thread& thread) {
  struct stat status{};
  if (::stat(thread.tracee.link_of(thread.tracee.int_arg(0)).c_str(), &status) != 0) return;
  for (Process& process : machine.processes) {
    std::erase_if(process.files,
                  [&](const auto& entry) { return entry.second.inode == id_of(status); });
  }
}

std::optional<timeval> socket_option(Machine& machine, Thread& thread, int name) {
  struct Answer {
    timeval value{};
    socklen_t size = sizeof value;
  };
  auto& options = thread.process->files[thread.tracee.int_arg(0)].socket_options;
  if (const auto found = options.find(name); found != options.end()) return found->second;
  const Word address = lend(machine, thread, Answer{});
  thread.tracee.substitute(SYS_getsockopt, {thread.tracee.arg(0), SOL_SOCKET, Word(name), address,
                                            address + offsetof(Answer, size)});
  options[name] = take_back<Answer>(machine).value;
  return std::nullopt;
}

}  // namespace bruit::sandbox
