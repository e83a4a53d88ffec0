#include "bruit/core/strategies/rounds/rounds.h"

#include <algorithm>

#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Something may only have been overtaken: how long it may still be on its way.
constexpr Duration overtaken_slack = milliseconds(2);
// Guess: some thousand values a second. What is not noted is found by comparing.
constexpr std::size_t most_overtaken = 1'000;

}  // namespace

Link::Hearing Rounds::hear(Peer& sender, NodeId from, const Envelope& envelope, Time now) {
  const Incarnation before = sender.link.peer_incarnation();
  const Link::Hearing hearing =
      sender.link.hear(envelope, incarnation_, log_.size(), rhythm_.is_thawing(now), now);
  if (hearing == Link::Hearing::of_former_life) {
    if (sender.link.wants_challenge()) challenges_.push_back(from);
    return hearing;
  }
  if (sender.link.peer_incarnation() != before) {
    sender.asked = Time::min();
    sender.ask_for_gap_at.reset();
    sender.gap_asked = false;
    sender.answered.reset();
    if (before != unknown_incarnation) membership_.on_new_life(from, now);
  }
  std::optional<Time> echo;
  if (envelope.receiver == incarnation_) {
    membership_.on_met(from, now);
    echo = envelope.times.echo;
    // What was under way while this node was frozen tells nothing.
    const auto& held = envelope.times.echo_held;
    if (held && *echo <= now && *echo >= rhythm_.thawed_at()) {
      round_trips_.to(from).add(*echo, now, *held);
    }
  }
  membership_.on_heard(from, echo, now);
  // It does not know this life yet.
  if (hearing == Link::Hearing::for_another_life) hellos_[from].add({.digest = true});
  return hearing;
}

Rounds::Taken Rounds::take(NodeId from, const Envelope& envelope, const Sync& sync, Time now,
                           Outbox& outbox) {
  Peer& sender = peer(from);
  const Link::Hearing hearing = hear(sender, from, envelope, now);
  const bool lives = hearing != Link::Hearing::of_former_life;
  Taken taken{.counts = hearing == Link::Hearing::counts};
  taken.news = learn(sync.entries, lives ? from.index : Log::nobody, false, outbox);
  if (!taken.counts) return taken;
  taken.latest = sender.link.is_latest(envelope);
  const std::uint64_t acknowledged = sender.link.acknowledged();
  const bool asked = sender.link.asked().has_value();
  sender.link.read(envelope, sync, log_, now);
  taken.progress = sender.link.acknowledged() > acknowledged;
  taken.answers = asked && !sender.link.asked();
  watch_gap(sender, from, now);
  // L3. A digest that came late may leave something to be named again.
  const bool will_name = compare_at_ || compare_children_at_;
  if (sync.digest && !taken.latest && !will_name && sender.link.has_names(log_)) name_soon(now);
  return taken;
}

bool Rounds::learn(const EntryList& entries, std::uint32_t from, bool straight, Outbox& outbox) {
  if (!entries) return false;
  bool news = false;
  for (const Entry& entry : *entries) {
    if (!log_.add(entry, from, straight)) {
      ++counters_.duplicates;
      continue;
    }
    news = true;
    if (has_journal_) outbox.learned.push_back(entry);
    if (!options_.equal_values_are_one || known_.insert(entry.value)) outbox.deliver(entry);
  }
  return news;
}

void Rounds::on_answer(NodeId parent, const Envelope& envelope, const Taken& taken, Time now) {
  if (!taken.counts) return;
  const Link& link = peer(parent).link;
  const bool all = !link.unacknowledged_since() && !link.asked();
  rhythm_.on_answer(envelope.times, {taken.progress, taken.answers, all}, tree(), now);
}

void Rounds::watch_gap(Peer& sender, NodeId from, Time now) {
  if (!sender.link.gap_since()) {
    sender.ask_for_gap_at.reset();
    sender.gap_asked = false;
  } else if (!sender.ask_for_gap_at && !sender.gap_asked) {
    // Perhaps it was only overtaken.
    const Duration varies = 2 * round_trips_.to(from).deviation();
    sender.ask_for_gap_at = now + std::min(varies, RoundTrips::longest_wait) + overtaken_slack;
  }
}

// Something is new that this node's part of the tree lacks.
void Rounds::on_news(Duration age, Time now) {
  if (membership_.is_root()) {
    flush_ = rhythm_.on_news_at_root(age, tree(), now) || flush_;
  } else if (membership_.parent()) {
    rhythm_.on_news_at_child(age, now);
    replan_ = true;
  }
}

