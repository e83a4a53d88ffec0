#include "bruit/agent/server/monitoring/metrics_endpoint.h"

#include <fmt/format.h>

#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "bruit/agent/server/monitoring/reports.h"
#include "bruit/agent/server/server.h"

namespace bruit::agent {
namespace {

constexpr std::size_t exchanges_max = 32;
constexpr std::size_t http_request_bytes_max = 8 * kibibyte;
constexpr std::chrono::seconds exchange_timeout{10};

}  // namespace

struct MetricsEndpoint::Exchange {
  explicit Exchange(Socket accepted)
      : socket(std::move(accepted)), deadline(socket.get_executor(), exchange_timeout) {}

  static void abort(const std::weak_ptr<Exchange>& exchange) {
    ErrorCode ignored;
    if (const auto alive = exchange.lock()) alive->socket.close(ignored);
  }

  Socket socket;
  asio::steady_timer deadline;
  std::string bytes;
};

void MetricsEndpoint::accept(Socket socket) {
  exchanges_.remove_if([](const auto& exchange) { return exchange.expired(); });
  if (exchanges_.size() >= exchanges_max) {
    Exchange::abort(exchanges_.front());
    exchanges_.pop_front();
  }
  const auto exchange = std::make_shared<Exchange>(std::move(socket));
  exchanges_.push_back(exchange);
  exchange->deadline.async_wait([weak = exchanges_.back()](ErrorCode) { Exchange::abort(weak); });
  asio::async_read_until(exchange->socket,
                         asio::dynamic_buffer(exchange->bytes, http_request_bytes_max), "\r\n\r\n",
                         [this, exchange](ErrorCode error, std::size_t) {
                           if (error) return;
                           exchange->bytes = respond(exchange->bytes);
                           asio::async_write(exchange->socket, asio::buffer(exchange->bytes),
                                             [exchange](ErrorCode, std::size_t) {});
                         });
}

std::string MetricsEndpoint::respond(std::string_view request) {
  const std::string_view method = request.substr(0, request.find(' '));
  const auto response = [&](std::string_view status, const std::string& body) {
    return fmt::format(
        "HTTP/1.1 {}\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"
        "Content-Length: {}\r\nAllow: GET, HEAD\r\nConnection: close\r\n\r\n{}",
        status, body.size(), method == "HEAD" ? "" : body);
  };
  if (method != "GET" && method != "HEAD") return response("405 Method Not Allowed", "Use GET.\n");
  const std::string_view rest = request.substr(method.size() + 1);
  const std::string_view path = rest.substr(0, rest.find_first_of(" ?\r"));
  if (path == "/metrics") {
    return response("200 OK", metrics_report(server_.mesh().status(), server_.measure_clients(),
                                             server_.command_counts(), server_.config()));
  }
  if (path != "/ready") return response("404 Not Found", "The paths are /metrics and /ready.\n");
  const std::string problem = reason_not_ready(server_.mesh().status());
  return problem.empty() ? response("200 OK", "ready\n")
                         : response("503 Service Unavailable", problem + "\n");
}

}  // namespace bruit::agent
