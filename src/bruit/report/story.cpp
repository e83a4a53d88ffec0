#include "bruit/report/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <cctype>
#include <chrono>
#include <cstddef>
#include <limits>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/maelstrom/json.h"
#include "bruit/report/echoes.h"
#include "bruit/report/explanation.h"
#include "bruit/report/failure.h"
#include "bruit/report/fault_bands.h"
#include "bruit/report/messages/carriers.h"
#include "bruit/report/messages/file_calls.h"
#include "bruit/report/messages/irregular_deliveries.h"
#include "bruit/report/messages/stale_replies.h"
#include "bruit/report/messages/suspect_deliveries.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench::report {
namespace {

namespace json = boost::json;

constexpr std::size_t longest_body = 120;
constexpr std::uint64_t after_messages = std::numeric_limits<std::uint64_t>::max();

struct Line {
  Duration at{};
  std::string text;
  bool is_fault = false;
  bool is_routine = false;  // a message between nodes that arrived
  bool is_heartbeat = false;
  bool is_log = false;
  bool is_echo = false;
  bool is_delivery = false;  // an irregular one, at the time of the arrival
  bool is_suspect = false;   // a delivery that suspect_deliveries() has chosen
  bool is_essential = false;  // it adds a lost value, or carries a named operation
  bool is_marked = false;   // the verdict names it, so it is always shown
  std::uint64_t order = 0;  // among the lines of the same microsecond
  std::uint32_t node = a_client;  // at which it happens
  std::uint32_t peer = a_client;  // the other end of a message
  std::string_view note{};  // as in LogLine
  bool is_file_call = false;
};

std::string_view end_name(const RunRecord& record, std::uint32_t end) {
  return end == a_client ? std::string_view("client") : std::string_view(record.nodes[end]);
}

std::string shortened(std::string text) {
  return text.size() > longest_body ? excerpt(text.substr(0, longest_body)) + "..." : text;
}

// What is not only there to match answers to questions, without the type.
std::string fields_in_words(std::string_view body) {
  const auto parsed = maelstrom::read_json(body, maelstrom::InexactNumbers::kept_as_written);
  const auto* value = std::get_if<json::value>(&parsed);
  if (value == nullptr || !value->is_object()) return " " + std::string(body);
  std::string fields;
  for (const auto& [key, field] : value->as_object()) {
    if (key == "type" || key == "msg_id" || key == "in_reply_to") continue;
    fields += fmt::format(" {}={}", std::string_view(key), maelstrom::json_text(field));
  }
  return fields;
}

std::string in_words(std::string_view type, std::string_view body) {
  return std::string(type) + shortened(fields_in_words(body));
}

// A failed run also has the arrival of each message that did not take the run's --latency.
std::string fate_of(const RunRecord& record, std::size_t index, bool has_failed) {
  const Message& message = record.messages[index];
  if (message.fate == Message::Fate::lost) return "LOST";
  if (message.fate == Message::Fate::under_way) return "in flight at the end";
  std::string arrivals = describe_arrivals(record, index);
  if (arrivals.empty() && has_failed && has_other_latency(record, message)) {
    arrivals = "arrives at " + listed_time(message.ended);
  }
  if (!is_stale_reply(record, index)) return arrivals;
  return arrivals.empty() ? "STALE" : "STALE, " + arrivals;
}

// "LOST, #3, the copy"
std::string describe_packet(const PacketDetail& detail, std::string_view fate) {
  using Role = PacketDetail::Role;
  std::string text(fate);
  if (detail.connection == 0) return text;
  text += fmt::format("{}#{}", text.empty() ? "" : ", ", detail.connection);
  if (detail.role == Role::none) return text;
  constexpr std::array role_names{"", "original", "copy", "first", "second"};
  return fmt::format("{}, {}the {}", text, detail.is_reply ? "to " : "",
                     role_names.at(static_cast<std::size_t>(detail.role)));
}

std::string message_text(const RunRecord& record, std::size_t index, std::string_view route,
                         std::string_view fate) {
  const std::string_view body = record.body_of(index);
  const std::string said = record.is_of_application()
                               ? shortened(std::string(body))
                               : in_words(record.types[record.messages[index].type].name, body);
  const std::string mark = index < record.packet_details.size()
                               ? describe_packet(record.packet_details[index], fate)
                               : std::string(fate);
  return mark.empty() ? fmt::format("{:<14}  {}", route, said)
                      : fmt::format("{:<14}  {:<40}  {}", route, said, mark);
}

Line line_of(const RunRecord& record, std::size_t index, bool has_failed) {
  const Message& message = record.messages[index];
  const std::string fate = fate_of(record, index, has_failed);
  const std::string route =
      fmt::format("{} -> {}", end_name(record, message.from), end_name(record, message.to));
  return {.at = message.sent,
          .text = message_text(record, index, route, fate),
          .is_routine = message.between_nodes() && fate.empty(),
          .is_heartbeat = message.is_heartbeat,
          .order = 2 * message.id + 2,
          .node = message.from,
          .peer = message.to};
}

// It has the order of the last message before it. The sort is stable, so it follows that message.
Line line_of(const RunRecord& record, const IrregularDelivery& delivery) {
  const Message& message = record.messages[delivery.message];
  return {.at = delivery.at,
          .text = delivery_text(record, delivery),
          .is_heartbeat = message.is_heartbeat,
          .is_delivery = true,
          .order = 2 * record.messages[delivery.last_sent].id + 2,
          .node = message.to,
          .peer = message.from};
}

// What starts the nodes up, at first or again, says nothing about a mistake.
bool is_start_up(const RunRecord& record, std::size_t index) {
  const Message& message = record.messages[index];
  const std::string_view type = record.types[message.type].name;
  return !message.between_nodes() && (index < record.messages_before_load ||
                                      type.starts_with("init") || type.starts_with("topology"));
}

// Which lines of a run without a failure are told, at most `most` and one for each gap.
std::vector<bool> choose(const std::vector<Line>& lines, std::size_t most) {
  std::vector<bool> told(lines.size(), lines.size() <= most);
  if (lines.size() <= most) return told;
  const auto tell = [&](std::size_t begin, std::size_t end) {
    std::fill(told.begin() + static_cast<std::ptrdiff_t>(begin),
              told.begin() + static_cast<std::ptrdiff_t>(end), true);
  };
  // Each of those elsewhere may need a line for a gap.
  std::size_t faults = 0;
  for (std::size_t i = 0; i < lines.size() && faults < most / 8; ++i) {
    if (!lines[i].is_fault) continue;
    told[i] = true;
    ++faults;
  }
  const std::size_t rest = most - 2 * faults;
  // In the end there is little but last reads.
  const std::size_t first = (2 * rest + 2) / 3;
  tell(0, first);
  tell(lines.size() - (rest - first - (rest > first ? 1 : 0)), lines.size());
  return told;
}

std::size_t line_count(const std::vector<bool>& told) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < told.size(); ++i) {
    const bool begins_gap = !told[i] && (i == 0 || told[i - 1]);
    if (told[i] || begins_gap) ++count;
  }
  return count;
}

