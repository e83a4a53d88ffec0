#include "bruit/sandbox/linux/warm/memory_image.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <climits>
#include <set>

#include "bruit/sandbox/linux/inspection/mappings.h"
#include "bruit/sandbox/linux/wakeups.h"
#include "bruit/sandbox/linux/warm/input_descriptors.h"
#include "bruit/sandbox/linux/warm/stored_pages.h"

namespace bruit::sandbox {
namespace {

struct ThreadImage {
  pid_t id = 0;  // the virtual one
  Registers registers{};
  Word blocked_signals = 0;
};

// The shared memory that an image has so far.
struct StoredRegions {
  std::set<Word> files;                     // by inode
  std::set<std::array<Word, 3>> anonymous;  // by inode, offset and size
  std::set<int> segments;
};

FileId id_behind(const Descriptor& file) {
  struct stat status{};
  ::fstat(file.get(), &status);
  return id_of(status);
}

// exec gives a puppet these too.
bool is_given_by_exec(const ProcessMapping& mapping, const Process& process) {
  return mapping.path.starts_with("[v") || mapping.begin - process.clock_pages < ClockPages::size;
}

// A puppet has made the calls that map these.
bool is_shared(const ProcessMapping& mapping) { return mapping.mode.ends_with('s'); }

bool is_anonymous_and_shared(const ProcessMapping& mapping) {
  return mapping.path.starts_with("/dev/zero") || mapping.path.starts_with("/SYSV") ||
         mapping.path.starts_with("[anon_shmem:");
}

Word protection_of(const ProcessMapping& mapping) {
  const auto has = [&](char right) { return mapping.mode.contains(right); };
  return (has('r') ? PROT_READ : 0) | (has('w') ? PROT_WRITE : 0) | (has('x') ? PROT_EXEC : 0);
}

// proc_pid_smaps(5) lists the flags. The others follow from the arguments of mmap(), only advise
// the kernel, or are restored below.
bool has_unusual_flag(const ProcessMapping& mapping) {
  return std::ranges::any_of(std::array{"pf", "io", "ht", "um", "uw", "ui", "ss", "sl", "dp", "gu"},
                             [&](const char* flag) { return mapping.has_flag(flag); });
}

std::vector<Thread*> threads_of(Machine& machine, const Process& process) {
  std::vector<Thread*> threads;
  for (Thread& thread : machine.threads) {
    if (thread.process == &process && !thread.has_ended) threads.push_back(&thread);
  }
  return threads;
}

// Writes the part of an image that concerns one process.
class ProcessImageWriter {
 public:
  ProcessImageWriter(const Machine& machine, const Thread& thread, StoredRegions& stored_regions)
      : thread_(thread),
        stored_regions_(stored_regions),
        pages_(machine.neighbourhood.tape_file.value(), thread.tracee.proc_path("mem")),
        page_table_(::open(thread.tracee.proc_path("pagemap").c_str(), O_RDONLY | O_CLOEXEC)),
        descriptor_(first_free_descriptor(*thread.process, thread.tracee)) {}

  bool write(RecordWriter& record) {
    std::vector<ProcessMapping> mappings = mappings_of(thread_.tracee);
    std::vector<AddressRange> kept;
    std::vector<std::array<Word, 3>> shared;
    Word heap_end = 0;
    for (ProcessMapping& each : mappings) {
      // V8 reserves the lowest addresses only to keep them empty.
      if (protection_of(each) == 0 && each.path.empty() && each.end > puppet_area.end) {
        each.begin = std::max(each.begin, puppet_area.end);
      }
      const bool is_given = is_given_by_exec(each, *thread_.process);
      if (is_given || is_shared(each)) kept.push_back({each.begin, each.end});
      if (!is_given && is_shared(each)) shared.push_back({each.begin, each.end, each.offset});
      if (each.path == "[heap]") heap_end = each.end;
    }
    for (const AddressRange& gap : gaps_between(kept)) {
      before_pages_.add(SYS_munmap, {gap.begin, gap.size()});
    }
    if (heap_end != 0) before_pages_.add(SYS_brk, {heap_end});
    const auto add = [&](const ProcessMapping& each) {
      if (is_given_by_exec(each, *thread_.process)) return true;
      if (each.begin < puppet_area.end || has_unusual_flag(each)) return false;
      return is_shared(each) ? add_shared(each) : add_private(each);
    };
    if (!std::ranges::all_of(mappings, add)) return false;
    use_file({});
    seek_in_inputs(*thread_.process, thread_.tracee, after_pages_);
    record.put_list(shared);
    record.put_text(before_pages_.bytes());
    if (!pages_.finish(record)) return false;
    record.put_text(after_pages_.is_empty() ? "" : after_pages_.bytes());
    return true;
  }

