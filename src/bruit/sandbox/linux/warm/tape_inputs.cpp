#include "bruit/sandbox/linux/warm/tape_inputs.h"

#include <dirent.h>

#include <array>
#include <cerrno>
#include <vector>

#include "bruit/sandbox/linux/calls.h"
#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/path_lookups.h"

namespace bruit::sandbox {
namespace {

bool is_missing(int error) { return error == ENOENT || error == ENOTDIR; }

void put_listing(const std::string& directory, RecordWriter& version) {
  DIR* const listing = ::opendir(directory.c_str());
  if (listing == nullptr) return;
  while (const dirent* const entry = ::readdir(listing)) {
    version.put_text(entry->d_name);
    version.put(entry->d_type);
  }
  ::closedir(listing);
}

// Other programs keep changing a directory such as /tmp, and the sandbox hides their entries.
bool is_public_directory(const struct stat& file) {
  return S_ISDIR(file.st_mode) && (file.st_mode & S_ISVTX) != 0;
}

// Each test builds the upper directories and the links of its private files anew, so their real
// times do not count, and programs do not see them either. The time of change of a regular file
// tells of an edit that has kept its size and its time of modification.
std::size_t version_of_file(const struct stat& file, bool has_lasting_times,
                            const std::string& listed_directory) {
  RecordWriter version;
  version.put(std::array<Word, 4>{file.st_ino, file.st_mode, file.st_uid, file.st_gid});
  if (!is_public_directory(file))
    version.put(std::array<Word, 2>{Word(file.st_size), file.st_nlink});
  if (!S_ISDIR(file.st_mode)) version.put(file.st_mtim);
  if (S_ISREG(file.st_mode) && has_lasting_times) version.put(file.st_ctim);
  if (!listed_directory.empty()) put_listing(listed_directory, version);
  return std::hash<std::string>()(version.bytes());
}

}  // namespace

TapeInputs::TapeInputs(Machine& machine, const Tracee& tracee, bool has_first_files)
    : machine_(machine),
      root_(::open(tracee.proc_path("root").c_str(), O_PATH | O_CLOEXEC)),
      has_first_files_(has_first_files),
      began_(FileTime::of(machine.wall_time())) {}

// A load often leaves a report in the project, whose directory the shell of the check examines.
std::optional<std::size_t> TapeInputs::version_of_changed_directory(struct stat directory) const {
  FileTimes& times = machine_.neighbourhood.file_times;
  const FileTimes::Times shown = times.show(directory);
  if (shown.change >= began_ || shown.access >= began_) return std::nullopt;
  directory.st_ino = times.shown_inode(id_of(directory));
  RecordWriter version;
  version.put(shown);
  version.put(version_of_file(directory, /*has_lasting_times=*/false, ""));
  return std::hash<std::string>()(version.bytes());
}

std::optional<std::size_t> TapeInputs::version_in_sandbox(const Lookup& lookup) const {
  const Descriptor found = open_in_root(root_, lookup.path, lookup.follows_link);
  struct stat file{};
  if (!found.is_open() || ::fstat(found.get(), &file) != 0) {
    return is_missing(errno) ? std::optional<std::size_t>(errno) : std::nullopt;
  }
  const bool lists = lookup.use == Use::list;
  const bool is_stored = S_ISDIR(file.st_mode) || S_ISREG(file.st_mode) || S_ISLNK(file.st_mode);
  const Neighbourhood& shared = machine_.neighbourhood;
  if (S_ISDIR(file.st_mode) && lookup.use == Use::examine && machine_.is_in_view(lookup.path) &&
      shared.file_times.has_changed(id_of(file))) {
    return version_of_changed_directory(file);
  }
  if (!is_stored || !shared.file_times.is_untouched(id_of(file)) ||
      (lists && is_public_directory(file))) {
    return std::nullopt;
  }
  return version_of_file(file, !shared.prepared_files.contains(id_of(file)),
                         lists ? own_link_of(found) : "");
}

// A lookup in a new overlay takes ten times as long as one on the machine. A file of an image never
// changes.
std::optional<std::size_t> TapeInputs::version_on_machine(const Lookup& lookup) const {
  if (!has_first_files_ || !machine_.is_in_view(lookup.path)) return std::nullopt;
  const std::string path = machine_.view->path_on_machine(lookup.path);
  if (path.empty()) return 0;
  struct stat file{};
  const int flags = lookup.follows_link ? 0 : AT_SYMLINK_NOFOLLOW;
  if (::fstatat(AT_FDCWD, path.c_str(), &file, flags) != 0) return errno;
  return version_of_file(file, /*has_lasting_times=*/true, lookup.use == Use::list ? path : "");
}

bool TapeInputs::has_changed_name(std::string_view path) const {
  for (; !changed_names_.empty() && path.contains('/'); path = path.substr(0, path.rfind('/'))) {
    if (changed_names_.contains(path)) return true;
  }
  return false;
}

bool TapeInputs::add(const Lookup& lookup) {
  if (!lookup.path.starts_with('/') || has_changed_name(lookup.path)) return false;
  const std::optional<std::size_t> version = version_in_sandbox(lookup);
  if (version && known_.insert(lookup).second) {
    added_.put_text(lookup.path);
    added_.put(lookup.use);
    added_.put(lookup.follows_link);
    added_.put(lookup.flags);
    added_.put(version_on_machine(lookup).value_or(*version));
  }
  return version.has_value();
}

bool TapeInputs::reuse(std::string_view record) const {
  std::vector<Lookup> lookups;
  for (RecordReader reader(record); !reader.rest().empty();) {
    lookups.push_back({std::string(reader.take_text()), reader.take<Use>(), reader.take<bool>(),
                       reader.take<int>()});
    std::optional<std::size_t> version = version_on_machine(lookups.back());
    if (!version) version = version_in_sandbox(lookups.back());
    if (version != reader.take<std::size_t>()) return false;
  }
  auto& log = machine_.neighbourhood.outside_log;
  for (const auto& [path, use, follows_link, flags] : lookups) {
    if (use == Use::open) note_opening(machine_, path, flags);
    if (!log || use == Use::load) continue;
    use == Use::list ? log->on_listing(machine_, path)
                     : log->on_lookup(machine_, path, use == Use::open ? flags : O_PATH);
  }
  return true;
}

}  // namespace bruit::sandbox
