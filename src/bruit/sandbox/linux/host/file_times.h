// FileTimes: the timestamps that programs see of files, in place of the kernel's real ones.
//
// A file that a program has created or changed has the times of that program's wall clock. Any
// other file shows only what is the same in every run. A file that a program has created also has
// an inode that follows from that time, because the kernel chooses another one in each run.
#pragma once

#include <sys/stat.h>

#include <chrono>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace bruit::sandbox {

// The device and the inode of a file.
using FileId = std::pair<dev_t, ino_t>;
inline FileId id_of(const struct stat& file) { return {file.st_dev, file.st_ino}; }

// A program may give a file a time that 64 bits of nanoseconds cannot hold.
struct FileTime {
  std::int64_t seconds = 0;
  std::int64_t nanoseconds = 0;

  static FileTime of(std::chrono::nanoseconds since_epoch);
  friend auto operator<=>(const FileTime&, const FileTime&) = default;
};

class FileTimes {
 public:
  using Now = std::chrono::nanoseconds;  // a reading of a program's wall clock

  // The chosen inodes lie above the real ones of most file systems, and a double holds them.
  static constexpr ino_t first_chosen_inode = ino_t{1} << 44U;

  struct Times {
    FileTime access, modification, change, birth;
  };

  // Call this before the rest. The first `boot` is the time of the files that have no other.
  void begin(Now boot);
  // Dates whatever has no times in a program's own directory, and the directory if it is empty.
  // With `has_copies`, such files were copied there, and keep their times of modification.
  void adopt(const std::string& directory, Now now, bool has_copies = false);
  // Call this for a directory that the tracer has filled. Its files may have the inodes of removed
  // ones, which depends on the machine.
  void forget_files_in(const std::string& directory);
  // Call this when a file system is unmounted, because another one may get its number.
  void forget_device(dev_t device);

  // `file` has the kernel's values.
  Times show(const struct stat& file);
  ino_t shown_inode(FileId file) const;

  bool has_changed(FileId file) const { return files_.contains(file); }
  // Whether it belongs neither to the kernel nor to a program's own directory, and no program has
  // changed it.
  bool is_untouched(FileId file) const {
    return !has_changed(file) && !kernel_devices_.contains(file.first);
  }

  void note_creation(const struct stat& file, Now now);
  // Its contents have changed, or the entries of a directory.
  void note_modification(const struct stat& file, Now now);
  // The same without a stat(). Returns false, and does nothing, if no program has changed it yet.
  bool note_modification(FileId file, Now now);
  // Only its mode, owner, attributes or names have changed, and the given times. Their nanoseconds
  // may be UTIME_NOW.
  void note_change(const struct stat& file, Now now, std::optional<FileTime> access = {},
                   std::optional<FileTime> modification = {});
  // Whether a read changes the time of access, by the rule of the mount option relatime.
  bool is_access_due(FileId file, Now now) const;
  void note_access(FileId file, Now now);
  // `copy` takes the place of `original`, and so has its times.
  void note_copy(FileId original, FileId copy);

 private:
  struct Entry {
    Times times;
    bool was_shown = false;  // since its last change
    ino_t inode = 0;         // unless it has its real one
  };

  Times times_outside(const struct stat& file) const;
  Entry& entry_of(const struct stat& file);
  ino_t choose_inode(Now now);
  static FileTime stamp(Entry& entry, Now now);

  std::optional<FileTime> boot_;
  std::set<dev_t> kernel_devices_;  // of /proc and the like
  // An entry outlives its file, which may be open without a name. A new file replaces it.
  std::map<FileId, Entry> files_;
  std::set<ino_t> chosen_inodes_;
  std::pair<Now, ino_t> last_choice_{};
};

}  // namespace bruit::sandbox
