#include "bruit/cli/output/search/round_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <chrono>
#include <cmath>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/cli/output/search/summary_report.h"
#include "bruit/search/planning/planning.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::cli {

using workbench::count_of;
using workbench::HuntProgress;
using workbench::RoundProgress;
using workbench::SearchStage;

namespace {

constexpr std::array struck_stages{SearchStage::opening, SearchStage::races, SearchStage::aimed,
                                   SearchStage::setup, SearchStage::again};

// How many tests the stage has in its first round, and how many of them have ended.
std::pair<std::uint64_t, std::uint64_t> course_of(SearchStage stage, const HuntProgress& progress) {
  const workbench::StageProgress& counts = progress.stages.at(static_cast<std::size_t>(stage));
  return {counts.planned, std::min(counts.planned, counts.tests)};
}

std::vector<std::string> unselected_kinds(const workbench::HuntPlan& plan) {
  std::vector<std::string> names;
  for (const workbench::FaultKind kind : workbench::hunted_kinds()) {
    const bool is_possible = !plan.application->is_command() || can_strike_command(kind);
    if (is_possible && !plan.allows(kind)) names.push_back(hunted_name(kind));
  }
  return names;
}

bool has_left_out_moments(const RoundProgress& rounds) {
  return std::ranges::any_of(rounds.reach, [](const auto& each) { return each.struck < each.all; });
}

// The size of a round is an upper bound until all its tests are planned.
bool is_in_first_round(const HuntProgress& progress) {
  return progress.rounds.finished == 0 && progress.runs < progress.rounds.size;
}

// One line.
std::string describe_course(const HuntProgress& progress, const workbench::HuntPlan& plan) {
  const RoundProgress& rounds = progress.rounds;
  const bool is_command = plan.application->is_command();
  const std::string load =
      is_command ? fmt::format("Without faults, the load has {} a file. ",
                               count_of(rounds.disk_calls, "call that changes or syncs",
                                        "calls that change or sync"))
                 : "";
  if (is_in_first_round(progress)) {
    return fmt::format("{}The search ended within its first round, which has up to {}{}.\n", load,
                       count_of(rounds.size, "test"),
                       plan.divides_rounds() ? " in this shard" : "");
  }
  if (is_command && !plan.divides_rounds() && !has_left_out_moments(rounds)) {
    return load + "The search injected its faults at each.\n";
  }
  return fmt::format("{}The search finished {}{}.\n", load,
                     plan.divides_rounds() ? "this shard's part of " : "",
                     count_of(std::max<std::uint64_t>(1, rounds.finished), "round"));
}

// One line.
std::string describe_next_step(const HuntProgress& progress, const workbench::HuntPlan& plan) {
  using workbench::FaultKind;
  const RoundProgress& rounds = progress.rounds;
  if (is_in_first_round(progress)) return "To finish the round, omit --tests and --for.\n";
  std::vector<std::string> steps;
  if (has_left_out_moments(rounds) || (plan.allows(FaultKind::late) && rounds.has_rival_segments)) {
    steps.push_back(fmt::format("--tests {} for other moments and orders", 2 * progress.runs));
  }
  // Another line of the summary has the advice for a program that syncs.
  if (rounds.disk_calls > 0 && !progress.has_synced && !plan.allows(FaultKind::power_cut) &&
      std::ranges::none_of(plan.faults, workbench::is_disk_kind)) {
    steps.emplace_back("--kinds power-cut,disk for failing disks");
  } else if (!unselected_kinds(plan).empty()) {
    steps.emplace_back("--kinds for other faults");
  }
  if (steps.empty()) return {};
  return fmt::format("To search further, use {}.\n", fmt::join(steps, ", or "));
}

// A pair whose second request needs the first reply cannot race, so nothing is missed there.
std::string describe_unraced(const RoundProgress& rounds) {
  const workbench::UnracedRequests& unraced = rounds.unraced;
  std::vector<std::string> parts;
  parts.reserve(unraced.too_large.size());
  for (const std::string& label : unraced.too_large) {
    parts.push_back(fmt::format("\"{}\" (above {} MiB)", label, workbench::raced_bytes_max >> 20U));
  }
  if (unraced.kinds > 0) parts.push_back(count_of(unraced.kinds, "further kind") + " of request");
  if (unraced.pairs > 0) parts.push_back(count_of(unraced.pairs, "further pair") + " of requests");
  if (!parts.empty()) {
    return fmt::format("The limits of a round kept races from {}.\n",
                       workbench::enumerate(parts, parts.size()));
  }
  if (rounds.request_groups > 0) return {};
  return "No request was sent twice, because the load has no POST, PUT, PATCH or DELETE in plain "
         "HTTP/1. bruit cannot copy a request under TLS or HTTP/2.\n";
}

std::string describe_spared_services(const workbench::Application& application) {
  std::set<std::string> services;
  for (const workbench::ServiceHost& host : application.hosts) {
    if (host.faults) services.insert(host.service);
  }
  if (services.empty()) return {};
  return fmt::format("The key `faults` has limited what strikes {}.\n",
                     workbench::enumerate(std::vector(std::from_range, services)));
}

// What the selected kinds could not try.
std::string describe_limits(const RoundProgress& rounds, const workbench::HuntPlan& plan) {
  using workbench::FaultKind;
  const bool copies_requests = plan.allows(FaultKind::race) || plan.allows(FaultKind::burst);
  std::string text = describe_spared_services(*plan.application);
  if (copies_requests) text += describe_unraced(rounds);
  if (plan.allows(FaultKind::refuse) && plan.are_faults_requested && rounds.call_groups == 0) {
    text +=
        "No request was refused, because no service calls another in plain HTTP/1, or in the "
        "plain protocol of Redis or PostgreSQL.\n";
  }
  if (plan.allows(FaultKind::new_address) && plan.are_faults_requested &&
      rounds.dependencies == 0) {
    text += "No service moved, because no service calls another.\n";
  }
  const bool has_durable_service = std::ranges::any_of(
      plan.application->hosts | std::views::drop(1),
      [](const workbench::ServiceHost& host) { return !host.is_volatile && !host.is_job; });
  if (plan.allows(FaultKind::between) && rounds.held_groups == 0 && has_durable_service) {
    text +=
        "No outage came between two requests, because the load has no successful write in plain "
        "HTTP/1 while no other request is open. TLS, HTTP/2 and calls within the test's own "
        "process offer no such moment, so only the check can find lost data.\n";
  }
  if (!rounds.has_omitted_packets) return text;
  return text +
         fmt::format("No fault aims at the packets after the first {}. Try a shorter load.\n",
                     workbench::recorded_packets_max);
}

std::string describe_direct_stores(const RoundProgress& rounds,
                                   const workbench::Application& application) {
  if (rounds.direct_stores.empty()) return {};
  std::set<std::string> services;
  for (const workbench::ServiceHost& host : application.hosts) {
    if (host.service != workbench::step_host_name) services.insert(host.service);
  }
  return fmt::format(
      "The load itself is a client of {}. If your tests call the application within their own "
      "process, its code runs on the host test, which is never crashed, stopped or paused. Those "
      "faults reach only {}. To test your code under them, start it as a service, and let the load "
      "send it requests. See docs/workbench/test-suites.md.\n",
      workbench::enumerate(rounds.direct_stores),
      workbench::enumerate(std::vector(std::from_range, services), services.size()));
}

}  // namespace

