// PatternWalker: the explorer's patterns (explore.h) that begin in one way, in the order of search.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/simulator/explore.h"
#include "bruit/simulator/pattern_runner.h"
#include "bruit/simulator/run_events.h"

namespace bruit::workbench {

// Deviations of a pattern that are faults, not values.
std::size_t faults_in(const Pattern& pattern);

// One for each thread.
class PatternWalker {
 public:
  enum class Mode : std::uint8_t { judge, count };

  // What a pattern still lacks.
  struct Lacking {
    unsigned deviations = 0;
    bool value = false;

    bool none() const { return deviations == 0 && !value; }
    Lacking after(const Deviation& deviation) const {
      if (deviation.kind() == DeviationKind::value) return {deviations, false};
      return {deviations - 1, value};
    }
  };

  // What comes of a part of the search.
  struct Tally {
    explicit Tally(Placement placement, unsigned deviations)
        : summary{.placement = placement,
                  .runs_by_deviations = std::vector<std::uint64_t>(deviations + 1),
                  .ends = {},
                  .failures = {},
                  .failing_patterns = {},
                  .worst_recovery = {},
                  .worst_recovery_of = {},
                  .most_messages_of = {}} {}

    PlacementSummary summary;
    std::uint64_t auxiliary_runs = 0;
    std::uint64_t counted = 0;  // patterns that were only counted
    bool cut_short = false;     // by the limit of runs

    void add(Tally&& other, std::size_t failing_kept);
  };

  // When a part of the search must stop, and who wants to know how far it is.
  struct Control {
    std::function<bool()> stopped;
    std::function<void(bool failed)> on_run;
    // If set, gets every pattern that is only counted.
    std::function<void(const Pattern&)> on_counted;
  };

  // Options and deviations must outlive it.
  PatternWalker(const ExploreOptions& options, const Deviations& deviations, Placement placement,
                Mode mode);

  // All of them that begin with `begin` and have exactly what `lacking` says besides. At most
  // `runs_most` are judged.
  Tally walk(const Pattern& begin, Lacking lacking, std::uint64_t runs_most,
             const Control& control);
  // How a run without deviations can go on, in the order of search; nothing if it fails.
  std::pair<Pattern, Tally> first_choices(Lacking lacking, std::uint64_t runs_most,
                                          const Control& control);

 private:
  void visit(Lacking lacking);
  void judge();
  bool may_run();
  void record(const SimulationResult& result);
  void count(std::vector<FailureCount>& failures, const FailureKind& kind) const;
  Pattern choices(Lacking lacking);
  KindSet allowed(Lacking lacking) const;
  std::vector<Arrival> may_be_held(const Reach& reach, const std::optional<Place>& last) const;
  // When a message can be released depends on what its lack brings about: that takes a run.
  void add_releases(const Arrival& arrival, Pattern& next);

  const ExploreOptions& options_;
  const Deviations& deviations_;
  Placement placement_;
  Mode mode_;
  PatternRunner runner_;
  RunEvents events_;
  RunEvents without_message_;
  std::optional<Tally> tally_;
  const Control* control_ = nullptr;
  Pattern pattern_;
  std::uint64_t runs_left_ = 0;
  bool ended_ = false;
};

}  // namespace bruit::workbench
