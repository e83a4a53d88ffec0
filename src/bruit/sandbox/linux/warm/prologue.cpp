#include "bruit/sandbox/linux/warm/prologue.h"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "bruit/sandbox/linux/filter/call_filter.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/signals.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {
namespace {

// A shorter prologue takes less time than its copy.
constexpr std::uint32_t stored_calls_min = 200;

// What a prologue changes in its sandbox.
struct PrologueEffects {
  Nanos monotonic{};
  std::int64_t reads_left = 0;
  std::int64_t fast_reads_left = 0;
  std::uint64_t changes = 0;  // how many it has added
  Turn turn{};
  std::mt19937_64 random;
  std::uint32_t probes = 0;
  std::uint32_t bound_probes = 0;
};

std::string whole_proc_file(const Tracee& tracee, const std::string& name) {
  std::ostringstream text;
  text << std::ifstream(tracee.proc_path(name)).rdbuf();
  return text.str();
}

// Pipes and sockets have other inodes in each run, so only their type counts. A program can map a
// regular file without a stop, so its version counts too.
std::map<int, std::string> descriptors_of(const Tracee& tracee) {
  std::map<int, std::string> descriptors;
  for (const std::filesystem::path& entry : entries_of(tracee.proc_path("fd"))) {
    const std::string number = entry.filename();
    const std::string target = tracee.proc_link("fd/" + number);
    const std::string state = read_proc_file(tracee.proc_path("fdinfo/" + number));
    RecordWriter version;
    version.put_text(target.starts_with('/') ? target : target.substr(0, target.find(':')));
    version.put_text(state.substr(0, state.find("mnt_id")));
    if (struct stat file{}; ::stat(entry.c_str(), &file) == 0 && S_ISREG(file.st_mode)) {
      version.put(file.st_ctim);
    }
    descriptors[std::stoi(number)] = version.bytes();
  }
  return descriptors;
}

std::string settings_of(const Tracee& tracee) {
  constexpr std::array<std::string_view, 8> labels{
      "Name:", "Umask:", "Uid:", "Gid:", "Groups:", "SigBlk:", "SigIgn:", "Cap"};
  std::string text;
  std::istringstream status(whole_proc_file(tracee, "status"));
  for (std::string line; std::getline(status, line);) {
    const auto begins_line = [&](std::string_view label) { return line.starts_with(label); };
    if (std::ranges::any_of(labels, begins_line)) text += line;
  }
  return text;
}

std::string key_of(const Machine& machine, const Thread& thread,
                   const std::map<int, std::string>& descriptors) {
  const Tracee& tracee = thread.tracee;
  RecordWriter key;
  for (const char* const name : {"cmdline", "environ", "auxv", "limits", "personality"}) {
    key.put_text(whole_proc_file(tracee, name));
  }
  key.put_text(settings_of(tracee));
  for (const char* const name : {"exe", "cwd"}) key.put_text(tracee.proc_link(name));
  for (const auto& [descriptor, state] : descriptors) {
    key.put(descriptor);
    key.put_text(state);
  }
  const ClockPages::Data& clock = machine.clock.data();
  key.put(std::array{clock.monotonic, clock.wall_offset});
  key.put(std::array{clock.reads_left, clock.fast_reads_left});
  const PretendedUser& user = thread.process->user;
  key.put(std::array{user.users, user.groups});
  for (const gid_t group : user.further_groups) key.put(group);
  key.put(thread.turn);
  key.put(std::mt19937_64(machine.random)());
  key.put(machine.host->index);
  key.put(machine.ids.to_virtual(tracee.tid()));
  key.put(machine.ids.to_virtual(thread.process->parent));
  return key.bytes();
}

// The sandbox answers these from the key, and a copy has their effects.
bool is_answered_from_key(long number) {
  static const std::vector<long> calls = numbers_of_calls(
      "getpid getppid gettid getrandom getcpu sched_getaffinity sysinfo uname clock_gettime "
      "clock_getres gettimeofday time rt_sigaction getuid geteuid getresuid getgid getegid "
      "getresgid getgroups");
  return std::ranges::contains(calls, number);
}

// It sets the pointer to the thread's own data, or glibc asks for shadow stacks.
bool is_usual_processor_setting(const Tracee& call) {
  constexpr std::array<int, 3> usual{0x1002, 0x3001, 0x5005};  // ARCH_SET_FS, and two of status
  static const std::vector<long> numbers = numbers_of_calls("arch_prctl");
  return std::ranges::contains(numbers, call.number()) &&
         std::ranges::contains(usual, call.int_arg(0));
}

}  // namespace

// regions_of() finds any lasting effect of madvise().
std::vector<long> unseen_calls_of_prologues() {
  return numbers_of_calls(
      "mprotect munmap brk mremap mincore madvise lseek fadvise64 readahead getcwd rt_sigprocmask "
      "rt_sigreturn rt_sigpending sigaltstack restart_syscall exit exit_group set_robust_list "
      "getrlimit getuid geteuid getresuid getgid getegid getresgid getgroups "
      "sched_get_priority_max sched_get_priority_min");
}

