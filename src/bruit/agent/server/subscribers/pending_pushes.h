// PendingPushes: the messages and keyspace events in one client's output that the client may not
// have received (socket_backlog.h). The restart window must repeat those after a stop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/agent/server/subscribers/socket_backlog.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class PendingPushes {
 public:
  explicit PendingPushes(bool is_tcp = false) : backlog_(is_tcp) {}

  // These two follow a push of `bytes` to the end of the output.
  void add_message(std::size_t bytes, mesh::Cursor cursor) { messages_.add(bytes, cursor); }
  void add_event(std::size_t bytes, mesh::Space database, std::string_view key, bool has_expired) {
    events_.add(bytes, {database, std::string(key), has_expired});
  }
  // The output gets a reply to XREAD from "$". Without all of it, the client has no id to resume
  // at.
  void add_read(std::string_view topic, const mesh::ReadOptions& range) {
    reads_.add(0, {std::string(topic), range});
  }

  bool empty() const { return messages_.empty() && events_.empty() && reads_.empty(); }
  bool has_unwritten() const {
    return messages_.has_unwritten() || events_.has_unwritten() || reads_.has_unwritten();
  }
  // The lowest cursor of the messages. It is linear in their number.
  std::optional<mesh::Cursor> earliest_message() const;
  // See SocketBacklog::oldest(). It is as of the latest forget_received().
  TurnClock::time_point oldest_write() const { return backlog_.oldest(); }

  // The socket has taken `bytes`, and at least `left` bytes of output follow; zero means none. It
  // reports the written pushes as sent, unless `mesh` is null. give_up() can still revoke that.
  void note_write(std::size_t bytes, std::size_t left, TurnClock::time_point now, mesh::Mesh* mesh);
  // Whether forget_received() is due to limit the memory. A call after each write would double the
  // system calls.
  bool has_grown() const { return written() >= 2 * kept_ + growth_min; }
  // `queued` is as in SocketBacklog::trim().
  void forget_received(std::size_t queued);
  // Reports all pushes as unsent.
  void give_up(mesh::Mesh& mesh) const;

 private:
  static constexpr std::size_t growth_min = 64;

  struct Event {
    mesh::Space database;
    std::string key;
    bool has_expired;
  };
  struct Read {
    std::string topic;
    mesh::ReadOptions range;
  };

  // Output of another kind between its pushes makes it keep those for a little longer.
  template <typename Push>
  struct Queue {
    struct Item {
      std::uint64_t extent;  // its bytes, or once it is written, an offset at or after its end
      Push push;
    };
    std::vector<Item> items;          // oldest first
    std::size_t written = 0;          // The socket has taken so many of the first items.
    std::size_t unwritten_bytes = 0;  // the sum over the others

    bool empty() const { return items.empty(); }
    bool has_unwritten() const { return written < items.size(); }
    void add(std::size_t bytes, Push push) {
      items.push_back({bytes, std::move(push)});
      unwritten_bytes += bytes;
    }
    template <typename Visit>
    void note_write(std::uint64_t end, std::size_t left, const Visit& visit);
    void forget_until(std::uint64_t received);
  };

  std::size_t written() const {
    return messages_.written + events_.written + reads_.written + backlog_.size();
  }

  Queue<mesh::Cursor> messages_;
  Queue<Event> events_;
  Queue<Read> reads_;
  SocketBacklog backlog_;  // has no write while empty()
  std::size_t kept_ = 0;   // written() after the latest forget_received()
};

}  // namespace bruit::agent
