// System calls that sync files. On a host they act on its model of the disk (syncs.h), and the real
// disk is never synced.
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/disk_paths.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/syncs.h"

namespace bruit::sandbox {
namespace {

using SyncScope = PendingSync::Scope;

std::optional<Next> on_file_sync(Machine& machine, Thread& thread) {
  const int descriptor = thread.tracee.int_arg(0);
  const OpenFile file = open_file_of(machine, thread, descriptor);
  // The kernel reports the error for anything but a file or a directory.
  if (!file.can_sync) return Next::run;
  machine.neighbourhood.has_synced = true;
  PendingSync sync{.descriptor = descriptor,
                   .is_data_only = thread.tracee.number() == SYS_fdatasync};
  if (auto path = disk_path_of(machine, thread.tracee, descriptor)) {
    sync.scope = SyncScope::files;
    sync.path = *std::move(path);
    sync.files = {{sync.path, file.disk_file}};
  }
  return begin_sync(machine, thread, std::move(sync));
}

std::optional<Next> on_disk_sync(Machine& machine, Thread& thread) {
  machine.neighbourhood.has_synced = true;
  return begin_sync(machine, thread, {.scope = SyncScope::disk, .path = "."});
}

// Adds the file of a line of /proc/PID/maps, if that overlaps the range of the call.
void add_mapped_file(const Machine& machine, const Tracee& tracee, const std::string& line,
                     PendingSync& sync) {
  std::istringstream fields(line);
  Word from = 0;
  Word to = 0;
  char dash = 0;
  fields >> std::hex >> from >> dash >> to;
  if (to <= tracee.arg(0) || from >= tracee.arg(0) + tracee.arg(1)) return;
  std::string access;
  off_t offset = 0;
  unsigned high = 0;
  unsigned low = 0;
  std::string path;
  struct stat status{};
  fields >> access >> offset >> high >> dash >> low >> std::dec >> status.st_ino >> std::ws;
  status.st_dev = makedev(high, low);
  std::getline(fields, path);
  const auto relative = relative_to_disk(machine, path);
  if (!relative || !access.ends_with('s')) return;
  // In an overlay, the line may have the inode of a lower layer. It counts only for a deleted file.
  ::lstat(machine.disk().place_of(*relative).path.c_str(), &status);
  sync.scope = SyncScope::files;
  sync.path = *relative;
  const auto offset_of = [&](Word address) {
    return offset + static_cast<off_t>(std::clamp(address, from, to) - from);
  };
  sync.files.push_back({*relative,
                        id_of(status),
                        {offset_of(tracee.arg(0)), offset_of(tracee.arg(0) + tracee.arg(1))}});
}

std::optional<Next> on_mapping_sync(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  // The kernel refuses an address that is not aligned, and syncs nothing then.
  const bool is_aligned = tracee.arg(0) % static_cast<Word>(::getpagesize()) == 0;
  if ((tracee.arg(2) & MS_SYNC) == 0 || !is_aligned) return Next::run;
  machine.neighbourhood.has_synced = true;
  PendingSync sync{.is_data_only = true};
  std::ifstream maps(tracee.proc_path("maps"));
  for (std::string line; std::getline(maps, line);) add_mapped_file(machine, tracee, line, sync);
  return begin_sync(machine, thread, std::move(sync));
}

Next on_real_sync(Machine& machine, Thread& thread) {
  if (thread.tracee.number() != SYS_msync || (thread.tracee.arg(2) & MS_SYNC) != 0) {
    machine.neighbourhood.has_synced = true;
  }
  return Next::run;
}

}  // namespace

std::vector<HostRule> sync_rules() {
  return {{SYS_fsync, on_file_sync},
          {SYS_fdatasync, on_file_sync},
          {SYS_sync, on_disk_sync},
          {SYS_syncfs, on_disk_sync},
          {SYS_msync, on_mapping_sync}};
}

std::vector<CallRule> real_sync_rules() {
  return {{SYS_fsync, on_real_sync}, {SYS_fdatasync, on_real_sync}, {SYS_msync, on_real_sync}};
}

}  // namespace bruit::sandbox
