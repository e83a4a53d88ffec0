#include "bruit/report/report_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <unordered_map>
#include <utility>

#include "bruit/checkers/history/edn_json.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/maelstrom/json.h"
#include "bruit/report/diagnosis_data.h"
#include "bruit/report/failure_data.h"
#include "bruit/report/fault_bands.h"
#include "bruit/report/json_object.h"
#include "bruit/report/network_data.h"
#include "bruit/report/server_data.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::report {
namespace {

constexpr std::int64_t nothing = -1;
// More events of one kind than that nobody reads, and a page must hold them.
constexpr std::size_t bands_most = 2'000;
constexpr std::size_t operations_shown = 50'000;

std::int64_t microseconds_of(Duration duration) {
  return std::chrono::floor<std::chrono::microseconds>(duration).count();
}

// An invocation with its completion.
struct Operation {
  const Op* invoked = nullptr;
  const Op* completed = nullptr;  // null: the run ended before
};

std::vector<Operation> pair_up(const History& history, std::vector<std::int64_t>& numbers) {
  std::vector<Operation> operations;
  std::unordered_map<std::int64_t, std::size_t> open;
  numbers.assign(history.ops.size(), nothing);
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) {
      open[op.process.id] = operations.size();
      numbers[i] = static_cast<std::int64_t>(operations.size());
      operations.push_back({.invoked = &op});
    } else if (const auto found = open.find(op.process.id); found != open.end()) {
      numbers[i] = static_cast<std::int64_t>(found->second);
      operations[found->second].completed = &op;
      open.erase(found);
    }
  }
  return operations;
}

void write_operations(JsonObject& page, const std::vector<Operation>& operations) {
  std::vector<std::string> kinds;  // sorted: the same kind has the same colour in every report
  for (const Operation& operation : operations) {
    const auto place = std::lower_bound(kinds.begin(), kinds.end(), operation.invoked->f);
    if (place == kinds.end() || *place != operation.invoked->f) {
      kinds.insert(place, operation.invoked->f);
    }
  }
  const auto kind_of = [&](const Operation& operation) {
    return std::lower_bound(kinds.begin(), kinds.end(), operation.invoked->f) - kinds.begin();
  };
  JsonObject columns(page.member("operations"));
  columns.column("f", operations, kind_of);
  columns.texts("kinds", kinds, [](const std::string& kind) -> const std::string& { return kind; });
  columns.column("process", operations,
                 [](const Operation& operation) { return operation.invoked->process.id; });
  columns.column("invoked", operations, [steps = Steps()](const Operation& operation) mutable {
    return steps(microseconds_of(operation.invoked->time));
  });
  columns.column("took", operations, [](const Operation& operation) {
    if (operation.completed == nullptr) return nothing;
    return microseconds_of(operation.completed->time - operation.invoked->time);
  });
  // 0 ok, 1 fail, 2 info, 3 the run ended before.
  columns.column("outcome", operations, [](const Operation& operation) {
    if (operation.completed == nullptr) return 3;
    return operation.completed->type == OpType::ok     ? 0
           : operation.completed->type == OpType::fail ? 1
                                                       : 2;
  });
  columns.column("element", operations, [](const Operation& operation) {
    const auto* element = std::get_if<ElementId>(&operation.invoked->value);
    return element == nullptr ? nothing : std::int64_t{*element};
  });
  columns.column("listed", operations, [](const Operation& operation) {
    if (operation.completed == nullptr) return nothing;
    const auto* list = std::get_if<ElementList>(&operation.completed->value);
    return list == nullptr ? nothing : static_cast<std::int64_t>(list->size());
  });
  std::vector<std::int64_t> final;
  std::vector<std::pair<std::int64_t, std::string>> errors;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (operations[i].invoked->final) final.push_back(static_cast<std::int64_t>(i));
    if (operations[i].completed != nullptr && !operations[i].completed->error.is_nil()) {
      errors.emplace_back(i, to_string(operations[i].completed->error));
    }
  }
  columns.column("final", final, [](std::int64_t number) { return number; });
  columns.column("error_of", errors, [](const auto& error) { return error.first; });
  columns.texts("errors", errors,
                [](const auto& error) -> const std::string& { return error.second; });
}

