#include "bruit/sandbox/linux/warm/call_buffers.h"

#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <functional>
#include <unordered_map>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/host/extended_status.h"
#include "bruit/sandbox/linux/signals.h"
#include "bruit/sandbox/linux/warm/puppets.h"

namespace bruit::sandbox {
namespace {

// How a call uses the memory to which one of its arguments points.
struct BufferUse {
  enum class Kind : std::uint8_t {
    read,
    changed,  // The call may read and write it.
    filled,   // It writes as many elements as it returns.
    sized,    // It is changed, and the next argument points to its size.
    text,
    path,
    path_at,  // The previous argument is its directory.
    texts,    // as the arguments of a program
    sent_vector,
    filled_vector,
    sent_message,
    filled_message,
    listing,
    status,
    extended_status,
    descriptor_set,  // of select()
    signal_mask,     // wherever mask_of_call() finds it
  };
  Kind kind;
  int index = 0;
  Word size = 1;   // of one element
  int count = -1;  // the argument with the number of elements, unless there is one element
};

const std::vector<BufferUse>* buffer_uses_of(const Tracee& call) {
  static const auto by_number = [] {
    using enum BufferUse::Kind;
    constexpr Word time = sizeof(std::timespec);
    constexpr Word event = sizeof(epoll_event);
    constexpr Word signal = sizeof(siginfo_t);
    const std::initializer_list<std::pair<std::string_view, std::vector<BufferUse>>> table{
        {"close close_range dup dup2 dup3 lseek fsync fdatasync sync syncfs sync_file_range "
         "ftruncate fallocate fchdir fchmod fchown flock fstatfs umask socket listen shutdown "
         "eventfd eventfd2 epoll_create epoll_create1 inotify_init inotify_init1 inotify_rm_watch "
         "timerfd_create timer_delete timer_getoverrun alarm pause sched_yield kill tkill tgkill "
         "pidfd_open fork vfork clone exit exit_group set_tid_address set_robust_list setsid "
         "setpgid setuid setgid setreuid setregid setresuid setresgid setfsuid setfsgid "
         "setpriority ioprio_set sched_setaffinity personality arch_prctl membarrier pkey_alloc "
         "pkey_free mmap shmget shmat tee keyctl io_setup",
         {}},
        {"read pread64", {{filled, 1}}},
        {"getdents64", {{listing, 1}}},
        {"write pwrite64", {{read, 1, 1, 2}}},
        {"readv preadv preadv2", {{filled_vector, 1}}},
        {"writev pwritev pwritev2", {{sent_vector, 1}}},
        {"recvfrom", {{filled, 1}, {sized, 4}}},
        {"sendto", {{read, 1, 1, 2}, {read, 4, 1, 5}}},
        {"recvmsg recvmmsg", {{filled_message, 1}}},
        {"sendmsg sendmmsg", {{sent_message, 1}}},
        {"sendfile", {{changed, 2, sizeof(off_t)}}},
        {"splice copy_file_range", {{changed, 1, sizeof(off_t)}, {changed, 3, sizeof(off_t)}}},
        {"bind connect", {{read, 1, 1, 2}}},
        {"accept accept4 getsockname getpeername", {{sized, 1}}},
        {"setsockopt", {{read, 3, 1, 4}}},
        {"getsockopt", {{sized, 3}}},
        {"pipe pipe2", {{changed, 0, 2 * sizeof(int)}}},
        {"socketpair", {{changed, 3, 2 * sizeof(int)}}},
        {"fcntl", {{changed, 2, sizeof(struct flock)}}},
        {"ioctl", {{changed, 2, 40}}},  // struct ifreq is the largest.
        {"prctl", {{changed, 1, 16}}},  // A thread's name is.
        {"open creat access chdir mkdir rmdir unlink mknod truncate chmod chown lchown statfs "
         "chroot",
         {{path, 0}}},
        {"openat faccessat faccessat2 mkdirat unlinkat mknodat fchmodat fchmodat2 fchownat",
         {{path_at, 1}}},
        {"openat2", {{path_at, 1}, {read, 2, 1, 3}}},
        {"stat lstat", {{path, 0}, {status, 1}}},
        {"fstat", {{status, 1}}},
        {"newfstatat", {{path_at, 1}, {status, 2}}},
        {"statx", {{path_at, 1}, {extended_status, 4}}},
        {"readlink", {{path, 0}, {filled, 1}}},
        {"readlinkat", {{path_at, 1}, {filled, 2}}},
        {"rename link", {{path, 0}, {path, 1}}},
        {"renameat renameat2 linkat", {{path_at, 1}, {path_at, 3}}},
        {"symlink", {{text, 0}, {path, 1}}},
        {"symlinkat", {{text, 0}, {path_at, 2}}},
        {"utime", {{path, 0}, {read, 1, time}}},
        {"utimes", {{path, 0}, {read, 1, 2 * time}}},
        {"utimensat futimesat", {{path_at, 1}, {read, 2, 2 * time}}},
        {"getxattr lgetxattr", {{path, 0}, {text, 1}}},
        {"listxattr llistxattr", {{path, 0}}},
        {"fgetxattr fremovexattr", {{text, 1}}},
        {"flistxattr", {}},
        {"fsetxattr", {{text, 1}, {read, 2, 1, 3}}},
        {"inotify_add_watch", {{path, 1}}},
        {"memfd_create", {{text, 0}}},
        {"execve", {{path, 0}, {texts, 1}, {texts, 2}}},
        {"clone3", {{read, 0, 1, 1}}},
        {"wait4", {{changed, 1, sizeof(int)}}},
        {"waitid", {{changed, 2, signal}}},
        {"futex", {{read, 3, time}}},
        {"nanosleep", {{read, 0, time}}},
        {"clock_nanosleep", {{read, 2, time}}},
        {"poll", {{changed, 0, sizeof(Word), 1}}},
        {"ppoll", {{changed, 0, sizeof(Word), 1}, {read, 2, time}, {signal_mask}}},
        {"select pselect6",
         {{descriptor_set, 1},
          {descriptor_set, 2},
          {descriptor_set, 3},
          {read, 4, time},
          {signal_mask}}},
        {"epoll_ctl", {{read, 3, event}}},
        {"epoll_wait epoll_pwait", {{filled, 1, event}, {signal_mask}}},
        {"epoll_pwait2", {{filled, 1, event}, {read, 3, time}, {signal_mask}}},
        {"setitimer", {{read, 1, 2 * time}}},
        {"timer_create", {{read, 1, sizeof(sigevent)}}},
        {"timer_settime timerfd_settime", {{read, 2, 2 * time}}},
        {"rt_sigaction", {{read, 1, sizeof(SignalAction)}}},
        {"sigaltstack", {{read, 0, sizeof(stack_t)}}},
        {"rt_sigsuspend", {{signal_mask}}},
        {"rt_sigtimedwait", {{read, 0, sizeof(Word)}, {changed, 1, signal}, {read, 2, time}}},
        {"signalfd signalfd4", {{read, 1, sizeof(Word)}}},
        {"rt_sigqueueinfo pidfd_send_signal", {{read, 2, signal}}},
        {"rt_tgsigqueueinfo", {{read, 3, signal}}},
        {"setrlimit", {{read, 1, sizeof(rlimit)}}},
        {"prlimit64", {{read, 2, sizeof(rlimit)}}},
        {"setgroups", {{read, 1, sizeof(gid_t), 0}}},
        {"capset", {{read, 0, sizeof(Word)}, {read, 1, 3 * sizeof(Word)}}},
        {"sched_setparam", {{read, 1, sizeof(int)}}},
        {"sched_setscheduler", {{read, 2, sizeof(int)}}},
        {"shmctl", {{read, 2, sizeof(shmid_ds)}}}};
    std::unordered_map<long, std::vector<BufferUse>> rows;
    for (const auto& [names, uses] : table) {
      for (const long number : numbers_of_calls(names)) rows.emplace(number, uses);
    }
    return rows;
  }();
  const auto found = by_number.find(call.number());
  return found == by_number.end() ? nullptr : &found->second;
}

std::span<const BufferUse> known_uses_of(const Tracee& call) {
  const std::vector<BufferUse>* const uses = buffer_uses_of(call);
  return uses == nullptr ? std::span<const BufferUse>() : *uses;
}

// Unlike a path, an argument of a program may have any length.
Buffer buffer_of_text(const Tracee& call, Word address) {
  Word size = 0;
  for (Word piece = PATH_MAX; piece >= PATH_MAX; size += piece) {
    piece = call.read_path(address + size).size();
  }
  return {address, size + 1};
}

void add_texts(const Tracee& call, Word list, std::vector<Buffer>& buffers) {
  Word end = list;
  for (Word text = 0; (text = call.get<Word>(end)) != 0; end += sizeof(Word)) {
    buffers.push_back(buffer_of_text(call, text));
  }
  buffers.push_back({list, end + sizeof(Word) - list});
}

// Adds what describes the data of a transfer, but not the data.
void add_headers(const Tracee& call, bool is_message, std::vector<Buffer>& buffers) {
  const Transfer transfer = transfer_of(call);
  buffers.push_back({transfer.buffers, transfer.buffer_count * sizeof(Buffer)});
  if (!is_message) return;
  const auto header = call.get<MessageHeader>(call.arg(1));
  buffers.append_range(std::array{Buffer{call.arg(1), sizeof header},
                                  Buffer{header.name, header.name_size},
                                  Buffer{header.control, header.control_size}});
}

// Before the call, these are its inputs. After it, they include its small outputs.
void add_buffers(const Tracee& call, const BufferUse& use, std::vector<Buffer>& buffers) {
  using enum BufferUse::Kind;
  const Word address = call.arg(use.index);
  switch (use.kind) {
    case read:
    case changed: {
      const Word count = use.count < 0 ? 1 : static_cast<unsigned>(call.arg(use.count));
      return buffers.push_back({address, use.size * count});
    }
    case sized:
      if (address == 0) return;
      buffers.push_back({call.arg(use.index + 1), sizeof(socklen_t)});
      return buffers.push_back({address, call.get<socklen_t>(call.arg(use.index + 1))});
    case text:
    case path:
    case path_at:
      return buffers.push_back(buffer_of_text(call, address));
    case texts:
      return add_texts(call, address, buffers);
    case sent_vector:
    case sent_message:
      buffers.append_range(buffers_of(call, transfer_of(call)));
      [[fallthrough]];
    case filled_vector:
    case filled_message:
      return add_headers(call, use.kind == sent_message || use.kind == filled_message, buffers);
    case descriptor_set:
      return buffers.push_back({address, (Word{static_cast<unsigned>(call.arg(0))} + 63) / 64 * 8});
    case signal_mask:
      if (call.number() == SYS_pselect6) buffers.push_back({call.arg(5), 2 * sizeof(Word)});
      return buffers.push_back({mask_of_call(call), sizeof(Word)});
    case filled:
    case listing:
    case status:
    case extended_status:
      return;
  }
}

// An argument that is a number or null points to nothing.
std::vector<Buffer> buffers_for(const Tracee& call, std::span<const BufferUse> uses) {
  std::vector<Buffer> buffers;
  for (const BufferUse& use : uses) add_buffers(call, use, buffers);
  std::erase_if(buffers, [](Buffer each) { return each.address < puppet_area.end; });
  return buffers;
}

// The kernel numbers pipes, sockets and the files of /proc differently in each run, and allocates
// blocks when it likes.
std::string comparable_status(const ExtendedStatus& file) {
  RecordWriter fields;
  fields.put(std::array<Word, 4>{file.mode, file.links, file.user, file.size});
  fields.put(file.modification);
  if (file.inode >= FileTimes::first_chosen_inode) {
    fields.put(std::array<Word, 3>{file.inode, file.device[0], file.device[1]});
  }
  return fields.bytes();
}

std::string outputs_of(const Tracee& call, const BufferUse& use, Word result) {
  using enum BufferUse::Kind;
  const Word address = call.arg(use.index);
  if (use.kind == status) {
    return comparable_status(ExtendedStatus::of(call.get<struct stat>(address)));
  }
  if (use.kind == extended_status) return comparable_status(call.get<ExtendedStatus>(address));
  if (use.kind == filled) return readable_bytes_of(call, {address, result * use.size});
  std::string bytes;
  if (use.kind == listing) {
    for (const DirectoryEntry& entry : entries_in(call, result)) {
      bytes += entry.name + "/" + std::to_string(entry.inode) + "/";
    }
  }
  if (use.kind == filled_vector || use.kind == filled_message) {
    const Word size =
        call.number() == SYS_recvmmsg ? call.get<unsigned>(address + sizeof(msghdr)) : result;
    bytes = gather(call, buffers_of(call, transfer_of(call)), size).value_or("");
  }
  if (std::ranges::contains(std::array{changed, sized, descriptor_set, filled_message}, use.kind)) {
    for (const Buffer& each : buffers_for(call, {&use, 1})) bytes += readable_bytes_of(call, each);
  }
  // A puppet has zeros where its program has no memory.
  bytes.erase(bytes.find_last_not_of('\0') + 1);
  return bytes;
}

}  // namespace

bool has_known_buffers(const Tracee& call) { return buffer_uses_of(call) != nullptr; }

std::vector<Buffer> input_buffers_of(const Tracee& call) {
  return buffers_for(call, known_uses_of(call));
}

std::vector<GuestPath> paths_named_by(const Tracee& call) {
  std::vector<GuestPath> paths;
  for (const auto& [kind, index, size, count] : known_uses_of(call)) {
    if (kind != BufferUse::Kind::path && kind != BufferUse::Kind::path_at) continue;
    GuestPath path = path_in(call, index, kind == BufferUse::Kind::path_at);
    if (!path.text.empty()) paths.push_back(std::move(path));
  }
  return paths;
}

Word hash_of_outputs(const Tracee& call, long result) {
  std::string bytes;
  for (const BufferUse& use : known_uses_of(call)) bytes += outputs_of(call, use, result);
  return std::hash<std::string>()(bytes);
}

std::string readable_bytes_of(const Tracee& tracee, Buffer buffer) {
  constexpr Word size_max = Word{1} << 28U;
  std::string bytes(std::min(buffer.size, size_max), '\0');
  if (bytes.empty() || tracee.read(buffer.address, bytes.data(), bytes.size())) return bytes;
  bytes.resize(std::min<Word>(bytes.size(), page_size_max - buffer.address % page_size_max));
  return tracee.read(buffer.address, bytes.data(), bytes.size()) ? bytes : "";
}

}  // namespace bruit::sandbox
