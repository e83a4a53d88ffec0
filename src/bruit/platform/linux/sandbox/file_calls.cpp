// System calls that read, write, close or map descriptors.
#include <fcntl.h>
#include <linux/magic.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/un.h>

#include <algorithm>
#include <cstring>

#include "bruit/platform/linux/sandbox/calls.h"
#include "bruit/platform/linux/sandbox/instructions.h"

namespace bruit::platform::sandbox {
namespace {

constexpr long close_range_number = 436;  // Linux 5.9

FileKind kind_of_file(const Machine& machine, const std::string& path, const struct stat& file) {
  constexpr unsigned memory_devices = 1;  // /dev/null, /dev/zero, /dev/random and others
  if (machine.streams->is_input(file)) return FileKind::input;
  if (S_ISCHR(file.st_mode)) {
    if (major(file.st_rdev) != memory_devices) return FileKind::outside;
    const bool is_random = minor(file.st_rdev) == 8 || minor(file.st_rdev) == 9;
    return is_random ? FileKind::random : FileKind::plain;
  }
  if (S_ISSOCK(file.st_mode)) return FileKind::internal;
  if (file.st_size > 0) return FileKind::plain;
  struct statfs system {};
  ::statfs(path.c_str(), &system);
  if (system.f_type == PIPEFS_MAGIC || system.f_type == ANON_INODE_FS_MAGIC) {
    return FileKind::internal;
  }
  return S_ISFIFO(file.st_mode) ? FileKind::outside : FileKind::plain;
}

OpenFile open_file_of(const Machine& machine, Thread& thread, int descriptor) {
  auto& known = thread.process->files;
  if (const auto found = known.find(descriptor); found != known.end()) return found->second;
  const std::string number = std::to_string(descriptor);
  const std::string path = thread.tracee.proc_path("fd/" + number);
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return {};
  OpenFile file{.kind = kind_of_file(machine, path, status)};
  file.blocks = file.kind != FileKind::plain && file.kind != FileKind::random &&
                (thread.tracee.proc_number("fdinfo/" + number, "flags:", 8) & O_NONBLOCK) == 0;
  return known[descriptor] = file;
}

Next return_random_bytes(Machine& machine, Thread& thread, Word address, Word size) {
  constexpr Word size_max = (1 << 25) - 1;  // as in the kernel's getrandom()
  size = std::min(size, size_max);
  const bool is_valid = machine.write_random(thread.tracee, address, size);
  return finish(thread, is_valid ? static_cast<long>(size) : -EFAULT);
}

Next on_getrandom(Machine& machine, Thread& thread) {
  return return_random_bytes(machine, thread, thread.tracee.arg(0), thread.tracee.arg(1));
}

Next read_random_device(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (tracee.number() == SYS_read) {
    return return_random_bytes(machine, thread, tracee.arg(1), tracee.arg(2));
  }
  machine.note(Incident::Kind::unhandled_call, "read the random device with readv()");
  return Next::run;
}

// Asks poll() in place of the read, and repeats the read once it cannot block.
Next await_readable(Machine& machine, Thread& thread, const OpenFile& file) {
  const pollfd question{.fd = thread.tracee.int_arg(0), .events = POLLIN, .revents = 0};
  std::memcpy(machine.clock.data().scratch.data(), &question, sizeof question);
  const Word address = thread.process->clock_pages + ClockPages::scratch_offset;
  const long ready = thread.tracee.substitute(SYS_poll, {address, 1, 0});
  thread.is_readable = ready > 0;
  if (ready != 0) return repeat(thread);  // an error means that a signal is pending
  return await_change(machine, thread, {}, 0,
                      file.kind == FileKind::outside ? "a named pipe or a device" : nullptr);
}

Next on_read(Machine& machine, Thread& thread) {
  const int descriptor = thread.tracee.int_arg(0);
  const OpenFile file = open_file_of(machine, thread, descriptor);
  if (file.kind == FileKind::plain) return Next::run;
  if (file.kind == FileKind::random) return read_random_device(machine, thread);
  if (file.kind == FileKind::input) {
    if (machine.streams->is_input_ready()) return Next::run;
    if (file.blocks) return machine.hold(thread, Wait::input);
    finish(thread, -EAGAIN);
    return machine.yield(thread);
  }
  if (file.blocks && !thread.is_readable) return await_readable(machine, thread, file);
  auto& timers = thread.process->timer_files;
  if (const auto timer = timers.find(descriptor); timer != timers.end()) {
    timer->second.is_readable = false;
  }
  // Another process may wait for room in this pipe.
  if (machine.processes.size() > 1) ++machine.changes;
  return Next::run;
}

// For a call whose flags are argument `Index`.
template <int Index>
Next on_receive(Machine& machine, Thread& thread) {
  return (thread.tracee.arg(Index) & MSG_DONTWAIT) != 0 ? Next::run : on_read(machine, thread);
}

// The call may make a descriptor ready for another thread.
Next on_change(Machine& machine, Thread&) {
  ++machine.changes;
  return Next::run;
}

// For close(), dup2() and dup3(), which close the descriptor in argument `Index`.
template <int Index>
Next on_close(Machine& machine, Thread& thread) {
  const int descriptor = thread.tracee.int_arg(Index);
  Process& process = *thread.process;
  process.files.erase(descriptor);
  process.timer_files.erase(descriptor);
  if (descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO) process.is_redirected = true;
  return on_change(machine, thread);
}

Next on_close_range(Machine& machine, Thread& thread) {
  thread.process->files.clear();
  return on_change(machine, thread);
}

// The C library tries a socket of nscd, which rarely exists, whenever it looks up a user.
bool leads_outside(const Tracee& tracee, Word address, Word size) {
  sockaddr_un target{};
  if (!tracee.read(address, &target, std::min<Word>(size, sizeof target - 1))) return false;
  if (target.sun_family == AF_INET || target.sun_family == AF_INET6) return true;
  if (target.sun_family != AF_UNIX) return false;
  return target.sun_path[0] != '/' || ::access(target.sun_path, F_OK) == 0;
}

// For connect() and sendto(), whose address is argument `Index`.
template <int Index>
Next on_address(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto size = static_cast<socklen_t>(tracee.arg(Index + 1));
  if (tracee.arg(Index) != 0 && leads_outside(tracee, tracee.arg(Index), size)) {
    machine.neighbourhood.uses_network = true;
    machine.note(Incident::Kind::outside, "used a socket");
  }
  return on_change(machine, thread);
}

// The filter stops only mappings of code.
Next on_mmap(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if ((tracee.arg(3) & (MAP_ANONYMOUS | MAP_SHARED)) != 0) return Next::run;
  const std::string path = tracee.proc_path("fd/" + std::to_string(tracee.int_arg(4)));
  if (!is_cpp_library(path)) return Next::run;
  const long address = tracee.substitute(tracee.call());
  if (address > 0) {
    trap_random_instructions(
        machine, tracee, path,
        {.address = static_cast<Word>(address), .offset = tracee.arg(5), .size = tracee.arg(1)});
  }
  return finish(thread, address);
}

}  // namespace

std::vector<CallRule> file_rules() {
  return {{SYS_read, on_read},
          {SYS_readv, on_read},
          {SYS_accept, on_read},
          {SYS_accept4, on_read},
          {SYS_recvfrom, on_receive<3>},
          {SYS_recvmsg, on_receive<2>},
          {SYS_getrandom, on_getrandom},
          {SYS_write, on_change},
          {SYS_writev, on_change},
          {SYS_sendmsg, on_change},
          {SYS_sendmmsg, on_change},
          {SYS_sendfile, on_change},
          {SYS_shutdown, on_change},
          {SYS_epoll_ctl, on_change},
          {SYS_connect, on_address<1>},
          {SYS_sendto, on_address<4>},
          {SYS_close, on_close<0>},
          {SYS_dup2, on_close<1>},
          {SYS_dup3, on_close<1>},
          {close_range_number, on_close_range},
          {SYS_mmap, on_mmap}};
}

}  // namespace bruit::platform::sandbox
