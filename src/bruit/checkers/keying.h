// Keying: how a history of several independent objects names the object of each operation.
//
// Jepsen writes each value as a pair [key value] (jepsen/independent.clj). Other tools write a
// field :key. A history may have both.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/shape/calls.h"

namespace bruit::workbench {

// Whether the histories of a checker may have keys, and how a successful read then looks.
enum class Keys : std::uint8_t {
  none,
  of_values,       // [key value]
  of_collections,  // [key collection]
  // The invocation of a read is a pair too, and the checker splits the history itself.
  of_registers,
};

struct Keying {
  bool by_field = false;  // every operation that may have an effect or a result has a :key
  bool by_pair = false;
  // Operations without a :key, if others have one. The field is then no key.
  std::size_t without_field = 0;
  // The position of an invocation that seems to name a key with a pair, although others do not.
  std::optional<std::size_t> stray_pair{};

  bool has_keys() const { return by_field || by_pair; }
};

// Values count as pairs only if no other reading fits: every argument and every result that the
// checker uses is a pair. Throws std::invalid_argument if the two entries of an operation have
// different :key fields.
Keying find_keying(const History& history, const OperationNames& operations, Keys keys);

// For a history whose values are pairs. Throws std::invalid_argument if an operation completes with
// another key than it was invoked with.
void expect_same_pair_keys(const History& history, const OperationNames& operations);

// `positions` has the position in the whole history for each entry of `part`.
using KeyVisitor = std::function<void(const Edn& key, const History& part,
                                      std::span<const std::size_t> positions)>;

// A history that is split by key when it is first visited. The first two arguments outlive it.
class KeyedHistory {
 public:
  KeyedHistory(const History& whole, const OperationNames& operations, Keying keying)
      : whole_(whole), operations_(operations), keying_(keying) {}

  bool has_keys() const { return keying_.has_keys(); }
  // Visits the history of each key, in the order of their first operations. A part has the known
  // operations with their indices, and with their values without the key. The key is nil if the
  // history has none.
  void for_each(const KeyVisitor& visit) const;

 private:
  // A part's history exists only during its visit. Together they would double the memory.
  struct Part {
    Edn key;
    std::vector<std::size_t> positions{};
  };
  std::vector<Part> split() const;

  const History& whole_;
  const OperationNames& operations_;
  Keying keying_;
  mutable std::optional<std::vector<Part>> parts_;
};

// Rewrites the operations of registers with a :key to the pairs that their checker reads.
void fold_key_fields(History& history, const OperationNames& operations, Keying keying);

}  // namespace bruit::workbench
