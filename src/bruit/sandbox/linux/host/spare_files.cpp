#include "bruit/sandbox/linux/host/spare_files.h"

#include <cstdio>
#include <filesystem>
#include <utility>

#include "bruit/sandbox/linux/path_lookups.h"
#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {

SpareFiles::SpareFiles(std::string archive, std::string directory)
    : archive_(std::move(archive)),
      directory_(std::move(directory)),
      taken_(directory_ + spare_files_suffix) {
  if (::rename((archive_ + spare_files_suffix).c_str(), taken_.c_str()) != 0) return;
  spare_ = open_without_links(AT_FDCWD, taken_.c_str());
  unpacked_ = modification_of(status_at(stamp_of(taken_)));
  ::unlink(stamp_of(taken_).c_str());
}

SpareFiles::~SpareFiles() {
  std::error_code ignored;
  std::filesystem::remove_all(taken_, ignored);
  const Descriptor stamp(::open(stamp_of(directory_).c_str(),
                                O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
}

std::string SpareFiles::stamp_of(const std::string& directory) const {
  return archive_ + "." + std::to_string(status_at(directory).st_ino);
}

// No program can set the time of change. A link in the old directory may lead to the user's files.
bool SpareFiles::take(const std::string& path, off_t size, FileTime modified) const {
  const Descriptor old = open_without_links(spare_.get(), path.c_str());
  struct stat file{};
  return ::fstat(old.get(), &file) == 0 && S_ISREG(file.st_mode) && file.st_size == size &&
         modification_of(file) == modified &&
         FileTime{file.st_ctim.tv_sec, file.st_ctim.tv_nsec} < unpacked_ &&
         ::renameat(spare_.get(), path.c_str(), AT_FDCWD, (directory_ + "/" + path).c_str()) == 0;
}

}  // namespace bruit::sandbox
