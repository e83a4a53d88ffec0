#include "bruit/sandbox/linux/warm/call_roles.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/host/system_files.h"
#include "bruit/sandbox/linux/inspection/mappings.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/warm/call_buffers.h"
#include "bruit/sandbox/linux/warm/input_descriptors.h"

namespace bruit::sandbox {
namespace {

class CallSet {
 public:
  explicit CallSet(std::string_view names) : numbers_(std::from_range, numbers_of_calls(names)) {}
  bool has(const Tracee& call) const { return numbers_.contains(call.number()); }

 private:
  std::set<long> numbers_;
};

// At most, these read the clock or the random generator, or set a register.
bool is_query(const Tracee& call) {
  constexpr int sets_thread_pointer = 0x1002;  // ARCH_SET_FS
  constexpr int names_memory = 0x53564d41;     // PR_SET_VMA
  static const CallSet always(
      "getpid gettid getppid getpgrp getpgid getsid getuid geteuid getresuid getgid getegid "
      "getresgid getgroups capget getpriority ioprio_get uname sysinfo getrusage times time "
      "gettimeofday clock_gettime clock_getres getrandom getcpu sched_getaffinity sched_getparam "
      "sched_getscheduler sched_getattr getitimer timer_gettime timerfd_gettime munmap mremap");
  static const CallSet processor_setting("arch_prctl");
  const int second = call.int_arg(1);
  switch (call.number()) {
    case SYS_rt_sigaction:
      return call.arg(1) == 0;
    case SYS_sigaltstack:
      return call.arg(0) == 0;
    case SYS_prlimit64:
      return call.arg(2) == 0;
    case SYS_mmap:
      return (call.arg(3) & MAP_SHARED) == 0;
    case SYS_fcntl:
      return second == F_GETFD || second == F_GETFL;
    case SYS_ioctl:
      return std::ranges::contains(terminal_requests(), static_cast<std::uint32_t>(second));
    case SYS_prctl:
      return call.int_arg(0) == names_memory;
    default:
      return always.has(call) ||
             (processor_setting.has(call) && call.int_arg(0) == sets_thread_pointer);
  }
}

bool is_open_call(const Tracee& call) {
  return call.number() == SYS_open || call.number() == SYS_openat;
}

bool only_looks_up(const Tracee& call) {
  static const CallSet examining(
      "stat lstat newfstatat statx access faccessat faccessat2 readlink readlinkat");
  if (!is_open_call(call)) return examining.has(call);
  const int flags = OpenCall(call).flags;
  return (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY && (flags & O_TMPFILE) != O_TMPFILE;
}

bool lookup_follows_link(const Tracee& call) {
  switch (call.number()) {
    case SYS_lstat:
    case SYS_readlink:
    case SYS_readlinkat:
      return false;
    case SYS_statx:
      return (call.int_arg(2) & AT_SYMLINK_NOFOLLOW) == 0;
    case SYS_newfstatat:
    case faccessat2_number:
      return (call.int_arg(3) & AT_SYMLINK_NOFOLLOW) == 0;
    default:
      return !is_open_call(call) || (OpenCall(call).flags & O_NOFOLLOW) == 0;
  }
}

// Two such processes would each get an image of the one memory.
bool shares_memory_with_process(const Tracee& call) {
  if (call.number() != SYS_clone && call.number() != clone3_number) return false;
  const Word flags = call.number() == SYS_clone ? call.arg(0) : call.get<Word>(call.arg(0));
  return (flags & (CLONE_VM | CLONE_THREAD | CLONE_VFORK)) == CLONE_VM;
}

bool lies_in_kernel(const std::string& path) {
  return lies_in(path, "/proc") || lies_in(path, "/sys");
}

// The sandbox supplies these, by whichever path a program reaches them.
bool has_name_of_system_file(std::string_view path) {
  const auto name_of = [](std::string_view each) { return each.substr(each.rfind('/') + 1); };
  return std::ranges::contains(files_of_etc, name_of(path), name_of);
}

}  // namespace

std::vector<long> calls_unseen_by_tapes() {
  return numbers_of_calls(
      "mmap mprotect brk mincore madvise mlock mlock2 munlock mbind get_mempolicy "
      "set_mempolicy pkey_mprotect futex fadvise64 readahead getcwd rt_sigprocmask rt_sigreturn "
      "rt_sigpending restart_syscall getrlimit getuid geteuid getresuid getgid getegid getresgid "
      "getgroups sched_get_priority_max sched_get_priority_min");
}

// A link in /proc may lead to any file.
bool is_open_kernel_file(const Machine& machine, Thread& thread, int descriptor) {
  const std::optional<FileId> file = open_file_of(machine, thread, descriptor).id;
  return lies_in_kernel(thread.tracee.path_of(descriptor)) ||
         (file && status_of_open_system_file(machine, *file));
}

bool CallRoles::is_shared(const std::string& path) const {
  const auto has_path = [&](const std::string& directory) { return lies_in(path, directory); };
  return machine_.is_in_shared_volume(path) ||
         (machine_.view != nullptr &&
          std::ranges::any_of(machine_.host->private_files->shared, has_path));
}

// The path is no input. Each start has its own /run and /dev/shm.
bool CallRoles::is_contact(const std::string& path) const {
  const bool is_fresh = machine_.is_private(path) && !machine_.is_on_disk(path) &&
                        !machine_.is_in_view(path) && !lies_in(path, host_output_directory);
  return is_shared(path) || !(is_first_start_ || is_fresh || is_of_kernel(path) ||
                              std::ranges::contains(files_of_etc, path));
}

// The files of the kernel show the state of the process, which follows from the rest.
CallRole CallRoles::role_of_lookup(const Tracee& call, const GuestPath& given) {
  const std::string path = absolute_path(call, given.directory, given.text);
  const bool opens = is_open_call(call);
  if (lies_in_kernel(path) || lies_in(path, "/dev/fd")) {
    return opens ? CallRole::made_on_kernel_file : CallRole::query;
  }
  const TapeInputs::Lookup lookup{path, opens ? TapeInputs::Use::open : TapeInputs::Use::examine,
                                  lookup_follows_link(call), opens ? OpenCall(call).flags : 0};
  if (!is_of_kernel(path) && !is_shared(path) && !has_name_of_system_file(path) &&
      inputs_.add(lookup)) {
    return opens ? CallRole::input_open : CallRole::query;
  }
  return is_contact(path) ? CallRole::made_with_contact : CallRole::made;
}

// A first start finds the same files in each test, unless the user has edited one.
CallRole CallRoles::role_of_paths(const Tracee& call, const std::vector<GuestPath>& paths) {
  static const CallSet renaming(
      "unlink unlinkat rmdir rename renameat renameat2 link linkat symlink symlinkat");
  CallRole role = CallRole::made;
  for (const GuestPath& given : paths) {
    const std::string path = absolute_path(call, given.directory, given.text);
    const bool is_loaded = call.number() == SYS_execve && !is_shared(path) &&
                           inputs_.add({path, TapeInputs::Use::load});
    if (renaming.has(call)) inputs_.note_new_meaning(path);
    if (!is_loaded && call.number() != SYS_chdir && is_contact(path)) {
      role = CallRole::made_with_contact;
    }
  }
  return role;
}

// A puppet does not store to its mappings. A disk would miss those stores, and so would a host that
// shares the file.
CallRole CallRoles::role_of_mapping(Thread& thread, const Tracee& call) const {
  if ((call.arg(3) & MAP_ANONYMOUS) != 0 || (call.arg(2) & PROT_WRITE) == 0) return CallRole::made;
  const std::string path = call.path_of(call.int_arg(4));
  const bool is_in_memory =
      path.starts_with("/memfd:") || (machine_.is_private(path) && !machine_.is_in_view(path) &&
                                      !lies_in(path, host_output_directory));
  return is_in_memory && !open_file_of(machine_, thread, call.int_arg(4)).disk_file
             ? CallRole::made
             : CallRole::unsupported;
}

CallRole CallRoles::role_of(Thread& thread, const Tracee& call) {
  static const CallSet reaching("listen connect sendto sendmsg sendmmsg");
  if (is_query(call)) return CallRole::query;
  if (only_uses_input(machine_, thread, call)) {
    const bool lists = call.number() == SYS_getdents64 &&
                       !thread.process->input_descriptors.at(call.int_arg(0)).is_of_kernel;
    if (!lists || inputs_.add({call.path_of(call.int_arg(0)), TapeInputs::Use::list})) {
      return CallRole::input_use;
    }
  }
  if (!has_known_buffers(call) || shares_memory_with_process(call)) return CallRole::unsupported;
  if (call.number() == SYS_mmap) return role_of_mapping(thread, call);
  if (reaching.has(call) && open_file_of(machine_, thread, call.int_arg(0)).socket != 0) {
    return CallRole::made_with_contact;
  }
  const std::vector<GuestPath> paths = paths_named_by(call);
  if (paths.size() == 1 && only_looks_up(call)) return role_of_lookup(call, paths.front());
  return role_of_paths(call, paths);
}

bool CallRoles::note_program(const Thread& thread) {
  bool has_contact = false;
  for (const ProcessMapping& each : mappings_of(thread.tracee, MappingDetails::omitted)) {
    if (!each.has_file() || inputs_.add({each.path, TapeInputs::Use::load})) continue;
    has_contact = has_contact || is_contact(each.path);
  }
  return has_contact;
}

}  // namespace bruit::sandbox
