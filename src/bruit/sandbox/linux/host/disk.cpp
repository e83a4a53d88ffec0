#include "bruit/sandbox/linux/host/disk.h"

#include <fcntl.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "bruit/sandbox/linux/throw_error.h"

namespace bruit::sandbox {
namespace {

// A full journal commits its older half, as a real one does. Each change holds its files open, so a
// program that never syncs would otherwise use up the descriptors, and the space of the real disk.
constexpr std::size_t journal_changes_max = 1024;
constexpr std::size_t remembered_deletions_max = 64;

// Lets the owner change the entries next to `path` while it exists. Modes are durable at once, so a
// directory may be read-only by the time at which a change in it is undone.
class WritableParent {
 public:
  explicit WritableParent(const std::string& path) : directory_(path.substr(0, path.rfind('/'))) {
    struct stat status{};
    if (::stat(directory_.c_str(), &status) != 0 || (status.st_mode & S_IRWXU) == S_IRWXU) return;
    mode_ = status.st_mode;
    ::chmod(directory_.c_str(), status.st_mode | S_IRWXU);
  }
  ~WritableParent() {
    if (mode_) ::chmod(directory_.c_str(), *mode_);
  }
  WritableParent(const WritableParent&) = delete;
  WritableParent& operator=(const WritableParent&) = delete;

