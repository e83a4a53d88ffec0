// Interception: keeps one HTTP request from its server, and answers it in that server's place.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/http_reader.h"

namespace bruit::workbench {

struct KeptReply {
  std::string bytes{};
  bool closes = false;  // The server ends the connection after it.
};

class Interception {
 public:
  // The request begins with the client's next segment on that connection.
  Interception(std::uint64_t connection, KeptReply reply)
      : connection_(connection), reply_(std::move(reply)) {}

  // Call this for each segment that is sent. Returns whether it is a part of the request.
  bool takes(const sandbox::WirePacket& packet) {
    if (request_ || packet.connection != connection_ || packet.is_from_server ||
        packet.kind != sandbox::WirePacket::Kind::data) {
      return false;
    }
    reader_.add(packet.bytes);
    request_ = reader_.next();
    return true;
  }

  // Sends the reply once the request is complete.
  void act(sandbox::Segments& network) {
    if (!request_ || std::exchange(has_answered_, true)) return;
    network.answer(connection_, reply_.bytes, reply_.closes);
  }

  // Nothing until it is complete.
  const std::optional<HttpMessage>& request() const { return request_; }

 private:
  std::uint64_t connection_;
  KeptReply reply_;
  HttpReader reader_{HttpReader::Direction::requests};
  std::optional<HttpMessage> request_;
  bool has_answered_ = false;
};

}  // namespace bruit::workbench
