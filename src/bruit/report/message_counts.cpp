#include "bruit/report/message_counts.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <ranges>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn_fields.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::report {
namespace {

// Without a trace, the results of a program's test still have the counts.
std::vector<MessageType> types_between_nodes(const RunRecord& record) {
  std::vector<MessageType> types = record.types;
  const Edn* const stored = record.results.at("message-types");
  if (const auto* const map = stored == nullptr ? nullptr : stored->get_if<EdnMap>()) {
    types.clear();
    for (const auto& [name, counts] : map->entries) {
      types.push_back(
          {.name = edn_text(&name),
           .between_nodes = static_cast<std::uint64_t>(edn_integer(counts.at("sent")))});
    }
  }
  std::erase_if(types, [](const MessageType& type) { return type.between_nodes == 0; });
  std::ranges::stable_sort(types, std::greater(), &MessageType::between_nodes);
  return types;
}

}  // namespace

std::string describe_excess_messages(const RunRecord& record) {
  constexpr std::size_t types_shown_max = 8;
  const SeriesChallenge* const challenge = find_in_series(edn_text(record.results.at("challenge")));
  const auto all = static_cast<double>(edn_integer(record.results.at("net", "all", "msg-count")));
  const auto servers =
      static_cast<double>(edn_integer(record.results.at("net", "servers", "msg-count")));
  const auto operations =
      static_cast<double>(std::ranges::count_if(record.history.ops, [](const Op& op) {
        return op.type == OpType::invoke && !op.process.is_nemesis();
      }));
  if (challenge == nullptr || !challenge->limits.messages_per_operation || operations == 0 ||
      all / operations < *challenge->limits.messages_per_operation) {
    return {};
  }
  std::string text =
      fmt::format("{:<32} {:>10} {:>14}\n", "Messages by type", "count", "per operation");
  const auto add = [&](std::string_view name, double count) {
    text += fmt::format("  {:<30} {:>10.0f} {:>14.2f}\n", name, count, count / operations);
  };
  const std::vector<MessageType> types = types_between_nodes(record);
  double others = servers;
  for (const MessageType& type : types | std::views::take(types_shown_max)) {
    add(type.name, static_cast<double>(type.between_nodes));
    others -= static_cast<double>(type.between_nodes);
  }
  if (others > 0) add(types.empty() ? "(between nodes)" : "(other types)", others);
  add("(from and to clients)", all - servers);
  return text;
}

}  // namespace bruit::workbench::report
