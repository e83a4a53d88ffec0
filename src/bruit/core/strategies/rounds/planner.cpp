#include "bruit/core/strategies/rounds/planner.h"

#include <algorithm>

#include "bruit/core/coverage_mark.h"
#include "bruit/core/strategies/rounds/layout.h"
#include "bruit/core/timing.h"

namespace bruit::core {
namespace {

// Room for what the arithmetic leaves out: timers and queues.
constexpr std::int64_t worst_margin_permille = 30;
constexpr std::int64_t median_margin_permille = 15;

Duration less(Duration duration, std::int64_t permille) {
  return duration - duration * permille / 1000;
}

}  // namespace

Plan make_plan(const Budget& budget, std::uint32_t depth, const Hop& hop,
               Duration median_correction) {
  const std::int64_t hops = 2 * static_cast<std::int64_t>(depth);
  const Duration by_worst = less(budget.worst, worst_margin_permille) - hops * hop.late;
  const Duration by_median =
      2 * (less(budget.median, median_margin_permille) - hops * hop.mean) + median_correction;
  const Duration period = std::min(by_worst, by_median);
  if (period >= timing::period_min) return {Plan::Mode::rounds, period, true};
  // If no plan can meet the budget, pushing each value to every member would waste messages. The
  // factor allows for errors of the estimated latency.
  if (hop.mean > budget.worst * 5 / 4) {
    BRUIT_MARK("rounds.F1.late-with-any-plan");
    return {Plan::Mode::rounds, std::min(hop.mean / 8, budget.worst), false};
  }
  return {Plan::Mode::direct, Duration::zero(),
          hop.late <= budget.worst && hop.mean <= budget.median};
}

bool can_keep_budget(const RoundsOptions& options, std::uint32_t count, Duration latency) {
  if (count == 1) return true;
  const std::uint32_t peers = count - 1;
  const Layout layout(count, std::min(options.fan_out, peers));
  const Plan plan = make_plan(options.budget, layout.depth(), {latency, latency});
  return plan.budget_met && (plan.mode == Plan::Mode::rounds || peers <= options.fan_out);
}

}  // namespace bruit::core
