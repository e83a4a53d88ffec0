#include "bruit/search/jobs/program_settings.h"

#include <utility>

namespace bruit::workbench {
namespace {

// An operation may be retransmitted for as long as a cut lasts. With sockets there is no real time
// to fall back on, so the limit exceeds the 100,000 events that polling alone causes in a window.
std::uint64_t usual_event_limit(const HuntCase& test) {
  constexpr std::uint64_t per_node = 20'000;
  constexpr std::uint64_t per_node_with_sockets = 200'000;
  constexpr std::uint64_t per_node_and_operation = 200;
  return test.nodes * ((test.has_sockets ? per_node_with_sockets : per_node) +
                       per_node_and_operation * size_of(test).operations);
}

// The test of an application has a limit by default.
std::optional<std::uint64_t> event_limit_of(const HuntCase& test, const ProgramSettings& settings) {
  if (test.time != HuntTime::virtual_time) return std::nullopt;
  if (settings.event_limit || test.is_of_application()) return settings.event_limit;
  return usual_event_limit(test);
}

// A test with real threads cannot have a date, a second run or packets.
SandboxRequest sandbox_of(const HuntCase& test, SandboxRequest sandbox) {
  if (test.time == HuntTime::virtual_time) return sandbox;
  sandbox.check_repeat = sandbox.keeps_payloads = false;
  sandbox.date.reset();
  return sandbox;
}

// The warnings on which a search fails by itself are no part of Maelstrom's verdict.
HuntCase with_policy_of(const ProgramSettings& settings, HuntCase test) {
  if (settings.complete) return test;
  test.recorded_policy = policy_of(test);
  test.recorded_policy->fails_on.clear();
  return test;
}

// The file of an application has the rest.
TestOptions own_options_of(const HuntCase& test) {
  if (test.is_of_application()) {
    return {.seed = test.seed,
            .load = {.workload = Workload::application, .nodes = test.hosts},
            .environment = {.latency = application_latency, .virtual_time = true}};
  }
  TestOptions options = options_of(test);
  options.faults.scenario = nullptr;
  return options;
}

}  // namespace

TestRequest request_for(const HuntCase& test, const ProgramSettings& settings) {
  TestOptions options = own_options_of(with_policy_of(settings, test));
  sandbox_of(test, settings.sandbox).apply_to(options);
  options.environment.skip_waiting =
      settings.skips_waiting && test.time == HuntTime::usual && !options.environment.virtual_time;
  options.environment.event_limit = event_limit_of(test, settings);
  PolicyOptions& policy = options.policy;
  if (!settings.consistency_models.empty()) policy.consistency_models = settings.consistency_models;
  if (settings.needs_total_availability) policy.availability = TotalAvailability{};
  policy.strict = settings.strict;
  policy.complete = settings.complete;
  policy.fails_on.append_range(settings.fails_on);
  return {.options = std::move(options),
          .schedule = test.has_schedule() ? schedule_of(test) : "",
          .path = settings.path,
          .arguments = settings.arguments,
          .application = test.application};
}

std::vector<std::string> command_for(const HuntCase& test, const ProgramSettings& settings,
                                     const std::filesystem::path& schedule) {
  std::vector<std::string> words{"test"};
  const auto add = [&words](const std::vector<std::string>& more) { words.append_range(more); };
  add(flags_of(with_policy_of(settings, test)));
  add(sandbox_of(test, settings.sandbox).words());
  const std::string& models = settings.consistency_models;
  if (!models.empty()) add({"--consistency-models", models});
  if (settings.needs_total_availability) add({"--availability", "total"});
  if (settings.strict) words.emplace_back("--strict");
  if (!settings.complete) words.emplace_back("--no-complete");
  for (const std::string& kind : settings.fails_on) add({"--fail-on", kind});
  if (settings.skips_waiting && test.time == HuntTime::usual) words.emplace_back("--skip-waiting");
  if (const auto limit = event_limit_of(test, settings)) {
    add({"--event-limit", std::to_string(*limit)});
  }
  if (!schedule.empty()) add({"--schedule", schedule.string()});
  add({test.is_of_application() ? "--app" : "--bin", settings.path});
  if (!settings.arguments.empty()) words.emplace_back("--");
  add(settings.arguments);
  return words;
}

}  // namespace bruit::workbench
