// Invariants: what must hold in every run, checked from what happened, by code that shares nothing
// with the strategies. Values count as present where the host shows them to clients, not where
// somebody happened to read them.
//
//   validity            what a node shows or a read lists was broadcast before
//   no loss             at the end every live node has every acknowledged value. Without journals a
//                       value dies if a node is killed while no other live node has it; with
//                       journals only if all disks that had it were wiped, too. A node may lack a
//                       value that lies in a gap which it has reported (delivery_log.h).
//   no duplication      a node shows, and a read lists, a value once
//   monotonic reads     a read lists what an earlier read of the same life of that node listed
//   convergence         at the end all live nodes have the same values; and those broadcast before
//                       the last fault ended are everywhere soon after that
//   component progress  while nodes are cut off, dead or frozen: what one node has, all soon have
//                       that it can still reach, through others if need be, in both directions
//   budget              without faults, a value is everywhere soon after its acknowledgement. In an
//                       open cluster that also holds some time after a fault (lateness.h)
//   silence             soon after the last broadcast, arrival or fault the cluster is idle, and
//                       its traffic stays within the idle rate
//   bounds              what a node keeps for others stays below its limit, and so does the number
//                       of messages between nodes in the whole run. A log stays within its
//                       retention, except while the node waits for the confirmation of its own
//                       values.
//   order               a node delivers the values of each origin in the order of publication
//   gaps                a node reports a gap only for values that the retention may have dropped
//   membership          in an open cluster, at the end every roster lists exactly the running
//                       members, no two of them have one id, and none is still leaving.
//   drain               where the capacity of the network is ample, its queue is short again soon
//                       after the last fault, and stays so (congestion.h)
//
// In an open cluster, members/member_checker.h decides about losses, duplicates, order and gaps.
// How soon is in Expectations; the times themselves are measured in any case.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/basics/node_statistics.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/simulator/invariants/congestion.h"
#include "bruit/simulator/invariants/delivery_log.h"
#include "bruit/simulator/invariants/lateness.h"
#include "bruit/simulator/invariants/members/key_checker.h"
#include "bruit/simulator/invariants/members/member_checker.h"
#include "bruit/workbench/faults/fault_state.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/trace/event_log.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench {

// Limits. Where there is none, the invariant's time is only measured.
struct Expectations {
  std::optional<Duration> convergence;
  std::optional<Duration> component_progress;
  // How long after each change of who reaches whom component progress is not asked for: nodes must
  // notice first.
  Duration failover_grace = std::chrono::seconds(1);
  std::optional<Duration> budget;
  // How long after the last broadcast, arrival or fault the cluster counts as idle. The default
  // leaves a fifth of the quiet period for the check.
  Duration silence = std::chrono::seconds(8);
  // Messages that each node of an idle cluster may send, on average, beyond `idle_rate`. With an
  // idle rate of zero it may send them only after two minutes without a new value.
  std::uint64_t check_ups = 6;
  // Of Strategy::pending(), of each node.
  std::optional<std::size_t> pending;
  // Between nodes, as sent, in the whole run.
  std::optional<std::uint64_t> messages;
  // Messages per node and second in an idle cluster. Unset means zero, but a simulation of `rounds`
  // sets it to the rate of the sweep (simulation/time_needed.h).
  std::optional<double> idle_rate{};
  // What the nodes may drop from their logs. A simulation takes it from the strategy.
  core::Retention retention{};
  // How long after the last fault messages may still wait long in the shared queue.
  std::optional<Duration> drain{};
  // Without `drain`, an ample capacity has the limit of congestion.h. A simulation sets this.
  bool has_ample_capacity = false;
  // A value that takes longer to reach every node counts for InvariantReport::late_after_last_heal.
  std::optional<Duration> late_value{};
  // How long a value may take to reach a member of a calm open cluster. If it is unset, a
  // simulation derives it from the budget, unless the network has a capacity.
  std::optional<Duration> calm_latency{};
};

struct InvariantReport {
  static constexpr std::size_t told_most = 20;
  // The longest budget of the challenges.
  static constexpr Duration backlog_age = std::chrono::seconds(2);

