#include "bruit/report/failure.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <stdexcept>

#include "bruit/checkers/history/edn_fields.h"
#include "bruit/checkers/table.h"
#include "bruit/report/fault_bands.h"

namespace bruit::workbench::report {
namespace {

// Numbers of messages, without heartbeats.
constexpr std::size_t messages_wanted = 60;      // a reader can follow so many
constexpr std::size_t messages_before_min = 12;  // before the first operation
constexpr std::size_t messages_too_many = 300;   // further operations are left outside

// A verdict before version 2 has no operations, so the history is checked again.
std::vector<NamedOperation> operations_of_old_run(const RunRecord& record) {
  const auto workload = parse_workload(record.workload);
  const auto cluster = cluster_of_run(record);
  if (!workload || !cluster) return {};
  std::string models = edn_text(record.results.at("consistency-models"));
  if (models.empty()) models = PolicyOptions().consistency_models;
  try {
    const CheckResult result = check_history(*workload, record.history, models);
    std::vector<Citation> cited = result.example.entries();
    Speakers speakers(*cluster, record.nodes);
    speakers.record_citations(&cited);
    reasons_of(*workload, result, record.history, speakers);
    return name_operations(cited, record.history, speakers);
  } catch (const std::invalid_argument&) {
    return {};
  }
}

// The times at which the messages up to `to` were sent, in ascending order.
std::vector<Duration> message_times(const RunRecord& record, Duration to) {
  std::vector<Duration> times;
  for (const Message& message : record.messages) {
    if (message.sent > to) break;
    if (!message.is_heartbeat) times.push_back(message.sent);
  }
  return times;
}

std::size_t count_since(std::span<const Duration> times, Duration from) {
  return static_cast<std::size_t>(times.end() - std::ranges::lower_bound(times, from));
}

void cover_operations(const RunRecord& record, std::span<const NamedOperation> operations,
                      Failure& failure) {
  constexpr std::size_t always_covered = 2;
  failure.from = operations.front().invoked;
  failure.to = operations.front().end();
  for (std::size_t i = 1; i < operations.size(); ++i) {
    const Duration from = std::min(failure.from, operations[i].invoked);
    const Duration to = std::max(failure.to, operations[i].end());
    if (i >= always_covered && count_since(message_times(record, to), from) > messages_too_many) {
      return;
    }
    failure.from = from;
    failure.to = to;
  }
}

void add_lead_in(const RunRecord& record, Failure& failure) {
  const std::vector<Duration> times = message_times(record, failure.to);
  if (times.empty()) return;
  const std::size_t inside = count_since(times, failure.from);
  const std::size_t wanted = std::max(inside + messages_before_min, messages_wanted);
  failure.from = std::min(failure.from, times[times.size() - std::min(wanted, times.size())]);
}

void set_focus(const RunRecord& record, Failure& failure) {
  constexpr std::ptrdiff_t packets_before = 6;
  constexpr std::ptrdiff_t packets_after = 14;
  failure.focus_from = failure.from;
  failure.focus_to = failure.to;
  if (!record.is_of_application()) return;
  const std::optional<Duration> first_fault = time_of_first_fault(record);
  if (!first_fault) return;
  const Duration fault = *first_fault;
  const std::vector<Duration> times = message_times(record, Duration::max());
  const auto next = std::ranges::lower_bound(times, fault);
  const auto first = next - std::min(packets_before, next - times.begin());
  const auto end = next + std::min(packets_after, times.end() - next);
  failure.focus_from = std::max(first == next ? fault : *first, std::min(fault, Duration::zero()));
  failure.focus_to = end == times.end() ? std::max(failure.to, fault) : *(end - 1);
}

std::vector<Failure::Moment> moments_of(const Verdict& verdict) {
  std::vector<Failure::Moment> moments;
  for (const Verdict::Finding& finding : verdict.findings) {
    if (!finding.time || finding.text.empty()) continue;
    const std::string& text = finding.text.front();
    moments.push_back({*finding.time, finding.node, text.substr(0, text.find('\n'))});
  }
  return moments;
}

void add_new_operations(const Verdict::Finding& finding, std::vector<NamedOperation>& operations) {
  for (const NamedOperation& operation : finding.operations) {
    if (!std::ranges::contains(operations, operation.index, &NamedOperation::index)) {
      operations.push_back(operation);
    }
  }
}

}  // namespace

Duration Failure::end() const {
  Duration last = to;
  for (const NamedOperation& operation : operations) last = std::max(last, operation.end());
  return last;
}

const Op* last_entry_of(const NamedOperation& operation, const RunRecord& record) {
  const Op* entry = nullptr;
  Duration nearest = std::chrono::milliseconds(1);  // A trace may have rounded the time.
  for (const Op& op : record.history.ops) {
    const bool is_completion = op.type != OpType::invoke;
    const Duration distance = std::chrono::abs(op.time - operation.end());
    if (op.process.id == operation.process && is_completion == operation.completed.has_value() &&
        distance < nearest) {
      entry = &op;
      nearest = distance;
    }
  }
  return entry;
}

std::optional<Failure> find_failure(const RunRecord& record) {
  const std::optional<Verdict> verdict = stored_verdict(record.results);
  if (!verdict || verdict->validity() == Validity::valid) return std::nullopt;
  Failure failure{.moments = moments_of(*verdict)};
  // That a kind of operation never succeeded is shown only if nothing else is wrong.
  const bool has_proof =
      verdict->violation_kinds() != std::vector{std::string(finding_kinds::no_success)};
  const Verdict::Finding* first = nullptr;
  for (const Verdict::Finding& finding : verdict->findings) {
    const bool counts = finding.severity == Severity::violation || finding.ended_test;
    if (!counts || (has_proof && finding.kind == finding_kinds::no_success)) continue;
    if (first == nullptr && (finding.time || !finding.operations.empty())) first = &finding;
    add_new_operations(finding, failure.operations);
  }
  if (first != nullptr && first->operations.empty()) {
    failure.from = failure.to = *first->time;
  } else if (first != nullptr) {
    cover_operations(record, first->operations, failure);
  } else {
    if (verdict->find(finding_kinds::unclassified) != nullptr && verdict->early_end() == nullptr) {
      failure.operations = operations_of_old_run(record);
    }
    if (failure.operations.empty()) return std::nullopt;
    cover_operations(record, failure.operations, failure);
  }
  add_lead_in(record, failure);
  set_focus(record, failure);
  return failure;
}

}  // namespace bruit::workbench::report
