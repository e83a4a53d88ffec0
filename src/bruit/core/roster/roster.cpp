#include "bruit/core/roster/roster.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "bruit/core/mix.h"
#include "bruit/core/retention.h"

namespace bruit::core::roster {
namespace {

std::uint64_t digest_of_record(const Record& record) {
  if (record.is_gone()) return 0;
  return mix(mix(mix(record.member.bits() + 1) ^ record.run) + record.version);
}

}  // namespace

bool Roster::wins(const Record& record, const Record& other) {
  return std::tie(record.version, record.state, record.run) >
         std::tie(other.version, other.state, other.run);
}

void Roster::replace(Row& row, Record record) {
  digest_ += digest_of_record(record) - digest_of_record(row.record);
  row.record = std::move(record);
  ++revision_;
}

bool Roster::merge(Record record, Time now) {
  if (record.age >= remove_after_) record.state = std::max(record.state, State::removed);
  const Record* known = find(record.member);
  if (known != nullptr ? !wins(record, *known) : record.age >= forget_after_) return false;
  store(std::move(record), now);
  return true;
}

// A member that was present is removed at worst, so the node still dials its address for a while.
void Roster::restore(Record record, Time now) {
  record.age = std::min(record.age, record.is_gone() ? forget_after_ : remove_after_);
  store(std::move(record), now);
}

void Roster::store(Record record, Time now) {
  const Row absent{{.member = record.member, .state = State::left}, now};
  Row& row = rows_.try_emplace(record.member, absent).first->second;
  row.renewed = now - record.age;
  replace(row, std::move(record));
}

void Roster::forget(NodeId member, Time now) {
  const bool was_missing = rows_.extract(member).mapped().record.state == State::removed;
  ++revision_;
  const Record* mark = find(forgotten);
  if (!was_missing || (mark != nullptr && mark->state == State::removed)) return;
  store({.member = forgotten,
         .version = mark != nullptr ? mark->version + 1 : 1,
         .state = State::removed,
         .name = "forgotten"},
        now);
}

std::size_t Roster::count_missing() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      rows_, [](const auto& row) { return row.second.record.state == State::removed; }));
}

Time Roster::expire(NodeId self, Time now) {
  Time next = Time::max();
  std::vector<std::pair<Time, NodeId>> gone;
  for (auto& [member, row] : rows_) {
    if (member == self || member == forgotten) continue;
    if (!row.record.is_gone() && now >= row.renewed + remove_after_) {
      Record removed = row.record;
      removed.state = State::removed;
      replace(row, std::move(removed));
    }
    if (row.record.is_gone()) {
      gone.emplace_back(row.renewed, member);
    } else {
      next = std::min(next, row.renewed + remove_after_);
    }
  }
  std::ranges::sort(gone);
  std::size_t left = gone.size();
  for (const auto& [renewed, member] : gone) {
    if (left-- <= gone_max && now < renewed + forget_after_) {
      return std::min(next, renewed + forget_after_);
    }
    forget(member, now);
  }
  return next;
}

const Record* Roster::find(NodeId member) const {
  const auto found = rows_.find(member);
  return found == rows_.end() ? nullptr : &found->second.record;
}

bool Roster::is_present(NodeId member) const {
  const Record* record = find(member);
  return record != nullptr && !record->is_gone();
}

Record Roster::record_of(NodeId member, Time now) const {
  const Row& row = rows_.at(member);
  Record record = row.record;
  record.age = member == forgotten ? Duration() : std::min(now - row.renewed, Retention::longest);
  return record;
}

std::vector<Record> Roster::records(Time now) const {
  std::vector<Record> all;
  all.reserve(rows_.size());
  for (const auto& row : rows_) all.push_back(record_of(row.first, now));
  return all;
}

std::vector<NodeId> Roster::by_rank() const {
  std::vector<NodeId> members;
  for (const auto& [member, row] : rows_) {
    if (!row.record.is_gone()) members.push_back(member);
  }
  std::ranges::stable_sort(members, {}, [this](NodeId member) { return find(member)->joined; });
  return members;
}

}  // namespace bruit::core::roster
