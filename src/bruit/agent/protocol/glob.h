// The patterns of PSUBSCRIBE, KEYS and SCAN.
#pragma once

#include <string_view>

namespace bruit::agent {

// Returns whether `pattern` matches all of `text`. `*` matches any bytes, `?` one byte, `[a-c]` and
// `[^a-c]` one byte of a set, and a backslash quotes the next byte. The cost is at most the product
// of the two lengths.
bool glob_matches(std::string_view pattern, std::string_view text);

// The start of `pattern` that has no special character.
inline std::string_view literal_prefix(std::string_view pattern) {
  return pattern.substr(0, pattern.find_first_of("*?[\\"));
}

}  // namespace bruit::agent
