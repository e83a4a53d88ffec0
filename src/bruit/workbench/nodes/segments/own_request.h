// OwnRequest: a request that bruit sends from the host of the load, on a connection of its own.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/interception.h"
#include "bruit/workbench/nodes/segments/load_requests.h"

namespace bruit::workbench {

class OwnRequest {
 public:
  explicit OwnRequest(WholeRequest request);

  // Connects at the first call, and sends the request at the first one after the server has
  // accepted. It closes the connection once the reply has ended.
  void advance(sandbox::Segments& network, core::Time now);
  void close(sandbox::Segments& network) const { network.close_client(record_.connection); }
  // For each packet that has arrived.
  void on_arrival(const sandbox::WirePacket& packet, core::Time now);

  bool owns(const sandbox::WirePacket& packet) const {
    return packet.connection == record_.connection;
  }
  // Whether the server has accepted or refused the connection.
  bool has_connected() const { return stage_ >= Stage::connected; }
  const WholeRequest& request() const { return request_; }
  const LoadRequest& record() const { return record_; }
  // What has arrived. It is cut short just beyond `raced_bytes_max`. It lacks "100 Continue",
  // because a client gets the reply only after it has sent its body.
  const KeptReply& reply() const { return reply_; }
  // Removes the bytes from reply(), for a caller that passes them on as they arrive.
  std::string take_reply() { return std::exchange(reply_.bytes, {}); }
  // That of the reply once its header is whole, and otherwise 0.
  unsigned status() const {
    return record_.ended || reader_.unfinished() == nullptr ? record_.status
                                                            : reader_.unfinished()->status;
  }

 private:
  enum class Stage : std::uint8_t { waiting, connecting, connected, sent, ended };

  WholeRequest request_;
  LoadRequest record_;
  Stage stage_ = Stage::waiting;
  HttpReader reader_{HttpReader::Direction::replies};
  KeptReply reply_;
};

}  // namespace bruit::workbench
