#include "bruit/checkers/txn/registers/register_records.h"

#include <algorithm>

namespace bruit::workbench::txn {
namespace {

using Kind = MicroOp::Kind;

// In Clojure nothing and false are no values for an `if`.
bool is_truthy(const TxnHistory& history, Atom atom) {
  if (atom.is_nil()) return false;
  return atom.is_integer() || history.atoms().table_text(atom) != "false";
}

}  // namespace

RegisterRecords::RegisterRecords(const TxnHistory& history, Findings& findings)
    : history_(history) {
  sort_externals(findings);
  const auto sort = [this](auto& found, auto& sorted) {
    sorted.assign(found, keys_.size());
    found = {};
  };
  sort(found_overwrites_, overwrites_);
  sort(found_failed_, failed_);
  sort(found_intermediates_, intermediates_);
  sort(found_updates_, updates_);
}

void RegisterRecords::sort_externals(Findings& findings) {
  const auto ops = history_.ops();
  for (OpPlace place = 0; place < ops.size(); ++place) {
    const auto mops = history_.mops(place);
    for (const MicroOp& mop : mops) keys_.number(mop.key);
    for_each_external(place, mops,
                      [&](std::uint32_t key, const External&) { externals_.count(key); });
    for_each_asked(place, mops, [&](std::uint32_t key, Atom) { asked_.count(key); });
  }
  externals_.begin_adding(keys_.size());
  asked_.begin_adding(keys_.size());
  for (OpPlace place = 0; place < ops.size(); ++place) {
    const auto mops = history_.mops(place);
    for_each_external(place, mops, [&](std::uint32_t key, const External& external) {
      externals_.add(key, external);
    });
    for_each_asked(place, mops, [&](std::uint32_t key, Atom value) { asked_.add(key, value); });
    if (ops[place].type == OpType::fail) {
      for (const MicroOp& mop : mops) {
        if (mop.kind != Kind::write) continue;
        found_failed_.push_back({keys_.find(mop.key), {place, mop.atom()}});
      }
    }
    if (mops.size() > 1 && scan_.repeats_a_key(mops)) look_inside(place, mops, findings);
  }
  externals_.end_adding();
  asked_.end_adding();
}

template <typename Visit>
void RegisterRecords::for_each_asked(OpPlace place, std::span<const MicroOp> mops,
                                     Visit visit) const {
  const TxnOp& op = history_.ops()[place];
  if (op.type != OpType::invoke && op.partner != no_op) return;
  for (const MicroOp& mop : mops) {
    if (mop.kind == Kind::write) visit(keys_.find(mop.key), mop.atom());
  }
}

// Calls `visit` with each read of a key that comes before the transaction's other operations on it
// (ok transactions only), and with its last write to each key.
template <typename Visit>
void RegisterRecords::for_each_external(OpPlace place, std::span<const MicroOp> mops, Visit visit) {
  const OpType type = history_.ops()[place].type;
  const bool is_ok = type == OpType::ok;
  if (!is_ok && type != OpType::info) return;
  const bool repeats = mops.size() > 1 && scan_.repeats_a_key(mops);
  if (repeats) {
    is_last_write_.assign(mops.size(), true);
    for (auto i = static_cast<std::uint32_t>(mops.size()); i-- > 0;) {
      if (mops[i].kind != Kind::write || !is_last_write_[i]) continue;
      for (std::uint32_t j = scan_.previous(i); j != TxnScan::none; j = scan_.previous(j)) {
        is_last_write_[j] = false;
      }
    }
  }
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    const MicroOp& mop = mops[i];
    const bool is_read = mop.kind == Kind::read;
    if (is_read && (!is_ok || (repeats && scan_.previous(i) != TxnScan::none))) continue;
    if (!is_read && repeats && !is_last_write_[i]) continue;
    visit(keys_.find(mop.key),
          External{.op = place, .value = mop.atom(), .is_read = is_read, .is_ok = is_ok});
  }
}

// What can be seen in one transaction that has more than one operation on a key.
void RegisterRecords::look_inside(OpPlace place, std::span<const MicroOp> mops,
                                  Findings& findings) {
  const bool is_ok = history_.ops()[place].type == OpType::ok;
  bool is_consistent = true;
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    const std::uint32_t before = scan_.previous(i);
    if (before == TxnScan::none) continue;
    if (mops[i].kind == Kind::write) {
      const std::uint32_t key = keys_.find(mops[i].key);
      const std::uint32_t overwritten = scan_.write_before(mops, i);
      if (overwritten != TxnScan::none && is_truthy(history_, mops[overwritten].atom())) {
        found_intermediates_.push_back({key, {place, mops[overwritten].atom()}});
      }
      if (!is_ok) continue;
      const std::uint32_t read = scan_.read_before_first_write(mops, i);
      if (read != TxnScan::none) found_updates_.push_back({key, {place, mops[read].atom()}});
      note_overwrite(place, mops, i);
      continue;
    }
    // The last operation on the key says what is expected; nothing and false expect nothing.
    const Atom expected = mops[before].atom();
    if (!is_ok || !is_consistent || expected == mops[i].atom()) continue;
    const bool is_noticed = is_truthy(history_, expected);
    is_consistent = !is_noticed;
    (is_noticed ? findings.internal : findings.overlooked_internal)
        .push_back({.op = place,
                    .mop = history_.ops()[place].first_mop + i,
                    .known = true,
                    .expected = {expected}});
  }
}

// The last write to a key that the transaction read before it did anything else with it.
void RegisterRecords::note_overwrite(OpPlace place, std::span<const MicroOp> mops,
                                     std::uint32_t i) {
  const Atom after = mops[i].atom();
  const bool is_last = std::none_of(mops.begin() + i + 1, mops.end(), [&](const MicroOp& mop) {
    return mop.kind == Kind::write && mop.key == mops[i].key;
  });
  if (!is_last || !is_truthy(history_, after)) return;
  std::uint32_t first = i;
  while (scan_.previous(first) != TxnScan::none) first = scan_.previous(first);
  if (mops[first].kind != Kind::read || mops[first].atom().is_nil()) return;
  found_overwrites_.push_back({keys_.find(mops[i].key), {place, mops[first].atom(), after}});
}

}  // namespace bruit::workbench::txn
