// SpinDetector: tells a program that spins from one that is busy, so that every test ends.
//
// CPU time beyond an allowance is a debt, and a program spins once its debt is too high. Progress
// cancels debt. A program makes progress in three ways:
//
// * It has received, sent or synced something, and then all its threads wait.
// * A thread sends something after new input has arrived. This cancels only that thread's debt, so
//   a thread that spins beside it is still found.
// * It reads more of the files that existed at its start, as a runtime does that loads its modules,
//   or a database that replays its log. Those files are finite.
//
// A program that merely sleeps or writes to files between pieces of work may be preparing
// something, or may do so forever. That cancels only a limited debt until its next progress.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <ctime>
#include <map>
#include <string>
#include <utility>

#include "bruit/sandbox/linux/clock_pages.h"

namespace bruit::sandbox {

// One thread's share of the debt.
struct Effort {
  Nanos work{};
  std::uint32_t interruptions = 0;
  std::uint64_t seen_inputs = 0;  // when the share was last cancelled
  // The share is obsolete if the program has rested or read more since.
  std::uint64_t seen_resets = 0;
};

// In CPU time. An interruption makes a test nondeterministic. A node's search can then continue in
// real time, so its limits are low. An application's cannot, and its programs compute for longer,
// as a page or a compiler does.
struct SpinLimits {
  // without an intercepted call, for the threads that watchdog.cpp allows a long turn
  Nanos long_turn_max = std::chrono::seconds(1);
  std::uint32_t interruptions_max = 30;       // Each later turn has 50 ms.
  Nanos debt_max = std::chrono::seconds(10);  // It exceeds all those turns together.

  static constexpr SpinLimits of_applications() {
    return {.long_turn_max = std::chrono::seconds(30),
            .interruptions_max = 400,
            .debt_max = std::chrono::seconds(60)};
  }
};

class SpinDetector {
 public:
  explicit SpinDetector(SpinLimits limits = {});

  const SpinLimits& limits() const { return limits_; }

  // These two throw Spinning.
  void charge(Effort& effort, Nanos work);
  // The thread was interrupted while it computed without reading a clock.
  void note_interruption(Effort& effort);
  void note_virtual_time(Nanos passed);

  void note_input();
  // Bytes that the thread has sent, or a sync that it has completed.
  void note_output(Effort& effort);
  // The same, if it is not known which thread did it.
  void note_output() { has_progressed_ = true; }
  // The program opens the file that this process finds at `path`, or reads it at `offset`.
  void note_read(const std::string& path, std::uint64_t offset = 0);
  void note_write() { reprieve(); }
  // No thread has any work left. `polls` is set if one of them waits by polling.
  void note_rest(bool polls);

  // Whether the debt is high enough to justify the system calls that find progress.
  bool is_suspicious() const;

 private:
  void update(Effort& effort) const;
  void cancel(Effort& effort);
  void reset();
  void reprieve();

  SpinLimits limits_;
  std::timespec started_{};
  Nanos debt_{};
  Nanos reprieved_{};  // the debt that reprieve() has cancelled, and virtual time has not repaid
  std::uint32_t interruptions_ = 0;
  std::uint64_t inputs_ = 0;
  std::uint64_t resets_ = 0;
  bool has_progressed_ = false;  // since the last rest
  std::map<std::pair<dev_t, ino_t>, std::uint64_t> furthest_reads_;
};

}  // namespace bruit::sandbox
