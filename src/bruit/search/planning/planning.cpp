#include "bruit/search/planning/planning.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <variant>

#include "bruit/basics/flag_error.h"
#include "bruit/workbench/options/virtual_time_error.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::workbench {
namespace {

// A set such as `all` stands for those of its kinds that apply.
void keep_faults_of_command(const SearchRequest& request, std::vector<FaultKind>& kinds) {
  const auto has_no_effect = [](const NamedKinds& word) {
    return std::ranges::none_of(word.kinds, can_strike_command);
  };
  if (request.kinds && std::ranges::any_of(*request.kinds, has_no_effect)) {
    throw FlagError(request.are_kinds_from_file() ? "`kinds`" : "--kinds",
                    "an application without services can have only kill, power-cut and disk");
  }
  std::erase_if(kinds, std::not_fn(can_strike_command));
  if (request.skips_initial_sync) {
    throw FlagError("--no-initial-sync",
                    "in an application without services, `setup` is always synced");
  }
}

std::vector<FaultKind> faults_of_application(const SearchRequest& request) {
  const bool is_command = request.application->is_command();
  std::vector kinds{FaultKind::kill, FaultKind::stop, FaultKind::pause, FaultKind::partition};
  if (is_command) kinds = hunted_kinds();
  if (request.kinds) kinds = kinds_named(*request.kinds, /*has_virtual_time=*/true);
  const bool wants_all = !request.kinds || std::ranges::any_of(*request.kinds, &NamedKinds::is_all);
  for (const FaultKind kind : hunted_kinds()) {
    const bool is_added = wants_all && needs_sockets(kind);
    if (is_added && !std::ranges::contains(kinds, kind)) kinds.push_back(kind);
  }
  if (is_command) keep_faults_of_command(request, kinds);
  return kinds;
}

HuntPlan plan_of_application(const SearchRequest& request) {
  const std::size_t hosts = request.application->hosts.size();
  request.sandbox.expect_room_for(hosts);
  return {.workload = Workload::application,
          .faults = faults_of_application(request),
          .nodes_most = static_cast<std::uint32_t>(hosts),
          .seed = request.seed,
          .sockets = true,
          .has_real_threads = false,
          .syncs_first = !request.skips_initial_sync,
          .has_directories = true,
          .are_faults_requested = request.kinds && !request.are_kinds_from_file(),
          .application = request.application};
}

HuntPlan plan_of_challenge(const SearchRequest& request) {
  HuntPlan plan = plan_for_challenge(request.challenge, request.seed);
  const Workload wanted = request.workload.value_or(plan.workload);
  if (wanted == plan.workload) return plan;
  throw FlagError("--workload",
                  fmt::format("challenge {} uses {}, not {}; omit -w", request.challenge,
                              to_string(plan.workload), to_string(wanted)));
}

std::vector<FaultKind> faults_of_cluster(const SearchRequest& request) {
  const bool has_server = request.sandbox.has_server();
  if (!request.kinds) return default_hunted_faults(has_server);
  std::vector<FaultKind> kinds = kinds_named(*request.kinds, request.allows_virtual_time());
  for (const FaultKind kind : kinds) {
    const bool is_of_servers = row_of(kind).hosts == FaultHosts::sockets;
    if (!needs_sockets(kind) || (is_of_servers && has_server)) continue;
    throw FlagError("--kinds", fmt::format("{} needs an application{}. Use --app{}",
                                           hunted_name(kind), is_of_servers ? " or a server" : "",
                                           is_of_servers ? " or --server" : ""));
  }
  return kinds;
}

HuntPlan plan_of_cluster(const SearchRequest& request) {
  HuntPlan plan{.workload = request.workload.value_or(Workload::broadcast),
                .faults = faults_of_cluster(request),
                .seed = request.seed,
                .has_fixed_node_count = request.exact_nodes.has_value(),
                .are_faults_requested = request.kinds.has_value()};
  if (request.nodes_max) plan.nodes_most = plan.long_test_nodes_max = *request.nodes_max;
  if (request.exact_nodes) plan.nodes_most = *request.exact_nodes;
  return plan;
}

// Returns nothing if the search can do without virtual time.
std::optional<std::string> flag_that_needs_virtual_time(const SearchRequest& request,
                                                        const HuntPlan& plan) {
  if (request.application) return "--app";
  if (auto flag = request.sandbox.flag_given()) return flag;
  if (std::ranges::any_of(plan.faults, needs_virtual_time)) return "--kinds";
  if (request.time == SearchRequest::Time::virtual_time) return "--virtual-time";
  return std::nullopt;
}

}  // namespace

