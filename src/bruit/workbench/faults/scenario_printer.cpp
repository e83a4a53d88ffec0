#include <fmt/format.h>

#include <map>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {
namespace {

class Printer {
 public:
  explicit Printer(std::span<const std::string> names) : names_(names) {}

  std::string operator()(const StartPartition& partition) const {
    // Nodes that drop the same are told together, in the order of the first of them.
    std::vector<std::pair<std::vector<std::uint32_t>, const std::vector<std::uint32_t>*>> groups;
    std::map<std::vector<std::uint32_t>, std::size_t> places;
    for (std::uint32_t node = 0; node < partition.grudge.size(); ++node) {
      const auto& dropped = partition.grudge[node];
      if (dropped.empty()) continue;
      const auto [place, is_new] = places.emplace(dropped, groups.size());
      if (is_new) groups.push_back({{}, &dropped});
      groups[place->second].first.push_back(node);
    }
    std::string text = fmt::format("partition {}", to_string(partition.shape));
    const char* separator = " ";
    for (const auto& [nodes, dropped] : groups) {
      text +=
          fmt::format("{}{} drop {}", std::exchange(separator, "; "), list(nodes), list(*dropped));
    }
    return text;
  }
  std::string operator()(const StopPartition&) const { return "heal"; }
  std::string operator()(const CutLinks& cut) const { return "cut " + text(cut.links); }
  std::string operator()(const MendLinks& mend) const { return "mend " + text(mend.links); }
  std::string operator()(const SetLatency& latency) const {
    return fmt::format("latency {}{} {}", latency.links ? text(*latency.links) + " " : "",
                       to_string(latency.model.distribution),
                       core::format_duration(latency.model.mean));
  }
  std::string operator()(const SetLoss& loss) const {
    return fmt::format("loss {}", loss.probability);
  }
  std::string operator()(const SetDuplication& duplication) const {
    return fmt::format("duplicate {}", duplication.probability);
  }
  std::string operator()(const SetReordering& reordering) const {
    std::string by = core::format_duration(reordering.most);
    if (reordering.least > Duration::zero()) {
      by = fmt::format("{} to {}", core::format_duration(reordering.least), by);
    }
    return fmt::format("reorder {} by {}", reordering.probability, by);
  }
  std::string operator()(const Kill& kill) const {
    if (kill.cuts_power) return "power-cut " + names_[kill.node];
    const std::string text = "kill " + names_[kill.node];
    if (kill.unsynced_kept == 0) return text;
    if (kill.unsynced_kept == Kill::all) return text + " keeping all";
    return fmt::format("{} keeping {}", text, kill.unsynced_kept);
  }
  std::string operator()(const SetPreemption& preemption) const {
    return fmt::format("preempt {}", preemption.probability);
  }
  std::string operator()(const SyncDisks&) const { return "sync"; }
  std::string operator()(const SetDisk& disk) const {
    const std::string text = "disk " + names_[disk.node];
    if (disk.state.full) return text + " full";
    if (disk.state.slower_by == Duration::zero()) return text + " usual";
    return text + " slow " + core::format_duration(disk.state.slower_by);
  }
  std::string operator()(const WipeDisk& wipe) const { return "wipe " + names_[wipe.node]; }
  std::string operator()(const Restart& restart) const { return "restart " + names_[restart.node]; }
  std::string operator()(const Pause& pause) const { return "pause " + names_[pause.node]; }
  std::string operator()(const Resume& resume) const { return "resume " + names_[resume.node]; }
  std::string operator()(const SetClockRate& rate) const {
    return fmt::format("clock {} {:+}ppm", names_[rate.node], rate.parts_per_million);
  }
  std::string operator()(const StallLinks& stall) const {
    return fmt::format("stall {}{}", stall.links ? text(*stall.links) + " " : "",
                       core::format_duration(stall.duration));
  }
  std::string operator()(const LoseMessage& lose) const { return "lose " + text(lose.message); }
  std::string operator()(const DoubleMessage& doubled) const {
    const std::string when =
        doubled.after == Duration::zero() ? "" : " after " + core::format_duration(doubled.after);
    return "double " + text(doubled.message) + when;
  }
  std::string operator()(const HoldMessage& hold) const { return "hold " + text(hold.message); }
  std::string operator()(const ReleaseMessage& release) const {
    return "release " + text(release.message);
  }
  std::string operator()(const Join& join) const { return "join " + names_[join.node]; }
  std::string operator()(const Leave& leave) const { return "leave " + names_[leave.node]; }
  std::string operator()(const Left& left) const { return "left " + names_[left.node]; }
  std::string operator()(const RemoveMember& removal) const {
    return fmt::format("remove {} by {}", names_[removal.removed], names_[removal.node]);
  }
  std::string operator()(const MoveNode& move) const { return "move " + names_[move.node]; }
  std::string operator()(const SetLinkRate& rate) const {
    if (rate.bytes_per_second == 0) return fmt::format("slow-link {} unlimited", text(rate.links));
    return fmt::format("slow-link {} {}B/s", text(rate.links), rate.bytes_per_second);
  }
  std::string operator()(const SetCapacity& capacity) const {
    if (capacity.messages_per_second == 0) return "capacity usual";
    return fmt::format("capacity {}/s", capacity.messages_per_second);
  }
  std::string operator()(const StepClock& step) const {
    return fmt::format("clock {} step {}{}", names_[step.node], step.by < Duration() ? '-' : '+',
                       core::format_duration(std::chrono::abs(step.by)));
  }
  std::string operator()(const Suspend& fault) const { return "suspend " + names_[fault.node]; }
  std::string operator()(const TakeSnapshot& fault) const {
    return "snapshot " + names_[fault.node];
  }
  std::string operator()(const RestoreBackup& fault) const {
    return "restore " + names_[fault.node];
  }
  std::string operator()(const RevertMemory& fault) const { return "revert " + names_[fault.node]; }
  std::string operator()(const CloneDisk& clone) const {
    return fmt::format("clone {} to {}", names_[clone.original], names_[clone.node]);
  }

