#include "bruit/sandbox/linux/handlers/transfer.h"

#include <dirent.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>

#include "bruit/sandbox/linux/calls.h"

namespace bruit::sandbox {

Transfer transfer_of(const Tracee& tracee) {
  constexpr int does_not_wait = 8;  // RWF_NOWAIT
  const auto with_flags = [&](Transfer transfer, int index) {
    transfer.flags_index = index;
    transfer.flags = tracee.int_arg(index);
    transfer.never_waits = (transfer.flags & (MSG_DONTWAIT | MSG_ERRQUEUE | MSG_OOB)) != 0;
    return transfer;
  };
  Transfer single{.single = {tracee.arg(1), tracee.arg(2)}};
  Transfer several{.buffers = tracee.arg(1), .buffer_count = tracee.arg(2)};
  switch (tracee.number()) {
    case SYS_read:
    case SYS_write:
    case SYS_pread64:
    case SYS_pwrite64:
      single.never_waits = tracee.number() == SYS_pread64 || single.single.size == 0;
      return single;
    case SYS_recvfrom:
    case SYS_sendto:
      return with_flags(single, 3);
    case SYS_recvmsg:
    case SYS_sendmsg:
    case SYS_recvmmsg:
    case SYS_sendmmsg: {
      const bool is_single = tracee.number() == SYS_recvmsg || tracee.number() == SYS_sendmsg;
      const auto header = tracee.get<MessageHeader>(tracee.arg(1));
      return with_flags({.buffers = header.buffers, .buffer_count = header.buffer_count},
                        is_single ? 2 : 3);
    }
    case SYS_preadv2:
    case SYS_pwritev2:
      several.never_waits = tracee.arg(3) != ~Word{0} || (tracee.int_arg(5) & does_not_wait) != 0;
      return several;
    default:
      several.never_waits = tracee.number() == SYS_preadv;
      return several;
  }
}

std::vector<Buffer> buffers_of(const Tracee& tracee, const Transfer& transfer, Word skipped) {
  std::vector<Buffer> buffers{transfer.single};
  if (transfer.buffers != 0) {
    buffers.resize(std::min<Word>(transfer.buffer_count, IOV_MAX));
    tracee.read(transfer.buffers, buffers.data(), buffers.size() * sizeof(Buffer));
  }
  for (Buffer& buffer : buffers) {
    const Word part = std::min(skipped, buffer.size);
    buffer = {buffer.address + part, buffer.size - part};
    skipped -= part;
  }
  std::erase_if(buffers, [](const Buffer& buffer) { return buffer.size == 0; });
  return buffers;
}

std::optional<std::string> gather(const Tracee& tracee, const std::vector<Buffer>& buffers,
                                  Word size_max) {
  std::string bytes;
  for (const Buffer& buffer : buffers) {
    const std::size_t start = bytes.size();
    bytes.resize(start + std::min(buffer.size, size_max - start));
    if (!tracee.read(buffer.address, bytes.data() + start, bytes.size() - start))
      return std::nullopt;
  }
  return bytes;
}

std::vector<DirectoryEntry> entries_in(const Tracee& tracee, Word size) {
  const std::string records = gather(tracee, {{tracee.arg(1), size}}, size).value_or("");
  std::vector<DirectoryEntry> entries;
  dirent64 head{};
  for (Word at = 0; at < records.size(); at += head.d_reclen) {
    records.copy(reinterpret_cast<char*>(&head), offsetof(dirent64, d_name), at);
    entries.push_back({tracee.arg(1) + at, head.d_ino, &records[at + offsetof(dirent64, d_name)]});
  }
  return entries;
}

Nanos socket_timeout(timeval value) {
  const Nanos time = to_nanos({value.tv_sec, value.tv_usec}, std::chrono::microseconds(1));
  return time == Nanos::zero() ? never : time;
}

Next await_transfer(Machine& machine, Thread& thread, Nanos timeout, const char* outside) {
  const Nanos end = std::min(thread.deadline.time, machine.clock.after(timeout));
  return await_change(machine, thread, {end}, thread.transferred > 0 ? thread.transferred : -EAGAIN,
                      outside);
}

}  // namespace bruit::sandbox
