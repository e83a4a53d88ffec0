#include "bruit/sandbox/linux/warm/process_copy.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

constexpr int signal_count = 64;
constexpr Word copied_page_size = 4096;
// Its entries in /proc/PID/pagemap take 8 MB.
constexpr Word region_size_max = Word{4} << 30U;

using LentPath = std::array<char, ClockPages::scratch_size>;

struct KernelState {
  Registers registers{};
  Word blocked_signals = 0;
  Word program_break = 0;
  Word tid_address = 0;
  Word robust_list = 0;
  Word robust_list_size = 0;
  std::array<Word, 3> signal_stack{};
  std::array<SignalAction, signal_count> actions{};
  Word changed_actions = 0;  // as signal_bit()s
  SignalAction fault_action{};
};

// proc_pid_smaps(5) lists the flags. These follow from the arguments of mmap(), or only advise the
// kernel.
bool is_copied_flag(const std::string& flag) {
  constexpr std::string_view known = "rd wr ex sh mr mw me ms ac nr sd dd hg nh sr rr mg dw";
  return known.contains(flag);
}

MemoryRegion parse_region(const std::string& line) {
  MemoryRegion region;
  Word end = 0;
  char dash = 0;
  std::string rights;
  std::string skipped;
  std::istringstream words(line);
  words >> std::hex >> region.address >> dash >> end >> rights >> region.offset >> skipped >>
      skipped >> std::ws;
  std::getline(words, region.path);
  region.size = end - region.address;
  const auto has = [&](char right) { return rights.contains(right); };
  region.protection =
      (has('r') ? PROT_READ : 0) | (has('w') ? PROT_WRITE : 0) | (has('x') ? PROT_EXEC : 0);
  region.flags = has('s') ? MAP_SHARED : MAP_PRIVATE;
  region.is_stack = region.path == "[stack]";
  if (region.is_stack || region.path == "[heap]") region.path.clear();
  if (region.path.empty()) region.flags |= MAP_ANONYMOUS;
  return region;
}

// Returns false if the flags of the line have one that a copy would lack.
bool add_region_flags(MemoryRegion& region, const std::string& line) {
  std::istringstream words(line.substr(line.find(':') + 1));
  for (std::string flag; words >> flag;) {
    if (flag == "nr") region.flags |= MAP_NORESERVE;
    if (!is_copied_flag(flag) && (flag != "gd" || !region.is_stack)) return false;
  }
  return region.size <= region_size_max && region.path.size() < sizeof(LentPath);
}

Descriptor open_of_process(const Tracee& tracee, const char* name, int flags) {
  return Descriptor(::open(tracee.proc_path(name).c_str(), flags | O_CLOEXEC));
}

// Adds each run of pages that no file has. A kernel may forbid writes to read-only pages, which is
// tried here, while the program can still start as usual.
bool store_pages(const Tracee& tracee, const MemoryRegion& region, RecordWriter& record) {
  constexpr Word present_or_swapped = Word{3} << 62U;
  constexpr Word of_file = Word{1} << 61U;
  const Descriptor table = open_of_process(tracee, "pagemap", O_RDONLY);
  const Descriptor memory = open_of_process(tracee, "mem", O_RDWR);
  std::vector<Word> entries(region.size / copied_page_size);
  const auto size = static_cast<ssize_t>(entries.size() * sizeof(Word));
  const auto first_entry = static_cast<off_t>(region.address / copied_page_size * sizeof(Word));
  if (::pread(table.get(), entries.data(), size, first_entry) != size) return false;
  const auto is_own = [](Word entry) {
    return (entry & present_or_swapped) != 0 && (entry & of_file) == 0;
  };
  auto end = entries.begin();
  for (auto first = end; (first = std::find_if(end, entries.end(), is_own)) != entries.end();) {
    end = std::find_if_not(first, entries.end(), is_own);
    const auto address =
        static_cast<off_t>(region.address + (first - entries.begin()) * copied_page_size);
    const std::size_t length = (end - first) * copied_page_size;
    if (record.bytes().size() + length > StartFile::record_size_max) return false;
    record.put(address);
    char* const pages = record.put_text_of_size(length);
    if (::pread(memory.get(), pages, length, address) != static_cast<ssize_t>(length) ||
        ::pwrite(memory.get(), pages, 1, address) != 1) {
      return false;
    }
  }
  return true;
}

