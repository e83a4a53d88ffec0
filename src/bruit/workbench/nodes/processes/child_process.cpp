#include "bruit/workbench/nodes/processes/child_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <thread>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/platform/files.h"
#include "bruit/platform/processes.h"
#include "bruit/workbench/nodes/processes/descendants.h"
#include "bruit/workbench/nodes/processes/foreign_program.h"
#include "bruit/workbench/nodes/processes/interpreter.h"

namespace bruit::workbench {
namespace {

// Both ends close on exec; dup2 in the child makes copies that do not.
class Pipe {
 public:
  Pipe() {
    if (!platform::open_pipe(ends_)) {
      throw std::system_error(errno, std::generic_category(), "cannot create a pipe for a node");
    }
  }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;
  ~Pipe() {
    for (const int end : ends_) {
      if (end >= 0) ::close(end);
    }
  }
  int read_end() const { return ends_[0]; }
  int write_end() const { return ends_[1]; }
  int release_read_end() { return std::exchange(ends_[0], -1); }
  int release_write_end() { return std::exchange(ends_[1], -1); }

 private:
  std::array<int, 2> ends_{-1, -1};
};

// In the child, between fork and exec: only async-signal-safe calls. Never returns.
[[noreturn]] void become(const char* path, char* const* arguments, const char* folder,
                         pid_t workbench, int in, int out, int err, int failure) {
  ::setpgid(0, 0);
  platform::die_with_parent();
  if (::getppid() != workbench) ::_exit(127);  // it died before the line above
  ::dup2(in, STDIN_FILENO);
  ::dup2(out, STDOUT_FILENO);
  ::dup2(err, STDERR_FILENO);
  // What the workbench ignores or blocks, a node must not inherit.
  for (int signal = 1; signal < NSIG; ++signal) ::signal(signal, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  // What else it has open, the trace of the run for example, closes with exec.
  platform::close_descriptors_on_exec_from(STDERR_FILENO + 1);
  if (::chdir(folder) == 0) ::execv(path, arguments);
  const int error = errno;
  [[maybe_unused]] const auto written = ::write(failure, &error, sizeof error);
  ::_exit(127);
}

constexpr const char* shell = "/bin/sh";

// Whether the file may be a script: as shells judge it, by the absence of zero bytes at its
// beginning.
bool is_text(const std::string& path) {
  std::array<char, 80> begin{};
  std::ifstream file(path, std::ios::binary);
  file.read(begin.data(), begin.size());
  return std::find(begin.data(), begin.data() + file.gcount(), '\0') ==
         begin.data() + file.gcount();
}

// The file is there and may be executed: a Program has seen to that.
std::string hint(const std::string& path, int exec_error) {
  switch (exec_error) {
    case ENOENT: {
      std::string first;
      std::getline(std::ifstream(path), first);
      if (!first.starts_with("#!")) return " (its dynamic loader does not exist)";
      const bool from_windows = first.ends_with('\r');
      return fmt::format(" (the interpreter in its #! line does not exist: {}{})", excerpt(first),
                         from_windows ? "; lines must not end with a carriage return" : "");
    }
    case ENOEXEC:
      return " (it is neither a script nor a program for this kind of machine)";
    default:
      return "";
  }
}

// The script would start, and `env` would then fail. With an option such as -S, it splits words.
bool gives_env_a_carriage_return(const std::filesystem::path& file) {
  std::array<char, 256> line{};
  std::ifstream(file).getline(line.data(), line.size());
  const std::string_view first(line.data());
  return first.starts_with("#!/usr/bin/env ") && first.ends_with('\r') &&
         first.find(" -") == std::string_view::npos;
}

// How to build a program from the file, if that is source code which cannot run as a script.
std::string build_advice(const std::filesystem::path& file) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> compilers{
      {{".go", "go build"}, {".rs", "rustc -O"}, {".c", "cc"}, {".cc", "c++"}, {".cpp", "c++"}}};
  std::string first;
  std::getline(std::ifstream(file), first);
  // A shell takes "//usr/bin/env go run" for a command, and a compiler for a comment.
  const bool is_script = first.starts_with("#!") || first.starts_with("//usr/") ||
                         first.starts_with("//bin/") || first.starts_with("///");
  const bool runs = ::access(file.c_str(), X_OK) == 0 && (is_script || !is_text(file));
  for (const auto& [extension, compiler] : compilers) {
    if (file.extension() != extension || runs || first.starts_with("#!")) continue;
    return fmt::format("Build it with `{} -o node {}`, and use --bin ./node", compiler,
                       file.string());
  }
  return {};
}

}  // namespace

std::string Program::command() const {
  std::string text = path_;
  for (const std::string& argument : arguments_) text += " " + argument;
  return text;
}

Program::Program(const std::filesystem::path& path, std::vector<std::string> arguments)
    : arguments_(std::move(arguments)) {
  if (const auto words = interpreter_command(path.string(), arguments_)) {
    path_ = words->front();
    arguments_.assign(words->begin() + 1, words->end());
    return;
  }
  std::error_code error;
  const auto canonical = std::filesystem::canonical(path, error);
  if (error) {
    const std::string advice = bin_advice(path.string(), arguments_);
    const bool has_arguments = path.string().find(' ') != std::string::npos;
    throw std::invalid_argument(fmt::format("--bin {}: {}; expected the path of a program{}",
                                            path.string(), error.message(),
                                            !advice.empty() ? ". " + advice
                                            : has_arguments ? ", and its arguments after --"
                                                            : ""));
  }
  if (!std::filesystem::is_regular_file(canonical)) {
    throw std::invalid_argument(
        fmt::format("--bin {}: not a file; expected the path of a program", path.string()));
  }
  if (const std::string advice = build_advice(path); !advice.empty()) {
    throw std::invalid_argument(
        fmt::format("--bin {}: source code; expected a program. {}", path.string(), advice));
  }
  if (::access(canonical.c_str(), X_OK) != 0) {
    const int access_error = errno;
    if (const std::string foreign = describe_foreign_program(canonical); !foreign.empty()) {
      throw std::invalid_argument(
          fmt::format("--bin {}: not executable. {}", path.string(), foreign));
    }
    throw std::invalid_argument(fmt::format("--bin {}: not executable ({}); try chmod +x",
                                            path.string(), std::strerror(access_error)));
  }
  if (gives_env_a_carriage_return(canonical)) {
    throw std::invalid_argument(fmt::format(
        "--bin {}: it has Windows line ends, so its #! line names no program; save it with LF",
        path.string()));
  }
  path_ = canonical.string();
}

Program Program::running_build(std::vector<std::string> arguments) {
  Program program;
  program.path_ = platform::running_build_path();
  program.arguments_ = std::move(arguments);
  return program;
}

bool Program::wants_folder() const {
  return std::any_of(arguments_.begin(), arguments_.end(), [](const std::string& argument) {
    return argument.find(folder_word) != std::string::npos;
  });
}

Program Program::with_folder(const std::string& folder) const {
  Program result = *this;
  for (std::string& argument : result.arguments_) {
    for (auto at = argument.find(folder_word); at != std::string::npos;
         at = argument.find(folder_word, at + folder.size())) {
      argument.replace(at, folder_word.size(), folder);
    }
  }
  return result;
}

bool start_program(const Program& program,
                   const std::function<int(std::vector<std::string>)>& execute) {
  std::vector<std::string> words{program.path()};
  words.insert(words.end(), program.arguments().begin(), program.arguments().end());
  int error = execute(words);
  const bool needs_sh = error == ENOEXEC && is_text(program.path());
  if (needs_sh) {
    words.insert(words.begin(), shell);
    error = execute(std::move(words));
  }
  if (error != 0) {
    if (const std::string foreign = describe_foreign_program(program.path()); !foreign.empty()) {
      throw std::runtime_error(fmt::format("cannot execute {}. {}", program.path(), foreign));
    }
    throw std::system_error(
        error, std::generic_category(),
        fmt::format("cannot execute {}{}", program.path(), hint(program.path(), error)));
  }
  return needs_sh;
}

std::string describe_end(int status) {
  if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    return fmt::format("was killed by signal {} ({})", signal, ::strsignal(signal));
  }
  return fmt::format("exited with status {}", WEXITSTATUS(status));
}

