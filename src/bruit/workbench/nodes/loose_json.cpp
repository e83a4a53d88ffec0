#include "bruit/workbench/nodes/loose_json.h"

#include <fmt/format.h>

#include "bruit/basics/utf8.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view replacement = "\xef\xbf\xbd";

std::string as_utf8(std::string_view text) {
  std::string result;
  while (const auto invalid = find_invalid_utf8(text)) {
    result.append(text, 0, *invalid).append(replacement);
    text.remove_prefix(*invalid + 1);
  }
  return result.append(text);
}

}  // namespace

std::string tightened(std::string_view line) {
  std::string result;
  bool in_string = false;
  bool after_backslash = false;
  for (const char character : as_utf8(line)) {
    const auto byte = static_cast<unsigned char>(character);
    if (in_string && byte < ' ') {
      result += fmt::format("\\u{:04x}", byte);
    } else {
      result += character;
    }
    if (character == '"' && !after_backslash) in_string = !in_string;
    after_backslash = character == '\\' && !after_backslash;
  }
  return result;
}

}  // namespace bruit::workbench
