#include "bruit/workbench/faults/fault_kinds.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "bruit/basics/phrases.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/fault_generator.h"

namespace bruit::workbench {
namespace {

using Hosts = FaultHosts;
using Group = FaultGroup;
using Shape = FaultShape;
using Default = HuntedFaults::Default;
using Jepsen = RandomFaults::Nemesis;
using Distribution = FaultSetting::Distribution;

template <typename Start, typename End>
DrawnFault draw_on_node(const FaultDraw& draw) {
  const std::uint32_t node = draw.node();
  return {Start{node}, End{node}};
}

DrawnFault draw_stop(const FaultDraw& draw) {
  const std::uint32_t node = draw.node();
  return {Kill{.node = node, .is_stop = true}, Restart{node}};
}

DrawnFault draw_congestion(const FaultDraw& draw) {
  constexpr std::uint64_t doublings_max = 5;
  const std::uint64_t usual = draw.capacity > 0 ? draw.capacity : capacity_max;
  const std::uint64_t rate = std::uint64_t{draw.node_count} << draw.random.below(doublings_max + 1);
  return {SetCapacity{static_cast<std::uint32_t>(std::min(rate, usual))}, SetCapacity{}};
}

template <FaultKind Form>
DrawnFault draw_damaging_cut(const FaultDraw& draw) {
  const std::uint32_t node = draw.node();
  return {draw_power_cut(Form, node, draw.random), Restart{node}};
}

// A slow disk adds 1 ms to 2 s to each sync. Half of the full disks have 1 to 32 free blocks, so
// that a write to a new file can be cut short.
template <FaultKind State>
DrawnFault draw_disk_state(const FaultDraw& draw) {
  constexpr std::uint64_t doublings_max = 11;
  SetDisk disk{draw.node(),
               {.full = State == FaultKind::disk_full, .failing = State == FaultKind::disk_error}};
  if (State == FaultKind::disk_slow) {
    disk.state.slower_by = std::chrono::milliseconds(1U << draw.random.below(doublings_max + 1));
  }
  if (State == FaultKind::disk_full && draw.random.chance(0.5)) {
    constexpr std::uint64_t block_doublings_max = 5;
    disk.state.free_blocks = 1U << draw.random.below(block_doublings_max + 1);
  }
  return {disk, SetDisk{disk.node, {}}, /*needs_power_cut=*/State != FaultKind::disk_slow};
}

// In the order of FaultKind. The number of a stream must never change, because seeds would then
// give other faults. fault_generator.cpp uses further ones, all below 71.
constexpr std::array<FaultRow, fault_kind_count> fault_table{{
    {.kind = FaultKind::loss,
     .name = "loss",
     .synonym = "lose",
     .needs_peers = true,
     .random = {.help = "lose messages",
                .phrase = "{:g} % of messages lost",
                .usual = usual_loss,
                .set = FaultSet::chaos},
     .hunted = {.key = "loss", .by_default = Default::on, .effect = MessageEffect::lost}},
    {.kind = FaultKind::duplicate,
     .name = "duplicate",
     .synonym = "double",
     .needs_peers = true,
     .random = {.help = "duplicate messages",
                .phrase = "{:g} % duplicated",
                .usual = usual_duplication,
                .set = FaultSet::chaos},
     .hunted = {.key = "double", .by_default = Default::on, .effect = MessageEffect::duplicated}},
    {.kind = FaultKind::hold,
     .name = "hold",
     .needs_peers = true,
     .random = {.as = FaultKind::reorder},
     .hunted = {.key = "hold",
                .by_default = Default::on,
                .effect = MessageEffect::held,
                .occurs_in_phases = true,
                .shape = Shape::link}},
    {.kind = FaultKind::partition,
     .name = "partition",
     .synonym = "cut",
     .group = Group::partition,
     .needs_peers = true,
     .random = {.help = "divide the cluster",
                .phrase = "partitions",
                .nemesis = Jepsen::same,
                .set = FaultSet::chaos,
                .recurs = true},
     .hunted = {.key = "cut",
                .name = "cut",
                .by_default = Default::on,
                .effect = MessageEffect::cut,
                .occurs_in_phases = true,
                .shape = Shape::link}},
    {.kind = FaultKind::pause,
     .name = "pause",
     .synonym = "freeze",
     .group = Group::node,
     .random = {.help = "pause a node",
                .phrase = "pauses",
                .nemesis = Jepsen::separate,
                .set = FaultSet::chaos,
                .recurs = true,
                .stream = 12},
     .hunted = {.key = "freeze",
                .by_default = Default::on,
                .occurs_in_phases = true,
                .shape = Shape::pause},
     .draw = draw_on_node<Pause, Resume>},
    // Most programs keep nothing on a disk, and would fail by any kill.
    {.kind = FaultKind::kill,
     .name = "kill",
     .synonym = "crash",
     .group = Group::node,
     .random = {.help = "crash and restart a node",
                .phrase = "kills",
                .nemesis = Jepsen::separate,
                .set = FaultSet::chaos,
                .recurs = true,
                .stream = 13},
     .hunted =
         {.key = "kill", .occurs_in_phases = true, .shape = Shape::crash, .keeps_writes = true},
     .draw = draw_on_node<Kill, Restart>},
    {.kind = FaultKind::slow_host,
     .name = "slow-host",
     .synonym = "slow",
     .random = {.help = "add 2-5 ms", .phrase = "a slow host"},
     .hunted = {.key = "slow",
                .name = "slow",
                .by_default = Default::on,
                .effect = MessageEffect::delayed},
     .draw = [](const FaultDraw&) { return DrawnFault{slow_host}; }},
    {.kind = FaultKind::reorder,
     .name = "reorder",
     .synonym = "order",
     .random = {.help = "delay one message in ten", .phrase = "reordering", .set = FaultSet::chaos},
     .hunted = {.key = "order", .by_default = Default::on, .effect = MessageEffect::delayed}},
    // Many correct programs trust their clocks.
    {.kind = FaultKind::clock_offset,
     .name = "clock-offset",
     .hosts = Hosts::wall_clocks,
     .group = Group::node,
     .random = {.help = "start with wrong wall clocks", .phrase = "clock offsets"},
     .hunted = {.key = "clock-offset"}},
    {.kind = FaultKind::drift,
     .name = "drift",
     .hosts = Hosts::clocks,
     .group = Group::node,
     .random = {.help = "skew clock rates", .phrase = "clock drift", .set = FaultSet::chaos},
     .hunted = {.key = "drift", .occurs_in_phases = true}},
    {.kind = FaultKind::clock_step,
     .name = "clock-step",
     .hosts = Hosts::wall_clocks,
     .group = Group::node,
     .random = {.help = "move a wall clock",
                .phrase = "clock steps",
                .set = FaultSet::all,
                .recurs = true},
     .hunted = {.key = "clock-step", .occurs_in_phases = true, .shape = Shape::clock_step}},
    {.kind = FaultKind::power_cut,
     .name = "power-cut",
     .synonym = "powercut",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random = {.help = "also lose unsynced writes",
                .phrase = "power cuts",
                .nemesis = Jepsen::same,
                .recurs = true},
     .hunted = {.key = "power-cut",
                .by_default = Default::with_server,
                .occurs_in_phases = true,
                .shape = Shape::crash}},
    {.kind = FaultKind::preempt,
     .name = "preempt",
     .synonym = "preemption",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random =
         {.help = "delay threads", .phrase = "preemption", .nemesis = Jepsen::same, .stream = 71},
     .hunted = {.key = "preempt", .by_default = Default::with_server},
     .draw = [](const FaultDraw&) { return DrawnFault{SetPreemption{usual_preemption}}; }},
    // The next five fail many programs that survive a plain power cut, so no set has them.
    {.kind = FaultKind::torn_write,
     .name = "torn-write",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random = {.help = "keep parts of unsynced writes",
                .phrase = "torn writes",
                .recurs = true,
                .stream = 72},
     .hunted = {.key = "torn-write", .occurs_in_phases = true, .shape = Shape::crash},
     .draw = draw_damaging_cut<FaultKind::torn_write>},
    {.kind = FaultKind::lost_name,
     .name = "lost-name",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random =
         {.help = "lose unsynced renames", .phrase = "lost names", .recurs = true, .stream = 73},
     .hunted = {.key = "lost-name", .occurs_in_phases = true, .shape = Shape::crash},
     .draw = draw_damaging_cut<FaultKind::lost_name>},
    {.kind = FaultKind::disk_full,
     .name = "disk-full",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random =
         {.help = "fill a program's disk", .phrase = "full disks", .recurs = true, .stream = 74},
     .hunted = {.key = "disk-full", .occurs_in_phases = true, .shape = Shape::disk},
     .draw = draw_disk_state<FaultKind::disk_full>},
    {.kind = FaultKind::disk_error,
     .name = "disk-error",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random = {.help = "fail syncs", .phrase = "failing disks", .recurs = true, .stream = 75},
     .hunted = {.key = "disk-error", .occurs_in_phases = true, .shape = Shape::disk},
     .draw = draw_disk_state<FaultKind::disk_error>},
    {.kind = FaultKind::disk_slow,
     .name = "disk-slow",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .random = {.help = "delay syncs", .phrase = "slow disks", .recurs = true, .stream = 76},
     .hunted = {.key = "disk-slow", .occurs_in_phases = true, .shape = Shape::disk},
     .draw = draw_disk_state<FaultKind::disk_slow>},
    {.kind = FaultKind::stop,
     .name = "stop",
     .hosts = Hosts::sandbox,
     .group = Group::node,
     .hunted =
         {.key = "stop", .occurs_in_phases = true, .shape = Shape::stop, .keeps_writes = true},
     .draw = draw_stop},
    {.kind = FaultKind::late,
     .name = "late",
     .hosts = Hosts::sockets,
     .needs_peers = true,
     .hunted = {.key = "late", .effect = MessageEffect::delayed, .shape = Shape::segment}},
    {.kind = FaultKind::fragment,
     .name = "fragment",
     .hosts = Hosts::sockets,
     .needs_peers = true,
     .hunted = {.key = "fragment", .effect = MessageEffect::delayed},
     .draw = [](const FaultDraw&) { return DrawnFault{FragmentSegments{}}; }},
    {.kind = FaultKind::race,
     .name = "race",
     .hosts = Hosts::applications,
     .needs_peers = true,
     .hunted = {.key = "race", .effect = MessageEffect::duplicated, .shape = Shape::request}},
    {.kind = FaultKind::idle,
     .name = "idle",
     .hosts = Hosts::applications,
     .hunted = {.key = "idle", .shape = Shape::rest}},
    {.kind = FaultKind::refuse,
     .name = "refuse",
     .hosts = Hosts::applications,
     .needs_peers = true,
     .hunted = {.key = "refuse", .effect = MessageEffect::lost, .shape = Shape::refusal}},
    // Its line is that of `power-cut`.
    {.kind = FaultKind::quiet_power_cut,
     .name = "quiet-power-cut",
     .hosts = Hosts::applications,
     .group = Group::node,
     .hunted = {.key = "quiet-power-cut", .shape = Shape::quiet_cut}},
    {.kind = FaultKind::one_way,
     .name = "oneway",
     .synonym = "one-way",
     .group = Group::partition,
     .needs_peers = true,
     .random = {.help = "cut one direction",
                .phrase = "one-way link failures",
                .set = FaultSet::chaos,
                .recurs = true},
     .hunted = {.as = FaultKind::partition}},
    {.kind = FaultKind::latency_jump,
     .name = "latency-jump",
     .random = {.help = "raise the latency tenfold",
                .phrase = "latency jumps",
                .set = FaultSet::chaos,
                .recurs = true},
     .hunted = {.as = FaultKind::reorder}},
    {.kind = FaultKind::disk,
     .name = "disk",
     .hosts = Hosts::journals,
     .group = Group::node,
     .random = {.help = "fill or slow a journal's disk",
                .phrase = "disk faults",
                .set = FaultSet::chaos,
                .recurs = true}},
    {.kind = FaultKind::churn,
     .name = "churn",
     .hosts = Hosts::members,
     .group = Group::node,
     .random =
         {.help = "change the members", .phrase = "churn", .set = FaultSet::all, .recurs = true}},
    {.kind = FaultKind::slow_link,
     .name = "slow-link",
     .needs_peers = true,
     .random = {.help = "throttle one node",
                .phrase = "slow links",
                .set = FaultSet::all,
                .recurs = true}},
    {.kind = FaultKind::congestion,
     .name = "congestion",
     .synonym = "capacity",
     .hosts = Hosts::without_sockets,
     .needs_peers = true,
     .random = {.help = "throttle the network",
                .phrase = "congestion",
                .set = FaultSet::all,
                .recurs = true,
                .stream = 70},
     .draw = draw_congestion},
    {.kind = FaultKind::suspend,
     .name = "suspend",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.help = "stop a machine",
                .phrase = "suspends",
                .set = FaultSet::all,
                .recurs = true,
                .stream = 43},
     .draw = draw_on_node<Suspend, Resume>},
    {.kind = FaultKind::restore,
     .name = "restore",
     .hosts = Hosts::members_with_journals,
     .group = Group::node,
     .random = {.help = "start from an old disk",
                .phrase = "restored backups",
                .set = FaultSet::all,
                .recurs = true,
                .stream = 44},
     .draw = draw_on_node<TakeSnapshot, RestoreBackup>},
    {.kind = FaultKind::clone,
     .name = "clone",
     .hosts = Hosts::members_with_journals,
     .group = Group::node,
     .needs_peers = true,
     .random = {.help = "start from a copied disk",
                .phrase = "cloned disks",
                .set = FaultSet::all,
                .recurs = true}},
    {.kind = FaultKind::revert,
     .name = "revert",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.help = "return to a snapshot",
                .phrase = "memory reverts",
                .set = FaultSet::all,
                .recurs = true,
                .stream = 45},
     .draw = draw_on_node<TakeSnapshot, RevertMemory>},
    {.kind = FaultKind::jitter,
     .name = "jitter",
     .random = {.help = "add 0-2 ms", .phrase = "noise"},
     .hunted = {.as = FaultKind::slow_host}},
    {.kind = FaultKind::start_noise,
     .name = "start-noise",
     .random = {.help = "delay early messages", .phrase = "noise"},
     .hunted = {.as = FaultKind::reorder}},
    {.kind = FaultKind::stall,
     .name = "stall",
     .group = Group::partition,
     .random = {.help = "stop all links once", .phrase = "a stall", .usual = usual_stall},
     .hunted = {.as = FaultKind::hold}},
    {.kind = FaultKind::stall_node,
     .name = "stall-node",
     .group = Group::node,
     .random = {.help = "pause a node once", .phrase = "a node that stalls", .usual = usual_stall},
     .hunted = {.as = FaultKind::pause}},
    // Only `explore` generates the next five by themselves.
    {.kind = FaultKind::death,
     .name = "death",
     .group = Group::node,
     .random = {.as = FaultKind::kill},
     .hunted = {.as = FaultKind::kill}},
    {.kind = FaultKind::join,
     .name = "join",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.as = FaultKind::churn}},
    {.kind = FaultKind::leave,
     .name = "leave",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.as = FaultKind::churn}},
    {.kind = FaultKind::remove,
     .name = "remove",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.as = FaultKind::churn}},
    {.kind = FaultKind::move,
     .name = "move",
     .hosts = Hosts::members,
     .group = Group::node,
     .random = {.as = FaultKind::churn},
     .hunted = {.as = FaultKind::new_address}},
    // Only schedules have the next four by themselves.
    {.kind = FaultKind::wipe, .name = "wipe", .hosts = Hosts::directories, .group = Group::node},
    {.kind = FaultKind::snapshot,
     .name = "snapshot",
     .hosts = Hosts::members,
     .group = Group::node},
    {.kind = FaultKind::load, .name = "load", .hosts = Hosts::applications},
    {.kind = FaultKind::sync, .name = "sync", .hosts = Hosts::sandbox, .group = Group::node},
    {.kind = FaultKind::between,
     .name = "between",
     .hosts = Hosts::applications,
     .group = Group::node,
     .hunted = {.key = "between", .shape = Shape::hidden_outage}},
    {.kind = FaultKind::burst,
     .name = "burst",
     .hosts = Hosts::applications,
     .needs_peers = true,
     .hunted = {.key = "burst", .effect = MessageEffect::duplicated, .shape = Shape::burst}},
    // The move of a service includes its crash, whereas a member moves while it runs.
    {.kind = FaultKind::new_address,
     .name = "new-address",
     .hosts = Hosts::applications,
     .group = Group::node,
     .hunted = {.key = "move", .name = "move", .shape = Shape::move, .keeps_writes = true}},
}};

