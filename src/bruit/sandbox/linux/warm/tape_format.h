// What the recorder and the player of a tape (tape.h) agree on.
//
// A tape is its key, and then its segments. Each has the progress that it needs, its first run, its
// inputs and its events. Its last event is an image, unless the sandbox has ended.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>

#include "bruit/sandbox/linux/warm/tape.h"

namespace bruit::sandbox {

// The start of a host to which a tape belongs.
struct HostStart {
  std::string key;               // It has all that decides the start, including the next two.
  bool is_first = false;         // The host has had no earlier sandbox in this test.
  bool has_first_files = false;  // as in TapeInputs
};

// The comments name what follows each tag.
enum class TapeEvent : std::uint8_t {
  run,            // RunStart
  futexes,        // the positions of the threads whose futex has changed
  resumption,     // Resumption
  skipped,        // SkippedStops, and then the random generator if it has changed
  exec,           // the CallList that turns a new program into a puppet
  calls,          // a CallList
  stop,           // TapedStop, and then the memory that its call reads
  image_at_stop,  // an image (memory_image.h) before the handler of that stop
  image_at_rest,  // one between two runs
  end,            // nothing; the segment has no further event
};

// What a thread learns when it is resumed after a stop that the tape has.
struct Resumption {
  Word thread = 0;  // its virtual id
  Nanos monotonic{};
  Nanos wall_offset{};
  long result = 0;
  Word outputs = 0;  // hash_of_outputs()

  friend bool operator==(const Resumption&, const Resumption&) = default;
};

// What the stops that a puppet skips have changed in the tracer.
struct SkippedStops {
  std::uint64_t changes = 0;  // how many they have added to Machine::changes
  Turn turn{};
  bool is_repeating = false;
  bool has_drawn = false;  // from Machine::random
};

struct TapedStop {
  Stop::Kind kind{};
  int status = 0;
  Word message = 0;
  Word blocked_signals = 0;
  Registers registers{};
  Nanos monotonic{};
  std::int64_t reads_left = 0;  // These two are those of ClockPages::Data.
  std::int64_t fast_reads_left = 0;

  bool is_call() const;
  // The signal that it is about to deliver, or 0.
  int signal() const;
};

// A processor raises these. They are never pending in a puppet.
bool is_fault_signal(int signal);

bool is_before_faults(const TestProgress& progress, const TapeOptions& options);

// Runs the call before which the thread stands, if it has one. Returns the event that interrupts
// that call, such as an exec.
std::optional<Stop> complete_call(Machine& machine, Watchdog& watchdog, Thread& thread);
// Call this next. It resets Thread::taped_call.
Resumption resumption_of(const Machine& machine, Thread& thread);

std::unique_ptr<Tape> make_recorder(HostStart start);
std::unique_ptr<Tape> make_player(HostStart start, RecordReader segments,
                                  std::uint32_t segments_max);

}  // namespace bruit::sandbox
