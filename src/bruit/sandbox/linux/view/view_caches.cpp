// The part of View that carries the host's caches (caches.h) over to the machine.
//
// A mount could not make them real, because most caches are scattered and need not exist yet. Each
// file is replaced by a rename, since other tests may be reading the cache.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/linux/view/view.h"

namespace bruit::sandbox {
namespace {

void replace_real_file(const std::string& source, const struct stat& file,
                       const std::string& path) {
  namespace fs = std::filesystem;
  const std::string copy = path + ".bruit-" + std::to_string(::getpid());
  std::error_code error;
  fs::copy(source, copy, fs::copy_options::copy_symlinks, error);
  const std::array times{file.st_atim, file.st_mtim};
  ::utimensat(AT_FDCWD, copy.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  if (!error) fs::rename(copy, path, error);
  if (error) fs::remove(copy, error);
}

}  // namespace

void View::save_caches() const {
  if (image_ || !may_have_changes()) return;
  CacheFinder caches = current_caches();
  save_caches_below("", caches);
}

void View::save_caches_below(const std::string& directory, CacheFinder& caches) const {
  for (const std::filesystem::path& entry : entries_of(upper_path(directory + "/"))) {
    const std::string path = directory + "/" + entry.filename().string();
    if (!covers(path) || is_in_volume(path)) continue;
    if (!caches.contain(path)) {
      if (S_ISDIR(status_at(entry).st_mode)) save_caches_below(path, caches);
    } else if (!is_record_of_failures(path) && may_save_cache(path)) {
      std::error_code ignored;
      std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
      save_tree(path, /*is_whole=*/false);
    }
  }
}

// A tag that the host has put into a real directory must not expose the files in it. A cache in a
// directory that only the host has is discarded with that directory. Those of a new home are the
// exception, because ~/.cache need not exist before Go first runs.
bool View::may_save_cache(const std::string& path) const {
  namespace fs = std::filesystem;
  const fs::path parent = fs::path(path).parent_path();
  std::error_code ignored;
  if (fs::weakly_canonical(parent, ignored) != parent) return false;
  if (const struct stat real = status_at(path); real.st_ino != 0) {
    return CacheFinder(project_).contain(path) ||
           (S_ISDIR(real.st_mode) && fs::is_empty(path, ignored));
  }
  const bool is_of_tool = path.starts_with(home_directory() + "/.") &&
                          !path.ends_with("/__pycache__") && !path.ends_with(".pyc");
  return is_of_tool || fs::is_directory(parent, ignored);
}

// With `is_whole`, the host has replaced a directory above the path.
void View::save_tree(const std::string& path, bool is_whole) const {
  if (!covers(path) || is_in_volume(path)) return;
  const DiskPlace place = place_of(path);
  const struct stat own = status_at(place.path);
  const struct stat real = status_at(path);
  is_whole = is_whole || hides_lower_directory(upper_path(path));
  // A newer directory is that of another test, which has found no cache either.
  const bool is_outdated =
      is_whole && FileTime{real.st_ctim.tv_sec, real.st_ctim.tv_nsec} < created_;
  if (own.st_ino == 0 || S_ISDIR(own.st_mode) != S_ISDIR(real.st_mode) ||
      (S_ISDIR(own.st_mode) && is_outdated)) {
    std::error_code ignored;
    if (real.st_ino != 0) std::filesystem::remove_all(path, ignored);
  }
  if (S_ISREG(own.st_mode) || S_ISLNK(own.st_mode)) replace_real_file(place.path, own, path);
  if (!S_ISDIR(own.st_mode)) return;
  ::mkdir(path.c_str(), own.st_mode | S_IRWXU);
  std::vector<std::filesystem::path> entries = entries_of(is_whole ? place.path : upper_path(path));
  // The tag comes first, so that a cache which is saved only in part is still known as one.
  std::ranges::partition(entries, [](auto& each) { return !S_ISDIR(status_at(each).st_mode); });
  for (const auto& entry : entries) save_tree(path + "/" + entry.filename().string(), is_whole);
}

}  // namespace bruit::sandbox
