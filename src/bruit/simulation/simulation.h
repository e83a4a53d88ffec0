// Simulation: whole tests of a program of yours, in virtual time: load, faults and checks, for one
// seed or thousands of them.
//
//     const Simulation counter{.program = application<Counter>(),
//                              .workload = Workload::g_counter,
//                              .nodes = 3,
//                              .latency = 20ms,
//                              .partitions = true,
//                              .faults = {.loss = 0.05, .kill = true}};
//
//     const Runs runs = counter.run(Seeds{0, 999});  // on all cores
//     EXPECT_TRUE(runs.passed()) << runs;            // which seeds failed, and why
//
// A seed that fails is made small with shrink(), and record() leaves a report page of it and says
// what happened. hunt() looks for a small test that fails, and explore() searches small clusters
// exhaustively.
//
// Load, faults and checkers are those of `bruit test` and `bruit sim`;
// docs/workbench/cpp/testing-nodes.md shows all of it on an example. What a test does by hand is in
// cluster.h.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/maelstrom/node_process.h"
#include "bruit/workbench/options/options.h"

namespace bruit::simulation {

using core::Duration;
using workbench::AvailabilityFraction;
using workbench::AvailabilityGoal;
using workbench::LatencyDistribution;
using workbench::NetworkModel;
using workbench::TotalAvailability;
using workbench::Workload;

// What goes wrong besides Maelstrom's partitions. docs/workbench/faults.md says when and how long.
struct FaultOptions {
  bool one_way = false;       // some links lose everything in one direction
  double loss = 0;            // probability for each message between nodes
  double duplication = 0;     // the same
  bool reorder = false;       // some messages are overtaken
  bool latency_jump = false;  // latency rises tenfold and falls again
  bool pause = false;         // nodes freeze for a while
  bool kill = false;          // nodes lose their state and begin anew
  bool drift = false;         // clocks run at different rates
  bool disk = false;          // disks of journals are full or slow for a while
  // Noise, as on a machine that does other things too.
  bool jitter = false;       // messages take up to 2 ms longer
  bool slow_host = false;    // messages take 2 to 5 ms longer
  bool start_noise = false;  // in the first two seconds a few take much longer
  Duration stall{};          // once, nothing arrives anywhere for this long
  Duration stall_node{};     // once, a node freezes for this long
  bool churn = false;        // members join, leave, are removed and change their addresses
  bool slow_link = false;    // the links of a node carry few bytes per second
  // These need an open cluster too.
  bool clock_step = false;    // wall clocks jump forwards or backwards
  bool suspend = false;       // machines stand still, and lose their connections
  bool restore = false;       // members restart from an earlier copy of their disk
  bool clone = false;         // a copy of a member's disk runs on another node
  bool revert = false;        // processes and their disks return to an earlier state
  bool clock_offset = false;  // wall clocks differ from the start

  // Further kinds, by the names that --faults has for them. At present that is only "congestion":
  // for a while, all links between nodes share a low capacity. Another name is an error.
  std::vector<std::string> more{};

  friend bool operator==(const FaultOptions&, const FaultOptions&) = default;
};

// What must hold besides what the workload's checker demands. Of the workloads broadcast and g-set
// these are always checked: what is read was written before, is listed once and never vanishes
// again, and in the end every node has the same values, all acknowledged ones among them.
struct Expectations {
  // With nothing new to tell, the last message between nodes comes within this.
  std::optional<Duration> silence;
  // Most messages between nodes in a whole run.
  std::optional<std::uint64_t> messages;
};

// From the first to the last, which is included.
struct Seeds {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

// What came of one seed.
struct RunResult {
  std::uint64_t seed = 0;
  bool passed = false;
  // It had too little in it to tell: then it has neither passed nor failed.
  bool undecided = false;
  std::string what;  // why it has not passed, for people
  std::uint64_t operations = 0;
  std::uint64_t messages = 0;    // between nodes, and between nodes and services
  std::uint64_t trace_hash = 0;  // equal runs have equal ones
};
std::ostream& operator<<(std::ostream& out, const RunResult& run);

struct Runs {
  std::uint64_t count = 0;
  std::uint64_t undecided = 0;
  std::vector<RunResult> failed;  // in the order of their seeds

