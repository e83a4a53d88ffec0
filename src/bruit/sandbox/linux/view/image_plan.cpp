#include "bruit/sandbox/linux/view/image_plan.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"
#include "bruit/sandbox/linux/view/plan_builder.h"
#include "bruit/sandbox/linux/view/tree_copy.h"
#include "bruit/sandbox/linux/view/view_names.h"

namespace bruit::sandbox {
namespace {

// Programs see the time of modification of a file or a link, so it must be the same in every run.
bool date_at_epoch(const char* path) {
  constexpr std::array<timespec, 2> times{};
  return ::utimensat(AT_FDCWD, path, times.data(), AT_SYMLINK_NOFOLLOW) == 0;
}

// It is all zeros unless the file exists. A link in a directory above it counts as no file.
struct stat status_below(const std::string& top, const std::string& path) {
  struct stat status{};
  std::error_code ignored;
  const std::filesystem::path whole = top + path;
  if (std::filesystem::canonical(whole, ignored) == whole) ::lstat(whole.c_str(), &status);
  return status;
}

// Docker fills a volume from the first container that finds it empty. Returns whether it did.
bool fill_volume(const std::string& volume, const std::string& root, const std::string& path) {
  const mode_t mode = status_below(root, path).st_mode;
  if (!S_ISDIR(mode) || !std::filesystem::is_empty(volume)) return false;
  const Descriptor from(::open((root + path).c_str(), O_PATH | O_CLOEXEC));
  const Descriptor to(::open(volume.c_str(), O_PATH | O_CLOEXEC));
  if (!TreeCopy(list_tree(root + path).value()).run(from.get(), to.get()) ||
      ::chmod(volume.c_str(), mode) != 0) {
    throw_error("cannot copy the image's files to the volume at " + path);
  }
  return true;
}

class ImagePlanner : PlanBuilder {
 public:
  explicit ImagePlanner(const Sandbox::Host& host)
      : host_(host), image_(*host.private_files->image) {}

  ViewPlan plan() && {
    plan_.steps.push_back(unshare_step(CLONE_NEWNS, /*is_root_inside=*/true));
    trees_.push_back({.lower = image_.root, .upper = upper_tree, .held = hold(image_.root)});
    for (const Image::Mount& mount : image_.mounts) add_tree(mount);
    const HeldDirectory directory = hold(host_.directory);
    const HeldDirectory output = hold(host_.output_directory);
    create_root();
    fill_upper_layers();
    for (const Tree& tree : trees_) mount_tree(tree);
    for (const std::string& path : plan_.network_files) bind_to_itself(path);
    mount_kernel_files();
    if (directory) bind(directory, host_.mount_point);
    if (output) bind(output, host_output_directory);
    return std::move(*this).finish();
  }

 private:
  struct Tree {
    std::string top{};    // its mount point; empty for the root
    std::string lower{};  // on the machine; empty if it begins without files
    std::string upper{};  // empty unless it is an overlay
    HeldDirectory held{};
    std::string file{};  // If it is a single file, this is its name in `held`.
    bool is_read_only = false;
    bool is_copied = false;  // Such a file lies in the upper layer of the tree above it.
    bool is_own_volume = false;
  };

  // The last tree that has the path, and is not mounted at the path itself.
  const Tree& tree_above(const std::string& path) const {
    return *std::find_if(trees_.rbegin(), trees_.rend(), [&](const Tree& tree) {
      return tree.top.empty() || (tree.top != path && lies_in(path, tree.top));
    });
  }

  bool has_mount_in(const std::string& path) const {
    return std::ranges::any_of(image_.mounts,
                               [&](const auto& mount) { return lies_in(mount.target, path); });
  }

  // Each volume is a mount, as under Docker. Otherwise a rename from /tmp into it would be atomic,
  // where a real `mv` copies the file. A file cannot be a lower layer, so it is copied.
  void add_tree(const Image::Mount& mount) {
    using Kind = Image::Mount::Kind;
    const Tree& above = tree_above(mount.target);
    Tree tree{.top = mount.target, .lower = mount.source, .is_read_only = mount.is_read_only};
    if (mount.kind == Kind::shared_volume && fill_volume(mount.source, image_.root, mount.target)) {
      plan_.filled_volumes.push_back(mount.source);
    }
    if (mount.kind == Kind::own) {
      tree.is_own_volume = true;
      const bool exists = S_ISDIR(status_below(image_.root, mount.target).st_mode);
      tree.lower = exists ? image_.root + mount.target : "";
    }
    if (S_ISREG(status_below(mount.source, "").st_mode)) {
      const std::filesystem::path source = mount.source;
      tree.held = hold(source.parent_path());
      tree.file = source.filename();
      tree.is_read_only = tree.is_read_only || (mount.kind == Kind::copy && above.upper.empty());
      tree.is_copied = mount.kind == Kind::copy && !tree.is_read_only;
    } else {
      tree.held = hold(tree.lower);
      if (!tree.is_read_only && (mount.kind == Kind::own || mount.kind == Kind::copy)) {
        const std::string name = "layer" + std::to_string(trees_.size());
        tree.upper = "/run/" + name;
        plan_.layers.push_back({tree.top, "/../" + name});
      }
    }
    trees_.push_back(std::move(tree));
  }

