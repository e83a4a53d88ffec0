#include "bruit/sandbox/linux/inspection/core_file.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/linux/inspection/crashes.h"
#include "bruit/sandbox/linux/inspection/mappings.h"
#include "bruit/sandbox/linux/network/bytes.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// The program and its libraries, whose unchanged pages a debugger reads from their files.
std::set<std::string> paths_of_code(const Tracee& tracee,
                                    const std::vector<ProcessMapping>& mappings) {
  std::set<std::string> with_header;
  std::set<std::string> paths;
  for (const ProcessMapping& mapping : mappings) {
    if (!mapping.has_file()) continue;
    const auto magic = tracee.get<std::array<char, SELFMAG>>(mapping.begin);
    if (mapping.offset == 0 && std::string_view(magic) == ELFMAG) with_header.insert(mapping.path);
    if (mapping.mode == "r-xp" && with_header.contains(mapping.path)) paths.insert(mapping.path);
  }
  return paths;
}

// A debugger identifies a file of code by its first page. It shows zeros for any other page that
// the core lacks.
Word dumped_size(const ProcessMapping& mapping, bool is_of_code, Word page) {
  if (mapping.has_own_pages) return mapping.end - mapping.begin;
  if (is_of_code && mapping.mode.ends_with('p')) return mapping.offset == 0 ? page : 0;
  return mapping.path.empty() ? 0 : mapping.end - mapping.begin;
}

std::string core_note(Elf64_Word type, std::string contents, std::string owner = "CORE") {
  const Elf64_Nhdr header{static_cast<Elf64_Word>(owner.size() + 1),
                          static_cast<Elf64_Word>(contents.size()), type};
  owner.resize((owner.size() + 4) / 4 * 4);
  contents.resize((contents.size() + 3) / 4 * 4);
  return bytes_of(header) + owner + contents;
}

// It is empty if the processor has no such set.
std::string register_set_of(const Tracee& tracee, long type) {
  std::string bytes(4096, '\0');
  iovec buffer{bytes.data(), bytes.size()};
  bytes.resize(::ptrace(PTRACE_GETREGSET, tracee.tid(), type, &buffer) == 0 ? buffer.iov_len : 0);
  return bytes;
}

std::string notes_of_thread(const Machine& machine, const Thread& thread) {
  elf_prstatus status{};
  status.pr_pid = machine.ids.to_virtual(thread.tracee.tid());
  status.pr_cursig = static_cast<short>(thread.crash);
  const std::string registers = register_set_of(thread.tracee, NT_PRSTATUS);
  std::memcpy(&status.pr_reg, registers.data(), std::min(registers.size(), sizeof status.pr_reg));
  std::string notes = core_note(NT_PRSTATUS, bytes_of(status)) +
                      core_note(NT_PRFPREG, register_set_of(thread.tracee, NT_PRFPREG));
  // arm64 needs these for thread-local variables and for signed return addresses.
  for (const Elf64_Word type : {NT_ARM_TLS, NT_ARM_PAC_MASK}) {
    const std::string set = register_set_of(thread.tracee, type);
    if (!set.empty()) notes += core_note(type, set, "LINUX");
  }
  siginfo_t info{};
  if (thread.crash != 0 && ::ptrace(PTRACE_GETSIGINFO, thread.tracee.tid(), nullptr, &info) == 0) {
    notes += core_note(NT_SIGINFO, bytes_of(info));
  }
  return notes;
}

std::string notes_of_process(const Machine& machine, const std::vector<const Thread*>& threads) {
  const Tracee& tracee = threads.front()->tracee;
  elf_prpsinfo info{};
  info.pr_pid = machine.ids.to_virtual(threads.front()->process->pid);
  std::string command = read_proc_file(tracee.proc_path("cmdline"));
  std::ranges::replace(command, '\0', ' ');
  command.copy(info.pr_psargs, sizeof info.pr_psargs - 1);
  std::string notes = core_note(NT_PRPSINFO, bytes_of(info)) +
                      core_note(NT_AUXV, read_proc_file(tracee.proc_path("auxv")));
  for (const Thread* const thread : threads) notes += notes_of_thread(machine, *thread);
  return notes;
}

