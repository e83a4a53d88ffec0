#include "bruit/checkers/counter/counter_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench::jepsen {
namespace {

// The latest failed addition before the read that would bring it within its bounds, or null.
const Op* find_failed_addition(const BoundedRead& read, const History& history) {
  for (std::size_t i = read.completed; i > 0; --i) {
    const Op& op = history.ops[i - 1];
    if (op.type != OpType::fail || op.f != "add" || op.process.is_nemesis()) continue;
    const auto delta = whole_number_of(value_edn(op, history.elements));
    std::int64_t without = 0;
    if (!delta || __builtin_sub_overflow(read.value, *delta, &without)) continue;
    if (without >= read.lower && without <= read.upper) return &op;
  }
  return nullptr;
}

}  // namespace

ReadTotals totals_of(const std::vector<BoundedRead>& reads) {
  ReadTotals totals{.key = {}, .is_counter = true, .reads = {}};
  for (const BoundedRead& read : reads) {
    totals.reads.push_back({.completed = read.completed,
                            .total = read.value,
                            .is_wrong = !read.fits(),
                            .lower = read.lower,
                            .upper = read.upper});
  }
  return totals;
}

CheckResult check_counter_reads(const History& history) {
  const std::vector<BoundedRead> reads = find_read_bounds(history, StaleReads::are_errors);
  EdnVector all;
  EdnVector errors;
  std::vector<BoundedRead> wrong;
  for (const BoundedRead& read : reads) {
    all.items.emplace_back(EdnVector{{read.lower, read.value, read.upper}});
    if (read.fits()) continue;
    errors.items.push_back(all.items.back());
    wrong.push_back(read);
  }
  EdnMap map;
  map.set("valid?", wrong.empty());
  map.set("reads", std::move(all));
  map.set("errors", std::move(errors));
  CheckResult conclusion{.validity = valid_if(wrong.empty()), .map = std::move(map)};
  if (wrong.empty()) return conclusion;
  conclusion.pictures.totals.push_back(totals_of(reads));
  conclusion.note_proof(history.ops[wrong.front().completed].index);
  conclusion.reasons = {
      fmt::format("{} of {} {} out of bounds.", wrong.size(), count_of(reads.size(), "read"),
                  wrong.size() == 1 ? "is" : "are"),
      capitalised(describe(wrong.front(), history)) + "."};
  if (const Op* failed = find_failed_addition(wrong.front(), history)) {
    conclusion.reasons.push_back(
        fmt::format("The read would fit if it included the failed addition of {} by {}. Record an "
                    "operation that may have taken effect as :info, not as :fail.",
                    to_string(value_edn(*failed, history.elements)), who(*failed)));
  } else if (std::ranges::all_of(find_read_bounds(history, StaleReads::are_allowed),
                                 &BoundedRead::fits)) {
    conclusion.notes.emplace_back(
        "Stale reads would explain this. If the counter is only eventually consistent, mark its "
        "final reads with :final? true, or check the directory of the Maelstrom run.");
  }
  return conclusion;
}

}  // namespace bruit::workbench::jepsen
