#include "bruit/agent/client/key_text.h"

#include <fmt/format.h>

#include <charconv>

#include "bruit/agent/protocol/text.h"

namespace bruit::agent {
namespace {

constexpr std::string_view named_bytes = "\\\t\n\r";
constexpr std::string_view byte_names = "\\tnr";

}  // namespace

std::string escaped(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) {
    const auto code = static_cast<unsigned char>(byte);
    if (const std::size_t named = named_bytes.find(byte); named != std::string_view::npos) {
      text.append({'\\', byte_names[named]});
    } else if (code < 0x20 || code == 0x7f) {
      text += fmt::format("\\x{:02x}", code);
    } else {
      text += byte;
    }
  }
  return text;
}

std::optional<std::string> unescaped(std::string_view text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char code = 0;
    if (text[i] != '\\' || i + 1 == text.size()) {
      bytes += text[i];
    } else if (const std::size_t name = byte_names.find(text[++i]);
               name != std::string_view::npos) {
      bytes += named_bytes[name];
    } else if (i + 2 < text.size()) {
      std::from_chars(text.data() + i + 1, text.data() + i + 3, code, 16);
      bytes += static_cast<char>(code);
      i += 2;
    }
  }
  return escaped(bytes) == text ? std::optional(bytes) : std::nullopt;
}

std::string listing_of(const KeyMap& keys, bool json) {
  std::string text;
  for (const auto& [key, value] : keys) {
    text += json
                ? fmt::format("{{\"key\":{},\"value\":{}}}\n", json_string(key), json_string(value))
                : fmt::format("{}\t{}\n", escaped(key), escaped(value));
  }
  return text;
}

std::string event_line(std::string_view key, const std::string* value, bool json) {
  if (value == nullptr) {
    return json ? fmt::format("{{\"event\":\"del\",\"key\":{}}}\n", json_string(key))
                : fmt::format("del\t{}\n", escaped(key));
  }
  return json ? fmt::format("{{\"event\":\"set\",\"key\":{},\"value\":{}}}\n", json_string(key),
                            json_string(*value))
              : fmt::format("set\t{}\t{}\n", escaped(key), escaped(*value));
}

}  // namespace bruit::agent
