#include "bruit/agent/protocol/glob.h"

#include <algorithm>
#include <cstddef>
#include <optional>

namespace bruit::agent {
namespace {

// Consumes a set after its opening bracket. The end of the pattern closes it too.
bool take_set(std::string_view& pattern, char byte) {
  const bool is_negated = pattern.starts_with('^');
  if (is_negated) pattern.remove_prefix(1);
  bool is_member = false;
  while (!pattern.empty() && pattern.front() != ']') {
    std::size_t size = 1;
    if (pattern.size() >= 2 && pattern[0] == '\\') {
      is_member |= pattern[1] == byte;
      size = 2;
    } else if (pattern.size() >= 3 && pattern[1] == '-') {
      const auto one = static_cast<unsigned char>(pattern[0]);
      const auto other = static_cast<unsigned char>(pattern[2]);
      const auto value = static_cast<unsigned char>(byte);
      is_member |= value >= std::min(one, other) && value <= std::max(one, other);
      size = 3;
    } else {
      is_member |= pattern[0] == byte;
    }
    pattern.remove_prefix(size);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return is_member != is_negated;
}

// Consumes one element other than `*`, and returns whether it matches `byte`.
bool take_element(std::string_view& pattern, char byte) {
  char first = pattern.front();
  pattern.remove_prefix(1);
  if (first == '?') return true;
  if (first == '[') return take_set(pattern, byte);
  if (first == '\\' && !pattern.empty()) {
    first = pattern.front();
    pattern.remove_prefix(1);
  }
  return first == byte;
}

}  // namespace

bool glob_matches(std::string_view pattern, std::string_view text) {
  // After a mismatch it suffices to let the latest star take one more byte.
  std::optional<std::string_view> after_star;
  std::string_view text_after_star;
  while (!text.empty()) {
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      if (pattern.empty()) return true;
      after_star = pattern;
      text_after_star = text;
    } else if (!pattern.empty() && take_element(pattern, text.front())) {
      text.remove_prefix(1);
    } else if (after_star) {
      pattern = *after_star;
      text_after_star.remove_prefix(1);
      text = text_after_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

}  // namespace bruit::agent
