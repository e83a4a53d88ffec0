#include "bruit/sandbox/linux/host/outside_log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/host/caches.h"
#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {
namespace {

// Returns an empty path for a file of the kernel, or in a directory of the host itself. A view
// begins with the real files, so its paths count.
std::string outside_path_of(const Machine& machine, const std::string& absolute) {
  // Nearly all paths are normal already, and splitting each one takes 2 % of a search.
  const bool is_normal =
      !absolute.contains("//") && !absolute.contains("/.") && absolute.starts_with('/');
  std::string path =
      is_normal ? absolute : std::filesystem::path(absolute).lexically_normal().string();
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  if (machine.image() != nullptr) return machine.view->path_on_machine(path);
  const bool is_own =
      (machine.is_private(path) && !machine.is_in_view(path)) || machine.is_in_shared_volume(path);
  return is_of_kernel(path) || is_own ? std::string() : path;
}

std::string outside_path_of(const Machine& machine, const Thread& thread, const GuestPath& given) {
  if (given.text.empty()) return {};
  return outside_path_of(machine, absolute_path(thread.tracee, given.directory, given.text));
}

// Python only examines a source whose compiled form is current, and reads that form instead.
std::optional<std::string> source_of_compiled_module(const std::string& compiled) {
  if (!compiled.ends_with(".pyc")) return {};
  const std::filesystem::path path = compiled;
  if (path.parent_path().filename() != "__pycache__") return {};
  const std::string name = path.filename();
  return path.parent_path().parent_path() / (name.substr(0, name.find('.')) + ".py");
}

bool has_changed_since(const struct stat& file, std::timespec time) {
  return std::pair(file.st_ctim.tv_sec, file.st_ctim.tv_nsec) >=
         std::pair(time.tv_sec, time.tv_nsec);
}

}  // namespace

void OutsideLog::on_call(const Machine& machine, const Thread& thread) {
  struct Argument {
    Access access;
    int index;
    bool has_directory;
  };
  // The calls are named, because no processor has all of them. A rename moves what an earlier test
  // may have written to a name that then counts as this test's own, so it reads its source.
  static const auto rules = [] {
    using enum Access;
    const std::initializer_list<std::pair<std::string_view, std::vector<Argument>>> table{
        {"stat lstat access readlink", {{examine, 0, false}}},
        {"newfstatat statx faccessat faccessat2 readlinkat", {{examine, 1, true}}},
        {"execve", {{read, 0, false}}},
        {"execveat", {{read, 1, true}}},
        {"truncate", {{change, 0, false}}},
        {"link symlink", {{examine, 1, false}, {change, 1, false}}},
        {"symlinkat", {{examine, 2, true}, {change, 2, true}}},
        {"linkat", {{examine, 3, true}, {change, 3, true}}},
        {"unlink", {{replace, 0, false}}},
        {"unlinkat", {{replace, 1, true}}},
        {"rename", {{read, 0, false}, {replace, 0, false}, {replace, 1, false}}},
        {"renameat renameat2", {{read, 1, true}, {replace, 1, true}, {replace, 3, true}}},
        {"open openat openat2 creat getdents getdents64", {}}};
    std::unordered_map<long, std::vector<Argument>> by_number;
    for (const auto& [names, arguments] : table) {
      for (const long number : numbers_of_calls(names)) by_number.emplace(number, arguments);
    }
    return by_number;
  }();
  const auto rule = rules.find(thread.tracee.number());
  if (rule == rules.end()) return;
  if (rule->first == SYS_getdents64 || rule->first == SYS_getdents) {
    return on_listing(machine, thread);
  }
  if (rule->second.empty()) return on_open(machine, thread);
  for (const auto& [access, index, has_directory] : rule->second) {
    const GuestPath path = path_in(thread.tracee, index, has_directory);
    note(machine, outside_path_of(machine, thread, path), access);
  }
}

