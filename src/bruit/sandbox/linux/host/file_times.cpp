#include "bruit/sandbox/linux/host/file_times.h"

#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

namespace bruit::sandbox {
namespace {

// Their files are dated by their first use.
std::set<dev_t> devices_of_kernel_files() {
  constexpr std::array<std::string_view, 6> types{" - proc ",    " - sysfs ",   " - cgroup ",
                                                  " - cgroup2 ", " - debugfs ", " - tracefs "};
  std::set<dev_t> devices;
  std::ifstream mounts("/proc/self/mountinfo");
  for (std::string line; std::getline(mounts, line);) {
    const auto is_of_line = [&](std::string_view type) { return line.contains(type); };
    if (std::ranges::none_of(types, is_of_line)) continue;
    std::string id;
    unsigned high = 0;
    unsigned low = 0;
    char colon = 0;
    std::istringstream(line) >> id >> id >> high >> colon >> low;
    devices.insert(makedev(high, low));
  }
  return devices;
}

}  // namespace

FileTime FileTime::of(std::chrono::nanoseconds since_epoch) {
  const auto whole = std::chrono::floor<std::chrono::seconds>(since_epoch);
  return {whole.count(), (since_epoch - whole).count()};
}

void FileTimes::begin(Now boot) {
  if (boot_) return;
  boot_ = FileTime::of(boot);
  kernel_devices_ = devices_of_kernel_files();
}

// A directory that was wiped may have the inode of any file that it had.
void FileTimes::adopt(const std::string& directory, Now now, bool has_copies) {
  namespace fs = std::filesystem;
  const auto date = [&](const fs::path& path, bool is_new) {
    struct stat file{};
    if (::lstat(path.c_str(), &file) != 0) return;
    if (!is_new && files_.contains(id_of(file))) return;
    note_creation(file, now);
    if (has_copies && (S_ISREG(file.st_mode) || S_ISLNK(file.st_mode))) {
      files_[id_of(file)].times.modification = {file.st_mtim.tv_sec, file.st_mtim.tv_nsec};
    }
  };
  std::error_code error;
  fs::recursive_directory_iterator entry(directory, fs::directory_options::skip_permission_denied,
                                         error);
  date(directory, entry == fs::recursive_directory_iterator());
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    date(entry->path(), false);
  }
}

void FileTimes::forget_files_in(const std::string& directory) {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    struct stat file{};
    if (::lstat(entry.path().c_str(), &file) == 0) files_.erase(id_of(file));
  }
}

void FileTimes::forget_device(dev_t device) {
  files_.erase(files_.lower_bound({device, 0}), files_.lower_bound({device + 1, 0}));
}

// A regular file keeps its time of modification, even if that is in the future. Caches such as
// Python's compare it with the one that they have recorded, and would otherwise be rewritten in
// every run. The real time of a directory changes whenever any program creates a file in it.
FileTimes::Times FileTimes::times_outside(const struct stat& file) const {
  const FileTime boot = boot_.value_or(FileTime());
  const bool is_stored = (S_ISREG(file.st_mode) || S_ISLNK(file.st_mode)) && file.st_nlink > 0 &&
                         !kernel_devices_.contains(file.st_dev);
  const FileTime modified = is_stored ? FileTime{file.st_mtim.tv_sec, file.st_mtim.tv_nsec} : boot;
  const FileTime past = std::min(modified, boot);
  return {.access = past, .modification = modified, .change = past, .birth = past};
}

FileTimes::Entry& FileTimes::entry_of(const struct stat& file) {
  return files_.try_emplace(id_of(file), Entry{times_outside(file)}).first->second;
}

FileTimes::Times FileTimes::show(const struct stat& file) {
  const auto found = files_.find(id_of(file));
  if (found == files_.end()) return times_outside(file);
  found->second.was_shown = true;
  return found->second.times;
}

// Computing takes no time, so a program can read the times of a file and change it in the same
// instant. As since Linux 6.13, the file then gets a later time, or a cache would miss the change.
// The step is visible in a double, and smaller than the cost of reading the clock.
FileTime FileTimes::stamp(Entry& entry, Now now) {
  constexpr Now step(250);
  constexpr Now lead_max = std::chrono::milliseconds(1);  // A larger one is a jump of the clock.
  FileTime& change = entry.times.change;
  const bool is_ahead = FileTime::of(now) <= change && change < FileTime::of(now + lead_max);
  if (is_ahead) now = std::chrono::seconds(change.seconds) + Now(change.nanoseconds);
  if (std::exchange(entry.was_shown, false) && is_ahead) now += step;
  return change = FileTime::of(now);
}

ino_t FileTimes::shown_inode(FileId file) const {
  const auto found = files_.find(file);
  return found != files_.end() && found->second.inode != 0 ? found->second.inode : file.second;
}

// It depends on no other host, unless two choose the same number.
ino_t FileTimes::choose_inode(Now now) {
  constexpr std::uint64_t scatter = 0x9e37'79b9'7f4a'7c15;  // 2^64 divided by the golden ratio
  ino_t inode =
      now == last_choice_.first
          ? last_choice_.second
          : first_chosen_inode + (static_cast<std::uint64_t>(now.count()) * scatter >> 20U);
  while (!chosen_inodes_.insert(inode).second) ++inode;
  last_choice_ = {now, inode};
  return inode;
}

void FileTimes::note_creation(const struct stat& file, Now now) {
  const FileTime time = FileTime::of(now);
  files_[id_of(file)] = {.times = {time, time, time, time}, .inode = choose_inode(now)};
}

void FileTimes::note_modification(const struct stat& file, Now now) {
  Entry& entry = entry_of(file);
  entry.times.modification = stamp(entry, now);
}

bool FileTimes::note_modification(FileId file, Now now) {
  const auto found = files_.find(file);
  if (found != files_.end()) found->second.times.modification = stamp(found->second, now);
  return found != files_.end();
}

void FileTimes::note_change(const struct stat& file, Now now, std::optional<FileTime> access,
                            std::optional<FileTime> modification) {
  Entry& entry = entry_of(file);
  const FileTime time = stamp(entry, now);
  const auto set = [&](FileTime& field, const std::optional<FileTime>& given) {
    if (given) field = given->nanoseconds == UTIME_NOW ? time : *given;
  };
  set(entry.times.access, access);
  set(entry.times.modification, modification);
}

bool FileTimes::is_access_due(FileId file, Now now) const {
  const auto found = files_.find(file);
  if (found == files_.end()) return false;
  const Times& times = found->second.times;
  return times.access <= std::max(times.modification, times.change) ||
         times.access <= FileTime::of(now - std::chrono::hours(24));
}

void FileTimes::note_access(FileId file, Now now) {
  const auto found = files_.find(file);
  if (found != files_.end()) found->second.times.access = FileTime::of(now);
}

void FileTimes::note_copy(FileId original, FileId copy) {
  const auto found = files_.find(original);
  if (found != files_.end()) files_[copy] = found->second;
}

}  // namespace bruit::sandbox
