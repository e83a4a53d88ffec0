// ClientCall: an invocation with its completion, and the node that served it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// Both operations are in one History::ops, so their addresses give the order of events.
struct ClientCall {
  const Op* invocation = nullptr;
  const Op* completion = nullptr;
  std::uint32_t node = 0;

  bool is_ok() const { return completion->type == OpType::ok; }
  // Whether this call had completed when `other` was invoked.
  bool precedes(const ClientCall& other) const { return completion < other.invocation; }
};

// The completed operations of clients, in the order of completion. They point into `history`.
std::vector<ClientCall> client_calls_of(const History& history, const Cluster& cluster);

// The items of a list or a vector. Empty for any other value.
std::span<const Edn> parts_of(const Edn& value);

// Whether a step of a transaction, [kind key value], is a read.
bool is_read_step(const Edn& step);
// Whether a transaction has a step that is not a read.
bool has_write_step(const Op& transaction);
// What a step has read: the elements of a list, one value, or nothing for nil.
std::span<const Edn> values_read_by(const Edn& step);

}  // namespace bruit::workbench