 private:
  void use_file(const std::string& path) {
    if (path == open_path_) return;
    if (!open_path_.empty()) before_pages_.add(SYS_close, {descriptor_});
    open_path_ = path;
    if (path.empty()) return;
    before_pages_.add(SYS_openat, {Word(AT_FDCWD), before_pages_.add_text(path), O_RDONLY});
  }

  bool add_shared(const ProcessMapping& mapping) {
    const Word size = mapping.end - mapping.begin;
    before_pages_.add(SYS_mprotect, {mapping.begin, size, protection_of(mapping)});
    if (!is_anonymous_and_shared(mapping)) {
      return !mapping.mode.contains('w') || stored_regions_.files.contains(mapping.inode);
    }
    if (mapping.path.starts_with("/SYSV")) {
      stored_regions_.segments.insert(static_cast<int>(mapping.inode));
    }
    if (!stored_regions_.anonymous.insert({mapping.inode, mapping.offset, size}).second)
      return true;
    before_pages_.add(SYS_madvise, {mapping.begin, size, MADV_REMOVE});
    return mapping.mode.contains('w') && pages_.add({mapping.begin, mapping.end}, Zeros::omitted);
  }

  // A file that has lost its name, such as a library that Java has unpacked, is copied whole.
  bool add_private(const ProcessMapping& mapping) {
    const Word size = mapping.end - mapping.begin;
    const Word protection = protection_of(mapping);
    const bool is_copied = mapping.path.starts_with('/') && !mapping.has_file() && protection != 0;
    const bool has_pages = mapping.has_own_pages || is_copied;
    const Word first_protection = has_pages ? protection | PROT_READ | PROT_WRITE : protection;
    Word flags = MAP_FIXED | MAP_PRIVATE | (mapping.has_file() ? 0 : MAP_ANONYMOUS);
    if (mapping.has_flag("nr")) flags |= MAP_NORESERVE;
    if (mapping.has_flag("gd")) flags |= MAP_GROWSDOWN;
    if (mapping.has_file()) use_file(mapping.path);
    before_pages_.add(SYS_mmap, {mapping.begin, size, first_protection, flags, descriptor_,
                                 mapping.has_file() ? mapping.offset : 0});
    if (first_protection != protection) {
      after_pages_.add(SYS_mprotect, {mapping.begin, size, protection});
    }
    for (const auto& [flag, advice] : {std::pair<const char*, Word>{"wf", MADV_WIPEONFORK},
                                       {"dc", MADV_DONTFORK},
                                       {"dd", MADV_DONTDUMP}}) {
      if (mapping.has_flag(flag)) after_pages_.add(SYS_madvise, {mapping.begin, size, advice});
    }
    if (is_copied) return pages_.add({mapping.begin, mapping.end}, Zeros::omitted);
    return !has_pages || add_own_pages(mapping);
  }

  // These are the pages that no file has.
  bool add_own_pages(const ProcessMapping& mapping) {
    constexpr Word present_or_swapped = Word{3} << 62U;
    constexpr Word of_file = Word{1} << 61U;
    constexpr Word size_max = Word{64} << 30U;  // Its entries in the table take 128 MiB.
    if (mapping.end - mapping.begin > size_max) return false;
    std::vector<Word> entries((mapping.end - mapping.begin) / page_size_max);
    const auto size = static_cast<ssize_t>(entries.size() * sizeof(Word));
    const auto first_entry = static_cast<off_t>(mapping.begin / page_size_max * sizeof(Word));
    if (::pread(page_table_.get(), entries.data(), size, first_entry) != size) return false;
    const auto is_own = [](Word entry) {
      return (entry & present_or_swapped) != 0 && (entry & of_file) == 0;
    };
    const auto address_of = [&](auto entry) {
      return mapping.begin + (entry - entries.begin()) * page_size_max;
    };
    auto end = entries.begin();
    for (auto first = end; (first = std::find_if(end, entries.end(), is_own)) != entries.end();) {
      end = std::find_if_not(first, entries.end(), is_own);
      const Zeros zeros = mapping.has_file() ? Zeros::stored : Zeros::omitted;
      if (!pages_.add({address_of(first), address_of(end)}, zeros)) return false;
    }
    return true;
  }

