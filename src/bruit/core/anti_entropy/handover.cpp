#include "bruit/core/anti_entropy/handover.h"

#include "bruit/core/anti_entropy/summary.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {
namespace {

// Whether the sender vouches for the same unlisted rows that `store` has.
bool vouches_for_unlisted(const Store& store, const Exchange& reply) {
  if (reply.ranges.size() != 1) return false;
  const Range& rest = reply.ranges.front();
  return rest.is_whole() && rest.unsynced == 0 &&
         rest.digest == digest_of_unlisted(store, rest, *reply.versions);
}

}  // namespace

Handover::Handover(const Store& store, Time now)
    : since_(now), notices_(store.notices_created()), is_done_(store.rows().empty()) {
  BRUIT_CHECK(store.unreplicated_bytes() == 0);
  goal_.reserve(store.rows().size());
  for (const auto& [origin, row] : store.rows()) goal_.push_back({origin, row.count});
}

void Handover::on_reply(const Store& store, const Exchange& reply, Time now) {
  // The heir must have been staying after this node began to leave. With older replies, two members
  // could each take the other for its heir.
  if (is_done_ || reply.reply_to <= since_ || reply.reply_to > now) return;
  const bool has_rest = vouches_for_unlisted(store, reply);
  is_done_ = std::ranges::all_of(goal_, [&](const Version& ours) {
    const Version* theirs = find_version(*reply.versions, ours.origin);
    return theirs != nullptr ? theirs->count - theirs->unsynced >= ours.count : has_rest;
  });
  if (is_done_) BRUIT_MARK("rounds.R8.finds-an-heir");
}

}  // namespace bruit::core::anti_entropy
