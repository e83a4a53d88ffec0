// The part of View that tells where the host would find another file than the machine has.
//
// It begins at the upper layer, so that what other programs do to the machine's files meanwhile is
// never taken for the host's change.
#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "bruit/sandbox/linux/path_lookups.h"
#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/linux/view/view.h"

namespace bruit::sandbox {
namespace {

// An overlay copies a file as soon as it is opened for writing, as SQLite opens every database.
bool is_unchanged_copy(const struct stat& own, const struct stat& real) {
  return own.st_mode == real.st_mode && own.st_size == real.st_size &&
         modification_of(own) == modification_of(real);
}

// Most paths have no link, and one call tells that.
std::string without_links(const std::string& path) {
  if (open_without_links(AT_FDCWD, path.c_str()).is_open() || errno == ENOENT) return path;
  std::error_code ignored;
  return std::filesystem::weakly_canonical(path, ignored);
}

}  // namespace

std::string View::path_in_view(const std::string& path) const {
  if (!image_) return covers(path) || is_in_volume(path) ? path : std::string();
  for (const Image::Mount& mount : image_->mounts) {
    if (mount.kind != Image::Mount::Kind::copy || !lies_in(path, mount.source)) continue;
    std::string own = mount.target + path.substr(mount.source.size());
    if (covers(own) && mount_of(own) == &mount) return own;
  }
  return {};
}

bool View::has_changed_copy(const std::string& path_on_machine) const {
  const std::string path = path_in_view(path_on_machine);
  if (path.empty()) return false;
  if (is_in_volume(path)) return S_ISREG(status_at(place_of(path).path).st_mode);
  const auto has_file = [&] {
    const auto is_file = [](const struct stat& file) {
      return file.st_ino != 0 && !S_ISDIR(file.st_mode) && !S_ISSOCK(file.st_mode);
    };
    return is_file(status_at(place_of(path).path)) || is_file(status_at(path_on_machine));
  };
  if (is_in_joined_tree(path)) return has_file();
  // Most paths leave the upper layer at their first or second component.
  std::string nearest;  // that the upper layer has
  struct stat upper{};
  while (nearest.size() < path.size()) {
    std::string longer = path.substr(0, path.find('/', nearest.size() + 1));
    const struct stat status = status_at(upper_path(longer));
    if (status.st_mode == 0) break;
    nearest = std::move(longer);
    upper = status;
  }
  if (nearest.empty()) return false;
  if (S_ISDIR(upper.st_mode)
          ? !hides_lower_directory(upper_path(nearest))
          : is_unchanged_copy(upper, status_at(this->path_on_machine(nearest)))) {
    return false;
  }
  return S_ISLNK(upper.st_mode) || has_file();
}

bool View::has_empty_copy(const std::string& path) const {
  const struct stat copy = status_at(place_of(path_in_view(path)).path);
  return S_ISREG(copy.st_mode) && copy.st_size == 0;
}

std::size_t View::hash_of_copy(const std::string& path) const {
  if (!may_have_changes() || !has_changed_copy(path)) return 0;
  const DiskPlace place = place_of(path_in_view(path));
  const struct stat copy = status_at(place.path);
  if (!S_ISREG(copy.st_mode)) return 0;
  const std::tuple version(id_of(copy), copy.st_size, modification_of(copy));
  HashedFile& known = hashes_[path];
  if (known.version == version) return known.hash;
  std::ostringstream contents;
  contents << std::ifstream(place.path, std::ios::binary).rdbuf();
  known = {version, std::hash<std::string_view>()(contents.view()) | 1U};
  return known.hash;
}

bool View::is_named_cache(const std::string& path_on_machine) const {
  constexpr auto named = CacheFinder::Scope::named;
  return CacheFinder(project_, {}, named).contain(path_on_machine) ||
         current_caches(named).contain(path_in_view(path_on_machine));
}

std::optional<std::string> View::changed_file(const std::string& path) const {
  const auto is_changed_data = [this](const std::string& each) {
    return has_changed_copy(each) && !is_named_cache(each);
  };
  if (is_changed_data(path)) return path;
  const std::string target = without_links(path);
  return target != path && is_changed_data(target) ? std::optional(target) : std::nullopt;
}

// A directory that the host has added or removed counts by the files in it.
std::optional<std::string> View::changed_entry(const std::string& directory,
                                               const PathFilter& counts) const {
  const std::string real = without_links(directory);
  const std::string own = path_in_view(real);
  if (own.empty()) return std::nullopt;
  const DiskPlace place = place_of(own);
  const struct stat upper = status_at(upper_path(own));
  const bool is_merged =
      S_ISDIR(upper.st_mode) && !hides_lower_directory(upper_path(own)) && !is_in_joined_tree(own);
  std::vector<std::filesystem::path> entries = entries_of(is_merged ? upper_path(own) : place.path);
  if (!is_merged) std::ranges::copy(entries_of(real), std::back_inserter(entries));
  if (entries.empty() || is_named_cache(real)) return std::nullopt;
  std::set<std::string> names;
  for (const std::filesystem::path& entry : entries) names.insert(entry.filename());
  for (const std::string& name : names) {
    const std::string path = std::filesystem::path(real) / name;
    if (auto changed = changed_file(path); changed && counts(*changed)) return changed;
    const bool is_directory = S_ISDIR(status_at(place.path + "/" + name).st_mode);
    if (is_directory == S_ISDIR(status_at(path).st_mode)) continue;
    if (auto changed = changed_entry(path, counts)) return changed;
  }
  return std::nullopt;
}

}  // namespace bruit::sandbox
