// The part of key_checker.h that checks when a process becomes ready.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/simulator/invariants/members/key_checker.h"

namespace bruit::workbench {
namespace {

// docs/agent/guarantees.md: a member gives up on those that are silent for this long.
constexpr core::Duration patience_at_start = std::chrono::seconds(15);

void lower_to(std::map<core::Origin, std::uint64_t>& counts, const MemberMemory& memory) {
  for (auto& [origin, count] : counts) count = std::min(count, memory.count(origin));
}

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
  if (debt.witnesses.empty()) return;
  debt.values = log_.memory_of(*debt.witnesses.begin()).counts();
  for (std::uint32_t other = 0; other < machines_.size(); ++other) {
    if (machines_[other].held.is_ready) lower_to(debt.values, log_.memory_of(other));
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
  // docs/agent/guarantees.md: copies of a data directory are one member until they have met.
  const auto has_clone = [&](std::uint32_t witness) {
    return std::ranges::count_if(machines_, [&](const Machine& other) {
             return other.is_running && other.member == machines_[witness].member;
           }) > 1;
  };
  // The keys and the values come in separate messages, so only one of them may come from the copy
  // that is ready.
  for (std::uint32_t other = 0; other < machines_.size(); ++other) {
    if (other != node && machines_[other].held.is_ready && has_clone(other))
      machine.debt.values.clear();
  }
  if (!machine.held.is_ready) return;
  const auto is_lacking = [&](Number number) {
    return !counts(machine.held.copy, operations_[number]);
  };
  const bool has_witness = !std::ranges::all_of(machine.debt.witnesses, has_clone);
  const bool has_waited = machine.held.clock >= since + patience_at_start;
  const Debt debt = std::exchange(machine.debt, {});
  for (const Number number : debt.operations) {
    if (!has_witness || !is_lacking(number)) continue;
    if (has_waited) {
      excused_[Exception::key_ready_without].insert(number);
    } else {
      violated(Invariant::no_loss, node, number, "is ready without it");
    }
  }
  const MemberMemory& memory = log_.memory_of(node);
  std::uint64_t lacking = 0;
  for (const auto& [origin, count] : debt.values) {
    if (has_witness) lacking += count - std::min(count, memory.count(origin));
  }
  if (has_waited) {
    values_ready_without_ += lacking;
  } else if (lacking > 0) {
    violated(
        Invariant::no_loss, node,
        fmt::format("is ready without {} of the values of its peers, and without a gap", lacking));
  }
  // Another process may now become ready through this one.
  for (Machine& other : machines_) {
    std::erase_if(other.debt.operations, is_lacking);
    lower_to(other.debt.values, memory);
  }
}

}  // namespace bruit::workbench
