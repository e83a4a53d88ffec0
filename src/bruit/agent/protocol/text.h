// Small conversions of text that the server and the client share.
#pragma once

#include <string>
#include <string_view>

namespace bruit::agent {

// Returns whether `text` is `lower_case` when the case of ASCII letters is ignored.
bool is_word(std::string_view text, std::string_view lower_case);

std::string_view without_byte_order_mark(std::string_view text);

// Returns as much of a client's word as an error repeats. The limit is that of Redis.
constexpr std::string_view echoed(std::string_view word) {
  constexpr std::size_t echoed_bytes_max = 128;
  return word.substr(0, echoed_bytes_max);
}

// Replaces control characters by spaces, so that the text is one harmless line.
std::string one_line(std::string_view text);

bool is_utf8(std::string_view bytes);

// Returns a JSON string with its quotes. Bytes that are not UTF-8 become U+FFFD.
std::string json_string(std::string_view text);

}  // namespace bruit::agent
