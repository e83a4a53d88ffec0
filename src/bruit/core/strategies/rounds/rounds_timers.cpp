#include "bruit/core/strategies/rounds/rounds.h"

#include <algorithm>

#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// What was sent straight is named when it has been quiet for this long, or busy for that long. (A
// value that was lost in between shows as a gap before the next one of the same node.)
constexpr Duration compare_after_quiet = milliseconds(1500);
constexpr Duration compare_after_busy = seconds(20);
// Nobody that can be reached lacks anything for longer than this and eight times the worst budget.
// Guess: longer than whatever Rhythm and compare() should take.
constexpr Duration longest_lack = seconds(30);

}  // namespace

bool Rounds::expired(Timer which, Time now) const {
  return timers_[static_cast<std::size_t>(which)] <= now;
}

void Rounds::on_overdue_answer(Time now) {
  // Most likely only a message was lost, or late; unless the parent has never been heard.
  const Link& link = peer(*membership_.parent()).link;
  const bool known = link.peer_incarnation() != unknown_incarnation;
  if (known && rhythm_.would_ask_again()) {
    ask_parent_again();
    return;
  }
  BRUIT_MARK("rounds.R5.the-parent-is-silent");
  membership_.on_parent_silent(link.asked().value_or(now), now);
  follow_role(now);
}

// Never, unless it is a child that is served and owes an acknowledgement.
Time Rounds::child_overdue_at(NodeId child, const Link& link) const {
  const auto since = link.unacknowledged_since();
  if (!since || !membership_.is_served(child)) return never;
  const Duration usual = rhythm_.acknowledgement_wait(members_.count());
  const Duration clocks_differ = usual / 16;
  return *since + usual + clocks_differ + round_trips_.timeout(child) + RoundTrips::slack;
}

void Rounds::check_children(Time now) {
  for (const auto& [child, peer] : peers_) {
    if (child_overdue_at(child, peer.link) > now) continue;
    BRUIT_MARK("rounds.L3.a-child-is-silent");
    membership_.on_child_silent(child, now);
  }
}

void Rounds::ask_for_gaps(Time now) {
  for (auto& [id, sender] : peers_) {
    if (!sender.ask_for_gap_at || *sender.ask_for_gap_at > now) continue;
    sender.ask_for_gap_at.reset();
    if (!sender.link.has_gap(log_)) continue;
    const bool names = sender.link.misses_named(log_);
    if (id == membership_.parent()) {
      BRUIT_MARK("rounds.L3.asks-its-parent-for-a-gap");
      sender.link.ask_for_gap();
      gather_now({.asks = true, .digest = names});
    } else if (membership_.is_served(id)) {
      if (sender.gap_asked) {
        membership_.on_child_silent(id, now);
        continue;
      }
      BRUIT_MARK("rounds.L3.asks-a-child-for-a-gap");
      sender.link.ask_for_gap();
      scatters_[id].add({.digest = names});
      sender.gap_asked = true;
      sender.ask_for_gap_at = now + round_trips_.timeout(id);
    }
  }
}

void Rounds::name_soon(Time now) {
  if (!compare_at_) first_unnamed_ = now;
  last_push_ = now;
  compare_at_ = std::min(now + compare_after_quiet, first_unnamed_ + compare_after_busy);
}

// Something sent straight was overtaken by the next value of its node, and has not come since. The
// parent has it most likely; a root asks the node itself.
void Rounds::ask_for_overtaken(Time now) {
  while (!overtaken_.empty() && overtaken_[0].ask_at <= now) {
    const auto [origin, sequence, ask_at] = overtaken_.pop();
    if (log_.holds(origin, sequence)) continue;
    if (membership_.parent()) {
      gather_now({.asks = true, .digest = true});
    } else if (membership_.is_root() && origin.node != self()) {
      hellos_[origin.node].add({.asks = true, .digest = true});
    }
  }
}

void Rounds::compare(Time now) {
  const Time children_compared_by =
      last_push_ + compare_after_quiet + round_trips_.longest_timeout();
  if (compare_at_ && *compare_at_ <= now) {
    compare_at_.reset();
    if (membership_.is_searching()) {
      name_soon(now);
      return;
    }
    const bool asks = membership_.parent() &&
                      (log_.has_gap() || peer(*membership_.parent()).link.has_names(log_));
    if (asks) gather_now({.asks = true, .digest = log_.has_gap()});
    compare_children_at_ = children_compared_by;
  }
  if (!compare_children_at_ || *compare_children_at_ > now) return;
  compare_children_at_.reset();
  if (now - last_push_ < compare_after_quiet) {
    compare_children_at_ = children_compared_by;
    return;
  }
  for (const NodeId child : membership_.children()) {
    if (!membership_.is_silent(child) && peer(child).link.has_names(log_)) scatters_[child].add({});
  }
}

void Rounds::plan_timers() {
  timers_.fill(never);
  if (members_.count() == 1) return;
  Time next = never;
  // Of several times for one timer the earliest counts.
  const auto set = [&](Timer which, const std::optional<Time>& time) {
    if (!time) return;
    Time& timer = timers_[static_cast<std::size_t>(which)];
    timer = std::min(timer, *time);
    next = std::min(next, *time);
  };
  set(Timer::membership, membership_.next_tick());
  set(Timer::flush, rhythm_.next_flush());
  set(Timer::gather, rhythm_.gather_at());
  set(Timer::answer, rhythm_.answer_due());
  if (const auto parent = membership_.parent()) {
    if (const auto since = peer(*parent).link.owes_since()) {
      set(Timer::acknowledge, *since + rhythm_.acknowledgement_wait(members_.count()));
    }
  }
  for (const auto& [id, peer] : peers_) {
    set(Timer::child, child_overdue_at(id, peer.link));
    set(Timer::gap, peer.ask_for_gap_at);
  }
  if (!overtaken_.empty()) set(Timer::overtaken, overtaken_[0].ask_at);
  set(Timer::compare, compare_at_);
  set(Timer::compare, compare_children_at_);
  set(Timer::rest, rest_at_);
  set(Timer::insist, insist_at_);
  next_tick_ = next == never ? std::nullopt : std::optional(next);
}

// L3. Links remember what is owed, so it is sent and asked for even if Rhythm never says when.
void Rounds::insist() {
  insist_at_.reset();
  for (const NodeId child : membership_.children()) {
    Link& link = peer(child).link;
    if (membership_.is_silent(child) || link.first_owed(log_) >= insist_on_) continue;
    link.rewind();
    scatters_[child].add({});
  }
  if (membership_.parent()) ask_parent_again();
}

void Rounds::count_pending(Time now) {
  std::uint64_t owed_from = log_.size();
  std::uint64_t lacking_from = log_.size();  // to who can be reached
  const auto consider = [&](NodeId id) {
    const std::uint64_t first = peer(id).link.first_owed(log_);
    owed_from = std::min(owed_from, first);
    if (!membership_.is_silent(id)) lacking_from = std::min(lacking_from, first);
  };
  for (const NodeId child : membership_.children()) consider(child);
  if (const auto parent = membership_.parent()) consider(*parent);
  const auto above = layout_.parent(self());
  if (!membership_.parent() && above) consider(*above);
  pending_ = log_.size() - owed_from;

  const auto parent = membership_.parent();
  const bool waits = lacking_from < insist_on_ || (parent && peer(*parent).link.asked());
  if (!waits) {
    insist_on_ = log_.size();
    insist_at_.reset();
  }
  const bool anything = waits || lacking_from < log_.size();
  if (anything && !insist_at_) insist_at_ = now + longest_lack + 8 * options_.budget.worst;
}

}  // namespace bruit::core