void OutsideLog::on_open(const Machine& machine, const Thread& thread) {
  const OpenCall call(thread.tracee);
  const GuestPath given = call.path(thread.tracee);
  const auto has = [&](int flag) { return (call.flags & flag) == flag; };
  if (given.text.empty() || has(O_TMPFILE)) return;
  const std::string absolute = absolute_path(thread.tracee, given.directory, given.text);
  const bool changes = (call.flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != O_RDONLY;
  if (!changes || has(O_PATH) || has(O_DIRECTORY)) return on_lookup(machine, absolute, call.flags);
  const std::string path = outside_path_of(machine, absolute);
  if (path.empty()) return;
  const bool is_new = has(O_CREAT) && !status_of(machine, thread, given);
  // Such a call fails if an earlier test has left the file, as with a stale lock.
  if (has(O_CREAT | O_EXCL) && !is_new) return note(machine, path, Access::examine);
  // SQLite would create an empty database in place of the one that the watched host has filled.
  if (is_new && has(O_RDWR) && !has(O_TRUNC)) look_for_change(machine, path, Access::read);
  if (is_new || has(O_TRUNC)) return note(machine, path, Access::replace);
  if ((call.flags & O_ACCMODE) != O_WRONLY) note(machine, path, Access::read);
  if ((call.flags & O_ACCMODE) != O_RDONLY) note(machine, path, Access::change);
}

void OutsideLog::on_lookup(const Machine& machine, const std::string& path, int flags) {
  const Access access = (flags & O_PATH) != 0        ? Access::examine
                        : (flags & O_DIRECTORY) != 0 ? Access::list
                                                     : Access::read;
  const std::string outside = outside_path_of(machine, path);
  note(machine, outside, access);
  if (!outside.empty() || machine.image() == nullptr) return;
  const std::optional<std::string> source = source_of_compiled_module(path);
  if (source && ::access(machine.view->place_of(path).path.c_str(), F_OK) != 0) {
    uncompiled_in_images_[machine.host->index].insert(*source);
  }
}

const View* OutsideLog::watched_view(const Machine& machine) const {
  if (!watched_ || missed_change_ || machine.host->index == *watched_) return nullptr;
  const auto& views = machine.neighbourhood.views;
  const auto view = views.find(*watched_);
  return view != views.end() && view->second.may_have_changes() ? &view->second : nullptr;
}

// Hosts often create the same directory, so a directory counts only if a host opens it, and the
// machine lacks it. A listing of any other one reaches on_listing().
void OutsideLog::look_for_change(const Machine& machine, const std::string& path, Access access) {
  const View* const view = watched_view(machine);
  const std::uint32_t host = machine.host->index;
  if (view == nullptr || users_[path].copy_owners.contains(host)) return;
  std::optional<std::string> changed = view->changed_file(path);
  if (!changed && access != Access::examine && ::access(path.c_str(), F_OK) != 0) {
    changed = view->changed_entry(path);
  }
  if (changed) missed_change_ = {*changed, watched_.value(), host};
}

// Python lists each directory of its modules, where a step may also have written a report. A
// listing of /tmp never has the entries of others.
void OutsideLog::on_listing(const Machine& machine, const Thread& thread) {
  const View* const view = watched_view(machine);
  if (view == nullptr) return;
  const std::string directory =
      outside_path_of(machine, thread.tracee.path_of(thread.tracee.int_arg(0)));
  if (directory.empty() || directory == "/tmp") return;
  const std::optional<std::string> changed = view->changed_entry(directory);
  const auto is_module = [](const auto& entry) { return entry.extension() == ".py"; };
  if (changed && std::ranges::none_of(entries_of(directory), is_module)) {
    missed_change_ = {*changed, watched_.value(), machine.host->index};
  }
}

bool OutsideLog::note_user(const Machine& machine, const std::string& path, Access access) {
  const std::uint32_t host = machine.host->index;
  Users& users = users_[path];
  if (access == Access::examine || access == Access::read) {
    (access == Access::read ? users.readers : users.examiners).insert(host);
    return !users.copy_owners.contains(host);
  }
  if (machine.view == nullptr || !machine.view->copies(path)) return true;
  users.copy_writers.insert(host);
  if (host == watched_) std::erase_if(users.copy_owners, [&](auto each) { return each != host; });
  if (access == Access::replace) users.copy_owners.insert(host);
  return false;
}

void OutsideLog::note(const Machine& machine, const std::string& path, Access access) {
  if (path.empty()) return;
  if (access != Access::change && access != Access::replace) look_for_change(machine, path, access);
  if (access == Access::list) {
    listed_[path].insert(machine.host->index);
    return;
  }
  if (!note_user(machine, path, access) || access == Access::examine) return;
  Use& use = uses_[path];
  if (access == Access::read) {
    use.was_read = use.was_read || !use.is_replaced;
    if (const auto source = source_of_compiled_module(path)) note(machine, *source, access);
  } else {
    use.is_written = true;
    use.is_replaced = use.is_replaced || access == Access::replace;
  }
}

OutsideFiles OutsideLog::files(std::timespec began) const {
  std::error_code ignored;
  CacheFinder caches(std::filesystem::current_path(ignored));
  OutsideFiles files;
  for (const auto& [path, use] : uses_) {
    struct stat file{};
    if (!use.was_read || ::lstat(path.c_str(), &file) != 0 || S_ISDIR(file.st_mode)) continue;
    // A file that was opened for writing may never have been written.
    const bool has_changed = use.is_written && has_changed_since(file, began);
    if (!has_changed && !caches.contain(path)) files.inputs.push_back(path);
  }
  return files;
}

// A host that has read no file below a directory lists it to find what others have put there.
bool OutsideLog::is_listed_for_output(const std::string& directory, std::uint32_t host) const {
  for (auto each = users_.lower_bound(directory + "/");
       each != users_.end() && lies_in(each->first, directory); ++each) {
    if (each->second.readers.contains(host) && ::access(each->first.c_str(), F_OK) == 0)
      return false;
  }
  return true;
}

// Test runners examine every file of a project, so that counts only for a path that is missing.
std::set<std::uint32_t> OutsideLog::readers_of(const std::string& path, const Users& users) const {
  std::set<std::uint32_t> readers = users.readers;
  if (::access(path.c_str(), F_OK) != 0) {
    readers.insert(users.examiners.begin(), users.examiners.end());
  }
  if (const auto listed = listed_.find(path.substr(0, path.rfind('/'))); listed != listed_.end()) {
    for (const std::uint32_t host : listed->second) {
      if (is_listed_for_output(listed->first, host)) readers.insert(host);
    }
  }
  return readers;
}

std::vector<std::string> OutsideLog::uncompiled_modules(std::uint32_t host) const {
  std::vector<std::string> sources;
  if (const auto own = uncompiled_in_images_.find(host); own != uncompiled_in_images_.end()) {
    sources.assign(own->second.begin(), own->second.end());
  }
  for (const auto& [path, users] : users_) {
    if (!users.readers.contains(host)) continue;
    const std::optional<std::string> source = source_of_compiled_module(path);
    if (source && ::access(path.c_str(), F_OK) != 0) sources.push_back(*source);
  }
  return sources;
}

std::vector<UnsharedFile> OutsideLog::unshared_files() const {
  std::error_code ignored;
  CacheFinder caches(std::filesystem::current_path(ignored));
  std::vector<UnsharedFile> files;
  for (const auto& [path, users] : users_) {
    if (users.copy_writers.empty() || caches.contain(path)) continue;
    const std::set<std::uint32_t> readers = readers_of(path, users);
    for (const std::uint32_t writer : users.copy_writers) {
      for (const std::uint32_t reader : readers) {
        if (reader != writer) files.push_back({path, writer, reader});
      }
    }
  }
  return files;
}

}  // namespace bruit::sandbox