 private:
  std::string directory_;
  std::optional<mode_t> mode_;
};

// The journal does not have the Unix sockets that bind() creates, so the name may be taken by one,
// or be a directory that has one.
void free_name(const std::string& path) {
  std::error_code ignored;
  std::filesystem::remove_all(path, ignored);
}

}  // namespace

DiskPlace Disk::place_of(const std::string& path) const {
  return is_in_view(path) ? view_->place_of(path) : DiskPlace{root_ + "/" + path};
}

// A descriptor from before the copy to the upper layer would map the lower file, which never
// changes. Setting the mode causes that copy, also of a file that cannot be opened for writing.
Disk::FileRef Disk::track_name(const std::string& path) {
  const DiskPlace place = place_of(path);
  struct stat status{};
  if (is_in_view(path) && ::lstat(place.path.c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
      !files_.contains({true, id_of(status)})) {
    ::chmod(place.path.c_str(), status.st_mode);
  }
  return track(open_for_disk(place.path, O_PATH | O_NOFOLLOW), /*is_own_path=*/true);
}

Disk::FileRef Disk::track(Descriptor handle, bool is_own_path) {
  struct stat status{};
  if (!handle.is_open() || ::fstat(handle.get(), &status) != 0) return nullptr;
  const std::pair<bool, FileId> key(S_ISREG(status.st_mode), id_of(status));
  const auto found = files_.find(key);
  if (found == files_.end()) {
    const FileRef& file = files_[key] = std::make_shared<DiskFile>(std::move(handle));
    // A new file is empty, and may have the inode of a deleted one.
    if (key.first && sparse_files_.erase(key.second) > 0 && status.st_size > 0) file->note_sparse();
    return file;
  }
  if (is_own_path) found->second->use_own_mount(handle);
  return found->second;
}

DiskFile* Disk::changed_file(std::optional<FileId> id) {
  settle();
  const auto found = id ? files_.find({true, *id}) : files_.end();
  return found == files_.end() ? nullptr : found->second.get();
}

DiskFile* Disk::file(FileId id, const std::string& link) {
  DiskFile* const known = changed_file(id);
  return known != nullptr ? known : track(open_for_disk(link, O_PATH), /*is_own_path=*/false).get();
}

void Disk::before_change(const std::vector<std::string>& paths) {
  settle();
  Change change{.at = now_};
  for (const std::string& path : paths) {
    change.entries.push_back({.path = path, .before = track_name(path)});
  }
  if (const FileRef& first = change.entries.front().before) change.length_before = first->length();
  running_ = std::move(change);
}

void Disk::before_resize(const std::string& path, off_t length) {
  before_change({path});
  const FileRef& file = running_->entries.front().before;
  if (file && file->is_regular()) file->before_truncation(length);
}

// The kernel has decided what the call does, so none of its flags and errors needs to be modelled.
void Disk::settle() {
  if (!running_) return;
  Change change = *std::exchange(running_, std::nullopt);
  for (Entry& entry : change.entries) entry.after = track_name(entry.path);
  const auto is_same = [](const Entry& entry) { return entry.before == entry.after; };
  if (std::ranges::all_of(change.entries, is_same)) {
    const FileRef& file = change.entries.front().after;
    if (!file || !file->is_regular() || file->length() == change.length_before) return;
    change.length = file->length();
    file->note_new_length();
    if (*change.length > change.length_before) file->note_sparse();
  }
  const Entry& first = change.entries.front();
  if (first.before && !first.after && first.before == change.entries.back().after) {
    first.before->note_rename(first.path);
  }
  journal_.push_back(std::move(change));
  if (journal_.size() > journal_changes_max) commit(journal_changes_max / 2);
}

bool Disk::Change::concerns(const DiskFile* file) const {
  return file != nullptr && std::ranges::any_of(entries, [file](const Entry& entry) {
           return entry.before.get() == file || entry.after.get() == file;
         });
}

void Disk::make_durable(const Change& change) {
  const Entry& first = change.entries.front();
  if (change.length) return first.after->commit_length(*change.length);
  if (logged_paths_.contains(first.path)) logged_paths_.insert(change.entries.back().path);
  if (change.entries.size() > 1 || first.after || !first.before->is_regular()) return;
  logged_paths_.erase(first.path);
  if (change.length_before == 0 || first.before->status().st_nlink > 0) return;
  deletions_.emplace_back(first.path, change.at);
  if (deletions_.size() > remembered_deletions_max) deletions_.pop_front();
}

void Disk::commit(std::size_t count) {
  if (count == 0) return;
  for (; count > 0; --count, journal_.pop_front()) make_durable(journal_.front());
  drop_settled_files();
}

// ext4 and XFS commit the whole journal. btrfs writes only its log, with the directories that lead
// to each file in it. For a rename or a deletion it logs so much more that the model commits all.
void Disk::commit_logged_changes(const DiskFile* file) {
  std::set<std::string> needed;  // the paths of the committed changes, with their directories
  const auto is_logged = [&](const Entry& entry) {
    return needed.contains(entry.path) || logged_paths_.contains(entry.path) ||
           logged_paths_.contains(directory_of_name(entry.path));
  };
  std::vector<bool> is_committed(journal_.size());
  for (std::size_t i = journal_.size(); i-- > 0;) {
    const Change& change = journal_[i];
    is_committed[i] = change.concerns(file) || std::ranges::any_of(change.entries, is_logged);
    if (!is_committed[i]) continue;
    if (change.removes_name()) return commit(journal_.size());
    for (std::string path = change.entries.front().path; path != ".";
         path = directory_of_name(path)) {
      needed.insert(path);
    }
  }
  std::deque<Change> rest;
  for (std::size_t i = 0; i < journal_.size(); ++i) {
    is_committed[i] ? make_durable(journal_[i]) : rest.push_back(std::move(journal_[i]));
  }
  journal_ = std::move(rest);
}

void Disk::remember_sparseness(const DiskFile& file) {
  if (!file.is_regular()) return;
  const struct stat status = file.status();
  sparse_files_.erase(id_of(status));
  if (file.is_sparse() && status.st_nlink > 0) sparse_files_.insert(id_of(status));
}

void Disk::drop_settled_files() {
  std::erase_if(files_, [this](const auto& entry) {
    if (entry.second.use_count() > 1 || !entry.second->is_settled()) return false;
    remember_sparseness(*entry.second);
    return true;
  });
}

std::optional<off_t> Disk::length_at(const std::string& path) const {
  struct stat status{};
  if (::lstat(place_of(path).path.c_str(), &status) != 0) return std::nullopt;
  return S_ISREG(status.st_mode) ? status.st_size : 0;
}

bool Disk::has_unsynced_deletion() {
  settle();
  return std::ranges::any_of(journal_, [](const Change& change) {
    return change.entries.size() == 1 && !change.entries.front().after;
  });
}

// A sync that has no metadata of its own to write commits nothing of the journal. To fdatasync(), a
// rename is no such metadata on ext4.
void Disk::sync(const SyncedFile& synced, bool is_data_only) {
  DiskFile* const file = changed_file(synced.id);
  const auto is_own = [&](const Change& change) {
    if (synced.id) return change.concerns(file) && !(is_data_only && change.removes_name());
    return std::ranges::any_of(change.entries, [&](const Entry& entry) {
      return entry.path == synced.path || directory_of_name(entry.path) == synced.path;
    });
  };
  logged_paths_.insert(synced.path);
  const bool commits =
      !journal_.empty() &&
      (std::ranges::any_of(journal_, is_own) ||
       (file != nullptr && file->has_unsynced_metadata(synced.range, is_data_only)));
  if (commits) commit_logged_changes(file);
  for (Change& change : journal_) change.precedes_sync = true;
  // The commit has dropped the file if that had nothing left to sync.
  if (DiskFile* const left = changed_file(synced.id)) left->sync(synced.range, is_data_only, now_);
  if (commits) drop_settled_files();
}

void Disk::sync_all() {
  settle();
  commit(journal_.size());
  for (const auto& [key, file] : files_) {
    if (file->is_regular()) file->sync({}, /*is_data_only=*/false, now_);
  }
  drop_settled_files();
  logged_paths_.clear();
  deletions_.clear();
}

void Disk::forget() {
  for (const auto& [key, file] : files_) remember_sparseness(*file);
  running_.reset();
  journal_.clear();
  files_.clear();
  logged_paths_.clear();
  deletions_.clear();
}

std::string Disk::describe(const Change& change) {
  const Entry& first = change.entries.front();
  if (change.length) {
    return (*change.length < change.length_before ? "the truncation of " : "the extension of ") +
           first.path + " to " + std::to_string(*change.length) + " bytes";
  }
  if (change.entries.size() > 1) {
    return "the rename of " + first.path + " to " + change.entries.back().path;
  }
  return (first.after ? "the creation of " : "the deletion of ") + first.path;
}

void Disk::undo(const Change& change, FileTimes& times) const {
  const Entry& from = change.entries.front();
  const Entry& to = change.entries.back();
  const DiskPlace source_place = place_of(from.path);
  const DiskPlace target_place = place_of(to.path);
  const std::string& source = source_place.path;
  const std::string& target = target_place.path;
  const WritableParent of_source(source);
  const WritableParent of_target(target);
  if (&from != &to && from.before && from.before == to.after) {
    const bool is_exchange = from.after && from.after == to.before;
    if (!is_exchange) free_name(source);
    if (::renameat2(AT_FDCWD, target.c_str(), AT_FDCWD, source.c_str(),
                    is_exchange ? RENAME_EXCHANGE : 0) != 0) {
      throw_error("cannot undo " + describe(change));
    }
    if (is_exchange) return;
  }
  free_name(target);
  if (!to.before) return;
  const FileId original = id_of(to.before->status());
  to.before->restore_at(target);
  struct stat restored{};
  if (::lstat(target.c_str(), &restored) == 0) times.note_copy(original, id_of(restored));
}

// Of the view, only the files that the host has changed can have unsynced contents.
std::map<std::string, FileId> Disk::regular_files() const {
  namespace fs = std::filesystem;
  std::map<std::string, FileId> files;
  const auto add = [&](const std::string& path) {
    struct stat status{};
    if (::lstat(place_of(path).path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;
    files.emplace(path, id_of(status));
  };
  std::error_code error;
  for (fs::recursive_directory_iterator entry(root_, fs::directory_options::skip_permission_denied,
                                              error);
       !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    add(entry->path().string().substr(root_.size() + 1));
  }
  if (view_ == nullptr) return files;
  for (const WrittenFile& file : view_->written_files()) {
    if (!file.is_cache) add(file.name);
  }
  return files;
}

// A file that has no name on the disk any more needs no repair. Of several names, the first counts.
void Disk::restore_contents(const PowerCut& cut, std::vector<DiskLoss>& losses) const {
  std::map<FileId, DiskFile*> changed;  // A file that was restored by a copy has a new inode.
  for (const auto& [key, file] : files_) {
    if (!file->is_settled()) changed.emplace(id_of(file->status()), file.get());
  }
  if (changed.empty()) return;
  for (const auto& [path, id] : regular_files()) {
    const auto file = changed.extract(id);
    if (file.empty()) continue;
    if (auto loss = file.mapped()->cut_power(path, cut, now_)) losses.push_back(*std::move(loss));
  }
}

// A file that was deleted while contents were unsynced may have been their only durable copy.
void Disk::add_kept_deletions(std::vector<DiskLoss>& losses) const {
  std::optional<Time> unsynced_for;
  for (const DiskLoss& loss : losses) {
    if (!loss.file.empty()) unsynced_for = std::max(unsynced_for, std::optional(loss.age));
  }
  for (const auto& [path, at] : deletions_) {
    if (!unsynced_for || now_ - at > *unsynced_for || length_at(path)) continue;
    losses.push_back({.what = path + " had been deleted, and stays so",
                      .age = now_ - at,
                      .is_kept_deletion = true});
  }
}

std::vector<DiskLoss> Disk::cut_power(const PowerCut& cut, FileTimes& times) {
  settle();
  commit(journal_.size() - std::min(cut.undo, journal_.size()));
  std::vector<DiskLoss> losses;
  losses.reserve(journal_.size());
  for (const Change& change : journal_) {
    const char* const why =
        change.precedes_sync ? "the syncs after it did not cover it" : "no sync followed it";
    losses.push_back(
        {.what = describe(change) + " was lost, because " + why, .age = now_ - change.at});
  }
  for (auto change = journal_.rbegin(); change != journal_.rend(); ++change) {
    change->length ? change->entries.front().after->lose_length() : undo(*change, times);
  }
  restore_contents(cut, losses);
  add_kept_deletions(losses);
  forget();
  return losses;
}

}  // namespace bruit::sandbox
