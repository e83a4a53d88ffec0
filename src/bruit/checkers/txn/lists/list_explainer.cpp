#include "bruit/checkers/txn/lists/list_explainer.h"

#include <stdexcept>

namespace bruit::workbench::txn {

Step ListExplainer::explain(Relation relation, OpPlace first, OpPlace second) {
  Step step{.relation = relation, .key = {}, .value = {}, .new_value = {}};
  if (relation == Relation::process || relation == Relation::realtime) return step;
  const auto mops = records_.history().mops(second);
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    if (!explain_by(mops[i], first, step)) continue;
    step.key = mops[i].key;
    step.second_mop = i;
    return step;
  }
  throw std::logic_error("an edge between transactions that cannot be explained");
}

// Whether `mop` of the second transaction is why the first comes before it. Fills in the values,
// and where they are in the first.
bool ListExplainer::explain_by(const MicroOp& mop, OpPlace first, Step& step) {
  if (step.relation == Relation::wr) {
    const List list = mop.kind == MicroOp::Kind::read ? records_.history().list(mop.value) : List{};
    if (list.empty() || writer_of(mop.key, list.back()) != first) return false;
    step.value = list.back();
    step.first_mop = append_position(first, mop.key, step.value);
    return true;
  }
  if (mop.kind != MicroOp::Kind::write) return false;
  step.new_value = mop.atom();
  step.value = element_before(mop.key, step.new_value);
  step.is_unplaced = !known_key(mop.key).places.contains(step.new_value.bits());
  if (step.relation == Relation::rw) {
    const auto position = read_position(first, mop.key, step.value);
    step.first_mop = position.value_or(0);
    return position.has_value();
  }
  if (step.value.is_nil() || writer_of(mop.key, step.value) != first) return false;
  step.first_mop = append_position(first, mop.key, step.value);
  return true;
}

const ListExplainer::KnownKey& ListExplainer::known_key(Atom key) {
  const std::uint32_t number = records_.keys().find(key);
  const auto [place, is_new] = known_keys_.try_emplace(number);
  KnownKey& known = place->second;
  if (!is_new) return known;
  order_.find(records_, number);
  known.versions = order_.versions;
  for (std::uint32_t i = 0; i < known.versions.size(); ++i) {
    known.places.emplace(known.versions[i].bits(), i);
  }
  for (const ListAppend& append : records_.appends(number)) {
    if (append.is_possible()) known.writers[append.element.bits()] = append.op;
  }
  return known;
}

// What was appended just before an element, as far as that is known; nil for nothing.
Atom ListExplainer::element_before(Atom key, Atom element) {
  const KnownKey& known = known_key(key);
  const auto place = known.places.find(element.bits());
  if (place == known.places.end()) {
    return known.versions.empty() ? Atom::nil() : known.versions.back();
  }
  return place->second == 0 ? Atom::nil() : known.versions[place->second - 1];
}

OpPlace ListExplainer::writer_of(Atom key, Atom element) {
  const KnownKey& known = known_key(key);
  const auto found = known.writers.find(element.bits());
  return found == known.writers.end() ? no_op : found->second;
}

std::uint32_t ListExplainer::append_position(OpPlace op, Atom key, Atom element) const {
  const auto mops = records_.history().mops(op);
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    if (mops[i].kind == MicroOp::Kind::write && mops[i].key == key && mops[i].atom() == element)
      return i;
  }
  throw std::logic_error("a transaction that did not append what it appended");
}

// Where an operation read the state of a key that ends with `last` (nil: is empty), or nothing.
std::optional<std::uint32_t> ListExplainer::read_position(OpPlace op, Atom key, Atom last) const {
  const TxnHistory& history = records_.history();
  const auto mops = history.mops(op);
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    if (mops[i].kind != MicroOp::Kind::read || mops[i].key != key) continue;
    if (!ListRecords::says_something(history.ops()[op].type, mops[i])) continue;
    const List list = history.list(mops[i].value);
    if (last.is_nil() ? list.empty() : !list.empty() && list.back() == last) return i;
  }
  return std::nullopt;
}

}  // namespace bruit::workbench::txn
