#include "bruit/cli/output/search/hunt_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>
#include <set>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/cli/output/search/round_report.h"
#include "bruit/cli/output/search/summary_report.h"
#include "bruit/core/duration.h"
#include "bruit/search/conditions.h"
#include "bruit/search/coverage.h"
#include "bruit/search/draw_faults.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/findings/summary_json.h"
#include "bruit/terminal/table.h"
#include "bruit/workbench/faults/disk_faults.h"

namespace bruit::cli {
namespace {

using workbench::Fate;
using workbench::FateCount;
using workbench::FaultKind;
using workbench::HuntCondition;
using workbench::HuntProgress;
using workbench::HuntSize;

constexpr std::size_t types_shown = 20;

// The messages of a type, and how many of them met each kind of fault that was asked for. What no
// fault met was not tested, so it is named.
std::string what_faults_met(const HuntProgress& progress, const workbench::HuntPlan& plan, const terminal::Screen& screen) {
  std::vector<Fate> fates;
  std::vector<std::string> header{"messages", "sent"};
  for (const Fate fate : workbench::all_fates) {
    const FaultKind kind = workbench::find_fault_kind(to_string(fate)).value();
    if (!plan.allows(kind)) continue;
    fates.push_back(fate);
    header.push_back(hunted_name(kind));
  }
  if (fates.empty() || plan.sockets) return {};
  if (progress.fates.empty()) {
    return "The nodes sent no messages to each other or to a service, so no message was affected "
           "by a fault.\n";
  }
  std::vector<std::pair<std::string, FateCount>> types(progress.fates.begin(),
                                                       progress.fates.end());
  workbench::sort_by(
      types, [](const auto& type) { return type.second.sent; }, std::greater());
  terminal::Table table(std::move(header));
  std::vector<std::string> never;
  for (std::size_t i = 0; i < types.size(); ++i) {
    const std::string& type = types[i].first;
    const FateCount& count = types[i].second;
    std::vector<std::string> row{type, std::to_string(count.sent)};
    bool met_any = false;
    for (const Fate fate : fates) {
      met_any = met_any || count.of(fate) > 0;
      row.push_back(std::to_string(count.of(fate)));
    }
    if (!met_any) never.push_back(type);
    if (i < types_shown) table.add(std::move(row));
  }
  std::string text = "Messages affected by each fault:\n\n" + table.text(screen);
  if (types.size() > types_shown) {
    text += fmt::format("and {} more\n", workbench::count_of(types.size() - types_shown, "type"));
  }
  text += '\n';
  if (!never.empty())
    text +=
        fmt::format("No fault affected these types of message: {}.\n", workbench::enumerate(never));
  return text;
}

std::string enumerate_all(const std::vector<std::string>& items, std::string_view before_last) {
  return workbench::enumerate(items, items.size(), before_last);
}

// The kinds of the plan that took effect in no test.
std::vector<FaultKind> untried_kinds(const HuntProgress& progress,
                                     const workbench::HuntPlan& plan) {
  std::vector<FaultKind> kinds = workbench::hunted_kinds();
  std::erase_if(kinds, [&](FaultKind kind) {
    return !plan.allows(kind) || progress.with_fault[static_cast<std::size_t>(kind)] > 0;
  });
  return kinds;
}

std::string describe_faults_tried(const HuntProgress& progress, const workbench::HuntPlan& plan) {
  std::string text = describe_tests_by_fault(progress);
  std::vector<std::string> untried;
  std::vector<std::string> idle;
  std::vector<std::string> idle_on_disks;
  for (const FaultKind fault : untried_kinds(progress, plan)) {
    const bool was_idle = progress.with_idle_fault[static_cast<std::size_t>(fault)] > 0;
    std::vector<std::string>* list = &untried;
    if (was_idle && acts_on_messages(fault)) list = &idle;
    if (was_idle && is_disk_kind(fault)) list = &idle_on_disks;
    list->push_back(hunted_name(fault));
  }
  if (!idle_on_disks.empty()) {
    text += fmt::format("No file met the fault {}.\n", enumerate_all(idle_on_disks, "or"));
  }
  if (!untried.empty()) text += fmt::format("No test had {}.\n", enumerate_all(untried, "or"));
  if (idle.empty()) return text;
  return text + fmt::format("No {} met the fault {}.\n", plan.sockets ? "packet" : "message",
                            enumerate_all(idle, "or"));
}

std::string describe_aims(const HuntProgress& progress) {
  std::string text;
  for (const auto& [count, what] :
       {std::pair(progress.checked_recovery, "checked that the cluster recovers from its faults"),
        std::pair(progress.aimed_crashes, "had a crash just after a reply"),
        std::pair(progress.aimed_at_syncs, "had a targeted fault at a sync or a write"),
        std::pair(progress.aimed_at_packets, "had a targeted fault at a packet"),
        std::pair(progress.aged_pilots, "had a crash after hundreds or thousands of changes"),
        std::pair(progress.crossing_tests, "had rounds of crossing transactions")}) {
    if (count > 0) text += fmt::format("{} {}.\n", workbench::count_of(count, "test"), what);
  }
  return text;
}

std::vector<std::string> indispensable_nodes_of(const workbench::TimeScale& scale) {
  const std::vector<std::string> all = workbench::numbered_nodes(workbench::probe_nodes);
  std::vector<std::string> names;
  names.reserve(scale.indispensable_nodes.size());
  for (const std::uint32_t node : scale.indispensable_nodes) names.push_back(all[node]);
  return names;
}

// A cluster that stops during a cut does nothing wrong in that time, so its tests pass.
std::string describe_intolerance(const workbench::TimeScale& scale) {
  const std::vector<std::string> names = indispensable_nodes_of(scale);
  if (names.empty()) return {};
  const bool are_all = names.size() == workbench::probe_nodes;
  return fmt::format(
      "note: The cluster {}: while {} was cut off, the other nodes accepted no change for {}. That "
      "is a bug only if it promises to stay available.\n",
      are_all ? "tolerated no cut of a single node" : "did not tolerate every cut of a single node",
      are_all ? fmt::format("any one of {} nodes", names.size()) : enumerate_all(names, "or"),
      core::format_duration(workbench::probe_time_max));
}

std::string describe_missing_kills(const workbench::HuntPlan& plan, const HuntFlagsGiven& given) {
  if (plan.challenge || plan.sockets || std::ranges::any_of(plan.faults, workbench::strikes_disk)) {
    return {};
  }
  return fmt::format(
      "No node was killed. If the program stores its state, test that with --kinds kill.{}\n",
      given.has_program && !plan.has_directories
          ? " An argument {node} gives each node a directory for it."
          : "");
}

std::string describe_missing_disk_faults(const HuntProgress& progress,
                                         const workbench::HuntPlan& plan) {
  if (!progress.has_synced || plan.challenge ||
      std::ranges::any_of(plan.faults, workbench::is_disk_kind)) {
    return {};
  }
  return "The program syncs files. To test it on disks that tear writes, lose renames, fill up or "
         "fail, search with --kinds disk.\n";
}

double seconds_of(const HuntProgress& progress, HuntProgress::Phase phase) {
  return std::chrono::duration<double>(progress.spent[static_cast<std::size_t>(phase)]).count();
}

void add(const workbench::HuntFind& find, const HuntProgress& progress,
         boost::json::object& whole) {
  const HuntSize size = workbench::size_of(find.test);
  whole["why"] = find.outcome.why;
  if (!find.late_check.empty()) whole["late_check"] = find.late_check;
  const std::set<std::string> identities = workbench::identities_of(find.outcome);
  whole["identities"] = boost::json::array(identities.begin(), identities.end());
  whole["found_after"] = find.found_after;
  whole["seconds_shrinking"] = seconds_of(progress, HuntProgress::Phase::shrink);
  whole["seconds_counting"] = seconds_of(progress, HuntProgress::Phase::count);
  whole["nodes"] = size.nodes;
  whole["operations"] = size.operations;
  whole["faults"] = size.faults;
  boost::json::array needs;
  for (const HuntCondition& condition : workbench::conditions_of(find.test)) {
    needs.push_back(
        boost::json::object{{"what", condition.what},
                            {"in_maelstrom", condition.scope != HuntCondition::Scope::bruit},
                            {"in_challenge", condition.scope == HuntCondition::Scope::challenge}});
  }
  whole["needs"] = std::move(needs);
  whole["repeated"] = find.repeated;
  whole["failed_again"] = find.failed_again;
  whole["has_timers"] = find.outcome.record.seen.has_timers();
  whole["repeatable"] = find.outcome.is_repeatable() && find.failed_again == find.repeated;
  whole["shrinking_cut_short"] = progress.is_shrinking_cut_short;
  whole["shared_files"] =
      boost::json::array(find.outcome.record.repeatability.shared_files.begin(), find.outcome.record.repeatability.shared_files.end());
  whole["doubtful"] = find.is_doubtful;
  whole["run"] = find.outcome.folder.string();
}

}  // namespace

std::string in_words(const HuntSize& size) {
  return fmt::format("{}, {}, {}", workbench::count_of(size.nodes, "node"),
                     workbench::count_of(size.operations, "operation"),
                     workbench::count_of(size.faults, "fault"));
}

std::string describe_size(const workbench::HuntCase& test) {
  const HuntSize size = workbench::size_of(test);
  return test.is_of_application() ? workbench::count_of(size.faults, "fault") : in_words(size);
}

std::string describe_conditions(const workbench::HuntCase& test) {
  if (test.is_of_application()) return {};  // Its verdict names the fault.
  std::vector<std::string> all;
  std::vector<std::string> beyond_maelstrom;
  std::vector<std::string> beyond_challenges;
  for (const auto& [what, scope] : workbench::conditions_of(test)) {
    all.push_back(what);
    if (scope == HuntCondition::Scope::bruit) beyond_maelstrom.push_back(what);
    if (scope == HuntCondition::Scope::maelstrom) beyond_challenges.push_back(what);
  }
  if (all.empty()) return "The failure needs only one node and no fault.\n";
  std::string text = fmt::format("The failure occurs with {}.\n", enumerate_all(all, "and"));
  // Maelstrom's limits do not matter for a test of a server or of a disk.
  if (test.has_sockets || workbench::has_disk_kind(test.scenario)) return text;
  if (!beyond_maelstrom.empty()) {
    text += fmt::format("Maelstrom cannot produce {}.\n", enumerate_all(beyond_maelstrom, "or"));
  }
  const std::vector<std::string> challenges = workbench::challenges_of(test.workload);
  if (test.has_fixed_cluster || challenges.empty() ||
      (beyond_maelstrom.empty() && beyond_challenges.empty()))
    return text;
  if (!beyond_challenges.empty()) {
    text += fmt::format("No {} challenge has {}.\n", to_string(test.workload),
                        enumerate_all(beyond_challenges, "or"));
  }
  return text + fmt::format(
                    "The node may still pass its challenge. To search only under the conditions of "
                    "that challenge, use --challenge {}.\n",
                    enumerate_all(challenges, "or"));
}

std::string describe_repeatability(const workbench::HuntFind& find) {
  if (find.repeated == 0) return "It was not rerun";
  std::string text = fmt::format("It fails in {} of {}", find.failed_again,
                                 workbench::count_of(find.repeated, "run"));
  if (find.failed_again == find.repeated) return text;
  if (!find.outcome.record.repeatability.obstacle.empty()) {
    text += fmt::format(". Its runs differ, because {}", find.outcome.record.repeatability.obstacle);
  } else if (find.outcome.is_repeatable()) {
    text += ". Its runs differ, so the nodes depend on something outside the test, such as a file";
  } else if (find.test.time == workbench::HuntTime::real_threads) {
    text += ", because it runs in real time, where no two runs are identical";
  } else if (find.outcome.record.seen.has_timers()) {
    text += ", because the nodes use timers and no two runs are identical";
  }
  return find.failed_again > 0 ? text : text + ". The run that failed is kept";
}

std::string describe_time(const HuntProgress& progress) {
  if (!progress.why_real_time.empty()) {
    return fmt::format("The search left virtual time, because {}.\n",
                       workbench::fit_to_show(progress.why_real_time));
  }
  if (progress.in_virtual_time == 0) return {};
  return fmt::format("{} ran in virtual time, and {} with real threads, which can race.\n",
                     workbench::count_of(progress.in_virtual_time, "test"),
                     progress.with_real_threads);
}

std::string what_was_tried(const workbench::HuntResult& result, const workbench::HuntPlan& plan,
                           const HuntFlagsGiven& given, const terminal::Screen& screen) {
  const HuntProgress& progress = result.progress;
  if (progress.runs == 0) {
    if (result.was_interrupted) return "No test had finished.\n";
    return fmt::format(
        "No test finished, because the machine is busy or the nodes are slow. Try a longer "
        "--for{}.\n",
        given.has_one_job ? "" : ", or --jobs 1");
  }
  const std::string why = progress.why_undecided.substr(0, progress.why_undecided.find('\n'));
  if (progress.never_began == progress.runs) {
    return fmt::format("Every test ended before any operation completed. For example: {}\n",
                       progress.why_undecided);
  }
  std::string text = describe_ignored(progress) + describe_faults_tried(progress, plan) +
                     (plan.sockets ? "" : describe_time(progress));
  if (progress.time_scale) {
    text += fmt::format("The cluster's time scale is {}, and {} long.\n",
                        core::format_duration(progress.time_scale->unit),
                        workbench::count_of(progress.long_tests, "test") +
                            (progress.long_tests == 1 ? " was" : " were"));
    text += describe_intolerance(*progress.time_scale);
  }
  text += plan.application ? describe_rounds(progress, plan) : describe_opening(progress);
  text += describe_aims(progress) + what_faults_met(progress, plan, screen);
  if (progress.undecided > 0) {
    text += fmt::format("Inconclusive: {}{}{}\n", workbench::count_of(progress.undecided, "run"),
                        why.empty() ? "." : ". For example: ", why);
  }
  if (progress.with_unread_data > 0) {
    text += fmt::format(
        "The last reads of {} failed. That is no finding after a clock fault, after a crash of "
        "a node without a directory, in a challenge or outside virtual time.\n",
        workbench::count_of(progress.with_unread_data, "test"));
  }
  if (progress.runs <= 2 * progress.undecided) {
    text += "Too few tests had a verdict, so the search as a whole is inconclusive.\n";
  }
  if (!progress.gaps.empty()) text += "The search is inconclusive for these reasons:\n";
  for (const std::string& gap : progress.gaps) text += "  " + gap + "\n";
  if (!progress.why_unchecked.empty()) {
    text += fmt::format("{}: {}.\n",
                        progress.why_real_time.empty() ? "The search is inconclusive"
                                                       : "A node may be stuck in a loop",
                        workbench::fit_to_show(progress.why_unchecked));
  }
  if (progress.failed > 0) {
    text += fmt::format(
        "{} failed only with a shorter recovery time than Maelstrom's, which is not counted as a "
        "bug.\n",
        workbench::count_of(progress.failed, "run"));
  }
  return text + describe_missing_kills(plan, given) + describe_missing_disk_faults(progress, plan);
}

std::string describe_doubt(const workbench::HuntResult& result) {
  const HuntProgress& progress = result.progress;
  if (result.was_interrupted) {
    const std::string text =
        "the search was interrupted after " + workbench::count_of(progress.runs, "run");
    return progress.stopped ? text + "\n" + progress.stopped->outcome.why : text;
  }
  if (progress.rounds.is_fragile) return progress.why_unchecked;
  if (progress.runs == 0) return "no test finished";
  if (progress.runs == progress.undecided) return "every run was inconclusive";
  if (!progress.why_unchecked.empty()) return progress.why_unchecked;
  if (!progress.gaps.empty()) return fmt::to_string(fmt::join(progress.gaps, "\n"));
  return fmt::format("{} of {} runs were inconclusive", progress.undecided, progress.runs);
}

boost::json::object hunt_json(const workbench::HuntResult& result,
                              const workbench::HuntPlan& plan) {
  const HuntProgress& progress = result.progress;
  boost::json::object idle_faults;
  for (const FaultKind fault : workbench::hunted_kinds()) {
    const std::string_view key = row_of(fault).hunted.key;
    idle_faults[key] = progress.with_idle_fault[static_cast<std::size_t>(fault)];
  }
  boost::json::object messages;
  for (const auto& entry : progress.fates) {
    const std::string& type = entry.first;
    const FateCount& count = entry.second;
    boost::json::object counts{{"sent", count.sent}};
    for (const Fate fate : workbench::all_fates) counts[to_string(fate)] = count.of(fate);
    messages[type] = std::move(counts);
  }
  boost::json::object whole{{"workload", to_string(plan.workload)}, {"seed", plan.seed}};
  add_summary(progress, whole);
  whole["in_virtual_time"] = progress.in_virtual_time;
  whole["with_real_threads"] = progress.with_real_threads;
  whole["messages"] = std::move(messages);
  whole["seconds"] = seconds_of(progress, HuntProgress::Phase::search);
  whole["found"] = result.find.has_value();
  whole["with_idle_fault"] = std::move(idle_faults);
  whole["checked_recovery"] = progress.checked_recovery;
  whole["aimed_crashes"] = progress.aimed_crashes;
  whole["aimed_at_syncs"] = progress.aimed_at_syncs;
  whole["aimed_at_packets"] = progress.aimed_at_packets;
  whole["aged_pilots"] = progress.aged_pilots;
  whole["crossing_tests"] = progress.crossing_tests;
  whole["controls"] = progress.controls;
  whole["runaways"] = progress.runaways;
  whole["with_unread_data"] = progress.with_unread_data;
  whole["gaps"] = boost::json::array(progress.gaps.begin(), progress.gaps.end());
  if (result.has_stopped_test()) {
    whole["stopped_run"] = progress.stopped->outcome.folder.string();
  }
  if (progress.time_scale) {
    whole["time_scale"] = std::chrono::duration<double>(progress.time_scale->unit).count();
    const std::vector<std::string> names = indispensable_nodes_of(*progress.time_scale);
    whole["indispensable_nodes"] = boost::json::array(names.begin(), names.end());
  }
  whole["inconclusive"] = result.find ? result.find->is_doubtful : result.is_inconclusive();
  whole["interrupted"] = result.was_interrupted;
  boost::json::array untried;
  for (const FaultKind kind : untried_kinds(progress, plan))
    untried.emplace_back(hunted_name(kind));
  whole["untried"] = std::move(untried);
  if (plan.application) whole["application"] = rounds_json(progress, plan);
  add_stages_and_passes(progress, whole);
  if (result.find) add(*result.find, progress, whole);
  return whole;
}

}  // namespace bruit::cli
