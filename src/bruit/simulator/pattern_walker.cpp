#include "bruit/simulator/pattern_walker.h"

#include <algorithm>
#include <utility>

#include "bruit/basics/random.h"
#include "bruit/basics/sort_by.h"
#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

// Keeps `wanted` of both lists together, each with the same chance (selection sampling).
void keep_sample(std::size_t wanted, Random random, Pattern& next, std::vector<Arrival>& held) {
  std::size_t left = next.size() + held.size();
  const auto is_left_out = [&](const auto&) {
    if (random.below(left--) >= wanted) return true;
    --wanted;
    return false;
  };
  std::erase_if(next, is_left_out);
  std::erase_if(held, is_left_out);
}

}  // namespace

std::size_t faults_in(const Pattern& pattern) {
  return static_cast<std::size_t>(std::count_if(
      pattern.begin(), pattern.end(),
      [](const Deviation& deviation) { return deviation.kind() != DeviationKind::value; }));
}

void PatternWalker::Tally::add(Tally&& other, std::size_t failing_kept) {
  auxiliary_runs += other.auxiliary_runs;
  counted += other.counted;
  cut_short = cut_short || other.cut_short;
  PlacementSummary& sum = summary;
  PlacementSummary& more = other.summary;
  for (auto& pattern : more.failing_patterns) {
    if (sum.failing_patterns.size() < failing_kept) {
      sum.failing_patterns.push_back(std::move(pattern));
    }
  }
  for (std::size_t i = 0; i < more.runs_by_deviations.size(); ++i) {
    sum.runs_by_deviations[i] += more.runs_by_deviations[i];
  }
  sum.ends.merge(more.ends);
  sum.failing += more.failing;
  for (auto& failure : more.failures) {
    const auto known =
        std::find_if(sum.failures.begin(), sum.failures.end(),
                     [&](const FailureCount& one) { return one.kind == failure.kind; });
    if (known == sum.failures.end()) {
      sum.failures.push_back(std::move(failure));
    } else {
      known->runs += failure.runs;
    }
  }
  sum.died_runs += more.died_runs;
  sum.died += more.died;
  sum.gaps += more.gaps;
  if (sum.needed_sweep == 0) sum.first_needed_sweep = std::move(more.first_needed_sweep);
  sum.needed_sweep += more.needed_sweep;
  if (more.worst_recovery > sum.worst_recovery) {
    sum.worst_recovery = more.worst_recovery;
    sum.worst_recovery_of = std::move(more.worst_recovery_of);
  }
  if (more.most_messages > sum.most_messages) {
    sum.most_messages = more.most_messages;
    sum.most_messages_of = std::move(more.most_messages_of);
  }
}

PatternWalker::PatternWalker(const ExploreOptions& options, const Deviations& deviations,
                             Placement placement, Mode mode)
    : options_(options),
      deviations_(deviations),
      placement_(placement),
      mode_(mode),
      runner_(options, deviations, placement),
      events_(static_cast<std::uint32_t>(options.simulation.test.load.nodes.size())),
      without_message_(events_) {}

PatternWalker::Tally PatternWalker::walk(const Pattern& begin, Lacking lacking,
                                         std::uint64_t runs_most, const Control& control) {
  BRUIT_CHECK(control.stopped != nullptr);
  tally_.emplace(placement_, options_.deviations);
  control_ = &control;
  runs_left_ = runs_most;
  pattern_ = begin;
  ended_ = false;
  visit(lacking);
  return *std::exchange(tally_, std::nullopt);
}

std::pair<Pattern, PatternWalker::Tally> PatternWalker::first_choices(Lacking lacking,
                                                                      std::uint64_t runs_most,
                                                                      const Control& control) {
  tally_.emplace(placement_, options_.deviations);
  control_ = &control;
  runs_left_ = runs_most;
  Pattern next = choices(lacking);
  return {std::move(next), *std::exchange(tally_, std::nullopt)};
}

void PatternWalker::visit(Lacking lacking) {
  if (ended_ || control_->stopped()) {
    ended_ = true;
    return;
  }
  if (lacking.none()) {
    judge();
    return;
  }
  const Pattern next = choices(lacking);
  for (const Deviation& deviation : next) {
    pattern_.push_back(deviation);
    visit(lacking.after(deviation));
    pattern_.pop_back();
    if (ended_) return;
  }
}

void PatternWalker::judge() {
  if (mode_ == Mode::count) {
    ++tally_->counted;
    if (control_->on_counted) control_->on_counted(pattern_);
    return;
  }
  if (may_run()) record(runner_.run(pattern_));
}

