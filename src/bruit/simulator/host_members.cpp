#include "bruit/simulator/host_members.h"

#include <stdexcept>

#include "bruit/simulator/members/cluster_options.h"
#include "bruit/simulator/members/member_host.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {

std::unique_ptr<SimulatedHost> host_members(const SimulationOptions& options,
                                            HostContext& context) {
  if (options.strategy.kind != core::StrategyKind::rounds) {
    throw std::logic_error("only the strategy rounds supports members that join and leave");
  }
  const TestOptions& test = options.test;
  const bool has_snapshots =
      test.faults.scenario != nullptr
          ? has_fault<TakeSnapshot>(*test.faults.scenario)
          : test.faults.has(FaultKind::restore) || test.faults.has(FaultKind::revert);
  return std::make_unique<MemberHost>(
      cluster_options(test, options.strategy.rounds), test, context,
      has_snapshots ? MemberHost::Snapshots::possible : MemberHost::Snapshots::none);
}

}  // namespace bruit::workbench
