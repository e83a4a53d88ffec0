// Finds out whether the send queues of a member stay long, as they do behind a slow uplink.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "bruit/core/time.h"

namespace bruit::mesh::detail {

// Measures how long bytes wait in one queue, by following one byte at a time through it.
class QueueDelay {
 public:
  // `entered` and `left` count all bytes so far. Returns the latest delay.
  core::Duration sample(std::uint64_t entered, std::uint64_t left, core::Time now) {
    if (left < followed_) {
      waited_ = now - followed_since_;
    } else {
      previous_ = left < entered ? waited_ : core::Duration();
      waited_ = {};
      followed_ = entered;
      followed_since_ = now;
    }
    return std::max(previous_, waited_);
  }

 private:
  std::uint64_t followed_ = 0;  // the value of `entered` at `followed_since_`
  core::Time followed_since_{};
  // For how long that byte, and the one that was followed before it, were seen in the queue. A
  // pause between two samples therefore never counts as a delay by itself.
  core::Duration waited_{}, previous_{};
};

class LongQueues {
 public:
  // A queue is long if it delays bytes by this much more than the RTT.
  static constexpr core::Duration delay_min = std::chrono::milliseconds(500);
  // It exceeds limits::stall_time, within which the connections across a partition are closed.
  static constexpr core::Duration lasting = std::chrono::seconds(8);

  // Returns true whenever the queues have been long for `lasting` more than they were short. A few
  // long queues do not count, because their cause is at the peers.
  bool sample(std::size_t long_queues, std::size_t queues, core::Time now) {
    const core::Duration passed = now - std::exchange(sampled_at_, now);
    const bool are_long = long_queues > 1 && 2 * long_queues >= queues;
    excess_ += are_long ? std::min(passed, step_max) : -std::min(passed, excess_);
    if (excess_ < lasting) return false;
    excess_ = {};
    return true;
  }

 private:
  static constexpr core::Duration step_max = std::chrono::seconds(1);  // that one sample proves

  core::Time sampled_at_{};  // never decreases
  core::Duration excess_{};  // from zero to below `lasting`
};

}  // namespace bruit::mesh::detail
