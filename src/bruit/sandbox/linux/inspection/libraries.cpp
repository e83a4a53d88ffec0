// Reads the dynamic linker's list of libraries, which a debugger finds in the same way.
#include "bruit/sandbox/libraries.h"

#include <elf.h>
#include <link.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "bruit/sandbox/linux/inspection/mappings.h"
#include "bruit/text/read_number.h"

namespace bruit::sandbox {
namespace {

// The memory of a crashed process may be corrupt, so that a list has no end.
constexpr std::size_t listed_entries_max = 4096;

// The beginnings of r_debug and link_map, with addresses of the program.
struct LinkerState {
  Word version = 0;
  Word first_library = 0;
};
struct LinkedLibrary {
  Word bias = 0;
  Word name = 0;
  Word dynamic_section = 0;
  Word next = 0;
};
static_assert(offsetof(LinkerState, first_library) == offsetof(r_debug, r_map) &&
              offsetof(LinkedLibrary, next) == offsetof(link_map, l_next));

Word auxiliary_value(const Tracee& tracee, Word type) {
  std::ifstream file(tracee.proc_path("auxv"));
  for (Elf64_auxv_t entry{}; file.read(reinterpret_cast<char*>(&entry), sizeof entry);) {
    if (entry.a_type == type) return entry.a_un.a_val;
  }
  return 0;
}

// Returns 0 for a static program.
Word address_of_linker_state(const Tracee& tracee) {
  const Word headers = auxiliary_value(tracee, AT_PHDR);
  Word bias = 0;
  Word dynamic_section = 0;
  for (Word index = auxiliary_value(tracee, AT_PHNUM); index-- > 0;) {
    const auto header = tracee.get<Elf64_Phdr>(headers + index * sizeof(Elf64_Phdr));
    if (header.p_type == PT_PHDR) bias = headers - header.p_vaddr;
    if (header.p_type == PT_DYNAMIC) dynamic_section = header.p_vaddr;
  }
  for (Word index = 0; dynamic_section != 0 && index < listed_entries_max; ++index) {
    const auto entry = tracee.get<Elf64_Dyn>(bias + dynamic_section + index * sizeof(Elf64_Dyn));
    if (entry.d_tag == DT_DEBUG) return entry.d_un.d_ptr;
    if (entry.d_tag == DT_NULL) break;
  }
  return 0;
}

}  // namespace

std::vector<Library> libraries_of(const ProcessEntry& process) {
  // The link is that of a live thread, which the main thread need not be.
  const std::string thread = std::filesystem::path(process.link).parent_path().filename();
  const Tracee tracee(read_number<pid_t>(thread).value_or(process.real_id));
  const std::vector<ProcessMapping> mappings = readable_mappings_of(tracee);
  std::vector<Library> libraries;
  Word address = tracee.get<LinkerState>(address_of_linker_state(tracee)).first_library;
  for (std::size_t count = 0; address != 0 && count < listed_entries_max; ++count) {
    const auto linked = tracee.get<LinkedLibrary>(address);
    address = linked.next;
    const auto mapping = std::ranges::find_if(mappings, [&](const ProcessMapping& each) {
      return each.begin <= linked.dynamic_section && linked.dynamic_section < each.end;
    });
    if (mapping == mappings.end()) continue;
    Library library{tracee.read_path(linked.name), link_of_mapping(tracee, *mapping)};
    if (!library.name.empty() && !library.link.empty()) libraries.push_back(std::move(library));
  }
  return libraries;
}

}  // namespace bruit::sandbox