Prologue::Prologue(Machine& machine, Thread& thread)
    : machine_(&machine),
      thread_(&thread),
      inherited_(descriptors_of(thread.tracee)),
      key_(key_of(machine, thread, inherited_)),
      origin_{.ignored_signals = thread.tracee.proc_number("status", "SigIgn:", 16)},
      first_changes_(machine.changes) {}

std::optional<Prologue> Prologue::begin(Machine& machine, Thread& thread) {
  static const bool is_possible = copied_register_set != 0 && can_fix_addresses();
  if (!machine.neighbourhood.warm_starts || !is_possible || !thread.process->timer_files.empty() ||
      pending_signals(thread.tracee) != 0) {
    return std::nullopt;
  }
  Prologue prologue(machine, thread);
  const bool has_standard_streams = prologue.inherited_.contains(STDIN_FILENO) &&
                                    prologue.inherited_.contains(STDOUT_FILENO) &&
                                    prologue.inherited_.contains(STDERR_FILENO);
  if (!has_standard_streams || prologue.restore() ||
      !machine.neighbourhood.warm_starts->admits(prologue.key_)) {
    return std::nullopt;
  }
  return prologue;
}

bool Prologue::restore() {
  Machine& machine = *machine_;
  std::optional<RecordReader> record = machine.neighbourhood.warm_starts->find(key_);
  if (!record || !PrologueInputs::reuse(machine, *thread_, *record)) return false;
  const auto effects = record->take<PrologueEffects>();
  restore_process(machine, *thread_, *record);
  ClockPages::Data& clock = machine.clock.data();
  clock.monotonic = effects.monotonic;
  clock.reads_left = effects.reads_left;
  clock.fast_reads_left = effects.fast_reads_left;
  machine.changes += effects.changes;
  machine.random = effects.random;
  machine.network()->skip_sockets(machine.host->index, effects.probes, effects.bound_probes);
  thread_->turn = effects.turn;
  machine.neighbourhood.warm_programs.push_back(thread_->tracee.proc_link("exe"));
  return true;
}

// A program that only examines an inherited pipe or device learns nothing beyond the key.
bool Prologue::includes_descriptor(int descriptor, bool reads) {
  if (reads && inherited_.contains(descriptor)) return false;
  const OpenFile file = open_file_of(*machine_, *thread_, descriptor);
  if (!file.id) return !reads || file.kind == FileKind::random;
  // The only such file that a prologue can open is the constant one of PrologueInputs.
  const bool is_system_file = status_of_open_system_file(*machine_, *file.id).has_value();
  return is_system_file ? !inherited_.contains(descriptor) : inputs_.has_opened(*file.id);
}

// The path is argument `index`. If that is 1, argument 0 is a directory.
bool Prologue::includes_lookup(const Tracee& call, int index, bool follows_link) {
  const GuestPath path = path_in(call, index, index == 1, follows_link);
  if (!path.text.empty()) {
    return inputs_.add(*machine_, *thread_, path, PrologueInputs::Use::examine);
  }
  return path.directory != AT_FDCWD && includes_descriptor(path.directory, /*reads=*/false);
}

// Libraries such as urllib3 test for IPv6 when they are imported: they bind a TCP socket to any
// port of `::1`, and close it. A prologue that leaves such a socket open is not stored.
bool Prologue::includes_ipv6_probe(const Tracee& call) {
  if (call.number() == SYS_socket) {
    const bool is_probe = call.int_arg(0) == AF_INET6 &&
                          (call.int_arg(1) & ~SOCK_CLOEXEC) == SOCK_STREAM && call.int_arg(2) == 0;
    probes_ += is_probe ? 1 : 0;
    return is_probe;
  }
  const Socket* const socket =
      machine_->network()->find(open_file_of(*machine_, *thread_, call.int_arg(0)).socket);
  const std::string wanted = address_bytes({.ip = ipv6_loopback_ip, .is_ipv6 = true}, true);
  const bool is_probe = socket != nullptr && !inherited_.contains(call.int_arg(0)) &&
                        socket->local.port == 0 && std::cmp_equal(call.int_arg(2), wanted.size()) &&
                        bytes_of(call.get<sockaddr_in6>(call.arg(1))) == wanted;
  bound_probes_ += is_probe ? 1 : 0;
  return is_probe;
}

// Without HOME, Python looks up its user. The C library first tries the socket of nscd, which a
// host never has.
bool Prologue::includes_nscd_probe(const Tracee& call) {
  if (call.number() == SYS_socket) return call.int_arg(0) == AF_UNIX;
  return open_file_of(*machine_, *thread_, call.int_arg(0)).socket == 0 &&
         std::cmp_equal(call.int_arg(2), sizeof(sockaddr_un)) &&
         call.get<sa_family_t>(call.arg(1)) == AF_UNIX &&
         call.read_path(call.arg(1) + offsetof(sockaddr_un, sun_path)) == "/var/run/nscd/socket";
}

