// Stalls: finds the peers that keep replying, but do not get the values or keys that they lack.
//
// A path that drops only large packets has this effect, and no failure detector notices it. This
// class only watches the messages of the peers, and sends none.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/message.h"

namespace bruit::core {

struct Stall {
  enum class Kind : std::uint8_t { values, keys };
  NodeId peer;
  Kind kind{};
  friend auto operator<=>(const Stall&, const Stall&) = default;
};

class Stalls {
 public:
  static constexpr Duration limit = std::chrono::minutes(1);

  // Returns a stall once, with the first message that shows that it has lasted for `limit`.
  std::optional<Stall> observe(NodeId from, const Message& message, const anti_entropy::Store& log,
                               Time now);

 private:
  struct Lag {
    std::uint64_t mark = 0;  // changes when the peer makes progress
    Time since{}, seen_at{};
    bool is_reported = false;
  };

  std::optional<Stall> note_lag(const Stall& stall, std::optional<std::uint64_t> mark, Time now);

  std::map<Stall, Lag> lags_;
};

}  // namespace bruit::core
