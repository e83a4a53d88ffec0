// LoadRequests: the HTTP/1 requests of an application's load, as they and their replies are sent.
// Times count from the start of the run.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/nodes/segments/http_reader.h"
#include "bruit/workbench/options/secrets.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

// All that bruit needs to send a request itself. It is never stored, because it may have secrets.
struct WholeRequest {
  std::string label{};
  sandbox::SocketAddress server{};
  std::string bytes{};
  bool is_head = false;
  bool keeps_alive = false;
  bool only_reads = false;  // as in LoadRequest
};

class LoadRequests {
 public:
  static constexpr std::size_t requests_max = 50'000;

  // No label has one of the secrets.
  explicit LoadRequests(Secrets secrets) : secrets_(std::move(secrets)) {}

  // For each segment of a connection that the load has opened.
  void on_send(const sandbox::WirePacket& packet);

  const std::vector<LoadRequest>& requests() const { return requests_; }
  // By position in requests(): those that are complete, are not too large, and have no whole reply.
  const std::map<std::size_t, WholeRequest>& open() const { return open_; }

 private:
  struct Awaited {
    bool is_head = false;
    std::size_t index = 0;  // It is `requests_max` for a request that is not recorded.
  };
  struct Connection {
    HttpReader requests{HttpReader::Direction::requests};
    HttpReader replies{HttpReader::Direction::replies};
    std::deque<Awaited> awaited{};
  };

  void take_requests(Connection& connection, const sandbox::WirePacket& packet);
  void take_replies(Connection& connection, const sandbox::WirePacket& packet);

  Secrets secrets_;
  std::map<std::uint64_t, Connection> connections_;
  std::vector<LoadRequest> requests_;
  std::map<std::size_t, WholeRequest> open_;
  std::string latest_values_;                // of the latest request
  std::optional<HttpMessage> latest_reply_;  // to that request
};

// Sets what the reply tells. There is none if the connection has ended before.
void end_request(LoadRequest& request, const std::optional<HttpMessage>& reply, core::Duration now);

}  // namespace bruit::workbench
