#include "bruit/sandbox/linux/view/tree_copy.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <filesystem>
#include <map>
#include <utility>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/view/layer_files.h"

namespace bruit::sandbox {
namespace {

bool copy_contents(const char* path, int from, int to) {
  const Descriptor source(::openat(from, path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!source.is_open()) return false;
  const Descriptor copy(::openat(to, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRWXU));
  if (!copy.is_open()) return false;
  ssize_t sent = 0;
  while ((sent = ::sendfile(copy.get(), source.get(), nullptr, INT_MAX)) > 0) {
  }
  return sent == 0;
}

}  // namespace

std::optional<std::vector<TreeEntry>> list_tree(const std::string& top, TreeLimits limits) {
  std::vector<TreeEntry> entries;
  std::uint64_t bytes = 0;
  for (const auto& each : std::filesystem::recursive_directory_iterator(top)) {
    TreeEntry entry{each.path().lexically_relative(top), status_at(each.path())};
    if (S_ISLNK(entry.status.st_mode)) entry.link_target = std::filesystem::read_symlink(each);
    if (S_ISREG(entry.status.st_mode)) bytes += static_cast<std::uint64_t>(entry.status.st_size);
    if (entries.size() == limits.entries_max || bytes > limits.bytes_max) return std::nullopt;
    entries.push_back(std::move(entry));
  }
  std::ranges::sort(entries, {}, &TreeEntry::path);
  return entries;
}

TreeCopy::TreeCopy(std::vector<TreeEntry> entries) : entries_(std::move(entries)) {
  std::map<FileId, std::size_t> by_inode;
  for (const TreeEntry& entry : entries_) {
    first_names_.push_back(
        by_inode.try_emplace(id_of(entry.status), first_names_.size()).first->second);
  }
}

bool TreeCopy::create(std::size_t index, int from, int to) const {
  const auto& [path, status, link_target] = entries_[index];
  if (first_names_[index] != index) {
    return ::linkat(to, entries_[first_names_[index]].path.c_str(), to, path.c_str(), 0) == 0;
  }
  if (S_ISLNK(status.st_mode)) return ::symlinkat(link_target.c_str(), to, path.c_str()) == 0;
  if (S_ISDIR(status.st_mode)) return ::mkdirat(to, path.c_str(), S_IRWXU) == 0;
  if (S_ISREG(status.st_mode)) return copy_contents(path.c_str(), from, to);
  return ::mkfifoat(to, path.c_str(), S_IRWXU) == 0;
}

// The cache lets the owner change each directory, so a directory can get its mode at once.
bool TreeCopy::run(int from, int to) const {
  for (std::size_t index = 0; index < entries_.size(); ++index) {
    const char* const path = entries_[index].path.c_str();
    const struct stat& status = entries_[index].status;
    const std::array times{status.st_mtim, status.st_mtim};
    if (!create(index, from, to) ||
        (!S_ISLNK(status.st_mode) && ::fchmodat(to, path, status.st_mode, 0) != 0) ||
        ::utimensat(to, path, times.data(), AT_SYMLINK_NOFOLLOW) != 0) {
      return false;
    }
  }
  return true;
}

}  // namespace bruit::sandbox
