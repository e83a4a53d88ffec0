// The part of key_checker.h that checks the order between the keys and the values. It follows what
// the clients did, and does not read what a fence lists.
#include <algorithm>
#include <chrono>

#include "bruit/simulator/invariants/members/key_checker.h"

namespace bruit::workbench {

// --- The publisher ---

void KeyChecker::begin_basis(std::uint32_t node) {
  Machine& machine = machines_[node];
  machine.has_basis = true;
  for (Number number = 0; number < operations_.size(); ++number) {
    const Operation& operation = operations_[number];
    if (operation.member == machine.member && counts(machine.held.copy, operation)) {
      machine.basis.emplace(number, std::nullopt);
    }
  }
}

// A delete or a touch that finds nothing rests on the operations that have removed the key.
void KeyChecker::add_to_basis(std::uint32_t node, Number number) {
  Machine& machine = machines_[node];
  const Operation& issued = operations_[number];
  if (issued.id) machine.basis.emplace(number, number);
  for (Number earlier = 0; !issued.id && earlier < number; ++earlier) {
    const Operation& operation = operations_[earlier];
    if (operation.key == issued.key && counts(machine.held.copy, operation)) {
      machine.basis.emplace(earlier, number);
    }
  }
}

void KeyChecker::on(std::uint32_t node, const member_event::Submitted& event) {
  const Machine& machine = machines_[node];
  Promise& promise = promises_[event.value];
  for (const auto& [number, cause] : machine.basis) {
    if (cause == number) promise.of_process.insert(number);
    if (promise.operations.empty() || promise.operations.back() != number) {
      promise.operations.push_back(number);
    }
  }
}

// --- From the log to the feed ---

void KeyChecker::on(std::uint32_t node, const member_event::Delivered& event) {
  Machine& machine = machines_[node];
  machine.unfed[event.origin.node].push_back({event.origin, event.sequence, now_});
  if (event.source != member_event::Delivered::Source::unknown) {
    machine.own_values[event.origin] = event.sequence + 1;
  }
}

void KeyChecker::on(std::uint32_t node, const member_event::GapReported& event) {
  machines_[node].disk.unfenced[event.gap.origin.node] = static_cast<Number>(operations_.size());
  machines_[node].gap_at[event.gap.origin.node] = now_;
}

void KeyChecker::on(std::uint32_t node, const member_event::WriteBegan& /*event*/) {
  machines_[node].writing_unfed = machines_[node].unfed;
}

void KeyChecker::on(std::uint32_t node, const member_event::WriteInDoubt& /*event*/) {
  machines_[node].doubtful_unfed = machines_[node].writing_unfed;
}

void KeyChecker::on(std::uint32_t node, const member_event::WriteStored& event) {
  Machine& machine = machines_[node];
  machine.disk.unfed = event.was_in_doubt ? machine.doubtful_unfed : machine.writing_unfed;
}

// A process that starts puts the own values that it has recovered before those that wait, which
// have returned to it after a restoration.
std::optional<KeyChecker::Unfed> KeyChecker::take_unfed(std::uint32_t node,
                                                        const member_event::Fed& event) {
  Machine& machine = machines_[node];
  std::deque<Unfed>& queue = machine.unfed[event.origin.node];
  const auto found = std::ranges::find_if(queue, [&](const Unfed& each) {
    return each.origin == event.origin && each.sequence == event.sequence;
  });
  std::optional<Unfed> taken;
  if (found == queue.end()) {
    violated(Invariant::no_duplication, node, "put an entry into its feed twice");
  } else {
    if (found != queue.begin() && event.origin.node != machine.member) {
      violated(Invariant::order, node, "showed a value before an earlier one of the same member");
    }
    taken = *found;
    queue.erase(found);
  }
  if (queue.empty()) machine.unfed.erase(event.origin.node);
  return taken;
}

void KeyChecker::on(std::uint32_t node, const member_event::Fed& event) {
  const std::optional<Unfed> unfed = take_unfed(node, event);
  if (unfed && event.is_open_fence) check_abandonment(node, event, unfed->since);
  check_promise(node, event);
}

// --- The reader ---

// These are the causes that docs/agent/guarantees.md lists.
void KeyChecker::check_abandonment(std::uint32_t node, const member_event::Fed& event,
                                   core::Time since) {
  Machine& machine = machines_[node];
  const core::NodeId publisher = event.origin.node;
  const auto gap = machine.gap_at.find(publisher);
  const bool has_waited =
      (now_ - since + std::chrono::microseconds(1)) * (1 + drift_) >= machine.wait_max;
  const bool was_loading = !machine.held.is_complete || machine.incomplete_at >= since;
  const bool precedes_gap = gap != machine.gap_at.end() && gap->second == now_;
  // Only a restoration, a revert or a clone brings a member a fence with its own id.
  const bool is_own = publisher == machine.member || machine.former_ids.contains(publisher);
  machine.disk.unfenced[publisher] = static_cast<Number>(operations_.size());
  if (is_own) return;
  if (!has_waited && !was_loading && event.could_wait && !precedes_gap) {
    violated(Invariant::order, node, "gave a fence up without a cause");
  } else if (++machine.abandoned > event.abandoned) {
    violated(Invariant::order, node, "gave a fence up, and did not count that");
  }
}

// The first feed that gets a value is that of its publisher, which by then has committed or
// withdrawn all earlier writes.
void KeyChecker::check_promise(std::uint32_t node, const member_event::Fed& event) {
  const auto found = promises_.find(event.value);
  if (found == promises_.end()) return;
  const Machine& machine = machines_[node];
  Promise& promise = found->second;
  const auto is_lacking = [&](Number number) {
    return !counts(machine.held.copy, operations_[number]);
  };
  if (!std::exchange(promise.is_published, true)) {
    std::erase_if(promise.operations, is_lacking);
    promise.is_shortened = event.shortened > 0;
  }
  const auto unfenced = machine.disk.unfenced.find(event.origin.node);
  for (const Number number : promise.operations) {
    if (!is_lacking(number)) continue;
    const bool is_of_process =
        promise.of_process.contains(number) && operations_[number].member == event.origin.node;
    if ((unfenced != machine.disk.unfenced.end() && number < unfenced->second) ||
        (promise.is_shortened && !is_of_process) || log_.has_forked(event.origin)) {
      excused_[Exception::key_overtaken].insert(number);
    } else {
      violated(Invariant::order, node, number,
               "shows a value that was published after it, but lacks it");
    }
  }
}

}  // namespace bruit::workbench
