// Machine: the state of one sandbox, which the scheduler and the handlers of system calls share.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "bruit/platform/linux/sandbox/clock_pages.h"
#include "bruit/platform/linux/sandbox/streams.h"
#include "bruit/platform/linux/sandbox/tracee.h"
#include "bruit/platform/sandbox.h"

namespace bruit::platform::sandbox {

// A time on the monotonic clock. If the program gave it as a wall-clock time, it moves when the
// wall clock jumps.
struct Deadline {
  Nanos time = never;
  bool is_wall_time = false;
};

struct Timer {
  clockid_t clock = CLOCK_MONOTONIC;
  sigevent event{};  // how a timer other than a timerfd reports that it expired
  Deadline deadline{};
  Nanos period{};
  // A timerfd is replaced by an eventfd, to which a thread of the process adds the expirations.
  Word unwritten_expirations = 0;
  bool is_readable = false;
};

// How a read of a descriptor behaves.
enum class FileKind : std::uint8_t {
  plain,     // returns at once
  random,    // /dev/random or /dev/urandom
  input,     // the sandbox's stdin
  internal,  // a pipe, a socket or an eventfd, which another thread can make ready
  outside,   // a named pipe or a terminal
};

struct OpenFile {
  FileKind kind = FileKind::plain;
  bool blocks = false;
};

struct Process {
  pid_t pid = 0;
  pid_t virtual_pid = 0;  // what getpid() returns
  pid_t parent = 0;       // its real id; 0 for the first process
  Word clock_pages = 0;   // their address
  // Its stdout or stderr, whose writes are not seen, may lead to another thread of the sandbox.
  bool is_redirected = false;
  bool has_ended = false;
  Nanos cpu_time{};                    // when the watchdog last read it
  std::map<int, OpenFile> files{};     // a cache, by descriptor
  std::map<int, Timer> timer_files{};  // by descriptor
  std::map<int, Timer> timers{};       // by id
};

// Why a thread does not run. Every wait also ends at the thread's deadline.
enum class Wait : std::uint8_t {
  turn,     // It can run.
  poll,     // It found nothing to do, and runs again after any activity.
  sleep,    // It waits only for its deadline or a signal, as do the next four.
  futex,    // until the futex word changes
  input,    // until stdin is ready
  change,   // Its call had nothing to report, and is repeated after Machine::changes has grown.
  signal,   // in pause() or sigsuspend()
  blocked,  // It was interrupted in an unhandled call, which the kernel restarts.
  vfork,    // until its child calls exec or ends
};

struct Thread {
  Tracee tracee;
  Process* process = nullptr;
  bool has_ended = false;

  Wait wait = Wait::turn;
  Deadline deadline{};
  long timeout_result = 0;        // of its call, at the deadline
  const char* outside = nullptr;  // what it waits for, if that is not part of the sandbox
  std::uint64_t seen_changes = 0;
  std::uint64_t seen_activity = 0;
  bool has_futex_changed = false;
  bool may_have_signal = false;
  pid_t vfork_child = 0;

  // Set while it is about to make the same call again, which keeps its deadline.
  bool is_repeating = false;
  bool is_readable = false;  // The descriptor of the repeated call was found ready.
  std::vector<std::pair<Word, std::string>> saved_fd_sets{};  // select() overwrites them

  // Consecutive events, by which busy loops are recognised.
  std::uint32_t empty_polls = 0;
  std::uint32_t short_sleeps = 0;
  std::uint32_t blocks = 0;
  Nanos retry_at = never;  // when a wait for a change is repeated without one
};

// What the handler of a stop has decided.
enum class Next : std::uint8_t { run, wait };

// The state that the sandboxes of one test share.
struct Neighbourhood {
  // Once a program has connected to an address, any descriptor may become ready at any time.
  bool uses_network = false;
  // File offsets of hardware random instructions, by device and inode (instructions.h).
  std::map<std::pair<dev_t, ino_t>, std::vector<Word>> random_instructions;
};

struct Machine {
  Machine(Neighbourhood& shared, Sandbox::Options options);
  ~Machine();
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // Parks a thread in its current stop.
  Next hold(Thread& thread, Wait wait, Deadline deadline = {}, long timeout_result = 0) const;
  // Lets other threads run first. If the thread keeps yielding, virtual time passes.
  Next yield(Thread& thread);
  void note(Incident::Kind kind, std::string what);
  // Returns false if the address is invalid.
  bool write_random(const Tracee& tracee, Word address, std::size_t size);
  // A signal was sent to `target`, or to any process if it is null.
  void note_signal(const Process* target);
  Process* find_process(pid_t any_pid);

  // Adds the stopped child of a clone, fork or vfork.
  void adopt(pid_t tid, Process& parent);
  // Kills the process, unless it has ended by itself, and reaps its threads.
  void end_process(Process& process);
  // Forgets the threads and processes that have ended, which invalidates references to them.
  void sweep();

  Neighbourhood& neighbourhood;
  ClockPages clock;
  std::mt19937_64 random;
  std::list<Process> processes;  // in the order of their creation
  std::list<Thread> threads;     // likewise
  std::optional<Streams> streams;
  std::vector<Incident> incidents;
  std::optional<int> status;  // of the first process
  // The caller's time. The program's clock is ahead of it by the cost of recent reads.
  Nanos now{};
  std::uint64_t changes = 0;   // events that may have made a descriptor ready
  std::uint64_t activity = 0;  // inputs, and turns in which a thread did more than poll

 private:
  pid_t next_virtual_pid_;
  std::vector<pid_t> zombies_;  // ended processes that their parent may not have reaped
};

// Call finish() or repeat() on the tracee, and return Next::run.
Next finish(Thread& thread, long result);
Next repeat(Thread& thread);

}  // namespace bruit::platform::sandbox
