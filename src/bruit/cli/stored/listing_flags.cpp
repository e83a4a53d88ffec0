#include "bruit/cli/stored/listing_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <algorithm>
#include <chrono>
#include <cstdint>

#include "bruit/terminal/flags/duration_option.h"

namespace bruit::cli {

std::vector<CLI::Option*> ListingFlags::add_to(CLI::App& app) {
  constexpr workbench::Duration earliest{};
  options_ = {
      app.add_flag("--all-messages", lists_all_,
                   "List all messages, faults and log lines of the run instead of explaining it"),
      app.add_option("--node", nodes_,
                     "List only what these nodes sent, received and logged, for example n0,n2")
          ->type_name("NODES")
          ->delimiter(',')
          ->allow_extra_args(false),
      add_duration_option(app, "--from", from_,
                          "List only the events from this time of the load on", earliest),
      add_duration_option(app, "--to", to_, "List only the events up to this time of the load",
                          earliest)};
  app.add_flag("--echoes", shows_echoes_, "Also show the log lines that only echo a message");
  return options_;
}

std::string ListingFlags::given_flag() const {
  for (const CLI::Option* option : options_) {
    if (option->count() > 0) return option->get_name();
  }
  return {};
}

workbench::report::Echoes ListingFlags::echoes() const {
  return shows_echoes_ ? workbench::report::Echoes::shown : workbench::report::Echoes::hidden;
}

workbench::report::Selection ListingFlags::selection(
    const workbench::report::RunRecord& record) const {
  if (from_ && to_ && *to_ < *from_) {
    throw CLI::ValidationError("--to",
                               "is before --from; a number without a unit is in milliseconds");
  }
  workbench::report::Selection selection{.from = from_, .to = to_};
  for (const std::string& name : nodes_) {
    const auto found = std::ranges::find(record.nodes, name);
    if (found == record.nodes.end()) {
      throw CLI::ValidationError("--node", fmt::format("the run has no node {}; its nodes are {}",
                                                       name, fmt::join(record.nodes, ", ")));
    }
    selection.nodes.push_back(static_cast<std::uint32_t>(found - record.nodes.begin()));
  }
  return selection;
}

std::optional<workbench::report::Bounds> ListingFlags::bounds_for_interval(
    const workbench::report::RunRecord& record) const {
  const bool is_whole = record.bodies_kept == record.message_count;
  if (is_whole || (!from_ && !to_)) return std::nullopt;
  // Messages that were sent shortly before the interval may arrive in it.
  constexpr std::chrono::seconds lead(1);
  return workbench::report::Bounds{.from = from_.value_or(workbench::Duration()) - lead};
}

}  // namespace bruit::cli
