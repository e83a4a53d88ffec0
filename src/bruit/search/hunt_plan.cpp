#include "bruit/search/hunt_plan.h"

#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench {

bool HuntPlan::strikes_only_disks() const {
  return has_directories && !faults.empty() && std::ranges::all_of(faults, strikes_disk);
}

HuntCase blank_case(const HuntPlan& plan, std::uint32_t nodes) {
  return {.workload = plan.workload,
          .nodes = plan.has_fixed_node_count ? plan.nodes_most : nodes,
          .has_fixed_node_count = plan.has_fixed_node_count,
          .time = HuntTime::virtual_time,
          .has_sockets = plan.sockets};
}

Duration time_unit(const HuntPlan& plan) {
  return plan.time_scale ? plan.time_scale->unit : time_scale_min;
}

// No test precedes the probe of servers, so none can have shown that a brief delay matters.
Duration short_warm_up(const HuntPlan& plan) {
  const std::optional<TimeScale>& scale = plan.time_scale;
  const bool is_needed =
      scale && (scale->needs_warm_up() || (plan.has_servers && scale->has_delayed_start()));
  return is_needed ? 2 * scale->unit : Duration::zero();
}

Duration client_patience(const HuntPlan& plan) {
  constexpr int units = 6;
  return std::max(client_timeout, units * time_unit(plan));
}

bool must_recover(const HuntPlan& plan, const HuntCase& test) {
  return !has_fault<StepClock, SetClockRate>(test.scenario) &&
         are_disk_errors_cleared(test.scenario) &&
         (plan.has_directories || !has_fault<Kill>(test.scenario));
}

// A correct node with an unlimited backoff needs about as long to recover as its faults lasted.
Duration recovery_wait(const HuntPlan& plan, Duration faults_length) {
  constexpr int units = 100;
  constexpr Duration wait_min = std::chrono::seconds(60);
  return std::chrono::ceil<std::chrono::seconds>(
      std::max({units * time_unit(plan), wait_min, 2 * faults_length}));
}

// With keys the check adds a read to the test, which is worth its time only after a crash.
void expect_reads(const HuntPlan& plan, HuntCase& test) {
  const bool repeats_final_reads = has_final_reads(test.workload);
  if (test.time != HuntTime::virtual_time || plan.challenge || !can_read_back(test.workload) ||
      !must_recover(plan, test) || (!repeats_final_reads && !has_fault<Kill>(test.scenario))) {
    return;
  }
  test.expected_reads = recovery_wait(plan, test.time_limit);
  test.do_all_nodes_read = plan.time_scale && plan.time_scale->do_all_nodes_read;
}

HuntPlan plan_for_challenge(std::string_view name, std::uint64_t seed) {
  // Of the two tests of 3d, 3e and 6b, the second adds partitions.
  const TestOptions& options = series_of(name).back()->options;
  HuntPlan plan{.workload = options.load.workload,
                .faults = {},
                .nodes_most = static_cast<std::uint32_t>(options.load.nodes.size()),
                .seed = seed,
                .challenge = options};
  if (options.faults.has(FaultKind::partition)) plan.faults.push_back(FaultKind::partition);
  return plan;
}

}  // namespace bruit::workbench
