// The part of member_host.h that writes keys, and reports them to the checker.
#include <utility>

#include "bruit/workbench/hosts/members/member_host.h"

namespace bruit::workbench {

void MemberHost::write_keys(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::keys::Writer& writer = process.member->keys().writer();
  const std::vector<core::keys::Write> writes = key_workload_.draw();
  const auto staged_for = [&](const core::keys::Write& write) {
    const auto found = writer.latest().find(core::keys::Name::of(write.space, write.key));
    return found != writer.latest().end() ? found->second : nullptr;
  };
  std::vector<core::keys::RowRef> before;
  before.reserve(writes.size());
  for (const core::keys::Write& write : writes) before.push_back(staged_for(write));

  const Duration since_1970 = wall(node, now).time_since_epoch();
  const auto refusal = input(node, now, [=](core::Member& member, Time time, auto& out) {
    return member.commit(writes, {}, since_1970, time, out);
  });
  if (refusal) return;
  process.key_calls.emplace_back();
  for (std::size_t i = 0; i < writes.size(); ++i) {
    member_event::KeyIssued issued{
        .key = KeyWorkload::key_of(writes[i]),
        .hash = core::keys::Name::of(writes[i].space, writes[i].key).hash,
        .is_delete = !writes[i].value,
        .ttl = writes[i].ttl,
        .clock_offset = since_1970 - shown(node, now).time_since_epoch()};
    const core::keys::RowRef row = staged_for(writes[i]);
    if (row && (!before[i] || row->id != before[i]->id))
      issued.id = {row->id.origin, row->id.number};
    if (before[i] && !before[i]->is_delete())
      issued.staged = KeyWorkload::number_in(before[i]->value);
    process.key_calls.back().push_back(key_workload_.take_number());
    context_.on_member(node, issued, now);
  }
}

void MemberHost::complete_keys(std::uint32_t node, core::Completion::Outcome outcome, Time now) {
  using Result = core::Completion::Outcome;
  auto& calls = process_of(node).key_calls;
  for (const member_event::KeyOperation operation : calls.front()) {
    if (outcome == Result::unknown) continue;
    context_.on_member(node, member_event::KeyCompleted{operation, outcome == Result::published},
                       now);
  }
  calls.pop_front();
}

void MemberHost::report_keys(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::keys::Replica& replica = process.member->keys();
  member_event::KeysHeld held{.is_complete = replica.is_complete()};
  for (const auto& [origin, from, count] : list_counts(replica.state().counts().all())) {
    held.copy.counts[{origin, from}] = count;
  }
  replica.state().table().for_each_from(0, [&](const core::keys::Table::Slot& slot) {
    held.copy.rows.insert(KeyWorkload::number_in(slot.row->value));
    return true;
  });
  const core::keys::View view = replica.view(false, shown(node, now));
  for (std::uint32_t key = 0; key < KeyWorkload::keys; ++key) {
    const core::keys::Row* row = view.find(KeyWorkload::space_of(key), KeyWorkload::name_of(key));
    if (row != nullptr) held.reads[key] = KeyWorkload::number_in(row->value);
  }
  if (process.keys == held) return;
  process.keys = held;
  held.clock = shown(node, now);
  context_.on_member(node, held, now);
}

void MemberHost::report_stored_keys(std::uint32_t node, Time now) {
  const core::keys::Stored stored = machines_[node].disk.keys().read();
  member_event::KeysStored event;
  for (const auto& [origin, count] : stored.counts) event.copy.counts[{origin, 0}] = count;
  for (const auto& [origin, from, count] : stored.steps) event.copy.counts[{origin, from}] = count;
  for (const auto& [serial, record] : stored.rows) {
    event.copy.rows.insert(KeyWorkload::number_in(record.value));
  }
  context_.on_member(node, event, now);
}

}  // namespace bruit::workbench
