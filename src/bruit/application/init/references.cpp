#include "bruit/application/init/references.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/application/file/application_values.h"

namespace bruit::application {
namespace {

// UTF-8 has none of these bytes, so no text of the project can look like a mark.
constexpr char mark_begin = '\xff';
constexpr char split_mark_begin = '\xfd';
constexpr char mark_end = '\xfe';

}  // namespace

std::vector<TextPart> parts_of(std::string_view text) {
  using Kind = TextPart::Kind;
  std::vector<TextPart> parts;
  while (!text.empty()) {
    const std::size_t begin = std::min(text.find(mark_begin), text.find(split_mark_begin));
    const std::size_t end = text.find(mark_end, begin);
    if (begin > 0 || end == std::string_view::npos) {
      const std::size_t size = end == std::string_view::npos ? text.size() : begin;
      parts.push_back({Kind::literal, std::string(text.substr(0, size))});
      text.remove_prefix(size);
      continue;
    }
    parts.push_back({text.front() == mark_begin ? Kind::mark : Kind::split_mark,
                     std::string(text.substr(1, end - 1))});
    text.remove_prefix(end + 1);
  }
  return parts;
}

std::string to_text(const TextPart& part) {
  if (part.kind == TextPart::Kind::literal) return part.text;
  return (part.kind == TextPart::Kind::mark ? mark_begin : split_mark_begin) + part.text + mark_end;
}

// The prefix keeps the name apart from those of the service, whose values may be others.
std::string References::add(const Reference& reference) {
  std::string base = "INIT_" + reference.variable;
  std::ranges::replace_if(
      base, [](char c) { return !is_variable_of_shell(std::string{'_', c}); }, '_');
  std::string name = base;
  for (int number = 2; by_name_.try_emplace(name, reference).first->second != reference; ++number) {
    name = fmt::format("{}_{}", base, number);
  }
  return to_text({TextPart::Kind::mark, name});
}

std::string References::resolved(std::string_view text) const {
  std::string result;
  for (const TextPart& part : parts_of(text)) {
    result += part.kind == TextPart::Kind::literal ? part.text : at(part).value;
  }
  return result;
}

Variables References::needed_by(std::string_view command) const {
  Variables variables;
  for (const auto& [name, reference] : by_name_) {
    if (!command.contains("${" + name + "}")) continue;
    variables[name] = to_text({TextPart::Kind::mark, name});
  }
  return variables;
}

}  // namespace bruit::application
