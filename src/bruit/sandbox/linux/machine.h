// Machine: the state of one sandbox, which the scheduler and the handlers of system calls share.
#pragma once

#include <signal.h>
#include <sys/time.h>
#include <sys/types.h>

#include <cstdint>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/sandbox/linux/clock_pages.h"
#include "bruit/sandbox/linux/container/pretended_user.h"
#include "bruit/sandbox/linux/descriptor_copy.h"
#include "bruit/sandbox/linux/door.h"
#include "bruit/sandbox/linux/host/disk.h"
#include "bruit/sandbox/linux/host/file_times.h"
#include "bruit/sandbox/linux/host/namespaces.h"
#include "bruit/sandbox/linux/host/outside_log.h"
#include "bruit/sandbox/linux/ids.h"
#include "bruit/sandbox/linux/network/network.h"
#include "bruit/sandbox/linux/spin_detector.h"
#include "bruit/sandbox/linux/streams.h"
#include "bruit/sandbox/linux/tracee.h"
#include "bruit/sandbox/linux/view/view.h"
#include "bruit/sandbox/linux/warm/tape_file.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/sandbox/tapes.h"

namespace bruit::sandbox {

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
  // Computing takes no time, so a timer of CPU time has no deadline, and this much is always left.
  Nanos cpu_time_left{};
  // A timerfd is replaced by an eventfd, to which a thread of the process adds the expirations.
  Word unwritten_expirations = 0;
  bool is_readable = false;
  // Other timers queue one signal at a time, which stands for all expirations until it is taken.
  Word unsignalled_expirations = 0;
  int overrun = 0;  // of the last signal that was taken
};

// In Process::timers. The other timers of setitimer() have the next lower ids.
inline constexpr int alarm_id = -1;

// The kernel's struct sigaction.
struct SignalAction {
  static constexpr Word ignore = 1;  // SIG_IGN; SIG_DFL is 0
  Word handler = 0;
  Word flags = 0;
  Word restorer = 0;
  Word mask = 0;
};

// How a read of a descriptor behaves.
enum class FileKind : std::uint8_t {
  plain,   // returns at once
  random,  // /dev/random or /dev/urandom
  input,   // the sandbox's stdin
  pipe,    // Another thread can make it ready, and likewise the next three.
  socket,
  events,   // an eventfd or the like
  signals,  // a signalfd
  outside,  // a terminal, or a named pipe that a process outside the sandbox can open
};

struct OpenFile {
  FileKind kind = FileKind::plain;
  FileId inode{};  // Descriptors with different ones do not share their open file.
  bool blocks_reads = false;
  bool blocks_writes = false;
  std::map<int, timeval> socket_options{};  // those that were needed so far
  std::optional<FileId> id{};               // of a regular file or a directory
  std::optional<Word> status_flags{};       // once they were needed
  bool is_epoll = false;
  bool is_inotify = false;
  bool is_named_pipe = false;
  // The tracer's own descriptor (handlers/outlook.h). It must not keep the file open for longer.
  std::shared_ptr<DescriptorCopy> copy{};
  // These are known only on a host.
  SocketId socket = 0;                // if it belongs to the virtual network
  bool can_sync = false;              // It is a file or a directory.
  std::optional<FileId> disk_file{};  // if it is a regular file on the host's disk
  Word flags = 0;                     // of such a file
};

struct Machine;

// An inotify instance that has had a watch (handlers/file_watches.h).
struct FileWatcher {
  Machine* machine = nullptr;  // Only its processes own this structure.
  Descriptor copy{};           // the tracer's own
  int seen_size = 0;           // the bytes of the unread events for which threads have been woken
};

// A descriptor whose reads a puppet skips (warm/input_descriptors.h).
struct InputDescriptor {
  bool is_open_in_puppet = false;
  bool is_of_kernel = false;
  bool has_moved = false;  // Its position may differ from the puppet's.
};

