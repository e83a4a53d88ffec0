// ExploreLine: how far an exploration is, on a status line.
#pragma once

#include <chrono>

#include "bruit/cli/output/status_line.h"
#include "bruit/simulator/explore.h"

namespace bruit::cli {

// Of the present stage: how large the next ones are is not known before they are reached.
class ExploreLine {
 public:
  ExploreLine();
  void show(const workbench::ExploreProgress& now);

 private:
  std::chrono::steady_clock::time_point started_;
  std::chrono::steady_clock::time_point stage_began_;
  workbench::Placement placement_{};
  unsigned deviations_ = ~0U;
  StatusLine line_;
};

}  // namespace bruit::cli
