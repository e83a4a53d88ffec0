#include "bruit/cli/output/search/round_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <chrono>
#include <cmath>
#include <numeric>
#include <ranges>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/cli/output/search/summary_report.h"
#include "bruit/core/duration.h"
#include "bruit/search/planning/planning.h"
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

std::string describe_stages(const HuntProgress& progress, std::span<const SearchStage> stages) {
  std::vector<std::string> finished;
  std::vector<std::string> open;
  std::string empty;
  for (const SearchStage stage : stages) {
    const auto [planned, ended] = course_of(stage, progress);
    const std::string_view name = names_of(stage).text;
    if (planned == 0) {
      empty += fmt::format("No test was planned for {}.\n", name);
    } else if (ended >= planned) {
      finished.push_back(fmt::format("{} ({})", name, count_of(ended, "test")));
    } else {
      const bool is_bound = (stage == SearchStage::again && ended == 0) ||
                            (stage == SearchStage::races && progress.rounds.has_rival_segments);
      open.push_back(
          fmt::format("{} ({} of {}{})", name, ended, is_bound ? "up to " : "", planned));
    }
  }
  const auto line = [](std::string_view heading, const std::vector<std::string>& names) {
    if (names.empty()) return std::string();
    return fmt::format("{}: {}.\n", heading, workbench::enumerate(names, names.size()));
  };
  return line("Finished", finished) + line("Not finished", open) + empty;
}

std::string describe_unselected_kinds(const workbench::HuntPlan& plan) {
  std::vector<std::string> names;
  for (const workbench::FaultKind kind : workbench::hunted_kinds()) {
    const bool is_possible = !plan.application->is_command() || can_strike_command(kind);
    if (is_possible && !plan.allows(kind)) names.push_back(hunted_name(kind));
  }
  if (names.empty()) return {};
  return fmt::format("Not selected (see --kinds): {}.\n",
                     workbench::enumerate(names, names.size()));
}

std::string describe_load_of_command(const RoundProgress& rounds, bool is_finished) {
  std::string text = fmt::format(
      "Without faults, the load has {} a file. ",
      count_of(rounds.disk_calls, "call that changes or syncs", "calls that change or sync"));
  if (!is_finished) return text;
  const auto is_whole = [](const auto& each) { return each.struck == each.all; };
  return text +
         (std::ranges::all_of(rounds.reach, is_whole)
              ? "The search injected its faults at each.\n"
              : fmt::format("The search finished {}.\n", count_of(rounds.finished, "round")));
}

std::string describe_reach(const RoundProgress& rounds) {
  std::vector<std::string> parts;
  for (const auto& [what, struck, all] : rounds.reach) {
    if (struck < all) parts.push_back(fmt::format("{} of {} {}", all - struck, all, what));
  }
  std::string text;
  if (!parts.empty()) {
    text = fmt::format("Left out: {}. Later rounds continue there, with --tests or --for.\n",
                       workbench::enumerate(parts));
  }
  if (!rounds.has_omitted_packets) return text;
  return text +
         fmt::format("No fault aims at the packets after the first {}. Try a shorter load.\n",
                     workbench::recorded_packets_max);
}

std::string describe_unraced(const RoundProgress& rounds) {
  const auto& [too_large, kinds, pairs, dependent_pairs] = rounds.unraced;
  std::vector<std::string> parts;
  parts.reserve(too_large.size());
  for (const std::string& label : too_large) {
    parts.push_back(fmt::format("\"{}\" (above {} MiB)", label, workbench::raced_bytes_max >> 20U));
  }
  if (kinds > 0) parts.push_back(count_of(kinds, "further kind") + " of request");
  if (pairs > 0) parts.push_back(count_of(pairs, "further pair") + " of requests");
  if (dependent_pairs > 0) {
    parts.push_back(count_of(dependent_pairs, "pair") +
                    " whose second request needs the first reply");
  }
  if (!parts.empty())
    return fmt::format("No race had {}.\n", workbench::enumerate(parts, parts.size()));
  if (rounds.request_groups > 0) return {};
  return "No request was sent twice, because the load has no POST, PUT, PATCH or DELETE in plain "
         "HTTP/1. bruit cannot copy a request under TLS or HTTP/2.\n";
}

// What the kinds of a healthy system could not try.
std::string describe_limits(const RoundProgress& rounds, const workbench::HuntPlan& plan) {
  std::string text = plan.allows(workbench::FaultKind::race) ? describe_unraced(rounds) : "";
  if (plan.allows(workbench::FaultKind::refuse) && plan.are_faults_requested &&
      rounds.call_groups == 0) {
    text += "No request was refused, because no service calls another in plain HTTP/1.\n";
  }
  const bool has_durable_service = std::ranges::any_of(
      plan.application->hosts | std::views::drop(1),
      [](const workbench::ServiceHost& host) { return !host.is_volatile && !host.is_job; });
  if (plan.allows(workbench::FaultKind::between) && rounds.held_groups == 0 &&
      has_durable_service) {
    text +=
        "No outage came between two requests, because the load has no successful write in plain "
        "HTTP/1 while no other request is open. TLS, HTTP/2 and calls within the test's own "
        "process "
        "offer no such moment, so only the check can find lost data.\n";
  }
  if (plan.allows(workbench::FaultKind::late) && rounds.has_rival_segments) {
    text +=
        "Packets of several connections compete in this load, and the seed decides their order. "
        "So other seeds may find further races.\n";
  }
  return text;
}

