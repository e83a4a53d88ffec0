#include "bruit/cli/flags/sweep_grid.h"

#include <fmt/format.h>

#include <CLI/Config.hpp>
#include <CLI/Error.hpp>
#include <CLI/Formatter.hpp>
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <stdexcept>
#include <string_view>

#include "bruit/cli/flags/simulation_flags.h"
#include "bruit/cli/flags/value_list.h"
#include "bruit/core/make_strategy.h"
#include "bruit/node/program/strategy_flags.h"
#include "bruit/terminal/flags/every_option.h"
#include "bruit/terminal/flags/idle_flag.h"
#include "bruit/text/typed_text.h"

namespace bruit::cli {
namespace {

// A sweep has --seeds instead of a seed, and one workload. What is in a file the parts of a sweep
// on many machines need not agree about. Of nodes only the number matters.
constexpr std::array<std::string_view, 18> not_swept{
    "--help",       "--seed",           "--schedule",           "--latency-matrix",
    "--workload",   "--max-txn-length", "--max-writes-per-key", "--consistency-models",
    "--key-count",  "--node",           "--only-operations",    "--nodes",
    "--nodes-file", "--strict",         "--log-net-send",       "--log-net-recv",
    "--log-stderr", "--latency-replay"};

constexpr const char* faults_description =
    "Inject these faults: none, or faults joined by + such as loss=0.05+kill; see bruit sim --help";
constexpr const char* nemesis_description =
    "Inject these faults: none, or faults joined by + such as partition+kill";

std::string description_of(const CLI::Option& option) {
  if (option.get_name() == "--faults") return faults_description;
  return option.get_name() == "--nemesis" ? nemesis_description : option.get_description();
}

std::vector<std::string> values_of(const std::string& flag, const std::string& text) {
  try {
    std::vector<std::string> values = expand_list(text);
    // All values of an axis must be on one scale.
    if (std::none_of(values.begin(), values.end(), is_duration)) return values;
    const bool is_in_seconds =
        flag == "--time-limit" || flag == "--nemesis-interval" || flag == "--recovery";
    for (std::string& value : values) {
      if (is_bare_number(value) && value != "0") value += is_in_seconds ? "s" : "ms";
    }
    return values;
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("{}: {}", flag, error.what()));
  }
}

// The word of a command line that asks for `value`, if there is any.
void append_word(std::vector<std::string>& words, const std::string& flag, std::string value) {
  if (flag == "--faults" && value == "none") return;
  if (flag == "--faults" || flag == "--nemesis") std::replace(value.begin(), value.end(), '+', ',');
  words.push_back(flag + "=" + value);
}

bool of_strategy(const std::string& flag) {
  return std::any_of(core::all_strategies.begin(), core::all_strategies.end(),
                     [&](core::StrategyKind kind) { return !strategy_uses(kind, flag); });
}

// Strategies ignore --topology, but stored parts number their runs with it as an axis.
void omit_idle_flag(const IdleFlag& idle) {
  if (idle.flag != "--topology") throw idle;
}

void omit_as_release_0_1(const IdleFlag& idle) {
  if (idle.flag != "--queue-limit" && of_strategy(idle.flag)) throw idle;
}

workbench::SimulationOptions parse_words(std::vector<std::string> words, GridRules rules) {
  CLI::App app;
  SimulationFlags flags(app);
  settle_options(app);
  words.emplace_back("--seed=0");            // a point has none; so that none is drawn
  std::reverse(words.begin(), words.end());  // as CLI11 wants it
  app.parse(words);
  return flags.options(rules == GridRules::current ? omit_idle_flag : omit_as_release_0_1);
}

// What is idle at a point is left out there, and has no value in `values`. `idle` gets the reason.
workbench::SimulationOptions parse_point(const SweepFlagTexts& flags,
                                         std::vector<std::string>& values,
                                         std::map<std::string, IdleFlag>& idle, GridRules rules) {
  while (true) {
    std::vector<std::string> words;
    for (std::size_t i = 0; i < flags.size(); ++i) {
      if (!values[i].empty()) append_word(words, flags[i].first, values[i]);
    }
    try {
      return parse_words(std::move(words), rules);
    } catch (const IdleFlag& found) {
      idle.emplace(found.flag, found);
      for (std::size_t i = 0; i < flags.size(); ++i) {
        if (flags[i].first == found.flag) values[i].clear();
      }
    }
  }
}

// What flags are where nobody gives them, in their order.
std::vector<std::string> usual_values(const SweepFlagTexts& flags) {
  CLI::App app;
  const SimulationFlags all(app);
  std::vector<std::string> values;
  for (const auto& [flag, text] : flags) {
    values.push_back(app.get_option(flag)->get_default_str());
  }
  return values;
}

// Combinations are numbered; the last list varies fastest.
std::vector<std::string> combination(const std::vector<std::vector<std::string>>& lists,
                                     std::size_t number) {
  std::vector<std::string> values(lists.size());
  for (std::size_t i = lists.size(); i-- > 0;) {
    values[i] = lists[i][number % lists[i].size()];
    number /= lists[i].size();
  }
  return values;
}

}  // namespace

