#include "bruit/workbench/options/secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "bruit/basics/plain_text.h"
#include "bruit/basics/typed_text.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench {
namespace {

// RFC 3986, 2.1 and 2.3.
std::string percent_encoded(std::string_view value) {
  std::string text;
  for (const char each : value) {
    const auto byte = static_cast<unsigned char>(each);
    const bool is_plain = std::isalnum(byte) != 0 || std::string_view("-._~").contains(each);
    text += is_plain ? std::string(1, each) : fmt::format("%{:02X}", byte);
  }
  return text;
}

}  // namespace

void Secrets::add(std::string_view variable, std::string_view value) {
  if (value.size() < size_min) return;
  const auto add_form = [&](std::string_view form) {
    if (form.size() >= size_min) variables_.emplace(form, variable);
  };
  const std::string quoted = maelstrom::json_text(boost::json::string(value));
  add_form(value);
  add_form(std::string_view(quoted).substr(1, quoted.size() - 2));
  add_form(percent_encoded(value));
  while (!value.empty()) add_form(trim(take_line(value)));
}

std::map<std::size_t, Secrets::Occurrence> Secrets::occurrences_in(std::string_view text) const {
  std::map<std::size_t, Occurrence> found;
  for (const auto& [form, variable] : variables_) {
    for (std::size_t at = 0; (at = text.find(form, at)) != std::string_view::npos; ++at) {
      Occurrence& longest = found[at];
      if (at + form.size() > longest.end) longest = {at + form.size(), &variable};
    }
  }
  return found;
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

// A value that is whole ends at or before the result, or begins after it.
std::size_t Secrets::safe_end_of(std::string_view text) const {
  std::size_t end = text.size();
  for (const auto& [form, variable] : variables_) {
    for (std::size_t size = std::min(form.size() - 1, text.size()); size > 0; --size) {
      if (text.ends_with(std::string_view(form).substr(0, size))) {
        end = std::min(end, text.size() - size);
      }
    }
  }
  for (const auto& [begin, each] : occurrences_in(text)) {
    if (begin < end && end < each.end) end = begin;
  }
  return end;
}

}  // namespace bruit::workbench