  // Returns where the child creates the entry `path`, after it has created the directories above.
  //
  // They go directly into an upper layer. The overlay would mark a new directory as opaque, and an
  // archive of prepared files would then replace it with all the mounts below it.
  std::string make_room_for(const std::string& path) {
    const Tree& tree = tree_above(path);
    const std::string parent = path.substr(0, path.rfind('/'));
    if (parent != tree.top) make_in_tree(parent);
    return (tree.upper.empty() ? new_root + tree.top : tree.upper) + path.substr(tree.top.size());
  }

  void make_in_tree(const std::string& path) {
    const Tree& tree = tree_above(path);
    const struct stat real = status_below(tree.lower, path.substr(tree.top.size()));
    const bool exists = !tree.lower.empty() && S_ISDIR(real.st_mode);
    // Another host may have put a link into a shared volume, which must not be followed.
    add("cannot create the directory " + path,
        [own = make_room_for(path), mode = exists ? real.st_mode | S_IRWXU : usual_directory_mode] {
          return make_directory(own.c_str(), mode) &&
                 Descriptor(::open(own.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW)).is_open();
        });
  }

  void make_empty_file(const std::string& path) {
    add("cannot create " + path, [own = make_room_for(path)] {
      constexpr mode_t for_all = 0644;
      if (::mknod(own.c_str(), S_IFREG, 0) != 0) return errno == EEXIST;
      return ::chmod(own.c_str(), for_all) == 0 && date_at_epoch(own.c_str());
    });
  }

  void make_mount_point(const Tree& tree) {
    if (tree.file.empty()) return make_in_tree(tree.top);
    plan_.copies.push_back(tree.top);
    if (!tree.is_copied) return make_empty_file(tree.top);
    copy_file(tree.held, tree.file, make_room_for(tree.top), status_below(tree.lower, ""));
  }

  // A directory of the upper layer hides a link of the image that has the same path.
  void fill_upper_layers() {
    make(empty_directory, usual_directory_mode);
    for (const Tree& tree : trees_) {
      if (tree.upper.empty()) continue;
      const mode_t mode = status_below(tree.lower, "").st_mode;
      make(tree.upper, mode != 0 ? mode | S_IRWXU : usual_directory_mode);
      if (tree.is_own_volume && tree.held) copy_into_upper_layer(tree);
    }
    for (const char* const path : {"/proc", "/sys", "/dev", host_mount_directory}) {
      make_in_tree(path);
    }
    make_in_tree(host_output_directory);
    for (const Tree& tree : trees_) {
      if (!tree.top.empty() && !tree_above(tree.top).upper.empty()) make_mount_point(tree);
    }
    if (image_.directory != "/" && !tree_above(image_.directory).upper.empty()) {
      make_in_tree(image_.directory);
    }
    // Each start of the host fills these.
    if (std::filesystem::is_symlink(image_.root + "/etc")) return;
    for (const char* const path : network_files) {
      if (tree_above(path).upper.empty() || has_mount_in(path)) continue;
      plan_.copies.emplace_back(path);
      plan_.network_files.emplace_back(path);
      make_empty_file(path);
    }
  }

