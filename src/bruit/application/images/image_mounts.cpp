#include "bruit/application/images/image_mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>
#include <stdexcept>
#include <vector>

#include "bruit/application/file/application_values.h"
#include "bruit/application/images/root_paths.h"
#include "bruit/basics/excerpt.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

bool lies_at_or_below(const std::string& path, const std::string& directory) {
  return (path + "/").starts_with(directory + "/");
}

// Returns the directory that the sandbox provides, and that the path has or lies in, or null.
const char* provided_directory_at(const std::string& path) {
  constexpr std::array provided{"/proc", "/sys", "/dev", sandbox::host_mount_directory,
                                sandbox::host_output_directory};
  for (const char* const each : provided) {
    if (lies_at_or_below(path, each) || lies_at_or_below(each, path)) return each;
  }
  return nullptr;
}

// The other options concern SELinux or Docker Desktop, and mean nothing here.
bool is_read_only_by(const std::string& options) {
  constexpr std::array harmless{"rw", "z", "cached", "delegated", "consistent"};
  std::istringstream list(ascii_lower(options));
  bool is_read_only = false;
  for (std::string word; std::getline(list, word, ',');) {
    const std::string_view option = trim(word);
    is_read_only = is_read_only || option == "ro";
    if (option == "ro" || std::ranges::contains(harmless, option)) continue;
    throw std::invalid_argument("has an unknown option. Write `ro` after the path, or nothing");
  }
  return is_read_only;
}

}  // namespace

workbench::VolumeMount parse_image_volume(std::string_view text) {
  std::vector<std::string> parts;
  std::istringstream fields{std::string(text) + ":"};
  for (std::string each; std::getline(fields, each, ':');) parts.emplace_back(trim(each));
  if (text.find_first_of("$*\\") < text.size()) {
    throw std::invalid_argument(
        "has a variable, a pattern or a backslash. Write the paths in full, with slashes");
  }
  const bool has_source = parts.size() > 1;
  const std::string& target = parts[has_source ? 1 : 0];
  const bool is_path = has_source && parts[0].find_first_of("./~") == 0;
  if (parts.size() > 3 || !target.starts_with('/') ||
      (has_source && !is_path && !is_alias_of_host(parts[0]))) {
    throw std::invalid_argument(
        "is not a volume. Write each as in \"data:/var/lib/app\" or \"./conf:/etc/app:ro\"");
  }
  workbench::VolumeMount volume{.name = {}, .path = clean_root_path(target)};
  if (has_source) (is_path ? volume.source : volume.name) = parts[0];
  volume.is_read_only = parts.size() == 3 && is_read_only_by(parts[2]);
  if (const char* const provided = provided_directory_at(volume.path)) {
    throw std::invalid_argument(
        fmt::format("overlaps the host's own {}. Choose another path", provided));
  }
  return volume;
}

std::string resolve_mount_source(const std::string& given, const std::filesystem::path& project,
                                 std::span<const std::string> shared) {
  namespace fs = std::filesystem;
  const char* const home = std::getenv("HOME");
  const bool is_at_home = (given == "~" || given.starts_with("~/")) && home != nullptr;
  std::error_code error;
  std::string path =
      fs::weakly_canonical(project / (is_at_home ? home + given.substr(1) : given), error);
  while (path.ends_with('/')) path.pop_back();
  if (error) throw std::invalid_argument("cannot be reached: " + error.message());
  if (std::ranges::contains(shared, path)) return path;
  if (provided_directory_at(path) != nullptr && !lies_at_or_below(path, project)) {
    throw std::invalid_argument("has files of the machine's kernel. Remove it");
  }
  if (!fs::exists(path, error)) {
    throw std::invalid_argument(
        "does not exist. Create it, or name a volume instead, as in \"data:/var/lib/app\"");
  }
  if (!fs::is_directory(path, error) && !fs::is_regular_file(path, error)) {
    throw std::invalid_argument("is neither a file nor a directory. Remove it");
  }
  if (::access(path.c_str(), R_OK) != 0) {
    throw std::invalid_argument(
        "you cannot read. Change its permissions, or name a volume instead");
  }
  return path;
}

// A link within a mount counts, so each volume is placed after those that contain it.
void place_image_volumes(workbench::ServiceHost& host, const std::vector<std::string>& declared) {
  using workbench::VolumeMount;
  sandbox::Image& files = host.image.value().files;
  std::vector<VolumeMount> placed;
  const auto resolve = [&](const std::string& path) {
    return resolve_root_path(path, [&](const std::string& each) {
      std::string place = files.root + each;
      for (const VolumeMount& volume : placed) {
        if (!lies_at_or_below(each, volume.path)) continue;
        place = volume.source.empty() ? files.root + each
                                      : volume.source + each.substr(volume.path.size());
      }
      return place;
    });
  };
  // Returns why the volume has no place, or an empty text.
  const auto place = [&](VolumeMount volume) -> std::string {
    volume.path = resolve(volume.path);
    if (const char* const provided = provided_directory_at(volume.path)) {
      return fmt::format("leads to a path that overlaps the host's own {}", provided);
    }
    const auto next = std::ranges::lower_bound(placed, volume.path, {}, &VolumeMount::path);
    if (next != placed.end() && next->path == volume.path) return "is the path of two volumes";
    placed.insert(next, std::move(volume));
    return {};
  };
  std::ranges::stable_sort(host.volumes, {}, &VolumeMount::path);
  for (const VolumeMount& volume : host.volumes) {
    if (const std::string why = place(volume); !why.empty()) {
      throw std::runtime_error(
          fmt::format("{} {}. Correct `volumes`", workbench::excerpt(volume.path), why));
    }
  }
  for (const std::string& path : declared) place({.name = {}, .path = path});
  files.directory = resolve(files.directory);
  if (files.directory.empty()) files.directory = "/";
  host.volumes = std::move(placed);
}

}  // namespace bruit::application
