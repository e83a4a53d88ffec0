// Container: what a container would run, and the command that runs the same on this machine.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "bruit/cli/init/draft.h"

namespace bruit::cli {

struct Container {
  std::vector<std::string> entrypoint{};
  std::vector<std::string> command{};
  Variables environment{};
  std::string working_directory = "/";
  // The files and directories that come from the project, by their paths in the container.
  std::map<std::string, std::filesystem::path> sources{};
  std::vector<std::string> volumes{};  // the paths of those that begin empty

  // Reads the stage `target` of a Dockerfile, or its last one. `context` is relative to the
  // project. Throws std::invalid_argument.
  void read_dockerfile(const std::string& text, const std::filesystem::path& context,
                       const std::string& target);
  void add_source(const std::string& path, const std::filesystem::path& source);

  // Relative to the project.
  std::filesystem::path local_directory() const;
  // Replaces the paths in the text that lead to `sources`.
  std::string with_local_paths(std::string text) const;
  // Empty if it has neither an entry point nor a command.
  std::vector<std::string> local_words() const;
  // The shell command that runs local_words() in local_directory().
  std::string local_command() const;
};

}  // namespace bruit::cli
