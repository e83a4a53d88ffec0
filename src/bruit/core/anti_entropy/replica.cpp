#include "bruit/core/anti_entropy/replica.h"

#include "bruit/core/anti_entropy/reply.h"
#include "bruit/core/anti_entropy/restore.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {
namespace {

// Between half an interval and one and a half, so that members that start together do not all sweep
// at the same moment. The number of choices is prime, so the delay says nothing about the peer that
// the same rotation selects.
Duration delay_of_first_sweep(Duration interval, std::uint64_t rotation) {
  constexpr int slices = 1024;
  constexpr std::uint64_t choices = 1021;
  return interval / slices * (slices / 2 + static_cast<int>(rotation % choices));
}

}  // namespace

Replica::Replica(const Options& options, const Ranking& members, Incarnation incarnation,
                 Time start, Effects& effects)
    : options_(options),
      members_(members),
      effects_(effects),
      store_(options.retention, options.writes_checkpoints, effects),
      publisher_({members.self(), incarnation}, store_),
      catch_up_(store_, options.message_size_max),
      survey_(store_, members),
      rotation_(digest_term(publisher_.current(), 1) >> 8),
      sweep_at_(start + delay_of_first_sweep(options.sweep_interval, rotation_)),
      bulk_gate_(mix(rotation_)) {}

std::vector<Item> Replica::restore(std::span<const Entry> entries, const JournalState& state,
                                   Time now) {
  std::vector<Item> items = anti_entropy::restore(entries, state, now, store_, publisher_);
  report_old_journal(state.checkpoint);
  return items;
}

// Members of release 0.3 forgot origins after a horizon, so those of a longer absence may be
// unknown to every member by now.
void Replica::report_old_journal(const Checkpoint& checkpoint) {
  const auto own = std::ranges::find(checkpoint.contacts, members_.self(), &Contact::member);
  if (own == checkpoint.contacts.end()) return;
  effects_.checkpoint_due = true;  // it replaces the contacts, so only this start reads them
  if (own->heard <= options_.retention.horizon) return;
  effects_.gaps.push_back({.origin = {members_.self()}});
  effects_.gap_ages.emplace_back();
}

// The origins in which a cluster is publishing all fit into the list.
Summary Replica::summary() const {
  const std::size_t listed_max = options_.listed_origins_max;
  return {store_,
          listed_max * (1 + 2 * std::size_t{members_.count()} / Options{}.listed_origins_max),
          standing_ != Standing::leaving};
}

std::size_t Replica::merge(std::span<const AgedEntry> entries, bool requested, Time now) {
  // A log that cannot drop its oldest entry stops at twice its limit, except for what it asks for.
  const bool is_full = store_.is_blocked() && store_.bytes() / 2 > options_.retention.bytes_max;
  if (is_full && !requested) return 0;
  std::size_t duplicates = 0;
  for (const auto& [entry, age, link] : entries) {
    publisher_.observe(entry.origin, entry.sequence + 1, unknown_checksum, now);
    const Time born = store_.born_at_handover(now - clamp_age(age), now);
    const bool is_duplicate = publisher_.is_writing(entry.origin)
                                  ? entry.sequence < store_.count_of(entry.origin)
                                  : !store_.add({entry, born, Item::Source::peer, link}, now);
    if (is_duplicate) ++duplicates;
  }
  return duplicates;
}

void Replica::receive(NodeId from, const Exchange& message, Time now) {
  const std::uint64_t digest = store_.digest();
  for (const Version& theirs : *message.versions) {
    publisher_.observe(theirs.origin, theirs.count, theirs.checksum, now);
  }
  survey_.on_message(from, message, now);
  for (const Skip& skip : message.skips) {
    publisher_.observe(skip.origin, skip.end, skip.checksum, now);
    if (publisher_.is_writing(skip.origin) || survey_.holds_back(from, skip, now)) continue;
    store_.skip(skip, now);
  }
  merge(message.entries, message.reply_to.has_value(), now);
  for (const Version& theirs : *message.versions) store_.compare(theirs, now);
  catch_up_.on_message(from, message, store_.digest() != digest, now);
  if (message.reply_to) {
    bulk_gate_.on_reply(from, message);
    prepare_handover(now);
    const bool may_inherit = !heirs_ || std::ranges::contains(*heirs_, from);
    if (handover_ && may_inherit) handover_->on_reply(store_, message, now);
  }
  if (message.requested_at) answer(from, message, now);
}

