// The part of member.h that joins the keys with the roster, the log and the journal.
#include <algorithm>
#include <utility>

#include "bruit/core/member/member.h"

namespace bruit::core {

std::optional<Completion::Outcome> Member::commit(std::vector<keys::Write> writes,
                                                  std::span<const Value> values, Duration wall,
                                                  Time now, Output& output) {
  const auto is_delete = [](const keys::Write& write) { return !write.value && !write.is_touch; };
  const bool only_deletes = values.empty() && std::ranges::all_of(writes, is_delete);
  if (const auto reason = reason_to_refuse(now, only_deletes)) return reason;
  if (keys_.writer().staged_bytes() >= pending_bytes_max_) return Completion::Outcome::slow_journal;
  if (!keys_.has_room(writes)) return Completion::Outcome::keys_full;
  if (!keys_.has_room_beside_expired(writes)) return Completion::Outcome::expired_keys_full;
  if (!values.empty()) {
    const auto obstacle = admit_at_once(values, now);
    absorb(now, output);
    if (obstacle) return obstacle;
  }
  const std::size_t staged = keys_.writer().staged();
  keys_.stage(std::move(writes), wall, running_clock(now));
  if (keys_.writer().staged() != staged) fences_.note_staged();
  // The values follow the writes, so that their fence counts them.
  if (!values.empty()) {
    publishes_.add(values, now);
    submit_admitted(values);
    absorb(now, output);
  }
  if (!queue_.accepts(now) && keys_.writer().staged() > 0) queue_.retry_at_once();
  await_staged_keys(now);
  return std::nullopt;
}

void Member::await_staged_keys(Time now) {
  key_calls_.push_back(decided_keys_ + keys_.writer().staged());
  keys_at_ = now;
}

std::size_t Member::key_room(Time now) const {
  if (reason_to_refuse(now) || keys_.writer().staged_bytes() >= pending_bytes_max_) return 0;
  return keys_.room();
}

// The caller has based its writes on what it has just read, so they cannot wait with the values.
// The values that are waiting go first, even if they make the write large.
std::optional<Completion::Outcome> Member::admit_at_once(std::span<const Value> values, Time now) {
  if (awaits_new_id() || publishes_.bytes() >= pending_bytes_max_) {
    return Completion::Outcome::slow_journal;
  }
  submit_at_ = now;
  while (publishes_.has_waiting()) {
    if (const auto obstacle = try_to_submit(now)) return obstacle;
  }
  if (!node_.admit_all(values, now, outbox_)) return Completion::Outcome::unconfirmed;
  return std::nullopt;
}

// Linux can take the length of a suspend from the hardware clock. If that counted as running time,
// one host that resumes with a wrong clock would expire the keys of all members.
bool Member::set_clocks(Duration wall, Duration suspended, Time now) {
  suspended_ = std::max(suspended_, suspended);
  wall_offset_ = wall - now.time_since_epoch();
  if (!keys_.set_wall(wall, running_clock(now))) return false;
  keys_at_ = std::min(keys_at_, now);
  return true;
}

bool Member::receive_keys(NodeId from, const Message& message, Time now) {
  if (!keys_.receive(from, message, running_clock(now))) return false;
  if (keys_.synced_at() == running_clock(now)) keys_synced_at_ = now;
  return true;
}

void Member::observe_exchange(NodeId from, const rounds::Exchange& message, Time now) {
  const anti_entropy::Exchange& exchange = message.body;
  // The member does not ask the peers of its targets while it fetches values from any peer, so they
  // are not silent meanwhile.
  const bool has_brought_values = !exchange.entries.empty() || !exchange.skips.empty();
  for (const NodeId peer : log_targets_.peers()) {
    if (peer == from || has_brought_values) keys_.receiving(peer, running_clock(now));
  }
  const bool has_lost_values = !log_targets_.on_exchange(from, message, now);
  // A member whose link to the hub is broken chooses another hub only when it has something to
  // send. An indirect probe (P6) brings it values, and must bring it keys too, or those would wait
  // for the sweep.
  const bool is_indirect = exchange.reply_to && !std::ranges::contains(neighbours_, from) &&
                           std::ranges::contains(node_.rounds().status(now).suspected, from);
  if (has_lost_values || is_indirect) keys_.reconnected(from, running_clock(now));
}

void Member::settle_log_targets(Time now, Output& output) {
  for (const auto& [peer, is_ready] : std::exchange(key_effects_.covered, {})) {
    log_targets_.on_covered(peer, is_ready, now);
  }
  for (const auto& [peer, was_ready] : log_targets_.take_reached()) {
    keys_.on_caught_up(peer, was_ready);
  }
  if (keys_.is_settled()) return log_targets_.clear();
  for (const NodeId peer : log_targets_.take_due(now)) {
    node_.synchronize(peer, now, outbox_);
    absorb(now, output);
  }
}

// A hub confirms a key or a value before it knows that its followers have it. If the hub fails
// before it has noticed a broken link, only the writer has a reason to find out.
void Member::check_hub(Time now, Output& output) {
  if (now < hub_check_at_) return;
  hub_check_at_ = Time::max();
  if (node_.unreplicated_bytes() > 0) return;  // F8 polls the hub
  node_.synchronize(node_.status(now).hub, now, outbox_);
  absorb(now, output);
}

void Member::settle_keys(Time now, Output& output) {
  if (!is_durable_ && keys_.writer().staged() > 0) {
    keys_.begin_write(running_clock(now));
    end_key_write(WriteResult::durable, now, output);
  }
  complete_key_calls(decided_keys_, Completion::Outcome::published, output);
  settle_log_targets(now, output);
  check_hub(now, output);
  describe_cluster_to_keys(now);
  const Time tick_at = keys_.tick(running_clock(now));
  keys_at_ = std::min(tick_at == Time::max() ? tick_at : tick_at + suspended_, hub_check_at_);
  // The fast path finds out whether a silent neighbour has failed, and then changes the tree.
  for (const NodeId peer : std::exchange(key_effects_.silent, {})) {
    node_.synchronize(peer, now, outbox_);
    absorb(now, output);
  }
  describe_keys_to_node(now, output);
  for (Send& send : key_effects_.sends) output.outbox.sends.push_back(std::move(send));
  key_effects_.sends.clear();
  for (keys::Changed& changed : std::exchange(key_effects_.changed, {})) {
    output.changed_keys.push_back(std::move(changed));
  }
}

void Member::describe_cluster_to_keys(Time now) {
  const bool is_present = node_.roster().is_present(self());
  const bool is_leaving = !is_present || (node_.seeks_heir() && keys_.writer().staged() == 0);
  if (const std::pair cluster(node_.revision(), is_leaving); described_ != cluster) {
    described_ = cluster;
    std::vector<NodeId> others = is_present ? node_.roster().by_rank() : std::vector<NodeId>();
    std::erase(others, self());
    keys_.set_members(self(), std::move(others), node_.heirs(), is_leaving, running_clock(now));
  }
  keys_.set_has_unlisted(!is_present || node_.may_have_unlisted());
  if (is_present && keys_.state().digest() != 0) {
    node_.rounds().list_neighbours(neighbours_);
  } else {
    neighbours_.clear();
  }
  keys_.set_neighbours(neighbours_);
  if (keys_.is_complete() && keys_.is_settled()) return;
  roster::Seeds::Findings seeds = node_.seeds(now);
  keys_.set_seeds({std::move(seeds.members), !seeds.silent.empty(), seeds.lead_only_to_self});
}

void Member::describe_keys_to_node(Time now, Output& output) {
  node_.set_keys(keys_.writer().staged() > 0, keys_.has_handed_over(), now, outbox_);
  if (node_.is_leaving()) absorb(now, output);
}

void Member::end_key_write(WriteResult result, Time now, Output& output) {
  using enum Completion::Outcome;
  keys_at_ = now;
  if (result == WriteResult::durable) {
    const std::size_t confirmed = keys_.confirm_write(running_clock(now));
    if (confirmed > 0) hub_check_at_ = now + keys::timing::hub_check_delay;
    decided_keys_ += confirmed;
    complete_key_calls(decided_keys_, published, output);
    return;
  }
  const std::size_t staged = keys_.writer().staged();
  const std::size_t written = keys_.fail_write(running_clock(now));
  if (result == WriteResult::unknown) complete_key_calls(decided_keys_ + written, unknown, output);
  decided_keys_ += staged;
  complete_key_calls(decided_keys_, broken_journal, output);
}

// Completes the calls that wait for no change from `end` on.
void Member::complete_key_calls(std::uint64_t end, Completion::Outcome outcome, Output& output) {
  for (; !key_calls_.empty() && key_calls_.front() <= end; key_calls_.pop_front()) {
    output.key_completions.push_back(outcome);
  }
}

}  // namespace bruit::core