HuntPlan plan_search(const SearchRequest& request) {
  if (request.application) return plan_of_application(request);
  HuntPlan plan = request.challenge.empty() ? plan_of_cluster(request) : plan_of_challenge(request);
  plan.sockets = request.sandbox.has_sockets();
  plan.has_servers = request.sandbox.has_server();
  request.sandbox.expect_room_for(
      std::max(plan.nodes_most, plan.long_test_nodes(long_test_sizes.back())));
  // Real threads would run at the real date.
  plan.has_real_threads = !request.is_counted && !request.sandbox.date &&
                          request.time != SearchRequest::Time::virtual_time;
  plan.syncs_first = !request.skips_initial_sync;
  plan.event_limit = request.event_limit;
  plan.has_directories = plan.has_servers || request.has_node_directories;
  return plan;
}

void choose_time(const SearchRequest& request, const std::optional<std::string>& obstacle,
                 HuntPlan& plan) {
  if (request.allows_virtual_time()) {
    const std::optional<std::string> flag = flag_that_needs_virtual_time(request, plan);
    if (obstacle && flag) throw lack_of_virtual_time(*flag, *obstacle);
    plan.virtual_time = !obstacle;
    return;
  }
  const auto needy = std::ranges::find_if(plan.faults, needs_virtual_time);
  if (needy == plan.faults.end()) return;
  throw FlagError(
      "--kinds",
      fmt::format(
          "{} need a program in virtual time. Use --bin, without --real-time or --skip-waiting",
          is_clock_fault(*needy) ? "clock faults" : names_of_faults({FaultHosts::sandbox})));
}

ProgramSettings settings_of(const SearchRequest& request, const HuntPlan& plan) {
  const Application* const application = request.application.get();
  ProgramSettings settings{.path = application != nullptr ? application->file : request.program,
                           .arguments = request.arguments,
                           .sandbox = request.sandbox,
                           .consistency_models = request.consistency_models,
                           .strict = request.strict,
                           .complete = request.complete || application != nullptr,
                           .fails_on = request.fails_on,
                           .skips_waiting = request.skips_waiting(),
                           .event_limit = request.event_limit};
  if (plan.challenge) {
    const PolicyOptions& policy = plan.challenge->policy;
    if (has_transactions(plan.workload)) settings.consistency_models = policy.consistency_models;
    settings.needs_total_availability =
        std::holds_alternative<TotalAvailability>(policy.availability);
  }
  // Such an exit is a failure only where a control can show that it is unexpected.
  if (application != nullptr && application->rules.fails_on_exit &&
      application->rules.fails_on_dead_service && !application->is_command()) {
    settings.fails_on.emplace_back(finding_kinds::clean_exit);
  }
  return settings;
}

std::vector<FaultKind> kinds_named(std::span<const NamedKinds> words, bool has_virtual_time) {
  std::vector<FaultKind> kinds;
  for (const NamedKinds& word : words) {
    for (const FaultKind kind : word.kinds) {
      if (has_virtual_time || !word.is_optional || !needs_virtual_time(kind)) kinds.push_back(kind);
    }
  }
  return kinds;
}

std::vector<FaultKind> default_hunted_faults(bool has_server) {
  using Default = HuntedFaults::Default;
  std::vector<FaultKind> kinds = hunted_kinds();
  std::erase_if(kinds, [has_server](FaultKind kind) {
    const Default by_default = row_of(kind).hunted.by_default;
    return by_default == Default::off || (by_default == Default::with_server && !has_server);
  });
  return kinds;
}

bool can_strike_command(FaultKind kind) {
  return kind == FaultKind::disk || shape_of(kind) == FaultShape::crash ||
         shape_of(kind) == FaultShape::disk;
}

}  // namespace bruit::workbench
