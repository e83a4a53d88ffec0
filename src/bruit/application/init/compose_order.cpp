#include "bruit/application/init/compose_order.h"

#include <algorithm>
#include <sstream>

#include "bruit/text/typed_text.h"

namespace bruit::application {

bool ComposeOrder::has_active_profile(const Yaml& service) {
  const std::vector<const Yaml*> profiles = ComposeValues::items_of(service["profiles"]);
  std::istringstream active(values_.variables().find("COMPOSE_PROFILES").value_or(""));
  for (std::string word; std::getline(active, word, ',');) {
    const std::string_view name = trim(word);
    const auto is_named = [&](const Yaml* each) {
      return name == "*" || values_.text_of(*each) == name;
    };
    if (std::ranges::any_of(profiles, is_named)) return true;
  }
  return profiles.empty();
}

std::vector<std::string> ComposeOrder::read_implied_dependencies(const Yaml& service) {
  constexpr std::string_view of_service = "service:";
  std::vector<std::string> others;
  for (const Yaml* const link : ComposeValues::items_of(service["links"])) {
    const std::string text = values_.text_of(*link);
    const std::size_t colon = text.find(':');
    others.push_back(text.substr(0, colon));
    if (colon != std::string::npos) linked_names_.emplace(others.back(), text.substr(colon + 1));
  }
  for (const char* const key : {"network_mode", "ipc", "pid"}) {
    const std::string text = values_.text_of(service[key]);
    if (text.starts_with(of_service)) others.push_back(text.substr(of_service.size()));
  }
  for (const Yaml* const item : ComposeValues::items_of(service["volumes_from"])) {
    const std::string text = values_.text_of(*item);
    if (!text.starts_with("container:")) others.push_back(text.substr(0, text.find(':')));
  }
  return others;
}

void ComposeOrder::enable(const std::string& name, bool may_lack_services) {
  if (!dependencies_.try_emplace(name).second) return;
  const Yaml& service = services_[name];
  const auto await = [&](const std::string& other) {
    if (!std::ranges::contains(dependencies_[name], other)) dependencies_[name].push_back(other);
    if (!services_[other].is_null() || may_lack_services) enable(other, may_lack_services);
  };
  for (const auto& [other, dependency] : service["depends_on"].entries) {
    const Yaml& required = (*dependency)["required"];
    const bool starts = !services_[other].is_null() && has_active_profile(services_[other]);
    if (!starts && !required.is_null() && !values_.truth_of(required)) continue;
    const std::string condition = values_.text_of((*dependency)["condition"]);
    if (condition == "service_completed_successfully" || condition == "service_healthy") {
      (condition == "service_healthy" ? health_checks_ : one_shots_).insert(other);
      conditions_.emplace(name, other);
    } else if (!condition.empty() && condition != "service_started") {
      fail_at_line((*dependency)["condition"].line,
                   "the condition is unknown. Write service_started, service_healthy or "
                   "service_completed_successfully");
    }
    await(other);
  }
  if (service["depends_on"].kind != Yaml::Kind::map) {
    for (const Yaml* const other : ComposeValues::items_of(service["depends_on"])) {
      await(values_.text_of(*other));
    }
  }
  for (const std::string& other : read_implied_dependencies(service)) await(other);
}

std::vector<std::string> ComposeOrder::linked_names(const std::string& name) const {
  std::vector<std::string> names;
  for (auto [link, end] = linked_names_.equal_range(name); link != end; ++link) {
    names.push_back(link->second);
  }
  return names;
}

bool ComposeOrder::serves(const std::string& name) const {
  const Yaml& service = services_[name];
  return !ComposeValues::items_of(service["ports"]).empty() ||
         !ComposeValues::items_of(service["expose"]).empty() ||
         !service["healthcheck"]["test"].is_null() || is_health_awaited(name);
}

// "no" is merely the default policy, and a false job blocks the test. So it counts only if it was
// written for this service. A variable, or a server with the same policy, shows a setting of the
// whole project. A service whose start suffices for another is expected to keep running.
std::string_view ComposeOrder::why_job(const std::string& name) {
  if (is_completion_awaited(name)) return "another service waits for its completion";
  if (serves(name) || services_[name]["restart"].text != "no") return {};
  for (const auto& [other, awaited] : dependencies_) {
    const bool has_same_policy = values_.text_of(services_[other]["restart"]) == "no";
    const bool is_server = serves(other) && !is_completion_awaited(other);
    if ((is_server && has_same_policy) || std::ranges::contains(awaited, name)) return {};
  }
  return "it has `restart: \"no\"`, and no port or health check";
}

}  // namespace bruit::application
