#include "bruit/checkers/txn/lists/list_records.h"

#include <algorithm>

namespace bruit::workbench::txn {
namespace {

using Kind = MicroOp::Kind;

constexpr std::uint32_t op_mask = TxnHistory::size_max - 1;
constexpr std::uint32_t type_mask = 3;

bool equal(List a, List b) { return a.size() == b.size() && begins_with(a, b); }

}  // namespace

bool begins_with(List list, List beginning) {
  return beginning.size() <= list.size() &&
         std::equal(beginning.begin(), beginning.end(), list.begin());
}

ListRecords::ListRecords(const TxnHistory& history, Findings& findings) : history_(history) {
  count();
  sort(findings);
  updates_.assign(found_updates_, keys_.size());
  intermediates_.assign(found_intermediates_, keys_.size());
  found_updates_ = {};
  found_intermediates_ = {};
}

void ListRecords::count() {
  const auto ops = history_.ops();
  for (OpPlace place = 0; place < ops.size(); ++place) {
    for (const MicroOp& mop : history_.mops(place)) {
      const std::uint32_t key = keys_.number(mop.key);
      if (mop.kind == Kind::write) {
        appends_.count(key);
      } else if (says_something(ops[place].type, mop)) {
        reads_.count(key);
      }
    }
  }
}

void ListRecords::sort(Findings& findings) {
  appends_.begin_adding(keys_.size());
  reads_.begin_adding(keys_.size());
  const auto ops = history_.ops();
  for (OpPlace place = 0; place < ops.size(); ++place) {
    const OpType type = ops[place].type;
    const auto type_bits = static_cast<std::uint32_t>(type);
    const auto mops = history_.mops(place);
    std::uint32_t position = ops[place].first_mop;
    for (const MicroOp& mop : mops) {
      const std::uint32_t key = keys_.find(mop.key);
      if (mop.kind == Kind::write) {
        appends_.add(key,
                     {.op = place & op_mask, .type = type_bits & type_mask, .element = mop.atom()});
      } else if (says_something(type, mop)) {
        reads_.add(key, {.op = place & op_mask, .type = type_bits & type_mask, .mop = position});
      }
      ++position;
    }
    if (mops.size() > 1 && scan_.repeats_a_key(mops)) look_inside(place, mops, findings);
  }
  appends_.end_adding();
  reads_.end_adding();
}

// What can be seen in one transaction that has more than one operation on a key.
void ListRecords::look_inside(OpPlace place, std::span<const MicroOp> mops, Findings& findings) {
  const bool is_ok = history_.ops()[place].type == OpType::ok;
  bool is_consistent = true;
  bool saw_future = false;
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    if (scan_.previous(i) == TxnScan::none) continue;
    if (mops[i].kind == Kind::write) {
      const std::uint32_t key = keys_.find(mops[i].key);
      const std::uint32_t before = scan_.write_before(mops, i);
      if (before != TxnScan::none && !mops[before].atom().is_nil()) {
        found_intermediates_.push_back({key, {place, mops[before].atom()}});
      }
      if (!is_ok) continue;
      const std::uint32_t read = scan_.read_before_first_write(mops, i);
      if (read != TxnScan::none) found_updates_.push_back({key, {place, mops[read].value}});
      if (!saw_future) saw_future = is_future_read(place, mops, i, findings);
    } else if (is_ok && is_consistent) {
      is_consistent = is_expected(place, mops, i, findings);
    }
  }
}

// Whether a read before the append at `i` has what is appended there.
bool ListRecords::is_future_read(OpPlace place, std::span<const MicroOp> mops, std::uint32_t i,
                                 Findings& findings) const {
  std::uint32_t first = TxnScan::none;
  for (std::uint32_t j = scan_.previous(i); j != TxnScan::none; j = scan_.previous(j)) {
    if (mops[j].kind != Kind::read) continue;
    const List list = history_.list(mops[j].value);
    if (std::find(list.begin(), list.end(), mops[i].atom()) != list.end()) first = j;
  }
  if (first == TxnScan::none) return false;
  findings.future_reads.push_back(
      {.op = place, .mop = history_.ops()[place].first_mop + first, .element = mops[i].atom()});
  return true;
}

// Whether the read at `i` is what the transaction's own operations before it make of the key.
bool ListRecords::is_expected(OpPlace place, std::span<const MicroOp> mops, std::uint32_t i,
                              Findings& findings) const {
  // Back to the last read: what it found, then what was appended since.
  std::vector<Atom> appended;
  std::uint32_t j = scan_.previous(i);
  for (; j != TxnScan::none && mops[j].kind != Kind::read; j = scan_.previous(j)) {
    appended.push_back(mops[j].atom());
  }
  std::reverse(appended.begin(), appended.end());
  const bool known = j != TxnScan::none;
  const bool is_nil = mops[i].value == MicroOp::nil_list;
  const List found = history_.list(mops[i].value);
  std::vector<Atom> expected;
  if (known) {
    // Elle 0.2.2 lets anything follow a read of nil.
    if (mops[j].value == MicroOp::nil_list && appended.empty()) {
      if (!found.empty()) {
        findings.overlooked_internal.push_back({.op = place,
                                                .mop = history_.ops()[place].first_mop + i,
                                                .known = true,
                                                .expected = {}});
      }
      return true;
    }
    const List base = history_.list(mops[j].value);
    expected.assign(base.begin(), base.end());
  }
  expected.insert(expected.end(), appended.begin(), appended.end());
  const bool fits =
      known ? !is_nil && equal(found, expected)
            : found.size() >= expected.size() && equal(found.last(expected.size()), expected);
  if (fits) return true;
  findings.internal.push_back({.op = place,
                               .mop = history_.ops()[place].first_mop + i,
                               .known = known,
                               .expected = std::move(expected)});
  return false;
}

}  // namespace bruit::workbench::txn
