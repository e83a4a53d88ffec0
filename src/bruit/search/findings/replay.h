// Replay: whether a program that has changed still has the bug of a finding.
//
// The steps search outwards from the finding, and stop at the first violation:
//
//   1. the shrunk test, ten times if it was not repeatable
//   2. the shrunk test with other seeds, whose failures are still easy to read
//   3. the original test with other seeds, the more the rarer its failure was
//   4. the recorded search, which alone adapts to new timeouts
//
// An application must first pass without faults, unless the finding has none. For an aimed finding,
// new pilots and their crashes replace steps 2 and 3. The caller runs step 4, because several
// findings can share it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {

inline constexpr std::uint64_t usual_replay_search_tests = 50;

enum class ReplayStep : std::uint8_t { own_test, other_seeds, original, aimed, search, pilot };

struct ReplayedTests {
  struct Count {
    std::uint64_t runs = 0;
    std::uint64_t verdicts = 0;
  };
  struct Failure {
    ReplayStep step = ReplayStep::own_test;
    HuntCase test;
    TestOutcome outcome;
    std::string late_check{};  // as wait_for_check() gives it
  };

  Count own_test;
  Count other_seeds;
  Count original;  // or the aimed crashes
  Count pilots;
  std::optional<Failure> failure;
  // The outcome of a pilot of an application that fails without faults. Nothing can be told then.
  std::optional<TestOutcome> fragile;
  std::string trace;  // of the run of the finding's own test; empty if it has none
  std::optional<StoppedTest> undecided;  // the first test without a verdict that gave a reason

  SearchSummary summary;
  // These concern an application.
  bool has_passed_pilot = false;
  std::string doubt_of_check;      // that of the first test that had one (TestOutcome)
  FileHashes files;                // as its first test without faults has read them
  bool are_files_private = false;  // in its tests
};

// A test of a finding, as a replay runs it.
HuntCase as_replayed(HuntCase test, const HuntPlan& plan);

// How many seeds of the original test step 3 runs. If the rate of failure is unchanged, they all
// pass with a probability below 1 %.
std::uint32_t original_seed_count(const SavedFinding& finding);

// About how many tests steps 1 to 3 run if none fails. Pilots are not counted.
std::uint64_t replayed_test_count(const SavedFinding& finding, const HuntLimits& limits);

// Runs steps 1 to 3, or fewer tests if `trials` must stop. `plan` is that of the recorded search.
ReplayedTests replay_tests(const SavedFinding& finding, const HuntPlan& plan, Trials& trials);

// Runs only step 1, and returns the identities of the finding's failures as this release has them.
// There are none if its test no longer fails in that way.
std::set<std::string> learn_identities(const SavedFinding& finding, const HuntPlan& plan,
                                       Trials& trials);

// For steps 1 to 3 without a failure: how many tests step 4 must pass before all steps together are
// evidence that the bug is gone. It is 0 if a search of any conclusive length suffices.
std::uint64_t search_tests_needed(const SavedFinding& finding, const ReplayedTests& tests);

}  // namespace bruit::workbench
