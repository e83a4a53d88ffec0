// Writes and syncs through io_submit(). The kernel completes them in real time, so the run is not
// repeatable, but the model of the disk must see them, or it would accuse a correct program.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <climits>
#include <utility>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/aio_abi.h"
#include "bruit/sandbox/linux/handlers/disk_paths.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/syncs.h"

namespace bruit::sandbox {
namespace {

bool is_submitted_sync(const iocb& request) {
  return request.aio_lio_opcode == IOCB_CMD_FSYNC || request.aio_lio_opcode == IOCB_CMD_FDSYNC;
}

// Zero unless the request is a write.
off_t size_of_submitted_write(const Tracee& tracee, const iocb& request) {
  Word size = request.aio_lio_opcode == IOCB_CMD_PWRITE ? request.aio_nbytes : 0;
  const Word buffers = request.aio_lio_opcode == IOCB_CMD_PWRITEV ? request.aio_nbytes : 0;
  for (Word i = 0; i < std::min<Word>(buffers, IOV_MAX); ++i) {
    size += tracee.get<iovec>(request.aio_buf + i * sizeof(iovec)).iov_len;
  }
  return static_cast<off_t>(std::min<Word>(size, INT_MAX));
}

// Tells the disk of a write, and adds to `sync` what the request makes durable.
void note_submission(Machine& machine, const Tracee& tracee, const iocb& request,
                     const OpenFile& open, const std::string& path, PendingSync& sync) {
  if (is_submitted_sync(request)) {
    sync.is_data_only = sync.is_data_only && request.aio_lio_opcode == IOCB_CMD_FDSYNC;
    return sync.files.push_back({path, open.disk_file});
  }
  const off_t size = size_of_submitted_write(tracee, request);
  if (size == 0 || !open.disk_file) return;
  DiskFile* const file =
      machine.disk().file(*open.disk_file, tracee.link_of(static_cast<int>(request.aio_fildes)));
  if (file == nullptr) return;
  const bool appends = (open.flags & O_APPEND) != 0 || (request.aio_rw_flags & RWF_APPEND) != 0;
  const off_t from =
      appends ? file->length() : std::clamp<off_t>(request.aio_offset, 0, DiskFile::length_max);
  file->before_write(from, from + size, machine.now);
  if ((open.flags & O_DSYNC) == 0 && (request.aio_rw_flags & (RWF_DSYNC | RWF_SYNC)) == 0) return;
  sync.is_data_only = sync.is_data_only && (open.flags & O_SYNC) != O_SYNC &&
                      (request.aio_rw_flags & RWF_SYNC) == 0;
  sync.files.push_back({path, open.disk_file, {from, from + size}});
}

// The call itself lasts as long as its syncs. The kernel gets a write of no bytes in place of each,
// which has the same result and completes at once.
std::optional<Next> on_submission(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  PendingSync sync{.scope = PendingSync::Scope::files, .is_data_only = true, .is_failing = false};
  std::vector<std::pair<Word, iocb>> replaced;
  for (int i = 0; i < tracee.int_arg(1); ++i) {
    const auto address = tracee.get<Word>(tracee.arg(2) + i * sizeof(Word));
    iocb request{};
    if (!tracee.read(address, &request, sizeof request)) break;
    const auto descriptor = static_cast<int>(request.aio_fildes);
    const std::optional<std::string> path = disk_path_of(machine, tracee, descriptor);
    if (!path) continue;
    const OpenFile open = open_file_of(machine, thread, descriptor);
    note_submission(machine, tracee, request, open, *path, sync);
    if (is_submitted_sync(request) && open.disk_file && (open.flags & O_ACCMODE) != O_RDONLY) {
      replaced.emplace_back(address, request);
      request.aio_lio_opcode = IOCB_CMD_PWRITE;
      tracee.put(address, request);
    }
  }
  if (sync.files.empty()) return std::nullopt;
  report(machine, thread);
  sync.result = tracee.substitute(tracee.call());
  for (const auto& [address, request] : replaced) tracee.put(address, request);
  if (sync.result <= 0) return finish(thread, sync.result);
  machine.neighbourhood.has_synced = true;
  sync.path = sync.files.front().path;
  return begin_sync(machine, thread, std::move(sync));
}

}  // namespace

std::vector<HostRule> asynchronous_rules() { return {{SYS_io_submit, on_submission}}; }

}  // namespace bruit::sandbox
