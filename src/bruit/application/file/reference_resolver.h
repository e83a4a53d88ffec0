// ReferenceResolver: gives the references of an application file their values at each run.
//
// The values may be secrets, so no error quotes one. Its functions throw std::invalid_argument.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "bruit/application/init/project_files.h"

namespace bruit::application {

class ReferenceResolver {
 public:
  // `directory` is that of the application file.
  explicit ReferenceResolver(const std::filesystem::path& directory)
      : project_{.directory = directory} {}
  ReferenceResolver(const ReferenceResolver&) = delete;
  ReferenceResolver& operator=(const ReferenceResolver&) = delete;
  ~ReferenceResolver() = default;

  // Replaces the variables as Compose does, but refuses one that has neither a value nor a default.
  std::string expand(const std::string& text);
  // The value that the files give the variable, or else that of the environment.
  std::string find(const std::string& variable, const std::vector<std::string>& env_files);

 private:
  Interpolation& variables();

  ApplicationDraft project_;
  std::optional<Interpolation> variables_;  // A file without references does not depend on .env.
  std::map<std::vector<std::string>, Variables> by_files_;
};

}  // namespace bruit::application
