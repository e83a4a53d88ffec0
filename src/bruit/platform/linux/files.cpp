#include "bruit/platform/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>

namespace bruit::platform {
namespace {

constexpr const char* own_image = "/proc/self/exe";

bool is_own_image(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::equivalent(path, own_image, ignored);
}

}  // namespace

void set_invocation_name(const char* /*name*/) {}

std::filesystem::path executable_path() {
  constexpr std::string_view unlinked_suffix = " (deleted)";  // See proc_pid_exe(5).
  std::string path = std::filesystem::read_symlink(own_image);
  if (path.ends_with(unlinked_suffix) && !is_own_image(path)) {
    path.resize(path.size() - unlinked_suffix.size());
  }
  return path;
}

// The usual path is preferred, because it gives the child its name in `ps` and `top`.
std::filesystem::path running_build_path() {
  const std::filesystem::path path = executable_path();
  return is_own_image(path) ? path : own_image;
}

int open_unnamed_file(const std::filesystem::path& directory) {
  return ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
}

std::filesystem::path path_of_descriptor(int descriptor) {
  return "/proc/self/fd/" + std::to_string(descriptor);
}

bool sync_file_system(int descriptor) { return ::syncfs(descriptor) == 0; }

std::optional<LockHolder> lock_holder(const std::filesystem::path& file) {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0) return std::nullopt;
  std::ifstream locks("/proc/locks");
  for (std::string line; std::getline(locks, line);) {
    // "1: POSIX  ADVISORY  WRITE 1234 fe:00:5678 1073741826 1073742335"
    std::istringstream words(line);
    std::string skipped;
    LockHolder holder;
    unsigned major_number = 0;
    unsigned minor_number = 0;
    ino_t inode = 0;
    char colon = 0;
    words >> skipped >> skipped >> skipped >> skipped >> holder.pid;
    words >> std::hex >> major_number >> colon >> minor_number >> colon >> std::dec >> inode;
    const bool is_same_file = inode == status.st_ino && major_number == major(status.st_dev) &&
                              minor_number == minor(status.st_dev);
    if (!words || !is_same_file || holder.pid <= 0) continue;
    std::getline(std::ifstream("/proc/" + std::to_string(holder.pid) + "/comm"), holder.name);
    return holder;
  }
  return std::nullopt;
}

}  // namespace bruit::platform