  const Thread& thread_;
  StoredRegions& stored_regions_;
  PageWriter pages_;
  Descriptor page_table_;
  Word descriptor_;  // at which the puppet opens the file of a mapping
  std::string open_path_;
  CallList before_pages_;
  CallList after_pages_;
};

bool store_thread(const Machine& machine, const Tracee& tracee, RecordWriter& record) {
  std::array<char, 16 * 1024> vectors{};
  iovec buffer{vectors.data(), vectors.size()};
  if (::ptrace(PTRACE_GETREGSET, tracee.tid(), copied_register_set, &buffer) != 0) return false;
  record.put(ThreadImage{machine.ids.to_virtual(tracee.tid()), tracee.registers(),
                         tracee.blocked_signals()});
  record.put_text({vectors.data(), buffer.iov_len});
  return true;
}

void restore_thread(const Machine& machine, const Tracee& tracee, RecordReader& record) {
  const auto thread = record.take<ThreadImage>();
  std::string vectors(record.take_text());
  iovec buffer{vectors.data(), vectors.size()};
  if (thread.id != machine.ids.to_virtual(tracee.tid()) ||
      ::ptrace(PTRACE_SETREGSET, tracee.tid(), copied_register_set, &buffer) != 0) {
    throw TapeMismatch("the registers of a thread");
  }
  tracee.set_registers(thread.registers);
  tracee.block_signals(thread.blocked_signals);
}

void expect_shared_mappings(const Tracee& tracee, const std::vector<std::array<Word, 3>>& wanted) {
  if (wanted.empty()) return;
  const std::vector<ProcessMapping> mappings = mappings_of(tracee, MappingDetails::omitted);
  for (const auto& [begin, end, offset] : wanted) {
    const auto has_it = [&](const ProcessMapping& each) {
      return is_shared(each) && each.begin <= begin && end <= each.end &&
             each.offset + (begin - each.begin) == offset;
    };
    if (std::ranges::none_of(mappings, has_it)) throw TapeMismatch("a shared mapping");
  }
}

void restore_process(Machine& machine, const std::vector<Thread*>& threads, RecordReader record) {
  const Thread& thread = *threads.front();
  const Tracee& tracee = thread.tracee;
  const bool was_before_call = pending_call_of(tracee).has_value();
  expect_shared_mappings(tracee, record.take_list<std::array<Word, 3>>());
  run_call_list(tracee, record.take_text());
  read_pages(machine.neighbourhood.tape_file.value(), record,
             [&](std::string_view bytes, const std::vector<AddressRange>& ranges) {
               return write_memory(tracee, bytes, ranges);
             });
  if (const std::string_view list = record.take_text(); !list.empty()) run_call_list(tracee, list);
  remove_puppet_area(tracee);
  if (was_before_call) stop_before_call(thread);
  for (const Thread* const each : threads) restore_thread(machine, each->tracee, record);
}

// The parent of a vfork() stays within that call until its next turn, and can run no other
// meanwhile. It behaves the same if it leaves the call earlier. Returns false if a child still has
// its memory.
bool end_vforks(Machine& machine) {
  for (Thread& thread : machine.threads) {
    if (thread.wait != Wait::vfork || thread.has_ended) continue;
    if (!wake(machine, thread)) return false;
    thread.wait = Wait::turn;
  }
  return true;
}

void restore_mapped_file(const Machine& machine, const Descriptor& file, RecordReader& image) {
  ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, LONG_MAX);
  read_pages(machine.neighbourhood.tape_file.value(), image,
             [&](std::string_view bytes, const std::vector<AddressRange>& ranges) {
               return std::ranges::all_of(ranges, [&](const AddressRange& each) {
                 const char* const first = std::exchange(bytes, bytes.substr(each.size())).data();
                 return std::cmp_equal(
                     ::pwrite(file.get(), first, each.size(), static_cast<off_t>(each.begin)),
                     each.size());
               });
             });
}

}  // namespace

bool is_shared_mmap(const Registers& call) {
  return call_number(call) == SYS_mmap && (argument(call, 3) & MAP_SHARED) != 0;
}

