// The part of key_checker.h that checks when a process becomes ready.
#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/workbench/simulator/invariants/members/key_checker.h"

namespace bruit::workbench {
namespace {

// docs/agent/keys.md: a member gives up on those that are silent for this long.
constexpr core::Duration patience_at_start = std::chrono::seconds(15);

}  // namespace

void KeyChecker::begin_debt(std::uint32_t node) {
  Debt& debt = machines_[node].debt = {};
  for (std::uint32_t other = 0; other < machines_.size(); ++other) {
    if (machines_[other].held.is_ready && !machines_[other].has_left) debt.witnesses.insert(other);
  }
  for (Number number = 0; number < operations_.size() && !debt.witnesses.empty(); ++number) {
    const auto lacks_it = [&](const Machine& other) {
      return other.held.is_ready && !counts(other.held.copy, operations_[number]);
    };
    if (std::ranges::none_of(machines_, lacks_it)) debt.operations.push_back(number);
  }
}

void KeyChecker::end_witness(std::uint32_t node) {
  machines_[node].debt = {};
  for (Machine& machine : machines_) {
    machine.debt.witnesses.erase(node);
    if (machine.debt.witnesses.empty()) machine.debt = {};
  }
}

void KeyChecker::check_readiness(std::uint32_t node) {
  Machine& machine = machines_[node];
  const core::Time since = machine.debt.since.value_or(machine.held.clock);
  machine.debt.since = since;
  if (!machine.held.is_ready) return;
  const auto is_lacking = [&](Number number) {
    return !counts(machine.held.copy, operations_[number]);
  };
  // docs/agent/keys.md: copies of a data directory are one member until they have met.
  const auto has_clone = [&](std::uint32_t witness) {
    return std::ranges::count_if(machines_, [&](const Machine& other) {
             return other.is_running && other.member == machines_[witness].member;
           }) > 1;
  };
  const bool has_witness = !std::ranges::all_of(machine.debt.witnesses, has_clone);
  for (const Number number : std::exchange(machine.debt, {}).operations) {
    if (!has_witness || !is_lacking(number)) continue;
    if (machine.held.clock >= since + patience_at_start) {
      excused_[Exception::key_ready_without].insert(number);
    } else {
      violated(Invariant::no_loss, node, number, "is ready without it");
    }
  }
  // Another process may now become ready through this one.
  for (Machine& other : machines_) std::erase_if(other.debt.operations, is_lacking);
}

}  // namespace bruit::workbench
