#include "bruit/checkers/set/mistaken_kind.h"

#include <fmt/format.h>

#include <string_view>

namespace bruit::workbench {
namespace {

// 3 of "3" and 3.0, else nothing.
std::optional<std::string_view> number_in(std::string_view text) {
  if (text.size() > 2 && text.front() == '"' && text.back() == '"') {
    return text.substr(1, text.size() - 2);
  }
  if (text.size() > 2 && text.ends_with(".0")) return text.substr(0, text.size() - 2);
  return std::nullopt;
}

}  // namespace

std::optional<ElementId> listed_as(const ElementTable& elements, ElementId element) {
  const std::string& text = elements.text(element);
  if (number_in(text)) return std::nullopt;
  const auto as_string = elements.find('"' + text + '"');
  return as_string ? as_string : elements.find(text + ".0");
}

bool is_list(const ElementTable& elements, ElementId element) {
  return elements.text(element).starts_with('[');
}

std::string mistaken_kind(const ElementTable& elements, ElementId listed) {
  const std::string& text = elements.text(listed);
  if (is_list(elements, listed)) return "The reply contains a nested list.";
  const auto number = number_in(text);
  if (!number || !elements.find(*number)) return {};
  return fmt::format("{} is a {}; the number {} was sent.", text,
                     text.front() == '"' ? "string" : "fraction", *number);
}

}  // namespace bruit::workbench
