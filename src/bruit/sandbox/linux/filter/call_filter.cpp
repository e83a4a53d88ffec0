#include "bruit/sandbox/linux/filter/call_filter.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/container/container_calls.h"
#include "bruit/sandbox/linux/filter/call_classes.h"
#include "bruit/sandbox/linux/handlers/file_time_calls.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/warm/prologue.h"

namespace bruit::sandbox {
namespace {

// FICLONE, whose header conflicts with <sys/mount.h> in older C libraries.
constexpr std::uint32_t clone_file_request = 0x40049409;

class FilterBuilder {
 public:
  FilterBuilder() {
    load(offsetof(seccomp_data, arch));
    branch(audit_architecture, 1, 0);
    give(SECCOMP_RET_ERRNO | ENOSYS);  // as on a kernel without 32-bit calls
    load(offsetof(seccomp_data, nr));
  }

  // Takes `action` for the calls below `end` that no earlier rule has decided.
  void below(long end, std::uint32_t action) {
    code_.push_back({BPF_JMP | BPF_JGE | BPF_K, 1, 0, static_cast<std::uint32_t>(end)});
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

  void stop_at(long call) {
    branch(static_cast<std::uint32_t>(call), 0, 1);
    give(SECCOMP_RET_TRACE);
  }

  // Later rules decide on the other requests.
  void stop_at_ioctl(std::uint32_t request, std::uint32_t message = 0) {
    branch(SYS_ioctl, 0, 4);
    load(offsetof(seccomp_data, args) + sizeof(std::uint64_t));
    branch(request, 0, 1);
    give(SECCOMP_RET_TRACE | message);
    load(offsetof(seccomp_data, nr));
  }

  // Later rules decide on the other mappings.
  void stop_at_shared_mapping() {
    branch(SYS_mmap, 0, 4);
    load(offsetof(seccomp_data, args) + sizeof(std::uint64_t) * 3);
    code_.push_back({BPF_JMP | BPF_JSET | BPF_K, 0, 1, MAP_SHARED});
    give(SECCOMP_RET_TRACE);
    load(offsetof(seccomp_data, nr));
  }

  std::vector<sock_filter> finish() {
    give(SECCOMP_RET_TRACE);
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

// `for_file_times` is the action for a call that matters only to the times of files.
void allow_harmless_arguments(FilterBuilder& filter, std::uint32_t for_file_times) {
  constexpr std::uint32_t all_bits = ~std::uint32_t{0};
  constexpr std::uint32_t get_terminal_2 = 0x802c542a;  // TCGETS2, whose macro needs a kernel type
  // FS_IOC_GETFLAGS, whose header conflicts with <sys/mount.h> in older C libraries.
  constexpr std::uint32_t get_file_flags = _IOR('f', 1, long);
  filter.on(SYS_futex, 1, static_cast<std::uint32_t>(FUTEX_CMD_MASK),
            {FUTEX_WAKE, FUTEX_WAKE_BITSET, FUTEX_WAKE_OP, FUTEX_REQUEUE, FUTEX_CMP_REQUEUE},
            SECCOMP_RET_ALLOW);
  for (const long call : {SYS_write, SYS_writev}) {
    filter.on(call, 0, all_bits, {STDOUT_FILENO, STDERR_FILENO}, for_file_times);
  }
  filter.on(SYS_fcntl, 1, all_bits,
            {F_GETFD, F_SETFD, F_GETFL, F_SETLK, F_OFD_SETLK, F_GETPIPE_SZ, F_GETSIG, F_SETSIG,
             F_ADD_SEALS, F_GET_SEALS},
            SECCOMP_RET_ALLOW);
  filter.on(SYS_ioctl, 1, all_bits,
            {FIONREAD,       FIOCLEX,      FIONCLEX,       FIOASYNC,       clone_file_request,
             get_file_flags, TCGETS,       get_terminal_2, TCSETS,         TCSETSW,
             TCSETSF,        TIOCGWINSZ,   TIOCGPGRP,      TIOCOUTQ,       SIOCGIFCONF,
             SIOCGIFFLAGS,   SIOCGIFADDR,  SIOCGIFBRDADDR, SIOCGIFNETMASK, SIOCGIFHWADDR,
             SIOCGIFMTU,     SIOCGIFINDEX, SIOCGIFNAME},
            SECCOMP_RET_ALLOW);
  filter.on(SYS_mmap, 2, PROT_EXEC | PROT_WRITE, {PROT_EXEC}, SECCOMP_RET_TRACE);
  filter.on(SYS_rt_sigaction, 0, all_bits, {SIGSEGV}, SECCOMP_RET_TRACE);
  // With this flag, libraries pass a descriptor instead of a path.
  filter.on(SYS_newfstatat, 3, AT_EMPTY_PATH, {AT_EMPTY_PATH}, for_file_times);
  filter.on(SYS_statx, 2, AT_EMPTY_PATH, {AT_EMPTY_PATH}, for_file_times);
}

// By the number of the call.
std::vector<std::uint32_t> actions_of_classes() {
  std::vector<std::uint32_t> actions(classified_calls().back().number + 1, SECCOMP_RET_TRACE);
  for (const auto& [number, call_class] : classified_calls()) {
    if (call_class == CallClass::harmless) actions[number] = SECCOMP_RET_ALLOW;
    if (call_class == CallClass::absent) actions[number] = SECCOMP_RET_ERRNO | ENOSYS;
  }
  return actions;
}

void stop_at_ends_of_prologues(std::vector<std::uint32_t>& actions) {
  const std::vector<long> unseen = unseen_calls_of_prologues();
  for (long number = 0; number < std::ssize(actions); ++number) {
    if (actions[number] != SECCOMP_RET_ALLOW || std::ranges::count(unseen, number) > 0) continue;
    actions[number] = SECCOMP_RET_TRACE | quiet_call;
  }
}

void stop_at_container_calls(std::vector<std::uint32_t>& actions) {
  for (const long number : container_calls()) {
    if (actions[number] == SECCOMP_RET_ALLOW) actions[number] = SECCOMP_RET_TRACE | quiet_call;
  }
}

}  // namespace

std::vector<sock_filter> make_call_filter(const LaunchOptions& options) {
  std::vector<std::uint32_t> actions = actions_of_classes();
  const std::uint32_t for_file_times =
      options.dates_files ? SECCOMP_RET_TRACE | quiet_call : SECCOMP_RET_ALLOW;
  for (const long number : file_time_calls()) {
    if (actions[number] == SECCOMP_RET_ALLOW) actions[number] = for_file_times;
  }
  if (options.may_have_prologues) stop_at_ends_of_prologues(actions);
  if (options.has_image) stop_at_container_calls(actions);
  FilterBuilder filter;
  if (options.has_disk) {
    // The arguments decide whether the rules need to see these calls.
    constexpr std::array<long, 3> by_arguments{SYS_ioctl, SYS_mmap, SYS_fcntl};
    for (const HostRule& rule : host_rules(options.has_network)) {
      if (std::ranges::count(by_arguments, rule.number) == 0) filter.stop_at(rule.number);
    }
    filter.stop_at_shared_mapping();
  }
  if (options.has_network) {
    for (const std::uint32_t request : socket_ioctl_requests()) filter.stop_at_ioctl(request);
  }
  if (options.has_append_only_files) {
    for (const std::uint32_t each : terminal_requests()) filter.stop_at_ioctl(each, quiet_call);
  }
  if (options.guest != Guest::none) filter.stop_at_ioctl(TIOCGPGRP);
  allow_harmless_arguments(filter, for_file_times);  // the first rule for a call decides
  for (std::size_t end = 1; end <= actions.size(); ++end) {
    if (end < actions.size() && actions[end] == actions[end - 1]) continue;
    filter.below(static_cast<long>(end), actions[end - 1]);
  }
  return filter.finish();
}

}  // namespace bruit::sandbox
