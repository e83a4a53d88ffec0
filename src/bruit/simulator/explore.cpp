#include "bruit/simulator/explore.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "bruit/basics/parallel.h"
#include "bruit/simulator/pattern_walker.h"

namespace bruit::workbench {
namespace {

using Tally = PatternWalker::Tally;
using Control = PatternWalker::Control;
using Lacking = PatternWalker::Lacking;

// With more nodes a single deviation has thousands of variants.
constexpr std::size_t nodes_most = 10;

void check(const ExploreOptions& options) {
  const TestOptions& test = options.simulation.test;
  const std::size_t nodes = test.load.nodes.size();
  if (nodes < 2 || nodes > nodes_most) {
    throw std::invalid_argument(
        fmt::format("cannot explore {} nodes; expected 2 to {}, because the search is exhaustive",
                    nodes, nodes_most));
  }
  if (test.environment.latency <= just ||
      test.environment.latency_distribution != LatencyDistribution::constant ||
      test.environment.latency_matrix != nullptr || test.environment.latency_replay != nullptr ||
      test.environment.regions > 1 || test.environment.start_spread > Duration::zero()) {
    throw std::invalid_argument(
        "the explorer needs one constant latency above zero on all links, and nodes that start at "
        "the same time");
  }
  if (options.sample == 0U)
    throw std::invalid_argument("the sample size is 0; expected at least 1");
  if (options.placements.empty()) {
    throw std::invalid_argument("no placement of values is given; expected at least one");
  }
  const bool is_listed =
      std::count(options.placements.begin(), options.placements.end(), Placement::listed) > 0;
  if (is_listed && (test.faults.scenario == nullptr || !test.faults.scenario->operations ||
                    !test.faults.scenario->faults.empty())) {
    throw std::invalid_argument(
        "the schedule has faults, but the explorer injects its own; list only operations");
  }
}

class Explorer {
 public:
  Explorer(const ExploreOptions& options,
           const std::function<void(const ExploreProgress&)>& on_progress,
           const std::atomic<bool>* stop, PatternWalker::Mode mode)
      : options_(options),
        on_progress_(on_progress),
        stop_(stop),
        mode_(mode),
        deviations_(static_cast<std::uint32_t>(options.simulation.test.load.nodes.size())) {
    for (const Placement placement : options.placements) {
      tallies_.emplace_back(placement, options.deviations);
      counts_.push_back({placement, std::vector<std::uint64_t>(options.deviations + 1)});
    }
  }

  void run() {
    for (unsigned deviations = 0; deviations <= options_.deviations && !end_; ++deviations) {
      for (std::size_t i = 0; i < options_.placements.size() && !end_; ++i) {
        const bool moves = options_.placements[i] == Placement::moments;
        if (!moves || deviations <= 1) stage(i, {deviations, moves});
      }
    }
  }

  std::vector<PatternCount> counts() { return std::move(counts_); }

  Exploration result() {
    Exploration found;
    found.end = end_.value_or(Exploration::End::complete);
    // Fewest deviations first, then in the order of placements: as they were searched.
    const Pattern* smallest = nullptr;
    Placement placement{};
    for (const Tally& tally : tallies_) {
      found.auxiliary_runs += tally.auxiliary_runs;
      for (const auto& failure : tally.summary.failures) {
        if (smallest != nullptr && faults_in(*smallest) <= faults_in(failure.first)) continue;
        smallest = &failure.first;
        placement = tally.summary.placement;
      }
    }
    if (smallest != nullptr) found.smallest = describe(options_, placement, *smallest);
    for (Tally& tally : tallies_) found.placements.push_back(std::move(tally.summary));
    return found;
  }

 private:
  // All patterns of one placement with so many deviations.
  void stage(std::size_t place, Lacking lacking) {
    place_ = place;
    lacking_ = lacking;
    const Placement placement = options_.placements[place];
    PatternWalker walker(options_, deviations_, placement, mode_);
    if (lacking.none()) {
      if (options_.shard.index > 0) return;
      begin_stage({Deviation{}}, lacking);
      finish_unit(0, walker.walk({}, lacking, runs_left(), control_of(0)), walker);
    } else {
      begin_stage({}, lacking);
      const Control control = control_of(0);
      auto [first, tally] = walker.first_choices(lacking, runs_left(), control);
      begin_stage(of_shard(std::move(first)), lacking);
      take(0, std::move(tally), walker);
      for_each_index(units_.size(), options_.jobs,
                     [&](std::uint64_t unit) {
                       if (control_of(unit).stopped()) return;
                       PatternWalker own(options_, deviations_, placement, mode_);
                       finish_unit(
                           unit, walk_unit(own, unit, runs_left_at_begin_, control_of(unit)), own);
                     },
                     {});
    }
    merge_rest();
    if (!end_ && interrupted()) end_ = Exploration::End::interrupt;
    show_progress();
  }

