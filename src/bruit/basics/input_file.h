// Files that flags and arguments name to be read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace bruit::workbench {

// The largest file of one kind that is read. docs/workbench/faults.md lists these limits.
struct InputLimit {
  std::string_view kind;
  std::size_t mebibytes = 0;
};
inline constexpr InputLimit schedule_limit{.kind = "a schedule", .mebibytes = 64};
inline constexpr InputLimit application_limit{.kind = "an application", .mebibytes = 1};
inline constexpr InputLimit finding_limit{.kind = "a finding", .mebibytes = 64};
inline constexpr InputLimit hunt_part_limit{.kind = "a part of a search", .mebibytes = 128};
inline constexpr InputLimit latency_matrix_limit{.kind = "a latency matrix", .mebibytes = 32};
inline constexpr InputLimit latency_replay_limit{.kind = "a list of delays", .mebibytes = 64};
inline constexpr InputLimit node_list_limit{.kind = "a node list", .mebibytes = 16};
inline constexpr InputLimit sweep_part_limit{.kind = "a sweep part", .mebibytes = 512};

// Returns the contents of the file `path`, or of stdin for "-". Throws std::invalid_argument, which
// names the file, if it cannot be read or exceeds `limit`.
std::string read_text(const std::string& path, const InputLimit& limit);

}  // namespace bruit::workbench
