// System calls that write or sync the files of a host (host/disk.h). The real disk is never synced.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "bruit/platform/linux/sandbox/calls.h"
#include "bruit/platform/linux/sandbox/handlers/transfer.h"
#include "bruit/platform/linux/sandbox/open_files.h"

namespace bruit::platform::sandbox {
namespace {

// A power cut during this time still loses the data.
constexpr Nanos sync_time = std::chrono::microseconds(500);

// Nothing if the call appends.
std::optional<off_t> offset_of_write(const Tracee& tracee, Word flags) {
  if ((flags & O_APPEND) != 0) return std::nullopt;
  const bool has_offset =
      tracee.number() != SYS_write && tracee.number() != SYS_writev && tracee.arg(3) != ~Word{0};
  if (has_offset) return tracee.arg(3);
  return tracee.proc_number("fdinfo/" + std::to_string(tracee.int_arg(0)), "pos:", 10);
}

Word flags_of_write(const Tracee& tracee, const OpenFile& file) {
  const Word own = tracee.number() == SYS_pwritev2 ? tracee.arg(5) : 0;
  return file.flags | ((own & RWF_APPEND) != 0 ? O_APPEND : 0) |
         ((own & (RWF_DSYNC | RWF_SYNC)) != 0 ? O_DSYNC : 0);
}

std::optional<Next> on_file_write(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const int descriptor = tracee.int_arg(0);
  const bool is_standard = descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO;
  if (is_standard && !thread.process->is_redirected) return Next::run;
  const OpenFile file = open_file_of(machine, thread, descriptor);
  if (file.disk_inode == 0) return std::nullopt;
  machine.spin_detector.note_write();
  Disk& disk = machine.disk();
  const Word flags = flags_of_write(tracee, file);
  if ((flags & O_DSYNC) != 0) {
    // Undoing an earlier write could destroy this one, so it counts as a sync of the whole file.
    disk.complete(disk.begin_sync(file.disk_inode));
    return Next::run;
  }
  Word size = 0;
  for (const Buffer& buffer : buffers_of(tracee, transfer_of(tracee))) size += buffer.size;
  const std::string path = tracee.proc_path("fd/" + std::to_string(descriptor));
  if (!disk.note_write(file.disk_inode, path, offset_of_write(tracee, flags), size)) {
    machine.note(Incident::Kind::remark, "wrote to a file whose writes a power cut cannot undo");
  }
  return Next::run;
}

// No signal interrupts a sync.
Next await_sync(Machine& machine, Thread& thread, std::optional<Disk::Sync> sync) {
  thread.sync = sync;
  finish(thread, 0);
  return machine.hold(thread, Wait::turn, {machine.clock.after(sync_time)});
}

std::optional<Next> on_file_sync(Machine& machine, Thread& thread) {
  const OpenFile file = open_file_of(machine, thread, thread.tracee.int_arg(0));
  if (file.disk_inode != 0) {
    return await_sync(machine, thread, machine.disk().begin_sync(file.disk_inode));
  }
  // The kernel reports the error for anything but a directory or a file elsewhere.
  return file.can_sync ? await_sync(machine, thread, std::nullopt) : Next::run;
}

std::optional<Next> on_disk_sync(Machine& machine, Thread& thread) {
  return await_sync(machine, thread, machine.disk().begin_sync(0));
}

// The file of a mapping is not known here, so all files are synced.
std::optional<Next> on_mapping_sync(Machine& machine, Thread& thread) {
  return (thread.tracee.arg(2) & MS_SYNC) == 0 ? Next::run : on_disk_sync(machine, thread);
}

}  // namespace

std::vector<HostRule> disk_rules() {
  return {{SYS_write, on_file_write},    {SYS_writev, on_file_write},
          {SYS_pwrite64, on_file_write}, {SYS_pwritev, on_file_write},
          {SYS_pwritev2, on_file_write}, {SYS_fsync, on_file_sync},
          {SYS_fdatasync, on_file_sync}, {SYS_sync, on_disk_sync},
          {SYS_syncfs, on_disk_sync},    {SYS_msync, on_mapping_sync}};
}

}  // namespace bruit::platform::sandbox
