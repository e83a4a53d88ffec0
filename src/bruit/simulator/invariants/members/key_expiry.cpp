// The part of key_checker.h that checks deadlines: when a write shows, and when it may be dropped.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "bruit/simulator/invariants/members/key_checker.h"

namespace bruit::workbench {
namespace {

// docs/agent/guarantees.md: a member waits for the touches that are acknowledged this long after
// its deadline.
constexpr core::Duration touch_patience = std::chrono::seconds(5);
// docs/agent/guarantees.md: a member follows its wall clock to within this much.
constexpr core::Duration wall_precision = std::chrono::milliseconds(10);
// A write with a shorter time to live expires before the run ends.
constexpr core::Duration short_ttl_max = std::chrono::minutes(1);

}  // namespace

void KeyChecker::on(std::uint32_t /*node*/, const member_event::KeyTravelled& event) {
  // The sender's reading of its wall clock and the receiver's can both be off.
  operations_[by_id_.at(event.id)].transit += event.transit + 2 * wall_precision;
}

void KeyChecker::on(std::uint32_t node, const member_event::WallClockStepped& /*event*/) {
  machines_[node].has_stepped = true;
}

bool KeyChecker::has_any_stepped() const {
  return std::ranges::any_of(machines_, &Machine::has_stepped);
}

bool KeyChecker::ranks_below(const Operation& write, const Operation& other) {
  return std::pair(write.stamp, write.id) < std::pair(other.stamp, other.id);
}

bool KeyChecker::may_have_passed(const Operation& operation, core::Time time,
                                 core::Duration margin) const {
  const core::Duration age = time - operation.issued_at + std::chrono::microseconds(1);
  return operation.ttl > core::Duration::zero() && age * (1 + drift_) >= operation.ttl + margin;
}

std::vector<KeyChecker::Number> KeyChecker::deadlines_of(const Copy& copy, Number write) const {
  std::vector<Number> deadlines = operations_[write].touches;
  std::erase_if(deadlines, [&](Number touch) {
    if (copy.rows.contains(write)) return !copy.rows.contains(touch);
    return !counts(copy, operations_[touch]) || is_replaced(copy, operations_[touch]);
  });
  if (deadlines.empty()) deadlines.push_back(write);
  return deadlines;
}

bool KeyChecker::may_have_expired(const Copy& copy, Number write, core::Time time,
                                  core::Duration margin) const {
  return std::ranges::all_of(deadlines_of(copy, write), [&](Number each) {
    return may_have_passed(operations_[each], time, margin);
  });
}

// --- Dropping ---

// A count then does not tell which touches a copy had.
bool KeyChecker::has_renumbered_touch(const Operation& write) const {
  const auto shares_its_id = [this](Number number) { return operations_[number].shares_its_id; };
  return std::ranges::any_of(write.touches, [&](Number touch) {
    return shares_its_id(touch) || std::ranges::any_of(operations_[touch].seen_by, shares_its_id);
  });
}

// docs/agent/guarantees.md: a member drops expired rows early only beyond twice its limit. Since
// its last report it has held at most the rows of `before`, and those that it has counted since.
bool KeyChecker::may_have_needed_room(std::uint32_t node, const Copy& before) const {
  const Machine& machine = machines_[node];
  std::size_t bytes = 0;
  for (Number number = 0; number < operations_.size(); ++number) {
    const Operation& operation = operations_[number];
    const bool is_new = counts(machine.held.copy, operation) && !counts(before, operation);
    if (is_new || before.rows.contains(number)) bytes += operation.bytes;
  }
  return bytes > 2 * machine.bytes_max;
}

// Finds the writes that this process is the first to drop because of their deadline. Its peers then
// drop them too, whatever their own deadlines.
void KeyChecker::check_drops(std::uint32_t node, bool has_dropped_early) {
  const member_event::KeysHeld& held = machines_[node].held;
  const auto is_counted = [&](Number number) { return counts(held.copy, operations_[number]); };
  for (Number number = 0; number < operations_.size(); ++number) {
    Operation& write = operations_[number];
    if (write.is_delete || write.is_touch || write.has_expired || write.shares_its_id) continue;
    if (held.copy.rows.contains(number) || !is_counted(number)) continue;
    if (std::ranges::any_of(write.seen_by, is_counted)) continue;
    if (has_renumbered_touch(write)) {
      write.has_expired = true;
      excused_[Exception::key_renumbered].insert(number);
    } else if (may_have_expired(held.copy, number, now_)) {
      write.has_expired = true;
      const bool must_wait = !has_dropped_early && !held.others.empty();
      if (must_wait && !may_have_expired(held.copy, number, now_, touch_patience)) {
        violated(Invariant::no_loss, node, number, "dropped it without waiting for touches");
      }
      for (const Number touch : write.touches) {
        if (!is_counted(touch)) check_touch_of_dropped(node, touch, has_dropped_early);
      }
    }
  }
}

void KeyChecker::check_touch_of_dropped(std::uint32_t node, Number touch, bool has_dropped_early) {
  const member_event::KeysHeld& held = machines_[node].held;
  const Operation& lost = operations_[touch];
  if (!lost.is_acknowledged || may_have_passed(lost, now_)) return;
  const bool is_late =
      may_have_expired(held.copy, *lost.target, lost.acknowledged_at, touch_patience);
  const bool is_out_of_reach = !std::ranges::contains(held.others, lost.member) ||
                               machines_[lost.node].forgot_at >= lost.issued_at;
  if (has_dropped_early || is_late || is_out_of_reach) {
    excused_[Exception::key_touch_lost].insert(touch);
  } else {
    violated(Invariant::no_loss, node, touch, "dropped its write without it");
  }
}

// --- Reading ---

void KeyChecker::check_reads(std::uint32_t node) {
  const member_event::KeysHeld& held = machines_[node].held;
  for (const Number row : held.copy.rows) {
    if (!operations_[row].is_touch) check_not_hidden(node, row);
  }
  for (const auto& [key, shown] : held.reads) {
    const Operation& write = operations_[shown.write];
    if (!held.copy.rows.contains(shown.write) || write.key != key || write.is_touch) {
      violated(Invariant::validity, node, shown.write, fmt::format("returns it for key {}", key));
    } else {
      check_not_late(node, shown);
    }
  }
}

void KeyChecker::check_not_hidden(std::uint32_t node, Number write) {
  const member_event::KeysHeld& held = machines_[node].held;
  const auto read = held.reads.find(operations_[write].key);
  if (read != held.reads.end() &&
      !ranks_below(operations_[read->second.write], operations_[write])) {
    return;
  }
  for (const Number deadline : deadlines_of(held.copy, write)) {
    const Operation& lasting = operations_[deadline];
    if (may_have_passed(lasting, now_ + wall_precision)) continue;
    const bool has_stepped = machines_[node].has_stepped || machines_[lasting.node].has_stepped;
    if (has_stepped && lasting.ttl > core::Duration::zero()) {
      excused_[Exception::key_hidden_by_clock].insert(write);
    } else {
      violated(Invariant::no_loss, node, write, "holds it, but a read does not find it");
    }
  }
}

void KeyChecker::check_not_late(std::uint32_t node, const member_event::KeyShown& shown) {
  const Machine& machine = machines_[node];
  const bool are_clocks_right = !has_any_stepped();
  const auto allows = [&](Number deadline) {
    const Operation& operation = operations_[deadline];
    if (operation.ttl == core::Duration::zero()) return true;
    if (!shown.until || *shown.until - machine.held_since.at(deadline) > operation.ttl)
      return false;
    if (!are_clocks_right || operation.shares_its_id) return true;
    const core::Time end = now_ + (*shown.until - machine.held.clock);
    return end <= operation.issued_at + operation.ttl + operation.transit + wall_precision;
  };
  if (std::ranges::none_of(deadlines_of(machine.held.copy, shown.write), allows)) {
    violated(Invariant::validity, node, shown.write, "shows it after its time to live");
  }
}

// --- The end ---

// Members drop their expired rows at different times.
std::set<KeyChecker::Number> KeyChecker::lasting_rows(const Copy& copy) const {
  std::set<Number> rows = copy.rows;
  std::erase_if(rows, [&](Number row) {
    return may_have_expired(copy, operations_[row].target.value_or(row), now_);
  });
  return rows;
}

bool KeyChecker::shows_short_lived(const Machine& machine) const {
  const auto is_short = [this](Number deadline) {
    const core::Duration ttl = operations_[deadline].ttl;
    return ttl > core::Duration::zero() && ttl < short_ttl_max;
  };
  return std::ranges::any_of(machine.held.reads, [&](const auto& read) {
    return std::ranges::all_of(deadlines_of(machine.held.copy, read.second.write), is_short);
  });
}

}  // namespace bruit::workbench
