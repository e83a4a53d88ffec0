#include "bruit/workbench/record/named_operation.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

constexpr std::size_t named_operations_max = 12;

std::string_view outcome_word(OpType type) {
  switch (type) {
    case OpType::invoke:
      return "no reply yet";
    case OpType::ok:
      return "ok";
    case OpType::fail:
      return "failed";
    case OpType::info:
      break;
  }
  return "unknown";
}

}  // namespace

std::string describe_operation(const Op& last, const History& history) {
  const auto* const parts = items_of(last.error);
  const Edn& error = parts == nullptr || parts->empty() ? last.error : parts->front();
  return fmt::format("{} {} -> {}{}", last.f, excerpt(to_string(value_edn(last, history.elements))),
                     outcome_word(last.type),
                     error.is_nil() ? "" : " " + excerpt(to_string(error)));
}

std::vector<NamedOperation> name_operations(std::span<const Citation> cited, const History& history,
                                            const Speakers& speakers) {
  std::vector<NamedOperation> named;
  const std::vector<Op>& ops = history.ops;
  for (const Citation& citation : cited) {
    if (named.size() == named_operations_max) break;
    const auto entry = std::ranges::find(ops, citation.index, &Op::index);
    if (entry == ops.end() || entry->process.is_nemesis()) continue;
    // A process has one operation at a time, so its neighbouring entry is the other one.
    const auto is_of_process = [&](const Op& op) { return op.process.id == entry->process.id; };
    const Op* first = &*entry;
    const Op* last = &*entry;
    if (entry->type == OpType::invoke) {
      const auto next = std::find_if(entry + 1, ops.end(), is_of_process);
      if (next != ops.end()) last = &*next;
    } else {
      const auto before = std::find_if(std::reverse_iterator(entry), ops.rend(), is_of_process);
      if (before != ops.rend()) first = &*before;
    }
    if (std::ranges::contains(named, last->index, &NamedOperation::index)) continue;
    named.push_back(
        {.index = last->index,
         .label = citation.label,
         .process = last->process.id,
         .node = speakers.name(last->process),
         .invoked = first->time,
         .completed = last->type == OpType::invoke ? std::nullopt : std::optional(last->time),
         .text = describe_operation(*last, history)});
  }
  return named;
}

}  // namespace bruit::workbench