// The same, where nodes talk to each other all the time, as those do that elect a leader: first
// what clients asked and what went wrong.
std::vector<bool> choose_without_routine(const std::vector<Line>& lines, std::size_t most) {
  std::vector<std::size_t> places;
  std::vector<Line> others;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines[i].is_routine) continue;
    places.push_back(i);
    others.push_back(lines[i]);
  }
  if (lines.size() <= most || others.size() < most / 4) return choose(lines, most);
  std::vector<bool> told;
  // Each line may have a gap before it.
  for (std::size_t count = most; count >= most / 2; --count) {
    const std::vector<bool> chosen = choose(others, count);
    told.assign(lines.size(), false);
    for (std::size_t i = 0; i < places.size(); ++i) told[places[i]] = chosen[i];
    if (line_count(told) <= most) break;
  }
  return told;
}

// Whether the line at this position is a log line with which a node reacts to the line before it.
bool is_reaction(const std::vector<Line>& lines, std::size_t i) {
  return i > 0 && i < lines.size() && lines[i].is_log && lines[i - 1].is_delivery &&
         lines[i].node == lines[i - 1].node && lines[i].at - lines[i - 1].at <= reaction_time;
}

// Which lines are told around a failure: the marked ones, and then those that most closely precede
// one of them. Faults are preferred, since their effects last. So are the lines of a log that has
// fewer lines than there are messages, since each of them then summarises several. The suspect
// deliveries and the essential messages are told wherever they are, and a delivery is told with the
// reaction to it.
std::vector<bool> choose_around(const std::vector<Line>& lines, std::size_t most,
                                const Failure& failure) {
  std::vector<bool> told(lines.size());
  std::vector<std::pair<std::size_t, std::size_t>> candidates;  // the distance, and the position
  std::size_t distance = lines.size();
  std::size_t faults = 0;
  const auto logged = static_cast<std::size_t>(std::ranges::count(lines, true, &Line::is_log));
  const std::size_t weight_of_log = lines.size() / std::max<std::size_t>(logged, 1);
  for (std::size_t i = lines.size(); i-- > 0;) {
    const Line& line = lines[i];
    told[i] = line.is_marked || (line.is_fault && line.at <= failure.to && ++faults <= most / 8);
    if (line.is_suspect || (is_reaction(lines, i) && lines[i - 1].is_suspect)) told[i] = true;
    if (line.is_essential) told[i] = true;
    distance = line.is_marked ? 0 : distance + 1;
    if (!told[i] && failure.from <= line.at && line.at <= failure.to) {
      candidates.emplace_back(line.is_log ? distance / weight_of_log : distance, i);
    }
  }
  std::ranges::sort(candidates);
  for (const auto& [ignored, position] : candidates) {
    if (told[position]) continue;
    const std::size_t first =
        is_reaction(lines, position) && !told[position - 1] ? position - 1 : position;
    told[first] = told[position] = true;
    if (line_count(told) <= most) continue;
    told[first] = told[position] = false;
    break;
  }
  return told;
}

