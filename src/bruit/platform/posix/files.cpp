#include "bruit/platform/files.h"

#include <unistd.h>

#include <cstdlib>
#include <stdexcept>
#include <string>
#include <system_error>

#include "bruit/platform/search_path.h"

namespace bruit::platform {
namespace {

namespace fs = std::filesystem;

fs::path& located_executable() {
  static fs::path path;
  return path;
}

}  // namespace

void set_invocation_name(const char* name) {
  const std::string word = name == nullptr ? "" : name;
  std::error_code ignored;
  located_executable() =
      fs::canonical(word.contains('/') ? fs::path(word) : find_on_path(word).value_or(""), ignored);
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