// Unlike Tracee::write(), the file can change read-only pages, and lets the stack grow.
void restore_pages(const Tracee& tracee, RecordReader& record) {
  const Descriptor memory = open_of_process(tracee, "mem", O_WRONLY);
  while (const auto address = record.take<off_t>()) {
    const std::string_view pages = record.take_text();
    if (!tracee.write(address, pages.data(), pages.size()) &&
        ::pwrite(memory.get(), pages.data(), pages.size(), address) != std::ssize(pages)) {
      throw_error("cannot restore the memory of a warm start");
    }
  }
}

KernelState read_kernel_state(Machine& machine, Thread& thread, const ProcessOrigin& origin) {
  Tracee& tracee = thread.tracee;
  KernelState state{.program_break = static_cast<Word>(tracee.substitute(SYS_brk, {0})),
                    .tid_address = origin.tid_address,
                    .changed_actions = origin.ignored_signals,
                    .fault_action = thread.process->fault_action};
  tracee.repeat();
  state.registers = tracee.registers();
  state.blocked_signals = tracee.blocked_signals();
  ::syscall(SYS_get_robust_list, tracee.tid(), &state.robust_list, &state.robust_list_size);
  Injector injector = injector_for(thread);
  const Word buffer = lend(machine, thread, Word{0});
  for (int signal = 1; signal <= signal_count; ++signal) {
    injector.call(SYS_rt_sigaction, {Word(signal), 0, buffer, sizeof(Word)});
    const SignalAction action = state.actions.at(signal - 1) = take_back<SignalAction>(machine);
    if ((action.handler | action.flags | action.mask) != 0) {
      state.changed_actions |= signal_bit(signal);
    }
  }
  injector.call(SYS_sigaltstack, {0, buffer});
  state.signal_stack = take_back<decltype(state.signal_stack)>(machine);
  return state;
}

// Makes the calls that give a new process the state of a stored one.
class ProcessBuilder {
 public:
  ProcessBuilder(Machine& machine, Thread& thread)
      : machine_(machine), thread_(thread), injector_(injector_for(thread)) {}

  void map_regions(const KernelState& state, RecordReader& record) {
    const std::optional<std::vector<MemoryRegion>> first_regions = regions_of(thread_);
    if (!first_regions) throw std::runtime_error("has other memory than its warm start");
    for (const MemoryRegion& region : *first_regions) {
      if (!region.is_stack) injector_.call(SYS_munmap, {region.address, region.size});
    }
    injector_.call(SYS_brk, {state.program_break});
    std::string_view open_path;
    Word file = 0;
    for (auto count = record.take<std::size_t>(); count > 0; --count) {
      const auto [address, size, protection, flags, offset] = record.take<std::array<Word, 5>>();
      const std::string_view path = record.take_text();
      if (!path.empty() && path != open_path) {
        if (!open_path.empty()) injector_.call(SYS_close, {file});
        file = open(open_path = path, O_RDONLY);
      }
      injector_.call(SYS_mmap, {address, size, protection, flags | MAP_FIXED, file, offset});
    }
    if (!open_path.empty()) injector_.call(SYS_close, {file});
  }

  void open_files(RecordReader& record) {
    for (auto count = record.take<std::size_t>(); count > 0; --count) {
      const auto [descriptor, flags, position] = record.take<std::array<Word, 3>>();
      if (const Word file = open(record.take_text(), flags); file != descriptor) {
        injector_.call(SYS_dup3, {file, descriptor, flags & O_CLOEXEC});
        injector_.call(SYS_close, {file});
      }
      if (position != 0) injector_.call(SYS_lseek, {descriptor, position, SEEK_SET});
    }
  }

