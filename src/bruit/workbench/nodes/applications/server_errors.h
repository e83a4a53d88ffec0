// ServerErrors: whether a server has failed a request of the running step, as its packets show.
#pragma once

#include <cstdint>
#include <map>

#include "bruit/sandbox/virtual_network.h"

namespace bruit::workbench {

class ServerErrors {
 public:
  // Only the connections that the host of the steps opens from now on count.
  void begin_step() { *this = {}; }
  void on_packet(const sandbox::WirePacket& packet);

  // A server has replied with an HTTP status from 500 up, has reset a connection that it had
  // accepted, or has closed one instead of replying. Clients report the last like a reset.
  bool has_any() const { return has_any_; }

 private:
  enum class State : std::uint8_t { connecting, idle, awaits_reply };

  std::map<std::uint64_t, State> connections_;  // that the server has not closed
  bool has_any_ = false;
};

}  // namespace bruit::workbench
