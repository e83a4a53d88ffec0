#include "bruit/agent/program/config_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <string_view>
#include <system_error>

#include "bruit/agent/protocol/limits.h"
#include "bruit/text/dotted_keys.h"

#define TOML_ENABLE_FORMATTERS 0
#include <toml++/toml.h>

namespace bruit::agent {
namespace {

std::string read_config_text(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text(mebibyte + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.is_open() || file.bad()) {
    throw UsageError(fmt::format("cannot read the configuration {}: {}", path,
                                 std::generic_category().message(errno)));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.size() > mebibyte) throw UsageError(path + " is larger than 1 MiB");
  return text;
}

toml::table parse_config(const std::string& path) {
  const std::string text = read_config_text(path);
  if (const auto line = find_deep_toml_key(text)) {
    throw UsageError(fmt::format("{}:{}: a key has more than {} parts. Write keys without dots",
                                 path, *line, toml_key_parts_max));
  }
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    throw UsageError(fmt::format(
        "{}:{}: invalid TOML: {}. The file must be UTF-8, with lines such as retain-for = \"24h\"",
        path, error.source().begin.line, error.description()));
  }
}

// The next two functions throw std::invalid_argument.
const Setting& setting_named(std::string_view typed) {
  std::string key(typed);
  std::ranges::replace(key, '_', '-');
  const auto known = all_settings();
  const auto found = std::ranges::find_if(known, [&](const Setting& setting) {
    return setting.name == key || (!key.empty() && setting.alias == key);
  });
  if (found != known.end()) return *found;
  throw std::invalid_argument(
      "is not a setting. The keys are the flags of `bruit-agent run --help`, outside any [table]");
}

std::vector<std::string> values_of(const Setting& setting, const toml::node& node) {
  const auto text_of = [&](const toml::node& item) -> std::string {
    if (item.is_boolean() && setting.is_switch()) return item.value_or(false) ? "true" : "false";
    if (const auto* text = item.as_string()) return text->get();
    if (const auto* number = item.as_integer()) return std::to_string(number->get());
    throw std::invalid_argument("must be a string or a whole number");
  };
  if (!node.is_array() || !setting.is_repeatable()) return {text_of(node)};
  std::vector<std::string> values;
  for (const toml::node& item : *node.as_array()) values.push_back(text_of(item));
  return values;
}

}  // namespace

SettingValues read_config_file(const std::string& path) {
  SettingValues all;
  for (const auto& [key, node] : parse_config(path)) {
    try {
      const Setting& setting = setting_named(key.str());
      if (!all.emplace(setting.name, values_of(setting, node)).second) {
        throw std::invalid_argument("is given twice");
      }
    } catch (const std::invalid_argument& error) {
      throw UsageError(
          fmt::format("{}:{}: \"{}\" {}", path, node.source().begin.line, key.str(), error.what()));
    }
  }
  return all;
}

}  // namespace bruit::agent
