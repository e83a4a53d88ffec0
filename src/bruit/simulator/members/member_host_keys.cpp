// The part of member_host.h that writes keys, waits for copies, and reports both to the checker.
#include <utility>
#include <variant>

#include "bruit/simulator/members/member_host.h"

namespace bruit::workbench {

void MemberHost::write_keys(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::keys::Writer& writer = process.member->keys().writer();
  const std::vector<core::keys::Write> writes = key_workload_.draw();
  const auto staged_for = [&](const core::keys::Write& write) {
    const auto name = core::keys::Name::of(write.space, write.key);
    return write.is_touch ? writer.changes().latest_touch(name) : writer.changes().latest(name);
  };
  struct Earlier {
    std::optional<core::keys::WriteId> id{};
    std::optional<member_event::KeyOperation> operation{};  // unless it is a delete
  };
  std::vector<Earlier> before;
  before.reserve(writes.size());
  for (const core::keys::Write& write : writes) {
    const core::keys::PackedRow* row = staged_for(write);
    Earlier& earlier = before.emplace_back();
    if (row != nullptr) earlier.id = row->id();
    if (row != nullptr && !row->is_delete()) earlier.operation = number_of(*row);
  }

  const Duration since_1970 = wall(node, now).time_since_epoch();
  const auto refusal = input(node, now, [=](core::Member& member, Time time, auto& out) {
    return member.commit(writes, {}, since_1970, time, out);
  });
  if (refusal) return;
  const Time clock = process.member->running_clock(shown(node, now));
  process.key_calls.emplace_back();
  for (std::size_t i = 0; i < writes.size(); ++i) {
    const core::keys::Write& write = writes[i];
    const auto name = core::keys::Name::of(write.space, write.key);
    const member_event::KeyOperation number = key_workload_.take_number();
    member_event::KeyIssued issued{.key = KeyWorkload::key_of(write),
                                   .hash = name.hash,
                                   .is_delete = !write.value && !write.is_touch,
                                   .ttl = write.ttl,
                                   .clock_offset = since_1970 - clock.time_since_epoch(),
                                   .is_touch = write.is_touch};
    const core::keys::PackedRow* row = staged_for(write);
    if (row != nullptr && row->id() != before[i].id) {
      issued.id = {row->id().origin, row->id().number};
      issued.stamp = row->stamp;
      issued.bytes = row->bytes();
    }
    if (issued.id && write.is_touch) {
      touches_.emplace(row->tag(), number);
      issued.target = number_of(*writer.find(name, clock));
    }
    if (before[i].operation) issued.staged = before[i].operation;
    process.key_calls.back().push_back(number);
    context_.on_member(node, issued, now);
  }
}

member_event::KeyOperation MemberHost::number_of(const core::keys::PackedRow& row) const {
  return row.is_touch() ? touches_.at(row.tag()) : KeyWorkload::number_in(row.value());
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
  member_event::KeysHeld held{.is_complete = replica.is_complete(),
                              .dropped_early = replica.state().dropped_early(),
                              .is_ready = replica.is_ready()};
  for (const auto& [origin, from, count] : list_counts(replica.state().counts().all())) {
    held.copy.counts[{origin, from}] = count;
  }
  replica.state().table().for_each_from(0, [&](const core::keys::Table::Slot& slot) {
    held.copy.rows.insert(number_of(*slot.row));
    return true;
  });
  const Time clock = process.member->running_clock(shown(node, now));
  const core::keys::View view = replica.view(false, clock);
  for (std::uint32_t key = 0; key < KeyWorkload::keys; ++key) {
    const core::keys::PackedRow* row =
        view.find(KeyWorkload::space_of(key), KeyWorkload::name_of(key));
    if (row == nullptr) continue;
    const std::optional<Duration> ttl = view.ttl(*row);
    held.reads[key] = {number_of(*row), ttl ? std::optional(clock + *ttl) : std::nullopt};
  }
  if (process.keys == held) return;
  process.keys = held;
  held.clock = clock;
  held.others = process.member->node().roster().by_rank();
  std::erase(held.others, process.member->self());
  context_.on_member(node, held, now);
}

void MemberHost::report_feed(std::uint32_t node, Time now) {
  Process& process = process_of(node);
  const core::Feed& feed = process.member->feed();
  const core::Fences::Figures& figures = process.member->fences().figures();
  for (auto& position = process.reported_feed_end; position < feed.end(); ++position) {
    const core::Entry* entry = feed.at(position).entry();
    if (entry == nullptr) continue;
    member_event::Fed fed{.value = element_of(*entry),
                          .origin = entry->origin,
                          .sequence = entry->sequence,
                          .abandoned = figures.abandoned,
                          .shortened = figures.shortened};
    if (core::is_fence(entry->value)) {
      fed.is_open_fence = !core::keys::covers(process.member->keys().state().counts().all(),
                                              core::decode_fence(entry->value.bytes()));
      const auto& held =
          process.member->node().rounds().replica().store().find(entry->origin)->second.held;
      fed.could_wait = !held.empty() && held[0].sequence <= entry->sequence &&
                       process.member->journal_health() == core::Member::JournalHealth::working;
    }
    context_.on_member(node, fed, now);
  }
}

void MemberHost::await_copies(std::uint32_t node, Time now) {
  const std::optional<core::Copies::Wanted> wanted = key_workload_.draw_wait(shown(node, now));
  if (!wanted) return;
  const std::uint64_t number =
      input(node, now, [wanted = *wanted](core::Member& member, Time, auto& out) {
        return member.await_copies(wanted, out);
      });
  context_.on_member(node, member_event::WaitBegan{number, wanted->is_durable}, now);
}

void MemberHost::report_stored_keys(std::uint32_t node, Time now) {
  const core::keys::Stored stored = machines_[node].disk.keys().read();
  member_event::KeysStored event;
  for (const auto& [origin, count] : stored.counts) event.copy.counts[{origin, 0}] = count;
  for (const auto& [origin, from, count] : stored.steps) event.copy.counts[{origin, from}] = count;
  for (const core::keys::PackedRef& row : rows_in(stored.packed))
    event.copy.rows.insert(number_of(*row));
  context_.on_member(node, event, now);
}

void MemberHost::report_travelled_keys(std::uint32_t node, const Packet& packet, Time now) {
  const auto report = [&](const core::keys::Record& record) {
    if (record.ttl == Duration::zero()) return;
    const member_event::KeyTravelled event{{record.id.origin, record.id.number},
                                           now - packet.sent_at};
    context_.on_member(node, event, now);
  };
  const auto& message = std::get<core::Message>(packet.payload);
  if (const auto* page = std::get_if<core::keys::Page>(&message)) {
    for (const core::keys::Record& record : page->records) report(record);
  } else if (const auto* updates = std::get_if<core::keys::Updates>(&message)) {
    for (const core::keys::Update& update : *updates->updates) report(update.record);
  }
}

}  // namespace bruit::workbench
