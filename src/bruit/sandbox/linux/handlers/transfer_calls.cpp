// System calls that read or write descriptors.
#include <fcntl.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/file_watches.h"
#include "bruit/sandbox/linux/handlers/named_pipes.h"
#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/signals.h"

namespace bruit::sandbox {
namespace {

Next return_random_bytes(Machine& machine, Thread& thread, const std::vector<Buffer>& buffers) {
  constexpr Word size_max = (1 << 25) - 1;  // as in the kernel's getrandom()
  Word total = 0;
  for (const Buffer& buffer : buffers) {
    const Word size = std::min(buffer.size, size_max - total);
    if (!machine.write_random(thread.tracee, buffer.address, size)) return finish(thread, -EFAULT);
    total += size;
  }
  return finish(thread, static_cast<long>(total));
}

Next on_getrandom(Machine& machine, Thread& thread) {
  return return_random_bytes(machine, thread, {{thread.tracee.arg(0), thread.tracee.arg(1)}});
}

// The value of SO_RCVTIMEO or SO_SNDTIMEO. Returns nothing if the call must be repeated first.
std::optional<Nanos> timeout_of(Machine& machine, Thread& thread, FileKind kind, int name) {
  if (kind != FileKind::socket) return never;
  const std::optional<timeval> value = socket_option(machine, thread, name);
  if (!value) return std::nullopt;
  return socket_timeout(*value);
}

// Continues a call that blocks until all its bytes are transferred, after a step with `result`.
Next after_step(Machine& machine, Thread& thread, const Transfer& transfer, long result,
                Nanos timeout) {
  if (result == -EAGAIN) return await_transfer(machine, thread, timeout);
  ++machine.changes;
  if (result <= 0) return finish(thread, thread.transferred > 0 ? thread.transferred : result);
  thread.transferred += result;
  const bool is_complete = buffers_of(thread.tracee, transfer, thread.transferred).empty();
  return is_complete ? finish(thread, thread.transferred) : repeat(thread);
}

// `call` is sendto() or recvfrom(). Only the first step carries an address and control messages.
long step_on_socket(Machine& machine, Thread& thread, const Transfer& transfer, long call) {
  Tracee& tracee = thread.tracee;
  const Word flags = transfer.flags | MSG_DONTWAIT;
  if (thread.transferred == 0 && transfer.flags_index != 0) {
    return tracee.substitute(tracee.call_with(transfer.flags_index, flags));
  }
  if (thread.transferred == 0 && transfer.buffers != 0) {
    const MessageHeader header{.buffers = transfer.buffers, .buffer_count = transfer.buffer_count};
    return tracee.substitute(SYS_sendmsg, {tracee.arg(0), lend(machine, thread, header), flags});
  }
  const std::vector<Buffer> rest = buffers_of(tracee, transfer, thread.transferred);
  const Buffer next = rest.empty() ? Buffer{} : rest.front();
  return tracee.substitute(call, {tracee.arg(0), next.address, next.size, flags, 0, 0});
}

// The tracer opens the pipe again and writes for the thread, because O_NONBLOCK on the thread's own
// descriptor would affect its other users.
Next write_to_pipe(Machine& machine, Thread& thread, const Transfer& transfer) {
  constexpr Word step_max = 64 * 1024;
  const Tracee& tracee = thread.tracee;
  const auto bytes = gather(tracee, buffers_of(tracee, transfer, thread.transferred), step_max);
  if (!bytes) return after_step(machine, thread, transfer, -EFAULT, never);
  const std::string path = tracee.link_of(tracee.int_arg(0));
  const Descriptor pipe(::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
  const bool lacks_reader = !pipe.is_open() && errno == ENXIO;  // Only a named pipe says so.
  if (!pipe.is_open() && !lacks_reader && thread.transferred == 0) {
    return report(machine, thread, "a foreign pipe");
  }
  const long written = ::write(pipe.get(), bytes->data(), bytes->size());
  const long error = lacks_reader ? EPIPE : errno;
  const long result = written < 0 ? -error : written;
  if (result == -EPIPE) ::syscall(SYS_tgkill, thread.process->pid, tracee.tid(), SIGPIPE);
  return after_step(machine, thread, transfer, result, never);
}

// The filter lets write() and writev() to stdout and stderr pass.
Next on_write(Machine& machine, Thread& thread) {
  const OpenFile file = open_file_of(machine, thread, thread.tracee.int_arg(0));
  const Transfer transfer = transfer_of(thread.tracee);
  if (file.kind == FileKind::plain) machine.spin_detector.note_write();
  const bool may_wait = file.blocks_writes && !transfer.never_waits;
  if (may_wait && file.kind == FileKind::pipe && transfer.flags_index == 0) {
    return write_to_pipe(machine, thread, transfer);
  }
  if (may_wait && file.kind == FileKind::socket) {
    const std::optional<Nanos> timeout = timeout_of(machine, thread, file.kind, SO_SNDTIMEO);
    if (!timeout) return repeat(thread);
    const long result = step_on_socket(machine, thread, transfer, SYS_sendto);
    return after_step(machine, thread, transfer, result, *timeout);
  }
  ++machine.changes;
  return Next::run;
}

Next on_sendto(Machine& machine, Thread& thread) {
  note_address(machine, thread.tracee, thread.tracee.arg(4), thread.tracee.int_arg(5));
  return on_write(machine, thread);
}

// The receiver of a timerfd would get an eventfd that nobody fills.
bool passes_timer(const Thread& thread, const MessageHeader& header) {
  for (Word at = 0; at < header.control_size && !thread.process->timer_files.empty();) {
    const auto size = thread.tracee.get<std::size_t>(header.control + at);
    if (size < CMSG_LEN(0) || size > header.control_size - at) break;
    for (Word offset = CMSG_LEN(0); offset < size; offset += sizeof(int)) {
      const auto descriptor = thread.tracee.get<int>(header.control + at + offset);
      if (thread.process->timer_files.contains(descriptor)) return true;
    }
    at += CMSG_ALIGN(size);
  }
  return false;
}

Next on_sendmsg(Machine& machine, Thread& thread) {
  const auto header = thread.tracee.get<MessageHeader>(thread.tracee.arg(1));
  note_address(machine, thread.tracee, header.name, header.name_size);
  if (passes_timer(thread, header)) report(machine, thread, "a timerfd");
  return on_write(machine, thread);
}

// Repeats the call once it cannot block. If the tracer cannot tell that, the thread asks ppoll().
Next await_readable(Machine& machine, Thread& thread, FileKind kind) {
  const std::optional<Nanos> timeout = timeout_of(machine, thread, kind, SO_RCVTIMEO);
  if (!timeout) return repeat(thread);
  const Outlook outlook = outlook_of_read(machine, thread);
  long ready = outlook == Outlook::ready ? 1 : 0;
  if (outlook == Outlook::unknown) {
    const pollfd question{.fd = thread.tracee.int_arg(0), .events = POLLIN, .revents = 0};
    const Word no_time = thread.process->clock_pages + ClockPages::zero_offset;
    ready = thread.tracee.substitute(SYS_ppoll, {lend(machine, thread, question), 1, no_time, 0});
  }
  thread.is_readable = ready > 0;
  if (ready != 0) return repeat_in_place(thread);  // an error means that a signal is pending
  return await_transfer(machine, thread, *timeout,
                        kind == FileKind::outside ? "a named pipe or a device" : nullptr);
}

Next read_input(Machine& machine, Thread& thread, bool may_wait) {
  if (machine.streams->is_input_ready()) return Next::run;
  if (may_wait) return machine.hold(thread, Wait::input);
  finish(thread, thread.tracee.substitute(thread.tracee.call()));
  return machine.yield(thread);
}

Next read_signals(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if (tracee.number() != SYS_read) return report(machine, thread, "a signalfd");
  const long size = tracee.substitute(tracee.call());
  for (long at = 0; at < size; at += sizeof(signalfd_siginfo)) {
    auto record = tracee.get<signalfd_siginfo>(tracee.arg(1) + at);
    take_signal(machine, *thread.process, record);
    tracee.put(tracee.arg(1) + at, record);
  }
  return finish(thread, size);
}

Next read_file(Machine& machine, const Tracee& tracee) {
  if (!machine.spin_detector.is_suspicious()) return Next::run;
  const int descriptor = tracee.int_arg(0);
  const bool has_offset = tracee.number() == SYS_pread64 || tracee.number() == SYS_preadv;
  machine.spin_detector.note_read(tracee.link_of(descriptor),
                                  has_offset ? tracee.arg(3) : tracee.offset_of(descriptor));
  return Next::run;
}

Next on_read(Machine& machine, Thread& thread) {
  const int descriptor = thread.tracee.int_arg(0);
  const OpenFile file = open_file_of(machine, thread, descriptor);
  if (file.kind == FileKind::plain) return read_file(machine, thread.tracee);
  const Transfer transfer = transfer_of(thread.tracee);
  if (file.kind == FileKind::random) {
    return return_random_bytes(machine, thread, buffers_of(thread.tracee, transfer));
  }
  const bool may_wait = file.blocks_reads && !transfer.never_waits;
  if (file.kind == FileKind::input) return read_input(machine, thread, may_wait);
  if (may_wait && !thread.is_readable &&
      !(file.is_named_pipe && is_at_end_of_pipe(thread.tracee, descriptor))) {
    return await_readable(machine, thread, file.kind);
  }
  if (file.kind == FileKind::signals) return read_signals(machine, thread);
  if (file.is_inotify) return read_file_events(machine, thread);
  if (file.kind == FileKind::outside) {
    machine.note(Incident::Kind::outside, "read from a named pipe or a device");
  }
  auto& timers = thread.process->timer_files;
  if (const auto timer = timers.find(descriptor); timer != timers.end()) {
    timer->second->is_readable = false;
  }
  // Another thread may wait for room in this pipe or socket.
  if (file.kind != FileKind::events) ++machine.changes;
  return Next::run;
}

Next on_receive(Machine& machine, Thread& thread) {
  const OpenFile file = open_file_of(machine, thread, thread.tracee.int_arg(0));
  if (file.kind != FileKind::socket) return Next::run;
  const Transfer transfer = transfer_of(thread.tracee);
  const bool waits_for_all = (transfer.flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL &&
                             file.blocks_reads && !transfer.never_waits;
  if (!waits_for_all) return on_read(machine, thread);
  const std::optional<timeval> type = socket_option(machine, thread, SO_TYPE);
  if (!type) return repeat(thread);
  if (type->tv_sec != SOCK_STREAM) return on_read(machine, thread);
  const std::optional<Nanos> timeout = timeout_of(machine, thread, file.kind, SO_RCVTIMEO);
  if (!timeout) return repeat(thread);
  const long result = step_on_socket(machine, thread, transfer, SYS_recvfrom);
  return after_step(machine, thread, transfer, result, *timeout);
}

Next on_accept(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  const OpenFile file = open_file_of(machine, thread, tracee.int_arg(0));
  if (file.kind != FileKind::socket) return Next::run;
  if (file.blocks_reads && !thread.is_readable) return await_readable(machine, thread, file.kind);
  const long result = tracee.substitute(tracee.call());
  if (result >= 0) note_socket(machine);
  return finish(thread, result);
}

// The kernel moves the bytes, so a random device would yield real ones.
Next on_sendfile(Machine& machine, Thread& thread) {
  if (open_file_of(machine, thread, thread.tracee.int_arg(1)).kind != FileKind::plain) {
    return report(machine, thread, "a source that is not a file");
  }
  ++machine.changes;
  return Next::run;
}

// For splice() and tee(), whose target and flags are the given arguments.
template <int Target, int Flags>
Next on_splice(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  bool may_wait = (tracee.arg(Flags) & SPLICE_F_NONBLOCK) == 0;
  for (const int index : {0, Target}) {
    const OpenFile file = open_file_of(machine, thread, tracee.int_arg(index));
    if (file.kind == FileKind::plain) continue;
    // Callers fall back to read() and write() if a file does not support splicing.
    if (file.kind != FileKind::pipe && file.kind != FileKind::input) return finish(thread, -EINVAL);
    may_wait = may_wait && (index == 0 ? file.blocks_reads : file.blocks_writes);
  }
  const long result =
      tracee.substitute(tracee.call_with(Flags, tracee.arg(Flags) | SPLICE_F_NONBLOCK));
  if (result == -EAGAIN && may_wait) return await_transfer(machine, thread, never);
  if (result > 0) ++machine.changes;
  return finish(thread, result);
}

}  // namespace

std::vector<CallRule> transfer_rules() {
  return {{SYS_read, on_read},           {SYS_readv, on_read},          {SYS_pread64, on_read},
          {SYS_preadv, on_read},         {SYS_preadv2, on_read},        {SYS_recvfrom, on_receive},
          {SYS_recvmsg, on_receive},     {SYS_accept, on_accept},       {SYS_accept4, on_accept},
          {SYS_getrandom, on_getrandom}, {SYS_write, on_write},         {SYS_writev, on_write},
          {SYS_pwritev2, on_write},      {SYS_sendto, on_sendto},       {SYS_sendmsg, on_sendmsg},
          {SYS_sendfile, on_sendfile},   {SYS_splice, on_splice<2, 5>}, {SYS_tee, on_splice<1, 3>}};
}

}  // namespace bruit::sandbox
