#include "bruit/core/anti_entropy/replica.h"

#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {

Replica::Replica(const Options& options, const Ranking& members, Incarnation incarnation,
                 Time start, Effects& effects)
    : options_(options),
      members_(members),
      effects_(effects),
      store_(members.self(), options.retention, effects),
      origin_{members.self(), incarnation},
      rotation_(digest_term(origin_, 1) >> 8),
      started_(start),
      sweep_at_(start + options.sweep_interval / 1024 * static_cast<int>(512 + rotation_ % 1021)),
      first_window_(std::min(timing::first_reply_bytes, options.message_size_max)),
      window_(first_window_) {}

void Replica::restore(const Checkpoint& checkpoint, const std::vector<Item>& items, Time now) {
  store_.restore(checkpoint, items, now);
  for (const auto& [member, started, heard] : checkpoint.contacts) {
    if (member == origin_.node) started_ = now - started;
    if (member != origin_.node) contacts_[member] = {now - started, now - heard};
  }
}

Entry Replica::prepare(Value value, std::size_t unconfirmed, Time now) {
  if (unconfirmed == 0 && store_.is_quiet(origin_, now)) {
    BRUIT_MARK("rounds.K5.starts-a-new-origin");
    origin_.incarnation = mix(origin_.incarnation) >> 11 | 1;  // exact as a JSON number
  }
  return {origin_, store_.count_of(origin_) + unconfirmed, std::move(value)};
}

std::size_t Replica::merge(std::span<const AgedEntry> entries, bool requested, Time now) {
  const Retention& limits = options_.retention;
  if (!requested && store_.is_blocked() && store_.bytes() / 2 > limits.bytes_max) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(entries, [&](const AgedEntry& of) {
    return of.age < limits.horizon && !store_.add({of.entry, now - of.age, Item::Source::peer});
  }));
}

// A reply and a request to one peer share a message.
Exchange& Replica::message_to(NodeId peer) {
  auto& sends = effects_.sends;
  if (!sends.empty() && sends.front().first == peer) return sends.front().second;
  Shared<Versions> versions(store_.versions(options_.writes_checkpoints));
  return sends.emplace_back(peer, Exchange{.versions = std::move(versions)}).second;
}

void Replica::send_request(NodeId peer, std::uint64_t bytes_max, Time now) {
  Exchange& request = message_to(peer);
  request.requested_at = now;
  request.bytes_max = std::max(request.bytes_max, bytes_max);
}

void Replica::receive(NodeId from, const Exchange& message, Time now) {
  for (const Skip& skip : message.skips) store_.skip(skip, now);
  merge(message.entries, message.reply_to.has_value(), now);
  release(*message.versions);
  const bool has_stalled = message.reply_to && !end_catch_up(from, message, now);
  if (store_.covers(*message.versions)) {
    if (message.reply_to) merge_contacts(message.contacts, std::min(*message.reply_to, now), now);
  } else if (!has_stalled && (message.requested_at || message.more)) {
    std::erase_if(ahead_, [&](const auto& peer) { return peer.first == from; });
    ahead_.emplace(message.more ? ahead_.end() : ahead_.begin(), from, message.versions);
  }
  if (!message.requested_at) return;
  Exchange& reply = message_to(from);
  reply.reply_to = message.requested_at;
  reply.contacts = contacts(now);
  const auto bytes_max = std::min<std::uint64_t>(message.bytes_max, options_.message_size_max);
  store_.fill(reply, *message.versions, static_cast<std::size_t>(bytes_max), now);
}

// Returns false if the catch-up has made no progress. A reply to a later request also ends it.
bool Replica::end_catch_up(NodeId from, const Exchange& reply, Time now) {
  const Time asked = *reply.reply_to;
  if (reply.more && !reply.entries.empty()) {
    const Duration took = std::clamp(now - asked, Duration(), timing::catch_up_patience_max);
    patience_ = std::clamp(2 * took, timing::catch_up_step, timing::catch_up_patience_max);
    window_ = took < timing::catch_up_step ? 2 * window_ : window_ / 2;
    window_ = std::clamp(window_, first_window_, options_.message_size_max);
  }
  if (!catch_up_ || catch_up_->peer != from || asked < catch_up_->requested_at) return true;
  const CatchUp ended = *std::exchange(catch_up_, std::nullopt);
  return ended.digest != store_.digest() || asked > ended.requested_at;
}

Time Replica::tick(Time now) {
  if (members_.count() == 1) release(store_.versions(false));
  const Time trim_at = store_.trim(origin_, now);
  if (catch_up_ && now >= catch_up_->requested_at + patience_) catch_up_.reset();
  for (; !catch_up_ && !ahead_.empty(); ahead_.pop_back()) {
    const auto& [peer, versions] = ahead_.back();
    if (store_.covers(*versions)) continue;
    BRUIT_MARK("rounds.S2.catches-up");
    catch_up_ = {peer, now, store_.digest()};
    send_request(peer, window_, now);
  }
  if (now >= sweep_at_) sweep(now);
  return std::min({trim_at, sweep_at_, catch_up_ ? catch_up_->requested_at + patience_ : trim_at});
}

void Replica::sweep(Time now) {
  sweep_at_ = now + options_.sweep_interval;
  store_.clear_early_entries();
  const Duration horizon = options_.retention.horizon;
  std::erase_if(contacts_, [&](auto& seen) { return (now - seen.second.heard) / 3 >= horizon; });
  if (horizon != Retention::forever) effects_.checkpoint_due = true;
  if (members_.count() == 1) return;
  BRUIT_MARK("rounds.S3.sweeps");
  const auto other = static_cast<std::uint32_t>(++rotation_ % (members_.count() - 1));
  const NodeId peer = members_.at(other < members_.rank_of(origin_.node) ? other : other + 1);
  send_request(peer, first_window_, now);
}

std::vector<Contact> Replica::contacts(Time now) const {
  if (options_.retention.horizon == Retention::forever) return {};
  std::vector<Contact> list{{origin_.node, now - started_, Duration()}};
  for (const auto& [member, seen] : contacts_) {
    if ((now - seen.heard) / 2 >= options_.retention.horizon) continue;
    list.push_back({member, now - seen.started, now - seen.heard});
  }
  return list;
}

// Ages count from `as_of`, when the request left, so time in transit never refreshes a contact.
void Replica::merge_contacts(const std::vector<Contact>& theirs, Time as_of, Time now) {
  const Duration horizon = options_.retention.horizon;
  std::optional<NodeId> separated;
  for (const Contact& contact : theirs) {
    if (contact.member == origin_.node) continue;
    const Seen latest{as_of - contact.started, as_of - contact.heard};
    Seen& seen = contacts_[contact.member];
    const Time before = std::max({seen.heard, latest.started, started_});
    if (now - before > horizon && latest.heard - before > horizon / 8) separated = contact.member;
    if (latest.heard > seen.heard) seen = latest;
  }
  if (!separated) return;
  BRUIT_MARK("rounds.K6.reports-a-gap-of-unknown-size");
  effects_.gap_ages.emplace_back();
  effects_.gaps.push_back({.origin = {*separated}, .position = effects_.accepted.size()});
  effects_.checkpoint_due = true;
}

}  // namespace bruit::core::anti_entropy
