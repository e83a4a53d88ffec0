#include "bruit/core/keys/sync_source.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "bruit/core/keys/timing.h"
#include "bruit/core/mix.h"

namespace bruit::core::keys {

std::optional<Page> SyncSource::answer(NodeId peer, const Fetch& fetch, const Sender& self,
                                       Time now) {
  auto found = syncs_.find(peer);
  const bool is_known = found != syncs_.end() && found->second.latest.sync == fetch.sync;
  Page page{.sync = fetch.sync, .step = fetch.step};
  if (!is_known && fetch.step > 0) {
    page.is_refused = true;
    return page;
  }
  if (!is_known) found = syncs_.insert_or_assign(peer, Sync{}).first;
  Sync& sync = found->second;
  sync.expires_at = now + timing::snapshot_life;
  if (is_known && fetch.step == sync.latest.step) return sync.latest;
  if (is_known && fetch.step != sync.latest.step + 1) return std::nullopt;

  for (const Count& count : fetch.counts) sync.counts[count.origin] = count.count;
  if (!fetch.digests.empty()) {
    sync.snapshot = take_snapshot(std::exchange(sync.counts, {}), fetch.digests, self);
    sync.snapshot->name =
        mix(mix(self.digest + self.revision) + now.time_since_epoch().count()) | 1;
  }
  if (sync.snapshot) fill(page, *sync.snapshot, now);
  return sync.latest = std::move(page);
}

SyncSource::Snapshot SyncSource::take_snapshot(const CountMap& theirs,
                                               const std::vector<std::uint64_t>& digests,
                                               const Sender& self) const {
  Snapshot snapshot{self};
  const CountMap& ours = state_.counts().all();
  for (const auto& [origin, count] : ours) {
    if (count != count_in(theirs, origin)) snapshot.counts.push_back({origin, count});
  }
  for (const auto& [origin, count] : theirs) {
    if (!ours.contains(origin)) snapshot.counts.push_back({origin, 0});
  }
  const auto bits = static_cast<unsigned>(std::countr_zero(digests.size()));
  const std::vector<std::uint64_t> own_digests = state_.table().digests(bits);
  for (std::uint32_t range = 0; range < digests.size(); ++range) {
    if (own_digests[range] == digests[range]) continue;
    Listing listing{range};
    std::uint64_t digest = 0;
    state_.table().for_each_in(range, bits, [&](const RowRef& row) {
      if (includes(theirs, row->id)) {
        listing.tags.push_back(row->tag);
        digest += row->tag;
      } else {
        snapshot.rows.push_back(row);
      }
    });
    if (digest != digests[range]) snapshot.listings.push_back(std::move(listing));
  }
  return snapshot;
}

void SyncSource::fill(Page& page, Snapshot& snapshot, Time now) const {
  page.snapshot = snapshot.name;
  std::size_t bytes = 0;
  for (; bytes < page_bytes_ && !snapshot.counts.empty(); snapshot.counts.pop_front()) {
    bytes += sizeof(Count);
    page.counts.push_back(snapshot.counts.front());
  }
  // The requester joins the parts of a listing, which is long if its table is much smaller.
  while (bytes < page_bytes_ && !snapshot.listings.empty()) {
    std::vector<std::uint64_t>& tags = snapshot.listings.front().tags;
    const std::size_t taken = std::min(tags.size(), page_bytes_ / sizeof(std::uint64_t) + 1);
    const std::size_t rest = tags.size() - taken;
    page.listings.push_back({snapshot.listings.front().range,
                             {tags.begin() + static_cast<std::ptrdiff_t>(rest), tags.end()}});
    bytes += (taken + 1) * sizeof(std::uint64_t);
    tags.resize(rest);
    if (rest == 0) snapshot.listings.pop_front();
  }
  for (; bytes < page_bytes_ && !snapshot.rows.empty(); snapshot.rows.pop_front()) {
    bytes += message_bytes(*snapshot.rows.front());
    page.records.push_back(record_of(*snapshot.rows.front(), now));
  }
  page.is_last = snapshot.counts.empty() && snapshot.listings.empty() && snapshot.rows.empty();
  if (page.is_last) page.sender = snapshot.sender;
}

Time SyncSource::tick(Time now) {
  std::erase_if(syncs_, [now](const auto& each) { return each.second.expires_at <= now; });
  Time next = Time::max();
  for (const auto& [peer, sync] : syncs_) next = std::min(next, sync.expires_at);
  return next;
}

}  // namespace bruit::core::keys
