// SpareFiles: the directory that an earlier test has unpacked from the same archive. Moving one of
// its files is cheaper than writing that file and deleting the old one.
#pragma once

#include <sys/stat.h>

#include <string>

#include "bruit/sandbox/linux/host/file_times.h"
#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {

class SpareFiles {
 public:
  // Takes the spare directory of the archive, if it has one. `directory` is the new one.
  SpareFiles(std::string archive, std::string directory);
  // Deletes the rest, and notes that `directory` is as the archive has it until now.
  ~SpareFiles();
  SpareFiles(const SpareFiles&) = delete;
  SpareFiles& operator=(const SpareFiles&) = delete;

  // Moves the regular file at this relative path to the new directory, unless it has changed since
  // it was unpacked with this size and time of modification.
  bool take(const std::string& path, off_t size, FileTime modified) const;

 private:
  // Its time of modification is when the directory was unpacked.
  std::string stamp_of(const std::string& directory) const;

  std::string archive_;
  std::string directory_;
  std::string taken_;
  Descriptor spare_;
  FileTime unpacked_{};
};

}  // namespace bruit::sandbox