  void set_up_thread(const KernelState& state) {
    for (int signal = 1; signal <= signal_count; ++signal) {
      if ((state.changed_actions & signal_bit(signal)) == 0) continue;
      const Word action = lend(machine_, thread_, state.actions.at(signal - 1));
      injector_.call(SYS_rt_sigaction, {Word(signal), action, 0, sizeof(Word)});
    }
    injector_.call(SYS_sigaltstack, {lend(machine_, thread_, state.signal_stack), 0});
    injector_.call(SYS_set_tid_address, {state.tid_address});
    injector_.call(SYS_set_robust_list, {state.robust_list, state.robust_list_size});
  }

 private:
  Word open(std::string_view path, Word flags) {
    if (path == name_of_epoll) return injector_.call(SYS_epoll_create1, {flags & O_CLOEXEC});
    LentPath text{};
    path.copy(text.data(), text.size() - 1);
    return injector_.call(SYS_openat, {Word(AT_FDCWD), lend(machine_, thread_, text), flags});
  }

  Machine& machine_;
  Thread& thread_;
  Injector injector_;
};

}  // namespace

std::optional<std::vector<MemoryRegion>> regions_of(const Thread& thread) {
  std::vector<MemoryRegion> regions;
  std::ifstream list(thread.tracee.proc_path("smaps"));
  std::optional<MemoryRegion> region;
  for (std::string line; std::getline(list, line);) {
    if (!region) region = parse_region(line);
    if (!line.starts_with("VmFlags:")) continue;
    const bool is_given = region->path.starts_with("[v") ||  // vdso, vvar or vsyscall
                          region->address - thread.process->clock_pages < ClockPages::size;
    if (!is_given && !add_region_flags(*region, line)) return std::nullopt;
    if (!is_given) regions.push_back(*region);
    region.reset();
  }
  return regions;
}

bool store_process(Machine& machine, Thread& thread, const std::vector<MemoryRegion>& regions,
                   const ProcessOrigin& origin, RecordWriter& record) {
  const Tracee& tracee = thread.tracee;
  record.put(read_kernel_state(machine, thread, origin));
  std::array<char, 16 * 1024> vectors{};
  iovec buffer{vectors.data(), vectors.size()};
  if (::ptrace(PTRACE_GETREGSET, tracee.tid(), copied_register_set, &buffer) != 0) return false;
  record.put_text({vectors.data(), buffer.iov_len});

  record.put<std::size_t>(std::ranges::count(regions, false, &MemoryRegion::is_stack));
  for (const MemoryRegion& each : regions) {
    if (each.is_stack) continue;
    record.put(std::array{each.address, each.size, each.protection, each.flags, each.offset});
    record.put_text(each.path);
  }
  record.put(origin.opened_descriptors.size());
  for (const int descriptor : origin.opened_descriptors) {
    const std::string path = tracee.path_of(descriptor);
    if (path.empty() || path.size() >= sizeof(LentPath)) return false;
    record.put(
        std::array{Word(descriptor), tracee.flags_of(descriptor), tracee.offset_of(descriptor)});
    record.put_text(path);
  }
  // Each kB of pages gets a little room for its headers, so that the record is never moved.
  record.reserve(std::min<Word>(tracee.proc_number("status", "RssAnon:", 10) * 1100,
                                StartFile::record_size_max));
  const bool has_pages = std::ranges::all_of(
      regions, [&](const MemoryRegion& each) { return store_pages(tracee, each, record); });
  record.put(off_t{0});
  return has_pages;
}

void restore_process(Machine& machine, Thread& thread, RecordReader& record) {
  const Tracee& tracee = thread.tracee;
  const auto state = record.take<KernelState>();
  std::string vectors(record.take_text());
  {
    ProcessBuilder builder(machine, thread);
    builder.map_regions(state, record);
    builder.open_files(record);
    builder.set_up_thread(state);
  }
  restore_pages(tracee, record);
  iovec buffer{vectors.data(), vectors.size()};
  if (::ptrace(PTRACE_SETREGSET, tracee.tid(), copied_register_set, &buffer) != 0) {
    throw_error("cannot restore the registers of a warm start");
  }
  tracee.set_registers(state.registers);
  tracee.block_signals(state.blocked_signals);
  thread.process->fault_action = state.fault_action;
}

}  // namespace bruit::sandbox
