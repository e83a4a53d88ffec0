#include "bruit/sandbox/linux/tracee.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <unordered_map>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {
namespace {

iovec remote_range(Word address, std::size_t size) {
  return {reinterpret_cast<void*>(address), size};  // NOLINT(performance-no-int-to-ptr)
}

struct StagedCall {
  Registers registers{};
  Word blocked = 0;  // The kernel has this too.
  Tracee::StagedBuffers buffers;
};
thread_local std::unordered_map<pid_t, StagedCall> staged_calls;

StagedCall* staged_call_of(pid_t tid) {
  const auto found = staged_calls.find(tid);
  return found == staged_calls.end() ? nullptr : &found->second;
}

// A read-only buffer has its bytes already, and an unmapped one changes the result of its call.
void write_staged_buffers(const Tracee& tracee) {
  StagedCall* const staged = staged_call_of(tracee.tid());
  if (staged == nullptr) return;
  for (const auto& [address, bytes] : std::exchange(staged->buffers, {})) {
    tracee.write(address, bytes.data(), bytes.size());
  }
}

}  // namespace

void set_arguments(Registers& registers, std::initializer_list<Word> values) {
  int index = 0;
  for (const Word value : values) argument(registers, index++) = value;
}

std::optional<int> await_status(pid_t tid) {
  int status = 0;
  while (::waitpid(tid, &status, __WALL) < 0) {
    if (errno != EINTR) return std::nullopt;
  }
  return status;
}

std::string Tracee::proc_path(const std::string& name) const {
  return proc_directory(tid_) + "/" + name;
}

std::string Tracee::link_of(int descriptor) const {
  return proc_path("fd/" + std::to_string(descriptor));
}

std::string Tracee::proc_link(const std::string& name) const {
  std::array<char, PATH_MAX> target;
  const ssize_t size = ::readlink(proc_path(name).c_str(), target.data(), target.size());
  return {target.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

std::string Tracee::path_of(int descriptor) const {
  return proc_link("fd/" + std::to_string(descriptor));
}

Word Tracee::flags_of(int descriptor) const {
  return proc_number("fdinfo/" + std::to_string(descriptor), "flags:", 8);
}

Word Tracee::offset_of(int descriptor) const {
  return proc_number("fdinfo/" + std::to_string(descriptor), "pos:", 10);
}

Word Tracee::proc_number(const std::string& name, const char* label, int base) const {
  std::ifstream file(proc_path(name));
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(label)) return std::strtoull(&line[std::strlen(label)], nullptr, base);
  }
  return 0;
}

