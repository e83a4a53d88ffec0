// NameLookup: resolves a host name without blocking the event loop or the lookup of another name.
//
// getaddrinfo() can hang and cannot be interrupted. Asio's asynchronous resolver runs all lookups
// on one thread, and its io_context joins that thread. Here each name has a detached thread
// instead, which all lookups of that name in the process share.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "bruit/mesh/address.h"

namespace bruit::mesh::detail {

class NameLookup {
 public:
  struct Result {
    std::vector<boost::asio::ip::tcp::endpoint> endpoints;
    std::string error;  // if there is no endpoint
  };
  using Done = std::function<void(Result)>;

  // Posts `done` to `context`, which outlives this object and has work until then.
  NameLookup(boost::asio::io_context& context, const Address& address, Done done);
  // Returns at once. `done` is not called afterwards, and no other thread touches the context.
  ~NameLookup();
  NameLookup(const NameLookup&) = delete;
  NameLookup& operator=(const NameLookup&) = delete;

 private:
  struct Waiter;
  class Registry;

  std::shared_ptr<Registry> registry_;
  std::shared_ptr<Waiter> waiter_;
};

}  // namespace bruit::mesh::detail