// Those that the kinds of the plan can have.
std::vector<SearchStage> stages_of(const workbench::HuntPlan& plan) {
  using workbench::FaultKind;
  std::vector stages(struck_stages.begin(), struck_stages.end());
  const bool has_outages = !std::ranges::all_of(plan.faults, workbench::needs_sockets);
  std::erase_if(stages, [&](SearchStage stage) {
    if (stage == SearchStage::races) {
      return !plan.allows(FaultKind::late) && !plan.allows(FaultKind::race) &&
             !plan.allows(FaultKind::idle) && !plan.allows(FaultKind::fragment);
    }
    const bool has_targets = plan.allows(FaultKind::refuse) || plan.allows(FaultKind::between);
    return !has_outages && !(stage == SearchStage::aimed && has_targets) &&
           !(stage == SearchStage::opening && plan.allows(FaultKind::quiet_power_cut));
  });
  return stages;
}

std::string describe_load_of_services(const RoundProgress& rounds, bool is_finished) {
  std::string text = fmt::format(
      "Without faults, the load takes {} and has {} of packet. ",
      core::format_duration(std::chrono::ceil<std::chrono::milliseconds>(rounds.load_length)),
      count_of(rounds.packet_groups, "kind"));
  if (!is_finished) return text;
  const bool has_struck_packets =
      std::ranges::count(rounds.reach, "packets", &RoundProgress::Reach::what) > 0;
  return text + fmt::format("The search finished {}{}.\n",
                            count_of(std::max<std::uint64_t>(1, rounds.finished), "round"),
                            has_struck_packets ? ", with faults at each kind of packet" : "");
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
  const std::array stage{SearchStage::opening};
  if (course_of(stage.front(), progress).second > 0) return describe_stages(progress, stage);
  return {};
}

std::string describe_pace_of_round(const workbench::HuntProgress& progress, bool ends_after_round,
                                   double seconds_of_runs) {
  constexpr double minutes_of_long_round = 30;
  constexpr std::chrono::seconds long_load(5);
  // The first tests start cold and wait for each other, so they say little about the rest.
  constexpr std::uint64_t telling_runs = 10;
  const std::uint64_t size = progress.rounds.size;
  if (size == 0 || progress.phase != workbench::HuntProgress::Phase::search) return {};
  if (!ends_after_round) return fmt::format(" (a round has {})", size);
  if (progress.runs < telling_runs || progress.runs >= size) return fmt::format(" of {}", size);
  const double minutes =
      std::ceil(seconds_of_runs / 60 * static_cast<double>(size - progress.runs) /
                static_cast<double>(progress.runs));
  const bool blames_load =
      minutes > minutes_of_long_round && progress.rounds.load_length >= long_load;
  return fmt::format(" of {}, about {:.0f} min left{}", size, minutes,
                     blames_load ? " (try a shorter load)" : "");
}

std::string describe_doubts_of_round(const workbench::HuntProgress& progress) {
  if (!progress.rounds.blind_check.empty()) return "; the check passes without services";
  return progress.rounds.direct_stores.empty() ? "" : "; code in the load is never crashed";
}

std::string describe_rounds(const workbench::HuntProgress& progress,
                            const workbench::HuntPlan& plan) {
  const RoundProgress& rounds = progress.rounds;
  if (rounds.size == 0) return {};
  const bool is_command = plan.application->is_command();
  const bool is_finished = progress.runs >= rounds.size;
  std::string text = is_command ? describe_load_of_command(rounds, is_finished)
                                : describe_load_of_services(rounds, is_finished);
  if (!is_finished) {
    text += fmt::format("The search ended within its first round, which has up to {}.\n",
                        count_of(rounds.size, "test"));
  }
  if (!plan.faults.empty()) {
    if (!is_command) text += describe_stages(progress, stages_of(plan));
    text += describe_limits(rounds, plan);
    text += describe_reach(rounds) + describe_unselected_kinds(plan);
  }
  const std::uint64_t idle = std::accumulate(progress.with_idle_fault.begin(),
                                             progress.with_idle_fault.end(), std::uint64_t{0});
  if (idle > 0)
    text += fmt::format("In {} the fault met no packet or no file.\n", count_of(idle, "test"));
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
  return text;
}

boost::json::object rounds_json(const HuntProgress& progress) {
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
  return {{"round_size", progress.rounds.size},
          {"stages", std::move(stages)},
          {"finished_rounds", progress.rounds.finished},
          {"reach", std::move(reach)},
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
