#include "bruit/workbench/warnings/programs/shared_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

std::string datum_name(const Edn& key, const Edn& value) {
  return fmt::format("value {} of key {}", to_string(value), to_string(key));
}

void add_polled_names(const EdnMap& logs, std::vector<std::string>& names) {
  for (const EdnEntry& log : logs.entries) {
    for (const Edn& pair : parts_of(log.value))
      names.push_back(datum_name(log.key, parts_of(pair)[1]));
  }
}

// The data that an invocation writes, or that a completion reads. Each is written only once.
std::vector<std::string> data_named_by(const Op& op, const ElementTable& elements) {
  std::vector<std::string> names;
  const bool is_invocation = op.type == OpType::invoke;
  if (const auto* element = std::get_if<ElementId>(&op.value); element && is_invocation) {
    names.push_back("value " + elements.text(*element));
  } else if (const auto* list = std::get_if<ElementList>(&op.value)) {
    for (const ElementId each : *list) names.push_back("value " + elements.text(each));
  }
  if (op.f != "txn" && op.f != "send" && op.f != "poll") return names;
  for (const Edn& step : parts_of(op.edn())) {
    const auto parts = parts_of(step);
    if (op.f == "poll") {  // [:poll {key [[offset value] ..]}]
      if (!is_invocation) add_polled_names(*parts[1].get_if<EdnMap>(), names);
    } else if (is_invocation && !is_read_step(step)) {
      names.push_back(datum_name(parts[1], parts[2]));
    } else if (!is_invocation && is_read_step(step)) {
      for (const Edn& value : values_read_by(step)) names.push_back(datum_name(parts[1], value));
    }
  }
  return names;
}

class SharedStateFinder {
 public:
  SharedStateFinder(const LoadOptions& load, std::span<const ClientCall> calls,
                    const MessageFlow& flow, Findings& findings)
      : load_(load), calls_(calls), flow_(flow), findings_(findings) {}

  // The newest foreign value of a read has had the least time to arrive.
  void examine_unique_values(const ElementTable& elements) {
    std::unordered_map<std::string, const ClientCall*> writers;
    std::vector<const ClientCall*> reads;
    for (const ClientCall& call : calls_) {
      for (std::string& name : data_named_by(*call.invocation, elements)) {
        writers.try_emplace(std::move(name), &call);
      }
      const std::string& f = call.invocation->f;
      if (call.is_ok() && (f == "read" || f == "poll" || f == "txn")) reads.push_back(&call);
    }
    constexpr std::size_t samples_max = 200;
    for (std::size_t i = 0; i < reads.size(); i += 1 + reads.size() / samples_max) {
      const ClientCall& read = *reads[i];
      auto newest = writers.end();
      for (const std::string& name : data_named_by(*read.completion, elements)) {
        const auto found = writers.find(name);
        if (found == writers.end()) continue;
        const ClientCall& write = *found->second;
        if (write.node == read.node || read.precedes(write)) continue;
        if (newest == writers.end() || write.invocation > newest->second->invocation)
          newest = found;
      }
      if (newest != writers.end()) expect_chain(*newest->second, read, newest->first);
    }
  }

  // Only the final reads of a counter are known to be correct.
  void examine_counter() {
    std::vector<std::pair<std::int64_t, std::int64_t>> own_range(load_.nodes.size());
    std::vector<const ClientCall*> last_increment(load_.nodes.size());
    bool needs_every_addition = load_.workload == Workload::g_counter;
    for (const ClientCall& call : calls_) {
      const auto* const number = call.completion->edn().get_if<std::int64_t>();
      if (number == nullptr) continue;
      auto& [low, high] = own_range[call.node];
      if (call.invocation->f == "add") {
        if (call.is_ok() || *number < 0) low += *number;
        if (call.is_ok() || *number > 0) high += *number;
        if (*number > 0) last_increment[call.node] = &call;
        needs_every_addition = needs_every_addition && call.is_ok();
      }
      if (!call.invocation->final) continue;
      const std::string sum = fmt::format("the sum {}", *number);
      if (!needs_every_addition) {
        if (*number < low || *number > high) expect_any_message(call, sum);
        continue;
      }
      expect_chains(last_increment, call, "an addition in " + sum);
    }
  }

  // The values of lin-kv repeat, so a read does not identify its write.
  void examine_registers() {
    std::map<std::pair<std::uint32_t, std::string>, const Op*> first_own;  // by node and value
    for (const ClientCall& call : calls_) {
      const auto parts = parts_of(call.invocation->edn());  // [key value], or [key [from to]]
      if (call.invocation->f == "read" || call.completion->type == OpType::fail) continue;
      const Edn& value = call.invocation->f == "cas" ? parts_of(parts[1])[1] : parts[1];
      const Op*& first = first_own[{call.node, datum_name(parts[0], value)}];
      if (first == nullptr || call.invocation < first) first = call.invocation;
    }
    for (const ClientCall& call : calls_) {
      const auto parts = parts_of(call.completion->edn());
      if (call.invocation->f != "read" || !call.is_ok() || parts[1].is_nil()) continue;
      const std::string name = datum_name(parts[0], parts[1]);
      const Op* const own = first_own[{call.node, name}];
      if (own == nullptr || own > call.completion) expect_any_message(call, name);
    }
  }

 private:
  bool lacks_chain(const ClientCall& write, const ClientCall& read) const {
    return flow_.is_recorded_until(read.completion->time) &&
           !flow_.has_chain(write.node, write.invocation->time, read.node, read.completion->time);
  }

  void expect_chain(const ClientCall& write, const ClientCall& read, const std::string& datum) {
    if (!lacks_chain(write, read)) return;
    const std::string& writer = load_.nodes[write.node];
    add(read, datum,
        fmt::format("{} was given it {} and no messages led from {} to {} in between", writer,
                    at_time(write.invocation->time), writer, load_.nodes[read.node]));
  }

  // Reports at most one of the `writes`, which may be null.
  void expect_chains(std::span<const ClientCall* const> writes, const ClientCall& read,
                     const std::string& datum) {
    const auto unheard = std::ranges::find_if(writes, [&](const ClientCall* write) {
      return write != nullptr && write->node != read.node && lacks_chain(*write, read);
    });
    if (unheard != writes.end()) expect_chain(**unheard, read, datum);
  }

  void expect_any_message(const ClientCall& read, const std::string& datum) {
    if (flow_.has_received(read.node, read.completion->time)) return;
    add(read, datum, "its own clients do not account for that and it had received no message");
  }

  void add(const ClientCall& read, const std::string& datum, const std::string& contradiction) {
    findings_.add(Conduct::shared_state, read.node, [&] {
      return fmt::format(
          "it returned {} {}, although {}. Exchange data only in messages, because a shared file "
          "or socket bypasses the faults and the message counts",
          excerpt(datum), at_time(read.completion->time), contradiction);
    });
  }

  const LoadOptions& load_;
  std::span<const ClientCall> calls_;
  const MessageFlow& flow_;
  Findings& findings_;
};

}  // namespace

void find_shared_state(const LoadOptions& load, const History& history,
                       std::span<const ClientCall> calls, const MessageFlow& flow,
                       Findings& findings) {
  if (load.nodes.size() < 2) return;
  SharedStateFinder finder(load, calls, flow, findings);
  if (load.workload == Workload::g_counter || load.workload == Workload::pn_counter) {
    finder.examine_counter();
  } else if (load.workload == Workload::lin_kv) {
    finder.examine_registers();
  } else {
    finder.examine_unique_values(history.elements);
  }
}

}  // namespace bruit::workbench
