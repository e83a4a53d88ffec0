#include "bruit/checkers/txn/txn_coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "bruit/checkers/txn/txn_words.h"

namespace bruit::workbench::txn {
namespace {

std::uint64_t key_and_value(const MicroOp& mop) {
  return std::uint64_t{mop.key.bits()} << 32U | mop.value;
}

void cover_unwritten_values(const TxnHistory& history, Coverage& coverage) {
  std::vector<std::uint64_t> written;
  for (const MicroOp& mop : history.mops()) {
    if (mop.kind == MicroOp::Kind::write) written.push_back(key_and_value(mop));
  }
  std::sort(written.begin(), written.end());
  const auto is_unwritten = [&](const MicroOp& mop) {
    return mop.kind == MicroOp::Kind::read && !mop.atom().is_nil() &&
           !std::binary_search(written.begin(), written.end(), key_and_value(mop));
  };
  for (OpPlace place = 0; place < history.ops().size(); ++place) {
    if (history.ops()[place].type != OpType::ok) continue;
    const auto mops = history.mops(place);
    const auto read = std::ranges::find_if(mops, is_unwritten);
    if (read == mops.end()) continue;
    if (coverage.rigor == Rigor::complete) {
      coverage.add_error(
          fmt::format("A transaction read a value that was never written: {} in key {} (index {}).",
                      history.atoms().text(read->atom()), history.atoms().text(read->key),
                      history.ops()[place].index));
    } else {
      coverage.add_unchecked(
          history.f(place),
          "values that were read but never written are ignored, unless --complete is given",
          Coverage::Doubt::never);
    }
  }
}

// Elle reads only the completion of a successful transaction, whatever was invoked.
void cover_changed_steps(const TxnHistory& history, OpPlace place, Coverage& coverage) {
  const TxnOp& op = history.ops()[place];
  if (op.partner == no_op || history.mops(op.partner).empty()) return;
  // The system may choose the value of a write.
  const auto answers = [](const MicroOp& asked, const MicroOp& done) {
    return asked.kind == done.kind && asked.key == done.key &&
           (asked.kind != MicroOp::Kind::write || asked.atom().is_nil() ||
            asked.value == done.value);
  };
  if (std::ranges::equal(history.mops(op.partner), history.mops(place), answers)) return;
  if (coverage.rigor == Rigor::complete) {
    coverage.add_error(fmt::format(
        "A transaction completed with other steps than it was invoked with: {} became {} (index "
        "{}).",
        short_text(op.partner, history), short_text(place, history), op.index));
  } else {
    coverage.add_unchecked(history.f(place),
                           "the completion has other steps than the invocation, which is an error "
                           "if --complete is given",
                           Coverage::Doubt::never);
  }
}

}  // namespace

Coverage find_coverage(const TxnHistory& history, const ModelSet& models, Rigor rigor) {
  Coverage coverage{.rigor = rigor};
  bool has_read = false;
  for (OpPlace place = 0; place < history.recorded_ops().size(); ++place) {
    const TxnOp& op = history.ops()[place];
    if (op.type == OpType::invoke || op.partner == no_op) ++coverage.count;
    if (op.type != OpType::ok) continue;
    const auto mops = history.mops(place);
    has_read = has_read || std::ranges::any_of(mops, [](const MicroOp& mop) {
                 return mop.kind == MicroOp::Kind::read;
               });
    if (mops.empty() &&
        (history.f(place) != "txn" || (op.partner != no_op && !history.mops(op.partner).empty()))) {
      coverage.add_unchecked(history.f(place), "the completion has no micro-operations in :value",
                             Coverage::Doubt::always);
      coverage.add_dropped(op.index);
    } else {
      cover_changed_steps(history, place, coverage);
    }
  }
  if (history.values() == Values::registers) cover_unwritten_values(history, coverage);
  if (!has_read)
    coverage.nothing_compared = "No successful transaction has a read, so no value was compared";
  models.for_each([&](Model model) {
    if (rigor != Rigor::complete || !prohibited_by({model}).empty()) return;
    coverage.nothing_compared =
        fmt::format("The checker has no rule for {}, so nothing was compared with that model",
                    to_string(model));
  });
  return coverage;
}

}  // namespace bruit::workbench::txn
