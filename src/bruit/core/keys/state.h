// State: the rows and counts of a member, and every way in which they change.
//
// "Counted" always means at the hash of the key. Invariant: every row is counted. A row enters only
// while it is uncounted, so one that has left never returns.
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

class State {
 public:
  // Whether the journal holds a change already.
  enum class Journalled : std::uint8_t { no, yes };

  // Only with `has_journal` does it keep track of unstored().
  State(bool has_journal, std::size_t recent_max, std::uint64_t random)
      : has_journal_(has_journal), counts_(recent_max, random) {}
  void restore(Stored stored, Time now);

  RowRef make(Record record, Time now) { return make_row(std::move(record), next_serial_++, now); }

  // M3: takes a peer's change wherever it is the next of its origin. Returns false if that is
  // nowhere, or if it has to wait for a row that it replaces.
  bool offer(const Change& change);
  // Takes a change whose predecessors are counted at its key.
  void apply(const Change& change, Journalled journalled);
  // The three steps of M5. A row that add() takes must be counted before any other call.
  void drop(const RowRef& row, Journalled journalled = Journalled::no);
  void add(const RowRef& row, Journalled journalled = Journalled::no);
  void raise(std::uint64_t origin, const Steps& steps, Span span);
  // M6: drops expired rows, but not so many that it stalls the member.
  void expire(Time now);
  Time next_expiry() const;

  const Table& table() const { return table_; }
  const Counts& counts() const { return counts_; }
  bool has_counted(const Row& row) const { return includes(counts_.all(), row.id, row.hash); }
  std::uint64_t digest() const { return counts_.digest() + table_.digest(); }
  void restart_revisions(std::uint64_t random) { counts_.restart_revisions(random); }
  Unstored& unstored() { return unstored_; }
  const Unstored& unstored() const { return unstored_; }
  // The rows that were added or dropped since the last call.
  std::vector<RowRef> take_changed() { return std::exchange(changed_, {}); }
  // Recomputes every digest and sum, and aborts if one differs. Linear in the rows and origins.
  void check_invariants() const;

 private:
  bool advance(const WriteId& id, Journalled journalled);

  bool has_journal_;
  Table table_;
  Counts counts_;
  Unstored unstored_;
  std::vector<RowRef> changed_;
  std::uint64_t next_serial_ = 1;
};

}  // namespace bruit::core::keys
