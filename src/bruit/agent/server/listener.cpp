#include "bruit/agent/server/listener.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <cstdint>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/log.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {
namespace {

using Tcp = asio::ip::tcp;
using Local = asio::local::stream_protocol;

std::string endpoint_text(const Tcp::endpoint& endpoint) {
  const std::string host = endpoint.address().to_string();
  return fmt::format("{}:{}", endpoint.address().is_v6() ? "[" + host + "]" : host,
                     endpoint.port());
}

void remove_stale_socket(asio::io_context& context, const std::string& path) {
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0) return;
  if (!S_ISSOCK(status.st_mode)) {
    throw std::runtime_error(
        fmt::format("{} exists and is not a socket. Choose another --socket", path));
  }
  Local::socket probe(context);
  ErrorCode error;
  probe.connect(Local::endpoint(path), error);
  if (!error) {
    throw std::runtime_error(fmt::format(
        "another process is listening on {}. Stop it, or choose another --socket", path));
  }
  if (error == asio::error::connection_refused) ::unlink(path.c_str());
}

// The connection of a client whose host has vanished ends after five minutes without traffic. The
// system's default is over two hours.
void probe_when_idle(Socket& socket) {
  constexpr int idle_seconds = 150;
  constexpr int interval_seconds = 50;
  constexpr int probes = 3;
#ifdef TCP_KEEPIDLE
  constexpr int idle_option = TCP_KEEPIDLE;
#else
  constexpr int idle_option = TCP_KEEPALIVE;  // macOS
#endif
  const auto set = [&socket](int level, int option, int value) {
    ::setsockopt(socket.native_handle(), level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, idle_option, idle_seconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, interval_seconds);
  set(IPPROTO_TCP, TCP_KEEPCNT, probes);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
}

}  // namespace

Tcp::endpoint resolve_listen_address(asio::io_context& context, std::string_view flag,
                                     const std::string& address) {
  const std::size_t colon = address.rfind(':');
  const std::string port = address.substr(colon + 1);
  if (colon == std::string::npos || colon == 0 || !read_number<std::uint16_t>(port)) {
    throw std::runtime_error(fmt::format(
        "{} \"{}\" is not an address. Use HOST:PORT, such as 127.0.0.1:7410", flag, address));
  }
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  ErrorCode error;
  const auto results =
      Tcp::resolver(context).resolve(host, port, Tcp::resolver::numeric_service, error);
  if (error || results.empty()) {
    throw std::runtime_error(
        fmt::format("cannot resolve {} \"{}\": {}", flag, address, error.message()));
  }
  return results.begin()->endpoint();
}

Listener::Listener(asio::io_context& context, const Tcp::endpoint& endpoint, OnAccept on_accept)
    : acceptor_(context),
      retry_(context),
      on_accept_(std::move(on_accept)),
      name_(endpoint_text(endpoint)),
      is_tcp_(true) {
  listen(endpoint);
  const auto generic = acceptor_.local_endpoint();
  Tcp::endpoint bound;
  std::memcpy(bound.data(), generic.data(), generic.size());
  name_ = endpoint_text(bound);
}

Listener::Listener(asio::io_context& context, const std::string& path, OnAccept on_accept)
    : acceptor_(context),
      retry_(context),
      on_accept_(std::move(on_accept)),
      name_(path),
      is_tcp_(false) {
  constexpr std::size_t size_max = sizeof(sockaddr_un::sun_path) - 1;
  if (path.empty() || path.size() > size_max) {
    throw std::runtime_error(fmt::format(
        "the socket path \"{}\" must have 1 to {} bytes. Choose another --socket", path, size_max));
  }
  remove_stale_socket(context, path);
  listen(Local::endpoint(path));
}

Listener::~Listener() {
  if (!is_tcp_) ::unlink(name_.c_str());
}

void Listener::listen(const asio::generic::stream_protocol::endpoint& endpoint) {
  ErrorCode error;
  acceptor_.open(endpoint.protocol(), error);
  if (!error && is_tcp_) acceptor_.set_option(Socket::reuse_address(true), error);
  if (!error) acceptor_.bind(endpoint, error);
  // No client can connect before listen(), so the mode is in place in time.
  if (!error && !is_tcp_ && ::chmod(name_.c_str(), 0660) != 0) {
    error.assign(errno, boost::system::system_category());
  }
  if (!error) acceptor_.non_blocking(true, error);
  if (!error) acceptor_.listen(Socket::max_listen_connections, error);
  if (error) {
    throw std::runtime_error(
        fmt::format("cannot listen on {}: {}. Choose {}", name_, error.message(),
                    is_tcp_ ? "another address" : "a --socket in a directory that you can write"));
  }
  accept();
}

void Listener::accept() {
  acceptor_.async_accept([this](ErrorCode error, Socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (error) {
      log_client_event(fmt::format("cannot accept a client on {}: {}", name_, error.message()));
      // Without a pause, a lack of descriptors would make this loop take a whole core.
      constexpr std::chrono::milliseconds retry_delay(250);
      retry_.expires_after(retry_delay);
      return retry_.async_wait([this](ErrorCode cancelled) {
        if (!cancelled) accept();
      });
    }
    // A busy turn takes milliseconds, so one connection per turn would keep thousands of returning
    // clients waiting for longer than the restart window.
    constexpr int accepts_per_turn = 256;
    for (int count = 1; !error; ++count) {
      adopt(std::move(socket));
      if (count == accepts_per_turn) break;
      socket = acceptor_.accept(error);
    }
    accept();
  });
}

void Listener::adopt(Socket socket) {
  ErrorCode ignored;
  if (is_tcp_) {
    socket.set_option(Tcp::no_delay(true), ignored);
    probe_when_idle(socket);
  }
  socket.non_blocking(true, ignored);
  on_accept_(std::move(socket));
}

}  // namespace bruit::agent
