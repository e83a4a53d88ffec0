#include "bruit/workbench/faults/scenario.h"

#include <algorithm>

#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/network/packet.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {
namespace {

struct Fits {
  std::uint32_t count;

  bool operator()(const Links& links) const {
    return all(links.sources) && all(links.destinations);
  }
  bool operator()(const StartPartition& partition) const {
    return partition.grudge.size() == count &&
           std::all_of(partition.grudge.begin(), partition.grudge.end(),
                       [this](const auto& dropped) { return all(dropped); });
  }
  bool operator()(const CutLinks& cut) const { return with_services()(cut.links); }
  bool operator()(const MendLinks& mend) const { return with_services()(mend.links); }
  bool operator()(const SetLatency& latency) const {
    return !latency.links || (*this)(*latency.links);
  }
  bool operator()(const StallLinks& stall) const { return !stall.links || (*this)(*stall.links); }
  bool operator()(const SetLinkRate& rate) const { return (*this)(rate.links); }
  bool operator()(const CloneDisk& clone) const {
    return clone.node < count && clone.original < count;
  }
  bool operator()(const RemoveMember& removal) const {
    return removal.node < count && removal.removed < count;
  }
  bool operator()(const StrikeSegment& strike) const {
    return all({strike.link.from, strike.link.to, strike.replica.value_or(0)});
  }
  bool operator()(const OverlapRequests& overlap) const {
    const HostLink held = overlap.hold ? overlap.hold->link : overlap.link;
    return all({overlap.link.from, overlap.link.to, held.from, held.to, overlap.replica.value_or(0)});
  }
  bool operator()(const HideOutage& outage) const { return outage.host < count; }
  template <typename OfLink>
    requires requires(const OfLink& fault) { fault.link; }
  bool operator()(const OfLink& fault) const {
    const std::optional<HostLink> link = fault.link;
    return !link || std::max(link->from, link->to) < count;
  }
  template <typename OfMessage>
    requires requires(const OfMessage& fault) { fault.message; }
  bool operator()(const OfMessage& fault) const {
    return fault.message.source < count && fault.message.destination < count;
  }
  template <typename OfNode>
    requires requires(const OfNode& fault) { fault.node; }
  bool operator()(const OfNode& fault) const {
    return fault.node < count;
  }
  template <typename OfAll>
    requires(
        !requires(const OfAll& fault) { fault.node; } &&
        !requires(const OfAll& fault) { fault.link; } &&
        !requires(const OfAll& fault) { fault.message; })
  bool operator()(const OfAll&) const {
    return true;
  }

  Fits with_services() const { return {count + service_count}; }
  bool all(const std::vector<std::uint32_t>& nodes) const {
    return std::all_of(nodes.begin(), nodes.end(),
                       [this](std::uint32_t node) { return node < count; });
  }
};

}  // namespace

bool concerns_node(const Fault& fault) { return node_of(fault).has_value(); }

std::optional<std::uint32_t> node_of(const Fault& fault) {
  return std::visit(
      [](const auto& each) -> std::optional<std::uint32_t> {
        if constexpr (requires { each.node; }) {
          return each.node;
        } else {
          return std::nullopt;
        }
      },
      fault);
}

bool needs_open_cluster(const Fault& fault) { return needs_open_cluster(row_of(fault).hosts); }

bool needs_open_cluster(const Scenario& scenario) {
  return std::ranges::any_of(
      scenario.faults, [](const TimedFault& timed) { return needs_open_cluster(timed.fault); });
}

bool is_open_cluster(const TestOptions& options) {
  if (options.environment.random_options || options.load.keys) return true;
  if (options.faults.scenario != nullptr) return needs_open_cluster(*options.faults.scenario);
  return std::ranges::any_of(options.faults.kinds, [](const auto& entry) {
    return needs_open_cluster(row_of(entry.first).hosts);
  });
}

bool undoes_step(const Fault& second, const Fault& first) {
  const auto* const step = std::get_if<StepClock>(&first);
  return step != nullptr && second == Fault(StepClock{step->node, -step->by});
}

Duration longest_shutdown(const Scenario& scenario) {
  const bool has_stop = std::ranges::any_of(scenario.faults, [](const TimedFault& timed) {
    const auto* const kill = std::get_if<Kill>(&timed.fault);
    return kill != nullptr && kill->is_stop;
  });
  return has_stop ? stop_grace_period : Duration();
}

bool is_power_cut(const Fault& fault) {
  const auto* const kill = std::get_if<Kill>(&fault);
  return kill != nullptr && kill->cuts_power;
}

bool has_power_cut(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, is_power_cut, &TimedFault::fault);
}

bool counts_calls(const Fault& fault) {
  const auto* const kill = std::get_if<Kill>(&fault);
  const auto* const disk = std::get_if<SetDisk>(&fault);
  return (kill != nullptr && kill->before_change > 0) ||
         (disk != nullptr && disk->state.free_blocks > 0);
}

bool needs_sandbox(const Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [](const TimedFault& timed) {
    return row_of(timed.fault).hosts == FaultHosts::sandbox || needs_sockets(step_of(timed.fault).kind) || counts_calls(timed.fault);
  });
}

const NthMessage* message_of(const Fault& fault) {
  return std::visit(
      [](const auto& each) -> const NthMessage* {
        if constexpr (requires { each.message; }) {
          return &each.message;
        } else {
          return nullptr;
        }
      },
      fault);
}

bool fits(const Fault& fault, std::uint32_t node_count) {
  return std::visit(Fits{node_count}, fault);
}

}  // namespace bruit::workbench
