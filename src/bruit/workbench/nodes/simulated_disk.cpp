#include "bruit/workbench/nodes/simulated_disk.h"

#include <algorithm>
#include <map>
#include <utility>

#include "bruit/core/check.h"

namespace bruit::workbench {

void SimulatedDisk::write(const core::JournalQueue::Batch& batch, core::Time now) {
  BRUIT_CHECK(!writing_);
  writing_ = Writing{.batch = batch,
                     .since = now,
                     .done_at = now + sync_ + state_.slower_by,
                     .fails = state_.full};
}

std::optional<core::Time> SimulatedDisk::done_at() const {
  if (!writing_) return std::nullopt;
  return writing_->done_at;
}

SimulatedDisk::Written SimulatedDisk::finish() {
  BRUIT_CHECK(writing_.has_value());
  written_ = *std::exchange(writing_, std::nullopt);
  if (written_.fails || deleted_) return {.entries = {}, .since = written_.since};
  return {.entries = store(written_.batch.entries.size(), true),
          .since = written_.since,
          .durable = true};
}

std::span<const core::Entry> SimulatedDisk::kill(std::uint32_t unsynced_kept, core::Time now) {
  auto writing = std::exchange(writing_, std::nullopt);
  if (std::exchange(deleted_, false)) {
    clear();
    return {};
  }
  if (!writing || writing->fails) return {};
  written_ = *std::move(writing);
  const std::size_t size = written_.batch.entries.size();
  const bool is_whole = written_.done_at <= now || (unsynced_kept > 0 && unsynced_kept >= size);
  return store(is_whole ? size : unsynced_kept, is_whole);
}

std::span<const core::Entry> SimulatedDisk::store(std::size_t count, bool is_whole) {
  const core::JournalQueue::Batch& batch = written_.batch;
  for (std::size_t i = 0; i < count; ++i) {
    durable_.push_back(batch.entries[i]);
    born_.push_back(written_.since - (i < batch.ages.size() ? batch.ages[i] : core::Duration{}));
  }
  if (is_whole && batch.checkpoint) {
    trim(*batch.checkpoint);
    checkpoint_ = batch.checkpoint;
    checkpoint_at_ = written_.since;
  }
  return std::span(batch.entries).first(count);
}

void SimulatedDisk::trim(const core::Checkpoint& next) {
  std::map<core::Origin, std::uint64_t> first_kept;
  if (checkpoint_) {  // an origin that `next` does not list has expired
    for (const auto& log : checkpoint_->logs) first_kept[log.origin] = UINT64_MAX;
  }
  for (const auto& log : next.logs) first_kept[log.origin] = log.first;
  std::erase_if(first_kept, [](const auto& log) { return log.second == 0; });
  if (first_kept.empty()) return;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < durable_.size(); ++i) {
    const auto first = first_kept.find(durable_[i].origin);
    if (first != first_kept.end() && durable_[i].sequence < first->second) continue;
    std::swap(durable_[kept], durable_[i]);
    born_[kept++] = born_[i];
  }
  durable_.erase(durable_.begin() + static_cast<std::ptrdiff_t>(kept), durable_.end());
  born_.resize(kept);
}

core::JournalState SimulatedDisk::state(core::Time now) const {
  core::JournalState state{.checkpoint = checkpoint_.value_or(core::Checkpoint{}), .ages = {}};
  const core::Duration elapsed = now - checkpoint_at_;
  for (core::Checkpoint::Log& log : state.checkpoint.logs) log.age += elapsed;
  for (core::Contact& contact : state.checkpoint.contacts) {
    contact.started += elapsed;
    contact.heard += elapsed;
  }
  for (const core::Time born : born_) state.ages.push_back(now - born);
  return state;
}

void SimulatedDisk::wipe(bool in_use) {
  if (in_use) {
    deleted_ = true;
  } else {
    clear();
  }
}

void SimulatedDisk::clear() {
  durable_.clear();
  born_.clear();
  checkpoint_.reset();
}

}  // namespace bruit::workbench
