#include "bruit/search/findings/aim_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <sstream>
#include <string_view>

#include "bruit/search/aims/strike.h"
#include "bruit/search/subjects/cluster_subject.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

std::string rest_of(std::istringstream& words) {
  std::string rest;
  std::getline(words >> std::ws, rest);
  return rest;
}

void set_group(Site& site, std::string group) {
  const std::string word = group.substr(0, group.find(' '));
  const std::size_t arrow = std::min(word.find('>'), word.size());
  site.scope = {word.substr(0, arrow), word.substr(std::min(arrow + 1, word.size()))};
  site.group = std::move(group);
}

std::optional<Aim> parse_reply_aim(const Scenario& scenario) {
  const auto crash = std::ranges::find_if(
      scenario.faults, [](const TimedFault& timed) { return is_one_of<Kill>(timed.fault); });
  if (crash == scenario.faults.end()) return std::nullopt;
  return Aim{step_of(crash->fault).kind,
             {StrikePlace::reply, std::string(cluster_service)},
             young_changes};
}

std::optional<Aim> parse_cluster_aim(FaultKind kind, const std::string& count, std::string group) {
  Aim aim{kind, {StrikePlace::sync, std::string(cluster_service)}};
  for (const std::uint32_t changes : {young_changes, aged_changes.front(), aged_changes.back()}) {
    if (count == std::to_string(changes)) aim.changes = changes;
  }
  if (const std::optional<StrikePlace> place = find_place(group.substr(0, group.find(' ')))) {
    aim.site.place = *place;
    group.erase(0, name_of(*place).size() + 1);
  }
  set_group(aim.site, std::move(group));
  const bool is_of_disk = shape_of(kind) == FaultShape::crash || shape_of(kind) == FaultShape::disk;
  const bool is_at_packet =
      aim.site.place == StrikePlace::packet || aim.site.place == StrikePlace::segment;
  return aim.changes > 0 && (is_of_disk || is_at_packet) ? std::optional(aim) : std::nullopt;
}

// Sets `rest` to what follows the delay of a second fault.
std::optional<Aim> parse_one_aim(const std::string& text, const Scenario& scenario,
                                 std::string& rest) {
  if (text == name_of(StrikePlace::reply)) return parse_reply_aim(scenario);
  std::istringstream words(text);
  std::string first;
  std::string second;
  words >> first >> second;
  const std::optional<FaultKind> kind = find_fault_kind(first);
  if (!kind || row_of(*kind).hunted.key.empty()) return std::nullopt;
  const std::optional<StrikePlace> place = find_place(second);
  if (!place) return parse_cluster_aim(*kind, second, rest_of(words));
  Aim aim{*kind, {*place}};
  words >> aim.site.service;
  if (*place != StrikePlace::again) {
    set_group(aim.site, rest_of(words));
    return aim;
  }
  Duration::rep delay = -1;
  words >> delay;
  aim.delay = Duration(delay);
  rest = rest_of(words);
  const bool is_valid =
      delay >= 0 && aim.delay <= application_timeout_max && shape_of(*kind) != FaultShape::link;
  return is_valid ? std::optional(aim) : std::nullopt;
}

}  // namespace

std::string to_text(std::span<const Aim> aims) {
  const auto& [kind, site, changes, delay] = aims.back();
  const std::string_view name = row_of(kind).name;
  const std::string_view place = name_of(site.place);
  if (site.place == StrikePlace::reply) return std::string(place);
  if (aims.size() > 1) {
    return fmt::format("{} {} {} {} {}", name, place, site.service, delay.count(),
                       to_text(aims.first(1)));
  }
  if (changes == 0) {
    return fmt::format("{} {} {}{}{}", name, place, site.service, site.group.empty() ? "" : " ",
                       site.group);
  }
  if (site.place == StrikePlace::sync) return fmt::format("{} {} {}", name, changes, site.group);
  return fmt::format("{} {} {} {}", name, changes, place, site.group);
}

std::vector<Aim> parse_aims(const std::string& text, const Scenario& scenario) {
  std::string rest;
  const std::optional<Aim> last = parse_one_aim(text, scenario, rest);
  if (!last) return {};
  if (last->site.place != StrikePlace::again) return {*last};
  const std::optional<Aim> first = parse_one_aim(std::string(rest), scenario, rest);
  if (!first || first->site.place == StrikePlace::again) return {};
  return {*first, *last};
}

}  // namespace bruit::workbench
