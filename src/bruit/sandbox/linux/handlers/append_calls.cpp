// System calls by which a program could erase something in one of its host's append-only files.
// With O_APPEND, Linux appends even what pwrite() writes at an offset.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/open_files.h"

namespace bruit::sandbox {
namespace {

bool is_append_only(const Machine& machine, const Thread& thread, const GuestPath& path) {
  const std::optional<struct stat> file = status_of(machine, thread, path);
  return file && machine.neighbourhood.append_only_files.contains(id_of(*file));
}

bool writes_append_only_file(const Machine& machine, const Thread& thread, int descriptor) {
  if (descriptor < 0 || !is_append_only(machine, thread, {.directory = descriptor})) return false;
  const Word flags = thread.tracee.flags_of(descriptor);
  return (flags & O_ACCMODE) != O_RDONLY;
}

// Linux truncates a file even if O_TRUNC comes with O_RDONLY.
std::optional<Next> on_appending_open(Machine& machine, Thread& thread) {
  const OpenCall open(thread.tracee);
  if ((open.flags & (O_ACCMODE | O_TRUNC)) == O_RDONLY ||
      !is_append_only(machine, thread, open.path(thread.tracee))) {
    return std::nullopt;
  }
  machine.has_opened_append_only_file = true;
  const Registers call = open.with_flags(machine, thread, (open.flags & ~O_TRUNC) | O_APPEND);
  const auto descriptor = static_cast<int>(thread.tracee.substitute(call));
  if (descriptor < 0) return finish(thread, descriptor);
  if (const auto file = status_of(machine, thread, {.directory = descriptor})) {
    thread.process->opening_sizes[descriptor] = static_cast<Word>(file->st_size);
  }
  return finish(thread, descriptor);
}

// For ftruncate() and fallocate().
std::optional<Next> on_idle_resize(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (!writes_append_only_file(machine, thread, tracee.int_arg(0))) return std::nullopt;
  const bool is_negative =
      tracee.number() == SYS_ftruncate && static_cast<off_t>(tracee.arg(1)) < 0;
  return finish(thread, is_negative ? -EINVAL : 0);
}

std::optional<Next> on_idle_truncation(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (!is_append_only(machine, thread, path_in(tracee, 0, false))) return std::nullopt;
  return finish(thread, static_cast<off_t>(tracee.arg(1)) < 0 ? -EINVAL : 0);
}

// If `At` is set, a directory precedes each path.
template <bool At>
std::optional<Next> on_idle_removal(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  if (At && tracee.int_arg(2) != 0) return std::nullopt;
  const bool is_kept = is_append_only(machine, thread, path_in(tracee, At ? 1 : 0, At, false));
  return is_kept ? std::optional(finish(thread, 0)) : std::nullopt;
}

// This error and the next are those of a file that has Linux's attribute "append only".
template <bool At>
std::optional<Next> on_refused_rename(Machine& machine, Thread& thread) {
  for (const int index : {At ? 1 : 0, At ? 3 : 1}) {
    if (is_append_only(machine, thread, path_in(thread.tracee, index, At, false))) {
      return finish(thread, -EPERM);
    }
  }
  return std::nullopt;
}

std::optional<Next> on_refused_mapping(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool is_shared = (tracee.arg(3) & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
  if (!is_shared || !writes_append_only_file(machine, thread, tracee.int_arg(4))) {
    return std::nullopt;
  }
  return finish(thread, -EACCES);
}

std::optional<Next> on_appending_flags(Machine& machine, Thread& thread) {
  Tracee& tracee = thread.tracee;
  if (tracee.int_arg(1) != F_SETFL ||
      !writes_append_only_file(machine, thread, tracee.int_arg(0))) {
    return std::nullopt;
  }
  forget_open_file(machine, thread);
  return finish(thread, tracee.substitute(tracee.call_with(2, tracee.arg(2) | O_APPEND)));
}

std::optional<Next> on_appending_write(Machine& machine, Thread& thread) {
  constexpr Word no_append = 0x20;  // RWF_NOAPPEND
  Tracee& tracee = thread.tracee;
  if ((tracee.arg(5) & no_append) == 0 ||
      !writes_append_only_file(machine, thread, tracee.int_arg(0))) {
    return std::nullopt;
  }
  return finish(thread, tracee.substitute(tracee.call_with(5, tracee.arg(5) & ~no_append)));
}

template <auto Handler>
std::optional<Next> if_any_append_only(Machine& machine, Thread& thread) {
  return machine.host->append_only_files.empty() ? std::nullopt : Handler(machine, thread);
}

}  // namespace

std::vector<HostRule> append_rules() {
  return {{SYS_open, if_any_append_only<on_appending_open>},
          {SYS_openat, if_any_append_only<on_appending_open>},
          {openat2_number, if_any_append_only<on_appending_open>},
          {SYS_creat, if_any_append_only<on_appending_open>},
          {SYS_ftruncate, if_any_append_only<on_idle_resize>},
          {SYS_fallocate, if_any_append_only<on_idle_resize>},
          {SYS_truncate, if_any_append_only<on_idle_truncation>},
          {SYS_unlink, if_any_append_only<on_idle_removal<false>>},
          {SYS_unlinkat, if_any_append_only<on_idle_removal<true>>},
          {SYS_rename, if_any_append_only<on_refused_rename<false>>},
          {SYS_renameat, if_any_append_only<on_refused_rename<true>>},
          {SYS_renameat2, if_any_append_only<on_refused_rename<true>>},
          {SYS_mmap, if_any_append_only<on_refused_mapping>},
          {SYS_fcntl, if_any_append_only<on_appending_flags>},
          {SYS_pwritev2, if_any_append_only<on_appending_write>}};
}

}  // namespace bruit::sandbox
