// The identity of a value, and the report that stands in for values that a node has missed.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "bruit/core/member.h"
#include "bruit/core/shared.h"
#include "bruit/core/time.h"
#include "bruit/core/value.h"

namespace bruit::core {

// One run of a node. No two runs of one node have the same number. The numbers have no order.
using Incarnation = std::uint64_t;
inline constexpr Incarnation unknown_incarnation = 0;

// The sequence of values that one run of one node publishes. With a finite horizon, a run that has
// published nothing for a horizon continues under a new incarnation.
struct Origin {
  NodeId node;
  Incarnation incarnation = unknown_incarnation;
  friend auto operator<=>(const Origin&, const Origin&) = default;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("node", self.node);
    field("incarnation", self.incarnation);
  }
};

// A value with its identity. Sequence numbers count from 0 for each origin.
struct Entry {
  Origin origin;
  std::uint64_t sequence = 0;
  Value value;

  // Outbox::delivered held plain values in release 0.1. These keep its loops compiling.
  operator const Value&() const { return value; }
  operator Value&() { return value; }
  std::string_view bytes() const { return value.bytes(); }
  std::uint64_t hash() const { return value.hash(); }
};
// Shared between the copies of a message. Null means none; never empty.
using EntryList = Shared<std::vector<Entry>>;

// An entry in a message. Its age is the time that nodes have held it since it was published,
// without the time in transit, so the clocks of two nodes need not agree.
struct AgedEntry {
  Entry entry;
  Duration age{};
};

// Values that a node will never deliver: those of `origin` from `first` until before `end`.
//
// A gap of unknown size says that the node was separated from the member `origin.node` for longer
// than the horizon, so it may have missed values of any origin.
struct Gap {
  Origin origin;
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  // The place of the gap among the deliveries: this many entries of Outbox::delivered precede it.
  std::size_t position = 0;

  bool has_known_size() const { return first < end; }
  friend bool operator==(const Gap&, const Gap&) = default;
};

}  // namespace bruit::core
