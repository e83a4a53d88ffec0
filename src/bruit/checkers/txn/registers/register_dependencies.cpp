#include "bruit/checkers/txn/registers/register_dependencies.h"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "bruit/checkers/txn/original_order.h"
#include "bruit/checkers/txn/registers/realtime_versions.h"
#include "bruit/checkers/txn/subgraph_components.h"

namespace bruit::workbench::txn {
namespace {

using Kind = MicroOp::Kind;

// The external operations of a transaction, as positions: its reads, or its last writes.
std::vector<std::uint32_t> external_positions(std::span<const MicroOp> mops, Kind kind) {
  std::vector<std::uint32_t> positions;
  for (std::uint32_t i = 0; i < mops.size(); ++i) {
    if (mops[i].kind != kind) continue;
    const auto same_key = [&](const MicroOp& mop) { return mop.key == mops[i].key; };
    const bool is_external =
        kind == Kind::read
            ? std::none_of(mops.begin(), mops.begin() + i, same_key)
            : std::none_of(mops.begin() + i + 1, mops.end(), [&](const MicroOp& mop) {
                return mop.kind == Kind::write && same_key(mop);
              });
    if (is_external) positions.push_back(i);
  }
  return positions;
}

}  // namespace

void RegisterDependencies::add_edges(Findings& findings) {
  const std::uint32_t keys = records_.keys().size();
  for (std::uint32_t key = 0; key < keys; ++key) {
    take_key(key);
    add_reads_and_first_writes(key);
    find_cyclic_versions(key, findings);
  }
  // Writes follow reads, unless that makes any key's versions cyclic: then the original goes
  // without it for all keys.
  if (!findings.cyclic_versions.empty()) return;
  for (std::uint32_t key = 0; key < keys; ++key) {
    if (!records_.overwrites(key).empty()) add_overwrites(key);
  }
}

void RegisterDependencies::add_realtime_edges(Findings& findings) {
  has_realtime_edges_ = true;
  for (std::uint32_t key = 0; key < records_.keys().size(); ++key) {
    const RealtimeVersions versions(records_, key);
    if (auto contradiction = versions.find_contradiction()) {
      findings.cyclic_versions.push_back(*std::move(contradiction));
      continue;
    }
    take_key(key);
    pairs_.clear();
    for (const auto& [before, after] : versions.successions()) {
      pairs_.emplace_back(index_.find(before), index_.find(after));
    }
    add_pairs();
  }
}

// Numbers the values of a key, and sorts its readers and writers by them.
void RegisterDependencies::take_key(std::uint32_t key) {
  index_.clear();
  values_.assign(1, Atom::nil());
  index_.at(Atom::nil()) = 0;
  for (const External& external : records_.externals(key)) {
    std::uint32_t& number = index_.at(external.value);
    if (number != ElementIndex::none) continue;
    number = static_cast<std::uint32_t>(values_.size());
    values_.push_back(external.value);
  }
  for (const bool reads : {true, false}) {
    externals_.clear();
    for (const External& external : records_.externals(key)) {
      if (!external.is_ok || external.is_read != reads) continue;
      externals_.emplace_back(index_.find(external.value), graph_.txn(external.op));
    }
    (reads ? readers_ : writers_).assign(externals_, static_cast<std::uint32_t>(values_.size()));
  }
}

void RegisterDependencies::add_reads_and_first_writes(std::uint32_t key) {
  for (std::uint32_t value = 0; value < values_.size(); ++value) {
    const auto writers = writers_.of(value);
    const auto readers = readers_.of(value);
    if (writers.empty() || readers.empty()) continue;
    if (writers.size() > 1) {
      note_written_twice(key, values_[value], writers);
      continue;
    }
    // Also to itself, if it read what it wrote only later: the original keeps that edge.
    for (const TxnId reader : readers) graph_.add(writers.front(), reader, Relation::wr);
  }
  // Nil comes before everything.
  add_later(0, writers_.from(1));
}

// From who wrote and who read a value to those who wrote later ones.
void RegisterDependencies::add_later(std::uint32_t value, std::span<const TxnId> later) {
  later_.assign(later.begin(), later.end());
  std::sort(later_.begin(), later_.end());
  later_.erase(std::unique(later_.begin(), later_.end()), later_.end());
  graph_.add_all(writers_.of(value), later_, Relation::ww);
  graph_.add_all(readers_.of(value), later_, Relation::rw);
}

void RegisterDependencies::add_overwrites(std::uint32_t key) {
  take_key(key);
  pairs_.clear();
  for (const Overwrite& overwrite : records_.overwrites(key)) {
    pairs_.emplace_back(index_.find(overwrite.before), index_.find(overwrite.after));
  }
  add_pairs();
}

// Adds the edges for pairs_, in each of which the first value precedes the second.
void RegisterDependencies::add_pairs() {
  std::sort(pairs_.begin(), pairs_.end());
  pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
  for (std::size_t i = 0; i < pairs_.size();) {
    const std::uint32_t before = pairs_[i].first;
    gathered_.clear();
    for (; i < pairs_.size() && pairs_[i].first == before; ++i) {
      const auto writers = writers_.of(pairs_[i].second);
      gathered_.insert(gathered_.end(), writers.begin(), writers.end());
    }
    add_later(before, gathered_);
  }
}

// Cycles among the values that transactions read and overwrote.
void RegisterDependencies::find_cyclic_versions(std::uint32_t key, Findings& findings) const {
  const auto overwrites = records_.overwrites(key);
  const bool ascends = std::all_of(overwrites.begin(), overwrites.end(), [&](const Overwrite& o) {
    return index_.find(o.before) < index_.find(o.after);
  });
  if (ascends) return;
  // A graph of the values.
  Numbered<std::uint32_t> edges;
  for (const Overwrite& overwrite : overwrites) {
    const std::uint32_t before = index_.find(overwrite.before);
    const std::uint32_t after = index_.find(overwrite.after);
    if (before != after) edges.emplace_back(before, after);
  }
  std::sort(edges.begin(), edges.end());
  Component graph;
  for (std::uint32_t value = 0; value < values_.size(); ++value) {
    graph.txns.push_back(value);
    const auto first = std::lower_bound(edges.begin(), edges.end(), std::pair(value, 0U));
    graph.begins.push_back(static_cast<std::uint32_t>(first - edges.begin()));
  }
  graph.begins.push_back(static_cast<std::uint32_t>(edges.size()));
  for (const auto& [before, after] : edges) graph.edges.push_back({after, relations::ww});
  const SubgraphComponents components(graph, relations::ww, false);
  std::map<std::uint32_t, std::vector<Atom>> found;
  for (std::uint32_t value = 0; value < values_.size(); ++value) {
    const std::uint32_t number = components.number(value);
    if (number != SubgraphComponents::none) found[number].push_back(values_[value]);
  }
  for (auto& [number, values] : found) {
    std::sort(values.begin(), values.end());
    findings.cyclic_versions.push_back(
        {.key = records_.keys().key(key), .values = std::move(values)});
  }
}

void RegisterDependencies::note_written_twice(std::uint32_t key, Atom value,
                                              std::span<const TxnId> writers) {
  const Atom name = records_.keys().key(key);
  const std::uint64_t position = clojure_position(records_.history().atoms(), name);
  if (written_twice_ && written_twice_->position <= position) return;
  written_twice_ = WrittenTwice{name, value, {}, position};
  // The original puts each before those that it knows.
  for (std::size_t i = writers.size(); i-- > 0;) {
    written_twice_->writers.push_back(graph_.completion(writers[i]));
  }
}

std::optional<Unjudgeable> RegisterDependencies::failure() const {
  if (!written_twice_) return std::nullopt;
  const TxnHistory& history = records_.history();
  std::string writers;
  std::string indices;
  for (const OpPlace writer : written_twice_->writers) {
    writers +=
        fmt::format("{}#jepsen.history.Op{}", writers.empty() ? "" : " ", history.text(writer));
    indices += fmt::format("{}{}", indices.empty() ? "" : ", ", history.ops()[writer].index);
  }
  const std::string key = history.atoms().text(written_twice_->key);
  const std::string value = history.atoms().text(written_twice_->value);
  return Unjudgeable{
      fmt::format("Key {} had value {} written by more than one op: ({})", key, value, writers),
      fmt::format("the writer of {} in key {} is ambiguous: the transactions at index {} all wrote "
                  "that value",
                  value, key, indices)};
}

// Whether one value of a key is known to come before another.
bool RegisterDependencies::is_version_edge(Atom key, Atom before, Atom after) const {
  if (before.is_nil()) return !after.is_nil();
  const auto overwrites = records_.overwrites(records_.keys().find(key));
  return std::any_of(overwrites.begin(), overwrites.end(), [&](const Overwrite& overwrite) {
    return overwrite.before == before && overwrite.after == after;
  });
}

Step RegisterDependencies::explain(Relation relation, OpPlace first, OpPlace second) const {
  Step step{.relation = relation, .key = {}, .value = {}, .new_value = {}};
  if (relation == Relation::process || relation == Relation::realtime) return step;
  const auto mops_of_first = records_.history().mops(first);
  const auto mops_of_second = records_.history().mops(second);
  const bool is_read_first = relation == Relation::rw;
  const bool is_read_second = relation == Relation::wr;
  const auto of_second =
      external_positions(mops_of_second, is_read_second ? Kind::read : Kind::write);
  for (const std::uint32_t i :
       external_positions(mops_of_first, is_read_first ? Kind::read : Kind::write)) {
    for (const std::uint32_t j : of_second) {
      const MicroOp& a = mops_of_first[i];
      const MicroOp& b = mops_of_second[j];
      if (a.key != b.key) continue;
      const bool holds =
          is_read_second ? a.atom() == b.atom() : is_version_edge(a.key, a.atom(), b.atom());
      step.is_ordered_by_time =
          !holds && !is_read_second && has_realtime_edges_ &&
          RealtimeVersions(records_, records_.keys().find(a.key)).precedes(a.atom(), b.atom());
      if (!holds && !step.is_ordered_by_time) continue;
      step.key = a.key;
      step.value = a.atom();
      step.new_value = b.atom();
      step.first_mop = i;
      step.second_mop = j;
      return step;
    }
  }
  throw std::logic_error("an edge between transactions that cannot be explained");
}

}  // namespace bruit::workbench::txn
