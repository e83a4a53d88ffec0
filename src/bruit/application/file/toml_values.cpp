#include "bruit/application/file/toml_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "bruit/application/file/application_file.h"
#include "bruit/application/file/application_values.h"
#include "bruit/application/file/reference_resolver.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/basics/utf8.h"
#include "bruit/core/duration.h"
#include "bruit/text/dotted_keys.h"
#include "bruit/text/suggestion.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::application {
namespace {

using workbench::excerpt;

std::string_view line_at(std::string_view rest, std::size_t number) {
  for (; number > 1 && !rest.empty(); --number) take_line(rest);
  return trim(take_line(rest));
}

std::string text_of_date(const toml::date& date) {
  return fmt::format("{:04}-{:02}-{:02}", date.year, date.month, date.day);
}

}  // namespace

void refuse_entry(std::size_t line, std::string_view what) {
  throw LineError(line, workbench::fit_to_show(what));
}

void refuse_entry(const toml::key& key, std::string_view what) {
  refuse_entry(key.source().begin.line, fmt::format("`{}` {}", excerpt(key.str()), what));
}

void refuse_key(const toml::key& key, const std::vector<std::string>& known,
                std::string_view whose) {
  std::string meant = nearest_name(ascii_lower(key.str()), known);
  for (const auto& [written, ours] :
       {std::pair("env", "environment"), {"working_dir", "directory"}, {"workdir", "directory"}}) {
    if (key == written && std::ranges::contains(known, ours)) meant = ours;
  }
  refuse_entry(key, meant.empty()
                        ? fmt::format("is not a key of {}. Remove it; the keys are {}", whose,
                                      fmt::join(known, ", "))
                        : fmt::format("is not a key of {}. Did you mean `{}`?", whose, meant));
}

toml::table parse_toml(std::string_view text) {
  workbench::check_utf8(text);
  if (const auto line = find_deep_toml_key(text)) {
    refuse_entry(*line,
                 fmt::format("a key has more than {} parts. Write keys without dots, and put each "
                             "value in quotes",
                             toml_key_parts_max));
  }
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    const std::size_t number = error.source().begin.line;
    const std::string_view line = line_at(text, number);
    std::string remedy =
        "Write each entry as key = \"value\". Put a command that has quotes or backslashes "
        "between three single quotes";
    if (std::ranges::any_of(line, workbench::is_continuation)) {
      remedy += ". Quotes and spaces outside a text must be ASCII";
    }
    if (error.description().contains("redefine")) {
      remedy = "Give each key and each [table] only once";
    }
    refuse_entry(number, fmt::format("invalid TOML in `{}`: {}. {}", excerpt(line),
                                     error.description(), remedy));
  }
}

bool truth_of(const toml::key& key, const toml::node& node) {
  if (!node.is_boolean()) refuse_entry(key, "must be true or false. Write it without quotes");
  return node.value_or(true);
}

const toml::table& table_of(const toml::key& key, const toml::node& node) {
  if (const toml::table* const table = node.as_table()) return *table;
  refuse_entry(key, fmt::format("must be a table. Write the line [{}], and below it one line "
                                "name = \"value\" for each entry",
                                key.str()));
}

workbench::Duration timeout_of(const toml::key& key, const toml::node& node) {
  std::string text = node.value_or(std::string());
  if (node.is_number()) text = fmt::format("{:f}", node.value_or(0.0));
  try {
    const workbench::Duration timeout = core::parse_duration(text, "s");
    if (timeout >= std::chrono::milliseconds(1) && timeout <= workbench::application_timeout_max) {
      return timeout;
    }
  } catch (const std::invalid_argument&) {  // NOLINT(bugprone-empty-catch): It fails below.
  }
  refuse_entry(key,
               fmt::format("must be a time from 1ms to {}. Write a number of seconds, or a time in "
                           "quotes, as in \"5min\"",
                           core::format_duration(workbench::application_timeout_max)));
}

workbench::Date date_of(const toml::key& key, const toml::node& node) {
  constexpr int minutes_per_hour = 60;
  std::string text = node.value_or(std::string());
  if (const auto* const date = node.as_date()) text = text_of_date(date->get());
  if (const auto* const moment = node.as_date_time()) {
    const toml::date_time& value = moment->get();
    const int offset = value.offset ? value.offset->minutes : 0;
    text =
        fmt::format("{}T{:02}:{:02}:{:02}{}{:02}:{:02}", text_of_date(value.date), value.time.hour,
                    value.time.minute, value.time.second, offset < 0 ? '-' : '+',
                    std::abs(offset) / minutes_per_hour, std::abs(offset) % minutes_per_hour);
  }
  if (text.empty()) refuse_entry(key, "must be a date. Write it as in 2027-03-01");
  try {
    return workbench::parse_date(text);
  } catch (const std::invalid_argument& error) {
    refuse_entry(key, fmt::format("is invalid: {}", error.what()));
  }
}

std::string TextValues::text_of(const toml::key& key, const std::string& text) const {
  if (text.size() > command_bytes_max) {
    refuse_entry(key, "exceeds the limit of 64 KiB. Move its text into a script");
  }
  if (text.find('\0') < text.size()) refuse_entry(key, "has a NUL character. Remove it");
  return text;
}

std::string TextValues::command_of(const toml::key& key, const toml::node& node) const {
  if (!node.is_string()) {
    refuse_entry(
        key, "must be one shell command in quotes, as in \"python3 app.py\". Join several with &&");
  }
  if (trim(node.as_string()->get()).empty()) {
    refuse_entry(key, "is empty. Give it a shell command, or remove the line");
  }
  return text_of(key, node.as_string()->get());
}

