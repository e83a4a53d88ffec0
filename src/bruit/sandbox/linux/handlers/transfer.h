// The arguments of any system call that reads or writes.
#pragma once

#include <sys/socket.h>
#include <sys/uio.h>

#include <optional>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// An iovec, and a msghdr, with addresses of the program.
struct Buffer {
  Word address = 0;
  Word size = 0;
};
struct MessageHeader {
  Word name = 0;
  socklen_t name_size = 0;
  Word buffers = 0;
  Word buffer_count = 0;
  Word control = 0;
  Word control_size = 0;
  int flags = 0;
};
static_assert(sizeof(Buffer) == sizeof(iovec) && sizeof(MessageHeader) == sizeof(msghdr));

struct Transfer {
  Buffer single{};        // the data, if the call has one buffer
  Word buffers = 0;       // otherwise the address of its iovecs
  Word buffer_count = 0;  // and their number
  int flags_index = 0;    // of the argument with MSG_* flags, or 0
  int flags = 0;
  bool never_waits = false;  // A call with an offset fails on everything that could wait.
};

// Of sendmmsg() and recvmmsg(), it describes the first message.
Transfer transfer_of(const Tracee& tracee);

// The buffers that are not empty, without their first `skipped` bytes.
std::vector<Buffer> buffers_of(const Tracee& tracee, const Transfer& transfer, Word skipped = 0);

// The first bytes of the buffers; nothing if an address is invalid.
std::optional<std::string> gather(const Tracee& tracee, const std::vector<Buffer>& buffers,
                                  Word size_max);

struct DirectoryEntry {
  Word address = 0;  // of its record, which begins with the inode
  Word inode = 0;
  std::string name;
};
// What the call getdents64() has returned in so many bytes.
std::vector<DirectoryEntry> entries_in(const Tracee& tracee, Word size);

// The time that a value of SO_RCVTIMEO or SO_SNDTIMEO stands for.
Nanos socket_timeout(timeval value);

// Parks a thread whose transfer cannot proceed, as await_change() does.
Next await_transfer(Machine& machine, Thread& thread, Nanos timeout, const char* outside = nullptr);

}  // namespace bruit::sandbox
