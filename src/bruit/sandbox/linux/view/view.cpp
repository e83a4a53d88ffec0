#include "bruit/sandbox/linux/view/view.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/path_lookups.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"
#include "bruit/sandbox/linux/view/layer_files.h"
#include "bruit/sandbox/linux/view/view_plan.h"

namespace bruit::sandbox {
namespace {

bool is_writable_tree(const std::string& path) {
  struct statvfs system{};
  return ::statvfs(path.c_str(), &system) == 0 && (system.f_flag & ST_RDONLY) == 0;
}

bool is_private_mount(const Image::Mount& mount) {
  using Kind = Image::Mount::Kind;
  return !mount.is_read_only && (mount.kind == Kind::own || mount.kind == Kind::copy);
}

std::uint64_t free_inodes_of(const Descriptor& tree) {
  struct statvfs system{};
  ::fstatvfs(tree.get(), &system);
  return system.f_ffree;
}

}  // namespace

View::View(const Sandbox::Host& host)
    : project_(host.private_files->project),
      image_(host.private_files->image),
      names_(image_ ? ViewNames() : ViewNames(host.private_files->project)),
      caches_(host.private_files->project) {
  const ViewPlan plan = plan_view(host);
  namespaces_ = NamespaceSet(plan.steps, [this](const std::string& proc) {
    root_ = Descriptor(::open((proc + "/root").c_str(), O_PATH | O_CLOEXEC));
    upper_ = Descriptor(::open((proc + "/cwd").c_str(), O_PATH | O_CLOEXEC));
    has_user_namespace_ = sandbox::has_user_namespace((proc + "/uid_map").c_str());
  });
  if (!root_.is_open() || !upper_.is_open()) throw_error("cannot open the private files of a host");
  const std::string root = own_link_of(root_);
  first_free_inodes_ = free_inodes_of(upper_);
  split_trees_ = plan.split_trees;
  has_foreign_directories_ = plan.has_foreign_directories;
  if (image_) {
    project_ = image_->directory;
    layers_ = plan.layers;
    network_files_ = plan.network_files;
    filled_volumes_ = plan.filled_volumes;
    caches_ = current_caches();
    real_trees_ = {host_mount_directory, host_output_directory};
  } else {
    real_trees_ = host.private_files->shared;
    real_trees_.emplace_back("/run");
    for (const auto& [path, source] : host.private_files->volumes) {
      volumes_.push_back(path);
      if (!source.empty()) real_trees_.push_back(path);
    }
  }
  real_trees_.insert(real_trees_.end(), {"/proc", "/sys", "/dev"});
  devices_.push_back(status_at(root + "/").st_dev);
  for (const std::string& tree : plan.trees) {
    if (is_writable_tree(root + tree)) {
      devices_.push_back(status_at(root + tree).st_dev);
    } else {
      real_trees_.push_back(tree);
    }
  }
  for (const std::string& path : plan.copies) {
    const struct stat copy = status_at(upper_path(path));
    copies_.emplace(path, modification_of(copy));
    copied_inodes_.insert(id_of(copy));
    if (image_ && !is_writable_tree(root + path)) real_trees_.push_back(path);
  }
  if (image_ || !covers("/tmp")) return;
  tmp_ = id_of(status_at(root + "/tmp"));
  for (const auto& entry : entries_of(upper_path("/tmp"))) {
    if (!S_ISCHR(status_at(entry).st_mode)) first_entries_of_tmp_.insert(entry.filename());
  }
}

std::string View::upper_path(const std::string& path) const {
  std::string below = path;
  for (const auto& [top, upper] : layers_) {
    if (lies_in(path, top)) below = upper + path.substr(top.size());
  }
  return own_link_of(upper_) + below;
}

CacheFinder View::current_caches(CacheFinder::Scope scope) const {
  return CacheFinder(project_, own_link_of(root_), scope);
}

// A change of a file of the lower layer takes an inode of the upper one, and so does its removal.
bool View::may_have_changes() const {
  return !copies_.empty() || !volumes_.empty() || !joined_trees_.empty() ||
         free_inodes_of(upper_) != first_free_inodes_;
}

bool View::is_in_volume(const std::string& path) const {
  return std::ranges::any_of(volumes_, [&](const auto& volume) { return lies_in(path, volume); });
}

bool View::is_new(const std::string& path) const {
  std::string original = path_on_machine(path);
  if (original.empty() && image_) original = image_->root + path;
  return is_in_volume(path) || status_at(original).st_ino == 0;
}

const Image::Mount* View::mount_of(const std::string& path) const {
  if (!image_) return nullptr;
  const Image::Mount* last = nullptr;
  for (const Image::Mount& mount : image_->mounts) {
    if (lies_in(path, mount.target)) last = &mount;
  }
  return last;
}

bool View::is_mount_point(const std::string& path) const {
  const Image::Mount* const mount = mount_of(path);
  return (mount != nullptr && mount->target == path) || std::ranges::contains(volumes_, path) ||
         std::ranges::contains(network_files_, path);
}

bool View::is_on_one_mount(const std::string& first, const std::string& second) const {
  const auto separates = [&](const std::string& top) {
    return lies_in(first, top) != lies_in(second, top);
  };
  return mount_of(first) == mount_of(second) && std::ranges::none_of(volumes_, separates) &&
         std::ranges::none_of(network_files_, separates);
}

std::string View::path_on_machine(const std::string& path) const {
  using Kind = Image::Mount::Kind;
  if (!image_) return path;
  const std::string plain = std::filesystem::path(path).lexically_normal();
  const Image::Mount* const mount = mount_of(plain);
  if (mount == nullptr || (mount->kind != Kind::copy && mount->kind != Kind::real)) return {};
  return mount->source + plain.substr(mount->target.size());
}

bool View::copies(const std::string& path_on_machine) const {
  if (!image_) return covers(path_on_machine);
  return std::ranges::none_of(image_->mounts, [&](const Image::Mount& mount) {
    return mount.kind == Image::Mount::Kind::real && lies_in(path_on_machine, mount.source);
  });
}

std::set<FileId> View::copied_files() const {
  std::set<FileId> files;
  for (const auto& copy : copies_) files.insert(id_of(status_at(place_of(copy.first).path)));
  return files;
}

// The kernel shows memory without a file under such names.
bool View::covers(const std::string& path) const {
  if (const Image::Mount* const mount = mount_of(path); mount && !is_private_mount(*mount)) {
    return false;
  }
  return path.starts_with('/') && !path.starts_with("/memfd:") && !path.starts_with("/SYSV") &&
         std::ranges::none_of(real_trees_, [&](const auto& tree) { return lies_in(path, tree); });
}

bool View::is_on_disk(const std::string& path) const {
  return covers(path) && !caches_.contain(path) && !std::ranges::contains(network_files_, path);
}

bool View::has_own_file(const std::string& path) const {
  return is_mount_point(path) || (covers(path) && S_ISREG(status_at(upper_path(path)).st_mode));
}

// The tracer is outside the view's namespace, so its unlink() would detach a mount.
void View::write_file(const std::string& path, std::string_view text) const {
  constexpr mode_t for_all = 0644;
  constexpr std::array<timespec, 2> epoch{};
  BRUIT_CHECK(covers(path));
  const DiskPlace place = place_of(path);
  is_mount_point(path) ? ::chmod(place.path.c_str(), for_all) : ::unlink(place.path.c_str());
  const Descriptor file(
      ::open(place.path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, for_all));
  if (!file.is_open()) return;
  if (::write(file.get(), text.data(), text.size()) != std::ssize(text) ||
      ::fchmod(file.get(), for_all) != 0 || ::futimens(file.get(), epoch.data()) != 0) {
    throw_error("cannot write " + path);
  }
}

DiskPlace View::place_of(const std::string& name) const {
  const std::filesystem::path path = names_.path_of(name);
  DiskPlace place{.directory = look_up(root_.get(), path.parent_path().c_str(),
                                       /*follows_link=*/true, resolves_in_root | resolves_no_link)};
  if (place.directory.is_open()) {
    place.path = own_link_of(place.directory) + "/" + path.filename().string();
  }
  return place;
}

bool View::is_from_machine(const std::string& path) const {
  return status_at(place_of(path).path).st_ino != status_at(upper_path(path)).st_ino;
}

dev_t View::shown_device(dev_t device) const {
  constexpr unsigned for_local_use = 240;  // Linux gives this major number to no driver.
  const auto own = std::ranges::find(devices_, device);
  if (own == devices_.end()) return device;
  return makedev(for_local_use, static_cast<unsigned>(own - devices_.begin()));
}

bool View::has_own_entry_in_tmp(const std::string& entry) const {
  return !first_entries_of_tmp_.contains(entry) &&
         status_at(upper_path("/tmp/" + entry)).st_ino != 0;
}

void View::expect_room(std::uint64_t bytes) const {
  struct statvfs system{};
  ::fstatvfs(upper_.get(), &system);
  if ((system.f_blocks - system.f_bfree) * system.f_frsize + bytes <= private_bytes_max) return;
  throw TooManyChanges("exceeded the limit of " + std::to_string(private_bytes_max >> 30U) +
                       " GiB for its private files");
}

void View::add_written_files(const std::string& top, std::vector<WrittenFile>& files) const {
  namespace fs = std::filesystem;
  const std::string upper = upper_path(top);
  CacheFinder caches = current_caches();
  std::error_code error;
  for (fs::recursive_directory_iterator entry(upper, fs::directory_options::skip_permission_denied,
                                              error);
       !error && entry != end(entry); entry.increment(error)) {
    const std::string path = top + entry->path().string().substr(upper.size());
    const struct stat file = status_at(entry->path());
    const auto copy = copies_.find(path);
    const bool is_mere_copy = copy != copies_.end() && copy->second == modification_of(file);
    // The plan hides the machine's sockets by whiteouts.
    const bool is_removed =
        is_whiteout(file) && !is_new(path) && !S_ISSOCK(status_at(path).st_mode);
    if ((!S_ISREG(file.st_mode) && !is_removed) || !covers(path) || is_mere_copy) continue;
    const bool is_copy = is_copied_up(entry->path()) || copied_inodes_.contains(id_of(file));
    files.push_back({names_.name_of(path), entry->path(), static_cast<std::uint64_t>(file.st_size),
                     caches.contain(path), is_new(path) && !is_copy});
  }
}

std::vector<WrittenFile> View::written_files() const {
  std::vector<WrittenFile> files;
  add_written_files("", files);
  for (const ViewPlan::Layer& layer : layers_) add_written_files(layer.top, files);
  // The removal of a copy within an opaque directory leaves no whiteout.
  for (const auto& [path, modification] : copies_) {
    if (!image_ || !covers(path) || status_at(upper_path(path)).st_ino != 0) continue;
    files.push_back({.name = names_.name_of(path), .source = {}, .is_new = false});
  }
  std::ranges::sort(files, {}, &WrittenFile::name);
  return files;
}

void View::add_changes(const std::string& directory, std::vector<Change>& changes) const {
  std::vector<std::filesystem::path> entries = entries_of(upper_path(directory + "/"));
  std::ranges::sort(entries);
  for (const std::filesystem::path& entry : entries) {
    const std::string path = directory + "/" + entry.filename().string();
    if (!covers(path) || std::ranges::contains(layers_, path, &ViewPlan::Layer::top)) continue;
    changes.push_back({path, !S_ISDIR(status_at(entry).st_mode) || hides_lower_directory(entry) ||
                                 is_in_joined_tree(path)});
    if (!changes.back().is_replaced) add_changes(path, changes);
  }
}

std::vector<View::Change> View::changes() const {
  std::vector<Change> changes;
  add_changes("", changes);
  for (const ViewPlan::Layer& layer : layers_) {
    changes.push_back({layer.top});  // It may have a new mode, as `initdb` gives it.
    add_changes(layer.top, changes);
  }
  return changes;
}

}  // namespace bruit::sandbox
