// A listening TCP or Unix socket.
#pragma once

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <string>
#include <string_view>

namespace bruit::agent {

namespace asio = boost::asio;
using ErrorCode = boost::system::error_code;
using Socket = asio::generic::stream_protocol::socket;

// Resolves HOST:PORT. Throws std::runtime_error, which names `flag`.
asio::ip::tcp::endpoint resolve_listen_address(asio::io_context& context, std::string_view flag,
                                               const std::string& address);

// The constructors throw std::runtime_error with a message for the user.
class Listener {
 public:
  using OnAccept = std::function<void(Socket)>;

  Listener(asio::io_context& context, const asio::ip::tcp::endpoint& endpoint, OnAccept on_accept);
  // Creates a socket for the owner and the group, in place of one that a dead process has left.
  Listener(asio::io_context& context, const std::string& path, OnAccept on_accept);
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;
  ~Listener();

  // The path, or the address with the real port.
  const std::string& name() const { return name_; }

 private:
  void listen(const asio::generic::stream_protocol::endpoint& endpoint);
  void accept();
  void adopt(Socket socket);

  asio::basic_socket_acceptor<asio::generic::stream_protocol> acceptor_;
  asio::steady_timer retry_;
  OnAccept on_accept_;
  std::string name_;
  bool is_tcp_;
};

}  // namespace bruit::agent