// The positions of nodes by their names.
class NodePositions {
 public:
  explicit NodePositions(const RunRecord& record) {
    for (std::uint32_t i = 0; i < record.nodes.size(); ++i) positions_.emplace(record.nodes[i], i);
  }
  std::uint32_t of(std::string_view name) const {
    const auto found = positions_.find(name);
    return found == positions_.end() ? a_client : found->second;
  }

 private:
  std::map<std::string_view, std::uint32_t> positions_;
};

void add_marked_lines(const RunRecord& record, const Failure& failure, std::vector<Line>& lines) {
  const NodePositions positions(record);
  for (const NamedOperation& operation : failure.operations) {
    lines.push_back({.at = operation.end(),
                     .text = marked_text(operation),
                     .is_marked = true,
                     .order = after_messages,
                     .node = positions.of(operation.node)});
  }
  for (const Failure::Moment& moment : failure.moments) {
    lines.push_back({.at = moment.at,
                     .text = ">> " + moment.text,
                     .is_marked = true,
                     .order = after_messages,
                     .node = positions.of(moment.node)});
  }
}

void add_log_lines(const RunRecord& record, std::vector<Line>& lines) {
  const NodePositions positions(record);
  const std::vector<bool> is_echo = find_echoes(record);
  for (std::size_t i = 0; i < record.log.size(); ++i) {
    const LogLine& line = record.log[i];
    if (line.node.empty()) continue;
    const char* source = line.source == LogSource::server ? " server" : " log";
    if (record.is_of_application()) source = "";
    lines.push_back({.at = line.at,
                     .text = fmt::format("{:<14}  {}", fmt::format("{}{}:", line.node, source),
                                         shortened(excerpt(line.text))),
                     .is_log = true,
                     .is_echo = is_echo[i],
                     .order = 2 * line.next_message + 1,
                     .node = positions.of(line.node)});
    lines.back().note = line.note;
  }
}

