// FaultHorizon: tells the tapes (sandbox/tapes.h) up to where the test of an application is the
// same as one without faults.
//
// The counters are the time as a schedule states it, the segments that the steps have sent since
// the load began, and those of each link. A limit that is too high costs time, but changes no
// verdict.
#pragma once

#include <cstdint>
#include <map>

#include "bruit/sandbox/tapes.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/nodes/processes/sandbox_host.h"

namespace bruit::workbench {

class FaultHorizon {
 public:
  // Both outlive the object.
  FaultHorizon(const Engine& engine, SandboxHost& host) : engine_(engine), host_(host) {}

  void begin_load() { before_load_ = host_.segments().sent_segments(); }
  sandbox::TestProgress progress() const;
  sandbox::TestProgress limits() const;

 private:
  std::size_t counter_of(HostLink link) const;
  std::size_t count_of_counters() const;

  const Engine& engine_;
  SandboxHost& host_;
  std::map<HostLink, std::int64_t> before_load_;
};

TestOptions without_warm_starts(TestOptions options);

}  // namespace bruit::workbench
