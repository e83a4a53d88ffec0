#include "bruit/application/init/project_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <stdexcept>

#include "bruit/application/init/yaml_tree.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/basics/utf8.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

std::size_t size_of_name_in(std::string_view text) {
  const auto is_letter = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  };
  if (text.empty() || !is_letter(text.front())) return 0;
  const auto is_of_name = [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); };
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_of_name) - text.begin());
}

// `text` begins with an opening brace.
std::size_t find_closing_brace(std::string_view text) {
  std::size_t open = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') ++open;
    if (text[at] == '}' && --open == 0) return at;
  }
  throw std::invalid_argument("a variable lacks its closing }. Write $$ for a dollar sign");
}

// Removes a text in quotes from the beginning of `text`. Only double quotes have escapes.
std::string take_quoted(std::string_view& text) {
  const char quote = text.front();
  std::string value;
  for (text.remove_prefix(1); !text.starts_with(quote); text.remove_prefix(1)) {
    if (text.empty()) throw std::invalid_argument("a quote is not closed");
    const char next = text.size() > 1 && text.front() == '\\' ? text[1] : '\0';
    const std::size_t escape = std::string_view(quote == '"' ? "\"\\ntr$" : "'").find(next);
    if (escape == std::string_view::npos) {
      value += text.front();
      continue;
    }
    text.remove_prefix(1);
    value += next == '$' ? "$$" : std::string(1, quote == '"' ? "\"\\\n\t\r"[escape] : quote);
  }
  text.remove_prefix(1);
  return value;
}

}  // namespace

std::string read_project_file(const std::filesystem::path& path) {
  const std::string name = workbench::excerpt(path.lexically_normal().string());
  std::error_code ignored;
  std::ifstream file;
  if (std::filesystem::is_regular_file(path, ignored)) file.open(path, std::ios::binary);
  if (!file.is_open()) throw std::invalid_argument(name + " is not a file that can be read");
  std::string bytes(project_file_bytes_max + 1, '\0');
  bytes.resize(static_cast<std::size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
  if (bytes.size() > project_file_bytes_max) {
    throw std::invalid_argument(
        fmt::format("{} exceeds the limit of {} KiB", name, project_file_bytes_max >> 10U));
  }
  try {
    return workbench::to_plain_text(bytes);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("{}: {}", name, error.what()));
  }
}

Interpolation::Interpolation(ApplicationDraft& draft) : draft_(draft) {
  // A virtual environment of Python may have that name too.
  if (std::error_code ignored;
      std::filesystem::is_regular_file(draft.directory / ".env", ignored)) {
    read_env_file(draft.directory / ".env", dot_env_);
  }
}

std::optional<std::string> Interpolation::find(const std::string& name) const {
  const char* const inherited = std::getenv(name.c_str());
  if (inherited != nullptr && !workbench::find_invalid_utf8(inherited)) return inherited;
  for (const Variables* const variables : {being_read_, &dot_env_}) {
    if (variables != nullptr && variables->contains(name)) return variables->at(name);
  }
  return std::nullopt;
}

std::string Interpolation::expand(std::string_view text, Marks marks) {
  last_unset_.clear();
  last_values_.clear();
  return expand(text, 0, marks);
}

// A run refuses a variable that is not set, unless it is not set now either.
std::string Interpolation::mark_of(std::string_view inner, const std::string& value) {
  const std::string name(inner.substr(0, size_of_name_in(inner)));
  const bool is_optional = inner == name && !find(name);
  return draft_.references.add(
      {.variable = name,
       .expression = fmt::format("${{{}{}}}", inner, is_optional ? "-" : ""),
       .value = value});
}

