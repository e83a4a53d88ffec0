#include "bruit/workbench/nodes/applications/tool_settings.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string_view>

namespace bruit::workbench {
namespace {

auto has_variable_name(std::string_view name) {
  return [name](std::string_view each) { return each.substr(0, each.find('=')) == name; };
}

// Go treats an empty variable like one that is not set.
std::string value_for_go(const std::vector<std::string>& environment, const std::string& name,
                         bool inherits) {
  const auto own = std::ranges::find_if(environment, has_variable_name(name));
  if (own != environment.end()) return own->substr(name.size() + 1);
  const char* const inherited = inherits ? std::getenv(name.c_str()) : nullptr;
  return inherited != nullptr ? inherited : "";
}

// `go help environment` describes that file, which a variable overrides.
std::string configured_go_flags(const std::vector<std::string>& environment) {
  const auto value = [&](const char* name) { return value_for_go(environment, name, true); };
  const std::string directory = value("XDG_CONFIG_HOME");
  std::string path = value("GOENV");
  if (path.empty()) path = (directory.empty() ? value("HOME") + "/.config" : directory) + "/go/env";
  std::vector<std::string> lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return value_for_go(lines, "GOFLAGS", /*inherits=*/false);
}

}  // namespace

void keep_python_from_caching(std::vector<std::string>& environment) {
  if (std::ranges::none_of(environment, has_variable_name("PYTHONDONTWRITEBYTECODE"))) {
    environment.emplace_back("PYTHONDONTWRITEBYTECODE=1");
  }
}

void keep_go_from_caching_tests(std::vector<std::string>& environment, bool inherits) {
  std::string flags = value_for_go(environment, "GOFLAGS", inherits);
  if (flags.empty() && inherits) flags = configured_go_flags(environment);
  std::erase_if(environment, has_variable_name("GOFLAGS"));
  environment.push_back("GOFLAGS=-count=1" + (flags.empty() ? "" : " " + flags));
}

}  // namespace bruit::workbench
