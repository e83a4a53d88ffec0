#include "bruit/sandbox/linux/view/view_plan.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <sstream>
#include <string_view>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/view/image_plan.h"
#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/linux/view/plan_builder.h"
#include "bruit/sandbox/linux/view/view_names.h"

namespace bruit::sandbox {
namespace {

// Each entry of a rebuilt directory costs a mount in every test. Docker's data has thousands.
constexpr std::size_t rebuilt_entries_max = 200;

std::set<std::string> read_mount_points() {
  constexpr int octal = 8;
  std::set<std::string> paths;
  std::ifstream list("/proc/self/mountinfo");
  for (std::string line; std::getline(list, line);) {
    std::string path;
    std::istringstream(line) >> path >> path >> path >> path >> path;
    for (std::size_t at = 0; (at = path.find('\\', at)) != std::string::npos; ++at) {
      path.replace(at, 4, 1, static_cast<char>(std::stoi(path.substr(at + 1, 3), nullptr, octal)));
    }
    paths.insert(path);
  }
  return paths;
}

// An overlay takes a copy of its lower directory's mount without the mounts below. Linux refuses
// that copy to a user namespace that has inherited those mounts, and refuses this call likewise.
bool can_overlay_above_mounts(const std::string& directory) {
  constexpr long open_tree_number = 428;
  constexpr unsigned as_copy = 1;  // OPEN_TREE_CLONE
  const long copy = ::syscall(open_tree_number, AT_FDCWD, directory.c_str(), as_copy | O_CLOEXEC);
  return Descriptor(static_cast<int>(copy)).is_open();
}

class ViewPlanner : PlanBuilder {
 public:
  explicit ViewPlanner(const Sandbox::Host& host) : host_(host), files_(*host.private_files) {}

  ViewPlan plan() && {
    plan_.steps.push_back(unshare_step(CLONE_NEWNS));
    const auto directory = hold(host_.directory);
    const auto output = hold(host_.output_directory);
    std::vector<std::pair<std::shared_ptr<int>, std::string>> shared_volumes;
    for (const auto& [path, source] : files_.volumes) {
      if (!source.empty()) shared_volumes.emplace_back(hold(source), path);
    }
    create_root();
    if (host_.directory.empty()) try_overlay();
    if (::geteuid() != 0 || is_root_without_admin()) own_usual_directories();
    for (const Volume& volume : files_.volumes) make_empty(volume.path);
    place_entries("", entries_of("/"));
    for (const std::string path : {"/proc", "/sys", "/dev"}) bind(hold(path), path);
    for (const std::string& path : files_.shared) bind(hold(path), path);
    for (const auto& [source, path] : shared_volumes) bind(source, path);
    for (const auto& [path, source] : files_.volumes) {
      if (source.empty()) bind_to_itself(path);
    }
    make(std::string(upper_tree) + "/run", usual_directory_mode);
    make(std::string(upper_tree) + host_mount_directory, usual_directory_mode);
    if (directory) bind(directory, host_.mount_point);
    if (output) bind(output, host_output_directory);
    return std::move(*this).finish();
  }

 private:
  // An overlay mounts even if its upper layer cannot store attributes, as a tmpfs cannot for an
  // ordinary user before Linux 6.6. It then fails to replace a directory of the lower layer.
  void try_overlay() {
    for (const char* const path : {"/run/lower", "/run/lower/old", "/run/upper", "/run/merged"}) {
      make(path, S_IRWXU);
    }
    add("the system refuses an overlay on a tmpfs",
        [overlay = OverlayMount("/run/lower", "/run/upper", "/run/work", "/run/merged")] {
          return ::mknod("/run/lower/old/file", S_IFREG | S_IRWXU, 0) == 0 && overlay.mount() &&
                 ::truncate("/run/merged/old/file", 1) == 0 &&
                 ::unlink("/run/merged/old/file") == 0 && ::rmdir("/run/merged/old") == 0 &&
                 ::mkdir("/run/merged/old", S_IRWXU) == 0;
        });
  }

  // Linux cannot copy up a directory whose owner has no id in the user namespace, so nothing below
  // it could be written. A directory that is in the upper layer already needs no copy.
  void own_usual_directories() {
    const std::vector<std::string> paths{files_.project, home_directory(), "/usr/local",
                                         "/var/cache",   "/var/lib",       "/var/log",
                                         "/var/spool",   "/var/tmp"};
    for (const std::string& path : paths) own_with_parents(path);
    plan_.has_foreign_directories = !has_own_ids(status_at(files_.project));
    own_foreign_directories(files_.project);
  }

