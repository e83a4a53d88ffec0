#include "bruit/report/read_run.h"
#include "bruit/basics/excerpt.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <fstream>
#include <limits>
#include <unordered_map>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/basics/utf8.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/edn_json.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/run_settings.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/maelstrom/json.h"
#include "bruit/report/failure.h"
#include "bruit/report/known_values.h"
#include "bruit/report/messages/body_values.h"
#include "bruit/report/messages/file_calls.h"
#include "bruit/report/messages/heartbeats.h"
#include "bruit/report/messages/irregular_deliveries.h"
#include "bruit/report/messages/packet_log.h"
#include "bruit/report/messages/packet_messages.h"
#include "bruit/report/messages/stale_replies.h"
#include "bruit/workbench/record/record_file.h"
#include "bruit/workbench/trace/read_change.h"
#include "bruit/workbench/trace/trace_reader.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench::report {
namespace {

namespace json = boost::json;
namespace fs = std::filesystem;

// Numbers of nodes and services by name.
class Ends {
 public:
  explicit Ends(RunRecord& record) : record_(record) {}

  void set(const std::vector<std::string>& nodes) {
    for (const auto& node : nodes) number_of(node);
    has_all_nodes_ = !nodes.empty();
  }
  // Who is not known is a client ("c12") or a service; in a trace without a first line, a new node.
  std::uint32_t number_of(const std::string& name) {
    if (const auto found = numbers_.find(name); found != numbers_.end()) return found->second;
    const bool client = name.size() > 1 && name[0] == 'c' &&
                        name.find_first_not_of("0123456789", 1) == std::string::npos;
    const auto number = client ? a_client : static_cast<std::uint32_t>(record_.nodes.size());
    if (!client) record_.nodes.push_back(name);
    if (!client && has_all_nodes_) ++record_.services;
    numbers_.emplace(name, number);
    return number;
  }

 private:
  RunRecord& record_;
  bool has_all_nodes_ = false;  // who comes now is none
  std::unordered_map<std::string, std::uint32_t> numbers_;
};

// Traces have errors as EDN text. Any other text is shown as it is.
Edn error_of(const std::string& text) {
  if (text.empty()) return {};
  try {
    return parse_edn(text);
  } catch (const EdnError&) {
    return EdnSymbol{text};
  }
}

// The trace has a long list of values as its change from the node's previous one (read_change.h).
// No node has sent that form, and the order of the list is lost, so it is put into words.
std::optional<json::object> describe_long_read(const json::object& reply) {
  for (const char* const field : {"messages", "value"}) {
    const json::value* const value = reply.if_contains(field);
    const json::object* const change = value == nullptr ? nullptr : value->if_object();
    if (change == nullptr) continue;
    const json::value* const count = change->if_contains("count");
    if (count == nullptr || !count->is_int64() ||
        std::cmp_less(count->get_int64(), long_read_size_min)) {
      continue;
    }
    std::string words = fmt::format("<a list of {} values", count->get_int64());
    for (const auto& [name, meaning] : {std::pair("added", "new"), {"removed", "dropped"}}) {
      const json::value* const list = change->if_contains(name);
      if (list == nullptr || !list->is_array()) continue;
      std::vector<std::string> texts;
      for (const json::value& each : list->get_array()) texts.push_back(maelstrom::json_text(each));
      // The first long list has no predecessor in the trace, so all its values count as added.
      const bool is_first =
          std::ssize(texts) == count->get_int64() && name == std::string_view("added");
      if (!texts.empty() && !is_first) words += fmt::format("; {}: {}", meaning, enumerate(texts));
    }
    json::object described = reply;
    described[field] = words + '>';
    return described;
  }
  return std::nullopt;
}

// Takes the events of a trace one after the other.
class Recorder {
 public:
  Recorder(const TraceReader& reader, std::string_view file, const Bounds& bounds,
           RunRecord& record)
      : reader_(reader),
        file_(file),
        bounds_(bounds),
        record_(record),
        ends_(record),
        values_(record.history.elements),
        stale_(record) {}

  void take(trace::Event&& event) {
    now_ = event.at;
    std::visit([this](auto& what) { on(what); }, event.what);
  }

