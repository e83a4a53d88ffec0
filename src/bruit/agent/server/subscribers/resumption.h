// Resumption: which subscriptions of one client continue those from before the restart. Only these
// get the earlier messages and events of --restart-window.
//
// The protocol does not tell, but libraries subscribe again as soon as they have reconnected. A
// client therefore has a few seconds from its first subscription on. Each additional subscription
// gives a little of that time back, so a quick series can have any length.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/agent/server/turns.h"

namespace bruit::agent {

class Resumption {
 public:
  enum class Kind : std::uint8_t { topic, pattern, shard, stream };

  // Returns whether a subscription that begins within the window resumes. A repeated one never
  // does: a client that subscribes for each reply would get the earlier replies.
  bool admit(Kind kind, std::string_view name);
  void note_unsubscribed() { ++vacancies_; }

  // The time runs only from the end of a turn in which the agent has done all that the client has
  // requested. A long replay would otherwise use up the time of the subscriptions behind it.
  void begin_turn(TurnClock::time_point now);
  void begin_idling() {
    if (!admitted_.empty()) idle_since_ = TurnClock::now();
  }

 private:
  static constexpr TurnClock::duration time_max = std::chrono::seconds(5);
  static constexpr TurnClock::duration time_per_subscription = std::chrono::milliseconds(50);

  void end();

  TurnClock::duration time_left_ = time_max;         // up to time_max; once it is zero, it stays so
  std::set<std::pair<Kind, std::string>> admitted_;  // empty unless the client is resuming
  std::optional<TurnClock::time_point> idle_since_;  // set only between turns, while it resumes
  std::size_t vacancies_ = 0;  // ended subscriptions that no later one has replaced
};

}  // namespace bruit::agent
