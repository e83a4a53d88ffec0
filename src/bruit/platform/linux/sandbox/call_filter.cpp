#include "bruit/platform/linux/sandbox/call_filter.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include "bruit/platform/linux/sandbox/calls.h"

namespace bruit::platform::sandbox {
namespace {

class FilterBuilder {
 public:
  FilterBuilder() {
    load(offsetof(seccomp_data, arch));
    branch(AUDIT_ARCH_X86_64, 1, 0);
    give(SECCOMP_RET_ALLOW);  // map_clock() refuses such a program
    load(offsetof(seccomp_data, nr));
  }

  void on(long call, std::uint32_t action) {
    branch(static_cast<std::uint32_t>(call), 0, 1);
    give(action);
  }

  // Takes `action` if the argument, masked, has one of the values, and the opposite one otherwise.
  void on(long call, int index, std::uint32_t mask, std::initializer_list<std::uint32_t> values,
          std::uint32_t action) {
    std::size_t left = values.size();
    branch(static_cast<std::uint32_t>(call), 0, left + 4);
    load(offsetof(seccomp_data, args) + sizeof(std::uint64_t) * index);
    code_.push_back({BPF_ALU | BPF_AND | BPF_K, 0, 0, mask});
    for (const std::uint32_t value : values) branch(value, left--, 0);
    give(action == SECCOMP_RET_TRACE ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRACE);
    give(action);
  }

  std::vector<sock_filter> finish() {
    give(SECCOMP_RET_ALLOW);
    return code_;
  }

 private:
  void load(std::size_t offset) {
    code_.push_back({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)});
  }
  void give(std::uint32_t action) { code_.push_back({BPF_RET | BPF_K, 0, 0, action}); }
  // Skips the given number of instructions.
  void branch(std::uint32_t value, std::size_t if_equal, std::size_t otherwise) {
    code_.push_back({BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::uint8_t>(if_equal),
                     static_cast<std::uint8_t>(otherwise), value});
  }

  std::vector<sock_filter> code_;
};

}  // namespace

std::vector<sock_filter> make_call_filter() {
  constexpr std::uint32_t all_bits = ~std::uint32_t{0};
  constexpr long io_uring_setup = 425;  // older kernel headers lack these numbers
  constexpr long futex_waitv = 449;
  constexpr long futex_wait = 455;
  FilterBuilder filter;
  // The first rule for a call decides, so these narrow the list below.
  filter.on(SYS_futex, 1, static_cast<std::uint32_t>(FUTEX_CMD_MASK),
            {FUTEX_WAIT, FUTEX_WAIT_BITSET}, SECCOMP_RET_TRACE);
  for (const long call : {SYS_write, SYS_writev}) {
    filter.on(call, 0, all_bits, {STDOUT_FILENO, STDERR_FILENO}, SECCOMP_RET_ALLOW);
  }
  filter.on(SYS_fcntl, 1, all_bits, {F_SETFL, F_SETLKW, F_OFD_SETLKW}, SECCOMP_RET_TRACE);
  filter.on(SYS_ioctl, 1, all_bits, {FIONBIO}, SECCOMP_RET_TRACE);
  filter.on(SYS_mmap, 2, PROT_EXEC | PROT_WRITE, {PROT_EXEC}, SECCOMP_RET_TRACE);
  for (const CallRule& rule : call_rules()) filter.on(rule.number, SECCOMP_RET_TRACE);
  // These could wait unseen. Runtimes fall back to older calls.
  for (const long call : {long{SYS_splice}, io_uring_setup, futex_waitv, futex_wait}) {
    filter.on(call, SECCOMP_RET_ERRNO | ENOSYS);
  }
  return filter.finish();
}

}  // namespace bruit::platform::sandbox
