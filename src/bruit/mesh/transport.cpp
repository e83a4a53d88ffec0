#include "bruit/mesh/transport.h"

#include <fcntl.h>

#include <algorithm>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/system/system_error.hpp>
#include <chrono>
#include <utility>
#include <variant>

#include "bruit/mesh/address.h"
#include "bruit/mesh/limits.h"

namespace bruit::mesh::detail {
namespace {

// Each problem is logged once per peer. When this many are logged, the rest are only counted until
// the period has passed.
constexpr std::size_t logged_max = 256;
constexpr Duration logged_period = std::chrono::hours(1);

// It sends no packet. Binding alone would succeed on a host that allows foreign addresses, and
// listing the interfaces needs a kind of socket that the systemd unit forbids.
bool has_host_lost(const boost::asio::ip::address& ip, boost::asio::io_context& context) {
  namespace errc = boost::system::errc;
  const boost::asio::ip::udp::endpoint any_port(ip, 0);
  boost::asio::ip::udp::socket socket(context);
  boost::system::error_code error;
  socket.open(any_port.protocol(), error);
  if (error) return false;
  socket.bind(any_port, error);
  if (!error) socket.connect(socket.local_endpoint(error), error);
  return error == errc::address_not_available || error == errc::network_unreachable;
}

// Keeps the time that a message waited for a connection out of the RTT that it measures.
void restamp(core::Message& message, Duration waited) {
  std::visit(
      [waited](auto& kind) {
        if constexpr (requires { kind.header.echo_held; }) {
          kind.header.sent_at += waited;
          if (kind.header.echo) kind.header.echo_held += waited;
        }
      },
      message);
}

// A sync must get through a link that topics or updates have filled, because it is what repairs the
// keys then. A probe with counts stays behind the updates that it asks about.
Connection::Lane lane_of(const core::Message& message) {
  const auto* probe = std::get_if<core::keys::Probe>(&message);
  const bool is_of_sync = (probe != nullptr && probe->counts.empty()) ||
                          std::holds_alternative<core::keys::Receipt>(message) ||
                          std::holds_alternative<core::keys::Fetch>(message) ||
                          std::holds_alternative<core::keys::Page>(message);
  return is_of_sync ? Connection::Lane::sync : Connection::Lane::stream;
}

Refusal malformed(const std::string& cause) {
  return {&Counters::malformed,
          "it sent a frame that " + cause + ". Check that it runs a release of bruit."};
}

}  // namespace

Transport::Transport(boost::asio::io_context& context, const Options& options,
                     std::vector<Key> keys, Counters& counters, Observer& observer)
    : context_(context),
      options_(options),
      hello_{.cluster = options.cluster},
      counters_(counters),
      observer_(&observer),
      tls_(std::move(keys)),
      codec_(core::NodeId{}, options.cluster),
      acceptor_(context),
      logged_since_(clock_now()),
      timer_(context) {
  try {
    listen();
  } catch (const boost::system::system_error& error) {
    throw Error("Cannot listen on " + options.listen + ": " + error.code().message() +
                ". Choose a free port on an address of this host.");
  }
  learns_address_ = options.advertise.empty() && bound_.address().is_unspecified();
  if (learns_address_) return;
  const std::string& wanted = options.advertise.empty() ? options.listen : options.advertise;
  Address address = parse_address(wanted).value_or(Address{});
  if (address.port == 0) address.port = bound_.port();
  advertised_ = to_string(address);
}

void Transport::listen() {
  const Address address = parse_address(options_.listen).value_or(Address{});
  const auto flags = Tcp::resolver::passive | Tcp::resolver::numeric_service;
  const auto found =
      Tcp::resolver(context_).resolve(address.host, std::to_string(address.port), flags);
  const Tcp::endpoint endpoint = found.begin()->endpoint();
  acceptor_.open(endpoint.protocol());
  ::fcntl(acceptor_.native_handle(), F_SETFD, FD_CLOEXEC);
  acceptor_.set_option(Tcp::acceptor::reuse_address(true));
  boost::system::error_code ignored;
  if (endpoint.address().is_v6()) acceptor_.set_option(boost::asio::ip::v6_only(false), ignored);
  acceptor_.bind(endpoint);
  acceptor_.listen();
  bound_ = acceptor_.local_endpoint();
}

void Transport::set_identity(core::NodeId self, std::uint64_t run) {
  hello_.run = run;
  if (std::exchange(hello_.member, self.bits()) == self.bits()) return;
  codec_ = core::BinaryCodec(self, hello_.cluster);
  paused_.clear();
  close_all();
}

void Transport::start() { accept(); }

void Transport::stop() {
  flush();
  observer_ = nullptr;
  boost::system::error_code ignored;
  acceptor_.close(ignored);
  timer_.cancel();
  close_all();
}

void Transport::close_all() {
  routes_.clear();
  for (const auto& link : std::exchange(links_, {})) link->connection->close();
}

std::string Transport::listening() const {
  return to_string({bound_.address().to_string(), bound_.port()});
}

std::size_t Transport::connections() const {
  return static_cast<std::size_t>(std::ranges::count(links_, true, &Link::is_greeted));
}

void Transport::set_keys(std::vector<Key> keys) {
  tls_.set_keys(std::move(keys));
  paused_.clear();
  logged_.clear();
  for (const auto& link : std::vector(links_.begin(), links_.end())) {
    const auto& key = link->connection->key();
    if (!key || tls_.find(*key) != nullptr) continue;
    if (link->peer) troubled_[*link->peer] = clock_now();
    drop(*link);
  }
}

// --- Opening connections ---

Transport::Link& Transport::add_link(TlsSession::Role role) {
  Link& link = *links_.emplace_back(std::make_shared<Link>());
  link.transport = this;
  link.connection = std::make_shared<Connection>(context_, tls_, role, link);
  watch_within(limits::watch_interval);
  return link;
}

void Transport::accept() {
  is_accepting_ = true;
  acceptor_.async_accept(
      [self = shared_from_this()](const boost::system::error_code& error, Tcp::socket socket) {
        if (self->observer_ == nullptr) return;
        if (error) {
          self->log_once("accept", "Cannot accept a connection: " + error.message() +
                                       ". Check the limit on open files.");
          self->is_accepting_ = false;
          self->watch_within(limits::watch_interval);
          return;
        }
        self->make_room();
        self->add_link(TlsSession::Role::server).connection->adopt(std::move(socket));
        self->accept();
      });
}

// Closes the oldest incoming handshake, and prefers one that has not even named a key.
void Transport::make_room() {
  std::size_t handshakes = 0;
  Link* victim = nullptr;
  for (const auto& link : links_) {
    if (link->is_greeted || !link->dialled.empty()) continue;
    ++handshakes;
    if (victim == nullptr || (victim->connection->key() && !link->connection->key())) {
      victim = link.get();
    }
  }
  if (victim == nullptr || handshakes < options_.handshakes_max) return;
  ++counters_.handshakes_abandoned;
  drop(*victim);
}

Transport::Link* Transport::dial_link(const std::string& address) {
  const auto paused = paused_.find(address);
  if (paused != paused_.end() && clock_now() < paused->second) return nullptr;
  const auto parsed = parse_address(address);
  if (!parsed) return nullptr;
  Link& link = add_link(TlsSession::Role::client);
  link.dialled = address;
  link.connection->dial(*parsed);
  return &link;
}

// A name with several addresses is dialled anew each time. Otherwise the members that share it as
// their seed could settle into separate clusters.
void Transport::dial(const std::string& address) {
  const auto open = std::ranges::find_if(links_, [&](const auto& link) {
    return link->dialled == address &&
           !(link->is_greeted && link->connection->had_choice_of_address());
  });
  Link* link = open != links_.end() ? open->get() : dial_link(address);
  if (link == nullptr) return;
  link->reports_reached = true;
  if (!link->is_greeted || !link->peer) return;
  boost::asio::post(context_,
                    [self = shared_from_this(), address, peer = *link->peer, run = link->run] {
                      if (self->observer_ != nullptr)
                        self->observer_->on_reached(address, peer, run);
                    });
}

// A member with addresses of both families listens on one of them, presumably as this one does.
void Transport::report_addresses(const std::string& name,
                                 const std::vector<Tcp::endpoint>& endpoints) {
  const bool has_own_family =
      std::ranges::contains(endpoints, bound_.protocol(), &Tcp::endpoint::protocol);
  const Tcp family = has_own_family ? bound_.protocol() : endpoints.front().protocol();
  std::vector<std::string> addresses;
  for (const Tcp::endpoint& endpoint : endpoints) {
    if (endpoint.protocol() != family) continue;
    addresses.push_back(to_string(Address{endpoint.address().to_string(), endpoint.port()}));
  }
  observer_->on_resolved(name, addresses);
}

void Transport::expect_silence(const std::string& address) {
  if (!std::ranges::contains(options_.seeds, address)) silent_address_ = address;
}

// --- Sending ---

void Transport::send(core::NodeId to, std::string_view address, core::Message message) {
  const auto route = routes_.find(to);
  Link* link = route != routes_.end() ? route->second : nullptr;
  if (link != nullptr && link->connection->is_secured()) {
    transmit(*link, to, message);
    return;
  }
  if (to.bits() == hello_.member) return;
  if (link == nullptr || (link->dialled != address && !address.empty())) {
    link = dial_link(std::string(address));
  }
  if (link == nullptr) {
    troubled_[to] = clock_now();
    return;
  }
  link->peer = to;
  routes_[to] = link;
  if (link->waiting.size() == limits::waiting_messages) {
    link->waiting.erase(link->waiting.begin());
    troubled_[to] = clock_now();
  }
  link->waiting.push_back({std::move(message), clock_now()});
}

void Transport::transmit(Link& link, core::NodeId to, const core::Message& message) {
  const Connection::Lane lane = lane_of(message);
  if (link.connection->is_full(lane)) {
    ++counters_.messages_dropped;
    return;
  }
  codec_.encode(to, message, encoded_);
  link.connection->send(encoded_, lane);
  ++counters_.messages_sent;
  counters_.bytes_sent += encoded_.size();
  watch_within(limits::watch_interval);
}

void Transport::flush() {
  for (const auto& route : routes_) route.second->connection->flush();
}

// --- Events of a connection ---

void Transport::Link::on_resolved(const std::vector<Tcp::endpoint>& endpoints) {
  const auto alive = shared_from_this();
  transport->report_addresses(dialled, endpoints);
}

void Transport::Link::on_secured() {
  const auto alive = shared_from_this();
  transport->secure(*this);
}

void Transport::Link::on_frame(std::string_view frame) {
  const auto alive = shared_from_this();
  if (is_greeted) {
    transport->receive(*this, frame);
  } else {
    transport->greet(*this, frame);
  }
}

void Transport::Link::on_failure(Connection::Failure failure, const std::string& cause) {
  const auto alive = shared_from_this();
  if (failure == Connection::Failure::handshake) {
    transport->refuse(*this, {&Counters::wrong_key,
                              "the TLS handshake failed (" + cause +
                                  "). If it is a member, add the first key of each side's key "
                                  "file to the other's."});
  } else if (failure == Connection::Failure::oversized_frame) {
    transport->refuse(*this, malformed(cause));
  } else {
    transport->lose(*this, cause);
  }
}

// Waiting messages follow the hello at once, which saves a round trip. The hello names their
// receiver, so another member at that address closes the connection without reading them.
void Transport::secure(Link& link) {
  Hello hello = hello_;
  hello.receiver = link.peer.value_or(core::NodeId{}).bits();
  link.connection->send(encode_hello(hello), Connection::Lane::sync);  // nothing overtakes it there
  link.connection->flush();
  if (!link.peer) return;
  send_waiting(link, link, *link.peer);
  report_reconnection(*link.peer);
}

void Transport::send_waiting(Link& holder, Link& carrier, core::NodeId to) {
  const core::Time now = clock_now();
  for (Waiting& waiting : std::exchange(holder.waiting, {})) {
    if (now - waiting.since > limits::waiting_time) {
      troubled_[to] = now;
      continue;
    }
    restamp(waiting.message, now - waiting.since);
    transmit(carrier, to, waiting.message);
  }
  carrier.connection->flush();
}

void Transport::greet(Link& link, std::string_view frame) {
  const auto hello = decode_hello(frame);
  if (!hello) {
    refuse(link, malformed("is not a hello"));
    return;
  }
  if (const auto refusal = check_hello(hello_, *hello)) {
    refuse(link, *refusal);
    return;
  }
  const auto peer = core::NodeId::from_bits(hello->member);
  const bool is_unexpected = (link.peer && link.peer != peer) ||
                             (hello->receiver != 0 && hello->receiver != hello_.member);
  const bool is_this_process = hello->member == hello_.member && hello->run == hello_.run;
  if (is_unexpected || is_this_process) {
    drop(link);
    if (link.dialled.empty()) return;
    if (is_this_process) {
      observer_->on_reached(link.dialled, peer, hello->run);
    } else {
      dial(link.dialled);  // the roster may not know the member that has taken over the address
    }
    paused_[link.dialled] = clock_now() + limits::refusal_pause;
    return;
  }
  link.peer = peer;
  link.is_greeted = true;
  link.run = hello->run;
  link.heard_at = clock_now();
  if (!link.dialled.empty() && logged_.erase("dial " + link.dialled) > 0) {
    options_.log(LogLevel::info, "Connected to " + link.dialled + ".");
  }
  Link* const previous = std::exchange(routes_[peer], &link);
  if (previous != nullptr && !previous->connection->is_secured())
    send_waiting(*previous, link, peer);
  learn_address(link);
  if (link.reports_reached) observer_->on_reached(link.dialled, peer, link.run);
  report_reconnection(peer);
}

void Transport::receive(Link& link, std::string_view frame) {
  std::string cause = "names another sender";
  const auto received = codec_.decode(frame, cause);
  if (!received || received->from != link.peer) {
    refuse(link, malformed(cause));
    return;
  }
  ++counters_.messages_received;
  counters_.bytes_received += frame.size();
  watch_within(limits::watch_interval);
  follow(link, received->from);
  observer_->on_message(received->from, received->message);
}

// Two processes can share an id for a moment. Each must get the replies to its own messages, or it
// would never learn of the other. One process keeps its route, so that messages keep their order.
void Transport::follow(Link& link, core::NodeId peer) {
  link.heard_at = clock_now();
  Link*& route = routes_[peer];
  if (route == nullptr || route->run != link.run ||
      link.heard_at - route->heard_at > limits::route_quiet_time) {
    route = &link;
  }
}

// A loopback address serves only until a peer on another host is met.
void Transport::learn_address(const Link& link) {
  const boost::asio::ip::address ip = plain_address(link.connection->local());
  if (learned_address_ && *learned_address_ != ip && has_host_lost(*learned_address_, context_)) {
    learns_address_ = true;
  }
  if (!learns_address_ || (ip.is_v6() && bound_.address().is_v4())) return;
  learns_address_ = ip.is_loopback();
  if (learns_address_ && !advertised_.empty()) return;
  if (!ip.is_loopback()) learned_address_ = ip;
  const std::string address = to_string({ip.to_string(), bound_.port()});
  if (std::exchange(advertised_, address) != address) observer_->on_new_address();
}

// No peer can dial a member whose address has changed, so an idle one must notice that by itself.
void Transport::check_address(core::Time now) {
  if (!learned_address_ || now < check_address_at_) return;
  check_address_at_ = now + limits::address_check_interval;
  const boost::asio::ip::address learned = *learned_address_;
  if (!has_host_lost(learned, context_)) return;
  for (const auto& link : std::vector(links_.begin(), links_.end())) {
    if (link->is_greeted && plain_address(link->connection->local()) == learned) {
      lose(*link, "the host has lost its address");
    }
  }
  observer_->on_lost_address();
}

void Transport::report_reconnection(core::NodeId peer) {
  if (troubled_.erase(peer) > 0) observer_->on_reconnected(peer);
}

// --- Closing connections ---

void Transport::refuse(Link& link, const Refusal& refusal) {
  ++(counters_.*refusal.counter);
  const std::string peer =
      link.dialled.empty() ? plain_address(link.connection->remote()).to_string() : link.dialled;
  const std::string line = "Refused the peer at " + peer + ": " + refusal.text;
  log_once(refusal.counter == &Counters::wrong_key ? "key " + peer : line, line);
  if (!link.dialled.empty()) paused_[link.dialled] = clock_now() + limits::refusal_pause;
  drop(link);
}

void Transport::lose(Link& link, const std::string& cause) {
  if (link.peer) troubled_[*link.peer] = clock_now();
  const bool is_expected = link.dialled == silent_address_ && !link.peer;
  if (!link.dialled.empty() && !link.is_greeted && !is_expected) {
    ++counters_.dials_failed;
    paused_[link.dialled] = clock_now() + limits::redial_pause;
    log_once("dial " + link.dialled,
             "Cannot connect to " + link.dialled + ": " + cause + ". The member keeps trying.");
  }
  const std::optional<core::NodeId> peer = link.is_greeted ? link.peer : std::nullopt;
  drop(link);
  if (!peer) return;
  boost::asio::post(context_, [self = shared_from_this(), peer = *peer] {
    if (self->observer_ != nullptr && !self->routes_.contains(peer)) {
      self->observer_->on_disconnected(peer);
    }
  });
}

void Transport::drop(Link& link) {
  link.connection->close();
  unroute(link);
  links_.remove_if([&](const auto& other) { return other.get() == &link; });
}

// Falls back on the newest other connection with the same member.
void Transport::unroute(const Link& link) {
  const auto route = link.peer ? routes_.find(*link.peer) : routes_.end();
  if (route == routes_.end() || route->second != &link) return;
  const auto other = std::find_if(links_.rbegin(), links_.rend(), [&](const auto& candidate) {
    return candidate.get() != &link && candidate->is_greeted && candidate->peer == link.peer;
  });
  if (other == links_.rend()) {
    routes_.erase(route);
  } else {
    route->second = other->get();
  }
}

void Transport::log_once(const std::string& subject, const std::string& line) {
  if (logged_.size() == logged_max && clock_now() - logged_since_ > logged_period) {
    logged_.clear();
    logged_since_ = clock_now();
  }
  if (logged_.size() < logged_max && logged_.insert(subject).second) {
    options_.log(LogLevel::warning, line);
  }
}

void Transport::watch_within(Duration delay) {
  const core::Time at = clock_now() + delay;
  if (at >= watch_at_) return;
  watch_at_ = at;
  timer_.expires_after(delay);
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (!error && self->observer_ != nullptr) self->watch();
  });
}

