#include "bruit/workbench/runs/storm_guard.h"

#include <fmt/format.h>

#include <string_view>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/workbench/warnings/conduct_log.h"

namespace bruit::workbench {

StormGuard::StormGuard(Engine& engine, const MessageGrowth& growth, const EarlyRetries& retries,
                       OnStorm on_storm)
    : engine_(engine), growth_(growth), retries_(retries), on_storm_(std::move(on_storm)) {}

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

  if (!engine_.options().environment.virtual_time || engine_.early_end()) return;
  const auto stop = [&](std::string_view advice) {
    engine_.end_early(
        {EarlyEnd::Kind::over_budget,
         fmt::format("The test was stopped, because the nodes sent {} messages for {}.{}", sent_,
                     count_of(operations, "operation"), advice)});
  };
  // These only pile up, and their note has the advice.
  if (const auto retries = retries_.diagnosis(); retries && retries->is_endless) return stop("");
  if (received_ < allowance) return;
  const std::uint64_t nodes = engine_.options().load.nodes.size();
  const std::uint64_t per_operation = ConductLog::storm_per_operation_and_node * nodes * nodes;
  const bool grows_exponentially = growth_.finding(engine_).has_value();
  if (!grows_exponentially && received_ < allowance + per_operation * operations) return;
  stop(
      " Check that a node does not forward a value that it already knows. If the messages are "
      "intended, run the test in real time.");
}

}  // namespace bruit::workbench
