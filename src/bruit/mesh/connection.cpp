#include "bruit/mesh/connection.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "bruit/mesh/limits.h"
#include "bruit/mesh/queues/send_queue.h"

namespace bruit::mesh::detail {
namespace {

// The read buffer doubles whenever an authenticated peer fills it.
constexpr std::size_t read_size_min = 4 << 10;
constexpr std::size_t read_size_max = 256 << 10;
// Small frames share a chunk, and thus a TLS record and a system call.
constexpr std::size_t chunk_size = 64 << 10;
// A frame of this size fills a TLS record by itself, so it is not copied into a chunk unless it has
// to wait.
constexpr std::size_t large_frame_size = 16 << 10;

}  // namespace

Connection::Connection(boost::asio::io_context& context, const TlsContext& tls,
                       TlsSession::Role role, Observer& observer)
    : context_(context),
      observer_(&observer),
      role_(role),
      tls_(tls, role),
      socket_(context),
      incoming_(read_size_min),
      active_at_(clock_now()),
      advanced_at_(active_at_) {}

void Connection::dial(const Address& address) {
  dialer_ = std::make_shared<Dialer>(
      context_,
      [this](const std::vector<Tcp::endpoint>& endpoints) {
        const auto self = shared_from_this();
        advanced_at_ = clock_now();
        observer_->on_resolved(endpoints);
      },
      [this](Tcp::socket* socket, const std::string& error) {
        const auto self = shared_from_this();
        if (socket == nullptr) {
          fail(Failure::broken, error);
        } else {
          adopt(std::move(*socket));
        }
      });
  dialer_->start(address);
}

void Connection::adopt(Tcp::socket socket) {
  socket_ = std::move(socket);
  advanced_at_ = clock_now();
  // A socket that has failed already also fails the first read.
  boost::system::error_code ignored;
  ::fcntl(socket_.native_handle(), F_SETFD, FD_CLOEXEC);
  socket_.set_option(Tcp::no_delay(true), ignored);
  socket_.non_blocking(true, ignored);
#ifdef TCP_NOTSENT_LOWAT
  // The kernel would otherwise buffer megabytes of one lane, which the other cannot overtake.
  const int unsent_bytes_max = limits::message_bytes;
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes_max,
               sizeof unsent_bytes_max);
#endif
  local_ = socket_.local_endpoint(ignored);
  remote_ = socket_.remote_endpoint(ignored);
  if (role_ == TlsSession::Role::client) tls_.receive({}, frames_.input());
  flush();
  read();
}

void Connection::close() {
  observer_ = nullptr;
  if (dialer_) dialer_->cancel();
  boost::system::error_code ignored;
  socket_.close(ignored);
}

void Connection::fail(Failure failure, const std::string& cause) {
  Observer* observer = observer_;
  close();
  if (observer != nullptr) observer->on_failure(failure, cause);
}

void Connection::read() {
  socket_.async_read_some(
      boost::asio::buffer(incoming_),
      [self = shared_from_this()](const boost::system::error_code& error, std::size_t size) {
        if (error) self->fail(Failure::broken, error.message());
        if (self->observer_ != nullptr) self->on_read(size);
        if (self->observer_ != nullptr) self->read();
      });
}

void Connection::on_read(std::size_t size) {
  const core::Time now = clock_now();
  const bool was_secured = is_secured();
  std::string& plain = frames_.input();
  const std::size_t plain_before = plain.size();
  if (!tls_.receive({incoming_.data(), size}, plain)) {
    flush();  // the alert
    fail(is_secured() ? Failure::broken : Failure::handshake, tls_.error());
    return;
  }
  active_at_ = now;
  has_read_ = true;
  unanswered_since_.reset();
  if (!is_secured()) {
    handshake_bytes_ += size;
    flush();
    if (handshake_bytes_ > limits::handshake_bytes) fail(Failure::handshake, "it is too long");
    return;
  }
  if (size == incoming_.size() && size < read_size_max) incoming_.resize(2 * size);
  if (!was_secured) {
    round_trip_ = now - first_written_at_.value_or(now);
    advanced_at_ = now;
    observer_->on_secured();
  }
  take_frames(plain.size() > plain_before, now);
}

// All bytes but those of acknowledgements must be acknowledged, even a part of a frame.
void Connection::take_frames(bool has_new_plain, core::Time now) {
  const auto owe_acknowledgement = [&] {
    unacknowledged_since_ = unacknowledged_since_.value_or(now);
  };
  while (observer_ != nullptr) {
    const auto frame = frames_.next();
    if (!frame) break;
    if (frame->empty()) continue;
    owe_acknowledgement();
    observer_->on_frame(*frame);
  }
  if (!has_new_plain || frames_.has_partial_frame()) owe_acknowledgement();
  if (frames_.is_oversized()) fail(Failure::oversized_frame, "is too long");
}

