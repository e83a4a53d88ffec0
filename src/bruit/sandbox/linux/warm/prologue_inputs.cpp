#include "bruit/sandbox/linux/warm/prologue_inputs.h"

#include <dirent.h>

#include <array>
#include <cerrno>
#include <vector>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/host/system_files.h"

namespace bruit::sandbox {
namespace {

// The sandbox answers these from the key of a warm start.
bool is_same_in_copy(const std::string& path) {
  return path == "/proc/self/exe" || path == "/dev/urandom" || path == "/dev/random" ||
         path == "/dev/null";
}

// The C library reads it for each lookup of a user. The sandbox supplies the same text on every
// host that has no file of its own.
constexpr const char* name_service_file = "/etc/nsswitch.conf";

bool is_supplied_constant(const Machine& machine, const std::string& path) {
  return path == name_service_file &&
         (machine.view == nullptr || !machine.view->has_own_file(path));
}

void put_listing(const std::string& directory, RecordWriter& version) {
  DIR* const listing = ::opendir(directory.c_str());
  if (listing == nullptr) return;
  while (const dirent* const entry = ::readdir(listing)) {
    version.put_text(entry->d_name);
    version.put(entry->d_type);
  }
  ::closedir(listing);
}

}  // namespace

// Each test builds its prepared files, and the upper directories and links of its private files,
// anew. So their real times do not count, and programs do not see them either. The time of change
// of a regular file tells of an edit that has kept its size and its time of modification.
std::optional<PrologueInputs::Input> PrologueInputs::look_up(const Machine& machine,
                                                             const Thread& thread,
                                                             const Lookup& lookup) {
  if (is_supplied_constant(machine, lookup.path)) return Input{.version = "supplied"};
  const GuestPath guest_path{.text = lookup.path, .follows_link = lookup.follows_link};
  const std::optional<struct stat> file = status_of(machine, thread, guest_path);
  if (!file) return Input{.version = std::to_string(errno)};
  const bool is_directory = S_ISDIR(file->st_mode);
  const bool is_regular = S_ISREG(file->st_mode);
  if (!machine.neighbourhood.file_times.is_untouched(*file) ||
      (!is_directory && !is_regular && !S_ISLNK(file->st_mode))) {
    return std::nullopt;
  }
  RecordWriter version;
  version.put(std::array<Word, 4>{file->st_ino, file->st_mode, file->st_uid, file->st_gid});
  // Other programs keep changing a directory such as /tmp.
  if (!is_directory || (file->st_mode & S_ISVTX) == 0) {
    version.put(file->st_size);
    version.put(file->st_nlink);
  }
  if (!is_directory) version.put(file->st_mtim);
  if (is_regular && !machine.neighbourhood.prepared_files.contains(id_of(*file)))
    version.put(file->st_ctim);
  if (!is_directory || lookup.use != Use::open) return Input{version.bytes(), file};
  const std::string path = resolved_path(machine, thread.tracee, {.text = lookup.path});
  if (path == "/tmp") return std::nullopt;  // The sandbox hides some of its entries.
  put_listing(thread.tracee.proc_path("root" + path), version);
  return Input{version.bytes(), file};
}

bool PrologueInputs::add(Machine& machine, const Thread& thread, const GuestPath& path, Use use,
                         int flags) {
  Lookup lookup{absolute_path(thread.tracee, path.directory, path.text), path.follows_link, use,
                flags};
  if (is_same_in_copy(lookup.path) || versions_.contains(lookup)) return true;
  if (!lookup.path.starts_with('/') || is_of_kernel(lookup.path) ||
      (lookup.path != name_service_file && system_file(machine, thread, lookup.path))) {
    return false;
  }
  std::optional<Input> input = look_up(machine, thread, lookup);
  if (!input) return false;
  const std::optional<struct stat>& file = input->status;
  if (use == Use::load && (!file || !S_ISREG(file->st_mode))) return false;
  if (use == Use::open && file) opened_.insert(id_of(*file));
  versions_.emplace(std::move(lookup), std::move(input->version));
  return true;
}

void PrologueInputs::store(RecordWriter& record) const {
  record.put(versions_.size());
  for (const auto& [lookup, version] : versions_) {
    record.put_text(lookup.path);
    record.put(lookup.follows_link);
    record.put(lookup.use);
    record.put(lookup.flags);
    record.put_text(version);
  }
}

bool PrologueInputs::reuse(Machine& machine, const Thread& thread, RecordReader& record) {
  std::vector<Lookup> lookups(record.take<std::size_t>());
  for (Lookup& lookup : lookups) {
    lookup = {std::string(record.take_text()), record.take<bool>(), record.take<Use>(),
              record.take<int>()};
    const std::optional<Input> input = look_up(machine, thread, lookup);
    if (!input || input->version != record.take_text()) return false;
  }
  auto& log = machine.neighbourhood.outside_log;
  for (const auto& [path, follows_link, use, flags] : lookups) {
    if (use == Use::open && !is_supplied_constant(machine, path)) {
      note_opening(machine, path, flags);
    }
    if (log && use != Use::load) log->on_lookup(machine, path, use == Use::open ? flags : O_PATH);
  }
  return true;
}

}  // namespace bruit::sandbox
