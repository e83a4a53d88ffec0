#include "bruit/simulator/invariants/congestion.h"

#include <algorithm>

namespace bruit::workbench {
namespace {

// One round may put a message to and from each node into the queue at once, which is no congestion.
Duration long_wait_of(const TestOptions& options) {
  constexpr Duration second = std::chrono::seconds(1);
  if (options.environment.capacity == 0) return second;
  return second + 2 * static_cast<Duration::rep>(options.load.nodes.size()) * second /
                      options.environment.capacity;
}

Duration time_after(Time since, Time until) { return std::max(until, since) - since; }

}  // namespace

// During a stall each node probes the nodes that rank above it, whatever the load. A light load
// therefore needs a capacity for that backlog. `measure.py overload` measures it.
double ample_capacity(double steady_traffic, std::size_t node_count) {
  constexpr double traffic_factor = 5;
  constexpr double per_pair_of_nodes = 1;
  const auto nodes = static_cast<double>(node_count);
  return std::max(traffic_factor * steady_traffic, per_pair_of_nodes * nodes * (nodes - 1) / 2);
}

CongestionCheck::CongestionCheck(const TestOptions& options) : long_wait_(long_wait_of(options)) {}

bool CongestionCheck::on_dequeued(Time sent_at, Time calm_since, Time now) {
  is_used_ = true;
  if (sent_at <= calm_since) backlog_left_ = now;
  if (now - sent_at <= long_wait_) return false;
  last_long_wait_ = now;
  return true;
}

std::optional<Duration> CongestionCheck::congested_after(Time calm_since) const {
  if (!is_used_) return std::nullopt;
  return time_after(calm_since, last_long_wait_);
}

Duration CongestionCheck::drain_time_max(Time calm_since) const {
  constexpr int waves = 3;
  return usual_drain_time + waves * time_after(calm_since, backlog_left_);
}

}  // namespace bruit::workbench
