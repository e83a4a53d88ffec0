#include "bruit/serve/server.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <chrono>
#include <csignal>
#include <exception>
#include <optional>
#include <stdexcept>
#include <utility>

#include "bruit/platform/processes.h"

namespace bruit::serve {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using asio::ip::tcp;

constexpr auto pause_without_descriptors = std::chrono::milliseconds(100);

constexpr auto outcome = asio::as_tuple(asio::use_awaitable);

template <typename Body>
http::message_generator with_head(http::response<Body> message, bool head_only) {
  message.prepare_payload();
  if (!head_only) return message;
  http::response<http::empty_body> head(message.base());
  return head;
}

// The response as bytes. A file that is not there becomes 404, whoever removed it.
http::message_generator to_message(Response response, unsigned version, bool keep_alive,
                                   bool head_only) {
  const auto prepare = [&](auto& message) {
    message.set(http::field::content_type, response.content_type);
    message.set(http::field::cache_control, "no-store");
    message.set("Content-Security-Policy", response.policy);
    message.set("X-Content-Type-Options", "nosniff");
    message.set("Referrer-Policy", "no-referrer");  // The URL of a page has the token.
    message.keep_alive(keep_alive);
  };
  if (const auto* path = std::get_if<std::filesystem::path>(&response.body)) {
    beast::error_code error;
    http::file_body::value_type file;
    file.open(path->c_str(), beast::file_mode::scan, error);
    if (!error) {
      http::response<http::file_body> message{
          std::piecewise_construct, std::make_tuple(std::move(file)),
          std::make_tuple(static_cast<http::status>(response.status), version)};
      prepare(message);
      return with_head(std::move(message), head_only);
    }
    return to_message(text_response(404, fmt::format("{}\n", error.message())), version, keep_alive,
                      head_only);
  }
  http::response<http::string_body> message{static_cast<http::status>(response.status), version,
                                            std::move(std::get<std::string>(response.body))};
  prepare(message);
  return with_head(std::move(message), head_only);
}

Request to_request(const http::request<http::string_body>& message) {
  Request request;
  const auto method = message.method();
  request.method = method == http::verb::get || method == http::verb::head ? Method::get
                   : method == http::verb::post                            ? Method::post
                                                                           : Method::other;
  request.target = message.target();
  request.host = message[http::field::host];
  request.content_type = message[http::field::content_type];
  request.body = message.body();
  return request;
}

// What is wrong with a request that could not be read; nothing if there is nobody to tell.
std::optional<Response> describe(const beast::error_code& error) {
  if (error == http::error::body_limit) {
    return text_response(
        413, fmt::format("The request body exceeds the limit of {} bytes.\n", Server::body_limit));
  }
  if (error == http::error::header_limit) {
    return text_response(431, fmt::format("The request header exceeds the limit of {} bytes.\n",
                                          Server::header_limit));
  }
  const bool not_http = error.category() == make_error_code(http::error::bad_method).category();
  if (!not_http || error == http::error::end_of_stream || error == http::error::partial_message) {
    return std::nullopt;
  }
  return text_response(400, fmt::format("The request is not valid HTTP: {}\n", error.message()));
}

}  // namespace

class Server::Implementation {
 public:
  Implementation(const ServerOptions& options, Handler handler, TakesLong takes_long)
      : timeout_(options.timeout),
        handler_(std::move(handler)),
        takes_long_(std::move(takes_long)),
        workers_(options.workers),
        slow_workers_(options.slow_workers) {
    const auto where = fmt::format("{}:{}", options.address, options.port);
    beast::error_code error;
    const auto address = asio::ip::make_address(options.address, error);
    if (error) {
      throw std::invalid_argument(fmt::format(
          "{} is not a valid address; expected one like 127.0.0.1 or ::1", options.address));
    }
    const tcp::endpoint endpoint(address, options.port);
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (error) {
      const bool is_port_wrong =
          error == asio::error::address_in_use || error == asio::error::access_denied;
      throw std::runtime_error(fmt::format(
          "cannot listen on {}: {}. Choose another {}", where, error.message(),
          is_port_wrong ? "port with --port (0: any free port)" : "address with --listen"));
    }
  }

  std::string address() const {
    const auto endpoint = acceptor_.local_endpoint();
    return endpoint.address().is_v6()
               ? fmt::format("[{}]:{}", endpoint.address().to_string(), endpoint.port())
               : fmt::format("{}:{}", endpoint.address().to_string(), endpoint.port());
  }

  void run() {
    asio::co_spawn(context_, accept(), asio::detached);
    context_.run();
    slow_workers_.join();
    workers_.join();
  }

  void stop() {
    context_.stop();
    slow_workers_.stop();
    workers_.stop();
  }

  void stop_at_signals() {
    signals_.add(SIGINT);
    signals_.add(SIGTERM);
    signals_.async_wait([this](const beast::error_code& error, int) {
      if (error) return;
      signals_.clear();
      stop();
    });
  }

