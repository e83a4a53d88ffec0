// The end of `bruit hunt`: keeps the one run that matters, and prints the result.
#pragma once

#include <cstdio>
#include <filesystem>

#include "bruit/workbench/hunt/hunt.h"

namespace bruit::cli {

struct HuntConclusion {
  const workbench::HuntResult& result;
  const workbench::HuntPlan& plan;
  const workbench::TestJobs& jobs;
  std::filesystem::path folder;  // of all its tests
  bool is_strict = false;
  bool was_interrupted = false;
  bool was_shrinking_wanted = true;

  // Whether a run in `folder` shows the result: a failure, or what made the search inconclusive.
  bool keeps_run() const;
  // Deletes the other runs, and returns the exit status.
  int print(std::FILE* out) const;
};

}  // namespace bruit::cli
