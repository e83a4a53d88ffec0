// Scenario: what is done to a cluster and when, as data. Faults, and optionally every client
// operation.
//
// Whatever decides on faults (Maelstrom's nemesis, the generators of fault_generator.h, a file, the
// shrinker) makes one of these, and one piece of code carries it out (nemesis.h). So every run can
// be written down, replayed, and made smaller.
//
// Times count from the beginning of the load. Nodes are positions in LoadOptions::nodes.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <variant>
#include <vector>

#include "bruit/basics/disk_state.h"
#include "bruit/basics/program_fault.h"
#include "bruit/workbench/faults/invocation.h"
#include "bruit/workbench/faults/partition.h"
#include "bruit/workbench/network/links.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// A kind of fault, as flags and schedules name it. Each has a row in fault_kinds.cpp. A search
// draws its kinds in this order, so a new one goes last.
enum class FaultKind : std::uint8_t {
  loss,
  duplicate,
  hold,
  partition,
  pause,
  kill,
  slow_host,
  reorder,
  clock_offset,
  drift,
  clock_step,
  power_cut,
  preempt,
  torn_write,
  lost_name,
  disk_full,
  disk_error,
  disk_slow,
  stop,
  late,
  fragment,
  race,
  idle,
  refuse,
  quiet_power_cut,
  one_way,
  latency_jump,
  disk,
  churn,
  slow_link,
  congestion,
  suspend,
  restore,
  clone,
  revert,
  jitter,
  start_noise,
  stall,
  stall_node,
  death,
  join,
  leave,
  remove,
  move,
  wipe,
  snapshot,
  load,
  sync,
  between,
  burst,
  new_address
};
inline constexpr std::size_t fault_kind_count = static_cast<std::size_t>(FaultKind::new_address) + 1;

// Nodes drop messages by a grudge, until the partition is healed or replaced.
struct StartPartition {
  PartitionShape shape{};
  Grudge grudge;
  friend bool operator==(const StartPartition&, const StartPartition&) = default;
};
struct StopPartition {
  friend bool operator==(const StopPartition&, const StopPartition&) = default;
};
// Links lose all messages, besides what a partition cuts off, until they are mended.
struct CutLinks {
  Links links;
  friend bool operator==(const CutLinks&, const CutLinks&) = default;
};
struct MendLinks {
  Links links;
  friend bool operator==(const MendLinks&, const MendLinks&) = default;
};
// Messages sent from now on take this long. Without links: on all, and what was said of single
// links is over.
struct SetLatency {
  std::optional<Links> links;
  LatencyModel model;
  friend bool operator==(const SetLatency&, const SetLatency&) = default;
};
// Each message between nodes that is sent from now on is lost, or arrives twice, with this
// probability.
struct SetLoss {
  double probability = 0;
  friend bool operator==(const SetLoss&, const SetLoss&) = default;
};
struct SetDuplication {
  double probability = 0;
  friend bool operator==(const SetDuplication&, const SetDuplication&) = default;
};
// From now on all links between nodes together carry this many messages per second, which is at
// most `capacity_max`. Zero restores EnvironmentOptions::capacity.
struct SetCapacity {
  std::uint32_t messages_per_second = 0;
  friend bool operator==(const SetCapacity&, const SetCapacity&) = default;
};
// The node loses its state but for its journal, if it has one, and what arrives is lost.
struct Kill {
  static constexpr std::uint32_t all = std::numeric_limits<std::uint32_t>::max();
  std::uint32_t node = 0;
  // So many entries that its journal was writing, the first ones, are on the disk all the same.
  std::uint32_t unsynced_kept = 0;
  // A program also loses its unsynced writes, and its connections end without a packet.
  bool cuts_power = false;
  PowerLoss loss{};  // plain unless it cuts the power
  // A program first gets SIGTERM and `stop_grace_period` to end by itself. A
  // Restart within that time takes effect when it has ended. This excludes `cuts_power`.
  bool is_stop = false;
  // If set, the program runs on until it is about to make this one of its next calls that change a
  // file, counted from 1. The crash comes at the node's next Restart at the latest.
  std::uint32_t before_change = 0;
  // These two need an application, and exclude all the other fields but `node`. Until the service
  // listens on its ports again, they accept each connection and close it at once.
  bool is_behind_proxy = false;
  bool moves = false;  // The host gets another address, and its names follow.
  friend bool operator==(const Kill&, const Kill&) = default;
};
// It begins anew, in another incarnation, with its journal or with nothing. Nothing happens if it
// lives.
struct Restart {
  std::uint32_t node = 0;
  friend bool operator==(const Restart&, const Restart&) = default;
};
// The node is frozen: its timers and what arrives wait.
struct Pause {
  std::uint32_t node = 0;
  friend bool operator==(const Pause&, const Pause&) = default;
};
// It handles its backlog at once. Nothing happens if it is neither paused nor suspended.
struct Resume {
  std::uint32_t node = 0;
  friend bool operator==(const Resume&, const Resume&) = default;
};
// From now on the node's clock runs fast by this many millionths; negative: slow.
struct SetClockRate {
  static constexpr std::int64_t most_parts_per_million = 500'000;
  std::uint32_t node = 0;
  std::int64_t parts_per_million = 0;
  friend bool operator==(const SetClockRate&, const SetClockRate&) = default;
};