 private:
  std::string text(const NthMessage& message) const {
    return fmt::format("{} -> {} message {}", names_[message.source], names_[message.destination],
                       message.number);
  }
  std::string text(const Links& links) const {
    return fmt::format("{} {} {}", list(links.sources), links.both_ways ? "<->" : "->",
                       list(links.destinations));
  }
  std::string list(const std::vector<std::uint32_t>& nodes) const {
    std::string text;
    for (const std::uint32_t node : nodes) {
      if (!text.empty()) text += ',';
      text += node < names_.size() ? std::string_view(names_[node])
                                   : to_string(static_cast<ServiceName>(node - names_.size()));
    }
    return text;
  }

  std::span<const std::string> names_;
};

// The oldest version of the format that can express the scenario.
std::string_view header_of(const Scenario& scenario) {
  if (has_fault<SetCapacity>(scenario)) return scenario_header_6;
  if (has_fault<SyncDisks>(scenario)) return scenario_header_5;
  if (needs_sandbox(scenario)) return scenario_header_4;
  if (scenario.operations &&
      std::ranges::any_of(*scenario.operations, &TimedOperation::is_for_node)) {
    return scenario_header_4;
  }
  if (has_fault<SetLinkRate, StepClock, Suspend, TakeSnapshot, RestoreBackup, RevertMemory,
                CloneDisk>(scenario)) {
    return scenario_header_3;
  }
  return needs_open_cluster(scenario) ? scenario_header_2 : scenario_header;
}

}  // namespace

std::string to_text(const Fault& fault, std::span<const std::string> names) {
  return std::visit(Printer(names), fault);
}

std::string to_text(const Scenario& scenario, std::span<const std::string> names) {
  std::string text(header_of(scenario));
  text += '\n';
  for (const auto& [at, fault] : scenario.faults) {
    text += fmt::format("{:<15} {}\n", core::format_duration(at), to_text(fault, names));
  }
  if (scenario.operations) {
    // Without a line there would be the random load.
    if (scenario.operations->empty()) text += fmt::format("{:<15} client none\n", "0s");
    for (const auto& [at, client, what, is_for_node] : *scenario.operations) {
      text += fmt::format("{:<15} client {} {}\n", core::format_duration(at),
                          is_for_node ? names[client] : std::to_string(client), to_text(what));
    }
  }
  return text;
}

}  // namespace bruit::workbench
