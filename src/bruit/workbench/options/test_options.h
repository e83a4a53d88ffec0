// TestOptions: all that decides what a test does, apart from the program under test. It has four
// parts, and a function that needs only one of them takes that part. Names and defaults are
// Maelstrom's (`maelstrom test --help`), where it has them. A new field also belongs in
// record/option_fields.h, through which a search sends its tests.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/workbench/options/date.h"
#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

enum class FaultKind : std::uint8_t;
struct Application;
struct Scenario;
struct LatencyMatrix;
struct LatencyReplay;

// Maelstrom's fixed times.
inline constexpr Duration init_timeout = std::chrono::seconds(10);
inline constexpr Duration client_timeout = std::chrono::seconds(5);
inline constexpr Duration quiet_period = std::chrono::seconds(10);
// A limit per interval suits tests of any length, and still stops a sudden flood early.
inline constexpr Duration event_window = std::chrono::seconds(10);
// An adapter may answer `init` only once its server is ready.
inline constexpr Duration server_init_timeout = std::chrono::seconds(60);

// The nodes, and what the clients ask of them.
struct LoadOptions {
  Workload workload = Workload::broadcast;
  std::vector<std::string> nodes{"n1", "n2", "n3", "n4", "n5"};
  std::uint32_t concurrency = 5;  // client processes; process i talks to node i mod n
  double rate = 5;                // operations per second, over all clients
  // From the end of the start-up to the load, from whose beginning a scenario's times count.
  Duration warm_up{};
  Duration time_limit = std::chrono::seconds(60);
  Duration recovery = quiet_period;  // from the last fault to the final reads
  // How long a client waits for a reply, if not as long as in Maelstrom.
  std::optional<Duration> request_timeout{};
  Topology topology = Topology::grid;
  // The workloads of transactions use all three, and kafka uses the last two.
  std::uint32_t max_txn_length = 4;
  std::uint32_t max_writes_per_key = 16;
  std::uint32_t key_count = 10;
  // If it is not empty, the clients invoke only these of the operations that the seed generates.
  // The numbers count from 1, and ascend.
  std::vector<std::uint32_t> only_operations{};
  // The cluster is open, and each request of a client also writes or deletes keys on its member.
  bool keys = false;

  friend bool operator==(const LoadOptions&, const LoadOptions&) = default;
};

inline Cluster cluster_of(const LoadOptions& load) {
  return {.nodes = static_cast<std::uint32_t>(load.nodes.size()), .concurrency = load.concurrency};
}

// The value of `loss=0.05` or `stall=1s`. Most kinds have none.
using FaultValue = std::variant<std::monostate, double, Duration>;

struct FaultSetting {
  // --faults kills or pauses one node at a time, and --nemesis strikes sets of nodes as Jepsen
  // does. A test can have both. The other kinds have only their usual distribution.
  enum class Distribution : std::uint8_t { usual, jepsen, both };

  FaultValue value{};  // of the type that the kind's row has, and above zero
  Distribution distribution = Distribution::usual;

  friend bool operator==(const FaultSetting&, const FaultSetting&) = default;
};
using FaultSettings = std::map<FaultKind, FaultSetting>;

// What goes wrong. faults/fault_kinds.h selects kinds, and faults/fault_generator.h says when each
// strikes and how long it lasts.
struct FaultOptions {
  FaultSettings kinds{};                            // that are generated at random
  Duration interval = std::chrono::seconds(10);     // between two faults of a kind, on average
  std::optional<PartitionShape> partition_shape{};  // of every partition
  // If it is set, its faults replace the random ones, and its operations replace the random load.
  std::shared_ptr<const Scenario> scenario{};
  // The explorer leaves the faults out of the history, because it reads none of its millions.
  bool are_in_history = true;

  bool has(FaultKind kind) const { return kinds.contains(kind); }
  friend bool operator==(const FaultOptions&, const FaultOptions&) = default;
};

