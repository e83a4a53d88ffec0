#include "bruit/workbench/trace/trace_writer.h"

#include <fmt/format.h>

#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/checkers/history/edn_json.h"
#include "bruit/maelstrom/json.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/client_codec.h"
#include "bruit/workbench/trace/read_change.h"
#include "bruit/workbench/trace/trace_reader.h"

namespace bruit::workbench {
namespace {

// Milliseconds, all nanoseconds of them and no more digits than it takes.
void append_milliseconds(Duration duration, std::string& out) {
  constexpr std::int64_t per_millisecond = 1'000'000;
  const std::int64_t count = duration.count();
  out += fmt::format("{}", count / per_millisecond);
  if (count % per_millisecond == 0) return;
  out += fmt::format(".{:06}", count % per_millisecond);
  out.erase(out.find_last_not_of('0') + 1);
}

// Of a field that is not the first.
void append_name(std::string_view name, std::string& out) {
  out.append(",\"").append(name).append("\":");
}

// The field of a reply that lists a whole set, or an empty text if the workload has none.
std::string_view field_of_reads(Workload workload) {
  if (workload == Workload::broadcast) return "messages";
  return workload == Workload::g_set ? "value" : "";
}

std::span<const boost::json::value> list_in(const boost::json::object* body,
                                            std::string_view field) {
  const boost::json::value* const value = body != nullptr ? body->if_contains(field) : nullptr;
  if (value == nullptr || !value->is_array()) return {};
  return {value->get_array().data(), value->get_array().size()};
}

template <typename Value, typename Append>
void append_change(const ReadChange<Value>& change, std::size_t count, std::string& out,
                   const Append& append) {
  const auto append_list = [&](std::string_view name, const std::vector<Value>& values) {
    append_name(name, out);
    out += '[';
    const char* separator = "";
    for (const Value& value : values) {
      out += std::exchange(separator, ",");
      append(value);
    }
    out += ']';
  };
  out += fmt::format("\"count\":{}", count);
  append_list("added", change.added);
  append_list("removed", change.removed);
  out += '}';
}

}  // namespace

void TraceWriter::begin(Time now, std::string_view event) {
  line_ = "{\"at\":";
  append_milliseconds(now - Time{}, line_);
  add_string("event", event);
}

void TraceWriter::end() {
  line_ += "}\n";
  out_ << line_;
  written_ += line_.size();
}

bool TraceWriter::leaves_out() {
  if (written_ < bytes_max_) return false;
  ++left_out_;
  return true;
}

void TraceWriter::add_integer(std::string_view name, std::uint64_t number) {
  append_name(name, line_);
  line_ += std::to_string(number);
}

void TraceWriter::add_string(std::string_view name, std::string_view text) {
  append_name(name, line_);
  maelstrom::append_json_string(text, line_);
}

void TraceWriter::add_ends(const Packet& packet) {
  const auto name = [this](Endpoint endpoint) { return name_of(endpoint, options_.load); };
  add_integer("id", packet.id);
  add_string("from", name(packet.source));
  add_string("to", name(packet.destination));
}

void TraceWriter::add_options() {
  line_ += fmt::format(
      R"(,"options":{{"rate":{},"time_limit_ms":{},"concurrency":{},"latency_ms":{},)"
      R"("latency_distribution":"{}","topology":"{}","network":"{}","seed":{}}})",
      options_.load.rate, milliseconds_of(options_.load.time_limit), options_.load.concurrency,
      milliseconds_of(options_.environment.latency),
      to_string(options_.environment.latency_distribution), to_string(options_.load.topology),
      to_string(options_.environment.network), options_.seed);
}

// It continues and closes an object.
void TraceWriter::add_change(ElementList& latest, const ElementList& list) {
  append_change(change_between<ElementId>(latest, list), list.size(), line_,
                [this](ElementId element) { bodies_->write_value(element, line_); });
  latest = list;
}

bool TraceWriter::try_to_add_long_reply(const Packet& packet) {
  const std::uint32_t node = packet.source.index();
  if (const auto* const reply = std::get_if<Reply>(&packet.payload)) {
    if (reply->elements.size() < long_read_size_min) return false;
    line_ += fmt::format(R"({{"type":"ok","in_reply_to":{},"messages":{{)", reply->in_reply_to);
    add_change(replies_[node], reply->elements);
    line_ += '}';
    return true;
  }
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  const std::string_view field = field_of_reads(options_.load.workload);
  if (body == nullptr || field.empty() || !packet.destination.is_client()) return false;
  const std::span<const boost::json::value> list = list_in(body->fields.get(), field);
  if (list.size() < long_read_size_min) return false;
  const auto previous = std::exchange(json_replies_[node], body->fields);
  char separator = '{';
  for (const auto& [name, value] : *body->fields) {
    line_ += std::exchange(separator, ',');
    maelstrom::append_json_string(name, line_);
    line_ += ':';
    const auto append = [this](const auto& each) { maelstrom::append_json(each, line_); };
    if (std::string_view(name) == field) {
      line_ += '{';
      const auto change = change_between(list_in(previous.get(), field), list);
      append_change(change, list.size(), line_, append);
    } else {
      append(value);
    }
  }
  line_ += '}';
  return true;
}

void TraceWriter::add_read(Process process, const ElementList& list) {
  if (list.size() < long_read_size_min) {
    line_ += ",\"value\":";
    bodies_->write_values(list, line_);
    return;
  }
  const LoadOptions& load = options_.load;
  const std::uint32_t node = cluster_of(load).node_of(process);
  line_ += R"(,"change":{"node":)";
  maelstrom::append_json_string(load.nodes[node], line_);
  line_ += ',';
  add_change(reads_[node], list);
}

void TraceWriter::on_start(const ElementTable& elements) {
  bodies_.emplace(options_.load, elements);
  begin(Time{}, "start");
  add_integer("version", trace::version);
  add_string("workload", to_string(options_.load.workload));
  line_ += ",\"nodes\":";
  char separator = '[';
  for (const std::string& node : options_.load.nodes) {
    line_ += std::exchange(separator, ',');
    maelstrom::append_json_string(node, line_);
  }
  line_ += ']';
  add_options();
  end();
}

void TraceWriter::on_sent(const Packet& packet) {
  if (leaves_out()) return;
  begin(packet.sent_at, "sent");
  add_ends(packet);
  line_ += ",\"body\":";
  if (!try_to_add_long_reply(packet)) bodies_->write_body(packet, line_);
  end();
}

void TraceWriter::on_received(const Packet& packet, Time now) {
  if (leaves_out()) return;
  begin(now, "received");
  add_ends(packet);
  end();
}

void TraceWriter::on_lost(const Packet& packet, Time now) {
  if (leaves_out()) return;
  begin(now, "lost");
  add_ends(packet);
  end();
}

void TraceWriter::on_visible(std::uint32_t node, ElementId element, Time now) {
  if (leaves_out()) return;
  begin(now, "visible");
  add_string("node", options_.load.nodes[node]);
  line_ += ",\"value\":";
  bodies_->write_value(element, line_);
  end();
}

void TraceWriter::on_operation(const Op& op, Time now) {
  begin(now, "operation");
  add_string("type", to_string(op.type));
  line_ += fmt::format(",\"process\":{}", op.process.id);
  add_string("f", op.f);
  if (const auto* element = std::get_if<ElementId>(&op.value)) {
    line_ += ",\"value\":";
    bodies_->write_value(*element, line_);
  } else if (const auto* edn = std::get_if<Edn>(&op.value)) {
    line_ += ",\"value\":";
    append_json_line(*edn, line_);
  } else if (const auto* list = std::get_if<ElementList>(&op.value)) {
    add_read(op.process, *list);
  }
  if (!op.error.is_nil()) add_string("error", to_string(op.error));
  if (op.final) line_ += ",\"final\":true";
  end();
}

void TraceWriter::on_fault(const Fault& fault, Time now) {
  begin(now, "fault");
  add_string("fault", to_text(fault, options_.load.nodes));
  end();
}

void TraceWriter::on_load(Time now) {
  begin(now, "load");
  end();
}

void TraceWriter::on_faults_over(Time now) {
  begin(now, "faults-over");
  end();
}

void TraceWriter::finish(bool passed, std::span<const Violation> violations,
                         std::optional<std::uint64_t> trace_hash) {
  for (const Violation& violation : violations) {
    begin(Time{} + violation.at, "violation");
    add_string("invariant", to_string(violation.invariant));
    add_string("what", violation.what);
    end();
  }
  line_ = fmt::format("{{\"event\":\"end\",\"passed\":{}", passed);
  if (left_out_ > 0) add_integer("left_out", left_out_);
  if (trace_hash) add_string("trace_hash", fmt::format("{:016x}", *trace_hash));
  end();
}

}  // namespace bruit::workbench