// They come first, because a crash follows the calls of its instant. Those near the first fault are
// essential.
void add_file_lines(const RunRecord& record, const std::optional<Failure>& failure,
                    std::vector<Line>& lines) {
  if (record.file_calls.empty()) return;
  const std::size_t first = lines.size();
  for (const FileCall& call : record.file_calls) {
    lines.push_back({.at = call.at,
                     .text = fmt::format("{:<14}  {}{}", record.nodes[call.node] + " file",
                                         shortened(excerpt(call.text)),
                                         call.count > 1 ? fmt::format(", {} times", call.count) : ""),
                     .node = call.node,
                     .is_file_call = true});
  }
  if (!failure) return;
  for (const std::size_t i : file_calls_near_fault(record, failure->focus_from, failure->focus_to)) {
    lines[first + i].is_essential = true;
  }
}

// bruit notes each event of a disk in the node's log, and the verdict names the last ones again.
void drop_notes_of_moments(const RunRecord& record, const Failure& failure, std::vector<Line>& lines) {
  const NodePositions positions(record);
  std::erase_if(lines, [&](const Line& line) {
    if (line.note.empty()) return false;
    return std::ranges::any_of(failure.moments, [&](const Failure::Moment& moment) {
      return positions.of(moment.node) == line.node &&
             std::chrono::abs(moment.at - line.at) < std::chrono::microseconds(1) &&
             moment.text.find(line.note) != std::string::npos;
    });
  });
}

// `suspects` are ascending positions in RunRecord::irregular_deliveries, and `essential` are
// positions in RunRecord::messages.
std::vector<Line> lines_of(const RunRecord& record, const std::optional<Failure>& failure,
                           bool with_logs, std::span<const std::size_t> suspects = {},
                           const std::set<std::size_t>& essential = {}) {
  std::vector<Line> lines;
  if (with_logs) add_file_lines(record, failure, lines);
  // First, so that a fault stands before what it does at the same instant.
  for (const Note& fault : record.faults) {
    lines.push_back({.at = fault.at, .text = fault.text, .is_fault = true});
  }
  const bool has_load = !record.history.ops.empty();  // or else the start-up has failed
  const auto is_listed = [&](std::size_t i) {
    return !is_start_up(record, i) || (failure && !has_load);
  };
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    if (!is_listed(i)) continue;
    lines.push_back(line_of(record, i, failure.has_value()));
    lines.back().is_essential = essential.contains(i);
  }
  for (std::size_t i = 0; i < record.irregular_deliveries.size(); ++i) {
    const IrregularDelivery& delivery = record.irregular_deliveries[i];
    // Random latencies reorder many messages, which in a valid run are not worth a second line.
    const bool is_notable = failure || delivery.is_late || delivery.is_copy;
    if (!is_notable || !is_listed(delivery.message)) continue;
    lines.push_back(line_of(record, delivery));
    lines.back().is_suspect = std::ranges::binary_search(suspects, i);
  }
  if (with_logs) add_log_lines(record, lines);
  if (failure) drop_notes_of_moments(record, *failure, lines);
  if (failure) add_marked_lines(record, *failure, lines);
  sort_by(lines, [](const Line& line) {
    return std::pair(std::chrono::floor<std::chrono::microseconds>(line.at), line.order);
  });
  return lines;
}

// The verdict quotes the output of the steps, and the start matters only if it had a fault. What
// follows the first fault is told even if the failure shows much later.
void focus_on_fault(const Failure& failure, std::size_t most, std::vector<Line>& lines) {
  std::erase_if(lines, [&](const Line& line) {
    if (line.is_file_call) return !line.is_essential;
    if (line.at < Duration::zero() && failure.focus_from >= Duration::zero()) return true;
    return line.is_log && line.node == step_host && line.note.empty();
  });
  for (Line& line : lines) {
    if (most == 0 || line.at < failure.focus_from || line.at > failure.focus_to) continue;
    if (line.is_heartbeat) continue;
    line.is_essential = true;
    --most;
  }
}

