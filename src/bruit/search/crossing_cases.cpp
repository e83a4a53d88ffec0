#include "bruit/search/crossing_cases.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <span>
#include <vector>

#include "bruit/search/subjects/subject.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr std::int32_t crossing_rounds = 200;
// A transaction of a node that is this far from its data lasts some round trips.
constexpr milliseconds crossing_latency(5);
constexpr microseconds transaction_length = 10 * crossing_latency;
constexpr Duration crossing_round_length = 4 * transaction_length;
constexpr milliseconds third_transaction_delay(2);

microseconds draw_below(Random& random, microseconds bound) {
  return microseconds(random.below(static_cast<std::uint64_t>(bound.count())));
}

// Reads one key and changes the other.
Invocation crossing(Workload workload, std::int32_t read, std::int32_t changed, bool reads_first) {
  Invocation transaction = change_of(workload, changed);
  auto& steps = transaction.steps;
  steps.insert(reads_first ? steps.begin() : steps.end(), {KeyAccess::Kind::read, read});
  return transaction;
}

}  // namespace

// The three bits of a round's number choose the order of the steps in both transactions, and the
// key of the third. Each role has a client of its own, so that a session is open from round two on.
HuntCase draw_crossing_transactions(const HuntPlan& plan, std::uint64_t number) {
  Random random(plan.seed, first_aimed_stream + number);
  HuntCase test = blank_case(plan, std::min(plan.nodes_most, 2U));
  test.seed = random.below(aimed_seeds);
  test.stage = SearchStage::crossing;
  test.clients = 3 * test.nodes;
  test.latency = crossing_latency;
  test.warm_up = short_warm_up(plan);
  auto& operations = test.scenario.operations.emplace();
  std::vector<std::uint32_t> nodes(test.nodes);
  std::iota(nodes.begin(), nodes.end(), 0U);
  for (std::int32_t round = 0; round < crossing_rounds; ++round) {
    random.shuffle(std::span(nodes));
    const std::int32_t a = 2 * round;
    const std::int32_t b = a + 1;
    const Duration begin = round * crossing_round_length;
    const Duration later = begin + draw_below(random, transaction_length);
    operations.push_back({begin, nodes.front(), crossing(plan.workload, a, b, round % 2 == 0)});
    operations.push_back(
        {later, test.nodes + nodes.back(), crossing(plan.workload, b, a, round / 2 % 2 == 0)});
    operations.push_back({later + third_transaction_delay, 2 * test.nodes + nodes.back(),
                          change_of(plan.workload, round / 4 % 2 == 0 ? a : b)});
  }
  test.time_limit = shortest_time_limit(test.scenario);
  return test;
}

}  // namespace bruit::workbench
