// Connection: frames over TLS over one TCP socket, with two bounded send queues and its own
// liveness check (limits.h). It knows nothing of the contents of the frames.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/mesh/dialer.h"
#include "bruit/mesh/frames.h"
#include "bruit/mesh/queues/long_queues.h"
#include "bruit/mesh/tls.h"

namespace bruit::mesh::detail {

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  enum class Failure { broken, handshake, oversized_frame };
  // Frames keep their order within a lane. Lanes that both have frames share the connection
  // equally, by bytes, and `sync` starts.
  enum class Lane : std::uint8_t { sync, stream };

  // Called from the event loop, never within a call of the Connection, and never after close().
  class Observer {
   public:
    virtual ~Observer() = default;
    virtual void on_resolved(const std::vector<Tcp::endpoint>& endpoints) = 0;  // a dialled name
    virtual void on_secured() = 0;  // the peer has proved that it holds a key
    virtual void on_frame(std::string_view frame) = 0;
    virtual void on_failure(Failure failure, const std::string& cause) = 0;  // it is closed
  };

  // `tls` and `observer` stay valid until close().
  Connection(boost::asio::io_context& context, const TlsContext& tls, TlsSession::Role role,
             Observer& observer);
  void dial(const Address& address);
  void adopt(Tcp::socket socket);
  void close();

  // Queues a frame, unless its lane is_full(). A large one may leave at once. Requires
  // is_secured().
  void send(std::string_view frame, Lane lane);
  bool is_full(Lane lane) const;
  // Starts to write what is queued.
  void flush();

  enum class Health { quiet, busy, stalled, idle };
  // Sends an acknowledgement if one is due. Must be called regularly while it returns `busy`.
  Health watch(core::Time now);
  // Samples the delay of the lanes and of the socket's own queue. See LongQueues::delay_min.
  bool has_long_queue(core::Time now);
  // Does not count `pause`, during which this process did not run, against the peer.
  void excuse(Duration pause, core::Time now);
  // When the connection was last created, resolved, connected or secured. During the lookup of a
  // name it is the present, because the dialer has its own time limit for that.
  core::Time advanced_at() const;

  bool had_choice_of_address() const { return dialer_ && dialer_->had_choice(); }
  // Whether a frame is unfinished, and bytes of it have arrived since the previous call.
  bool take_progress() { return std::exchange(has_read_, false) && frames_.has_partial_frame(); }
  bool is_secured() const { return tls_.is_established(); }
  const std::optional<KeyIdentity>& key() const { return tls_.key(); }
  const Tcp::endpoint& local() const { return local_; }
  const Tcp::endpoint& remote() const { return remote_; }

 private:
  struct Queue {
    std::deque<std::string> chunks;  // of frames, not encrypted yet
    std::size_t bytes = 0;
    std::size_t served = 0;  // the bytes that have left since the other queue was last empty
  };

  std::string take_chunk();
  void enqueue(std::string_view frame, Queue& queue);
  bool write();
  void end_write();
  void read();
  void on_read(std::size_t size);
  void take_frames(bool has_new_plain, core::Time now);
  void on_written(const boost::system::error_code& error);
  void fail(Failure failure, const std::string& cause);

  boost::asio::io_context& context_;
  Observer* observer_;  // null after close()
  TlsSession::Role role_;
  TlsSession tls_;
  std::shared_ptr<Dialer> dialer_;
  Tcp::socket socket_;
  Tcp::endpoint local_, remote_;

  std::vector<char> incoming_;
  FrameReader frames_;
  bool has_read_ = false;
  std::size_t handshake_bytes_ = 0;
  std::array<Queue, 2> queues_;  // by lane
  std::string outgoing_;         // being written, if not empty
  std::uint64_t written_ = 0;    // all bytes before `outgoing_`; the socket has taken them
  QueueDelay queue_delay_;       // counts bytes as `written_` does

  core::Time active_at_, advanced_at_;
  std::optional<core::Time> first_written_at_, unanswered_since_, unacknowledged_since_;
  Duration round_trip_{};  // of the handshake
};

}  // namespace bruit::mesh::detail