std::string describe_opening(const HuntProgress& progress) {
  const auto [planned, ended] = course_of(SearchStage::opening, progress);
  const std::string_view name = names_of(SearchStage::opening).text;
  if (ended == 0) return {};
  return ended == planned ? fmt::format("Finished: {} ({}).\n", name, count_of(ended, "test"))
                          : fmt::format("Not finished: {} ({} of {}).\n", name, ended, planned);
}

std::string describe_pace_of_round(const workbench::HuntProgress& progress, bool ends_after_round,
                                   double seconds_per_test) {
  constexpr double seconds_of_long_round = 30 * 60;
  constexpr std::chrono::seconds long_load(5);
  const std::uint64_t size = progress.rounds.size;
  if (size == 0 || progress.phase != workbench::HuntProgress::Phase::search) return {};
  const auto time_of = [](double seconds) {
    return seconds < 115 ? fmt::format("{:.0f} s", 5 * std::ceil(seconds / 5))
                         : fmt::format("{:.0f} min", std::round(seconds / 60));
  };
  if (!ends_after_round) {
    return fmt::format(" (a round has {}, about {})", size,
                       time_of(seconds_per_test * static_cast<double>(size)));
  }
  if (progress.runs >= size) return fmt::format(" of {}", size);
  const double seconds = seconds_per_test * static_cast<double>(size - progress.runs);
  const bool blames_load =
      seconds > seconds_of_long_round && progress.rounds.load_length >= long_load;
  return fmt::format(" of {}, about {} left{}", size, time_of(seconds),
                     blames_load ? " (try a shorter load)" : "");
}