  // A volume of Docker has copies of the image's files, which a program can rename and link. An
  // overlay refuses that to an ordinary user, unless the upper layer hides the originals. Every
  // test pays for the copy, so a large volume such as node_modules stays in the lower layer.
  //
  // A directory with a mount in it stays there too, for the reason that make_room_for() gives.
  void copy_into_upper_layer(const Tree& tree) {
    constexpr TreeLimits limits{.entries_max = 2000, .bytes_max = std::uint64_t{64} << 20U};
    std::optional<std::vector<TreeEntry>> entries = list_tree(tree.lower, limits);
    if (!entries) return;
    std::erase_if(*entries, [&](const TreeEntry& each) {
      const std::string top = tree.top + "/" + each.path.substr(0, each.path.find('/'));
      return has_mount_in(top) || std::ranges::contains(network_files, top);
    });
    const TreeCopy copy(*std::move(entries));
    add("cannot fill the volume at " + tree.top, [copy, from = tree.held, upper = tree.upper] {
      const Descriptor to(::open(upper.c_str(), O_PATH));
      return copy.run(*from, to.get());
    });
    for (const TreeEntry& each : copy.entries()) {
      if (S_ISREG(each.status.st_mode)) plan_.copies.push_back(tree.top + "/" + each.path);
      if (!S_ISDIR(each.status.st_mode) || each.path.contains('/')) continue;
      add("cannot fill the volume at " + tree.top,
          [own = tree.upper + "/" + each.path] { return make_opaque(own.c_str()); });
    }
  }

  // Outside a volume, Docker's overlays cannot rename a directory of an image either.
  bool lets_root_rename(const Tree& tree) const {
    return tree.is_own_volume && std::ranges::none_of(image_.mounts, [&](const auto& mount) {
             return mount.target != tree.top && lies_in(mount.target, tree.top);
           });
  }

  void mount_tree(const Tree& tree) {
    if (!tree.top.empty() && tree_above(tree.top).upper.empty()) make_mount_point(tree);
    if (tree.is_copied) return bind_to_itself(tree.top);
    const auto enter = [held = tree.held] {
      return (held ? ::fchdir(*held) : ::chdir(empty_directory)) == 0;
    };
    const std::string to = new_root + tree.top;
    if (tree.upper.empty()) {
      add("cannot mount " + tree.top,
          [enter, to, from = "./" + tree.file, is_read_only = tree.is_read_only] {
            return enter() && (is_read_only ? bind_read_only(from.c_str(), to.c_str())
                                            : ::mount(from.c_str(), to.c_str(), nullptr,
                                                      MS_BIND | MS_REC, nullptr) == 0);
          });
    } else {
      add("cannot lay an overlay over " + tree.lower + ", which must have no mount below it",
          [enter, overlay = OverlayMount(".", tree.upper, tree.upper + "-work", to,
                                         lets_root_rename(tree))] {
            return enter() && overlay.mount();
          });
      if (!tree.top.empty()) plan_.trees.push_back(tree.top);
    }
  }

  // Entry points expect a container, and some try to tune the kernel, which root could really do.
  void mount_kernel_files() {
    const std::string root = new_root;
    bind(hold("/proc"), "/proc");
    for (const std::string path : {"/proc/sys", "/sys"}) {
      add("cannot mount " + path,
          [path, to = root + path] { return bind_read_only(path.c_str(), to.c_str()); });
    }
    add("cannot mount /dev", [dev = root + "/dev"] {
      return ::mount("tmpfs", dev.c_str(), "tmpfs", MS_NOSUID, "mode=755") == 0 &&
             ::chdir(dev.c_str()) == 0 && make_directory("shm", usual_directory_mode) &&
             make_directory("pts", usual_directory_mode) &&
             ::mount("devpts", "pts", "devpts", MS_NOSUID, "newinstance,ptmxmode=666") == 0;
    });
    for (const std::string name : {"null", "zero", "full", "random", "urandom"}) {
      add("cannot mount /dev/" + name, [name, real = "/dev/" + name] {
        return ::mknod(name.c_str(), S_IFREG, 0) == 0 &&
               ::mount(real.c_str(), name.c_str(), nullptr, MS_BIND, nullptr) == 0;
      });
    }
    constexpr std::array<std::pair<const char*, const char*>, 5> links{
        {{"fd", "/proc/self/fd"},
         {"stdin", "/proc/self/fd/0"},
         {"stdout", "/proc/self/fd/1"},
         {"stderr", "/proc/self/fd/2"},
         {"ptmx", "pts/ptmx"}}};
    for (const auto& link : links) {
      add(std::string("cannot create /dev/") + link.first,
          [link] { return ::symlink(link.second, link.first) == 0 && date_at_epoch(link.first); });
    }
  }

  static constexpr const char* empty_directory = "/run/empty";
  static constexpr std::array network_files{"/etc/hosts", "/etc/hostname", "/etc/resolv.conf"};

  const Sandbox::Host& host_;
  const Image& image_;
  std::vector<Tree> trees_;  // each after those that contain it
};

}  // namespace

ViewPlan plan_image(const Sandbox::Host& host) { return ImagePlanner(host).plan(); }

}  // namespace bruit::sandbox
