// The HTTP endpoint for /metrics and /ready. Each connection carries one request.
#pragma once

#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "bruit/agent/server/listener.h"

namespace bruit::agent {

class Server;

// At the limit of connections the oldest is closed, so idle connections cannot block a scrape.
class MetricsEndpoint {
 public:
  explicit MetricsEndpoint(Server& server) : server_(server) {}

  void accept(Socket socket);

 private:
  struct Exchange;
  std::string respond(std::string_view request);

  Server& server_;
  std::list<std::weak_ptr<Exchange>> exchanges_;
};

}  // namespace bruit::agent
