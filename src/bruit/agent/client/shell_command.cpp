#include "bruit/agent/client/shell_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <utility>

#include "bruit/agent/client/descriptor.h"

extern "C" char**
    environ;  // NOLINT(readability-redundant-declaration): macOS has no header for it.

namespace bruit::agent {
namespace {

bool write_whole(int descriptor, std::string_view bytes) {
  return bytes.empty() ||
         std::cmp_equal(::write(descriptor, bytes.data(), bytes.size()), bytes.size());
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
  std::FILE* const stream = std::tmpfile();
  if (stream == nullptr) return Descriptor();
  Descriptor file(::dup(::fileno(stream)));
  std::fclose(stream);
  const bool is_ready =
      file && write_whole(file.get(), input) && ::lseek(file.get(), 0, SEEK_SET) == 0;
  return is_ready ? std::move(file) : Descriptor();
}

// Returns 0 or the error number.
int spawn_shell(std::string command, int input, pid_t& child) {
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  if (input != STDIN_FILENO) {
    ::posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    ::posix_spawn_file_actions_addclose(&actions, input);
  }
  // This process ignores SIGPIPE, which the command would inherit.
  sigset_t defaults;
  sigemptyset(&defaults);
  sigaddset(&defaults, SIGPIPE);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigdefault(&attributes, &defaults);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);

  std::string name = "sh";
  std::string option = "-c";
  const std::array<char*, 4> words{name.data(), option.data(), command.data(), nullptr};
  const int error = ::posix_spawn(&child, "/bin/sh", &actions, &attributes, words.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  return error;
}

}  // namespace

std::optional<std::string> run_shell_command(const std::string& command, std::string_view input) {
  const Descriptor source = open_input(input);
  if (!source) return "could not be given its input: " + last_error();
  pid_t child = 0;
  if (const int error = spawn_shell(command, source.get(), child); error != 0) {
    return "could not be started: " + std::generic_category().message(error);
  }
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return "could not be waited for: " + last_error();
  }
  if (WIFSIGNALED(status)) return fmt::format("was killed by signal {}", WTERMSIG(status));
  if (WEXITSTATUS(status) != 0) return fmt::format("exited with status {}", WEXITSTATUS(status));
  return std::nullopt;
}

}  // namespace bruit::agent