  std::array<std::uint64_t, invariant_count> counts{};
  std::vector<Violation> told;  // the first ones
  std::uint64_t died = 0;       // acknowledged values that died with the only node that had them
  // From the end of the last fault until the last value broadcast before was everywhere. Nothing
  // without faults, or if that never came.
  std::optional<Duration> converged_after_last_heal;
  // The same for the values that were older than `backlog_age` then: not those that were just on
  // their usual way, which may take as long as their latency budget. Nothing if there were none.
  std::optional<Duration> backlog_after_last_heal;
  // The longest that a reachable part took, or has been taking when it changed. Nothing if no node
  // was ever cut off.
  std::optional<Duration> component_progress;
  // From the last broadcast, arrival or fault to the last message between nodes, without those
  // that an idle cluster may send.
  Duration silent_after{};
  std::size_t pending_worst = 0;
  std::uint64_t gaps = 0;  // reported by all nodes together
  // From the last broadcast or fault to the last delivery or gap.
  Duration settled_after{};
  std::optional<ExceptionCounts> exceptions{};  // of an open cluster
  // These two need a network with a capacity, and count from the end of the last fault, or from the
  // start of the load. The first ends with the last long wait in the shared queue, and the second
  // with the broadcast of the last value that exceeded Expectations::late_value.
  std::optional<Duration> congested_after_last_heal{};
  std::optional<Duration> late_after_last_heal{};
  // The longest that a value took to reach a member of a calm open cluster. Nothing if none did.
  std::optional<Duration> calm_latency{};

  std::uint64_t total() const;
};

class Invariants final : public EventLog {
 public:
  // All are copied as far as needed. Component progress is looked at if `scenario` has faults and
  // it has a limit or there are up to component_nodes_max nodes, since it takes time quadratic in
  // their number at each fault.
  Invariants(const TestOptions& options, const Expectations& expectations,
             const Scenario& scenario);
  static constexpr std::size_t component_nodes_max = 2000;

  // The nodes do not tell what they show. A node then has what it acknowledged or listed to a
  // client, and in the end what its last read lists; nothing is demanded of one that no client
  // talks to. That is enough for what must hold in the end, when each is read; but not to say when
  // a node had a value, so the times are not measured. To be called before the run.
  void rely_on_clients();

  void on_sent(const Packet& packet) override;
  void on_dequeued(const Packet& packet, Time now) override;
  void on_visible(std::uint32_t node, ElementId element, Time now) override;
  void on_node_start(std::uint32_t node, bool remembers, Time now) override;
  void on_entry(std::uint32_t node, ElementId element, const core::Entry& entry, bool is_restored,
                Time now) override;
  void on_gap(std::uint32_t node, const core::Gap& gap, Time now) override;
  void on_durable(std::uint32_t node, ElementId element, Time since, Time now) override;
  void on_member(std::uint32_t node, const MemberEvent& event, Time now) override;
  void on_operation(const Op& op, Time now) override;
  void on_fault(const Fault& fault, Time now) override;
  void on_stall_over(const StallLinks& stall, Time now) override;
  void on_faults_over(Time now) override;

  // Whether there was a moment when no live node had the value, and no disk, and no strategy could
  // have helped it. In an open cluster, this and lies_in_gaps() must follow finish().
  bool has_died(ElementId element) const;

  // Whether some live nodes lack the value, and the retention excuses each of them.
  bool lies_in_gaps(ElementId element) const;
  // Whether no value would count as lost or as missing if the run ended now.
  bool has_converged() const;

  // After the run. `elements` gives values their texts.
  InvariantReport finish(const NodeStatistics& nodes, const ElementTable& elements, Time now);