  // A project of a supplementary group has that group in all its directories, so the search ends at
  // the user's own ones. It also leaves out the closed directory above the host's, which is the
  // store: its growth would change the inodes of new files.
  void own_foreign_directories(const std::string& directory) {
    std::vector<std::string> paths;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error); !error && entry != end(entry);
         entry.increment(error)) {
      if (std::error_code ignored; !entry->is_symlink(ignored) && entry->is_directory(ignored)) {
        paths.push_back(entry->path());
      }
    }
    std::ranges::sort(paths);
    for (const std::string& path : paths) {
      const struct stat real = status_at(path);
      const bool is_store = lies_in(host_.directory, path) && (real.st_mode & S_IRWXG) == 0;
      if (has_own_ids(real) || is_store || path.ends_with("/.git") || is_in_volume(path) ||
          ::access(path.c_str(), W_OK | X_OK) != 0) {
        continue;
      }
      plan_.has_foreign_directories = true;
      make(upper_tree + path, real.st_mode | S_IRWXU);
      own_foreign_directories(path);
    }
  }

  bool is_in_volume(const std::string& path) const {
    return std::ranges::any_of(files_.volumes,
                               [&](const Volume& each) { return lies_in(path, each.path); });
  }

  void own_with_parents(const std::filesystem::path& path) {
    std::error_code ignored;
    struct stat real{};
    if (!path.has_relative_path() || std::filesystem::canonical(path, ignored) != path ||
        ::stat(path.c_str(), &real) != 0 || !S_ISDIR(real.st_mode)) {
      return;
    }
    own_with_parents(path.parent_path());
    make(upper_tree + path.string(), real.st_mode | S_IRWXU);
  }

  void make_parents(const std::filesystem::path& path) {
    std::filesystem::path parent = "/";
    for (const std::filesystem::path& name : path.parent_path().relative_path()) {
      struct stat real{};
      const bool exists = ::stat((parent /= name).c_str(), &real) == 0;
      make(upper_tree + parent.string(), exists ? real.st_mode | S_IRWXU : usual_directory_mode,
           real.st_uid, real.st_gid);
    }
  }

  void make_empty(const std::filesystem::path& path) {
    make_parents(path);
    add("cannot create the volume at " + path.string(), [own = upper_tree + path.string()] {
      return make_directory(own.c_str(), usual_directory_mode) && make_opaque(own.c_str());
    });
  }

  // The order decides the inodes of new files, and so must be the same in every run.
  void place_entries(const std::string& directory, std::vector<std::filesystem::path> entries) {
    std::ranges::sort(entries);
    for (const std::filesystem::path& entry : entries) {
      const std::string path = directory + "/" + entry.filename().string();
      if (path == "/proc" || path == "/sys" || path == "/dev" || path == "/run") continue;
      if (std::ranges::count(files_.volumes, path, &Volume::path) > 0) continue;
      struct stat real{};
      if (::lstat(path.c_str(), &real) != 0) continue;
      if (S_ISLNK(real.st_mode)) place_link(path, real);
      if (S_ISREG(real.st_mode)) place_file(path, real);
      if (S_ISDIR(real.st_mode)) place_directory(path, real);
    }
  }

  void place_link(const std::string& path, const struct stat& real) {
    std::error_code ignored;
    add("cannot create " + path,
        [own = upper_tree + path, target = std::filesystem::read_symlink(path, ignored),
         times = std::array{real.st_atim, real.st_mtim}] {
          return ::symlink(target.c_str(), own.c_str()) == 0 &&
                 ::utimensat(AT_FDCWD, own.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) == 0;
        });
  }

  // A file cannot be a lower layer, so only those of the project are worth a copy.
  void place_file(const std::string& path, const struct stat& real) {
    const std::string own = upper_tree + path;
    if (!lies_in(path, files_.project)) {
      add("cannot create " + path, [own] { return ::mknod(own.c_str(), S_IFREG, 0) == 0; });
      return place_read_only(path);
    }
    plan_.copies.push_back(path);
    copy_file(nullptr, path, own, real);
  }

