// Private files: a host's own throw-away view of the machine's files (sandbox.h). The host may
// write anywhere in it, the faults of its disk reach all of it, and no real file changes.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace bruit::platform {

// Both have canonical paths of existing directories.
struct PrivateFiles {
  std::string project;
  std::vector<std::string> shared{};  // The host sees the real ones, which its disk does not cover.
};

// Returns why hosts cannot have private files here, or nothing. Takes some milliseconds.
std::optional<std::string> private_files_obstacle(const PrivateFiles& files);

// The changes are kept in memory. Sandbox::run() throws TooManyChanges beyond this limit.
inline constexpr std::uint64_t private_bytes_max = std::uint64_t{1} << 30U;
class TooManyChanges : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// A regular file that a host has created or changed in its view.
struct WrittenFile {
  // "./notes.db" in the project, "$HOME/.history" in the home directory, and otherwise absolute.
  // The disk uses these names too (virtual_disk.h).
  std::string name;
  std::string source;  // the path at which the caller can read it
  std::uint64_t size = 0;
  bool is_cache = false;
};

// One host has used a path that another has written, and private files have kept them apart.
struct UnsharedFile {
  std::string path;  // absolute
  std::uint32_t writer = 0;
  std::uint32_t reader = 0;
};

}  // namespace bruit::platform
