#include "bruit/core/keys/sync_source.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <span>
#include <utility>

#include "bruit/core/coverage_mark.h"
#include "bruit/core/keys/sync.h"

namespace bruit::core::keys {
namespace {

constexpr std::size_t tag_bytes = sizeof(std::uint64_t);

class PageWriter {
 public:
  PageWriter(const State& state, const Options& options, const Fetch& fetch, Time now)
      : state_(state),
        options_(options),
        fetch_(fetch),
        now_(now),
        theirs_(read_counts(fetch.counts)),
        parts_(fetch.parts.begin(), fetch.parts.end()),
        budget_(std::min<std::uint64_t>(fetch.budget, options.page_bytes_max)),
        page_{.id = fetch.id, .last = fetch.last} {
    // A member that is catching up differs in most ranges, and would send each peer the tags of all
    // its rows for nothing. With one listing per page, it has caught up before it has sent many.
    if (is_behind()) budget_ = std::min<std::uint64_t>(budget_, options.range_rows * tag_bytes);
  }

  Page write() && {
    for (std::uint32_t range = 0; range < fetch_.digests.size() && !is_full(); ++range) {
      add_range(range);
    }
    if (page_.is_partial) {
      BRUIT_MARK("keys.M5.sends-a-key-in-parts");
      page_.listings.clear();
    } else {
      add_counts();
    }
    return std::move(page_);
  }

 private:
  // Whether the requester has counted all that this member has in the span, and more.
  bool is_behind() const {
    const CountMap ours = state_.counts().within({fetch_.first, fetch_.last});
    return covers(theirs_, ours) && !covers(ours, theirs_);
  }
  bool is_full() const { return page_.last < fetch_.last || page_.is_partial; }
  // `hash` is that of the row.
  bool needs_record(const PackedRow& row, std::uint64_t hash) const {
    return !includes(theirs_, row.id(), hash) &&
           (parts_.empty() || !parts_.contains(row.tag(hash)));
  }

  // Ends the page before `hash` if the page has anything, and `more` would exceed its budget. So
  // each page covers at least one hash, and never a part of one.
  bool ends_before(std::uint64_t hash, std::size_t used, std::size_t more) {
    if (used == 0 || used + more <= budget_) return false;
    BRUIT_MARK("keys.M5.ends-a-page-at-its-budget");
    page_.last = hash - 1;
    return true;
  }

  void add_range(std::uint32_t range) {
    const Span span = span_of_digest(fetch_, range);
    if (state_.table().digest_of(span) == fetch_.digests[range]) return;
    if (ends_before(span.first, bytes_, 0)) return;
    Listing listing{range};
    state_.table().for_each_hash(span, [&](std::span<const Table::Slot> slots) {
      const std::uint64_t hash = slots[0].row->hash();
      std::size_t needed = 0;
      for (const Table::Slot& slot : slots) {
        if (needs_record(*slot.row, hash)) needed += message_bytes(*slot.row);
      }
      if (ends_before(hash, bytes_ + listing.tags.size() * tag_bytes, needed)) return false;
      for (const Table::Slot& slot : slots) add_row(*slot.row, hash, listing);
      return !page_.is_partial;
    });
    const auto digest = std::accumulate(listing.tags.begin(), listing.tags.end(), std::uint64_t{0});
    if (digest == fetch_.digests[range]) return;
    // Even an empty listing can make the requester drop a whole range. It is charged for that, or
    // one page could drop all keys in one transaction.
    bytes_ += std::max(listing.tags.size(), options_.range_rows) * tag_bytes;
    page_.listings.push_back(std::move(listing));
  }

  void add_row(const PackedRow& row, std::uint64_t hash, Listing& listing) {
    if (includes(theirs_, row.id(), hash)) {
      listing.tags.push_back(row.tag(hash));
    } else if (!needs_record(row, hash)) {
      page_.parts.push_back(row.tag(hash));
    } else if (bytes_ > 0 && bytes_ + message_bytes(row) > options_.page_bytes_max) {
      page_.is_partial = true;
    } else {
      bytes_ += message_bytes(row);
      page_.records.push_back(state_.record_of(row, now_));
    }
  }

  void add_counts() {
    const Span span{fetch_.first, page_.last};
    CountMap differing;
    for (const CountMap* side : {&state_.counts().all(), &theirs_}) {
      for (const auto& [origin, unused] : *side) {
        Steps ours = state_.counts().of(origin).within(span);
        if (ours != steps_in(theirs_, origin).within(span)) differing[origin] = std::move(ours);
      }
    }
    page_.counts = list_counts(differing);
  }

  const State& state_;
  const Options& options_;
  const Fetch& fetch_;
  Time now_;
  const CountMap theirs_;
  const std::set<std::uint64_t> parts_;
  std::uint64_t budget_;
  Page page_;
  std::size_t bytes_ = 0;
};

}  // namespace

Page answer_fetch(const State& state, const Options& options, const Fetch& fetch, Time now) {
  if (fetch.is_empty()) return {.id = fetch.id, .is_empty = true};
  return PageWriter(state, options, fetch, now).write();
}

}  // namespace bruit::core::keys
