// Store: the rows of all origins, and the log. It implements R1, R2, R5 and R7 of replica.h, and
// the waiting of R4. store_journal.cpp has the part that serves a journal, and
// store_invariants.cpp the check of its state.
#pragma once

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "bruit/core/anti_entropy/effects.h"
#include "bruit/core/anti_entropy/row.h"
#include "bruit/core/anti_entropy/waiting_room.h"
#include "bruit/core/retention.h"
#include "bruit/core/timing.h"

namespace bruit::core::anti_entropy {

// Returns null if `versions` does not list the origin.
const Version* find_version(const Versions& versions, const Origin& origin);
std::uint64_t count_in(const Versions& versions, const Origin& origin);

// The digest of the counts is the sum of these terms. Only the fast path relies on it.
inline std::uint64_t digest_term(const Origin& origin, std::uint64_t count) {
  return count == 0 ? 0 : mix(mix(origin.incarnation ^ mix(origin.node.bits())) + count);
}
// The digest of a Range is the sum of these terms.
inline std::uint64_t range_term(const Origin& origin, const Row& row) {
  return row.count == 0 ? 0 : mix(digest_term(origin, row.count) + row.checksum);
}

// An age from a wrong clock stays within the range in which no sum overflows.
inline Duration clamp_age(Duration age) {
  return std::clamp(age, Duration::zero(), Retention::longest);
}

class Store {
 public:
  using Rows = std::map<Origin, Row>;
  using Slot = Rows::value_type;

  // `effects` outlives the store. Without `writes_checkpoints`, what it counts is taken as durable.
  Store(const Retention& retention, bool writes_checkpoints, Effects& effects);

  // R1: accepts the entry, lets it wait or ignores it. Returns false if it is counted already.
  bool add(const Item& item, Time now);
  // R2
  void skip(const Skip& skip, Time now);
  // R5, R7: compares a row with that of a peer.
  void compare(const Version& theirs, Time now);

  // R7: this member has published the entries of `origin` below `end`, which are counted.
  void keep(const Origin& origin, std::uint64_t end);
  void confirm_all(Time now);
  // Drops entries beyond the retention, and returns when it should run again.
  Time trim(Time now);
  // When an entry that is handed over now counts as published. One that is beyond the age limit
  // gets half of the limit, or it would be dropped before any subscriber or peer could read it.
  Time born_at_handover(Time born, Time now) const;

  // Forgets waiting entries, and which rows changed before the previous call.
  void start_period();

  // --- The journal ---

  // restore.h calls these, in this order. The items ascend within each origin.
  void restore_rows(const Checkpoint& checkpoint, Time now);
  void restore_counted(const Item& item, std::span<const Checkpoint::Anchor> anchors);
  void end_restore();
  // Lists all rows, or those that have changed since the last checkpoint that was confirmed.
  std::vector<Checkpoint::Log> begin_checkpoint(bool is_partial, Time now);
  void confirm_checkpoint();
  std::uint64_t unsynced(const Row& row) const {
    return writes_checkpoints_ ? row.count - row.durable : 0;
  }
  std::vector<const Slot*> unsynced_rows() const;

  // --- State ---

  const Rows& rows() const { return rows_; }
  const Slot* find(const Origin& origin) const;
  std::uint64_t count_of(const Origin& origin) const;
  // The rows that changed in this period or the one before, and those with kept entries.
  std::span<Slot* const> recent_rows() const { return recent_; }
  std::span<Slot* const> keeping_rows() const { return keeping_; }
  std::uint64_t digest() const;
  std::uint64_t range_digest() const;  // of all rows
  std::uint64_t notices_created() const { return notices_created_; }

  std::size_t size() const { return arrival_.size(); }
  std::size_t bytes() const { return bytes_; }
  std::size_t unreplicated_bytes() const { return kept_bytes_; }
  Time oldest_born() const { return arrival_[0]->second.held[0].born; }  // the log is not empty
  bool is_blocked() const { return is_blocked_; }  // trim() has stopped at a kept entry
  // Recomputes the digests, byte counts and lists, and aborts on a difference. It takes time
  // linear in the rows and entries, so it is for tests and simulations.
  void check_invariants() const;

 private:
  bool is_advancing(const Origin& origin) const {
    return advancing_ != nullptr && advancing_->first == origin;
  }
  bool has_reached(const Origin& origin, const OriginLink& link) const;
  Slot& slot_for(const Origin& origin, const OriginLink& link);
  bool try_accept(const Item& item);
  bool try_skip(const Skip& skip, Time now);
  void admit_waiting(const Origin& origin, Time now);
  bool admit_next(const Origin& origin, Time now);
  std::uint64_t hold(Slot& slot, const Item& item, std::uint64_t checksum);
  void advance(Slot& slot, std::uint64_t count, std::uint64_t checksum, Time born);
  void report(const Gap& gap, Duration age);
  void resolve_fork(Slot& slot, std::uint64_t theirs, Time now);
  void create_notice(NodeId node, std::uint64_t ours, std::uint64_t theirs, Time now);
  void confirm(Slot& slot, std::uint64_t count, Time now);
  void mark_recent(Slot& slot);
  void mark_unstored(Slot& slot);

  Duration age_max_;  // of an entry that is not kept
  std::size_t bytes_max_;
  bool writes_checkpoints_;
  Effects& effects_;

  Rows rows_;            // never shrinks, so a pointer to a slot stays valid
  Fifo<Slot*> arrival_;  // the origin of each held entry, in the order of acceptance
  WaitingRoom waiting_;
  std::size_t bytes_ = 0;       // of all held entries
  std::size_t kept_bytes_ = 0;  // of the held entries from `confirmed` until `published`
  // The row that has advanced last, or null. Entries come in runs of one origin, and a run costs
  // one lookup and one update of the digests.
  Slot* advancing_ = nullptr;
  std::uint64_t digest_ = 0, range_digest_ = 0;  // of all rows but that one
  std::uint64_t notices_created_ = 0;
  bool is_blocked_ = false;

  std::vector<Slot*> keeping_;   // exactly the rows that have kept entries
  std::vector<Slot*> recent_;    // exactly the rows whose `changed_in` is not zero
  std::vector<Slot*> unstored_;  // exactly the rows whose `is_unstored` is set
  std::vector<Slot*> syncing_;   // the changed rows of a checkpoint that is not confirmed
  std::uint32_t period_ = 1;
};

}  // namespace bruit::core::anti_entropy
