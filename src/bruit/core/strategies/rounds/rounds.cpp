#include "bruit/core/strategies/rounds/rounds.h"

#include "bruit/core/coverage_mark.h"

namespace bruit::core::rounds {
namespace {

// Returns the entries that the checkpoint retains. The origins interleave as in the journal, and
// the entries of each ascend, which a journal of format 1 does not guarantee.
std::vector<Item> retained_items(std::span<const Entry> entries, const JournalState& state,
                                 Time now) {
  std::map<Origin, std::uint64_t> first;
  for (const Checkpoint::Log& log : state.checkpoint.logs) first[log.origin] = log.first;
  std::map<Origin, std::vector<std::size_t>> places;
  std::vector<Item> items;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i].sequence < first[entries[i].origin]) continue;
    places[entries[i].origin].push_back(items.size());
    const Duration age = i < state.ages.size() ? state.ages[i] : Duration::zero();
    items.push_back({entries[i], now - age, Item::Source::journal});
  }
  std::vector<Item> ordered = items;
  for (const auto& [origin, own] : places) {
    std::vector<std::size_t> sorted = own;
    std::ranges::sort(sorted, {}, [&](std::size_t i) { return items[i].entry.sequence; });
    for (std::size_t i = 0; i < own.size(); ++i) ordered[own[i]] = items[sorted[i]];
  }
  return ordered;
}

}  // namespace

Rounds::Rounds(const StrategyOptions& options, const Members& members, Time start)
    : options_(options.rounds),
      members_(members),
      ranking_(members),
      has_journal_(options.journal.has_value()),
      writes_checkpoints_(has_journal_ && options.journal_state != nullptr),
      replica_({options_.retention, sweep_interval_of(options_), options_.message_size_max,
                writes_checkpoints_},
               ranking_, options.incarnation, start, effects_),
      peers_(options_, ranking_, options.incarnation + members.self().bits(), start),
      hub_(options_, replica_.store(), peers_),
      follower_(options_, replica_.store(), peers_),
      polled_at_(start),
      next_tick_(start) {
  BRUIT_CHECK(options.incarnation != unknown_incarnation);
  if (!options.journal) return;
  const JournalState none;
  const JournalState& state = writes_checkpoints_ ? *options.journal_state : none;
  const std::vector<Item> items = retained_items(*options.journal, state, start);
  for (const Item& item : items) {
    BRUIT_CHECK(members.admits(item.entry.origin.node));
    BRUIT_CHECK(item.entry.origin != (Origin{members.self(), options.incarnation}));
  }
  replica_.restore(state.checkpoint, items, start);
  if (options_.equal_values_are_one) restore_known(items, start);
}

// A journal of format 1 can have entries beyond a hole that no peer fills, and the kernel does not
// pass those on. The node repeats their values under its own origin, where they cause no duplicate.
// With a limited retention, it would make old values young again.
void Rounds::restore_known(const std::vector<Item>& items, Time now) {
  std::vector<Value> beyond_holes;
  for (const auto& [entry, born, source] : items) {
    if (entry.sequence < replica_.store().count_of(entry.origin)) {
      known_.insert(entry.value);
    } else {
      beyond_holes.push_back(entry.value);
    }
  }
  for (const Value& value : beyond_holes) {
    if (!known_.insert(value) || options_.retention != Retention{}) continue;
    const AgedEntry copy{replica_.prepare(value, 0, now)};
    replica_.merge({&copy, 1}, true, now);
  }
}

PublishResult Rounds::publish(Value value, Time now, Outbox& outbox) {
  if (value.bytes().size() > options_.message_size_max) return PublishResult::too_large;
  if (options_.equal_values_are_one && known_.contains(value)) return PublishResult::duplicate;
  const std::size_t waiting = unreplicated_bytes();
  if (replica_.store().size() + unconfirmed_.size() >= options_.log_limit ||
      (waiting > 0 && waiting + log_bytes(value) > unreplicated_max())) {
    BRUIT_MARK("rounds.K4.refuses-a-value");
    ++counters_.refused;
    if (!std::exchange(has_refused_, true)) next_tick_ = std::min(next_tick_, now);
    return PublishResult::refused;
  }
  Entry entry = replica_.prepare(std::move(value), unconfirmed_.size(), now);
  if (has_journal_) {
    unconfirmed_bytes_ += log_bytes(entry.value);
    outbox.own.push_back(entry);
    unconfirmed_.push(std::move(entry));
  } else {
    replica_.commit(std::move(entry), now);
    tick(now, outbox);
  }
  return PublishResult::accepted;
}

