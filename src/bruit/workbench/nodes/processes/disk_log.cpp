#include "bruit/workbench/nodes/processes/disk_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "bruit/basics/excerpt.h"
#include "bruit/core/duration.h"

namespace bruit::workbench {
namespace {

// These bound the memory of a long test. The longest pilot of a search has far fewer syncs.
constexpr std::size_t recorded_syncs_max = 200'000;
constexpr std::size_t recorded_changes_max = 200'000;
constexpr std::size_t disk_events_max = 100'000;

}  // namespace

std::string DiskLog::shown(std::string_view text) const { return excerpt(secrets_.hide(text)); }

void DiskLog::on_sync(std::uint32_t node, const sandbox::DiskSync& sync, core::Time now) {
  if (syncs_.size() == recorded_syncs_max) return;
  const core::Duration at = now.time_since_epoch();
  syncs_.push_back({.node = node,
                    .began = at - sync.age,
                    .took_effect = at,
                    .has_writes = sync.has_writes,
                    .grew = sync.growth_age ? std::optional(at - *sync.growth_age) : std::nullopt,
                    .call = sync.call,
                    .path = shown(sync.path),
                    .follows_deletion = sync.follows_deletion});
}

void DiskLog::on_change(std::uint32_t node, const sandbox::DiskChange& change, core::Time now) {
  if (changes_.size() == recorded_changes_max) return;
  changes_.push_back({node, now.time_since_epoch(), change.new_blocks, change.call,
                      shown(change.path), static_cast<ChangeRecord::Loss>(change.loss)});
}

std::string DiskLog::add(std::uint32_t node, std::string_view text, core::Time now,
                         DiskEvent::Kind kind, std::string_view file) {
  std::string line = shown(text);
  if (events_.size() < disk_events_max) {
    events_.push_back({node, now.time_since_epoch(), line, shown(file), kind});
  }
  return line;
}

std::string DiskLog::on_loss(std::uint32_t node, const sandbox::DiskLoss& loss, core::Time now) {
  if (loss.is_kept_deletion) return add(node, loss.what, now);
  // The results can hold only a name that is valid text.
  if (!loss.file.empty() && shown(loss.file) == loss.file) {
    damaged_files_.insert({node, loss.file});
  }
  const std::string age = core::format_duration(
      loss.age < std::chrono::seconds(1)
          ? core::Duration(std::chrono::round<std::chrono::microseconds>(loss.age))
          : std::chrono::round<std::chrono::milliseconds>(loss.age));
  return add(
      node, fmt::format("{} (unsynced for {})", loss.what, age), now,
      loss.is_plain && !loss.file.empty() ? DiskEvent::Kind::plain_loss : DiskEvent::Kind::other,
      loss.file);
}

std::string DiskLog::on_error(std::uint32_t node, const sandbox::DiskError& error, core::Time now) {
  on_fault_with_files();
  if (!recent_errors_.emplace(node, error.what).second) return {};
  return add(node, error.what, now,
             error.is_short_write ? DiskEvent::Kind::short_write : DiskEvent::Kind::other);
}

std::string DiskLog::on_exit(std::uint32_t node, std::string_view who_and_how, core::Time now) {
  on_disk_change(node);
  return add(
      node, fmt::format("{} after an error of its disk, so a power cut follows", who_and_how), now);
}

void DiskLog::on_disk_change(std::uint32_t node) {
  std::erase_if(recent_errors_, [node](const auto& error) { return error.first == node; });
}

std::vector<DiskEvent> DiskLog::events(core::Time load_began) const {
  std::vector<DiskEvent> events = events_;
  for (DiskEvent& event : events) event.at -= load_began.time_since_epoch();
  return events;
}

DiskObservations DiskLog::observations(core::Time load_began) const {
  const core::Duration origin = load_began.time_since_epoch();
  DiskObservations seen{syncs_, changes_, {damaged_files_.begin(), damaged_files_.end()}};
  for (ChangeRecord& change : seen.changes) change.at -= origin;
  for (SyncRecord& sync : seen.syncs) {
    sync.began -= origin;
    sync.took_effect -= origin;
    if (sync.grew) *sync.grew -= origin;
  }
  return seen;
}

}  // namespace bruit::workbench
