// Runs unmodified programs in virtual time: one thread at a time, on a clock that the caller owns.
//
// Only Linux on x86-64 has an implementation (linux/sandbox/README.md). Elsewhere
// sandbox_obstacle() says so, and the constructor of Tracer throws. A sandbox is no security
// boundary: the program keeps its access to files and to the network.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::platform {

// Runs a self-test, which takes milliseconds. Returns why sandboxes do not work here, or nothing.
std::optional<std::string> sandbox_obstacle();

// Something that a program did and virtual time cannot model exactly.
struct Incident {
  enum class Kind : std::uint8_t {
    polls,           // A thread polls in a busy loop. This is slow, but repeatable.
    interrupted,     // A thread computed for too long without a system call.
    unhandled_call,  // A thread made a call that the sandbox does not emulate.
    outside,         // A thread used something that is not part of the sandbox.
  };
  Kind kind{};
  std::string what;  // follows the program's name: "waited for a file lock"

  friend bool operator==(const Incident&, const Incident&) = default;
};

// The sandboxes of one test. Only the thread that created it may use them. While it exists, that
// thread stays on one core and reserves one real-time signal.
class Tracer {
 public:
  // Sandbox::run() returns early once `should_stop` returns true. Throws std::runtime_error.
  explicit Tracer(std::function<bool()> should_stop = {});
  ~Tracer();
  Tracer(const Tracer&) = delete;
  Tracer& operator=(const Tracer&) = delete;

  // False if the system enforces address randomisation, which some runtimes use as a seed.
  bool has_fixed_addresses() const;
  // The files that a program has opened for reading, and that have changed since this was created.
  // Also the directories that programs have both listed and created files in.
  std::vector<std::string> changed_inputs() const;

  struct State;

 private:
  friend class Sandbox;
  std::unique_ptr<State> state_;
};

// A program with all its threads and child processes. Times are readings of its monotonic clock.
class Sandbox {
 public:
  using Nanos = std::chrono::nanoseconds;

  struct Options {
    std::vector<std::string> command;  // the path of the program, then its arguments
    std::string directory;
    std::uint64_t seed = 0;  // of its random bytes, its process ids and the order of its threads
    Nanos now{};
    Nanos wall_offset{};  // the wall clock minus the monotonic clock
    // Receive the program's output during run(), in pieces of any size.
    std::function<void(std::string_view)> on_stdout;
    std::function<void(std::string_view)> on_stderr;
  };

  // Loads the program, but runs none of its code. Throws std::system_error with the error of
  // execve(), or std::runtime_error. `tracer` outlives the sandbox.
  Sandbox(Tracer& tracer, Options options);
  // Kills every process. The kernel does the same if the caller dies.
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  // Queues bytes for stdin, which the next run() passes on.
  void write_input(std::string_view bytes);
  void close_input();
  // Runs the program at the time `now`, which never decreases, until all its threads wait. To pause
  // the program, do not call this. Throws std::runtime_error if the program spins or cannot be
  // traced. The text follows the program's name, and the sandbox must not run again.
  void run(Nanos now);
  // Returns when to call run() if no input arrives first.
  std::optional<Nanos> next_timer() const;
  // Also moves the deadlines that the program has given as wall-clock times.
  void set_wall_offset(Nanos offset);

  // The wait status of the first process, once it has ended.
  std::optional<int> status() const;
  bool has_closed_stdout() const;
  bool has_closed_stdin() const;
  std::size_t unread_input() const;
  // The running processes other than the first.
  std::vector<pid_t> descendants() const;
  // What it waits for outside the sandbox, such as "a file lock"; empty if nothing. Meanwhile the
  // caller should not let virtual time pass faster than real time.
  std::string outside_wait() const;
  // Each distinct incident so far.
  const std::vector<Incident>& incidents() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bruit::platform
