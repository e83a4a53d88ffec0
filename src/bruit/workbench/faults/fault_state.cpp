#include "bruit/workbench/faults/fault_state.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "bruit/basics/match.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {

FaultState::FaultState(const TestOptions& options)
    : FaultState(static_cast<std::uint32_t>(options.load.nodes.size()),
                 {options.environment.latency_distribution, options.environment.latency}) {
  conditions_.capacity = usual_capacity_ = options.environment.capacity;
}

FaultState::FaultState(std::uint32_t node_count, const LatencyModel& usual_latency)
    : usual_latency_(usual_latency), conditions_(node_count, usual_latency), nodes_(node_count) {}

bool FaultState::apply(const Fault& fault, Time now) {
  Cuts& cuts = conditions_.cuts;
  bool happens = true;
  const auto on = Match{
      [&](const StartPartition& partition) {
        cuts.heal();
        for (std::uint32_t node = 0; node < partition.grudge.size(); ++node) {
          for (const std::uint32_t peer : partition.grudge[node]) cuts.partition(peer, node);
        }
        partition_ = partition.shape;
      },
      [&](const StopPartition&) {
        cuts.heal();
        partition_.reset();
      },
      [&](const CutLinks& cut) {
        for_each_link(cut.links,
                      [&](auto source, auto destination) { cuts.cut(source, destination); });
      },
      [&](const MendLinks& mend) {
        for_each_link(mend.links,
                      [&](auto source, auto destination) { cuts.mend(source, destination); });
      },
      [&](const SetLatency& latency) { conditions_.set_latency(latency.links, latency.model); },
      [&](const SetLoss& loss) { conditions_.loss = loss.probability; },
      [&](const SetDuplication& twice) { conditions_.duplication = twice.probability; },
      [&](const SetReordering& reordering) { conditions_.reordering = reordering; },
      [&](const StallLinks& stall) {
        conditions_.stalls.push_back({stall, now + stall.duration});
      },
      [&](const HoldMessage& hold) { held_.push_back(hold.message); },
      [&](const ReleaseMessage& release) { std::erase(held_, release.message); },
      [](const LoseMessage&) {},
      [](const DoubleMessage&) {},
      [&](const Kill& kill) {
        Node& node = nodes_[kill.node];
        node.frozen = node.leaving = node.join_waits = false;
        happens = !std::exchange(node.dead, true) || (node.may_be_stopping && !kill.is_stop);
        if (happens) node.may_be_stopping = kill.is_stop;
      },
      [&](const Restart& restart) {
        happens = !nodes_[restart.node].has_left && std::exchange(nodes_[restart.node].dead, false);
        if (happens) nodes_[restart.node].wiped = nodes_[restart.node].may_be_stopping = false;
      },
      [&](const Pause& pause) {
        happens = !nodes_[pause.node].dead && !std::exchange(nodes_[pause.node].frozen, true);
      },
      [&](const Resume& resume) { happens = std::exchange(nodes_[resume.node].frozen, false); },
      [&](const SetClockRate& rate) { nodes_[rate.node].clock_rate = rate.parts_per_million; },
      [&](const SetDisk& disk) { nodes_[disk.node].disk = disk.state; },
      [&](const WipeDisk& wipe) { nodes_[wipe.node].wiped = true; },
      [&](const Join& newcomer) { happens = join(nodes_[newcomer.node]); },
      [&](const Leave& leave) {
        Node& node = nodes_[leave.node];
        happens = !node.dead && !node.frozen && !std::exchange(node.leaving, true);
      },
      [&](const Left& left) {
        Node& node = nodes_[left.node];
        node.frozen = node.leaving = node.has_snapshot = false;
        node.dead = node.has_left = true;
      },
      [&](const RemoveMember& removal) {
        happens = !nodes_[removal.node].dead && !nodes_[removal.node].frozen;
      },
      [](const MoveNode&) {},
      [&](const SetLinkRate& rate) { conditions_.set_rate(rate); },
      [&](const SetCapacity& capacity) {
        const bool is_usual = capacity.messages_per_second == 0;
        conditions_.capacity = is_usual ? usual_capacity_ : capacity.messages_per_second;
      },
      [](const StepClock&) {},
      [&](const OfPrograms auto&) { apply_to_programs(fault); },
      [&](const Suspend& suspend) {
        happens = !nodes_[suspend.node].dead && !std::exchange(nodes_[suspend.node].frozen, true);
      },
      [&](const TakeSnapshot& snapshot) {
        Node& node = nodes_[snapshot.node];
        happens = !node.dead && !node.frozen && !node.leaving && !node.wiped;
        if (happens) node.has_snapshot = true;
      },
      [&](const RestoreBackup& restore) {
        happens = nodes_[restore.node].has_snapshot;
        if (happens) replace_process(nodes_[restore.node]);
      },
      [&](const RevertMemory& revert) {
        Node& node = nodes_[revert.node];
        happens = node.has_snapshot && !node.dead && !node.frozen;
        if (happens) replace_process(node);
      },
      [&](const CloneDisk& clone) {
        happens = !nodes_[clone.original].has_left && !nodes_[clone.original].wiped;
        if (!happens) return;
        replace_process(nodes_[clone.node]);
        nodes_[clone.node].has_snapshot = false;
      }};
  std::visit(on, fault);
  return happens;
}

