// Cursor: a place in the feed of one member, which a subscriber can store and present again.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bruit::core {

// The cursor of an item means "after this item". The cursors of a feed rise with its items, also
// across restarts. The default cursor, 0-0, means "from the oldest retained item".
struct Cursor {
  std::uint64_t run = 0;  // the run of the member that added the item (see new_run())
  std::uint64_t position = 0;
  friend auto operator<=>(const Cursor&, const Cursor&) = default;
};

// Returns "RUN-POSITION" in decimal, which is a valid Redis stream id.
std::string to_string(Cursor cursor);
// Returns nothing unless `text` has that form.
std::optional<Cursor> parse_cursor(std::string_view text);

// Returns the number of a new run, above `previous` even if the wall clock has gone back. It holds
// the time and 20 bits of `random`, so that a feed recognises the cursors of other members.
std::uint64_t new_run(std::uint64_t unix_milliseconds, std::uint64_t random,
                      std::uint64_t previous = 0);

}  // namespace bruit::core
