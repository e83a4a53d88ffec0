// The registers and constants of arm64. Include ../abi.h instead.
#pragma once

#include <elf.h>
#include <linux/audit.h>

#include <array>
#include <cstddef>
#include <string_view>

// The handlers name these calls, of which arm64 has only the successors. No program makes a call
// with a negative number, and a rule that has one is dropped.
#define SYS_open (-2)
#define SYS_stat (-3)
#define SYS_lstat (-4)
#define SYS_poll (-5)
#define SYS_access (-6)
#define SYS_select (-7)
#define SYS_dup2 (-8)
#define SYS_pause (-9)
#define SYS_alarm (-10)
#define SYS_fork (-11)
#define SYS_vfork (-12)
#define SYS_getdents (-13)
#define SYS_mkdir (-14)
#define SYS_creat (-15)
#define SYS_readlink (-16)
#define SYS_getpgrp (-17)
#define SYS_time (-18)
#define SYS_epoll_wait (-19)
#define SYS_rename (-20)
#define SYS_link (-21)
#define SYS_symlink (-22)
#define SYS_unlink (-23)
#define SYS_rmdir (-24)
#define SYS_mknod (-25)

namespace bruit::sandbox {

using Word = unsigned long long;

// The kernel's struct user_pt_regs, and then what ptrace offers as NT_ARM_SYSTEM_CALL.
struct Registers {
  std::array<Word, 31> x;
  Word sp;
  Word pc;
  Word pstate;
  Word number;
};

auto& program_counter(auto& registers) { return registers.pc; }
auto& stack_pointer(auto& registers) { return registers.sp; }
// The number of the call that the thread is in.
auto& call_number(auto& registers) { return registers.number; }
// The number of the call that the thread is about to make.
auto& next_call_number(auto& registers) { return registers.x[8]; }
// The number of the call in which PTRACE_INTERRUPT has stopped the thread. The kernel has cleared
// its own copy by then.
inline Word interrupted_call_number(const Registers& registers) { return registers.x[8]; }
auto& call_result(auto& registers) { return registers.x[0]; }
auto& argument(auto& registers, int index) { return registers.x.at(index); }

inline constexpr Word syscall_instruction_size = 4;
inline constexpr Word syscall_then_breakpoint = 0xd4200000'd4000001;  // svc #0; brk #0
inline constexpr unsigned audit_architecture = AUDIT_ARCH_AARCH64;
// The argument of clone() that says where the child finds its id.
inline constexpr int clone_child_id_index = 4;

// There are no tapes (warm/puppets.h).
inline constexpr long copied_register_set = 0;

// A kernel has pages of 4, 16 or 64 kB.
inline constexpr std::size_t page_size_max = 64 * 1024;
inline constexpr Elf64_Half elf_machine = EM_AARCH64;
inline constexpr std::string_view vdso_version = "LINUX_2.6.39";
inline constexpr Elf64_Word hash_of_vdso_version = 0x75fcb89;

}  // namespace bruit::sandbox
