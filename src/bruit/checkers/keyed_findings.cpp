#include "bruit/checkers/keyed_findings.h"

#include <fmt/format.h>

#include <cstddef>
#include <string_view>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/validity.h"
#include "bruit/checkers/value_lists.h"

namespace bruit::workbench {
namespace {

void add_pictures(Pictures& all, const Edn& key, Pictures part,
                  std::span<const std::size_t> positions) {
  for (KeyResult& object : part.linearizations.keys) {
    object.key = key;
    for (RegisterOperation& operation : object.operations) {
      operation.invoked = positions[operation.invoked];
      if (operation.completed != RegisterOperation::never)
        operation.completed = positions[operation.completed];
    }
    all.linearizations.keys.push_back(std::move(object));
  }
  for (ReadTotals& totals : part.totals) {
    totals.key = key;
    for (ReadTotals::Read& read : totals.reads) read.completed = positions[read.completed];
    all.totals.push_back(std::move(totals));
  }
}

}  // namespace

void KeyedFindings::add(const Edn& key, CheckResult result,
                        std::span<const std::size_t> positions) {
  if (result.proven_at) all_.note_proof(*result.proven_at);
  add_pictures(all_.pictures, key, std::move(result.pictures), positions);
  constexpr std::size_t examples_max = 2;
  const auto about_key = [&](const std::string& text) {
    return fmt::format("Key {}: {}", to_string(key), text);
  };
  const Validity validity = result.validity;
  if (validity != Validity::valid) {
    Group& group = validity == Validity::invalid ? invalid_ : unknown_;
    group.keys.push_back(key);
    if (group.keys.size() <= examples_max) {
      for (const std::string& reason : result.reasons) group.reasons.push_back(about_key(reason));
    }
  }
  for (const std::string& note : result.notes) {
    if (all_.notes.size() <= examples_max) all_.notes.push_back(about_key(note));
  }
  results_.entries.push_back({key, std::move(result.map)});
}

CheckResult KeyedFindings::merged() && {
  CheckResult all = std::move(all_);
  const auto describe_group = [&](const Group& group, std::string_view verdict) {
    if (group.keys.empty()) return;
    all.reasons.push_back(fmt::format(
        "{} of {} {} {}: {}.", group.keys.size(), count_of(results_.entries.size(), "key"),
        group.keys.size() == 1 ? "is" : "are", verdict, jepsen::enumerate_values(group.keys)));
    all.reasons.append_range(group.reasons);
  };
  describe_group(invalid_, "invalid");
  describe_group(unknown_, "inconclusive");
  all.validity = unknown_.keys.empty() ? Validity::valid : Validity::unknown;
  if (!invalid_.keys.empty()) all.validity = Validity::invalid;
  EdnMap map;
  map.set("valid?", to_edn(all.validity));
  map.set("results", std::move(results_));
  map.set("failures", EdnVector{std::move(invalid_.keys)});
  all.map = std::move(map);
  return all;
}

}  // namespace bruit::workbench
