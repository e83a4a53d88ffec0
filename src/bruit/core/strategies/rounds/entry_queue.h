// EntryQueue: accepted entries that wait for a gather, a scatter or a push. The log holds them too.
#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <ranges>
#include <span>
#include <vector>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/strategies/rounds/messages.h"

namespace bruit::core::rounds {

using anti_entropy::Item;

// Divides `items` into runs: consecutive entries of one origin. `entry_of` projects an item.
template <typename Items, typename EntryOf>
auto runs_of(const Items& items, EntryOf entry_of) {
  return std::views::chunk_by(items, [entry_of](const auto& earlier, const auto& later) {
    const Entry& one = std::invoke(entry_of, earlier);
    const Entry& next = std::invoke(entry_of, later);
    return next.sequence == one.sequence + 1 && next.origin == one.origin;
  });
}

// What `count` entries from `first` on add to the digest of a version vector.
inline std::uint64_t digest_of(const Entry& first, std::size_t count = 1) {
  return anti_entropy::digest_term(first.origin, first.sequence + count) -
         anti_entropy::digest_term(first.origin, first.sequence);
}

template <typename Items, typename EntryOf>
std::uint64_t digest_of_all(const Items& items, EntryOf entry_of) {
  std::uint64_t sum = 0;
  for (const auto run : runs_of(items, entry_of)) {
    sum += digest_of(std::invoke(entry_of, run.front()), run.size());
  }
  return sum;
}

inline std::pair<Origin, std::uint64_t> id_of(const Entry& entry) {
  return {entry.origin, entry.sequence};
}

// Returns the items as a message carries them: grouped by origin, with their ages.
inline std::vector<AgedEntry> to_entries(const std::vector<Item>& items, Time now) {
  std::vector<std::span<const Item>> runs;
  for (const auto run : runs_of(items, &Item::entry)) runs.emplace_back(run);
  std::ranges::sort(runs, {}, [](std::span<const Item> run) { return id_of(run.front().entry); });
  std::vector<AgedEntry> entries;
  entries.reserve(items.size());
  for (const std::span<const Item> run : runs) {
    for (const Item& item : run) {
      // After a change of the hub, a queue can have an entry twice.
      if (!entries.empty() && entries.back().entry.origin == item.entry.origin &&
          entries.back().entry.sequence >= item.entry.sequence) {
        continue;
      }
      entries.push_back({item.entry, now - item.born, item.link});
    }
  }
  return entries;
}

inline Entries share(const std::vector<Item>& items, Time now) {
  return items.empty() ? nullptr : Entries(to_entries(items, now));
}

class EntryQueue {
 public:
  void push(const Item& item) {
    items_.push_back(item);
    count(item);
  }

  // Removes the first items, up to `bytes_max` but at least one.
  std::vector<Item> take(std::size_t bytes_max) {
    if (bytes_ <= bytes_max) return std::exchange(*this, {}).items_;
    auto end = items_.begin();
    for (std::size_t bytes = 0; end != items_.end(); ++end) {
      bytes += message_bytes(end->entry.value);
      if (bytes > bytes_max && end != items_.begin()) break;
    }
    std::vector<Item> taken(std::move_iterator(items_.begin()), std::move_iterator(end));
    items_.erase(items_.begin(), end);
    recount();
    return taken;
  }

  template <typename Predicate>
  void remove_if(Predicate&& predicate) {
    if (std::erase_if(items_, predicate) > 0) recount();
  }

  bool empty() const { return items_.empty(); }
  std::size_t size() const { return items_.size(); }
  std::size_t bytes() const { return bytes_; }
  Time oldest() const { return oldest_; }  // timing::never if it is empty
  std::uint64_t digest() const { return digest_of_all(items_, &Item::entry); }

 private:
  void count(const Item& item) {
    bytes_ += message_bytes(item.entry.value);
    oldest_ = std::min(oldest_, item.born);
  }
  void recount() {
    bytes_ = 0;
    oldest_ = timing::never;
    for (const Item& item : items_) count(item);
  }

  std::vector<Item> items_;
  std::size_t bytes_ = 0;
  Time oldest_ = timing::never;
};

}  // namespace bruit::core::rounds
