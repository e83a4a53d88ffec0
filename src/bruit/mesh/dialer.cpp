#include "bruit/mesh/dialer.h"

#include <algorithm>
#include <utility>

#include "bruit/mesh/keys.h"
#include "bruit/mesh/limits.h"

namespace bruit::mesh::detail {

Dialer::Dialer(boost::asio::io_context& context, Done done)
    : done_(std::move(done)), resolver_(context), timer_(context) {}

void Dialer::start(const Address& address) {
  boost::system::error_code is_name;
  const auto ip = boost::asio::ip::make_address(address.host, is_name);
  if (!is_name) {
    endpoints_.emplace_back(ip, address.port);
    attempt();
    return;
  }
  resolver_.async_resolve(address.host, std::to_string(address.port),
                          Tcp::resolver::numeric_service,
                          [self = shared_from_this()](const boost::system::error_code& error,
                                                      const Tcp::resolver::results_type& results) {
                            if (!self->done_) return;
                            for (const auto& result : results)
                              self->endpoints_.push_back(result.endpoint());
                            if (self->endpoints_.empty()) {
                              self->finish(nullptr, error.message());
                            } else {
                              self->choose_first();
                              self->attempt();
                            }
                          });
}

// The resolver puts the nearest address first, which for a name of all members is this member's.
void Dialer::choose_first() {
  const Tcp preferred = endpoints_.front().protocol();
  const auto others = std::ranges::stable_partition(
      endpoints_, [&](const Tcp::endpoint& endpoint) { return endpoint.protocol() == preferred; });
  choices_ = endpoints_.size() - others.size();
  const auto first = static_cast<std::ptrdiff_t>(random_number() % choices_);
  std::rotate(endpoints_.begin(), endpoints_.begin() + first, others.begin());
}

void Dialer::attempt() {
  if (attempts_.size() == limits::dial_attempts) {
    boost::system::error_code ignored;
    attempts_[1]->close(ignored);
    attempts_.erase(attempts_.begin() + 1);
  }
  const auto socket = attempts_.emplace_back(std::make_shared<Tcp::socket>(timer_.get_executor()));
  socket->async_connect(
      endpoints_[started_++ % endpoints_.size()],
      [self = shared_from_this(), socket](const boost::system::error_code& error) {
        self->on_connect(socket, error);
      });
  timer_.expires_after(limits::dial_stagger);
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (!error && self->done_) self->attempt();
  });
}

void Dialer::on_connect(const std::shared_ptr<Tcp::socket>& socket,
                        const boost::system::error_code& error) {
  if (std::erase(attempts_, socket) == 0) return;
  if (!error) {
    finish(socket.get(), {});
  } else if (started_ < endpoints_.size()) {
    attempt();
  } else if (attempts_.empty()) {
    finish(nullptr, error.message());
  }
}

void Dialer::finish(Tcp::socket* socket, const std::string& error) {
  const Done done = std::move(done_);
  cancel();
  done(socket, error);
}

void Dialer::cancel() {
  done_ = nullptr;
  resolver_.cancel();
  timer_.cancel();
  boost::system::error_code ignored;
  for (const auto& socket : std::exchange(attempts_, {})) socket->close(ignored);
}

}  // namespace bruit::mesh::detail
