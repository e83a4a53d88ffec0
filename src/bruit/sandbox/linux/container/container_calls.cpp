#include "bruit/sandbox/linux/container/container_calls.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>

#include <array>
#include <climits>
#include <ranges>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/container/listings.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/open_files.h"

namespace bruit::sandbox {
namespace {

using IdKind = PretendedUser::Triple PretendedUser::*;

template <IdKind Kind, std::size_t Place>
std::optional<Next> on_pretended_id(Machine&, Thread& thread) {
  return finish(thread, (thread.process->user.*Kind)[Place]);
}

template <IdKind Kind>
std::optional<Next> on_pretended_ids(Machine&, Thread& thread) {
  int index = 0;
  for (const id_t id : thread.process->user.*Kind) {
    if (!thread.tracee.write(thread.tracee.arg(index++), &id, sizeof id)) {
      return finish(thread, -EFAULT);
    }
  }
  return finish(thread, 0);
}

// The C library repeats the call in each thread. The ids belong to the process here, and it may
// always set those that it has, so all threads get the same result.
template <IdKind Kind, std::size_t Count>
std::optional<Next> on_pretended_change(Machine&, Thread& thread) {
  std::array<id_t, Count> ids{};
  int index = 0;
  for (id_t& id : ids) id = static_cast<id_t>(thread.tracee.arg(index++));
  return finish(thread, thread.process->user.change(Kind, ids));
}

std::optional<Next> on_pretended_groups(Machine&, Thread& thread) {
  const std::vector<gid_t>& groups = thread.process->user.further_groups;
  const Tracee& tracee = thread.tracee;
  if (tracee.int_arg(0) == 0) return finish(thread, std::ssize(groups));
  if (tracee.int_arg(0) < std::ssize(groups)) return finish(thread, -EINVAL);
  const bool fits = tracee.write(tracee.arg(1), groups.data(), groups.size() * sizeof(gid_t));
  return finish(thread, fits ? std::ssize(groups) : -EFAULT);
}

std::optional<Next> on_pretended_change_of_groups(Machine&, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const auto count = static_cast<unsigned>(tracee.arg(0));
  if (!thread.process->user.is_privileged()) return finish(thread, -EPERM);
  if (count > NGROUPS_MAX) return finish(thread, -EINVAL);
  std::vector<gid_t> groups(count);
  if (count > 0 && !tracee.read(tracee.arg(1), groups.data(), count * sizeof(gid_t))) {
    return finish(thread, -EFAULT);
  }
  thread.process->user.further_groups = std::move(groups);
  return finish(thread, 0);
}

// An overlay would copy the file, even for a chown() that changes nothing.
template <Naming Name>
std::optional<Next> on_pretended_owner(Machine& machine, Thread& thread) {
  if (status_of(machine, thread, Name(thread.tracee))) return finish(thread, 0);
  return finish(thread, Name == by_descriptor ? -EBADF : -errno);
}

// For semctl(), shmctl() and msgctl(), whose buffer follows the command. Apache gives its semaphore
// to www-data, and the user namespace of an ordinary user has no such id.
template <typename Status, ipc_perm Status::* Permissions, int Command>
std::optional<Next> on_pretended_owner_of_object(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const int command = tracee.int_arg(Command);
  const Word address = tracee.arg(Command + 1);
  Status status{};
  if ((command != IPC_SET && command != IPC_STAT) ||
      !tracee.read(address, &status, sizeof status)) {
    return std::nullopt;
  }
  ipc_perm& permissions = status.*Permissions;
  permissions.uid = permissions.gid = 0;
  const long result =
      tracee.substitute(tracee.call_with(Command + 1, lend(machine, thread, status)));
  if (command == IPC_SET || result < 0) return finish(thread, result);
  status = take_back<Status>(machine);
  thread.process->user.own(permissions.uid, permissions.gid);
  thread.process->user.own(permissions.cuid, permissions.cgid);
  return finish(thread, tracee.write(address, &status, sizeof status) ? result : -EFAULT);
}

// PostgreSQL's peer authentication asks who is at the other end of a Unix socket.
std::optional<Next> on_pretended_peer(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if (tracee.int_arg(1) != SOL_SOCKET || tracee.int_arg(2) != SO_PEERCRED ||
      tracee.get<socklen_t>(tracee.arg(4)) < sizeof(ucred) ||
      open_file_of(machine, thread, tracee.int_arg(0)).socket != 0) {
    return std::nullopt;
  }
  const long result = tracee.substitute(tracee.call());
  if (result != 0) return finish(thread, result);
  auto peer = tracee.get<ucred>(tracee.arg(3));
  if (const Process* const process = machine.find_process(peer.pid)) {
    process->user.own(peer.uid, peer.gid);
  }
  peer.pid = machine.ids.to_virtual(peer.pid);
  tracee.put(tracee.arg(3), peer);
  return finish(thread, 0);
}

std::optional<Next> on_container_setting(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  PretendedUser& user = thread.process->user;
  if (tracee.int_arg(0) == PR_SET_KEEPCAPS) {
    user.keeps_capabilities = tracee.arg(1) != 0 && user.is_privileged();
  }
  const bool is_subreaper = thread.process->pid == machine.process_one;
  if (tracee.int_arg(0) == PR_SET_CHILD_SUBREAPER && is_subreaper) return finish(thread, 0);
  return std::nullopt;
}

// Other rules take the group 1 for that of the machine's init.
std::optional<Next> on_return_to_first_group(Machine& machine, Thread& thread) {
  const pid_t process = machine.ids.to_real(thread.tracee.int_arg(0));
  if (thread.tracee.int_arg(1) != 1 || machine.process_one == 0 ||
      (process != 0 && machine.find_process(process) == nullptr)) {
    return std::nullopt;
  }
  return run_with_real_ids(machine, thread, {0, 1});
}

// tini and dumb-init try to pass on a terminal that the container does not have.
std::optional<Next> on_container_terminal(Machine&, Thread& thread) {
  const auto request = static_cast<unsigned>(thread.tracee.arg(1));
  if (request != TIOCSPGRP && request != TIOCNOTTY && request != TIOCSCTTY) return std::nullopt;
  if (thread.tracee.path_of(thread.tracee.int_arg(0)).starts_with("/dev/pts/")) return std::nullopt;
  return finish(thread, -ENOTTY);
}

// The kernel would complete such requests in real time. MariaDB uses threads instead.
std::optional<Next> on_container_asynchronous_io(Machine&, Thread& thread) {
  return finish(thread, -ENOSYS);
}

// Images make a log file a link to /proc/1/fd/1. The kernel would take that for the machine's init.
std::optional<Next> on_open_of_linked_log(Machine& machine, Thread& thread) {
  constexpr int links_max = 8;
  Tracee& tracee = thread.tracee;
  const OpenCall open(tracee);
  if ((open.flags & O_ACCMODE) == O_RDONLY || machine.process_one == 0) return std::nullopt;
  GuestPath path = open.path(tracee);
  if (!std::exchange(path.follows_link, false) || path.text.starts_with("/proc/")) {
    return std::nullopt;
  }
  for (int links = 0; links < links_max && !path.text.starts_with("/proc/"); ++links) {
    std::array<char, PATH_MAX> target{};
    const Descriptor link = open_guest_path(machine, tracee, path);
    if (::readlinkat(link.get(), "", target.data(), target.size() - 1) <= 0) return std::nullopt;
    path.text = (target.front() == '/' ? "" : path.parent().text) + target.data();
  }
  if (!path.text.starts_with("/proc/1/fd/")) return std::nullopt;
  const auto call = call_with_real_path(machine, thread, open.has_directory ? 1 : 0, path.text);
  // A substitute must not block.
  if (!call ||
      is_named_pipe(take_back<std::array<char, ClockPages::scratch_size>>(machine).data())) {
    return std::nullopt;
  }
  return finish(thread, tracee.substitute(*call));
}

using ContainerRules = std::unordered_map<long, decltype(HostRule::handler)>;

// The calls are named, because no processor has all of them.
const ContainerRules& container_rules() {
  static const ContainerRules rules = [] {
    constexpr IdKind users = &PretendedUser::users;
    constexpr IdKind groups = &PretendedUser::groups;
    const std::initializer_list<std::pair<std::string_view, ContainerRules::mapped_type>> table{
        {"getuid", on_pretended_id<users, PretendedUser::real>},
        {"getgid", on_pretended_id<groups, PretendedUser::real>},
        {"geteuid setfsuid", on_pretended_id<users, PretendedUser::effective>},
        {"getegid setfsgid", on_pretended_id<groups, PretendedUser::effective>},
        {"getresuid", on_pretended_ids<users>},
        {"getresgid", on_pretended_ids<groups>},
        {"setuid", on_pretended_change<users, 1>},
        {"setgid", on_pretended_change<groups, 1>},
        {"setreuid", on_pretended_change<users, 2>},
        {"setregid", on_pretended_change<groups, 2>},
        {"setresuid", on_pretended_change<users, 3>},
        {"setresgid", on_pretended_change<groups, 3>},
        {"getgroups", on_pretended_groups},
        {"setgroups", on_pretended_change_of_groups},
        {"chown", on_pretended_owner<by_path>},
        {"lchown", on_pretended_owner<by_name<0>>},
        {"fchown", on_pretended_owner<by_descriptor>},
        {"fchownat", on_pretended_owner<by_path_with_flags<4>>},
        {"semctl", on_pretended_owner_of_object<semid_ds, &semid_ds::sem_perm, 2>},
        {"shmctl", on_pretended_owner_of_object<shmid_ds, &shmid_ds::shm_perm, 1>},
        {"msgctl", on_pretended_owner_of_object<msqid_ds, &msqid_ds::msg_perm, 1>},
        {"getsockopt", on_pretended_peer},
        {"prctl", on_container_setting},
        {"setpgid", on_return_to_first_group},
        {"ioctl", on_container_terminal},
        {"io_setup", on_container_asynchronous_io},
        {"open openat creat", on_open_of_linked_log},
        {"getdents64", list_in_fixed_order}};
    ContainerRules by_number;
    for (const auto& [names, handler] : table) {
      for (const long number : numbers_of_calls(names)) by_number.emplace(number, handler);
    }
    return by_number;
  }();
  return rules;
}

}  // namespace

std::vector<long> container_calls() {
  return {std::from_range, std::views::keys(container_rules())};
}

std::optional<Next> handle_container_call(Machine& machine, Thread& thread) {
  if (machine.image() == nullptr) return std::nullopt;
  const auto rule = container_rules().find(thread.tracee.number());
  return rule == container_rules().end() ? std::nullopt : rule->second(machine, thread);
}

}  // namespace bruit::sandbox