  // Another program may have removed the path since the plan was made.
  void place_read_only(const std::string& path) {
    plan_.trees.push_back(path);
    add("cannot mount " + path, [path, to = new_root + path] {
      return bind_read_only(path.c_str(), to.c_str()) || errno == ENOENT;
    });
  }

  void place_directory(const std::string& path, const struct stat& real) {
    const bool can_enter = ::access(path.c_str(), X_OK) == 0;
    make(upper_tree + path, can_enter ? real.st_mode | S_IRWXU : 0, real.st_uid, real.st_gid);
    if (!can_enter) return;
    const bool is_needed = lies_in(files_.project, path) || lies_in(path, files_.project) ||
                           std::ranges::any_of(files_.volumes, [&](const Volume& each) {
                             return lies_in(each.path, path);
                           });
    const auto below = mounts_.lower_bound(path + "/");
    const bool is_in_project = lies_in(path, files_.project);
    if (below == mounts_.end() || !lies_in(*below, path)) {
      if (is_in_project && path != files_.project && !mounts_.contains(path)) {
        plan_.split_trees.insert(path);
      }
      return place_overlay(path, is_needed);
    }
    if (is_in_project && can_overlay_above_mounts(path)) return place_around_mounts(path);
    std::vector<std::filesystem::path> entries = entries_of(path);
    if (entries.size() > rebuilt_entries_max && !is_needed) return place_read_only(path);
    place_entries(path, std::move(entries));
  }

  // The inner overlays come first, because Linux warns of a new upper layer within one that is in
  // use. The outer one then hides them, so each is mounted again. A mounted file becomes a copy.
  void place_around_mounts(const std::string& directory) {
    std::vector<std::string> outermost;
    std::vector<std::pair<HeldDirectory, std::string>> inner;
    for (const std::string& path : mounts_) {
      const auto encloses = [&](const std::string& each) { return lies_in(path, each); };
      const struct stat real = status_at(path);
      if (path == directory || !lies_in(path, directory) || is_in_volume(path) ||
          real.st_ino == 0 || std::ranges::any_of(outermost, encloses)) {
        continue;
      }
      outermost.push_back(path);
      make_parents(path);
      if (S_ISREG(real.st_mode)) place_file(path, real);
      if (!S_ISDIR(real.st_mode)) continue;
      place_directory(path, real);
      inner.emplace_back(hold(new_root + path), path);
    }
    place_overlay(directory, /*is_needed=*/true);
    for (const auto& [held, path] : inner) bind(held, path);
  }

  // Some file systems cannot be a lower layer, such as the FAT of /boot/efi.
  void place_overlay(const std::string& path, bool is_needed) {
    if (path == "/tmp") hide_sockets_of(path);
    const std::string work = "/run/work" + std::to_string(plan_.trees.size());
    plan_.trees.push_back(path);
    add("cannot lay an overlay over " + path,
        [path, is_needed, overlay = OverlayMount(path, upper_tree + path, work, new_root + path)] {
          return overlay.mount() ||
                 (!is_needed &&
                  (bind_read_only(path.c_str(), overlay.target.c_str()) || errno == ENOENT));
        });
  }

  // The socket of a server that runs on the machine would keep the host's own from binding that
  // name. A link takes no inode, so those of new files do not depend on the number of sockets.
  void hide_sockets_of(const std::string& directory) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error); !error && entry != end(entry);
         entry.increment(error)) {
      if (std::error_code ignored; entry->is_symlink(ignored) || !entry->is_socket(ignored))
        continue;
      add("cannot hide " + entry->path().string(), [own = upper_tree + entry->path().string()] {
        return ::link(whiteout_file, own.c_str()) == 0;
      });
    }
  }

  const Sandbox::Host& host_;
  const PrivateFiles& files_;
  const std::set<std::string> mounts_ = read_mount_points();
};

}  // namespace

ViewPlan plan_view(const Sandbox::Host& host) {
  return host.private_files->image ? plan_image(host) : ViewPlanner(host).plan();
}

// Only the first namespace maps all ids.
bool has_user_namespace(const char* uid_map) {
  std::array<char, 64> text{};
  const Descriptor file(::open(uid_map, O_RDONLY | O_CLOEXEC));
  return ::read(file.get(), text.data(), text.size() - 1) > 0 &&
         !std::string_view(text.data()).contains("4294967295");
}

}  // namespace bruit::sandbox
