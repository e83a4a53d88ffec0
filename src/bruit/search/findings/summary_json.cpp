#include "bruit/search/findings/summary_json.h"

#include <array>
#include <boost/json/array.hpp>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {
namespace {

using RemarkKinds = std::map<std::string, Remarks::Kind>;

constexpr auto summary_counts =
    std::to_array<std::pair<std::string_view, std::uint64_t SearchSummary::*>>(
        {{"runs", &SearchSummary::runs},
         {"undecided", &SearchSummary::undecided},
         {"without_faults", &SearchSummary::without_faults},
         {"tests_with_faults", &SearchSummary::with_faults},
         {"tests_with_only_idle_faults", &SearchSummary::with_only_idle_faults},
         {"long_tests", &SearchSummary::long_tests}});

std::uint64_t counted_in(const boost::json::value* value) {
  const bool is_count = value != nullptr && value->is_int64() && value->get_int64() > 0;
  return is_count ? static_cast<std::uint64_t>(value->get_int64()) : 0;
}

boost::json::object remark_kinds_json(const RemarkKinds& kinds) {
  boost::json::object whole;
  for (const auto& [name, kind] : kinds) {
    boost::json::object examples;
    for (const auto& [key, example] : kind.examples) {
      examples[key] = boost::json::object{{"runs", example.runs}, {"text", example.text}};
    }
    whole[name] = boost::json::object{
        {"runs", kind.runs}, {"example", kind.first}, {"examples", std::move(examples)}};
  }
  return whole;
}

const boost::json::object& object_in(const boost::json::value* value) {
  static const boost::json::object none;
  return value != nullptr && value->is_object() ? value->get_object() : none;
}

std::string string_in(const boost::json::value* value) {
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

RemarkKinds remark_kinds_in(const boost::json::value* value) {
  RemarkKinds kinds;
  for (const auto& entry : object_in(value)) {
    const boost::json::object& fields = object_in(&entry.value());
    Remarks::Kind& kind = kinds[entry.key()];
    kind.runs = counted_in(fields.if_contains("runs"));
    kind.first = string_in(fields.if_contains("example"));
    for (const auto& each : object_in(fields.if_contains("examples"))) {
      const boost::json::object& example = object_in(&each.value());
      kind.add(each.key(),
               {counted_in(example.if_contains("runs")), string_in(example.if_contains("text"))});
    }
    if (kind.examples.empty()) kind.add({}, {kind.runs, kind.first});
  }
  return kinds;
}

Remarks remarks_in(const boost::json::object& whole) {
  Remarks remarks{.warnings = remark_kinds_in(whole.if_contains("warnings")),
                  .notes = remark_kinds_in(whole.if_contains("notes")),
                  .never_held = {}};
  for (const std::string& name : texts_in(whole.if_contains("never_held"))) {
    remarks.never_held[name] = true;
  }
  for (const std::string& name : texts_in(whole.if_contains("held"))) {
    remarks.never_held[name] = false;
  }
  return remarks;
}

}  // namespace

void add_remarks(const Remarks& remarks, boost::json::object& whole) {
  whole["warnings"] = remark_kinds_json(remarks.warnings);
  whole["notes"] = remark_kinds_json(remarks.notes);
  boost::json::array never_held;
  boost::json::array held;
  for (const auto& [name, has_never_held] : remarks.never_held) {
    (has_never_held ? never_held : held).emplace_back(name);
  }
  whole["never_held"] = std::move(never_held);
  whole["held"] = std::move(held);
}

void add_summary(const SearchSummary& summary, boost::json::object& whole) {
  for (const auto& [key, count] : summary_counts) whole[key] = summary.*count;
  boost::json::object faults;
  for (const FaultKind kind : hunted_kinds()) {
    faults[row_of(kind).hunted.key] = summary.with_fault.at(static_cast<std::size_t>(kind));
  }
  whole["with_fault"] = std::move(faults);
  whole["ignored"] = boost::json::object(summary.ignored.begin(), summary.ignored.end());
  boost::json::object failures;
  for (const auto& [identity, failure] : summary.ignored_failures) {
    failures[identity] = boost::json::object{
        {"violation", failure.kind},
        {"example", failure.gist},
        {"runs", failure.runs},
        {"faults", boost::json::array(failure.faults.begin(), failure.faults.end())}};
  }
  whole["ignored_failures"] = std::move(failures);
  add_remarks(summary.remarks, whole);
}

SearchSummary summary_in(const boost::json::object& whole) {
  SearchSummary summary{.remarks = remarks_in(whole)};
  for (const auto& [key, count] : summary_counts)
    summary.*count = counted_in(whole.if_contains(key));
  const boost::json::object& faults = object_in(whole.if_contains("with_fault"));
  for (const FaultKind kind : hunted_kinds()) {
    summary.with_fault.at(static_cast<std::size_t>(kind)) =
        counted_in(faults.if_contains(row_of(kind).hunted.key));
  }
  for (const auto& entry : object_in(whole.if_contains("ignored"))) {
    summary.ignored[fit_to_show(entry.key())] = counted_in(&entry.value());
  }
  for (const auto& entry : object_in(whole.if_contains("ignored_failures"))) {
    const boost::json::object& fields = object_in(&entry.value());
    const std::vector<std::string> struck = texts_in(fields.if_contains("faults"));
    summary.add(entry.key(), {fit_to_show(string_in(fields.if_contains("violation"))),
                              fit_to_show(string_in(fields.if_contains("example"))),
                              counted_in(fields.if_contains("runs")),
                              {struck.begin(), struck.end()}});
  }
  return summary;
}

std::vector<std::string> texts_in(const boost::json::value* value) {
  std::vector<std::string> texts;
  if (value == nullptr || !value->is_array()) return texts;
  for (const boost::json::value& each : value->get_array()) {
    texts.push_back(fit_to_show(string_in(&each)));
  }
  return texts;
}

}  // namespace bruit::workbench