bool Tracee::read(Word address, void* data, std::size_t size) const {
  if (const StagedCall* const staged = staged_call_of(tid_)) {
    for (const auto& [begin, bytes] : staged->buffers) {
      if (size > bytes.size() || address - begin > bytes.size() - size) continue;
      bytes.copy(static_cast<char*>(data), size, address - begin);
      return true;
    }
    write_staged_buffers(*this);
  }
  const iovec here{data, size};
  const iovec there = remote_range(address, size);
  return ::process_vm_readv(tid_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

bool Tracee::write(Word address, const void* data, std::size_t size) const {
  write_staged_buffers(*this);
  const iovec here{const_cast<void*>(data), size};
  const iovec there = remote_range(address, size);
  return ::process_vm_writev(tid_, &here, 1, &there, 1, 0) == static_cast<ssize_t>(size);
}

std::string Tracee::read_path(Word address) const {
  if (has_entered_ && address == known_path_.first) return known_path_.second;
  std::string path;
  std::array<char, 256> piece;  // An aligned piece never crosses the end of a page.
  while (path.size() < PATH_MAX) {
    const Word at = address + path.size();
    const std::size_t size = piece.size() - at % piece.size();
    if (!read(at, piece.data(), size)) break;
    const std::size_t length = ::strnlen(piece.data(), size);
    path.append(piece.data(), length);
    if (length < size) break;
  }
  known_path_ = {address, path};
  return path;
}

const std::string& Tracee::working_directory() const {
  if (!has_entered_ || known_directory_.empty()) known_directory_ = proc_link("cwd");
  return known_directory_;
}

void Tracee::forget_paths() const {
  known_path_ = {};
  known_directory_.clear();
}

Word Tracee::patch(Word address, Word value) const {
  const auto previous = static_cast<Word>(::ptrace(PTRACE_PEEKTEXT, tid_, address, nullptr));
  ::ptrace(PTRACE_POKETEXT, tid_, address, value);
  return previous;
}

Registers Tracee::registers() const {
  const StagedCall* const staged = staged_call_of(tid_);
  return staged != nullptr ? staged->registers : read_registers(tid_);
}

void Tracee::set_registers(const Registers& registers) const {
  StagedCall* const staged = staged_call_of(tid_);
  if (staged == nullptr) return write_registers(tid_, registers);
  staged->registers = registers;
}

void Tracee::stage(const Registers& call, Word blocked, StagedBuffers buffers) const {
  block_signals(blocked);
  staged_calls[tid_] = {call, blocked, std::move(buffers)};
}

bool Tracee::is_staged() const { return staged_calls.contains(tid_); }

void Tracee::settle() const {
  write_staged_buffers(*this);
  if (const auto staged = staged_calls.extract(tid_)) set_registers(staged.mapped().registers);
}

void Tracee::settle_all() {
  while (!staged_calls.empty()) Tracee(staged_calls.begin()->first).settle();
}

Word Tracee::event_message() const {
  Word message = 0;
  ::ptrace(PTRACE_GETEVENTMSG, tid_, nullptr, &message);
  return message;
}

Word Tracee::blocked_signals() const {
  Word mask = 0;
  ::ptrace(PTRACE_GETSIGMASK, tid_, sizeof mask, &mask);
  return mask;
}

void Tracee::block_signals(Word mask) const {
  StagedCall* const staged = staged_call_of(tid_);
  if (staged != nullptr && std::exchange(staged->blocked, mask) == mask) return;
  ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof mask, &mask);
}

void Tracee::resume(int signal) const {
  forget_paths();
  settle();
  ::ptrace(PTRACE_CONT, tid_, nullptr, long{signal});
}

void Tracee::resume_until_return() const {
  forget_paths();
  settle();
  ::ptrace(PTRACE_SYSCALL, tid_, nullptr, nullptr);
}

void Tracee::enter_call() {
  forget_paths();
  call_ = registers();
  has_entered_ = true;
  has_other_first_argument_ = false;
}

Word Tracee::arg(int index) const { return argument(call_, index); }

Registers Tracee::call_with(int index, Word value) const {
  Registers call = call_;
  argument(call, index) = value;
  return call;
}

void Tracee::complete() {
  resume_until_return();
  await_status(tid_);
  has_entered_ = false;
}

long Tracee::run_call() {
  complete();
  return read_result(tid_);
}

long Tracee::substitute(const Registers& call) {
  has_other_first_argument_ = argument(call, 0) != arg(0);
  set_registers(call);
  complete();
  return read_result(tid_);
}

long Tracee::substitute(long number, std::initializer_list<Word> arguments) {
  Registers call = call_;
  call_number(call) = number;
  set_arguments(call, arguments);
  return substitute(call);
}

void Tracee::finish(long result) const {
  Registers after = call_;
  call_number(after) = no_call;
  call_result(after) = result;
  set_registers(after);
}

void Tracee::repeat() const {
  Registers before = call_;
  call_number(before) = no_call;
  next_call_number(before) = call_number(call_);
  program_counter(before) -= syscall_instruction_size;
  set_registers(before);
}

// Signals stay pending meanwhile. No mask holds SIGSTOP back, so that one is sent again.
void Tracee::reenter() {
  const Word blocked = blocked_signals();
  block_signals(~Word{0});
  repeat();
  bool has_taken_stop = false;
  while (true) {
    resume();
    const std::optional<int> status = await_status(tid_);
    if (!status || !WIFSTOPPED(*status)) return;
    const int event = event_of(*status);
    if (event == PTRACE_EVENT_SECCOMP || event == PTRACE_EVENT_EXIT) break;
    has_taken_stop = has_taken_stop || (event == 0 && WSTOPSIG(*status) == SIGSTOP);
  }
  block_signals(blocked);
  if (has_taken_stop) ::syscall(SYS_tkill, tid_, SIGSTOP);
  enter_call();
}

// On arm64, the result replaces the first argument, and the kernel restarts a call with a copy that
// ptrace cannot set. After a substitute, that copy may be the substitute's.
//
// The kernel restarts only a call that has a number, and skips only one that has none. So the call
// is skipped first, and gets its number back on the way out.
void Tracee::interrupt(long restart_code) {
  if (has_other_first_argument_) reenter();
  if (has_entered_) substitute(static_cast<long>(no_call), {});
  Registers after = call_;
  call_result(after) = restart_code;
  set_registers(after);
}

}  // namespace bruit::sandbox
