// FindingReplay: runs the steps of findings/replay.h for one file.
#pragma once

#include <CLI/App.hpp>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "bruit/cli/hunt/hunt_folder.h"
#include "bruit/cli/hunt/hunt_setup.h"
#include "bruit/cli/hunt/replay_result.h"
#include "bruit/cli/inspect/inspect_flags.h"

namespace bruit::cli {

// What the command line of `bruit replay` adds to a finding.
struct ReplayOptions {
  workbench::SavedFinding::Subject subject = workbench::SavedFinding::Subject::program;
  std::vector<std::string> subject_words;  // as words_of_subject() gives them
  std::uint64_t search_tests = workbench::usual_replay_search_tests;
  std::optional<unsigned> jobs;
  std::optional<workbench::Date> date;  // replaces that of the finding
  std::filesystem::path store;
  bool starts_cold = false;
  bool keeps_payloads = false;
  std::vector<std::string> ignored{};  // in addition to what the finding's search has ignored
};

class FindingReplay {
 public:
  // Reads and checks the file, and runs nothing. Throws std::invalid_argument or a CLI::Error.
  // `options` outlives the object. `learned` has what learn_identities() returns for the file.
  FindingReplay(const std::string& file, const ReplayOptions& options,
                std::set<std::string> learned = {});

  void print_notes() const { setup_.print_notes(plan_, obstacle_); }
  // Steps 1 to 3. The progress line begins with `label`.
  void run_tests(const std::string& label);
  // Step 4, whose outcome also holds for `others`. They have the same search.
  void run_search(std::span<FindingReplay* const> others);

  // Runs only the finding's own test, and keeps no file. See workbench::learn_identities().
  std::set<std::string> learn_identities();

  // Stops the finding's own test for the user, and returns the exit status.
  int inspect(const InspectRequest& request) const;

  bool has_same_search(const FindingReplay& other) const;
  const ReplayResult& result() const { return result_; }

 private:
  void check_subject() const;
  void replace_date(workbench::Date date);
  void parse_search();
  void adopt_hosts();
  // The flags of the recorded search, and those of this replay.
  std::vector<std::string> search_words() const;
  ReplayResult::Failure keep(workbench::ReplayedTests::Failure found,
                             const workbench::SavedFinding& finding,
                             const workbench::TestJobs& jobs, HuntFolder& folder) const;
  void search();

  const ReplayOptions& options_;
  ReplayResult result_;
  CLI::App hunt_flags_;
  HuntSetup setup_{hunt_flags_};
  workbench::HuntPlan plan_;
  std::optional<std::string> obstacle_;  // to virtual time
};

// The identities of findings that earlier releases have written. Throws CLI::ValidationError if one
// of them no longer fails.
std::set<std::string> learn_identities_to_ignore(const std::set<std::string>& files,
                                                 const ReplayOptions& options);

}  // namespace bruit::cli
