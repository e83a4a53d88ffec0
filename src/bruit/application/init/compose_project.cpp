#include "bruit/application/init/compose_project.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>

namespace bruit::application {
namespace {

using ComposePaths = std::vector<std::filesystem::path>;

constexpr std::array usual_compose_names{"compose.yaml", "compose.yml", "docker-compose.yml",
                                         "docker-compose.yaml"};
// Any of them goes with any of the names above.
constexpr std::array usual_override_names{"compose.override.yml", "compose.override.yaml",
                                          "docker-compose.override.yml",
                                          "docker-compose.override.yaml"};

ComposePaths existing_files(const std::filesystem::path& directory,
                            std::span<const char* const> names) {
  ComposePaths files;
  for (const char* const name : names) {
    if (std::error_code ignored; std::filesystem::exists(directory / name, ignored)) {
      files.push_back(directory / name);
    }
  }
  return files;
}

ComposePaths files_of_variable(const Interpolation& variables,
                               const std::filesystem::path& directory) {
  std::string separator = variables.find("COMPOSE_PATH_SEPARATOR").value_or("");
  if (separator.empty()) separator = ":";
  const std::string list = variables.find("COMPOSE_FILE").value_or("");
  ComposePaths files;
  for (std::size_t begin = 0; begin < list.size();) {
    const std::size_t end = std::min(list.find(separator, begin), list.size());
    if (end > begin) files.push_back(directory / list.substr(begin, end - begin));
    begin = end + separator.size();
  }
  return files;
}

bool is_same_file(const std::filesystem::path& first, const std::filesystem::path& second) {
  std::error_code ignored;
  return std::filesystem::equivalent(first, second, ignored);
}

}  // namespace

// The paths in all files are relative to the first, so a project in another directory needs its
// own bruit.toml.
std::vector<std::filesystem::path> find_compose_files(const std::filesystem::path& directory) {
  ApplicationDraft scratch{.directory = directory};
  ComposePaths files = files_of_variable(Interpolation(scratch), directory);
  if (!files.empty() && is_same_file(files.front().parent_path(), directory)) return files;
  files = existing_files(directory, usual_compose_names);
  if (files.empty()) return files;
  files.resize(1);
  const ComposePaths overrides = existing_files(directory, usual_override_names);
  if (!overrides.empty()) files.push_back(overrides.front());
  return files;
}

bool list_unread_compose_files(const Interpolation& variables, ApplicationDraft& draft) {
  const auto is_read = [&](const std::filesystem::path& file) {
    return std::ranges::any_of(draft.sources,
                               [&](const auto& source) { return is_same_file(source, file); });
  };
  const std::size_t listed_before = draft.left_out.size();
  if (!std::ranges::all_of(files_of_variable(variables, draft.directory), is_read)) {
    draft.left_out.emplace_back(
        "Any other file that COMPOSE_FILE names. To include it, run `bruit init` on the output of "
        "`docker compose config`.");
  }
  const ComposePaths usual = existing_files(draft.directory, usual_compose_names);
  for (const std::filesystem::path& file : existing_files(draft.directory, usual_override_names)) {
    if (is_read(file) || std::ranges::none_of(usual, is_read)) continue;
    draft.left_out.push_back(
        fmt::format("{}. As in Compose, one override file is merged, and none into a file that you "
                    "name. To merge this one, list all files in COMPOSE_FILE, and name none.",
                    file.filename().string()));
  }
  return draft.left_out.size() > listed_before;
}

}  // namespace bruit::application
