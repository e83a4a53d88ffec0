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
  // The request begins with the client's next segment on that connection. A refusal does not depend
  // on the body, so a client that asks whether to send its body gets the refusal at once. Before
  // any other reply, such a client is told to continue.
  Interception(std::uint64_t connection, KeptReply reply, bool is_refusal = false)
      : connection_(connection), reply_(std::move(reply)), is_refusal_(is_refusal) {}

  // Call this for each segment that is sent. Returns whether it must not reach the server.
  bool takes(const sandbox::WirePacket& packet) {
    if (packet.connection != connection_ || packet.is_from_server ||
        packet.kind != sandbox::WirePacket::Kind::data) {
      return false;
    }
    if (request_) return is_refusal_;  // No server reads on after its "Connection: close".
    reader_.add(packet.bytes);
    request_ = reader_.next();
    return true;
  }

  // Sends the reply once the request is complete.
  void act(sandbox::Segments& network) {
    const HttpMessage* const begun = reader_.unfinished();
    const bool awaits_reply = begun != nullptr && begun->expects_continue;
    if (awaits_reply && !is_refusal_ && !std::exchange(has_continued_, true)) {
      network.answer(connection_, continue_reply, /*closes=*/false);
    }
    if ((request_ || (awaits_reply && is_refusal_)) && !std::exchange(has_answered_, true)) {
      network.answer(connection_, reply_.bytes, reply_.closes);
    }
  }

  // Nothing until it is complete.
  const std::optional<HttpMessage>& request() const { return request_; }

 private:
  std::uint64_t connection_;
  KeptReply reply_;
  bool is_refusal_;
  HttpReader reader_{HttpReader::Direction::requests};
  std::optional<HttpMessage> request_;
  bool has_continued_ = false;
  bool has_answered_ = false;
};

}  // namespace bruit::workbench
