// The flags of what goes wrong in a simulation, beyond `--nemesis partition`, and of what must hold
// all the same.
#pragma once

#include <CLI/App.hpp>
#include <string>
#include <vector>

#include "bruit/simulator/invariants/invariants.h"
#include "bruit/simulator/simulation.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::cli {

// What every simulation can be asked for: --expect-convergence to --expect-pending. Both arguments
// outlive the parse.
void add_expectations_to(CLI::App& app, workbench::Expectations& expectations);

void add_remove_after_to(CLI::App& app, workbench::Duration& remove_after);
// Throws CLI::ValidationError if the nodes cannot form an open cluster.
void check_open_cluster(const workbench::SimulationOptions& options);

// Gives a test of programs its schedule, with the checks of --schedule, because a user may have
// edited the finding that it comes from. Throws CLI::ValidationError.
void apply_schedule_of_search(const std::string& text, workbench::TestOptions& options);

class FaultFlags {
 public:
  // Adds the flags to `app`, which outlives this object, as this object does `app`'s parse.
  void add_to(CLI::App& app);
  // Only those that make sense for programs too.
  void add_network_to(CLI::App& app);
  // Adds no flag, so apply_to() selects only the faults of `app`'s --nemesis.
  void use_nemesis_of(const CLI::App& app) { app_ = &app; }

  // Programs have clocks that can be changed only in virtual time, and no such disks. Strategies
  // have disks with --journal.
  enum class Nodes : std::uint8_t { programs, strategies };

  // Puts what was given into `options`, which is otherwise complete. Reads the files of --schedule
  // and --latency-matrix. Throws CLI::ValidationError, which names the flag, also if such nodes do
  // not have what this flag or --nemesis shall break; what is wrong with a file is told with its
  // line.
  void apply_to(workbench::TestOptions& options, Nodes nodes) const;

  const workbench::Expectations& expectations() const { return expectations_; }

  // The value of --schedule; empty if it was not given.
  const std::string& schedule_file() const { return schedule_; }

 private:
  void read_latency_matrix(workbench::TestOptions& options) const;
  void read_latency_replay(workbench::TestOptions& options) const;
  void read_schedule(workbench::TestOptions& options) const;

  const CLI::App* app_ = nullptr;
  std::vector<std::string> faults_;
  std::string schedule_;
  std::uint32_t capacity_ = 0;
  std::uint32_t regions_ = 1;
  double region_latency_ms_ = 0;
  std::string latency_matrix_;
  std::string latency_replay_;
  workbench::Duration start_spread_{};
  workbench::Duration remove_after_ = workbench::EnvironmentOptions().remove_after;
  workbench::Expectations expectations_;
};

}  // namespace bruit::cli
