#include "bruit/sandbox/linux/guard/guarded_calls.h"

#include <sys/ioctl.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string_view>
#include <unordered_map>

#include "bruit/sandbox/linux/filter/call_classes.h"
#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/handlers/aio_abi.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/open_files.h"
#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// An existing file that a call names.
struct GuardedFile {
  Descriptor handle;
  struct stat status {};
  std::string path{};  // without links, as the program sees it
};

class GuardedCall {
  using Fate = CreatedFiles::Fate;

 public:
  GuardedCall(Machine& machine, Thread& thread)
      : machine_(machine),
        thread_(thread),
        tracee_(thread.tracee),
        guard_(*machine.host->file_guard),
        created_(*machine.neighbourhood.created_files) {}

  template <Naming Name>
  AfterCall changes() {
    if (const auto file = find(Name(tracee_)); file && !may_change(*file)) refuse(*file);
    return {};
  }

  // Entry points often make a script executable that already is.
  template <Naming Name, int Mode>
  AfterCall sets_mode() {
    const auto file = find(Name(tracee_));
    const bool is_same = file && ((file->status.st_mode ^ tracee_.arg(Mode)) & ALLPERMS) == 0;
    return is_same ? AfterCall() : changes<Name>();
  }

  template <Naming Name>
  AfterCall removes() {
    const auto file = find(Name(tracee_));
    if (file && !may_remove(*file)) refuse(*file);
    if (file) note_change_by_step(file->path);
    return {};
  }

  template <Naming Name>
  AfterCall creates() {
    const GuestPath path = Name(tracee_);
    return path.text.empty() ? AfterCall() : record_creation(path);
  }

  // The place of a file may be all that shows it to be the host's own, and the call changes that.
  template <Naming Old, Naming New>
  AfterCall links() {
    const auto file = find(Old(tracee_));
    if (!file) return {};
    const std::string target = resolved_path(machine_, tracee_, New(tracee_));
    note_change_by_step(target);
    std::optional<Fate> fate = created_.fate_of(file->handle);
    if (!fate && machine_.is_private(file->path) && is_only_name(*file)) fate = Fate::kept;
    if (fate) add(*file, *fate, target);
    return {};
  }

  template <Naming Old, Naming New, bool HasFlags = false>
  AfterCall renames() {
    if (!find(Old(tracee_))) return {};
    if (HasFlags && (tracee_.arg(4) & RENAME_NOREPLACE) != 0 && find(New(tracee_))) return {};
    removes<Old>();
    removes<New>();
    return links<Old, New>();
  }