bool Prologue::includes_call() {
  Tracee call(thread_->tracee.tid());
  call.enter_call();
  ++calls_;
  const auto follows_link = [&](int index) {
    return (call.int_arg(index) & AT_SYMLINK_NOFOLLOW) == 0;
  };
  switch (call.number()) {
    case SYS_open:
    case SYS_openat: {
      const OpenCall open(call);
      return (open.flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == O_RDONLY &&
             inputs_.add(*machine_, *thread_, open.path(call), PrologueInputs::Use::open,
                         open.flags);
    }
    case SYS_stat:
    case SYS_access:
      return includes_lookup(call, 0, /*follows_link=*/true);
    case SYS_lstat:
    case SYS_readlink:
      return includes_lookup(call, 0, /*follows_link=*/false);
    case SYS_faccessat:
      return includes_lookup(call, 1, /*follows_link=*/true);
    case SYS_readlinkat:
      return includes_lookup(call, 1, /*follows_link=*/false);
    case SYS_statx:
      return includes_lookup(call, 1, follows_link(2));
    case SYS_newfstatat:
    case faccessat2_number:
      return includes_lookup(call, 1, follows_link(3));
    case SYS_fstat:
    case SYS_ioctl:  // The filter stops the harmless ones only if they ask for a terminal.
      return includes_descriptor(call.int_arg(0), /*reads=*/false) &&
             (call.number() == SYS_fstat || call.event_message() == quiet_call);
    case SYS_read:
    case SYS_pread64:
    case SYS_getdents64:
      return includes_descriptor(call.int_arg(0), /*reads=*/true);
    case SYS_close:
      return !inherited_.contains(call.int_arg(0));
    case SYS_mmap:
      return (call.arg(3) & MAP_SHARED) == 0 ||
             includes_descriptor(call.int_arg(4), /*reads=*/true);
    case SYS_dup:  // Up to version 3.10, Python tests its standard streams in this way.
      return has_copied_descriptor_ = true;
    case SYS_epoll_create1:  // Python's `selectors` tries it. A copy gets an empty instance too.
      return true;
    case SYS_socket:
      return includes_nscd_probe(call) || includes_ipv6_probe(call);
    case SYS_connect:
      return includes_nscd_probe(call);
    case SYS_bind:
      return includes_ipv6_probe(call);
    case SYS_prlimit64:
      return call.int_arg(0) == 0 && call.arg(2) == 0;
    case SYS_set_tid_address:
      origin_.tid_address = call.arg(0);
      return true;
    default:
      return is_answered_from_key(call.number()) || is_usual_processor_setting(call);
  }
}

// A copy opens these by the names that the kernel has for them, and so shares no position with
// another descriptor. exec has mapped some of them itself.
bool Prologue::add_loaded_files(const std::vector<MemoryRegion>& regions) {
  std::vector<std::string> paths;
  for (const MemoryRegion& region : regions) {
    if (!region.path.empty()) paths.push_back(region.path);
  }
  std::map<int, std::string> descriptors = descriptors_of(thread_->tracee);
  for (const auto& [descriptor, state] : descriptors) {
    if (inherited_.contains(descriptor)) continue;
    origin_.opened_descriptors.push_back(descriptor);
    paths.push_back(thread_->tracee.path_of(descriptor));
  }
  for (const int descriptor : origin_.opened_descriptors) descriptors.erase(descriptor);
  return descriptors == inherited_ &&
         (origin_.opened_descriptors.empty() || !has_copied_descriptor_) &&
         std::ranges::all_of(paths, [&](const std::string& path) {
           return path == name_of_epoll ||
                  (path.starts_with('/') &&
                   inputs_.add(*machine_, *thread_, {.text = path}, PrologueInputs::Use::load));
         });
}

bool Prologue::store() {
  Machine& machine = *machine_;
  if (calls_ < stored_calls_min) return false;
  const std::optional<std::vector<MemoryRegion>> regions = regions_of(*thread_);
  if (!regions || !add_loaded_files(*regions)) return false;
  const ClockPages::Data& clock = machine.clock.data();
  RecordWriter record;
  inputs_.store(record);
  record.put(PrologueEffects{clock.monotonic, clock.reads_left, clock.fast_reads_left,
                             machine.changes - first_changes_, thread_->turn, machine.random,
                             probes_, bound_probes_});
  thread_->tracee.enter_call();
  if (store_process(machine, *thread_, *regions, origin_, record)) {
    machine.neighbourhood.warm_starts->add(key_, record);
  }
  return true;
}

}  // namespace bruit::sandbox
