#include "bruit/platform/processes.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <sstream>
#include <utility>

#include "bruit/platform/descriptor_scan.h"

namespace bruit::platform {
namespace {

struct PsOutput {
  pid_t pid = -1;  // Of `ps` itself, which appears in its own list.
  std::string text;
};

std::string read_to_end(int descriptor) {
  std::string text;
  std::array<char, 4096> buffer{};
  while (true) {
    const ssize_t size = ::read(descriptor, buffer.data(), buffer.size());
    if (size > 0) {
      text.append(buffer.data(), static_cast<std::size_t>(size));
    } else if (size == 0 || errno != EINTR) {
      return text;
    }
  }
}

// The text is empty if `ps` cannot be run.
PsOutput run_ps(std::vector<std::string> words) {
  words.insert(words.begin(), "ps");
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  std::array<int, 2> ends{};
  if (!open_pipe(ends)) return {};
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::dup2(ends[1], STDOUT_FILENO);
    ::close(STDERR_FILENO);
    ::execv("/bin/ps", arguments.data());
    ::_exit(1);
  }
  ::close(ends[1]);
  PsOutput output{.pid = pid, .text = read_to_end(ends[0])};
  ::close(ends[0]);
  while (pid > 0 && ::waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
  return output;
}

std::string ps_column(pid_t process, const std::string& column) {
  // Without -ww, `ps` cuts lines to the width of the terminal.
  std::istringstream lines(run_ps({"-ww", "-o", column + "=", "-p", std::to_string(process)}).text);
  std::string line;
  std::getline(lines >> std::ws, line);
  return line;
}

}  // namespace

bool open_pipe(std::array<int, 2>& ends) {
  if (::pipe(ends.data()) != 0) return false;
  for (const int end : ends) set_close_on_exec(end);
  return true;
}

void close_descriptors_from(int first) { for_each_descriptor(first, ::close); }

void close_descriptors_on_exec_from(int first) { for_each_descriptor(first, set_close_on_exec); }

void die_with_parent() {}

bool adopt_orphans(bool /*adopt*/) { return false; }

bool can_adopt_orphans() { return false; }

std::vector<pid_t> children_of(pid_t /*process*/) { return {}; }

std::vector<ProcessEntry> list_processes() {
  const PsOutput output = run_ps({"-A", "-o", "pid=", "-o", "ppid=", "-o", "pgid=", "-o", "stat="});
  std::istringstream words(output.text);
  std::vector<ProcessEntry> found;
  ProcessEntry process;
  for (std::string state; words >> process.pid >> process.parent >> process.group >> state;) {
    if (process.pid != output.pid && !state.starts_with('Z')) found.push_back(process);
  }
  return found;
}

std::string command_line_of(pid_t process) {
  constexpr std::size_t length_max = 200;
  return ps_column(process, "args").substr(0, length_max);
}

bool is_runnable(pid_t process) { return ps_column(process, "stat").starts_with('R'); }

std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t /*process*/) { return std::nullopt; }

void lower_thread_priority() {}

}  // namespace bruit::platform
