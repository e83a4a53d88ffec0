#include "bruit/core/feed/cursor.h"

#include <algorithm>

#include "bruit/text/read_number.h"

namespace bruit::core {

std::string to_string(Cursor cursor) {
  return std::to_string(cursor.run) + "-" + std::to_string(cursor.position);
}

std::optional<Cursor> parse_cursor(std::string_view text) {
  const std::size_t dash = text.find('-');
  const auto run = read_number<std::uint64_t>(text.substr(0, dash));
  const auto position = read_number<std::uint64_t>(text.substr(dash + 1));
  if (dash == std::string_view::npos || !run || !position) return std::nullopt;
  return Cursor{.run = *run, .position = *position};
}

std::uint64_t new_run(std::uint64_t unix_milliseconds, std::uint64_t random,
                      std::uint64_t previous) {
  // The result fits a signed 64-bit number, as some Redis clients require, until the year 2248.
  constexpr int random_bits = 20;
  const std::uint64_t time = std::max(unix_milliseconds, (previous >> random_bits) + 1);
  return time << random_bits | random % (std::uint64_t{1} << random_bits);
}

}  // namespace bruit::core