void Rounds::confirm(std::size_t count, Time now, Outbox& outbox) {
  for (; count > 0; --count) {
    unconfirmed_bytes_ -= log_bytes(unconfirmed_[0].value);
    replica_.commit(unconfirmed_.pop(), now);
  }
  tick(now, outbox);
}

void Rounds::withdraw() {
  unconfirmed_ = {};
  unconfirmed_bytes_ = 0;
}

void Rounds::set_members(std::span<const NodeId> by_rank, Time now, Outbox& outbox) {
  BRUIT_CHECK(members_.is_open());
  ranking_.assign(by_rank);
  peers_.on_new_members();
  tick(now, outbox);
}

void Rounds::synchronize(NodeId peer, Time now, Outbox& outbox) {
  if (members_.admits(peer)) peers_.request(peer);
  tick(now, outbox);
}

void Rounds::receive(NodeId from, const Message& message, Time now, Outbox& outbox) {
  std::visit(
      [&]<typename Kind>(const Kind& received) {
        if constexpr (requires { this->on(from, received, now); }) {
          if (!validate(received, from, members_)) {
            peers_.on_message(from, received.header, now);
            note_age(follower_.unconfirmed_age(now), now);
            const Route route = on(from, received, now);
            watch_lateness(route, from, now);
            settle(route, now, outbox, from);
            return;
          }
        }
        ++counters_.unexpected;
      },
      message);
}

void Rounds::merge(const Entries& entries, Time now) {
  if (entries) counters_.duplicates += replica_.merge(*entries, false, now);
}

Rounds::Route Rounds::on(NodeId from, const Gather& gather, Time now) {
  merge(gather.entries, now);
  hub_.on_gather(from, gather, !effects_.accepted.empty(), now);
  return Route::gather;
}

Rounds::Route Rounds::on(NodeId from, const Scatter& scatter, Time now) {
  merge(scatter.entries, now);
  if (from == peers_.hub()) {
    hub_.state.is_direct = scatter.direct;
    peers_.on_unreachable(scatter.suspected);
    follower_.on_scatter(scatter, now);
    return Route::scatter;
  }
  BRUIT_MARK("rounds.P3.hears-another-hub");
  peers_.check(from, now);
  if (!peers_.is_root()) peers_.check(peers_.hub(), now);
  return Route::exchange;
}

Rounds::Route Rounds::on(NodeId from, const Push& push, Time now) {
  merge(push.entries, now);
  const Entry* last =
      push.entries && !push.entries->empty() ? &push.entries->back().entry : nullptr;
  if (last != nullptr && last->sequence >= replica_.store().count_of(last->origin)) {
    BRUIT_MARK("rounds.F1.misses-a-push");
    peers_.check(from, now);
  }
  return Route::push;
}

Rounds::Route Rounds::on(NodeId from, const Exchange& exchange, Time now) {
  const bool was_bulk = peers_.at(from).sends_bulk;
  replica_.receive(from, exchange.body, now);
  peers_.on_exchange(from, exchange.body, now);
  if (from == peers_.hub()) follower_.on_exchange(exchange.body, now);
  return was_bulk || peers_.at(from).sends_bulk ? Route::bulk : Route::exchange;
}

void Rounds::settle(Route route, Time now, Outbox& outbox, std::optional<NodeId> from) {
  const std::size_t sends_before = outbox.sends.size();
  note_age(follower_.unconfirmed_age(now), now);
  const NodeId hub = peers_.hub();
  counters_.retried += peers_.settle(now);
  if (peers_.hub() != hub) change_hub();
  const bool is_from_hub = from == peers_.hub();
  forward(route, is_from_hub, now, outbox);
  run_rounds(is_from_hub, now, outbox);
  const std::size_t unreplicated = unreplicated_bytes();
  const Time kernel_at = replica_.tick(now);
  if (ranking_.count() > 1) counters_.expired_bytes += unreplicated - unreplicated_bytes();
  const Time poll_at = poll_for_release(now);
  send_exchanges(now, outbox);
  deliver(now, outbox);
  counters_.sent += outbox.sends.size() - sends_before;
  if (late_until_ <= now) late_until_ = timing::never;
  next_tick_ = std::min({kernel_at, poll_at, peers_.next_tick(), late_until_,
                         peers_.is_root() ? hub_.state.flush_at : follower_.next_tick()});
}

