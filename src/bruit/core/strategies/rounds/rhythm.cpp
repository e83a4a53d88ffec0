#include "bruit/core/strategies/rounds/rhythm.h"

#include <algorithm>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;

// How much before its parent's flush a gather should arrive. Guess: timers of an ordinary machine.
constexpr Duration early_arrival = milliseconds(2);
// R3. What is new within so small a margin waits for the next round. Measured: on 3d with
// Maelstrom's jitter another gather costs more than it saves.
constexpr Duration slight_margin = milliseconds(8);
// R6. Guess: a few rounds of challenge 3d, so that most acknowledgements ride on a gather.
constexpr Duration acknowledge_after = milliseconds(800);
// In a large cluster few nodes have something to gather in a round, and most would acknowledge by
// themselves: those wait longer.
constexpr std::uint32_t large_cluster = 64;
// R8. Guess: a busy machine's worst.
constexpr Duration freeze_at_least = milliseconds(100);

// R7. Nodes count what is late by the usual latency, but a value is everywhere only with the last
// scatter. Values come evenly through a round: so many of the early half are late after all.
std::uint64_t late_by_stragglers(std::uint64_t values, Duration period, const Hop& hop) {
  if (hop.straggle == Duration::zero() || period == Duration::zero()) return 0;
  BRUIT_MARK("rounds.R7.counts-with-stragglers");
  // What takes more than another hop is the business of the worst case.
  const Duration delay = std::min({hop.straggle, hop.mean, period / 2});
  const auto count = static_cast<std::int64_t>(values);
  return static_cast<std::uint64_t>((count * delay + period / 2) / period);
}

}  // namespace

// --- R1 ---

Plan Rhythm::plan(const Tree& tree) const {
  Plan plan = make_plan(budget_, tree.depth, tree.hop);
  if (const auto* root = std::get_if<RootState>(&state_)) {
    const Duration correction = root->median.correction(plan.period);
    if (correction != Duration::zero()) BRUIT_MARK("rounds.R7.the-median-is-corrected");
    plan = make_plan(budget_, tree.depth, tree.hop, correction);
  }
  if (plan.mode == Plan::Mode::direct && !may_send_straight_) {
    plan.mode = Plan::Mode::rounds;
    plan.budget_met = false;
  }
  return plan;
}

std::uint64_t Rhythm::count_late(Duration travel, Time now) const {
  return static_cast<std::uint64_t>(
      std::count_if(waiting_since_.begin(), waiting_since_.end(),
                    [&](Time since) { return now - since + travel > budget_.median; }));
}

// When a value that is new since then has to leave to be within the budget `hops` hops away.
Time Rhythm::latest_departure(Time since, Duration budget, std::int64_t hops,
                              const Tree& tree) const {
  return since + budget - hops * tree.hop.late - budget / 100;
}

void Rhythm::notice_freeze(const std::optional<Time>& wanted, Time now) {
  if (!wanted || now - *wanted <= freeze_at_least) return;
  BRUIT_MARK("rounds.R8.was-frozen");
  thawed_at_ = now;
  was_frozen_ = true;
}

// --- As a root ---

std::optional<Time> Rhythm::next_flush() const {
  const auto* root = std::get_if<RootState>(&state_);
  return root == nullptr ? std::nullopt : root->next_flush;
}

void Rhythm::on_gathered(std::uint64_t values, std::uint64_t late, Duration age, Time now) {
  auto& root = std::get<RootState>(state_);
  late = std::min(late, values);
  root.late_since_flush += late;
  const bool early = root.next_flush && *root.next_flush - now > period_ / 8;
  if (!early) {
    root.values_since_flush += values;
    return;
  }
  // It was not sent for this flush: what it did not count as late may become so here.
  root.values_since_flush += late;
  waiting_since_.insert(waiting_since_.end(), values - late, now - age);
}

