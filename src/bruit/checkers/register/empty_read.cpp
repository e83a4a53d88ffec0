#include "bruit/checkers/register/empty_read.h"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <string_view>

#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/register/lin_kv.h"

namespace bruit::workbench {
namespace {

std::optional<std::string> describe_first_empty(std::string_view f, const History& history,
                                                const Speakers& speakers) {
  std::map<Edn, const Op*> written;          // by key: the latest acknowledgement
  std::map<std::int64_t, const Op*> missed;  // by process: that of its key when it was invoked
  for (const Op& op : history.ops) {
    const Edn value = value_edn(op, history.elements);
    const auto* const pair = items_of(value);
    if (op.process.is_nemesis() || pair == nullptr || pair->size() != 2) continue;
    const Edn& key = pair->front();
    if (op.type == OpType::invoke) {
      missed[op.process.id] = written[key];
      continue;
    }
    if (op.type == OpType::ok && op.f != "read") written[key] = &op;
    const bool is_empty = op.type == OpType::ok ? pair->back().is_nil() : reports_missing_key(op);
    const Op* const write = missed[op.process.id];
    if (op.f != f || !is_empty || write == nullptr) continue;
    const std::string ended = speakers.when(op);
    return fmt::format("Key {}: the {} that ended {} missed a write that was acknowledged {}.",
                       to_string(key), f, ended, speakers.when(*write));
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> describe_empty_read(const History& history, const Speakers& speakers) {
  auto read = describe_first_empty("read", history, speakers);
  return read ? read : describe_first_empty("cas", history, speakers);
}

}  // namespace bruit::workbench
