// The table of the stages of a search. A round runs its rows in their order (test_sequence.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/search/aims/aimed_tests.h"
#include "bruit/search/aims/further_pilots.h"
#include "bruit/search/aims/second_faults.h"

namespace bruit::workbench {

// With RoundShape::Order::lanes, those between the first and the last take turns after the first
// pass.
enum class StageLane : std::uint8_t {
  first,
  late,
  race,
  pair,
  rest,
  refusal,
  between,
  burst,
  opening,
  packets,
  crashes,
  disks,
  setup,
  last
};

// What the stages know. It changes only when an outcome is noted or a row is planned, and both
// happen in the same order however many tests run at once.
struct SearchState {
  explicit SearchState(const HuntPlan& hunt_plan);

  // Call these with the outcomes in their order.
  void observe_pilot(const HuntCase& test, const TestOutcome& outcome);
  void observe_further_pilot(const HuntCase& test, const TestOutcome& outcome);
  void observe_strike(const HuntCase& test, const TestOutcome& outcome);
  void begin_next_round();

  const HuntPlan& plan;
  std::unique_ptr<SearchSubject> subject;
  RoundShape shape;
  Random random;
  Corpus corpus;
  StruckMoments moments;
  SecondFaults second_faults;
  FurtherPilots further_pilots;
  std::optional<Pilot> hosts;  // of the latest pilot that has passed, without its moments

  std::uint64_t round = 0;
  std::optional<Pilot> pilot;   // of this round, once it has passed
  std::optional<Pilot> opened;  // the run that its opening strikes, if that has a pilot
  std::vector<HuntCase> rest_of_opening;
  std::vector<HostLink> closing_links;  // as its test with a plain rest has seen them
  std::vector<HuntCase> struck;         // the tests of this round that have a fault of that pilot
  std::size_t planned = 0;              // tests of this round
  // The services that each kind of fault strikes in the first pass of this round. A fault behind a
  // proxy counts as a kind of its own, as do those that the pass has only once.
  std::map<std::pair<FaultKind, StrikePlace>, std::set<std::string>> first_pass;
  std::map<StageLane, std::size_t> lane_sizes;  // the other tests of this round
};

// A test that is planned is made only when it starts, because the plan may gain its time scale in
// between. An empty function stands for the next random test.
using PlannedTest = std::function<HuntCase()>;

struct StageRow {
  enum class Awaits : std::uint8_t { nothing, pilots, all };

  SearchStage stage;
  Awaits awaits;  // the outcomes of the round that `plan` needs
  // Whether the search has the stage. That ends if it leaves virtual time.
  bool (*applies)(const SearchState&);
  // Its share of the round.
  std::vector<PlannedTest> (*plan)(SearchState&);
  StageLane lane = StageLane::first;
};

std::span<const StageRow> stage_rows();

// The tests of a round run in the order of their turns, and otherwise in that of their rows.
// Call this once for each test, as it is planned.
std::size_t take_turn(SearchState& state, const StageRow& row, const PlannedTest& test);
// Whether another shard runs the test.
bool is_of_other_shard(const SearchState& state, const StageRow& row, const PlannedTest& test);
// The most that the last two rows of this round can have, once the others are planned.
std::size_t second_faults_max(const SearchState& state);
std::size_t further_late_tests_max(const SearchState& state);

}  // namespace bruit::workbench
