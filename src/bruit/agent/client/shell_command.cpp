#include "bruit/agent/client/shell_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <utility>

#include "bruit/agent/client/system_calls.h"

namespace bruit::agent {
namespace {

// Of a shell, by POSIX.
constexpr int status_not_executable = 126;
constexpr int status_not_found = 127;

Descriptor open_temporary_file() {
  std::FILE* const stream = std::tmpfile();
  if (stream == nullptr) return open_memory_file();
  Descriptor file(::dup(::fileno(stream)));
  std::fclose(stream);
  return file;
}

// Returns a descriptor from which `input` can be read: a pipe if it fits, else a temporary file.
Descriptor open_input(std::string_view input) {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return Descriptor();
  Descriptor reader(ends[0]);
  const Descriptor writer(ends[1]);
  if (::fcntl(writer.get(), F_SETFL, O_NONBLOCK) == 0 && write_whole(writer.get(), input)) {
    return reader;
  }
  Descriptor file = open_temporary_file();
  const bool is_ready =
      file.is_open() && write_whole(file.get(), input) && ::lseek(file.get(), 0, SEEK_SET) == 0;
  return is_ready ? std::move(file) : Descriptor();
}

// Runs in the child. The subscriber has one thread, so every call is safe after fork.
[[noreturn]] void become_shell(const std::string& command, int input, const LockedFile* lock,
                               pid_t subscriber) {
  if (lock != nullptr) lock->lock_as_command();
  std::signal(SIGPIPE, SIG_DFL);  // The subscriber ignores it.
  // If the subscriber has died already, its successor may have passed the lock.
  if (::getppid() == subscriber && ::dup2(input, STDIN_FILENO) >= 0 && ::close(input) == 0) {
    ::execl("/bin/sh", "sh", "-c", command.c_str(), static_cast<char*>(nullptr));
  }
  ::_exit(status_not_found);
}

}  // namespace

std::optional<CommandFailure> run_shell_command(const std::string& command, std::string_view input,
                                                const LockedFile* lock) {
  const Descriptor source = open_input(input);
  if (!source.is_open()) return CommandFailure{"could not be given its input: " + last_error()};
  const pid_t subscriber = ::getpid();
  const pid_t child = ::fork();
  if (child < 0) return CommandFailure{"could not be started: " + last_error()};
  if (child == 0) become_shell(command, source.get(), lock, subscriber);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return CommandFailure{"could not be waited for: " + last_error()};
  }
  if (WIFSIGNALED(status))
    return CommandFailure{fmt::format("was killed by signal {}", WTERMSIG(status)), true};
  const int code = WEXITSTATUS(status);
  if (code == 0) return std::nullopt;
  return CommandFailure{fmt::format("exited with status {}", code),
                        code != status_not_executable && code != status_not_found};
}

}  // namespace bruit::agent
