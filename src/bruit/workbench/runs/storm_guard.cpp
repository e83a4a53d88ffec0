#include "bruit/workbench/runs/storm_guard.h"

#include <fmt/format.h>

#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/workbench/warnings/conduct_log.h"

namespace bruit::workbench {

StormGuard::StormGuard(Engine& engine, const MessageGrowth& growth, OnStorm on_storm)
    : engine_(engine), growth_(growth), on_storm_(std::move(on_storm)) {}

void StormGuard::on_received(const Packet& packet, Time /*now*/) {
  if (packet.source.is_node()) ++received_;
}

void StormGuard::on_sent(const Packet& packet) {
  constexpr std::uint64_t messages_between_checks = 1000;
  // These take a few seconds, and are more than any reference solution sends.
  constexpr std::uint64_t notice_min = 20'000;
  constexpr std::uint64_t notice_per_operation = 100;
  // Gossip on a short timer sends many messages even without an operation.
  constexpr std::uint64_t allowance = 100'000;
  if (!packet.source.is_node() || ++sent_ % messages_between_checks != 0) return;

  const MessageGrowth::TypeCount most = growth_.most_frequent();
  const std::uint64_t operations = engine_.progress(engine_.now()).operations;
  if (most.count < notice_min || most.count < notice_per_operation * operations) return;
  if (on_storm_) std::exchange(on_storm_, {})(most, operations);

  if (!engine_.options().environment.virtual_time || received_ < allowance || engine_.early_end())
    return;
  const std::uint64_t nodes = engine_.options().load.nodes.size();
  const std::uint64_t per_operation = ConductLog::storm_per_operation_and_node * nodes * nodes;
  const bool grows_exponentially = growth_.finding(engine_).has_value();
  if (!grows_exponentially && received_ < allowance + per_operation * operations) return;
  engine_.end_early(
      {EarlyEnd::Kind::over_budget,
       fmt::format("The test was stopped, because the nodes sent {} messages for {}. Check that a "
                   "node does not forward a value that it already knows. If the messages are "
                   "intended, run the test in real time.",
                   sent_, count_of(operations, "operation"))});
}

}  // namespace bruit::workbench
