// System calls that send or receive on the sockets of the virtual network.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/handlers/sockets/control_messages.h"
#include "bruit/sandbox/linux/handlers/sockets/socket_call.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/network/netlink.h"

namespace bruit::sandbox {
namespace {

constexpr Word ipv4_datagram_size_max = 65'507;
constexpr Word ipv6_datagram_size_max = 65'527;

bool has_many_messages(const Tracee& tracee) {
  return tracee.number() == SYS_sendmmsg || tracee.number() == SYS_recvmmsg;
}

// The address of the call's msghdr, or 0.
Word header_of(const Tracee& tracee) {
  const bool has_one = tracee.number() == SYS_sendmsg || tracee.number() == SYS_recvmsg;
  return has_one || has_many_messages(tracee) ? tracee.arg(1) : 0;
}

// sendmmsg() and recvmmsg() transfer one message at a time, which their callers must expect.
Next finish_transfer(const SocketCall& call, long size) {
  if (size < 0 || !has_many_messages(call.tracee)) return call.finish(size);
  call.tracee.put(call.tracee.arg(1) + offsetof(mmsghdr, msg_len), static_cast<unsigned>(size));
  return call.finish(1);
}

// Returns 0 or a negative error.
int send_udp(const SocketCall& call, std::string bytes) {
  const Tracee& tracee = call.tracee;
  Socket& socket = call.socket;
  const auto header =
      header_of(tracee) != 0 ? tracee.get<MessageHeader>(header_of(tracee)) : MessageHeader{};
  Buffer name{header.name, header.name_size};
  if (tracee.number() == SYS_sendto) name = {tracee.arg(4), static_cast<socklen_t>(tracee.arg(5))};
  if (name.address == 0 && socket.state != Socket::State::open) return -EDESTADDRREQ;
  SocketAddress to = socket.remote;
  if (const int error = name.address == 0 ? 0 : call.read_address(name.address, name.size, to)) {
    return error;
  }
  if (to.port == 0) return -EINVAL;
  if (bytes.size() > (to.is_ipv6 ? ipv6_datagram_size_max : ipv4_datagram_size_max))
    return -EMSGSIZE;
  const int level = to.is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP;
  Datagram datagram{
      .bytes = std::move(bytes),
      .time_to_live =
          socket.option(level, to.is_ipv6 ? IPV6_UNICAST_HOPS : IP_TTL, default_time_to_live),
      .type_of_service = socket.option<int>(level, to.is_ipv6 ? IPV6_TCLASS : IP_TOS)};
  if (!read_control_messages(call, header, datagram)) return -EINVAL;
  return call.explained(call.network.send_datagram(socket, to, std::move(datagram)), to);
}

Next send_datagram(const SocketCall& call, const Transfer& transfer) {
  Socket& socket = call.socket;
  auto bytes = gather(call.tracee, buffers_of(call.tracee, transfer), ipv6_datagram_size_max + 1);
  if (!bytes || bytes->size() > ipv6_datagram_size_max)
    return call.finish(bytes ? -EMSGSIZE : -EFAULT);
  const auto size = static_cast<long>(bytes->size());
  if (socket.protocol == Protocol::netlink) {
    if (!answer_netlink(call.network, socket, *bytes)) {
      call.remark("sent a netlink request that the virtual network does not support");
    }
    ++call.machine.changes;
    return finish_transfer(call, size);
  }
  if (socket.error != 0) return call.fail();
  if (socket.is_write_shut) return call.finish(-EPIPE);
  if ((transfer.flags & MSG_MORE) != 0)
    call.remark("used MSG_MORE, which joins no datagrams in the virtual network");
  const int error = send_udp(call, *std::move(bytes));
  if (error == 0) call.machine.spin_detector.note_output(call.thread.effort);
  return finish_transfer(call, error != 0 ? error : size);
}

// Ends or parks a call that cannot send now. Returns nothing if the connection takes bytes.
std::optional<Next> obstacle_to_sending(const SocketCall& call, bool may_wait, int flags) {
  Socket& socket = call.socket;
  const bool is_connecting = socket.state == Socket::State::connecting;
  if ((socket.state != Socket::State::open && !is_connecting) || socket.connection.has_sent_fin) {
    if (call.thread.transferred > 0) return finish_transfer(call, call.thread.transferred);
    if (socket.error == 0) socket.error = EPIPE;
    if (socket.error == EPIPE && (flags & MSG_NOSIGNAL) == 0) {
      ::syscall(SYS_tgkill, call.thread.process->pid, call.tracee.tid(), SIGPIPE);
    }
    return call.fail();
  }
  if (!is_connecting && socket.room_in_window() > 0) return std::nullopt;
  if (may_wait) return call.wait(SO_SNDTIMEO);
  call.plug();
  return call.finish(-EAGAIN);
}

void send_segments(const SocketCall& call, const std::string& bytes) {
  call.machine.spin_detector.note_output(call.thread.effort);
  for (std::size_t at = 0; at < bytes.size(); at += segment_size_max) {
    call.network.send(call.socket, WirePacket::Kind::data, bytes.substr(at, segment_size_max));
  }
}

Next send_on_socket(const SocketCall& call) {
  const Transfer transfer = transfer_of(call.tracee);
  if (call.socket.protocol != Protocol::tcp) return send_datagram(call, transfer);
  if ((transfer.flags & MSG_FASTOPEN) != 0) return call.finish(-EOPNOTSUPP);
  if ((transfer.flags & MSG_OOB) != 0)
    call.remark("sent urgent data, which the virtual network delivers as ordinary data");
  const bool may_wait = call.blocks && !transfer.never_waits;
  if (const auto next = obstacle_to_sending(call, may_wait, transfer.flags)) return *next;
  long& sent = call.thread.transferred;
  const auto bytes =
      gather(call.tracee, buffers_of(call.tracee, transfer, sent), call.socket.room_in_window());
  if (!bytes) return finish_transfer(call, sent > 0 ? sent : -EFAULT);
  send_segments(call, *bytes);
  sent += static_cast<long>(bytes->size());
  if (call.socket.room_in_window() == 0) {
    if (may_wait && !buffers_of(call.tracee, transfer, sent).empty()) return call.wait(SO_SNDTIMEO);
    call.plug();
  }
  return finish_transfer(call, sent);
}

// It may send fewer bytes than were asked for, as on Linux.
Next send_file(const SocketCall& call) {
  Tracee& tracee = call.tracee;
  const int source = tracee.int_arg(1);
  if (call.socket.protocol != Protocol::tcp ||
      open_file_of(call.machine, call.thread, source).kind != FileKind::plain) {
    return call.finish(-EINVAL);
  }
  if (const auto next = obstacle_to_sending(call, call.blocks, 0)) return *next;
  const Word offset =
      tracee.arg(2) != 0 ? tracee.get<Word>(tracee.arg(2)) : tracee.offset_of(source);
  const Descriptor file(::open(tracee.link_of(source).c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(std::min<Word>(tracee.arg(3), call.socket.room_in_window()), '\0');
  const ssize_t size = ::pread(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  if (size < 0) return call.finish(-errno);
  bytes.resize(size);
  send_segments(call, bytes);
  tracee.put(tracee.arg(2), offset + size);
  if (tracee.arg(2) == 0) tracee.substitute(SYS_lseek, {Word(source), offset + size, SEEK_SET});
  return call.finish(size);
}

// Fills in what a receiving call returns beside the bytes. A connection has no datagram.
void describe_message(const SocketCall& call, const Datagram* datagram, int flags) {
  const Tracee& tracee = call.tracee;
  Word name = tracee.number() == SYS_recvfrom ? tracee.arg(4) : 0;
  Word name_size = tracee.arg(5);
  if (const Word header = header_of(tracee)) {
    name = tracee.get<MessageHeader>(header).name;
    name_size = header + offsetof(MessageHeader, name_size);
    flags |= write_control_messages(call, header, datagram);
    tracee.put(header + offsetof(MessageHeader, flags), flags);
  }
  if (datagram != nullptr) return call.write_address(name, name_size, datagram->source);
  if (name != 0) tracee.put(name_size, socklen_t{0});
}

Datagram take_datagram(const SocketCall& call) {
  Datagram datagram = std::move(call.socket.datagrams.front());
  call.socket.datagrams.pop_front();
  call.take_signal_byte();
  return datagram;
}

Next receive_datagram(const SocketCall& call, const Transfer& transfer, bool may_wait) {
  Socket& socket = call.socket;
  if (socket.error != 0) return call.fail();
  if (socket.datagrams.empty()) {
    if (!may_wait) return call.finish(-EAGAIN);
    if (!socket.is_read_shut) return call.await_signal_byte();
    describe_message(call, nullptr, 0);
    return finish_transfer(call, 0);
  }
  const bool stays = (transfer.flags & MSG_PEEK) != 0;
  const Datagram datagram = stays ? socket.datagrams.front() : take_datagram(call);
  std::string_view rest = datagram.bytes;
  for (const Buffer& buffer : buffers_of(call.tracee, transfer)) {
    const std::string_view part = rest.substr(0, buffer.size);
    if (!call.tracee.write(buffer.address, part.data(), part.size())) return call.finish(-EFAULT);
    rest.remove_prefix(part.size());
  }
  describe_message(call, &datagram, rest.empty() ? 0 : MSG_TRUNC);
  const std::size_t left_out = (transfer.flags & MSG_TRUNC) != 0 ? 0 : rest.size();
  return finish_transfer(call, static_cast<long>(datagram.bytes.size() - left_out));
}

// Reads without blocking, and without the name of the far end.
long read_buffered(const SocketCall& call, const Transfer& transfer) {
  struct Request {
    MessageHeader header;
    std::array<Buffer, 48> buffers;
  };
  Request request{};
  const auto buffers = buffers_of(call.tracee, transfer, call.thread.transferred);
  request.header.buffer_count = std::min(buffers.size(), request.buffers.size());
  std::copy_n(buffers.begin(), request.header.buffer_count, request.buffers.begin());
  request.header.buffers =
      call.thread.process->clock_pages + ClockPages::scratch_offset + offsetof(Request, buffers);
  return call.tracee.substitute(SYS_recvmsg,
                                {call.tracee.arg(0), lend(call.machine, call.thread, request),
                                 Word((transfer.flags & MSG_PEEK) | MSG_DONTWAIT)});
}

// MSG_TRUNC discards the bytes of a connection. They are read into the scratch buffer, as far as
// they fit.
long discard_buffered(const SocketCall& call, const Transfer& transfer) {
  Word size = 0;
  for (const Buffer& buffer : buffers_of(call.tracee, transfer, call.thread.transferred)) {
    size += buffer.size;
  }
  return call.tracee.substitute(SYS_recvfrom,
                                {call.tracee.arg(0), lend(call.machine, call.thread, '\0'),
                                 std::min<Word>(size, ClockPages::scratch_size),
                                 Word((transfer.flags & MSG_PEEK) | MSG_DONTWAIT), 0, 0});
}

// Whether a call that has just received some bytes goes on.
bool wants_more(const SocketCall& call, const Transfer& transfer, bool may_wait) {
  const bool waits_for_all = may_wait && (transfer.flags & MSG_WAITALL) != 0;
  return (transfer.flags & MSG_PEEK) == 0 && (waits_for_all || (transfer.flags & MSG_TRUNC) != 0) &&
         !buffers_of(call.tracee, transfer, call.thread.transferred).empty();
}

Next receive_bytes(const SocketCall& call, const Transfer& transfer, bool may_wait) {
  Socket& socket = call.socket;
  if (socket.state == Socket::State::fresh || socket.state == Socket::State::listening ||
      (socket.is_disconnected && socket.error == 0)) {
    return call.finish(-ENOTCONN);
  }
  if ((transfer.flags & MSG_OOB) != 0) return call.finish(-EINVAL);
  const bool discards = (transfer.flags & MSG_TRUNC) != 0;
  const bool is_plain = transfer.flags_index == 0 ||
                        (call.tracee.number() == SYS_recvfrom && call.tracee.arg(4) == 0);
  if (is_plain && !may_wait && !discards && socket.error == 0 && !socket.is_read_shut) {
    return Next::run;
  }
  long& received = call.thread.transferred;
  const bool needs_bytes = received == 0 || (transfer.flags & MSG_WAITALL) != 0;
  if (may_wait && needs_bytes && !socket.is_read_shut &&
      outlook_of_read(call.machine, call.thread) == Outlook::nothing) {
    return call.wait(SO_RCVTIMEO);
  }
  long result = discards ? discard_buffered(call, transfer) : read_buffered(call, transfer);
  if (result == -EAGAIN && socket.is_read_shut) result = 0;
  if (result == -EAGAIN && may_wait && needs_bytes) return call.wait(SO_RCVTIMEO);
  if (result < 0 && received == 0) return call.finish(result);
  received += std::max(result, 0L);
  // EPIPE follows the peer's FIN, after which reads return the end of the file.
  if (received == 0 && socket.error != 0 && socket.error != EPIPE) return call.fail();
  if (result > 0 && wants_more(call, transfer, may_wait)) return repeat(call.thread);
  describe_message(call, nullptr, 0);
  return finish_transfer(call, received);
}

Next receive_on_socket(const SocketCall& call) {
  const Transfer transfer = transfer_of(call.tracee);
  if ((transfer.flags & MSG_ERRQUEUE) != 0) {
    if (call.socket.option<int>(IPPROTO_IP, IP_RECVERR) != 0 ||
        call.socket.option<int>(IPPROTO_IPV6, IPV6_RECVERR) != 0) {
      call.remark("read the error queue of a socket, which is always empty in the virtual network");
    }
    return call.finish(-EAGAIN);
  }
  const bool may_wait = call.blocks && !transfer.never_waits;
  return call.socket.protocol == Protocol::tcp ? receive_bytes(call, transfer, may_wait)
                                               : receive_datagram(call, transfer, may_wait);
}

}  // namespace

std::vector<HostRule> socket_transfer_rules() {
  std::vector<HostRule> rules{{SYS_sendfile, on_virtual_socket<send_file>}};
  for (const long number :
       {SYS_write, SYS_writev, SYS_pwritev2, SYS_sendto, SYS_sendmsg, SYS_sendmmsg}) {
    rules.push_back({number, on_virtual_socket<send_on_socket>});
  }
  for (const long number :
       {SYS_read, SYS_readv, SYS_preadv2, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg}) {
    rules.push_back({number, on_virtual_socket<receive_on_socket>});
  }
  return rules;
}

}  // namespace bruit::sandbox
