// The flags with which `explain` lists the events of a run, or of some nodes in an interval.
#pragma once

#include <CLI/App.hpp>
#include <optional>
#include <string>
#include <vector>

#include "bruit/report/run_record.h"
#include "bruit/report/story.h"

namespace bruit::cli {

class ListingFlags {
 public:
  // Returns the options that ask for a list. This object outlives `app`.
  std::vector<CLI::Option*> add_to(CLI::App& app);

  // One of the given flags that ask for a list; empty if there is none.
  std::string given_flag() const;
  workbench::report::Echoes echoes() const;
  // Throws CLI::ValidationError for a node that the run lacks, and for an inverted interval.
  workbench::report::Selection selection(const workbench::report::RunRecord& record) const;
  // The bounds with which to read the run again, if it is too long for `record` to have all
  // messages, and the interval may need others.
  std::optional<workbench::report::Bounds> bounds_for_interval(
      const workbench::report::RunRecord& record) const;

 private:
  std::vector<CLI::Option*> options_;
  bool lists_all_ = false;
  bool shows_echoes_ = false;
  std::vector<std::string> nodes_;
  std::optional<workbench::Duration> from_;
  std::optional<workbench::Duration> to_;
};

}  // namespace bruit::cli
