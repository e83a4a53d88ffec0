#include "bruit/workbench/options/application.h"

#include <algorithm>
#include <numeric>
#include <ranges>

#include "bruit/text/typed_text.h"

namespace bruit::workbench {

std::string_view to_string(Step step) {
  if (step == Step::setup) return "setup";
  return step == Step::load ? "load" : "check";
}

HostImage::Words HostImage::command() const {
  Words words = entrypoint.value_or(Words());
  if (words == Words{""}) words.clear();
  if (arguments) words.insert(words.end(), arguments->begin(), arguments->end());
  return words;
}

bool ServiceHost::is_container() const { return image && service != step_host_name; }

Duration Application::time_to_recover() const {
  return std::accumulate(check_waits.begin(),
                         check_waits.begin() + static_cast<std::ptrdiff_t>(check_attempts),
                         Duration());
}

const Application::Command& Application::command_of(Step step) const {
  if (step == Step::setup) return setup;
  return step == Step::load ? load : check;
}

std::vector<std::string> Application::host_names() const {
  return {std::from_range, std::views::transform(hosts, &ServiceHost::name)};
}

std::vector<std::string> Application::environment_of(std::uint32_t host) const {
  const auto name_of = [](std::string_view each) { return each.substr(0, each.find('=')); };
  const std::vector<std::string>& own = hosts[host].environment;
  std::vector<std::string> variables = environment;
  std::erase_if(variables, [&](const std::string& each) {
    return std::ranges::contains(own, name_of(each), name_of);
  });
  variables.append_range(own);
  return variables;
}

std::vector<std::string> Application::users_of_volume(std::string_view name) const {
  std::vector<std::string> users;
  for (const ServiceHost& host : hosts) {
    if (std::ranges::contains(host.volumes, name, &VolumeMount::name)) users.push_back(host.name);
  }
  return users;
}

bool Application::has_images() const {
  return std::ranges::any_of(hosts, [](const ServiceHost& host) { return host.image.has_value(); });
}

FileHashes Application::hashes_of_images() const {
  constexpr std::size_t digits = 16;
  FileHashes hashes;
  for (const ServiceHost& host : hosts) {
    if (host.image)
      hashes.emplace("image " + host.image->name, host.image->digest.substr(0, digits));
  }
  return hashes;
}

bool Application::has_empty_check() const { return trim(check.text) == "true"; }

bool Application::needs_test_without_services() const {
  return rules.blind_check != ApplicationRules::BlindCheck::accept && !has_empty_check() &&
         !is_command();
}

const Secrets& secrets_of(const TestOptions& options) {
  static const Secrets none;
  return options.environment.application ? options.environment.application->secrets : none;
}

std::vector<ServiceHost> service_hosts_of(const TestOptions& options) {
  if (options.environment.application) return options.environment.application->hosts;
  std::vector<ServiceHost> hosts;
  if (options.environment.server.empty()) return hosts;
  hosts.reserve(options.load.nodes.size());
  for (const std::string& node : options.load.nodes) {
    hosts.push_back({.name = node, .service = "n", .command = options.environment.server});
  }
  return hosts;
}

}  // namespace bruit::workbench
