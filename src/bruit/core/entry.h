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

// The sequence of values that one run of one node publishes. A run whose numbers a peer
// contradicts, as after the revert of a virtual machine, continues under a new incarnation.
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

// Names the origin that the same node used before another one, and how many values that had. No
// node delivers the later origin before it has counted them. The default links to nothing.
struct OriginLink {
  Incarnation incarnation = unknown_incarnation;
  std::uint64_t count = 0;
  friend bool operator==(const OriginLink&, const OriginLink&) = default;

  template <typename Self, typename Field>
  static void describe(Self& self, Field&& field) {
    field("incarnation", self.incarnation);
    field("count", self.count);
  }
};

// A value with its identity. Sequence numbers count from 0 for each origin.
struct Entry {
  Origin origin;
  std::uint64_t sequence = 0;
  Value value;
};
// Shared between the copies of a message. Null means none; never empty.
using EntryList = Shared<std::vector<Entry>>;

// An entry in a message. Its age is the time that nodes have held it since it was published,
// without the time in transit, so the clocks of two nodes need not agree.
struct AgedEntry {
  Entry entry;
  Duration age{};
  OriginLink link{};  // only in the first entry of an origin
};

// Values that a node will never deliver: those of `origin` from `first` until before `end`.
//
// A gap of unknown size says that the member `origin.node` has given the same numbers to different
// values (a fork), so the node may have missed some of them. A node also reports one when it starts
// from a journal that release 0.3 last wrote more than a horizon ago.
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
