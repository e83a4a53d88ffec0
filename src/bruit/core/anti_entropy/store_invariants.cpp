// The part of store.h that checks the state against the invariants of store.h and row.h.
#include <algorithm>
#include <functional>
#include <map>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/check.h"

namespace bruit::core::anti_entropy {
namespace {

void check_row(const Row& row) {
  BRUIT_CHECK(row.count > 0);
  BRUIT_CHECK(row.confirmed <= row.published && row.published <= row.count);
  BRUIT_CHECK(std::max(row.durable, row.syncing) <= row.count);
  for (std::size_t i = 0; i < row.held.size(); ++i) {
    const std::uint64_t next = i + 1 < row.held.size() ? row.held[i + 1].sequence : row.count;
    BRUIT_CHECK(row.held[i].sequence < next);
  }
}

// The bytes of the held entries from `first` until before `end`.
std::size_t held_bytes(const Row& row, std::uint64_t first, std::uint64_t end) {
  std::size_t bytes = 0;
  const std::size_t last = row.held.index_of(end);
  for (std::size_t i = row.held.index_of(first); i < last; ++i) {
    bytes += log_bytes(row.held[i].value);
  }
  return bytes;
}

template <typename Predicate>
bool lists_exactly(std::vector<Store::Slot*> list, const Store::Rows& rows, Predicate is_listed) {
  std::ranges::sort(list, {}, [](const Store::Slot* slot) { return slot->first; });
  auto next = list.begin();
  for (const Store::Slot& slot : rows) {
    if (is_listed(slot.second) && (next == list.end() || *next++ != &slot)) return false;
  }
  return next == list.end();
}

}  // namespace

void Store::check_invariants() const {
  std::map<const Slot*, std::size_t> arrived;
  for (std::size_t i = 0; i < arrival_.size(); ++i) ++arrived[arrival_[i]];
  std::uint64_t digest = 0;
  std::uint64_t range_digest = 0;
  std::size_t bytes = 0;
  std::size_t kept_bytes = 0;
  for (const Slot& slot : rows_) {
    const auto& [origin, row] = slot;
    check_row(row);
    BRUIT_CHECK(row.held.size() == (arrived.contains(&slot) ? arrived.at(&slot) : 0));
    digest += digest_term(origin, row.count);
    range_digest += range_term(origin, row);
    bytes += held_bytes(row, 0, row.count);
    kept_bytes += held_bytes(row, row.confirmed, row.published);
  }
  BRUIT_CHECK(digest == this->digest() && range_digest == this->range_digest());
  BRUIT_CHECK(bytes == bytes_ && kept_bytes == kept_bytes_);
  BRUIT_CHECK(lists_exactly(keeping_, rows_, std::mem_fn(&Row::has_kept_entries)));
  BRUIT_CHECK(lists_exactly(recent_, rows_, [](const Row& row) { return row.changed_in != 0; }));
  BRUIT_CHECK(lists_exactly(unstored_, rows_, std::mem_fn(&Row::is_unstored)));
}

}  // namespace bruit::core::anti_entropy
