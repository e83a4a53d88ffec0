// System calls that change the contents of a host's files (host/disk.h), or need space on its disk.
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <climits>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/disk_changes.h"
#include "bruit/sandbox/linux/handlers/disk_paths.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/syncs.h"

namespace bruit::sandbox {
namespace {

// A refusal takes time, so a program that repeats its write at once lets the fault end.
constexpr Nanos refusal_time = std::chrono::microseconds(100);

struct DiskWrite {
  int descriptor = 0;
  FileId id{};
  DiskFile* file = nullptr;
  Word flags = 0;  // of the open file, as the call has changed them
  off_t offset = 0;
  off_t size = 0;  // at most

  bool syncs() const { return (flags & O_DSYNC) != 0; }
};

off_t as_file_length(Word value) {
  return std::clamp<off_t>(static_cast<off_t>(value), 0, DiskFile::length_max);
}

// Nothing unless the descriptor is open for writing to a file of the disk.
std::optional<DiskWrite> disk_write_to(Machine& machine, Thread& thread, int descriptor) {
  const OpenFile open = open_file_of(machine, thread, descriptor);
  if (!open.disk_file || (open.flags & O_ACCMODE) == O_RDONLY) return std::nullopt;
  DiskFile* const file = machine.disk().file(*open.disk_file, thread.tracee.link_of(descriptor));
  if (file == nullptr) return std::nullopt;
  return DiskWrite{
      .descriptor = descriptor, .id = *open.disk_file, .file = file, .flags = open.flags};
}

off_t offset_of_write(const Tracee& tracee, const DiskWrite& write, std::optional<Word> given) {
  if ((write.flags & O_APPEND) != 0) return write.file->length();
  if (given) return as_file_length(*given);
  return as_file_length(tracee.offset_of(write.descriptor));
}

std::string path_of_write(const Machine& machine, const Thread& thread, const DiskWrite& write) {
  return disk_path_of(machine, thread.tracee, write.descriptor).value_or(".");
}

// A write beyond the end of the file needs no blocks for the hole before it.
off_t first_new_byte(const DiskWrite& write) {
  return std::max(write.file->allocated(), write.offset - write.offset % DiskFile::page_size);
}

off_t new_blocks_of(const DiskWrite& write, off_t size) {
  const off_t bytes = std::max<off_t>(0, write.offset + size - first_new_byte(write));
  return (bytes + DiskFile::page_size - 1) / DiskFile::page_size;
}

// Returns how many of the bytes fit, and uses up the free blocks for them. The last block of a file
// may have room on a full disk too.
off_t take_room(const Machine& machine, const DiskWrite& write) {
  DiskCondition& condition = machine.disk().condition;
  if (!condition.is_full) return write.size;
  const off_t blocks =
      std::min(new_blocks_of(write, write.size), static_cast<off_t>(condition.free_blocks));
  condition.free_blocks -= static_cast<std::uint64_t>(blocks);
  const off_t end = first_new_byte(write) + blocks * DiskFile::page_size;
  return std::clamp<off_t>(end - write.offset, 0, write.size);
}

bool halts_before(Machine& machine, Thread& thread, const DiskWrite& write) {
  const bool overwrites = write.offset < write.file->length();
  return halts_before_change(machine, thread, path_of_write(machine, thread, write),
                             overwrites ? DiskChange::Loss::overwrite : DiskChange::Loss::none,
                             static_cast<std::uint64_t>(new_blocks_of(write, write.size)));
}

// If the tracer cannot open the pipe, this is the size that an ordinary user can give one.
off_t bytes_in_pipe(const std::string& link) {
  constexpr off_t usual_size_max = 1 << 20;
  const Descriptor pipe(::open(link.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  int count = 0;
  return ::ioctl(pipe.get(), FIONREAD, &count) == 0 ? count : usual_size_max;
}

// The files of the kernel state no size, so the tracer reads them.
off_t bytes_in_file_of_kernel(const std::string& link, off_t offset, off_t wanted) {
  const Descriptor file(::open(link.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::array<char, DiskFile::page_size> page{};
  off_t count = 0;
  while (count < wanted) {
    const ssize_t got = ::pread(file.get(), page.data(), page.size(), offset + count);
    if (got <= 0) break;
    count += got;
  }
  return std::min(count, wanted);
}

// Programs ask these calls for far more bytes than their source has, so this returns what the call
// will copy. That is nothing if the kernel refuses the source: splice() to a file needs a pipe, and
// copy_file_range() a regular file with a size.
off_t size_of_copy(const Tracee& tracee, int source, Word offset_address, Word size) {
  const auto wanted = static_cast<off_t>(std::min<Word>(size, INT_MAX));
  const std::string link = tracee.link_of(source);
  struct stat status{};
  if (::stat(link.c_str(), &status) != 0) return 0;
  if (tracee.number() == SYS_splice) {
    return S_ISFIFO(status.st_mode) ? std::min(bytes_in_pipe(link), wanted) : 0;
  }
  const bool is_sendfile = tracee.number() == SYS_sendfile;
  if (!S_ISREG(status.st_mode)) {
    const bool is_device = S_ISCHR(status.st_mode) || S_ISBLK(status.st_mode);
    return is_sendfile && is_device && tracee.path_of(source) != "/dev/null" ? wanted : 0;
  }
  const off_t offset = as_file_length(offset_address != 0 ? tracee.get<Word>(offset_address)
                                                          : tracee.offset_of(source));
  if (is_sendfile && status.st_size == 0 && is_of_kernel(tracee.path_of(source))) {
    return bytes_in_file_of_kernel(link, offset, wanted);
  }
  return std::clamp<off_t>(status.st_size - offset, 0, wanted);
}

Next refuse_space(Machine& machine, Thread& thread, const DiskWrite& write) {
  note_disk_error(machine, thread, path_of_write(machine, thread, write), "failed with ENOSPC");
  finish(thread, -ENOSPC);
  return machine.hold(thread, Wait::turn, {machine.clock.after(refusal_time)});
}

// Runs `call`, which writes at most `room` bytes, in place of the thread's own call.
Next run_disk_write(Machine& machine, Thread& thread, const DiskWrite& write, const Registers& call,
                    off_t room, PendingSync sync = {.is_failing = false}) {
  const long result = thread.tracee.substitute(call);
  sync.path = path_of_write(machine, thread, write);
  if (result > 0 && result <= room && room < write.size) {
    note_disk_error(machine, thread, sync.path,
                    "wrote only " + std::to_string(result) + " of " + std::to_string(write.size) +
                        " bytes, because the disk was full",
                    /*is_short_write=*/true);
  }
  if (result <= 0 || !write.syncs()) return finish(thread, result);
  machine.neighbourhood.has_synced = true;
  sync.scope = PendingSync::Scope::files;
  sync.descriptor = write.descriptor;
  sync.files = {{sync.path, write.id, {write.offset, write.offset + result}}};
  sync.is_data_only = (write.flags & O_SYNC) != O_SYNC;
  if (sync.result == 0) sync.result = result;
  return begin_sync(machine, thread, std::move(sync));
}

bool has_one_buffer(const Tracee& tracee) {
  return tracee.number() == SYS_write || tracee.number() == SYS_pwrite64;
}

// The same call for only its first bytes.
Registers shortened_write(Machine& machine, const Thread& thread, off_t size) {
  const Tracee& tracee = thread.tracee;
  if (has_one_buffer(tracee)) return tracee.call_with(2, size);
  std::array<Buffer, ClockPages::scratch_size / sizeof(Buffer)> kept{};
  Word count = 0;
  for (Buffer buffer : buffers_of(tracee, transfer_of(tracee))) {
    if (size == 0 || count == kept.size()) break;
    buffer.size = std::min<Word>(buffer.size, size);
    size -= static_cast<off_t>(buffer.size);
    kept[count++] = buffer;
  }
  Registers call = tracee.call_with(1, lend(machine, thread, kept));
  argument(call, 2) = count;
  return call;
}

// A write that fails leaves the position of its descriptor where it was.
void keep_file_position(Registers& call, off_t offset) {
  if (call_number(call) == SYS_write) call_number(call) = SYS_pwrite64;
  if (call_number(call) == SYS_writev) call_number(call) = SYS_pwritev;
  argument(call, 3) = offset;
  argument(call, 4) = 0;  // the upper half of the offset
}

Word flags_of_write(const Tracee& tracee, Word of_file) {
  constexpr Word no_append = 0x20;  // RWF_NOAPPEND
  const Word own = tracee.number() == SYS_pwritev2 ? tracee.arg(5) : 0;
  if ((own & no_append) != 0) of_file &= ~Word{O_APPEND};
  return of_file | ((own & RWF_APPEND) != 0 ? O_APPEND : 0) |
         ((own & RWF_DSYNC) != 0 ? O_DSYNC : 0) | ((own & RWF_SYNC) != 0 ? O_SYNC : 0);
}

std::optional<Next> on_file_write(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const int descriptor = tracee.int_arg(0);
  const bool is_standard = descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO;
  if (is_standard && !thread.process->is_redirected) return Next::run;
  std::optional<DiskWrite> write = disk_write_to(machine, thread, descriptor);
  if (!write) return std::nullopt;
  machine.spin_detector.note_write();
  write->flags = flags_of_write(tracee, write->flags);
  const bool has_offset =
      tracee.number() != SYS_write && tracee.number() != SYS_writev && tracee.arg(3) != ~Word{0};
  write->offset =
      offset_of_write(tracee, *write, has_offset ? std::optional(tracee.arg(3)) : std::nullopt);
  for (const Buffer& buffer : buffers_of(tracee, transfer_of(tracee))) {
    write->size += static_cast<off_t>(std::min<Word>(buffer.size, INT_MAX));
  }
  if (write->size == 0) return Next::run;
  if (halts_before(machine, thread, *write)) return Next::wait;
  const off_t room = take_room(machine, *write);
  if (room == 0) return refuse_space(machine, thread, *write);
  write->file->before_write(write->offset, write->offset + room, machine.now);
  if (room == write->size && !write->syncs()) return Next::run;
  Registers call = room < write->size ? shortened_write(machine, thread, room) : tracee.call();
  PendingSync sync{.is_failing = machine.disk().condition.is_failing};
  if (write->syncs() &&
      (take_sync_error(*thread.process, descriptor, write->id) || *sync.is_failing)) {
    keep_file_position(call, write->offset);
    sync.result = -EIO;
  }
  return run_disk_write(machine, thread, *write, call, room, std::move(sync));
}

// For the calls in which the kernel moves the bytes. The parameters are the arguments with the
// descriptor, the address of the offset or else 0, the size, and the descriptor of the source. The
// address of the source's offset follows that one.
template <int Target, int Offset, int Size, int Source>
std::optional<Next> on_file_copy(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  std::optional<DiskWrite> write = disk_write_to(machine, thread, tracee.int_arg(Target));
  if (!write || tracee.arg(Size) == 0) return std::nullopt;
  const bool has_offset = Offset != 0 && tracee.arg(Offset) != 0;
  write->offset = offset_of_write(
      tracee, *write,
      has_offset ? std::optional(tracee.get<Word>(tracee.arg(Offset))) : std::nullopt);
  write->size =
      size_of_copy(tracee, tracee.int_arg(Source), tracee.arg(Source + 1), tracee.arg(Size));
  if (write->size == 0) return std::nullopt;
  if (halts_before(machine, thread, *write)) return Next::wait;
  const off_t room = take_room(machine, *write);
  // A splice may wait for its pipe, so it cannot run as a substitute. Callers fall back to write()
  // if a file does not support splicing.
  const bool is_splice = tracee.number() == SYS_splice;
  if (is_splice && write->syncs()) return finish(thread, -EINVAL);
  if (room == 0 || (is_splice && room < write->size)) return refuse_space(machine, thread, *write);
  write->file->before_write(write->offset, write->offset + room, machine.now);
  if (room == write->size && !write->syncs()) return std::nullopt;
  return run_disk_write(machine, thread, *write, tracee.call_with(Size, room), room);
}

std::optional<Next> on_allocation(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  std::optional<DiskWrite> write = disk_write_to(machine, thread, tracee.int_arg(0));
  if (!write) return std::nullopt;
  const int mode = tracee.int_arg(1) & ~FALLOC_FL_KEEP_SIZE;
  write->offset = as_file_length(tracee.arg(2));
  write->size = as_file_length(tracee.arg(3));
  const off_t end = write->offset + write->size;
  if (halts_before(machine, thread, *write)) return Next::wait;
  if (mode != 0) write->file->note_sparse();
  if (mode == 0 || mode == FALLOC_FL_ZERO_RANGE) {
    if (take_room(machine, *write) < write->size) return refuse_space(machine, thread, *write);
    write->file->before_allocation(end, machine.now);
  }
  if (mode != 0) {
    // Collapsing or inserting a range moves all that follows it.
    const bool moves = (mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0;
    const off_t length = write->file->length();
    write->file->before_write(write->offset, moves ? length + write->size : std::min(end, length),
                              machine.now);
  } else if (const auto path = disk_path_of(machine, tracee, write->descriptor)) {
    machine.disk().before_change({*path});
  }
  return std::nullopt;
}

std::optional<Next> on_shared_mapping(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool is_shared = (tracee.arg(3) & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
  if (!is_shared || (tracee.arg(2) & PROT_WRITE) == 0) return std::nullopt;
  if (const auto write = disk_write_to(machine, thread, tracee.int_arg(4))) {
    write->file->before_mapping(machine.now);
  }
  return std::nullopt;
}

// A program may exit when it sees that no space is left, so this counts as an error.
std::optional<Next> on_free_space(Machine& machine, Thread& thread) {
  if (!machine.disk().condition.is_full) return std::nullopt;
  Tracee& tracee = thread.tracee;
  const auto path = tracee.number() == SYS_statfs
                        ? disk_path_of(machine, tracee, {.index = 0, .follows_link = true})
                        : disk_path_of(machine, tracee, tracee.int_arg(0));
  if (!path) return std::nullopt;
  const long result = tracee.substitute(tracee.call());
  if (result == 0) {
    auto system = tracee.get<struct statfs>(tracee.arg(1));
    system.f_blocks = system.f_files = system.f_ffree = file_system_blocks;
    system.f_bfree = system.f_bavail = machine.disk().condition.free_blocks;
    tracee.put(tracee.arg(1), system);
    note_disk_error(machine, thread, *path,
                    system.f_bfree == 0 ? "showed no free space" : "showed little free space");
  }
  return finish(thread, result);
}

}  // namespace

std::vector<HostRule> disk_rules() {
  return {{SYS_write, on_file_write},
          {SYS_writev, on_file_write},
          {SYS_pwrite64, on_file_write},
          {SYS_pwritev, on_file_write},
          {SYS_pwritev2, on_file_write},
          {SYS_sendfile, on_file_copy<0, 0, 3, 1>},
          {SYS_splice, on_file_copy<2, 3, 4, 0>},
          {SYS_copy_file_range, on_file_copy<2, 3, 4, 0>},
          {SYS_fallocate, on_allocation},
          {SYS_mmap, on_shared_mapping},
          {SYS_statfs, on_free_space},
          {SYS_fstatfs, on_free_space}};
}

}  // namespace bruit::sandbox