void SharedMemory::note(const Tracee& call) {
  if (call.number() == SYS_shmat) segments.insert(call.int_arg(0));
  const bool changes_file = is_shared_mmap(call.call()) && (call.arg(3) & MAP_ANONYMOUS) == 0 &&
                            (call.arg(2) & PROT_WRITE) != 0;
  if (!changes_file) return;
  const Descriptor file(::open(call.link_of(call.int_arg(4)).c_str(), O_RDWR | O_CLOEXEC));
  if (std::ranges::contains(files, id_behind(file), id_behind)) return;
  files.emplace_back(::fcntl(file.get(), F_DUPFD_CLOEXEC, files_max));
}

std::optional<CallList> calls_that_empty(const Thread& thread) {
  std::vector<AddressRange> kept;
  for (const ProcessMapping& each : mappings_of(thread.tracee, MappingDetails::omitted)) {
    if (each.begin < puppet_area.end) return std::nullopt;
    if (is_given_by_exec(each, *thread.process)) kept.push_back({each.begin, each.end});
  }
  CallList list;
  for (const AddressRange& gap : gaps_between(kept)) list.cover(gap);
  return list;
}

CallList calls_that_remap(const Tracee& call, Word address) {
  const auto is_result = [&](const ProcessMapping& each) {
    return is_shared(each) && each.begin <= address && address < each.end;
  };
  CallList list;
  if (std::ranges::none_of(mappings_of(call, MappingDetails::omitted), is_result)) return list;
  const auto pages = [](Word size) { return (size + page_size_max - 1) & -page_size_max; };
  const AddressRange before{call.arg(0), call.arg(0) + pages(call.arg(1))};
  const Word end = address + pages(call.arg(2));
  const bool moves = address != before.begin;
  if (!moves && end > before.end) list.add(SYS_munmap, {before.end, end - before.end});
  list.add(SYS_mremap, {before.begin, before.size(), end - address,
                        moves ? Word{MREMAP_MAYMOVE | MREMAP_FIXED} : 0, address});
  if (moves || end < before.end) list.cover({moves ? before.begin : end, before.end});
  return list;
}

std::optional<std::string> store_image(Machine& machine, const SharedMemory& shared) {
  if (!end_vforks(machine)) return std::nullopt;
  RecordWriter image;
  StoredRegions stored_regions;
  for (const Descriptor& file : shared.files) {
    stored_regions.files.insert(id_behind(file).second);
    PageWriter pages(machine.neighbourhood.tape_file.value(), own_link_of(file));
    const auto size = static_cast<Word>(::lseek(file.get(), 0, SEEK_END));
    if (!file.is_open() || !pages.add({0, size}, Zeros::omitted) || !pages.finish(image)) {
      return std::nullopt;
    }
  }
  for (const Process& process : machine.processes) {
    const std::vector<Thread*> threads = threads_of(machine, process);
    if (threads.empty() || !process.is_taped) continue;
    RecordWriter record;
    const auto store = [&](const Thread* each) {
      return store_thread(machine, each->tracee, record);
    };
    if (!ProcessImageWriter(machine, *threads.front(), stored_regions).write(record) ||
        !std::ranges::all_of(threads, store)) {
      return std::nullopt;
    }
    image.put(machine.ids.to_virtual(process.pid));
    image.put_text(record.bytes());
  }
  return stored_regions.segments == shared.segments ? std::optional(image.bytes()) : std::nullopt;
}

// The caller of the sandbox may have ended a process since the image was taken.
void restore_image(Machine& machine, const SharedMemory& shared, std::string_view image) {
  RecordReader reader(image);
  end_vforks(machine);
  for (const Descriptor& file : shared.files) restore_mapped_file(machine, file, reader);
  while (!reader.rest().empty()) {
    Process* const process = machine.find_process(machine.ids.to_real(reader.take<pid_t>()));
    const RecordReader record(reader.take_text());
    if (process == nullptr) continue;
    restore_process(machine, threads_of(machine, *process), record);
    process->is_taped = false;
  }
  const auto is_puppet = [](const Process& each) { return each.is_taped && !each.has_ended; };
  if (std::ranges::any_of(machine.processes, is_puppet)) throw TapeMismatch("a further process");
}

}  // namespace bruit::sandbox
