#include "bruit/platform/files.h"

#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <stdexcept>
#include <string>
#include <system_error>

namespace bruit::platform {
namespace {

namespace fs = std::filesystem;

fs::path& located_executable() {
  static fs::path path;
  return path;
}

// Returns an empty path if no directory of PATH has the program.
fs::path search_path(const std::string& name) {
  const char* const variable = std::getenv("PATH");
  std::istringstream directories(variable == nullptr ? "" : variable);
  for (std::string directory; std::getline(directories, directory, ':');) {
    fs::path candidate = fs::path(directory) / name;
    std::error_code ignored;
    if (fs::is_regular_file(candidate, ignored) && ::access(candidate.c_str(), X_OK) == 0) {
      return candidate;
    }
  }
  return {};
}

}  // namespace

void set_invocation_name(const char* name) {
  const std::string word = name == nullptr ? "" : name;
  std::error_code ignored;
  located_executable() =
      fs::canonical(word.contains('/') ? fs::path(word) : search_path(word), ignored);
}

fs::path executable_path() {
  if (located_executable().empty()) {
    throw std::runtime_error("cannot locate the running program; start it by its full path");
  }
  return located_executable();
}

fs::path running_build_path() { return executable_path(); }

int open_unnamed_file(const fs::path& /*directory*/) { return -1; }

fs::path path_of_descriptor(int descriptor) { return "/dev/fd/" + std::to_string(descriptor); }

bool sync_file_system(int) {
  ::sync();
  return true;
}

std::optional<LockHolder> lock_holder(const fs::path& /*file*/) { return std::nullopt; }

}  // namespace bruit::platform
