#include "bruit/core/member/member.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

#include "bruit/core/anti_entropy/restore.h"
#include "bruit/core/mix.h"

namespace bruit::core {
namespace {

using Outcome = Completion::Outcome;

// A peer makes a value durable within JournalQueue::learned_wait, so one poll usually suffices.
constexpr Duration default_confirmation_interval = std::chrono::seconds(1);
// A longer wait merges more gaps of a slow catch-up, and reports a loss later.
constexpr Duration gap_hold_max = std::chrono::seconds(5);

// The highest incarnation under which the journal shows that `self` has published.
Incarnation last_incarnation(const Member::Stored& stored, NodeId self) {
  Incarnation last = unknown_incarnation;
  const auto note = [&](const Origin& origin) {
    if (origin.node == self) last = std::max(last, origin.incarnation);
  };
  note(anti_entropy::latest_own(stored.state->checkpoint, self));
  for (const Entry& entry : stored.entries) note(entry.origin);
  return last;
}

StrategyOptions strategy_of(const Member::Options& options,
                            const std::optional<Member::Stored>& stored) {
  const Incarnation last = stored ? last_incarnation(*stored, options.roster.self) : 0;
  // A member in memory also has a journal, an empty one, so that it can confirm values in batches.
  StrategyOptions strategy{.rounds = options.rounds,
                           .journal = stored ? stored->entries : std::span<const Entry>(),
                           .incarnation = anti_entropy::incarnation_after(last, options.random),
                           .journal_state = stored ? stored->state : nullptr};
  strategy.rounds.equal_values_are_one = false;
  strategy.rounds.confirmation_interval =
      options.rounds.confirmation_interval.value_or(default_confirmation_interval);
  return strategy;
}

roster::Options roster_of(const Member::Options& options, bool has_journal) {
  roster::Options roster = options.roster;
  roster.is_in_memory = !has_journal;
  return roster;
}

// A change waits at its writer and at the hub, which leaves half of the budget for the network.
keys::Replica::Timing key_timing(const RoundsOptions& rounds, Duration sweep_interval) {
  const Duration pace_max = rounds.budget.worst / 4;
  const std::uint32_t allowance = rounds.message_allowance;
  return {sweep_interval, allowance > 0 ? Duration(std::chrono::seconds(1)) / allowance : pace_max,
          pace_max};
}

std::optional<keys::Stored> take_keys(const std::optional<Member::Stored>& stored) {
  if (!stored) return std::nullopt;
  return stored->keys != nullptr ? std::move(*stored->keys) : keys::Stored{};
}

std::optional<Time> stored_sync(const std::optional<Member::Stored>& stored, Duration wall,
                                Time now) {
  const Duration at = stored && stored->keys != nullptr ? stored->keys->synced_wall : Duration();
  if (at <= Duration::zero() || at > wall) return std::nullopt;
  return now - std::min(wall - at, Retention::longest);
}

template <typename T>
void move_all(std::vector<T>& from, std::vector<T>& to) {
  if (to.empty()) {
    std::swap(from, to);
  } else {
    std::move(from.begin(), from.end(), std::back_inserter(to));
  }
}

}  // namespace

void Member::Output::clear() {
  outbox.clear();
  dials.clear();
  completions.clear();
  censuses.clear();
  copies.clear();
  key_completions.clear();
  changed_keys.clear();
  events.clear();
  stalls.clear();
  write.reset();
}

Member::Member(const Options& options, const std::optional<Stored>& stored, Feed feed, Time now)
    : publish_timeout_(options.publish_timeout),
      write_timeout_(options.write_timeout),
      census_timeout_(options.census_timeout),
      age_max_(options.rounds.retention.age_limit()),
      contact_interval_(options.contact_interval),
      pending_bytes_max_(options.pending_bytes_max),
      unsynced_bytes_max_(options.unsynced_bytes_max),
      unreplicated_bytes_max_(
          std::min(options.rounds.unreplicated_bytes_max, options.rounds.retention.bytes_max)),
      is_durable_(stored.has_value()),
      node_(roster_of(options, is_durable_), strategy_of(options, stored), now),
      reported_self_(self()),
      heard_at_(now),
      contacted_at_(now),
      feed_(std::move(feed)),
      census_(mix(options.random)),
      wall_offset_(options.wall - now.time_since_epoch()),
      keys_synced_at_(stored_sync(stored, options.wall, now)),
      keys_(options.keys, key_timing(options.rounds, node_.rounds().sweep_interval()),
            take_keys(stored), options.random, now, options.wall, key_effects_),
      copies_(node_, keys_, is_durable_, mix(options.random + 6)),
      fences_(node_, keys_, options.key_wait_max,
              std::min(options.rounds.message_size_max, options.rounds.retention.bytes_max / 16)),
      log_targets_(node_),
      keys_at_(now),
      stored_{.member = self()} {
  keys_.require_log();
  if (stored) {
    copies_.note_gaps(stored->gaps);
    restore_waiting(*stored, now);
  }
  describe_cluster_to_keys(now);
  // The first write shows whether the journal works.
  if (is_durable_) queue_.request_write(now);
}

// O4. They wait as if they had just arrived.
void Member::restore_waiting(const Stored& stored, Time now) {
  if (feed_.waiting().empty()) return;
  const std::vector<Duration>& ages = stored.state->ages;
  for (std::size_t i = 0; i < stored.entries.size(); ++i) {
    const Entry& entry = stored.entries[i];
    const auto has_entry = [&](const Gap& range) {
      return range.origin == entry.origin && range.first <= entry.sequence &&
             entry.sequence < range.end;
    };
    if (std::ranges::none_of(feed_.waiting(), has_entry)) continue;
    outbox_.delivered.push_back(entry);
    outbox_.delivered_ages.push_back(i < ages.size() ? ages[i] : Duration());
  }
  fences_.filter(outbox_, true, now);
  append_to_feed(now);
  outbox_.clear();
}

// --- Inputs ---

bool Member::publish_all(std::span<const Value> batch, Time now) {
  if (publishes_.bytes() >= pending_bytes_max_) return false;
  publishes_.add(batch, now + publish_timeout_);
  submit_at_ = now;
  return true;
}

void Member::set_tally(std::string name, std::uint32_t count) {
  census_.set_tally(std::move(name), count);
}

std::uint64_t Member::begin_census(std::span<const std::string> names, Time now, Output& output) {
  const std::vector<NodeId> suspected = node_.status(now).suspected;
  std::vector<NodeId> peers = node_.roster().by_rank();
  std::erase_if(
      peers, [&](NodeId peer) { return peer == self() || std::ranges::contains(suspected, peer); });
  const std::uint64_t number =
      census_.begin(names, peers, now + census_timeout_, output.outbox, output.censuses);
  if (is_stopping_) census_.end_due(Time::max(), output.censuses);
  return number;
}

std::uint64_t Member::await_copies(const Copies::Wanted& wanted, Output& output) {
  const std::uint64_t number = copies_.begin(wanted);
  if (is_stopping_) copies_.end_due(Time::max(), output.copies);
  return number;
}

void Member::leave(Time now, Output& output) {
  submit_values(now, output);
  describe_keys_to_node(now, output);
  node_.leave(now, outbox_);
  absorb(now, output);
}

// Values that are not durable yet are never sent, but a restart may find them.
void Member::force_leave(Time now, Output& output) {
  node_.force_leave(now, outbox_);
  absorb(now, output);
  publishes_.abandon();
  publishes_.complete(output.completions);
  complete_key_calls(decided_keys_ + keys_.writer().staged(), Outcome::unknown, output);
}

bool Member::remove(NodeId member, Time now, Output& output) {
  const bool is_removed = node_.remove(member, now, outbox_);
  absorb(now, output);
  return is_removed;
}

void Member::stop(Time now, Output& output) {
  is_stopping_ = true;
  keys_.note_times();
  census_.end_due(Time::max(), output.censuses);
  copies_.end_due(Time::max(), output.copies);
  submit_values(now, output);
}

void Member::receive(NodeId from, const Message& message, Time now, Output& output) {
  // The node sees every message, because each one shows that this process is connected.
  node_.receive(from, message, now, outbox_);
  if (from != self()) heard_at_ = now;
  if (const auto stall = stalls_.observe(from, message, node_.rounds().replica().store(), now)) {
    output.stalls.push_back(*stall);
  }
  const auto* update = std::get_if<roster::Update>(&message);
  if (update != nullptr && update->is_of_census()) {
    if (validate(*update, from, Members::open(self()))) return;  // the node has counted it
    if (update->is_of_copies) return copies_.receive(from, *update, now);
    return census_.receive(from, *update, output.outbox, output.censuses);
  }
  if (receive_keys(from, message, now) && !fences_.is_waiting()) return;
  absorb(now, output);
  const auto* exchange = std::get_if<rounds::Exchange>(&message);
  if (exchange != nullptr && !validate(*exchange, from, Members::open(self()))) {
    observe_exchange(from, *exchange, now);
  }
}

void Member::reached(std::string_view address, NodeId peer, Incarnation run, Time now,
                     Output& output) {
  node_.reached(address, peer, run, now, outbox_);
  absorb(now, output);
}

void Member::resolved(std::string_view name, std::span<const std::string> addresses, Time now,
                      Output& output) {
  node_.resolved(name, addresses, now, outbox_);
  absorb(now, output);
}

void Member::reconnected(NodeId peer, Time now, Output& output) {
  node_.synchronize(peer, now, outbox_);
  absorb(now, output);
  census_.repeat(peer, output.outbox);
  copies_.on_reconnected(peer);
  log_targets_.on_reconnected(peer);
  if (node_.roster().is_present(peer)) keys_.reconnected(peer, running_clock(now));
}

void Member::disconnected(NodeId peer, Time now, Output& output) {
  node_.synchronize(peer, now, outbox_);
  absorb(now, output);
}

void Member::receiving(NodeId peer, Time now) {
  heard_at_ = now;
  node_.on_progress(peer, now);
  keys_.receiving(peer, running_clock(now));
}

void Member::set_address(std::string address, Time now, Output& output) {
  node_.set_address(std::move(address), now, outbox_);
  absorb(now, output);
}

void Member::contact_all(Time now, Output& output) {
  contacted_at_ = now;
  for (const NodeId peer : node_.roster().by_rank()) node_.synchronize(peer, now, outbox_);
  absorb(now, output);
}

Time Member::contact_at() const {
  if (contact_interval_ == Duration::zero()) return Time::max();
  return std::max(heard_at_, contacted_at_) + contact_interval_;
}

void Member::settle(Time now, Output& output) {
  if (node_.next_tick().value_or(Time::max()) <= now) {
    node_.tick(now, outbox_);
    absorb(now, output);
  }
  census_.end_due(now, output.censuses);
  if (now >= contact_at()) contact_all(now, output);
  watch_write(now, output);
  if (is_durable_) update_rank(now, output);
  submit_values(now, output);
  settle_keys(now, output);
  if (fences_.is_waiting()) absorb(now, output);
  copies_.settle(now, output.outbox, output.copies);
  if (held_back_ && (!node_.is_catching_up() || now >= held_back_->until)) held_back_.reset();
  if (is_durable_) begin_write(now, output);
}

Time Member::next_settle() const {
  const bool may_hang = writing_ && health_ != JournalHealth::hanging;
  return std::min({node_.next_tick().value_or(Time::max()), submit_at_, feed_trim_at_, keys_at_,
                   held_back_ ? held_back_->until : Time::max(), census_.next_deadline(),
                   copies_.next_settle(), fences_.next_deadline(), log_targets_.next_settle(),
                   contact_at(), impaired_until_.value_or(holds_up_keys_at()),
                   queue_.next().value_or(Time::max()),
                   may_hang ? write_lasts_at(write_timeout_) : Time::max()});
}

void Member::check_invariants() const {
  node_.check_invariants();
  keys_.check_invariants();
  fences_.check_invariants();
  BRUIT_CHECK(std::ranges::is_sorted(key_calls_));
  BRUIT_CHECK(key_calls_.empty() || key_calls_.back() <= decided_keys_ + keys_.writer().staged());
  BRUIT_CHECK(writing_.has_value() == queue_.is_writing());
}

// --- What the strategy has produced ---

void Member::absorb(Time now, Output& output) {
  if (std::exchange(reported_self_, self()) != self()) output.events.push_back(Event::took_new_id);
  // A member that is loading shows no keys, and one whose disk is full fetches none.
  const bool is_stuck = keys_.awaits_journal() && health_ != JournalHealth::working;
  fences_.filter(outbox_, keys_.is_readable() && !is_stuck, now);
  append_to_feed(now);
  copies_.note_gaps(outbox_.gaps);
  if (is_durable_) {
    note_returned_values(output);
    queue_.take(outbox_, now);
    queue_.limit_learned(node_.retained_entries());
  }
  Outbox& passed = output.outbox;
  for (Gap& gap : outbox_.gaps) gap.position += passed.delivered.size();
  move_all(outbox_.sends, passed.sends);
  move_all(outbox_.delivered, passed.delivered);
  move_all(outbox_.delivered_ages, passed.delivered_ages);
  move_all(outbox_.gaps, passed.gaps);
  move_all(outbox_.gap_ages, passed.gap_ages);
  outbox_.clear();
  for (std::string& address : node_.take_dials()) output.dials.push_back(std::move(address));
}

// A value is durable before any peer gets it, so only a loss of stored data explains these.
void Member::note_returned_values(Output& output) {
  if (has_reported_returned_values_) return;
  const auto is_own = [this](const Entry& entry) { return entry.origin.node == self(); };
  const auto has_own = [this](const Gap& gap) {
    return gap.has_known_size() && gap.origin.node == self();
  };
  has_reported_returned_values_ =
      std::ranges::any_of(outbox_.learned, is_own) || std::ranges::any_of(outbox_.gaps, has_own);
  if (has_reported_returned_values_) output.events.push_back(Event::own_values_returned);
}

// --- The feed ---

void Member::append_to_feed(Time now) {
  feed_.append(outbox_, now);
  if (!outbox_.delivered.empty()) held_back_.reset();  // no value waits behind a gap
  const bool ends_with_gap =
      !outbox_.gaps.empty() && outbox_.gaps.back().position == outbox_.delivered.size();
  if (ends_with_gap && !held_back_) held_back_ = {feed_.end() - 1, now + gap_hold_max};
}

std::uint64_t Member::readable_end() const {
  return held_back_ ? std::max(held_back_->position, feed_.first()) : feed_.end();
}

// The log has the values of the feed and those that wait, so the feed needs no limits.
void Member::trim_feed(Time now) {
  const std::size_t retained = node_.retained_entries();
  feed_trim_at_ =
      feed_.trim_to(retained - std::min(retained, fences_.figures().waiting), age_max_, now);
}

// --- Publishing ---

// Deletes are exempt from the pause after a failed write. Otherwise a writer that retries on a full
// disk would renew the pause forever, and nobody could free space.
std::optional<Outcome> Member::reason_to_refuse(Time now, bool only_deletes) const {
  if (is_stopping_) return Outcome::stopped;
  if (node_.is_leaving()) return Outcome::leaving;
  if (health_ == JournalHealth::hanging) return Outcome::broken_journal;
  if (!only_deletes && !queue_.accepts(now)) return Outcome::broken_journal;
  return std::nullopt;
}

// Returns what the oldest waiting batch has to wait for, or nothing if the strategy has taken it.
// The journal's queue puts all values that it gets between two writes into one.
std::optional<Outcome> Member::try_to_submit(Time now) {
  // After a restart, the journal's id tells which of its uncounted entries are own ones.
  if (awaits_new_id()) return Outcome::slow_journal;
  publishes_.copy_waiting(submitting_);
  const bool is_admitted = node_.admit_all(submitting_, now, outbox_);
  if (is_admitted) submit_admitted(submitting_);
  submitting_.clear();
  return is_admitted ? std::nullopt : std::optional(Outcome::unconfirmed);
}

// `values` are the oldest waiting batch.
void Member::submit_admitted(std::span<const Value> values) {
  if (const std::optional<Value> fence = fences_.take_fence()) {
    node_.publish_admitted({&*fence, 1}, outbox_);
    publishes_.submit_fence(outbox_.own.back());
  }
  node_.publish_admitted(values, outbox_);
  publishes_.submit(outbox_.own);
}

// All waiting values share one fence, because no write is staged while they are submitted.
std::size_t Member::value_room(Time now) const {
  if (reason_to_refuse(now) || awaits_new_id()) return 0;
  const auto left = [this](std::size_t limit, std::size_t used) {
    return limit - std::min(limit, used + fences_.bytes_max());
  };
  const std::size_t waiting = publishes_.bytes() - publishes_.submitted_bytes();
  return std::min(left(std::min(unsynced_bytes_max_, pending_bytes_max_), publishes_.bytes()),
                  left(unreplicated_bytes_max_, node_.unreplicated_bytes() + waiting));
}

void Member::submit_waiting(Time now, Output& output) {
  if (!publishes_.has_waiting() || reason_to_refuse(now)) return;
  while (publishes_.has_waiting() && publishes_.submitted_bytes() < unsynced_bytes_max_) {
    if (try_to_submit(now)) break;
  }
  submit_at_ = now;
  absorb(now, output);
}

void Member::submit_values(Time now, Output& output) {
  submit_at_ = Time::max();
  if (!publishes_.has_waiting() && (is_durable_ || publishes_.submitted() == 0)) return;
  const std::optional<Outcome> reason = reason_to_refuse(now);
  while (publishes_.has_waiting()) {
    std::optional<Outcome> obstacle = reason;
    if (!obstacle) {
      const bool is_write_full = publishes_.submitted_bytes() >= unsynced_bytes_max_;
      obstacle = is_write_full ? Outcome::slow_journal : try_to_submit(now);
    }
    if (!obstacle) continue;
    // In memory there is room again when this batch is confirmed, below.
    const bool is_next_batch = !is_durable_ && obstacle == Outcome::slow_journal;
    if (is_next_batch || (!reason && now < publishes_.deadline())) {
      submit_at_ = is_next_batch ? now : publishes_.deadline();
      break;
    }
    publishes_.refuse(*obstacle);
  }
  absorb(now, output);
  if (!is_durable_ && publishes_.submitted() > 0) {
    confirm_values(publishes_.submitted(), now, output);
    if (publishes_.has_waiting()) submit_at_ = now;  // a sole member has room again
  }
  publishes_.complete(output.completions);
}

void Member::confirm_values(std::size_t count, Time now, Output& output) {
  std::uint64_t position = feed_.end();
  if (count > 0) hub_check_at_ = now + keys::timing::hub_check_delay;
  node_.confirm(count, now, outbox_);
  absorb(now, output);
  for (; count > 0 && position < feed_.end(); ++position) {
    const Entry* entry = feed_.at(position).entry();
    if (entry == nullptr || !publishes_.is_oldest_submitted(*entry)) continue;
    copies_.note_published(*entry);
    publishes_.decide({Outcome::published, feed_.cursor_at(position)});
    --count;
  }
  // A member that has left delivers nothing more.
  BRUIT_CHECK(count == 0 || node_.has_left());
  for (; count > 0; --count) publishes_.decide({Outcome::unknown});
}

}  // namespace bruit::core
