#include "bruit/core/journal_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/retention.h"

namespace bruit::core {
namespace {

void move_to_end(std::vector<Entry>& from, std::vector<Entry>& to) {
  if (to.empty()) {
    std::swap(from, to);
    return;
  }
  std::move(from.begin(), from.end(), std::back_inserter(to));
  from.clear();
}

}  // namespace

void JournalQueue::take(Outbox& outbox, Time now) {
  if (!outbox.learned.empty() || !outbox.gaps.empty() || outbox.checkpoint_due) {
    request_write(now + learned_wait);
  }
  for (std::size_t i = 0; i < outbox.learned.size(); ++i) {
    born_.push_back(i < outbox.learned_ages.size() ? now - outbox.learned_ages[i] : now);
    learned_bytes_ += outbox.learned[i].value.bytes().size() + Retention::entry_overhead;
  }
  if (learned_bytes_ > learned_bytes_max) request_write(now);
  for (const Gap& gap : outbox.gaps) add_gap(gap);
  move_to_end(outbox.own, own_);
  move_to_end(outbox.learned, learned_);
  outbox.learned_ages.clear();
  outbox.checkpoint_due = false;
}

// A driver may pass an outbox again before it clears it.
void JournalQueue::add_gap(const Gap& gap) {
  if (!taken_gaps_.emplace(gap.origin, gap.first, gap.end).second) return;
  gaps_.push_back({.origin = gap.origin, .first = gap.first, .end = gap.end});
}

void JournalQueue::limit_learned(std::size_t retained) {
  if (learned_.size() <= retained + retained / 4) return;
  const auto first = born_.end() - std::ssize(learned_);
  const auto dropped = static_cast<std::ptrdiff_t>(learned_.size() - retained);
  born_.erase(first, first + dropped);
  learned_.erase(learned_.begin(), learned_.begin() + dropped);
}

void JournalQueue::request_write(Time due) { due_ = std::min(due_.value_or(due), due); }

std::optional<Time> JournalQueue::next() const {
  if (writing_) return std::nullopt;
  const std::optional<Time> wanted = own_.empty() ? due_ : Time::min();
  if (!wanted) return std::nullopt;
  return std::max(*wanted, retry_at_);
}

bool JournalQueue::is_due(Time now) const {
  const auto due = next();
  return due && *due <= now;
}

JournalQueue::Batch& JournalQueue::start_batch() {
  Batch& batch = writing_.emplace(Batch{.entries = std::exchange(own_, {}), .own = 0});
  batch.own = batch.entries.size();
  move_to_end(learned_, batch.entries);
  learned_bytes_ = 0;
  due_.reset();
  return batch;
}

const JournalQueue::Batch* JournalQueue::begin(Time now) {
  if (!is_due(now)) return nullptr;
  gaps_.clear();
  taken_gaps_.clear();
  if (!own_.empty() || !learned_.empty()) return &start_batch();
  due_.reset();
  return nullptr;
}

const JournalQueue::Batch* JournalQueue::begin(Time now, Strategy& strategy) {
  return is_due(now) ? start_batch(strategy.begin_checkpoint(now), now) : nullptr;
}

const JournalQueue::Batch* JournalQueue::begin_partial(Time now, Strategy& strategy) {
  return is_due(now) ? start_batch(strategy.begin_partial_checkpoint(now), now) : nullptr;
}

const JournalQueue::Batch* JournalQueue::start_batch(Checkpoint checkpoint, Time now) {
  Batch& batch = start_batch();
  batch.checkpoint = std::move(checkpoint);
  batch.ages.resize(batch.own);
  for (const Time born : born_) batch.ages.push_back(now - born);
  batch.gaps = std::exchange(gaps_, {});
  taken_gaps_.clear();
  return &batch;
}

std::size_t JournalQueue::written() {
  BRUIT_CHECK(writing_.has_value());
  // The pause outlasts an early retry. Otherwise writes and deletes could alternate at full speed,
  // and each failed write would cost the keys a permanent origin.
  if (retry_at_ == refuses_until_) refuses_until_ = Time::min();
  retry_at_ = Time::min();
  born_.erase(born_.begin(), born_.end() - std::ssize(learned_));
  return std::exchange(writing_, std::nullopt)->own;
}

void JournalQueue::failed(Time now) {
  BRUIT_CHECK(writing_.has_value());
  std::vector<Entry> again = std::move(writing_->entries);
  again.erase(again.begin(), again.begin() + static_cast<std::ptrdiff_t>(writing_->own));
  own_.clear();
  move_to_end(learned_, again);
  learned_ = std::move(again);
  if (writing_->checkpoint) discard_dropped(*writing_->checkpoint);
  std::vector<Gap> later = std::exchange(gaps_, {});
  taken_gaps_.clear();
  for (const auto* gaps : {&writing_->gaps, &later}) {
    for (const Gap& gap : *gaps) add_gap(gap);
  }
  if (!learned_.empty() || writing_->checkpoint) request_write(now);
  writing_.reset();
  retry_at_ = refuses_until_ = now + retry_after;
}

// Without this, a node whose disk is full would keep every entry that it receives.
void JournalQueue::discard_dropped(const Checkpoint& checkpoint) {
  const std::vector<Time> born = std::exchange(born_, {});
  std::size_t index = 0;
  for (Entry& entry : std::exchange(learned_, {})) {
    const Time at = born[index++];
    const auto& logs = checkpoint.logs;
    const auto log = std::ranges::lower_bound(logs, entry.origin, {}, &Checkpoint::Log::origin);
    if (log != logs.end() && log->origin == entry.origin && entry.sequence < log->first) continue;
    learned_.push_back(std::move(entry));
    born_.push_back(at);
  }
}

std::size_t JournalQueue::size() const {
  return own_.size() + learned_.size() + (writing_ ? writing_->entries.size() : 0);
}

}  // namespace bruit::core
