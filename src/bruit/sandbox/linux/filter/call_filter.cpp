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
#include <map>
#include <span>
#include <utility>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/container/container_calls.h"
#include "bruit/sandbox/linux/filter/call_classes.h"
#include "bruit/sandbox/linux/handlers/file_time_calls.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/warm/call_roles.h"
#include "bruit/sandbox/linux/warm/puppets.h"

namespace bruit::sandbox {
namespace {

// FICLONE, whose header conflicts with <sys/mount.h> in older C libraries.
constexpr std::uint32_t clone_file_request = 0x40049409;

using FilterCode = std::vector<sock_filter>;

sock_filter load_word(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}
sock_filter load_argument(int index) {
  return load_word(offsetof(seccomp_data, args) + sizeof(std::uint64_t) * index);
}
sock_filter give_action(std::uint32_t action) { return {BPF_RET | BPF_K, 0, 0, action}; }
// Skips the given number of instructions.
sock_filter branch_on(std::uint16_t test, std::uint32_t value, std::size_t if_true,
                      std::size_t otherwise) {
  return {static_cast<std::uint16_t>(BPF_JMP | test | BPF_K), static_cast<std::uint8_t>(if_true),
          static_cast<std::uint8_t>(otherwise), value};
}

// The first rule that decides on a call wins.
class FilterBuilder {
 public:
  // Takes `action` if the argument, masked, has one of the values, and the opposite one otherwise.
  void on(long call, int index, std::uint32_t mask, std::initializer_list<std::uint32_t> values,
          std::uint32_t action) {
    add(call, {load_argument(index), {BPF_ALU | BPF_AND | BPF_K, 0, 0, mask}});
    std::size_t left = values.size();
    for (const std::uint32_t value : values) add(call, {branch_on(BPF_JEQ, value, left--, 0)});
    add(call, {give_action(action == SECCOMP_RET_TRACE ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRACE),
               give_action(action)});
  }

  void stop_at(long call) { add(call, {give_action(SECCOMP_RET_TRACE)}); }

  // Later rules decide on the other requests.
  void stop_at_ioctl(std::uint32_t request, std::uint32_t message = 0) {
    add(SYS_ioctl, {load_argument(1), branch_on(BPF_JEQ, request, 0, 1),
                    give_action(SECCOMP_RET_TRACE | message)});
  }

  // Later rules decide on the other mappings.
  void stop_at_shared_mapping() {
    add(SYS_mmap,
        {load_argument(3), branch_on(BPF_JSET, MAP_SHARED, 0, 1), give_action(SECCOMP_RET_TRACE)});
  }

  // `actions` has those of the calls on which no rule decides, by their numbers. Later calls stop.
  FilterCode finish(std::vector<std::uint32_t> actions) {
    actions.push_back(SECCOMP_RET_TRACE);
    std::vector<Range> ranges;
    for (std::uint32_t call = 0; call < actions.size(); ++call) {
      const bool is_plain = !rules_.contains(call) && !rules_.contains(long{call} - 1);
      if (call > 0 && is_plain && actions[call] == actions[call - 1]) continue;
      const auto rule = rules_.find(call);
      ranges.push_back({call, rule == rules_.end() ? FilterCode() : rule->second});
      ranges.back().code.push_back(give_action(actions[call]));
    }
    FilterCode code{load_word(offsetof(seccomp_data, arch)),
                    branch_on(BPF_JEQ, audit_architecture, 1, 0),
                    give_action(SECCOMP_RET_ERRNO | ENOSYS),  // as on a kernel without 32-bit calls
                    load_word(offsetof(seccomp_data, nr))};
    add_search(ranges, code);
    return code;
  }

 private:
  // The calls from `first` up to the next range.
  struct Range {
    std::uint32_t first = 0;
    FilterCode code;
  };

  void add(long call, std::initializer_list<sock_filter> instructions) {
    FilterCode& code = rules_[call];
    code.insert(code.end(), instructions);
  }

  // The search is binary, because Linux runs a new filter once for each number.
  static void add_search(std::span<const Range> ranges, FilterCode& code) {
    if (ranges.size() == 1) {
      code.append_range(ranges.front().code);
      return;
    }
    const std::size_t middle = ranges.size() / 2;
    code.push_back(branch_on(BPF_JGE, ranges[middle].first, 0, 1));
    const std::size_t jump = code.size();  // A branch could skip only 255 instructions.
    code.push_back({BPF_JMP | BPF_JA, 0, 0, 0});
    add_search(ranges.first(middle), code);
    code[jump].k = static_cast<std::uint32_t>(code.size() - jump - 1);
    add_search(ranges.subspan(middle), code);
  }

  std::map<long, FilterCode> rules_;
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

void stop_at_container_calls(std::vector<std::uint32_t>& actions) {
  for (const long number : container_calls()) {
    if (actions[number] == SECCOMP_RET_ALLOW) actions[number] = SECCOMP_RET_TRACE | quiet_call;
  }
}

// Each call that would pass goes on to a further test at the end.
void stop_at_calls_for_recorder(FilterCode& code) {
  for (std::size_t left = code.size(); sock_filter& each : code) {
    --left;
    if (each.code != (BPF_RET | BPF_K) || each.k != SECCOMP_RET_ALLOW) continue;
    each = {BPF_JMP | BPF_JA, 0, 0, static_cast<std::uint32_t>(left)};
  }
  const std::vector<long> unseen = calls_unseen_by_tapes();
  code.push_back(load_word(offsetof(seccomp_data, nr)));
  for (std::size_t left = unseen.size(); const long call : unseen) {
    code.push_back(branch_on(BPF_JEQ, static_cast<std::uint32_t>(call), left--, 0));
  }
  code.append_range(
      std::array{give_action(SECCOMP_RET_TRACE | silent_call), give_action(SECCOMP_RET_ALLOW)});
}

void allow_listed_calls(FilterCode& code) {
  constexpr std::size_t address = offsetof(seccomp_data, instruction_pointer);
  code.insert(code.begin(),
              {load_word(address),
               branch_on(BPF_JEQ, static_cast<std::uint32_t>(address_of_listed_calls()), 0, 3),
               load_word(address + sizeof(std::uint32_t)), branch_on(BPF_JEQ, 0, 0, 1),
               give_action(SECCOMP_RET_ALLOW)});
}

}  // namespace

std::vector<sock_filter> make_call_filter(const LaunchOptions& options) {
  std::vector<std::uint32_t> actions = actions_of_classes();
  const std::uint32_t for_file_times =
      options.dates_files ? SECCOMP_RET_TRACE | quiet_call : SECCOMP_RET_ALLOW;
  for (const long number : file_time_calls()) {
    if (actions[number] == SECCOMP_RET_ALLOW) actions[number] = for_file_times;
  }
  if (options.has_image) stop_at_container_calls(actions);
  FilterBuilder filter;
  if (options.has_disk) {
    // The arguments decide whether the rules need to see these calls.
    constexpr std::array<long, 3> by_arguments{SYS_ioctl, SYS_mmap, SYS_fcntl};
    for (const HostRule& rule : host_rules(options.has_network)) {
      if (!std::ranges::contains(by_arguments, rule.number)) filter.stop_at(rule.number);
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
  allow_harmless_arguments(filter, for_file_times);
  FilterCode code = filter.finish(std::move(actions));
  if (options.tape_mode == TapeMode::recording) stop_at_calls_for_recorder(code);
  if (options.tape_mode == TapeMode::playing) allow_listed_calls(code);
  return code;
}

}  // namespace bruit::sandbox
