// WarmStarts: the file in which the tests of a search store their started programs, and the rule
// that no failure depends on it.
//
// A stored process has the environment in its memory. The file has no name, so only this user can
// open it, through /proc, and it ends with this process however that ends.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "bruit/platform/descriptor.h"
#include "bruit/workbench/hunt/test_jobs.h"

namespace bruit::workbench {

class WarmStarts {
 public:
  WarmStarts() = default;
  // There are none if `folder` cannot have the file.
  explicit WarmStarts(const std::filesystem::path& folder);

  // As the tests can open it; empty if there are no warm starts.
  std::string path() const;
  // Whether the test must run again without warm starts, because no such run has failed in this
  // way.
  bool needs_cold_run(const TestOutcome& outcome) const;
  // Call this for each outcome of a test without warm starts.
  void note_cold_run(const TestOutcome& outcome);
  // Returns the outcome that counts. If the runs disagree, there are no further warm starts.
  TestOutcome settle(const TestOutcome& warm, TestOutcome cold);

 private:
  platform::Descriptor file_;
  bool is_trusted_ = true;
  std::set<std::set<std::string>> cold_failures_;  // as TestOutcome::mistakes
};

}  // namespace bruit::workbench