std::string describe_doubts_of_round(const workbench::HuntProgress& progress) {
  if (!progress.rounds.blind_check.empty()) return "; the check passes without services";
  return progress.rounds.direct_stores.empty() ? "" : "; code in the load is never crashed";
}

std::string describe_rest_of_round(const HuntProgress& progress) {
  if (!is_in_first_round(progress)) return {};
  return fmt::format(
      "The rest of the round, which has up to {}, has not run. Search again after the fix.\n",
      count_of(progress.rounds.size, "test"));
}

std::string describe_rounds(const workbench::HuntProgress& progress,
                            const workbench::HuntPlan& plan) {
  const RoundProgress& rounds = progress.rounds;
  if (rounds.size == 0) return {};
  const bool is_command = plan.application->is_command();
  std::string text = describe_course(progress, plan) + describe_limits(rounds, plan);
  if (rounds.packet_groups == 0 && !is_command) {
    text += "No packet went between hosts during the load. Check that it uses the services.\n";
  }
  text += describe_direct_stores(rounds, *plan.application);
  if (plan.application->has_empty_check() && progress.remarks.never_held.empty()) {
    text +=
        "The check is `true`, and no test has reported an assertion. So the search has looked only "
        "for crashes, exits and retry storms, and not for wrong data.\n";
  }
  if (!rounds.why_not_repeatable.empty()) {
    text +=
        fmt::format("The runs may differ, because {}. So faults may have missed their targets.\n",
                    rounds.why_not_repeatable);
  }
  return plan.faults.empty() ? text : text + describe_next_step(progress, plan);
}

boost::json::object rounds_json(const HuntProgress& progress, const workbench::HuntPlan& plan) {
  const workbench::Remarks& remarks = progress.remarks;
  const std::vector<std::string> never = never_held_in(remarks);
  const auto loads = remarks.notes.find(std::string(workbench::finding_kinds::load_failed));
  boost::json::object stages;
  for (const SearchStage stage : struck_stages) {
    const auto [planned, ended] = course_of(stage, progress);
    stages[names_of(stage).key] = boost::json::object{{"planned", planned}, {"tests", ended}};
  }
  boost::json::array reach;
  for (const auto& [what, struck, all] : progress.rounds.reach) {
    reach.push_back(boost::json::object{{"what", what}, {"struck", struck}, {"all", all}});
  }
  const std::vector<std::string> unselected = unselected_kinds(plan);
  const workbench::UnracedRequests& unraced = progress.rounds.unraced;
  return {
      {"round_size", progress.rounds.size},
      {"stages", std::move(stages)},
      {"finished_rounds", progress.rounds.finished},
      {"reach", std::move(reach)},
      {"unselected", boost::json::array(unselected.begin(), unselected.end())},
      {"unraced", boost::json::object{{"too_large", boost::json::array(unraced.too_large.begin(),
                                                                       unraced.too_large.end())},
                                      {"kinds", unraced.kinds},
                                      {"pairs", unraced.pairs},
                                      {"dependent_pairs", unraced.dependent_pairs}}},
      {"packet_groups", progress.rounds.packet_groups},
      {"direct_stores", boost::json::array(progress.rounds.direct_stores.begin(),
                                           progress.rounds.direct_stores.end())},
      {"failed_loads", loads == remarks.notes.end() ? 0 : loads->second.runs},
      {"never_held", boost::json::array(never.begin(), never.end())},
      {"fails_without_faults", progress.rounds.is_fragile}};
}

void add_stages_and_passes(const HuntProgress& progress, boost::json::object& whole) {
  boost::json::object stages;
  for (std::size_t i = 0; i < progress.stages.size(); ++i) {
    const workbench::StageProgress& counts = progress.stages.at(i);
    if (counts.tests == 0) continue;
    stages[names_of(static_cast<SearchStage>(i)).key] =
        boost::json::object{{"tests", counts.tests}, {"failures", counts.failures}};
  }
  whole["stages"] = std::move(stages);
  boost::json::object passes;
  for (const auto& [name, counts] : progress.passes) {
    passes[name] = boost::json::object{{"tests", counts.tests}, {"successes", counts.successes}};
  }
  whole["passes"] = std::move(passes);
}

}  // namespace bruit::cli
