#include "bruit/workbench/workloads/lin_kv.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "bruit/checkers/history/edn_json.h"
#include "bruit/core/check.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t value_count = 5;
constexpr std::uint32_t usual_process_limit = 20;
constexpr Duration least_timeout = std::chrono::seconds(1);

std::int64_t key_of(const Operation& operation) {
  return *std::get<Edn>(operation.value).get_if<EdnVector>()->items[0].get_if<std::int64_t>();
}

}  // namespace

// With more than ten nodes a group alone has more processes than the limit, and Maelstrom never
// finds a key. Here such a key may see as many again.
LinKvRules::LinKvRules(const TestOptions& options)
    : timeout_(std::max(10 * options.environment.latency, least_timeout)),
      trusts_errors_of_cas_(!options.environment.server.empty()),
      half_(static_cast<std::uint32_t>(options.load.nodes.size())),
      process_limit_(std::max(usual_process_limit, 4 * half_)),
      groups_(options.load.concurrency / group_size(options.load)),
      next_key_(static_cast<std::uint32_t>(groups_.size())),
      key_is_written_(options.load.concurrency) {
  BRUIT_CHECK(!groups_.empty() && options.load.concurrency % group_size(options.load) == 0);
  for (std::uint32_t i = 0; i < groups_.size(); ++i) groups_[i] = {i, 2 * half_};
}

std::size_t LinKvRules::draw_worker(Random& random,
                                    std::span<const std::uint32_t> free_workers) const {
  // Halves 2g and 2g + 1 are those of group g.
  std::vector<std::uint32_t> count(2 * groups_.size());
  for (const auto worker : free_workers) ++count[worker / half_];
  std::vector<std::uint32_t> choices;
  for (std::uint32_t group = 0; group < groups_.size(); ++group) {
    if (count[2 * group] + count[2 * group + 1] > 0) choices.push_back(group);
  }
  std::uint32_t half = 2 * choices[random.below(choices.size())];
  if (count[half] == 0 || (count[half + 1] > 0 && random.chance(0.5))) ++half;
  std::uint64_t nth = random.below(count[half]);
  for (std::size_t i = 0;; ++i) {
    if (free_workers[i] / half_ == half && nth-- == 0) return i;
  }
}

Turn LinKvRules::next(Random& random, std::span<const std::uint32_t> free_workers) {
  const std::size_t position = draw_worker(random, free_workers);
  const std::uint32_t worker = free_workers[position];
  Group& group = groups_[worker / (2 * half_)];
  if (group.processes > process_limit_) group = {next_key_++, 2 * half_};

  Invocation asked{Verb::read, {static_cast<std::int32_t>(group.key)}};
  if (worker / half_ % 2 != 0) {
    asked.verb = random.below(3) == 0 ? Verb::write : Verb::cas;
    for (int values = asked.verb == Verb::cas ? 2 : 1; values > 0; --values) {
      asked.arguments.push_back(static_cast<std::int32_t>(random.below(value_count)));
    }
  }
  return {.operation = listed(asked), .worker = position};
}

Operation LinKvRules::listed(const Invocation& invocation) {
  const auto& arguments = invocation.arguments;
  boost::json::object members{{"key", arguments[0]}};
  Edn value;
  if (invocation.verb == Verb::write) {
    value = arguments[1];
    members["value"] = arguments[1];
  } else if (invocation.verb == Verb::cas) {
    value = EdnVector{{arguments[1], arguments[2]}};
    members["from"] = arguments[1];
    members["to"] = arguments[2];
  }
  return {.f = to_string(invocation.verb),
          .value = Edn(EdnVector{{arguments[0], std::move(value)}}),
          .members = std::move(members)};
}

void LinKvRules::on_process_retired(std::uint32_t worker) {
  ++groups_[worker / (2 * half_)].processes;
}

std::optional<Unasked> LinKvRules::begin(std::uint32_t worker, Operation& operation) {
  key_is_written_[worker] = written_.contains(key_of(operation));
  return std::nullopt;
}

bool LinKvRules::go_on(std::uint32_t worker, Operation& operation, OpValue& value) {
  if (!is_read(operation)) {
    written_.insert(key_of(operation));
  } else if (key_is_written_[worker] &&
             std::get<Edn>(value).get_if<EdnVector>()->items[1].is_nil()) {
    findings_.add(Conduct::empty_read, worker % half_,
                  [&] { return fmt::format("null for key {}", key_of(operation)); });
  }
  return false;
}

void LinKvRules::on_error(std::uint32_t worker, const Operation& operation,
                          maelstrom::ErrorCode code) {
  if (code != maelstrom::ErrorCode::key_does_not_exist || !key_is_written_[worker]) return;
  if (!is_read(operation) && !trusts_errors_of_cas_) return;
  findings_.add(Conduct::empty_read, worker % half_, [&] {
    return fmt::format("error 20 (key-does-not-exist) for key {}{}", key_of(operation),
                       is_read(operation) ? "" : ", in a cas");
  });
}

std::variant<OpValue, BadReply> LinKvRules::result(const Operation& operation,
                                                   const boost::json::object& body) const {
  if (!is_read(operation)) {
    if (auto bad = find_surplus(body, {})) return *std::move(bad);
    return operation.value;
  }
  if (auto bad = find_surplus(body, {"value"})) return *std::move(bad);
  if (auto bad = find_missing(body, "value")) return *std::move(bad);
  // [3 nil] becomes [3 4].
  Edn value = std::get<Edn>(operation.value);
  value.get_if<EdnVector>()->items[1] = to_edn(body.at("value"));
  return value;
}

}  // namespace bruit::workbench
