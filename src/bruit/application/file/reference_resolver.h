// ReferenceResolver: gives the references of an application file their values at each run.
//
// The values may be secrets, so no error quotes one. Its functions throw std::invalid_argument.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/application/init/project_files.h"
#include "bruit/workbench/options/secrets.h"

namespace bruit::application {

class ReferenceResolver {
 public:
  // The arguments are the directory and the text of the application file. That text outlives the
  // resolver.
  ReferenceResolver(const std::filesystem::path& directory, std::string_view file_text)
      : file_text_(file_text), project_{.directory = directory} {}
  ReferenceResolver(const ReferenceResolver&) = delete;
  ReferenceResolver& operator=(const ReferenceResolver&) = delete;
  ~ReferenceResolver() = default;

  // Replaces the variables as Compose does, but refuses one that has neither a value nor a default.
  std::string expand(const std::string& text);
  // The value that the files give the variable, or else that of the environment.
  std::string find(const std::string& variable, const std::vector<std::string>& env_files);
  // The values of the variables that these two have read, unless the file itself contains them.
  const workbench::Secrets& secrets() const { return secrets_; }

 private:
  Interpolation& variables();
  void note_value(const std::string& variable, const std::string& value);

  std::string_view file_text_;
  workbench::Secrets secrets_;
  ApplicationDraft project_;
  std::optional<Interpolation> variables_;  // A file without references does not depend on .env.
  std::map<std::vector<std::string>, Variables> by_files_;
};

}  // namespace bruit::application
