// Transport: carries messages between members. It listens, dials on demand, checks each peer's
// hello, and closes connections that are stalled or idle. It may lose any message.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/wire/binary_codec.h"
#include "bruit/mesh/connection.h"

namespace bruit::mesh::detail {

class Transport : public std::enable_shared_from_this<Transport> {
 public:
  // Called from the event loop, never within a call of the Transport, and never after stop().
  class Observer {
   public:
    virtual ~Observer() = default;
    virtual void on_message(core::NodeId from, const core::Message& message) = 0;
    // A name that is being dialled has these addresses, all of one family.
    virtual void on_resolved(const std::string& name,
                             const std::vector<std::string>& addresses) = 0;
    // dial() has reached the process `run` of `peer`, which may be this one.
    virtual void on_reached(const std::string& address, core::NodeId peer, std::uint64_t run) = 0;
    // There is a connection with `peer` again, after messages to it may have been lost.
    virtual void on_reconnected(core::NodeId peer) = 0;
    // The last connection with `peer` has failed, or the peer has closed it.
    virtual void on_disconnected(core::NodeId peer) = 0;
    // A message of `peer` is arriving slowly. The observer must not call the Transport from here.
    virtual void on_receiving(core::NodeId peer) = 0;
    // advertised() has changed.
    virtual void on_new_address() = 0;
    // The host no longer has the learned address. The next connection with a peer shows the new
    // one.
    virtual void on_lost_address() = 0;
    // The send queues to many peers have stayed long. It recurs while that lasts.
    virtual void on_long_queues() = 0;
  };

  // Listens at once. `options` are checked; all references stay valid until stop(). Throws Error.
  Transport(boost::asio::io_context& context, const Options& options, std::vector<Key> keys,
            Counters& counters, Observer& observer);
  // Sets what the hello says. It comes before start(). A new id closes all connections.
  void set_identity(core::NodeId self, std::uint64_t run);
  void start();
  void stop();

  // Queues the message. Without a connection to the member it dials `address`, unless that is
  // empty. A message to the member's own id needs a connection with another process of that id.
  void send(core::NodeId to, std::string_view address, core::Message message);
  // Starts to write what send() has queued.
  void flush();
  // Finds out which member is at `address`.
  void dial(const std::string& address);
  // Does not log that no member answers at `address`, unless that is a seed.
  void expect_silence(const std::string& address);
  void set_keys(std::vector<Key> keys);

  // Empty while a member that listens on a wildcard has met no peer.
  const std::string& advertised() const { return advertised_; }
  std::string listening() const;
  std::size_t connections() const;

 private:
  struct Waiting {
    core::Message message;
    core::Time since;
  };
  // A connection, and what is known of the peer at its other end.
  struct Link final : Connection::Observer, std::enable_shared_from_this<Link> {
    Transport* transport = nullptr;
    std::shared_ptr<Connection> connection;
    std::string dialled;               // empty if the peer dialled
    std::optional<core::NodeId> peer;  // until `is_greeted`, the member that is expected
    bool is_greeted = false;           // the peer's hello was accepted
    std::uint64_t run = 0;             // of that hello
    core::Time heard_at{};             // of its hello or its latest message
    bool reports_reached = false;
    std::vector<Waiting> waiting;  // for the TLS handshake

    void on_resolved(const std::vector<Tcp::endpoint>& endpoints) override;
    void on_secured() override;
    void on_frame(std::string_view frame) override;
    void on_failure(Connection::Failure failure, const std::string& cause) override;
  };

  void listen();
  void accept();
  void make_room();
  Link& add_link(TlsSession::Role role);
  Link* dial_link(const std::string& address);
  void transmit(Link& link, core::NodeId to, const core::Message& message);
  void report_addresses(const std::string& name, const std::vector<Tcp::endpoint>& endpoints);
  void secure(Link& link);
  void send_waiting(Link& holder, Link& carrier, core::NodeId to);
  void greet(Link& link, std::string_view frame);
  void receive(Link& link, std::string_view frame);
  void follow(Link& link, core::NodeId peer);
  void learn_address(const Link& link);
  void check_address(core::Time now);
  void report_reconnection(core::NodeId peer);
  void refuse(Link& link, const Refusal& refusal);
  void lose(Link& link, const std::string& cause);
  void drop(Link& link);
  void close_all();
  void unroute(const Link& link);
  void log_once(const std::string& subject, const std::string& line);
  void watch_within(Duration delay);
  void watch();
  void watch_queues(core::Time now);
  bool watch(Link& link, core::Time now);

  boost::asio::io_context& context_;
  const Options& options_;
  Hello hello_;
  Counters& counters_;
  Observer* observer_;  // null after stop()
  TlsContext tls_;
  core::BinaryCodec codec_;
  Tcp::acceptor acceptor_;
  Tcp::endpoint bound_;
  std::string advertised_;
  bool learns_address_ = false;
  std::optional<boost::asio::ip::address> learned_address_;  // unless it is one of loopback
  core::Time check_address_at_{};
  bool is_accepting_ = false;

  std::list<std::shared_ptr<Link>> links_;  // oldest first
  std::map<core::NodeId, Link*> routes_;    // the link on which to send to each member
  std::map<core::NodeId, core::Time>
      troubled_;                              // members that may have missed messages, since when
  std::map<std::string, core::Time> paused_;  // addresses that are not dialled until then
  std::set<std::string> logged_;
  std::string silent_address_;
  core::Time logged_since_;
  std::string encoded_;
  LongQueues long_queues_;  // has one sample of `routes_` for each watch()
  boost::asio::steady_timer timer_;
  core::Time watch_at_ = core::Time::max();
};

}  // namespace bruit::mesh::detail