 private:
  struct Element {
    bool broadcast = false;
    bool acknowledged = false;
    bool gone = false;         // at some moment neither a live node nor a disk had it
    bool lost_a_copy = false;  // to a fault that excuses the loss of the value
    Time broadcast_at{};
    Time acknowledged_at{};
    Time last_visible{};
    std::uint32_t holders = 0;  // live nodes
    // By node, whether it shows it; empty until one does. Here and not at the node, since a value
    // visits all nodes in a short time: the bits stay in the cache.
    std::vector<bool> shown_at;
    std::uint32_t disks = 0;
    std::vector<bool> on_disk_of;  // empty until it is on one
  };
  struct Node {
    bool left_out = false;
    bool live = true;  // and not left out
    std::optional<Time> last_news;
    std::vector<Time> since;   // by element; kept only if component progress is looked at
    std::vector<bool> listed;  // by a read of this life
    std::uint64_t listed_count = 0;
    // The last one of this life, if that listed all of these and nothing was wrong with it.
    ElementList last_read;
    bool wiped = false;  // in this life: nothing that it learns is written any more
    Time started_at = Time::min();  // in an open cluster: the latest start or revert
    std::vector<ElementId> accounted;  // when it last stopped: delivered, or reported in a gap
  };

  Element& at(ElementId element);
  // There is a reason to send from now on; or from then on, of what is known to come.
  void cause(Time now) {
    last_cause_ = std::max(last_cause_, now);
    idle_messages_ = 0;
  }
  bool may_send_when_idle(Time now) const;
  void check_idle_traffic(Time now);
  Time calm_since(Time now) const { return last_heal_.value_or(started_at_.value_or(now)); }
  void check_congestion(Time now);
  void check_lateness(std::uint32_t node, ElementId id, Time now);
  void violated(Invariant invariant, Time now, std::string what);
  bool continues_last_read(std::uint32_t node, const ElementList& list);
  void check_read(std::uint32_t node, const ElementList& list, Time now);
  void forget_unlisted(std::uint32_t node);
  // Whether it was not there before.
  bool take(std::uint32_t node, Element& element, Time now);
  void on_node_fault(const Fault& fault);
  void revive(std::uint32_t node);
  // If the loss `is_excused`, the node's values may disappear without a violation.
  void forget(std::uint32_t node, bool is_excused);
  void wipe(std::uint32_t node);
  void lose_accounts(std::uint32_t node);
  static bool has_died(const Element& element) { return element.gone && element.lost_a_copy; }
  // The stretch in which `faults_` was as it is ends now.
  void end_stretch(Time now);
  void check_components(Time now);
  void check_component(const std::vector<std::uint32_t>& nodes, Time now);
  void check_at_end(ElementId id, const ElementTable& elements, Time now);
  void check_times(ElementId id, const ElementTable& elements);
  void check_members(MemberChecker& members, const ElementTable& elements, Time now);
  void check_retention(const LogStatistics& log, const core::Retention& retention, Time now);
  bool may_lack(std::uint32_t node, ElementId id) const;
  bool lacks(std::uint32_t node, ElementId id) const;
  std::string missing_at(ElementId id) const;

  std::vector<std::string> names_;
  Cluster cluster_;
  Expectations expectations_;
  bool relies_on_clients_ = false;
  bool has_journals_;
  DeliveryLog deliveries_;                // of a fixed list
  std::optional<MemberChecker> members_;  // of an open cluster
  std::optional<KeyChecker> keys_;        // with LoadOptions::keys
  MemberChecker::Report of_members_;
  CongestionCheck congestion_;
  std::optional<LatenessCheck> lateness_;  // with Expectations::calm_latency
  // Random limits can make keys take any time, and values wait for them. A value then counts as
  // having arrived when the log takes it.
  bool has_slow_keys_;
  std::vector<Element> elements_;
  std::vector<Node> nodes_;
  std::uint32_t live_;
  std::optional<Time> started_at_;
  Time last_sent_{};
  Time last_broadcast_{};
  Time last_delivery_{};         // or gap
  std::uint64_t messages_ = 0;   // between nodes
  std::uint64_t idle_messages_ = 0;  // of these, since the last cause
  Time last_cause_{};            // last broadcast, arrival or end of a fault

  std::optional<FaultState> faults_;
  Time stretch_began_{};
  bool had_fault_ = false;
  std::optional<Time> last_heal_;

  std::vector<std::uint64_t> listed_in_;  // by element: the last read that listed it
  std::uint64_t reads_ = 0;
  InvariantReport report_;
};

}  // namespace bruit::workbench