// Removes the echoes unless they are wanted, and returns the line that counts them.
std::string hide_echoes(std::vector<Line>& lines, Echoes echoes) {
  if (echoes == Echoes::shown) return {};
  const std::size_t count = std::erase_if(lines, [](const Line& line) { return line.is_echo; });
  if (count == 0) return {};
  return fmt::format("{:>10}  {} hidden. `bruit explain --echoes` shows {}.\n", "",
                     count == 1 ? "1 log line that only echoes a message is"
                                : fmt::format("{} log lines that only echo a message are", count),
                     count == 1 ? "it" : "them");
}

std::string note_on_connections(const RunRecord& record) {
  if (std::ranges::none_of(record.packet_details, &PacketDetail::connection)) return {};
  return fmt::format("{:>10}  Packets with the same #number share a connection.\n", "");
}

// Faults concern all nodes, and are selected while they are in force.
void keep_selected(const RunRecord& record, const Selection& selection, std::vector<Line>& lines) {
  const Duration from = selection.from.value_or(Duration::min());
  std::set<std::pair<Duration, std::string>> in_force;
  for (const FaultBand& band : fault_bands(record)) {
    if (!band.to || *band.to >= from) in_force.emplace(band.from, band.text);
  }
  const auto is_selected = [&](std::uint32_t node) {
    return selection.nodes.empty() || std::ranges::count(selection.nodes, node) > 0;
  };
  std::erase_if(lines, [&](const Line& line) {
    // The list shows what happened before the load as "start", which counts as time 0.
    const Duration at =
        std::chrono::floor<std::chrono::milliseconds>(std::max(line.at, Duration()));
    if (selection.to && at > *selection.to) return true;
    const bool is_early = std::max(line.at, Duration()) < from;
    if (line.is_fault) return is_early && !in_force.contains({line.at, line.text});
    return is_early || !(is_selected(line.node) || is_selected(line.peer));
  });
}

std::string with_time(const Line& line) {
  // What was before the load was so from the start.
  if (line.at < Duration::zero()) return fmt::format("{:>10}  {}\n", "start", line.text);
  return fmt::format("{:>7} ms  {}\n",
                     std::chrono::floor<std::chrono::milliseconds>(line.at).count(), line.text);
}

// Whether the value occurs anywhere in the message, other than as a message id.
bool mentions(const RunRecord& record, std::size_t message, const std::string& value) {
  const std::string fields = fields_in_words(record.body_of(message));
  const auto joins = [&](std::size_t at) {
    return at < fields.size() && std::isalnum(static_cast<unsigned char>(fields[at])) != 0;
  };
  for (auto at = fields.find(value); at != std::string::npos; at = fields.find(value, at + 1)) {
    if (!joins(at - 1) && !joins(at + value.size())) return true;
  }
  return false;
}

// The requests with which clients added the first lost values, as positions in RunRecord::messages.
// The verdict names the operations of only one such value.
std::set<std::size_t> requests_of_lost_values(const RunRecord& record, std::size_t most) {
  const Verdict verdict = stored_verdict(record.results).value_or(Verdict());
  if (verdict.find(finding_kinds::lost_value) == nullptr) return {};
  const std::vector<ElementId> lost = check_set_full(record.history).lost;
  std::set<std::size_t> requests;
  for (const ElementId element : std::span(lost).first(std::min(most, lost.size()))) {
    const auto addition = std::ranges::find(record.history.ops, OpValue(element), &Op::value);
    if (addition == record.history.ops.end()) continue;
    // The trace has coarser times than the history.
    const Duration since = std::chrono::floor<std::chrono::milliseconds>(addition->time);
    for (std::size_t i = 0; i < record.messages.size(); ++i) {
      const Message& message = record.messages[i];
      if (message.from != a_client || message.sent < since || is_start_up(record, i)) continue;
      if (!mentions(record, i, record.history.elements.text(element))) continue;
      requests.insert(i);
      break;
    }
  }
  return requests;
}

