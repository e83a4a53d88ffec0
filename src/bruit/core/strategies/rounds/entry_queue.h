// EntryQueue: accepted entries that wait for a gather, a scatter or a push. The log holds them too.
#pragma once

#include <algorithm>
#include <vector>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/strategies/rounds/messages.h"

namespace bruit::core::rounds {

using anti_entropy::Item;

// What an entry adds to the digest of a version vector.
inline std::uint64_t digest_of(const Entry& entry) {
  return anti_entropy::digest_term(entry.origin, entry.sequence + 1) -
         anti_entropy::digest_term(entry.origin, entry.sequence);
}

// Returns the items as a message carries them: grouped by origin, with their ages.
inline std::vector<AgedEntry> to_entries(const std::vector<Item>& items, Time now) {
  std::vector<AgedEntry> entries;
  entries.reserve(items.size());
  for (const Item& item : items) entries.push_back({item.entry, now - item.born, item.link});
  std::ranges::sort(entries, [](const AgedEntry& a, const AgedEntry& b) {
    return std::tie(a.entry.origin, a.entry.sequence) < std::tie(b.entry.origin, b.entry.sequence);
  });
  return entries;
}

inline Entries share(const std::vector<Item>& items, Time now) {
  return items.empty() ? nullptr : Entries(to_entries(items, now));
}

class EntryQueue {
 public:
  void push(const Item& item) {
    items_.push_back(item);
    bytes_ += message_bytes(item.entry.value);
    oldest_ = std::min(oldest_, item.born);
  }

  // Removes the first items, up to `bytes_max` but at least one.
  std::vector<Item> take(std::size_t bytes_max) {
    if (bytes_ <= bytes_max) return std::exchange(*this, {}).items_;
    std::vector<Item> taken;
    for (std::size_t bytes = 0; taken.size() < items_.size();) {
      bytes += message_bytes(items_[taken.size()].entry.value);
      if (bytes > bytes_max && !taken.empty()) break;
      taken.push_back(items_[taken.size()]);
    }
    std::size_t index = 0;
    remove_if([&](const Item&) { return index++ < taken.size(); });
    return taken;
  }

  template <typename Predicate>
  void remove_if(Predicate&& predicate) {
    for (const Item& item : std::exchange(*this, {}).items_) {
      if (!predicate(item)) push(item);
    }
  }

  bool empty() const { return items_.empty(); }
  std::size_t size() const { return items_.size(); }
  std::size_t bytes() const { return bytes_; }
  Time oldest() const { return oldest_; }  // timing::never if it is empty
  std::uint64_t digest() const {
    std::uint64_t sum = 0;
    for (const Item& item : items_) sum += digest_of(item.entry);
    return sum;
  }

 private:
  std::vector<Item> items_;
  std::size_t bytes_ = 0;
  Time oldest_ = timing::never;
};

}  // namespace bruit::core::rounds
