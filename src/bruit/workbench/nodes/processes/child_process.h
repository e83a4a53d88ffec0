// ChildProcess: one node's process, its three pipes, and its end.
//
// A child never outlives the workbench: it is in a process group of its own, which kill() ends, and
// if the workbench dies first, Linux kills the child. On other systems a Guardian must do that.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::workbench {

// A program and its arguments, checked: the file exists, is regular, and may be executed.
class Program {
 public:
  // `path` relative to the current directory or absolute. Throws std::invalid_argument with a
  // message for people.
  Program(const std::filesystem::path& path, std::vector<std::string> arguments);
  // This build of bruit, even if its file has been replaced. Use the result at once.
  static Program running_build(std::vector<std::string> arguments);
  // Canonical, except that of running_build().
  const std::string& path() const { return path_; }
  const std::vector<std::string>& arguments() const { return arguments_; }
  // Whether an argument asks for a folder that belongs to the node alone, by this word.
  static constexpr std::string_view folder_word = "{node}";
  bool wants_folder() const;
  // The same program, with `folder` in place of that word.
  Program with_folder(const std::string& folder) const;
  // Both, with spaces between, for people.
  std::string command() const;

 private:
  Program() = default;

  std::string path_;
  std::vector<std::string> arguments_;
};

// Where nodes run, as Maelstrom's do, whatever TMPDIR says.
inline constexpr const char* node_directory = "/tmp";

// Calls `execute` with the program's command, and again with /bin/sh in front if the program is a
// script without a #! line. `execute` returns 0 or the error of execv(). Returns whether sh runs
// the program. Throws std::runtime_error with a message for people.
bool start_program(const Program& program,
                   const std::function<int(std::vector<std::string>)>& execute);

// The words that run a command of the user's in a shell.
inline std::vector<std::string> shell_words(const std::string& command) {
  return {"/bin/sh", "-c", command};
}

// Describes a wait status: "exited with status 3", "was killed by signal 11 (Segmentation fault)".
std::string describe_end(int status);

// Raises the limit of open files so that this process can run so many nodes. Nodes inherit it.
void allow_files_for_nodes(std::size_t count);

class ChildProcess {
 public:
  // Starts the program by default in the folder for temporary files, as Maelstrom does, with the
  // environment of this process. Throws std::runtime_error.
  explicit ChildProcess(const Program& program, const std::string& directory = node_directory);
  ChildProcess(ChildProcess&& other) noexcept;
  ChildProcess& operator=(ChildProcess&&) = delete;
  ~ChildProcess();  // kills and waits

  pid_t pid() const { return pid_; }
  // It is a script without a first line that names its interpreter. As Java does, and so Maelstrom,
  // sh runs it.
  bool is_run_by_sh() const { return is_run_by_sh_; }
  // Hand over this side's end of a pipe, non-blocking; at most once each.
  int release_stdin();
  int release_stdout();
  int release_stderr();
  // To be written to or read from, while they are not handed over.
  int standard_input() const { return stdin_; }
  int standard_output() const { return stdout_; }
  int standard_error() const { return stderr_; }

  // Whether it has ended; never blocks. Afterwards how_it_ended() is set.
  bool has_ended();
  // Whether it takes processor time, or would if there were any. Takes a twentieth of a second to
  // see. False if it cannot be told.
  bool is_computing() const;
  // "exited with status 3", "was killed by signal 11 (Segmentation fault)". Empty while it runs.
  std::string how_it_ended() const;
  // Nothing while it runs, and if a signal ended it.
  std::optional<int> exit_status() const;
  // To its process group, and to the child itself if it has left that.
  void signal(int number) const noexcept;
  // SIGKILL, then waits for the child.
  void kill() noexcept;

 private:
  // 0, or the errno of execv.
  int start(std::vector<std::string> words, const std::string& directory);

  pid_t pid_ = -1;
  bool is_run_by_sh_ = false;
  int stdin_ = -1;
  int stdout_ = -1;
  int stderr_ = -1;
  std::optional<int> status_;  // as from waitpid
};

}  // namespace bruit::workbench
