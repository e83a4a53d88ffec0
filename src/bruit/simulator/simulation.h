// Simulation: one seed in virtual time, from its options to its figures.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/checkers/validity.h"
#include "bruit/core/strategy_options.h"
#include "bruit/simulator/in_process_host.h"
#include "bruit/simulator/invariants/invariants.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/record/verdict.h"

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
// The same nodes in `engine`, whose final reads then wait for what `invariants` still miss.
std::unique_ptr<SimulatedHost> make_watched_host(const SimulationOptions& options, Engine& engine,
                                                 Invariants& invariants);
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
  // The findings of engine/judge.h, under the policy of the test and the two excuses that a
  // simulation adds to it. They omit the invariants.
  Verdict verdict;
  // That of `verdict`. With SimulationOptions::only_invariants it is never valid.
  Validity validity = Validity::unknown;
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

// The warning that a violation of the same kind refers to, as under --strict. Returns null for a
// finding of any other sort.
const Verdict::Finding* warning_behind(const Verdict::Finding& finding, const Verdict& verdict);

// The first thing that went wrong in a run that did not pass, or why it says nothing, for people.
std::string describe_failure(const SimulationResult& result);

// Runs one test in virtual time. A function of its arguments: equal ones give equal results.
// `log`, which may be null, sees all events.
SimulationResult simulate(const SimulationOptions& options, EventLog* log = nullptr);

}  // namespace bruit::workbench
