// SimulatedStrategy: nodes that are a strategy in virtual time. Its flags, and the one place where
// they become a simulation, for all commands that have such nodes.
#pragma once

#include <CLI/App.hpp>
#include <optional>

#include "bruit/core/strategy_options.h"
#include "bruit/simulator/simulation.h"
#include "bruit/terminal/flags/idle_flag.h"

namespace bruit::cli {

class SimulatedStrategy {
 public:
  // Adds --strategy with its options, --journal, --sync and --through-codec to `app`; both outlive
  // its parse.
  void add_to(CLI::App& app);

  // A test of these nodes. What was not given of the budget is that of `usual`. Says on stderr if
  // the budget cannot be kept. Throws CLI::ValidationError, which names the flag.
  workbench::SimulationOptions simulation(workbench::TestOptions test,
                                          const std::optional<core::Budget>& usual = {},
                                          OnIdleFlag on_idle = refuse_idle_flag) const;

  // For programs, which take none of these flags. Throws CLI::ValidationError if one was given.
  void expect_none() const;

 private:
  const CLI::App* app_ = nullptr;
  core::StrategyOptions strategy_;
  bool journal_ = false;
  // Guess: a cloud server's disk.
  workbench::Duration sync_ = std::chrono::milliseconds(2);
  bool through_codec_ = false;
};

}  // namespace bruit::cli
