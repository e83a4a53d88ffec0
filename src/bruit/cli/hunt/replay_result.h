// ReplayResult: what `bruit replay` has learnt of one finding, in words, as JSON and for JUnit.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "bruit/cli/hunt/finding_layout.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/output/junit.h"
#include "bruit/search/findings/replay.h"

namespace bruit::cli {

struct ReplayResult {
  struct Failure {
    workbench::ReplayedTests::Failure found;
    KeptRun kept;
    std::string course{};  // as describe_course() gives it
    std::string doubt{};   // why it may not be the fault of the program
  };
  // A test without a verdict.
  struct Undecided {
    std::string why;
    std::string command;  // that runs it again
  };
  // Step 4.
  struct Search {
    std::uint64_t tests = 0;           // that it was given
    bool needs_several_kinds = false;  // It is conclusive only if it has tried each named kind.
    workbench::SearchSummary summary{};
    std::string doubt{};  // why it is inconclusive
    // The check is blind, or the tests share files. More tests cannot remove that doubt.
    bool has_flawed_tests = false;
    std::string command{};  // that repeats it, and shrinks its failure
    std::optional<Undecided> first_undecided{};
  };

  std::string file;
  workbench::SavedFinding finding;
  std::string program{};        // the hash of the one that was tested
  bool has_other_date = false;  // --date has replaced the date in `finding`.
  bool has_images = false;
  workbench::ReplayedTests tests{};
  std::optional<Search> search{};  // nothing after a failure or an interrupt
  std::uint64_t interrupted_search_runs = 0;
  std::optional<Failure> failure{};
  std::string fragile{};  // how an application fails without faults, if it does
  std::optional<Undecided> first_undecided{};  // of steps 1 to 3
  double seconds = 0;

  // One of exit_codes.h.
  int status() const;
  // Whole lines, of which the first has the result. `is_alone`: no other finding is replayed, so
  // there is room for the messages of a failure.
  std::string text(bool is_alone) const;
  // The same for a terminal, if there is a failure. `start` precedes the headline.
  FindingLayout layout(const std::string& start, bool is_alone) const;
  boost::json::object json() const;
  JunitCase junit_case() const;
};

}  // namespace bruit::cli