bool PatternWalker::may_run() {
  if (runs_left_ == 0) {
    tally_->cut_short = true;
    ended_ = true;
    return false;
  }
  --runs_left_;
  return true;
}

void PatternWalker::record(const SimulationResult& result) {
  PlacementSummary& sum = tally_->summary;
  ++sum.runs_by_deviations[faults_in(pattern_)];
  sum.ends.add(result.trace_hash);
  if (result.invariants.died > 0) ++sum.died_runs;
  sum.died += result.invariants.died;
  const auto& recovery = result.invariants.converged_after_last_heal;
  if (recovery > sum.worst_recovery) {
    sum.worst_recovery = recovery;
    sum.worst_recovery_of = pattern_;
  }
  if (result.net.servers.send_count > sum.most_messages) {
    sum.most_messages = result.net.servers.send_count;
    sum.most_messages_of = pattern_;
  }
  sum.gaps += result.invariants.gaps;
  const auto failure = failure_in(result);
  if (!failure && runner_.needed_sweep(pattern_, result) && ++sum.needed_sweep == 1) {
    sum.first_needed_sweep = pattern_;
  }
  if (failure) {
    ++sum.failing;
    count(sum.failures, *failure);
    if (sum.failing_patterns.size() < options_.failing_kept) {
      sum.failing_patterns.push_back(pattern_);
    }
    if (!options_.keep_going) ended_ = true;
  }
  control_->on_run(failure.has_value());
}

void PatternWalker::count(std::vector<FailureCount>& failures, const FailureKind& kind) const {
  const auto known = std::find_if(failures.begin(), failures.end(),
                                  [&](const FailureCount& one) { return one.kind == kind; });
  if (known == failures.end()) {
    failures.push_back({kind, 1, pattern_});
  } else {
    ++known->runs;
  }
}

Pattern PatternWalker::choices(Lacking lacking) {
  events_.clear();
  ++tally_->auxiliary_runs;
  const SimulationResult result = runner_.run(pattern_, &events_);
  Pattern next;
  if (mode_ == Mode::judge && failure_in(result)) {
    // Otherwise it was judged before, as a pattern of fewer deviations.
    if (lacking.value && lacking.deviations == 0 && may_run()) record(result);
    return next;
  }
  const KindSet kinds = allowed(lacking);
  std::optional<Place> last;
  if (!pattern_.empty()) last = place_of(pattern_.back());
  Reach reach(options_.reach);
  reach.add(Duration::zero());  // the nodes start
  for (const TimedOperation& operation : runner_.load()) reach.add(operation.at);
  deviations_.add_changes(pattern_, reach);
  deviations_.choices(events_, pattern_, kinds, reach, next);
  std::vector<Arrival> held;
  if ((kinds & set_of(DeviationKind::hold)) != 0) held = may_be_held(reach, last);
  // Drawn from the run itself, so it makes no difference which thread or shard comes here.
  if (last && options_.sample) {
    keep_sample(*options_.sample, Random(result.seed, result.trace_hash), next, held);
  }
  for (const Arrival& arrival : held) add_releases(arrival, next);
  sort_by(next, [](const Deviation& deviation) { return place_of(deviation); });
  return next;
}

KindSet PatternWalker::allowed(Lacking lacking) const {
  KindSet kinds = 0;
  if (lacking.value) kinds |= set_of(DeviationKind::value);
  if (lacking.deviations == 0) return kinds;
  kinds |= options_.all_kinds();
  for (const KindLimit& limit : options_.kinds) {
    const auto used = std::count_if(pattern_.begin(), pattern_.end(), [&](const Deviation& one) {
      return (limit.kinds & set_of(one.kind())) != 0;
    });
    if (static_cast<unsigned>(used) >= limit.most) kinds &= static_cast<KindSet>(~limit.kinds);
  }
  return kinds;
}

std::vector<Arrival> PatternWalker::may_be_held(const Reach& reach,
                                                const std::optional<Place>& last) const {
  std::vector<Arrival> held;
  for (const Arrival& arrival : events_.arrivals()) {
    const Deviation late{arrival.at, MessageLate{arrival.message, {}, {}}};
    if (reach.contains(arrival.at) && (!last || *last < place_of(late))) held.push_back(arrival);
  }
  return held;
}

void PatternWalker::add_releases(const Arrival& arrival, Pattern& next) {
  pattern_.push_back({arrival.at, MessageLost{arrival.message}});
  without_message_.clear();
  ++tally_->auxiliary_runs;
  runner_.run(pattern_, &without_message_);
  pattern_.pop_back();
  for (const auto& [at, until] : releases(without_message_, arrival)) {
    next.push_back({arrival.at, MessageLate{arrival.message, at, until}});
  }
}

}  // namespace bruit::workbench
