// The only message of the kernel. It is a request, a reply, or both at once.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/core/checkpoint.h"
#include "bruit/core/entry.h"

namespace bruit::core::anti_entropy {

// The sender's row of one origin.
struct Version {
  Origin origin;
  std::uint64_t count = 0;     // the sender has delivered or skipped the entries below
  std::uint64_t unsynced = 0;  // it does not vouch for this many of the last ones (R7)
  std::uint64_t checksum = 0;  // of the entries below `count`; zero if it is not known
  std::uint64_t held = 0;      // it holds this many of the last ones
};
using Versions = std::vector<Version>;  // a version vector, ordered by origin

// The sender's rows from `first` until before `end`, except those that the message lists.
struct Range {
  Origin first{};
  Origin end{};                // the default stands for no limit
  std::uint64_t digest = 0;    // zero if the receiver can lack none of these rows
  std::uint64_t unsynced = 0;  // the sender does not vouch for this many of the rows

  bool contains(const Origin& origin) const {
    return first <= origin && (end == Origin{} || origin < end);
  }
  bool is_whole() const { return first == Origin{} && end == Origin{}; }
};

// The sender does not hold the entries of `origin` from `first` until before `end`.
struct Skip {
  Origin origin;
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  Duration age{};              // of the entry at `end`, or else of the origin's newest entry
  std::uint64_t checksum = 0;  // of the entries below `end`
  OriginLink link{};           // if `first` is zero
};

struct Exchange {
  std::optional<Time> requested_at{};  // set in a request, on the sender's clock
  std::uint64_t bytes_max = 0;         // of the entries in the reply; 0 asks for the rows alone
  std::optional<Time> reply_to{};      // set in a reply: `requested_at` of the request
  bool more = false;                   // the reply is incomplete
  Shared<Versions> versions{};         // never null
  std::vector<Skip> skips{};
  std::vector<AgedEntry> entries{};

  // R3. A partial message does not list every row. A request then has at most one range, and the
  // ranges of its reply divide that one, in ascending order.
  bool is_partial = false;
  std::vector<Range> ranges{};
  // The request is a step of a catch-up. Only then may one entry exceed `bytes_max`, because other
  // requests go to several peers at once.
  bool continues = false;

  // R9
  std::uint64_t serial = 0;       // numbers a bulk reply, and the replies while it is in flight
  std::uint64_t serial_echo = 0;  // in a request: the latest serial that the sender has received
  bool is_withheld = false;       // the reply has no entries because a bulk reply is in flight
};

}  // namespace bruit::core::anti_entropy
