#include "bruit/platform/linux/sandbox/calls.h"

#include <algorithm>
#include <ctime>
#include <unordered_map>

#include "bruit/platform/linux/sandbox/timers.h"

namespace bruit::platform::sandbox {
namespace {

constexpr Nanos outside_retry_interval = std::chrono::milliseconds(2);

}  // namespace

std::span<const CallRule> call_rules() {
  static const std::vector<CallRule> all = [] {
    std::vector<CallRule> rules;
    for (const auto& group : {wait_rules(), file_rules(), time_rules(), process_rules()}) {
      rules.insert(rules.end(), group.begin(), group.end());
    }
    return rules;
  }();
  return all;
}

Next handle_call(Machine& machine, Thread& thread) {
  static const auto handlers = [] {
    std::unordered_map<long, decltype(CallRule::handler)> by_number;
    for (const CallRule& rule : call_rules()) by_number.emplace(rule.number, rule.handler);
    return by_number;
  }();
  const Registers previous = thread.tracee.call();
  thread.tracee.enter_call();
  // A signal handler may make other calls before the repeated one.
  const Registers& call = thread.tracee.call();
  const bool is_same = previous.rip == call.rip && previous.rsp == call.rsp;
  if (!std::exchange(thread.is_repeating, false) || !is_same) {
    thread.deadline = {};
    thread.is_readable = false;
  }
  if (write_expirations(machine, thread)) return repeat(thread);
  // The program's own seccomp filter may stop other calls.
  const auto found = handlers.find(thread.tracee.number());
  return found == handlers.end() ? Next::run : found->second(machine, thread);
}

Nanos read_time(const Tracee& tracee, Word address, Nanos unit) {
  constexpr std::time_t seconds_max = 9'000'000'000;
  if (address == 0) return never;
  const auto time = tracee.get<std::timespec>(address);
  if (time.tv_sec > seconds_max) return never;
  return std::chrono::seconds(std::max<std::time_t>(time.tv_sec, 0)) +
         unit * std::clamp<long>(time.tv_nsec, 0, 1'000'000'000);
}

void write_time(const Tracee& tracee, Word address, Nanos time, Nanos unit) {
  constexpr std::chrono::seconds second(1);
  tracee.put(address, std::timespec{.tv_sec = time / second, .tv_nsec = time % second / unit});
}

Next await_change(Machine& machine, Thread& thread, Deadline deadline, long timeout_result,
                  const char* outside) {
  if (outside != nullptr) {
    machine.note(Incident::Kind::outside, std::string("waited for ") + outside);
  } else if (machine.neighbourhood.uses_network) {
    outside = "the network";
  }
  thread.outside = outside;
  if (outside != nullptr) thread.retry_at = machine.now + outside_retry_interval;
  return machine.hold(thread, Wait::change, deadline, timeout_result);
}

}  // namespace bruit::platform::sandbox
