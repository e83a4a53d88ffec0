#include "bruit/application/init/compose_merge.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace bruit::application {
namespace {

Yaml::Ref share(Yaml value) { return std::make_shared<const Yaml>(std::move(value)); }

Yaml::Ref scalar_at(YamlLine line, std::string text) {
  return share({.kind = Yaml::Kind::scalar, .line = line, .text = std::move(text)});
}

bool is_reset(const Yaml::Ref& value) { return value->tag == Yaml::Tag::reset; }

// An entry of a map becomes NAME=value, or NAME if it has no value.
Yaml::Ref as_list(const Yaml::Ref& value) {
  if (value->kind == Yaml::Kind::list) return value;
  Yaml list{.kind = Yaml::Kind::list, .line = value->line};
  if (value->kind == Yaml::Kind::scalar) list.items.push_back(value);
  for (const auto& [name, each] : value->entries) {
    if (is_reset(each)) continue;
    if (each->kind == Yaml::Kind::scalar) {
      list.items.push_back(scalar_at(each->line, name + "=" + each->text));
    } else {
      list.items.push_back(each->is_null() ? scalar_at(each->line, name) : each);
    }
  }
  return share(std::move(list));
}

// Each item of a list becomes a key with these settings.
Yaml::Ref as_map(const Yaml::Ref& value, const Yaml::Ref& settings) {
  if (value->kind == Yaml::Kind::map) return value;
  Yaml map{.kind = Yaml::Kind::map, .line = value->line};
  std::set<std::string> names;
  for (const Yaml::Ref list = as_list(value); const Yaml::Ref& item : list->items) {
    if (!is_reset(item) && names.insert(item->text).second) {
      map.entries.emplace_back(item->text, settings);
    }
  }
  return share(std::move(map));
}

// Gives both values of a key the same one of its forms. `other` is the value in the other file.
Yaml::Ref in_common_form(const Yaml::Ref& value, const Yaml& other, std::string_view path) {
  const YamlLine line = value->line;
  if (path == "services.*.depends_on") {
    return as_map(value, share({.kind = Yaml::Kind::map,
                                .line = line,
                                .entries = {{"condition", scalar_at(line, "service_started")},
                                            {"required", scalar_at(line, "true")}}}));
  }
  if (path == "services.*.networks") return as_map(value, share({.line = line}));
  if (path == "services.*.build" && value->kind == Yaml::Kind::scalar) {
    return share({.kind = Yaml::Kind::map, .line = line, .entries = {{"context", value}}});
  }
  const bool are_maps = value->kind == Yaml::Kind::map && other.kind == Yaml::Kind::map;
  const bool is_list =
      path == "services.*.env_file" || (path == "services.*.environment" && !are_maps);
  return is_list ? as_list(value) : value;
}

// For any other key, a null value leaves the earlier one in place.
bool is_always_replaced(std::string_view path) {
  constexpr std::array commands{"services.*.command", "services.*.entrypoint",
                                "services.*.healthcheck.test"};
  return std::ranges::contains(commands, path) || path.starts_with("services.*.environment.");
}

Yaml::Ref merge_values(Yaml::Ref earlier, Yaml::Ref later, const std::string& path);

Yaml::Ref merge_maps(const Yaml& earlier, const Yaml& later, const std::string& path) {
  Yaml map{.kind = Yaml::Kind::map,
           .line = earlier.entries.empty() ? later.line : earlier.line,
           .entries = earlier.entries};
  std::map<std::string_view, std::size_t> places;
  for (const auto& entry : earlier.entries) places.emplace(entry.first, places.size());
  const std::string prefix = path.empty() ? "" : path + ".";
  for (const auto& [key, value] : later.entries) {
    const auto [place, is_new] = places.emplace(key, map.entries.size());
    if (is_new) map.entries.emplace_back(key, share({}));
    Yaml::Ref& own = map.entries[place->second].second;
    own = is_reset(value) ? value
                          : merge_values(own, value, prefix + (path == "services" ? "*" : key));
  }
  std::erase_if(map.entries, [](const auto& entry) { return is_reset(entry.second); });
  return share(std::move(map));
}

// `path` has the keys that lead to the values, with * for the name of a service.
Yaml::Ref merge_values(Yaml::Ref earlier, Yaml::Ref later, const std::string& path) {
  if (later->tag == Yaml::Tag::override || is_always_replaced(path)) earlier = share({});
  if (later->is_null()) return earlier->is_null() ? later : earlier;
  if (!earlier->is_null()) {
    earlier = in_common_form(earlier, *later, path);
    later = in_common_form(later, *earlier, path);
  }
  if (later->kind == Yaml::Kind::map) return merge_maps(*earlier, *later, path);
  if (later->kind == Yaml::Kind::scalar) return later;
  Yaml list{.kind = Yaml::Kind::list, .line = later->line, .items = earlier->items};
  std::ranges::remove_copy_if(later->items, std::back_inserter(list.items), is_reset);
  return share(std::move(list));
}

}  // namespace

Yaml::Ref merge_compose_files(const Yaml::Ref& earlier, const Yaml::Ref& later) {
  if (!later->is_null() && later->kind != Yaml::Kind::map) {
    fail_at_line(later->line,
                 "the file has no services. Add the key `services`, and each service below it");
  }
  return merge_values(earlier, later, "");
}

}  // namespace bruit::application
