#include "bruit/application/init/compose_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <ranges>
#include <set>
#include <string_view>

#include "bruit/basics/excerpt.h"

namespace bruit::application {
namespace {

std::set<std::string> networks_of(const Yaml& service) {
  std::set<std::string> names(std::from_range, std::views::keys(service["networks"].entries));
  for (const Yaml::Ref& item : service["networks"].items) names.insert(item->text);
  if (names.empty()) names.emplace("default");
  return names;
}

// All hosts of a test reach each other.
bool is_cut_off_from_another(const Yaml& service, const Yaml& file) {
  const std::set<std::string> own = networks_of(service);
  return !service["networks"].is_null() &&
         std::ranges::any_of(file["services"].entries, [&](const auto& other) {
           return std::ranges::none_of(networks_of(*other.second),
                                       [&](const auto& name) { return own.contains(name); });
         });
}

// Whether the draft has the key of a service, or the key cannot affect a test. The manual has the
// table of the latter.
bool is_settled_key(std::string_view key, ServiceUse use) {
  constexpr std::array without_effect{
      "annotations", "attach",  "develop",     "label_file",
      "labels",      "logging", "pull_policy", "pull_refresh_after"};
  constexpr std::array followed{"image",    "build",    "command",     "entrypoint", "environment",
                                "env_file", "volumes",  "working_dir", "restart",    "deploy",
                                "links",    "networks", "depends_on",  "profiles"};
  constexpr std::array of_hosts{"ports",    "expose",         "scale",
                                "hostname", "container_name", "healthcheck"};
  constexpr std::array of_images{"user", "secrets", "configs"};
  constexpr std::array of_containers{"init", "stop_signal"};
  const auto is_in = [&](const auto& keys) { return std::ranges::contains(keys, key); };
  return is_in(without_effect) || is_in(followed) || (is_in(of_hosts) && !use.is_check) ||
         (use.has_image && (is_in(of_images) || (is_in(of_containers) && !use.is_check)));
}

// Returns what the draft lacks of an item of `volumes`, apart from its keys, or an empty text.
std::string unfollowed_form_of(const Yaml& volume) {
  const std::string& type = volume["type"].text;
  const std::string target = workbench::excerpt(volume["target"].text);
  if (type == "tmpfs") return fmt::format("the `tmpfs` at {} (a restart keeps its files)", target);
  if (!type.empty() && type != "volume" && type != "bind") {
    return fmt::format("the mount of the type `{}` at {}", workbench::excerpt(type), target);
  }
  const std::string options = volume.text.substr(volume.text.rfind(':') + 1);
  const bool has_nocopy = ("," + options + ",").contains(",nocopy,");
  return has_nocopy ? "the option `nocopy` of a volume" : "";
}

}  // namespace

std::vector<std::string> unfollowed_keys_of(const Yaml& service, const Yaml& file, ServiceUse use) {
  std::vector<std::string> keys;
  std::set<std::string> seen{""};
  const auto add = [&](const std::string& shown) {
    if (seen.insert(shown).second) keys.push_back(shown);
  };
  const auto add_others = [&](std::string_view prefix, const Yaml& map,
                              std::initializer_list<std::string_view> followed) {
    for (const auto& [key, value] : map.entries) {
      if (std::ranges::contains(followed, key) || key.starts_with("x-")) continue;
      if (prefix.empty() && is_settled_key(key, use)) continue;
      add(fmt::format("`{}{}`", prefix, workbench::excerpt(key)));
    }
  };
  add_others("", service, {});
  add_others("deploy.", service["deploy"], {use.is_check ? "" : "replicas"});
  if (!use.has_image) add_others("build.", service["build"], {"context", "dockerfile", "target"});
  add_others("healthcheck.", service["healthcheck"], {"test", "disable"});
  for (const auto& each : service["depends_on"].entries)
    add_others("depends_on.", *each.second, {"condition", "required"});
  for (const auto& each : service["networks"].entries)
    add_others("networks.", *each.second, {use.is_check ? "" : "aliases"});
  for (const Yaml::Ref& each : service["env_file"].items)
    add_others("env_file.", *each, {"path", "required"});
  for (const Yaml::Ref& each : service["volumes"].items) {
    add(unfollowed_form_of(*each));
    add_others("volumes.", *each, {"type", "source", "target", "read_only"});
    const std::string source = each->text.substr(0, each->text.find(':')) + (*each)["source"].text;
    add_others("volumes.", file["volumes"][source], {"name", "labels", "driver"});
  }
  if (is_cut_off_from_another(service, file)) keys.emplace_back("the isolation by `networks`");
  return keys;
}

}  // namespace bruit::application
