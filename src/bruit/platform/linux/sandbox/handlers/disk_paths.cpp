#include "bruit/platform/linux/sandbox/handlers/disk_paths.h"

#include <fcntl.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <string_view>

#include "bruit/platform/linux/sandbox/call_names.h"

namespace bruit::platform::sandbox {
namespace {

std::string target_of_link(const std::string& link) {
  std::error_code ignored;
  return std::filesystem::read_symlink(link, ignored);
}

// The kernel would resolve a link to an absolute path from the tracer's root, where a directory
// that is mounted only for the host does not exist.
Descriptor open_in_root_of(const Tracee& tracee, const std::string& path) {
  constexpr std::uint64_t in_root = 0x10;  // RESOLVE_IN_ROOT
  struct {
    std::uint64_t flags, mode, resolve;
  } how{O_PATH | O_CLOEXEC, 0, in_root};
  const Descriptor root(::open(tracee.proc_path("root").c_str(), O_PATH | O_CLOEXEC));
  return Descriptor(
      static_cast<int>(::syscall(openat2_number, root.get(), path.c_str(), &how, sizeof how)));
}

// Returns the absolute path without links, or an empty one if there is no such file. `start` is the
// entry of the program in /proc from which `path` leads on.
std::string resolve_from(const Machine& machine, const Tracee& tracee, const std::string& start,
                         const std::string& path) {
  const std::string link = tracee.proc_path(start);
  Descriptor file(::open((link + "/" + path).c_str(), O_PATH | O_CLOEXEC));
  if (!file.is_open() && machine.namespaces) {
    file = open_in_root_of(tracee, target_of_link(link) + "/" + path);
  }
  return file.is_open() ? target_of_link("/proc/self/fd/" + std::to_string(file.get())) : "";
}

}  // namespace

std::string link_of_descriptor(const Tracee& tracee, int descriptor) {
  return tracee.proc_path("fd/" + std::to_string(descriptor));
}

std::optional<std::string> relative_to_disk(const Machine& machine, const std::string& path) {
  if (!machine.is_on_disk(path)) return std::nullopt;
  const std::string& root =
      machine.namespaces ? machine.host->mount_point : machine.host->directory;
  return path.size() > root.size() + 1 ? path.substr(root.size() + 1) : ".";
}

std::optional<std::string> disk_path_of(const Machine& machine, const Tracee& tracee,
                                        int descriptor) {
  return relative_to_disk(machine, target_of_link(link_of_descriptor(tracee, descriptor)));
}

std::optional<std::string> disk_path_of(const Machine& machine, const Tracee& tracee,
                                        PathArgument argument) {
  constexpr int links_max = 40;  // as in Linux
  constexpr std::string_view own_entries = "/proc/self/";
  if (machine.host->directory.empty()) return std::nullopt;
  std::string path = tracee.read_path(tracee.arg(argument.index));
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  const int directory = argument.has_directory ? tracee.int_arg(argument.index - 1) : AT_FDCWD;
  std::string start = directory == AT_FDCWD ? "cwd" : "fd/" + std::to_string(directory);
  if (path.starts_with(own_entries)) {
    start = ".";
    path.erase(0, own_entries.size());
  } else if (path.starts_with('/')) {
    start = "root";
  }
  for (int links = 0; argument.follows_link && links < links_max; ++links) {
    const std::string whole = resolve_from(machine, tracee, start, path);
    if (!whole.empty()) return relative_to_disk(machine, whole);
    // open() creates the target of a link that leads nowhere.
    const std::string target = target_of_link(tracee.proc_path(start) + "/" + path);
    if (target.empty()) break;
    if (target.starts_with('/')) start = "root";
    path.replace(target.starts_with('/') ? 0 : path.rfind('/') + 1, std::string::npos, target);
  }
  const std::size_t name = path.rfind('/') + 1;  // zero if it has no slash
  const std::string parent = resolve_from(machine, tracee, start, path.substr(0, name));
  if (!machine.is_on_disk(parent)) return std::nullopt;
  return relative_to_disk(machine, parent + "/" + path.substr(name));
}

}  // namespace bruit::platform::sandbox
