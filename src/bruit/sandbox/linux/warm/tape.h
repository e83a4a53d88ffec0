// Tapes. The tests of a search start the same programs, and run them in the same way until their
// first fault. That takes most of their CPU time.
//
// A *tape* belongs to one start of one host. It has the stops of its threads, with the registers
// and the memory that each call reads, and at some points an *image* of all the host's memory.
//
// In a later test with the same key, the host's processes are *puppets*: they have no program, and
// the tracer sets each thread to its next recorded call. The usual handlers and the kernel carry
// that call out, and so rebuild threads, sockets, signals, the disk and the network. None of those
// is ever copied. Each result is compared with the tape, and a difference ends the test with a
// TapeMismatch. A puppet skips the calls that leave no trace in the kernel, such as the reads of
// unchanged files. At the last image before the test's first fault, the puppets get their memory,
// and go on as programs.
//
// The images divide a tape into *segments*. The first lasts until the host depends on the rest of
// the test: until it uses the network, a shared directory, or the files of its earlier starts. So
// that segment also serves a restart or a check after any fault. Each later one needs a test that
// has come as far without a fault. A tape ends before any call whose effect a puppet would lack.
#pragma once

#include <memory>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/watchdog.h"

namespace bruit::sandbox {

// What begins a run of a sandbox.
struct RunStart {
  Nanos now{};
  bool has_input = false;
  bool is_usual = true;  // No fault affects the threads or the disk.

  friend bool operator==(const RunStart&, const RunStart&) = default;
};

// It takes the place of the threads for the scheduler, until it is over.
class Tape {
 public:
  // Call this before the sandbox is created. Returns null if it has no use for a tape.
  static std::unique_ptr<Tape> open(Neighbourhood& shared, const Sandbox::Options& options);
  virtual ~Tape() = default;

  virtual TapeMode mode() const = 0;
  virtual bool is_over() const = 0;

  virtual void begin_run(Machine& machine, const RunStart& start) = 0;
  // As find_changed_futexes().
  virtual void find_futexes() = 0;
  // As Tracee::resume() and then Watchdog::await_stop().
  virtual Stop advance(Watchdog& watchdog, Thread& thread, int signal) = 0;
  // The scheduler has handled that stop.
  virtual void end_stop(Thread& /*thread*/, Next /*next*/) {}
  // The run has ended, because all threads wait.
  virtual void note_rest() {}
};

}  // namespace bruit::sandbox
