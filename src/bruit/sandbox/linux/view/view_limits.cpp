// The part of View that does for an ordinary user what Linux does not let an overlay do in a user
// namespace.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/linux/view/view.h"

namespace bruit::sandbox {

bool View::is_in_joined_tree(const std::string& path) const {
  return std::ranges::any_of(joined_trees_, [&](const auto& tree) { return lies_in(path, tree); });
}

// The upper layer is also the mount point, and has only whiteouts by now. The tracer is outside the
// view's namespace, so its rmdir() detaches the overlay.
void View::join_split_tree(const std::string& path) const {
  std::error_code error;
  if (!is_split_tree(path) || !std::filesystem::is_empty(place_of(path).path, error)) return;
  const std::string upper = upper_path(path);
  const mode_t mode = status_at(upper).st_mode;
  std::filesystem::remove_all(upper, error);
  if (error || !make_directory(upper.c_str(), mode)) return;
  split_trees_.erase(path);
  joined_trees_.push_back(path);
}

// The copy keeps the mode and the times, so that it does not count as a change.
void View::adopt_foreign_file(const std::string& path) const {
  if (!covers(path)) return;
  const DiskPlace place = place_of(path);
  const struct stat file = status_at(place.path);
  if (!S_ISREG(file.st_mode) || has_own_ids(file)) return;
  expect_room(static_cast<std::uint64_t>(file.st_size));
  const std::string copy = std::filesystem::path(place.path).replace_filename(".bruit-copy");
  const std::array times{file.st_atim, file.st_mtim};
  std::error_code error;
  if (!std::filesystem::copy_file(place.path, copy, error) ||
      ::utimensat(AT_FDCWD, copy.c_str(), times.data(), 0) != 0 ||
      ::rename(copy.c_str(), place.path.c_str()) != 0) {
    ::unlink(copy.c_str());
    return;
  }
  copied_inodes_.insert(id_of(status_at(upper_path(path))));
}

}  // namespace bruit::sandbox
