#include "bruit/workbench/report/stale_replies.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "bruit/maelstrom/errors.h"
#include "bruit/maelstrom/json.h"
#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/checkers/counter.h"

namespace bruit::workbench::report {
namespace {

std::string canonical_field(const boost::json::object& body, std::string_view name) {
  const auto* value = body.if_contains(name);
  return value == nullptr ? "null" : maelstrom::canonical_json(*value);
}

bool has_error_code(const boost::json::object& body, maelstrom::ErrorCode code) {
  return canonical_field(body, "code") == std::to_string(static_cast<std::int64_t>(code));
}

bool is_counter_run(const RunRecord& record) {
  return record.workload == "g-counter" || record.workload == "pn-counter";
}

// Positions in the history of the final reads that are wrong.
std::vector<std::size_t> wrong_final_reads(const RunRecord& record) {
  try {
    return check_counter(record.history).errors;
  } catch (const std::invalid_argument&) {
    return {};  // The verdict already reports a read that is not an integer.
  }
}

}  // namespace

void StaleReplyFinder::on_sent(const boost::json::object& body) {
  const Message& message = record_.messages.back();
  if (!message.between_nodes()) return;
  if (record_.nodes[message.to] == "seq-kv") {
    const std::string& type = record_.types[message.type].name;
    requests_[{message.from, canonical_field(body, "msg_id")}] = {
        .type = type,
        .key = canonical_field(body, "key"),
        .from = canonical_field(body, "from"),
        .to = canonical_field(body, type == "cas" ? "to" : "value")};
  } else if (record_.nodes[message.from] == "seq-kv") {
    const auto request = requests_.find({message.to, canonical_field(body, "in_reply_to")});
    if (request != requests_.end()) on_reply(message.to, request->second, body);
  }
}

void StaleReplyFinder::on_reply(std::uint32_t node, const Request& request,
                                const boost::json::object& body) {
  const std::size_t position = record_.messages.size() - 1;
  if (const auto before = outstanding_.extract({node, request.key})) {
    record_.stale_replies[before.mapped()].superseded_by = position;
  }
  const std::string& type = record_.types[record_.messages.back().type].name;
  if (type == "write_ok" || type == "cas_ok") {
    latest_[request.key] = {request.to, position};
    return;
  }
  const auto latest = latest_.find(request.key);
  if (latest == latest_.end()) return;
  const Write& write = latest->second;
  std::string returned;
  if (type == "read_ok" && canonical_field(body, "value") != write.value) {
    returned = excerpt(canonical_field(body, "value"));
  } else if (has_error_code(body, maelstrom::ErrorCode::key_does_not_exist)) {
    returned = "key-does-not-exist";
  } else if (has_error_code(body, maelstrom::ErrorCode::precondition_failed) &&
             request.from == write.value) {
    returned = "precondition-failed";
  } else {
    return;
  }
  outstanding_[{node, request.key}] = record_.stale_replies.size();
  record_.stale_replies.push_back({.message = position,
                                   .acknowledgement = write.acknowledgement,
                                   .key = excerpt(request.key),
                                   .returned = std::move(returned),
                                   .latest = excerpt(write.value)});
}

bool is_stale_reply(const RunRecord& record, std::size_t message) {
  const auto& replies = record.stale_replies;
  const auto found =
      std::partition_point(replies.begin(), replies.end(),
                           [&](const StaleReply& each) { return each.message < message; });
  return found != replies.end() && found->message == message;
}

const StaleReply* find_stale_cause(const RunRecord& record) {
  if (record.stale_replies.empty() || !is_counter_run(record)) return nullptr;
  for (const std::size_t position : wrong_final_reads(record)) {
    const Op& read = record.history.ops[position];
    const auto node = node_of_process(record, read.process.id);
    const auto was_received = [&](std::size_t message) {
      return record.messages[message].fate == Message::Fate::received &&
             record.messages[message].ended <= read.time;
    };
    const auto cause = std::find_if(
        record.stale_replies.rbegin(), record.stale_replies.rend(), [&](const StaleReply& reply) {
          return node == record.messages[reply.message].to && was_received(reply.message) &&
                 !(reply.superseded_by && was_received(*reply.superseded_by));
        });
    if (cause != record.stale_replies.rend()) return &*cause;
  }
  return nullptr;
}

std::string stale_reply_reason(const RunRecord& record) {
  if (const StaleReply* const cause = find_stale_cause(record)) {
    const Message& reply = record.messages[cause->message];
    const Message& write = record.messages[cause->acknowledgement];
    return fmt::format(
        "{} used a stale reply of seq-kv for its final read.\n"
        "seq-kv returned {} for key {} {}, although it had acknowledged {}'s write of {} {}.\n"
        "Sequential consistency allows this. Write a unique value to seq-kv before reading, or use "
        "lin-kv.\n",
        record.nodes[reply.to], cause->returned, cause->key, at_time(reply.sent),
        record.nodes[write.to], cause->latest, at_time(write.sent));
  }
  if (record.stale_replies.empty() || record.passed != false || is_counter_run(record)) return {};
  const StaleReply& first = record.stale_replies.front();
  return fmt::format(
      "seq-kv sent {}, which may be the cause (first: {} instead of {} for key {} {}). Use lin-kv "
      "if "
      "the node needs the latest value.\n",
      count_of(record.stale_replies.size(), "stale reply", "stale replies"), first.returned,
      first.latest, first.key, at_time(record.messages[first.message].sent));
}

}  // namespace bruit::workbench::report
