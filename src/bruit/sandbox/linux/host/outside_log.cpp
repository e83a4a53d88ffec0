#include "bruit/sandbox/linux/host/outside_log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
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
  enum class Form : std::uint8_t { path, descriptor, open, rename };
  struct Rule {
    Form form;
    Access access = {};
    int index = 0;  // of the path
    bool has_directory = false;
  };
  // The calls are named, because no processor has all of them.
  static const auto rules = [] {
    using enum Access;
    const std::initializer_list<std::pair<std::string_view, Rule>> table{
        {"stat lstat access readlink", {Form::path, examine}},
        {"newfstatat statx faccessat faccessat2 readlinkat", {Form::path, examine, 1, true}},
        {"execve", {Form::path, execute}},
        {"execveat", {Form::path, execute, 1, true}},
        {"truncate", {Form::path, change}},
        {"link symlink", {Form::path, replace, 1}},
        {"symlinkat", {Form::path, replace, 2, true}},
        {"linkat", {Form::path, replace, 3, true}},
        {"unlink", {Form::path, remove}},
        {"unlinkat", {Form::path, remove, 1, true}},
        {"rename", {.form = Form::rename}},
        {"renameat renameat2", {.form = Form::rename, .index = 1, .has_directory = true}},
        {"read readv pread64 preadv preadv2", {Form::descriptor, read}},
        {"getdents getdents64", {Form::descriptor, list}},
        {"open openat openat2 creat", {Form::open}}};
    std::unordered_map<long, Rule> by_number;
    for (const auto& [names, rule] : table) {
      for (const long number : numbers_of_calls(names)) by_number.emplace(number, rule);
    }
    return by_number;
  }();
  const auto found = rules.find(thread.tracee.number());
  if (found == rules.end()) return;
  const Rule& rule = found->second;
  if (rule.form == Form::open) return on_open(machine, thread);
  if (rule.form == Form::descriptor) return on_use_of_descriptor(machine, thread, rule.access);
  const auto path_at = [&](int index) {
    return outside_path_of(machine, thread, path_in(thread.tracee, index, rule.has_directory));
  };
  const std::string path = path_at(rule.index);
  if (rule.form == Form::rename) return on_rename(machine, path, path_at(2 * rule.index + 1));
  // A link replaces nothing, so it fails if an earlier test has left its name.
  if (rule.access == Access::replace) record(machine, path, Access::examine);
  note(machine, path, rule.access);
}

// A rename moves what an earlier test may have written to a name that then counts as this test's
// own, so its source is an input.
void OutsideLog::on_rename(const Machine& machine, const std::string& from, const std::string& to) {
  record(machine, from, Access::read);
  record(machine, from, Access::remove);
  record(machine, to, Access::replace);
  if (!from.empty() && !to.empty()) return missed_changes_.on_rename(machine, from, to);
  if (!to.empty()) missed_changes_.on_replacement(machine, to, /*is_removal=*/false);
}

void OutsideLog::on_use_of_descriptor(const Machine& machine, const Thread& thread, Access access) {
  if (access == Access::read && !missed_changes_.has_contested_files()) return;
  const std::string absolute = thread.tracee.path_of(thread.tracee.int_arg(0));
  if (!absolute.starts_with('/')) return;
  if (access == Access::list) return on_listing(machine, absolute);
  const std::string path = outside_path_of(machine, absolute);
  if (missed_changes_.is_contested(path)) missed_changes_.on_read(machine, path);
}

void OutsideLog::on_listing(const Machine& machine, const std::string& directory) {
  const std::string path = outside_path_of(machine, directory);
  if (!path.empty()) missed_changes_.on_listing(machine, path);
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
  const bool may_read = (call.flags & O_ACCMODE) != O_WRONLY;
  const bool is_for_output = !may_read || has(O_APPEND) || has(O_EXCL);
  if (may_read) missed_changes_.expect_reads(machine, path);
  if (has(O_TRUNC) || (is_new && is_for_output)) return note(machine, path, Access::replace);
  // A new file does not become the host's own here. SQLite opens a database that way, and would
  // create an empty one in place of the one that another host has filled.
  using enum MissedChanges::Reading;
  if (!is_for_output) missed_changes_.on_read(machine, path, has(O_CREAT) ? creating : plain);
  if (may_read && !is_new) record(machine, path, Access::read);
  if (!is_new && (call.flags & O_ACCMODE) == O_RDONLY) return;
  missed_changes_.on_change(machine, path);
  record(machine, path, is_new ? Access::replace : Access::change);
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

bool OutsideLog::note_user(const Machine& machine, const std::string& path, Access access) {
  const std::uint32_t host = machine.host->index;
  Users& users = users_[path];
  if (access == Access::examine || access == Access::read) {
    (access == Access::read ? users.readers : users.examiners).insert(host);
    return !users.copy_owners.contains(host);
  }
  if (machine.view == nullptr || !machine.view->copies(path)) return true;
  users.copy_writers.insert(host);
  if (access != Access::change) users.copy_owners.insert(host);
  return false;
}

void OutsideLog::note(const Machine& machine, const std::string& path, Access access) {
  if (path.empty()) return;
  if (access == Access::execute) {
    missed_changes_.on_read(machine, path, MissedChanges::Reading::executing);
    return record(machine, path, Access::read);
  }
  if (access == Access::read) missed_changes_.on_read(machine, path);
  if (access == Access::change) missed_changes_.on_change(machine, path);
  if (access == Access::replace || access == Access::remove) {
    missed_changes_.on_replacement(machine, path, /*is_removal=*/access == Access::remove);
  }
  if (access == Access::read || access == Access::list) {
    missed_changes_.on_open_directory(machine, path);
  }
  record(machine, path, access);
}

void OutsideLog::record(const Machine& machine, const std::string& path, Access access) {
  if (path.empty()) return;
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
    use.is_replaced = use.is_replaced || access != Access::change;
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
    std::ranges::set_difference(users.examiners, users.copy_writers,
                                std::inserter(readers, readers.end()));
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
        // `missed_changes_` has already judged a file that a step and a service both write.
        const bool is_judged =
            missed_changes_.are_opposed(reader, writer) && users.copy_writers.contains(reader);
        if (reader != writer && !is_judged) files.push_back({path, writer, reader});
      }
    }
  }
  return files;
}

}  // namespace bruit::sandbox