void Rounds::change_hub() {
  hub_.state.collect_at = hub_.state.flush_at = timing::never;
  hub_.state.median_deadlines.clear();
  const std::vector<Item> unconfirmed = follower_.on_new_hub();
  if (!peers_.is_root()) return;
  hub_.state.must_scatter = true;
  for (const Item& item : unconfirmed) hub_.state.fresh.push(item);
}

void Rounds::forward(Route route, bool is_from_hub, Time now, Outbox& outbox) {
  if (effects_.accepted.empty() && effects_.gaps.empty()) return;
  peers_.state.news_at = now;
  if (hub_.state.is_direct && route == Route::gather && !effects_.accepted.empty() &&
      effects_.accepted.front().source == Item::Source::client) {
    push(now, outbox);
    route = Route::push;
  }
  const bool goes_up = !peers_.is_root() && (!is_from_hub || route == Route::push);
  if (route == Route::push || route == Route::bulk || !effects_.gaps.empty()) {
    // Only the digest travels, and a neighbour that finds a difference starts an exchange.
    if (route == Route::push) {
      hub_.state.must_scatter = true;
    } else {
      hub_.flush_soon(now);
    }
    if (goes_up)
      follower_.expect_agreement(route == Route::push ? timing::period_direct : Duration(), now);
    return;
  }
  for (const Item& item : effects_.accepted) {
    if (peers_.state.has_followers) hub_.add(item, route == Route::exchange, now);
    if (goes_up) follower_.add(item, now);
  }
}

void Rounds::push(Time now, Outbox& outbox) {
  BRUIT_MARK("rounds.F1.pushes-directly");
  EntryQueue own;
  for (const Item& item : effects_.accepted) own.push(item);
  while (!own.empty()) {
    const Entries entries = share(own.take(options_.message_size_max), now);
    for (std::uint32_t rank = 0; rank < ranking_.count(); ++rank) {
      const NodeId to = ranking_.at(rank);
      if (to != ranking_.self()) outbox.send(to, Push{peers_.header_for(to, now), entries});
    }
  }
}

void Rounds::run_rounds(bool has_heard_hub, Time now, Outbox& outbox) {
  // A peer that learns of waiting entries from a truncated reply would chase them with requests.
  const bool at_once = std::ranges::any_of(effects_.sends, [](const auto& send) {
    return send.second.more && !send.second.entries.empty();
  });
  if (peers_.is_root()) {
    hub_.settle_as_root(at_once, now, outbox);
    return;
  }
  follower_.settle(at_once, now, outbox);
  if (hub_.has_news() && (has_heard_hub || follower_.size() == 0 || hub_.is_full() || at_once)) {
    hub_.scatter(follower_.relayed_schedule(now), now, outbox);
  }
}

Time Rounds::poll_for_release(Time now) {
  const anti_entropy::Store& store = replica_.store();
  const bool holds_up_publishers = store.unreplicated_bytes() > unreplicated_max() / 4 ||
                                   (store.unreplicated_bytes() > 0 && has_refused_);
  has_refused_ = has_refused_ && holds_up_publishers;
  if (!store.is_blocked() && !holds_up_publishers) return timing::never;
  // A root polls its followers in turn, because the disk of any one of them may be full.
  std::optional<NodeId> chosen;
  for (const auto& [node, peer] : peers_.state.peers) {
    if (peers_.is_root() ? !peer.is_served() : node != peers_.hub()) continue;
    if (peer.reply_due != timing::never) return timing::never;
    if (!chosen || peer.requested_at < peers_.at(*chosen).requested_at) chosen = node;
  }
  if (!chosen) return timing::never;
  if (now < polled_at_ + timing::replication_poll) return polled_at_ + timing::replication_poll;
  BRUIT_MARK("rounds.F8.polls-for-a-release");
  polled_at_ = now;
  peers_.request(*chosen);
  return timing::never;
}

