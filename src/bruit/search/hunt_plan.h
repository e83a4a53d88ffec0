// HuntPlan: the workload, the cluster and the faults from which a search generates its tests.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/shard.h"
#include "bruit/search/hunt_case.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {

// In virtual time, one test in so many runs with real threads instead.
inline constexpr std::uint64_t real_threads_every = 25;

// A long test wants one of these node counts.
inline constexpr std::array<std::uint32_t, 3> long_test_sizes{3, 3, 5};
// A shorter phase would end before a restarted node has started.
inline constexpr Duration time_scale_min = std::chrono::milliseconds(200);

// The cluster whose failover is measured, and how long a probe waits for a success.
inline constexpr std::uint32_t probe_nodes = 3;
inline constexpr std::chrono::seconds probe_time_max(30);

// What time_scale.h has measured.
struct TimeScale {
  Duration start{};  // until the first operation succeeds
  Duration unit{};   // the longer of that and the recovery from the loss of a node
  bool follows_inconclusive_test = false;
  // The loss of a node interrupts the service of the others, or the cluster is too small to tell.
  bool has_failover = true;
  // By the size of the cluster: how many nodes accept the change of a key while there is no fault.
  std::map<std::uint32_t, std::uint32_t> serving_nodes{};
  // The nodes, of `probe_nodes`, without which the others accepted no change for `probe_time_max`.
  std::vector<std::uint32_t> indispensable_nodes{};
  bool do_all_nodes_read = false;  // every node answered its final read while there was no fault

  // Whether short tests mostly end before the cluster has recovered from a fault.
  bool is_slow() const { return unit > std::chrono::milliseconds(250); }
  // Whether some of them could end before it is ready.
  bool has_delayed_start() const { return start > std::chrono::milliseconds(20); }
  // Whether they would end before it is ready, or have done so.
  bool needs_warm_up() const {
    if (follows_inconclusive_test && has_delayed_start()) return true;
    return is_slow() && start > std::chrono::milliseconds(100);
  }
};

struct HuntPlan {
  Workload workload = Workload::broadcast;
  std::vector<FaultKind> faults;  // those that may be drawn
  std::uint32_t nodes_most = 3;   // at least 1
  std::uint64_t seed = 0;
  // If set, every test has the nodes, clients and latency of these options, and a cut is one of
  // Maelstrom's partitions. Unless the node count is fixed, some tests of a large cluster have
  // fewer nodes.
  std::optional<TestOptions> challenge{};
  bool has_fixed_node_count = false;  // every test has `nodes_most` nodes
  // Programs run in virtual time, where some tests have an outage of up to a minute.
  bool virtual_time = false;
  // Once this is known, some tests in virtual time are long ones.
  std::optional<TimeScale> time_scale{};
  std::uint32_t long_test_nodes_max = 5;
  // The nodes talk through sockets. All tests run in virtual time, and faults befall all packets of
  // a link instead of single messages.
  bool sockets = false;
  // Each test starts servers, which is too costly to run tests before the time scale is known.
  bool has_servers = false;
  // In virtual time, one test in `real_threads_every` has real threads, unless this is false.
  bool has_real_threads = true;
  bool syncs_first = true;            // as in HuntCase, for the tests in which a sync matters
  bool has_directories = false;       // a restarted node can have kept its state
  bool are_faults_requested = false;  // the user named each of `faults`
  std::optional<std::uint64_t> event_limit{};  // if the user set one, which aged pilots must keep
  // If set, only the seed, the faults and `syncs_first` of the fields above shape the tests.
  std::shared_ptr<const Application> application{};
  // A pilot has passed before this search, so one that fails is a finding.
  bool has_passed_pilot = false;
  Shard shard{};  // The shards of a search divide each round of an application among themselves.

  bool allows(FaultKind kind) const { return std::ranges::contains(faults, kind); }
  // Whether the key `faults` of the host's service, if it has one, lists the kind.
  bool allows(FaultKind kind, std::uint32_t host) const {
    if (!application) return true;
    const std::optional<std::vector<FaultKind>>& listed = application->hosts[host].faults;
    return !listed || std::ranges::contains(*listed, kind);
  }
  bool divides_rounds() const { return application && shard.count > 1; }
  // Whether a test can repeat the run of another exactly, and may differ from a challenge.
  bool can_aim() const { return virtual_time && !challenge; }
  // Whether each of its faults matters only for what the nodes keep on their disks.
  bool strikes_only_disks() const;
  // Whether the kind has no effect on a single node. A delay also affects the messages of services,
  // but a host with sockets talks to itself without one.
  bool needs_peers(FaultKind kind) const {
    return row_of(kind).needs_peers ||
           (sockets && row_of(kind).hunted.effect == MessageEffect::delayed);
  }
  // The node count of a long test that would have `wanted` nodes if it were free to choose.
  std::uint32_t long_test_nodes(std::uint32_t wanted) const {
    return has_fixed_node_count ? nodes_most : std::min(wanted, long_test_nodes_max);
  }
};

// An empty test in the plan's workload and cluster, to which a generator adds the rest.
HuntCase blank_case(const HuntPlan& plan, std::uint32_t nodes);
// The time scale of the plan, or the smallest one while it is unknown.
Duration time_unit(const HuntPlan& plan);
// The warm-up of a test that is not long. It is zero for a cluster that is ready at once.
Duration short_warm_up(const HuntPlan& plan);
// How long clients wait in a test that lasts some units. One that gives up early learns nothing of
// a late reply.
Duration client_patience(const HuntPlan& plan);

// Whether a correct cluster must recover from the faults of the test. It may stay down if a node
// has lost its state or its sense of time, or has had no power cut since an error of its disk.
bool must_recover(const HuntPlan& plan, const HuntCase& test);
// How long a check waits for a cluster whose faults have lasted for `faults_length`.
Duration recovery_wait(const HuntPlan& plan, Duration faults_length);
// Makes a complete test check that its data can be read in the end, if that can be expected.
void expect_reads(const HuntPlan& plan, HuntCase& test);

// Returns a plan that stays within a challenge such as "5c": its workload, cluster and faults. The
// name must be that of a single challenge.
HuntPlan plan_for_challenge(std::string_view name, std::uint64_t seed);

}  // namespace bruit::workbench