  Pattern of_shard(Pattern first) const {
    const Shard& shard = options_.shard;
    std::uint64_t index = 0;
    std::erase_if(first, [&](const Deviation&) { return index++ % shard.count != shard.index; });
    return first;
  }

  void begin_stage(Pattern units, Lacking lacking) {
    units_ = std::move(units);
    weights_.assign(units_.size(), 1);
    // In a sample equally many follow each.
    const unsigned steps = options_.sample ? 1 : lacking.deviations + (lacking.value ? 1 : 0);
    for (unsigned more = 1; more < steps; ++more) {
      for (std::size_t i = 0; i < units_.size(); ++i) {
        weights_[i] *= static_cast<double>(units_.size() - i);
      }
    }
    share_done_ = 0;
    lacking_ = lacking;
    next_unit_ = 0;
    waiting_.clear();
    first_failing_ = UINT64_MAX;
    runs_left_at_begin_ = runs_left();
  }

  Tally walk_unit(PatternWalker& walker, std::uint64_t unit, std::uint64_t runs_most,
                  const Control& control) const {
    const Deviation& first = units_[unit];
    return walker.walk({first}, lacking_.after(first), runs_most, control);
  }

  std::uint64_t runs_left() const {
    std::uint64_t done = 0;
    for (const Tally& tally : tallies_) done += tally.summary.runs();
    return options_.runs_most - std::min(done, options_.runs_most);
  }

  bool interrupted() const { return stop_ != nullptr && *stop_; }

  Control control_of(std::uint64_t unit) {
    return {.stopped = [this, unit] { return interrupted() || ended_ || first_failing_ < unit; },
            .on_run =
                [this, unit](bool failed) {
                  if (failed) {
                    ++failing_;
                    if (!options_.keep_going) {
                      std::uint64_t known = first_failing_;
                      while (unit < known && !first_failing_.compare_exchange_weak(known, unit)) {
                      }
                    }
                  }
                  constexpr std::uint64_t runs_between_words = 256;
                  if (++runs_ % runs_between_words != 0 || !mutex_.try_lock()) return;
                  const std::scoped_lock lock(std::adopt_lock, mutex_);
                  show_progress();
                },
            .on_counted = {}};
  }

  void finish_unit(std::uint64_t unit, Tally&& tally, PatternWalker& walker) {
    const std::scoped_lock lock(mutex_);
    share_done_ += weights_[unit];
    waiting_.emplace(unit, std::move(tally));
    // In order, so that it makes no difference who was first.
    while (!waiting_.empty() && waiting_.begin()->first == next_unit_ && !interrupted()) {
      take(waiting_.begin()->first, std::move(waiting_.begin()->second), walker);
      waiting_.erase(waiting_.begin());
      ++next_unit_;
    }
    show_progress();
  }

  // Once interrupted, all that there is counts.
  void merge_rest() {
    if (!interrupted()) return;
    for (auto& [unit, tally] : waiting_) {
      if (!end_) add(std::move(tally));
    }
    waiting_.clear();
  }

  void take(std::uint64_t unit, Tally&& tally, PatternWalker& walker) {
    if (end_) return;
    const std::uint64_t left = runs_left();
    const std::uint64_t runs = tally.summary.runs();
    if (runs > left && unit < units_.size()) {
      // It did not know what those before it would need.
      const Control control{
          .stopped = [this] { return interrupted(); }, .on_run = [](bool) {}, .on_counted = {}};
      tally = walk_unit(walker, unit, left, control);
    }
    if (tally.summary.failing > 0 && !options_.keep_going) {
      end_ = Exploration::End::first_failure;
    } else if (tally.cut_short) {
      end_ = Exploration::End::limit;
    }
    add(std::move(tally));
    ended_ = end_.has_value();
  }

  void add(Tally&& tally) {
    counts_[place_].by_deviations[lacking_.deviations] += tally.counted;
    tallies_[place_].add(std::move(tally), options_.failing_kept);
  }

  void show_progress() {
    if (!on_progress_) return;
    const double all = std::accumulate(weights_.begin(), weights_.end(), 0.0);
    on_progress_({.placement = options_.placements[place_],
                  .deviations = lacking_.deviations,
                  .runs = runs_,
                  .failing = failing_,
                  .share = all > 0 ? share_done_ / all : 1});
  }