// No message to `node` is known to have carried the value.
std::string why_never_sent(const RunRecord& record, const Explanation& told, std::uint32_t node) {
  const std::string& value = record.history.elements.text(told.element);
  const std::string& name = record.nodes[node];
  const auto route = [&](const Message& message) {
    return fmt::format("from {} to {} {}", record.nodes[message.from], record.nodes[message.to],
                       at_time(message.sent));
  };
  for (const std::size_t carrier : told.carried_by) {
    const Message& message = record.messages[carrier];
    const bool never_got_it = std::ranges::find(told.without, message.to) != told.without.end();
    if (message.fate != Message::Fate::lost || !never_got_it) continue;
    return fmt::format("The message with value {} {} was lost, and no node passed the value to {}.",
                       value, route(message), name);
  }
  // The value may be in a field that body_values.h does not know.
  const auto addition = std::ranges::find(record.history.ops, OpValue(told.element), &Op::value);
  const Duration since = addition == record.history.ops.end() ? Duration::zero() : addition->time;
  const auto is_later = [&](const Message& each) {
    return each.between_nodes() && each.sent >= since;
  };
  std::optional<std::size_t> mention;  // preferably in a message to the node
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    if (mention && record.messages[*mention].to == node) break;
    const bool is_wanted = message.to == node || (!mention && told.carried_by.empty());
    if (is_wanted && is_later(message) && mentions(record, i, value)) mention = i;
  }
  if (mention && record.messages[*mention].fate == Message::Fate::received) {
    return fmt::format("{} lacks value {}. A message {} contains {} and arrived.", name, value,
                       route(record.messages[*mention]), value);
  }
  if (!told.may_be_unrecognised) {
    return fmt::format("No node sent {} a message with value {}.", name, value);
  }
  const auto lost = std::ranges::find_if(record.messages, [&](const Message& each) {
    return is_later(each) && each.fate == Message::Fate::lost;
  });
  if (lost == record.messages.end() && mention) return {};
  if (lost == record.messages.end()) {
    return fmt::format("{} lacks value {}, which bruit recognised in no message between nodes.",
                       name, value);
  }
  return fmt::format("{} lacks value {}. A message {} was lost, and may have carried it.", name,
                     value, route(*lost));
}

// The value whose loss the verdict reports. Maelstrom's checker need not call it lost.
std::optional<ElementId> value_lost_in_verdict(const RunRecord& record) {
  const Verdict verdict = stored_verdict(record.results).value_or(Verdict());
  const Verdict::Finding* loss = verdict.find(finding_kinds::lost_value);
  if (loss == nullptr) return std::nullopt;
  for (const NamedOperation& named : loss->operations) {
    const Op* const op = last_entry_of(named, record);
    if (op == nullptr) continue;
    if (const auto* element = std::get_if<ElementId>(&op->value)) return *element;
  }
  return std::nullopt;
}

}  // namespace

std::string marked_text(const NamedOperation& operation) {
  return fmt::format(">> {}{}: {} (invoked at {} ms)",
                     operation.label.empty() ? "" : operation.label + " = ", operation.node,
                     operation.text,
                     std::chrono::floor<std::chrono::milliseconds>(operation.invoked).count());
}

std::string delivery_text(const RunRecord& record, const IrregularDelivery& delivery) {
  const Message& message = record.messages[delivery.message];
  const std::string route =
      fmt::format("{} <- {}", end_name(record, message.to), end_name(record, message.from));
  return message_text(record, delivery.message, route, describe_delivery(record, delivery));
}

std::string title_of_story(const RunRecord& record) {
  const std::optional<Failure> failure = find_failure(record);
  const std::string_view events = record.is_of_application() ? "Events" : "Messages";
  if (!failure) return fmt::format("{} of one failing run:", events);
  const auto end = std::chrono::floor<std::chrono::milliseconds>(failure->to).count();
  return fmt::format("{} of one failing run, until {} ms. >> marks what the verdict names:", events,
                     std::max<std::int64_t>(0, end));
}