  void finish() {
    // Times so far are since the run began.
    record_.load_began = zero();
    for (auto& message : record_.messages) {
      message.sent -= zero();
      message.ended -= zero();
    }
    for (auto& delivery : record_.irregular_deliveries) delivery.at -= zero();
    for (auto& arrival : record_.arrivals) arrival.at -= zero();
    for (auto& fault : record_.faults) fault.at -= zero();
    if (record_.faults_over) *record_.faults_over -= zero();
    record_.arrivals_are_inferred = !shown_any_;
    record_.arrivals_are_partial = too_many_arrivals_ || record_.left_out > 0 ||
                                   (!shown_any_ && record_.message_count > record_.messages.size());
    std::erase_if(record_.arrivals, [this](const Arrival& arrival) {
      return (arrival.source != Arrival::Source::shown) == shown_any_;
    });
    std::ranges::stable_sort(record_.arrivals,
                             [](const Arrival& a, const Arrival& b) { return a.at < b.at; });
  }

 private:
  void on(trace::Start& start) {
    record_.workload = std::move(start.workload);
    record_.options = std::move(start.options);
    ends_.set(start.nodes);
  }

  void on(trace::Load&) { begin_load(); }

  void on(trace::Sent& sent) {
    Message message{.sent = now_,
                    .ended = now_,
                    .id = sent.id,
                    .from = ends_.number_of(sent.from),
                    .to = ends_.number_of(sent.to),
                    .type = type_of(sent.body)};
    count(message);
    if (record_.messages.size() >= bounds_.messages) return;
    if (bounds_.from && (!zero_ || now_ - *zero_ < *bounds_.from)) return;
    const auto index = static_cast<std::uint32_t>(record_.messages.size());
    under_way_[sent.id] = index;
    record_.messages.push_back(message);
    keep_body(message, sent.body);
    stale_.on_sent(sent.body);
    found_.clear();
    collect_values(sent.body, found_);
    if (message.from != a_client && message.to == a_client) {
      // An answer: what a node lists, it has. A long one lists only what is new.
      collect_added(sent.body);
      for (const auto* value : found_) {
        if (const auto element = values_.find_broadcast(*value)) {
          arrive(*element, message.from, index, Arrival::Source::read);
        }
      }
    } else {
      for (const auto* value : found_) {
        if (const auto element = values_.find_broadcast(*value)) {
          record_.carried.push_back(*element);
        }
      }
    }
    record_.carried_ends.push_back(record_.carried.size());
  }

  void on(trace::Received& received) {
    const auto found = under_way_.find(received.id);
    if (found == under_way_.end()) return;
    Message& message = record_.messages[found->second];
    message.is_duplicated = message.fate == Message::Fate::received;
    note_order_and_copies(found->second);
    if (message.is_duplicated) return;
    end_message(found->second, Message::Fate::received);
    if (message.to == a_client) return;
    for (const ElementId element : record_.carried_by(found->second)) {
      arrive(element, message.to, found->second, Arrival::Source::message);
    }
  }

  void note_order_and_copies(std::uint32_t index) {
    const Message& message = record_.messages[index];
    IrregularDelivery delivery{.message = index,
                               .at = now_,
                               .last_sent = static_cast<std::uint32_t>(record_.messages.size()) - 1,
                               .is_copy = message.is_duplicated};
    // The record does not tell clients apart, so their messages have no order.
    if (message.between_nodes()) {
      std::uint32_t& newest = newest_arrived_[std::uint64_t{message.from} << 32U | message.to];
      if (newest > index) delivery.overtaken_by = newest;
      newest = std::max(newest, index);
    }
    if (delivery.is_copy || delivery.is_overtaken())
      record_.irregular_deliveries.push_back(delivery);
  }

  void on(trace::Lost& lost) {
    const auto found = under_way_.find(lost.id);
    if (found == under_way_.end()) return;
    if (record_.messages[found->second].fate != Message::Fate::under_way) return;
    end_message(found->second, Message::Fate::lost);
  }

  void end_message(std::uint32_t index, Message::Fate fate) {
    Message& message = record_.messages[index];
    message.ended = now_;
    message.sent_meanwhile = static_cast<std::uint32_t>(record_.messages.size()) - index - 1;
    message.fate = fate;
  }

  void on(trace::Visible& visible) {
    arrive(values_.intern(visible.value), ends_.number_of(visible.node), no_message,
           Arrival::Source::shown);
  }

