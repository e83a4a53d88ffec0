// The part of key_checker.h that checks the results of waits for copies.
#include <fmt/format.h>

#include <algorithm>

#include "bruit/simulator/invariants/members/key_checker.h"

namespace bruit::workbench {
namespace {

// docs/agent/guarantees.md: a wait does not cover what an interrupted sync has brought.
bool counts_at_all_hashes(const member_event::KeyCopy& copy,
                          const std::pair<std::uint64_t, std::uint64_t>& id) {
  const auto [origin, number] = id;
  auto step = copy.counts.find({origin, 0});
  if (step == copy.counts.end()) return false;
  for (; step != copy.counts.end() && step->first.first == origin; ++step) {
    if (step->second <= number) return false;
  }
  return true;
}

}  // namespace

void KeyChecker::on(std::uint32_t node, const member_event::WaitBegan& event) {
  Machine& machine = machines_[node];
  Wait wait{.is_durable = event.is_durable, .values = machine.own_values};
  for (const auto& [number, cause] : machine.basis) {
    const Operation& operation = operations_[number];
    const bool is_complete =
        !cause || (operations_[*cause].is_acknowledged && !machine.pending.contains(*cause));
    if (is_complete && operation.id && counts_at_all_hashes(machine.held.copy, *operation.id)) {
      wait.operations.push_back(number);
    }
  }
  machine.waits[event.number] = std::move(wait);
}

bool KeyChecker::holds(std::uint32_t node, const Wait& wait, bool on_disk) const {
  const Machine& machine = machines_[node];
  if (!machine.is_running || (on_disk && !machine.has_journal)) return false;
  const MemberMemory& memory = log_.memory_of(node);
  const std::size_t items = on_disk ? log_.stored_of(node) : memory.items().size();
  const auto has_values = [&](const auto& values) {
    return memory.count(values.first, items) >= values.second;
  };
  const auto has_operation = [&](Number number) {
    return counts(on_disk ? machine.disk.keys : machine.held.copy, operations_[number]);
  };
  return std::ranges::all_of(wait.values, has_values) &&
         std::ranges::all_of(wait.operations, has_operation);
}

void KeyChecker::note_holder(std::uint32_t node, Wait& wait) const {
  if (holds(node, wait, wait.is_durable)) wait.holders.emplace(node, machines_[node].member);
}

void KeyChecker::note_holder(std::uint32_t node) {
  for (std::uint32_t other = 0; other < machines_.size(); ++other) {
    if (other == node) continue;
    for (auto& [number, wait] : machines_[other].waits) note_holder(node, wait);
  }
}

void KeyChecker::on(std::uint32_t node, const member_event::WaitEnded& event) {
  Wait wait = std::move(machines_[node].waits.at(event.number));
  machines_[node].waits.erase(event.number);
  for (std::uint32_t other = 0; other < machines_.size() && event.members > 0; ++other) {
    if (other != node) note_holder(other, wait);
  }
  if (event.members > wait.holders.size()) {
    violated(
        Invariant::no_loss, node,
        fmt::format("confirmed copies on {} other {}, but {} held all that it waited for",
                    event.members, wait.is_durable ? "disks" : "members", wait.holders.size()));
  }
  wait.values.clear();  // A member delivers an own value only when its disk has it.
  if (event.is_stored && !holds(node, wait, true)) {
    violated(Invariant::no_loss, node,
             "confirmed a copy on its own disk, which lacks a part of it");
  }
}

}  // namespace bruit::workbench
