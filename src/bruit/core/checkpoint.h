// Checkpoint: what a journal stores beside its entries, so that it can drop them with the log.
//
// All times are ages. A journal converts them to wall-clock times when it writes and back when it
// reads, so that the time for which the node was down counts.
#pragma once

#include <cstdint>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/core/time.h"

namespace bruit::core {

// How recently a node held everything that `member` held (rule K6). Only with a finite horizon.
struct Contact {
  NodeId member;
  Duration started{};  // the age of the member's log, which a journal carries across restarts
  Duration heard{};    // the age of the member's latest state that the node has caught up with
  friend bool operator==(const Contact&, const Contact&) = default;
};

struct Checkpoint {
  struct Log {
    Origin origin;
    std::uint64_t first = 0;       // entries below are dropped, and the journal deletes them
    std::uint64_t count = 0;       // entries below were delivered or reported in a gap
    std::uint64_t replicated = 0;  // own entries below are held by another member
    Duration age{};                // of the newest entry
    friend bool operator==(const Log&, const Log&) = default;
  };

  // Ordered by origin. An origin that the previous checkpoint listed and this one does not has
  // expired: the journal deletes all its entries.
  std::vector<Log> logs;
  std::vector<Contact> contacts;
  friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
};

// What a node restores from its journal in addition to the entries.
struct JournalState {
  Checkpoint checkpoint;       // the latest one that is durable
  std::vector<Duration> ages;  // of StrategyOptions::journal, by index; a missing age is zero
};

}  // namespace bruit::core
