// The end of `bruit hunt`: keeps the one run that matters, and prints the result.
#pragma once

#include <cstdio>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "bruit/cli/output/search/hunt_report.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/hunt.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {

struct HuntConclusion {
  const workbench::HuntResult& result;
  const workbench::HuntPlan& plan;
  const workbench::TestJobs& jobs;
  std::filesystem::path folder;  // of all its tests
  HuntFlagsGiven given{};
  const workbench::SavedFinding* finding = nullptr;  // set if the result has a find
  std::vector<std::string> subject{};                // as for keep_finding()

  // Whether `folder` has what shows the result: a failure, a test without a verdict, or else the
  // baseline run of an application.
  bool keeps_run() const;
  // Whole lines on what the tests have reported, and without a finding on what they have tried.
  std::string summary(const terminal::Screen& screen = {}) const;
  // Deletes the other runs, and returns the exit status. `other_findings` is called after that, and
  // returns whole lines.
  int print(std::FILE* out, const std::function<std::string()>& other_findings) const;
};

}  // namespace bruit::cli
