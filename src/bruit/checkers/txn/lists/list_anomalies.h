// ListAnomalies: what is wrong with the operations on one list, without a cycle.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/lists/list_records.h"
#include "bruit/checkers/txn/lists/version_order.h"

namespace bruit::workbench::txn {

// One for all keys.
class ListAnomalies {
 public:
  // The records outlive it.
  explicit ListAnomalies(const ListRecords& records) : records_(records) {}

  // Adds those of a key to the findings. `has_every_writer`: as of ListDependencies.
  void find(std::uint32_t key, const VersionOrder& order, bool has_every_writer,
            Findings& findings);
  // After the last key: into the order of the original, which has those of operations in their
  // order, and those of keys in the order of its hash table.
  void sort(Findings& findings) const;

  // Why the history cannot be judged: an element was appended to a key twice, or read and never
  // appended.
  std::optional<Unjudgeable> failure() const;

 private:
  void find_aborted_reads(std::uint32_t key, const VersionOrder& order, Findings& findings);
  void find_intermediate_reads(std::uint32_t key, Findings& findings);
  void find_incompatible_order(std::uint32_t key, Findings& findings) const;
  void find_duplicates(std::uint32_t key, const VersionOrder& order, Findings& findings) const;
  void find_dirty_updates(std::uint32_t key, const VersionOrder& order, bool is_plain,
                          Findings& findings);
  void find_lost_updates(std::uint32_t key, const VersionOrder& order, Findings& findings) const;
  void find_repeated_appends(std::uint32_t key);

  bool others_read(std::uint32_t key) const;
  std::vector<Atom> versions_seen_by_all(std::uint32_t key, const VersionOrder& order) const;
  void note_unwritten(std::uint32_t key, Atom element);

  const ListRecords& records_;
  ElementIndex ops_of_;  // operations, by elements of the key that is looked at

  struct RepeatedAppend {
    OpPlace op = no_op;
    Atom key;
    Atom element;
  } repeated_append_;  // the first in the history
  struct Unwritten {
    Atom key;
    Atom element;
    std::uint64_t position;  // of the key, in the original's hash table
  };
  std::optional<Unwritten> unwritten_;
};

}  // namespace bruit::workbench::txn
