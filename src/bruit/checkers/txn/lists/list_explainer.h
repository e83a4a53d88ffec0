// ListExplainer: why one transaction comes before another, by the lists that both touched.
//
// Asked only of the few edges that are in cycles, so it looks everything up again.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/lists/list_records.h"
#include "bruit/checkers/txn/lists/version_order.h"

namespace bruit::workbench::txn {

class ListExplainer {
 public:
  // The records outlive it.
  explicit ListExplainer(const ListRecords& records) : records_(records) {}

  // For a relation that the two have. Throws std::logic_error if they do not have it.
  Step explain(Relation relation, OpPlace first, OpPlace second);

 private:
  // The versions of a key, and who appended them.
  struct KnownKey {
    std::vector<Atom> versions;
    std::unordered_map<std::uint32_t, std::uint32_t> places;  // by bits of the element
    std::unordered_map<std::uint32_t, OpPlace> writers;       // the same
  };

  const KnownKey& known_key(Atom key);
  Atom element_before(Atom key, Atom element);
  OpPlace writer_of(Atom key, Atom element);
  std::uint32_t append_position(OpPlace op, Atom key, Atom element) const;
  std::optional<std::uint32_t> read_position(OpPlace op, Atom key, Atom last) const;
  bool explain_by(const MicroOp& mop, OpPlace first, Step& step);

  const ListRecords& records_;
  VersionOrder order_;
  std::unordered_map<std::uint32_t, KnownKey> known_keys_;
};

}  // namespace bruit::workbench::txn
