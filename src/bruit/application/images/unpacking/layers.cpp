#include "bruit/application/images/unpacking/layers.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <utility>
#include <vector>

#include "bruit/application/images/image_limits.h"
#include "bruit/application/images/root_paths.h"
#include "bruit/basics/excerpt.h"
#include "bruit/platform/descriptor.h"

namespace bruit::application {
namespace {

constexpr std::string_view whiteout_prefix = ".wh.";
constexpr std::string_view opaque_whiteout = ".wh..wh..opq";

void count_entry(const TarEntry& entry, LayerTotals& totals) {
  if (++totals.entries > image_entries_max) {
    throw std::runtime_error(
        fmt::format("it exceeds the limit of {} files. Use a smaller image", image_entries_max));
  }
  if (entry.size > image_bytes_max - totals.bytes) {
    throw std::runtime_error(
        fmt::format("it exceeds the limit of {} GiB. Use a smaller image", image_bytes_max >> 30U));
  }
  totals.bytes += entry.size;
}

std::string parent_in_root(const std::string& path) { return path.substr(0, path.rfind('/')); }

// Paths are those of root_paths.h. Each call gets a path whose directory was resolved within the
// root, and no call follows a link in the last component.
class LayerWriter {
 public:
  LayerWriter(ArchiveReader& tar, const std::string& root) : tar_(tar), root_(root) {}

  void apply(const TarEntry& entry) {
    const std::string given = clean_root_path(entry.path);
    if (given.empty()) return;
    const std::string name = given.substr(given.rfind('/') + 1);
    // AUFS has kept its own data under such names.
    if (name != opaque_whiteout && given.contains("/.wh..wh.")) return;
    const std::string directory = resolve_directory(parent_in_root(given));
    if (name == opaque_whiteout) return remove_lower_entries(directory);
    if (!name.starts_with(whiteout_prefix)) return create(entry, directory + "/" + name);
    const std::string hidden = name.substr(whiteout_prefix.size());
    if (hidden.empty() || hidden == "." || hidden == "..") {
      throw std::runtime_error("it has the invalid whiteout " + workbench::excerpt(given));
    }
    remove_lower(directory + "/" + hidden);
  }

 private:
  static void expect(bool holds, const std::string& path) {
    if (holds) return;
    const char* const why = std::strerror(errno);
    throw std::runtime_error(
        fmt::format("its file {} cannot be created: {}", workbench::excerpt(path), why));
  }

  // 0 if there is no such file.
  mode_t type_at(const std::string& path) const {
    struct stat status{};
    return ::lstat((root_ + path).c_str(), &status) == 0 ? status.st_mode & S_IFMT : 0;
  }

  // The entries of a directory usually follow each other.
  const std::string& resolve_directory(const std::string& given) {
    if (last_given_ != given) {
      last_resolved_ = resolve_root_path(given, root_);
      last_given_ = given;
    }
    if (static_cast<std::size_t>(std::ranges::count(last_resolved_, '/')) >= image_path_depth_max) {
      throw std::runtime_error(fmt::format("its directory {} exceeds the limit of {} levels",
                                           workbench::excerpt(given), image_path_depth_max));
    }
    return last_resolved_;
  }

  void remove(const std::string& path) {
    last_given_.reset();
    std::filesystem::remove_all(root_ + path);
  }

  // A whiteout spares the entries of its own layer, even those that precede it.
  void remove_lower(const std::string& path) {
    if (own_.contains(path)) return remove_lower_entries(path);
    if (type_at(path) != 0) remove(path);
  }

  void remove_lower_entries(const std::string& directory) {
    if (type_at(directory) != S_IFDIR) return;
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(root_ + directory)) {
      names.push_back(entry.path().filename());
    }
    for (const std::string& name : names) remove_lower(fmt::format("{}/{}", directory, name));
  }

  // A layer need not list the directories of its files.
  void make_directory(const std::string& path) {
    constexpr mode_t usual_mode = 0755;
    if (path.empty() || type_at(path) == S_IFDIR) return;
    make_directory(parent_in_root(path));
    const std::string real = root_ + path;
    expect(::mkdir(real.c_str(), 0) == 0 && ::chmod(real.c_str(), usual_mode) == 0, path);
  }

