// Checkpoint: what a journal stores beside its entries, so that it can drop them with the log.
//
// All times are ages. A journal converts them to wall-clock times when it writes and back when it
// reads, so that the time for which the node was down counts. A wrong age can shorten or extend the
// retention, but never hides a loss.
#pragma once

#include <cstdint>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/core/time.h"

namespace bruit::core {

// Release 0.3 stored one for each member. A node reads only its own, whose `heard` is the time
// since that release last wrote the journal, and stores none.
struct Contact {
  NodeId member;
  Duration started{};
  Duration heard{};
  friend bool operator==(const Contact&, const Contact&) = default;
};

struct Checkpoint {
  // The checksum of an origin's entries below `sequence`.
  struct Anchor {
    std::uint64_t sequence = 0;
    std::uint64_t checksum = 0;
    friend bool operator==(const Anchor&, const Anchor&) = default;
  };

  struct Log {
    Origin origin;
    std::uint64_t first = 0;       // entries below are dropped, and the journal deletes them
    std::uint64_t count = 0;       // entries below were delivered or reported in a gap
    std::uint64_t replicated = 0;  // own entries below are held by another member
    Duration age{};                // of the newest entry

    // A journal that does not store the remaining fields restores their defaults. The origin is
    // then not ordered after its predecessor, and a fork of it goes unnoticed.
    std::uint64_t published = 0;  // this member published the entries below
    std::uint64_t checksum = 0;   // of the entries below `count`; zero if it is not known
    OriginLink link{};
    // Ascending: one for the first retained entry, and one for each retained entry whose checksum
    // does not follow from the entry before it.
    std::vector<Anchor> anchors{};
    friend bool operator==(const Log&, const Log&) = default;
  };

  // Ordered by origin. Unless `is_partial`, the journal deletes the entries of an origin that the
  // previous checkpoint listed and this one does not. A node never forgets an origin.
  std::vector<Log> logs;
  std::vector<Contact> contacts;
  // The latest origin in which this member has published, or the default if there is none.
  Origin latest_own{};
  // `logs` has only the origins that have changed, and the journal keeps what it has of the others.
  bool is_partial = false;
  friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
};

// What a node restores from its journal in addition to the entries.
struct JournalState {
  Checkpoint checkpoint;       // the latest one that is durable, with every origin
  std::vector<Duration> ages;  // of StrategyOptions::journal, by index; a missing age is zero
};

}  // namespace bruit::core
