#include "bruit/simulator/shrink.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <vector>

#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/smaller_scenario.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/trace/load_log.h"

namespace bruit::workbench {
namespace {

// The parts of a run that shrink.
struct Candidate {
  std::uint32_t nodes = 0;
  std::uint32_t clients = 0;
  Duration time_limit{};
  Scenario scenario;  // with operations

  std::size_t operation_count() const { return scenario.operations->size(); }
};

class Shrinker {
 public:
  Shrinker(const SimulationOptions& options,
           const std::function<void(const ShrinkProgress&)>& on_progress,
           const ShrinkLimits& limits)
      : options_(options), on_progress_(on_progress), limits_(limits) {}

  std::optional<Shrunk> run() {
    if (!write_down()) return std::nullopt;
    smaller();
    shorter_load();
    rounder_times();
    smaller();  // other times, other failures
    Shrunk shrunk{.options = options_of(best_),
                  .result = {},
                  .failure = *failure_,
                  .size = progress(),
                  .minimal = !exhausted()};
    shrunk.result = simulate(shrunk.options);
    return shrunk;
  }

 private:
  std::size_t size() const {
    return best_.scenario.faults.size() + best_.operation_count() + best_.nodes + best_.clients;
  }
  void smaller() {
    for (std::size_t before = size() + 1; size() < before && !exhausted();) {
      before = size();
      fewer_faults();
      fewer_operations();
      fewer_nodes();
      fewer_clients();
    }
  }
  bool exhausted() const { return runs_ >= limits_.runs_most; }

  ShrinkProgress progress() const {
    return {.runs = runs_,
            .faults = best_.scenario.faults.size(),
            .operations = best_.operation_count(),
            .nodes = best_.nodes};
  }

  SimulationOptions options_of(const Candidate& candidate) const {
    SimulationOptions options = options_;
    options.test.load.nodes = numbered_nodes(candidate.nodes);
    options.test.load.concurrency = candidate.clients;
    options.test.load.time_limit = candidate.time_limit;
    options.test.faults.scenario = std::make_shared<const Scenario>(candidate.scenario);
    return options;
  }

  // Whether it fails as the first run did; if so it is the best so far.
  bool accept(Candidate candidate) {
    if (exhausted()) return false;
    ++runs_;
    const bool fails = failure_of(simulate(options_of(candidate))) == failure_;
    if (fails) best_ = std::move(candidate);
    if (on_progress_) on_progress_(progress());
    return fails;
  }

  bool write_down() {
    LoadLog operations(options_.test.load);
    ++runs_;
    failure_ = failure_of(simulate(options_, &operations));
    if (!failure_) return false;
    best_ = {.nodes = static_cast<std::uint32_t>(options_.test.load.nodes.size()),
             .clients = options_.test.load.concurrency,
             .time_limit = options_.test.load.time_limit,
             .scenario = options_.test.faults.scenario != nullptr ? *options_.test.faults.scenario
                                                                  : generate_faults(options_.test)};
    if (!best_.scenario.operations) best_.scenario.operations = operations.take();
    return accept(best_);
  }

  // Takes pieces out of list(candidate), half of it first and single items last.
  template <typename List>
  void fewer(List list) {
    const auto count = [&] { return list(best_).size(); };
    for (std::size_t piece = std::max<std::size_t>(count() / 2, 1); count() > 0;) {
      bool any = false;
      // From the end, since what comes later often depends on what was before.
      for (std::size_t end = count(); end > 0 && !exhausted();) {
        const std::size_t begin = end > piece ? end - piece : 0;
        Candidate candidate = best_;
        auto& items = list(candidate);
        items.erase(items.begin() + static_cast<std::ptrdiff_t>(begin),
                    items.begin() + static_cast<std::ptrdiff_t>(end));
        any = accept(std::move(candidate)) || any;
        end = begin;
      }
      if (exhausted() || (piece == 1 && !any)) return;
      if (piece > 1) piece /= 2;
    }
  }
  void fewer_faults() {
    fewer([](auto& candidate) -> auto& { return candidate.scenario.faults; });
  }
  void fewer_operations() {
    fewer([](auto& candidate) -> auto& { return *candidate.scenario.operations; });
  }

  void fewer_nodes() {
    for (std::uint32_t node = best_.nodes; node-- > 0;) {
      if (best_.nodes > nodes_least()) accept(with_a_node_less(node));
    }
  }

