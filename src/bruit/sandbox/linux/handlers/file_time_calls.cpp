// inode(7) lists which call changes which time.
#include "bruit/sandbox/linux/handlers/file_time_calls.h"

#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <ranges>
#include <sstream>
#include <unordered_map>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/disk_paths.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/system_file_calls.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/host/extended_status.h"
#include "bruit/sandbox/linux/host/line_buffering.h"
#include "bruit/sandbox/linux/open_files.h"

namespace bruit::sandbox {
namespace {

using FileStatus = std::optional<struct stat>;

FileTimes& times_of(const Machine& machine) { return machine.neighbourhood.file_times; }

void note_creation(const Machine& machine, const FileStatus& file) {
  if (file) times_of(machine).note_creation(*file, machine.wall_time());
}

void note_modification(const Machine& machine, const FileStatus& file) {
  if (file) times_of(machine).note_modification(*file, machine.wall_time());
}

void note_change(const Machine& machine, const FileStatus& file) {
  if (file) times_of(machine).note_change(*file, machine.wall_time());
}

dev_t shown_device(const Machine& machine, dev_t device) {
  constexpr unsigned for_local_use = 242;  // Linux gives this major number to no driver.
  const auto own = std::ranges::find(machine.own_devices, device);
  if (own != machine.own_devices.end()) {
    return makedev(for_local_use, static_cast<unsigned>(own - machine.own_devices.begin()));
  }
  return machine.view != nullptr ? machine.view->shown_device(device) : device;
}

template <int Buffer>
AfterCall on_status(Machine& machine, Thread& thread) {
  return [&machine, &thread, &tracee = thread.tracee](long) {
    auto file = tracee.get<struct stat>(tracee.arg(Buffer));
    if (file.st_nlink == 0) file = status_of_open_system_file(machine, id_of(file)).value_or(file);
    const FileTimes::Times times = times_of(machine).show(file);
    file.st_atim = {times.access.seconds, times.access.nanoseconds};
    file.st_mtim = {times.modification.seconds, times.modification.nanoseconds};
    file.st_ctim = {times.change.seconds, times.change.nanoseconds};
    file.st_mode = shown_mode(machine, thread, id_of(file), file.st_mode);
    file.st_ino = times_of(machine).shown_inode(id_of(file));
    file.st_dev = shown_device(machine, file.st_dev);
    if (machine.image() != nullptr) thread.process->user.own(file.st_uid, file.st_gid);
    tracee.put(tracee.arg(Buffer), file);
  };
}

AfterCall on_extended_status(Machine& machine, Thread& thread) {
  return [&machine, &thread, &tracee = thread.tracee](long) {
    auto shown = tracee.get<ExtendedStatus>(tracee.arg(4));
    if (shown.links == 0) {
      const FileId id(makedev(shown.device[0], shown.device[1]), shown.inode);
      if (const auto own = status_of_open_system_file(machine, id))
        shown = ExtendedStatus::of(*own);
    }
    struct stat file{};
    file.st_dev = makedev(shown.device[0], shown.device[1]);
    file.st_ino = shown.inode;
    file.st_mode = shown.mode;
    file.st_nlink = shown.links;
    file.st_mtim = {shown.modification.seconds, shown.modification.nanoseconds};
    const FileTimes::Times times = times_of(machine).show(file);
    const auto set = [](ExtendedStatus::Time& field, FileTime time) {
      field = {time.seconds, static_cast<std::uint32_t>(time.nanoseconds), 0};
    };
    set(shown.access, times.access);
    set(shown.modification, times.modification);
    set(shown.change, times.change);
    if ((shown.mask & ExtendedStatus::has_birth) != 0) set(shown.birth, times.birth);
    shown.mode = static_cast<std::uint16_t>(shown_mode(machine, thread, id_of(file), shown.mode));
    shown.inode = times_of(machine).shown_inode(id_of(file));
    const dev_t device = shown_device(machine, file.st_dev);
    shown.device = {major(device), minor(device)};
    if (machine.image() != nullptr) thread.process->user.own(shown.user, shown.group);
    tracee.put(tracee.arg(4), shown);
  };
}

void note_read_of(Machine& machine, Thread& thread, int descriptor) {
  const std::optional<FileId> file = open_file_of(machine, thread, descriptor).id;
  if (!file || !times_of(machine).is_access_due(*file, machine.wall_time())) return;
  const Word flags = flags_of_file(thread, descriptor);
  if ((flags & O_ACCMODE) == O_WRONLY || (flags & (O_NOATIME | O_PATH)) != 0) return;
  times_of(machine).note_access(*file, machine.wall_time());
}

// Linux too dates a write before it knows whether the disk has room.
void note_write_to(Machine& machine, Thread& thread, int descriptor) {
  const bool is_standard = descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO;
  if (is_standard && !thread.process->is_redirected) return;
  const std::optional<FileId> file = open_file_of(machine, thread, descriptor).id;
  if (!file || (flags_of_file(thread, descriptor) & O_ACCMODE) == O_RDONLY) return;
  if (times_of(machine).note_modification(*file, machine.wall_time())) return;
  note_modification(machine, status_of(machine, thread, {.directory = descriptor}));
}

// The parameters are the arguments with the descriptors, or else -1, and with the size.
template <int Source, int Target, int Size = 2>
AfterCall on_dated_transfer(Machine& machine, Thread& thread) {
  if (thread.tracee.arg(Size) == 0) return {};
  if (Source >= 0) note_read_of(machine, thread, thread.tracee.int_arg(Source));
  if (Target >= 0) note_write_to(machine, thread, thread.tracee.int_arg(Target));
  return {};
}

// An overlay lists other inodes than stat() shows, so each name is looked up.
AfterCall on_dated_listing(Machine& machine, Thread& thread) {
  on_dated_transfer<0, -1>(machine, thread);
  const int descriptor = thread.tracee.int_arg(0);
  const std::optional<FileId> id = open_file_of(machine, thread, descriptor).id;
  if (!id || !times_of(machine).has_changed(*id)) return {};
  return [&machine, &tracee = thread.tracee, descriptor](long size) {
    const Descriptor directory(::open(tracee.link_of(descriptor).c_str(), O_PATH | O_CLOEXEC));
    for (const auto& [address, inode, name] : entries_in(tracee, static_cast<Word>(size))) {
      struct stat file{};
      if (::fstatat(directory.get(), name.c_str(), &file, AT_SYMLINK_NOFOLLOW) != 0) continue;
      const ino_t shown = times_of(machine).shown_inode(id_of(file));
      if (shown != file.st_ino) tracee.put(address, shown);
    }
  };
}

// The tracer does not see a store to a mapping. POSIX lets the times change as late as here.
AfterCall on_dated_mapping_sync(Machine& machine, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  std::ifstream maps(tracee.proc_path("maps"));
  for (std::string line; std::getline(maps, line);) {
    if (!line.contains(" rw-s ")) continue;
    Word from = 0;
    Word to = 0;
    char dash = 0;
    std::istringstream(line) >> std::hex >> from >> dash >> to;
    const std::size_t path = line.find('/');
    if (to <= tracee.arg(0) || from >= tracee.arg(0) + tracee.arg(1) || path == line.npos) continue;
    note_modification(machine, status_of(machine, thread, {.text = line.substr(path)}));
  }
  return {};
}

template <Naming Name>
AfterCall on_attributes(Machine& machine, Thread& thread) {
  return [&](long) { note_change(machine, status_of(machine, thread, Name(thread.tracee))); };
}

template <Naming Name>
AfterCall on_length(Machine& machine, Thread& thread) {
  return [&](long) { note_modification(machine, status_of(machine, thread, Name(thread.tracee))); };
}

// Argument `Index` points to two times, each of seconds and then of units of `Nanoseconds`. If that
// is 0, they have only seconds.
template <Naming Name, int Index, int Nanoseconds>
AfterCall on_given_times(Machine& machine, Thread& thread) {
  return [&](long) {
    const Tracee& tracee = thread.tracee;
    const auto given = [&](Word which) -> std::optional<FileTime> {
      const Word address = tracee.arg(Index);
      if (address == 0) return FileTime{0, UTIME_NOW};
      if (Nanoseconds == 0) return FileTime{tracee.get<long>(address + which * sizeof(long)), 0};
      const auto time = tracee.get<std::timespec>(address + which * sizeof(std::timespec));
      if (time.tv_nsec == UTIME_OMIT) return std::nullopt;
      return FileTime{time.tv_sec, time.tv_nsec * Nanoseconds};
    };
    const std::optional<FileTime> access = given(0);
    const std::optional<FileTime> modification = given(1);
    const FileStatus file = status_of(machine, thread, Name(tracee));
    if (!file || (!access && !modification)) return;
    times_of(machine).note_change(*file, machine.wall_time(), access, modification);
  };
}

AfterCall after_new_name(Machine& machine, Thread& thread, GuestPath path, bool is_new_file) {
  return [&machine, &thread, path = std::move(path), is_new_file](long) {
    const FileStatus file = status_of(machine, thread, path);
    is_new_file ? note_creation(machine, file) : note_change(machine, file);
    note_modification(machine, status_of(machine, thread, path.parent()));
  };
}

template <Naming Name, bool IsNewFile = true>
AfterCall on_new_name(Machine& machine, Thread& thread) {
  return after_new_name(machine, thread, Name(thread.tracee), IsNewFile);
}

AfterCall on_dated_bind(Machine& machine, Thread& thread) {
  GuestPath path = by_socket_address(thread.tracee);
  if (path.text.empty()) return {};
  return after_new_name(machine, thread, std::move(path), /*is_new_file=*/true);
}

AfterCall on_file_without_name(Machine& machine, Thread& thread) {
  return [&](long descriptor) {
    note_creation(machine, status_of(machine, thread, {.directory = static_cast<int>(descriptor)}));
  };
}

AfterCall on_dated_open(Machine& machine, Thread& thread) {
  const OpenCall open(thread.tracee);
  if ((open.flags & O_PATH) != 0) return {};
  if ((open.flags & O_TMPFILE) == O_TMPFILE) return on_file_without_name(machine, thread);
  if ((open.flags & (O_CREAT | O_TRUNC)) == 0) return {};
  if (const FileStatus file = status_of(machine, thread, open.path(thread.tracee))) {
    if ((open.flags & O_TRUNC) == 0 || !S_ISREG(file->st_mode)) return {};
    return [&machine, file](long) { note_modification(machine, file); };
  }
  if ((open.flags & O_CREAT) == 0) return {};
  // The path may be a link that has led nowhere, so the descriptor tells where the file is.
  return [&](long result) {
    const auto descriptor = static_cast<int>(result);
    note_creation(machine, status_of(machine, thread, {.directory = descriptor}));
    const GuestPath path{.text = thread.tracee.path_of(descriptor)};
    note_modification(machine, status_of(machine, thread, path.parent()));
  };
}

template <Naming Name>
AfterCall on_removal(Machine& machine, Thread& thread) {
  const GuestPath path = Name(thread.tracee);
  const FileStatus file = status_of(machine, thread, path);
  if (!file) return {};
  return [&machine, file, directory = status_of(machine, thread, path.parent())](long) {
    note_change(machine, file);
    note_modification(machine, directory);
  };
}

template <Naming Old, Naming New>
AfterCall on_dated_rename(Machine& machine, Thread& thread) {
  const GuestPath from = Old(thread.tracee);
  const GuestPath to = New(thread.tracee);
  const std::array files{status_of(machine, thread, from), status_of(machine, thread, to)};
  // Renaming a file to another of its own names does nothing.
  if (!files[0] || (files[1] && id_of(*files[0]) == id_of(*files[1]))) return {};
  const std::array directories{status_of(machine, thread, from.parent()),
                               status_of(machine, thread, to.parent())};
  return [&machine, files, directories](long) {
    for (const FileStatus& file : files) note_change(machine, file);
    for (const FileStatus& directory : directories) note_modification(machine, directory);
  };
}

using FileTimeRules = std::unordered_map<long, AfterCall (*)(Machine&, Thread&)>;

// The calls are named, because no processor and no kernel header has all of them.
const FileTimeRules& file_time_rules() {
  static const FileTimeRules rules = [] {
    const std::initializer_list<std::pair<std::string_view, FileTimeRules::mapped_type>> table{
        {"stat lstat fstat", on_status<1>},
        {"newfstatat", on_status<2>},
        {"statx", on_extended_status},
        {"read readv pread64 preadv preadv2 getdents", on_dated_transfer<0, -1>},
        {"getdents64", on_dated_listing},
        {"write writev pwrite64 pwritev pwritev2", on_dated_transfer<-1, 0>},
        {"sendfile", on_dated_transfer<1, 0, 3>},
        {"splice copy_file_range", on_dated_transfer<0, 2, 4>},
        {"msync", on_dated_mapping_sync},
        {"truncate", on_length<by_path>},
        {"ftruncate fallocate", on_length<by_descriptor>},
        {"chmod chown setxattr removexattr", on_attributes<by_path>},
        {"lchown lsetxattr lremovexattr", on_attributes<by_name<0>>},
        {"fchmod fchown fsetxattr fremovexattr", on_attributes<by_descriptor>},
        {"fchmodat", on_attributes<by_path_at>},
        {"setxattrat removexattrat", on_attributes<by_path_with_flags<2>>},
        {"fchmodat2", on_attributes<by_path_with_flags<3>>},
        {"fchownat", on_attributes<by_path_with_flags<4>>},
        {"utime", on_given_times<by_path, 1, 0>},
        {"utimes", on_given_times<by_path, 1, 1000>},
        {"futimesat", on_given_times<by_path_at, 2, 1000>},
        {"utimensat", on_given_times<by_path_with_flags<3>, 2, 1>},
        {"open openat openat2 creat", on_dated_open},
        {"memfd_create", on_file_without_name},
        {"mkdir mknod", on_new_name<by_name<0>>},
        {"mkdirat mknodat", on_new_name<by_name<1, true>>},
        {"symlink", on_new_name<by_name<1>>},
        {"symlinkat", on_new_name<by_name<2, true>>},
        {"link", on_new_name<by_name<1>, false>},
        {"linkat", on_new_name<by_name<3, true>, false>},
        {"bind", on_dated_bind},
        {"unlink rmdir", on_removal<by_name<0>>},
        {"unlinkat", on_removal<by_name<1, true>>},
        {"rename", on_dated_rename<by_name<0>, by_name<1>>},
        {"renameat renameat2", on_dated_rename<by_name<1, true>, by_name<3, true>>}};
    FileTimeRules by_number;
    for (const auto& [names, handler] : table) {
      for (const long number : numbers_of_calls(names)) by_number.emplace(number, handler);
    }
    return by_number;
  }();
  return rules;
}

}  // namespace

std::vector<long> file_time_calls() {
  return {std::from_range, std::views::keys(file_time_rules())};
}

AfterCall date_files(Machine& machine, Thread& thread) {
  if (!machine.dates_files()) return {};
  const auto found = file_time_rules().find(thread.tracee.number());
  return found == file_time_rules().end() ? AfterCall() : found->second(machine, thread);
}

}  // namespace bruit::sandbox