void allow_files_for_nodes(std::size_t count) {
  constexpr std::size_t files_of_a_node = 5;  // three pipes, a log and a virtual clock
  constexpr std::size_t other_files = 100;
  const rlim_t wanted = count * files_of_a_node + other_files;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted) return;
  limit.rlim_cur = std::min(wanted, limit.rlim_max);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

ChildProcess::ChildProcess(const Program& program, const std::string& directory) {
  is_run_by_sh_ = start_program(
      program, [&](std::vector<std::string> words) { return start(std::move(words), directory); });
}

int ChildProcess::start(std::vector<std::string> words, const std::string& directory) {
  Pipe in;
  Pipe out;
  Pipe err;
  Pipe failure;  // closes on a successful exec, carries errno otherwise
  std::vector<char*> arguments;
  for (auto& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const pid_t self = ::getpid();

  pid_ = ::fork();
  if (pid_ < 0) throw std::system_error(errno, std::generic_category(), "cannot start a node");
  if (pid_ == 0) {
    become(arguments.front(), arguments.data(), directory.c_str(), self, in.read_end(),
           out.write_end(), err.write_end(), failure.write_end());
  }
  ::setpgid(pid_, pid_);  // here too, so that kill() cannot come too early
  ::close(failure.release_write_end());
  int error = 0;
  ssize_t got = 0;
  do {
    got = ::read(failure.read_end(), &error, sizeof error);
  } while (got < 0 && errno == EINTR);
  if (got == sizeof error) {
    wait_for_end(std::exchange(pid_, -1));
    return error;
  }
  stdin_ = in.release_write_end();
  stdout_ = out.release_read_end();
  stderr_ = err.release_read_end();
  for (const int end : {stdin_, stdout_, stderr_}) {
    ::fcntl(end, F_SETFL, ::fcntl(end, F_GETFL) | O_NONBLOCK);
  }
  return 0;
}

ChildProcess::ChildProcess(ChildProcess&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)),
      is_run_by_sh_(other.is_run_by_sh_),
      stdin_(std::exchange(other.stdin_, -1)),
      stdout_(std::exchange(other.stdout_, -1)),
      stderr_(std::exchange(other.stderr_, -1)),
      status_(other.status_) {}

