// RequestOrder: keeps the write of a client that has gone from replacing a later write.
//
// A request can wait for the first sync, for memory, for the disk or behind a blocking command. Its
// client may time out meanwhile, close the connection, and go on with another one. If the old write
// then ran, it would destroy a newer one that the agent has acknowledged. A waiting write of such a
// client is therefore *overtaken*, and is refused, if a later request has written, deleted or
// flushed one of its keys.
//
// All other requests of a closed connection still run, because a client may send writes and close
// without reading. The requests of a client that is still connected are concurrent with all others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "bruit/agent/server/order/write_history.h"
#include "bruit/agent/server/turns.h"

namespace bruit::agent {

inline constexpr std::string_view overtaken_error =
    "ERR OVERTAKEN The client closed its connection while this write was waiting, and a later "
    "request has written one of its keys. Keep the connection open until all replies have arrived.";

class RequestOrder {
 public:
  // The time for which the agent has had requests of one client that it has not executed.
  class Wait {
   public:
    // The wait begins now, or if `earlier` is not null, with the present request of that wait.
    explicit Wait(const RequestOrder& order, const Wait* earlier = nullptr);
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;
    ~Wait() { history_->release(first_arrival_); }

    // From the first call to the second, the agent rather than the client holds the requests up.
    void begin_hold(TurnClock::time_point now) { held_since_ = held_since_.value_or(now); }
    void end_hold() { held_since_.reset(); }
    // It begins each turn of the session.
    void measure_hold(TurnClock::time_point now);
    bool was_held_long() const { return was_held_long_; }

    // Offsets count the bytes of the connection. The agent has just read those from `offset` on.
    void note_input(std::uint64_t offset);
    // Input may be left in the socket, so a later read does not tell when its bytes were sent.
    void note_backlog() { has_backlog_ = true; }
    // The request at `offset` is the present one, to which the queries below refer.
    void begin_request(std::uint64_t offset);
    Arrival arrival() const { return arrival_; }

    void note_gone() { has_gone_ = true; }
    bool has_gone() const { return has_gone_; }

    // These three are false unless the client has gone. The second disregards flushes.
    bool is_overtaken(const Footprint& footprint) const;
    bool is_overwritten(KeyHash key) const;
    // Later writes had too many keys to remember, so every key counts as overwritten.
    bool has_lost_track() const { return has_gone_ && history_->has_lost_track(first_arrival_); }

   private:
    struct Input {
      std::uint64_t offset;
      Arrival arrival;
    };

    std::shared_ptr<WriteHistory> history_;  // not null; a session can outlive the server
    Arrival first_arrival_;                  // which the history retains
    Arrival arrival_;                        // of the present request; at least `first_arrival_`
    std::list<Input> inputs_;                // after the present request; ascending
    std::optional<TurnClock::time_point> held_since_;
    bool was_held_long_ = false, has_backlog_ = false, has_gone_ = false;  // never reset
  };

  // `key_room` is mesh::Options::key_bytes_max.
  explicit RequestOrder(std::size_t key_room);

  // The arrival of a request that the agent reads now.
  Arrival present() const { return history_->present(); }
  // Without waits, note_writes() does nothing.
  bool has_waits() const { return history_->has_waits(); }
  // The present request of `session` has written or deleted these keys.
  void note_writes(const Session& session, std::span<const KeyHash> keys);

  // A client has given up in the queue of the listener. The result precedes its wait, and the
  // session keeps it until its first read. queue_mark() returns it meanwhile, and otherwise null.
  std::shared_ptr<const Wait> mark_queue();
  std::shared_ptr<const Wait> queue_mark() const { return queue_mark_.lock(); }

 private:
  std::shared_ptr<WriteHistory> history_;  // not null
  std::weak_ptr<const Wait> queue_mark_;
};

}  // namespace bruit::agent