std::string story_of(const RunRecord& record, std::size_t lines_most, Echoes echoes) {
  const std::optional<Failure> failure = find_failure(record);
  // Each suspect may take three lines: a gap, the delivery and the reaction. A request may take
  // two.
  std::set<std::size_t> essential = requests_of_lost_values(record, lines_most / 12);
  if (failure && essential.empty()) essential = carriers_of_operations(record, *failure);
  std::vector<Line> lines = lines_of(record, failure, /*with_logs=*/failure.has_value(),
                                     suspect_deliveries(record, lines_most / 8), essential);
  if (failure && record.is_of_application()) focus_on_fault(*failure, lines_most / 2, lines);
  const bool has_file_calls = std::ranges::any_of(lines, &Line::is_file_call);
  const std::string note_on_echoes = hide_echoes(lines, echoes);
  if (!note_on_echoes.empty()) --lines_most;
  const bool hides_heartbeats =
      failure && (lines.size() > lines_most || record.is_of_application()) &&
      std::erase_if(lines, [](const Line& line) { return line.is_heartbeat; }) > 0;
  const std::vector<bool> told =
      failure ? choose_around(lines, lines_most - (hides_heartbeats ? 1 : 0), *failure)
              : choose_without_routine(lines, lines_most);

  std::string story;
  std::size_t left_out = 0;  // just before
  const auto tell_gap = [&] {
    if (left_out > 0) story += fmt::format("{:>10}     ... {} more ...\n", "", left_out);
    left_out = 0;
  };
  for (std::size_t i = 0; i < lines.size(); ++i) {
    // A gap of one line would take as much room as that line.
    const bool is_lone = left_out == 0 && i + 1 < lines.size() && told[i + 1];
    if (!told[i] && !(failure && is_lone)) {
      ++left_out;
      continue;
    }
    tell_gap();
    story += with_time(lines[i]);
  }
  tell_gap();
  if (hides_heartbeats) {
    story += fmt::format("{:>10}  {}\n", "",
                         record.is_of_application()
                             ? "The handshakes of databases are hidden."
                             : "Heartbeats, which repeat their link's last message, are hidden.");
  }
  if (has_file_calls) story += fmt::format("{:>10}  Only the file calls near the fault are listed.\n", "");
  return story + note_on_connections(record) + note_on_echoes;
}

std::string whole_story_of(const RunRecord& record, const Selection& selection, Echoes echoes) {
  std::vector<Line> lines = lines_of(record, find_failure(record), /*with_logs=*/true);
  keep_selected(record, selection, lines);
  const std::string note_on_echoes = hide_echoes(lines, echoes);
  std::string story;
  for (const Line& line : lines) story += with_time(line);
  if (!lines.empty()) story += note_on_connections(record);
  return story + note_on_echoes;
}

std::string loss_in_words(const RunRecord& record) {
  const std::optional<ElementId> reported = value_lost_in_verdict(record);
  const std::vector<ElementId> worst = reported ? std::vector{*reported} : worst_values(record, 1);
  if (worst.empty() || !record.has_trace) return {};
  const Explanation told = explain(record, worst.front());
  // Maelstrom calls a value lost only if the very last read lacks it. Simulated nodes tell more.
  const bool is_missing =
      !told.without.empty() && !record.arrivals_are_inferred && !record.arrivals_are_partial;
  if (told.outcome != Explanation::Outcome::lost && !is_missing && !reported) return {};
  const std::string& value = record.history.elements.text(told.element);
  if (told.without.empty())
    return fmt::format("Every node received value {}, but one of them dropped it.", value);
  const std::uint32_t node = told.without.front();
  std::size_t sent = 0;
  std::size_t lost = 0;
  for (const std::size_t carrier : told.carried_by) {
    const Message& message = record.messages[carrier];
    if (message.to != node) continue;
    ++sent;
    if (message.fate != Message::Fate::received) ++lost;
  }
  const std::string& name = record.nodes[node];
  if (sent == 0) return why_never_sent(record, told, node);
  if (lost < sent) return fmt::format("{} received value {}, but does not return it.", name, value);
  return sent == 1
             ? fmt::format(
                   "The message to {} with value {} never arrived, and was not retransmitted.",
                   name, value)
             : fmt::format(
                   "{} messages to {} carried value {}. None arrived, and no node sent another.",
                   sent, name, value);
}

}  // namespace bruit::workbench::report
