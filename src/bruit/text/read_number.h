#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

namespace bruit {

// Returns the number that the whole text is. Returns nothing if the text is anything else, or
// beyond the type's range. An integer may have a base other than 10.
template <typename Number>
std::optional<Number> read_number(std::string_view text, std::same_as<int> auto... base) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, number, base...);
  if (error != std::errc{} || rest != end) return std::nullopt;
  return number;
}

}  // namespace bruit
