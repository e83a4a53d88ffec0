#include "bruit/search/findings/merged_search.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/sort_by.h"
#include "bruit/core/fnv.h"
#include "bruit/search/findings/summary_json.h"

namespace bruit::workbench {
namespace {

MergedFinding merged_finding(const HuntPart& part, const std::string& text) {
  constexpr std::size_t kind_size_max = 60;
  SavedFinding finding = parse_finding(text);
  std::string name =
      fmt::format("{}-{:08x}.txt", finding.violations.begin()->substr(0, kind_size_max),
                  static_cast<std::uint32_t>(core::fnv1a(std::string_view(text))));
  return {&part, std::move(finding), text, std::move(name)};
}

void add_findings_of(const HuntPart& part, std::vector<MergedFinding>& findings) {
  if (part.finding.empty()) return;
  findings.push_back(merged_finding(part, part.finding));
  const boost::json::value* const late = part.result.if_contains("late_check");
  if (late != nullptr && late->is_string())
    findings.back().late_check = fit_to_show(late->get_string());
  for (const std::string& other : part.other_findings)
    findings.push_back(merged_finding(part, other));
}

void add_if_open(const HuntPart& part, std::vector<OpenShard>& open) {
  if (!part.status) {
    open.push_back(
        {part.shard.index, "unfinished", "it was killed, broke off or is still running"});
  } else if (part.is_inconclusive()) {
    const boost::json::value* const interrupted = part.result.if_contains("interrupted");
    const bool was_interrupted = interrupted != nullptr && *interrupted == true;
    open.push_back({part.shard.index, was_interrupted ? "interrupted" : "inconclusive",
                    fit_to_show(part.doubt.substr(0, part.doubt.find('\n')))});
  }
}

}  // namespace

bool MergedSearch::has_failure() const {
  return std::ranges::any_of(parts, [](const HuntPart* part) { return part->has_failure(); });
}

std::vector<std::vector<const MergedFinding*>> MergedSearch::groups() const {
  std::vector<std::vector<const MergedFinding*>> groups;
  std::map<std::string, std::size_t> places;  // by identity
  for (const MergedFinding& each : findings) {
    std::set<std::string> identities = each.finding.identities;
    if (identities.empty()) identities = {fmt::to_string(fmt::join(each.finding.violations, ","))};
    std::size_t place = 0;
    for (const std::string& identity : identities) {
      place = std::max(place, places.try_emplace(identity, groups.size()).first->second);
    }
    if (place == groups.size()) groups.emplace_back();
    groups[place].push_back(&each);
  }
  return groups;
}

MergedSearch merge_parts(std::span<const HuntPart> parts) {
  MergedSearch search{.shard_count = parts.front().shard.count};
  for (const HuntPart& part : parts) search.parts.push_back(&part);
  sort_by(search.parts, [](const HuntPart* part) { return part->shard.index; });
  std::uint64_t next = 0;
  bool has_ended_shard = false;
  for (const HuntPart* const part : search.parts) {
    while (next < part->shard.index) search.open_shards.push_back({next++, "missing"});
    ++next;
    add_if_open(*part, search.open_shards);
    add_findings_of(*part, search.findings);
    const SearchSummary summary = summary_in(part->result);
    search.summary.add(summary);
    if (!part->status) continue;
    const std::vector<std::string> untried = texts_in(part->result.if_contains("untried"));
    if (!std::exchange(has_ended_shard, true)) {
      search.fewest_runs = summary.runs;
      search.untried_kinds = untried;
    }
    search.fewest_runs = std::min(search.fewest_runs, summary.runs);
    std::erase_if(search.untried_kinds,
                  [&](const std::string& kind) { return !std::ranges::contains(untried, kind); });
  }
  while (next < search.shard_count) search.open_shards.push_back({next++, "missing"});
  sort_by(search.findings, [](const MergedFinding& each) { return weight_of(each.finding.test); });
  return search;
}

}  // namespace bruit::workbench
