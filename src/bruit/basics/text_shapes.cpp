#include "bruit/basics/text_shapes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <sstream>

#include "bruit/core/fnv.h"
#include "bruit/core/mix.h"

namespace bruit::workbench {
namespace {

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_ascii_letter_or_digit(char c) { return is_ascii_letter(c) || (c >= '0' && c <= '9'); }

// Half of all random bytes have the high bit, but few at the start of a protocol's message do. The
// words in such bytes would differ in each packet.
bool looks_random(std::string_view bytes) {
  constexpr std::size_t size_min = 16;
  const auto is_high = [](char c) { return (static_cast<unsigned char>(c) & 0x80U) != 0; };
  return bytes.size() >= size_min && 5 * std::ranges::count_if(bytes, is_high) > std::ssize(bytes);
}

}  // namespace

std::string without_numbers(std::string_view text) {
  const auto is_digit = [](unsigned char letter) { return std::isdigit(letter) != 0; };
  const auto is_hexadecimal = [](unsigned char letter) { return std::isxdigit(letter) != 0; };
  const auto is_of_word = [](unsigned char letter) { return std::isalnum(letter) != 0; };
  std::string name;
  while (!text.empty()) {
    const auto size = std::ranges::find_if_not(text, is_of_word) - text.begin();
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    const bool is_number =
        std::ranges::all_of(word, is_hexadecimal) && std::ranges::any_of(word, is_digit);
    for (const char letter : word) {
      if (!is_number && !is_digit(letter)) {
        name += letter > ' ' && letter <= '~' ? letter : '?';
      } else if (!name.ends_with('#')) {
        name += '#';
      }
    }
    text.remove_prefix(word.size());
  }
  return name;
}

std::string first_words_of(std::string_view bytes) {
  constexpr std::size_t bytes_examined = 100;
  constexpr std::size_t word_size_max = 24;
  bytes = bytes.substr(0, bytes_examined);
  std::string words;
  if (looks_random(bytes)) return words;
  while (!bytes.empty() && !words.contains(' ')) {
    const auto size = static_cast<std::size_t>(
        std::ranges::find_if_not(bytes, is_ascii_letter_or_digit) - bytes.begin());
    const std::string_view word = bytes.substr(0, size);
    bytes.remove_prefix(std::max<std::size_t>(size, 1));
    if (size < 2 || !std::ranges::all_of(word, is_ascii_letter)) continue;
    words.append(words.empty() ? "" : " ").append(word.substr(0, word_size_max));
  }
  return words;
}

std::string hidden_word(std::string_view word) {
  constexpr unsigned dropped_bits = 48;
  if (word.starts_with('#')) return std::string(word);
  return fmt::format("#{:04x}", core::mix(core::fnv1a(word)) >> dropped_bits);
}

std::string with_hidden_words(std::string_view words) {
  std::string text;
  std::istringstream in{std::string(words)};
  for (std::string word; in >> word;) text += (text.empty() ? "" : " ") + hidden_word(word);
  return text;
}

std::string without_hidden_words(std::string_view words) {
  std::string text;
  std::istringstream in{std::string(words)};
  for (std::string word; in >> word;) {
    if (!word.starts_with('#')) text += (text.empty() ? "" : " ") + word;
  }
  return text;
}

}  // namespace bruit::workbench