struct Process {
  pid_t pid = 0;
  pid_t parent = 0;      // its real id; 0 for the first process
  Word clock_pages = 0;  // their address
  // Its stdout or stderr, whose writes are not seen, may lead to another thread of the sandbox.
  bool is_redirected = false;
  bool has_ended = false;
  Nanos cpu_time{};                 // when the watchdog last read it
  std::map<int, OpenFile> files{};  // a cache, by descriptor
  std::map<int, Timer> timers{};    // by id
  // By descriptor. A timer belongs to the open file, which copies and children share.
  std::map<int, std::shared_ptr<Timer>> timer_files{};
  std::map<int, std::shared_ptr<FileWatcher>> watchers{};  // likewise
  SignalAction fault_action{};  // what the program has chosen for SIGSEGV (instructions.h)
  int parent_death_signal = 0;
  // The descriptors that have yet to report a failed sync of their file, with its id.
  std::map<int, FileId> sync_errors{};
  // By descriptor: the size of an append-only file when it was opened for writing.
  std::map<int, Word> opening_sizes{};
  std::optional<Descriptor> handle{};  // a pidfd, once it was needed
  PretendedUser user{};                // only in an image
  bool is_taped = false;  // A tape has emptied it or its puppet since its exec (warm/tape.h).
  // Only a recorder uses these two. The puppet has the instructions that end at those addresses.
  std::map<int, InputDescriptor> input_descriptors{};
  std::set<Word> taped_instructions{};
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
  spin,     // in a loop without calls, until memory that the loop uses changes (processor/spins.h)
};

// The loop in which a thread was last found to spin.
struct Spin {
  std::map<Word, std::string> memory{};  // what the loop uses, by address
  bool changes_memory = false;           // and restores it, as by taking a lock and releasing it
  Nanos parked_at{};
  Nanos in_vain{};  // for how long the thread has been parked without a change
};

// A call that waits for a sync (syncs.h).
struct PendingSync {
  enum class Scope : std::uint8_t {
    elsewhere,  // It concerns nothing on the host's disk.
    files,      // It commits `files`, as Disk::sync() does.
    disk,       // It commits everything.
  };
  Scope scope = Scope::elsewhere;
  int descriptor = -1;
  std::string path{};  // as in DiskSync
  std::vector<SyncedFile> files{};
  bool is_data_only = false;  // as fdatasync()
  long result = 0;
  // A write must know at its beginning whether the disk fails. Other calls learn that midway.
  std::optional<bool> is_failing{};
  Nanos called_at{};  // in the caller's time
  Nanos began{};      // on the program's clock
  Nanos length{};
  bool has_taken_effect = false;
};

// A call that waits for the lock of one of the program's own files.
struct LockWait {
  std::uint64_t began = 0;  // Machine::turns
  pid_t holder = 0;         // the real id of a process that holds it; known only for F_SETLKW
};

// An open() that waits for the other end of a named pipe (handlers/named_pipes.h).
struct PipeWait {
  FileId pipe{};
  int flags = 0;  // of the call
  bool is_own = false;
  int descriptor = -1;                // that the call will return
  std::uint64_t earlier_readers = 0;  // Neighbourhood::pipe_readers when it began
  Descriptor reader{};                // The tracer's own; it is open exactly if the thread reads.
};

// A descriptor for which a call had nothing to report (handlers/outlook.h).
struct AwaitedFile {
  std::weak_ptr<DescriptorCopy> copy{};  // It expires when the descriptor is closed or configured.
  short events = 0;                      // of poll()
  std::uint64_t wakeups = 0;             // of the copy, at that time
  SocketId socket = 0;                   // as in OpenFile, like the next one
  bool is_epoll = false;
  bool may_be_watched = false;  // by Machine::copy_watcher
};

// The intercepted calls that a thread has made since it last waited.
struct Turn {
  std::uint32_t calls = 0;
  std::uint32_t quiet_calls = 0;
  std::uint32_t calls_max = 0;  // after which it yields
};

struct Thread {
  Tracee tracee;
  Process* process = nullptr;
  bool has_ended = false;

  Turn turn{};
  Wait wait = Wait::turn;
  Deadline deadline{};
  long timeout_result = 0;        // of its call, at the deadline or after a vfork
  const char* outside = nullptr;  // what it waits for, if that is not part of the sandbox
  std::uint64_t seen_changes = 0;
  std::uint64_t seen_activity = 0;
  std::uint64_t seen_turns = 0;
  std::uint32_t futex_value = 0;  // that the word had when the wait began
  bool has_futex_changed = false;
  bool may_have_signal = false;
  pid_t vfork_child = 0;
  std::optional<PendingSync> sync{};
  std::optional<PipeWait>
      pipe_wait{};             // Its `wait` is then `change`, but its call is not repeated.
  bool was_preempted = false;  // before its current call

  std::optional<long> result{};           // of its current call, once finish() has set it
  std::optional<Registers> taped_call{};  // Its tape has yet to get the result of this call.

