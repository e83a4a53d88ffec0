#include "bruit/simulator/invariants/members/member_checker.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

namespace bruit::workbench {

MemberChecker::MemberChecker(std::vector<std::string> names)
    : names_(std::move(names)), machines_(names_.size()), identities_(names_.size()) {}

void MemberChecker::on_event(std::uint32_t node, const MemberEvent& event, core::Time now) {
  now_ = now;
  std::visit([&](const auto& kind) { on(node, kind); }, event);
}

void MemberChecker::on_clock_rate(std::int64_t parts_per_million) {
  drift_ = std::max(drift_, std::abs(static_cast<double>(parts_per_million)) / 1e6);
  identities_.on_drift(drift_);
}

MemberChecker::Value& MemberChecker::value_of(ElementId value) {
  if (value >= values_.size()) values_.resize(value + 1);
  return values_[value];
}

void MemberChecker::violated(Invariant invariant, std::uint32_t node, const std::string& what) {
  report_.findings.push_back({invariant, now_, names_[node] + " " + what});
}

void MemberChecker::excuse(Exception exception, ElementId value) {
  excused_.at(static_cast<std::size_t>(exception)).insert(value);
}

// --- Processes ---

void MemberChecker::on(std::uint32_t node, const member_event::Started& event) {
  machines_[node].is_running = true;
  machines_[node].process = event;
  identities_.on_start(node, event.id, now_);
}

void MemberChecker::on(std::uint32_t node, const member_event::Stopped& /*event*/) {
  Machine& machine = machines_[node];
  identities_.on_stop(node, now_);
  if (!machine.process.has_journal) {
    on(node, member_event::DiskErased{});
    return;
  }
  forget(machine, machine.stored);
  static_cast<State&>(machine) = disk_of(std::move(static_cast<State&>(machine)));
}

void MemberChecker::on(std::uint32_t node, const member_event::Connected& /*event*/) {
  identities_.on_connected(node, now_);
}

void MemberChecker::on(std::uint32_t node, const member_event::TookNewId& event) {
  machines_[node].process.id = event.id;
  if (const auto wrong = identities_.on_new_id(node, event.id, now_)) {
    violated(Invariant::membership, node, *wrong);
  }
}

void MemberChecker::on(std::uint32_t node, const member_event::RosterChanged& event) {
  Machine& machine = machines_[node];
  const bool knows_others = event.present + event.timed_out > 0;
  if (knows_others || event.departed > 0) machine.has_met_others = true;
  const bool was_sole = std::exchange(machine.sole, std::nullopt).has_value();
  if (knows_others || (machine.process.has_other_seed && !machine.has_met_others)) return;
  machine.sole = event.departed > 0 ? Exception::sole_survivor : Exception::sole_seed;
  if (machine.handover) machine.handover->sole = machine.sole;
  if (was_sole) return;
  for (const MemberMemory::Item& item : machine.memory.items()) {
    if (item.is_own && item.delivered) ledger_[*item.delivered].sole = machine.sole;
  }
}

// --- Leaving ---

// A member hands over at least what it has counted now, and the own values that follow.
void MemberChecker::on(std::uint32_t node, const member_event::BeganLeaving& /*event*/) {
  Machine& machine = machines_[node];
  machine.handover = {.owed = machine.memory.counts(), .forfeited = {}, .sole = machine.sole};
}

void MemberChecker::on(std::uint32_t node, const member_event::Left& /*event*/) {
  Machine& machine = machines_[node];
  if (!machine.handover) {
    violated(Invariant::membership, node, "left without being asked to");
    return;
  }
  const Handover handover = *machine.handover;
  if (handover.sole) forfeit(node);
  std::uint64_t abandoned = 0;
  for (const auto& [origin, count] : handover.owed) {
    const auto forfeited = handover.forfeited.find(origin);
    const std::uint64_t excused = forfeited == handover.forfeited.end() ? 0 : forfeited->second;
    if (excused >= count) continue;
    const std::uint64_t safe = std::max(excused, hand_over(node, origin, count));
    abandoned += count - safe;
    for (std::uint64_t sequence = safe; handover.sole && sequence < count; ++sequence) {
      for (const PublicationId id : ledger_.at(origin, sequence)) {
        excuse(*handover.sole, ledger_[id].value);
      }
    }
  }
  if (abandoned > 0 && !handover.sole) {
    violated(
        Invariant::no_loss, node,
        fmt::format("left without an heir for {} of the values that it had counted", abandoned));
  }
  // Its disk is discarded, which excuses no other member.
  machine.stored = 0;
}

std::uint64_t MemberChecker::hand_over(std::uint32_t node, const core::Origin& origin,
                                       std::uint64_t count) {
  const auto held_by = [&](const Machine& heir) {
    return &heir == &machines_[node] ? 0 : std::min(count, heir.memory.count(origin, heir.stored));
  };
  std::uint64_t safe = 0;
  for (const Machine& heir : machines_) {
    if (!heir.handover && held_by(heir) == count) return count;
    safe = std::max(safe, held_by(heir));
  }
  const std::optional<Handover>& own = machines_[node].handover;
  if (own && own->sole) return safe;
  // An heir that is leaving too must hand the values over in turn.
  for (Machine& heir : machines_) {
    if (!heir.handover || &heir == &machines_[node]) continue;
    std::uint64_t& owed = heir.handover->owed[origin];
    owed = std::max(owed, held_by(heir));
  }
  return safe;
}

// The machine may have agreed to be an heir.
void MemberChecker::forfeit(std::uint32_t node) {
  const Machine& machine = machines_[node];
  for (Machine& other : machines_) {
    if (!other.handover || &other == &machine || machine.stored == 0) continue;
    for (const auto& [origin, count] : machine.memory.counts()) {
      std::uint64_t& forfeited = other.handover->forfeited[origin];
      forfeited = std::max(forfeited, machine.memory.count(origin, machine.stored));
    }
  }
}

// --- Values ---

void MemberChecker::on(std::uint32_t /*node*/, const member_event::Submitted& event) {
  value_of(event.value).submitted_at = now_;
  value_of(event.value).bytes = event.bytes;
}

void MemberChecker::on(std::uint32_t node, const member_event::Acknowledged& event) {
  value_of(event.value).is_acknowledged = true;
  machines_[node].acknowledged.push_back(event.value);
}

void MemberChecker::on(std::uint32_t node, const member_event::Refused& event) {
  Value& value = value_of(event.value);
  value.is_refused = true;
  if (!value.is_replayed && !value.publications.empty()) {
    violated(Invariant::validity, node, "refused a value that it had delivered");
  }
}

// The first delivery of a value under a number is that of its publisher.
PublicationId MemberChecker::publish(std::uint32_t node, const member_event::Delivered& event) {
  Value& value = value_of(event.value);
  if (!value.is_replayed && value.is_refused) {
    violated(Invariant::validity, node, "delivered a value that was refused");
  }
  if (!value.is_replayed && !value.publications.empty()) {
    violated(Invariant::no_duplication, node, "delivered a value under a second number");
  }
  Publication publication{
      .origin = event.origin, .sequence = event.sequence, .value = event.value, .node = node};
  const std::optional<PublicationId> latest = machines_[node].memory.latest_own();
  if (latest && ledger_[*latest].origin.node == event.origin.node) publication.previous = latest;
  const PublicationId id = ledger_.add(publication);
  value.publications.push_back(id);
  bytes_ += value.bytes + event.fence_bytes + core::Retention::entry_overhead;
  if (ledger_.has_forked(event.origin)) {
    may_notify_.insert(event.origin.node);
    if (!restored_.contains(event.origin.node)) {
      violated(Invariant::order, node, "gave two values the same number without a restoration");
    }
  }
  return id;
}

void MemberChecker::on(std::uint32_t node, const member_event::Delivered& event) {
  Machine& machine = machines_[node];
  const auto known = ledger_.find(event.origin, event.sequence, event.value);
  const PublicationId id = known ? *known : publish(node, event);
  const bool is_own = !known || event.source != member_event::Delivered::Source::unknown;
  const bool is_recovered = event.source == member_event::Delivered::Source::journal;
  if (machine.memory.account_of(id, ledger_[id]) == Account::delivered) {
    // An earlier run may have recovered it too, and crashed before its first write.
    if (!is_recovered) violated(Invariant::no_duplication, node, "delivered a value twice");
    return;
  }
  if (machine.memory.has_delivered(event.value) ||
      (machine.forgotten.erase(event.value) > 0 && !is_recovered)) {
    excuse(Exception::redelivered, event.value);
  }
  check_order(node, id);
  if (!is_own) ledger_[id].is_shared = true;
  if (is_own && machine.sole) ledger_[id].sole = machine.sole;
  if (is_own && machine.handover) machine.handover->owed[event.origin] = event.sequence + 1;
  remember(node, {.origin = event.origin,
                  .first = event.sequence,
                  .end = event.sequence + 1,
                  .delivered = id,
                  .value = event.value,
                  .is_own = is_own});
  if (is_recovered) mark_stored(node, machine.memory.items().size());
}

void MemberChecker::check_order(std::uint32_t node, PublicationId id) {
  const Publication& publication = ledger_[id];
  const core::NodeId publisher = publication.origin.node;
  check_predecessor(node, publication);
  if (machines_[node].memory.newest_of(publisher).value_or(id) <= id) return;
  if (restored_.contains(publisher)) {
    excuse(Exception::unordered, publication.value);
  } else {
    violated(Invariant::order, node, "delivered a value after a later one of the same member");
  }
}

void MemberChecker::check_predecessor(std::uint32_t node, const Publication& publication) {
  if (!publication.previous) return;
  const Publication& previous = ledger_[*publication.previous];
  // remember() checks the order within an origin. The branches of a fork may have different links.
  if (previous.origin == publication.origin || ledger_.has_forked(publication.origin)) return;
  if (machines_[node].memory.count(previous.origin) > previous.sequence) return;
  violated(Invariant::order, node,
           "counted a value of a member's later run before the last value of its earlier run");
}

void MemberChecker::remember(std::uint32_t node, const MemberMemory::Item& item) {
  Machine& machine = machines_[node];
  const std::uint64_t count = machine.memory.count(item.origin);
  if (item.first < item.end && item.first != count) {
    violated(
        Invariant::order, node,
        fmt::format("counted entry {} of an origin, but expected entry {}", item.first, count));
    if (item.first < count) return;
  }
  machine.memory.append(item);
  if (!machine.process.has_journal) mark_stored(node, machine.memory.items().size());
}

void MemberChecker::mark_stored(std::uint32_t node, std::size_t size) {
  Machine& machine = machines_[node];
  for (; machine.stored < size; ++machine.stored) {
    const MemberMemory::Item& item = machine.memory.items()[machine.stored];
    // Both copies of a cloned disk take its values for their own.
    if (item.delivered && (!item.is_own || ledger_[*item.delivered].node != node)) {
      ledger_[*item.delivered].is_replicated = true;
    }
    // A gap may stand for any branch of a fork.
    for (std::uint64_t sequence = item.first; !item.delivered && sequence < item.end; ++sequence) {
      const std::span<const PublicationId> rivals = ledger_.at(item.origin, sequence);
      if (rivals.empty()) break;
      for (const PublicationId id : rivals) ledger_[id].is_replicated = true;
    }
  }
}

void MemberChecker::on(std::uint32_t node, const member_event::GapReported& event) {
  const core::Gap& gap = event.gap;
  if (gap.first < gap.end) {
    check_skipped(node, gap);
    if (machines_[node].memory.has_published_in(gap.origin)) may_notify_.insert(gap.origin.node);
  } else {
    notices_.push_back({node, gap.origin.node, now_, ledger_.size()});
  }
  remember(node,
           {.origin = gap.origin, .first = gap.first, .end = gap.end, .ledger = ledger_.size()});
}

void MemberChecker::check_skipped(std::uint32_t node, const core::Gap& gap) {
  for (std::uint64_t sequence = gap.first; sequence < gap.end; ++sequence) {
    const auto report = [&](Invariant invariant, std::string_view why) {
      violated(invariant, node,
               fmt::format("reported a gap for entry {} of an origin, which {}", sequence, why));
    };
    const std::span<const PublicationId> rivals = ledger_.at(gap.origin, sequence);
    if (rivals.empty()) return report(Invariant::gaps, "was never published");
    // A log drops a prefix, which after a fork may hold values of any age.
    if (ledger_.has_forked(gap.origin)) continue;
    const Publication& skipped = ledger_[rivals.front()];
    if (sequence == gap.first) check_predecessor(node, skipped);
    if (!skipped.may_be_dropped) return report(Invariant::gaps, "no retention has dropped");
    if (skipped.is_shared || skipped.is_replicated) continue;
    if (!skipped.sole) {
      return report(Invariant::no_loss, "its publisher dropped as the only copy");
    }
    excuse(*skipped.sole, skipped.value);
  }
}

void MemberChecker::on(std::uint32_t node, const member_event::Dropped& /*event*/) {
  Machine& machine = machines_[node];
  const core::Retention& retention = machine.process.retention;
  const core::Duration age_max = std::min(retention.age_max, retention.horizon);
  const bool drops_any =
      bytes_ > retention.bytes_max || (has_stepped_clocks_ && age_max != core::Retention::forever);
  constexpr core::Duration rounding = std::chrono::microseconds(1);  // of a drifting clock
  const std::vector<MemberMemory::Item>& items = machine.memory.items();
  for (std::size_t i = machine.droppable; i < items.size(); ++i) {
    const MemberMemory::Item& item = items[i];
    if (item.delivered) {
      const core::Duration age = now_ - value_of(item.value).submitted_at + rounding;
      if (!drops_any && (1 + drift_) * age < age_max) continue;
      ledger_[*item.delivered].may_be_dropped = true;
    }
    if (i == machine.droppable) ++machine.droppable;
  }
}

// --- Disks ---

void MemberChecker::on(std::uint32_t node, const member_event::WriteBegan& /*event*/) {
  machines_[node].writing = machines_[node].memory.items().size();
}

void MemberChecker::on(std::uint32_t node, const member_event::WriteInDoubt& /*event*/) {
  machines_[node].in_doubt = machines_[node].writing;
}

void MemberChecker::on(std::uint32_t node, const member_event::WriteStored& event) {
  Machine& machine = machines_[node];
  mark_stored(node, event.was_in_doubt ? machine.in_doubt : machine.writing);
}

void MemberChecker::on(std::uint32_t node, const member_event::Deleted& event) {
  const MemberMemory::Item* item = machines_[node].memory.find(event.origin, event.sequence);
  if (item == nullptr || !item->is_own || !item->delivered) return;
  const Publication& publication = ledger_[*item->delivered];
  if (publication.is_replicated || publication.sole) return;
  // No member that has counted a rival can take the value, so the report of the fork replaces it.
  const auto covers = [&](const Notice& notice) {
    return notice.member == event.origin.node && notice.ledger > *item->delivered;
  };
  if (ledger_.at(event.origin, event.sequence).size() > 1 &&
      std::ranges::any_of(notices_, covers)) {
    return;
  }
  violated(Invariant::no_loss, node,
           fmt::format("deleted its own entry {} before another member had stored it, and was not "
                       "sole",
                       event.sequence));
}

MemberChecker::State MemberChecker::disk_of(State state) {
  if (!state.process.has_journal) return {};
  state.memory.truncate(state.stored);
  return {.process = state.process,
          .memory = std::move(state.memory),
          .stored = state.stored,
          .acknowledged = std::move(state.acknowledged),
          .has_met_others = state.has_met_others};
}

void MemberChecker::forget(Machine& machine, std::size_t kept) {
  const std::vector<MemberMemory::Item>& items = machine.memory.items();
  for (std::size_t i = kept; i < items.size(); ++i) {
    if (items[i].delivered) machine.forgotten.insert(items[i].value);
  }
}

void MemberChecker::replace(std::uint32_t node, State state) {
  forfeit(node);
  if (state.process.id != core::NodeId{}) restored_.insert(state.process.id);
  static_cast<State&>(machines_[node]) = std::move(state);
}

void MemberChecker::on(std::uint32_t node, const member_event::DiskErased& /*event*/) {
  machines_[node].forgotten.clear();
  replace(node, {});
}

void MemberChecker::on(std::uint32_t node, const member_event::BackupRestored& /*event*/) {
  forget(machines_[node], 0);
  replace(node, disk_of(machines_[node].snapshot));
}

void MemberChecker::on(std::uint32_t node, const member_event::DiskCloned& event) {
  machines_[node].forgotten.clear();
  replace(node, disk_of(machines_[event.original]));
  // The copy becomes another member, which holds the original's values.
  for (const MemberMemory::Item& item : machines_[node].memory.items()) {
    if (item.delivered) ledger_[*item.delivered].is_replicated = true;
  }
}

void MemberChecker::on(std::uint32_t node, const member_event::SnapshotTaken& /*event*/) {
  machines_[node].snapshot = machines_[node];
  identities_.on_snapshot(node, now_);
}

void MemberChecker::on(std::uint32_t node, const member_event::Reverted& event) {
  forget(machines_[node], 0);
  restored_.insert(machines_[node].process.id);  // the process may take the same new id again
  replace(node, machines_[node].snapshot);
  identities_.on_revert(node, now_);
  for (const ElementId value : event.pending) value_of(value).is_replayed = true;
}

// --- The end of the run ---

bool MemberChecker::has_accounted_for(std::uint32_t node, ElementId value) const {
  return value < values_.size() &&
         std::ranges::any_of(
             values_[value].publications,
             [&](PublicationId id) {
               const Account account = machines_[node].memory.account_of(id, ledger_[id]);
               return account != Account::none && account != Account::rival;
             });
}

MemberChecker::Witnesses MemberChecker::witnesses_of(PublicationId id) const {
  Witnesses witnesses;
  for (std::uint32_t node = 0; node < machines_.size(); ++node) {
    if (!machines_[node].is_running) continue;
    const Account account = machines_[node].memory.account_of(id, ledger_[id]);
    if (account == Account::delivered) witnesses.delivered.push_back(node);
    if (account == Account::delivered || account == Account::gap) witnesses.is_counted = true;
    if (account == Account::none) witnesses.behind.push_back(node);
    if (account == Account::rival && !has_accounted_for(node, ledger_[id].value)) {
      witnesses.misled.push_back(node);
    }
  }
  return witnesses;
}

bool MemberChecker::has_converged() const {
  for (PublicationId id = 0; id < ledger_.size(); ++id) {
    const Witnesses witnesses = witnesses_of(id);
    if (witnesses.is_counted && !witnesses.behind.empty()) return false;
    if (!witnesses.delivered.empty() && !witnesses.misled.empty()) return false;
  }
  return true;
}

// A skip replaces the checksum that would have exposed the fork. It cannot hide a value that only
// its publisher knows.
bool MemberChecker::is_hidden_by_skip(PublicationId id, const Witnesses& witnesses,
                                      std::uint32_t misled) const {
  const Publication& publication = ledger_[id];
  const auto has_skipped = [&](std::uint32_t node) {
    return machines_[node].memory.has_skipped_after(publication.origin, publication.sequence);
  };
  return (publication.is_shared || publication.is_replicated || publication.sole) &&
         (has_skipped(misled) || std::ranges::all_of(witnesses.delivered, has_skipped));
}

void MemberChecker::check_at_end(PublicationId id, const ElementTable& elements) {
  const ElementId value = ledger_[id].value;
  const Witnesses witnesses = witnesses_of(id);
  std::vector<std::uint32_t> lacking;
  if (witnesses.is_counted) {
    report_.died.erase(value);
    lacking = witnesses.behind;
  }
  for (const std::uint32_t node : witnesses.misled) {
    if (witnesses.delivered.empty()) {
      excuse(Exception::fork_without_witness, value);
    } else if (is_hidden_by_skip(id, witnesses, node)) {
      excuse(Exception::fork_hidden_by_skip, value);
    } else {
      lacking.push_back(node);
    }
  }
  if (lacking.empty() || !report_.lost.insert(value).second) return;
  const std::string others =
      lacking.size() > 1 ? fmt::format(" and {} more", lacking.size() - 1) : "";
  report_.findings.push_back(
      {values_[value].is_acknowledged ? Invariant::no_loss : Invariant::convergence, now_,
       fmt::format(
           "value {} was counted by a surviving member but is missing on {}{}, without a gap",
           elements.text(value), names_[lacking.front()], others)});
}

void MemberChecker::check_acknowledged(const ElementTable& elements) {
  for (std::uint32_t node = 0; node < machines_.size(); ++node) {
    for (const ElementId value : machines_[node].acknowledged) {
      if (!machines_[node].is_running || machines_[node].memory.has_delivered(value)) continue;
      report_.lost.insert(value);
      report_.died.erase(value);
      violated(Invariant::no_loss, node,
               fmt::format("acknowledged value {} but does not remember it", elements.text(value)));
    }
  }
}

// The gap that justifies a notice may be reported just after it, so this waits for the end.
void MemberChecker::check_notices() {
  for (const Notice& notice : notices_) {
    if (may_notify_.contains(notice.member)) continue;
    report_.findings.push_back(
        {Invariant::gaps, notice.at,
         names_[notice.node] + " reported a gap of unknown size, but that member has not forked"});
  }
}

MemberChecker::Report MemberChecker::finish(const ElementTable& elements, core::Time now) {
  now_ = now;
  for (ElementId value = 0; value < values_.size(); ++value) {
    if (values_[value].is_acknowledged) report_.died.insert(value);
  }
  for (PublicationId id = 0; id < ledger_.size(); ++id) check_at_end(id, elements);
  check_acknowledged(elements);
  check_notices();
  std::ranges::transform(excused_, report_.exceptions.begin(),
                         [](const auto& values) { return values.size(); });
  return report_;
}

}  // namespace bruit::workbench
