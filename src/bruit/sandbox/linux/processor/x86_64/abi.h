// The registers and constants of x86-64. Include ../abi.h instead.
#pragma once

#include <elf.h>
#include <linux/audit.h>
#include <sys/user.h>

#include <array>
#include <cstddef>
#include <string_view>

namespace bruit::sandbox {

using Word = unsigned long long;  // the type of a register in user_regs_struct
using Registers = user_regs_struct;

auto& program_counter(auto& registers) { return registers.rip; }
auto& stack_pointer(auto& registers) { return registers.rsp; }
// The number of the call that the thread is in.
auto& call_number(auto& registers) { return registers.orig_rax; }
// The number of the call that the thread is about to make.
auto& next_call_number(auto& registers) { return registers.rax; }
// The number of the call in which PTRACE_INTERRUPT has stopped the thread.
inline Word interrupted_call_number(const Registers& registers) { return registers.orig_rax; }
auto& call_result(auto& registers) { return registers.rax; }
auto& argument(auto& registers, int index) {
  constexpr std::array all{&Registers::rdi, &Registers::rsi, &Registers::rdx,
                           &Registers::r10, &Registers::r8,  &Registers::r9};
  return registers.*all.at(index);
}

inline constexpr Word syscall_instruction_size = 2;
inline constexpr Word syscall_then_breakpoint = 0xcc050f;  // syscall; int3
inline constexpr unsigned audit_architecture = AUDIT_ARCH_X86_64;
// The argument of clone() that says where the child finds its id.
inline constexpr int clone_child_id_index = 3;

// The registers that the image of a tape needs beside `Registers`.
inline constexpr long copied_register_set = NT_X86_XSTATE;

inline constexpr std::size_t page_size_max = 4096;
inline constexpr Elf64_Half elf_machine = EM_X86_64;
inline constexpr std::string_view vdso_version = "LINUX_2.6";
inline constexpr Elf64_Word hash_of_vdso_version = 0x3ae75f6;

}  // namespace bruit::sandbox
