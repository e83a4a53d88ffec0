#include "bruit/application/file/reference_resolver.h"

#include <fmt/format.h>

#include <cstdlib>
#include <stdexcept>
#include <system_error>

#include "bruit/basics/phrases.h"

namespace bruit::application {

Interpolation& ReferenceResolver::variables() {
  return variables_ ? *variables_ : variables_.emplace(project_);
}

void ReferenceResolver::note_value(const std::string& variable, const std::string& value) {
  if (!file_text_.contains(value)) secrets_.add(variable, value);
}

std::string ReferenceResolver::expand(const std::string& text) {
  std::string value = variables().expand(text);
  for (const auto& [name, each] : variables().values_in_last_text()) note_value(name, each);
  const std::string& unset = variables().unset_in_last_text();
  if (unset.empty()) return value;
  throw std::invalid_argument(fmt::format(
      "neither the environment nor .env has {0}. Set it there, or give it a default, as in "
      "${{{0}:-test}}",
      unset));
}

// A CI job rarely has the file, and gets its secrets as variables.
std::string ReferenceResolver::find(const std::string& variable,
                                    const std::vector<std::string>& env_files) {
  const auto [known, is_new] = by_files_.try_emplace(env_files);
  for (const std::string& file : env_files) {
    const std::filesystem::path path = project_.directory / file;
    if (std::error_code ignored; is_new && std::filesystem::exists(path, ignored)) {
      variables().read_env_file(path, known->second);
    }
  }
  const char* const inherited = std::getenv(variable.c_str());
  if (known->second.contains(variable) || inherited != nullptr) {
    std::string value = known->second.contains(variable) ? known->second.at(variable) : inherited;
    note_value(variable, value);
    return value;
  }
  throw std::invalid_argument(
      fmt::format("neither {} nor the environment has {}. Set it there, or remove the line",
                  workbench::enumerate(env_files), variable));
}

}  // namespace bruit::application