void FaultState::apply_to_programs(const Fault& fault) {
  const FaultStep step = step_of(fault);
  std::erase_if(of_programs_, [&](const Fault& earlier) {
    return step_of(earlier).kind == step.kind && node_of(earlier) == node_of(fault);
  });
  if (step.role == FaultStep::Role::start || step.role == FaultStep::Role::setting) {
    of_programs_.push_back(fault);
  }
}

bool FaultState::join(Node& node) {
  node.join_waits = node.leaving;
  if (!node.dead) return false;
  node.dead = node.has_left = node.wiped = node.has_snapshot = false;
  return true;
}

void FaultState::replace_process(Node& node) {
  node = {.clock_rate = node.clock_rate, .disk = node.disk, .has_snapshot = node.has_snapshot};
}

std::optional<StallLinks> FaultState::end_stall(Time now) {
  auto& stalls = conditions_.stalls;
  const auto found = std::find_if(stalls.begin(), stalls.end(),
                                  [now](const auto& stall) { return stall.ends_at <= now; });
  if (found == stalls.end()) return std::nullopt;
  StallLinks over = std::move(found->fault);
  stalls.erase(found);
  return over;
}

void FaultState::end_all() {
  conditions_ = Conditions(static_cast<std::uint32_t>(nodes_.size()), usual_latency_);
  conditions_.capacity = usual_capacity_;
  partition_.reset();
  held_.clear();
  of_programs_.clear();
  for (Node& node : nodes_) {
    node = {.wiped = node.wiped, .leaving = node.leaving, .join_waits = node.join_waits};
  }
}