consteval bool has_row_for_each_kind() {
  for (std::size_t index = 0; index < fault_table.size(); ++index) {
    if (fault_table[index].kind != static_cast<FaultKind>(index) || fault_table[index].name.empty())
      return false;
  }
  return true;
}
static_assert(has_row_for_each_kind(), "each FaultKind needs a row, in the order of the enum");

using Role = FaultStep::Role;

FaultStep setting(FaultKind kind, bool is_on) { return {kind, is_on ? Role::setting : Role::end}; }

struct StepOf {
  FaultStep operator()(const StartPartition&) const { return {FaultKind::partition, Role::start}; }
  FaultStep operator()(const StopPartition&) const { return {FaultKind::partition, Role::end}; }
  FaultStep operator()(const CutLinks&) const { return {FaultKind::partition, Role::start}; }
  FaultStep operator()(const MendLinks&) const { return {FaultKind::partition, Role::end}; }
  FaultStep operator()(const SetLatency&) const { return {FaultKind::latency_jump, Role::start}; }
  FaultStep operator()(const SetLoss& loss) const {
    return setting(FaultKind::loss, loss.probability > 0);
  }
  FaultStep operator()(const SetDuplication& twice) const {
    return setting(FaultKind::duplicate, twice.probability > 0);
  }
  FaultStep operator()(const SetReordering& late) const {
    return setting(late.probability < 1 ? FaultKind::reorder : FaultKind::slow_host,
                   late.probability > 0);
  }
  FaultStep operator()(const Kill& kill) const {
    if (kill.is_stop) return {FaultKind::stop, Role::start};
    if (kill.moves) return {FaultKind::new_address, Role::start};
    if (kill.loss.tear) return {FaultKind::torn_write, Role::start};
    if (kill.loss.undo > 0) return {FaultKind::lost_name, Role::start};
    return {kill.cuts_power ? FaultKind::power_cut : FaultKind::kill, Role::start};
  }
  FaultStep operator()(const Restart&) const { return {FaultKind::kill, Role::end}; }
  FaultStep operator()(const Pause&) const { return {FaultKind::pause, Role::start}; }
  FaultStep operator()(const Resume&) const { return {FaultKind::pause, Role::end}; }
  FaultStep operator()(const SetClockRate& rate) const {
    return {FaultKind::drift, rate.parts_per_million != 0 ? Role::start : Role::end};
  }
  // A strategy's journal has the same lines for a full and a slow disk as a program.
  FaultStep operator()(const SetDisk& disk) const {
    if (disk.state.failing) return {FaultKind::disk_error, Role::start};
    return {FaultKind::disk, disk.state.is_usual() ? Role::end : Role::start};
  }
  FaultStep operator()(const WipeDisk&) const { return {FaultKind::wipe, Role::start}; }
  FaultStep operator()(const StallLinks&) const { return {FaultKind::stall, Role::start}; }
  FaultStep operator()(const LoseMessage&) const { return {FaultKind::loss, Role::instant}; }
  FaultStep operator()(const DoubleMessage&) const { return {FaultKind::duplicate, Role::start}; }
  FaultStep operator()(const HoldMessage&) const { return {FaultKind::hold, Role::start}; }
  FaultStep operator()(const ReleaseMessage&) const { return {FaultKind::hold, Role::end}; }
  FaultStep operator()(const Join&) const { return {FaultKind::join, Role::instant}; }
  FaultStep operator()(const Leave&) const { return {FaultKind::leave, Role::start}; }
  FaultStep operator()(const Left&) const { return {FaultKind::leave, Role::start}; }
  FaultStep operator()(const RemoveMember&) const { return {FaultKind::remove, Role::instant}; }
  FaultStep operator()(const MoveNode&) const { return {FaultKind::move, Role::instant}; }
  FaultStep operator()(const SetLinkRate& rate) const {
    return {FaultKind::slow_link, rate.bytes_per_second > 0 ? Role::start : Role::end};
  }
  FaultStep operator()(const StepClock&) const { return {FaultKind::clock_step, Role::instant}; }
  FaultStep operator()(const Suspend&) const { return {FaultKind::suspend, Role::start}; }
  FaultStep operator()(const TakeSnapshot&) const { return {FaultKind::snapshot, Role::instant}; }
  FaultStep operator()(const RestoreBackup&) const { return {FaultKind::restore, Role::instant}; }
  FaultStep operator()(const RevertMemory&) const { return {FaultKind::revert, Role::instant}; }
  FaultStep operator()(const CloneDisk&) const { return {FaultKind::clone, Role::instant}; }
  FaultStep operator()(const SetPreemption& preemption) const {
    return setting(FaultKind::preempt, preemption.probability > 0);
  }
  // It ends the time in which a power cut can undo the earlier writes.
  FaultStep operator()(const SyncDisks&) const { return {FaultKind::sync, Role::end}; }
  FaultStep operator()(const OverlapRequests&) const { return {FaultKind::race, Role::instant}; }
  // Its crash and its restart are faults of their own.
  FaultStep operator()(const HideOutage&) const { return {FaultKind::between, Role::instant}; }
  FaultStep operator()(const RunLoad&) const { return {FaultKind::load, Role::instant}; }
  FaultStep operator()(const RefuseRequests& refusal) const {
    return {FaultKind::refuse, refusal.is_on ? Role::start : Role::end};
  }
  FaultStep operator()(const StrikeSegment& strike) const {
    if (strike.has_many_copies()) return {FaultKind::burst, Role::instant};
    if (strike.action == StrikeSegment::Action::refuse) return {FaultKind::refuse, Role::instant};
    return {strike.action == StrikeSegment::Action::late ? FaultKind::late : FaultKind::race,
            Role::instant};
  }
  // These two leave nothing from which a program would need time to recover.
  FaultStep operator()(const FragmentSegments&) const {
    return {FaultKind::fragment, Role::instant};
  }
  FaultStep operator()(const RepeatLoad&) const { return {FaultKind::idle, Role::instant}; }
  FaultStep operator()(const SetCapacity& capacity) const {
    return {FaultKind::congestion, capacity.messages_per_second > 0 ? Role::start : Role::end};
  }
};