// The disk of its program or its journal, if it has one, is as `state` says from now on.
struct SetDisk {
  std::uint32_t node = 0;
  DiskState state;
  friend bool operator==(const SetDisk&, const SetDisk&) = default;
};
// The node's journal is deleted. If it lives it refuses clients from then on, until it restarts.
struct WipeDisk {
  std::uint32_t node = 0;
  friend bool operator==(const WipeDisk&, const WipeDisk&) = default;
};

// The next five faults change the membership. A scenario that has one runs an open cluster, in
// which each node is a machine that hosts one member at a time (simulator/members/member_host.h).

// A new member with an empty disk starts on a node that was killed or has left. On a node that is
// still leaving it starts afterwards. Nothing happens on any other node.
struct Join {
  std::uint32_t node = 0;
  friend bool operator==(const Join&, const Join&) = default;
};
// The member refuses values, hands its log over and stops. Nothing happens if it is dead or paused.
struct Leave {
  std::uint32_t node = 0;
  friend bool operator==(const Leave&, const Leave&) = default;
};
// The member has finished leaving, and its disk is discarded. The run reports this; no scenario
// contains it.
struct Left {
  std::uint32_t node = 0;
  friend bool operator==(const Left&, const Left&) = default;
};
// An operator removes the latest member of `removed` from the roster of `node`. Nothing happens if
// `node` is dead or paused.
struct RemoveMember {
  std::uint32_t node = 0;
  std::uint32_t removed = 0;
  friend bool operator==(const RemoveMember&, const RemoveMember&) = default;
};
// The node gets a new address, and its connections break.
struct MoveNode {
  std::uint32_t node = 0;
  friend bool operator==(const MoveNode&, const MoveNode&) = default;
};

// The next six faults befall the machine of a member, and need an open cluster too.

// The wall clock jumps. It dates what the journal stores, and gives a new member its rank. Programs
// in virtual time have this fault too, and for them a step at time 0 is in force from their start.
struct StepClock {
  static constexpr Duration step_max = std::chrono::hours(24 * 365 * 60);
  std::uint32_t node = 0;
  Duration by{};  // backwards if negative
  friend bool operator==(const StepClock&, const StepClock&) = default;
};
// The machine stands still until Resume, while its clock advances. Its connections break, and what
// arrives is lost. Nothing happens if it is dead or paused.
struct Suspend {
  std::uint32_t node = 0;
  friend bool operator==(const Suspend&, const Suspend&) = default;
};
// Saves the node's process and disk for the next two faults, until another member takes the node.
// Nothing happens if the node is dead, paused or leaving, or if its disk is wiped.
struct TakeSnapshot {
  std::uint32_t node = 0;
  friend bool operator==(const TakeSnapshot&, const TakeSnapshot&) = default;
};
// The node restarts from the disk of its snapshot. Nothing happens without a snapshot.
struct RestoreBackup {
  std::uint32_t node = 0;
  friend bool operator==(const RestoreBackup&, const RestoreBackup&) = default;
};
// The process and the disk continue from the snapshot, without a restart. Nothing happens without a
// snapshot, or if the node is dead or paused.
struct RevertMemory {
  std::uint32_t node = 0;
  friend bool operator==(const RevertMemory&, const RevertMemory&) = default;
};
// The node loses its member and its disk, and starts from a copy of the disk of `original`. Nothing
// happens if that disk was wiped or discarded.
struct CloneDisk {
  std::uint32_t node = 0;
  std::uint32_t original = 0;  // another node
  friend bool operator==(const CloneDisk&, const CloneDisk&) = default;
};

