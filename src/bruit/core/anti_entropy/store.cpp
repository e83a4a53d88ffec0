#include "bruit/core/anti_entropy/store.h"

#include "bruit/core/coverage_mark.h"
#include "bruit/core/mix.h"
#include "bruit/core/prefetch.h"

namespace bruit::core::anti_entropy {

const Version* find_version(const Versions& versions, const Origin& origin) {
  const auto found = std::ranges::lower_bound(versions, origin, {}, &Version::origin);
  return found != versions.end() && found->origin == origin ? &*found : nullptr;
}

std::uint64_t count_in(const Versions& versions, const Origin& origin) {
  const Version* version = find_version(versions, origin);
  return version != nullptr ? version->count : 0;
}

Store::Store(const Retention& retention, bool writes_checkpoints, Effects& effects)
    : age_max_(retention.age_limit()),
      bytes_max_(retention.bytes_max),
      writes_checkpoints_(writes_checkpoints),
      effects_(effects) {}

const Store::Slot* Store::find(const Origin& origin) const {
  if (is_advancing(origin)) return advancing_;
  const auto found = rows_.find(origin);
  return found == rows_.end() ? nullptr : &*found;
}

std::uint64_t Store::count_of(const Origin& origin) const {
  const Slot* slot = find(origin);
  return slot != nullptr ? slot->second.count : 0;
}

std::uint64_t Store::digest() const {
  if (advancing_ == nullptr) return digest_;
  return digest_ + digest_term(advancing_->first, advancing_->second.count);
}

std::uint64_t Store::range_digest() const {
  if (advancing_ == nullptr) return range_digest_;
  return range_digest_ + range_term(advancing_->first, advancing_->second);
}

// --- R1 Accept, R2 Skip, R4 Link ---

bool Store::add(const Item& item, Time now) {
  const std::uint64_t count = count_of(item.entry.origin);
  if (item.entry.sequence < count) return false;
  if (item.entry.sequence > count) {
    BRUIT_MARK("rounds.R1.buffers-an-early-entry");
    waiting_.add(item);
  } else if (try_accept(item)) {
    admit_waiting(item.entry.origin, now);
  }
  return true;
}

void Store::skip(const Skip& skip, Time now) {
  if (try_skip(skip, now)) admit_waiting(skip.origin, now);
}

bool Store::has_reached(const Origin& origin, const OriginLink& link) const {
  return count_of({origin.node, link.incarnation}) >= link.count;
}

// The caller raises the count of a new row above zero.
Store::Slot& Store::slot_for(const Origin& origin, const OriginLink& link) {
  if (is_advancing(origin)) return *advancing_;
  const auto [slot, is_new] = rows_.try_emplace(origin);
  if (is_new) slot->second.link = link;
  return *slot;
}

// The entry is the next of its origin. Returns false if it has to wait for its link.
bool Store::try_accept(const Item& item) {
  const Entry& entry = item.entry;
  if (entry.sequence == 0 && !has_reached(entry.origin, item.link)) {
    BRUIT_MARK("rounds.R4.waits-for-a-link");
    waiting_.add(item);
    return false;
  }
  Slot& slot = slot_for(entry.origin, item.link);
  BRUIT_CHECK(entry.sequence == slot.second.count);
  advance(slot, entry.sequence + 1, hold(slot, item, slot.second.checksum), item.born);
  mark_recent(slot);
  effects_.accepted.push_back(item);
  return true;
}

// Returns whether the count has risen.
bool Store::try_skip(const Skip& skip, Time now) {
  const std::uint64_t count = count_of(skip.origin);
  if (count < skip.first || count >= skip.end) return false;
  if (count == 0 && !has_reached(skip.origin, skip.link)) {
    waiting_.add(skip);
    return false;
  }
  BRUIT_MARK("rounds.R2.reports-a-gap");
  Slot& slot = slot_for(skip.origin, skip.link);
  // The skipped entries may continue another branch. Adopting their checksum would erase the only
  // evidence of that, if no other member knows the entries of this one.
  if (slot.second.has_kept_entries()) {
    create_notice(skip.origin.node, slot.second.checksum, skip.checksum, now);
  }
  const Duration age = clamp_age(skip.age);
  const bool is_notice = skip.checksum == notice_checksum;
  report(is_notice ? Gap{.origin = skip.origin} : Gap{skip.origin, count, skip.end}, age);
  advance(slot, skip.end, skip.checksum, now - age);
  if (count > 0) mark_recent(slot);  // a new member skips many finished origins
  return true;
}

// Takes in all that has waited for the count of `origin`, and all that has waited for that.
void Store::admit_waiting(const Origin& origin, Time now) {
  if (waiting_.empty()) return;
  for (std::vector<Origin> due{origin}; !due.empty();) {
    const Origin next = due.back();
    due.pop_back();
    const std::uint64_t before = count_of(next);
    while (admit_next(next, now)) {
    }
    if (next != origin && count_of(next) == before) continue;
    for (const Origin& later : waiting_.take_linked_to(next)) {
      if (later != origin) due.push_back(later);
    }
  }
}

bool Store::admit_next(const Origin& origin, Time now) {
  if (const auto item = waiting_.take_entry(origin, count_of(origin))) return try_accept(*item);
  const auto skip = waiting_.take_skip(origin);
  return skip && try_skip(*skip, now);
}

// Returns the checksum that includes the entry. `checksum` is that of the entries before it.
std::uint64_t Store::hold(Slot& slot, const Item& item, std::uint64_t checksum) {
  arrival_.push(&slot);
  bytes_ += log_bytes(item.entry.value);
  return slot.second.held.push({item.entry.sequence, checksum, item.born, item.entry.value});
}

// The only place at which a count or a checksum changes.
void Store::advance(Slot& slot, std::uint64_t count, std::uint64_t checksum, Time born) {
  auto& [origin, row] = slot;
  BRUIT_CHECK(count >= row.count && count > 0);
  if (advancing_ != &slot) {
    digest_ = digest() - digest_term(origin, row.count);
    range_digest_ = range_digest() - range_term(origin, row);
    advancing_ = &slot;
  }
  row.count = count;
  row.checksum = checksum;
  row.newest = std::max(row.newest, born);
  mark_unstored(slot);
}

void Store::report(const Gap& gap, Duration age) {
  effects_.gaps.push_back({gap.origin, gap.first, gap.end, effects_.accepted.size()});
  effects_.gap_ages.push_back(age);
  effects_.checkpoint_due = true;
}

// --- R5 Fork ---

void Store::compare(const Version& theirs, Time now) {
  const auto found = rows_.find(theirs.origin);
  if (found == rows_.end()) return;
  const Row& row = found->second;
  if (theirs.count == row.count) resolve_fork(*found, theirs.checksum, now);
  if (!row.has_kept_entries()) return;
  // R7. The count alone is no confirmation: the peer may hold another branch.
  const auto ours = row.checksum_at(theirs.count);
  if (ours && agree(*ours, theirs.checksum)) confirm(*found, theirs.count - theirs.unsynced, now);
}

// Equal counts must end with equal checksums, or the digests of ranges would never agree. The
// larger checksum wins, and an unknown one wins without a report.
void Store::resolve_fork(Slot& slot, std::uint64_t theirs, Time now) {
  Row& row = slot.second;
  if (row.checksum == unknown_checksum) return;
  if (theirs != unknown_checksum) {
    if (theirs <= row.checksum) return;
    BRUIT_MARK("rounds.R5.finds-a-fork");
    create_notice(slot.first.node, row.checksum, theirs, now);
    row.durable = row.syncing = 0;  // the journal has the other branch, and no notice
  }
  advance(slot, row.count, theirs, row.newest);
  mark_recent(slot);
  effects_.checkpoint_due = true;
}

// All members that lose the same comparison create the same notice, so each reports it once.
void Store::create_notice(NodeId node, std::uint64_t ours, std::uint64_t theirs, Time now) {
  const Origin name{node, mix_to_id(mix(ours) + theirs)};
  if (rows_.contains(name)) return;
  Slot& slot = slot_for(name, {});
  advance(slot, 1, notice_checksum, now);
  mark_recent(slot);
  report({.origin = name}, Duration::zero());
  ++notices_created_;
}

// --- R7 Keep ---

void Store::keep(const Origin& origin, std::uint64_t end) {
  Slot& slot = is_advancing(origin) ? *advancing_ : *rows_.find(origin);
  Row& row = slot.second;
  BRUIT_CHECK(end <= row.count);
  if (end <= row.published) return;
  if (!row.has_kept_entries()) keeping_.push_back(&slot);
  const std::size_t last = row.held.index_of(end);
  for (std::size_t i = row.held.index_of(row.published); i < last; ++i) {
    kept_bytes_ += log_bytes(row.held[i].value);
  }
  row.published = end;
  mark_unstored(slot);
}

void Store::confirm(Slot& slot, std::uint64_t count, Time now) {
  Row& row = slot.second;
  const std::uint64_t end = std::min(count, row.published);
  if (end <= row.confirmed) return;
  const std::size_t last = row.held.index_of(end);
  for (std::size_t i = row.held.index_of(row.confirmed); i < last; ++i) {
    kept_bytes_ -= log_bytes(row.held[i].value);
    row.held.set_born(i, born_at_handover(row.held[i].born, now));
  }
  row.confirmed = end;
  if (!row.has_kept_entries()) std::erase(keeping_, &slot);
  BRUIT_CHECK(!keeping_.empty() || kept_bytes_ == 0);
  mark_unstored(slot);
}

void Store::confirm_all(Time now) {
  while (!keeping_.empty()) confirm(*keeping_.back(), keeping_.back()->second.published, now);
}

Time Store::born_at_handover(Time born, Time now) const {
  return now - born < age_max_ ? born : now - age_max_ / 2;
}

// Entries leave in the order of acceptance, so that a journal and a feed hold one contiguous range.
Time Store::trim(Time now) {
  is_blocked_ = false;
  while (!arrival_.empty()) {
    Slot& slot = *arrival_[0];
    Row& row = slot.second;
    const Held& oldest = row.held[0];
    const Time expiry = age_max_ == Retention::forever ? timing::never : oldest.born + age_max_;
    if (bytes_ <= bytes_max_ && now < expiry) return expiry;
    is_blocked_ = oldest.sequence >= row.confirmed && oldest.sequence < row.published;
    if (is_blocked_) break;
    BRUIT_MARK("rounds.R7.drops-an-entry");
    // The oldest values have left the processor's caches, and each has its size before its bytes.
    constexpr std::size_t ahead = 8;
    if (row.held.size() > ahead) prefetch_line(row.held[ahead].value.bytes().data() - 1);
    bytes_ -= log_bytes(oldest.value);
    effects_.dropped.push_back(row.held.pop());
    arrival_.pop();
    mark_unstored(slot);
    effects_.checkpoint_due = true;
  }
  return timing::never;
}

// --- Which rows have changed ---

void Store::mark_recent(Slot& slot) {
  if (std::exchange(slot.second.changed_in, period_) == 0) recent_.push_back(&slot);
}

void Store::mark_unstored(Slot& slot) {
  if (writes_checkpoints_ && !std::exchange(slot.second.is_unstored, true)) {
    unstored_.push_back(&slot);
  }
}

void Store::start_period() {
  waiting_.discard_those_of_peers();
  for (Slot* slot : std::exchange(recent_, {})) {
    if (slot->second.changed_in == period_) {
      recent_.push_back(slot);
    } else {
      slot->second.changed_in = 0;
    }
  }
  period_ = period_ % 2 + 1;
}

}  // namespace bruit::core::anti_entropy
