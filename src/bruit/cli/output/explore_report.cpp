#include "bruit/cli/output/explore_report.h"

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <numeric>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/cli/output/simulation_report.h"
#include "bruit/core/coverage/coverage_marks.h"
#include "bruit/core/duration.h"
#include "bruit/terminal/table.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::cli {
namespace {

namespace json = boost::json;
using workbench::DistinctCount;
using workbench::Exploration;
using workbench::FoundPattern;
using workbench::PatternCount;
using workbench::PlacementSummary;

std::string text_of(const DistinctCount& ends) {
  return fmt::format("{}{}", ends.exact() ? "" : "about ", ends.count());
}

std::string text_of(const std::optional<workbench::Duration>& duration) {
  if (!duration) return "-";
  return core::format_duration(std::chrono::ceil<std::chrono::milliseconds>(*duration));
}

const char* name_of(Exploration::End end) {
  switch (end) {
    case Exploration::End::complete:
      return "complete";
    case Exploration::End::first_failure:
      return "first failure";
    case Exploration::End::limit:
      return "limit";
    case Exploration::End::interrupt:
      return "interrupt";
  }
  return "?";
}

json::array sentences_of(const workbench::ExploreOptions& options, workbench::Placement placement,
                         const workbench::Pattern& pattern) {
  if (pattern.empty()) return {};
  const FoundPattern found = describe(options, placement, pattern);
  return json::array(found.words.begin(), found.words.end());
}

json::object placement_json(const workbench::ExploreOptions& options,
                            const PlacementSummary& summary) {
  json::array failures;
  for (const auto& [kind, runs, first] : summary.failures) {
    failures.push_back(json::object{{"kind", to_string(kind)},
                                    {"runs", runs},
                                    {"first", sentences_of(options, summary.placement, first)}});
  }
  return {
      {"placement", to_string(summary.placement)},
      {"runs", summary.runs()},
      {"runs_by_deviations",
       json::array(summary.runs_by_deviations.begin(), summary.runs_by_deviations.end())},
      {"distinct_ends", summary.ends.count()},
      {"distinct_ends_exact", summary.ends.exact()},
      {"failing", summary.failing},
      {"failures", std::move(failures)},
      {"died_runs", summary.died_runs},
      {"died", summary.died},
      {"gaps", summary.gaps},
      {"needed_sweep", summary.needed_sweep},
      {"first_needed_sweep", sentences_of(options, summary.placement, summary.first_needed_sweep)},
      {"worst_recovery", summary.worst_recovery
                             ? json::value(workbench::milliseconds_of(*summary.worst_recovery))
                             : json::value(nullptr)},
      {"worst_recovery_of", sentences_of(options, summary.placement, summary.worst_recovery_of)},
      {"most_messages", summary.most_messages},
      {"most_messages_of", sentences_of(options, summary.placement, summary.most_messages_of)}};
}

std::string kinds_text(const std::vector<workbench::KindLimit>& limits) {
  std::string text;
  for (const auto& limit : limits) {
    if (!text.empty()) text += ',';
    const char* plus = "";
    for (const auto kind : workbench::selectable_kinds()) {
      if ((limit.kinds & workbench::set_of(kind)) == 0) continue;
      text += fmt::format("{}{}", std::exchange(plus, "+"), workbench::to_string(kind));
    }
    text += fmt::format(":{}", limit.most);
  }
  return text;
}

}  // namespace

std::string what_is_explored(const workbench::ExploreOptions& options, std::string_view challenge) {
  const auto& simulation = options.simulation;
  std::string text(core::to_string(simulation.strategy.kind));
  if (!challenge.empty()) text += fmt::format(" on {}", challenge);
  text += fmt::format(": {} nodes, latency {:g} ms", simulation.test.load.nodes.size(),
                      workbench::milliseconds_of(simulation.test.environment.latency));
  if (simulation.strategy.kind == core::StrategyKind::rounds) {
    const core::Budget& budget = simulation.strategy.rounds.budget;
    text += fmt::format(", budget {}, median {}", core::format_duration(budget.worst),
                        core::format_duration(budget.median));
  }
  text += fmt::format("; up to {}", workbench::count_of(options.deviations, "fault"));
  if (options.sample) text += fmt::format(", only a sample of {} at each step", *options.sample);
  if (options.shard.count > 1) {
    text += fmt::format(", shard {} of {}", options.shard.index, options.shard.count);
  }
  return text;
}

std::string in_words(Exploration::End end) {
  switch (end) {
    case Exploration::End::complete:
      return "";
    case Exploration::End::first_failure:
      return "; stopped at the first failure (--keep-going continues)";
    case Exploration::End::limit:
      return "; stopped by --limit";
    case Exploration::End::interrupt:
      return "; interrupted";
  }
  return "";
}

std::string exploration_table(const Exploration& exploration, const terminal::Screen& screen) {
  terminal::Table table({"values", "runs", "final states", "failing", "lost with holder", "worst recovery",
               "most messages"});
  for (const PlacementSummary& summary : exploration.placements) {
    table.add({std::string(to_string(summary.placement)), fmt::format("{}", summary.runs()),
               text_of(summary.ends), fmt::format("{}", summary.failing),
               fmt::format("{} in {} runs", summary.died, summary.died_runs),
               text_of(summary.worst_recovery), fmt::format("{}", summary.most_messages)});
  }
  return table.text(screen);
}