  void on(trace::Operation& operation) {
    if (!zero_) begin_load();  // an old trace
    Op op{.index = record_.history.ops.size(),
          .time = now_ - zero(),
          .type = operation.type,
          .process = {operation.process},
          .f = std::move(operation.f),
          .value = Nil{},
          .error = error_of(operation.error),
          .final = operation.final};
    const bool of_sets =
        record_.workload.empty() || record_.workload == "broadcast" || record_.workload == "g-set";
    if (of_sets && is_addition(op) && operation.value) {
      const ElementId element = values_.intern(*operation.value);
      values_.mark_broadcast(element);
      op.value = element;
    } else if (operation.change) {
      op.value = apply(*operation.change);
    } else if (of_sets && op.f == "read" && operation.value && operation.value->is_array()) {
      ElementList& last = last_reads_[operation.process];
      last = ElementList::continuing(last, list_of<ElementList>(operation.value->get_array()));
      op.value = last;
    } else if (operation.value) {
      op.value = to_edn(*operation.value);
    }
    record_.history.ops.push_back(std::move(op));
  }

  void collect_added(const json::object& reply) {
    for (const char* const field : {"messages", "value"}) {
      const json::value* const change = reply.if_contains(field);
      if (change == nullptr || !change->is_object()) continue;
      const json::value* const added = change->get_object().if_contains("added");
      if (added == nullptr || !added->is_array()) continue;
      for (const json::value& value : added->get_array()) found_.push_back(&value);
    }
  }

  template <typename List>
  List list_of(const json::array& items) {
    List list;
    for (const auto& item : items) list.push_back(values_.intern(item));
    return list;
  }

  ElementList apply(const trace::Change& change) {
    using Ids = std::vector<ElementId>;
    ElementList& latest = long_reads_[change.node];
    const auto list =
        list_after(latest, {list_of<Ids>(change.added), list_of<Ids>(change.removed)});
    if (list) return latest = *list;
    throw TraceError(file_, reader_.line(),
                     "the read removes a value that the node's previous read lacks; expected a "
                     "trace with all of its operations");
  }

  void on(trace::FaultEvent& fault) { record_.faults.push_back({now_, std::move(fault.text)}); }
  void on(trace::FaultsOver&) { record_.faults_over = now_; }
  void on(trace::Violation& violation) {
    // Its time counts from the load already.
    record_.violations.push_back(
        {now_, fmt::format("{}: {}", violation_name(violation.invariant), violation.what)});
  }
  void on(trace::End& end) {
    record_.left_out = end.left_out;
    record_.passed = end.passed;
  }

  void begin_load() {
    zero_ = now_;
    record_.messages_before_load = record_.messages.size();
  }
  Duration zero() const { return zero_.value_or(Duration{}); }

  std::uint32_t type_of(const json::object& body) {
    const json::value* const type = body.if_contains("type");
    const auto text = type == nullptr ? std::nullopt : maelstrom::string_in(*type);
    constexpr std::size_t types_max = 1000;
    std::string name = text ? excerpt(*text) : "?";
    if (record_.types.size() >= types_max && !type_numbers_.contains(name)) name = "(other)";
    const auto [entry, is_new] =
        type_numbers_.try_emplace(name, static_cast<std::uint32_t>(record_.types.size()));
    if (is_new) record_.types.push_back({.name = std::move(name)});
    return entry->second;
  }

  void count(const Message& message) {
    ++record_.message_count;
    MessageType& type = record_.types[message.type];
    ++(message.between_nodes() ? type.between_nodes : type.with_clients);
    if (!zero_) return;
    auto& seconds =
        message.between_nodes() ? record_.between_nodes_by_second : record_.with_clients_by_second;
    const auto second = static_cast<std::size_t>((now_ - *zero_) / std::chrono::seconds(1));
    constexpr std::size_t seconds_most = 1'000'000;  // whatever a trace says
    if (second >= seconds_most) return;
    if (second >= seconds.size()) seconds.resize(second + 1);
    ++seconds[second];
  }

  void keep_body(const Message& message, const json::object& body) {
    const std::size_t begin = record_.bodies.size();
    if (begin < bounds_.body_bytes) {
      ++record_.bodies_kept;
      const bool is_reply = message.from != a_client && message.to == a_client;
      const auto described = is_reply ? describe_long_read(body) : std::nullopt;
      maelstrom::append_json(described ? *described : body, record_.bodies);
      const std::size_t most =
          message.between_nodes() ? bounds_.node_body_bytes : bounds_.client_body_bytes;
      const std::size_t size = record_.bodies.size() - begin;
      if (size > most) {
        std::size_t end = begin + most;
        // Not in the middle of a character.
        while (is_continuation(record_.bodies[end])) --end;
        record_.bodies.resize(end);
        record_.bodies += fmt::format(" ... ({} bytes)", size);
      }
    }
    record_.bodies += '\n';
    record_.body_ends.push_back(record_.bodies.size());
  }