void write_messages(JsonObject& page, const RunRecord& record) {
  page.objects("types", record.types, [](JsonObject& entry, const MessageType& type) {
    entry.text("name", type.name);
    entry.number("between_nodes", static_cast<std::int64_t>(type.between_nodes));
    entry.number("with_clients", static_cast<std::int64_t>(type.with_clients));
  });
  page.number("message_count", static_cast<std::int64_t>(record.message_count));
  page.column("between_nodes_by_second", record.between_nodes_by_second,
              [](std::uint64_t count) { return count; });
  page.column("with_clients_by_second", record.with_clients_by_second,
              [](std::uint64_t count) { return count; });

  const auto end_of = [](std::uint32_t end) {
    return end == a_client ? nothing : std::int64_t{end};
  };
  JsonObject columns(page.member("messages"));
  columns.column("sent", record.messages, [steps = Steps()](const Message& message) mutable {
    return steps(microseconds_of(message.sent));
  });
  columns.column("took", record.messages, [](const Message& message) {
    return microseconds_of(message.ended) - microseconds_of(message.sent);
  });
  columns.column("sent_meanwhile", record.messages,
                 [](const Message& message) { return message.sent_meanwhile; });
  columns.column("id", record.messages, [steps = Steps()](const Message& message) mutable {
    return steps(static_cast<std::int64_t>(message.id));
  });
  columns.column("from", record.messages, [&](const Message& m) { return end_of(m.from); });
  columns.column("to", record.messages, [&](const Message& m) { return end_of(m.to); });
  columns.column("type", record.messages, [](const Message& message) { return message.type; });
  columns.column("fate", record.messages, [](const Message& message) { return int(message.fate); });
  columns.column("heartbeat", record.messages, [](const Message& m) { return m.is_heartbeat; });
}

// Whether values are added and listed, as in broadcast and g-set. Counters and registers are read
// as well, but what they return is no list.
bool is_of_sets(const RunRecord& record) {
  if (!record.workload.empty() && record.workload != "broadcast" && record.workload != "g-set")
    return false;
  const History& history = record.history;
  return std::all_of(history.ops.begin(), history.ops.end(), [](const Op& op) {
    const bool read = op.f == "read" && op.type == OpType::ok && !op.process.is_nemesis();
    return !read || std::holds_alternative<ElementList>(op.value) ||
           std::holds_alternative<Nil>(op.value);
  });
}