std::vector<std::string> TextValues::list_of(const toml::key& key, const toml::node& node,
                                             std::string_view example) const {
  std::vector<std::string> items;
  const auto add = [&](const toml::node& item) {
    const std::string text = item.is_integer() ? std::to_string(item.value_or<std::int64_t>(0))
                                               : item.value_or(std::string());
    if (trim(text).empty()) {
      refuse_entry(key, fmt::format("must be a list without empty entries, as in {} = {}",
                                    key.str(), example));
    }
    items.push_back(text_of(key, std::string(trim(text))));
  };
  const toml::array* const list = node.as_array();
  if (list == nullptr) add(node);
  if (list == nullptr) return items;
  if (list->size() > application_list_size_max) {
    refuse_entry(key, fmt::format("exceeds the limit of {} entries. Remove some",
                                  application_list_size_max));
  }
  for (const toml::node& item : *list) add(item);
  return items;
}

std::string TextValues::value_of_reference(const toml::key& key, const toml::table& reference,
                                           bool is_variable) const {
  const toml::node* const files = is_variable ? reference.get("env-file") : nullptr;
  const toml::node* const name = files != nullptr ? reference.get("name") : nullptr;
  const bool has_split = !is_variable && reference["split"].is_boolean();
  const bool has_expression = files == nullptr && reference["expand"].is_string();
  const bool is_valid =
      (files != nullptr || has_expression) && (name == nullptr || name->is_string());
  if (!is_valid || reference.size() != (name != nullptr || has_split ? 2U : 1U)) {
    refuse_entry(
        key,
        fmt::format(
            "has a table that is not a reference. Write it as in {{ expand = "
            "\"${{TOKEN}}\" }}{}",
            is_variable ? " or { env-file = \".env\" }, and put a name with dots in quotes" : ""));
  }
  std::string expression = text_of(key, reference["expand"].value_or(std::string()));
  const auto paths = files != nullptr ? list_of(key, *files, "{ env-file = \".env\" }")
                                      : std::vector<std::string>();
  if (files != nullptr && paths.empty()) refuse_entry(key, "names no file. Add one, such as .env");
  if (resolver_ == nullptr) return expression;
  std::string value;
  try {
    value = files != nullptr
                ? resolver_->find(reference["name"].value_or(std::string(key.str())), paths)
                : resolver_->expand(expression);
  } catch (const std::invalid_argument& error) {
    refuse_entry(key, fmt::format("has no value: {}", error.what()));
  }
  if (value.find('\0') < value.size()) refuse_entry(key, "gets a NUL character. Remove it");
  return value;
}

std::vector<std::string> TextValues::kind_names_of(const toml::key& key, const toml::node& node,
                                                   std::vector<std::string> groups) const {
  std::vector<std::string> known = std::move(groups);
  for (const workbench::FaultKind kind : workbench::hunted_kinds())
    known.push_back(hunted_name(kind));
  std::vector<std::string> names;
  for (const std::string& entry : list_of(key, node, "[\"kill\", \"race\"]")) {
    std::istringstream words(ascii_lower(entry));
    for (std::string word; std::getline(words, word, ',');) {
      word = std::string(trim(word));
      if (const auto kind = workbench::find_fault_kind(word)) word = hunted_name(*kind);
      if (!std::ranges::contains(known, word)) {
        refuse_entry(key, fmt::format("has \"{}\", which is not a kind of fault. Choose among {}",
                                      workbench::excerpt(word), fmt::join(known, ", ")));
      }
      names.push_back(word);
    }
  }
  if (names.size() > 1 && std::ranges::contains(names, "none")) {
    refuse_entry(key, "has \"none\" beside other kinds. Remove it");
  }
  return names;
}

std::vector<std::string> TextValues::words_of(const toml::key& key, const toml::node& node) const {
  if (node.is_string()) return {text_of(key, node.as_string()->get())};
  if (node.is_integer()) return {std::to_string(node.value_or<std::int64_t>(0))};
  const toml::table* const reference = node.as_table();
  if (reference == nullptr) refuse_entry(key, "must be a list of words. Put each in quotes");
  const std::string value = value_of_reference(key, *reference, /*is_variable=*/false);
  if (resolver_ == nullptr || !(*reference)["split"].value_or(false)) return {value};
  try {
    return split_words(value);
  } catch (const std::invalid_argument& error) {
    refuse_entry(key, fmt::format("gets a value in which {}. Close it", error.what()));
  }
}

std::string TextValues::variable_of(const toml::key& key, const toml::node& node,
                                    bool has_image) const {
  const std::string name(key.str());
  if (const auto why = why_variable_is_refused(name, {}, has_image)) refuse_entry(key, *why);
  if (const toml::table* const reference = node.as_table()) {
    return name + "=" + value_of_reference(key, *reference, /*is_variable=*/true);
  }
  std::string value;
  if (const auto* const text = node.as_string()) {
    value = text_of(key, text->get());
  } else if (node.is_boolean()) {
    value = node.value_or(false) ? "true" : "false";
  } else if (const auto* const number = node.as_integer()) {
    value = std::to_string(number->get());
  } else {
    refuse_entry(key, "must be a text or a whole number. Put its value in quotes");
  }
  if (const auto why = why_variable_is_refused(name, value, has_image)) refuse_entry(key, *why);
  return name + "=" + value;
}

}  // namespace bruit::application