  // SQLite opens a database for writing even if it only reads, so only a write is refused.
  AfterCall opens() {
    const OpenCall open(tracee_);
    if (!may_write(open.flags)) return {};
    const GuestPath path = open.path(tracee_);
    if ((open.flags & O_TMPFILE) == O_TMPFILE) return record_creation(path, /*is_opened=*/true);
    const auto file = find(path);
    if (!file) {
      return (open.flags & O_CREAT) != 0 ? record_creation(path, /*is_opened=*/true) : AfterCall();
    }
    const bool will_fail = (open.flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
    if (will_fail || !S_ISREG(file->status.st_mode)) return {};
    note_change_by_step(file->path);
    if (may_change(*file) && !real_database_of(file->path)) return {};
    if ((open.flags & O_TRUNC) != 0) refuse(*file);
    machine_.opened_real_files.insert(id_of(file->status));
    return {};
  }

  template <int Index>
  AfterCall writes() {
    expect_own_contents(tracee_.int_arg(Index));
    return {};
  }

  // The tracer sees neither a store to a mapping nor the mprotect() that allows one.
  AfterCall maps() {
    const bool is_shared = (tracee_.arg(3) & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
    return is_shared ? writes<4>() : AfterCall();
  }

  AfterCall submits() {
    Word address = 0;
    for (Word i = 0; i < tracee_.arg(1); ++i) {
      if (!tracee_.read(tracee_.arg(2) + i * sizeof address, &address, sizeof address)) break;
      const auto request = tracee_.get<iocb>(address);
      if (request.aio_lio_opcode == IOCB_CMD_PWRITE || request.aio_lio_opcode == IOCB_CMD_PWRITEV) {
        expect_own_contents(static_cast<int>(request.aio_fildes));
      }
    }
    return {};
  }

  // A request that only passes data to a file system sets something, such as the flags of chattr.
  AfterCall controls() {
    const bool sets = _IOC_DIR(static_cast<unsigned>(tracee_.arg(1))) == _IOC_WRITE;
    return sets && open_file_of(machine_, thread_, tracee_.int_arg(0)).id ? changes<by_descriptor>()
                                                                          : AfterCall();
  }

  static bool may_write(int flags) {
    return (flags & O_PATH) == 0 && (flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != O_RDONLY;
  }

 private:
  // A lookup that fails only for the tracer must not let the call pass.
  std::optional<GuardedFile> find(const GuestPath& path) const {
    GuardedFile file{open_guest_path(machine_, tracee_, path)};
    if (!file.handle.is_open()) {
      const int error = errno;
      const bool is_blind = error == EMFILE || error == ENFILE || error == ENOMEM ||
                            (error != ENOENT && tracee_.proc_link("root").empty());
      if (is_blind && !guard_.only_records) throw_error("uses a file that bruit cannot see", error);
      return std::nullopt;
    }
    ::fstat(file.handle.get(), &file.status);
    file.path = Tracee(::getpid()).path_of(file.handle.get());
    return file;
  }

  bool is_exempt(const std::string& path) const {
    const auto contains_path = [&](const std::string& each) { return lies_in(path, each); };
    return machine_.is_private(path) || lies_in(path, machine_.host->output_directory) ||
           std::ranges::any_of(guard_.files.shared, contains_path) || lies_in(path, "/proc") ||
           lies_in(path, "/sys") || CacheFinder(guard_.files.project).contain(path);
  }

  // The path of an open file may be a name that was removed, while the real one remains.
  bool is_only_name(const GuardedFile& file) const {
    if (S_ISDIR(file.status.st_mode)) return true;
    const auto named = status_of(machine_, thread_, {.text = file.path, .follows_link = false});
    return file.status.st_nlink == 1 && named && id_of(*named) == id_of(file.status);
  }

  // The kernel shows a pipe or a socket without a name as "pipe:[7]".
  bool may_change(const GuardedFile& file) const {
    const bool has_name =
        file.status.st_nlink > 0 && (file.path.empty() || file.path.starts_with('/'));
    return guard_.only_records || !has_name || S_ISCHR(file.status.st_mode) ||
           lies_in(file.path, "/proc") || (is_exempt(file.path) && is_only_name(file)) ||
           created_.fate_of(file.handle).has_value();
  }

  bool may_remove(const GuardedFile& file) const {
    return guard_.only_records || is_exempt(file.path) || created_.fate_of(file.handle).has_value();
  }

  // An embedded database applies the log next to its file when it is next opened. A write to a new
  // log therefore changes the data of the real file.
  std::optional<GuardedFile> real_database_of(const std::string& path) const {
    for (const std::string_view suffix : {"-wal", ".wal", "-journal"}) {
      if (!path.ends_with(suffix)) continue;
      auto file = find({.text = path.substr(0, path.size() - suffix.size())});
      if (file && S_ISREG(file->status.st_mode) && !may_change(*file)) return file;
    }
    return std::nullopt;
  }

  void expect_own_contents(int descriptor) const {
    if (machine_.opened_real_files.empty()) return;
    const auto file = find({.directory = descriptor});
    if (!file || !machine_.opened_real_files.contains(id_of(file->status)) ||
        (tracee_.flags_of(descriptor) & O_ACCMODE) == O_RDONLY) {
      return;
    }
    if (const auto database = real_database_of(file->path)) refuse(*database);
    if (!may_change(*file)) refuse(*file);
  }

  void note_change_by_step(const std::string& path) const {
    if (guard_.only_records && !is_exempt(path)) created_.keep(path);
  }

  // The file has this path, or is about to get it.
  void add(const GuardedFile& file, Fate fate, const std::string& path) const {
    const bool is_hidden = machine_.is_private(path);
    if (guard_.only_records || (!is_hidden && is_exempt(path))) fate = Fate::kept;
    created_.add(file.handle, fate, is_hidden ? std::string() : path);
  }

  // If `is_opened`, the result of the call is a descriptor of the new file. Only another program
  // can fill the log of a real database, which must then stay.
  AfterCall record_creation(const GuestPath& given, bool is_opened = false) const {
    const std::string path = resolved_path(machine_, tracee_, given);
    const bool is_log = is_opened && real_database_of(path).has_value();
    auto lock =
        std::make_shared<Descriptor>(machine_.is_private(path) ? Descriptor() : created_.lock());
    return [call = *this, given, is_opened, is_log, lock = std::move(lock)](long result) {
      const auto file = call.find(is_opened ? GuestPath{static_cast<int>(result)} : given);
      if (!file) return;
      call.add(*file, is_log ? Fate::discarded_if_empty : Fate::discarded, file->path);
      if (is_log) call.machine_.opened_real_files.insert(id_of(file->status));
    };
  }

  // The call is skipped too, in case the thread runs on before it is killed.
  [[noreturn]] void refuse(const GuardedFile& file) const {
    const std::string call = name_of_call(tracee_.number());
    finish(thread_, -EROFS);
    machine_.is_halted = true;
    machine_.streams->drain();
    throw RealFileAtRisk(call, file.path, is_exempt(file.path));
  }

  Machine& machine_;
  Thread& thread_;
  const Tracee& tracee_;
  const FileGuard& guard_;
  CreatedFiles& created_;
};

GuestPath by_link_source(const Tracee& tracee) {
  return path_in(tracee, 1, true, (tracee.int_arg(4) & AT_SYMLINK_FOLLOW) != 0);
}

using GuardTable = std::unordered_map<long, AfterCall (GuardedCall::*)()>;

// tests/virtual_time/real_files_test.py fails if the sandbox allows a call that it does not know.
const GuardTable& guard_table() {
  static const GuardTable rules = [] {
    using Call = GuardedCall;
    const std::initializer_list<std::pair<std::string_view, GuardTable::mapped_type>> table{
        {"open openat openat2 creat", &Call::opens},
        {"write writev pwrite64 pwritev pwritev2 sendfile ftruncate fallocate", &Call::writes<0>},
        {"splice copy_file_range", &Call::writes<2>},
        {"mmap", &Call::maps},
        {"io_submit", &Call::submits},
        {"ioctl", &Call::controls},
        {"chmod", &Call::sets_mode<by_path, 1>},
        {"fchmod", &Call::sets_mode<by_descriptor, 1>},
        {"fchmodat", &Call::sets_mode<by_path_at, 2>},
        {"fchmodat2", &Call::sets_mode<by_path_with_flags<3>, 2>},
        {"truncate chown setxattr removexattr utime utimes acct swapon", &Call::changes<by_path>},
        {"lchown lsetxattr lremovexattr", &Call::changes<by_name<0>>},
        {"fchown fsetxattr fremovexattr", &Call::changes<by_descriptor>},
        {"futimesat", &Call::changes<by_path_at>},
        {"setxattrat removexattrat", &Call::changes<by_path_with_flags<2>>},
        {"utimensat", &Call::changes<by_path_with_flags<3>>},
        {"fchownat file_setattr", &Call::changes<by_path_with_flags<4>>},
        {"mkdir mknod", &Call::creates<by_name<0>>},
        {"mkdirat mknodat", &Call::creates<by_name<1, true>>},
        {"symlink", &Call::creates<by_name<1>>},
        {"symlinkat", &Call::creates<by_name<2, true>>},
        {"bind", &Call::creates<by_socket_address>},
        {"link", &Call::links<by_name<0>, by_name<1>>},
        {"linkat", &Call::links<by_link_source, by_name<3, true>>},
        {"unlink rmdir", &Call::removes<by_name<0>>},
        {"unlinkat", &Call::removes<by_name<1, true>>},
        {"rename", &Call::renames<by_name<0>, by_name<1>>},
        {"renameat", &Call::renames<by_name<1, true>, by_name<3, true>>},
        {"renameat2", &Call::renames<by_name<1, true>, by_name<3, true>, true>}};
    GuardTable by_number;
    for (const auto& [names, rule] : table) {
      for (const long number : numbers_of_calls(names)) by_number.emplace(number, rule);
    }
    return by_number;
  }();
  return rules;
}

}  // namespace

std::vector<long> guarded_calls() {
  std::vector<long> numbers;
  for (const auto& rule : guard_table()) numbers.push_back(rule.first);
  return numbers;
}

// A handle leads past the overlays too. A container lacks that capability. For the other calls,
// programs do what they do on an older kernel.
std::optional<Next> refuse_unguarded_call(const Machine& machine, Thread& thread) {
  const std::optional<FileGuard>& guard = machine.host->file_guard;
  const bool protects = guard && !guard->only_records;
  const long number = thread.tracee.number();
  if (number == SYS_open_by_handle_at && (protects || machine.view != nullptr))
    return finish(thread, -EPERM);
  if (!protects) return std::nullopt;
  if (number > classified_calls().back().number) return finish(thread, -ENOSYS);
  if (number != openat2_number) return std::nullopt;
  const OpenCall open(thread.tracee);
  if (open.has_own_root && GuardedCall::may_write(open.flags)) return finish(thread, -ENOSYS);
  return std::nullopt;
}

AfterCall guard_real_files(Machine& machine, Thread& thread) {
  if (!machine.host || !machine.host->file_guard) return {};
  const auto rule = guard_table().find(thread.tracee.number());
  if (rule == guard_table().end()) return {};
  return (GuardedCall(machine, thread).*rule->second)();
}

}  // namespace bruit::sandbox
