// Dialer: resolves an address and opens one TCP connection, with staggered attempts (limits.h).
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/mesh/address.h"
#include "bruit/mesh/name_lookup.h"

namespace bruit::mesh::detail {

using Tcp = boost::asio::ip::tcp;

class Dialer : public std::enable_shared_from_this<Dialer> {
 public:
  // Receives the connected socket, or null and the cause.
  using Done = std::function<void(Tcp::socket* socket, const std::string& error)>;

  // Receives the addresses of a name, before the first attempt starts.
  using OnResolved = std::function<void(const std::vector<Tcp::endpoint>&)>;

  Dialer(boost::asio::io_context& context, OnResolved on_resolved, Done done);

  // Tries until an attempt succeeds, every address of the host has failed, or cancel() is called.
  // `done` is never called within this call.
  void start(const Address& address);
  // `done` is not called afterwards.
  void cancel();
  bool is_resolving() const { return lookup_.has_value(); }
  // Whether the host has several addresses of one family. The first attempt goes to a random one.
  bool had_choice() const { return choices_ > 1; }

 private:
  void look_up(const Address& address);
  void take_endpoints(NameLookup::Result result);
  void choose_first();
  void attempt();
  void on_connect(const std::shared_ptr<Tcp::socket>& socket,
                  const boost::system::error_code& error);
  void finish(Tcp::socket* socket, const std::string& error);

  boost::asio::io_context& context_;
  OnResolved on_resolved_;
  Done done_;
  std::optional<NameLookup> lookup_;
  boost::asio::steady_timer timer_;
  std::vector<Tcp::endpoint> endpoints_;
  std::vector<std::shared_ptr<Tcp::socket>> attempts_;
  std::size_t choices_ = 1, started_ = 0;
};

}  // namespace bruit::mesh::detail
