// Keying: how a history of several independent objects names the object of each operation.
//
// Jepsen writes each value as a pair [key value] (jepsen/independent.clj). Other tools write a
// field :key. A history may have both.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <vector>

#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/history/history.h"
#include "bruit/workbench/history/shape/any_workload.h"

namespace bruit::workbench {

struct Keying {
  bool by_field = false;  // every operation that may have an effect or a result has a :key
  bool by_pair = false;
  // Operations without a :key, if others have one. The field is then no key.
  std::size_t without_field = 0;

  bool has_keys() const { return by_field || by_pair; }
};

// Values count as pairs only if no other reading fits: every argument and every result that the
// checker uses is a pair. Throws std::invalid_argument if the two entries of an operation have
// different :key fields.
Keying find_keying(const History& history, AnyWorkload workload);

// `positions` has the position in the whole history for each entry of `part`.
using KeyVisitor = std::function<void(const Edn& key, const History& part,
                                      std::span<const std::size_t> positions)>;

// Visits the history of each key, in the order of their first operations. A part has the workload's
// operations with their indices, and with their values without the key. The key is nil if the
// history has none.
void for_each_key(const History& history, AnyWorkload workload, Keying keying,
                  const KeyVisitor& visit);

// Rewrites the operations of registers with a :key to the pairs that their checker reads.
void fold_key_fields(History& history, Keying keying);

}  // namespace bruit::workbench
