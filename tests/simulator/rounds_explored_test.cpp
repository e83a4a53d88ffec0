// `rounds` searched exhaustively, as far as a minute goes. docs/internals/explorer.md says how to
// search the rest.
#include <gtest/gtest.h>

#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "bruit/simulator/explore.h"

namespace bruit::workbench::rounds_explored_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct Scope {
  const char* name;
  core::Budget budget;
  std::uint32_t nodes;
  unsigned deviations;
  std::vector<DeviationKind> kinds;  // empty: all
  std::vector<Placement> placements;
  std::uint32_t fan_out = 64;
  std::optional<std::uint32_t> sample{};
};

std::ostream& operator<<(std::ostream& out, const Scope& scope) { return out << scope.name; }

constexpr core::Budget challenge_3d{.worst = milliseconds(600), .median = milliseconds(400)};
constexpr core::Budget challenge_3e{.worst = seconds(2), .median = seconds(1)};
// No time for rounds: values go straight.
constexpr core::Budget straight{.worst = milliseconds(105), .median = milliseconds(105)};

class RoundsExploredSlow : public testing::TestWithParam<Scope> {};

TEST_P(RoundsExploredSlow, HasNoPatternThatFails) {
  const Scope& scope = GetParam();
  ExploreOptions options;
  options.simulation.strategy.rounds.budget = scope.budget;
  options.simulation.strategy.rounds.fan_out = scope.fan_out;
  options.simulation.test.load.nodes = numbered_nodes(scope.nodes);
  options.simulation.test.environment.latency = milliseconds(100);
  options.placements = scope.placements;
  options.deviations = scope.deviations;
  options.kinds = any_kind(scope.deviations);
  if (!scope.kinds.empty()) {
    options.kinds.front().kinds = 0;
    for (const DeviationKind kind : scope.kinds) options.kinds.front().kinds |= set_of(kind);
  }
  options.sample = scope.sample;
  options.jobs = 2;
  const Exploration exploration = explore(options);
  EXPECT_EQ(exploration.end, Exploration::End::complete);
  if (!exploration.smallest) return;
  ADD_FAILURE() << exploration.smallest->what;
  for (const std::string& sentence : exploration.smallest->words) ADD_FAILURE() << sentence;
}

const std::vector<Placement> few{Placement::one, Placement::three, Placement::apart};
using enum DeviationKind;

INSTANTIATE_TEST_SUITE_P(
    , RoundsExploredSlow,
    testing::Values(
        Scope{"any_two_with_two_nodes", challenge_3d, 2, 2, {}, {Placement::one, Placement::apart}},
        Scope{"any_one_with_three_nodes", challenge_3d, 3, 1, {}, few},
        // With cuts these are 200,000 runs.
        Scope{"any_one_but_cuts_beside_a_value",
              challenge_3d,
              3,
              1,
              {loss, duplication, hold, kill, death, freeze},
              {Placement::moments}},
        Scope{
            "any_one_beside_a_value_with_two_nodes", challenge_3d, 2, 1, {}, {Placement::moments}},
        Scope{"any_one_with_four_nodes", challenge_3d, 4, 1, {}, few},
        Scope{"two_losses_and_restarts_with_three_nodes", challenge_3d, 3, 2, {loss, kill}, few},
        Scope{"a_loss_and_a_death_with_three_nodes", challenge_3d, 3, 2, {loss, death}, few},
        Scope{
            "a_loss_and_a_death_in_a_tree", challenge_3d, 6, 2, {loss, death}, {Placement::one}, 2},
        Scope{"any_one_in_a_tree", challenge_3d, 7, 1, {}, {Placement::one, Placement::apart}, 2},
        Scope{"any_one_in_a_chain", challenge_3d, 5, 1, {}, {Placement::one, Placement::apart}, 1},
        Scope{"a_sample_of_five_in_a_chain", challenge_3d, 3, 5, {loss, hold, kill}, few, 1, 3},
        Scope{"any_two_with_two_nodes_in_long_rounds", challenge_3e, 2, 2, {}, {Placement::one}},
        Scope{"any_one_with_three_nodes_in_long_rounds", challenge_3e, 3, 1, {}, few},
        Scope{"any_two_with_two_nodes_straight", straight, 2, 2, {}, {Placement::one}},
        Scope{"any_one_with_three_nodes_straight", straight, 3, 1, {}, few}),
    [](const auto& scope) { return std::string(scope.param.name); });

}  // namespace
}  // namespace bruit::workbench::rounds_explored_test