ChildProcess::~ChildProcess() {
  kill();
  for (const int end : {stdin_, stdout_, stderr_}) {
    if (end >= 0) ::close(end);
  }
}

int ChildProcess::release_stdin() { return std::exchange(stdin_, -1); }
int ChildProcess::release_stdout() { return std::exchange(stdout_, -1); }
int ChildProcess::release_stderr() { return std::exchange(stderr_, -1); }

bool ChildProcess::has_ended() {
  if (pid_ < 0 || status_) return true;
  int status = 0;
  if (::waitpid(pid_, &status, WNOHANG) == pid_) status_ = status;
  return status_.has_value();
}

bool ChildProcess::is_computing() const {
  constexpr int looks = 5;
  constexpr auto between = std::chrono::milliseconds(10);
  constexpr auto busy = std::chrono::milliseconds(3);
  if (pid_ < 0) return false;
  const auto before = platform::cpu_time_of(pid_);
  // On a machine with much other work a busy process may get no time at all, but asks for it.
  bool always_runnable = true;
  for (int look = 0; look < looks; ++look) {
    std::this_thread::sleep_for(between);
    always_runnable = always_runnable && platform::is_runnable(pid_);
  }
  const auto after = platform::cpu_time_of(pid_);
  return always_runnable || (before && after && *after - *before >= busy);
}

std::string ChildProcess::how_it_ended() const {
  return status_ ? describe_end(*status_) : std::string();
}

std::optional<int> ChildProcess::exit_status() const {
  if (!status_ || !WIFEXITED(*status_)) return std::nullopt;
  return WEXITSTATUS(*status_);
}

void ChildProcess::signal(int number) const noexcept {
  if (pid_ < 0) return;
  ::kill(-pid_, number);  // the group may have members left even if the child has ended
  if (!status_ && ::getpgid(pid_) != pid_) ::kill(pid_, number);
}

void ChildProcess::kill() noexcept {
  if (pid_ < 0) return;
  signal(SIGKILL);
  if (!status_) status_ = wait_for_end(pid_);
  pid_ = -1;
}

}  // namespace bruit::workbench
