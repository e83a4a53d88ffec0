// How the tracer moves a puppet (tape.h), which has no code of its own.
//
// A puppet has a small area at a low address. There a loop makes a whole list of calls, which the
// filter lets pass. These functions throw TapeMismatch if they fail.
#pragma once

#include <array>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/linux/watchdog.h"

namespace bruit::sandbox {

struct AddressRange {
  Word begin = 0;
  Word end = 0;

  Word size() const { return end - begin; }
};

// Linkers place programs from its end on.
inline constexpr AddressRange puppet_area{0x20000, 0x200000};

// This is false on arm64, where a puppet would need its program's keys of pointer authentication.
bool can_have_puppets();
// The address at which the filter sees the calls of a list.
Word address_of_listed_calls();

class CallList {
 public:
  void add(long number, std::initializer_list<Word> arguments);
  // Returns the address at which the calls find this text.
  Word add_text(const std::string& text);
  // Gives the range empty memory, in which the puppet's calls can have their recorded buffers.
  CallList& cover(AddressRange range);

  bool is_empty() const { return calls_.empty(); }
  std::string bytes() const;

 private:
  std::vector<std::array<Word, 7>> calls_;
  std::string texts_;
};

// All addresses that a program can use, without these ranges and the area.
std::vector<AddressRange> gaps_between(std::vector<AddressRange> kept);

// The number of the call before which the filter has stopped the thread. It is negative if the call
// will be skipped.
std::optional<long> pending_call_of(const Tracee& tracee);

// Call this once after each exec.
void add_puppet_area(const Thread& thread);
// These two leave the thread before a call, with other registers and with all signals blocked.
void run_call_list(const Tracee& tracee, std::string_view list);
void stop_before_call(const Thread& thread);
// Makes the call before which the thread stands, with all signals blocked, and stages its result.
// The thread then stands before a call again, for which it would otherwise have to run twice.
void pass_call(Machine& machine, Watchdog& watchdog, Thread& thread);
// Leaves the thread before the delivery of that signal, which must be pending.
void stop_before_signal(const Thread& thread, int signal);
// The thread is before a call, and is left after one.
void remove_puppet_area(const Tracee& tracee);

}  // namespace bruit::sandbox