template <typename Predicate>
std::vector<FaultKind> kinds_with(const Predicate& has) {
  std::vector<FaultKind> kinds;
  for (const FaultRow& row : fault_table) {
    if (has(row)) kinds.push_back(row.kind);
  }
  return kinds;
}

}  // namespace

std::string_view to_string(FaultGroup group) {
  if (group == Group::partition) return "partition";
  return group == Group::node ? "node" : "network";
}

std::span<const FaultRow> fault_rows() { return fault_table; }

const FaultRow& row_of(FaultKind kind) { return fault_table[static_cast<std::size_t>(kind)]; }

std::optional<FaultKind> find_fault_kind(std::string_view word) {
  const std::string name = ascii_lower(trim(word));
  for (const FaultRow& row : fault_table) {
    if (!name.empty() && (name == row.name || name == row.synonym)) return row.kind;
  }
  return std::nullopt;
}

std::string names_of_faults(std::initializer_list<FaultHosts> hosts) {
  std::vector<std::string> names;
  for (const FaultRow& row : fault_table) {
    if (std::ranges::contains(hosts, row.hosts)) names.emplace_back(row.name);
  }
  return enumerate(names, names.size());
}

FaultStep step_of(const Fault& fault) { return std::visit(StepOf{}, fault); }

bool is_clock_fault(FaultKind kind) {
  return row_of(kind).hosts == Hosts::clocks || row_of(kind).hosts == Hosts::wall_clocks;
}

