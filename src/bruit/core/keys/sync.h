// Sync: fetches what one peer has and this member lacks. It is the requester's part of M5.
//
// The state changes meanwhile, and the sync changes it only at its end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "bruit/core/keys/options.h"
#include "bruit/core/keys/state.h"

namespace bruit::core::keys {

class Sync {
 public:
  // `state` outlives the sync.
  Sync(State& state, const Options& options, NodeId peer, std::uint64_t random);

  NodeId peer() const { return peer_; }
  // The current step.
  const Fetch& request() const { return request_; }
  bool awaits(NodeId from, const Page& page) const {
    return from == peer_ && page.sync == request_.sync && page.step == request_.step;
  }
  // Takes the page that it awaits, and moves on to the next step. Returns false if the sync cannot
  // go on: the peer has forgotten it, or has begun it again after a late copy of its first step.
  bool take(const Page& page, Time now);
  // Every row that enters the state during the sync is reported.
  void note_arrival(const Row& row) { arrivals_.push_back(row.hash); }
  // Merges the peer's snapshot into the state, after the last page.
  void commit();

 private:
  void prepare_step();
  bool is_gone(const Row& row) const;

  State& state_;
  NodeId peer_;
  std::size_t counts_per_step_;
  Fetch request_;

  // The state at the start.
  CountMap ours_;
  CountMap::const_iterator unsent_;     // in `ours_`
  std::vector<std::uint64_t> digests_;  // empty once they are sent
  unsigned bits_ = 0;
  std::vector<std::uint64_t> arrivals_;

  // The peer's snapshot.
  std::uint64_t snapshot_ = 0;
  CountMap theirs_;
  std::map<std::uint64_t, std::vector<std::uint64_t>> listings_;
  std::vector<RowRef> rows_;  // by ascending hash
};

}  // namespace bruit::core::keys
