// Watchdog: waits for the running thread in real time, and interrupts one that would never stop.
#pragma once

#include <sched.h>
#include <signal.h>

#include <cstdint>
#include <functional>
#include <optional>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

struct Stop {
  enum class Kind : std::uint8_t {
    event,      // `status` is its wait status
    ended,      // Its process is ending.
    computing,  // It was interrupted because it used the CPU for too long.
    blocked,    // It was interrupted because it slept in a call that is not intercepted.
    spinning,   // It waits for another thread in a loop, and must be parked.
  };
  Kind kind = Kind::event;
  int status = 0;
  Nanos cpu_time{};  // that the process has used since the last stop that reported any
  // Of the call in which it was blocked. On arm64, the result of the call replaces it.
  Word first_argument = 0;
  std::optional<Word> message{};  // Tracee::event_message(), if a tape has it
};

class Watchdog {
 public:
  explicit Watchdog(std::function<bool()> should_stop);
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  // Waits until the resumed thread stops, and empties the output pipes if they block it.
  Stop await_stop(Machine& machine, Thread& thread);

  bool should_stop() const { return should_stop_ && should_stop_(); }

 private:
  // What the ticks have seen of a thread since it was resumed.
  struct Observation {
    std::uint32_t ticks = 0;
    std::uint32_t ticks_asleep = 0;  // in a row
    Nanos computed{};
    bool was_writing = false;
    Nanos user_time{};             // of the process
    std::uint32_t user_ticks = 0;  // in which that time grew
    bool is_probe_due = false;
    std::optional<Nanos> turn_max{};  // once `computed` has exceeded the usual limit
  };

  // Returns false if a tick comes first.
  bool wait_until_tick(pid_t tid, std::optional<int>& status) const;
  // Returns why the thread must be stopped, or Stop::Kind::event if it may go on.
  Stop::Kind observe(Machine& machine, Thread& thread, Observation& seen, Nanos& cpu_time) const;
  // Returns false if the thread was resumed. Otherwise it spins, or `status` is its own stop.
  bool stops_in_probe(Machine& machine, Thread& thread, const Observation& seen, Stop& stop,
                      std::optional<int>& status) const;

  std::function<bool()> should_stop_;
  std::uint32_t interruptions_ = 0;  // of computing threads in any sandbox
  int timer_ = 0;
  sigset_t tick_{};
  sigset_t previous_mask_{};
  struct sigaction previous_action_{};
  std::optional<cpu_set_t> previous_cpus_;
};

}  // namespace bruit::sandbox