  // None failed, and one at least could tell.
  bool passed() const { return failed.empty() && undecided < count; }
};
// How many failed, and the first ones with their reasons.
std::ostream& operator<<(std::ostream& out, const Runs& runs);

// What a run left on disk.
struct Recorded {
  std::filesystem::path folder;  // of the run: history, results, trace, report
  std::filesystem::path report;  // report.html, to be opened in a browser
  // What went wrong. Of the workload broadcast also which messages did it, as `bruit explain`.
  std::string explanation;
};

// What the explorer may do to a run (docs/internals/explorer.md).
struct Deviations {
  unsigned most = 1;  // in one run
  bool loss = true;
  bool duplication = true;
  bool hold = true;
  bool cut = true;
  bool kill = true;   // and back within 10 s, with what it has stored
  bool death = true;  // and back after 200 s
  bool freeze = true;
};

// What hunt() tries: small tests of at most Simulation::nodes nodes, with faults that have broken
// nodes before (docs/workbench/hunt.md).
struct Hunt {
  std::uint64_t runs_most = 1000;  // until one fails; making it small takes some hundred more
  std::uint64_t seed = 0;          // another one, other tests
  bool faults = true;
  bool kill = false;  // also nodes that die, and are back with what they have stored
};

struct SmallCase;
struct Explored;

struct Simulation {
  maelstrom::Application program;  // runs in several threads at once
  Workload workload = Workload::broadcast;
  std::uint32_t nodes = 5;    // n0, n1, ...
  std::uint32_t clients = 0;  // 0: one for each node, two of lin_kv. i talks to node i mod `nodes`
  double rate = 10;           // operations a second, of all clients together
  Duration time_limit = std::chrono::seconds(20);  // of the load
  Duration latency{};                              // mean, one way, between nodes
  LatencyDistribution latency_distribution = LatencyDistribution::constant;
  NetworkModel network = NetworkModel::maelstrom;

  // Faults come and go as long as there is load, and all are over ten seconds before the last
  // reads.
  bool partitions = false;
  // Any number of nodes at once, as --nemesis kill,pause. Those of `faults` come one at a time.
  bool kills = false;
  bool pauses = false;
  FaultOptions faults{};
  Duration fault_interval = std::chrono::seconds(10);  // between faults of a kind, on average
  // If set, exactly this happens instead, and if it lists operations there is no random load:
  // "0s kill n1", a line each (docs/workbench/faults.md).
  std::string schedule{};
  // Of the operations that the seed draws only these, if there are any, counted from 1. Ascending.
  std::vector<std::uint32_t> only_operations{};
  std::uint32_t keys = 10;  // at a time; of kafka and transactions

  Expectations expect{};
  bool strict = false;              // what `bruit test` only warns of fails a run
  AvailabilityGoal availability{};  // how many operations must succeed
  std::string consistency_models = "strict-serializable";  // of transactions
  maelstrom::NodeOptions node{};                           // seed and log are set here
  // As --fail-on, --allow-failures and --require-proof of `bruit test` (docs/workbench/results.md).
  // hunt() chooses them for each of its tests, and sets them in the SmallCase that it returns.
  std::vector<std::string> fails_on{};  // kinds of warnings that fail a run, such as "duplicate"
  bool allows_failures = false;         // one successful operation is enough
  bool requires_proof = false;          // a run that only lacks evidence is undecided

  // All of these throw std::invalid_argument if the options make no sense, with a message for
  // people. A run is a function of the options and its seed.

  RunResult run(std::uint64_t seed) const;
  // Every seed, on `jobs` threads; 0: one for each core.
  Runs run(Seeds seeds, unsigned jobs = 0) const;

  // The smallest run that fails as this seed does: fewer faults, operations, nodes, seconds.
  // Nothing if it does not fail. Takes up to some thousand runs.
  std::optional<SmallCase> shrink(std::uint64_t seed) const;

  // The smallest test that could be found to break the program, of any workload. Load, latencies
  // and faults are the hunt's. A function of the simulation and of `hunt`. If none fails, the usual
  // test without faults must pass too: who never answers has not passed. So it is with explore().
  Explored hunt(const Hunt& hunt = {}) const;

  // Runs the seed and writes all about it below `store`, as `bruit test` does. Throws
  // std::exception if that cannot be written.
  Recorded record(std::uint64_t seed, const std::filesystem::path& store = "store") const;

  // Every run of a small cluster (2 to 10 nodes) with up to so many deviations from the one without
  // faults, until one fails or, if it is not 0, `runs_most` are done. One deviation takes a
  // thousand runs or so, and each further one a thousand times as many. The load is what
  // `schedule` lists (operations only, of one client for each node), or else one to three values.
  // Faults are the explorer's. Only for Workload::broadcast, and with a constant latency above
  // zero.
  Explored explore(const Deviations& deviations = {}, std::uint64_t runs_most = 0,
                   unsigned jobs = 0) const;
};

// A run that fails, as small as could be found.
struct SmallCase {
  Simulation simulation;  // with the schedule; simulation.run(seed) fails again
  std::uint64_t seed = 0;
  std::string what;                // that goes wrong
  std::vector<std::string> story;  // of the explorer: what is done to the run, a sentence each

  const std::string& schedule() const { return simulation.schedule; }
};
// Its schedule, below comments with the rest: so what is printed is a `schedule` again.
std::ostream& operator<<(std::ostream& out, const SmallCase& found);

struct Explored {
  std::uint64_t runs = 0;
  std::optional<SmallCase> smallest;  // that fails
  bool stopped_at_limit = false;      // explore() left runs out, since `runs_most` were done

  bool passed() const { return !smallest; }
};
std::ostream& operator<<(std::ostream& out, const Explored& explored);

}  // namespace bruit::simulation