SweepFlags::SweepFlags(CLI::App& app) {
  const std::string group = "What a simulation is; each takes a list";
  CLI::App single;
  const SimulationFlags flags(single);
  for (const CLI::Option* option : single.get_options()) {
    const std::string name = option->get_name();
    if (std::find(not_swept.begin(), not_swept.end(), name) != not_swept.end()) continue;
    texts_.push_back(std::make_unique<std::pair<std::string, std::string>>(name, ""));
    std::string& text = texts_.back()->second;
    if (option->get_items_expected_max() == 0) {
      app.add_flag_callback(
             name, [&text] { text = "true"; }, option->get_description())
          ->group(group);
      continue;
    }
    app.add_option(name, text, description_of(*option))
        ->type_name("LIST")
        ->default_str(option->get_default_str())
        ->group(group);
  }
}

SweepFlagTexts SweepFlags::given() const {
  SweepFlagTexts flags;
  for (const auto& text : texts_) {
    if (!text->second.empty()) flags.push_back(*text);
  }
  return flags;
}

std::size_t SweepGrid::axis(std::string_view name) const {
  return static_cast<std::size_t>(
      std::find_if(axes.begin(), axes.end(),
                   [name](const SweepAxis& each) { return each.name == name; }) -
      axes.begin());
}

std::vector<SweepSeries> series_along(const SweepGrid& grid,
                                      const std::function<bool(std::size_t axis)>& along) {
  std::vector<SweepSeries> all;
  for (std::size_t point = 0; point < grid.points.size(); ++point) {
    const auto& values = grid.points[point].values;
    std::string label;
    for (std::size_t axis = 0; axis < values.size(); ++axis) {
      if (values[axis].empty() || along(axis)) continue;
      if (!label.empty()) label += ", ";
      if (axis > 0) label += grid.axes[axis].name + " ";
      label += values[axis];
    }
    auto found = std::find_if(all.begin(), all.end(),
                              [&](const SweepSeries& each) { return each.label == label; });
    if (found == all.end()) found = all.insert(found, {label, {}});
    found->points.push_back(point);
  }
  return all;
}

SweepGrid make_grid(const SweepFlagTexts& flags, GridRules rules, OnIdleFlag on_unused) {
  std::vector<std::vector<std::string>> lists;
  std::size_t combinations = 1;
  for (const auto& [flag, text] : flags) {
    lists.push_back(values_of(flag, text));
    combinations *= lists.back().size();
    if (combinations > most_points) {
      throw std::invalid_argument(fmt::format("the grid has more than {} points", most_points));
    }
  }

  SweepGrid grid{.flags = flags, .axes = {{"strategy", {}}}, .points = {}};
  std::vector<std::size_t> axis_lists;  // of each axis after the first, which list it is
  for (std::size_t i = 0; i < flags.size(); ++i) {
    const std::string& flag = flags[i].first;
    if (lists[i].size() < 2 || flag == "--strategy") continue;
    grid.axes.push_back({flag.substr(flag.find_first_not_of('-')), lists[i], of_strategy(flag)});
    axis_lists.push_back(i);
  }

  // One region is the same run whatever the latency between regions; so is a latency of zero with
  // any number of them. So a point is known by what is not as usual.
  const std::vector<std::string> usual = usual_values(flags);
  std::set<std::vector<std::string>> known;
  std::map<std::string, IdleFlag> idle;  // at some point
  std::set<std::string> used;            // at some point
  for (std::size_t number = 0; number < combinations; ++number) {
    std::vector<std::string> values = combination(lists, number);
    SweepPoint point{.values = {}, .options = parse_point(flags, values, idle, rules)};
    for (std::size_t i = 0; i < flags.size(); ++i) {
      if (!values[i].empty()) used.insert(flags[i].first);
    }
    point.values.emplace_back(core::to_string(point.options.strategy.kind));
    for (const std::size_t list : axis_lists) point.values.push_back(values[list]);
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (rules == GridRules::current && values[i] == usual[i]) values[i].clear();
    }
    values.push_back(point.values.front());
    if (!known.insert(std::move(values)).second) continue;
    auto& strategies = grid.axes.front().values;
    if (std::find(strategies.begin(), strategies.end(), point.values.front()) == strategies.end()) {
      strategies.push_back(point.values.front());
    }
    grid.points.push_back(std::move(point));
  }
  for (const auto& [flag, reason] : idle) {
    if (!used.contains(flag)) on_unused(reason);
  }
  return grid;
}

}  // namespace bruit::cli
