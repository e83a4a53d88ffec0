// Process control and inspection that differ between operating systems.
#pragma once

#include <sys/types.h>

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace bruit::platform {

// Opens a pipe whose ends close on exec. Returns false and sets errno on failure.
bool open_pipe(std::array<int, 2>& ends);

// These three functions are async-signal-safe, for use after fork().
void close_descriptors_from(int first);
void close_descriptors_on_exec_from(int first);
// Asks the kernel to kill the caller when its parent dies. The POSIX implementation does nothing.
void die_with_parent();

// Sets whether the caller becomes the parent of its orphaned descendants, and returns the previous
// setting. The POSIX implementation does nothing and returns false.
bool adopt_orphans(bool adopt);
bool can_adopt_orphans();

// Returns the children of `process` cheaply, adopted ones included. The POSIX implementation, which
// adopts no process, returns none.
std::vector<pid_t> children_of(pid_t process);

struct ProcessEntry {
  pid_t pid = 0;
  pid_t parent = 0;
  pid_t group = 0;
};

// Returns every visible process except zombies. The POSIX implementation runs `ps` here and in the
// next two functions, which takes milliseconds and raises SIGCHLD.
std::vector<ProcessEntry> list_processes();

// Returns at most 200 bytes of the command line, such as "python3 node.py". Empty if the process
// has ended.
std::string command_line_of(pid_t process);

// Returns whether the process is running or waiting for a CPU.
bool is_runnable(pid_t process);

// Returns the CPU time that the process has used. The POSIX implementation returns nothing.
std::optional<std::chrono::nanoseconds> cpu_time_of(pid_t process);

// Lowers the scheduling priority of the calling thread only. The POSIX implementation does nothing.
void lower_thread_priority();

}  // namespace bruit::platform
