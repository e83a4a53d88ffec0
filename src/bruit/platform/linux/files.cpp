#include "bruit/platform/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <fstream>
#include <sstream>
#include <string>

namespace bruit::platform {

void set_invocation_name(const char* /*name*/) {}

std::filesystem::path executable_path() { return std::filesystem::canonical("/proc/self/exe"); }

int open_unnamed_file(const std::filesystem::path& directory) {
  return ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0666);
}

std::filesystem::path path_of_descriptor(int descriptor) {
  return "/proc/self/fd/" + std::to_string(descriptor);
}

std::optional<LockHolder> lock_holder(const std::filesystem::path& file) {
  struct stat status {};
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
