#include "bruit/checkers/txn/rw_register.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "bruit/basics/sort_by.h"
#include "bruit/checkers/txn/cycle_search.h"
#include "bruit/checkers/txn/dependency_graph.h"
#include "bruit/checkers/txn/original_order.h"
#include "bruit/checkers/txn/registers/register_dependencies.h"
#include "bruit/checkers/txn/registers/register_records.h"

namespace bruit::workbench::txn {
namespace {

using Kind = MicroOp::Kind;

// ---- What makes a history unfit to be judged.

std::optional<Unjudgeable> find_neither_read_nor_write(const TxnHistory& history) {
  for (const MicroOp& mop : history.mops()) {
    if (mop.kind != Kind::other) continue;
    const std::string text = history.atoms().text(mop.atom());
    const std::size_t end = text.find_first_of(" ]");
    return Unjudgeable{"No matching clause: " +
                           (text.starts_with("[") ? text.substr(1, end - 1) : text.substr(0, end)),
                       text + " is neither a read nor a write; check the workload (-w)"};
  }
  return std::nullopt;
}

// The class that Clojure's reader gives a value.
std::string_view class_of(Atom atom, const AtomTable& atoms) {
  if (atom.is_nil()) return "nil";
  if (atom.is_integer()) return "java.lang.Long";
  const std::string_view text = atoms.table_text(atom);
  switch (text.front()) {
    case '"':
      return "java.lang.String";
    case ':':
      return "clojure.lang.Keyword";
    case '[':
      return "clojure.lang.PersistentVector";
    case '(':
      return "clojure.lang.PersistentList";
    case '{':
      return "clojure.lang.PersistentArrayMap";
    case '\\':
      return "java.lang.Character";
    default:
      break;
  }
  if (text == "true" || text == "false") return "java.lang.Boolean";
  const bool is_number = text.front() == '-' || (text.front() >= '0' && text.front() <= '9');
  if (!is_number) return "clojure.lang.Symbol";
  if (text.ends_with('N')) return "clojure.lang.BigInt";
  if (text.ends_with('M')) return "java.math.BigDecimal";
  if (text.find('/') != std::string_view::npos) return "clojure.lang.Ratio";
  return text.find_first_of(".eE") != std::string_view::npos ? "java.lang.Double"
                                                             : "java.lang.Long";
}

std::optional<Unjudgeable> find_mixed_keys(const RegisterRecords& records) {
  std::vector<std::string_view> classes;
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    const std::string_view name = class_of(records.keys().key(key), records.history().atoms());
    if (std::find(classes.begin(), classes.end(), name) == classes.end()) classes.push_back(name);
  }
  if (classes.size() <= 1) return std::nullopt;
  std::string names;
  for (const std::string_view name : classes) {
    names += fmt::format("{}{}", names.empty() ? "" : " ", name);
  }
  return Unjudgeable{
      fmt::format("Assert failed: History includes a mix of different types for transaction keys: "
                  "({}). You almost certainly don't want to do this.\n(<= (count key-types) 1)",
                  names),
      fmt::format("the keys of registers must all be of one type, but these differ: {}", names)};
}

// A value that was to be written more than once, or that is the initial one: reads do not tell
// whose it is. The original judges nevertheless, unless two of them succeeded.
std::optional<Unjudgeable> find_repeated_writes(const RegisterRecords& records) {
  const TxnHistory& history = records.history();
  std::unordered_set<std::uint64_t> repeated;
  const auto number = [](std::uint32_t key, Atom value) {
    return std::uint64_t{key} << 32U | value.bits();
  };
  ElementIndex known;  // values of a key
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    known.clear();
    known.at(Atom::nil()) = 0;
    for (const Atom value : records.asked(key)) {
      if (std::exchange(known.at(value), 0) != ElementIndex::none) {
        repeated.insert(number(key, value));
      }
    }
  }
  if (repeated.empty()) return std::nullopt;
  const auto refuse = [&](std::uint32_t key, Atom value) {
    const std::string name = history.atoms().text(records.keys().key(key));
    const std::string text = history.atoms().text(value);
    return Unjudgeable{
        fmt::format("Key {} had value {} written by more than one op", name, text),
        fmt::format("{} is written to key {} more than once, so reads do not identify its writer",
                    text, name)};
  };
  // As long as nobody reads it, or wrote it upon what he had read, it does not matter.
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    for (const Overwrite& overwrite : records.overwrites(key)) {
      if (repeated.contains(number(key, overwrite.after))) return refuse(key, overwrite.after);
    }
  }
  for (OpPlace place = 0; place < history.ops().size(); ++place) {
    if (history.ops()[place].type != OpType::ok) continue;
    for (const MicroOp& mop : history.mops(place)) {
      const std::uint32_t key = records.keys().find(mop.key);
      if (mop.kind == Kind::read && repeated.contains(number(key, mop.atom()))) {
        return refuse(key, mop.atom());
      }
    }
  }
  return std::nullopt;
}

// ---- Anomalies without a graph.

