// Tracee: the memory, the registers and the current system call of a thread that ptrace has
// stopped.
//
// Operations on a thread that was killed meanwhile have no effect. The scheduler notices its end.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/sandbox/linux/processor/abi.h"

namespace bruit::sandbox {

// In place of a call's number, it makes the kernel skip the call.
inline constexpr Word no_call = ~Word{0};

// Results by which the kernel restarts a call after a signal. Programs never see them.
inline constexpr long restart_if_asked = -512;      // ERESTARTSYS: if the handler has SA_RESTART
inline constexpr long restart_always = -513;        // ERESTARTNOINTR
inline constexpr long restart_if_unhandled = -514;  // ERESTARTNOHAND: if no handler runs
inline constexpr long restart_last = -516;

constexpr Word signal_bit(int signal) { return Word{1} << (signal - 1); }

void set_arguments(Registers& registers, std::initializer_list<Word> values);

// Waits for the next stop or the end of a thread. Returns nothing if it was reaped already.
std::optional<int> await_status(pid_t tid);
// The PTRACE_EVENT_* of a wait status, or 0.
inline int event_of(int status) { return status >> 16; }

class Tracee {
 public:
  explicit Tracee(pid_t tid) : tid_(tid) {}
  // It describes a call with these registers, and must not run that call.
  Tracee(pid_t tid, const Registers& call) : tid_(tid), call_(call) {}

  pid_t tid() const { return tid_; }
  // /proc/TID/`name`
  std::string proc_path(const std::string& name) const;
  // The path by which the tracer can open a descriptor of the thread.
  std::string link_of(int descriptor) const;
  // The target of /proc/TID/`name`, or of the link of a descriptor. It is empty if there is none.
  std::string proc_link(const std::string& name) const;
  std::string path_of(int descriptor) const;
  const std::string& working_directory() const;
  // The flags of open() and the file offset of a descriptor; 0 if it is not open.
  Word flags_of(int descriptor) const;
  Word offset_of(int descriptor) const;
  // The number after `label` in /proc/TID/`name`; 0 if there is none.
  Word proc_number(const std::string& name, const char* label, int base) const;

  // These return false if the address is invalid.
  bool read(Word address, void* data, std::size_t size) const;
  bool write(Word address, const void* data, std::size_t size) const;
  template <typename Value>
  Value get(Word address) const {
    Value value{};
    read(address, &value, sizeof value);
    return value;
  }
  // Does nothing at address 0.
  template <typename Value>
  void put(Word address, const Value& value) const {
    if (address != 0) write(address, &value, sizeof value);
  }
  // Reads a string of at most PATH_MAX bytes. Returns what precedes an invalid address.
  std::string read_path(Word address) const;
  // Replaces eight bytes, even of read-only code, and returns the previous ones.
  Word patch(Word address, Word value) const;

  Registers registers() const;
  void set_registers(const Registers& registers) const;
  Word event_message() const;
  // The signal mask, as signal_bit()s.
  Word blocked_signals() const;
  void block_signals(Word mask) const;
  // Lets the thread run, and delivers `signal` unless it is 0.
  void resume(int signal = 0) const;
  // The same, but it also stops when its current call returns.
  void resume_until_return() const;

  // Sets a thread that stands before one call to another. The kernel learns of that only when it
  // must, because the tracer emulates most calls. Until then, all objects for the thread answer
  // from this copy. The bytes of the buffers must outlive settle_all() or the next stage().
  using StagedBuffers = std::vector<std::pair<Word, std::string_view>>;
  void stage(const Registers& call, Word blocked, StagedBuffers buffers) const;
  bool is_staged() const;
  static void settle_all();

  // Reads the call at which the filter has stopped the thread. The rest applies to that call.
  void enter_call();
  // False once the call or a substitute has run.
  bool is_before_call() const { return has_entered_; }
  const Registers& call() const { return call_; }
  // The call with another value for one argument.
  Registers call_with(int index, Word value) const;
  long number() const { return static_cast<long>(call_number(call_)); }
  Word arg(int index) const;
  // An argument of type int, whose upper half is undefined.
  int int_arg(int index) const { return static_cast<int>(arg(index)); }

  // Runs another call in its place, which must not block, and returns the result. One of the next
  // three functions must follow.
  long substitute(const Registers& call);
  long substitute(long number, std::initializer_list<Word> arguments);
  // Runs the call itself, which must not block, and returns the result. Nothing needs to follow.
  long run_call();
  // From a ptrace event within the call, runs to its end. finish() must follow.
  void complete();
  // The call returns `result` when the thread resumes.
  void finish(long result) const;
  // The thread makes the call again when it resumes.
  void repeat() const;
  // A pending signal ends or restarts the call, as `restart_code` tells the kernel.
  void interrupt(long restart_code);
  // Stops the thread before its call again.
  void reenter();

 private:
  void forget_paths() const;
  void settle() const;

  pid_t tid_;
  Registers call_{};
  bool has_entered_ = false;  // The thread is stopped before its call, not after a substitute.
  bool has_other_first_argument_ = false;  // in the latest substitute of this call
  // Up to six handlers ask for these before one call runs.
  mutable std::pair<Word, std::string> known_path_;  // with its address
  mutable std::string known_directory_;
};

}  // namespace bruit::sandbox
