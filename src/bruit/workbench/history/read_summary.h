// ReadSummary: facts about a history file that the history in memory does not keep.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace bruit::workbench {

struct ReadSummary {
  // A client that is named by a keyword or a string gets a number, counted from this one.
  static constexpr std::int64_t first_named_process = 1'000'000'000;

  std::uint64_t entries = 0;                 // of clients and of the nemesis
  bool has_times = false;                    // at least one entry has :time
  std::vector<std::string> named_processes;  // in the order of their numbers
  // Successful operations of the nemesis, by :f. No checker reads them.
  std::map<std::string, std::uint64_t> nemesis_successes;
};

}  // namespace bruit::workbench
