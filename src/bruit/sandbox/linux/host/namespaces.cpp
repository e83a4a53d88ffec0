#include "bruit/sandbox/linux/host/namespaces.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {
namespace {

bool mount_current_directory(const char* mount_point) {
  return ::mkdir(mount_point, S_IRWXU) == 0 &&
         ::mount(".", mount_point, nullptr, MS_BIND, nullptr) == 0;
}

bool mount_directories(const char* directory, const char* mount_point,
                       const char* output_directory) {
  constexpr mode_t for_all = 0755;
  constexpr mode_t like_tmp = 01777;
  if (::chdir(directory) != 0) return false;  // its path may be hidden next
  const Descriptor output(::open(output_directory, O_PATH | O_CLOEXEC));
  for (const char* const path : host_private_directories) {
    if (::mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, nullptr) != 0) return false;
  }
  return make_directory(Namespaces::temporary_directory, like_tmp) &&
         make_directory(host_mount_directory, for_all) &&
         (*mount_point == '\0' || mount_current_directory(mount_point)) &&
         (*output_directory == '\0' ||
          (::fchdir(output.get()) == 0 && mount_current_directory(host_output_directory)));
}

// A package has these created at boot, and its server expects them, as PostgreSQL does
// /run/postgresql.
void add_directories_of_run(std::vector<NamespaceStep>& steps) {
  std::vector<std::filesystem::path> paths = entries_of("/run");
  std::ranges::sort(paths);
  for (const std::filesystem::path& path : paths) {
    struct stat real{};
    if (::lstat(path.c_str(), &real) != 0 || !S_ISDIR(real.st_mode)) continue;
    steps.push_back({"cannot create " + path.string(), [path, real] {
                       return make_directory(path.c_str(), real.st_mode, real.st_uid, real.st_gid);
                     }});
  }
}

}  // namespace

Namespaces::Namespaces(const std::string& directory, const std::string& mount_point,
                       const std::string& output_directory, const NamespaceSet& outer) {
  std::vector<NamespaceStep> steps{
      {"cannot enter the private files of a host", [&] { return outer.enter(); }},
      unshare_step(CLONE_NEWNS | CLONE_NEWIPC),
      {"the system refuses namespaces", [&] {
         return mount_directories(directory.c_str(), mount_point.c_str(), output_directory.c_str());
       }}};
  add_directories_of_run(steps);
  set_ = NamespaceSet(steps);
}

Namespaces::Namespaces(const NamespaceSet& image)
    : set_({{"cannot enter the image of a host", [&] { return image.enter(); }},
            unshare_step(CLONE_NEWNS | CLONE_NEWIPC),
            {"cannot mount /dev/shm", [] {
               return ::mount("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, nullptr) == 0;
             }}}) {}

}  // namespace bruit::sandbox
