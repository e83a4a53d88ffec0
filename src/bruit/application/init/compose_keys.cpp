#include "bruit/application/init/compose_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>
#include <string_view>

#include "bruit/basics/excerpt.h"

namespace bruit::application {
namespace {

std::set<std::string> networks_of(const Yaml& service) {
  std::set<std::string> names;
  for (const auto& entry : service["networks"].entries) names.insert(entry.first);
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

}  // namespace

std::vector<std::string> unfollowed_keys_of(const Yaml& service, const Yaml& file, bool has_image) {
  constexpr std::array of_images{"user",    "init",     "stop_signal", "secrets",
                                 "configs", "platform", "pull_policy"};
  std::vector<std::string> keys;
  std::set<std::string> seen;
  const auto add_others = [&](std::string_view prefix, const Yaml& map,
                              std::initializer_list<std::string_view> followed) {
    for (const auto& [key, value] : map.entries) {
      if (std::ranges::count(followed, key) > 0 || key.starts_with("x-")) continue;
      if (has_image && prefix.empty() && std::ranges::count(of_images, key) > 0) continue;
      const std::string shown = fmt::format("`{}{}`", prefix, workbench::excerpt(key));
      if (seen.insert(shown).second) keys.push_back(shown);
    }
  };
  add_others("", service,
             {"image",          "build",    "command",    "entrypoint", "environment",
              "env_file",       "ports",    "expose",     "volumes",    "working_dir",
              "restart",        "scale",    "deploy",     "links",      "hostname",
              "container_name", "networks", "depends_on", "profiles",   "healthcheck"});
  add_others("deploy.", service["deploy"], {"replicas"});
  if (!has_image) add_others("build.", service["build"], {"context", "dockerfile", "target"});
  add_others("healthcheck.", service["healthcheck"], {"test", "disable"});
  for (const auto& each : service["depends_on"].entries)
    add_others("depends_on.", *each.second, {"condition", "required"});
  for (const auto& each : service["networks"].entries)
    add_others("networks.", *each.second, {"aliases"});
  for (const Yaml::Ref& each : service["env_file"].items)
    add_others("env_file.", *each, {"path", "required"});
  for (const Yaml::Ref& each : service["volumes"].items) {
    add_others("volumes.", *each, {"type", "source", "target", "read_only"});
    const std::string source = each->text.substr(0, each->text.find(':')) + (*each)["source"].text;
    add_others("volumes.", file["volumes"][source], {"name", "labels", "driver"});
  }
  if (is_cut_off_from_another(service, file)) keys.emplace_back("the isolation by `networks`");
  return keys;
}

}  // namespace bruit::application
