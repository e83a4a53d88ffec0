#include "bruit/sandbox/linux/host/file_archive.h"

#include <fcntl.h>
#include <sys/sendfile.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <vector>

#include "bruit/sandbox/linux/host/spare_files.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// Its path follows it, and then the target of a link, or the extents of a regular file. A path in
// the view is absolute, and one in the host's directory begins with a dot.
struct ArchiveEntry {
  mode_t mode = 0;  // 0 if whatever has the path is removed
  uid_t user = 0;
  gid_t group = 0;
  off_t size = 0;
  FileTime modified{};
  std::size_t path_size = 0;
};

// Its bytes follow it. An empty one ends the file.
struct Extent {
  off_t offset = 0;
  off_t size = 0;
};

void copy_bytes(const Descriptor& from, const Descriptor& to, off_t size) {
  while (size > 0) {
    const ssize_t sent = ::sendfile(to.get(), from.get(), nullptr, static_cast<std::size_t>(size));
    if (sent <= 0) throw_error("cannot copy a prepared file");
    size -= sent;
  }
}

class Archive {
 public:
  Archive(const std::string& path, int flags, std::string directory, const View* view)
      : file_(::open(path.c_str(), flags | O_CLOEXEC, S_IRUSR | S_IWUSR)),
        directory_(std::move(directory)),
        view_(view) {
    if (!file_.is_open()) throw_error("cannot open " + path);
  }

  // The order decides the inodes of the copies, and so must be the same in every run.
  void pack_tree(const std::string& path, FileTimes& times) {
    const DiskPlace place = place_of(path);
    if (!pack_entry(path, times)) return;
    std::vector<std::filesystem::path> entries = entries_of(place.path);
    std::ranges::sort(entries);
    for (const auto& entry : entries) pack_tree(path + "/" + entry.filename().string(), times);
  }

  // Returns whether it is a directory. No program listens on a socket any longer.
  bool pack_entry(const std::string& path, FileTimes& times) {
    const DiskPlace place = place_of(path);
    struct stat file{};
    if (::lstat(place.path.c_str(), &file) != 0 || S_ISSOCK(file.st_mode)) return false;
    put_entry({file.st_mode, file.st_uid, file.st_gid, file.st_size, times.show(file).modification},
              path);
    if (S_ISREG(file.st_mode)) pack_extents(path, place);
    if (S_ISLNK(file.st_mode)) {
      put(std::filesystem::read_symlink(place.path).c_str(),
          static_cast<std::size_t>(file.st_size));
    }
    return S_ISDIR(file.st_mode);
  }

  void put_entry(ArchiveEntry entry, const std::string& path) {
    entry.path_size = path.size();
    put(&entry, sizeof entry);
    put(path.data(), path.size());
  }

  // A directory gets its mode last, because that may forbid new entries.
  std::set<FileId> unpack(const std::optional<SpareFiles>& spare) {
    std::set<FileId> files;
    std::vector<std::pair<std::string, ArchiveEntry>> directories;
    for (ArchiveEntry entry; ::read(file_.get(), &entry, sizeof entry) == sizeof entry;) {
      const std::string path = take_text(entry.path_size);
      const DiskPlace place = place_of(path);
      if (entry.mode == 0) {
        if (!place.path.empty()) remove(path, place);
      } else if (spare && S_ISREG(entry.mode) && path.starts_with('.') &&
                 spare->take(path, entry.size, entry.modified)) {
        skip_extents();
      } else if (!create(place.path, entry)) {
        throw_error("cannot create the prepared file " + path);
      } else if (S_ISDIR(entry.mode)) {
        directories.emplace_back(path, entry);
      } else if (const FileId file = set_attributes(place.path, entry);
                 S_ISREG(entry.mode) && !path.starts_with('.')) {
        files.insert(file);
      }
    }
    for (auto each = directories.rbegin(); each != directories.rend(); ++each) {
      set_attributes(place_of(each->first).path, each->second);
    }
    return files;
  }

 private:
  DiskPlace place_of(const std::string& path) const {
    if (path.starts_with('.')) return {.path = directory_ + path.substr(1)};
    return view_ == nullptr ? DiskPlace() : view_->place_of(path);
  }

