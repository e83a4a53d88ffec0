#include "bruit/checkers/txn/list_append.h"

#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "bruit/checkers/txn/cycle_search.h"
#include "bruit/checkers/txn/dependency_graph.h"
#include "bruit/checkers/txn/lists/list_anomalies.h"
#include "bruit/checkers/txn/lists/list_dependencies.h"
#include "bruit/checkers/txn/lists/list_explainer.h"
#include "bruit/checkers/txn/lists/list_records.h"
#include "bruit/checkers/txn/lists/version_order.h"

namespace bruit::workbench::txn {
namespace {

// Micro-operations that are neither reads nor appends.
std::optional<Unjudgeable> find_other_mops(const TxnHistory& history) {
  constexpr std::size_t examples_max = 8;
  std::vector<OpPlace> examples;
  std::string first;
  const auto mops = history.mops();
  OpPlace op = 0;
  for (std::uint32_t i = 0; i < mops.size() && examples.size() < examples_max; ++i) {
    if (mops[i].kind != MicroOp::Kind::other) continue;
    if (first.empty()) first = history.atoms().text(mops[i].atom());
    while (op + 1 < history.ops().size() && history.ops()[op + 1].first_mop <= i) ++op;
    if (op >= history.recorded_ops().size()) break;
    if (examples.empty() || examples.back() != op) examples.push_back(op);
  }
  if (examples.empty()) return std::nullopt;
  std::string text;
  for (const OpPlace place : examples) {
    text += fmt::format("{}#jepsen.history.Op{}", text.empty() ? "" : " ", history.text(place));
  }
  return Unjudgeable{
      fmt::format("throw+: {{:valid? :unknown, :type :unexpected-txn-micro-op-types, :message "
                  "\"history contained operations other than appends or reads\", :examples [{}]}}",
                  text),
      first + " is neither a read nor an append; check the workload (-w)"};
}

// Two appends of one transaction that the list has in the opposite order. No cycle shows that,
// because a transaction does not depend on itself.
void find_reversed_appends(const ListRecords& records, std::uint32_t key, const VersionOrder& order,
                           Findings& findings) {
  const ListAppend* previous = nullptr;  // the last one that the list has
  for (const ListAppend& append : records.appends(key)) {
    const std::uint32_t slot = order.slots.find(append.element);
    if (!append.is_possible() || slot > order.versions.size()) continue;
    if (previous != nullptr && previous->op == append.op &&
        slot < order.slots.find(previous->element)) {
      findings.cyclic_versions.push_back({records.keys().key(key), {previous->element, append.element}});
      return;
    }
    previous = &append;
  }
}

}  // namespace

TxnResult check_list_append(const TxnHistory& history, const ModelSet& models, CycleSearch search) {
  if (auto failure = find_other_mops(history)) {
    return unjudged(Values::lists, *std::move(failure));
  }
  DependencyGraph graph(history, Vertices::possible, precedence_for(models));
  Findings findings;
  const ListRecords records(history, findings);
  if (search == CycleSearch::complete) findings.count_overlooked_reads();
  ListDependencies dependencies(records, graph);
  ListAnomalies anomalies(records);
  VersionOrder order;
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    order.find(records, key);
    dependencies.add_edges(key, order);
    anomalies.find(key, order, dependencies.has_every_writer(), findings);
    if (search == CycleSearch::complete) find_reversed_appends(records, key, order, findings);
  }
  if (auto failure = anomalies.failure()) return unjudged(Values::lists, *std::move(failure));
  anomalies.sort(findings);
  findings.empty_graph = graph.empty();
  ListExplainer explainer(records);
  find_cycles(
      graph, history, list_append_order, search,
      [&](Relation relation, OpPlace first, OpPlace second) {
        return explainer.explain(relation, first, second);
      },
      findings);
  return judge(Values::lists, std::move(findings), models, search);
}

std::vector<LostAppend> lost_appends(const TxnHistory& history) {
  if (history.values() != Values::lists) return {};
  const auto ops = history.ops();
  const auto for_each_mop = [&](MicroOp::Kind kind, const auto& call) {
    for (OpPlace op = 0; op < ops.size(); ++op) {
      if (ops[op].type != OpType::ok || ops[op].partner == no_op) continue;
      const auto mops = history.mops(op);
      for (std::uint32_t i = 0; i < mops.size(); ++i) {
        if (mops[i].kind == kind) call(op, ops[op].first_mop + i, mops[i]);
      }
    }
  };
  const auto number = [](Atom key, Atom element) {
    return (std::uint64_t{key.bits()} << 32U) | element.bits();
  };
  struct Read {
    OpPlace op = no_op;
    std::uint32_t mop = 0;
  };
  std::unordered_map<std::uint32_t, Read> last;  // by the bits of the key
  for_each_mop(MicroOp::Kind::read, [&](OpPlace op, std::uint32_t place, const MicroOp& read) {
    Read& known = last[read.key.bits()];
    if (known.op == no_op || ops[known.op].partner <= ops[op].partner) known = {op, place};
  });
  std::vector<LostAppend> missing;
  std::unordered_set<std::uint64_t> unseen;
  std::unordered_map<std::uint64_t, OpPlace> begun;  // the appends, by key and element
  for_each_mop(MicroOp::Kind::write, [&](OpPlace op, std::uint32_t, const MicroOp& append) {
    begun.emplace(number(append.key, append.atom()), ops[op].partner);
    const auto read = last.find(append.key.bits());
    if (read == last.end() || ops[read->second.op].partner < op) return;
    missing.push_back({append.key, append.atom(), op, read->second.op, read->second.mop});
    unseen.insert(number(append.key, append.atom()));
  });
  for_each_mop(MicroOp::Kind::read, [&](OpPlace, std::uint32_t, const MicroOp& read) {
    for (const Atom element : history.list(read.value)) unseen.erase(number(read.key, element));
  });
  std::erase_if(missing, [&](const LostAppend& append) {
    return !unseen.contains(number(append.key, append.element));
  });
  std::unordered_map<std::uint32_t, OpPlace> newest;  // by read, of what it lists
  std::erase_if(missing, [&](const LostAppend& append) {
    const auto [known, is_new] = newest.try_emplace(append.read, 0);
    if (is_new) {
      for (const Atom element : history.list(history.mops()[append.read].value)) {
        const auto found = begun.find(number(append.key, element));
        if (found != begun.end()) known->second = std::max(known->second, found->second);
      }
    }
    return known->second < append.writer;
  });
  return missing;
}

}  // namespace bruit::workbench::txn
