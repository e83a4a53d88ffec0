// Nemesis: carries out a scenario's faults in the network and on the nodes, and records them in the
// history. What is in force then stands in FaultState.
//
// The scenario is that of the options, or what fault_generator.h makes of them. Partitions appear
// in the history as with Maelstrom 0.2.4 (nemesis.clj): an entry when one begins or ends, then one
// that says what was done.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bruit/basics/event_queue.h"
#include "bruit/basics/random.h"
#include "bruit/checkers/history/history.h"
#include "bruit/workbench/faults/fault_state.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/network/network.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// What the nemesis does to nodes, and tells of what it did.
class NemesisTarget {
 public:
  virtual ~NemesisTarget() = default;
  // The effect of a fault that FaultState has accepted, apart from that on the network's links.
  virtual void carry_out(const Fault& fault, Time now) = 0;
  // The node must not get past that call (Kill::before_change), and Nemesis::on_halt() follows.
  virtual void halt_before_change(std::uint32_t node, std::uint32_t change) = 0;
  // The node is down already, but its disk may have unsynced writes.
  virtual void cut_power(const Kill& cut, Time now) = 0;
  virtual void on_fault(const Fault& fault, Time now) = 0;
  virtual void on_stall_over(const StallLinks& stall, Time now) = 0;
  virtual void on_faults_over(Time now) = 0;
};

class Nemesis {
 public:
  // References outlive the object; `network` obeys the conditions of `state`. Without a `target`,
  // which may be null, faults of nodes are a broken precondition.
  Nemesis(const TestOptions& options, FaultState& state, EventQueue& queue, Network& network,
          History& history, NemesisTarget* target = nullptr);

  // Call this when the run begins. Returns when the last fault before the load is due, or `now`.
  Time begin_run(Time now);
  // Does nothing if there are no faults in the scenario.
  void start(Time now);
  // Whatever is due.
  void on_due(Time now);
  // This fault, now, beside those of the scenario. After start(). Not one of a single message.
  void strike(const Fault& fault, Time now);
  // The network has just lost, doubled or held a message, as the scenario wants it.
  void on_message_fault(const MessageFault& fault, Time now);
  // A member has finished leaving. Its node stops in an event of its own, at the same time.
  void on_left(const Left& left, Time now);
  // A program has exited after an error of its disk, which is correct. Its node gets a power cut in
  // an event of its own, at the same time, and restarts once its disk is usual.
  void on_exit_after_disk_error(std::uint32_t node, Time now);
  // A program has come to the call for which its crash was waiting. That crash happens in an event
  // of its own, at the same time.
  void on_halt(std::uint32_t node, Time now);
  // The host of the programs has come to the moment of this fault, which is not in the scenario. It
  // happens in an event of its own, at the same time, unless the faults have ended by then.
  void request(const Fault& fault, Time now);
  // If the next faults of the scenario only end others, they happen in an event of their own, at
  // the same time. Returns whether there are such faults.
  bool end_outage(Time now);
  // No further faults; ends those in force and records it, if there is a nemesis at all.
  void finish(Time now);
  // The same, but a crash that still waits for its call does not happen.
  void heal(Time now) {
    waiting_crashes_.clear();
    finish(now);
  }

  const Scenario& scenario() const { return *scenario_; }

 private:
  void apply(const Fault& fault, Time now);
  // What is due, and asks for the time of the next fault.
  void apply_due(Time now);
  bool is_next_due(Time now) const;
  Time due_time(const TimedFault& timed) const;
  void record_fault(const Fault& fault, Time now);
  // Those whose time is over.
  void end_stalls(Time now);
  void stop_departed(Time now);
  void cut_power_of_exited(Time now);
  void apply_waiting_crash(std::uint32_t node, Time now);
  void carry_out(const Fault& fault, Time now);
  void record(Time now, std::string f, OpValue value);

  const TestOptions& options_;
  FaultState& state_;
  EventQueue& queue_;
  Network& network_;
  History& history_;
  NemesisTarget* target_;
  std::shared_ptr<const Scenario> scenario_;
  std::size_t next_ = 0;  // of the scenario's faults
  std::size_t early_ = 0;  // The faults before this one are due, whatever their times.
  std::vector<Left> departed_;
  std::vector<Fault> requested_;
  std::map<std::uint32_t, Kill> waiting_crashes_;  // by node; each has Kill::before_change
  std::vector<std::uint32_t> halted_;              // nodes whose waiting crash is due
  std::vector<std::uint32_t> exited_;         // nodes that have yet to get their power cut
  std::vector<std::uint32_t> awaiting_disk_;  // those that have had it, and are still down
  Time run_began_{};
  Time started_at_{};
  bool started_ = false;
  bool running_ = false;
};

}  // namespace bruit::workbench