  void write_contents(const TarEntry& entry, const std::string& path) {
    const platform::Descriptor file(
        ::open((root_ + path).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR));
    expect(file.is_open(), path);
    for (ArchiveReader::Block block; !(block = tar_.next_block()).bytes.empty();) {
      if (block.offset > entry.size || block.bytes.size() > entry.size - block.offset) {
        throw DamagedArchive(workbench::excerpt(path) + " is longer than its size");
      }
      while (!block.bytes.empty()) {
        const ssize_t written = ::pwrite(file.get(), block.bytes.data(), block.bytes.size(),
                                         static_cast<off_t>(block.offset));
        expect(written > 0, path);
        block.bytes.remove_prefix(static_cast<std::size_t>(written));
        block.offset += static_cast<std::uint64_t>(written);
      }
    }
    expect(::ftruncate(file.get(), static_cast<off_t>(entry.size)) == 0 &&
               ::fchmod(file.get(), (entry.mode & ACCESSPERMS) | S_IRUSR) == 0,
           path);
  }

  void link(const std::string& first_name, const std::string& path) {
    const std::string given = clean_root_path(first_name);
    const std::string first = resolve_root_path(parent_in_root(given), root_) +
                              given.substr(std::min(given.rfind('/'), given.size()));
    if (devices_.contains(first)) return;
    last_given_.reset();  // The file may be a symbolic link.
    expect(::linkat(AT_FDCWD, (root_ + first).c_str(), AT_FDCWD, (root_ + path).c_str(), 0) == 0,
           path);
  }

  void create(const TarEntry& entry, const std::string& path) {
    const std::string real = root_ + path;
    const mode_t type = entry.hard_link ? 0 : entry.mode & S_IFMT;
    make_directory(parent_in_root(path));
    for (std::string each = path; !each.empty() && own_.insert(each).second;) {
      each = parent_in_root(each);
    }
    const mode_t old_type = type_at(path);
    if (old_type != 0 && (type != S_IFDIR || old_type != S_IFDIR)) remove(path);
    if (entry.hard_link) return link(*entry.hard_link, path);
    if (type == S_IFDIR) {
      make_directory(path);
      expect(::chmod(real.c_str(), (entry.mode & (ACCESSPERMS | S_ISVTX)) | S_IRWXU) == 0, path);
    } else if (type == S_IFLNK) {
      last_given_.reset();
      expect(::symlink(entry.link_target.c_str(), real.c_str()) == 0, path);
    } else if (type == S_IFIFO) {
      expect(::mkfifo(real.c_str(), 0) == 0 &&
                 ::chmod(real.c_str(), (entry.mode & ACCESSPERMS) | S_IRUSR) == 0,
             path);
    } else if (type == S_IFREG) {
      write_contents(entry, path);
    } else {
      devices_.insert(path);
    }
    const std::array times{entry.modified, entry.modified};
    ::utimensat(AT_FDCWD, real.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }

  ArchiveReader& tar_;
  const std::string& root_;
  std::set<std::string> own_;      // what this layer has written, with the directories above it
  std::set<std::string> devices_;  // that were dropped
  // A directory and its path without links. Removing a file or adding a link can change the latter.
  std::optional<std::string> last_given_;
  std::string last_resolved_;
};

}  // namespace

void measure_layer(const ByteSource& layer, LayerTotals& totals) {
  ArchiveReader tar(layer, ArchiveReader::Format::tar);
  while (const std::optional<TarEntry> entry = tar.next_entry()) count_entry(*entry, totals);
}

void apply_layer(const ByteSource& layer, const std::string& root, LayerTotals& totals) {
  ArchiveReader tar(layer, ArchiveReader::Format::tar);
  LayerWriter writer(tar, root);
  while (const std::optional<TarEntry> entry = tar.next_entry()) {
    count_entry(*entry, totals);
    writer.apply(*entry);
  }
}

}  // namespace bruit::application
