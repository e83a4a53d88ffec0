// OutageFilter: keeps the RTT samples of an outage out of the estimate, rule P9 of rounds.h.
//
// TCP does not lose the messages of an outage: it delivers them afterwards, as a paused process
// reads them afterwards. Each then measures an RTT of seconds. A node that believed these samples
// would wait for seconds in the next outage, and would not replace a hub whose link flaps.
//
// A route or a queue delays successive messages about equally, so they arrive as far apart as they
// left. After an outage they arrive together. Only the second message shows this, so the filter
// then takes the first one back.
#pragma once

#include <chrono>
#include <optional>
#include <utility>

#include "bruit/core/strategies/rounds/round_trips.h"

namespace bruit::core::rounds {

// For one peer. Soft state: any contents are safe.
class OutageFilter {
 public:
  // Returns whether an outage explains the `sample` of a message that arrives `now`. `estimate` is
  // then as it was before the outage. Otherwise the caller adds the sample to `estimate`.
  bool rejects(Duration sample, Time now, RoundTrip& estimate) {
    const Flight flight{.left = now - sample, .arrived = now};
    if (!late_ || flight.left >= late_->first_arrived) {
      if (is_late(sample, estimate)) {
        late_ = {.first_arrived = now, .latest = flight, .before = estimate};
      }
      return false;
    }
    if (!is_late(sample, late_->before)) return false;
    if (are_bunched(std::exchange(late_->latest, flight), flight) && !late_->is_outage) {
      late_->is_outage = true;
      estimate = late_->before;
    }
    return late_->is_outage;
  }

 private:
  struct Flight {
    Time left;
    Time arrived;
  };
  // The late messages that left before the first of them arrived.
  struct Late {
    Time first_arrived;
    Flight latest;
    RoundTrip before;  // the estimate without them
    bool is_outage = false;
  };

  static bool are_bunched(const Flight& earlier, const Flight& later) {
    constexpr int closer_by = 4;
    const Duration left_apart = std::chrono::abs(later.left - earlier.left);
    return (left_apart - timing::rtt_outlier_slack) / closer_by > later.arrived - earlier.arrived;
  }

  static bool is_late(Duration sample, const RoundTrip& estimate) {
    return sample > estimate.timeout() + timing::outage_min;
  }

  std::optional<Late> late_;
};

}  // namespace bruit::core::rounds
