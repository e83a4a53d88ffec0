#include "bruit/basics/utf8.h"

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <cstring>
#include <iterator>

namespace bruit::workbench {

using Utf8 = boost::locale::utf::utf_traits<char>;

std::optional<std::size_t> find_invalid_utf8(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    // Most texts are ASCII: eight bytes at a time.
    std::uint64_t eight = 0;
    if (text.size() - at >= sizeof eight) {
      std::memcpy(&eight, text.data() + at, sizeof eight);
      if ((eight & 0x8080808080808080U) == 0) {
        at += sizeof eight;
        continue;
      }
    }
    const char* next = text.data() + at;
    if (!boost::locale::utf::is_valid_codepoint(Utf8::decode(next, text.data() + text.size()))) {
      return at;
    }
    at = static_cast<std::size_t>(next - text.data());
  }
  return std::nullopt;
}

void append_utf8(std::string& out, std::uint32_t code_point) {
  Utf8::encode(code_point, std::back_inserter(out));
}

std::size_t utf8_count(std::string_view text) {
  return static_cast<std::size_t>(
      std::count_if(text.begin(), text.end(), [](char c) { return !is_continuation(c); }));
}

}  // namespace bruit::workbench