bool Rhythm::on_news_at_root(Duration age, const Tree& tree, Time now) {
  auto& root = std::get<RootState>(state_);
  const Time latest = latest_departure(now - age, budget_.worst, tree.depth, tree);
  const bool can_be_in_time = latest + budget_.worst / 10 >= now;
  if (!root.next_flush) {
    // R2. Where there is no time for rounds, what comes at nearly the same time still goes
    // together, unless that would make it late.
    Time soonest = root.last_flush + tree.hop.late / 16;
    if (can_be_in_time) soonest = std::min(soonest, latest);
    if (soonest <= now) return true;
    BRUIT_MARK("rounds.R2.what-comes-together-goes-together");
    root.next_flush = root.announced_flush = soonest;
    return false;
  }
  // R4. Later than two lost messages in a row explain.
  const Duration repeat = 2 * tree.hop.late + RoundTrips::slack;
  if (age >= budget_.worst + 2 * repeat) {
    BRUIT_MARK("rounds.R4.later-than-losses-explain");
    // Many may bring such values at once: one flush for all of them.
    root.next_flush = std::min(*root.next_flush, now + tree.hop.late / 4);
  } else if (can_be_in_time && !tree.anybody_silent) {
    BRUIT_MARK("rounds.R4.flushes-early");
    root.next_flush = std::min(*root.next_flush, std::max(latest, now));
  }
  return false;
}

void Rhythm::flush(bool anything, const Tree& tree, Time now) {
  auto& root = std::get<RootState>(state_);
  const Duration travel = static_cast<std::int64_t>(tree.depth) * tree.hop.mean;
  const std::uint64_t values = root.values_since_flush + waiting_since_.size();
  const std::uint64_t late = root.late_since_flush + count_late(travel, now) +
                             late_by_stragglers(values, period_, tree.hop);
  root.median.add_round(values, late, root.next_flush ? now - root.last_flush : Duration::zero());
  root.values_since_flush = root.late_since_flush = 0;
  waiting_since_.clear();
  root.last_flush = now;
  // Nodes count on the flush that was announced: one that a late value brought forward by much does
  // not replace it, and none moves the rhythm.
  const bool announced = root.next_flush && root.announced_flush > now;
  const Time rhythm = announced ? root.announced_flush : now;
  root.next_flush.reset();
  if (!anything) return;
  const Plan current = plan(tree);
  period_ = current.period;
  if (current.mode != Plan::Mode::rounds) return;
  const bool much_too_early = rhythm - now > current.period / 32;
  root.announced_flush = much_too_early ? rhythm : rhythm + current.period;
  root.next_flush = root.announced_flush;
}

// --- As a child ---

std::optional<Time> Rhythm::gather_at() const {
  return if_child() == nullptr ? std::nullopt : if_child()->gather_at;
}

std::optional<Time> Rhythm::answer_due() const {
  return if_child() == nullptr ? std::nullopt : if_child()->answer_due;
}

void Rhythm::on_news_at_child(Duration age, Time now) {
  ChildState& child = this->child();
  child.oldest_news = std::min(child.oldest_news.value_or(now - age), now - age);
}

void Rhythm::take_phase(ChildState& child, const std::optional<Scatter::Phase>& told,
                        const Tree& tree, Time now) {
  child.phase.reset();
  if (!told) return;
  // How much a latency varies is not known from a few samples.
  const Duration margin =
      tree.parent.confirmed() ? 4 * tree.parent.spread() : tree.parent.smoothed() / 64;
  const Time last = now + told->collect_in - tree.parent.smoothed() - early_arrival;
  child.phase = Phase{.told_at = now,
                      .gather_at = last - margin,
                      .last_gather_at = margin > slight_margin ? last : last - margin,
                      .scatter_arrives = now + told->scatter_in,
                      .period = told->period};
}

// Otherwise gathers are always for a later round than the next. (Up to the root and back.)
bool Rhythm::has_time_for_answer(const Phase& phase, const Tree& tree) {
  return phase.period >= tree.hops_to_root * tree.parent.smoothed() + early_arrival;
}