std::string Interpolation::expand(std::string_view text, std::size_t depth, Marks marks) {
  if (depth > yaml_depth_max) {
    throw std::invalid_argument(
        fmt::format("variables exceed the limit of {} levels of nesting", yaml_depth_max));
  }
  std::string result;
  for (std::size_t at = 0; (at = text.find('$')) != std::string_view::npos;) {
    result += text.substr(0, at);
    text.remove_prefix(at + 1);
    const bool has_braces = text.starts_with('{');
    const std::size_t size = has_braces ? find_closing_brace(text) + 1 : size_of_name_in(text);
    if (size == 0) {
      result += '$';
      if (text.starts_with('$')) text.remove_prefix(1);
      continue;
    }
    const std::string_view inner = has_braces ? text.substr(1, size - 2) : text.substr(0, size);
    const std::size_t taken_before = values_taken_;
    const std::string value = expand_braces(inner, depth);
    expanded_bytes_ += value.size();
    if (expanded_bytes_ > expanded_bytes_max) {
      throw std::invalid_argument(fmt::format("the expanded variables exceed the limit of {} MiB",
                                              expanded_bytes_max >> 20U));
    }
    const bool is_marked =
        marks == Marks::of_all || (marks == Marks::of_values && values_taken_ > taken_before);
    result += is_marked ? mark_of(inner, value) : value;
    text.remove_prefix(size);
  }
  return result.append(text);
}

std::string Interpolation::expand_braces(std::string_view inner, std::size_t depth) {
  const std::string name(inner.substr(0, size_of_name_in(inner)));
  std::string_view rest = inner.substr(name.size());
  std::optional<std::string> value = find(name);
  const bool has_colon = rest.starts_with(':');
  if (has_colon) rest.remove_prefix(1);
  if (has_colon && value == "") value.reset();
  if (name.empty() || (rest.empty() ? has_colon : rest.find_first_of("-+?") != 0)) {
    // The value in an env file may be a secret.
    throw std::invalid_argument(
        fmt::format("${{{}}} is not a valid variable. Write $$ for a dollar sign",
                    being_read_ != nullptr ? "..." : workbench::excerpt(inner)));
  }
  if (rest.starts_with('+')) return value ? expand(rest.substr(1), depth + 1) : "";
  if (value) {
    ++values_taken_;
    last_values_[name] = *value;
    return *value;
  }
  if (rest.starts_with('-')) return expand(rest.substr(1), depth + 1);
  last_unset_ = name;
  if (unset_.insert(name).second) {
    draft_.left_out.push_back(
        fmt::format("The variable {}, which is not set, and was read as empty.", name));
  }
  return {};
}

// Removes the rest of the line from `text`, and the further lines of a value in quotes.
std::string Interpolation::take_value(std::string_view& text) {
  const std::size_t first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos || (text[first] != '"' && text[first] != '\'')) {
    const std::string_view line = take_line(text);
    return expand(trim(line.substr(0, std::min(line.find(" #"), line.find("\t#")))));
  }
  text.remove_prefix(first);
  const bool is_literal = text.starts_with('\'');
  const std::string value = take_quoted(text);
  take_line(text);
  return is_literal ? value : expand(value);
}

void Interpolation::read_env_file(const std::filesystem::path& path, Variables& variables) {
  const std::string text = read_project_file(path);
  being_read_ = &variables;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t offset = text.size() - rest.size();
    const std::size_t end = rest.find_first_of("=:#\n");
    std::string_view name = trim(rest.substr(0, end));
    if (name.starts_with("export ")) name = trim(name.substr(name.find(' ')));
    try {
      if (end == std::string_view::npos || rest[end] == '#' || rest[end] == '\n') {
        take_line(rest);  // A name without a value is inherited anyway.
        continue;
      }
      rest.remove_prefix(end + 1);
      variables[std::string(name)] = take_value(rest);
    } catch (const std::invalid_argument& error) {
      throw std::invalid_argument(fmt::format(
          "{}: line {}: {}", path.lexically_normal().string(),
          1 + std::ranges::count(std::string_view(text).substr(0, offset), '\n'), error.what()));
    }
  }
  being_read_ = nullptr;
}

// A file can use the variables of the earlier ones, so each reference names those too.
void Interpolation::refer_to_env_files(const std::vector<std::string>& files,
                                       Variables& variables) {
  Variables values;
  for (const std::string& file : files) read_env_file(draft_.directory / file, values);
  for (const auto& [name, value] : values) {
    variables[name] = draft_.references.add({.variable = name, .env_files = files, .value = value});
  }
}

}  // namespace bruit::application
