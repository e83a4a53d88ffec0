// Runs unmodified programs in virtual time: one thread at a time, on a clock that the caller owns.
//
// Only Linux on x86-64 and arm64 has an implementation (README.md). Elsewhere
// sandbox_obstacle() says so, and the constructor of Tracer throws. A sandbox is no security
// boundary: the program keeps its access to files, and to the real network unless there is a
// virtual one.
#pragma once

#include <sys/types.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/inspection.h"
#include "bruit/sandbox/outside_files.h"
#include "bruit/sandbox/private_files.h"
#include "bruit/sandbox/virtual_disk.h"
#include "bruit/sandbox/virtual_network.h"

namespace bruit::sandbox {

struct TapeOptions;  // tapes.h

// Runs a self-test, which takes milliseconds. Returns why sandboxes do not work here, or nothing.
std::optional<std::string> sandbox_obstacle();
// False if the system enforces address randomisation, which some runtimes use as a seed.
bool can_fix_addresses();
// False if programs in a sandbox can read the CPU's real counter, as on arm64 before Linux 6.12.
bool can_hide_counter();

// With this after the path of Sandbox::Host::prepared_files, the directory of a host that has ended
// may be left for the next one with tapes, which takes the unchanged files from it.
inline constexpr const char* spare_files_suffix = ".spare";

// A host with namespaces sees no file in these directories, and its own directory below the next
// one.
inline constexpr std::array host_private_directories{"/run", "/dev/shm"};
inline constexpr const char* host_mount_directory = "/run/bruit";
// A host sees its Host::output_directory here.
inline constexpr const char* host_output_directory = "/run/bruit-output";
// Returns why hosts cannot have namespaces here, or nothing. The hosts must still see the absolute
// paths among `used_words`, which are separated by spaces. Takes a millisecond.
std::optional<std::string> namespace_obstacle(const std::string& used_words);

// Something that a program did and virtual time cannot model exactly.
struct Incident {
  enum class Kind : std::uint8_t {
    polls,           // A thread polls in a busy loop. This is slow, but repeatable.
    interrupted,     // A thread computed for too long without a system call.
    unhandled_call,  // A thread made a call that the sandbox does not emulate.
    outside,         // A thread used something that is not part of the sandbox.
    remark,          // The sandbox differed from Linux in a way that is repeatable.
  };
  Kind kind{};
  std::string what;  // follows the program's name: "waited for a file lock"

  friend bool operator==(const Incident&, const Incident&) = default;
};

// A program keeps using the CPU without making progress.
class Spinning : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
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

  // The files that a program has opened for reading, and that were written since this was created.
  struct ChangedInputs {
    // The programs have opened these for writing, or created files next to them. It also has the
    // directories that programs have both listed and created files in.
    std::vector<std::string> by_programs;
    std::vector<std::string> by_others;  // such as the cache of the dynamic linker
  };
  ChangedInputs changed_inputs() const;
  // Call the first before any sandbox is created. All of them must then be hosts.
  void watch_outside_files();
  OutsideFiles outside_files() const;
  // Call this after watch_outside_files(). missed_change() then returns the first file that `host`
  // has read after another host had changed it among its private files, or the other way round.
  void compare_files_with(std::uint32_t host);
  std::optional<UnsharedFile> missed_change() const;
  // These are empty without private files. The first is sorted by path, and the second by name.
  std::vector<UnsharedFile> unshared_files() const;
  std::vector<WrittenFile> written_files(std::uint32_t host) const;
  // The sources that Python has compiled on the host, because the machine has no compiled form.
  std::vector<std::string> uncompiled_modules(std::uint32_t host) const;
  // Stores the host's directory and its private files for Sandbox::Host::prepared_files. Call it
  // after the host's sandbox was destroyed. Throws std::runtime_error.
  void pack_files(std::uint32_t host, const std::string& directory, const std::string& archive);
  // The same for any directory, and the opposite for an empty one.
  void pack_directory(const std::string& directory, const std::string& archive);
  static void unpack_directory(const std::string& archive, const std::string& directory);

  // Call this before any sandbox is created. It has no effect on arm64, or without a network.
  void use_tapes(const TapeOptions& options);

  // Gives the later sandboxes, which must be hosts, this network instead of the real one. Times are
  // the caller's own, and begin at zero.
  void create_network(NetworkOptions options);
  // Delivers the packets that are due, and returns the hosts that should run. Call it with the
  // current time before and after a sandbox runs or is destroyed.
  std::vector<std::uint32_t> advance_network(std::chrono::nanoseconds now);
  // The packets that await their transmission on this link leave now. Call advance_network()
  // before and after it.
  void drain_link(std::uint32_t from, std::uint32_t to);
  // Permanently drops the bytes that the host has sent over TCP and that have not arrived. Call it
  // only before the host's sandbox is destroyed, because its connections cannot go on.
  void discard_sent_bytes(std::uint32_t host);
  // These two are null without a network.
  Segments* segments();
  Addresses* addresses();
  // When to call advance_network() next.
  std::optional<std::chrono::nanoseconds> next_packet() const;
  // Call this right after the host's sandbox was destroyed. Its peers are not told, and its
  // directory becomes what `cut` leaves of it. `now` is a reading of the host's monotonic clock.
  // Throws std::runtime_error.
  std::vector<DiskLoss> cut_power(std::uint32_t host, const PowerCut& cut,
                                  std::chrono::nanoseconds now);
  // Makes the writes of all hosts durable.
  void sync_disks();
  // Call this when the host's directory was emptied, so that no power cut restores anything. The
  // host also loses the changes to its private files.
  void forget_disk(std::uint32_t host);
  // The condition outlasts restarts. Call note_disk_change() on the host's sandbox afterwards.
  void set_disk(std::uint32_t host, const DiskCondition& condition);
  // Whether a program has synced a file, on a host or not.
  bool has_seen_sync() const;

