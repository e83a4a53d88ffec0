// Coverage: what the tests of a search have tried. "Nothing found" is a claim about that, so a
// search that has tried too little is inconclusive.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "bruit/search/hunt.h"

namespace bruit::workbench {

// Such a kind counts only in a test in which it met a message. The other kinds strike nodes, and a
// disk fault counts only if it met a file.
bool acts_on_messages(FaultKind kind);

class SearchCoverage {
 public:
  // Counts a test of the search, here and in `progress`.
  void add(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress);

  // A sentence with a remedy for each thing that too few tests with a verdict have tried.
  std::vector<std::string> gaps(const HuntPlan& plan, const HuntProgress& progress) const;

 private:
  void add_faults(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress);
  void add_fault_gaps(const HuntPlan& plan, const HuntProgress& progress,
                      std::vector<std::string>& gaps) const;
  std::string describe_gap(FaultKind kind, const HuntPlan& plan,
                           const HuntProgress& progress) const;

  // These count only tests with a verdict.
  std::uint64_t verdicts_ = 0;
  std::uint64_t with_any_fault_ = 0;  // effective or not
  std::array<std::uint64_t, fault_kind_count> with_fault_{};

  bool had_links_ = false;     // a test had several nodes
  bool used_links_ = false;    // a node sent something to another in a test with faults
  std::string unshared_file_;  // why the first test in which a host has missed one was ended
};

}  // namespace bruit::workbench
