#include "bruit/simulator/invariants/members/key_checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <variant>

namespace bruit::workbench {
namespace {

// docs/agent/guarantees.md: a member notices a revert if its wall clock steps by this much.
constexpr core::Duration noticed_step = std::chrono::seconds(1);

}  // namespace

KeyChecker::KeyChecker(std::vector<std::string> names, const MemberChecker& log)
    : names_(std::move(names)), log_(log), machines_(names_.size()) {}

void KeyChecker::on_event(std::uint32_t node, const MemberEvent& event, core::Time now) {
  now_ = now;
  std::visit(
      [&](const auto& each) {
        if constexpr (requires { this->on(node, each); }) on(node, each);
      },
      event);
}

void KeyChecker::on_clock_rate(std::int64_t parts_per_million) {
  drift_ = std::max(drift_, static_cast<double>(parts_per_million) / 1e6);
}

void KeyChecker::violated(Invariant invariant, std::uint32_t node, Number number,
                          const std::string& what) {
  if (!reported_.insert(number).second) return;
  const Operation& operation = operations_[number];
  const char* const kind = operation.is_touch ? "touch" : operation.is_delete ? "delete" : "write";
  findings_.push_back(
      {invariant, now_,
       fmt::format("{} {} of key {}: {} {}", kind, number, operation.key, names_[node], what)});
}

void KeyChecker::violated(Invariant invariant, std::uint32_t node, const std::string& what) {
  findings_.push_back({invariant, now_, names_[node] + " " + what});
}

bool KeyChecker::counts(const Copy& copy, const Operation& operation) {
  if (!operation.id) return false;
  const auto [origin, number] = *operation.id;
  const auto next = copy.counts.upper_bound({origin, operation.hash});
  if (next == copy.counts.begin()) return false;
  const auto& [place, count] = *std::prev(next);
  return place.first == origin && number < count;
}

// --- Processes and disks ---

void KeyChecker::on(std::uint32_t node, const member_event::Started& event) {
  State& machine = machines_[node];
  machine = {.disk = machine.disk,
             .member = event.id,
             .is_running = true,
             .has_journal = event.has_journal,
             .has_other_seed = event.has_other_seed,
             .bytes_max = event.key_bytes_max,
             .wait_max = event.key_wait_max,
             .unfed = machine.disk.unfed};
  for (const auto& [origin, count] : log_.memory_of(node).counts()) {
    if (origin.node == event.id) machine.own_values[origin] = count;
  }
  if (event.has_seed_of_all) begin_debt(node);
}

void KeyChecker::on(std::uint32_t node, const member_event::Stopped& /*event*/) {
  Machine& machine = machines_[node];
  note_holder(node);
  machine.waits.clear();
  if (!machine.has_journal) destroy_safe_copy(node, {});
  machine.is_running = false;
  machine.held = {};
  end_witness(node);
}

void KeyChecker::on(std::uint32_t node, const member_event::RosterChanged& event) {
  Machine& machine = machines_[node];
  machine.is_sole =
      event.present == 0 && event.timed_out == 0 && (event.departed > 0 || !machine.has_other_seed);
  machine.was_sole = machine.was_sole || (machine.is_leaving && machine.is_sole);
}

void KeyChecker::on(std::uint32_t node, const member_event::BeganLeaving& /*event*/) {
  machines_[node].is_leaving = true;
  machines_[node].was_sole = machines_[node].is_sole;
}

void KeyChecker::on(std::uint32_t node, const member_event::Left& /*event*/) {
  note_holder(node);
  machines_[node].has_left = true;
  end_witness(node);
}

void KeyChecker::on(std::uint32_t node, const member_event::DiskErased& /*event*/) {
  destroy_safe_copy(node, {});
  machines_[node].disk = {};
}

void KeyChecker::on(std::uint32_t node, const member_event::BackupRestored& /*event*/) {
  destroy_safe_copy(node, machines_[node].snapshot.disk.keys);
  machines_[node].disk = machines_[node].snapshot.disk;
}

void KeyChecker::on(std::uint32_t node, const member_event::DiskCloned& event) {
  destroy_safe_copy(node, machines_[event.original].disk.keys);
  machines_[node].disk = machines_[event.original].disk;
  machines_[node].forgot_at = machines_[event.original].forgot_at = core::Time::max();
}

void KeyChecker::on(std::uint32_t node, const member_event::SnapshotTaken& /*event*/) {
  for (std::uint32_t other = 0; other < machines_.size(); ++other) note_holder(other);
  machines_[node].snapshot = machines_[node];
}

void KeyChecker::on(std::uint32_t node, const member_event::Reverted& event) {
  Machine& machine = machines_[node];
  note_holder(node);
  // They may now be published although the writes before them fail.
  for (const ElementId value : event.pending) promises_.erase(value);
  destroy_safe_copy(node, safe_copy(machine.snapshot));
  static_cast<State&>(machine) = machine.snapshot;
  machine.may_reuse_ids = true;
  for (const Number number : machine.pending) operations_[number].is_replayed = true;
  end_witness(node);
  check_readiness(node);
}

void KeyChecker::on(std::uint32_t node, const member_event::TookNewId& event) {
  note_holder(node);
  machines_[node].former_ids.insert(std::exchange(machines_[node].member, event.id));
  machines_[node].forgot_at = std::max(machines_[node].forgot_at, now_);
}

const KeyChecker::Copy& KeyChecker::safe_copy(const State& machine) {
  return machine.has_journal ? machine.disk.keys : machine.held.copy;
}

// A leaving member may have found its heir already, so its copy protects nothing. The end of a
// member that has left is no fault.
void KeyChecker::destroy_safe_copy(std::uint32_t node, const Copy& remaining) {
  Machine& victim = machines_[node];
  victim.forgot_at = std::max(victim.forgot_at, now_);
  if (victim.has_left && !victim.was_sole) return;
  for (Operation& operation : operations_) {
    if (!counts(safe_copy(victim), operation) || counts(remaining, operation)) continue;
    const auto protects = [&](const Machine& other) {
      return &other != &victim && !other.is_leaving && counts(safe_copy(other), operation);
    };
    if (std::ranges::any_of(machines_, protects)) continue;
    operation.excuse = victim.has_left ? Exception::key_given_up : Exception::key_destroyed;
  }
}

// --- Operations ---

// A write or a delete replaces all rows of its key. A touch replaces the other touches of its
// write, and the writes below that.
std::vector<KeyChecker::Number> KeyChecker::seen_by(const Machine& machine,
                                                    const Operation& operation) const {
  std::vector<Number> seen(machine.held.copy.rows.begin(), machine.held.copy.rows.end());
  if (operation.staged) seen.push_back(*operation.staged);
  std::erase_if(seen, [&](Number number) {
    const Operation& row = operations_[number];
    if (row.key != operation.key || !operation.is_touch) return row.key != operation.key;
    if (!operation.target) return true;
    return row.is_touch ? row.target != operation.target
                        : !ranks_below(row, operations_[*operation.target]);
  });
  return seen;
}

void KeyChecker::on(std::uint32_t node, const member_event::KeyIssued& event) {
  Machine& machine = machines_[node];
  const auto number = static_cast<Number>(operations_.size());
  operations_.push_back({event, now_, node, machine.member});
  machine.pending.insert(number);
  add_to_basis(node, number);
  const std::vector<Number> seen = seen_by(machine, operations_.back());
  for (const Number row : seen) operations_[row].seen_by.push_back(number);
  if (!event.is_touch && event.id.has_value() != (!event.is_delete || !seen.empty())) {
    violated(Invariant::validity, node, number, event.id ? "numbered it" : "did not number it");
  }
  if (event.target) operations_[*event.target].touches.push_back(number);

  const auto offset = std::exchange(machine.clock_offset, event.clock_offset);
  if (!offset || std::chrono::abs(*offset - event.clock_offset) >= noticed_step) {
    machine.may_reuse_ids = false;
  }
  if (!event.id) return;
  const auto [first, is_new] = by_id_.emplace(*event.id, number);
  if (is_new) return;
  if (!machine.may_reuse_ids) violated(Invariant::validity, node, number, "used its number before");
  operations_[first->second].shares_its_id = operations_[number].shares_its_id = true;
}

void KeyChecker::on(std::uint32_t node, const member_event::KeyCompleted& event) {
  Machine& machine = machines_[node];
  Operation& operation = operations_[event.operation];
  machine.pending.erase(event.operation);
  (event.is_acknowledged ? operation.is_acknowledged : operation.is_refused) = true;
  operation.acknowledged_at = now_;
  // A process that has dropped the write before could not wait for this touch.
  if (event.is_acknowledged && operation.target && operations_[*operation.target].has_expired) {
    excused_[Exception::key_touch_lost].insert(event.operation);
  }
  if (event.is_acknowledged && operation.id && !counts(safe_copy(machine), operation)) {
    violated(Invariant::no_loss, node, event.operation, "acknowledged it before it was durable");
  }
}

// --- Copies ---

bool KeyChecker::is_replaced(const Copy& copy, const Operation& operation) const {
  return std::ranges::any_of(operation.seen_by, [&](Number later) {
    return !operations_[later].shares_its_id && counts(copy, operations_[later]);
  });
}

void KeyChecker::check_copy(std::uint32_t node, const Copy& copy, const std::string& place) {
  for (Number number = 0; number < operations_.size(); ++number) {
    const Operation& operation = operations_[number];
    const bool is_counted = counts(copy, operation);
    const bool is_held = copy.rows.contains(number);
    const bool took_effect = is_held || (is_counted && !operation.shares_its_id);
    if (took_effect && operation.is_refused && !operation.is_replayed) {
      violated(Invariant::validity, node, number, "has it " + place + ", although it was refused");
    }
    if (is_held && (!is_counted || is_replaced(copy, operation))) {
      violated(
          Invariant::validity, node, number,
          "holds it " + place + (is_counted ? " after it was replaced" : " without its count"));
    }
    if (is_counted && !is_held && !operation.is_delete) check_absent(node, copy, number, place);
  }
}

void KeyChecker::check_absent(std::uint32_t node, const Copy& copy, Number number,
                              const std::string& place) {
  const Operation& operation = operations_[number];
  if (operation.has_expired || is_replaced(copy, operation)) return;
  if (operation.target && !copy.rows.contains(*operation.target)) return;
  if (operation.shares_its_id) {
    excused_[Exception::key_renumbered].insert(number);
  } else if (std::ranges::none_of(operation.seen_by,
                                  [&](Number later) { return counts(copy, operations_[later]); })) {
    violated(Invariant::no_loss, node, number, "lacks it " + place + ", but nothing replaced it");
  }
}

void KeyChecker::on(std::uint32_t node, const member_event::KeysHeld& event) {
  Machine& machine = machines_[node];
  if (!machine.held.is_complete) machine.incomplete_at = now_;
  const bool has_dropped_early = event.dropped_early > machine.held.dropped_early;
  const Copy before = std::exchange(machine.held, event).copy;
  if (!machine.has_basis) begin_basis(node);
  for (const Number row : before.rows) {
    if (is_replaced(event.copy, operations_[row])) machine.dropped.insert(row);
  }
  for (const Number row : event.copy.rows) {
    const bool is_new = machine.held_since.emplace(row, event.clock).second;
    if (!is_new && !before.rows.contains(row)) {
      violated(Invariant::validity, node, row, "holds it again after dropping it");
    } else if (machine.dropped.contains(row)) {
      excused_[Exception::key_shown_again].insert(row);
    }
  }
  check_drops(node, has_dropped_early && may_have_needed_room(node, before));
  check_copy(node, event.copy, "in memory");
  check_reads(node);
  check_readiness(node);
}

void KeyChecker::on(std::uint32_t node, const member_event::KeysStored& event) {
  if (std::exchange(machines_[node].disk.keys, event.copy) == event.copy) return;
  check_copy(node, event.copy, "on disk");
}

// --- The end ---

std::vector<std::uint32_t> KeyChecker::survivors() const {
  std::vector<std::uint32_t> nodes;
  for (std::uint32_t node = 0; node < machines_.size(); ++node) {
    if (machines_[node].is_running && !machines_[node].has_left) nodes.push_back(node);
  }
  return nodes;
}

std::optional<std::pair<std::uint32_t, std::uint32_t>> KeyChecker::find_difference() const {
  const std::vector<std::uint32_t> nodes = survivors();
  for (const std::uint32_t node : nodes) {
    const member_event::KeysHeld &first = machines_[nodes[0]].held, &other = machines_[node].held;
    const auto is_same_read = [](const auto& one, const auto& another) {
      return one.second.write == another.second.write;
    };
    // After a step of a clock, check_reads() has judged each read by itself.
    if (first.copy.counts != other.copy.counts || first.is_complete != other.is_complete ||
        lasting_rows(first.copy) != lasting_rows(other.copy) ||
        (!has_any_stepped() && !std::ranges::equal(first.reads, other.reads, is_same_read))) {
      return std::pair(nodes[0], node);
    }
  }
  return std::nullopt;
}

bool KeyChecker::has_converged() const {
  // Members that are all incomplete may be in a cold start, which ends on one after the other.
  const auto is_changing = [this](std::uint32_t node) {
    const Machine& machine = machines_[node];
    return shows_short_lived(machine) || !machine.unfed.empty() || !machine.held.is_complete;
  };
  return !find_difference() && std::ranges::none_of(survivors(), is_changing);
}

void KeyChecker::finish(core::Time now, MemberChecker::Report& report) {
  now_ = now;
  const std::vector<std::uint32_t> nodes = survivors();
  if (const auto pair = find_difference()) {
    findings_.push_back({Invariant::convergence, now,
                         fmt::format("{} and {} end with different keys", names_[pair->first],
                                     names_[pair->second])});
  } else if (std::ranges::any_of(
                 nodes, [this](auto node) { return shows_short_lived(machines_[node]); })) {
    findings_.push_back({Invariant::validity, now, "the members end with a key that has expired"});
  }
  for (const std::uint32_t node : nodes) {
    if (machines_[node].unfed.empty()) continue;
    violated(Invariant::no_loss, node, "ends with an entry that has not entered its feed");
  }
  for (Number number = 0; number < operations_.size() && !nodes.empty(); ++number) {
    const Operation& operation = operations_[number];
    const auto has_it = [&](std::uint32_t node) {
      return counts(machines_[node].held.copy, operation);
    };
    if (!operation.is_acknowledged || !operation.id || std::ranges::any_of(nodes, has_it)) continue;
    if (operation.excuse) {
      excused_[*operation.excuse].insert(number);
    } else {
      violated(Invariant::no_loss, nodes[0], number, "and all other members end without it");
    }
  }
  report.findings.append_range(findings_);
  for (const auto& [exception, numbers] : excused_) {
    report.exceptions[static_cast<std::size_t>(exception)] = numbers.size();
  }
  report.exceptions[static_cast<std::size_t>(Exception::key_ready_without)] +=
      values_ready_without_;
}

}  // namespace bruit::workbench