void Replica::answer(NodeId peer, const Exchange& request, Time now) {
  const bool is_admitted = bulk_gate_.admits(peer, request);
  if (!is_admitted) BRUIT_MARK("rounds.R9.withholds-entries");
  const auto wanted = std::min<std::uint64_t>(request.bytes_max, options_.message_size_max);
  Exchange reply =
      reply_to(request, store_, summary(), is_admitted ? static_cast<std::size_t>(wanted) : 0, now);
  reply.is_withheld = !is_admitted;
  reply.serial = bulk_gate_.number_reply(peer, payload_bytes(reply));
  effects_.sends.emplace_back(peer, std::move(reply));
}

void Replica::request(NodeId peer, Time now) {
  send_request({peer}, catch_up_.is_waiting() ? 0 : catch_up_.first_window(), false, now);
}

void Replica::send_request(const CatchUp::Step& step, std::size_t bytes_max, bool continues,
                           Time now) {
  const Summary rows = summary();
  const bool is_complete = step.origins.empty() && step.range.is_whole() && rows.lists_everything();
  // Messages that list every row have the same list, so one serves for all that goes to the peer.
  auto& sends = effects_.sends;
  const bool is_shared = is_complete && !sends.empty() && sends.front().first == step.peer &&
                         !sends.front().second.is_partial;
  Exchange& request =
      is_shared ? sends.front().second : sends.emplace_back(step.peer, Exchange{}).second;
  if (!step.origins.empty()) {
    rows.ask_for_origins(step.origins, request);
  } else if (!is_shared) {
    rows.ask_for_range(step.range, request);
  }
  request.requested_at = now;
  request.bytes_max = std::max<std::uint64_t>(request.bytes_max, bytes_max);
  request.continues = request.continues || continues;
  request.serial_echo = bulk_gate_.echo_for(step.peer);
}

Time Replica::tick(Time now) {
  const bool is_alone = standing_ == Standing::listed && members_.count() == 1;
  if (is_alone || standing_ == Standing::sole) store_.confirm_all(now);
  const Time trim_at = store_.trim(now);
  prepare_handover(now);
  send_due_requests(now);
  if (now >= sweep_at_) sweep(now);
  return std::min({trim_at, sweep_at_, catch_up_.deadline(), survey_.next_tick()});
}

void Replica::send_due_requests(Time now) {
  for (const NodeId peer : survey_.take_peers_to_ask()) {
    send_request({peer, survey_.origins()}, 0, true, now);
  }
  catch_up_.expire(now);
  if (survey_.is_running(now)) return;
  if (const auto step = catch_up_.next_step(summary(), now)) {
    send_request(*step, catch_up_.window(), true, now);
  }
  for (const NodeId peer : survey_.take_peers_to_retry(now)) request(peer, now);
}

void Replica::sweep(Time now) {
  sweep_at_ = now + options_.sweep_interval;
  store_.start_period();
  catch_up_.forget_silent_peers();
  bulk_gate_.forget_all_but(members_);
  if (members_.count() == 1) return;
  BRUIT_MARK("rounds.R3.sweeps");
  const auto other = static_cast<std::uint32_t>(++rotation_ % (members_.count() - 1));
  const NodeId peer = members_.at(other < members_.rank_of(members_.self()) ? other : other + 1);
  send_request({peer}, catch_up_.first_window(), false, now);
}

// A node that is staying, even for a moment, may have become an heir, so its handover starts anew.
void Replica::set_standing(Standing standing) {
  standing_ = standing;
  if (standing != Standing::leaving) handover_.reset();
}

void Replica::prepare_handover(Time now) {
  if (standing_ != Standing::leaving || (handover_ && !handover_->is_outdated(store_))) return;
  if (publisher_.pending() == 0 && store_.unreplicated_bytes() == 0) handover_.emplace(store_, now);
}

Checkpoint Replica::begin_checkpoint(bool is_partial, Time now) {
  is_partial = is_partial && options_.writes_checkpoints;
  return {.logs = store_.begin_checkpoint(is_partial, now),
          .contacts = {},
          .latest_own = publisher_.latest(),
          .is_partial = is_partial};
}

}  // namespace bruit::core::anti_entropy
