#include "bruit/workbench/options/secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <ranges>

#include "bruit/basics/plain_text.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t escape_size_max = 6;  // for each byte, as in \u0026 or &quot;

bool is_never_escaped(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Takes the form of the first sign of `value` from both texts. Each encoder escapes other signs, so
// any escape may stand for any sign.
bool take_sign(std::string_view& value, std::string_view& text) {
  const auto take = [&](std::size_t of_value, std::size_t of_text) {
    value.remove_prefix(std::min(of_value, value.size()));
    text.remove_prefix(std::min(of_text, text.size()));
    return true;
  };
  const int character_size =
      std::max(std::countl_one(static_cast<unsigned char>(value.front())), 1);
  if (text.starts_with("\\u")) return take(character_size, character_size == 4 ? 12 : 6);
  if (text.starts_with("\\x")) return take(1, 4);
  if (text.starts_with('\\')) return take(1, 2);
  if (text.starts_with('%')) return take(1, 3);
  if (const std::size_t end = text.substr(0, escape_size_max).find(';');
      text.starts_with('&') && end != std::string_view::npos) {
    return take(1, end + 1);
  }
  return (text.starts_with(value.front()) || text.starts_with('+')) && take(1, 1);
}

// The size of the form of `value` with which `text` begins, or zero.
std::size_t size_of_form(std::string_view value, std::string_view text) {
  if (text.starts_with(value)) return value.size();
  std::string_view rest = text;
  while (!value.empty()) {
    if (!is_never_escaped(value.front())) {
      if (!take_sign(value, rest)) return 0;
    } else if (rest.starts_with(value.front())) {
      value.remove_prefix(1);
      rest.remove_prefix(1);
    } else {
      return 0;
    }
  }
  return text.size() - rest.size();
}

// Calls found(begin, end) for each form of the value.
void find_forms(std::string_view value, std::string_view text, const auto& found) {
  const std::string_view start(value.begin(), std::ranges::find_if_not(value, is_never_escaped));
  for (std::size_t at = 0; (at = text.find(start, at)) < text.size(); ++at) {
    if (const std::size_t size = size_of_form(value, text.substr(at))) found(at, at + size);
  }
}

// pytest writes "begin...end", and unittest "begin[48 chars]end".
void find_shortened_forms(std::string_view value, std::string_view text, const auto& found) {
  const auto common = [](auto&& first, auto&& second) {
    return static_cast<std::size_t>(std::ranges::mismatch(first, second).in1 - first.begin());
  };
  const std::string_view head = value.substr(0, Secrets::size_min);
  for (std::size_t at = 0; (at = text.find(head, at)) < text.size(); ++at) {
    const std::size_t end = at + common(value, text.substr(at));
    if (text.substr(end).starts_with("...") || text.substr(end).starts_with('[')) found(at, end);
  }
  const std::string_view tail = value.substr(value.size() - Secrets::size_min);
  for (std::size_t at = 0; (at = text.find(tail, at)) < text.size(); ++at) {
    const std::size_t end = at + tail.size();
    const std::size_t begin =
        end - common(std::views::reverse(value), std::views::reverse(text.substr(0, end)));
    const std::string_view before = text.substr(0, begin);
    if (before.ends_with("...") || before.ends_with(" chars]")) found(begin, end);
  }
}

// RFC 3986, 3.2.1. It is empty for any other text.
std::string_view password_of_url(std::string_view url) {
  const std::size_t scheme = url.find("://");
  const std::size_t end = url.rfind('@');
  const std::size_t colon = scheme < url.size() ? url.find(':', scheme + 1) : scheme;
  return colon < end && end < url.size() ? url.substr(colon + 1, end - colon - 1) : "";
}

}  // namespace

void Secrets::add(std::string_view variable, std::string_view value) {
  const auto add_part = [&](std::string_view part) {
    if (part.size() >= size_min) variables_.emplace(part, variable);
  };
  add_part(value);
  add_part(password_of_url(value));
  while (!value.empty()) add_part(trim(take_line(value)));
}

std::map<std::size_t, Secrets::Occurrence> Secrets::occurrences_in(std::string_view text) const {
  std::map<std::size_t, Occurrence> occurrences;
  for (const auto& [part, variable] : variables_) {
    const auto found = [&](std::size_t begin, std::size_t end) {
      Occurrence& longest = occurrences[begin];
      if (end > longest.end) longest = {end, &variable};
    };
    find_forms(part, text, found);
    find_shortened_forms(part, text, found);
  }
  return occurrences;
}

std::string Secrets::hide(std::string_view text) const {
  std::string result;
  std::size_t copied = 0;
  for (const auto& [begin, each] : occurrences_in(text)) {
    if (begin >= copied) {
      result += fmt::format("{}${{{}}}", text.substr(copied, begin - copied), *each.variable);
    }
    copied = std::max(copied, each.end);
  }
  return result.append(text.substr(copied));
}

std::optional<std::string> Secrets::blank(std::string_view bytes) const {
  std::optional<std::string> result;
  for (const auto& [begin, each] : occurrences_in(bytes)) {
    if (!result) result = bytes;
    result->replace(begin, each.end - begin, each.end - begin, '*');
  }
  return result;
}

std::size_t Secrets::safe_cut_of(std::string_view text, std::size_t limit) const {
  for (const std::string& part : std::views::keys(variables_)) {
    limit = std::min(limit, text.size() - std::min(text.size(), escape_size_max * part.size()));
  }
  for (const auto& [begin, each] : std::views::reverse(occurrences_in(text))) {
    if (begin < limit && limit < each.end) limit = begin;
  }
  return limit;
}

}  // namespace bruit::workbench
