#include "bruit/search/hunt_case.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <utility>
#include <variant>

#include "bruit/basics/figures.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench {
namespace {

// Whether two faults of one kind strike the same links or the same message.
bool have_same_target(const Fault& end, const Fault& begin) {
  const auto* cut = std::get_if<CutLinks>(&begin);
  const auto* mend = std::get_if<MendLinks>(&end);
  if (cut != nullptr || mend != nullptr) {
    return cut != nullptr && mend != nullptr && cut->links == mend->links;
  }
  const NthMessage* const first = message_of(begin);
  const NthMessage* const second = message_of(end);
  return first == nullptr || (second != nullptr && *first == *second);
}

Scenario whole_scenario(const HuntCase& test) {
  Scenario scenario = test.scenario;
  if (test.syncs_first && test.time == HuntTime::virtual_time &&
      has_fault<Kill, SetDisk, HideOutage>(scenario)) {
    scenario.faults.insert(
        std::ranges::partition_point(scenario.faults, &TimedFault::precedes_load),
        {{}, SyncDisks{}});
  }
  return scenario;
}

void add_policy_flags(const HuntCase::Policy& policy, std::vector<std::string>& flags) {
  if (policy.requires_proof) flags.emplace_back("--require-proof");
  if (policy.allows_failures) flags.emplace_back("--allow-failures");
  for (const std::string& kind : policy.fails_on) flags.insert(flags.end(), {"--fail-on", kind});
}

std::vector<std::string> application_flags_of(const HuntCase& test) {
  std::vector<std::string> flags{"--seed", std::to_string(test.seed)};
  if (test.application.ends_outages_early) flags.emplace_back("--end-outages-early");
  if (const auto& at = test.application.check_at) {
    flags.insert(flags.end(), {"--check-at", core::format_duration(*at)});
  }
  if (test.application.repeats_setup) flags.emplace_back("--repeat-setup");
  if (test.application.checks_without_services) flags.emplace_back("--check-without-services");
  if (test.application.waits_for_check) flags.emplace_back("--wait-for-check");
  return flags;
}

}  // namespace

StageNames names_of(SearchStage stage) {
  constexpr std::array<StageNames, search_stage_count> names{
      {{"probe", "a probe of the time scale"},
       {"random", "a short test"},
       {"long", "a long test"},
       {"crossing", "a test of crossing transactions"},
       {"pilot", "a baseline run"},
       {"aged_pilot", "a baseline run"},
       {"blind", "the check without services"},
       {"control", "a control"},
       {"opening", "the long outages"},
       {"races", "the races"},
       {"aimed", "the targeted faults"},
       {"setup", "the faults during setup"},
       {"again", "the second faults"}}};
  return names.at(static_cast<std::size_t>(stage));
}

std::string_view kind_of_test(const HuntCase& test) {
  constexpr std::size_t thousands = 2000;
  if (test.scenario.operations && test.scenario.operations->size() >= thousands) {
    return "a test with thousands of operations, which takes much longer";
  }
  if (test.time == HuntTime::real_threads) return "a test in real time";
  if (is_pilot(test.stage) && test.scenario.faults.empty()) return "a test without faults";
  return names_of(test.stage).text;
}

bool ends(const Fault& end, const Fault& begin) {
  const FaultStep first = step_of(begin);
  FaultKind kind = first.kind;
  if (is_one_of<Kill>(begin)) kind = FaultKind::kill;
  if (is_one_of<SetDisk>(begin)) kind = FaultKind::disk;
  return first.role == FaultStep::Role::start && is_end(end) && step_of(end).kind == kind &&
         node_of(end) == node_of(begin) && have_same_target(end, begin);
}

bool is_end(const Fault& fault) { return step_of(fault).role == FaultStep::Role::end; }

HuntSize size_of(const HuntCase& test) {
  if (const auto& faults = test.scenario.faults; test.is_of_application() && faults.size() == 2 &&
                                                 undoes_step(faults[1].fault, faults[0].fault)) {
    return {.nodes = test.nodes, .operations = 1, .faults = 1};
  }
  const double drawn =
      test.is_of_application() ? 1 : std::ceil(test.rate * seconds_of(test.time_limit));
  return {.nodes = test.nodes,
          .operations = test.scenario.operations ? test.scenario.operations->size()
                                                 : static_cast<std::size_t>(drawn),
          .faults = static_cast<std::size_t>(
              std::count_if(test.scenario.faults.begin(), test.scenario.faults.end(),
                            [](const TimedFault& timed) {
                              return !is_end(timed.fault) && !is_one_of<RunLoad>(timed.fault);
                            }))};
}

std::size_t weight_of(const HuntCase& test) { return size_of(test).weight(); }

