// The part of member.h that writes the journal, and deals with one that fails or hangs.
#include <chrono>
#include <utility>

#include "bruit/core/member/member.h"

namespace bruit::core {
namespace {

// The sync of the keys waits for the journal. A member steps down when it has waited this long.
constexpr Duration sync_wait_max = std::chrono::seconds(2);
// It takes its rank back after this time without trouble. With a shorter one, a disk that fails now
// and then would change the hub more often.
constexpr Duration impairment_min = std::chrono::seconds(5);

}  // namespace

Member::Progress Member::progress() const {
  return {feed_.end(), node_.revision(), node_.unreplicated_bytes(), self(),
          keys_.journal_revision()};
}

bool Member::is_flushed() const {
  if (!is_durable_) return true;
  if (writing_) return false;
  return health_ != JournalHealth::working || (queue_.size() == 0 && stored_ == progress());
}

void Member::begin_write(Time now, Output& output) {
  if (writing_) return;
  Progress next = progress();
  const bool has_new_id = next.member != stored_.member;
  if (next != stored_ || queue_.size() > 0) {
    const bool is_urgent = is_stopping_ || has_new_id || keys_.writer().staged() > 0 ||
                           keys_.awaits_journal() || copies_.awaits_journal();
    queue_.request_write(is_urgent ? now : now + JournalQueue::learned_wait);
  }
  const JournalQueue::Batch* batch = queue_.begin_partial(now, node_);
  if (batch == nullptr) return;
  // Values of the former id are written under that id, and the roster goes with the new one.
  if (has_new_id && batch->own > 0) {
    next.member = stored_.member;
    next.roster_revision = stored_.roster_revision;
  }
  if (keys_.awaits_journal()) keys_at_ = now;
  feed_.set_waiting(fences_.ranges());
  Write& write =
      output.write.emplace(Write{.batch = batch, .keys = keys_.begin_write(running_clock(now))});
  if (keys_synced_at_) write.keys.synced_wall = keys_synced_at_->time_since_epoch() + wall_offset_;
  if (next.roster_revision != stored_.roster_revision) write.roster = node_.records(now);
  if (next.member != stored_.member) write.member = next.member;
  writing_ = {next, batch->own, running_clock(now)};
}

// When the running write will have lasted this long. The disk does not work during a suspend.
Time Member::write_lasts_at(Duration length) const { return writing_->since + suspended_ + length; }

// A call that waited for a hanging write would hold up all later ones, which complete in order.
void Member::watch_write(Time now, Output& output) {
  if (!writing_ || now < write_lasts_at(write_timeout_)) return;
  health_ = JournalHealth::hanging;
  publishes_.abandon();
  publishes_.complete(output.completions);
  complete_key_calls(decided_keys_ + keys_.writer().staged(), Completion::Outcome::unknown, output);
}

Time Member::holds_up_keys_at() const {
  return writing_ && keys_.awaits_journal() ? write_lasts_at(sync_wait_max) : Time::max();
}

// A hub whose journal does not work fetches no keys, so it cannot pass them on once it has missed
// an update. It also confirms no value, so the logs of its followers fill up.
void Member::update_rank(Time now, Output& output) {
  if (lacks_room_ || health_ != JournalHealth::working || now >= holds_up_keys_at()) {
    impaired_until_ = now + impairment_min;
  } else if (impaired_until_ && now >= *impaired_until_) {
    impaired_until_.reset();
  }
  if (node_.set_impaired(impaired_until_.has_value(), now, outbox_)) absorb(now, output);
}

void Member::end_write(WriteResult result, Time now, Output& output) {
  BRUIT_CHECK(writing_.has_value());
  const Writing ended = *std::exchange(writing_, std::nullopt);
  lacks_room_ = result != WriteResult::durable;
  if (result == WriteResult::durable_without_room) {
    // No client may write to a member that is not ready, so the member looks for room itself.
    queue_.request_write(now + JournalQueue::retry_after);
    result = WriteResult::durable;
  }
  if (result == WriteResult::durable) {
    health_ = JournalHealth::working;
    stored_ = ended.progress;
    node_.confirm_checkpoint();
    confirm_values(queue_.written(), now, output);
  } else {
    health_ = JournalHealth::failing;
    queue_.failed(now);
    node_.withdraw();
    fences_.note_withdrawn();
    for (std::size_t i = 0; publishes_.submitted() > 0; ++i) {
      const bool may_be_durable = i < ended.own && result == WriteResult::unknown;
      publishes_.decide(
          {may_be_durable ? Completion::Outcome::unknown : Completion::Outcome::broken_journal});
    }
  }
  publishes_.complete(output.completions);
  end_key_write(result, now, output);
}

}  // namespace bruit::core