// By element: what the checker found, and how long it really took to get everywhere.
void write_values(JsonObject& page, const RunRecord& record,
                  const std::vector<std::int64_t>& operation_of_position) {
  const auto outcomes =
      is_of_sets(record) ? element_outcomes(record.history) : std::vector<ElementOutcome>();
  const std::size_t count = record.history.elements.size();
  const auto operation_at = [&](const std::optional<std::size_t>& position) {
    return position ? operation_of_position[*position] : nothing;
  };
  std::vector<std::int64_t> broadcast(count, nothing);
  std::vector<std::int64_t> acknowledged(count, nothing);
  for (std::size_t i = 0; i < record.history.ops.size(); ++i) {
    const Op& op = record.history.ops[i];
    const auto* element = std::get_if<ElementId>(&op.value);
    if (element == nullptr) continue;
    if (op.type == OpType::invoke && broadcast[*element] == nothing) {
      broadcast[*element] = operation_of_position[i];
    }
    if (op.type == OpType::ok && acknowledged[*element] == nothing) {
      acknowledged[*element] = microseconds_of(op.time);
    }
  }
  const auto begins_at = [](std::vector<std::size_t>& begins) {
    for (std::size_t i = 1; i < begins.size(); ++i) begins[i] += begins[i - 1];
  };

  // Sorted by element, each part by time.
  std::vector<std::size_t> arrivals_end(count);
  for (const Arrival& arrival : record.arrivals) ++arrivals_end[arrival.element];
  begins_at(arrivals_end);
  std::vector<const Arrival*> arrivals(record.arrivals.size());
  {
    auto next = arrivals_end;
    for (auto arrival = record.arrivals.rbegin(); arrival != record.arrivals.rend(); ++arrival) {
      arrivals[--next[arrival->element]] = &*arrival;
    }
  }
  std::vector<std::size_t> carriers_end(count);
  for (const ElementId element : record.carried) ++carriers_end[element];
  begins_at(carriers_end);
  std::vector<std::uint32_t> carriers(record.carried.size());
  {
    auto next = carriers_end;
    for (std::size_t message = record.messages.size(); message-- > 0;) {
      for (const ElementId element : record.carried_by(message)) {
        carriers[--next[element]] = static_cast<std::uint32_t>(message);
      }
    }
  }

  JsonObject columns(page.member("values"));
  const auto element_of = [](const ElementOutcome& outcome) { return outcome.element; };
  columns.column("element", outcomes, element_of);
  columns.texts("text", outcomes, [&](const ElementOutcome& outcome) -> const std::string& {
    return record.history.elements.text(outcome.element);
  });
  // 0 stable, 1 lost, 2 never read.
  columns.column("outcome", outcomes, [](const auto& outcome) { return int(outcome.kind); });
  columns.column("died", outcomes,
                 [&](const auto& outcome) { return int(record.died.contains(outcome.element)); });
  columns.column("stable_latency_ms", outcomes,
                 [](const auto& outcome) { return outcome.stable_latency.count(); });
  columns.column("broadcast", outcomes,
                 [&](const auto& outcome) { return broadcast[outcome.element]; });
  columns.column("acknowledged", outcomes,
                 [&](const auto& outcome) { return acknowledged[outcome.element]; });
  columns.column("known", outcomes, [&](const auto& o) { return operation_at(o.known); });
  columns.column("last_present", outcomes,
                 [&](const auto& o) { return operation_at(o.last_present); });
  columns.column("last_absent", outcomes,
                 [&](const auto& o) { return operation_at(o.last_absent); });
  columns.column("arrivals", outcomes, [&](const auto& outcome) {
    const std::size_t begin = outcome.element == 0 ? 0 : arrivals_end[outcome.element - 1];
    return arrivals_end[outcome.element] - begin;
  });
  columns.column("carriers", outcomes, [&](const auto& outcome) {
    const std::size_t begin = outcome.element == 0 ? 0 : carriers_end[outcome.element - 1];
    return carriers_end[outcome.element] - begin;
  });

  // One list after the other, in the order of the values.
  std::vector<const Arrival*> arrivals_in_order;
  std::vector<std::int64_t> carriers_in_order;
  arrivals_in_order.reserve(arrivals.size());
  carriers_in_order.reserve(carriers.size());
  for (const auto& outcome : outcomes) {
    const ElementId element = outcome.element;
    for (std::size_t i = element == 0 ? 0 : arrivals_end[element - 1]; i < arrivals_end[element];
         ++i) {
      arrivals_in_order.push_back(arrivals[i]);
    }
    Steps steps;
    for (std::size_t i = element == 0 ? 0 : carriers_end[element - 1]; i < carriers_end[element];
         ++i) {
      carriers_in_order.push_back(steps(carriers[i]));
    }
  }
  columns.column("arrival_at", arrivals_in_order, [steps = Steps()](const Arrival* a) mutable {
    return steps(microseconds_of(a->at));
  });
  columns.column("arrival_node", arrivals_in_order, [](const Arrival* a) { return a->node; });
  columns.column("arrival_message", arrivals_in_order, [](const Arrival* a) {
    return a->message == no_message ? nothing : std::int64_t{a->message};
  });
  columns.column("arrival_source", arrivals_in_order,
                 [](const Arrival* a) { return int(a->source); });
  columns.column("carrier", carriers_in_order, [](std::int64_t step) { return step; });
}

