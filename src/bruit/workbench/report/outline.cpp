#include "bruit/workbench/report/outline.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <span>
#include <vector>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/history/edn_items.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/report/failure_times.h"

namespace bruit::workbench::report {
namespace {

constexpr std::size_t named_times_max = 3;

struct Event {
  Duration at{};
  std::string text;
  bool is_named = false;  // by the verdict
};

auto whole_milliseconds(Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

// The messages that directly follow one of the same sender and type to another node.
std::vector<Message> heartbeats_of(const RunRecord& record) {
  std::map<std::uint32_t, std::vector<Message>> by_type;
  for (std::size_t i = 1; i < record.messages.size(); ++i) {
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

void add_leaders(const RunRecord& record, Duration time_scale, std::vector<Event>& lines) {
  struct Term {
    Message first;
    Duration end;
  };
  std::vector<Term> terms;
  std::map<std::uint32_t, std::size_t> latest;  // by node
  for (const Message& message : heartbeats_of(record)) {
    const auto term = latest.find(message.from);
    if (term != latest.end() && message.sent - terms[term->second].end < time_scale) {
      terms[term->second].end = message.sent;
    } else {
      latest[message.from] = terms.size();
      terms.push_back({message, message.sent});
    }
  }
  if (terms.empty()) return;
  // Nodes that gossip all send the type all the time.
  Duration total{};
  for (const Term& term : terms) total += term.end - term.first.sent;
  const Duration whole = record.messages.back().sent - terms.front().first.sent;
  if (4 * total > 3 * record.node_count() * whole) return;
  for (const auto& [first, end] : terms) {
    lines.push_back({first.sent, fmt::format("{} leads until {} ms: it keeps sending {}",
                                             record.nodes[first.from], whole_milliseconds(end),
                                             excerpt(record.types[first.type].name))});
  }
}

void add_operations(const RunRecord& record, std::span<const Duration> named_times,
                    std::vector<Event>& lines) {
  // A verdict rounds its times to milliseconds.
  const auto is_named = [&](Duration time) {
    return std::ranges::any_of(named_times, [&](Duration named) {
      return time <= named && named - time <= std::chrono::milliseconds(1);
    });
  };
  std::map<std::int64_t, Duration> invoked;  // by process
  for (const Op& op : record.history.ops) {
    const std::optional<std::uint32_t> node =
        op.process.is_nemesis() ? std::nullopt : node_of_process(record, op.process.id);
    if (!node) continue;
    if (op.type == OpType::invoke) {
      invoked[op.process.id] = op.time;
      continue;
    }
    const std::string_view result = op.type == OpType::ok     ? "ok"
                                    : op.type == OpType::fail ? "failed"
                                                              : "unknown";
    const Edn& error = items_of(op.error) == nullptr ? op.error : items_of(op.error)->front();
    lines.push_back({invoked[op.process.id],
                     fmt::format("{}: {} {} -> {}{} at {} ms", record.nodes[*node], op.f,
                                 excerpt(to_string(value_edn(op, record.history.elements))), result,
                                 error.is_nil() ? "" : " " + excerpt(to_string(error)),
                                 whole_milliseconds(op.time)),
                     is_named(op.time) || is_named(invoked[op.process.id])});
  }
}

// The end of the `count` events that lead up to the failure, or else of the last ones.
std::size_t end_of_window(const std::vector<Event>& events, std::span<const Duration> named_times,
                          std::size_t count) {
  if (named_times.empty()) return events.size();
  const auto after =
      std::ranges::upper_bound(events, std::ranges::max(named_times), {}, &Event::at);
  return std::min(events.size(), std::max(static_cast<std::size_t>(after - events.begin()), count));
}

}  // namespace

std::string outline_of(const RunRecord& record, Duration time_scale, std::size_t lines_max) {
  const std::vector<Duration> named_times = failure_times(record, named_times_max);
  std::vector<Event> events;
  events.reserve(record.faults.size());
  for (const Note& fault : record.faults) events.push_back({fault.at, fault.text});
  add_leaders(record, time_scale, events);
  add_operations(record, named_times, events);
  sort_by(events, &Event::at);
  const std::size_t end = end_of_window(events, named_times, lines_max);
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
  return outline;
}

}  // namespace bruit::workbench::report
