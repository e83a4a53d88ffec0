#include "bruit/sandbox/linux/inspection/guests.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"

namespace bruit::sandbox {
namespace {

bool is_callers_descriptor(const struct stat& file, int descriptor) {
  struct stat own{};
  return ::fstat(descriptor, &own) == 0 && id_of(own) == id_of(file);
}

std::vector<int> descriptors_in_epoll(const Tracee& tracee) {
  std::vector<int> descriptors;
  std::ifstream info(tracee.proc_path("fdinfo/" + std::to_string(tracee.int_arg(0))));
  for (std::string line; std::getline(info, line);) {
    if (line.starts_with("tfd:")) descriptors.push_back(std::atoi(&line[4]));
  }
  return descriptors;
}

std::vector<int> descriptors_in_poll(const Tracee& tracee) {
  std::vector<int> descriptors;
  for (Word index = 0; index < tracee.arg(1); ++index) {
    const auto entry = tracee.get<pollfd>(tracee.arg(0) + index * sizeof(pollfd));
    if (entry.events != 0) descriptors.push_back(entry.fd);
  }
  return descriptors;
}

std::vector<int> descriptors_in_select(const Thread& thread) {
  std::vector<int> descriptors;
  for (const auto& [address, bits] : thread.saved_fd_sets) {
    for (std::size_t bit = 0; bit < bits.size() * 8; ++bit) {
      if ((bits[bit / 8] >> bit % 8 & 1) != 0) descriptors.push_back(static_cast<int>(bit));
    }
  }
  return descriptors;
}

// Of the call in which a thread is parked.
std::vector<int> awaited_descriptors(const Thread& thread) {
  if (thread.wait != Wait::change) return {};
  switch (thread.tracee.number()) {
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_write:
    case SYS_writev:
    case SYS_accept:
    case SYS_accept4:
      return {thread.tracee.int_arg(0)};
    case SYS_splice:
      return {thread.tracee.int_arg(0), thread.tracee.int_arg(2)};
    case SYS_poll:
    case SYS_ppoll:
      return descriptors_in_poll(thread.tracee);
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case epoll_pwait2_number:
      return descriptors_in_epoll(thread.tracee);
    default:
      return descriptors_in_select(thread);
  }
}

void add_wait_of(const Thread& thread, UserWait& wait) {
  const dev_t controlling_terminal = makedev(5, 0);  // /dev/tty
  wait.for_more = wait.for_more || thread.deadline.time != never || thread.sync;
  for (const int descriptor : awaited_descriptors(thread)) {
    struct stat file{};
    if (::stat(thread.tracee.link_of(descriptor).c_str(), &file) != 0) continue;
    if (is_callers_descriptor(file, STDIN_FILENO) || file.st_rdev == controlling_terminal) {
      wait.for_input = true;
    } else if (is_stream_of_caller(file)) {
      wait.for_output = true;
    } else if (S_ISSOCK(file.st_mode)) {
      wait.for_more = true;
    }
  }
}

}  // namespace

bool is_stream_of_caller(const struct stat& file) {
  return is_callers_descriptor(file, STDIN_FILENO) || is_callers_descriptor(file, STDOUT_FILENO) ||
         is_callers_descriptor(file, STDERR_FILENO);
}

Next on_job_control(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const bool is_query = static_cast<unsigned>(tracee.arg(1)) == TIOCGPGRP;
  const pid_t group = machine.ids.to_real(tracee.get<pid_t>(tracee.arg(2)));
  if (!is_query && !machine.ids.contains(group)) return finish(thread, -EPERM);
  const long result = tracee.substitute(tracee.call_with(2, lend(machine, thread, group)));
  if (is_query && result == 0) {
    tracee.put(tracee.arg(2), machine.ids.to_virtual(take_back<pid_t>(machine)));
  }
  return finish(thread, result);
}

// A job is a process group. Only a guest has the caller's streams, so no group of a service counts.
UserWait user_wait_of(const Machine& machine) {
  const pid_t foreground = machine.guest == Guest::in_foreground ? ::tcgetpgrp(STDIN_FILENO) : 0;
  std::map<pid_t, UserWait> jobs;
  for (const Thread& thread : machine.threads) {
    if (thread.has_ended) continue;
    const pid_t group = ::getpgid(thread.process->pid);
    if (foreground <= 0 || group == foreground) add_wait_of(thread, jobs[group]);
  }
  for (const auto& [group, wait] : jobs) {
    if (wait.for_input || wait.for_output) return wait;
  }
  return {};
}

void wake_guest(Machine& machine) {
  machine.note_input();
  machine.spin_detector.note_rest(/*polls=*/false);
  if (machine.guest != Guest::in_foreground) return;
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  for (const Process& process : machine.processes) {
    if (::getpgid(process.pid) == foreground) machine.note_signal(&process);
  }
}

}  // namespace bruit::sandbox
