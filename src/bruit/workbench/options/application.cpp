#include "bruit/workbench/options/application.h"

#include "bruit/workbench/basics/typed_text.h"

namespace bruit::workbench {

std::string_view to_string(Step step) {
  if (step == Step::setup) return "setup";
  return step == Step::load ? "load" : "check";
}

const Application::Command& Application::command_of(Step step) const {
  if (step == Step::setup) return setup;
  return step == Step::load ? load : check;
}

std::vector<std::string> Application::host_names() const {
  std::vector<std::string> names;
  names.reserve(hosts.size());
  for (const ServiceHost& host : hosts) names.push_back(host.name);
  return names;
}

bool Application::has_empty_check() const { return trim(check.text) == "true"; }

bool Application::needs_test_without_services() const {
  return rules.blind_check != ApplicationRules::BlindCheck::accept && !has_empty_check() &&
         !is_command();
}

std::vector<ServiceHost> service_hosts_of(const TestOptions& options) {
  if (options.application) return options.application->hosts;
  std::vector<ServiceHost> hosts;
  if (options.server.empty()) return hosts;
  hosts.reserve(options.nodes.size());
  for (const std::string& node : options.nodes) {
    hosts.push_back({.name = node, .service = "n", .command = options.server});
  }
  return hosts;
}

}  // namespace bruit::workbench