// Reads by ok transactions of values that are among `writes`, a span for each key; of several who
// wrote a value the last counts.
template <typename Writes>
std::vector<DirtyRead> find_reads_of(const RegisterRecords& records, Writes writes, bool but_own) {
  std::unordered_map<std::uint64_t, OpPlace> writers;
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    for (const RegisterWrite& write : writes(key)) {
      writers[std::uint64_t{key} << 32U | write.value.bits()] = write.op;
    }
  }
  std::vector<DirtyRead> found;
  if (writers.empty()) return found;
  const TxnHistory& history = records.history();
  for (OpPlace place = 0; place < history.ops().size(); ++place) {
    if (history.ops()[place].type != OpType::ok) continue;
    std::uint32_t position = history.ops()[place].first_mop;
    for (const MicroOp& mop : history.mops(place)) {
      const std::uint32_t at = position++;
      if (mop.kind != Kind::read) continue;
      const auto writer =
          writers.find(std::uint64_t{records.keys().find(mop.key)} << 32U | mop.atom().bits());
      if (writer == writers.end() || (but_own && writer->second == place)) continue;
      found.push_back({.op = place, .mop = at, .writer = writer->second, .element = mop.atom()});
    }
  }
  return found;
}

std::vector<LostUpdate> find_lost_updates(const RegisterRecords& records) {
  std::vector<LostUpdate> found;
  ElementIndex groups_of;  // by value
  for (std::uint32_t key = 0; key < records.keys().size(); ++key) {
    const auto updates = records.updates(key);
    if (updates.size() < 2) continue;
    groups_of.clear();
    std::vector<LostUpdate> groups;
    for (const RegisterWrite& update : updates) {
      std::uint32_t& group = groups_of.at(update.value);
      if (group == ElementIndex::none) {
        group = static_cast<std::uint32_t>(groups.size());
        groups.push_back(
            {.key = records.keys().key(key), .value = update.value.bits(), .txns = {}});
      }
      groups[group].txns.push_back(update.op);
    }
    for (LostUpdate& group : groups) {
      if (group.txns.size() > 1) found.push_back(std::move(group));
    }
  }
  return found;
}

// Findings were made key by key; the original has them in the order of its hash table.
void sort_findings(Findings& findings, const AtomTable& atoms) {
  const auto by_position = [&](const auto& a, const auto& b) {
    return clojure_position(atoms, a.key) < clojure_position(atoms, b.key);
  };
  const auto by_key_and_least = [&](const CyclicVersions& a, const CyclicVersions& b) {
    return a.key == b.key ? a.values.front() < b.values.front() : by_position(a, b);
  };
  sort_by(findings.lost_updates, std::identity(), by_position);
  sort_by(findings.cyclic_versions, std::identity(), by_key_and_least);
}

enum class RegisterOrder : std::uint8_t { as_elle, also_realtime };

TxnResult check_registers(const TxnHistory& history, const ModelSet& models, CycleSearch search,
                          RegisterOrder order) {
  if (auto failure = find_neither_read_nor_write(history)) {
    return unjudged(Values::registers, *std::move(failure));
  }
  DependencyGraph graph(history, Vertices::ok, precedence_for(models));
  Findings findings;
  const RegisterRecords records(history, findings);
  if (search == CycleSearch::complete) findings.count_overlooked_reads();
  RegisterDependencies dependencies(records, graph);
  dependencies.add_edges(findings);
  if (auto failure = dependencies.failure()) {
    return unjudged(Values::registers, *std::move(failure));
  }
  if (auto failure = find_mixed_keys(records)) {
    return unjudged(Values::registers, *std::move(failure));
  }
  if (auto failure = find_repeated_writes(records)) {
    return unjudged(Values::registers, *std::move(failure));
  }
  if (order == RegisterOrder::also_realtime) dependencies.add_realtime_edges(findings);
  findings.aborted_reads = find_reads_of(
      records, [&](std::uint32_t key) { return records.failed(key); }, false);
  findings.intermediate_reads = find_reads_of(
      records, [&](std::uint32_t key) { return records.intermediates(key); }, true);
  findings.lost_updates = find_lost_updates(records);
  sort_findings(findings, history.atoms());
  findings.empty_graph = graph.empty();
  find_cycles(
      graph, history, rw_register_order, search,
      [&](Relation relation, OpPlace first, OpPlace second) {
        return dependencies.explain(relation, first, second);
      },
      findings);
  return judge(Values::registers, std::move(findings), models, search);
}

}  // namespace

TxnResult check_rw_register(const TxnHistory& history, const ModelSet& models, CycleSearch search) {
  TxnResult result = check_registers(history, models, search, RegisterOrder::as_elle);
  const bool forbids_stale_reads = prohibited_by(models).contains(Anomaly::G_single_item_realtime);
  if (search != CycleSearch::complete || !forbids_stale_reads || result.failure ||
      result.validity == Validity::invalid) {
    return result;
  }
  TxnResult timed = check_registers(history, models, search, RegisterOrder::also_realtime);
  if (timed.validity != Validity::invalid)
    return timed.validity == Validity::valid ? result : timed;
  // These anomalies rest on real time, whatever their names, so they rule out only real-time
  // models.
  const AnomalySet below_serializable = prohibited_by({Model::strong_snapshot_isolation});
  timed.ruled_out =
      boundary({(timed.told & below_serializable).empty() ? Anomaly::G2_item_realtime
                                                          : Anomaly::G_nonadjacent_item_realtime});
  return timed;
}

}  // namespace bruit::workbench::txn
