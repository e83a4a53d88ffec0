#include "bruit/application/file/dependencies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "bruit/basics/excerpt.h"
#include "bruit/text/suggestion.h"

namespace bruit::application {
namespace {

std::optional<WrongDependency> find_unknown_dependency(const Dependencies& services) {
  std::vector<std::string> names(std::from_range, std::views::keys(services));
  for (const auto& [service, awaited] : services) {
    for (const std::string& name : awaited) {
      if (services.contains(name)) continue;
      const std::string meant = nearest_name(name, names);
      return WrongDependency{
          service,
          fmt::format("has \"{}\", which is not a service. {}", workbench::excerpt(name),
                      meant.empty() ? fmt::format("The services are {}", fmt::join(names, ", "))
                                    : fmt::format("Did you mean {}?", meant))};
    }
  }
  return std::nullopt;
}

}  // namespace

// Once all that can start are removed, each service waits for another, so any walk meets a cycle.
std::optional<WrongDependency> find_wrong_dependency(Dependencies services) {
  if (auto unknown = find_unknown_dependency(services)) return unknown;
  while (std::erase_if(services, [](const auto& each) { return each.second.empty(); }) > 0) {
    for (auto& service : services) {
      std::erase_if(service.second,
                    [&](const std::string& name) { return !services.contains(name); });
    }
  }
  if (services.empty()) return std::nullopt;
  std::vector<std::string> walk{services.begin()->first};
  while (std::ranges::count(walk, walk.back()) == 1) walk.push_back(services[walk.back()].front());
  walk.erase(walk.begin(), std::ranges::find(walk, walk.back()));
  return WrongDependency{
      walk.front(),
      fmt::format(
          "forms the cycle {}, in which no service can start. Remove one of these dependencies",
          fmt::join(walk, " -> "))};
}

}  // namespace bruit::application
