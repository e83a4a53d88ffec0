// SpinDetector: tells a program that spins from one that is busy, so that every test ends.
//
// CPU time beyond an allowance is a debt, and a program spins once its debt is too high. Progress
// cancels debt. A program makes progress in three ways:
//
// * It has received, sent or synced something, and then all its threads wait.
// * A thread sends something after new input has arrived. This cancels only that thread's debt, so
//   a thread that spins beside it is still found.
// * It reads one more of the files that existed at its start, as a runtime does while it loads its
//   modules. There is a finite number of those.
#pragma once

#include <cstdint>
#include <ctime>
#include <set>
#include <string>
#include <utility>

#include "bruit/platform/linux/sandbox/clock_pages.h"

namespace bruit::platform::sandbox {

// One thread's share of the debt.
struct Effort {
  Nanos work{};
  std::uint32_t interruptions = 0;
  std::uint64_t seen_inputs = 0;  // when the share was last cancelled
  std::uint64_t seen_resets = 0;  // The share is obsolete if all debt was cancelled since.
};

class SpinDetector {
 public:
  SpinDetector();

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
  // The thread opens the file at this absolute path for reading.
  void note_file(const Tracee& tracee, const std::string& path);
  // No thread has any work left.
  void note_rest();

  // Whether the debt is high enough to justify a system call that attributes output to a thread.
  bool is_suspicious() const;

 private:
  void update(Effort& effort) const;
  void cancel(Effort& effort);
  void reset();

  std::timespec started_{};
  Nanos debt_{};
  std::uint32_t interruptions_ = 0;
  std::uint64_t inputs_ = 0;
  std::uint64_t resets_ = 0;
  bool has_progressed_ = false;  // since the last rest
  std::set<std::pair<dev_t, ino_t>> read_files_;
};

}  // namespace bruit::platform::sandbox
