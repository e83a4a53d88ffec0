// SyncSource: serves the syncs of peers, each from one snapshot. It is the replier's part of M5.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "bruit/core/keys/state.h"

namespace bruit::core::keys {

class SyncSource {
 public:
  // `state` outlives it.
  SyncSource(const State& state, std::size_t page_bytes) : state_(state), page_bytes_(page_bytes) {}

  // Returns the reply, or nothing for a step that a later one has overtaken. `self` describes the
  // present state. The step with the digests is linear in the rows of the ranges that differ.
  std::optional<Page> answer(NodeId peer, const Fetch& fetch, const Sender& self, Time now);
  // Forgets the syncs that their peers have ended, and returns when it must be called next.
  Time tick(Time now);

 private:
  // What remains to be sent. It shares the rows with the table.
  struct Snapshot {
    Sender sender;
    std::uint64_t name = 0;
    std::deque<Count> counts{};
    std::deque<Listing> listings{};
    std::deque<RowRef> rows{};
  };
  struct Sync {
    Page latest;  // the peer may ask for it again
    Time expires_at{};
    CountMap counts{};  // of the peer, until the snapshot
    std::optional<Snapshot> snapshot{};
  };

  Snapshot take_snapshot(const CountMap& theirs, const std::vector<std::uint64_t>& digests,
                         const Sender& self) const;
  void fill(Page& page, Snapshot& snapshot, Time now) const;

  const State& state_;
  std::size_t page_bytes_;
  std::map<NodeId, Sync> syncs_;
};

}  // namespace bruit::core::keys
