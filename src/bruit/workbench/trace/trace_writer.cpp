#include "bruit/workbench/trace/trace_writer.h"

#include <fmt/format.h>

#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/checkers/history/edn_json.h"
#include "bruit/maelstrom/json.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/client_codec.h"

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

void TraceWriter::on_start(const ElementTable& elements) {
  bodies_.emplace(options_.load, elements);
  begin(Time{}, "start");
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
  bodies_->write_body(packet, line_);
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
    line_ += ",\"value\":";
    bodies_->write_values(*list, line_);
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
