// A guard for the readers of TOML. toml++ recurses once for each part of a dotted key and sets no
// limit, so a key with very many parts would overflow the stack.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

namespace bruit {

inline constexpr std::size_t toml_key_parts_max = 16;

// Returns the position after the string that begins at `at`.
inline std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string_view triple = quote == '"' ? R"(""")" : "'''";
  const bool has_lines = text.substr(at).starts_with(triple);
  for (at += has_lines ? triple.size() : 1; at < text.size(); ++at) {
    if (text[at] == '\\' && quote == '"') {
      ++at;
    } else if (!has_lines && (text[at] == quote || text[at] == '\n')) {
      return at + 1;
    } else if (has_lines && text.substr(at).starts_with(triple)) {
      // Up to two further quotes belong to the string.
      return std::min({text.find_first_not_of(quote, at), at + triple.size() + 2, text.size()});
    }
  }
  return text.size();
}

// Returns the line, from 1, of the first key that has more than `toml_key_parts_max` parts.
inline std::optional<std::size_t> find_deep_toml_key(std::string_view text) {
  std::size_t dots = 0;
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    if (c == '"' || c == '\'') {
      at = end_of_toml_string(text, at);
      continue;
    }
    if (c == '\n' || c == '=' || c == ',') dots = 0;
    if (c == '.' && ++dots == toml_key_parts_max) {
      return 1 + static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n'));
    }
    at = c == '#' ? text.find('\n', at) : at + 1;
  }
  return std::nullopt;
}

}  // namespace bruit