 private:
  asio::awaitable<void> accept() {
    asio::steady_timer pause(context_);
    for (;;) {
      auto [error, socket] = co_await acceptor_.async_accept(outcome);
      if (error == asio::error::operation_aborted) co_return;
      if (error) {
        // No file descriptor is left, most likely. Who wants to connect waits in the queue until
        // there is one.
        pause.expires_after(pause_without_descriptors);
        co_await pause.async_wait(outcome);
        continue;
      }
      if (connections_ >= connections_max) continue;  // whoever comes now is sent away
      asio::co_spawn(context_, serve(beast::tcp_stream(std::move(socket))), asio::detached);
    }
  }

  asio::awaitable<void> serve(beast::tcp_stream stream) {
    ++connections_;
    // Also when the context, and this coroutine with it, is destroyed.
    const std::shared_ptr<void> leave(nullptr, [this](void*) { --connections_; });
    beast::flat_buffer buffer;
    for (bool open = true; open;) {
      http::request_parser<http::string_body> parser;
      parser.header_limit(header_limit);
      parser.body_limit(body_limit);
      stream.expires_after(timeout_);
      const auto [error, size] = co_await http::async_read(stream, buffer, parser, outcome);
      if (error) {
        if (const auto told = describe(error)) {
          co_await write(stream, to_message(*told, 11, false, false));
        }
        break;
      }
      const auto message = parser.release();
      const bool head_only = message.method() == http::verb::head;
      Request request = to_request(message);
      std::shared_ptr<void> place;  // until the last byte has gone
      std::optional<Response> response;
      if (takes_long_ && takes_long_(request)) {
        place = take_slow_place();
        if (place == nullptr) {
          response = error_response(
              503,
              fmt::format("the server is busy with {} simulations or checks; try again in a moment",
                          slow_answers_max));
        }
      }
      if (!response) {
        response = co_await make_response(std::move(request), place != nullptr,
                                          stream.socket().native_handle());
      }
      auto bytes =
          to_message(*std::move(response), message.version(), message.keep_alive(), head_only);
      open = bytes.keep_alive();
      if (!co_await write(stream, std::move(bytes))) break;
    }
    beast::error_code ignored;
    stream.socket().shutdown(tcp::socket::shutdown_both, ignored);
  }

  // Part by part, so that a large file has its time on a slow line. False if the reader has gone.
  asio::awaitable<bool> write(beast::tcp_stream& stream, http::message_generator message) {
    while (!message.is_done()) {
      beast::error_code error;
      const auto part = message.prepare(error);
      if (error) co_return false;
      stream.expires_after(timeout_);
      const auto [failure, written] = co_await stream.async_write_some(part, outcome);
      if (failure) co_return false;
      message.consume(written);
    }
    co_return true;
  }

  // Null if there is none.
  std::shared_ptr<void> take_slow_place() {
    if (slow_answers_ >= slow_answers_max) return nullptr;
    ++slow_answers_;
    return {this, [this](void*) { --slow_answers_; }};
  }

  // In one of the pools: it may take a while.
  asio::awaitable<Response> make_response(Request request, bool takes_long, int client) {
    auto& pool = takes_long ? slow_workers_ : workers_;
    // co_spawn() would put the end of each response behind those that have not begun.
    co_return co_await asio::async_initiate<decltype(asio::use_awaitable), void(Response)>(
        [&](auto on_response) {
          asio::post(pool, [this, takes_long, client, asked = std::move(request),
                            on_response = std::move(on_response)]() mutable {
            Response response = answer(asked, takes_long, client);
            const auto executor = asio::get_associated_executor(on_response);
            asio::post(executor, [response = std::move(response),
                                  on_response = std::move(on_response)]() mutable {
              std::move(on_response)(std::move(response));
            });
          });
        },
        asio::use_awaitable);
  }

  Response answer(const Request& request, bool takes_long, int client) const {
    if (takes_long) platform::lower_thread_priority();
    char byte = 0;
    const bool has_left =
        takes_long && ::recv(client, &byte, sizeof byte, MSG_PEEK | MSG_DONTWAIT) == 0;
    if (has_left) return text_response(408, "");
    try {
      return handler_(request);
    } catch (const std::exception& failure) {
      return error_response(500, failure.what());
    }
  }

  std::chrono::milliseconds timeout_;
  Handler handler_;
  TakesLong takes_long_;
  std::size_t connections_ = 0;
  std::size_t slow_answers_ = 0;
  asio::io_context context_{1};
  tcp::acceptor acceptor_{context_};
  asio::signal_set signals_{context_};
  // After the context, so that it is gone before: its last responses still go there.
  asio::thread_pool workers_;
  asio::thread_pool slow_workers_;
};

Server::Server(const ServerOptions& options, Handler handler, TakesLong takes_long)
    : implementation_(
          std::make_unique<Implementation>(options, std::move(handler), std::move(takes_long))) {}
Server::~Server() = default;
std::string Server::address() const { return implementation_->address(); }
void Server::run() { implementation_->run(); }
void Server::stop() { implementation_->stop(); }
void Server::stop_at_signals() { implementation_->stop_at_signals(); }

}  // namespace bruit::serve
