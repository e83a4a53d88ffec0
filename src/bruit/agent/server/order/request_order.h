// RequestOrder: keeps the write of a client that has gone from landing after later requests.
//
// A request can wait for the first sync, for memory, for the disk or behind a blocking command. Its
// client may time out meanwhile, close the connection, and go on with another one. If the old write
// then ran, it would destroy a newer one that the agent has acknowledged. Such a write is
// *overtaken*, and is refused:
//
// * if a later request has written one of its keys, or
// * if the connection was held up for long, and a later request has used any key or message.
//
// All other requests of a closed connection still run, because a client may send writes and close
// without reading. The requests of a client that is still connected are concurrent with all others.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string_view>
#include <unordered_set>

#include "bruit/agent/server/order/footprint.h"
#include "bruit/agent/server/turns.h"

namespace bruit::agent {

inline constexpr std::string_view overtaken_error =
    "ERR OVERTAKEN The client closed its connection while this write was waiting, and later "
    "requests have run since. Keep the connection open until all replies have arrived.";

class RequestOrder {
  // What has run while any wait existed. The waits own it, so it costs nothing without them.
  struct History {
    struct Write {
      KeyHash key;
      std::uint64_t arrival;
    };
    std::deque<Write> writes;  // the latest ones
    std::uint64_t first = 0;   // the number of writes[0]
    // Arrivals order the requests. One of a client that has gone has the arrival of its wait, and
    // any other has `next_arrival`, which is above that of every wait.
    std::uint64_t next_arrival = 1;
    std::uint64_t latest_arrival = 0;  // the highest that has run; at most `next_arrival`
  };

 public:
  // The time for which the agent has had requests of one client that it has not executed.
  class Wait {
   public:
    explicit Wait(std::shared_ptr<History> history);

    // From the first call to the second, the agent rather than the client holds the requests up.
    void begin_hold(TurnClock::time_point now) { held_since_ = held_since_.value_or(now); }
    void end_hold() { held_since_.reset(); }
    // It begins each turn of the session.
    void measure_hold(TurnClock::time_point now);
    bool was_held_long() const { return was_held_long_; }

    void note_gone() { has_gone_ = true; }
    bool has_gone() const { return has_gone_; }

    // These three are false unless the client has gone.
    bool is_overtaken(const Footprint& footprint);
    bool is_overwritten(KeyHash key);
    // Too many later writes have run to remember their keys, so every key counts as overwritten.
    bool has_lost_track() const { return has_lost_track_; }

   private:
    friend RequestOrder;
    void read_history();

    std::shared_ptr<History> history_;  // not null
    std::uint64_t arrival_;
    std::uint64_t next_write_;  // `overwritten_` covers the writes with lower numbers
    std::unordered_set<KeyHash> overwritten_;
    std::optional<TurnClock::time_point> held_since_;
    bool was_held_long_ = false, has_gone_ = false, has_lost_track_ = false;  // never reset
  };

  Wait begin_wait();
  bool has_waits() const { return !history_.expired(); }
  // Follows each request that has run. `wait` is that of its session, if that has one.
  void note_run(const Footprint& footprint, const Wait* wait);

 private:
  std::weak_ptr<History> history_;
};

}  // namespace bruit::agent
