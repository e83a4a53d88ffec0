// Writes the line of a fault, which fault_lines.cpp reads.
#include <fmt/format.h>

#include <array>
#include <map>
#include <utility>

#include "bruit/core/duration.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/faults/schedule_words.h"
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
    if (kill.is_stop) return "stop " + names_[kill.node];
    std::string target = names_[kill.node];
    if (kill.before_change > 0) target += fmt::format(" before change {}", kill.before_change);
    if (kill.cuts_power) return "power-cut " + target + text(kill.loss);
    std::string text = "kill " + target;
    if (kill.is_behind_proxy) return text + " behind proxy";
    if (kill.moves) return text + " then move";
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
    if (const std::uint32_t blocks = disk.state.free_blocks; blocks > 0) {
      return fmt::format("{} full after {} block{}", text, blocks, blocks == 1 ? "" : "s");
    }
    if (disk.state.full) return text + " full";
    if (disk.state.failing) return text + " failing";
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
  std::string operator()(const StrikeSegment& strike) const {
    using Action = StrikeSegment::Action;
    std::string line =
        fmt::format("{} {} segment {}", row_of(strike).name, text(strike.link), strike.number);
    if (strike.action == Action::refuse) return line;
    if (strike.has_many_copies()) {
      return fmt::format("{} copies {}{}", line, strike.copies,
                         strike.action == Action::in_turn ? " in turn" : "");
    }
    if (strike.replica) line += " to " + names_[*strike.replica];
    if (strike.action == Action::copy_first) return line + " copy first";
    if (strike.action == Action::copy_last) return line + " copy last";
    if (strike.action == Action::race && strike.delay == Duration::zero()) return line;
    return line + " by " + core::format_duration(strike.delay);
  }
  std::string operator()(const OverlapRequests& overlap) const {
    std::string line = fmt::format("overlap {} segment {}", text(overlap.link), overlap.number);
    if (overlap.replica) line += " to " + names_[*overlap.replica];
    if (overlap.is_reversed) line += " reversed";
    if (overlap.is_apart) return line + " apart";
    if (!overlap.hold) return line;
    return fmt::format("{} holding {} segment {} by {}", line, text(overlap.hold->link),
                       overlap.hold->number, core::format_duration(overlap.hold->delay));
  }
  std::string operator()(const HideOutage& outage) const {
    constexpr std::array crashes{"spare", "kill", "power-cut"};
    std::string line = fmt::format(
        "between {} {} at {}", crashes.at(std::to_underlying(outage.crash)), names_[outage.host],
        outage.request == 0 ? "start" : fmt::format("reply {}", outage.request));
    if (outage.rest > Duration::zero()) line += " after " + core::format_duration(outage.rest);
    if (outage.wait != HideOutage::usual_wait)
      line += " wait " + core::format_duration(outage.wait);
    if (outage.repeats_setup) line += " then setup";
    return outage.expects_errors ? line + " expecting errors" : line;
  }
  std::string operator()(const RunLoad&) const { return "load"; }
  std::string operator()(const RefuseRequests& refusal) const {
    return (refusal.is_on ? "refuse " : "serve ") + names_[refusal.node];
  }
  std::string operator()(const FragmentSegments& fault) const {
    return fault.link ? "fragment " + text(*fault.link) : "fragment";
  }
  std::string operator()(const RepeatLoad& repeat) const {
    return fmt::format("idle {}{}{}", core::format_duration(repeat.rest),
                       repeat.drops     ? " drop"
                       : repeat.forgets ? " forget"
                                        : "",
                       repeat.link ? " close " + text(*repeat.link) : "");
  }

 private:
  std::string text(HostLink link) const { return names_[link.from] + " -> " + names_[link.to]; }
  static std::string text(const PowerLoss& loss) {
    std::string words;
    if (loss.undo > 0) {
      words = " undo " + (loss.undo == PowerLoss::all ? "all" : std::to_string(loss.undo));
    }
    if (loss.tear) words += " tear " + std::to_string(*loss.tear);
    for (const std::string& path : loss.spared) words += " keep " + schedule_word_of_path(path);
    return words;
  }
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

}  // namespace

std::string to_text(const Fault& fault, std::span<const std::string> names) {
  return std::visit(Printer(names), fault);
}

}  // namespace bruit::workbench
