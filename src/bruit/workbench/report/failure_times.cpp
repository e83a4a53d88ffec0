#include "bruit/workbench/report/failure_times.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "bruit/workbench/check/register/lin_kv.h"
#include "bruit/workbench/history/edn_items.h"

namespace bruit::workbench::report {
namespace {

// Removes a number from the start of `text`.
std::optional<std::uint32_t> take_leading_number(std::string_view& text) {
  std::uint32_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{}) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(rest - text.data()));
  return number;
}

// Parses "1.203 s", which at_time() has rounded, and returns the latest time that it can mean.
std::optional<Duration> parse_named_time(std::string_view text) {
  const auto seconds = take_leading_number(text);
  if (!seconds || !text.starts_with('.')) return std::nullopt;
  text.remove_prefix(1);
  const auto millis = take_leading_number(text);
  if (!millis || !text.starts_with(" s")) return std::nullopt;
  return std::chrono::seconds(*seconds) + std::chrono::milliseconds(*millis) +
         std::chrono::microseconds(500);
}

// A verdict names an operation by its time ("at 1.203 s") or by its index ("index 35").
void add_named_times(std::string_view text, const History& history, std::vector<Duration>& times) {
  for (; !text.empty(); text.remove_prefix(1)) {
    if (text.starts_with("at ")) {
      if (const auto time = parse_named_time(text.substr(3))) times.push_back(*time);
    } else if (text.starts_with("index ")) {
      std::string_view rest = text.substr(6);
      const auto index = take_leading_number(rest);
      if (index && *index < history.ops.size()) times.push_back(history.ops[*index].time);
    }
  }
}

// Checkers list operations as tagged maps. The depth is bounded by the EDN parser's limit.
// NOLINTNEXTLINE(misc-no-recursion)
void add_listed_times(const Edn& value, std::vector<Duration>& times) {
  if (const auto* tagged = value.get_if<EdnTagged>()) {
    const Edn* const time = tagged->form.front().at("time");
    const auto* const number = time == nullptr ? nullptr : time->get_if<std::int64_t>();
    if (number != nullptr) times.emplace_back(*number);
  } else if (const auto* map = value.get_if<EdnMap>()) {
    for (const EdnEntry& entry : map->entries) add_listed_times(entry.value, times);
  } else if (const auto* items = items_of(value)) {
    for (const Edn& item : *items) add_listed_times(item, times);
  }
}

std::vector<Duration> all_failure_times(const RunRecord& record) {
  const Edn* const result = record.results.at("workload");
  if (result == nullptr) return {};
  if (record.workload == "lin-kv") {
    if (const auto time = contradiction_at(*result)) return {*time};
  }
  std::vector<Duration> times;
  const Edn* const why = record.results.at("verdict", "why");
  if (const auto* reasons = why == nullptr ? nullptr : items_of(*why)) {
    for (const Edn& reason : *reasons) {
      const auto* const text = reason.get_if<std::string>();
      if (text != nullptr) add_named_times(*text, record.history, times);
    }
  }
  if (times.empty()) add_named_times(record.why, record.history, times);
  if (times.empty()) add_listed_times(*result, times);
  return times;
}

}  // namespace

std::vector<Duration> failure_times(const RunRecord& record, std::size_t count_max) {
  std::vector<Duration> times;
  for (const Duration time : all_failure_times(record)) {
    if (times.size() == count_max) break;
    if (std::find(times.begin(), times.end(), time) == times.end()) times.push_back(time);
  }
  return times;
}

}  // namespace bruit::workbench::report
