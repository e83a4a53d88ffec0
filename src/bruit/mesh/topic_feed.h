// TopicFeed: an index by topic of a core::Feed, and the reading of one topic.
//
// A value of the core is the topic's length in one byte, the topic, and the payload.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/core/feed/feed.h"
#include "bruit/core/fifo.h"
#include "bruit/mesh/drop_record.h"
#include "bruit/mesh/mesh.h"

namespace bruit::mesh::detail {

// Replaces `bytes`. `topic` is at most topic_size_max bytes long.
void join_topic(std::string_view topic, std::string_view payload, std::string& bytes);
// Returns the topic and the payload. Any bytes are valid input.
std::pair<std::string_view, std::string_view> split_topic(std::string_view bytes);

class TopicFeed {
 public:
  using Place = core::Feed::Reader;

  // `feed` outlives it.
  explicit TopicFeed(const core::Feed& feed);
  TopicFeed(const TopicFeed&) = delete;
  TopicFeed& operator=(const TopicFeed&) = delete;

  // Follows every change of the feed. Readers stop before the position `readable_end`.
  void update(std::uint64_t readable_end);

  Place open(std::string_view topic, Cursor cursor, bool skips_history) const;
  // Passes the next value of `topic` or the next gap to its callback, if that is not empty. Returns
  // false if there is none; `place` is then at the end. Logarithmic in the size of the topic.
  // Adjacent gaps are passed as one.
  bool next(std::string_view topic, Place& place, const OnValue& on_value,
            const OnGap& on_gap) const;
  // The cursor that resumes at `place`, after next() has been called with it.
  Cursor cursor_before(const Place& place) const { return cursor_at(place.position - 1); }
  Cursor cursor_at(std::uint64_t position) const;
  std::size_t length(std::string_view topic) const;
  const core::Feed& feed() const { return feed_; }

 private:
  using Positions = core::Fifo<std::uint64_t>;
  using Topics = std::unordered_map<std::string, Positions, TextHash, std::equal_to<>>;

  void forget_dropped_items();
  void index_new_items();
  Gap merge_gaps(const core::Gap& first, Place& place) const;
  bool report_missed(std::string_view topic, Place& place, const OnGap& on_gap) const;
  std::uint64_t first_from(const Positions& positions, std::uint64_t position) const;
  std::uint64_t next_position(std::string_view topic, std::uint64_t position) const;

  const core::Feed& feed_;
  std::uint64_t first_;  // the position of topic_of_[0]
  std::uint64_t readable_end_;
  std::vector<core::Feed::Run> runs_;  // also those that the feed has forgotten since the start
  mutable DropRecord drops_;           // reading makes it more exact
  Topics topics_;
  Positions gaps_;
  core::Fifo<Topics::value_type*> topic_of_;  // of each item of the feed; null for a gap
};

}  // namespace bruit::mesh::detail
