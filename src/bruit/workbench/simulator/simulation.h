// Simulation: one seed in virtual time, from its options to its figures.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/core/strategy_options.h"
#include "bruit/workbench/simulator/invariants/invariants.h"
#include "bruit/workbench/check/validity.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/simulator/in_process_host.h"
#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

struct SimulationOptions;
// Makes the nodes of a run, which both arguments outlive. Called from several threads at once.
using HostFactory = std::function<std::unique_ptr<SimulatedHost>(const SimulationOptions& options,
                                                                 HostContext& context)>;

struct SimulationOptions {
  TestOptions test;  // test.seed is the seed of the run
  core::StrategyOptions strategy;
  Expectations expectations{};
  StrategyFactory factory = core::make_strategy;  // called from several threads at once
  // For who runs millions: nothing but the invariants, the messages and the trace hash. Maelstrom's
  // verdict is unknown then, what only it needs is zero, and how much nodes keep for others is
  // measured only if there is a limit for it.
  bool only_invariants = false;
  // What the nodes are. Without it strategies as objects, which is fastest by far.
  HostFactory host{};
  // False if `host` runs other programs than `strategy`.
  bool runs_strategy = true;

  // Whether the nodes are `rounds`, whose sweep sends when idle and may converge late.
  bool has_sweep() const { return runs_strategy && strategy.kind == core::StrategyKind::rounds; }
};

// The nodes that the options ask for.
std::unique_ptr<SimulatedHost> make_host(const SimulationOptions& options, HostContext& context);
// Nodes as they are shipped: `strategy` and `factory` in our own program, with its lines and codec.
std::unique_ptr<SimulatedHost> host_shipped_nodes(const SimulationOptions& options,
                                                  HostContext& context);

// The fractions at which a simulation reports latencies.
inline constexpr std::array<double, 4> simulation_points = {0.5, 0.95, 0.99, 1};
// What columns and rows call them.
inline constexpr std::array<std::string_view, 4> simulation_point_names = {"median", "p95", "p99",
                                                                           "max"};
// As quantile.h has them.
using SimulationQuantiles = std::array<Duration, simulation_points.size()>;

enum class SimulationOutcome : std::uint8_t {
  passed,      // valid by Maelstrom's checkers, and no invariant was broken
  failed,      // invalid, or an invariant was broken
  unknown,     // it says nothing: too little was added or read, or all that was asked were down
  ended_early  // could not be run to its end
};
// "passed", "failed", "unknown", "ended early"
std::string_view to_string(SimulationOutcome outcome);

struct SimulationResult {
  std::uint64_t seed = 0;
  // Maelstrom's verdict, but for values that died, for operations of which none succeeded as the
  // test itself had killed or frozen whoever was asked, or had spoilt its disk, or by chance, and
  // for logs and transactions of which none came after another: they are no fault, and say nothing.
  Validity validity = Validity::unknown;
  // The same of what was answered alone, whether or not every kind of operation ever succeeded.
  Validity validity_of_answers = Validity::unknown;
  // With TestOptions::strict: a node broke a rule (warnings/conduct.h), and so the run is invalid.
  bool has_breach = false;
  std::uint64_t operations = 0;
  std::uint64_t broadcasts = 0;
  std::size_t lost = 0;  // values, by the set-full checker; without those that died or lie in gaps
  NetStats net;
  // Maelstrom's: sampled by reads, whole milliseconds. Nothing if no value became stable.
  std::optional<SimulationQuantiles> stable;
  // True: acknowledged -> visible on the last node. Nothing if no value got everywhere.
  std::optional<SimulationQuantiles> propagation;
  InvariantReport invariants;
  core::Counters counters;  // of all nodes
  std::uint64_t trace_hash = 0;
  std::optional<EarlyEnd> early_end;  // the run is a failure of the workbench or of the options
  std::string why;                    // of a verdict that is not valid: the first reason, in words
  // How much longer than the recovery the final reads waited for `rounds` to converge.
  Duration recovery_extension{};

  SimulationOutcome outcome() const {
    if (early_end) return SimulationOutcome::ended_early;
    if (validity == Validity::invalid || invariants.total() > 0) return SimulationOutcome::failed;
    return validity == Validity::valid ? SimulationOutcome::passed : SimulationOutcome::unknown;
  }
  bool passed() const { return outcome() == SimulationOutcome::passed; }
};

// The first thing that went wrong in a run that did not pass, or why it says nothing, for people.
std::string describe_failure(const SimulationResult& result);

// Runs one test in virtual time. A function of its arguments: equal ones give equal results.
// `log`, which may be null, sees all events.
SimulationResult simulate(const SimulationOptions& options, EventLog* log = nullptr);

}  // namespace bruit::workbench
