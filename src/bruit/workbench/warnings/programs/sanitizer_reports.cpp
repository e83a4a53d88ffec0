#include "bruit/workbench/warnings/programs/sanitizer_reports.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view go_race_heading = "WARNING: DATA RACE";

// "==7==ERROR: AddressSanitizer: heap-use-after-free on address 0x6020", without what varies.
std::string_view sanitizer_heading_in(std::string_view line) {
  const std::size_t tool = line.find("Sanitizer: ");
  if (tool == std::string_view::npos) return {};
  const std::string_view lead = line.substr(0, line.rfind(' ', tool));
  for (const std::string_view level : {"ERROR:", "WARNING:"}) {
    if (!lead.ends_with(level)) continue;
    line.remove_prefix(lead.size() - level.size());
    return line.substr(0, std::min({line.find(" on "), line.find(" ("), line.find(" 0x")}));
  }
  return {};
}

// "node.c:12:7: runtime error: signed integer overflow". Go's panics and logs have no column.
std::string_view undefined_behaviour_in(std::string_view line) {
  constexpr std::string_view mark = ": runtime error: ";
  const std::size_t end = line.find(mark);
  if (end == std::string_view::npos) return {};
  std::string_view file = line.substr(0, end);
  for (int number = 0; number < 2; ++number) {
    const std::size_t colon = file.find_last_not_of("0123456789");
    if (colon == std::string_view::npos || colon + 1 == file.size() || file[colon] != ':')
      return {};
    file = file.substr(0, colon);
  }
  // A time of day before a recovered panic has two such numbers too, but no extension before them.
  const std::size_t begin = file.rfind(' ') + 1;
  if (!file.substr(begin).contains('.')) return {};
  return line.substr(begin,
                     std::min(line.find(':', end + mark.size()), line.find(" 0x", end)) - begin);
}

std::string_view report_heading_in(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.ends_with(go_race_heading)) return go_race_heading;
  const std::string_view heading = sanitizer_heading_in(line);
  return heading.empty() ? undefined_behaviour_in(line) : heading;
}

}  // namespace

void SanitizerReports::on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line,
                                   Time /*now*/) {
  if (origin.note != LogNote::none) return;
  const std::string_view heading = report_heading_in(line);
  if (heading.empty()) return;
  ++count_;
  if (!first_) first_ = {.node = node, .source = origin.source, .heading = excerpt(heading)};
  if (node != first_->node) other_nodes_.insert(node);
}

std::string SanitizerReports::describe(std::span<const std::string> nodes) const {
  const auto& [node, source, heading] = first_.value();
  std::vector<std::string> names{nodes[node]};
  for (const std::uint32_t other : other_nodes_) names.push_back(nodes[other]);
  return fmt::format("{} wrote {} in the log{} of {}. Search node-logs/{}{}.log for \"{}\".",
                     heading == go_race_heading ? "Go's race detector" : "A sanitizer",
                     count_of(count_, "report"), names.size() > 1 ? "s" : "", enumerate(names),
                     nodes[node], source == LogSource::server ? ".server" : "", heading);
}

}  // namespace bruit::workbench
