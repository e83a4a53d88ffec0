#include "bruit/application/file/application_directories.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <stdexcept>
#include <vector>

#include "bruit/application/file/application_values.h"
#include "bruit/application/images/image_mounts.h"
#include "bruit/basics/excerpt.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

bool is_at_or_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

// Its missing end need not exist yet. The result is empty for the root.
std::string resolve_directory(const std::string& given, const std::filesystem::path& project) {
  const char* const home = std::getenv("HOME");
  const bool is_at_home = (given == "~" || given.starts_with("~/")) && home != nullptr;
  std::error_code error;
  std::string path = std::filesystem::weakly_canonical(
      project / (is_at_home ? home + given.substr(1) : given), error);
  if (error) throw std::invalid_argument("cannot be reached: " + error.message());
  while (path.ends_with('/')) path.pop_back();
  for (const char* const hidden : sandbox::host_private_directories) {
    // The hosts of a project in such a directory see the real one.
    if (!is_at_or_below(path, hidden) || is_at_or_below(project, hidden)) continue;
    throw std::invalid_argument(
        fmt::format("lies in {}. Each host has its own, so choose another directory", hidden));
  }
  if (std::filesystem::exists(path, error) && !std::filesystem::is_directory(path, error)) {
    throw std::invalid_argument(
        "is not a directory. Give the file a directory of its own, and name that: every host can "
        "change all that is in it");
  }
  return path;
}

}  // namespace

workbench::VolumeMount parse_volume(std::string_view text) {
  const std::size_t colon = text.find(':');
  const std::string name(trim(text.substr(0, colon)));
  const std::string path(trim(text.substr(colon + 1)));
  if (colon == std::string_view::npos || path.empty() || !is_alias_of_host(name)) {
    throw std::invalid_argument(
        "is not a name with a path. Write each as in \"data:/var/lib/app\". For a real directory, "
        "use `shared`");
  }
  if (path.find_first_of(":$*\\") < path.size()) {
    throw std::invalid_argument(
        "has an option, a variable, a pattern or a backslash. Write only the name, a colon and the "
        "path of a directory");
  }
  return {name, path};
}

std::string resolve_volume_path(const std::string& given, const std::filesystem::path& project,
                                std::span<const std::string> taken) {
  std::string path = resolve_directory(given, project);
  if (is_at_or_below(project, path)) {
    throw std::invalid_argument(
        "would hide the project, because a volume begins empty. Choose another directory");
  }
  std::vector<std::string> others{"/proc", "/sys", "/dev"};
  std::erase_if(others, [&](const std::string& each) { return is_at_or_below(project, each); });
  others.append_range(taken);
  for (const std::string& other : others) {
    if (!is_at_or_below(path, other) && !is_at_or_below(other, path)) continue;
    throw std::invalid_argument(
        fmt::format("overlaps {}. Choose another directory", workbench::excerpt(other)));
  }
  return path;
}

void resolve_directories(workbench::Application& application) {
  std::string key = "`shared`";
  std::string given;
  try {
    for (std::string& path : application.shared_directories) {
      given = path;
      path = resolve_directory(given, application.directory);
      if (!path.empty()) continue;
      throw std::invalid_argument(
          "is the root. To share all files, write files = \"shared\" instead");
    }
    for (workbench::ServiceHost& host : application.hosts) {
      key = "`volumes` of " +
            (host.service == workbench::step_host_name ? "the steps" : host.service);
      std::vector<std::string> taken = application.shared_directories;
      for (workbench::VolumeMount& volume : host.volumes) {
        given = volume.source.empty() ? volume.path : volume.source;
        if (!volume.name.empty() &&
            std::ranges::count(host.volumes, volume.name, &workbench::VolumeMount::name) > 1) {
          throw std::invalid_argument("is one of two paths of its volume. Remove one");
        }
        if (!volume.source.empty()) {
          volume.source =
              resolve_mount_source(given, application.directory, application.shared_directories);
        }
        if (host.image) continue;
        volume.path = resolve_volume_path(given, application.directory, taken);
        taken.push_back(volume.path);
      }
    }
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(
        fmt::format("{} has \"{}\", which {}", key, workbench::excerpt(given), error.what()));
  }
}

}  // namespace bruit::application
