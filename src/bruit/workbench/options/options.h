// TestOptions: all that decides what a test does, apart from the program under test.
// Names and defaults are Maelstrom's (`maelstrom test --help`), where it has them.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/workbench/options/date.h"

namespace bruit::workbench {

using core::Duration;
using core::Time;

// What clients do: workloads/ has a file for each.
enum class Workload : std::uint8_t {
  broadcast,
  echo,
  unique_ids,
  g_set,
  g_counter,
  pn_counter,
  lin_kv,
  kafka,
  txn_list_append,
  txn_rw_register,
  application  // It has no name for --workload, because TestOptions::application selects it.
};
// lin-kv gives each key to a group of two clients for each node (Maelstrom, workload/lin_kv.clj).
constexpr std::uint32_t fewest_clients_per_node(Workload workload) {
  return workload == Workload::lin_kv ? 2 : 1;
}
constexpr bool has_transactions(Workload workload) {
  return workload == Workload::txn_list_append || workload == Workload::txn_rw_register;
}
// One request reads what a client has stored. A log needs a series of polls.
constexpr bool can_read_back(Workload workload) {
  return workload != Workload::echo && workload != Workload::unique_ids &&
         workload != Workload::kafka && workload != Workload::application;
}
// After the load the network heals, nodes recover, and then each client reads once more.
constexpr bool has_final_reads(Workload workload) {
  switch (workload) {
    case Workload::broadcast:
    case Workload::g_set:
    case Workload::g_counter:
    case Workload::pn_counter:
    case Workload::kafka:
    case Workload::application:
      return true;
    case Workload::echo:
    case Workload::unique_ids:
    case Workload::lin_kv:
    case Workload::txn_list_append:
    case Workload::txn_rw_register:
      return false;
  }
  return false;
}
enum class LatencyDistribution : std::uint8_t { constant, uniform, exponential };
enum class Topology : std::uint8_t { line, grid, tree2, tree3, tree4, total };

// Who is cut off from whom while the network is partitioned. partition.h draws it.
enum class PartitionShape : std::uint8_t {
  one,              // one node against the rest
  minority_third,   // floor((n-1)/3) nodes against the rest
  majority,         // floor(n/2) nodes against the rest
  majorities_ring,  // every node sees a majority, no two (in the exact ring) the same one
};

inline constexpr std::array all_partition_shapes{
    PartitionShape::one, PartitionShape::minority_third, PartitionShape::majority,
    PartitionShape::majorities_ring};

// What --availability asks for.
struct NoAvailabilityGoal {};
struct TotalAvailability {};  // every operation must succeed
struct AvailabilityFraction {
  double at_least = 0;  // 0 to 1
};
using AvailabilityGoal = std::variant<NoAvailabilityGoal, TotalAvailability, AvailabilityFraction>;

// How a node receives. See network.h.
enum class NetworkModel : std::uint8_t {
  maelstrom,  // with the artefacts of Maelstrom's receive threads
  ideal,      // every message at its deadline
};

// How long messages take, one way.
struct LatencyModel {
  LatencyDistribution distribution = LatencyDistribution::constant;
  Duration mean{};  // up to longest_latency
  friend bool operator==(const LatencyModel&, const LatencyModel&) = default;
};
inline constexpr Duration longest_latency = std::chrono::hours(1);

inline constexpr std::uint32_t capacity_max = 100'000'000;

// What goes wrong besides Maelstrom's partitions. fault_generator.h says when and how long.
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

  bool needs_open_cluster() const {
    return churn || clock_step || clock_offset || suspend || restore || clone || revert;
  }
  friend bool operator==(const FaultOptions&, const FaultOptions&) = default;
};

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