bool needs_open_cluster(FaultHosts hosts) {
  return hosts == Hosts::wall_clocks || hosts == Hosts::members ||
         hosts == Hosts::members_with_journals;
}

bool needs_virtual_time(FaultKind kind) {
  return is_clock_fault(kind) || row_of(kind).hosts == Hosts::sandbox || needs_sockets(kind);
}

bool needs_sockets(FaultKind kind) {
  return row_of(kind).hosts == Hosts::sockets || row_of(kind).hosts == Hosts::applications;
}

void select_fault(FaultKind kind, FaultOptions& faults, const FaultValue& value) {
  if (value == FaultValue(0.0) || value == FaultValue(Duration::zero())) {
    faults.kinds.erase(kind);
    return;
  }
  FaultSetting& selected = faults.kinds[kind];
  selected.value = value == FaultValue() ? row_of(kind).random.usual : value;
  if (selected.distribution == Distribution::jepsen) selected.distribution = Distribution::both;
}

void select_nemesis(FaultKind kind, FaultOptions& faults) {
  if (row_of(kind).random.nemesis != Jepsen::separate) return select_fault(kind, faults);
  const bool has_usual = is_selected(kind, faults);
  faults.kinds[kind].distribution = has_usual ? Distribution::both : Distribution::jepsen;
}

