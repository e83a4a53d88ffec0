#include "bruit/core/keys/sync.h"

#include <algorithm>
#include <utility>

#include "bruit/core/mix.h"

namespace bruit::core::keys {

Sync::Sync(State& state, const Options& options, NodeId peer, std::uint64_t random)
    : state_(state),
      peer_(peer),
      // A request is small, because nothing tells the requester that it is still on its way.
      counts_per_step_(options.message_bytes / 4 / sizeof(Count) + 1),
      // A reverted machine repeats its random numbers. A page of its undone future must not pass
      // for the reply to another request, so the number depends on the state.
      request_{.sync = mix(mix(random) + state.digest())},
      ours_(state.counts().all()),
      unsent_(ours_.begin()),
      theirs_(ours_) {
  while (bits_ < range_bits_max && state.table().rows() > options.range_rows << bits_) ++bits_;
  digests_ = state.table().digests(bits_);
  prepare_step();
}

void Sync::prepare_step() {
  request_.counts.clear();
  for (; unsent_ != ours_.end() && request_.counts.size() < counts_per_step_; ++unsent_) {
    request_.counts.push_back({unsent_->first, unsent_->second});
  }
  if (unsent_ == ours_.end()) request_.digests = std::exchange(digests_, {});
}

bool Sync::take(const Page& page, Time now) {
  if (page.is_refused || (snapshot_ != 0 && page.snapshot != snapshot_)) return false;
  snapshot_ = page.snapshot;
  for (const Count& count : page.counts) theirs_[count.origin] = count.count;
  for (const Listing& listing : page.listings) {
    if (listing.range >> bits_ != 0) continue;
    std::vector<std::uint64_t>& tags = listings_[listing.range];
    tags.insert(tags.end(), listing.tags.begin(), listing.tags.end());
  }
  for (const Record& record : page.records) {
    if (includes(theirs_, record.id)) rows_.push_back(state_.make(record, now));
  }
  ++request_.step;
  prepare_step();
  return true;
}

// A row that this member had counted at the start was in its digest. Any other is among the
// records, if the peer holds it.
bool Sync::is_gone(const Row& row) const {
  if (!includes(theirs_, row.id)) return false;
  if (includes(ours_, row.id)) {
    const auto listing = listings_.find(range_of(row.hash, bits_));
    return listing != listings_.end() && !std::ranges::binary_search(listing->second, row.tag);
  }
  const auto same_hash =
      std::ranges::equal_range(rows_, row.hash, {}, [](const RowRef& each) { return each->hash; });
  return std::ranges::none_of(same_hash, [&](const RowRef& each) { return each->tag == row.tag; });
}

void Sync::commit() {
  std::map<std::uint64_t, RowRef> gone;  // by serial, because the two searches may overlap
  const auto examine = [&](const RowRef& row) {
    if (is_gone(*row)) gone.emplace(row->serial, row);
  };
  for (auto& [range, tags] : listings_) {
    std::ranges::sort(tags);
    state_.table().for_each_in(range, bits_, examine);
  }
  for (const std::uint64_t hash : arrivals_) state_.table().for_each_in(hash, 64, examine);

  for (const auto& [serial, row] : gone) state_.drop(row);
  for (const RowRef& row : rows_) state_.add(row);
  for (const auto& [origin, count] : theirs_) state_.raise({origin, count});
}

}  // namespace bruit::core::keys