Duration full_recovery(const HuntCase& test) {
  const bool is_long = test.time_limit > quiet_period && has_final_reads(test.workload);
  const Duration least = test.has_sockets ? 3 * quiet_period : quiet_period;
  return (is_long ? std::max(least, 2 * test.time_limit) : least) +
         (test.is_of_application() ? Duration() : longest_shutdown(test.scenario));
}

// A correct node may fail every operation of one kind under faults, and among the few operations of
// a shrunk test of keys.
HuntCase::Policy policy_of(const HuntCase& test) {
  if (test.recorded_policy) return *test.recorded_policy;
  const bool is_keyed = has_keys(test.workload) || test.workload == Workload::lin_kv;
  HuntCase::Policy policy{
      .requires_proof = true,
      .allows_failures = !test.scenario.faults.empty() || (test.scenario.operations && is_keyed)};
  // The nodes must also agree on a value that was never acknowledged.
  if (test.workload == Workload::broadcast || test.workload == Workload::g_set) {
    policy.fails_on = {"last-read-lacks"};
  }
  return policy;
}

TestOptions options_of(const HuntCase& test) {
  TestOptions options;
  options.load.workload = test.workload;
  options.load.nodes = numbered_nodes(test.nodes);
  options.load.concurrency = test.clients;
  options.load.time_limit = test.time_limit;
  options.environment.latency = test.latency;
  if (!test.scenario.operations) {
    options.load.rate = test.rate;
    options.load.key_count = test.keys;
  }
  options.load.recovery = test.recovery;
  options.seed = test.seed;
  options.load.warm_up = test.warm_up;
  options.load.request_timeout = test.request_timeout;
  if (test.time_scale) options.environment.network = NetworkModel::ideal;
  options.environment.virtual_time = test.time == HuntTime::virtual_time;
  if (test.has_schedule()) {
    options.faults.scenario = std::make_shared<const Scenario>(whole_scenario(test));
  }
  if (test.expected_recovery) {
    options.policy.expected_recovery = test.expected_recovery->within;
    options.policy.serving_nodes = test.expected_recovery->serving_nodes;
  }
  options.policy.expected_reads = test.expected_reads;
  if (test.do_all_nodes_read) options.policy.reading_nodes = test.nodes;
  HuntCase::Policy policy = policy_of(test);
  options.policy.requires_proof = policy.requires_proof;
  options.policy.allows_failures = policy.allows_failures;
  options.policy.fails_on = std::move(policy.fails_on);
  return options;
}

bool has_keys(Workload workload) {
  return workload == Workload::kafka || has_transactions(workload);
}

std::vector<std::string> flags_of(const HuntCase& test) {
  if (test.is_of_application()) return application_flags_of(test);
  std::vector<std::string> flags{"-w",
                                 std::string(to_string(test.workload)),
                                 "--node-count",
                                 std::to_string(test.nodes),
                                 "--concurrency",
                                 std::to_string(test.clients),
                                 "--time-limit",
                                 fmt::to_string(seconds_of(test.time_limit)),
                                 "--seed",
                                 std::to_string(test.seed)};
  if (!test.scenario.operations)
    flags.insert(flags.end(), {"--rate", fmt::to_string(test.rate)});
  if (test.recovery != quiet_period) {
    flags.insert(flags.end(), {"--recovery", fmt::to_string(seconds_of(test.recovery))});
  }
  if (test.latency > Duration::zero()) {
    flags.insert(flags.end(), {"--latency", fmt::to_string(milliseconds_of(test.latency))});
  }
  if (!test.scenario.operations && test.keys != LoadOptions().key_count) {
    flags.insert(flags.end(), {"--key-count", std::to_string(test.keys)});
  }
  if (test.warm_up > Duration::zero()) {
    flags.insert(flags.end(), {"--warm-up", core::format_duration(test.warm_up)});
  }
  if (test.request_timeout) {
    flags.insert(flags.end(), {"--client-timeout", core::format_duration(*test.request_timeout)});
  }
  if (const auto& recovery = test.expected_recovery) {
    flags.insert(flags.end(), {"--expect-recovery", core::format_duration(recovery->within),
                               "--serving-nodes", std::to_string(recovery->serving_nodes)});
  }
  if (test.expected_reads) {
    flags.insert(flags.end(), {"--expect-reads", core::format_duration(*test.expected_reads)});
    if (test.do_all_nodes_read && test.nodes > 1) {
      flags.insert(flags.end(), {"--reading-nodes", std::to_string(test.nodes)});
    }
  }
  if (test.time_scale) flags.insert(flags.end(), {"--network", "ideal"});
  if (test.time == HuntTime::virtual_time) flags.emplace_back("--virtual-time");
  add_policy_flags(policy_of(test), flags);
  return flags;
}

std::string schedule_of(const HuntCase& test) {
  return to_text(whole_scenario(test), test.node_names());
}

}  // namespace bruit::workbench
