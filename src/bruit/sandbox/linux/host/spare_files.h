// SpareFiles: the directory that an earlier test has unpacked from the same archive. Moving one of
// its files costs a fifth of writing that file and deleting the old one.
#pragma once

#include <cstdio>
#include <filesystem>
#include <string>

#include "bruit/sandbox/linux/host/file_times.h"
#include "bruit/sandbox/linux/path_lookups.h"
#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {

class SpareFiles {
 public:
  // Takes the spare directory of the archive, if it has one. `directory` is the new one.
  SpareFiles(std::string archive, std::string directory)
      : archive_(std::move(archive)), directory_(std::move(directory)) {
    if (::rename((archive_ + spare_files_suffix).c_str(), taken_.c_str()) != 0) return;
    spare_ = open_without_links(AT_FDCWD, taken_.c_str());
    unpacked_ = modification_of(status_at(stamp_of(taken_)));
    ::unlink(stamp_of(taken_).c_str());
  }
  // Deletes the rest, and notes that `directory` is as the archive has it until now.
  ~SpareFiles() {
    std::error_code ignored;
    std::filesystem::remove_all(taken_, ignored);
    ::close(::creat(stamp_of(directory_).c_str(), S_IRUSR | S_IWUSR));
  }

  // Moves the regular file at this relative path to the new directory, unless it has changed since
  // it was unpacked with this size and time of modification. No program can set the time of change.
  // A link in the old directory may lead to the user's files.
  bool take(const std::string& path, off_t size, FileTime modified) const {
    const Descriptor old = open_without_links(spare_.get(), path.c_str());
    struct stat file{};
    return ::fstat(old.get(), &file) == 0 && S_ISREG(file.st_mode) && file.st_size == size &&
           modification_of(file) == modified &&
           FileTime{file.st_ctim.tv_sec, file.st_ctim.tv_nsec} < unpacked_ &&
           ::renameat(spare_.get(), path.c_str(), AT_FDCWD, (directory_ + "/" + path).c_str()) == 0;
  }

 private:
  // Its time of modification is when the directory was unpacked.
  std::string stamp_of(const std::string& directory) const {
    return archive_ + "." + std::to_string(status_at(directory).st_ino);
  }

  std::string archive_;
  std::string directory_;
  std::string taken_ = directory_ + spare_files_suffix;
  Descriptor spare_;
  FileTime unpacked_{};
};

}  // namespace bruit::sandbox
