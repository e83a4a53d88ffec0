// State: the rows and counts of a member, and every way in which they change.
//
// "Counted" always means at the hash of the key. Invariant: every row is counted. A row enters only
// while it is uncounted, so one that has left never returns. Every touch has its value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/core/keys/counts.h"
#include "bruit/core/keys/table.h"
#include "bruit/core/keys/unstored.h"

namespace bruit::core::keys {

// A read of the row's key may have a new result.
struct Changed {
  PackedRef row;
  bool is_expiry = false;  // a clock is the cause, and not an operation
};

class State {
 public:
  // Whether the journal holds a change already.
  enum class Journalled : std::uint8_t { no, yes };

  // Only with `has_journal` does it keep track of unstored().
  State(bool has_journal, std::size_t recent_max, std::uint64_t random, Time now = {},
        Duration wall = {})
      : has_journal_(has_journal), table_(now, wall), counts_(recent_max, random) {}
  // It takes the rows out of `stored.packed`.
  void restore(Stored stored, Time now);

  // From and to the record in a message.
  PackedRef make(const Record& record, Time now);
  Record record_of(const PackedRow& row, Time now) const {
    return keys::record_of(row, now, wall(now));
  }

  // M3: takes a peer's change wherever it is the next of its origin. Returns false if that is
  // nowhere, or if it has to wait for a row that it replaces or touches.
  bool offer(const PackedChange& change);
  // Takes a change whose predecessors are counted at its key.
  // `hash` is that of the key, as in the private functions.
  void apply(const PackedChange& change, std::uint64_t hash, Journalled journalled);
  // The three steps of M5. A row that add() takes must be counted before any other call.
  void drop(const PackedRef& row) { drop(row, row->hash(), Journalled::no); }
  void add(const PackedRef& row) { add(row, row->hash(), Journalled::no); }
  void raise(std::uint64_t origin, const Steps& steps, Span span);
  // M10: drops the touches of this row's key whose value is gone. It follows those three steps.
  void drop_orphans(const PackedRow& row) {
    if (table_.has_touches()) drop_orphans(row.name());
  }

  // M6. Returns whether the wall clock has stepped.
  bool set_wall(Duration wall, Time now);
  Duration wall(Time now) const { return table_.lives().wall(now); }
  // Hides values, and drops those that had expired at `horizon`. It drops further ones while they
  // exceed `expired_bytes_max` and all rows exceed `all_bytes_max`. Returns when it must be called
  // next with the same horizon.
  Time expire(Time now, Time horizon, std::size_t expired_bytes_max, std::size_t all_bytes_max = 0);
  // The values that it has dropped before the horizon.
  std::uint64_t dropped_early() const { return dropped_early_; }

  const Table& table() const { return table_; }
  const Counts& counts() const { return counts_; }
  bool has_counted(const PackedRow& row) const {
    const Steps& steps = counts_.of(row.id().origin);
    return row.id().number < steps.at(steps.is_level() ? 0 : row.hash());
  }
  std::uint64_t digest() const { return counts_.digest() + table_.digest(); }
  void restart_revisions(std::uint64_t random) { counts_.restart_revisions(random); }
  Unstored& unstored() { return unstored_; }
  const Unstored& unstored() const { return unstored_; }
  // Appends the changes since the last call.
  void move_changed_to(std::vector<Changed>& changes);
  // Recomputes every digest and sum, and aborts if one differs. Linear in the rows and origins.
  void check_invariants() const;

 private:
  void drop(const PackedRef& row, std::uint64_t hash, Journalled journalled);
  void add(const PackedRef& row, std::uint64_t hash, Journalled journalled);
  void drop_orphans(const Name& name);
  bool try_to_exchange(const PackedChange& change, std::uint64_t hash, Journalled journalled);
  bool advance(const WriteId& id, Journalled journalled);
  Lives::OnChange note_expiry() {
    return [this](const PackedRef& row) { changed_.push_back({row, true}); };
  }

  bool has_journal_;
  Table table_;
  Counts counts_;
  Unstored unstored_;
  std::vector<Changed> changed_;
  // Small rows that were replaced, the latest last. The table holds none of them. make() reuses
  // their memory, which is still in the processor's cache, unlike a block from the allocator.
  std::vector<PackedRef> spare_rows_;
  std::uint64_t next_serial_ = 1, dropped_early_ = 0;
};

}  // namespace bruit::core::keys
