// The only message of the kernel. It is a request, a reply, or both at once.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/core/checkpoint.h"
#include "bruit/core/entry.h"

namespace bruit::core::anti_entropy {

struct Version {
  Origin origin;
  std::uint64_t count = 0;     // the sender has delivered or skipped the entries below
  std::uint64_t unsynced = 0;  // this many of the last ones are not yet in its journal
};
using Versions = std::vector<Version>;  // a version vector, ordered by origin

// The sender does not hold the entries of `origin` from `first` until before `end`.
struct Skip {
  Origin origin;
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  Duration age{};  // of the entry at `end`, or else of the origin's newest entry
};

struct Exchange {
  std::optional<Time> requested_at{};  // set in a request, on the sender's clock
  std::uint64_t bytes_max = 0;         // of the entries in the reply; 0 asks for the vector alone
  std::optional<Time> reply_to{};      // set in a reply: `requested_at` of the request
  bool more = false;                   // the reply is incomplete
  Shared<Versions> versions{};         // never null
  std::vector<Contact> contacts{};
  std::vector<Skip> skips{};
  std::vector<AgedEntry> entries{};
};

}  // namespace bruit::core::anti_entropy
