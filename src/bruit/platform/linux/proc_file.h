// Small files of /proc, which are read thousands of times a second.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

namespace bruit::platform {

inline std::string proc_directory(pid_t process) { return "/proc/" + std::to_string(process); }

// Returns the entries read so far if the directory disappears, as it does when its process ends.
inline std::vector<std::filesystem::path> entries_of(const std::filesystem::path& directory) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    entries.push_back(entry->path());
  }
  return entries;
}

// Up to 1 kB of it; empty if it has gone. Three system calls.
inline std::string read_proc_file(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file == -1) return {};
  std::array<char, 1024> buffer;
  const ssize_t size = ::read(file, buffer.data(), buffer.size());
  ::close(file);
  return size > 0 ? std::string(buffer.data(), static_cast<std::size_t>(size)) : std::string();
}

// Of /proc/PID/stat, "12 (name) S 7 ...", where the name may hold anything: 'R' for one that runs
// or would like to, 'S' for one that waits, 'Z' for one that has ended; '?' if it cannot be told.
inline char state_in(const std::string& stat) {
  const std::size_t name_end = stat.rfind(") ");
  return name_end == std::string::npos || name_end + 2 == stat.size() ? '?' : stat[name_end + 2];
}

// A number of /proc/PID/stat, by its place in proc(5); 0 if it is not there.
inline std::uint64_t field_of(const std::string& stat, int wanted) {
  std::size_t at = stat.rfind(')');  // its name may hold anything; what follows is the third field
  for (int field = 2; field < wanted && at != std::string::npos; ++field) {
    at = stat.find(' ', at + 1);
  }
  std::uint64_t number = 0;
  if (at != std::string::npos) {
    std::from_chars(stat.data() + at + 1, stat.data() + stat.size(), number);
  }
  return number;
}

}  // namespace bruit::platform
