#include "bruit/sandbox/linux/host/namespace_set.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "bruit/platform/processes.h"
#include "bruit/sandbox/capabilities.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

bool write_setting_file(const char* path, std::string_view text) {
  const Descriptor file(::open(path, O_WRONLY | O_CLOEXEC));
  return ::write(file.get(), text.data(), text.size()) >= 0;
}

[[noreturn]] void run_steps_and_stop(const std::vector<NamespaceStep>& steps, int to_parent) {
  for (std::size_t step = 0; step < steps.size(); ++step) {
    if (steps[step].run()) continue;
    const int error = errno;
    [[maybe_unused]] const auto sent = ::write(to_parent, &step, sizeof step);
    ::_exit(error);
  }
  platform::die_with_parent();
  ::kill(::getpid(), SIGSTOP);
  ::_exit(0);
}

}  // namespace

NamespaceStep unshare_step(int flags, bool is_root_inside) {
  const auto map_of = [&](unsigned id) {
    return std::to_string(is_root_inside ? 0 : id) + " " + std::to_string(id) + " 1";
  };
  return {"the system refuses namespaces",
          [flags, users = map_of(::geteuid()), groups = map_of(::getegid())] {
            const bool is_unshared =
                ::unshare(flags) == 0 || (::unshare(CLONE_NEWUSER | flags) == 0 &&
                                          write_setting_file("/proc/self/setgroups", "deny") &&
                                          write_setting_file("/proc/self/uid_map", users) &&
                                          write_setting_file("/proc/self/gid_map", groups));
            return is_unshared && ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
          }};
}

bool is_root_without_admin() {
  return std::ranges::contains(capabilities_that_root_lacks(), "SYS_ADMIN");
}

bool make_directory(const char* path, mode_t mode, uid_t user, gid_t group) {
  if (::mkdir(path, mode) != 0) return errno == EEXIST;
  [[maybe_unused]] const int ignored = ::chown(path, user, group);
  return ::chmod(path, mode) == 0;
}

// Descriptors keep the namespaces alive after the child was killed.
NamespaceSet::NamespaceSet(const std::vector<NamespaceStep>& steps,
                           const std::function<void(const std::string&)>& inspect) {
  std::array<int, 2> ends{};
  if (!platform::open_pipe(ends)) throw_error("cannot create a pipe");
  const Descriptor from_child(ends[0]);
  Descriptor to_parent(ends[1]);
  const pid_t child = ::fork();
  if (child < 0) throw_error("cannot start a process");
  if (child == 0) run_steps_and_stop(steps, to_parent.get());
  to_parent.close();
  int status = 0;
  while (::waitpid(child, &status, WUNTRACED) < 0 && errno == EINTR) {
  }
  if (!WIFSTOPPED(status)) {
    std::size_t step = 0;
    [[maybe_unused]] const auto got = ::read(from_child.get(), &step, sizeof step);
    throw_error(steps.at(step).failure, WEXITSTATUS(status));
  }
  const std::string proc = proc_directory(child);
  for (const std::string name : {"/ns/user", "/ns/mnt", "/ns/ipc"}) {
    std::error_code ignored;
    if (std::filesystem::equivalent(proc + name, "/proc/self" + name, ignored)) continue;
    namespaces_.emplace_back(::open((proc + name).c_str(), O_RDONLY | O_CLOEXEC));
  }
  const int error = errno;
  if (inspect) inspect(proc);
  ::kill(child, SIGKILL);
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  if (namespaces_.empty() || !std::ranges::all_of(namespaces_, &Descriptor::is_open)) {
    throw_error("cannot use the namespaces of a host", error);
  }
}

bool NamespaceSet::enter() const {
  return std::ranges::all_of(namespaces_,
                             [](const Descriptor& each) { return ::setns(each.get(), 0) == 0; });
}

}  // namespace bruit::sandbox
