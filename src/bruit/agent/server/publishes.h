// PUBLISH and XADD: values on their way into the log, whose replies wait until they are durable.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "bruit/agent/protocol/request_parser.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Server;
class Session;

class Publishes {
 public:
  explicit Publishes(Server& server) : server_(server) {}

  // Each returns false if the request must wait. The session then gets a turn when it can proceed.
  bool try_publish(Session& session, Arguments arguments);
  bool try_xadd(Session& session, Arguments arguments);

 private:
  struct Pending {
    std::shared_ptr<Session> session;
    std::size_t bytes = 0;
    std::optional<std::size_t> receivers;  // The reply to PUBLISH. XADD replies with the id.
  };

  bool has_room(Session& session);
  void submit(Session& session, std::string_view topic, Arguments fields,
              std::optional<std::size_t> receivers);
  void complete(const mesh::PublishResult& result);

  Server& server_;
  std::deque<Pending> pending_;  // The mesh completes publishes in order.
  std::size_t pending_bytes_ = 0;
  std::unordered_map<const Session*, std::shared_ptr<Session>> waiting_for_room_;
  std::string buffer_;
};

}  // namespace bruit::agent
