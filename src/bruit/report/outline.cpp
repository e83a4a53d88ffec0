#include "bruit/report/outline.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <span>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/sort_by.h"
#include "bruit/report/failure.h"
#include "bruit/report/messages/suspect_deliveries.h"
#include "bruit/report/story.h"

namespace bruit::workbench::report {
namespace {

struct Event {
  Duration at{};
  std::string text;
  bool is_named = false;  // by the verdict, or as a suspect; it is then always shown
};

auto whole_milliseconds(Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

// The messages that directly follow one of the same sender and type to another node.
std::vector<Message> heartbeats_of(const RunRecord& record, Duration until) {
  std::map<std::uint32_t, std::vector<Message>> by_type;
  for (std::size_t i = 1; i < record.messages.size() && record.messages[i].sent <= until; ++i) {
    const Message& before = record.messages[i - 1];
    const Message& message = record.messages[i];
    if (message.between_nodes() && message.from == before.from && message.type == before.type &&
        message.sent == before.sent && message.to != before.to) {
      by_type[message.type].push_back(message);
    }
  }
  std::vector<Message> most;
  for (auto& entry : by_type) {
    if (entry.second.size() > most.size()) most = std::move(entry.second);
  }
  return most;
}

void add_leaders(const RunRecord& record, Duration time_scale, Duration until,
                 std::vector<Event>& lines) {
  struct Term {
    Message first;
    Duration end;
  };
  std::vector<Term> terms;
  std::map<std::uint32_t, std::size_t> latest;  // by node
  for (const Message& message : heartbeats_of(record, until)) {
    const auto term = latest.find(message.from);
    if (term != latest.end() && message.sent - terms[term->second].end < time_scale) {
      terms[term->second].end = message.sent;
    } else {
      latest[message.from] = terms.size();
      terms.push_back({message, message.sent});
    }
  }
  // Nodes that gossip all send the type all the time, or at intervals above the time scale.
  const auto is_instant = [](const Term& term) { return term.end == term.first.sent; };
  if (2 * std::ranges::count_if(terms, is_instant) >= std::ssize(terms)) return;
  Duration total{};
  for (const Term& term : terms) total += term.end - term.first.sent;
  const Duration whole = std::min(until, record.messages.back().sent) - terms.front().first.sent;
  if (4 * total > 3 * record.node_count() * whole) return;
  for (const auto& [first, end] : terms) {
    if (end < Duration::zero()) continue;
    lines.push_back({first.sent, fmt::format("{} leads until {} ms: it keeps sending {}",
                                             record.nodes[first.from], whole_milliseconds(end),
                                             excerpt(record.types[first.type].name))});
  }
}

void add_operations(const RunRecord& record, std::span<const NamedOperation> named,
                    std::vector<Event>& lines) {
  const auto add = [&](const NamedOperation& operation, bool is_named) {
    const std::string label = operation.label.empty() ? "" : operation.label + " = ";
    lines.push_back(
        {operation.invoked,
         fmt::format("{}{}{}: {} at {} ms", is_named ? ">> " : "", label, operation.node,
                     operation.text, whole_milliseconds(operation.end())),
         is_named});
  };
  for (const NamedOperation& operation : named) add(operation, true);
  std::map<std::int64_t, Duration> invoked;  // by process
  for (const Op& op : record.history.ops) {
    const std::optional<std::uint32_t> node =
        op.process.is_nemesis() ? std::nullopt : node_of_process(record, op.process.id);
    if (!node) continue;
    if (op.type == OpType::invoke) {
      invoked[op.process.id] = op.time;
      continue;
    }
    const auto is_same = [&](const NamedOperation& each) {
      return each.process == op.process.id && each.invoked == invoked[op.process.id];
    };
    if (std::ranges::any_of(named, is_same)) continue;
    add({.node = record.nodes[*node],
         .invoked = invoked[op.process.id],
         .completed = op.time,
         .text = describe_operation(op, record.history)},
        false);
  }
}

// Adds the suspect deliveries, and returns the line that counts the other irregular ones.
std::string add_deliveries(const RunRecord& record, Duration until, std::size_t count,
                           std::vector<Event>& events) {
  const std::vector<std::size_t> suspects = suspect_deliveries(record, count);
  for (const std::size_t position : suspects) {
    const IrregularDelivery& delivery = record.irregular_deliveries[position];
    events.push_back({delivery.at, delivery_text(record, delivery), true});
  }
  const auto is_in_time = [&](const IrregularDelivery& delivery) { return delivery.at <= until; };
  const auto all = std::ranges::count_if(record.irregular_deliveries, is_in_time);
  if (all <= std::ssize(suspects)) return {};
  return fmt::format(
      "{:>12}This omits {} of {} late, reordered or repeated arrivals. `bruit explain "
      "--all-messages` marks all.\n",
      "", all - std::ssize(suspects), all);
}

// The end of the `count` events that lead up to the time `to`.
std::size_t end_of_window(const std::vector<Event>& events, Duration to, std::size_t count) {
  const auto after = std::ranges::upper_bound(events, to, {}, &Event::at);
  return std::min(events.size(), std::max(static_cast<std::size_t>(after - events.begin()), count));
}

// The time at which the faults ended, if the cluster did not recover from them.
std::optional<Duration> failed_heal(const RunRecord& record) {
  const Verdict verdict = stored_verdict(record.results).value_or(Verdict());
  const Verdict::Finding* const finding = verdict.find(finding_kinds::no_recovery);
  return finding == nullptr ? std::nullopt : finding->time;
}

Duration last_success(const History& history) {
  Duration last{};
  for (const Op& op : history.ops) {
    if (op.type == OpType::ok) last = op.time;
  }
  return last;
}

}  // namespace

std::string outline_of(const RunRecord& record, Duration time_scale, std::size_t lines_max) {
  const std::optional<Failure> failure = find_failure(record);
  std::vector<Event> events;
  events.reserve(record.faults.size());
  for (const Note& fault : record.faults) events.push_back({fault.at, fault.text});
  // In a cluster that stays down, the nodes that keep sending are candidates.
  const std::optional<Duration> heal = failed_heal(record);
  add_leaders(record, time_scale, heal ? last_success(record.history) : Duration::max(), events);
  const std::string note_on_deliveries =
      add_deliveries(record, failure ? failure->to : Duration::max(), lines_max / 6, events);
  add_operations(record, failure ? failure->operations : std::span<const NamedOperation>(), events);
  if (failure) {
    for (const auto& moment : failure->moments) {
      events.push_back({moment.at, ">> " + moment.text, true});
    }
  }
  sort_by(events, &Event::at);
  const std::size_t end =
      heal ? end_of_window(events, *heal, 0)
           : end_of_window(events, failure ? failure->to : Duration::max(), lines_max);
  std::string outline;
  std::size_t left_out = 0;
  const auto end_gap = [&] {
    if (left_out > 0) outline += fmt::format("{:>15}... {} more ...\n", "", left_out);
    left_out = 0;
  };
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Event& event = events[i];
    if (!event.is_named && (i >= end || i + lines_max < end)) {
      ++left_out;
      continue;
    }
    end_gap();
    const std::string time =
        event.at < Duration::zero() ? "start" : fmt::format("{} ms", whole_milliseconds(event.at));
    outline += fmt::format("{:>10}  {}\n", time, event.text);
  }
  end_gap();
  return outline + note_on_deliveries;
}

}  // namespace bruit::workbench::report