// A starved process that counted its own pauses would close each connection before it could use it.
void Transport::watch() {
  const core::Time now = clock_now();
  const Duration pause = now - std::min(std::exchange(watch_at_, core::Time::max()), now);
  for (const auto& link : links_) link->connection->excuse(pause, now);
  if (!is_accepting_) accept();
  std::erase_if(paused_, [now](const auto& paused) { return paused.second <= now; });
  std::erase_if(troubled_,
                [now](const auto& peer) { return now - peer.second > limits::idle_time; });
  bool is_busy = false;
  for (const auto& link : std::vector(links_.begin(), links_.end())) is_busy |= watch(*link, now);
  watch_within(is_busy ? limits::watch_interval : limits::watch_interval_idle);
  watch_queues(now);
  check_address(now);
  if (learned_address_) watch_within(check_address_at_ - now);
}

void Transport::watch_queues(core::Time now) {
  std::size_t count = 0;
  for (const auto& [peer, link] : routes_) {
    if (link->is_greeted && link->connection->has_long_queue(now)) ++count;
  }
  if (count > 0) watch_within(limits::watch_interval);
  if (long_queues_.sample(count, routes_.size(), now)) observer_->on_long_queues();
}

// Returns whether one of the link's short timers is running.
bool Transport::watch(Link& link, core::Time now) {
  if (!link.is_greeted) {
    if (now - link.connection->advanced_at() < options_.handshake_timeout) return true;
    if (link.dialled.empty()) ++counters_.handshakes_abandoned;
    lose(link, "it did not reply in time");
    return false;
  }
  const bool is_receiving = link.connection->take_progress();
  if (is_receiving && link.peer) observer_->on_receiving(*link.peer);
  const Connection::Health health = link.connection->watch(now);
  if (health == Connection::Health::idle) drop(link);
  if (health == Connection::Health::stalled) lose(link, "it stopped replying");
  return is_receiving || health == Connection::Health::busy;
}

}  // namespace bruit::mesh::detail
