// Syncs: runs a member's syncs one after another, and repeats their steps.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/core/keys/sync.h"
#include "bruit/core/keys/timing.h"
#include "bruit/core/strategy.h"

namespace bruit::core::keys {

class Syncs {
 public:
  // `state` and `options` outlive it.
  Syncs(State& state, const Options& options, std::uint64_t random)
      : state_(state), options_(options), next_number_(random) {}

  // The peer has shown this digest, and may have something that this member lacks.
  void want(NodeId peer, std::uint64_t digest);
  // The peer is no longer a member.
  void forget(NodeId peer);
  // Returns true if the page has ended the sync, which is then committed.
  bool receive(NodeId from, const Page& page, Time now, std::vector<Send>& sends);
  // Bytes of the peer have arrived, so its page may be on its way.
  void on_progress(NodeId peer, Time now);
  void note_arrival(const Row& row) {
    if (running_) running_->note_arrival(row);
  }
  // Starts a sync or repeats a step, and returns when it must be called next.
  Time tick(Time now, std::vector<Send>& sends);
  bool is_idle() const { return !running_ && wanted_.empty(); }

 private:
  struct Wanted {
    NodeId peer;
    std::uint64_t digest;
  };

  Duration timeout() const { return timing::step_timeout * (1 << (attempts_ - 1)); }
  void send_step(Time now, std::vector<Send>& sends);

  State& state_;
  const Options& options_;
  // Each peer once, and not that of the running sync. The latest is the likeliest to be reachable,
  // so it is last here and goes first.
  std::vector<Wanted> wanted_;
  std::optional<Sync> running_;
  std::uint64_t next_number_;
  Time repeat_at_{};
  int attempts_ = 0;  // of the current step
  int attempts_min_ = timing::step_attempts_min;
};

}  // namespace bruit::core::keys