Elf64_Ehdr core_header(std::size_t segments) {
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_version = header.e_ident[EI_VERSION] = EV_CURRENT;
  header.e_type = ET_CORE;
  header.e_machine = elf_machine;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<Elf64_Half>(segments);
  return header;
}

void write_to_core(int descriptor, std::string_view bytes, Word offset) {
  while (!bytes.empty()) {
    const ssize_t size =
        ::pwrite(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (size <= 0) throw_error("cannot write a core file");
    bytes.remove_prefix(static_cast<std::size_t>(size));
    offset += static_cast<Word>(size);
  }
}

// The first page of the mapping, from `at` on, that need not be empty. A store such as LMDB maps
// far more than its file has, and reading a hole of a file in memory would allocate that page.
Word next_page_with_data(const Descriptor& file, const ProcessMapping& mapping, Word at,
                         Word page) {
  if (!file.is_open()) return at;
  const off_t data = ::lseek(file.get(), static_cast<off_t>(mapping.offset + at), SEEK_DATA);
  if (data < 0) return errno == ENXIO ? mapping.end - mapping.begin : at;
  return (static_cast<Word>(data) - mapping.offset) / page * page;
}

Descriptor open_mapped_file(const Tracee& tracee, const ProcessMapping& mapping) {
  if (mapping.has_own_pages) return {};
  const std::string link = link_of_mapping(tracee, mapping);
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(link, ignored)) return {};
  return Descriptor(::open(link.c_str(), O_RDONLY | O_CLOEXEC));
}

void dump_segment(const Tracee& tracee, const ProcessMapping& mapping, const Elf64_Phdr& segment,
                  int descriptor) {
  const Descriptor file = open_mapped_file(tracee, mapping);
  const std::string zeros(segment.p_align, '\0');
  std::string page = zeros;
  for (Word at = 0; (at = next_page_with_data(file, mapping, at, page.size())) < segment.p_filesz;
       at += page.size()) {
    const bool is_readable = tracee.read(segment.p_vaddr + at, page.data(), page.size());
    if (!is_readable && mapping.path.starts_with('/')) break;  // at the end of the file
    if (is_readable && page != zeros) write_to_core(descriptor, page, segment.p_offset + at);
  }
}

Elf64_Word flags_of_segment(const ProcessMapping& mapping) {
  return PF_R | (mapping.mode[1] == 'w' ? PF_W : 0) | (mapping.mode[2] == 'x' ? PF_X : 0);
}

}  // namespace

void write_core_file(const Machine& machine, pid_t pid, int descriptor) {
  const auto page = static_cast<Word>(::sysconf(_SC_PAGESIZE));
  const std::vector<const Thread*> threads = live_threads_of(machine, pid);
  const Tracee& tracee = threads.at(0)->tracee;
  std::vector<ProcessMapping> mappings = readable_mappings_of(tracee);
  if (mappings.empty()) throw_error("cannot read the memory of a process", EACCES);
  mappings.resize(std::min<std::size_t>(mappings.size(), PN_XNUM - 2));
  const std::string notes = notes_of_process(machine, threads);
  Word offset = sizeof(Elf64_Ehdr) + (mappings.size() + 1) * sizeof(Elf64_Phdr);
  std::string head = bytes_of(core_header(mappings.size() + 1)) +
                     bytes_of(Elf64_Phdr{PT_NOTE, 0, offset, 0, 0, notes.size(), 0, 4});
  offset = (offset + notes.size() + page - 1) / page * page;
  const std::set<std::string> code = paths_of_code(tracee, mappings);
  for (const ProcessMapping& mapping : mappings) {
    const Elf64_Phdr segment{.p_type = PT_LOAD,
                             .p_flags = flags_of_segment(mapping),
                             .p_offset = offset,
                             .p_vaddr = mapping.begin,
                             .p_paddr = 0,
                             .p_filesz = dumped_size(mapping, code.contains(mapping.path), page),
                             .p_memsz = mapping.end - mapping.begin,
                             .p_align = page};
    dump_segment(tracee, mapping, segment, descriptor);
    head += bytes_of(segment);
    offset += segment.p_filesz;
  }
  write_to_core(descriptor, head + notes, 0);
  if (::ftruncate(descriptor, static_cast<off_t>(offset)) != 0) {
    throw_error("cannot write a core file");
  }
}

}  // namespace bruit::sandbox
