#include "bruit/report/messages/carriers.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "bruit/maelstrom/json.h"

namespace bruit::workbench::report {
namespace {

namespace json = boost::json;

constexpr std::size_t carriers_max = 8;
constexpr std::size_t carriers_per_operation = 2;

// The numbers and strings of a body, and the names of its fields, which may be keys of a store.
struct BodyWords {
  std::set<std::string> values;
  std::set<std::string> names;
};

BodyWords words_in_body(std::string_view body) {
  const auto parsed = maelstrom::read_json(body, maelstrom::InexactNumbers::kept_as_written);
  BodyWords words;
  std::vector<const json::value*> open;
  if (const auto* whole = std::get_if<json::value>(&parsed)) open.push_back(whole);
  while (!open.empty()) {
    const json::value& value = *open.back();
    open.pop_back();
    if (const json::object* object = value.if_object()) {
      for (const auto& [name, field] : *object) {
        if (name == "type" || name == "msg_id" || name == "in_reply_to") continue;
        words.names.emplace(name);
        open.push_back(&field);
      }
    } else if (const json::array* array = value.if_array()) {
      for (const json::value& element : *array) open.push_back(&element);
    } else if (value.is_string()) {
      words.values.emplace(value.get_string());
    } else if (value.is_number()) {
      words.values.insert(maelstrom::json_text(value));
    }
  }
  return words;
}

// The client's request to the operation's node that was sent nearest to the invocation.
std::optional<std::size_t> request_of_operation(const RunRecord& record,
                                                const NamedOperation& operation) {
  std::optional<std::size_t> request;
  Duration nearest = std::chrono::milliseconds(1);
  for (std::size_t i = record.messages_before_load; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    const Duration distance = std::chrono::abs(message.sent - operation.invoked);
    if (message.from != a_client || message.to == a_client || distance >= nearest) continue;
    if (record.nodes[message.to] != operation.node) continue;
    request = i;
    nearest = distance;
  }
  return request;
}

void add_carriers(const RunRecord& record, std::size_t request, Duration until,
                  std::set<std::size_t>& carriers) {
  const std::set<std::string> wanted = words_in_body(record.body_of(request)).values;
  if (wanted.empty()) return;
  std::size_t found = 0;
  for (std::size_t i = request + 1; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    if (found == carriers_per_operation || message.sent > until) return;
    if (!message.between_nodes() || message.is_heartbeat) continue;
    const BodyWords words = words_in_body(record.body_of(i));
    const auto occurs = [&](const std::string& word) {
      return words.values.contains(word) || words.names.contains(word);
    };
    if (!std::ranges::all_of(wanted, occurs)) continue;
    carriers.insert(i);
    ++found;
  }
}

}  // namespace

std::set<std::size_t> carriers_of_operations(const RunRecord& record, const Failure& failure) {
  std::set<std::size_t> carriers;
  for (const NamedOperation& operation : failure.operations) {
    if (carriers.size() >= carriers_max) break;
    if (const auto request = request_of_operation(record, operation)) {
      add_carriers(record, *request, failure.end(), carriers);
    }
  }
  return carriers;
}

}  // namespace bruit::workbench::report
