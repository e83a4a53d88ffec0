// System calls that copy, close, configure, connect or map descriptors.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/sockets/option_names.h"
#include "bruit/sandbox/linux/inspection/guests.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/processor/instructions.h"

namespace bruit::sandbox {
namespace {

// The call may make a descriptor ready for another thread.
Next on_change(Machine& machine, Thread&) {
  ++machine.changes;
  return Next::run;
}

Next on_change_of_epoll(Machine& machine, Thread& thread) {
  if (open_file_of(machine, thread, thread.tracee.int_arg(2)).kind == FileKind::signals) {
    machine.has_signals_in_epoll = true;
  }
  return on_change(machine, thread);
}

void forget_descriptors(Machine& machine, Process& process, unsigned first, unsigned last) {
  const auto is_closed = [&](const auto& entry) {
    return first <= static_cast<unsigned>(entry.first) &&
           static_cast<unsigned>(entry.first) <= last;
  };
  std::erase_if(process.files, is_closed);
  std::erase_if(process.timer_files, is_closed);
  std::erase_if(process.watchers, is_closed);
  std::erase_if(process.sync_errors, is_closed);
  if (first <= STDERR_FILENO && last >= STDOUT_FILENO) process.is_redirected = true;
  ++machine.changes;
}

Next on_close(Machine& machine, Thread& thread) {
  const auto descriptor = static_cast<unsigned>(thread.tracee.arg(0));
  forget_descriptors(machine, *thread.process, descriptor, descriptor);
  return Next::run;
}

Next on_close_range(Machine& machine, Thread& thread) {
  constexpr int unshares = 2;        // CLOSE_RANGE_UNSHARE
  constexpr int closes_at_exec = 4;  // CLOSE_RANGE_CLOEXEC
  Tracee& tracee = thread.tracee;
  if ((tracee.int_arg(2) & unshares) != 0) report(machine, thread, "CLOSE_RANGE_UNSHARE");
  const long result = tracee.substitute(tracee.call());
  if (result == 0 && (tracee.int_arg(2) & closes_at_exec) == 0) {
    forget_descriptors(machine, *thread.process, tracee.int_arg(0), tracee.int_arg(1));
  }
  return finish(thread, result);
}

// For dup(), dup2(), dup3() and F_DUPFD. All copies of a timerfd share one timer.
Next on_copy(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const auto copy = static_cast<int>(tracee.substitute(tracee.call()));
  if (copy >= 0 && copy != tracee.int_arg(0)) {
    forget_descriptors(machine, *thread.process, copy, copy);
    auto& timers = thread.process->timer_files;
    if (const auto timer = timers.find(tracee.int_arg(0)); timer != timers.end()) {
      timers[copy] = timer->second;
    }
    auto& watchers = thread.process->watchers;
    if (const auto watcher = watchers.find(tracee.int_arg(0)); watcher != watchers.end()) {
      watchers[copy] = watcher->second;
    }
  }
  return finish(thread, copy);
}

// Runs a call that fills the structure in argument `index`, and translates the id in it.
template <typename Structure>
Next return_id_in(Machine& machine, Thread& thread, int index, pid_t Structure::* id) {
  Tracee& tracee = thread.tracee;
  const long result = tracee.substitute(tracee.call());
  if (result == 0) {
    auto answer = tracee.get<Structure>(tracee.arg(index));
    answer.*id = machine.ids.to_virtual(answer.*id);
    tracee.put(tracee.arg(index), answer);
  }
  return finish(thread, result);
}

// The owner of a file receives SIGIO.
Next set_owner(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  machine.has_signal_driven_io = true;
  if (tracee.int_arg(1) == F_SETOWN) return run_with_real_ids(machine, thread, {2});
  auto owner = tracee.get<f_owner_ex>(tracee.arg(2));
  owner.pid = machine.ids.to_real(owner.pid);
  return finish(thread, tracee.substitute(tracee.call_with(2, lend(machine, thread, owner))));
}

// The filter lets the harmless commands of fcntl() and ioctl() pass.
Next on_fcntl(Machine& machine, Thread& thread) {
  switch (const int command = thread.tracee.int_arg(1)) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      return on_copy(machine, thread);
    case F_SETFL:
      forget_open_file(machine, thread);
      return Next::run;
    case F_SETPIPE_SZ:
      return on_change(machine, thread);
    case F_SETLKW:
      return await_lock(machine, thread, F_SETLK);
    case F_OFD_SETLKW:
      return await_lock(machine, thread, F_OFD_SETLK);
    case F_GETLK:
    case F_OFD_GETLK:
      return return_id_in(machine, thread, 2, &flock::l_pid);
    case F_SETOWN:
    case F_SETOWN_EX:
      return set_owner(machine, thread);
    case F_GETOWN:
      return return_id(machine, thread, thread.tracee.substitute(thread.tracee.call()));
    case F_GETOWN_EX:
      return return_id_in(machine, thread, 2, &f_owner_ex::pid);
    default:
      return report(machine, thread, "command " + std::to_string(command));
  }
}

Next on_ioctl(Machine& machine, Thread& thread) {
  const auto request = static_cast<unsigned>(thread.tracee.arg(1));
  if (machine.guest != Guest::none && (request == TIOCGPGRP || request == TIOCSPGRP)) {
    return on_job_control(machine, thread);
  }
  // SQLite asks whether its file system is F2FS, and Chromium whether its network is wireless.
  constexpr unsigned get_f2fs_features = 0x8004f50c;  // F2FS_IOC_GET_FEATURES
  constexpr unsigned get_wireless_name = 0x8b1b;      // SIOCGIWESSID
  if (request == get_f2fs_features) return finish(thread, -ENOTTY);
  if (request == get_wireless_name) return finish(thread, -EOPNOTSUPP);
  if (request != FIONBIO) return report(machine, thread, "request " + std::to_string(request));
  forget_open_file(machine, thread);
  return Next::run;
}

// Options of other levels belong to network protocols, whose use is reported anyway.
Next on_setsockopt(Machine& machine, Thread& thread) {
  constexpr std::array harmless{SO_REUSEADDR, SO_REUSEPORT, SO_KEEPALIVE, SO_BROADCAST, SO_SNDBUF,
                                SO_RCVBUF,    SO_LINGER,    SO_OOBINLINE, SO_PRIORITY};
  const int name = thread.tracee.int_arg(2);
  if (thread.tracee.int_arg(1) != SOL_SOCKET) return Next::run;
  if (name == SO_RCVTIMEO || name == SO_SNDTIMEO) {
    forget_open_file(machine, thread);
  } else if (name == SO_PASSCRED) {
    machine.passes_credentials = true;
  } else if (!std::ranges::contains(harmless, name)) {
    return report(machine, thread, name_of_option(SOL_SOCKET, name));
  }
  return on_change(machine, thread);
}

Next on_getsockopt(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool returns_id = tracee.int_arg(1) == SOL_SOCKET && tracee.int_arg(2) == SO_PEERCRED;
  return returns_id ? return_id_in(machine, thread, 3, &ucred::pid) : Next::run;
}

Next on_connect(Machine& machine, Thread& thread) {
  note_address(machine, thread.tracee, thread.tracee.arg(1), thread.tracee.int_arg(2));
  return on_change(machine, thread);
}

// Any process can send datagrams to a fixed address. Erlang binds to port 0, which is not fixed, to
// look up the host name. A listening socket is reported when it accepts a connection.
Next on_bind(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (open_file_of(machine, thread, tracee.int_arg(0)).kind != FileKind::socket) return Next::run;
  const std::optional<timeval> type = socket_option(machine, thread, SO_TYPE);
  if (!type) return repeat(thread);
  const auto address = tracee.get<sockaddr_in>(tracee.arg(1));  // IPv6 has its port there too
  const bool is_known = address.sin_family == AF_UNIX || address.sin_port != 0;
  if (type->tv_sec == SOCK_DGRAM && is_known) note_socket(machine);
  return Next::run;
}

// The filter stops only mappings of code.
Next on_mmap(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if ((tracee.arg(3) & (MAP_ANONYMOUS | MAP_SHARED)) != 0) return Next::run;
  const std::string path = tracee.link_of(tracee.int_arg(4));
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

std::vector<CallRule> descriptor_rules() {
  return {{SYS_close, on_close},
          {close_range_number, on_close_range},
          {SYS_dup, on_copy},
          {SYS_dup2, on_copy},
          {SYS_dup3, on_copy},
          {SYS_fcntl, on_fcntl},
          {SYS_ioctl, on_ioctl},
          {SYS_setsockopt, on_setsockopt},
          {SYS_getsockopt, on_getsockopt},
          {SYS_connect, on_connect},
          {SYS_bind, on_bind},
          {SYS_shutdown, on_change},
          {SYS_epoll_ctl, on_change_of_epoll},
          {SYS_mmap, on_mmap}};
}

}  // namespace bruit::sandbox