void clear_nemesis(FaultOptions& faults) {
  for (const FaultRow& row : fault_table) {
    if (!is_nemesis(row.kind, faults)) continue;
    Distribution& distribution = faults.kinds[row.kind].distribution;
    if (distribution == Distribution::both) {
      distribution = Distribution::usual;
    } else {
      faults.kinds.erase(row.kind);
    }
  }
}

bool is_selected(FaultKind kind, const FaultOptions& faults) {
  return faults.has(kind) && faults.kinds.at(kind).distribution != Distribution::jepsen;
}

bool is_nemesis(FaultKind kind, const FaultOptions& faults) {
  return faults.has(kind) && (row_of(kind).random.nemesis == Jepsen::same ||
                              faults.kinds.at(kind).distribution != Distribution::usual);
}

double probability_of(FaultKind kind, const FaultOptions& faults) {
  return faults.has(kind) ? std::get<double>(faults.kinds.at(kind).value) : 0;
}

Duration length_of(FaultKind kind, const FaultOptions& faults) {
  return faults.has(kind) ? std::get<Duration>(faults.kinds.at(kind).value) : Duration::zero();
}

std::vector<FaultKind> kinds_in_set(std::string_view name) {
  return kinds_with([name](const FaultRow& row) {
    return (name == "chaos" && row.random.set == FaultSet::chaos) ||
           (name == "all" && row.random.set != FaultSet::none) ||
           (name == "clock" && is_clock_fault(row.kind));
  });
}

std::vector<FaultKind> hunted_kinds() {
  return kinds_with([](const FaultRow& row) { return !row.hunted.key.empty(); });
}

std::vector<FaultKind> hunted_kinds_of_nodes() {
  std::vector<FaultKind> kinds = hunted_kinds();
  std::erase_if(kinds, needs_sockets);
  return kinds;
}

std::optional<FaultKind> hunted_as(FaultKind kind) {
  const HuntedFaults& hunted = row_of(kind).hunted;
  return hunted.key.empty() ? hunted.as : kind;
}

// `all` lacks the faults of disks, because many programs that pass the others fail those.
std::vector<FaultKind> hunted_kinds_in_set(std::string_view name) {
  if (name == "disk") return {disk_kinds.begin(), disk_kinds.end()};
  if (name != "all") return kinds_in_set(name);
  std::vector<FaultKind> kinds = hunted_kinds_of_nodes();
  std::erase_if(kinds, is_disk_kind);
  return kinds;
}

std::string hunted_name(FaultKind kind) {
  const FaultRow& row = row_of(kind);
  return std::string(row.hunted.name.empty() ? row.name : row.hunted.name);
}

}  // namespace bruit::workbench
