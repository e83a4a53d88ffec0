// The system calls that the sandbox intercepts, and their handlers.
#pragma once

#include <sys/socket.h>

#include <cstring>
#include <ctime>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/injector.h"
#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// A handler emulates the call, parks the thread, or returns Next::run to let the kernel run it.
struct CallRule {
  long number;
  Next (*handler)(Machine&, Thread&);
};

// One file defines each group.
std::vector<CallRule> wait_rules();
std::vector<CallRule> lock_rules();
std::vector<CallRule> transfer_rules();
std::vector<CallRule> descriptor_rules();
std::vector<CallRule> path_rules();
std::vector<CallRule> signal_rules();
std::vector<CallRule> time_rules();
std::vector<CallRule> process_rules();
std::vector<CallRule> real_sync_rules();
std::vector<CallRule> watch_rules();

// All groups together.
std::span<const CallRule> call_rules();

// On a host these come first, in their order. A handler that returns nothing leaves the call to the
// next rule, and in the end to the call's class.
struct HostRule {
  long number;
  std::optional<Next> (*handler)(Machine&, Thread&);
};

std::vector<HostRule> socket_rules();
std::vector<HostRule> socket_transfer_rules();
std::vector<HostRule> socket_option_rules();
std::vector<HostRule> socket_poll_rules();
std::vector<HostRule> socket_ioctl_rules();
std::vector<HostRule> isolation_rules();
std::vector<HostRule> unix_address_rules();
std::vector<HostRule> view_rules();
std::vector<HostRule> append_rules();
std::vector<HostRule> disk_rules();
std::vector<HostRule> name_rules();
std::vector<HostRule> sync_rules();
std::vector<HostRule> asynchronous_rules();

// The size that statfs() shows on a host. Servers size their stores by the free space, so every
// file system has the same.
inline constexpr Word file_system_blocks = 1 << 24;

// The only requests for which the rules of socket_ioctl_rules() need to see a call.
std::vector<std::uint32_t> socket_ioctl_requests();

// Without a network, a host has only the last five groups.
std::span<const HostRule> host_rules(bool has_network);

// Handles the call at which the filter has stopped the thread.
Next handle_call(Machine& machine, Thread& thread);
// The same for a quiet_call (call_filter.h), after which the thread runs on.
void handle_quiet_call(Machine& machine, Thread& thread);

// Lets the kernel run a call that is not emulated, which makes the run not repeatable. `argument`
// names what is unusual about a call that has a handler.
Next report(Machine& machine, const Thread& thread, const std::string& argument = {});

// Copies a value to where a substituted call can use it, and returns its address there. Only one
// value is lent at a time.
template <typename Value>
Word lend(Machine& machine, const Thread& thread, const Value& value) {
  static_assert(sizeof value <= ClockPages::scratch_size);
  std::memcpy(machine.clock.data().scratch.data(), &value, sizeof value);
  return thread.process->clock_pages + ClockPages::scratch_offset;
}
template <typename Value>
Value take_back(const Machine& machine) {
  Value value;
  std::memcpy(static_cast<void*>(&value), machine.clock.data().scratch.data(), sizeof value);
  return value;
}

// For further calls after a substitute. The handler must then finish or repeat the call, and must
// not park the thread. On arm64, the injector cannot restore x7, and the kernel no longer knows how
// to restart the original call after a signal.
inline Injector injector_for(const Thread& thread) {
  return {thread.tracee, thread.process->clock_pages + ClockPages::injected_call()};
}

// Runs a call that cannot block, with real ids in the given arguments.
Next run_with_real_ids(Machine& machine, Thread& thread, std::initializer_list<int> indices);
// Finishes a call whose result is a real id or an error.
Next return_id(const Machine& machine, Thread& thread, long result);
// Returns the call with real ids in its path, which is argument `index` and is lent, or nothing if
// the path has no virtual id.
std::optional<Registers> call_with_real_path(Machine& machine, const Thread& thread, int index,
                                             const std::string& path);
// Replaces the path in argument `index` if it has a virtual id. The register keeps the new value.
void use_real_path(Machine& machine, const Thread& thread, int index);

// A program opens this absolute path, which Tracer::changed_inputs() must know.
void note_opening(Machine& machine, const std::string& given, int flags);

// The program depends on the real network from now on, unless it has a virtual one; for
// note_address(), only if that address exists.
void note_socket(Machine& machine);
void note_address(Machine& machine, const Tracee& tracee, Word address, socklen_t size);

// Whether the kernel would accept this timespec or timeval. If not, it should return the error.
bool is_valid_time(const Tracee& tracee, Word address, Nanos unit = Nanos(1));
// `unit` is that of `tv_nsec`.
Nanos to_nanos(std::timespec time, Nanos unit);
// Reads a timespec, or a timeval if `unit` is a microsecond. A null address means `never`.
Nanos read_time(const Tracee& tracee, Word address, Nanos unit = Nanos(1));
// The opposite. Does nothing at a null address.
void write_time(const Tracee& tracee, Word address, Nanos time, Nanos unit = Nanos(1));

// Stores the time until the thread's deadline, if its call does that.
void write_time_left(const Machine& machine, const Thread& thread);

// Repeats a call with `command` as argument 1 until it gets its file lock.
Next await_lock(Machine& machine, Thread& thread, Word command);

// Parks a thread whose call had nothing to report. `outside` names what it waits for if that is not
// part of the sandbox, in which case the call is also repeated at short intervals.
Next await_change(Machine& machine, Thread& thread, Deadline deadline, long timeout_result,
                  const char* outside = nullptr);

}  // namespace bruit::sandbox