void write_notes(JsonObject& page, const RunRecord& record) {
  const auto list = [&](std::string_view name, const auto& items, auto write) {
    page.objects(name, std::span(items).first(std::min(items.size(), bands_most)), write);
  };
  const auto bands = fault_bands(record);
  page.number("fault_count", static_cast<std::int64_t>(bands.size()));
  list("faults", bands, [](JsonObject& entry, const FaultBand& band) {
    entry.number("from", microseconds_of(band.from));
    if (band.to) entry.number("to", microseconds_of(*band.to));
    entry.text("kind", band.kind);
    entry.text("group", to_string(band.group));
    entry.text("text", band.text);
  });
  list("violations", record.violations, [](JsonObject& entry, const Note& note) {
    entry.number("at", microseconds_of(note.at));
    entry.text("text", note.text);
  });
}

// The figures that a challenge limits, and whether they are below: limits are exclusive.
void write_limits(JsonObject& page, const RunRecord& record) {
  const Edn* const name = record.results.at("challenge");
  const auto* text = name == nullptr ? nullptr : name->get_if<std::string>();
  const Challenge* const challenge = text == nullptr ? nullptr : find_challenge(*text);
  if (challenge == nullptr) return;
  page.text("challenge", fmt::format("{} ({})", challenge->name, challenge->title));
  JsonObject limits(page.member("limits"));
  if (challenge->limits.messages_per_operation) {
    limits.member("messages_per_operation") +=
        fmt::format("{}", *challenge->limits.messages_per_operation);
  }
  const auto limit_latency = [&](std::string_view key, const std::optional<Duration>& limit) {
    if (limit) limits.number(key, microseconds_of(*limit) / 1000);
  };
  limit_latency("median_stable_ms", challenge->limits.median_stable_latency);
  limit_latency("worst_stable_ms", challenge->limits.worst_stable_latency);
}

}  // namespace

void escape_for_script(std::string& text) {
  if (text.find('<') == std::string::npos) return;
  std::string escaped;
  escaped.reserve(text.size() + 64);
  for (const char c : text) {
    if (c == '<') {
      escaped += "\\u003c";
    } else {
      escaped += c;
    }
  }
  text = std::move(escaped);
}

std::string report_data(const RunRecord& record, const Judgement& diagnosis) {
  std::string out;
  out.reserve(record.messages.size() * 32 + record.arrivals.size() * 16 + (1 << 16));
  {
    JsonObject page(out);
    page.text("folder", record.folder);
    page.text("workload", record.workload);
    page.texts("nodes", record.nodes,
               [](const std::string& node) -> const std::string& { return node; });
    page.number("services", record.services);  // the last of "nodes"
    page.member("options") += to_script_json(to_edn(record.options));
    page.member("results") += to_script_json(record.results);
    if (!record.why.empty()) page.text("why", record.why);
    if (!record.results_error.empty()) page.text("results_error", record.results_error);
    write_diagnosis(page, diagnosis, record);
    write_limits(page, record);
    page.flag("has_trace", record.has_trace);
    page.flag("has_times", std::ranges::any_of(record.history.ops,
                                               [](const Op& op) { return op.time != Duration{}; }));
    page.flag("complete", record.complete);
    if (record.passed) page.flag("passed", *record.passed);
    page.number("left_out", static_cast<std::int64_t>(record.left_out));
    page.flag("arrivals_are_inferred", record.arrivals_are_inferred);
    page.flag("arrivals_are_partial", record.arrivals_are_partial);
    std::vector<std::int64_t> operation_of_position;
    auto operations = pair_up(record.history, operation_of_position);
    page.number("operation_count", static_cast<std::int64_t>(operations.size()));
    if (operations.size() > operations_shown) operations.resize(operations_shown);
    write_operations(page, operations);
    write_messages(page, record);
    write_values(page, record, operation_of_position);
    write_notes(page, record);
    write_network_data(page, record);
    write_server_data(page, record);
    write_failure_data(page, record);
  }
  escape_for_script(out);
  return out;
}

}  // namespace bruit::workbench::report
