#include "bruit/mesh/topic_feed.h"

#include <algorithm>
#include <iterator>

#include "bruit/core/check.h"
#include "bruit/core/prefetch.h"
#include "bruit/mesh/member_clock.h"
#include "bruit/mesh/stored_value.h"

namespace bruit::mesh::detail {
namespace {

constexpr std::size_t prefetched_values_max = 256;

// Returns how many of the ascending `positions` are below `position`.
std::size_t count_below(const core::Fifo<std::uint64_t>& positions, std::uint64_t position) {
  std::size_t low = 0;
  for (std::size_t high = positions.size(); low < high;) {
    const std::size_t middle = low + (high - low) / 2;
    if (positions[middle] < position) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

// Returns the first of `positions` that is at least `position`, but at most `end`.
std::uint64_t first_from(const core::Fifo<std::uint64_t>& positions, std::uint64_t position,
                         std::uint64_t end) {
  const std::size_t index = count_below(positions, position);
  return index < positions.size() ? std::min(positions[index], end) : end;
}

}  // namespace

// --- The index ---

TopicFeed::TopicFeed(const core::Feed& feed)
    : feed_(feed),
      first_(feed.first()),
      readable_end_(feed.end()),
      runs_(feed.runs()),
      drops_(feed.first() - 1) {
  index_new_items();
}

void TopicFeed::update(std::uint64_t readable_end) {
  // The feed drops only items that a previous call has indexed.
  BRUIT_CHECK(feed_.first() <= first_ + topic_of_.size());
  BRUIT_CHECK(readable_end <= feed_.end());
  forget_dropped_items();
  index_new_items();
  readable_end_ = readable_end;
}

TopicFeed::Name TopicFeed::name_of(const Topics::value_type& topic) {
  return {topic.second.space, split_value(topic.first).topic};
}

void TopicFeed::index_new_items() {
  Topics::value_type* topic = nullptr;
  for (std::uint64_t at = first_ + topic_of_.size(); at < feed_.end(); ++at) {
    const core::Entry* entry = feed_.at(at).entry();
    if (entry == nullptr) {
      gaps_.push(at);
      topic_of_.push(nullptr);
      continue;
    }
    const StoredValue value = split_value(entry->value.bytes());
    if (topic == nullptr || topic->first != value.label) {
      auto known = topics_.find(value.label);
      if (known == topics_.end()) {
        known = topics_.emplace(value.label, Topic{value.space}).first;
        if (names_) names_->insert(name_of(*known));
      }
      topic = &*known;
    }
    topic->second.positions.push(at);
    ++space_lengths_[value.space];
    topic_of_.push(topic);
  }
}

void TopicFeed::forget_dropped_items() {
  for (; first_ < feed_.first(); ++first_) {
    Topics::value_type* topic = topic_of_.pop();
    if (topic == nullptr) {
      drops_.add_for_any_topic(gaps_.pop());
      continue;
    }
    --space_lengths_[topic->second.space];
    const std::uint64_t oldest = topic->second.positions.pop();
    BRUIT_CHECK(oldest == first_);
    // The record has only the latest drop of a topic, so one call serves for a run.
    if (first_ + 1 == feed_.first() || topic_of_[0] != topic) drops_.add(topic->first, oldest);
    if (!topic->second.positions.empty()) continue;
    if (names_) names_->erase(name_of(*topic));
    topics_.erase(topics_.find(topic->first));
  }
}

Cursor TopicFeed::cursor_at(std::uint64_t position) const {
  const core::Cursor cursor = feed_.cursor_at(position);
  return {cursor.run, cursor.position};
}

std::size_t TopicFeed::length(Space space, std::string_view topic) const {
  if (topic == all_topics) {
    if (space != all_spaces) return space_lengths_[space];
    return topic_of_.size() - gaps_.size() - space_lengths_[all_spaces];  // without the fences
  }
  if (space_lengths_[space] == 0) return 0;
  const auto found = topics_.find(label_of(space, topic));
  return found == topics_.end() ? 0 : found->second.positions.size();
}

bool TopicFeed::list_topics(std::string_view prefix, Space space,
                            const std::function<bool(std::string_view)>& visit) const {
  if (!names_) {
    names_.emplace();
    for (const Topics::value_type& topic : topics_) names_->insert(name_of(topic));
  }
  for (auto name = names_->lower_bound({space, prefix});
       name != names_->end() && name->first == space && name->second.starts_with(prefix); ++name) {
    if (!visit(name->second)) return false;
  }
  return true;
}

// --- Finding a reader's items ---

std::uint64_t TopicFeed::position_of_now() const {
  if (member_now() >= restart_window_end_) return feed_.end();
  history_end_ = std::max(history_end_, feed_.first());
  while (history_end_ < feed_.end() && feed_.at(history_end_).is_history) ++history_end_;
  return history_end_;
}

TopicFeed::Place TopicFeed::open(std::string_view topic, const ReadOptions& options) const {
  Place place{feed_.open_from_now(), options.space};
  place.ignores_window = is_window_for_peeks_ && !options.is_peek;
  if (topic != all_topics) {
    place.label = label_of(options.space, topic);
    drops_.latest(place.label);  // from now on the record of the topic is exact
  }
  if (options.until != Cursor::now()) {
    place.end = feed_.upper_bound({options.until.run, options.until.position});
    // Nothing that is retained or was dropped last is within the range, so neither is a gap.
    if (options.until < cursor_at(first_ - 1)) place.end = 0;
  }
  const Cursor cursor = options.after;
  if (cursor == Cursor::now()) {
    if (!place.ignores_window) place.position = position_of_now();
    return place;
  }
  core::Feed::Reader& reader = place;
  reader = feed_.open({cursor.run, cursor.position});
  const auto run = std::ranges::lower_bound(runs_, cursor.run, {}, &core::Feed::Run::number);
  if (reader.has_missed && run != runs_.end() && run->number == cursor.run) {
    // The feed never forgets its current run, so this one has a successor.
    reader = {.position = std::min(cursor.position, std::next(run)->first - 1) + 1};
  }
  reader.skips_history = options.skip_history;
  return place;
}

std::uint64_t TopicFeed::end_of(const Place& place) const {
  return std::min(place.end, readable_end_);
}

// Every reader selects the gaps.
bool TopicFeed::selects(const Place& place, std::uint64_t position) const {
  const Topics::value_type* topic = topic_of_[static_cast<std::size_t>(position - first_)];
  if (topic == nullptr) return true;
  if (topic->second.space == all_spaces) return false;  // a fence
  if (!place.label.empty()) return topic->first == place.label;
  return place.space == all_spaces || topic->second.space == place.space;
}

bool TopicFeed::hides(const Place& place, std::uint64_t position) const {
  if (!place.skips_history) return false;
  const core::Feed::Item& item = feed_.at(position);
  return item.is_history || (place.ignores_window && item.is_late);
}

const TopicFeed::Positions& TopicFeed::positions_of(const Place& place) const {
  static const Positions none{};
  const auto found = topics_.find(place.label);
  return found == topics_.end() ? none : found->second.positions;
}

// Returns the position of the next item that the reader selects. If there is none, it returns the
// reader's end, or its position if that is later.
std::uint64_t TopicFeed::next_position(Place& place) const {
  const std::uint64_t end = end_of(place);
  std::uint64_t position = place.position;
  for (; position < end && !selects(place, position); ++position) {
    if (place.label.empty()) continue;
    const Positions& positions = positions_of(place);
    std::size_t& index = ++place.index;
    if (index >= positions.size() || positions[index] < position ||
        positions[index - 1] >= position) {
      index = count_below(positions, position);
    }
    const std::uint64_t next = first_from(gaps_, position, end);
    return index < positions.size() ? std::min(positions[index], next) : next;
  }
  return position;
}

// Returns the position after the last item that the reader selects, or else at most its position.
std::uint64_t TopicFeed::previous_end(const Place& place) const {
  std::uint64_t end = end_of(place);
  for (; end > place.position && !selects(place, end - 1); --end) {
    if (place.label.empty()) continue;
    const auto after_last = [end](const Positions& positions) {
      const std::size_t count = count_below(positions, end);
      return count == 0 ? 0 : positions[count - 1] + 1;
    };
    return std::max({after_last(gaps_), after_last(positions_of(place)), place.position});
  }
  return end;
}

// --- Reading ---

// Moves `place` to a retained position, and returns a gap if that skips anything of its topic.
std::optional<Gap> TopicFeed::take_missed(Place& place) const {
  const bool is_unknown = place.has_missed;
  const std::uint64_t before = place.position;
  const auto missed = feed_.take_missed(place);
  if (!missed || place.end < first_) return std::nullopt;
  if (!is_unknown && !place.label.empty() && drops_.latest(place.label) < before) {
    return std::nullopt;
  }
  const auto reason = is_unknown ? GapReason::cursor_unknown : GapReason::cursor_expired;
  return Gap{{missed->run, missed->position}, reason};
}

// Returns the position after the gaps that start at `position`.
std::uint64_t TopicFeed::end_of_gaps(const Place& place, std::uint64_t position) const {
  while (position < end_of(place) && feed_.at(position).gap() != nullptr) ++position;
  return position;
}

Gap TopicFeed::merge_gaps(std::uint64_t first, std::uint64_t end) const {
  bool has_known_size = true;
  std::uint64_t count = 0;
  for (std::uint64_t position = first; position < end; ++position) {
    const core::Gap& gap = *feed_.at(position).gap();
    has_known_size = has_known_size && gap.has_known_size();
    count += gap.end - gap.first;
  }
  return {cursor_at(end - 1), GapReason::missed,
          has_known_size ? std::optional(count) : std::nullopt};
}

// The values of a long log are scattered over the memory, and a reader would wait for each in turn.
void TopicFeed::prefetch(const Place& place, std::size_t count, bool is_reversed) const {
  if (count < 2) return;
  const auto prefetch_among = [&](std::uint64_t first, std::uint64_t end, const auto& position_of) {
    const std::uint64_t size =
        std::min<std::uint64_t>({count, std::max(first, end) - first, prefetched_values_max});
    if (is_reversed) first = end - size;
    for (std::uint64_t index = first; index < first + size; ++index) {
      core::prefetch_line(&feed_.at(position_of(index)));
    }
    for (std::uint64_t index = first; index < first + size; ++index) {
      const core::Entry* const entry = feed_.at(position_of(index)).entry();
      if (entry != nullptr) core::prefetch_line(entry->value.bytes().data());
    }
  };
  if (place.label.empty()) {
    return prefetch_among(std::max(place.position, first_), end_of(place), std::identity());
  }
  const Positions& positions = positions_of(place);
  prefetch_among(count_below(positions, place.position), count_below(positions, end_of(place)),
                 [&](std::uint64_t index) { return positions[static_cast<std::size_t>(index)]; });
}

void TopicFeed::pass_value(std::uint64_t position, const OnValue& on_value) const {
  if (!on_value) return;
  const core::Feed::Item& item = feed_.at(position);
  const core::Entry& entry = *item.entry();
  const StoredValue value = split_value(entry.value.bytes());
  on_value({cursor_at(position), value.topic, value.payload, entry.origin.node.bits(),
            entry.origin.incarnation, entry.sequence, item.is_history, value.space});
}

// Passes up to `limit` adjacent values of one topic, if the reader is at one that it selects.
// Returns their number. It follows next(), so the reader's position is retained.
std::size_t TopicFeed::pass_run(Place& place, std::size_t limit, const OnValue& on_value) const {
  const std::uint64_t first = place.position;
  const bool is_of_this_run = first >= feed_.runs().back().first;
  if (!on_value || !is_of_this_run || first >= end_of(place) || !selects(place, first)) return 0;
  const Topics::value_type* const topic = topic_of_[static_cast<std::size_t>(first - first_)];
  if (topic == nullptr) return 0;
  const std::uint64_t run = feed_.runs().back().number;
  const std::size_t label_size = topic->first.size();
  const std::size_t topic_size = name_of(*topic).second.size();
  const std::uint64_t end = first + std::min<std::uint64_t>(limit, end_of(place) - first);
  for (std::uint64_t& at = place.position; at < end; ++at) {
    if (topic_of_[static_cast<std::size_t>(at - first_)] != topic || hides(place, at)) break;
    const core::Feed::Item& item = feed_.at(at);
    const core::Entry& entry = *item.entry();
    const std::string_view bytes = entry.value.bytes();
    on_value({{run, at},
              bytes.substr(label_size - topic_size, topic_size),
              bytes.substr(label_size),
              entry.origin.node.bits(),
              entry.origin.incarnation,
              entry.sequence,
              item.is_history,
              topic->second.space});
  }
  return static_cast<std::size_t>(place.position - first);
}

bool TopicFeed::next(Place& place, const OnValue& on_value, const OnGap& on_gap) const {
  if (const auto missed = take_missed(place)) {
    if (on_gap) on_gap(*missed);
    return true;
  }
  std::uint64_t position = 0;
  do {
    position = place.position = next_position(place);
    if (position >= end_of(place)) return false;
    ++place.position;
  } while (hides(place, position));

  if (feed_.at(position).gap() == nullptr) {
    pass_value(position, on_value);
    return true;
  }
  place.position = end_of_gaps(place, position);
  if (on_gap) on_gap(merge_gaps(position, place.position));
  return true;
}

// The mirror of next(), which lowers the end of a reader whose position is retained.
bool TopicFeed::previous(Place& place, const OnValue& on_value, const OnGap& on_gap) const {
  do {
    place.end = previous_end(place);
    if (place.end <= place.position) return false;
    --place.end;
  } while (hides(place, place.end));

  const std::uint64_t position = place.end;
  if (feed_.at(position).gap() == nullptr) {
    pass_value(position, on_value);
    return true;
  }
  while (place.end > place.position && feed_.at(place.end - 1).gap() != nullptr) --place.end;
  if (on_gap) on_gap(merge_gaps(place.end, position + 1));
  return true;
}

Cursor TopicFeed::read_reversed(Place place, std::size_t limit, const OnValue& on_value,
                                const OnGap& on_gap) const {
  const std::optional<Gap> missed = take_missed(place);
  if (on_value) prefetch(place, limit, true);
  while (limit > 0 && previous(place, on_value, on_gap)) --limit;
  if (limit > 0 && missed && on_gap) on_gap(*missed);
  // A range that ends at Cursor::oldest() is empty, and yields no gap.
  return limit > 0 || place.end < first_ ? Cursor::oldest() : cursor_at(end_of(place) - 1);
}

Cursor TopicFeed::read(std::string_view topic, const ReadOptions& options, const OnValue& on_value,
                       const OnGap& on_gap) const {
  if (options.is_reversed) {
    return read_reversed(open(topic, options), options.limit, on_value, on_gap);
  }
  if (options.limit == 0 && options.after != Cursor::now()) return options.after;
  Place place = open(topic, options);
  if (place.end < first_) return options.after;
  if (on_value) prefetch(place, options.limit, false);
  for (std::size_t left = options.limit; left > 0 && next(place, on_value, on_gap);) {
    --left;
    left -= pass_run(place, left, on_value);
  }
  return cursor_at(place.position - 1);
}

// --- Measuring ---

// Counts the reader's values before `end`, where it has no gap, until `extent` has `limit` items.
void TopicFeed::measure_values(Place& place, std::uint64_t end, std::size_t limit,
                               Extent& extent) const {
  std::uint64_t last = 0;
  if (place.label.empty()) {
    for (std::uint64_t at = place.position; at < end && extent.size() < limit; ++at) {
      if (!selects(place, at) || hides(place, at)) continue;
      ++extent.values;
      last = at;
    }
  } else {
    const Positions& positions = positions_of(place);
    const std::size_t end_index = count_below(positions, end);
    std::size_t index = count_below(positions, place.position);
    while (index < end_index && extent.size() < limit) {
      const std::size_t count =
          place.skips_history ? 1 : std::min(end_index - index, limit - extent.size());
      index += count;
      if (hides(place, positions[index - 1])) continue;
      extent.values += count;
      last = positions[index - 1];
    }
  }
  if (last != 0) extent.last = cursor_at(last);
  place.position = extent.size() < limit ? end : last + 1;
}

Extent TopicFeed::measure(std::string_view topic, const ReadOptions& options) const {
  Extent extent{.next = options.after};
  if (options.limit == 0 && options.after != Cursor::now()) return extent;
  Place place = open(topic, options);
  if (place.end < first_) return extent;
  if (const auto missed = take_missed(place)) extent = {.gaps = 1, .last = missed->cursor};
  const std::uint64_t end = end_of(place);
  while (place.position < end && extent.size() < options.limit) {
    if (feed_.at(place.position).gap() == nullptr) {
      measure_values(place, first_from(gaps_, place.position, end), options.limit, extent);
    } else if (hides(place, place.position)) {
      ++place.position;
    } else {
      place.position = end_of_gaps(place, place.position);
      ++extent.gaps;
      extent.last = cursor_at(place.position - 1);
    }
  }
  extent.next = cursor_at(place.position - 1);
  return extent;
}

}  // namespace bruit::mesh::detail
