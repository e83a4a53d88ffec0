#include "bruit/checkers/txn/lists/list_anomalies.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "bruit/basics/sort_by.h"
#include "bruit/checkers/txn/original_order.h"

namespace bruit::workbench::txn {

void ListAnomalies::find(std::uint32_t key, const VersionOrder& order, bool has_every_writer,
                         Findings& findings) {
  const auto appends = records_.appends(key);
  const bool has_failed = std::any_of(appends.begin(), appends.end(), [](const ListAppend& append) {
    return append.is(OpType::fail);
  });
  if (has_failed) find_aborted_reads(key, order, findings);
  if (!records_.intermediates(key).empty()) find_intermediate_reads(key, findings);
  if (order.diverges) find_incompatible_order(key, findings);
  if (order.diverges || order.first_repetition < order.longest.size()) {
    find_duplicates(key, order, findings);
  }
  // The order of versions is then that of all who read, and without a failed append there is no
  // dirty update if every version has a writer.
  const bool is_plain = !has_failed && !order.longest.empty() && !others_read(key);
  if (!is_plain || !has_every_writer) find_dirty_updates(key, order, is_plain, findings);
  find_lost_updates(key, order, findings);
  find_repeated_appends(key);
}

void ListAnomalies::find_aborted_reads(std::uint32_t key, const VersionOrder& order,
                                       Findings& findings) {
  ops_of_.clear();
  for (const ListAppend& append : records_.appends(key)) {
    if (append.is(OpType::fail)) ops_of_.at(append.element) = append.op;
  }
  std::size_t first_failed = 0;
  while (first_failed < order.longest.size() &&
         ops_of_.find(order.longest[first_failed]) == ElementIndex::none) {
    ++first_failed;
  }
  for (const ListRead& read : records_.reads(key)) {
    if (!read.is(OpType::ok)) continue;
    const List list = records_.list_of(read.mop);
    if (list.size() <= first_failed && begins_with(order.longest, list)) continue;
    for (const Atom element : list) {
      const std::uint32_t writer = ops_of_.find(element);
      if (writer == ElementIndex::none) continue;
      findings.aborted_reads.push_back(
          {.op = read.op, .mop = read.mop, .writer = writer, .element = element});
    }
  }
}

void ListAnomalies::find_intermediate_reads(std::uint32_t key, Findings& findings) {
  ops_of_.clear();
  for (const IntermediateAppend& append : records_.intermediates(key)) {
    ops_of_.at(append.element) = append.op;
  }
  for (const ListRead& read : records_.reads(key)) {
    if (!read.is(OpType::ok)) continue;
    const List list = records_.list_of(read.mop);
    if (list.empty()) continue;
    const std::uint32_t writer = ops_of_.find(list.back());
    if (writer == ElementIndex::none || writer == read.op) continue;
    findings.intermediate_reads.push_back(
        {.op = read.op, .mop = read.mop, .writer = writer, .element = list.back()});
  }
}

void ListAnomalies::find_incompatible_order(std::uint32_t key, Findings& findings) const {
  const auto sorted = sorted_reads(records_, key, Readers::possible);
  const auto mops = records_.history().mops();
  for (std::size_t i = 1; i < sorted.size(); ++i) {
    if (begins_with(records_.list_of(sorted[i]), records_.list_of(sorted[i - 1]))) continue;
    findings.incompatible_orders.push_back({.key = records_.keys().key(key),
                                            .shorter = mops[sorted[i - 1]].value,
                                            .longer = mops[sorted[i]].value});
    return;
  }
}

void ListAnomalies::find_duplicates(std::uint32_t key, const VersionOrder& order,
                                    Findings& findings) const {
  for (const ListRead& read : records_.reads(key)) {
    if (!read.is_possible()) continue;
    const List list = records_.list_of(read.mop);
    const bool repeats = begins_with(order.longest, list) ? list.size() > order.first_repetition
                                                          : distinct(list).size() < list.size();
    if (repeats) findings.duplicates.push_back({.op = read.op, .mop = read.mop});
  }
}

// Whether failed operations or invocations say that they read something.
bool ListAnomalies::others_read(std::uint32_t key) const {
  const auto reads = records_.reads(key);
  return std::any_of(reads.begin(), reads.end(),
                     [](const ListRead& read) { return !read.is_possible(); });
}

// The versions as all operations saw them, failed ones and even invocations included.
std::vector<Atom> ListAnomalies::versions_seen_by_all(std::uint32_t key,
                                                      const VersionOrder& order) const {
  if (others_read(key)) {
    const auto sorted = sorted_reads(records_, key, Readers::all);
    if (!sorted.empty()) return distinct(records_.list_of(sorted.back()));
  } else if (!order.longest.empty()) {
    return order.versions;
  }
  const auto appends = records_.appends(key);
  if (appends.size() == 1) return {appends.front().element};
  return {};
}

void ListAnomalies::find_dirty_updates(std::uint32_t key, const VersionOrder& order, bool is_plain,
                                       Findings& findings) {
  const std::vector<Atom> versions = is_plain ? order.versions : versions_seen_by_all(key, order);
  if (versions.empty()) return;
  ops_of_.clear();
  for (const ListAppend& append : records_.appends(key)) {
    if (!append.is(OpType::invoke)) ops_of_.at(append.element) = append.op;
  }
  const auto type_of = [this](OpPlace op) {
    // The initial state is committed.
    return op == no_op ? OpType::ok : records_.history().ops()[op].type;
  };
  OpPlace before = no_op;
  std::vector<Atom> values;
  for (const Atom version : versions) {
    values.push_back(version);
    const OpPlace writer = ops_of_.find(version);
    if (writer == ElementIndex::none) {
      note_unwritten(key, version);
      return;
    }
    const OpType type = type_of(writer);
    const bool after_failed = type_of(before) == OpType::fail;
    if (type == OpType::info || (type == OpType::fail && after_failed)) continue;
    if (type == OpType::ok && after_failed) {
      findings.dirty_updates.push_back({.key = records_.keys().key(key),
                                        .values = values,
                                        .failed = before,
                                        .committed = writer});
    }
    before = writer;
    values.assign(1, version);
  }
}

void ListAnomalies::note_unwritten(std::uint32_t key, Atom element) {
  const Atom name = records_.keys().key(key);
  const std::uint64_t position = clojure_position(records_.history().atoms(), name);
  if (unwritten_ && unwritten_->position <= position) return;
  unwritten_ = Unwritten{name, element, position};
}

void ListAnomalies::find_lost_updates(std::uint32_t key, const VersionOrder& order,
                                      Findings& findings) const {
  const auto updates = records_.updates(key);
  if (updates.size() < 2) return;
  // A list that the order of versions begins with is told by its length; nil is not the empty list.
  struct Group {
    std::uint32_t list;
    std::vector<OpPlace> ops;
  };
  std::vector<Group> groups;
  std::map<std::int64_t, std::size_t> known;
  const auto less = [](List a, List b) {
    return std::lexicographical_compare(a.begin(), a.end(), b.begin(), b.end());
  };
  std::map<List, std::size_t, decltype(less)> others(less);
  for (const ListUpdate& update : updates) {
    const List list = records_.history().list(update.list);
    const bool is_nil = update.list == MicroOp::nil_list;
    std::size_t place = 0;
    if (is_nil || begins_with(order.longest, list)) {
      const std::int64_t number = is_nil ? -1 : static_cast<std::int64_t>(list.size());
      place = known.try_emplace(number, groups.size()).first->second;
    } else {
      place = others.try_emplace(list, groups.size()).first->second;
    }
    if (place == groups.size()) groups.push_back({update.list, {}});
    groups[place].ops.push_back(update.op);
  }
  for (Group& group : groups) {
    if (group.ops.size() < 2) continue;
    findings.lost_updates.push_back(
        {.key = records_.keys().key(key), .value = group.list, .txns = std::move(group.ops)});
  }
}

void ListAnomalies::find_repeated_appends(std::uint32_t key) {
  ops_of_.clear();
  const auto ops = records_.history().ops();
  for (const ListAppend& append : records_.appends(key)) {
    // What was asked for, once; the history may lack invocations.
    if (!append.is(OpType::invoke) && ops[append.op].partner != no_op) continue;
    std::uint32_t& first = ops_of_.at(append.element);
    if (first == ElementIndex::none) {
      first = append.op;
    } else if (append.op < repeated_append_.op) {
      repeated_append_ = {append.op, records_.keys().key(key), append.element};
    }
  }
}

void ListAnomalies::sort(Findings& findings) const {
  const auto mop = [](const auto& finding) { return finding.mop; };
  sort_by(findings.aborted_reads, mop);
  sort_by(findings.intermediate_reads, mop);
  sort_by(findings.duplicates, mop);
  const AtomTable& atoms = records_.history().atoms();
  const auto position = [&](const auto& finding) { return clojure_position(atoms, finding.key); };
  sort_by(findings.incompatible_orders, position);
  sort_by(findings.dirty_updates, position);
  sort_by(findings.lost_updates, position);
}

std::optional<Unjudgeable> ListAnomalies::failure() const {
  const TxnHistory& history = records_.history();
  const AtomTable& atoms = history.atoms();
  if (repeated_append_.op != no_op) {
    const std::string key = atoms.text(repeated_append_.key);
    const std::string value = atoms.text(repeated_append_.element);
    return Unjudgeable{
        fmt::format(
            "throw+: {{:valid? :unknown, :type :duplicate-appends, :op #jepsen.history.Op{}, :key "
            "{}, :value {}, :message \"value {} appended to key {} multiple times!\"}}",
            history.text(repeated_append_.op), key, value, value, key),
        fmt::format("{} is appended to key {} more than once, so reads do not identify its writer",
                    value, key)};
  }
  if (!unwritten_) return std::nullopt;
  const std::string key = atoms.text(unwritten_->key);
  const std::string element = atoms.text(unwritten_->element);
  return Unjudgeable{
      fmt::format("Assert failed: No transaction wrote {} {}\nt2", key, element),
      fmt::format("a read of key {} returned an element that no transaction appended: {}", key,
                  element)};
}

}  // namespace bruit::workbench::txn