  // How often a signal of crash_signals.h was about to end a process.
  std::uint64_t crashes() const;
  // While this is set, such a signal is not delivered, and its sandbox never runs a thread again.
  void halt_at_crashes(bool halts);

  struct State;

 private:
  friend class Sandbox;
  std::unique_ptr<State> state_;
};

// A program with all its threads and child processes. Times are readings of its monotonic clock.
class Sandbox {
 public:
  using Nanos = std::chrono::nanoseconds;

  // A host outlives its sandboxes. It has a disk, and a place in the network if there is one.
  struct Host {
    std::uint32_t index = 0;
    std::string directory{};  // the disk: an existing directory, by its canonical path, or empty
    // If this is set, the host has namespaces, and sees its directory here. It is directly below
    // host_mount_directory.
    std::string mount_point{};
    // These are called during run(). If the second returns false, the call does not run, and
    // neither does any thread of the sandbox from then on.
    std::function<void(const DiskSync&)> on_sync{};
    std::function<bool(const DiskChange&)> on_change{};
    std::function<void(const DiskError&)> on_disk_error{};
    // Absolute paths outside `directory`, of files in which no process can erase what another has
    // written. The sandbox creates those that are missing, and every user may write them. Each
    // write appends. Truncating or removing such a file succeeds without an effect, and renaming it
    // or mapping it for writing fails. changed_inputs() omits these files. A descriptor above 2
    // that writes one looks like a terminal, so that most libraries buffer only one line.
    std::vector<std::string> append_only_files{};
    // An existing directory outside the disk, by its canonical path, or empty.
    std::string output_directory{};
    // With that and `mount_point`: the host has private files. They outlast its sandboxes, as its
    // disk does.
    std::optional<PrivateFiles> private_files{};
    // If this is set, the host's files begin as in this archive of Tracer::pack_files(), and are
    // durable. Its directory is empty.
    std::string prepared_files{};
  };
  // A second program in the same sandbox. Its stdin is empty.
  struct Server {
    std::vector<std::string> command;
    std::string directory;
    std::function<void(std::string_view)> on_output;  // stdout and stderr together
    Guest guest = Guest::none;                        // A guest has no `on_output`.
  };

  struct Options {
    std::vector<std::string> command;  // the path of the program, then its arguments
    std::string directory;
    std::uint64_t seed = 0;  // of its random bytes, its process ids and the order of its threads
    Nanos now{};
    Nanos wall_offset{};  // the wall clock minus the monotonic clock
    // Receive the program's output during run(), in pieces of any size.
    std::function<void(std::string_view)> on_stdout;
    std::function<void(std::string_view)> on_stderr;
    std::vector<std::string> environment{};  // NAME=value, beside those of this process
    std::optional<Host> host{};
    std::optional<Server> server{};
    bool joins_outputs = false;  // `on_stderr` gets stdout too, in the order of the writes.
    // A directory that only this program uses, by its canonical path. A host has its own instead.
    std::string own_directory{};
    // A program that a process of this host executes may load its modules before another thread
    // runs, and may compute for longer before it is interrupted. It needs a network.
    bool has_long_first_turns = false;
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
  // the program, do not call this. Throws Spinning, or std::runtime_error if the program cannot be
  // traced. The text follows the program's name, and the sandbox must not run again.
  void run(Nanos now);
  // Returns when to call run() if no input arrives first.
  std::optional<Nanos> next_timer() const;
  // Also moves the deadlines that the program has given as wall-clock times.
  void set_wall_offset(Nanos offset);
  // With this probability, a thread is delayed by up to 8 ms before an intercepted system call.
  void set_preemption(double probability);
  // Sends SIGTERM to every process. The program then ends only with the last of them. In an image,
  // only the first process gets a signal, which is Image::stop_signal.
  void terminate();
  // Loads a second program, if none runs. It throws as the constructor does.
  void start_server(Server server);
  // Kills what is left of that program, and forgets its status.
  void end_server();
  // Shortens the syncs in progress if the disk has become faster.
  void note_disk_change();
  // A sync of its disk that a thread is waiting for, as "fsync() of log"; empty if there is none.
  std::string sync_in_progress() const;
  // Whether a call has met a full or failing disk.
  bool has_had_disk_error() const;
  // Whether a running process, or one that a signal has ended, has opened an append-only file for
  // writing and has written nothing. A kill loses what such a process keeps in a buffer.
  bool has_unused_writer() const;

  // The wait status of the first process, once the program has ended.
  std::optional<int> status() const;
  std::optional<int> server_status() const;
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

  UserWait user_wait() const;
  // The tracer sees neither the keys nor the signals of a terminal. Call this regularly while a
  // guest runs. It also excuses the CPU time that was used so far.
  void note_user();
  // The running processes, oldest first.
  std::vector<ProcessEntry> processes() const;
  // Writes an ELF core of one of them to an empty file, and leaves the process as it is. Throws
  // std::runtime_error.
  void write_core(pid_t real_id, int descriptor) const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace bruit::sandbox
