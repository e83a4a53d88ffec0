#include "bruit/platform/wait_state.h"

#include <linux/futex.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/platform/linux/proc_file.h"
#include "bruit/platform/processes.h"

namespace bruit::platform {
namespace {

namespace fs = std::filesystem;
using std::chrono::nanoseconds;
using std::chrono::seconds;

// Guess: nodes that count on time do so within seconds.
constexpr nanoseconds far_away = seconds(20);

// The same on every architecture. Kernel headers before 5.11 do not define it.
constexpr long epoll_pwait2_number = 441;

// "0 0x0 0x32a43cd0 ..." : the number of the call and its arguments.
struct SystemCall {
  long number = -1;
  std::array<std::uint64_t, 6> arguments{};
};

// After SIGSTOP and SIGCONT, the kernel resumes a futex wait, a sleep or a poll as restart_syscall.
// The original number is lost, but the arguments remain and tell the calls apart. An ambiguous call
// is taken for a sleep, whose duration is then unreadable and counts as a timer.
long interrupted_call(const std::array<std::uint64_t, 6>& arguments) {
  constexpr std::uint64_t clock_id_max = 16;
  const std::uint64_t second = arguments[1];
  if (arguments[0] <= clock_id_max) return SYS_clock_nanosleep;
  if (second == FUTEX_WAIT_PRIVATE ||
      (second | FUTEX_CLOCK_REALTIME) == (FUTEX_WAIT_BITSET_PRIVATE | FUTEX_CLOCK_REALTIME)) {
    return SYS_futex;
  }
#ifdef SYS_poll
  if (second > 0 && second < FUTEX_PRIVATE_FLAG) return SYS_poll;  // A count of descriptors.
#endif
  return SYS_nanosleep;
}

std::optional<SystemCall> system_call_of(const std::string& text) {
  SystemCall call;
  const char* const end = text.data() + text.size();
  auto read = std::from_chars(text.data(), end, call.number);
  if (read.ec != std::errc() || call.number < 0) return std::nullopt;  // "running", or none
  for (std::uint64_t& argument : call.arguments) {
    constexpr std::ptrdiff_t prefix = 3;  // " 0x"
    if (end - read.ptr <= prefix) return std::nullopt;
    read = std::from_chars(read.ptr + prefix, end, argument, 16);
    if (read.ec != std::errc()) return std::nullopt;
  }
  if (call.number == SYS_restart_syscall) call.number = interrupted_call(call.arguments);
  return call;
}

// It waits for its parent to notice, and for nothing else.
bool has_ended(const fs::path& thread) { return state_in(read_proc_file(thread / "stat")) == 'Z'; }

nanoseconds to_duration(const timespec& time) {
  return seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

// A call that ends after a while by itself, or never: as the struct at `address` says, or null.
WaitState until_timeout(pid_t process, std::uint64_t address,
                        std::optional<clockid_t> moment_of = {}) {
  if (address == 0) return WaitState::input;
  timespec timeout{};
  const iovec here{.iov_base = &timeout, .iov_len = sizeof timeout};
  // NOLINTNEXTLINE(performance-no-int-to-ptr): an address of the other process
  const iovec there{.iov_base = reinterpret_cast<void*>(address), .iov_len = sizeof timeout};
  if (::process_vm_readv(process, &here, 1, &there, 1, 0) != sizeof timeout)
    return WaitState::timer;
  nanoseconds left = to_duration(timeout);
  if (moment_of) {
    timespec now{};
    ::clock_gettime(*moment_of, &now);
    left -= to_duration(now);
  }
  return left > far_away ? WaitState::input : WaitState::timer;
}

// The same for a number of milliseconds.
WaitState until_timeout(std::uint64_t timeout_ms) {
  const auto timeout = static_cast<std::int32_t>(timeout_ms);
  if (timeout == 0) return WaitState::busy;  // it only looks
  return timeout < 0 || std::chrono::milliseconds(timeout) > far_away ? WaitState::input
                                                                      : WaitState::timer;
}

// A socket may have a limit of its own (SO_RCVTIMEO), which only it knows.
WaitState until_socket_timeout(pid_t process, int descriptor) {
  WaitState awaits = WaitState::input;
#if defined(SYS_pidfd_open) && defined(SYS_pidfd_getfd)
  const auto there = static_cast<int>(::syscall(SYS_pidfd_open, process, 0));
  if (there == -1) return awaits;
  const auto socket = static_cast<int>(::syscall(SYS_pidfd_getfd, there, descriptor, 0));
  timeval timeout{};
  socklen_t size = sizeof timeout;
  if (socket != -1 && ::getsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, &size) == 0 &&
      (timeout.tv_sec > 0 || timeout.tv_usec > 0) && seconds(timeout.tv_sec) < far_away) {
    awaits = WaitState::timer;
  }
  if (socket != -1) ::close(socket);
  ::close(there);
#endif
  return awaits;
}

WaitState what_ends(const SystemCall& call, pid_t process) {
  const auto& arguments = call.arguments;
  switch (call.number) {
    case SYS_read:
    case SYS_readv:
      if (arguments[0] == STDIN_FILENO) return WaitState::input;
      [[fallthrough]];
    case SYS_recvfrom:
    case SYS_recvmsg:
      return until_socket_timeout(process, static_cast<int>(arguments[0]));
    case SYS_rt_sigtimedwait:
      return until_timeout(process, arguments[2]);
    case SYS_wait4:
    case SYS_waitid:
    case SYS_rt_sigsuspend:
#ifdef SYS_pause
    case SYS_pause:
#endif
      return WaitState::input;
#ifdef SYS_epoll_wait
    case SYS_epoll_wait:
#endif
    case SYS_epoll_pwait:
      return until_timeout(arguments[3]);
    case epoll_pwait2_number:
      return until_timeout(process, arguments[3]);
#ifdef SYS_poll
    case SYS_poll:
      return until_timeout(arguments[2]);
#endif
    case SYS_ppoll:
      return until_timeout(process, arguments[2]);
#ifdef SYS_select
    case SYS_select:
#endif
    case SYS_pselect6:
      return arguments[4] == 0 ? WaitState::input : WaitState::timer;
    case SYS_futex: {
      const std::uint64_t command = arguments[1] & FUTEX_CMD_MASK;
      if (command == FUTEX_WAIT) return until_timeout(process, arguments[3]);
      const bool is_real_time = (arguments[1] & FUTEX_CLOCK_REALTIME) != 0;
      return until_timeout(process, arguments[3], is_real_time ? CLOCK_REALTIME : CLOCK_MONOTONIC);
    }
    case SYS_nanosleep:
      return until_timeout(process, arguments[0]);
    case SYS_clock_nanosleep:
      return arguments[1] == 0 ? until_timeout(process, arguments[2]) : WaitState::timer;
    default:
      return WaitState::busy;  // most likely it will be over at once
  }
}

// Of a descriptor, as the kernel describes it.
bool is_armed_timer(const std::string& info) {
  const std::size_t at = info.find("it_value: (");
  if (at == std::string::npos) return false;
  long left = 0;
  long fraction = 0;
  return std::sscanf(info.c_str() + at, "it_value: (%ld, %ld)", &left, &fraction) == 2 &&
         (left > 0 || fraction > 0) && seconds(left) < far_away;
}

// Asio and others wait for descriptors only, one of which is a timer.
bool has_armed_timer(const fs::path& process) {
  std::error_code error;
  for (const fs::path& entry : entries_of(process / "fd")) {
    if (fs::read_symlink(entry, error) != "anon_inode:[timerfd]") continue;
    if (is_armed_timer(read_proc_file(process / "fdinfo" / entry.filename()))) return true;
  }
  return false;
}

// The same for a process whose only thread is in this call, which says where to look.
bool has_armed_timer(const std::string& process, const SystemCall& call) {
  if (call.number == SYS_read && call.arguments[0] == STDIN_FILENO) return false;
  const bool is_epoll =
#ifdef SYS_epoll_wait
      call.number == SYS_epoll_wait ||
#endif
      call.number == SYS_epoll_pwait || call.number == epoll_pwait2_number;
  if (!is_epoll) return has_armed_timer(process);
  // "tfd:        5 events:       19 data: ..", a line for each that is waited for.
  constexpr std::string_view mark = "tfd:";
  const std::string info = process + "/fdinfo/";
  const std::string watched = read_proc_file(info + std::to_string(call.arguments[0]));
  for (std::size_t at = watched.find(mark); at != std::string::npos;
       at = watched.find(mark, at + mark.size())) {
    const std::string one = read_proc_file(info + std::to_string(std::atoi(&watched[at + 4])));
    if (is_armed_timer(one)) return true;
    if (one.contains(mark)) return has_armed_timer(process);  // epoll in epoll
  }
  return false;
}

// Ruby handles SIGALRM and owns a POSIX timer even when it is idle. It arms that timer only to
// interrupt a thread, and its `sleep` shows as a system call with a timeout.
bool is_ruby(const std::string& process) {
  std::error_code ignored;
  return fs::read_symlink(process + "/exe", ignored).filename().string().starts_with("ruby");
}

// The kernel lists the timers of timer_create(), armed or not, but not those of alarm() and
// setitimer(). A handler for SIGALRM suggests the latter, except in Go, which handles every signal.
bool may_get_alarm(const std::string& process, const std::string& stat) {
  const std::uint64_t caught = field_of(stat, 34);
  const auto catches = [caught](int signal) { return (caught >> (signal - 1) & 1) != 0; };
  const bool has_alarm =
      (catches(SIGALRM) && !catches(SIGURG)) || !read_proc_file(process + "/timers").empty();
  return has_alarm && !is_ruby(process);
}

// One look at all threads and children, one after the other. `runs` gets what each had had of the
// processor before it was looked at.
WaitState look_at(pid_t process, std::string& runs) {
  const fs::path folder = proc_directory(process);
  WaitState whole = WaitState::input;
  std::size_t threads = 0;
  for (const fs::path& thread : entries_of(folder / "task")) {
    ++threads;
    runs += thread.filename().string() + ' ' + read_proc_file(thread / "schedstat");
    const std::string text = read_proc_file(thread / "syscall");
    if (text.empty()) return WaitState::unknown;  // not allowed, or it has gone
    const auto call = system_call_of(text);
    if (!call && has_ended(thread)) continue;
    whole = std::max(whole, call ? what_ends(*call, process) : WaitState::busy);
    if (whole >= WaitState::timer) return whole;
  }
  if (threads == 0) return WaitState::unknown;
  for (const pid_t child : children_of(process)) whole = std::max(whole, look_at(child, runs));
  if (whole != WaitState::input) return whole;
  const bool may_go_on =
      has_armed_timer(folder) || may_get_alarm(folder, read_proc_file(folder / "stat"));
  return may_go_on ? WaitState::timer : whole;
}

// Of a process with one thread and without children, as most are: nobody else can give it something
// to do, so one look is enough. Nothing if it is another one, or if that cannot be told. What the
// thread waits for is read first: whatever it has started before that shows afterwards.
std::optional<WaitState> look_at_one_alone(pid_t process) {
  const std::string folder = proc_directory(process);
  const std::string text = read_proc_file(folder + "/syscall");
  const auto call = system_call_of(text);
  if (!call && text != "running\n") return std::nullopt;
  const std::string stat = read_proc_file(folder + "/stat");
  constexpr int threads_field = 20;
  if (field_of(stat, threads_field) != 1) return std::nullopt;
  if (!read_proc_file(folder + "/task/" + std::to_string(process) + "/children").empty()) {
    return std::nullopt;
  }
  const WaitState awaits = call ? what_ends(*call, process) : WaitState::busy;
  if (awaits != WaitState::input) return awaits;
  // A shell waits for a command, or reads what that prints; and it may have ended since.
  const bool had_child = call->number == SYS_wait4 || call->number == SYS_waitid ||
                         (call->number == SYS_read && call->arguments[0] != STDIN_FILENO);
  if (had_child) return std::nullopt;
  return has_armed_timer(folder, *call) || may_get_alarm(folder, stat) ? WaitState::timer : awaits;
}

}  // namespace

bool can_observe_waiting() { return true; }

// Who was seen waiting may have been given something to do by one that was seen waiting after it.
// If none has run between two looks, there was nobody to do so.
WaitState wait_state(pid_t process) {
  if (const auto alone = look_at_one_alone(process)) return *alone;
  std::string before;
  const WaitState first = look_at(process, before);
  if (first != WaitState::input) return first;
  std::string after;
  const WaitState second = look_at(process, after);
  return second == WaitState::input && before != after ? WaitState::busy : second;
}

}  // namespace bruit::platform