  // The first time counts: of what a simulated node shows, and of what is inferred.
  void arrive(ElementId element, std::uint32_t node, std::uint32_t message,
              Arrival::Source source) {
    if (node >= record_.node_count()) return;  // a client or a service
    const bool shown = source == Arrival::Source::shown;
    auto& table = shown ? shown_ : inferred_;
    if (element >= table.size()) {
      if ((element + 1) * record_.nodes.size() > bounds_.arrivals) {
        too_many_arrivals_ = true;
        return;
      }
      table.resize(element + 1);
    }
    auto& nodes = table[element];
    if (node >= nodes.size()) nodes.resize(std::max<std::size_t>(node + 1, record_.nodes.size()));
    if (nodes[node]) return;
    if (shown) {
      shown_any_ = true;
      // The message that brought it arrived just before.
      if (element < inferred_.size() && node < inferred_[element].size() &&
          inferred_[element][node]) {
        message = *inferred_[element][node];
      }
    }
    nodes[node] = message;
    record_.arrivals.push_back({now_, element, node, message, source});
  }

  const TraceReader& reader_;
  std::string_view file_;
  const Bounds& bounds_;
  RunRecord& record_;
  Ends ends_;
  KnownValues values_;
  StaleReplyFinder stale_;
  Duration now_{};
  std::optional<Duration> zero_;
  std::unordered_map<std::int64_t, ElementList> last_reads_;  // by process
  std::unordered_map<std::string, ElementList> long_reads_;   // by node
  std::unordered_map<std::string, std::uint32_t> type_numbers_;
  std::unordered_map<std::uint64_t, std::uint32_t> under_way_;  // by id: positions in messages
  // By sender and receiver: the highest position in messages that has arrived.
  std::unordered_map<std::uint64_t, std::uint32_t> newest_arrived_;
  std::vector<const json::value*> found_;
  // By element and node: the message, or nothing as long as the node does not have it.
  std::vector<std::vector<std::optional<std::uint32_t>>> shown_;
  std::vector<std::vector<std::optional<std::uint32_t>>> inferred_;
  bool shown_any_ = false;
  bool too_many_arrivals_ = false;
};

std::optional<std::string> read_text(const fs::path& path) {
  std::error_code ignored;
  if (!fs::exists(path, ignored)) return std::nullopt;
  try {
    return read_input(path.string(), results_size_max);
  } catch (const InputError& error) {
    throw RunError(path.string() + ": " + error.what());
  }
}

// Maelstrom's own files: the operations, and what its nemesis did.
void adopt_history(History history, RunRecord& record) {
  record.history = std::move(history);
  for (const Op& op : record.history.ops) {
    if (!op.process.is_nemesis()) continue;
    const auto* value = std::get_if<Edn>(&op.value);
    const auto* line = value == nullptr ? nullptr : value->get_if<std::string>();
    if (op.f == "fault" && line != nullptr) {
      record.faults.push_back({op.time, *line});
    } else {
      record.faults.push_back(
          {op.time, op.f + (value == nullptr ? "" : " " + to_string(*value)), true});
    }
  }
}

// Compressed or not.
void read_trace_file(const fs::path& path, const Bounds& bounds, RunRecord& record) {
  try {
    read_trace(*open_input(path.string()), path.string(), bounds, record);
  } catch (const InputError& error) {
    throw RunError(path.string() + ": " + error.what());
  }
}

void find_dead(RunRecord& record) {
  const Edn* const listed = record.results.at("verdict", "died");
  const auto* died = listed == nullptr ? nullptr : listed->get_if<EdnVector>();
  if (died == nullptr) return;
  for (const Edn& value : died->items) {
    if (const auto id = record.history.elements.find(to_string(value))) record.died.insert(*id);
  }
}

// A damaged log must not prevent the report.
void read_log(const fs::path& path, RunRecord& record) {
  constexpr std::uint64_t size_max = std::uint64_t{8} << 20U;
  if (std::error_code ignored; !fs::exists(path, ignored)) return;
  try {
    record.log = read_timed_log(*open_input(path.string(), size_max));
  } catch (const InputError&) {
    return;
  }
  for (LogLine& line : record.log) line.at -= record.load_began;
}

// If the messages that were kept end before the failure: the second from which to keep them
// instead. Broadcast values are followed from their first message, so such runs keep their start.
std::optional<Duration> later_start(const RunRecord& record, const Bounds& bounds) {
  if (bounds.from || !record.carried.empty() || record.messages.empty()) return std::nullopt;
  const auto failure = find_failure(record);
  if (!failure) return std::nullopt;
  const std::size_t shown = bounds.body_bytes == 0 ? record.messages.size() : record.bodies_kept;
  if (shown == record.message_count || record.messages[shown - 1].sent > failure->to) return {};
  const auto sent_in = [](const std::vector<std::uint64_t>& counts, std::size_t second) {
    return second < counts.size() ? counts[second] : 0;
  };
  auto second =
      static_cast<std::size_t>(std::max(failure->to, Duration()) / std::chrono::seconds(1));
  for (std::uint64_t count = 0; second > 0; --second) {
    count += sent_in(record.between_nodes_by_second, second) +
             sent_in(record.with_clients_by_second, second);
    if (2 * count > shown) break;
  }
  return std::chrono::seconds(second);
}

void read_events_of_application(const fs::path& run, const Bounds& bounds, RunRecord& record) {
  std::optional<TestRecord> stored = read_record_file(run);
  if (!stored) {
    std::ifstream log(run / "packets.log");
    return replace_messages_by_packets(read_packet_log(log, record), bounds, record);
  }
  std::erase_if(stored->seen.packets, [&](const PacketRecord& packet) {
    return std::max(packet.from, packet.to) >= record.nodes.size();
  });
  replace_messages_by_packets(stored->seen.packets, bounds, record, stored->seen.segments.race);
  record.file_calls = file_calls_of(stored->seen.disks, record);
  const std::vector<std::string>& faults = stored->verdict.story.faults;
  if (!faults.empty()) record.first_fault = faults.front();
}

// Reads all files of a run's directory but the history.
void read_results_and_trace(const fs::path& run, const Bounds& bounds, RunRecord& record) {
  try {
    record.results = read_stored_results(run);
  } catch (const HistoryError& error) {
    // Jepsen may print exceptions that are not EDN.
    record.results_error = error.what();
  }
  record.why = read_text(run / "why.txt").value_or("");
  record.replay = read_text(run / replay_file_name).value_or("");
  record.replay_finding = read_text(run / replay_finding_file_name).value_or("");
  for (const char* name : {"trace.jsonl.gz", "trace.jsonl"}) {
    if (std::error_code ignored; !fs::exists(run / name, ignored)) continue;
    const RunRecord without_trace = record;
    read_trace_file(run / name, bounds, record);
    if (const auto from = later_start(record, bounds)) {
      Bounds later = bounds;
      later.from = from;
      record = without_trace;
      read_trace_file(run / name, later, record);
    }
    read_log(run / timed_log_name, record);
    if (record.is_of_application()) read_events_of_application(run, bounds, record);
    return;
  }
}

}  // namespace

