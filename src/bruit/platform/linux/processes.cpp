#include "bruit/platform/processes.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "bruit/platform/descriptor_scan.h"
#include "bruit/platform/linux/proc_file.h"

namespace bruit::platform {
namespace {

// Returns false on kernels before 5.11. The C library has a wrapper only since glibc 2.34.
bool close_range_from([[maybe_unused]] int first, [[maybe_unused]] unsigned flags) {
#ifdef SYS_close_range
  return ::syscall(SYS_close_range, first, ~0U, flags) == 0;
#else
  return false;
#endif
}

}  // namespace

bool open_pipe(std::array<int, 2>& ends) { return ::pipe2(ends.data(), O_CLOEXEC) == 0; }

void close_descriptors_from(int first) {
  if (!close_range_from(first, 0)) for_each_descriptor(first, ::close);
}

void close_descriptors_on_exec_from(int first) {
  constexpr unsigned on_exec = 1U << 2U;  // CLOSE_RANGE_CLOEXEC
  if (!close_range_from(first, on_exec)) for_each_descriptor(first, set_close_on_exec);
}

void die_with_parent() { ::prctl(PR_SET_PDEATHSIG, SIGKILL); }

bool adopt_orphans(bool adopt) {
  int before = 0;
  ::prctl(PR_GET_CHILD_SUBREAPER, &before);
  ::prctl(PR_SET_CHILD_SUBREAPER, adopt ? 1 : 0);
  return before != 0;
}

bool can_adopt_orphans() { return true; }

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> children;
  for (const std::filesystem::path& thread : entries_of(proc_directory(process) + "/task")) {
    std::ifstream list(thread / "children");
    for (pid_t child = 0; list >> child;) children.push_back(child);
  }
  return children;
}

std::vector<ProcessEntry> list_processes() {
  constexpr int parent_field = 4;
  constexpr int group_field = 5;
  std::vector<ProcessEntry> found;
  for (const std::filesystem::path& directory : entries_of("/proc")) {
    const std::string name = directory.filename().string();
    pid_t pid = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), pid).ec != std::errc{}) continue;
    const std::string stat = read_proc_file(directory / "stat");
    if (stat.empty() || state_in(stat) == 'Z') continue;
    found.push_back({.pid = pid,
                     .parent = static_cast<pid_t>(field_of(stat, parent_field)),
                     .group = static_cast<pid_t>(field_of(stat, group_field))});
  }
  return found;
}

std::string command_line_of(pid_t process) {
  constexpr std::size_t length_max = 200;
  std::string text = read_proc_file(proc_directory(process) + "/cmdline").substr(0, length_max);
  if (text.empty()) text = read_proc_file(proc_directory(process) + "/comm");
  while (text.ends_with('\0') || text.ends_with('\n')) text.pop_back();
  std::ranges::replace(text, '\0', ' ');
  return text;
}

bool is_runnable(pid_t process) {
  return state_in(read_proc_file(proc_directory(process) + "/stat")) == 'R';
}

std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process) {
  clockid_t clock{};
  timespec used{};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &used) != 0) {
    return std::nullopt;
  }
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

// On Linux, each thread has its own nice value.
void lower_thread_priority() {
  constexpr int niceness = 10;
  ::setpriority(PRIO_PROCESS, static_cast<id_t>(::syscall(SYS_gettid)), niceness);
}

}  // namespace bruit::platform
