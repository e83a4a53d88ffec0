// MemberMemory: the deliveries and gaps that a member must remember, in their order.
//
// A journal always holds a prefix of them, and a crash takes the rest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "bruit/simulator/invariants/members/ledger.h"

namespace bruit::workbench {

class MemberMemory {
 public:
  // A delivery, a gap of known size, or with an empty range a gap of unknown size.
  struct Item {
    core::Origin origin;
    std::uint64_t first = 0;
    std::uint64_t end = 0;
    std::optional<PublicationId> delivered{};
    ElementId value = 0;     // of a delivery
    bool is_own = false;     // the member has published that value
    std::size_t ledger = 0;  // the size of the ledger then: a gap covers no later publication
  };

  // What the member has done about a publication.
  enum class Account : std::uint8_t {
    none,       // it has not counted that far
    delivered,  // this publication
    gap,        // it has reported a gap of known size that covers it
    notice,     // it has counted a rival, and has reported a fork of the publisher's id
    rival,      // it has counted a rival, and has not
  };

  void append(const Item& item);
  // Keeps the first `size` items.
  void truncate(std::size_t size);
  const std::vector<Item>& items() const { return items_; }

  // The number of the origin's values that the member has counted, or that its first `size` items
  // count.
  std::uint64_t count(const core::Origin& origin) const { return count(origin, items_.size()); }
  std::uint64_t count(const core::Origin& origin, std::size_t size) const;
  std::map<core::Origin, std::uint64_t> counts() const;

  // Returns the item that counts this number, or null.
  const Item* find(const core::Origin& origin, std::uint64_t sequence) const;
  Account account_of(PublicationId id, const Publication& publication) const;
  bool has_delivered(ElementId value) const { return value < values_.size() && values_[value]; }
  // Whether it has reported a gap that starts beyond this number.
  bool has_skipped_after(const core::Origin& origin, std::uint64_t sequence) const;
  bool has_published_in(const core::Origin& origin) const;

  std::optional<PublicationId> latest_own() const { return latest_own_; }
  // Returns the newest publication of the member `id` that it has delivered.
  std::optional<PublicationId> newest_of(core::NodeId id) const;

 private:
  struct Stream {
    std::vector<std::size_t> items;  // positions in `items_`
    std::uint64_t latest_gap = 0;    // its first number
    bool is_own = false;
  };

  std::vector<Item> items_;
  // All the following derive from `items_`.
  std::map<core::Origin, Stream> streams_;
  std::map<core::NodeId, std::size_t> notices_;  // Item::ledger of the latest one
  std::map<core::NodeId, PublicationId> newest_;
  std::vector<bool> values_;
  std::optional<PublicationId> latest_own_;
};

}  // namespace bruit::workbench