std::string pattern_count_table(const std::vector<PatternCount>& counts, const terminal::Screen& screen) {
  std::vector<std::string> header{"values"};
  for (std::size_t i = 0; i < counts.front().by_deviations.size(); ++i) {
    header.push_back(fmt::format("{} fault{}", i, i == 1 ? "" : "s"));
  }
  header.push_back("all");
  terminal::Table table(std::move(header));
  for (const PatternCount& count : counts) {
    std::vector<std::string> row{std::string(to_string(count.placement))};
    for (const auto patterns : count.by_deviations) row.push_back(fmt::format("{}", patterns));
    row.push_back(fmt::format("{}", std::accumulate(count.by_deviations.begin(),
                                                    count.by_deviations.end(), std::uint64_t{0})));
    table.add(std::move(row));
  }
  return table.text(screen);
}

std::string pattern_in_words(workbench::Placement placement, const workbench::Pattern& pattern,
                             std::uint32_t nodes) {
  const workbench::Deviations deviations(nodes);
  const auto untyped = [](const workbench::NthMessage&) { return std::string(); };
  std::string text = fmt::format("{}:{}", to_string(placement), pattern.empty() ? " nothing" : "");
  const char* separator = " ";
  for (const auto& deviation : pattern) {
    text += std::exchange(separator, "; ") + deviations.describe(deviation, untyped);
  }
  return text;
}

std::string marks_in_words(std::string_view prefix) {
  const std::size_t all = core::coverage_marks(prefix).size();
  const auto missing = core::marks_not_reached(prefix);
  std::string text =
      fmt::format("{} of {} coverage marks were reached\n", all - missing.size(), all);
  for (const auto name : missing) text += fmt::format("  not reached: {}\n", name);
  return text;
}

std::vector<std::string> story_of(const FoundPattern& pattern) {
  std::vector<std::string> story;
  // With `moments` the value stands among the deviations.
  for (const auto& operation : operations(
           pattern.placement, static_cast<std::uint32_t>(pattern.options.test.load.nodes.size()))) {
    story.push_back(fmt::format("a client of n{} broadcasts a value, at {}", operation.client,
                                core::format_duration(operation.at)));
  }
  story.insert(story.end(), pattern.words.begin(), pattern.words.end());
  return story;
}

std::string schedule_of(const FoundPattern& pattern, const std::string& command) {
  std::string text = fmt::format("# {}\n", pattern.what);
  for (const auto& line : story_of(pattern)) text += fmt::format("#   {}\n", line);
  text += fmt::format("# {}\n", command);
  const auto& test = pattern.options.test;
  return text + workbench::to_text(*test.faults.scenario, test.load.nodes);
}

json::object exploration_json(const workbench::ExploreOptions& options,
                              const Exploration& exploration, const std::string& command,
                              double wall_seconds) {
  json::array placements;
  for (const auto& summary : exploration.placements) {
    placements.push_back(placement_json(options, summary));
  }
  json::value smallest;
  if (exploration.smallest) {
    const FoundPattern& found = *exploration.smallest;
    const auto& test = found.options.test;
    const auto story = story_of(found);
    smallest =
        json::object{{"values", to_string(found.placement)},
                     {"what", found.what},
                     {"story", json::array(story.begin(), story.end())},
                     {"schedule", workbench::to_text(*test.faults.scenario, test.load.nodes)},
                     {"command", command}};
  }
  json::object cluster = options_json(options.simulation);
  json::object chosen;
  for (const char* name :
       {"strategy", "max_latency", "median_latency", "fan_out", "flush_interval", "retry_first",
        "retry_longest", "queue_limit", "node_count", "latency", "latency_hint", "sweep_interval",
        "retain_for", "retain_bytes", "horizon", "unreplicated_bytes", "journal_sync"}) {
    chosen[name] = cluster[name];
  }
  chosen["deviations"] = options.deviations;
  chosen["kinds"] = kinds_text(options.kinds);
  if (options.sample) chosen["sample"] = *options.sample;
  chosen["shard"] = fmt::format("{}/{}", options.shard.index, options.shard.count);
  return {{"options", std::move(chosen)},
          {"end", name_of(exploration.end)},
          {"runs", exploration.runs()},
          {"auxiliary_runs", exploration.auxiliary_runs},
          {"failing", exploration.failing()},
          {"placements", std::move(placements)},
          {"smallest", std::move(smallest)},
          {"wall_seconds", wall_seconds},
          {"needed_sweep", exploration.needed_sweep()}};
}

json::object pattern_count_json(const std::vector<PatternCount>& counts, Exploration::End end) {
  json::object object;
  for (const PatternCount& count : counts) {
    object[to_string(count.placement)] =
        json::array(count.by_deviations.begin(), count.by_deviations.end());
  }
  return {{"end", name_of(end)}, {"patterns", std::move(object)}};
}

}  // namespace bruit::cli
