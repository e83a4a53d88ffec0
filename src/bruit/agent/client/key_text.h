// Keys and values as lines of text, whatever bytes they hold.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace bruit::agent {

using KeyMap = std::map<std::string, std::string, std::less<>>;

// Writes a backslash, a tab, a line feed and a carriage return as \\, \t, \n and \r, and any other
// control character as \xNN.
std::string escaped(std::string_view bytes);
// Returns nothing if escaped() cannot have written `text`.
std::optional<std::string> unescaped(std::string_view text);

// One line for each key, in the order of their bytes: the escaped key, a tab and the escaped value,
// or else a JSON object.
std::string listing_of(const KeyMap& keys, bool json);
// One line: "set", the key and the value, or "del" and the key. Null stands for a delete.
std::string event_line(std::string_view key, const std::string* value, bool json);

}  // namespace bruit::agent
