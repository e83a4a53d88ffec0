#include "bruit/core/feed/feed.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/prefetch.h"

namespace bruit::core {
namespace {

std::size_t feed_bytes(const Feed::Item& item) {
  const Entry* entry = item.entry();
  return Retention::entry_overhead + (entry != nullptr ? entry->value.bytes().size() : 0);
}

// F6
Gap merged(const Gap& one, const Gap& other) {
  if (!one.has_known_size() || !other.has_known_size()) return {};
  return {.origin = {}, .first = 0, .end = (one.end - one.first) + (other.end - other.first)};
}

}  // namespace

// The log drops its entries in the order of their arrival, so a value that has waited for its keys
// goes before those that overtook it. A gap in its place keeps them.
void Feed::Stored::append_dropped(const Origin& origin, std::uint64_t sequence) {
  if (std::ranges::any_of(items, &Item::entry)) {
    items.push_back({Gap{origin, sequence, sequence + 1}, items.back().born});
    return;
  }
  first += items.size() + 1;
  items.clear();
}

Feed::Feed(const Retention& retention, std::uint64_t run, Time now)
    : Feed(retention, run, now, Stored{}) {}

Feed::Feed(const Retention& retention, std::uint64_t run, Time now, Stored stored)
    : retention_(retention),
      constructed_(now),
      started_(now),
      runs_(std::move(stored.runs)),
      first_(stored.first),
      items_(std::move(stored.items)),
      only_history_from_(first_),
      waiting_(std::move(stored.waiting)) {
  BRUIT_CHECK(first_ > 0 && run > (runs_.empty() ? 0 : runs_.back().number));
  for (const Item& item : items_) {
    bytes_ += feed_bytes(item);
    if (item.entry() != nullptr) ++entries_;
  }
  runs_.push_back({.number = run, .first = end()});
  forget_empty_runs();
}

// The oldest run stays, because it names the place before the first item.
void Feed::forget_empty_runs() {
  std::size_t empty = 0;
  for (std::size_t i = runs_.size() - 1; i-- > 1;) {
    if (runs_[i].first == runs_[i + 1].first && ++empty > empty_runs_max) {
      runs_.erase(runs_.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }
}

void Feed::backdate_start(Duration window) {
  started_ -= window;
  for (Item& item : items_) item.is_history = item.born < started_;
}

void Feed::end_history() {
  started_ = Time::min();
  for (std::uint64_t position = std::max(first_, runs_.back().first); position < end();
       ++position) {
    set_history(position, false);
  }
}

void Feed::set_history(std::uint64_t position, bool is_history) {
  BRUIT_CHECK(position >= first_ && position < end());
  items_[static_cast<std::size_t>(position - first_)].is_history = is_history;
}

void Feed::append(const Outbox& outbox, Time now) {
  const auto born = [now](const std::vector<Duration>& ages, std::size_t index) {
    return index < ages.size() ? now - ages[index] : now;
  };
  std::size_t next = 0;
  const auto append_entries = [&](std::size_t until) {
    for (; next < std::min(until, outbox.delivered.size()); ++next) {
      const Time published = born(outbox.delivered_ages, next);
      append({outbox.delivered[next], published, published < started_, published < constructed_});
    }
  };
  for (std::size_t i = 0; i < outbox.gaps.size(); ++i) {
    Gap gap = outbox.gaps[i];
    const bool is_adjacent = i > 0 && outbox.gaps[i - 1].position == gap.position;
    append_entries(std::exchange(gap.position, 0));
    const bool is_history = born(outbox.gap_ages, i) < started_;
    const bool is_late = born(outbox.gap_ages, i) < constructed_;
    if (is_adjacent) {
      Item& last = items_.back();
      last = {merged(*last.gap(), gap), now, last.is_history && is_history,
              last.is_late && is_late};
    } else {
      append({gap, now, is_history, is_late});
    }
  }
  append_entries(outbox.delivered.size());
}

void Feed::append(Item item) {
  bytes_ += feed_bytes(item);
  if (item.entry() != nullptr) ++entries_;
  items_.push_back(std::move(item));
  ++end_;
}

Time Feed::trim(Time now) {
  const Duration age_max = std::min(retention_.age_max, retention_.horizon);
  const auto expiry = [&] {
    const bool expires = !items_.empty() && age_max != Retention::forever;
    return expires ? items_.front().born + age_max : Time::max();
  };
  while (!items_.empty() && (bytes_ > retention_.bytes_max || expiry() <= now)) drop_oldest();
  forget_dropped_runs();
  return expiry();
}

Time Feed::trim_to(std::size_t entries, Duration gap_age_max, Time now) {
  const auto expiry = [&] {
    const bool expires =
        !items_.empty() && items_.front().gap() != nullptr && gap_age_max != Retention::forever;
    return expires ? items_.front().born + gap_age_max : Time::max();
  };
  while (entries_ > entries || expiry() <= now) drop_oldest();
  forget_dropped_runs();
  return expiry();
}

void Feed::drop_oldest() {
  // The oldest items have left the processor's caches, and lie in small blocks far apart.
  constexpr std::size_t ahead = 16;
  if (end_ - first_ > ahead) prefetch_line(&items_[ahead]);
  const Item& oldest = items_.front();
  ++first_;
  if (!oldest.is_history) only_history_from_ = first_;
  bytes_ -= feed_bytes(oldest);
  if (oldest.entry() != nullptr) --entries_;
  items_.pop_front();
}

// A run that ends exactly at first() stays: a reader at its end has missed nothing.
void Feed::forget_dropped_runs() {
  auto kept = runs_.cbegin();
  while (end_of(kept) < first_) ++kept;
  runs_.erase(runs_.cbegin(), kept);
}

std::uint64_t Feed::end_of(std::vector<Run>::const_iterator run) const {
  return std::next(run) == runs_.end() ? end() : std::next(run)->first;
}

Feed::Reader Feed::open(Cursor cursor) const {
  const auto run = std::ranges::lower_bound(runs_, cursor.run, {}, &Run::number);
  if (run == runs_.end() || run->number != cursor.run) {
    return {.position = first_, .has_missed = cursor != Cursor{}};
  }
  return {.position = std::min(cursor.position, end_of(run) - 1) + 1};
}

std::optional<Cursor> Feed::take_missed(Reader& reader) const {
  const std::uint64_t harmless_from = reader.skips_history ? only_history_from_ : first_;
  const bool has_missed =
      std::exchange(reader.has_missed, false) || reader.position < harmless_from;
  reader.position = std::max(reader.position, first_);
  if (!has_missed) return std::nullopt;
  return cursor_at(reader.position - 1);
}

std::optional<Feed::Event> Feed::next(Reader& reader) const {
  if (const auto missed = take_missed(reader)) return Event{*missed, nullptr};
  while (reader.position < end()) {
    const std::uint64_t position = reader.position++;
    const Item& item = at(position);
    if (!reader.skips_history || !item.is_history) return Event{cursor_at(position), &item};
  }
  return std::nullopt;
}

Cursor Feed::cursor_at(std::uint64_t position) const {
  if (position >= runs_.back().first) return {runs_.back().number, position};
  const auto later = std::ranges::upper_bound(runs_, position, {}, &Run::first);
  return {(later == runs_.begin() ? later : std::prev(later))->number, position};
}

std::uint64_t Feed::lower_bound(Cursor cursor) const {
  const auto run = std::ranges::lower_bound(runs_, cursor.run, {}, &Run::number);
  if (run == runs_.end()) return end();
  const std::uint64_t wanted = run->number == cursor.run ? cursor.position : 0;
  return std::max(first_, std::clamp(wanted, run->first, end_of(run)));
}

std::uint64_t Feed::upper_bound(Cursor cursor) const {
  const std::uint64_t position = lower_bound(cursor);
  return position < end() && cursor_at(position) == cursor ? position + 1 : position;
}

}  // namespace bruit::core