bool Connection::is_full(Lane lane) const {
  return queues_[static_cast<std::size_t>(lane)].bytes >= limits::send_queue_bytes;
}

void Connection::enqueue(std::string_view frame, Queue& queue) {
  std::deque<std::string>& chunks = queue.chunks;
  if (chunks.empty() || chunks.back().size() + frame.size() > chunk_size) chunks.emplace_back();
  const std::size_t size_before = chunks.back().size();
  put_frame(chunks.back(), frame);
  queue.bytes += chunks.back().size() - size_before;
}

void Connection::send(std::string_view frame, Lane lane) {
  if (is_full(lane)) return;
  const bool is_large = frame.size() >= large_frame_size;
  if (is_large) flush();
  if (is_large && outgoing_.empty() && socket_.is_open()) {
    std::string length;
    put_frame_length(length, frame.size());
    tls_.send(std::move(length), frame);
    write();
  } else {
    enqueue(frame, queues_[static_cast<std::size_t>(lane)]);
  }
  unacknowledged_since_.reset();
  if (frame.empty()) return;
  active_at_ = clock_now();
  unanswered_since_ = unanswered_since_.value_or(active_at_);
}

// Returns the next chunk of the lane that has had less, or an empty one if both lanes are empty.
std::string Connection::take_chunk() {
  auto& [sync, stream] = queues_;
  if (sync.chunks.empty() || stream.chunks.empty()) sync.served = stream.served = 0;
  Queue& queue = !sync.chunks.empty() && sync.served <= stream.served ? sync : stream;
  if (queue.chunks.empty()) return {};
  std::string chunk = std::move(queue.chunks.front());
  queue.chunks.pop_front();
  queue.bytes -= chunk.size();
  queue.served += chunk.size();
  return chunk;
}

// Afterwards the lanes are empty, unless `outgoing_` is being written.
void Connection::flush() {
  if (!outgoing_.empty() || !socket_.is_open()) return;
  do {
    for (std::size_t bytes = 0; bytes < limits::message_bytes;) {
      const std::string chunk = take_chunk();
      if (chunk.empty()) break;
      tls_.send(chunk);  // after a failure the peer sends nothing, and the connection stalls
      bytes += chunk.size();
    }
  } while (write());
}

// Returns whether there was encrypted output, and the socket has taken all of it. An error recurs
// in the asynchronous write, which reports it.
bool Connection::write() {
  tls_.take_output(outgoing_);
  if (outgoing_.empty()) return false;
  if (!first_written_at_) first_written_at_ = clock_now();
  boost::system::error_code ignored;
  const std::size_t taken = socket_.write_some(boost::asio::buffer(outgoing_), ignored);
  if (taken == outgoing_.size()) {
    end_write();
    return true;
  }
  const auto all_at_once = [](const boost::system::error_code& error, std::size_t) {
    return error ? 0 : frame_size_max;
  };
  boost::asio::async_write(socket_, boost::asio::buffer(outgoing_) + taken, all_at_once,
                           [self = shared_from_this()](const boost::system::error_code& error,
                                                       std::size_t) { self->on_written(error); });
  return false;
}

// A hub's next connection gets a large buffer from the allocator while that is still in the cache.
void Connection::end_write() {
  written_ += outgoing_.size();
  outgoing_.clear();
  if (outgoing_.capacity() > chunk_size) outgoing_.shrink_to_fit();
}

void Connection::on_written(const boost::system::error_code& error) {
  end_write();
  if (error) fail(Failure::broken, error.message());
  flush();
}

core::Time Connection::advanced_at() const {
  return dialer_ && dialer_->is_resolving() ? clock_now() : advanced_at_;
}

bool Connection::has_long_queue(core::Time now) {
  std::uint64_t entered = written_ + outgoing_.size();
  for (const Queue& queue : queues_) entered += queue.bytes;
  const std::uint64_t in_socket = send_queue_size(socket_.native_handle());
  const Duration delay =
      queue_delay_.sample(entered, written_ - std::min(written_, in_socket), now);
  return delay >= LongQueues::delay_min + round_trip_;
}

void Connection::excuse(Duration pause, core::Time now) {
  advanced_at_ = std::min(advanced_at_ + pause, now);
  if (unanswered_since_) unanswered_since_ = std::min(*unanswered_since_ + pause, now);
}

Connection::Health Connection::watch(core::Time now) {
  if (unanswered_since_ && now - *unanswered_since_ > limits::stall_time + 4 * round_trip_) {
    return Health::stalled;
  }
  if (unacknowledged_since_ && now - *unacknowledged_since_ >= limits::ack_delay) {
    send({}, Lane::sync);
    flush();
  }
  if (unanswered_since_ || unacknowledged_since_) return Health::busy;
  return now - active_at_ > limits::idle_time ? Health::idle : Health::quiet;
}

}  // namespace bruit::mesh::detail
