#include "bruit/sandbox/linux/calls.h"

#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <ctime>
#include <unordered_map>

#include "bruit/sandbox/linux/container/container_calls.h"
#include "bruit/sandbox/linux/filter/call_classes.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/credentials.h"
#include "bruit/sandbox/linux/handlers/file_time_calls.h"
#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/processes/own_processes.h"
#include "bruit/sandbox/linux/processor/vdso.h"
#include "bruit/sandbox/linux/timers.h"
#include "bruit/sandbox/linux/view/view_calls.h"

namespace bruit::sandbox {
namespace {

constexpr Nanos outside_retry_interval = std::chrono::milliseconds(2);

constexpr auto is_for_another_processor = [](const auto& rule) { return rule.number < 0; };

bool is_harmless(long number) {
  const auto& calls = classified_calls();
  const auto found = std::ranges::lower_bound(calls, number, {}, &ClassifiedCall::number);
  return found != calls.end() && found->number == number &&
         found->call_class == CallClass::harmless;
}

std::optional<Next> handle_host_call(Machine& machine, Thread& thread) {
  const long number = thread.tracee.number();
  for (const HostRule& rule : host_rules(machine.network() != nullptr)) {
    if (rule.number != number) continue;
    if (const std::optional<Next> next = rule.handler(machine, thread)) return next;
  }
  return is_harmless(number) ? std::optional(Next::run) : std::nullopt;
}

Next dispatch_call(Machine& machine, Thread& thread) {
  static const auto handlers = [] {
    std::unordered_map<long, decltype(CallRule::handler)> by_number;
    for (const CallRule& rule : call_rules()) by_number.emplace(rule.number, rule.handler);
    return by_number;
  }();
  if (const std::optional<Next> next = refuse_foreign_target(machine, thread)) return *next;
  if (machine.host) {
    if (const std::optional<Next> next = handle_host_call(machine, thread)) return *next;
  }
  const auto found = handlers.find(thread.tracee.number());
  return found == handlers.end() ? report(machine, thread) : found->second(machine, thread);
}

Next with_file_times(Machine& machine, Thread& thread, decltype(CallRule::handler) handler) {
  if (auto& log = machine.neighbourhood.outside_log) log->on_call(machine, thread);
  const bool may_fail = may_fail_in_view(machine, thread);
  if (may_fail) lift_limits_of_view(machine, thread);
  const AfterCall after = date_files(machine, thread);
  thread.result.reset();
  const std::optional<Next> in_container = handle_container_call(machine, thread);
  const Next next = in_container ? *in_container : with_credentials(machine, thread, handler);
  if ((!after && !may_fail) || next != Next::run || thread.is_repeating) return next;
  const long result = thread.result ? *thread.result : thread.tracee.run_call();
  if (after && result >= 0) after(result);
  if (may_fail) note_error_of_view(machine, thread, result);
  return next;
}

}  // namespace

std::span<const CallRule> call_rules() {
  static const std::vector<CallRule> all = [] {
    std::vector<CallRule> rules;
    for (const auto& group :
         {wait_rules(), lock_rules(), transfer_rules(), descriptor_rules(), path_rules(),
          signal_rules(), time_rules(), process_rules(), real_sync_rules(), watch_rules()}) {
      rules.insert(rules.end(), group.begin(), group.end());
    }
    std::erase_if(rules, is_for_another_processor);
    return rules;
  }();
  return all;
}

std::span<const HostRule> host_rules(bool has_network) {
  const auto joined = [](std::initializer_list<std::vector<HostRule>> groups) {
    std::vector<HostRule> rules;
    for (const auto& group : groups) rules.insert(rules.end(), group.begin(), group.end());
    std::erase_if(rules, is_for_another_processor);
    return rules;
  };
  static const std::vector<HostRule> of_disk =
      joined({append_rules(), disk_rules(), name_rules(), sync_rules(), asynchronous_rules()});
  static const std::vector<HostRule> all = joined(
      {socket_rules(), socket_transfer_rules(), socket_option_rules(), socket_poll_rules(),
       socket_ioctl_rules(), view_rules(), of_disk, isolation_rules(), unix_address_rules()});
  return has_network ? all : of_disk;
}

Next handle_call(Machine& machine, Thread& thread) {
  const Registers previous = thread.tracee.call();
  thread.tracee.enter_call();
  thread.awaited.reset();
  if (ends_short_write(thread)) return Next::run;
  // A signal handler may make other calls before the repeated one.
  const Registers& call = thread.tracee.call();
  const bool is_same = program_counter(previous) == program_counter(call) &&
                       stack_pointer(previous) == stack_pointer(call);
  if (!std::exchange(thread.is_repeating, false) || !is_same) {
    thread.deadline = {};
    thread.is_readable = false;
    thread.transferred = 0;
    thread.lock_wait.reset();
    thread.endings_when_parked.reset();
  }
  if (write_expirations(machine, thread)) return repeat(thread);
  return with_file_times(machine, thread, dispatch_call);
}

// A signal handler may make such a call before its thread repeats another one.
void handle_quiet_call(Machine& machine, Thread& thread) {
  const Tracee before = thread.tracee;
  const bool was_repeating = std::exchange(thread.is_repeating, false);
  thread.tracee.enter_call();
  with_file_times(machine, thread, answer_terminal_request);
  thread.tracee = before;
  thread.is_repeating = was_repeating;
}

Next report(Machine& machine, const Thread& thread, const std::string& argument) {
  machine.note(Incident::Kind::unhandled_call, "used " + name_of_call(thread.tracee.number()) +
                                                   (argument.empty() ? "" : " with " + argument) +
                                                   ", which virtual time does not emulate");
  ++machine.changes;
  return Next::run;
}

// The call runs as a substitute, because the program expects its registers to keep their values.
Next run_with_real_ids(Machine& machine, Thread& thread, std::initializer_list<int> indices) {
  Tracee& tracee = thread.tracee;
  Registers call = tracee.call();
  bool is_changed = false;
  for (const int index : indices) {
    const pid_t real = machine.ids.to_real(tracee.int_arg(index));
    is_changed = is_changed || real != tracee.int_arg(index);
    argument(call, index) = static_cast<Word>(real);
  }
  return is_changed ? finish(thread, tracee.substitute(call)) : Next::run;
}

Next return_id(const Machine& machine, Thread& thread, long result) {
  return finish(thread, result > 0 ? machine.ids.to_virtual(static_cast<pid_t>(result)) : result);
}

void note_socket(Machine& machine) {
  if (machine.network() != nullptr) return;
  machine.neighbourhood.outside = "the network";
  machine.note(Incident::Kind::outside, "used a socket");
}

// The C library tries a socket of nscd, which rarely exists, whenever it looks up a user.
void note_address(Machine& machine, const Tracee& tracee, Word address, socklen_t size) {
  sockaddr_un target{};
  if (address == 0 || !tracee.read(address, &target, std::min<Word>(size, sizeof target - 1)))
    return;
  if (target.sun_family == AF_UNSPEC || target.sun_family == AF_NETLINK) return;
  if (target.sun_family != AF_UNIX || target.sun_path[0] != '/' ||
      ::access(target.sun_path, F_OK) == 0) {
    note_socket(machine);
  }
}

// select() carries excess microseconds over.
bool is_valid_time(const Tracee& tracee, Word address, Nanos unit) {
  std::timespec time{};
  if (address != 0 && !tracee.read(address, &time, sizeof time)) return false;
  return time.tv_sec >= 0 && time.tv_nsec >= 0 &&
         (time.tv_nsec < std::chrono::seconds(1) / unit || tracee.number() == SYS_select);
}

Nanos to_nanos(std::timespec time, Nanos unit) {
  constexpr std::time_t seconds_max = 9'000'000'000;
  if (time.tv_sec > seconds_max) return never;
  return std::chrono::seconds(std::max<std::time_t>(time.tv_sec, 0)) +
         unit * std::clamp<long>(time.tv_nsec, 0, INT_MAX);
}

Nanos read_time(const Tracee& tracee, Word address, Nanos unit) {
  return address == 0 ? never : to_nanos(tracee.get<std::timespec>(address), unit);
}

void write_time(const Tracee& tracee, Word address, Nanos time, Nanos unit) {
  constexpr std::chrono::seconds second(1);
  tracee.put(address, std::timespec{.tv_sec = time / second, .tv_nsec = time % second / unit});
}

void write_time_left(const Machine& machine, const Thread& thread) {
  if (thread.deadline.time == never) return;
  const Tracee& tracee = thread.tracee;
  const Nanos left = std::max(thread.deadline.time - machine.clock.data().monotonic, Nanos::zero());
  const long call = tracee.number();
  if (call == SYS_nanosleep) write_time(tracee, tracee.arg(1), left);
  if (call == SYS_clock_nanosleep && (tracee.arg(1) & TIMER_ABSTIME) == 0) {
    write_time(tracee, tracee.arg(3), left);
  }
  if (call == SYS_select) write_time(tracee, tracee.arg(4), left, std::chrono::microseconds(1));
  if (call == SYS_pselect6) write_time(tracee, tracee.arg(4), left);
  if (call == SYS_ppoll) write_time(tracee, tracee.arg(2), left);
}

Next await_change(Machine& machine, Thread& thread, Deadline deadline, long timeout_result,
                  const char* outside) {
  if (outside != nullptr) {
    machine.note(Incident::Kind::outside, std::string("waited for ") + outside);
  } else {
    outside = machine.neighbourhood.outside;
  }
  thread.outside = outside;
  thread.endings_when_parked = machine.endings;
  watch_awaited_files(machine, thread);
  if (outside != nullptr) thread.retry_at = machine.now + outside_retry_interval;
  return machine.hold(thread, Wait::change, deadline, timeout_result);
}

}  // namespace bruit::sandbox
