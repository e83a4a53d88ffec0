#include "bruit/application/init/compose_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <stdexcept>

#include "bruit/application/file/application_values.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

// Compose splits a command only after it has replaced the variables, so one can give several words.
std::vector<std::string> split_marked_words(const std::string& text, const References& references) {
  std::vector<std::string> words = split_words(text);
  for (std::string& word : words) {
    std::vector<TextPart> parts = parts_of(word);
    if (parts.size() != 1 || parts.front().kind != TextPart::Kind::mark) continue;
    const std::string& value = references.at(parts.front()).value;
    const bool is_quoted =
        text.find('"' + word) < text.size() || text.find('\'' + word) < text.size();
    if (is_quoted || (!value.empty() && value.find_first_of(" \t\n") > value.size())) continue;
    parts.front().kind = TextPart::Kind::split_mark;
    word = to_text(parts.front());
  }
  return words;
}

}  // namespace

std::string ComposeValues::text_of(const Yaml& value, Interpolation::Marks marks) {
  if (value.kind == Yaml::Kind::list || value.kind == Yaml::Kind::map) {
    fail_at_line(value.line, "expected a single value. Put it in quotes if it has a colon");
  }
  try {
    return variables_.expand(value.text, marks);
  } catch (const std::invalid_argument& error) {
    fail_at_line(value.line, error.what());
  }
}

// Compose takes these words of YAML 1.1 too.
bool ComposeValues::truth_of(const Yaml& value) {
  constexpr std::array yes{"true", "yes", "on", "y"};
  constexpr std::array no{"false", "no", "off", "n", ""};
  const std::string word = ascii_lower(trim(text_of(value)));
  if (std::ranges::count(yes, word) > 0) return true;
  if (std::ranges::count(no, word) == 0) fail_at_line(value.line, "expected true or false");
  return false;
}

std::vector<const Yaml*> ComposeValues::items_of(const Yaml& value) {
  if (value.kind != Yaml::Kind::list && !value.is_null()) return {&value};
  std::vector<const Yaml*> items;
  items.reserve(value.items.size());
  for (const Yaml::Ref& item : value.items) items.push_back(item.get());
  return items;
}

std::vector<std::string> ComposeValues::words_of(const Yaml& value) {
  std::vector<std::string> words;
  for (const Yaml* const item : items_of(value)) {
    words.push_back(text_of(*item, Interpolation::Marks::of_values));
  }
  try {
    return value.kind == Yaml::Kind::scalar ? split_marked_words(words.front(), draft_.references)
                                            : words;
  } catch (const std::invalid_argument& error) {
    fail_at_line(value.line, error.what());
  }
}

void ComposeValues::leave_out(const std::string& service, std::string_view what) {
  draft_.left_out.push_back(fmt::format("{}: {}.", workbench::excerpt(service), what));
}

ComposeMount ComposeValues::mount_of(const Yaml& volume) {
  std::string source = text_of(volume.kind == Yaml::Kind::map ? volume["source"] : volume);
  std::string target = text_of(volume["target"]);
  const bool is_read_only = truth_of(volume["read_only"]) || source.ends_with(":ro") ||
                            source.ends_with(",ro") || source.find(":ro,") < source.size();
  if (volume.kind != Yaml::Kind::map) {
    const std::size_t colon = source.find(':');
    target = source.substr(colon + 1, source.find(':', colon + 1) - (colon + 1));
    source.resize(colon == std::string::npos ? 0 : colon);
  }
  if (!target.starts_with('/'))
    fail_at_line(volume.line, "a volume lacks its absolute path in the container");
  if (source.starts_with('~')) source.replace(0, 1, variables_.find("HOME").value_or("~"));
  if (source.starts_with('/')) {  // as from ${PWD}
    const auto relative = std::filesystem::path(source).lexically_relative(
        std::filesystem::absolute(draft_.directory).lexically_normal());
    if (!relative.empty() && *relative.begin() != "..") source = "./" + relative.string();
  }
  const bool is_bind =
      source.starts_with('.') || source.starts_with('/') || text_of(volume["type"]) == "bind";
  if (source.size() > 1 && source.ends_with('/')) source.pop_back();
  if (target.size() > 1 && target.ends_with('/')) target.pop_back();
  return {source, target, is_bind, is_read_only};
}

