#include "bruit/report/failure_data.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "bruit/report/echoes.h"
#include "bruit/report/failure.h"

namespace bruit::workbench::report {
namespace {

std::int64_t page_time(Duration time) {
  return std::chrono::floor<std::chrono::microseconds>(time).count();
}

class Lanes {
 public:
  explicit Lanes(const RunRecord& record) {
    for (const std::string& node : record.nodes) lanes_.emplace(node, lanes_.size());
  }
  std::int64_t of(std::string_view node) const {
    const auto found = lanes_.find(node);
    return found == lanes_.end() ? -1 : found->second;
  }

 private:
  std::map<std::string_view, std::int64_t> lanes_;
};

// The verdict on a failed check names the load too, even if the load has passed.
bool is_passed_step(const NamedOperation& operation, const RunRecord& record) {
  if (!record.is_of_application()) return false;
  const Op* const entry = last_entry_of(operation, record);
  return entry != nullptr && entry->type == OpType::ok;
}

// The violation of an application names the step that has failed first, and then those before it.
const Verdict::Finding* accusation_of(const NamedOperation& step, const Verdict& verdict) {
  const auto found = std::ranges::find_if(verdict.findings, [&](const Verdict::Finding& each) {
    return each.severity == Severity::violation && !each.operations.empty() &&
           each.operations.front().index == step.index;
  });
  return found == verdict.findings.end() ? nullptr : &*found;
}

void write_interval(JsonObject& page, const Failure& failure, const RunRecord& record,
                    const Lanes& lanes) {
  const Verdict verdict = stored_verdict(record.results).value_or(Verdict());
  JsonObject data(page.member("failure"));
  data.number("from", page_time(failure.focus_from));
  data.number("to", page_time(failure.focus_to));
  data.objects("operations", failure.operations, [&](JsonObject& entry, const auto& operation) {
    entry.text("label", operation.label);
    entry.number("node", lanes.of(operation.node));
    entry.number("from", page_time(operation.invoked));
    entry.number("to", page_time(operation.end()));
    entry.text("text", operation.text);
    entry.flag("hasPassed", is_passed_step(operation, record));
    if (!record.is_of_application()) return;
    const Verdict::Finding* const accusation = accusation_of(operation, verdict);
    entry.flag("isExcused", accusation == nullptr);
    if (accusation != nullptr) entry.text("message", accusation->message);
  });
  data.objects("moments", failure.moments, [&](JsonObject& entry, const Failure::Moment& moment) {
    entry.number("node", lanes.of(moment.node));
    entry.number("at", page_time(moment.at));
    entry.text("text", moment.text);
  });
}

void write_packet_details(JsonObject& page, const RunRecord& record) {
  const std::vector<PacketDetail>& details = record.packet_details;
  JsonObject columns(page.member("packets"));
  columns.column("connection", details, [](const PacketDetail& each) { return each.connection; });
  columns.column("role", details, [](const PacketDetail& each) { return int(each.role); });
  columns.column("reply", details, [](const PacketDetail& each) { return each.is_reply; });
}

}  // namespace

void write_failure_data(JsonObject& page, const RunRecord& record) {
  const Lanes lanes(record);
  if (const auto failure = find_failure(record)) write_interval(page, *failure, record, lanes);
  if (!record.replay.empty()) page.text("replay", record.replay);
  if (!record.replay_finding.empty()) page.text("replay_finding", record.replay_finding);
  if (!record.first_fault.empty()) page.text("first_fault", record.first_fault);
  write_packet_details(page, record);
  JsonObject log(page.member("log"));
  log.column("at", record.log,
             [steps = Steps()](const LogLine& line) mutable { return steps(page_time(line.at)); });
  log.column("next", record.log, [steps = Steps()](const LogLine& line) mutable {
    return steps(static_cast<std::int64_t>(line.next_message));
  });
  log.column("node", record.log, [&](const LogLine& line) { return lanes.of(line.node); });
  log.column("server", record.log,
             [](const LogLine& line) { return line.source == LogSource::server; });
  log.column("echo", find_echoes(record), [](bool is_echo) { return is_echo; });
  log.column("omitted", record.log, [](const LogLine& line) { return line.omitted_before; });
  log.texts("text", record.log, std::mem_fn(&LogLine::text));
}

}  // namespace bruit::workbench::report
