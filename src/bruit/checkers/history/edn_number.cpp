#include "bruit/checkers/history/edn_number.h"

#include <charconv>
#include <cstdint>
#include <string>

#include "bruit/text/read_number.h"

namespace bruit::workbench {
namespace {

// As in what Clojure prints of an object that has no notation: #object[java.lang.Object 0x1f
// "x"].
std::optional<Edn> to_hexadecimal(std::string_view digits, bool negative) {
  const auto value = read_number<std::int64_t>(digits, 16);
  if (!value || digits.front() == '-') return std::nullopt;
  return Edn(negative ? -*value : *value);
}

}  // namespace

std::optional<Edn> parse_edn_number(std::string_view token) {
  const bool plus = token.front() == '+';
  const std::string_view signed_digits = plus ? token.substr(1) : token;
  std::string_view rest = signed_digits;
  if (rest.front() == '-') rest.remove_prefix(1);
  const auto digits_at = [&](std::size_t from) {
    std::size_t end = from;
    while (end < rest.size() && is_digit(rest[end])) ++end;
    return end - from;
  };
  if (rest.starts_with("0x")) return to_hexadecimal(rest.substr(2), rest != signed_digits);
  const std::size_t whole = digits_at(0);
  if (whole > 1 && rest.front() == '0') return std::nullopt;  // Clojure would read octal
  const auto exact = [&] { return Edn(EdnExactNumber{std::string(signed_digits)}); };
  std::size_t end = whole;
  if (end == rest.size() || rest.substr(end) == "N") {
    std::int64_t value = 0;
    const char* const first = signed_digits.data();
    const char* const last = rest.data() + whole;
    if (std::from_chars(first, last, value).ec == std::errc()) return Edn(value);
    if (end == rest.size()) return EdnExactNumber{std::string(signed_digits) + "N"};
    return exact();
  }
  if (rest[end] == '/') {
    const std::size_t denominator = digits_at(end + 1);
    if (denominator == 0 || rest[end + 1] == '0') return std::nullopt;
    if (end + 1 + denominator != rest.size()) return std::nullopt;
    return exact();
  }
  if (rest[end] == '.') end += 1 + digits_at(end + 1);
  if (end < rest.size() && (rest[end] == 'e' || rest[end] == 'E')) {
    ++end;
    if (end < rest.size() && (rest[end] == '-' || rest[end] == '+')) ++end;
    const std::size_t exponent = digits_at(end);
    if (exponent == 0) return std::nullopt;
    end += exponent;
  }
  if (rest.substr(end) == "M") return exact();
  if (end != rest.size()) return std::nullopt;
  double value = 0;
  const char* const last = signed_digits.data() + signed_digits.size();
  if (std::from_chars(signed_digits.data(), last, value).ec != std::errc()) {
    return std::nullopt;
  }
  return Edn(value);
}

}  // namespace bruit::workbench
