#include "bruit/sandbox/linux/view/plan_builder.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/xattr.h>

#include <array>
#include <utility>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {
namespace {

std::string escaped_layer(const std::string& path) {
  std::string text;
  for (const char letter : path) {
    if (letter == ',' || letter == ':' || letter == '\\') text += '\\';
    text += letter;
  }
  return text;
}

}  // namespace

// Older C libraries lack mount_setattr(), which Linux has since 5.12.
bool bind_read_only(const char* from, const char* to) {
  constexpr long mount_setattr_number = 442;
  constexpr unsigned recursively = 0x8000;             // AT_RECURSIVE
  const std::array<std::uint64_t, 4> read_only{1, 0};  // struct mount_attr with MOUNT_ATTR_RDONLY
  return ::mount(from, to, nullptr, MS_BIND | MS_REC, nullptr) == 0 &&
         ::syscall(mount_setattr_number, AT_FDCWD, to, recursively, read_only.data(),
                   sizeof read_only) == 0;
}

bool make_opaque(const char* directory) {
  const char* const opaque =
      has_user_namespace("/proc/self/uid_map") ? "user.overlay.opaque" : "trusted.overlay.opaque";
  return ::setxattr(directory, opaque, "y", 1, 0) == 0;
}

OverlayMount::OverlayMount(const std::string& lower, const std::string& upper,
                           std::string work_directory, std::string mount_point,
                           bool lets_root_rename)
    : work(std::move(work_directory)), target(std::move(mount_point)) {
  const std::string layers = "lowerdir=" + escaped_layer(lower) +
                             ",upperdir=" + escaped_layer(upper) + ",workdir=" + work +
                             ",xino=on,index=off,metacopy=off,";
  of_root = layers + (lets_root_rename ? "redirect_dir=on" : "redirect_dir=off");
  of_user = layers + "userxattr";
}

bool OverlayMount::mount() const {
  const std::string& options = has_user_namespace("/proc/self/uid_map") ? of_user : of_root;
  return make_directory(work.c_str(), S_IRWXU) &&
         ::mount("overlay", target.c_str(), "overlay", 0, options.c_str()) == 0;
}

void PlanBuilder::add(std::string failure, std::function<bool()> run) {
  plan_.steps.push_back({std::move(failure), std::move(run)});
}

void PlanBuilder::make(const std::string& path, mode_t mode, uid_t user, gid_t group) {
  add("cannot create " + path, [=] { return make_directory(path.c_str(), mode, user, group); });
}

PlanBuilder::HeldDirectory PlanBuilder::hold(const std::string& path) {
  if (path.empty()) return nullptr;
  auto descriptor = std::make_shared<int>();
  add("cannot open " + path, [=] { return (*descriptor = ::open(path.c_str(), O_PATH)) >= 0; });
  return descriptor;
}

void PlanBuilder::bind(const HeldDirectory& descriptor, const std::string& path) {
  add("cannot mount " + path, [descriptor, to = new_root + path] {
    return ::fchdir(*descriptor) == 0 && make_directory(to.c_str(), usual_directory_mode) &&
           ::mount(".", to.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
  });
}

void PlanBuilder::bind_to_itself(const std::string& path) {
  add("cannot mount " + path, [own = new_root + path] {
    return ::mount(own.c_str(), own.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
  });
}

void PlanBuilder::copy_file(const HeldDirectory& directory, const std::string& from,
                            const std::string& to, const struct stat& real) {
  add("cannot copy " + from, [=] {
    const Descriptor source(::openat(directory ? *directory : AT_FDCWD, from.c_str(), O_RDONLY));
    if (!source.is_open()) return errno == ENOENT || errno == EACCES;
    const Descriptor copy(::creat(to.c_str(), S_IRWXU));
    ssize_t sent = 0;
    while ((sent = ::sendfile(copy.get(), source.get(), nullptr, private_bytes_max)) > 0) {
    }
    [[maybe_unused]] const int ignored = ::fchown(copy.get(), real.st_uid, real.st_gid);
    const std::array times{real.st_atim, real.st_mtim};
    return sent == 0 && ::fchmod(copy.get(), real.st_mode) == 0 &&
           ::futimens(copy.get(), times.data()) == 0;
  });
}

// The size leaves room for the call that passes the limit, so that no program sees ENOSPC.
void PlanBuilder::create_root() {
  add("the system refuses to mount a tmpfs",
      [options = "size=" + std::to_string(2 * private_bytes_max)] {
        return ::mount("tmpfs", "/run", "tmpfs", MS_NOSUID | MS_NODEV, options.c_str()) == 0 &&
               make_directory(upper_tree, usual_directory_mode) &&
               make_directory(new_root, usual_directory_mode) &&
               ::mount(upper_tree, new_root, nullptr, MS_BIND, nullptr) == 0 &&
               ::mknod(whiteout_file, S_IFCHR, 0) == 0;
      });
}

ViewPlan PlanBuilder::finish() && {
  add("cannot change the root directory", [] {
    const Descriptor changes(::open(upper_tree, O_PATH));
    return ::chdir(new_root) == 0 && ::syscall(SYS_pivot_root, ".", ".") == 0 &&
           ::umount2(".", MNT_DETACH) == 0 && ::fchdir(changes.get()) == 0;
  });
  return std::move(plan_);
}

}  // namespace bruit::sandbox