  // Every region keeps a node.
  std::uint32_t nodes_least() const {
    const auto& matrix = options_.test.environment.latency_matrix;
    const std::size_t listed = matrix != nullptr ? matrix->regions.size() : 1;
    return std::max(options_.test.environment.regions, static_cast<std::uint32_t>(listed));
  }

  Candidate with_a_node_less(std::uint32_t gone) const {
    const std::uint32_t its_clients = (best_.clients + best_.nodes - 1 - gone) / best_.nodes;
    return {.nodes = best_.nodes - 1,
            .clients = std::max(best_.clients - its_clients, 1U),
            .time_limit = best_.time_limit,
            .scenario = without_node(best_.scenario, gone, best_.nodes)};
  }

  void fewer_clients() {
    const std::uint32_t least = fewest_clients_per_node(options_.test.load.workload) * best_.nodes;
    if (best_.clients <= least) return;
    Candidate candidate = best_;
    candidate.clients = least;
    merge_clients(candidate.scenario, least);
    accept(std::move(candidate));
  }

  void shorter_load() {
    Candidate candidate = best_;
    candidate.time_limit = shortest_time_limit(best_.scenario);
    if (candidate.time_limit < best_.time_limit) accept(std::move(candidate));
  }

  // All times to the coarsest unit that does; then single ones further.
  void rounder_times() {
    constexpr std::array<Duration, 4> units{std::chrono::seconds(1), std::chrono::milliseconds(100),
                                            std::chrono::milliseconds(10),
                                            std::chrono::milliseconds(1)};
    for (const Duration unit : units) {
      Candidate candidate = best_;
      round_times(candidate.scenario, unit);
      if (accept(std::move(candidate))) break;
    }
    round_one_by_one(
        [](auto& candidate) -> auto& { return candidate.scenario.faults; }, units);
    round_one_by_one(
        [](auto& candidate) -> auto& { return *candidate.scenario.operations; }, units);
  }
  template <typename List, typename Units>
  void round_one_by_one(List list, const Units& units) {
    for (std::size_t i = 0; i < list(best_).size(); ++i) {
      for (const Duration unit : units) {
        const Duration rounded = list(best_)[i].at - list(best_)[i].at % unit;
        if (rounded == list(best_)[i].at) break;
        if (i > 0 && rounded < list(best_)[i - 1].at) continue;
        Candidate candidate = best_;
        list(candidate)[i].at = rounded;
        if (accept(std::move(candidate))) break;
      }
    }
  }

  const SimulationOptions& options_;
  const std::function<void(const ShrinkProgress&)>& on_progress_;
  ShrinkLimits limits_;
  std::optional<FailureKind> failure_;
  Candidate best_;
  std::uint64_t runs_ = 0;
};

}  // namespace

std::optional<FailureKind> failure_of(const SimulationResult& result) {
  if (result.early_end) return FailureKind{.kind = FailureKind::Kind::early_end};
  for (std::size_t i = 0; i < invariant_count; ++i) {
    if (result.invariants.counts[i] > 0) {
      return FailureKind{.kind = FailureKind::Kind::invariant,
                         .invariant = static_cast<Invariant>(i)};
    }
  }
  std::optional<FailureKind> failure;
  for (const Verdict::Finding& finding : result.verdict.findings) {
    if (finding.severity != Severity::violation) continue;
    if (warning_behind(finding, result.verdict) != nullptr) {
      failure = {.kind = FailureKind::Kind::breach};
    } else if (finding.kind != finding_kinds::no_success &&
               finding.kind != finding_kinds::unavailable) {
      return FailureKind{.kind = FailureKind::Kind::invalid};
    } else if (!failure) {
      failure = {.kind = FailureKind::Kind::unsuccessful};
    }
  }
  return failure;
}

std::string_view to_string(const FailureKind& failure) {
  switch (failure.kind) {
    case FailureKind::Kind::invariant:
      return to_string(failure.invariant);
    case FailureKind::Kind::invalid:
      return "invalid";
    case FailureKind::Kind::unsuccessful:
      return "too few succeeded";
    case FailureKind::Kind::breach:
      return "against the rules";
    case FailureKind::Kind::early_end:
      return "ended early";
  }
  return "?";
}

std::optional<Shrunk> shrink(const SimulationOptions& options,
                             const std::function<void(const ShrinkProgress&)>& on_progress,
                             const ShrinkLimits& limits) {
  return Shrinker(options, on_progress, limits).run();
}

}  // namespace bruit::workbench
