// What the handlers of calls on virtual sockets share.
#pragma once

#include <optional>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/open_files.h"

namespace bruit::sandbox {

struct SocketCall {
  Machine& machine;
  Thread& thread;
  Tracee& tracee;
  Network& network;
  Socket& socket;  // that argument 0 names
  bool blocks;     // The descriptor lacks O_NONBLOCK.

  Next finish(long result) const { return sandbox::finish(thread, result); }
  // Returns the socket's pending error, and clears it. It may take the place of the call.
  int take_error() const;
  Next fail() const { return finish(-take_error()); }
  // Reads one of the bytes of FarEnd::signal(), in place of the call.
  void take_signal_byte() const;
  // Notes a difference from Linux that is the same in every run. `what` follows the node's name.
  void remark(std::string what) const { machine.note(Incident::Kind::remark, std::move(what)); }
  // Parks the thread. `timeout` is SO_RCVTIMEO or SO_SNDTIMEO.
  Next wait(int timeout) const;
  // Parks the thread until its socket has a datagram, a connection or an error.
  Next await_signal_byte() const;
  // Makes the socket unwritable (far_end.h). It takes the place of the call, so finish() follows.
  void plug() const;

  // Returns 0 or a negative error. An IPv6 socket of UDP also sends to a sockaddr_in.
  int read_address(Word pointer, Word size, SocketAddress& address) const;
  // Returns `result`, which is that of a call with this address. If the call has failed for a limit
  // of the virtual network that a user may not expect, a note names that limit.
  int explained(int result, SocketAddress address) const;
  // Stores the address as far as it fits, and its size. Does nothing at a null pointer.
  void write_address(Word pointer, Word size_pointer, SocketAddress address) const;
};

// A HostRule's handler that leaves other descriptors to the next rule.
template <Next (*Handler)(const SocketCall&)>
std::optional<Next> on_virtual_socket(Machine& machine, Thread& thread) {
  const OpenFile file = open_file_of(machine, thread, thread.tracee.int_arg(0));
  Network& network = *machine.network();
  Socket* const socket = network.find(file.socket);
  if (socket == nullptr) return std::nullopt;
  return Handler({machine, thread, thread.tracee, network, *socket, file.blocks_reads});
}

}  // namespace bruit::sandbox