  // Set while it is about to make the same call again, which keeps its deadline.
  bool is_repeating = false;
  bool repeats_in_place = false;  // It is stopped before that call already.
  // Machine::endings when that call last had nothing to report. A signal resets it.
  std::optional<std::uint64_t> endings_when_parked{};
  // Set only if the call has nothing to report until one of these is ready, a process ends, or the
  // thread gets a signal.
  std::optional<std::vector<AwaitedFile>> awaited{};
  bool is_readable = false;  // The descriptor of the repeated call was found ready.
  long transferred = 0;      // the bytes that the repeated call has read or written so far
  std::optional<LockWait> lock_wait{};
  std::vector<std::pair<Word, std::string>> saved_fd_sets{};  // select() overwrites them

  // Consecutive events, by which busy loops are recognised.
  std::uint32_t empty_polls = 0;
  std::uint32_t free_polls = 0;  // granted after an input
  Nanos polls_since{};           // when its polls began to take time
  std::uint32_t short_sleeps = 0;
  std::uint32_t blocks = 0;
  Nanos retry_at = never;  // when a wait for a change is repeated without one

  Spin spin{};
  Effort effort{};
  bool is_computing = false;  // Its last turn ended with an interruption.
  int crash = 0;              // the signal before whose delivery it has halted its sandbox
};

// What the handler of a stop has decided.
enum class Next : std::uint8_t { run, wait };

// The state that the sandboxes of one test share.
struct Neighbourhood {
  // Once a program has connected to an address or opened a named pipe outside its sandbox, any
  // descriptor may become ready at any time. This names the cause.
  const char* outside = nullptr;
  std::set<std::string> input_files;             // the paths that were opened for reading
  std::set<std::string> output_files;            // and for writing
  std::set<FileId> append_only_files;            // of all hosts
  std::map<FileId, std::uint64_t> pipe_readers;  // how often each named pipe was opened for reading
  // The directories that were opened, and those in which a file may have been created.
  std::set<std::string> listed_directories, written_directories;
  bool uses_tmp = false;  // A program has read a file directly in /tmp, or created anything there.
  // File offsets of hardware random instructions, by device and inode (instructions.h).
  std::map<std::pair<dev_t, ino_t>, std::vector<Word>> random_instructions;
  Door door;  // by which a program receives its clock if it cannot open it
  std::optional<Network> network;
  FileTimes file_times;
  std::vector<std::weak_ptr<FileWatcher>> watchers;  // of all sandboxes
  std::optional<OutsideLog> outside_log;
  std::set<FileId> prepared_files;  // the regular ones in the views of all hosts
  TapeOptions tapes;
  std::optional<TapeFile> tape_file;       // It is open if there are tapes.
  std::set<std::uint32_t> started_hosts;   // They are known only then.
  std::uint32_t guessed_tapes = 0;         // of starts that may never recur
  std::vector<std::string> warm_programs;  // the name of its host for each tape that has begun
  std::map<std::uint32_t, View> views;     // of the hosts with private files
  // A disk refers to its former view until the host starts again.
  std::vector<decltype(views)::node_type> wiped_views;
  std::map<std::uint32_t, Disk> disks;  // by host; they refer to the views
  bool has_synced = false;              // A program has synced a file.
  std::uint64_t crashes = 0;            // These two are those of Tracer.
  bool halts_at_crashes = false;
};

struct Machine {
  Machine(Neighbourhood& shared, Sandbox::Options options, TapeMode tape_mode = TapeMode::none);
  ~Machine();
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;

  // Parks a thread in its current stop.
  Next hold(Thread& thread, Wait wait, Deadline deadline = {}, long timeout_result = 0) const;
  // Lets other threads run first. If the thread keeps yielding, virtual time passes.
  Next yield(Thread& thread);
  // Call this when input has arrived.
  void note_input();
  void note(Incident::Kind kind, std::string what);
  // Returns false if the address is invalid.
  bool write_random(const Tracee& tracee, Word address, std::size_t size);
  // A signal was sent to `target`, or to any process if it is null.
  void note_signal(const Process* target);
  Process* find_process(pid_t real_pid);
  // A program ends with its first process, unless all of them are shutting down after SIGTERM.
  bool has_ended() const;
  // The real ids of the ended processes that a running one has yet to wait for.
  std::vector<pid_t> unreaped_children();

