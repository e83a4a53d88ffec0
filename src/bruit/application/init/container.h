// Container: what a container would run, and the command that runs the same on this machine.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/application/init/draft.h"

namespace bruit::application {

struct Container {
  std::vector<std::string> entrypoint{};
  std::vector<std::string> command{};
  std::vector<std::string> health_check{};     // as with_shell() takes it
  std::vector<std::string> shell{"sh", "-c"};  // that of SHELL, if this machine has it
  Variables environment{};
  std::string working_directory = "/";
  // The files and directories that come from the project, by their paths in the container.
  std::map<std::string, std::filesystem::path> sources{};
  // Those that a later COPY to the same path has joined, and that `sources` no longer has.
  std::vector<std::filesystem::path> merged_sources{};
  std::vector<std::string> volumes{};  // the paths of those that the command creates for itself

  // Reads the stage `target` of a Dockerfile, or its last one. `context` is relative to
  // `project`. Throws std::invalid_argument.
  void read_dockerfile(const std::string& text, const std::filesystem::path& project,
                       const std::filesystem::path& context, const std::string& target);
  void add_source(const std::string& path, const std::filesystem::path& source);

  // As add_source(), but it hides the sources below `path`.
  void mount(const std::string& path, const std::filesystem::path& source);
  // Gives the working directory a source, once the command is known. That is the directory which
  // has the file that the command names, or else most of the copied files, or else `context`.
  void choose_local_directory(const std::filesystem::path& project,
                              const std::filesystem::path& context);
  // The copies into the working directory that local_directory() does not have in their place.
  std::vector<std::string> misplaced_copies() const;

  // Where the project has a path of the container; nothing unless a source contains it.
  std::optional<std::filesystem::path> source_of(const std::string& path) const;
  // Relative to the project.
  std::filesystem::path local_directory() const;
  // Replaces the paths in the text that lead to `sources`.
  std::string with_local_paths(std::string text) const;
  // Empty if it has neither an entry point nor a command.
  std::vector<std::string> local_words() const;
  // The shell command that runs local_words() in local_directory().
  std::string local_command() const;
};

}  // namespace bruit::application