struct TestOptions {
  Workload workload = Workload::broadcast;
  std::vector<std::string> nodes{"n1", "n2", "n3", "n4", "n5"};
  double rate = 5;                                 // operations a second, over all clients
  Duration time_limit = std::chrono::seconds(60);  // of load
  std::uint32_t concurrency = 5;  // client processes; process i talks to node i mod n
  Duration latency{};             // mean, one way, between nodes
  LatencyDistribution latency_distribution = LatencyDistribution::constant;
  Topology topology = Topology::grid;
  // Nodes stand in this many (at least 1) regions of equal size, in their order; a message between
  // two regions takes longer by region_latency.
  std::uint32_t regions = 1;
  Duration region_latency{};
  // If set, how long messages take, instead of `latency` (latency_matrix.h). Faults that change the
  // latency of all links go before it for as long as they last.
  std::shared_ptr<const LatencyMatrix> latency_matrix;
  // Simulated nodes answer `init` after U[0, start_spread), as processes do that are not equally
  // quick to start: so their timers are out of step. The load begins when all have answered.
  Duration start_spread{};
  // The same of each node, where it is known: of these nodes instead of what start_spread draws.
  std::vector<Duration> start_delays;
  bool partition = false;                         // --nemesis partition
  std::optional<PartitionShape> partition_shape;  // always this one
  bool nemesis_kill = false;                      // --nemesis kill
  bool nemesis_pause = false;                     // --nemesis pause
  Duration nemesis_interval = std::chrono::seconds(10);
  FaultOptions faults;
  // Simulated nodes keep journals, and this is how long a sync of their disks takes. Without, a
  // node that is killed forgets.
  std::optional<Duration> journal_sync;
  // If set, what it says happens instead of what `partition` and `faults` ask for.
  std::shared_ptr<const Scenario> scenario;
  // Whether the history tells of faults. Who runs millions of tests does not look.
  bool faults_in_history = true;
  // What nodes have from the last fault to the last reads.
  Duration recovery = quiet_period;
  AvailabilityGoal availability;
  // Of the workloads kafka (no more than the last two) and txn-*.
  std::uint32_t max_txn_length = 4;
  std::uint32_t max_writes_per_key = 16;
  std::uint32_t key_count = 10;
  std::string consistency_models = "strict-serializable";  // names with commas between them
  // If set, only these of the operations that the seed draws are invoked: numbers from 1,
  // ascending.
  std::vector<std::uint32_t> only_operations;
  NetworkModel network = NetworkModel::maelstrom;
  std::uint64_t seed = 0;
  // With real processes: time in which every node waits for input, and nothing else, is left out.
  bool skip_waiting = false;
  bool strict = false;  // breaches of conduct (warnings/conduct.h) make a test invalid
  // A test of programs also checks what Maelstrom's checkers ignore (judge/judge.h).
  bool complete = true;
  bool log_stderr = false;
  bool log_net_send = false;
  bool log_net_recv = false;
  // If set, the delays of a real run replace `latency` as `latency_matrix` does (latency_replay.h).
  std::shared_ptr<const LatencyReplay> latency_replay{};
  // In an open cluster: roster::Options::remove_after.
  Duration remove_after = std::chrono::hours(1);
  // The cluster is open, and the seed determines the options and the lifetimes of its members. They
  // replace `remove_after`, `journal_sync` and the retention (simulator/members/cluster_options.h).
  bool random_options = false;
  // The cluster is open, and each request of a client also writes or deletes keys on its member.
  bool keys = false;
  // Programs run in virtual time (sandbox/sandbox.h), which also allows faults of their clocks.
  bool virtual_time = false;
  // From the end of the start-up to the load, from whose beginning a scenario's times count.
  Duration warm_up{};
  // How long a client waits for a reply, if not as long as in Maelstrom.
  std::optional<Duration> request_timeout{};
  // The next five need `virtual_time`.
  bool nemesis_power_cut = false;  // --nemesis power-cut
  bool nemesis_preempt = false;    // --nemesis preempt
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
  // One successful operation is enough for Maelstrom's :stats, instead of one of each kind.
  bool allows_failures = false;
  // The kinds of warnings that make a test invalid, such as "empty-read".
  std::vector<std::string> fails_on{};
  // A test in which no operation shows a bug is at worst inconclusive (engine/judge.h).
  bool requires_proof = false;
  // If set, `serving_nodes` nodes must accept changes this long after the faults have ended
  // (engine/recovery_check.h).
  std::optional<Duration> expected_recovery{};
  std::uint32_t serving_nodes = 1;
  // In virtual time: the test is stopped if it has more events within one `event_window`.
  std::optional<std::uint64_t> event_limit{};
  // The messages per second that all links between nodes carry together, during the whole run
  // (network/shared_queue.h). It is at most `capacity_max`, and zero means no limit.
  std::uint32_t capacity = 0;
  // If set, `reading_nodes` nodes must answer a read of acknowledged data within this time at the
  // end of the test (engine/read_back.h). It needs can_read_back().
  std::optional<Duration> expected_reads{};
  std::uint32_t reading_nodes = 1;
  // In virtual time: what the wall clocks show at the start. If it is not set, they start at a
  // second of 1 January 2027 that the seed determines.
  std::optional<Date> date{};
  // If set, the nodes are its hosts, and run its commands instead of a program (application.h). It
  // needs `sockets` and Workload::application.
  std::shared_ptr<const Application> application{};

  bool may_have_journals() const { return journal_sync || random_options; }
};

std::string_view to_string(Workload workload);
std::string_view to_string(LatencyDistribution distribution);
std::string_view to_string(Topology topology);
std::string_view to_string(NetworkModel model);
// As in a history: "one", "minority-third", "majority", "majorities-ring".
std::string_view to_string(PartitionShape shape);
std::optional<Workload> parse_workload(std::string_view name);
// Their names, in the order of the enumeration.
std::vector<std::string> workload_list();
std::optional<LatencyDistribution> parse_latency_distribution(std::string_view name);
std::optional<Topology> parse_topology(std::string_view name);  // "tree" is "tree2"
std::optional<NetworkModel> parse_network_model(std::string_view name);
std::optional<PartitionShape> parse_partition_shape(std::string_view name);

// "n0" ... "n(count-1)", as `--node-count` names them.
std::vector<std::string> numbered_nodes(std::uint32_t count);

// For each node, its neighbours in the order in which Maelstrom lists them
// (maelstrom/workload/broadcast.clj).
std::vector<std::vector<std::uint32_t>> neighbours(Topology topology, std::uint32_t node_count);

}  // namespace bruit::workbench
