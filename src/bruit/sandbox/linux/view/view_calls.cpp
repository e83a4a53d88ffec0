#include "bruit/sandbox/linux/view/view_calls.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <cstring>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"

namespace bruit::sandbox {
namespace {

// The arguments with the paths. If the first is not 0, a directory precedes each.
struct ChangedPaths {
  int first = 0;
  int second = -1;
  int removed = -1;  // the one that may name a directory which the call removes or replaces
  bool is_open = false;
  bool copies_first = false;  // An overlay must copy the first one into its upper layer.
};

// The calls are named, because no processor has all of them.
const ChangedPaths* changed_paths_of(const Tracee& tracee) {
  static const auto by_number = [] {
    const std::initializer_list<std::pair<std::string_view, ChangedPaths>> table{
        {"open creat", {.is_open = true, .copies_first = true}},
        {"openat openat2", {.first = 1, .is_open = true, .copies_first = true}},
        {"mkdir unlink", {}},
        {"mkdirat", {.first = 1}},
        {"rmdir", {.removed = 0}},
        {"unlinkat", {.first = 1, .removed = 1}},
        {"truncate chmod chown", {.copies_first = true}},
        {"fchmodat fchownat", {.first = 1, .copies_first = true}},
        {"link", {.second = 1}},
        {"linkat", {.first = 1, .second = 3}},
        {"rename", {.second = 1, .removed = 1, .copies_first = true}},
        {"renameat renameat2", {.first = 1, .second = 3, .removed = 3, .copies_first = true}}};
    std::unordered_map<long, ChangedPaths> rows;
    for (const auto& [names, paths] : table) {
      for (const long number : numbers_of_calls(names)) rows.emplace(number, paths);
    }
    return rows;
  }();
  const auto found = by_number.find(tracee.number());
  return found == by_number.end() ? nullptr : &found->second;
}

std::string path_of_argument(const Machine& machine, const Tracee& tracee, int index) {
  const ChangedPaths& paths = *changed_paths_of(tracee);
  return resolved_path(machine, tracee, path_in(tracee, index, paths.first != 0, paths.is_open));
}

// Such a file would have two inodes, and a power cut would then restore only one of its names.
// Programs that link files expect this error, and copy them instead.
std::optional<Next> on_link_in_view(Machine& machine, Thread& thread) {
  if (machine.view == nullptr || !machine.view->has_user_namespace()) return std::nullopt;
  const std::string source =
      path_of_argument(machine, thread.tracee, changed_paths_of(thread.tracee)->first);
  if (!machine.view->covers(source) || !machine.view->is_from_machine(source)) return std::nullopt;
  return finish(thread, -EXDEV);
}

// An overlay gives an ordinary user the same error for any directory of the machine. Programs that
// move files expect it, and copy them instead.
std::optional<Next> on_rename_in_view(Machine& machine, Thread& thread) {
  if (machine.view == nullptr || !machine.view->has_user_namespace()) return std::nullopt;
  const std::string source =
      path_of_argument(machine, thread.tracee, changed_paths_of(thread.tracee)->first);
  return machine.view->is_split_tree(source) ? std::optional(finish(thread, -EXDEV)) : std::nullopt;
}

// A handle leads past the overlays to the real file. A container lacks that capability too.
std::optional<Next> on_open_by_handle(Machine& machine, Thread& thread) {
  return machine.view == nullptr ? std::nullopt : std::optional(finish(thread, -EPERM));
}

// Whether the machine, or a container, would have both paths on one mount, and both are private.
bool is_on_one_mount(const View& view, const std::string& first, const std::string& second) {
  return view.covers(second) && view.is_on_one_mount(first, second);
}

// The beginning of a record of getdents() and getdents64().
struct DirectoryRecord {
  std::uint64_t inode;
  std::uint64_t next_offset;
  std::uint16_t size;
};

// Appends the records of the host's own entries. Returns false if they do not all fit.
bool take_own_records(const View& view, const Tracee& tracee, std::string_view records,
                      std::string& shown, Word& next_offset) {
  constexpr std::size_t header_size = offsetof(DirectoryRecord, size) + sizeof(std::uint16_t);
  const std::size_t name_offset = header_size + (tracee.number() == SYS_getdents64 ? 1 : 0);
  for (DirectoryRecord record{}; !records.empty(); records.remove_prefix(record.size)) {
    std::memcpy(&record, records.data(), header_size);
    if (!view.has_own_entry_in_tmp(records.data() + name_offset)) continue;
    if (shown.size() + record.size > static_cast<unsigned>(tracee.arg(2))) return false;
    shown += records.substr(0, record.size);
    next_offset = record.next_offset;
  }
  return true;
}

}  // namespace

std::vector<HostRule> view_rules() {
  return {{SYS_open, before_change_of_system_file},
          {SYS_creat, before_change_of_system_file},
          {SYS_openat, before_change_of_system_file},
          {openat2_number, before_change_of_system_file},
          {SYS_link, on_link_in_view},
          {SYS_linkat, on_link_in_view},
          {SYS_rename, on_rename_in_view},
          {SYS_renameat, on_rename_in_view},
          {SYS_renameat2, on_rename_in_view},
          {SYS_open_by_handle_at, on_open_by_handle}};
}

bool may_fail_in_view(const Machine& machine, const Thread& thread) {
  if (machine.view == nullptr) return false;
  const ChangedPaths* const paths = changed_paths_of(thread.tracee);
  if (paths == nullptr || !paths->is_open) return paths != nullptr;
  const OpenCall open(thread.tracee);
  if ((open.flags & (O_ACCMODE | O_CREAT)) == O_RDONLY) return false;
  const std::optional<struct stat> file = status_of(machine, thread, open.path(thread.tracee));
  return !file || S_ISREG(file->st_mode);
}

void lift_limits_of_view(const Machine& machine, const Thread& thread) {
  const View& view = *machine.view;
  if (!view.has_user_namespace()) return;
  const Tracee& tracee = thread.tracee;
  const ChangedPaths& paths = *changed_paths_of(tracee);
  if (paths.removed >= 0 &&
      (tracee.number() != SYS_unlinkat || (tracee.int_arg(2) & AT_REMOVEDIR) != 0)) {
    view.join_split_tree(path_of_argument(machine, tracee, paths.removed));
  }
  if (view.has_foreign_directories() && paths.copies_first) {
    view.adopt_foreign_file(path_of_argument(machine, tracee, paths.first));
  }
}

void note_error_of_view(Machine& machine, const Thread& thread, long result) {
  if (result != -EOVERFLOW && result != -EXDEV && result != -EROFS && result != -ENOSPC) return;
  const View& view = *machine.view;
  const ChangedPaths& paths = *changed_paths_of(thread.tracee);
  const std::string path = path_of_argument(machine, thread.tracee, paths.first);
  std::string why;
  if (result == -ENOSPC && view.covers(path)) {
    view.expect_room(private_bytes_max + 1);  // The copy of a large file has not fitted.
  } else if (result == -EOVERFLOW) {
    why = "it or a directory above it belongs to another user or group (EOVERFLOW)";
  } else if (result == -EROFS &&
             (view.image() != nullptr || (::access(path.c_str(), W_OK) != 0 && errno == EROFS))) {
    return;
  } else if (result == -EROFS) {
    why = "no overlay can cover it (EROFS)";
  } else if (result == -EXDEV && view.covers(path) &&
             is_on_one_mount(view, path, path_of_argument(machine, thread.tracee, paths.second))) {
    why = "an overlay cannot give it that name (EXDEV)";
  }
  if (why.empty()) return;
  const char* const remedy = view.image() != nullptr && result == -EXDEV
                                 ? "let its `prepare` replace the original with a copy"
                                 : "add the directory to `shared`";
  machine.note(Incident::Kind::remark, "could not use " + name_of_call(thread.tracee.number()) +
                                           " on " + view.names().name_of(path) +
                                           " among its private files, because " + why +
                                           ". If the program needs that, " + remedy);
}

// It reads to the end, so that the number of the program's calls does not depend on the machine.
std::optional<Next> list_private_tmp(Machine& machine, Thread& thread) {
  if (machine.view == nullptr) return std::nullopt;
  Tracee& tracee = thread.tracee;
  const auto directory = status_of(machine, thread, {.directory = tracee.int_arg(0)});
  if (!directory || !machine.view->is_tmp(*directory)) return std::nullopt;
  long size = tracee.substitute(tracee.call());
  if (size <= 0) return finish(thread, size);
  std::string shown;
  {
    Injector injector = injector_for(thread);
    for (Word next_offset = 0; size > 0;) {
      std::string records(size, '\0');
      tracee.read(tracee.arg(1), records.data(), records.size());
      if (!take_own_records(*machine.view, tracee, records, shown, next_offset)) {
        injector.call(SYS_lseek, {tracee.arg(0), next_offset, SEEK_SET});
        break;
      }
      size = injector.try_call(tracee.number(), {tracee.arg(0), tracee.arg(1), tracee.arg(2)});
    }
  }
  tracee.write(tracee.arg(1), shown.data(), shown.size());
  return finish(thread, std::ssize(shown));
}

}  // namespace bruit::sandbox
