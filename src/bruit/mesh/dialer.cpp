#include "bruit/mesh/dialer.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/mesh/keys.h"
#include "bruit/mesh/limits.h"

namespace bruit::mesh::detail {
namespace {

// A dial fails if its lookup takes longer, so that the member logs it. The lookup continues, and
// the next dial of the name waits for it again.
constexpr auto lookup_timeout = std::chrono::seconds(60);

}  // namespace

Dialer::Dialer(boost::asio::io_context& context, OnResolved on_resolved, Done done)
    : context_(context),
      on_resolved_(std::move(on_resolved)),
      done_(std::move(done)),
      timer_(context) {}

void Dialer::start(const Address& address) {
  boost::system::error_code is_name;
  const auto ip = boost::asio::ip::make_address(address.host, is_name);
  if (is_name) {
    look_up(address);
    return;
  }
  endpoints_.emplace_back(ip, address.port);
  attempt();
}

void Dialer::look_up(const Address& address) {
  lookup_.emplace(context_, address, [this](NameLookup::Result result) {
    shared_from_this()->take_endpoints(std::move(result));
  });
  timer_.expires_after(lookup_timeout);
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (!error && self->is_resolving()) self->finish(nullptr, "the lookup of its name hangs");
  });
}

void Dialer::take_endpoints(NameLookup::Result result) {
  lookup_.reset();
  endpoints_ = std::move(result.endpoints);
  if (endpoints_.empty()) {
    finish(nullptr, result.error);
    return;
  }
  on_resolved_(endpoints_);
  if (!done_) return;
  choose_first();
  attempt();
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
  lookup_.reset();
  timer_.cancel();
  boost::system::error_code ignored;
  for (const auto& socket : std::exchange(attempts_, {})) socket->close(ignored);
}

}  // namespace bruit::mesh::detail