void read_trace(std::istream& in, std::string_view file, const Bounds& bounds, RunRecord& record) {
  TraceReader reader(in, file);
  Recorder recorder(reader, file, bounds, record);
  while (auto event = reader.next()) recorder.take(std::move(*event));
  recorder.finish();
  find_late_deliveries(record);
  mark_heartbeats(record);
  record.has_trace = true;
  record.complete = reader.complete();
  if (!record.complete) record.arrivals_are_partial = true;
}

RunRecord read_run(const fs::path& run, const Bounds& bounds) {
  RunRecord record;
  record.folder = run.string();
  std::error_code ignored;
  if (fs::is_regular_file(run, ignored)) {
    read_trace_file(run, bounds, record);
    const bool has_events = !record.nodes.empty() || !record.history.ops.empty() ||
                            !record.faults.empty() || record.complete;
    if (!has_events) throw RunError(run.string() + ": is empty; expected a trace or a history");
    return record;
  }
  if (!fs::is_directory(run, ignored)) {
    throw RunError(run.string() +
                   ": no such directory; expected the directory of a run, store/<workload>/<time>");
  }
  read_results_and_trace(run, bounds, record);
  if (!record.has_trace) {
    const auto history = find_history(run);
    if (!history) {
      throw RunError(run.string() +
                     ": has neither trace.jsonl nor history.edn; expected the directory of a run");
    }
    adopt_history(read_history_file(history->string()), record);
    if (const auto workload = read_run_settings(run, record.results).workload) {
      record.workload = to_string(*workload);
    }
  }
  find_dead(record);
  return record;
}

RunRecord read_run_with_history(const fs::path& run, History history, const Bounds& bounds) {
  RunRecord record;
  record.folder = run.string();
  if (std::error_code ignored; fs::is_directory(run, ignored)) {
    read_results_and_trace(run, bounds, record);
  }
  if (!record.has_trace) adopt_history(std::move(history), record);
  find_dead(record);
  return record;
}

}  // namespace bruit::workbench::report