  const ExploreOptions& options_;
  const std::function<void(const ExploreProgress&)>& on_progress_;
  const std::atomic<bool>* stop_;
  PatternWalker::Mode mode_;
  Deviations deviations_;
  std::vector<Tally> tallies_;  // by placement
  std::vector<PatternCount> counts_;
  std::optional<Exploration::End> end_;

  // Of the stage.
  std::size_t place_ = 0;  // of the placement
  Lacking lacking_;
  Pattern units_;  // first deviations
  std::vector<double> weights_;
  std::uint64_t runs_left_at_begin_ = 0;

  std::atomic<std::uint64_t> runs_ = 0;
  std::atomic<std::uint64_t> failing_ = 0;
  std::atomic<std::uint64_t> first_failing_ = UINT64_MAX;  // unit
  std::atomic<bool> ended_ = false;
  std::mutex mutex_;  // guards what follows, and tallies_, counts_ and end_ in a stage
  std::map<std::uint64_t, Tally> waiting_;
  std::uint64_t next_unit_ = 0;
  double share_done_ = 0;
};

}  // namespace

KindSet ExploreOptions::all_kinds() const {
  KindSet all = 0;
  for (const KindLimit& limit : kinds) all |= limit.kinds;
  return all;
}

std::vector<KindLimit> any_kind(unsigned deviations) {
  KindSet all = 0;
  for (const DeviationKind kind : fault_kinds) all |= set_of(kind);
  return {{all, deviations}};
}

std::uint64_t default_message_limit(std::uint32_t node_count, std::span<const Deviation> pattern) {
  constexpr std::uint64_t at_least = 40;
  constexpr std::uint64_t often_s = 20;
  constexpr std::uint64_t often_per_s = 5;
  std::uint64_t on_each_link = at_least;
  for (const Deviation& deviation : pattern) {
    if (deviation.kind() == DeviationKind::value) continue;
    const auto broken = std::chrono::ceil<std::chrono::seconds>(deviation.over() - deviation.at);
    const auto seconds = static_cast<std::uint64_t>(broken.count());
    const std::uint64_t often = std::min(seconds, often_s);
    on_each_link += at_least + often * often_per_s + (seconds - often);
  }
  return std::uint64_t{node_count} * (node_count - 1) * on_each_link;
}

std::optional<FailureKind> failure_in(const SimulationResult& result) {
  const auto failure = failure_of(result);
  const bool is_verdict = failure && (failure->kind == FailureKind::Kind::invalid ||
                                      failure->kind == FailureKind::Kind::unsuccessful);
  return is_verdict ? std::nullopt : failure;
}

std::uint64_t PlacementSummary::runs() const {
  return std::accumulate(runs_by_deviations.begin(), runs_by_deviations.end(), std::uint64_t{0});
}

std::uint64_t Exploration::runs() const {
  std::uint64_t sum = 0;
  for (const auto& placement : placements) sum += placement.runs();
  return sum;
}

std::uint64_t Exploration::failing() const {
  std::uint64_t sum = 0;
  for (const auto& placement : placements) sum += placement.failing;
  return sum;
}

std::uint64_t Exploration::needed_sweep() const {
  std::uint64_t sum = 0;
  for (const auto& placement : placements) sum += placement.needed_sweep;
  return sum;
}

Exploration explore(const ExploreOptions& options,
                    const std::function<void(const ExploreProgress&)>& on_progress,
                    const std::atomic<bool>* stop) {
  check(options);
  Explorer explorer(options, on_progress, stop, PatternWalker::Mode::judge);
  explorer.run();
  return explorer.result();
}

std::vector<PatternCount> count_patterns(
    const ExploreOptions& options, const std::function<void(const ExploreProgress&)>& on_progress,
    const std::atomic<bool>* stop) {
  check(options);
  Explorer explorer(options, on_progress, stop, PatternWalker::Mode::count);
  explorer.run();
  return explorer.counts();
}

void list_patterns(const ExploreOptions& options,
                   const std::function<bool(Placement, const Pattern&)>& on_pattern) {
  check(options);
  const Deviations deviations(
      static_cast<std::uint32_t>(options.simulation.test.load.nodes.size()));
  bool goes_on = true;
  for (unsigned count = 0; count <= options.deviations && goes_on; ++count) {
    for (const Placement placement : options.placements) {
      const bool moves = placement == Placement::moments;
      if (moves && count > 1) continue;
      PatternWalker walker(options, deviations, placement, PatternWalker::Mode::count);
      const Control control{
          .stopped = [&] { return !goes_on; },
          .on_run = {},
          .on_counted = [&](const Pattern& pattern) { goes_on = on_pattern(placement, pattern); }};
      walker.walk({}, {count, moves}, UINT64_MAX, control);
    }
  }
}

}  // namespace bruit::workbench
