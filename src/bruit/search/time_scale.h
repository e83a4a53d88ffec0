// TimeScaleProbe: measures how long a cluster takes to become ready, by tests that read no message.
//
// A probe asks for a change at growing intervals, until one succeeds. The first probe begins with
// the nodes. The next ones each isolate one node of a running cluster, and ask the remaining nodes.
// The last ones count the nodes that accept changes without any fault.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "bruit/search/hunt_plan.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {

class TimeScaleProbe {
 public:
  // References outlive the object. No other test is running.
  TimeScaleProbe(const HuntPlan& plan, Trials& trials) : plan_(plan), trials_(trials) {}

  // Returns nothing if no operation succeeds within half a minute without faults.
  std::optional<TimeScale> measure();
  // A probe whose messages were multiplying when the hunt had to stop it.
  const std::optional<Trial>& runaway() const { return runaway_; }

 private:
  struct Waits {
    std::optional<Duration> longest;     // until the first success, of the probes that had one
    std::vector<std::uint32_t> in_vain;  // the isolated nodes of those that ended without any
  };

  HuntCase blank_probe(std::uint32_t nodes) const;
  std::vector<TestOutcome> run(std::span<const HuntCase> probes);
  Waits wait_for_successes(std::vector<HuntCase> probes);
  void count_serving_nodes(TimeScale& scale);

  const HuntPlan& plan_;
  Trials& trials_;
  std::optional<Trial> runaway_;
};

}  // namespace bruit::workbench
