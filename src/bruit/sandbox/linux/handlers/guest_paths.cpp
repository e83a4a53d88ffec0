#include "bruit/sandbox/linux/handlers/guest_paths.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <filesystem>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/path_lookups.h"
#include "bruit/text/read_number.h"

namespace bruit::sandbox {
namespace {

constexpr int only_path = O_PATH | O_CLOEXEC;
constexpr int links_max = 40;  // as in Linux

Descriptor open_entry_of(const Tracee& tracee, const std::string& name) {
  return Descriptor(::open(tracee.proc_path(name).c_str(), only_path));
}

std::string path_of_own(const Descriptor& file) {
  std::error_code ignored;
  return std::filesystem::read_symlink(own_link_of(file), ignored);
}

bool is_in_proc(const Descriptor& directory) {
  struct statfs system{};
  return ::fstatfs(directory.get(), &system) == 0 && system.f_type == PROC_SUPER_MAGIC;
}

// The kernel follows a link of /proc to the same file for every process, apart from these two.
Descriptor open_in_proc(const Machine& machine, const Tracee& tracee, const Descriptor& directory,
                        std::string name) {
  if (name == "self") return Descriptor(::open(tracee.proc_path("").c_str(), only_path));
  if (name == "thread-self") {
    return open_entry_of(tracee, "task/" + std::to_string(tracee.tid()));
  }
  const auto id = read_number<pid_t>(name);
  if (id && machine.ids.to_real(*id) != *id && !has_descriptors(path_of_own(directory))) {
    name = std::to_string(machine.ids.to_real(*id));
  }
  return Descriptor(::openat(directory.get(), name.c_str(), only_path));
}

// Takes one component at a time. Left to itself, the kernel would resolve a link to an absolute
// path, such as /var/run or /dev/fd, in the tracer's mounts and to the tracer's descriptors.
Descriptor walk_path(const Machine& machine, const Tracee& tracee, Descriptor at, std::string rest,
                     bool follows_link) {
  for (int links = 0; at.is_open() && links <= links_max;) {
    rest.erase(0, rest.find_first_not_of('/'));
    if (rest.empty()) return at;
    const std::string name = rest.substr(0, rest.find('/'));
    rest.erase(0, name.size());
    std::array<char, PATH_MAX> target{};
    if (rest.empty() && !follows_link) {
      at = Descriptor(::openat(at.get(), name.c_str(), only_path | O_NOFOLLOW));
    } else if (is_in_proc(at)) {
      at = open_in_proc(machine, tracee, at, name);
    } else if (::readlinkat(at.get(), name.c_str(), target.data(), target.size() - 1) > 0) {
      ++links;
      rest.insert(0, target.data());
      if (target.front() == '/') at = open_entry_of(tracee, "root");
    } else {
      at = Descriptor(::openat(at.get(), name.c_str(), only_path));
    }
  }
  if (at.is_open()) errno = ELOOP;
  return {};
}

}  // namespace

Descriptor open_guest_path(const Machine& machine, const Tracee& tracee, const GuestPath& path) {
  std::string start = path.directory == AT_FDCWD ? "cwd" : "fd/" + std::to_string(path.directory);
  if (path.text.starts_with('/')) start = "root";
  Descriptor at = open_entry_of(tracee, start);
  const std::size_t first = path.text.find_first_not_of('/');
  if (first == std::string::npos) return at;
  // Most paths have no link, and take one call.
  Descriptor file = open_without_links(at.get(), path.text.c_str() + first, path.follows_link);
  if (file.is_open() || (errno == ENOENT && !path.text.starts_with("/proc/"))) return file;
  return walk_path(machine, tracee, std::move(at), path.text, path.follows_link);
}

GuestPath GuestPath::parent() const {
  const std::size_t slash = text.rfind('/', text.find_last_not_of('/'));
  return {directory, slash == std::string::npos ? "" : text.substr(0, slash + 1)};
}

GuestPath path_in(const Tracee& tracee, int index, bool has_directory, bool follows_link) {
  return {.directory = has_directory ? tracee.int_arg(index - 1) : AT_FDCWD,
          .text = tracee.read_path(tracee.arg(index)),
          .follows_link = follows_link};
}

GuestPath by_socket_address(const Tracee& tracee) {
  sockaddr_un address{};
  const Word size = std::min<Word>(static_cast<socklen_t>(tracee.arg(2)), sizeof address);
  if (!tracee.read(tracee.arg(1), &address, size) || address.sun_family != AF_UNIX) return {};
  return {.text = {address.sun_path, ::strnlen(address.sun_path, sizeof address.sun_path)}};
}

bool is_of_kernel(const std::string& path) {
  return path.starts_with("/proc/") || path.starts_with("/dev/") || path.starts_with("/sys/");
}

bool has_descriptors(std::string_view directory) {
  if (directory.ends_with('/')) directory.remove_suffix(1);
  return directory.ends_with("/fd") || directory.ends_with("/fdinfo");
}

std::string absolute_path(const Tracee& tracee, int directory, const std::string& path) {
  if (path.starts_with('/')) return path;
  const std::string start =
      directory == AT_FDCWD ? tracee.working_directory() : tracee.path_of(directory);
  return start.empty() || start.ends_with('/') ? start + path : start + '/' + path;
}

std::optional<struct stat> status_of(const Machine& machine, const Thread& thread,
                                     const GuestPath& path) {
  struct stat status{};
  if (path.text.empty() && path.directory != AT_FDCWD) {
    const std::string link = thread.tracee.link_of(path.directory);
    return ::stat(link.c_str(), &status) == 0 ? std::optional(status) : std::nullopt;
  }
  const Descriptor file = open_guest_path(machine, thread.tracee, path);
  return file.is_open() && ::fstat(file.get(), &status) == 0 ? std::optional(status) : std::nullopt;
}

std::string resolved_path(const Machine& machine, const Tracee& tracee, GuestPath path) {
  for (int links = 0; links < links_max; ++links) {
    while (path.text.size() > 1 && path.text.ends_with('/')) path.text.pop_back();
    if (path.follows_link) {
      const Descriptor file = open_guest_path(machine, tracee, path);
      if (file.is_open()) return path_of_own(file);
    }
    const Descriptor parent = open_guest_path(machine, tracee, path.parent());
    if (!parent.is_open()) break;
    const std::string name = path.text.substr(path.text.rfind('/') + 1);
    // open() creates the target of a link that leads nowhere.
    std::array<char, PATH_MAX> target{};
    if (!path.follows_link ||
        ::readlinkat(parent.get(), name.c_str(), target.data(), target.size() - 1) <= 0) {
      return std::filesystem::path(path_of_own(parent)) / name;
    }
    path.text = (target.front() == '/' ? "" : path.parent().text) + target.data();
  }
  return {};
}

OpenCall::OpenCall(const Tracee& tracee)
    : has_directory(tracee.number() == SYS_openat || tracee.number() == openat2_number) {
  if (tracee.number() == SYS_creat) {
    flags = O_WRONLY | O_CREAT | O_TRUNC;
  } else if (tracee.number() == openat2_number) {
    flags = static_cast<int>(tracee.get<OpenHow>(tracee.arg(2)).flags);
  } else {
    flags = tracee.int_arg(has_directory ? 2 : 1);
  }
}

GuestPath OpenCall::path(const Tracee& tracee) const {
  const bool is_exclusive = (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
  return path_in(tracee, has_directory ? 1 : 0, has_directory,
                 (flags & O_NOFOLLOW) == 0 && !is_exclusive);
}

Registers OpenCall::with_flags(Machine& machine, const Thread& thread, int other) const {
  const Tracee& tracee = thread.tracee;
  const int index = has_directory ? 1 : 0;
  Registers call =
      call_with_real_path(machine, thread, index, path(tracee).text).value_or(tracee.call());
  if (tracee.number() == openat2_number) {
    // A path in /proc may have been lent at the beginning of the buffer.
    constexpr std::size_t offset = ClockPages::scratch_size - sizeof(OpenHow);
    auto how = tracee.get<OpenHow>(tracee.arg(2));
    how.flags = static_cast<unsigned>(other);
    std::memcpy(&machine.clock.data().scratch[offset], &how, sizeof how);
    argument(call, 2) = thread.process->clock_pages + ClockPages::scratch_offset + offset;
    argument(call, 3) = std::min<Word>(tracee.arg(3), sizeof how);
    return call;
  }
  argument(call, index + 1) = static_cast<Word>(other);
  if (tracee.number() == SYS_creat) {
    call_number(call) = static_cast<Word>(SYS_open);
    argument(call, 2) = tracee.arg(1);
  }
  return call;
}

}  // namespace bruit::sandbox
