#pragma once

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <ranges>
#include <string_view>
#include <system_error>

namespace bruit::platform {

// Returns the executable file that execvp() would find for this name, which has no slash.
inline std::optional<std::filesystem::path> find_on_path(std::string_view name) {
  const char* const variable = std::getenv("PATH");
  const std::string_view directories = variable != nullptr ? variable : "/bin:/usr/bin";
  for (const auto directory : std::views::split(directories, ':')) {
    std::filesystem::path file = std::filesystem::path(std::string_view(directory)) / name;
    std::error_code ignored;
    if (is_regular_file(file, ignored) && ::access(file.c_str(), X_OK) == 0) return file;
  }
  return std::nullopt;
}

}  // namespace bruit::platform