  // The tracer is outside the view's namespace, so the removal of a mount point would succeed, and
  // would detach the mount.
  void remove(const std::string& path, const DiskPlace& place) const {
    const bool stays =
        view_ != nullptr && (view_->is_mount_point(path) || view_->is_split_tree(path));
    if (stays) ::chmod(place.path.c_str(), S_IRWXU);  // The next entry has its mode.
    for (const std::filesystem::path& each :
         stays ? entries_of(place.path) : std::vector<std::filesystem::path>{place.path}) {
      std::error_code ignored;
      std::filesystem::remove_all(each, ignored);
    }
  }

  void put(const void* bytes, std::size_t size) {
    if (::write(file_.get(), bytes, size) != static_cast<ssize_t>(size)) {
      throw_error("cannot store the prepared files");
    }
  }

  void take(void* bytes, std::size_t size) {
    if (::read(file_.get(), bytes, size) != static_cast<ssize_t>(size)) {
      throw_error("cannot read the prepared files");
    }
  }

  std::string take_text(std::size_t size) {
    std::string text(size, '\0');
    take(text.data(), size);
    return text;
  }

  void pack_extents(const std::string& path, const DiskPlace& place) {
    const Descriptor file(::open(place.path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (!file.is_open()) throw_error("cannot read the prepared file " + path);
    for (off_t begin = 0, end = 0; (begin = ::lseek(file.get(), end, SEEK_DATA)) >= 0;) {
      end = ::lseek(file.get(), begin, SEEK_HOLE);
      const Extent extent{begin, end - begin};
      put(&extent, sizeof extent);
      ::lseek(file.get(), begin, SEEK_SET);
      copy_bytes(file, file_, extent.size);
    }
    const Extent last;
    put(&last, sizeof last);
  }

  void skip_extents() {
    for (Extent extent; take(&extent, sizeof extent), extent.size != 0;) {
      ::lseek(file_.get(), extent.size, SEEK_CUR);
    }
  }

  bool create(const std::string& path, const ArchiveEntry& entry) {
    if (S_ISDIR(entry.mode)) return ::mkdir(path.c_str(), S_IRWXU) == 0 || errno == EEXIST;
    if (S_ISLNK(entry.mode)) {
      return ::symlink(take_text(static_cast<std::size_t>(entry.size)).c_str(), path.c_str()) == 0;
    }
    if (!S_ISREG(entry.mode)) return ::mkfifo(path.c_str(), S_IRWXU) == 0;
    const Descriptor file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, S_IRWXU));
    if (!file.is_open()) return false;
    for (Extent extent; take(&extent, sizeof extent), extent.size != 0;) {
      ::lseek(file.get(), extent.offset, SEEK_SET);
      copy_bytes(file_, file, extent.size);
    }
    return ::ftruncate(file.get(), entry.size) == 0;
  }

  // An overlay copies a directory of the machine up for any change, so only differences are set.
  static FileId set_attributes(const std::string& path, const ArchiveEntry& entry) {
    struct stat file{};
    ::lstat(path.c_str(), &file);
    if (file.st_uid != entry.user || file.st_gid != entry.group) {
      [[maybe_unused]] const int ignored = ::lchown(path.c_str(), entry.user, entry.group);
    }
    if (file.st_mode != entry.mode && !S_ISLNK(entry.mode)) ::chmod(path.c_str(), entry.mode);
    if (S_ISDIR(entry.mode)) return id_of(file);
    const std::timespec time{entry.modified.seconds, entry.modified.nanoseconds};
    ::utimensat(AT_FDCWD, path.c_str(), std::array{time, time}.data(), AT_SYMLINK_NOFOLLOW);
    return id_of(file);
  }

  Descriptor file_;
  std::string directory_;
  const View* view_;
};

}  // namespace

void pack_files(const std::string& archive, const std::string& directory, const View* view,
                FileTimes& times) {
  Archive packed(archive, O_WRONLY | O_CREAT | O_TRUNC, directory, view);
  packed.pack_tree(".", times);
  if (view == nullptr) return;
  for (const auto& [path, is_replaced] : view->changes()) {
    if (is_replaced) {
      packed.put_entry({}, path);
      packed.pack_tree(path, times);
    } else {
      packed.pack_entry(path, times);
    }
  }
}

std::set<FileId> unpack_files(const std::string& archive, const std::string& directory,
                              const View* view, bool uses_spare_files) {
  std::optional<SpareFiles> spare;
  if (uses_spare_files) spare.emplace(archive, directory);
  return Archive(archive, O_RDONLY, directory, view).unpack(spare);
}

}  // namespace bruit::sandbox
