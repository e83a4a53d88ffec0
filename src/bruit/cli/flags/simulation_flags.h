// The flags that describe one simulation: challenge, strategy, load, network, faults, expectations.
// Shared by the subcommands that run simulations.
#pragma once

#include <CLI/App.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "bruit/cli/flags/fault_flags.h"
#include "bruit/cli/flags/simulated_strategy.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/simulator/simulation.h"
#include "bruit/simulator/simulation_batch.h"

namespace bruit::cli {

class SimulationFlags {
 public:
  // Adds the flags to `app`; both outlive its parse.
  explicit SimulationFlags(CLI::App& app);
  SimulationFlags(const SimulationFlags&) = delete;
  SimulationFlags& operator=(const SimulationFlags&) = delete;

  // Also adds --random-options and --keys.
  void add_random_options(CLI::App& app);

  // What was parsed. Throws CLI::ValidationError, which names the flag. Calls `on_idle` for each
  // flag that makes no difference. Without --seed one is drawn.
  workbench::SimulationOptions options(OnIdleFlag on_idle = note_or_refuse_idle_flag) const;

  const std::string& challenge() const { return challenge_; }  // empty if none was given
  const std::optional<std::uint64_t>& seed() const { return test_.seed(); }

 private:
  const CLI::App& app_;
  std::string challenge_;
  bool random_options_ = false;
  bool keys_ = false;
  SimulatedStrategy strategy_;
  TestFlags test_;
  FaultFlags faults_;
};

// What --seeds takes: "0..99", or "7" for one. Throws CLI::ValidationError.
workbench::SeedRange parse_seeds(const std::string& text);

}  // namespace bruit::cli