// Which of the rounds from the announced one on is the first that a gather can still be in time
// for.
std::int64_t Rhythm::next_round(const Phase& phase, Time now) {
  const Duration late = now - phase.gather_at;
  if (late <= Duration::zero() || phase.period <= Duration::zero()) return 0;
  return (late + phase.period - Duration(1)) / phase.period;
}

Time Rhythm::next_gather(const Phase& phase, Time now) {
  return phase.gather_at + next_round(phase, now) * phase.period;
}

// When the first scatter comes that can answer a gather of then.
Time Rhythm::first_answer(const Phase& phase, Time gathered_at, const Tree& tree) {
  const Time earliest =
      gathered_at + tree.parent.smoothed() + early_arrival + 2 * tree.parent.deviation();
  const Duration late = earliest - phase.scatter_arrives;
  if (late <= Duration::zero() || phase.period <= Duration::zero()) return phase.scatter_arrives;
  return phase.scatter_arrives + (late + phase.period - Duration(1)) / phase.period * phase.period;
}

// R3
Time Rhythm::regular_departure(const ChildState& child, const Tree& tree, Time now) {
  const auto& phase = child.phase;
  if (!phase || now > phase->scatter_arrives + tree.parent_timeout) {
    // The answer to a gather that is under way will tell the phase.
    return child.answer_due.value_or(now);
  }
  if (now > phase->gather_at && now <= phase->last_gather_at) {
    BRUIT_MARK("rounds.R3.follows-within-the-margin");
    // One gather is cheaper than an early flush to everybody. Each halves what is left of the
    // margin, so their number grows only with the logarithm of the load.
    const Time halfway = now + (phase->last_gather_at - now) / 2;
    return std::min(child.gather_at.value_or(halfway), halfway);
  }
  if (now > phase->gather_at && has_time_for_answer(*phase, tree)) {
    BRUIT_MARK("rounds.R3.has-just-missed-it");
    // Otherwise the gather for it has left, and the scatter that answers it tells the next.
    return now == phase->told_at ? now : phase->scatter_arrives + RoundTrips::slack;
  }
  return std::max(next_gather(*phase, now), now);
}

void Rhythm::plan_gather(const Tree& tree, Time now) {
  ChildState& child = this->child();
  child.gather_at = regular_departure(child, tree, now);
  if (!child.oldest_news) return;
  // R4
  const std::int64_t hops = tree.hops_to_root + tree.depth;
  const Time latest = latest_departure(*child.oldest_news, budget_.worst, hops, tree);
  const bool is_too_late = latest + budget_.worst / 20 < now;
  if (is_too_late || *child.gather_at <= std::max(latest, now)) return;
  BRUIT_MARK("rounds.R4.gathers-early");
  const bool just_told = child.phase && now == child.phase->told_at;
  child.gather_at = just_told ? now : std::max(latest, now);
}

// When the answer to a gather that leaves now should have come.
Time Rhythm::answer_expected_by(const ChildState& child, bool asks, const Tree& tree, Time now) {
  const Duration there_and_back = tree.parent.smoothed();
  const Duration slack = tree.parent_timeout - there_and_back;
  if (asks) return now + there_and_back + slack;
  const auto& phase = child.phase;
  // Unasked, it goes up to the root and comes back.
  if (!phase || now >= phase->scatter_arrives) {
    return now + tree.hops_to_root * there_and_back + slack;
  }
  const bool just_told = now == phase->told_at && has_time_for_answer(*phase, tree);
  const std::int64_t rounds = just_told ? 0 : next_round(*phase, now);
  return phase->scatter_arrives + rounds * phase->period + slack;
}

Rhythm::Told Rhythm::gather(bool brings, bool asks, const Tree& tree, Time now) {
  ChildState& child = this->child();
  Told told;
  if (child.oldest_news) told.oldest_age = std::max(now - *child.oldest_news, Duration::zero());
  if (brings || asks) child.gathered_at = now;
  // What is overdue does not become less so by sending more.
  if (asks || (brings && !child.answer_due)) {
    child.answer_due = answer_expected_by(child, asks, tree, now);
    child.postponed = false;
  }
  const std::int64_t hops = tree.hops_to_root + tree.depth;
  told.late = static_cast<std::uint32_t>(count_late(hops * tree.hop.mean + early_arrival, now));
  waiting_since_.clear();
  child.oldest_news.reset();
  child.gather_at.reset();
  return told;
}

