// Private files: a host's own throw-away view of the machine's files (sandbox.h). The host may
// write anywhere in it, the faults of its disk reach all of it, and no real file changes.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "bruit/sandbox/image.h"

namespace bruit::sandbox {

// A directory that begins empty, whatever the machine has at its path.
struct Volume {
  std::string path;  // canonical; it need not exist
  // The real directory that several hosts see there, and that no disk covers. If this is empty, the
  // volume is a part of the host's private files.
  std::string source{};
};

// The first two have canonical paths of existing directories.
struct PrivateFiles {
  std::string project;
  std::vector<std::string> shared{};  // The host sees the real ones, which its disk does not cover.
  std::vector<Volume> volumes{};      // None lies in another.
  std::optional<Image> image{};       // Its mounts repeat the volumes, and replace `shared`.
};

// Returns why hosts cannot have private files here, or nothing. Takes some milliseconds.
std::optional<std::string> private_files_obstacle(const PrivateFiles& files);

// The changes are kept in memory. Sandbox::run() throws TooManyChanges beyond this limit.
inline constexpr std::uint64_t private_bytes_max = std::uint64_t{1} << 30U;
class TooManyChanges : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// A regular file that a host has created, changed or removed in its view, or a removed directory.
struct WrittenFile {
  // "./notes.db" in the project, "$HOME/.history" in the home directory, and otherwise absolute.
  // The disk uses these names too (virtual_disk.h).
  std::string name;
  std::string source;  // the path at which the caller can read it
  std::uint64_t size = 0;
  bool is_cache = false;
  // Neither the machine nor the image has anything at its path, or has it under another name.
  bool is_new = true;
};

// One host has used a path that another has written, and private files have kept them apart.
struct UnsharedFile {
  std::string path;  // absolute
  std::uint32_t writer = 0;
  std::uint32_t reader = 0;
};

}  // namespace bruit::sandbox
