// CongestionCheck: for how long the shared queue of the network stays long after the last fault.
//
// A protocol that sends more when the delay rises can keep the queue long, or fill it again and
// again, although the capacity would carry its steady traffic many times over. The check therefore
// looks for the last long wait, and not for the first moment at which the queue is empty.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// A queue that has an ample capacity must drain within this time.
inline constexpr Duration usual_drain_time = std::chrono::minutes(1);

// Returns the least capacity that is ample, in messages per second. `steady_traffic` is the number
// of messages per second that the nodes send without faults and without a queue.
double ample_capacity(double steady_traffic, std::size_t node_count);

class CongestionCheck {
 public:
  explicit CongestionCheck(const TestOptions& options);

  // A message leaves the queue. `calm_since` is the end of the latest fault, or the start of the
  // load. Returns whether the message has waited long.
  bool on_dequeued(Time sent_at, Time calm_since, Time now);

  // Returns the time from `calm_since` to the end of the last long wait. Returns nothing if no
  // message has passed the queue.
  std::optional<Duration> congested_after(Time calm_since) const;
  // Returns the time that an ample capacity may need. The queue has no limit, so a long fault
  // leaves a long backlog, whose messages each cause a reply and may cause a further request.
  Duration drain_time_max(Time calm_since) const;

 private:
  Duration long_wait_;
  bool is_used_ = false;
  Time last_long_wait_ = Time::min();
  // The last message that was sent before the end of a fault left the queue then.
  Time backlog_left_ = Time::min();
};

}  // namespace bruit::workbench