bool FaultState::is_in_force(const Fault& fault) const {
  const auto is =
      Match{[&](const StartPartition&) { return partition_.has_value(); },
            [&](const CutLinks& cut) {
              return any_link(cut.links, [&](auto source, auto destination) {
                return conditions_.cuts.is_cut_by_itself(source, destination);
              });
            },
            [&](const SetLatency& latency) {
              if (latency.model == usual_latency_) return false;
              if (!latency.links) return conditions_.latency == latency.model;
              return any_link(*latency.links, [&](auto source, auto destination) {
                return conditions_.link_latencies.get(source, destination) == latency.model;
              });
            },
            [&](const SetLoss& loss) {
              return loss.probability > 0 && loss.probability == conditions_.loss;
            },
            [&](const SetDuplication& twice) {
              return twice.probability > 0 && twice.probability == conditions_.duplication;
            },
            [&](const SetReordering& reordering) {
              return reordering.probability > 0 && reordering == conditions_.reordering;
            },
            [&](const HoldMessage& hold) {
              return std::find(held_.begin(), held_.end(), hold.message) != held_.end();
            },
            [&](const OfPrograms auto&) { return std::ranges::count(of_programs_, fault) > 0; },
            [&](const Kill& kill) { return nodes_[kill.node].dead; },
            [&](const Pause& pause) { return nodes_[pause.node].frozen; },
            [&](const Suspend& suspend) { return nodes_[suspend.node].frozen; },
            [&](const SetLinkRate& rate) {
              return rate.bytes_per_second > 0 && any_link(rate.links, [&](auto from, auto to) {
                       return conditions_.rate_of(from, to) == rate.bytes_per_second;
                     });
            },
            [&](const SetCapacity& capacity) {
              return capacity.messages_per_second == conditions_.capacity &&
                     conditions_.capacity != usual_capacity_;
            },
            [&](const SetClockRate& rate) {
              return rate.parts_per_million != 0 &&
                     rate.parts_per_million == nodes_[rate.node].clock_rate;
            },
            [&](const SetDisk& disk) {
              return !disk.state.is_usual() && disk.state == nodes_[disk.node].disk;
            },
            [&](const WipeDisk& wipe) { return nodes_[wipe.node].wiped; },
            [&](const Leave& leave) {
              return nodes_[leave.node].leaving && !nodes_[leave.node].join_waits;
            },
            [&](const Left& left) { return nodes_[left.node].has_left; },
            [](const OneOf<StopPartition, MendLinks, Restart, Resume, StallLinks, LoseMessage, DoubleMessage, ReleaseMessage, Join, RemoveMember, MoveNode, StepClock, TakeSnapshot, RestoreBackup, RevertMemory, CloneDisk> auto&) { return false; }};
  return std::visit(is, fault);
}

bool FaultState::is_broken() const {
  return partition_ || conditions_.cuts.any_between_nodes() || !conditions_.stalls.empty() ||
         std::any_of(nodes_.begin(), nodes_.end(),
                     [](const Node& node) { return node.dead || node.frozen; });
}

bool FaultState::is_faulty() const {
  return is_broken() || conditions_.cuts.any() || conditions_.latency != usual_latency_ ||
         !conditions_.link_latencies.empty() || conditions_.loss > 0 ||
         conditions_.duplication > 0 || conditions_.reordering.probability > 0 || !held_.empty() ||
         !conditions_.link_rates.empty() || conditions_.capacity != usual_capacity_ ||
         !of_programs_.empty() || std::any_of(nodes_.begin(), nodes_.end(), [](const Node& node) {
           return node.clock_rate != 0 || !node.disk.is_usual();
         });
}

bool FaultState::connected(std::uint32_t a, std::uint32_t b) const {
  const auto flows = [this](std::uint32_t source, std::uint32_t destination) {
    return !conditions_.cuts.contains(source, destination) &&
           !conditions_.is_stalled(source, destination);
  };
  return flows(a, b) && flows(b, a);
}

std::vector<std::vector<std::uint32_t>> FaultState::components() const {
  std::vector<std::vector<std::uint32_t>> components;
  std::vector<bool> found(nodes_.size());  // or in none
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    found[node] = nodes_[node].dead || nodes_[node].frozen;
  }
  for (std::uint32_t first = 0; first < nodes_.size(); ++first) {
    if (found[first]) continue;
    found[first] = true;
    std::vector<std::uint32_t> component{first};
    for (std::size_t next = 0; next < component.size(); ++next) {
      for (std::uint32_t other = 0; other < nodes_.size(); ++other) {
        if (found[other] || !connected(component[next], other)) continue;
        found[other] = true;
        component.push_back(other);
      }
    }
    std::sort(component.begin(), component.end());
    components.push_back(std::move(component));
  }
  return components;
}

bool FaultState::concerns_components(const Fault& fault) const {
  if (std::holds_alternative<StopPartition>(fault)) return partition_.has_value();
  return is_one_of<StartPartition, CutLinks, MendLinks, StallLinks, Kill, Restart, Pause, Resume,
                   Join, Left, Suspend, RestoreBackup, RevertMemory, CloneDisk>(fault);
}

}  // namespace bruit::workbench
