// The memory mappings of a process.
#pragma once

#include <string>
#include <vector>

#include "bruit/sandbox/linux/tracee.h"

namespace bruit::sandbox {

// One entry of /proc/PID/smaps.
struct ProcessMapping {
  Word begin = 0;
  Word end = 0;
  Word offset = 0;
  Word inode = 0;
  std::string mode{};  // "rw-p"
  std::string path{};
  bool has_own_pages = false;  // that no file has
  std::string flags{};         // " rd wr "

  bool has_flag(const std::string& flag) const { return flags.contains(" " + flag + " "); }
  bool has_file() const { return path.starts_with('/') && !path.ends_with(" (deleted)"); }
};

// Without the last two fields, this takes much less time.
enum class MappingDetails : std::uint8_t { included, omitted };
std::vector<ProcessMapping> mappings_of(const Tracee& tracee,
                                        MappingDetails details = MappingDetails::included);
// It omits the memory of devices, and what madvise() has excluded from core files.
std::vector<ProcessMapping> readable_mappings_of(const Tracee& tracee);

// A path by which the tracer can open the file of a mapping, or an empty one. Only a privileged
// tracer can open a deleted file.
std::string link_of_mapping(const Tracee& tracee, const ProcessMapping& mapping);

}  // namespace bruit::sandbox