void Rhythm::on_scatter(const std::optional<Scatter::Phase>& phase, const Tree& tree, Time now) {
  ChildState& child = this->child();
  take_phase(child, phase, tree, now);
  if (child.phase) period_ = child.phase->period;
}

void Rhythm::on_answer(const Timestamps& times, const Answer& answer, const Tree& tree, Time now) {
  ChildState& child = this->child();
  // Whatever is still missing was sent later.
  if (answer.to_question) child.asked_again = child.postponed = false;
  if (!child.answer_due) return;
  if (answer.all) {
    child.answer_due.reset();
    child.postponed = child.asked_again = false;
  } else if (!child.asked_again && is_missing(child, times, tree)) {
    BRUIT_MARK("rounds.R5.the-answer-shows-that-the-gather-is-lost");
    child.answer_due = now;
  } else if (answer.progress || !child.postponed) {
    // It left before my gather came; a later one is the answer.
    BRUIT_MARK("rounds.R5.a-later-scatter-is-the-answer");
    child.postponed = true;
    const Time next = child.phase ? first_answer(*child.phase, child.gathered_at, tree)
                                  : now + tree.parent.smoothed();
    child.answer_due =
        std::max(*child.answer_due, next + tree.parent_timeout - tree.parent.smoothed());
  }
}

// R5. The parent last heard something that left before the gather, too long before it spoke for the
// gather to have been still under way then. How long that is a few samples cannot tell.
bool Rhythm::is_missing(const ChildState& child, const Timestamps& times, const Tree& tree) {
  if (!tree.parent.confirmed()) return false;
  if (!times.echo || !times.echo_held || *times.echo >= child.gathered_at) return false;
  const Duration slack = early_arrival / 2 + 4 * tree.parent.spread();
  return *times.echo + *times.echo_held > child.gathered_at + slack;
}

void Rhythm::expect_answer(const Tree& tree, Time now) {
  ChildState& child = this->child();
  if (!child.answer_due) child.answer_due = now + period() + tree.parent_timeout;
}

void Rhythm::ask_again() {
  BRUIT_MARK("rounds.R5.asks-again");
  child().answer_due.reset();
  child().asked_again = true;
}

// --- R6 ---

Duration Rhythm::acknowledgement_wait(std::uint32_t members) const {
  const Duration rounds = (members > large_cluster ? 4 : 2) * period();
  return std::max(acknowledge_after, rounds);
}

// --- For children ---

std::optional<Scatter::Phase> Rhythm::phase(Time now) const {
  if (const auto* root = std::get_if<RootState>(&state_)) {
    if (!root->next_flush) return std::nullopt;
    const Duration left = std::max(*root->next_flush - now, Duration::zero());  // it may be overdue
    return Scatter::Phase{left, left, period_};
  }
  const ChildState* child = if_child();
  if (child == nullptr || !child->phase) return std::nullopt;
  const Phase& phase = *child->phase;
  // What comes too late for this gather should come just in time for the next one.
  return Scatter::Phase{std::max(next_gather(phase, now) - now, Duration::zero()),
                        std::max(phase.scatter_arrives - now, Duration::zero()), phase.period};
}

Duration Rhythm::period() const {
  const ChildState* child = if_child();
  return child != nullptr && child->phase ? child->phase->period : period_;
}

void Rhythm::sanity_check() const {
  BRUIT_CHECK(period_ >= Duration::zero());
  if (const auto* root = std::get_if<RootState>(&state_)) {
    BRUIT_CHECK(!root->next_flush || *root->next_flush <= root->announced_flush);
  }
}

}  // namespace bruit::core
