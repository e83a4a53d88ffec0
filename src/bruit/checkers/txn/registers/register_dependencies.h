// RegisterDependencies: which transaction comes before which, by what they wrote to registers and
// read.
//
// A value tells nothing of those before it. What is known of their order: nil comes first, and a
// value that a transaction read comes before the one that it then wrote.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "bruit/checkers/txn/dependency_graph.h"
#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/registers/register_records.h"

namespace bruit::workbench::txn {

class RegisterDependencies {
 public:
  // Both outlive it.
  RegisterDependencies(const RegisterRecords& records, DependencyGraph& graph)
      : records_(records), graph_(graph) {}

  // Adds the edges of all keys, and cyclic versions to the findings.
  void add_edges(Findings& findings);

  // Adds the edges that follow from the real-time order of each key's values, or a contradiction in
  // that order to the findings. Call it after add_edges().
  void add_realtime_edges(Findings& findings);

  // Why the history cannot be judged: a value that was read had been written to its key by two ok
  // transactions.
  std::optional<Unjudgeable> failure() const;

  // Why one transaction comes before another, for a relation that the two have. Throws
  // std::logic_error if they do not have it.
  Step explain(Relation relation, OpPlace first, OpPlace second) const;

 private:
  void take_key(std::uint32_t key);
  void add_reads_and_first_writes(std::uint32_t key);
  void add_later(std::uint32_t value, std::span<const TxnId> later);
  void add_overwrites(std::uint32_t key);
  void add_pairs();
  void find_cyclic_versions(std::uint32_t key, Findings& findings) const;
  void note_written_twice(std::uint32_t key, Atom value, std::span<const TxnId> writers);
  bool is_version_edge(Atom key, Atom before, Atom after) const;

  const RegisterRecords& records_;
  DependencyGraph& graph_;
  bool has_realtime_edges_ = false;

  struct WrittenTwice {
    Atom key;
    Atom value;
    std::vector<OpPlace> writers;
    std::uint64_t position;  // of the key, in the original's hash table
  };
  std::optional<WrittenTwice> written_twice_;

  // Of the key that is looked at.
  ElementIndex index_;        // numbers of values
  std::vector<Atom> values_;  // value 0 is nil
  ByNumber<TxnId> readers_;   // by value
  ByNumber<TxnId> writers_;   // the same
  Numbered<TxnId> externals_;
  std::vector<TxnId> later_;
  std::vector<TxnId> gathered_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> pairs_;
};

}  // namespace bruit::workbench::txn