void Rounds::on(NodeId from, const Gather& gather, Time now, Outbox& outbox) {
  const Taken taken = take(from, gather.envelope, gather.sync, now, outbox);
  Peer& child = peer(from);
  if (taken.latest) {
    membership_.on_gather(from, gather.asks, now);
    follow_role(now);
  }
  const bool waits = taken.counts && gather.asks && gather.envelope.times.sent_at > child.asked;
  if (waits) {
    child.asked = gather.envelope.times.sent_at;
    child.link.peer_asks();
  }
  if (taken.counts && (gather.asks || gather.sync.gap)) {
    // It asks since what was sent to it did not come.
    if (gather.asks && !gather.sync.digest) child.link.rewind();
    scatters_[from].add({.digest = child.link.lacks_something()});
  }
  if (taken.news) {
    const Duration age = gather.oldest_age + round_trips_.to(from).one_way();
    if (membership_.is_root()) {
      rhythm_.on_gathered(gather.sync.entries->size(), gather.late, age, now);
    }
    on_news(age, now);
  } else if (taken.counts && waits_for_nothing_else(child.link)) {
    scatters_[from].add({});
  }
}

// For an acknowledgement: no flush will bring it soon.
bool Rounds::waits_for_nothing_else(const Link& child) const {
  return child.owes_since() && !rhythm_.next_flush();
}

void Rounds::on(NodeId from, const Scatter& scatter, Time now, Outbox& outbox) {
  const Taken taken = take(from, scatter.envelope, scatter.sync, now, outbox);
  if (from == membership_.parent()) {
    if (taken.latest) rhythm_.on_scatter(scatter.phase, tree(), now);
    on_answer(from, scatter.envelope, taken, now);
  }
  if (taken.latest) {
    membership_.on_scatter(from, scatter.standing, now);
    follow_role(now);
  }
  if (from == membership_.parent()) {
    const Link& link = peer(from).link;
    if (link.lacks_something()) {
      gather_now({.asks = true, .digest = true});
    } else if (scatter.sync.gap) {
      gather_now({});
    }
    replan_ = true;
  } else if (taken.news) {
    on_news(Duration::zero(), now);
  }
  if (membership_.parent()) scatter_to_children(false);
}

// M11. It asks again, and does not know of the last answer.
bool Rounds::parent_seems_deaf(const Hello& hello, Time now) {
  const auto parent = membership_.parent();
  if (!parent || !hello.asks) return false;
  auto& answered = peer(*parent).answered;
  const bool has_heard =
      hello.envelope.receiver == incarnation_ && hello.envelope.times.echo >= answered;
  if (!answered || has_heard) {
    answered = now;
    return false;
  }
  return now - *answered > RoundTrips::longest_wait && !rhythm_.answer_due();
}

void Rounds::on(NodeId from, const Hello& hello, Time now, Outbox& outbox) {
  const Taken taken = take(from, hello.envelope, hello.sync, now, outbox);
  if (from == membership_.parent()) {
    on_answer(from, hello.envelope, taken, now);
    if (parent_seems_deaf(hello, now)) {
      BRUIT_MARK("rounds.M11.its-parent-does-not-hear-it");
      gather_now({.asks = true});
    }
  }
  if (hello.asks && taken.counts) {
    hellos_[from].add({.asks = membership_.asks_back(from, hello.standing, now),
                       .digest = true,
                       .entries = hello.sync.digest != nullptr});
  }
  if (taken.latest) {
    membership_.on_hello(from, hello.standing, now);
    follow_role(now);
  }
  if (taken.news) {
    // From elsewhere: it was held up for long, and is passed on at once.
    const bool neighbour = membership_.is_served(from) || from == membership_.parent();
    on_news(neighbour ? Duration::zero() : 2 * options_.budget.worst + seconds(1), now);
  }
  if (taken.counts) reconcile(from, taken.news);
}

// What a neighbour in the tree lacks, or this node, now that a hello has told the difference.
void Rounds::reconcile(NodeId neighbour, bool brought_news) {
  Link& link = peer(neighbour).link;
  const bool is_owed = link.has_news(log_) || link.lacks_something() ||
                       (!brought_news && waits_for_nothing_else(link));
  if (membership_.is_served(neighbour) && is_owed) {
    scatters_[neighbour].add({.digest = link.lacks_something()});
  } else if (neighbour == membership_.parent() && link.lacks_something()) {
    gather_now({.asks = true, .digest = true});
  }
}

void Rounds::on(NodeId from, const Push& pushed, Time now, Outbox& outbox) {
  hear(peer(from), from, pushed.envelope, now);
  learn(pushed.entries, Log::nobody, true, outbox);
  name_soon(now);
  const Entry& first = pushed.entries->front();
  if (first.sequence == 0 || log_.holds(first.origin, first.sequence - 1)) return;
  if (overtaken_.size() >= most_overtaken) return;
  // Perhaps it goes through the tree, since there was time for a round then.
  const Duration wait = std::max(RoundTrip::assumed, options_.budget.worst);
  overtaken_.push({first.origin, first.sequence - 1, now + wait});
}

void Rounds::on(NodeId from, const Seek& seek, Time now, Outbox&) {
  if (hear(peer(from), from, seek.envelope, now) == Link::Hearing::counts) {
    membership_.on_seek(from, seek, now);
  }
}

}  // namespace bruit::core
