// Row: what a node knows of one origin, and the entries of it that the node still holds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/core/anti_entropy/checksum.h"
#include "bruit/core/checkpoint.h"
#include "bruit/core/fifo.h"

namespace bruit::core::anti_entropy {

struct Held {
  std::uint64_t sequence;
  std::uint64_t checksum;  // of the entries before this one
  Time born;
  Value value;
};

// The entries that a node holds of one origin: ascending, with a hole for each gap.
class HeldEntries {
 public:
  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }
  const Held& operator[](std::size_t index) const { return entries_[index]; }
  // The index of the first entry whose number is at least `sequence`, or size().
  std::size_t index_of(std::uint64_t sequence) const;
  // The number of entries at the end that continue each other, if the last is just below `end`.
  std::uint64_t run_before(std::uint64_t end) const;
  std::uint64_t checksum() const { return checksum_; }

  // Returns the checksum that includes the entry, whose number is above all others.
  std::uint64_t push(Held entry);
  Value pop();
  void set_born(std::size_t index, Time born) { entries_[index].born = born; }

  // The checksums from which a journal's reader can compute those of all entries.
  std::vector<Checkpoint::Anchor> anchors() const;

 private:
  Fifo<Held> entries_;
  // The numbers of the entries, other than the first, that do not continue the one before them.
  Fifo<std::uint64_t> breaks_;
  std::uint64_t checksum_ = unknown_checksum;  // includes the last entry
};

struct Row {
  // The node has delivered the entries below, or reported them in a gap. It never falls, and it is
  // above zero in every row of a Store.
  std::uint64_t count = 0;
  std::uint64_t checksum = empty_checksum;  // of the entries below `count`
  OriginLink link{};                        // the node has reached it
  Time newest = Time::min();                // when the newest entry was published
  HeldEntries held;                         // all below `count`

  // confirmed <= published <= count. The node has published the entries below `published`, and a
  // staying member holds those below `confirmed`. The node keeps the ones between (R7).
  std::uint64_t confirmed = 0, published = 0;
  // At most `count`: what the journal holds, and what it will hold when the running write ends.
  std::uint64_t durable = 0, syncing = 0;

  std::uint32_t changed_in = 0;  // the Store's period in which it last changed; zero if not recent
  bool is_unstored = false;      // it has changed since the latest checkpoint began

  bool has_kept_entries() const { return confirmed < published; }
  // The checksum of the entries below `end`, if the row still shows it.
  std::optional<std::uint64_t> checksum_at(std::uint64_t end) const;
};

}  // namespace bruit::core::anti_entropy