// What makes a test invalid (judge/judge.h).
struct PolicyOptions {
  AvailabilityGoal availability{};
  std::string consistency_models = "strict-serializable";  // names with commas between them
  bool strict = false;  // Protocol violations (warnings/conduct.h) make a test invalid.
  // A test of programs also checks what Maelstrom's checkers ignore.
  bool complete = true;
  // One successful operation is enough for Maelstrom's :stats, instead of one of each kind.
  bool allows_failures = false;
  // The kinds of warnings that make a test invalid, such as "empty-read".
  std::vector<std::string> fails_on{};
  // A test in which no operation shows a bug is at worst inconclusive.
  bool requires_proof = false;
  // If set, `serving_nodes` nodes must accept changes this long after the faults have ended
  // (engine/recovery_check.h).
  std::optional<Duration> expected_recovery{};
  std::uint32_t serving_nodes = 1;
  // If set, `reading_nodes` nodes must answer a read of acknowledged data within this time at the
  // end of the test (engine/read_back.h). It needs can_read_back().
  std::optional<Duration> expected_reads{};
  std::uint32_t reading_nodes = 1;

  friend bool operator==(const PolicyOptions&, const PolicyOptions&) = default;
};

// The network, the machines and the clock on which the nodes run.
struct EnvironmentOptions {
  // --- The network ---

  NetworkModel network = NetworkModel::maelstrom;
  Duration latency{};  // mean, one way, between nodes
  LatencyDistribution latency_distribution = LatencyDistribution::constant;
  // The nodes are divided, in their order, into this many regions of equal size. A message between
  // two regions takes longer by `region_latency`.
  std::uint32_t regions = 1;
  Duration region_latency{};
  // Either of these replaces `latency`, except while a fault changes the latency of all links.
  std::shared_ptr<const LatencyMatrix> latency_matrix{};
  std::shared_ptr<const LatencyReplay> latency_replay{};
  // The messages per second that all links between nodes carry together, during the whole run
  // (network/shared_queue.h). It is at most `capacity_max`, and zero means no limit.
  std::uint32_t capacity = 0;

  // --- Simulated nodes ---

  // They answer `init` after U[0, start_spread), so that their timers are out of step as those of
  // processes are. The load begins when all have answered.
  Duration start_spread{};
  // The known delays of the first nodes, which replace those of `start_spread`.
  std::vector<Duration> start_delays{};
  // If it is set, they keep journals, and a sync of their disks takes so long. Otherwise a killed
  // node loses its state.
  std::optional<Duration> journal_sync{};
  // In an open cluster: roster::Options::remove_after.
  Duration remove_after = std::chrono::hours(1);
  // The cluster is open, and the seed determines the options and the lifetimes of its members. They
  // replace `remove_after`, `journal_sync` and the retention (simulator/members/cluster_options.h).
  bool random_options = false;

  // --- Programs ---

  // In real time, the test skips the time in which every node waits only for input.
  bool skip_waiting = false;
  bool log_stderr = false;
  bool log_net_send = false;
  bool log_net_recv = false;
  // They run in virtual time (sandbox/sandbox.h). All further fields need that.
  bool virtual_time = false;
  // What the wall clocks show at the start. If it is not set, they start at a second of 1 January
  // 2027 that the seed determines.
  std::optional<Date> date{};
  // The test is stopped if it has more events within one `event_window`.
  std::optional<std::uint64_t> event_limit{};
  // The test runs twice, and its verdict is unknown if the runs differ.
  bool check_repeat = false;
  // Programs have a virtual IPv4 network instead of the real one (sandbox/virtual_network.h).
  bool sockets = false;
  // The addresses of that network, such as "10.0.0.0/24"; empty for the default.
  std::string subnet{};
  // A shell command that runs beside each node; empty if there is none. It needs `sockets`.
  std::string server{};
  // The server and its adapter use the real files, instead of private ones.
  bool server_shares_files = false;
  // The run keeps the bytes of packets, which may be secret, beside their names.
  bool keeps_payloads = false;
  // If set, the nodes are its hosts, and run its commands instead of a program (application.h). It
  // needs `sockets` and Workload::application.
  std::shared_ptr<const Application> application{};

  bool may_have_journals() const { return journal_sync || random_options; }
  friend bool operator==(const EnvironmentOptions&, const EnvironmentOptions&) = default;
};

struct TestOptions {
  std::uint64_t seed = 0;  // of the load, the faults and the latencies
  LoadOptions load{};
  FaultOptions faults{};
  PolicyOptions policy{};
  EnvironmentOptions environment{};
};

}  // namespace bruit::workbench
