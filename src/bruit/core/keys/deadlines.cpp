#include "bruit/core/keys/deadlines.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <limits>

#include "bruit/core/check.h"

namespace bruit::core::keys {
namespace {

// A change moves up to this many entries, which are 2 KiB.
constexpr std::size_t block_entries_max = 128;
constexpr std::uint64_t serial_max = std::numeric_limits<std::uint64_t>::max();

// It reads a row only at equal times, because that is a miss of the cache.
bool precedes(const Deadlines::Entry& entry, const Deadlines::Entry& other) {
  if (entry.time != other.time) return entry.time < other.time;
  return entry.row->serial() < other.row->serial();
}

}  // namespace

void Deadlines::insert(Time time, const PackedRow& row) {
  const Place place{time, row.serial()};
  const Entry entry{time, &row};
  if (blocks_.empty()) {
    blocks_[place] = {entry};
    return;
  }
  if (place < blocks_.begin()->first) {
    auto first = blocks_.extract(blocks_.begin());
    first.key() = place;
    blocks_.insert(std::move(first));
  }
  Block& block = block_of(place)->second;
  const auto at = std::ranges::lower_bound(block, entry, precedes);
  if (block.size() < block_entries_max) {
    block.insert(at, entry);
    return;
  }
  // Keys with one time to live arrive in order, and a split in the middle would leave all their
  // blocks half empty.
  const bool is_last = at == block.end();
  Block upper(is_last ? block.end() : block.begin() + block_entries_max / 2, block.end());
  block.resize(block.size() - upper.size());
  Block& target = is_last || precedes(upper.front(), entry) ? upper : block;
  target.insert(std::ranges::lower_bound(target, entry, precedes), entry);
  const Place start{upper.front().time, upper.front().row->serial()};
  blocks_.emplace(start, std::move(upper));
}

void Deadlines::erase(Time time, const PackedRow& row) {
  const auto found = block_of({time, row.serial()});
  Block& block = found->second;
  const auto at = std::ranges::lower_bound(block, Entry{time, &row}, precedes);
  BRUIT_CHECK(at != block.end() && at->row == &row);
  block.erase(at);
  if (block.empty()) {
    blocks_.erase(found);
  } else if (4 * block.size() <= block.capacity()) {
    block.shrink_to_fit();
  }
}

Deadlines::Entry Deadlines::first_after(Time time) const {
  const auto next = blocks_.upper_bound({time, serial_max});
  if (next != blocks_.begin()) {
    const Block& block = std::prev(next)->second;
    const auto found = std::ranges::upper_bound(block, time, {}, &Entry::time);
    if (found != block.end()) return *found;
  }
  return next != blocks_.end() ? next->second.front() : Entry{};
}

Deadlines::Entry Deadlines::last_until(Time time) const {
  for (auto next = blocks_.upper_bound({time, serial_max}); next != blocks_.begin(); --next) {
    const Block& block = std::prev(next)->second;
    const auto found = std::ranges::upper_bound(block, time, {}, &Entry::time);
    if (found != block.begin()) return *std::prev(found);
  }
  return {};
}

std::vector<Deadlines::Entry> Deadlines::entries() const {
  std::vector<Entry> all;
  for (const auto& [place, block] : blocks_) all.append_range(block);
  return all;
}

}  // namespace bruit::core::keys
