#include "bruit/sandbox/linux/host/missed_changes.h"

#include <unistd.h>

#include <algorithm>

#include "bruit/sandbox/linux/host/system_files.h"
#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// A file that differs although its host has never written it is one that `prepare` has left.
std::optional<UnsharedFile> MissedChanges::change_missed_by(const Machine& machine,
                                                            const std::string& path,
                                                            Reading reading) const {
  const std::uint32_t host = machine.host->index;
  const auto users = users_.find(path);
  const bool has_written = users != users_.end() && users->second.writers.contains(host);
  if (has_written && users->second.renamed.contains(host)) return users->second.renamed.at(host);
  const bool is_owner = has_written && users->second.owners.contains(host);
  if (machine.view == nullptr || (is_owner && reading == Reading::executing) ||
      std::ranges::contains(files_of_etc, path)) {
    return std::nullopt;
  }
  const auto is_outdated_by = [&](std::uint32_t other, std::size_t hash) {
    const auto& earlier = users->second.owners.at(host);
    return hash != 0 && !(earlier.contains(other) && earlier.at(other) == hash) &&
           hash != machine.view->hash_of_copy(path);
  };
  for (const auto& [other, view] : machine.neighbourhood.views) {
    if (!are_opposed(host, other) || !view.may_have_changes()) continue;
    const std::optional<std::string> changed = view.changed_file(path);
    if (!changed || (is_owner && !is_outdated_by(other, view.hash_of_copy(path)))) continue;
    if (!has_written && machine.view->has_changed_copy(path)) break;
    return UnsharedFile{*changed, other, host};
  }
  return std::nullopt;
}

void MissedChanges::note_contest(const Machine& machine, const std::string& path,
                                 const std::set<std::uint32_t>& others) {
  const auto is_opposed = [&](auto other) { return are_opposed(machine.host->index, other); };
  if (std::ranges::any_of(others, is_opposed)) contested_.insert(path);
}

void MissedChanges::expect_reads(const Machine& machine, const std::string& path) {
  Users& users = users_[path];
  if (users.readers.insert(machine.host->index).second) note_contest(machine, path, users.writers);
}

void MissedChanges::on_read(const Machine& machine, const std::string& path, Reading reading) {
  if (first_ || !step_host_) return;
  expect_reads(machine, path);
  first_ = change_missed_by(machine, path, reading);
  if (!first_ || reading != Reading::creating || ::access(path.c_str(), F_OK) == 0) return;
  if (machine.neighbourhood.views.at(first_->writer).has_empty_copy(first_->path)) first_.reset();
}

const View* MissedChanges::changed_view_of_steps(const Machine& machine) const {
  if (first_ || !step_host_ || machine.host->index == *step_host_) return nullptr;
  const auto& views = machine.neighbourhood.views;
  const auto view = views.find(*step_host_);
  return view != views.end() && view->second.may_have_changes() ? &view->second : nullptr;
}

void MissedChanges::on_open_directory(const Machine& machine, const std::string& path) {
  if (changed_view_of_steps(machine) != nullptr && ::access(path.c_str(), F_OK) != 0) {
    on_listing(machine, path);
  }
}

// Python lists each directory of its modules, where a step may also have written a report. A
// listing of /tmp never has the entries of others.
void MissedChanges::on_listing(const Machine& machine, const std::string& directory) {
  const View* const view = changed_view_of_steps(machine);
  if (view == nullptr || directory == "/tmp") return;
  const std::uint32_t host = machine.host->index;
  const auto is_foreign = [&](const std::string& path) {
    const auto users = users_.find(path);
    return users == users_.end() || !users->second.writers.contains(host);
  };
  const std::optional<std::string> changed = view->changed_entry(directory, is_foreign);
  const auto is_module = [](const auto& entry) { return entry.extension() == ".py"; };
  if (changed && std::ranges::none_of(entries_of(directory), is_module)) {
    first_ = {*changed, step_host_.value(), host};
  }
}

void MissedChanges::on_change(const Machine& machine, const std::string& path) {
  Users& users = users_[path];
  if (users.writers.insert(machine.host->index).second) note_contest(machine, path, users.readers);
}

void MissedChanges::on_replacement(const Machine& machine, const std::string& path,
                                   bool is_removal) {
  on_change(machine, path);
  Users& users = users_[path];
  const std::uint32_t host = machine.host->index;
  users.renamed.erase(host);
  users.owners.erase(host);
  if (is_removal) return;
  auto& hashes = users.owners[host];
  for (const auto& [other, view] : machine.neighbourhood.views) {
    if (!are_opposed(host, other)) continue;
    if (const std::size_t hash = view.hash_of_copy(path); hash != 0) hashes[other] = hash;
  }
}

void MissedChanges::on_rename(const Machine& machine, const std::string& from,
                              const std::string& to) {
  const std::optional<UnsharedFile> missed = change_missed_by(machine, from, Reading::plain);
  on_replacement(machine, from, /*is_removal=*/true);
  on_replacement(machine, to, /*is_removal=*/false);
  if (missed) users_[to].renamed.emplace(machine.host->index, *missed);
}

}  // namespace bruit::sandbox
