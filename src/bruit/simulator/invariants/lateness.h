// LatenessCheck: while an open cluster is calm, each value reaches each member within a limit.
//
// The sweep repairs every error of the fast path, so a value that stalls on its way violates no
// other invariant. A cluster is *calm* when no fault has been active for `calm_after`.
//
// A short pause is not such a fault, because every host pauses its processes. It only extends the
// limit of the values that are in flight, by its length. A burst is not a fault either, unless it
// exceeds the smallest log: a member whose log overflows refuses values, and fetches them later.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <limits>
#include <optional>
#include <vector>

#include "bruit/checkers/history/member_event.h"
#include "bruit/workbench/faults/fault_state.h"

namespace bruit::workbench {

class LatenessCheck {
 public:
  // It exceeds the longest interval at which members probe or dial a member that they have lost.
  static constexpr Duration calm_after = std::chrono::seconds(15);
  // It is below the shortest timeout, so a member has no reason to suspect the paused one.
  static constexpr Duration short_pause_max = std::chrono::milliseconds(25);

  // A burst consists of the values that are submitted within `limit`.
  LatenessCheck(const TestOptions& options, Duration limit) : limit_(limit), faults_(options) {}

  void on_member(const MemberEvent& event, Time now);
  void on_fault(const Fault& fault, Time now);
  void on_stall_over(Time now);
  void on_faults_over(Time now);

  // Returns the time since the value's acknowledgement, without the short pauses. Returns nothing
  // unless the cluster was calm then and has been calm since.
  std::optional<Duration> latency_of(ElementId value, Time now) const;
  Duration limit() const { return limit_; }

 private:
  struct Submission {
    Time at;
    std::size_t bytes;  // as a log counts them
  };
  struct Acknowledgement {
    Time at;
    Duration paused;  // paused_until(at)
  };

  void follow_burst(std::size_t bytes, Time now);
  void follow_faults(Time now);
  Duration paused_until(Time now) const;

  Duration limit_;
  FaultState faults_;
  std::optional<Time> faulty_since_;  // set exactly while a fault or a pause is active
  Time disturbed_at_{};               // the latest event after which the cluster was not calm
  Duration paused_{};                 // the sum of the faulty times that have ended
  std::deque<Submission> burst_;
  std::size_t burst_bytes_ = 0;  // the sum of `burst_`
  std::size_t smallest_log_ = std::numeric_limits<std::size_t>::max();
  std::vector<std::optional<Acknowledgement>> acknowledgements_;  // by value
};

}  // namespace bruit::workbench