void Rounds::send_exchanges(Time now, Outbox& outbox) {
  for (const NodeId peer : peers_.take_requests()) replica_.request(peer, now);
  for (auto& [to, exchange] : effects_.sends) {
    if (exchange.requested_at) peers_.on_request_sent(to, now);
    if (to == peers_.hub()) follower_.attach(exchange, now);
    peers_.at(to).awaits_scatter = false;  // the vector confirms its gather
    outbox.send(to, Exchange{peers_.header_for(to, now), std::move(exchange)});
  }
  effects_.sends.clear();
}

// An entry's age leaves out the time in transit, which the latest RTT sample shows.
void Rounds::watch_lateness(Route route, NodeId from, Time now) {
  const Peer& peer = peers_.at(from);
  const std::int64_t hops = route == Route::scatter ? 2 * peers_.layout().depth() : 1;
  const Duration transit =
      std::max((hops - 2) * peer.round_trip.one_way() + peer.sample, Duration::zero());
  for (const Item& item : effects_.accepted) note_age(now - item.born + transit, now);
}

void Rounds::note_age(Duration age, Time now) {
  if (age > options_.budget.worst) late_until_ = now + options_.budget.worst;
}

void Rounds::deliver(Time now, Outbox& outbox) {
  // A shell that clears only the lists it knows must not make the others grow.
  outbox.delivered_ages.resize(outbox.delivered.size());
  outbox.learned_ages.resize(outbox.learned.size());
  outbox.gap_ages.resize(outbox.gaps.size());
  for (const Duration age : std::exchange(effects_.gap_ages, {})) outbox.gap_ages.push_back(age);
  auto gap = effects_.gaps.begin();
  for (std::size_t i = 0; i <= effects_.accepted.size(); ++i) {
    for (; gap != effects_.gaps.end() && gap->position == i; ++gap) {
      outbox.gaps.push_back({gap->origin, gap->first, gap->end, outbox.delivered.size()});
    }
    if (i == effects_.accepted.size()) break;
    auto& [entry, born, source] = effects_.accepted[i];
    if (source == Item::Source::journal) continue;
    if (has_journal_ && source == Item::Source::peer) {
      outbox.learned.push_back(entry);
      outbox.learned_ages.push_back(now - born);
    }
    if (options_.equal_values_are_one && !known_.insert(entry.value)) continue;
    outbox.deliver(std::move(entry));
    outbox.delivered_ages.push_back(now - born);
  }
  for (const Value& value : effects_.dropped) known_.erase_copy(value);
  if (std::exchange(effects_.checkpoint_due, false) && writes_checkpoints_)
    outbox.checkpoint_due = true;
  effects_.accepted.clear();
  effects_.gaps.clear();
  effects_.dropped.clear();
}

std::size_t Rounds::unreplicated_max() const {
  return std::min(options_.unreplicated_bytes_max, options_.retention.bytes_max);
}

std::size_t Rounds::unreplicated_bytes() const {
  return replica_.store().unreplicated_bytes() + unconfirmed_bytes_;
}

Status Rounds::status(Time now) const {
  const anti_entropy::Store& store = replica_.store();
  return {.hub = peers_.hub(),
          .suspected = peers_.state.targets,
          .retained_entries = store.size(),
          .retained_bytes = store.bytes(),
          .oldest_age = store.size() > 0 ? now - store.oldest_born() : Duration::zero(),
          .origins = store.versions(false).size()};
}

std::size_t Rounds::pending() const {
  const std::size_t queued = std::max(hub_.state.fresh.size(), follower_.size());
  if (queued > 0 || replica_.store().size() == 0) return queued;
  return peers_.is_unsettled() || follower_.state.answer_due != timing::never ? 1 : 0;
}

bool Rounds::budget_met() const {
  const Peers::State& peers = peers_.state;
  const bool is_cut_off = !peers.targets.empty() && peers.news_at >= peers.search_began;
  return ranking_.count() == 1 ||
         (late_until_ == timing::never && !is_cut_off && hub_.plan().budget_met);
}

}  // namespace bruit::core::rounds
