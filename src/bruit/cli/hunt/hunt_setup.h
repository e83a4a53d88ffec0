// HuntSetup: the flags that say what a search tests and how. They become a SearchRequest, from
// which the search plans. Errors in the flags are CLI::ValidationError or std::invalid_argument.
#pragma once

#include <CLI/App.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/cli/flags/hunt_bounds.h"
#include "bruit/cli/flags/simulated_strategy.h"
#include "bruit/cli/hunt/ignore_flag.h"
#include "bruit/cli/output/search/hunt_report.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/findings/search_flags.h"
#include "bruit/search/hunt.h"
#include "bruit/search/jobs/program_settings.h"
#include "bruit/search/planning/search_request.h"

namespace bruit::cli {

inline constexpr std::uint64_t hunt_jobs_max = 1000;

class HuntSetup {
 public:
  // Adds the flags to `command`, which outlives the object. All other calls follow its parse.
  explicit HuntSetup(CLI::App& command);
  HuntSetup(const HuntSetup&) = delete;
  HuntSetup& operator=(const HuntSetup&) = delete;

  // Call this first. It reads the application, which is ./bruit.toml if nothing else is named.
  void read_subject();
  workbench::HuntPlan make_plan();
  // Uses virtual time if it can, and returns the obstacle if it cannot.
  std::optional<std::string> choose_time(workbench::HuntPlan& plan) const;
  // Of a program or an application.
  workbench::ProgramSettings program_settings(const workbench::HuntPlan& plan) const;
  // At most one such object may exist, because it ends all other children of this process.
  std::unique_ptr<workbench::TestJobs> make_jobs(const workbench::HuntPlan& plan,
                                                 const std::filesystem::path& folder) const;
  // Runs at most so many tests at once, unless --jobs was given.
  void limit_default_jobs(unsigned jobs);

  std::string describe_bounds(const workbench::HuntPlan& plan) const;
  // Prints what may slow the tests down, or keep them from repeating.
  void print_notes(const workbench::HuntPlan& plan,
                   const std::optional<std::string>& obstacle) const;
  // Shows its progress in a line that begins with `label`. Without one, it also prints a failure as
  // soon as it has found it.
  workbench::HuntResult search(const workbench::HuntPlan& plan, workbench::TestJobs& running,
                               std::string_view label = {});
  // Sets HuntFind::late_check, within the time that the search has left.
  void await_late_check(workbench::HuntFind& find, workbench::TestJobs& running) const;

  HuntFlagsGiven given() const;
  workbench::SearchPolicy policy() const { return {.ignored = ignored_.words}; }
  // The findings of --ignore whose identities must be learned, and then given to ignore_too().
  const std::set<std::string>& older_ignored_findings() const { return ignored_.older_findings; }
  void ignore_too(const std::set<std::string>& identities);
  bool keeps_going() const { return keep_going_; }
  const std::optional<workbench::Date>& date() const { return request_.sandbox.date; }
  workbench::SavedFinding::Subject subject() const;
  std::string subject_name() const;  // the program or the strategy
  std::vector<std::string> subject_words() const;
  std::vector<std::string> search_words() const { return search_words_of(request_); }
  std::string program_hash() const;
  workbench::SavedFinding finding_of(const workbench::HuntFind& find,
                                     const workbench::HuntPlan& plan,
                                     const workbench::HuntProgress& progress) const;

 private:
  bool hunts_strategy() const { return request_.is_of_strategy(); }
  bool has_warm_starts() const { return request_.application && !starts_cold_; }
  // Completes the request with the flags that the parser does not store in it.
  void complete_request();

  CLI::App* app_;
  CLI::Option_group* strategy_flags_ = nullptr;
  SimulatedStrategy strategy_;
  workbench::SearchRequest request_;
  std::string workload_ = "broadcast";
  std::string application_file_;
  HuntBounds bounds_;
  unsigned jobs_;
  std::optional<std::uint64_t> seed_;
  bool real_time_ = false;
  bool skip_waiting_ = false;
  bool needs_virtual_time_ = false;
  Ignored ignored_;
  bool keep_going_ = false;
  bool starts_cold_ = false;
  std::optional<std::chrono::steady_clock::time_point> deadline_;  // of the latest search
};

// The words that name what is tested, as they were typed: the flags of a strategy, or --app, or the
// server, the program and its arguments. They must come last in a command.
std::vector<std::string> words_of_subject(const CLI::App& command, const CLI::App& strategy_flags,
                                          std::span<const std::string> arguments);

}  // namespace bruit::cli
