#include "bruit/mesh/topic_feed.h"

#include <algorithm>
#include <iterator>
#include <optional>

namespace bruit::mesh::detail {

void join_topic(std::string_view topic, std::string_view payload, std::string& bytes) {
  bytes.assign(1, static_cast<char>(topic.size()));
  bytes += topic;
  bytes += payload;
}

std::pair<std::string_view, std::string_view> split_topic(std::string_view bytes) {
  if (bytes.empty()) return {};
  const std::string_view topic = bytes.substr(1, static_cast<unsigned char>(bytes[0]));
  return {topic, bytes.substr(1 + topic.size())};
}

TopicFeed::TopicFeed(const core::Feed& feed)
    : feed_(feed),
      first_(feed.first()),
      readable_end_(feed.end()),
      runs_(feed.runs()),
      drops_(feed.first() - 1) {
  index_new_items();
}

// The feed drops only items that a previous call has indexed.
void TopicFeed::update(std::uint64_t readable_end) {
  forget_dropped_items();
  index_new_items();
  readable_end_ = readable_end;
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
    const std::string_view name = split_topic(entry->value.bytes()).first;
    if (topic == nullptr || topic->first != name) {
      const auto known = topics_.find(name);
      topic = &*(known != topics_.end() ? known : topics_.try_emplace(std::string(name)).first);
    }
    topic->second.push(at);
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
    drops_.add(topic->first, topic->second.pop());
    if (topic->second.empty()) topics_.erase(topics_.find(topic->first));
  }
}

TopicFeed::Place TopicFeed::open(std::string_view topic, Cursor cursor, bool skips_history) const {
  if (topic != all_topics) drops_.latest(topic);  // from now on the record of the topic is exact
  if (cursor == Cursor::now()) return feed_.open_from_now();
  Place place = feed_.open({cursor.run, cursor.position});
  const auto run = std::ranges::lower_bound(runs_, cursor.run, {}, &core::Feed::Run::number);
  if (place.has_missed && run != runs_.end() && run->number == cursor.run) {
    // The feed never forgets its current run, so this one has a successor.
    place = {.position = std::min(cursor.position, std::next(run)->first - 1) + 1};
  }
  place.skips_history = skips_history;
  return place;
}

Cursor TopicFeed::cursor_at(std::uint64_t position) const {
  const core::Cursor cursor = feed_.cursor_at(position);
  return {cursor.run, cursor.position};
}

std::size_t TopicFeed::length(std::string_view topic) const {
  if (topic == all_topics) return topic_of_.size() - gaps_.size();
  const auto found = topics_.find(topic);
  return found == topics_.end() ? 0 : found->second.size();
}

// Returns the first of `positions` that is at least `position`, or the end of the feed.
std::uint64_t TopicFeed::first_from(const Positions& positions, std::uint64_t position) const {
  std::size_t low = 0;
  for (std::size_t high = positions.size(); low < high;) {
    const std::size_t middle = low + (high - low) / 2;
    if (positions[middle] < position) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low < positions.size() ? positions[low] : feed_.end();
}

std::uint64_t TopicFeed::next_position(std::string_view topic, std::uint64_t position) const {
  if (topic == all_topics || position >= feed_.end()) return position;
  const Topics::value_type* here = topic_of_[static_cast<std::size_t>(position - feed_.first())];
  if (here == nullptr || here->first == topic) return position;
  const auto found = topics_.find(topic);
  const std::uint64_t gap = first_from(gaps_, position);
  return found == topics_.end() ? gap : std::min(gap, first_from(found->second, position));
}

// Moves `place` to a retained position, and reports a gap if that skips anything of `topic`.
bool TopicFeed::report_missed(std::string_view topic, Place& place, const OnGap& on_gap) const {
  const Place before = place;
  const auto missed = feed_.take_missed(place);
  if (!missed) return false;
  if (!before.has_missed && topic != all_topics && drops_.latest(topic) < before.position) {
    return false;
  }
  const auto reason = before.has_missed ? GapReason::cursor_unknown : GapReason::cursor_expired;
  if (on_gap) on_gap({{missed->run, missed->position}, reason});
  return true;
}

// Moves `place` past the gaps that follow `first`.
Gap TopicFeed::merge_gaps(const core::Gap& first, Place& place) const {
  bool has_known_size = first.has_known_size();
  std::uint64_t count = first.end - first.first;
  for (; place.position < readable_end_; ++place.position) {
    const core::Gap* gap = feed_.at(place.position).gap();
    if (gap == nullptr) break;
    has_known_size = has_known_size && gap->has_known_size();
    count += gap->end - gap->first;
  }
  return {cursor_before(place), GapReason::missed,
          has_known_size ? std::optional(count) : std::nullopt};
}

bool TopicFeed::next(std::string_view topic, Place& place, const OnValue& on_value,
                     const OnGap& on_gap) const {
  if (report_missed(topic, place, on_gap)) return true;
  const core::Feed::Item* item = nullptr;
  do {
    place.position = next_position(topic, place.position);
    if (place.position >= readable_end_) return false;
    item = &feed_.at(place.position++);
  } while (item->is_history && place.skips_history);

  if (const core::Gap* gap = item->gap()) {
    const Gap merged = merge_gaps(*gap, place);
    if (on_gap) on_gap(merged);
  } else if (on_value) {
    const core::Entry& entry = *item->entry();
    const auto [name, payload] = split_topic(entry.value.bytes());
    on_value({cursor_before(place), name, payload, entry.origin.node.bits(),
              entry.origin.incarnation, entry.sequence, item->is_history});
  }
  return true;
}

}  // namespace bruit::mesh::detail
