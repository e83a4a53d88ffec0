#include "bruit/sandbox/linux/warm/puppets.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/record.h"

#if defined(__x86_64__)
// Makes r13 calls, whose seven words each are at r12, unless one fails. It then stops at getpid().
asm(R"(
  .pushsection .rodata
  .globl bruit_call_loop, bruit_call_loop_return, bruit_call_loop_end
  .hidden bruit_call_loop, bruit_call_loop_return, bruit_call_loop_end
bruit_call_loop:
  mov (%r12), %rax
  mov 8(%r12), %rdi
  mov 16(%r12), %rsi
  mov 24(%r12), %rdx
  mov 32(%r12), %r10
  mov 40(%r12), %r8
  mov 48(%r12), %r9
  add $56, %r12
  syscall
bruit_call_loop_return:
  cmp $-4096, %rax
  ja 1f
  dec %r13
  jnz bruit_call_loop
1:mov %r13, %rdi
  mov %rax, %rsi
  mov $39, %eax
  syscall
bruit_call_loop_end:
  .popsection
)");
extern "C" const char bruit_call_loop[], bruit_call_loop_return[], bruit_call_loop_end[];
#endif

namespace bruit::sandbox {
namespace {

constexpr Word address_of_list = puppet_area.begin + page_size_max;
constexpr int stop_of_filter = W_STOPCODE(SIGTRAP) | PTRACE_EVENT_SECCOMP << 16;
constexpr Word all_signals = ~Word{0};

#if defined(__x86_64__)
std::string_view call_loop() { return {bruit_call_loop, bruit_call_loop_end}; }
Word offset_of_listed_calls() { return bruit_call_loop_return - bruit_call_loop; }
void give_calls(Registers& registers, Word address, Word count) {
  registers.r12 = address;
  registers.r13 = count;
}
#else
std::string_view call_loop() { return {}; }
Word offset_of_listed_calls() { return 0; }
void give_calls(Registers& /*registers*/, Word /*address*/, Word /*count*/) {}
#endif

void run_puppet(const Tracee& tracee, Registers registers, Word blocked, int expected_status) {
  call_number(registers) = no_call;
  tracee.set_registers(registers);
  tracee.block_signals(blocked);
  tracee.resume();
  if (await_status(tracee.tid()) != expected_status) throw TapeMismatch("an unexpected stop");
}

Registers registers_before_any_call(const Thread& thread) {
  Registers registers = thread.tracee.registers();
  program_counter(registers) = thread.process->clock_pages + ClockPages::injected_call();
  next_call_number(registers) = SYS_getpid;
  return registers;
}

long replace_call(const Tracee& tracee, long number, std::initializer_list<Word> arguments) {
  Tracee call(tracee.tid());
  call.enter_call();
  return call.substitute(number, arguments);
}

}  // namespace

bool can_have_puppets() { return !call_loop().empty(); }

Word address_of_listed_calls() { return puppet_area.begin + offset_of_listed_calls(); }

void CallList::add(long number, std::initializer_list<Word> arguments) {
  auto& call = calls_.emplace_back();
  call.front() = static_cast<Word>(number);
  std::ranges::copy(arguments, call.begin() + 1);
}

Word CallList::add_text(const std::string& text) {
  const Word address = address_of_list + texts_.size();
  texts_.append(text.c_str(), text.size() + 1);
  return address;
}

// Each buffer would otherwise make the kernel clear a huge page.
CallList& CallList::cover(AddressRange range) {
  static const bool has_huge_pages = ::access("/sys/kernel/mm/transparent_hugepage", F_OK) == 0;
  add(SYS_mmap, {range.begin, range.size(), PROT_READ | PROT_WRITE | PROT_EXEC,
                 MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, Word(-1)});
  if (has_huge_pages) add(SYS_madvise, {range.begin, range.size(), MADV_NOHUGEPAGE});
  return *this;
}

std::string CallList::bytes() const {
  RecordWriter record;
  record.put(std::array<Word, 2>{texts_.size(), calls_.size()});
  return record.bytes() + texts_ +
         std::string(reinterpret_cast<const char*>(calls_.data()),
                     calls_.size() * sizeof calls_.front());
}

std::vector<AddressRange> gaps_between(std::vector<AddressRange> kept) {
  constexpr Word end_of_addresses = 0x7fff'ffff'f000;
  kept.push_back({end_of_addresses, end_of_addresses});
  std::ranges::sort(kept, {}, &AddressRange::begin);
  std::vector<AddressRange> gaps;
  Word from = puppet_area.end;
  for (const AddressRange& each : kept) {
    if (each.begin > from && each.begin <= end_of_addresses) gaps.push_back({from, each.begin});
    from = std::max(from, each.end);
  }
  return gaps;
}

std::optional<long> pending_call_of(const Tracee& tracee) {
  if (tracee.is_staged()) {
    Registers call = tracee.registers();
    return static_cast<int>(call_number(call));
  }
  __ptrace_syscall_info info{};
  ::ptrace(PTRACE_GET_SYSCALL_INFO, tracee.tid(), sizeof info, &info);
  if (info.op != PTRACE_SYSCALL_INFO_SECCOMP) return std::nullopt;
  return static_cast<int>(info.seccomp.nr);
}

void add_puppet_area(const Thread& thread) {
  stop_before_call(thread);
  replace_call(thread.tracee, SYS_mmap,
               {puppet_area.begin, puppet_area.size(), PROT_READ | PROT_WRITE | PROT_EXEC,
                MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS, Word(-1), 0});
  if (!thread.tracee.write(puppet_area.begin, call_loop().data(), call_loop().size())) {
    throw TapeMismatch("no room for a puppet's code");
  }
}

void run_call_list(const Tracee& tracee, std::string_view list) {
  RecordReader reader(list);
  const auto [size_of_texts, count] = reader.take<std::array<Word, 2>>();
  const std::string_view bytes = reader.rest();
  if (address_of_list + bytes.size() > puppet_area.end ||
      !tracee.write(address_of_list, bytes.data(), bytes.size())) {
    throw TapeMismatch("no room for a list of calls");
  }
  Registers registers = tracee.registers();
  program_counter(registers) = puppet_area.begin;
  give_calls(registers, address_of_list + size_of_texts, count);
  run_puppet(tracee, registers, all_signals, stop_of_filter);
  registers = tracee.registers();
  if (const Word left = argument(registers, 0); left != 0) {
    throw TapeMismatch("error " + std::to_string(-argument(registers, 1)) + " in listed call " +
                       std::to_string(count - left));
  }
}

void stop_before_call(const Thread& thread) {
  run_puppet(thread.tracee, registers_before_any_call(thread), all_signals, stop_of_filter);
}

void pass_call(Machine& machine, Watchdog& watchdog, Thread& thread) {
  const Tracee call(thread.tracee.tid(), thread.tracee.registers());
  Registers registers = call.call();
  program_counter(registers) = address_of_listed_calls();
  give_calls(registers, 0, 1);
  call.set_registers(registers);
  call.block_signals(all_signals);
  thread.tracee.resume();
  if (watchdog.await_stop(machine, thread).status != stop_of_filter) throw TapeMismatch("a call");
  registers = call.registers();
  call.stage(registers, all_signals, {});
  call.finish(static_cast<long>(argument(registers, 1)));
}

void stop_before_signal(const Thread& thread, int signal) {
  run_puppet(thread.tracee, registers_before_any_call(thread), ~signal_bit(signal),
             W_STOPCODE(signal));
}

void remove_puppet_area(const Tracee& tracee) {
  replace_call(tracee, SYS_munmap, {puppet_area.begin, puppet_area.size()});
}

}  // namespace bruit::sandbox
