#include "bruit/core/anti_entropy/summary.h"

#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {
namespace {

// A reply divides a range that differs into this many. 100,000 rows then take three steps.
constexpr std::size_t parts_per_range = 16;

// Stands for a digest that was not computed, because the receiver is known to lack those rows.
constexpr std::uint64_t differing_digest = 1;

}  // namespace

std::uint64_t digest_of_unlisted(const Store& store, const Range& range, const Versions& listed) {
  std::uint64_t digest = 0;
  if (!range.is_whole()) {
    for_each_unlisted(store, range, listed, [&](const Store::Slot& slot) {
      digest += range_term(slot.first, slot.second);
      return true;
    });
    return digest;
  }
  for (const Version& version : listed) {
    const Store::Slot* slot = store.find(version.origin);
    if (slot != nullptr) digest += range_term(slot->first, slot->second);
  }
  return store.range_digest() - digest;
}

std::optional<Range> fully_listed_range(const Exchange& request) {
  if (!request.is_partial) return Range{};
  if (request.ranges.empty() || request.ranges.front().digest != 0) return std::nullopt;
  return request.ranges.front();
}

Lack find_lack(const Store& store, const Exchange& message) {
  Lack lack;
  for (const Version& theirs : *message.versions) {
    if (theirs.count > store.count_of(theirs.origin)) lack.counts[theirs.origin] = theirs.count;
  }
  for (const Range& range : message.ranges) {
    if (range.digest != 0 && range.digest != digest_of_unlisted(store, range, *message.versions)) {
      lack.ranges.push_back(range);
    }
  }
  return lack;
}

Version Summary::version_of(const Origin& origin, const Row& row) const {
  return {.origin = origin,
          .count = row.count,
          .unsynced = is_staying_ ? store_.unsynced(row) : row.count,
          .checksum = row.checksum,
          .held = row.held.run_before(row.count)};
}

Versions Summary::versions_of(const std::set<Origin>& origins) const {
  Versions versions;
  versions.reserve(origins.size());
  for (const Origin& origin : origins) {
    const Store::Slot* slot = store_.find(origin);
    versions.push_back(slot != nullptr ? version_of(origin, slot->second) : Version{origin});
  }
  return versions;
}

void Summary::list_everything(Exchange& message) const {
  Versions versions;
  versions.reserve(store_.rows().size());
  for (const auto& [origin, row] : store_.rows()) versions.push_back(version_of(origin, row));
  message.versions = Shared<Versions>(std::move(versions));
}

// Recent rows are the likeliest to differ, and a row with kept entries awaits its confirmation.
void Summary::add_recent(const Range& range, std::set<Origin>& listed) const {
  for (const auto slots : {store_.recent_rows(), store_.keeping_rows()}) {
    std::size_t left = listed_max_;
    for (auto slot = slots.rbegin(); slot != slots.rend() && left > 0; ++slot) {
      if (range.contains((*slot)->first) && listed.insert((*slot)->first).second) --left;
    }
  }
}

bool Summary::add_unlisted_if_few(const Range& range, std::set<Origin>& listed) const {
  std::vector<Origin> others;
  for_each_unlisted(store_, range, {}, [&](const Store::Slot& slot) {
    if (!listed.contains(slot.first)) others.push_back(slot.first);
    return others.size() <= listed_max_;
  });
  if (others.size() > listed_max_) return false;
  listed.insert(others.begin(), others.end());
  return true;
}

Range Summary::rest_of(const Range& range, const Versions& listed) const {
  Range rest{range.first, range.end, digest_of_unlisted(store_, range, listed)};
  if (!is_staying_) rest.unsynced = store_.rows().size();
  for (const Store::Slot* slot : store_.unsynced_rows()) {
    if (range.contains(slot->first) && find_version(listed, slot->first) == nullptr) {
      ++rest.unsynced;
    }
  }
  return rest;
}

// The range has at least two unlisted rows, so every part is narrower than the range.
std::vector<Range> Summary::split(const Range& range, const Versions& listed) const {
  BRUIT_MARK("rounds.R3.splits-a-range");
  std::vector<const Store::Slot*> slots;
  for_each_unlisted(store_, range, listed, [&](const Store::Slot& slot) {
    slots.push_back(&slot);
    return true;
  });
  BRUIT_CHECK(slots.size() >= 2);
  const std::size_t size = (slots.size() + parts_per_range - 1) / parts_per_range;
  std::vector<Range> parts{{range.first, range.end}};
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const auto& [origin, row] = *slots[i];
    if (i > 0 && i % size == 0) {
      parts.back().end = origin;
      parts.push_back({origin, range.end});
    }
    parts.back().digest += range_term(origin, row);
    if (version_of(origin, row).unsynced > 0) ++parts.back().unsynced;
  }
  return parts;
}

void Summary::describe_origins(const std::set<Origin>& origins, Exchange& message) const {
  message.is_partial = true;
  message.versions = Shared<Versions>(versions_of(origins));
}

// The recent rows let the fast path take every exchange as a comparison of the live origins.
void Summary::ask_for_origins(std::set<Origin> origins, Exchange& request) const {
  add_recent({}, origins);
  describe_origins(origins, request);
}

void Summary::ask_for_range(const Range& range, Exchange& request) const {
  if (range.is_whole() && lists_everything()) {
    list_everything(request);
    return;
  }
  std::set<Origin> listed;
  if (!add_unlisted_if_few(range, listed)) add_recent(range, listed);
  describe_origins(listed, request);
  request.ranges = {rest_of(range, *request.versions)};
}

void Summary::describe_for_reply(const Exchange& request, std::set<Origin> unfinished,
                                 const std::optional<Origin>& rest, Exchange& reply) const {
  if (lists_everything()) {
    list_everything(reply);
    return;
  }
  std::set<Origin> listed = std::move(unfinished);
  for (const Version& theirs : *request.versions) listed.insert(theirs.origin);
  if (const auto range = fully_listed_range(request)) {
    describe_origins(listed, reply);
    reply.ranges = {{range->first, rest.value_or(range->end)}};
    if (rest) reply.ranges.push_back({*rest, range->end, differing_digest, store_.rows().size()});
    return;
  }
  if (request.ranges.empty()) {
    describe_origins(listed, reply);
    return;
  }
  const Range& range = request.ranges.front();
  const bool differs = range.digest != digest_of_unlisted(store_, range, *request.versions);
  if (differs) add_recent(range, listed);
  const bool is_split = differs && !add_unlisted_if_few(range, listed);
  describe_origins(listed, reply);
  reply.ranges =
      is_split ? split(range, *reply.versions) : std::vector{rest_of(range, *reply.versions)};
}

}  // namespace bruit::core::anti_entropy