std::vector<ComposeMount> ComposeValues::mounts_of(const Yaml& service) {
  std::map<std::string, ComposeMount> by_target;
  for (const Yaml* const volume : items_of(service["volumes"])) {
    const std::string type = text_of((*volume)["type"]);
    if (type == "image" || type == "npipe" || type == "cluster") {  // compose_keys.cpp lists it.
      by_target.erase(text_of((*volume)["target"]));
      continue;
    }
    if (!type.empty() && type != "volume" && type != "bind" && type != "tmpfs") {
      fail_at_line((*volume)["type"].line,
                   fmt::format("\"{}\" is not a type of a volume. Write volume, bind or tmpfs",
                               workbench::excerpt(type)));
    }
    const ComposeMount mount = mount_of(*volume);
    by_target[mount.target] = mount;
  }
  std::vector<ComposeMount> mounts;
  for (auto& [target, mount] : by_target) {
    // Without the image, such a volume would only hide the project's own packages.
    if (draft_.uses_images || mount.is_bind || !mount.target.ends_with("node_modules"))
      mounts.push_back(std::move(mount));
  }
  return mounts;
}

// A name without a value also discards an earlier value. It is inherited from bruit's environment,
// but not from .env, and not by an image. Compose's syntax cannot name a variable with a dot.
void ComposeValues::inherit(const std::string& variable, Variables& variables) {
  variables.erase(variable);
  const std::optional<std::string> value = variables_.find(variable);
  if (!value || (!draft_.uses_images && !variables_.dot_env().contains(variable))) return;
  variables[variable] =
      is_variable_of_shell(variable)
          ? variables_.expand("${" + variable + "}", Interpolation::Marks::of_all)
          : draft_.references.add({.variable = variable, .env_files = {".env"}, .value = *value});
}

void ComposeValues::read_environment(const std::string& name, const Yaml& service,
                                     Variables& variables) {
  constexpr auto marks = Interpolation::Marks::of_all;
  std::vector<std::string> files;
  for (const Yaml* const item : items_of(service["env_file"])) {
    const std::string path = text_of(item->kind == Yaml::Kind::map ? (*item)["path"] : *item);
    if (std::ranges::count(files, path) > 0) continue;  // Compose keeps its first place.
    if (std::error_code ignored; std::filesystem::exists(draft_.directory / path, ignored)) {
      files.push_back(path);
    } else {
      leave_out(name,
                fmt::format("the variables of {}, which does not exist", workbench::excerpt(path)));
    }
  }
  variables_.refer_to_env_files(files, variables);
  const Yaml& given = service["environment"];
  if (given.kind == Yaml::Kind::scalar) {
    fail_at_line(given.line, "expected a list or a map of variables. Write each as NAME: value");
  }
  for (const auto& [variable, value] : given.entries) {
    value->is_null() ? inherit(variable, variables)
                     : void(variables[variable] = text_of(*value, marks));
  }
  for (const Yaml::Ref& item : given.items) {
    const std::string text = text_of(*item, marks);
    const std::size_t sign = text.find('=');
    const std::string variable = draft_.references.resolved(text.substr(0, sign));
    if (variable.contains('=')) {
      leave_out(name, fmt::format("the variable in line {} of {}, whose name and value come from "
                                  "one other variable",
                                  item->line.number, workbench::excerpt(item->line.file)));
    } else {
      sign == std::string::npos ? inherit(variable, variables)
                                : void(variables[variable] = text.substr(sign + 1));
    }
  }
}

void ComposeValues::read_health_check(const Yaml& check, std::vector<std::string>& words) {
  const Yaml& test = check["test"];
  if (test.kind == Yaml::Kind::scalar) {
    words = {std::string(shell_keyword), text_of(test, Interpolation::Marks::of_values)};
  }
  if (!test.items.empty()) {
    words = words_of(test);
    const std::string form = words.front();
    if (form != shell_keyword || words.size() == 1) words.erase(words.begin());
    if (form != "CMD" && form != shell_keyword && form != "NONE") {
      fail_at_line(test.line, "the list of a health check must begin with CMD, CMD-SHELL or NONE");
    }
  }
  if (!check["start_period"].is_null() || !check["retries"].is_null())
    draft_.may_start_slowly = true;
  if (truth_of(check["disable"])) words.clear();
}

}  // namespace bruit::application
