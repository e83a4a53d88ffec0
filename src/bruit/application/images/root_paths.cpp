#include "bruit/application/images/root_paths.h"

#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "bruit/basics/excerpt.h"

namespace bruit::application {
namespace {

// Applies the first component of `rest` to `path`, and returns whether that has added a name.
bool take_component(std::string_view& rest, std::string& path) {
  const std::string_view name = rest.substr(0, rest.find('/'));
  rest.remove_prefix(std::min(rest.size(), name.size() + 1));
  if (name == ".." && !path.empty()) path.erase(path.rfind('/'));
  if (name.empty() || name == "." || name == "..") return false;
  path.append("/").append(name);
  return true;
}

}  // namespace

std::string clean_root_path(std::string_view path) {
  std::string clean;
  while (!path.empty()) take_component(path, clean);
  return clean;
}

std::string resolve_root_path(std::string_view path, const PlaceOfPath& place_of) {
  constexpr int links_max = 40;  // as in Linux
  std::string resolved;
  std::string text(path);
  std::string_view rest = text;
  for (int links = 0; !rest.empty();) {
    if (!take_component(rest, resolved)) continue;
    std::error_code is_no_link;
    const std::string target = std::filesystem::read_symlink(place_of(resolved), is_no_link);
    if (is_no_link) continue;
    if (++links > links_max) {
      throw std::runtime_error(workbench::excerpt(path) + " leads into a loop of links");
    }
    resolved.erase(target.starts_with('/') ? 0 : resolved.rfind('/'));
    text = target + "/" + std::string(rest);
    rest = text;
  }
  return resolved;
}

std::string resolve_root_path(std::string_view path, const std::string& root) {
  return resolve_root_path(path, [&](const std::string& each) { return root + each; });
}

}  // namespace bruit::application
