// System calls by which a host of the virtual network would see or reach the real machine.
#include <dirent.h>
#include <fcntl.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cctype>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"
#include "bruit/sandbox/linux/host/process_files.h"

namespace bruit::sandbox {
namespace {

std::optional<Next> on_uname(Machine& machine, Thread& thread) {
  utsname names{};
  ::uname(&names);
  std::ranges::fill(names.nodename, '\0');
  machine.network()->names()[machine.host->index].copy(names.nodename, sizeof names.nodename - 1);
  return finish(thread,
                thread.tracee.write(thread.tracee.arg(0), &names, sizeof names) ? 0 : -EFAULT);
}

std::optional<Next> on_file_system_status(Machine&, Thread& thread) {
  constexpr fsblkcnt_t count = file_system_blocks;
  Tracee& tracee = thread.tracee;
  const long result = tracee.substitute(tracee.call());
  if (result == 0) {
    auto system = tracee.get<struct statfs>(tracee.arg(1));
    system.f_blocks = system.f_bfree = system.f_bavail = system.f_files = system.f_ffree = count;
    tracee.put(tracee.arg(1), system);
  }
  return finish(thread, result);
}

struct ProcEntry {
  Word position;  // It stays the same while other entries come and go.
  std::string name;
  unsigned char type;
};

std::vector<ProcEntry> proc_entries(const std::string& path, const std::vector<pid_t>& ids) {
  constexpr Word first_position_of_ids = 4096;
  std::vector<ProcEntry> entries{{1, ".", DT_DIR}, {2, "..", DT_DIR}};
  for (const std::filesystem::path& entry :
       path == "/proc" ? entries_of(path) : std::vector<std::filesystem::path>()) {
    const std::string name = entry.filename();
    if (std::isdigit(static_cast<unsigned char>(name.front())) != 0) continue;
    entries.push_back({entries.size() + 1, name, DT_UNKNOWN});
  }
  for (const pid_t id : ids)
    entries.push_back({first_position_of_ids + id, std::to_string(id), DT_DIR});
  return entries;
}

// The kernel's struct linux_dirent64, which is padded to a multiple of eight bytes.
std::string directory_record(const ProcEntry& entry) {
  constexpr std::size_t head_size = 19;
  const auto size = static_cast<std::uint16_t>((head_size + entry.name.size() + 8) / 8 * 8);
  std::string record = bytes_of(entry.position) + bytes_of(entry.position) + bytes_of(size) +
                       bytes_of(entry.type) + entry.name;
  record.resize(size);
  return record;
}

// /proc lists only the host's processes, by their virtual ids. The offset of the descriptor keeps
// the position of the last entry that the program has received.
std::optional<Next> on_listing_of_processes(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const std::string path = tracee.path_of(tracee.int_arg(0));
  const auto ids = path.starts_with("/proc") ? listed_ids(machine, path) : std::nullopt;
  if (!ids) return std::nullopt;
  Word position = tracee.offset_of(tracee.int_arg(0));
  std::string records;
  for (const ProcEntry& entry : proc_entries(path, *ids)) {
    if (entry.position <= position) continue;
    const std::string record = directory_record(entry);
    const bool fits = records.size() + record.size() <= static_cast<unsigned>(tracee.arg(2));
    if (!fits && records.empty()) return finish(thread, -EINVAL);
    if (!fits) break;
    records += record;
    position = entry.position;
  }
  if (!tracee.write(tracee.arg(1), records.data(), records.size())) return finish(thread, -EFAULT);
  const long moved = tracee.substitute(SYS_lseek, {tracee.arg(0), position, SEEK_SET});
  return finish(thread, moved < 0 ? moved : std::ssize(records));
}

// `ls -l` reads the attributes of each entry that it lists.
std::optional<Next> on_attributes(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const auto call = call_with_real_path(machine, thread, 0, tracee.read_path(tracee.arg(0)));
  return call ? std::optional(finish(thread, tracee.substitute(*call))) : std::nullopt;
}

std::optional<Next> on_shared_memory(Machine& machine, Thread&) {
  return machine.namespaces ? std::optional(Next::run) : std::nullopt;
}

// The keyrings are the real machine's. They are absent, as in a container, so that `runuser` and
// `su` do without them.
std::optional<Next> on_keyring(Machine&, Thread& thread) { return finish(thread, -ENOSYS); }

// `chroot --userspec=USER /` is a way to change the user. Any other root is reported.
std::optional<Next> on_change_of_root(Machine&, Thread& thread) {
  const bool stays = thread.tracee.read_path(thread.tracee.arg(0)) == "/";
  return stays ? std::optional(Next::run) : std::nullopt;
}

}  // namespace

std::vector<HostRule> isolation_rules() {
  return {{SYS_uname, on_uname},
          {SYS_statfs, on_file_system_status},
          {SYS_fstatfs, on_file_system_status},
          {SYS_open, open_system_file},
          {SYS_openat, open_system_file},
          {openat2_number, open_system_file},
          {SYS_getdents64, on_listing_of_processes},
          {SYS_getxattr, on_attributes},
          {SYS_lgetxattr, on_attributes},
          {SYS_listxattr, on_attributes},
          {SYS_llistxattr, on_attributes},
          {SYS_keyctl, on_keyring},
          {SYS_add_key, on_keyring},
          {SYS_request_key, on_keyring},
          {SYS_chroot, on_change_of_root},
          {SYS_shmget, on_shared_memory},
          {SYS_shmat, on_shared_memory},
          {SYS_shmctl, on_shared_memory},
          {SYS_shmdt, on_shared_memory}};
}

}  // namespace bruit::sandbox
