#include "bruit/sandbox/linux/syncs.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {
namespace {

constexpr Nanos usual_sync_time = std::chrono::microseconds(500);

Nanos time_of_sync(const Machine& machine, const PendingSync& sync) {
  const bool is_on_disk = sync.scope != PendingSync::Scope::elsewhere;
  return usual_sync_time + (is_on_disk ? machine.disk().condition.sync_delay : Nanos());
}

Deadline next_step_of(const PendingSync& sync) {
  return {sync.began + (sync.has_taken_effect ? sync.length : sync.length / 2)};
}

// Linux reports a failed write-back once to each descriptor that was open at the time.
void spread_sync_error(Machine& machine, const Thread& thread, FileId file) {
  for (const Thread& other : machine.threads) {
    const auto is_of_process = [&](const Thread& each) {
      return each.process == other.process && !each.has_ended;
    };
    if (other.has_ended || &*std::ranges::find_if(machine.threads, is_of_process) != &other) {
      continue;
    }
    for (const std::filesystem::path& link : entries_of(other.tracee.proc_path("fd"))) {
      struct stat status{};
      if (::stat(link.c_str(), &status) != 0 || id_of(status) != file) continue;
      other.process->sync_errors[std::stoi(link.filename())] = file;
    }
  }
  thread.process->sync_errors.erase(thread.sync->descriptor);
}

void report_sync(const Machine& machine, const Thread& thread) {
  const PendingSync& sync = *thread.sync;
  if (!machine.host->on_sync) return;
  DiskSync report{.call = name_of_call(thread.tracee.number()),
                  .path = sync.path,
                  .age = machine.now - sync.called_at,
                  .follows_deletion = machine.disk().has_unsynced_deletion()};
  for (const SyncedFile& synced : sync.files) {
    const DiskFile* const file = machine.disk().changed_file(synced.id);
    if (file == nullptr) continue;
    report.has_writes = report.has_writes || file->written_at();
    if (file->grown_at()) report.growth_age = machine.now - *file->grown_at();
  }
  machine.host->on_sync(report);
}

// Returns false if the sync has failed, which commits nothing.
bool apply_sync(Machine& machine, const Thread& thread) {
  const PendingSync& sync = *thread.sync;
  Disk& disk = machine.disk();
  if (sync.scope == PendingSync::Scope::disk) {
    disk.sync_all();
    return true;
  }
  bool has_failed = false;
  for (const SyncedFile& synced : sync.files) {
    DiskFile* const file = disk.changed_file(synced.id);
    const bool is_failing = sync.is_failing.value_or(disk.condition.is_failing);
    if (file == nullptr || !is_failing || !file->fail_sync(synced.range)) continue;
    spread_sync_error(machine, thread, *synced.id);
    has_failed = true;
  }
  if (has_failed) return false;
  for (const SyncedFile& synced : sync.files) disk.sync(synced, sync.is_data_only);
  // A write has decided its result at its beginning.
  return sync.is_failing || sync.files.empty() ||
         !take_sync_error(*thread.process, sync.descriptor, sync.files.front().id);
}

}  // namespace

Next begin_sync(Machine& machine, Thread& thread, PendingSync sync) {
  sync.called_at = machine.now;
  sync.began = machine.clock.after(Nanos());
  sync.length = time_of_sync(machine, sync);
  thread.sync = std::move(sync);
  return machine.hold(thread, Wait::turn, next_step_of(*thread.sync));
}

Next continue_sync(Machine& machine, Thread& thread) {
  PendingSync& sync = *thread.sync;
  if (std::exchange(sync.has_taken_effect, true)) {
    if (sync.result == -EIO) note_disk_error(machine, thread, sync.path, "failed with EIO");
    machine.spin_detector.note_output(thread.effort);
    return finish(thread, std::exchange(thread.sync, std::nullopt)->result);
  }
  if (sync.scope != PendingSync::Scope::elsewhere) {
    report_sync(machine, thread);
    if (!apply_sync(machine, thread)) sync.result = -EIO;
  }
  return machine.hold(thread, Wait::turn, next_step_of(sync));
}

void hasten_syncs(Machine& machine) {
  for (Thread& thread : machine.threads) {
    if (!thread.sync) continue;
    thread.sync->length = std::min(thread.sync->length, time_of_sync(machine, *thread.sync));
    thread.deadline = next_step_of(*thread.sync);
  }
}

std::string sync_in_progress(const Machine& machine) {
  for (const Thread& thread : machine.threads) {
    if (thread.has_ended || !thread.sync || thread.sync->scope == PendingSync::Scope::elsewhere)
      continue;
    const std::string& path = thread.sync->path;
    return name_of_call(thread.tracee.number()) + " of " + (path == "." ? "its directory" : path);
  }
  return {};
}

bool take_sync_error(Process& process, int descriptor, std::optional<FileId> file) {
  const auto error = process.sync_errors.extract(descriptor);
  return !error.empty() && error.mapped() == file;
}

void note_disk_error(Machine& machine, const Thread& thread, const std::string& path,
                     const std::string& what, bool is_short_write) {
  machine.has_had_disk_error = true;
  if (!machine.host->on_disk_error) return;
  machine.host->on_disk_error(
      {name_of_call(thread.tracee.number()) + " on " + path + " " + what, is_short_write});
}

}  // namespace bruit::sandbox