  // Null if programs use the real network.
  Network* network() const { return neighbourhood.network ? &*neighbourhood.network : nullptr; }
  // Null unless it is a host with an image.
  const Image* image() const { return view != nullptr ? view->image() : nullptr; }
  // Only a host has one.
  Disk& disk() const { return neighbourhood.disks[host->index]; }
  // Whether a path without links is among the host's private files, is on its disk, or is in any
  // directory that no other sandbox sees.
  bool is_in_view(const std::string& path) const { return view != nullptr && view->covers(path); }
  bool is_on_disk(const std::string& path) const;
  bool is_private(const std::string& path) const;
  // Other hosts of this test may see such a path, but no other test does.
  bool is_in_shared_volume(const std::string& path) const;
  // Whether its programs see the times of FileTimes. Otherwise stat() runs without a stop.
  bool dates_files() const { return host || !own_directory.empty(); }
  Nanos wall_time() const { return clock.data().monotonic + clock.data().wall_offset; }

  // Loads the second program of the sandbox, and returns its thread.
  Thread& start_server(Sandbox::Server server);
  // Kills that program with the rest of its process group, and forgets its status.
  void end_server();
  // Adds the stopped child of a clone, fork or vfork, and returns its virtual id.
  pid_t adopt(pid_t tid, Process& parent);
  // Kills the process, unless it has ended by itself, and reaps its threads.
  void end_process(Process& process);
  // Keeps the first wait status that is known of the first process, and of the server.
  void note_status(const Process& process, int wait_status);
  // Forgets the threads and processes that have ended, which invalidates references to them.
  void sweep();

  Neighbourhood& neighbourhood;
  const std::optional<Sandbox::Host> host;
  const std::string own_directory;  // for the tracer; empty if it has none
  const bool has_long_first_turns;  // Sandbox::Options
  const View* const view;           // null if it sees the real files
  std::optional<Namespaces> namespaces;
  ClockPages clock;
  std::mt19937_64 random;
  Ids ids;
  CopyWatcher copy_watcher;
  std::map<pid_t, Nanos> start_times;  // by the real id of a thread, which they outlast as ids do
  std::list<Process> processes;        // in the order of their creation
  std::list<Thread> threads;           // likewise
  std::optional<Streams> streams;
  SpinDetector spin_detector;
  std::vector<Incident> incidents;
  std::map<std::string, std::string> abstract_names;  // of Unix sockets, with the real ones
  // The latest files in memory that stand for files of /etc and /proc, with what fstat() shows.
  std::deque<std::pair<FileId, struct stat>> system_files;
  std::vector<dev_t> own_devices;  // of the file systems that its namespaces have mounted
  std::optional<int> status;       // of the first process
  std::optional<int> server_status;
  pid_t process_one = 0;  // its real id, if the image has one
  // The caller's time. The program's clock is ahead of it by the cost of recent reads.
  Nanos now{};
  std::uint64_t changes = 0;          // events that may have made a descriptor ready
  std::uint64_t activity = 0;         // inputs, and turns in which a thread did more than poll
  std::uint64_t turns = 0;            // in which a thread did more than repeat its call
  std::uint64_t endings = 0;          // of processes
  bool has_resumed_thread = false;    // since the futex words were read
  bool has_signals_in_epoll = false;  // An epoll instance may watch a signalfd.
  bool has_signal_driven_io = false;  // Any change may have caused SIGIO.
  bool passes_credentials = false;    // A socket has had SO_PASSCRED.
  bool is_terminating = false;        // Sandbox::terminate()
  bool is_halted = false;           // Sandbox::Host::on_change has refused a call, or Thread::crash
  bool has_had_disk_error = false;  // A call has met a full or failing disk.
  bool has_opened_append_only_file = false;
  bool has_killed_unused_writer = false;  // line_buffering.h
  Guest guest = Guest::none;              // Its second program is one.

 private:
  Launched start(const LaunchOptions& options, pid_t parent);
  void date_own_directories();

  LaunchOptions program_;  // of the first process
  pid_t server_ = 0;       // its real id
  pid_t last_to_yield_ = 0;
  std::vector<pid_t> zombies_;  // ended processes that their parent may not have reaped
};

// Call finish() or repeat() on the tracee, and return Next::run.
Next finish(Thread& thread, long result);
Next repeat(Thread& thread);
// Does the same without a stop if the thread is still before its call. No signal is delivered then.
Next repeat_in_place(Thread& thread);

}  // namespace bruit::sandbox
