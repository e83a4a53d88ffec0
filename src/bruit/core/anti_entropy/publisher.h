// Publisher: numbers the values of this node. It implements R4 and R6 of replica.h.
//
// A value is *pending* from prepare() until commit(), which the caller delays until the value is
// durable. No peer hears of a pending value, so a crash cannot make the node reuse a known number.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/core/anti_entropy/store.h"

namespace bruit::core::anti_entropy {

// Returns an incarnation above `previous`, unless that is near the end of the range. A catch-up is
// fastest if the origins of a member ascend in the order of their links.
Incarnation incarnation_after(Incarnation previous, std::uint64_t random);

class Publisher {
 public:
  // `store` outlives the publisher.
  Publisher(const Origin& origin, Store& store) : store_(store), current_(origin) {}

  Entry prepare(Value value);
  // Adds the oldest pending value to the store, which keeps it (R7).
  void commit(Item::Source source, Time now);
  void withdraw();

  // R6: a peer counts `count` entries of `origin`, with this checksum.
  void observe(const Origin& origin, std::uint64_t count, std::uint64_t checksum, Time now);
  // Entries and skips of a peer would take the numbers of the pending values of this origin.
  bool is_writing(const Origin& origin) const;
  // Continues under another member id. Pending values keep their origin.
  void rename(const Origin& origin) { current_ = origin; }

  // The link of an origin that `node` starts now.
  OriginLink link_for(NodeId node) const;
  // The origin of the latest value that is committed.
  const Origin& latest() const { return latest_; }
  void set_latest(const Origin& origin) { latest_ = origin; }
  const Origin& current() const { return current_; }
  std::size_t pending() const { return pending_.size(); }
  std::size_t pending_bytes() const { return pending_bytes_; }

 private:
  // The number that the next value of an origin with pending values would get.
  struct Writing {
    Origin origin;
    std::uint64_t end;
  };

  Store& store_;
  Origin current_;
  Origin latest_{};
  Fifo<Entry> pending_;
  std::vector<Writing> writing_;  // the origins of `pending_`, in its order
  std::size_t pending_bytes_ = 0;
};

}  // namespace bruit::core::anti_entropy
