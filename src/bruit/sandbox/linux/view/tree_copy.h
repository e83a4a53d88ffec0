// Copies a directory of an image into a volume, as Docker does: with its modes, its times of
// modification, its links and its named pipes.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace bruit::sandbox {

struct TreeEntry {
  std::string path;  // relative to the top of the tree
  struct stat status{};
  std::string link_target{};  // of a symbolic link
};

struct TreeLimits {
  std::size_t entries_max = std::numeric_limits<std::size_t>::max();
  std::uint64_t bytes_max = std::numeric_limits<std::uint64_t>::max();
};

// Each directory comes before its entries, and the order is the same in every run. Returns nothing
// as soon as the tree exceeds a limit. Throws std::runtime_error.
std::optional<std::vector<TreeEntry>> list_tree(const std::string& top, TreeLimits limits = {});

class TreeCopy {
 public:
  // `entries` has the directory of each entry, in the order of list_tree().
  explicit TreeCopy(std::vector<TreeEntry> entries);

  std::span<const TreeEntry> entries() const { return entries_; }
  // The arguments are open directories. Returns false with errno set. Safe between fork() and
  // exec().
  bool run(int from, int to) const;

 private:
  bool create(std::size_t index, int from, int to) const;

  std::vector<TreeEntry> entries_;
  std::vector<std::size_t> first_names_;  // for each entry, the first one with the same inode
};

}  // namespace bruit::sandbox
