// Scheduler: runs the threads of a sandbox, one at a time, each until it waits.
//
// Virtual time stands still while a thread runs. Each round gives a turn to every thread that can
// run, in an order that only the seed decides, and the rounds go on until no thread can. A thread
// that computes or polls without end would stop the clock, so turns and rounds have limits, after
// which the threads pause.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/warm/tape.h"
#include "bruit/sandbox/linux/watchdog.h"

namespace bruit::sandbox {

class Scheduler {
 public:
  // `tape` may be null.
  Scheduler(Machine& machine, Watchdog& watchdog, std::unique_ptr<Tape> tape)
      : machine_(machine), watchdog_(watchdog), tape_(std::move(tape)) {}

  // See Sandbox::run() and Sandbox::next_timer().
  void run(Nanos now, bool has_input);
  Nanos next_timer() const;
  void set_preemption(double probability) { preemption_ = probability; }

 private:
  // Gives a turn to each thread that can run, and returns whether there was one.
  bool run_round();
  std::vector<Thread*> candidates();
  void take_turn(Thread& thread);
  void run_until_wait(Thread& thread);
  Stop next_stop(Thread& thread, int signal);
  Next on_stop(Thread& thread, const Stop& stop, int& signal);
  Next on_call(Thread& thread, const Stop& stop);
  void start_program(Thread& thread);
  void begin_first_turn(Thread& thread);
  bool should_preempt(Thread& thread);
  Next preempt(Thread& thread);
  Next on_event(Thread& thread, int status, int& signal);
  Next on_interruption(Thread& thread, const Stop& stop);
  Next on_exit(Thread& thread);
  void note_output(Thread& thread);
  void note_rest();
  // Null once it is over.
  Tape* tape();

  Machine& machine_;
  Watchdog& watchdog_;
  std::unique_ptr<Tape> tape_;
  bool has_begun_ = false;  // A thread has run.
  double preemption_ = 0;
  std::uint64_t seen_output_ = 0;        // Streams::stdout_size() when it was last considered
  std::uint64_t signalled_changes_ = 0;  // Machine::changes when SIGIO was last considered
  Nanos postponed_until_ = never;        // set if run() left threads that can run
};

}  // namespace bruit::sandbox
