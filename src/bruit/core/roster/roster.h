// Roster: one member's copy of the table of members.
//
// V1 Merge   Of two records of a member the higher version wins, and at equal versions the later
//            state. Only the member itself raises its version. An address is never an identity.
// V2 Rank    Members rank by join time, oldest first, so a newcomer does not take over the hub.
//            Those with `avoids_hub_bit` follow the others, and those with `impaired_bit`
//            come last.
// V6 Expire  A record older than `remove_after` is marked as removed at its version, so a member
//            that was wrongly removed returns by renewing. The age travels with a record, so no
//            stale copy can bring back a member that others have forgotten.
// V7 Missing A member that was removed automatically may only be cut off. It is *missing* until it
//            returns, leaves or is dismissed by an operator. When its record is forgotten, the
//            record of `forgotten` becomes missing instead. That one is never forgotten.
//
// The digest covers only members that are not gone. Nodes may therefore forget the others at
// different times: after `forget_after`, or the oldest first when there are more than `gone_max`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "bruit/core/wire/roster_update.h"

namespace bruit::core::roster {

class Roster {
 public:
  static constexpr std::size_t gone_max = 128;
  // No member has this id.
  static constexpr NodeId forgotten{};

  Roster(Duration remove_after, Duration forget_after)
      : remove_after_(remove_after), forget_after_(forget_after) {}

  // Stores `record` unless the present record of that member wins. Returns whether it did.
  bool merge(Record record, Time now);
  // Takes a record from a journal. No clock that has jumped makes it forget a member unnoticed.
  void restore(Record record, Time now);
  // Applies V6 to all members but `self`, and returns when it must be called next.
  Time expire(NodeId self, Time now);

  // Returns null for an unknown member. The record's `age` is not current.
  const Record* find(NodeId member) const;
  bool is_present(NodeId member) const;  // known and not gone
  // Returns the record of a known member, or all records, with their current ages.
  Record record_of(NodeId member, Time now) const;
  std::vector<Record> records(Time now) const;
  // The members that are not gone, highest rank first.
  std::vector<NodeId> by_rank() const;
  std::size_t size() const { return rows_.size(); }
  std::size_t count_missing() const;

  std::uint64_t digest() const { return digest_; }
  // Rises with every change of a record.
  std::uint64_t revision() const { return revision_; }

  static bool wins(const Record& record, const Record& other);

 private:
  struct Row {
    Record record;
    Time renewed;
  };
  void store(Record record, Time now);
  void replace(Row& row, Record record);
  void forget(NodeId member, Time now);

  Duration remove_after_, forget_after_;
  std::map<NodeId, Row> rows_;
  std::uint64_t digest_ = 0;
  std::uint64_t revision_ = 0;
};

}  // namespace bruit::core::roster