// It arrives now, or when it would have, whichever is later. One that is not yet sent is held no
// longer.
struct ReleaseMessage {
  NthMessage message;
  friend bool operator==(const ReleaseMessage&, const ReleaseMessage&) = default;
};

using Fault = std::variant<StartPartition, StopPartition, CutLinks, MendLinks, SetLatency, SetLoss,
                           SetDuplication, SetReordering, Kill, Restart, Pause, Resume,
                           SetClockRate, SetDisk, WipeDisk, StallLinks, LoseMessage, DoubleMessage,
                           HoldMessage, ReleaseMessage, Join, Leave, Left, RemoveMember, MoveNode,
                           SetLinkRate, StepClock, Suspend, TakeSnapshot, RestoreBackup,
                           RevertMemory, CloneDisk, SetPreemption, SyncDisks, SetCapacity,
                           StrikeSegment, FragmentSegments, RepeatLoad, OverlapRequests, RunLoad, HideOutage,
                           RefuseRequests>;

// When `setup` passes depends on the faults that strike it. So a fault before the load of an
// application has the time `setup_origin` plus its time since the start of the run. Such faults
// sort first, and the load waits for the last of them.
inline constexpr Duration setup_origin = -std::chrono::hours(24 * 1000);

struct TimedFault {
  Duration at{};
  Fault fault;
  bool precedes_load() const { return at < Duration::zero(); }
  friend bool operator==(const TimedFault&, const TimedFault&) = default;
};

// A client operation. If the client is still busy, it follows as soon as that one has ended.
struct TimedOperation {
  Duration at{};
  std::uint32_t client = 0;  // below LoadOptions::concurrency; talks to node `client` mod n
  Invocation what{};         // one that the workload has
  bool is_for_node = false;  // `client` is the first client of a node, and any idle one may ask
  friend bool operator==(const TimedOperation&, const TimedOperation&) = default;
};

struct Scenario {
  std::vector<TimedFault> faults;  // times do not descend
  // Instead of the random load; times do not descend.
  std::optional<std::vector<TimedOperation>> operations;
  friend bool operator==(const Scenario&, const Scenario&) = default;
};

// Whether the fault needs nodes that this process runs itself: killing, freezing, clocks.
bool concerns_node(const Fault& fault);
// The node that concerns_node() means.
std::optional<std::uint32_t> node_of(const Fault& fault);

// Whether the fault changes the membership, or befalls the machine of a member.
bool needs_open_cluster(const Fault& fault);
bool needs_open_cluster(const Scenario& scenario);
// Whether the members of the test come and go, instead of being a fixed list.
bool is_open_cluster(const TestOptions& options);

// Whether both faults step one clock, by opposite amounts. The second is then the end of the first.
bool undoes_step(const Fault& second, const Fault& first);

// How long a node of the scenario may take to shut down after its fault has ended.
Duration longest_shutdown(const Scenario& scenario);

bool is_power_cut(const Fault& fault);
bool has_power_cut(const Scenario& scenario);
// Whether the fault waits for a number of changes or blocks, which only a sandbox can count.
bool counts_calls(const Fault& fault);
// Whether it has a fault that only programs in virtual time can have.
bool needs_sandbox(const Scenario& scenario);

// The message that the fault is about, if it is about a single one; else null. Points into `fault`.
const NthMessage* message_of(const Fault& fault);

// Those nodes that `fault` names are all below `node_count`.
bool fits(const Fault& fault, std::uint32_t node_count);

}  // namespace bruit::workbench
