// WaitingRoom: entries and skips that came before their turn (R1), or before their link (R4).
//
// It only saves fetching them again, so it may discard anything that came from a peer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "bruit/core/anti_entropy/effects.h"

namespace bruit::core::anti_entropy {

class WaitingRoom {
 public:
  bool empty() const { return entries_.empty() && skips_.empty(); }

  // These do nothing if the room is full, except for an entry of the journal.
  void add(const Item& item);
  void add(const Skip& skip);  // of the first entries of an origin

  // Removes the origin's entries up to this number, and returns the one that has it.
  std::optional<Item> take_entry(const Origin& origin, std::uint64_t sequence);
  std::optional<Skip> take_skip(const Origin& origin);
  // Returns the origins that have waited for a link to `origin`, and forgets that they did.
  std::vector<Origin> take_linked_to(const Origin& origin);

  // Entries of the journal stay, because no peer may have them.
  void discard_those_of_peers();

 private:
  void note_link(const Origin& origin, const OriginLink& link);

  std::map<std::pair<Origin, std::uint64_t>, Item> entries_;
  std::map<Origin, Skip> skips_;
  std::set<std::pair<Origin, Origin>> links_;  // the earlier origin, and the one that waits for it
  std::size_t bytes_ = 0;                      // of `entries_` and `skips_`
};

}  // namespace bruit::core::anti_entropy
