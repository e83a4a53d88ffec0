#include "bruit/workbench/runs/keyed_findings.h"

#include <fmt/format.h>

#include <cstddef>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/checkers/jepsen/value_lists.h"
#include "bruit/workbench/checkers/validity.h"
#include "bruit/workbench/engine/results.h"

namespace bruit::workbench {

void KeyedFindings::add(const Edn& key, jepsen::Conclusion conclusion) {
  constexpr std::size_t examples_max = 2;
  const auto about_key = [&](const std::string& text) {
    return fmt::format("Key {}: {}", to_string(key), text);
  };
  const Validity validity = validity_of(conclusion.map);
  if (validity != Validity::valid) {
    Group& group = validity == Validity::invalid ? invalid_ : unknown_;
    group.keys.push_back(key);
    if (group.keys.size() <= examples_max) {
      for (const std::string& reason : conclusion.reasons)
        group.reasons.push_back(about_key(reason));
    }
  }
  for (const std::string& note : conclusion.notes) {
    if (notes_.size() <= examples_max) notes_.push_back(about_key(note));
  }
  results_.entries.push_back({key, std::move(conclusion.map)});
}

jepsen::Conclusion KeyedFindings::merged() && {
  jepsen::Conclusion all{.map = {}, .reasons = {}, .notes = std::move(notes_)};
  const auto describe_group = [&](const Group& group, std::string_view verdict) {
    if (group.keys.empty()) return;
    all.reasons.push_back(fmt::format(
        "{} of {} {} {}: {}.", group.keys.size(), count_of(results_.entries.size(), "key"),
        group.keys.size() == 1 ? "is" : "are", verdict, jepsen::enumerate_values(group.keys)));
    all.reasons.insert(all.reasons.end(), group.reasons.begin(), group.reasons.end());
  };
  describe_group(invalid_, "invalid");
  describe_group(unknown_, "inconclusive");
  Validity validity = unknown_.keys.empty() ? Validity::valid : Validity::unknown;
  if (!invalid_.keys.empty()) validity = Validity::invalid;
  EdnMap map;
  map.set("valid?", to_edn(validity));
  map.set("results", std::move(results_));
  map.set("failures", EdnVector{std::move(invalid_.keys)});
  all.map = std::move(map);
  return all;
}

}  // namespace bruit::workbench
