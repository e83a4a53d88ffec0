#include "bruit/report/fault_bands.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <variant>

#include "bruit/basics/sort_by.h"
#include "bruit/workbench/faults/fault_stretches.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::report {
namespace {

std::string_view first_word(std::string_view line) { return line.substr(0, line.find(' ')); }

// A record need not know the names of its nodes: any word may be one, except a keyword of EDN, as
// in Jepsen's "stop :healed".
std::vector<std::string> words_of(std::span<const std::string_view> lines) {
  std::unordered_set<std::string_view> words;
  for (std::string_view line : lines) {
    while (!line.empty()) {
      const std::size_t end = std::min(line.find_first_of(" ,;"), line.size());
      if (!line.starts_with(':')) words.insert(line.substr(0, end));
      line.remove_prefix(std::min(end + 1, line.size()));
    }
  }
  return {words.begin(), words.end()};
}

// When the last thing happened that the record has.
Duration end_of(const RunRecord& record) {
  Duration end = record.faults.empty() ? Duration{} : record.faults.back().at;
  if (!record.history.ops.empty()) end = std::max(end, record.history.ops.back().time);
  for (const Message& message : record.messages) end = std::max(end, message.ended);
  return end;
}

// The bands of Jepsen's nemeses. Each operation has two entries with the same name. A name is a
// verb and an optional object, as in :kill or :kill-db, and only the same object ends a band.
class NemesisBands {
 public:
  NemesisBands(const RunRecord& record, std::vector<FaultBand>& bands)
      : record_(record), bands_(bands) {
    for (const Note& note : record.faults) names_.insert(first_word(note.text));
  }

  void add(const Note& note) {
    const std::string_view name = first_word(note.text);
    const std::string_view verb = name.substr(0, name.find('-'));
    const std::string object(name.substr(verb.size()));
    const bool ended_before = std::exchange(last_end_, {}) == name;
    bool is_end = false;
    for (const auto& [begin, end] : endings) {
      if (verb != end) continue;
      is_end = true;
      if (const auto open = open_.extract(std::string(begin) + object)) {
        bands_[open.mapped()].to = note.at;
        last_end_ = name;
      }
    }
    // :start also begins a fault, unless it only restarts what :kill has stopped.
    if (verb == "start" && last_end_.empty() && !ended_before)
      is_end = names_.contains("kill" + object) && !names_.contains("stop" + object);
    if (is_end || verb == "check" || !open_.emplace(name, bands_.size()).second) return;
    bands_.push_back({note.at, record_.faults_over, std::string(name), note.text, group_of(name)});
  }

 private:
  static FaultGroup group_of(std::string_view name) {
    const std::optional<FaultKind> kind = find_fault_kind(name == "clock" ? "drift" : name);
    return kind ? row_of(*kind).group : FaultGroup::network;
  }

  static constexpr std::array<std::pair<std::string_view, std::string_view>, 7> endings{
      {{"start", "stop"},
       {"kill", "start"},
       {"kill", "restart"},
       {"pause", "resume"},
       {"bump", "reset"},
       {"strobe", "reset"},
       {"partition", "heal"}}};

  const RunRecord& record_;
  std::vector<FaultBand>& bands_;
  std::unordered_set<std::string_view> names_;
  std::map<std::string, std::size_t> open_;  // positions in `bands_`, by name
  std::string_view last_end_;                // of the previous entry, if that ended a band
};

}  // namespace

LatencyModel usual_latency(const RunRecord& record) {
  LatencyModel model{.mean = Duration::min()};
  const auto* const latency = record.options.if_contains("latency_ms");
  const auto* const distribution = record.options.if_contains("latency_distribution");
  if (latency == nullptr || !latency->is_number() || distribution == nullptr ||
      !distribution->is_string()) {
    return model;
  }
  if (const auto known = parse_latency_distribution(std::string_view(distribution->get_string()))) {
    const std::chrono::duration<double, std::milli> mean(latency->to_number<double>());
    model = {*known, std::chrono::round<Duration>(mean)};
  }
  return model;
}

std::vector<std::optional<Fault>> faults_of_nodes(const RunRecord& record) {
  std::vector<std::string_view> lines;
  lines.reserve(record.faults.size());
  for (const Note& note : record.faults) lines.push_back(note.text);
  auto faults = parse_faults(lines, record.nodes);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (record.faults[i].is_of_jepsen) faults[i].reset();
  }
  return faults;
}

std::optional<Duration> time_of_first_fault(const RunRecord& record) {
  const std::vector<std::optional<Fault>> faults = faults_of_nodes(record);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (!faults[i] || !std::holds_alternative<SyncDisks>(*faults[i])) return record.faults[i].at;
  }
  return std::nullopt;
}

std::vector<FaultBand> fault_bands(const RunRecord& record) {
  std::vector<std::string_view> lines;
  for (const Note& note : record.faults) lines.push_back(note.text);
  const std::vector<std::string> names = words_of(lines);
  auto faults = parse_faults(lines, names);

  std::vector<FaultBand> bands;
  NemesisBands of_nemesis(record, bands);
  FaultStretches stretches(
      FaultState(static_cast<std::uint32_t>(names.size()), usual_latency(record)));
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (record.faults[i].is_of_jepsen) faults[i].reset();
    if (first_word(lines[i]) == "start-partition") faults[i] = StartPartition{};
    if (first_word(lines[i]) == "stop-partition") faults[i] = StopPartition{};
    const Note& note = record.faults[i];
    if (faults[i]) {
      stretches.on_fault(*faults[i], Time{note.at}, i);
    } else {
      of_nemesis.add(note);
    }
  }
  if (record.faults_over) stretches.on_faults_over(Time{*record.faults_over});
  // A stall of an hour does not make a run of a minute longer.
  const Time end{end_of(record)};
  for (const FaultStretch& stretch : stretches.so_far()) {
    const bool is_over = stretch.to && (record.faults_over || *stretch.to <= end);
    const Note& note = record.faults[stretch.label];
    bands.push_back({note.at, is_over ? std::optional(*stretch.to - Time{}) : std::nullopt,
                     std::string(first_word(note.text)), note.text, row_of(stretch.fault).group});
  }
  sort_by(bands, &FaultBand::from);
  return bands;
}

}  // namespace bruit::workbench::report
