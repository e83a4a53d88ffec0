// RunSettings: how a stored run of bruit or Maelstrom was checked, as its directory records it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "bruit/basics/workload.h"
#include "bruit/checkers/history/edn.h"

namespace bruit::workbench {

// A member is empty if the run does not record it.
struct RunSettings {
  std::optional<Workload> workload{};
  std::optional<std::string> models{};         // the value of --consistency-models
  std::optional<std::string> availability{};   // the value of --availability
  std::optional<std::int64_t> total_amount{};  // of a bank
  // jepsen.log has the command line, so a flag that is absent had its default value.
  bool has_command_line = false;
  // The run is one of Maelstrom or bruit, and not of another Jepsen test.
  bool is_of_maelstrom = false;
};

// Returns results.edn of the run, or nil if there is none. Throws HistoryError if the file is
// unreadable, too large or not EDN.
Edn read_stored_results(const std::filesystem::path& directory);

// Whether results.edn ends with :valid? false. The rest of it need not be EDN.
bool stored_results_end_invalid(const std::filesystem::path& directory);

// Takes the settings from `results`, from the command line and the test map in jepsen.log, and from
// the path store/<workload>/<time>, in this order of preference. Throws HistoryError if the log is
// unreadable.
RunSettings read_run_settings(const std::filesystem::path& directory, const Edn& results);

// Returns the history in the directory: history.edn, history.json, history.jsonl or history.txt,
// each possibly with the suffix .gz.
std::optional<std::filesystem::path> find_history(const std::filesystem::path& directory);

}  // namespace bruit::workbench
